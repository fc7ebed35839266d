/** The connections between played servers. Messages and presence stay under way until they are released; all else
 *  arrives at once, unless it is behind them. Each server has a valid certificate (XEP-0178). @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import type { Effect } from '../../../core/effect.ts';
import type { Channel, Input, StreamId } from '../../../core/input.ts';
import { NS } from '../../../core/xml/namespaces.ts';
import { StreamReader } from '../../../core/xml/reader.ts';
import { readerLimits } from '../client-xml.ts';

interface Packet {
  /** The domain of the receiving server. */
  readonly to: string;
  readonly input: Input & { readonly stream: StreamId };
  /** The stanza, until it is released. */
  held?: Element;
}

const channelTo = (domain: string): Channel => ({
  secure: true,
  startTls: false,
  tlsRequired: true,
  mechanisms: [],
  channelBindings: [],
  certified: [domain, `rooms.${domain}`],
});

export class Network {
  readonly #packets: Packet[] = [];
  /** The other end of each connection, by the domain and the stream of one end. */
  readonly #ends = new Map<string, { readonly to: string; readonly stream: StreamId }>();

  /** Carries out an effect of the server of `from` on a stream between servers. */
  perform(from: string, effect: Effect): void {
    if (effect.type === 'connect') return this.#connect(from, effect.stream, effect.domain.replace(/^rooms\./, ''));
    const end = 'stream' in effect ? this.#ends.get(`${from} ${effect.stream}`) : undefined;
    if (end === undefined) return;
    const { to, stream } = end;
    if (effect.type === 'open') {
      const header = { ...effect.header, wellNamed: true, xmlns: NS.server };
      this.#packets.push({ to, input: { type: 'stream.header', stream, header, entropy: stream.padEnd(64, '-') } });
    } else if (effect.type === 'send') {
      const element = elementOf(effect.xml);
      const isHeld = element.name === 'message' || element.name === 'presence';
      this.#packets.push({
        to,
        input: { type: 'stream.element', stream, element },
        ...(isHeld && { held: parse(effect.xml) }),
      });
    } else if (effect.type === 'close' || effect.type === 'disconnect') {
      this.#packets.push({ to, input: { type: effect.type === 'close' ? 'stream.ended' : 'stream.lost', stream } });
    }
  }

  /** The stanzas under way to a server, the oldest first. */
  heldFor(domain: string): readonly Element[] {
    return this.#packets.flatMap(({ to, held }) => (to === domain && held !== undefined ? [held] : []));
  }

  release(domain: string): void {
    for (const packet of this.#packets) if (packet.to === domain) delete packet.held;
  }

  /** Takes the next packet that can arrive. */
  next(): Packet | undefined {
    const blocked = new Set<string>();
    for (const [index, { to, input, held }] of this.#packets.entries()) {
      if (held !== undefined) blocked.add(`${to} ${input.stream}`);
      if (!blocked.has(`${to} ${input.stream}`)) return this.#packets.splice(index, 1)[0];
    }
    return undefined;
  }

  #connect(from: string, stream: StreamId, to: string): void {
    const accepted = `in${this.#ends.size}`;
    this.#ends.set(`${from} ${stream}`, { to, stream: accepted }).set(`${to} ${accepted}`, { to: from, stream });
    this.#packets.push(
      { to, input: { type: 'stream.opened', stream: accepted, peer: 'server', channel: channelTo(from) } },
      { to: from, input: { type: 'stream.opened', stream, peer: 'server', channel: channelTo(to) } },
    );
  }
}

const header = `<stream:stream xmlns="${NS.server}" xmlns:stream="${NS.streams}" xmlns:db="${NS.dialback}">`;

/** Reads an element as the runtime does, which resolves the prefixes of the stream's header. */
function elementOf(xml: string): Element {
  const [, event] = new StreamReader(readerLimits).push(new TextEncoder().encode(header + xml));
  if (event?.type !== 'element') throw new Error(`A server has sent what is no element: ${xml}`);
  return event.element;
}
