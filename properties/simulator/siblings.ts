/** The two domains of a world as siblings in one process. They talk over the real pipes, which no failure of the
 *  network hits. Spec: DESIGN D27. Not here: the signal that ends both (perform/injected.ts), their shared ports, which
 *  only tests over sockets have (test/system/domains). @module */
import { servedNamesOf } from '../../src/config/config-domains.ts';
import type { Config } from '../../src/config/config.ts';
import type { Connect } from '../../src/runtime/driver/performer.ts';
import type { Site as Ports } from '../../src/runtime/listeners/site.ts';
import { Barriers } from '../../src/runtime/siblings/barriers.ts';
import { openPipe } from '../../src/runtime/siblings/pipe.ts';
import type { Server, Siblings } from './environment/server.ts';
import type { Site } from './environment/site.ts';
import { DOMAINS } from './world.ts';
import type { World } from './world.ts';

/** How often a link looks whether its sibling has started, in milliseconds. */
const POLL_MS = 100;

/** A pipe takes nothing else from a domain's ports. */
const portsOf = ({ surroundings }: Server): Ports => ({ surroundings }) as unknown as Ports;

export class SharedProcess implements Siblings {
  protected readonly worldOf: () => World;
  /** Those of each process, by the server of its first domain. */
  readonly #barriers = new WeakMap<Server, Barriers>();

  constructor(worldOf: () => World) {
    this.worldOf = worldOf;
  }

  /** Both domains have the same services. */
  namesBeside(config: Config): Readonly<Record<string, string>> {
    const other = DOMAINS.find((domain) => domain !== config.domain) as string;
    return Object.fromEntries(servedNamesOf(config).map((name) => [name.replace(config.domain, other), other]));
  }

  drained(domain: string): Promise<void> {
    const { server } = this.worldOf().sites[0] as Site;
    const barriers = this.#barriers.getOrInsertComputed(server, () => new Barriers(DOMAINS.length));
    return barriers.reach('drained', domain);
  }

  /** A call ends without an answer when its server stops or dies. */
  readonly ask: Siblings['ask'] = async (call) => {
    // Recovery may ask while the world is still being made.
    await Promise.resolve();
    const world = this.worldOf();
    const server = world.siteOf(call.address)?.server;
    const isRunning = (): boolean => server?.state === 'running';
    if (server === undefined || !isRunning()) throw new Error(`${call.address} is not running.`);
    let isAnswered = false;
    const answer = server.operated.calls.make(call).finally(() => (isAnswered = true));
    const watch = async (): Promise<never> => {
      while (isRunning() && !isAnswered) await new Promise<void>((resolve) => world.loop.io(POLL_MS, resolve, true));
      throw new Error(`${call.address} has stopped.`);
    };
    return Promise.race([answer, watch()]);
  };

  async connect(near: Server, ...[request, signal]: Parameters<Connect>): ReturnType<Connect> {
    // Recovery may ask for a link while the world is still being made.
    await Promise.resolve();
    const world = this.worldOf();
    const site = world.siteOf(request.domain);
    if (site === undefined) return world.network.connectorOf(request.from)(request, signal);
    const isWanted = (): boolean => !signal.aborted && near.state !== 'ended';
    do
      await new Promise<void>((resolve) =>
        world.loop.io(this.areJoined(near, site.server) ? 1 : POLL_MS, resolve, true),
      );
    while (isWanted() && !this.areJoined(near, site.server));
    if (isWanted()) openPipe(request, portsOf(near), portsOf(site.server));
    return undefined;
  }

  /** Whether two servers are of one process, in which every domain has started. */
  protected areJoined(near: Server, far: Server): boolean {
    return near.state === far.state && (near.state === 'running' || near.state === 'stopping');
  }
}
