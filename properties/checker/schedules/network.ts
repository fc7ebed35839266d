/** What is between two servers: connections that one of them has asked for, and the lines that came of it. Not here:
 *  one line (line.ts), when something arrives (world.ts). @module */
import type { Effect } from '../../../src/core/effect.ts';
import type { Channel, StreamId } from '../../../src/core/input.ts';
import { secureChannel } from '../../random/world/driver.ts';
import { Line } from './line.ts';
import type { End, Item } from './line.ts';
import type { Move } from './moves.ts';
import type { Site } from './site.ts';

/** A connection that is to be made. */
interface Attempt extends End {
  /** Whose server is looked for. */
  readonly domain: string;
}

/** All connections between the servers of a world. */
export class Network {
  readonly #sites: readonly Site[];
  readonly #isCertified: boolean;
  readonly #attempts: Attempt[] = [];
  readonly #lines: Line[] = [];

  /** @param isCertified whether certificates are trusted */
  constructor(sites: readonly Site[], isCertified: boolean) {
    this.#sites = sites;
    this.#isCertified = isCertified;
  }

  /** What must happen sooner or later, in a fixed order. */
  moves(): Move[] {
    return [
      ...this.#attempts.map(({ site, stream }) => ({ site, turn: 'connect' as const, stream })),
      ...this.#lines.flatMap((line) =>
        [...line.readers()].map((site) => ({ site, turn: 'read' as const, line: line.name })),
      ),
    ];
  }

  /** Attempts that may fail. */
  refusals(): Move[] {
    return this.#attempts.map(({ site, stream }) => ({ site, turn: 'refuse', stream }));
  }

  /** Lines that may break. */
  cuts(): Move[] {
    return this.#lines.filter(({ isCut }) => !isCut).map(({ name }) => ({ turn: 'cut', line: name }));
  }

  /** Carries out what a server orders of its connections. */
  perform(site: Site, effect: Effect): void {
    if (effect.type === 'connect')
      this.#attempts.push({ site: site.domain, stream: effect.stream, domain: effect.domain });
    else if ('stream' in effect && effect.stream !== undefined) {
      const end = { site: site.domain, stream: effect.stream };
      this.#lines.find((line) => line.write(end, effect, site.driver.steps));
    }
  }

  /** What a server reads next from a line. */
  read(name: string, site: string): Item | undefined {
    return this.#lines.find((line) => line.name === name)?.read(site);
  }

  /** Breaks a line.
   *  @returns whether it was whole */
  cut(name: string): boolean {
    const line = this.#lines.find((each) => each.name === name && !each.isCut);
    line?.cut();
    return line !== undefined;
  }

  /** Answers a server that waits for a connection: it is there, unless nobody serves the domain. */
  connect(site: Site, stream: StreamId): void {
    const attempt = this.take(site, stream);
    if (attempt === undefined) return;
    const taker = this.#sites.find(({ domain }) => attempt.domain === domain || attempt.domain.endsWith(`.${domain}`));
    if (taker === undefined || taker === site)
      return site.driver.step({ type: 'connect.failed', stream, condition: 'remote-server-not-found' });
    this.#lines.push(
      new Line(
        { site: site.domain, stream },
        { site: taker.domain, stream: `from ${site.domain} ${stream}` },
        this.#channelTo(site),
      ),
    );
    site.driver.step({ type: 'stream.opened', stream, peer: 'server', channel: this.#channelTo(taker) });
  }

  /** Ends an attempt, if the server still waits for it. */
  take(site: Site, stream: StreamId): Attempt | undefined {
    const place = this.#attempts.findIndex((each) => each.site === site.domain && each.stream === stream);
    return place < 0 ? undefined : this.#attempts.splice(place, 1)[0];
  }

  /** TLS is up from the beginning. */
  #channelTo({ domain }: Site): Channel {
    return { ...secureChannel, mechanisms: [], ...(this.#isCertified && { certified: [domain, `rooms.${domain}`] }) };
  }
}
