/** Tells of each failure that falls after a core has written a message and before it has a confirmation. Spec: decision
 *  0045, DESIGN D16. Not here: what may be lost then (../specification/custody.ts), the acts that aim at this window
 *  (../generator/unconfirmed.ts). @module */
import type { Effect } from '../../../src/core/effect.ts';
import type { AnyOrder, Input, StreamId } from '../../../src/core/input.ts';
import type { Core } from '../../../src/core/server.ts';
import { tell } from '../../../src/core/traces/recording.ts';
import { elementNameOf, elementTypeOf } from '../../../src/core/xml/start-tag.ts';
import type { Carrier } from '../../../src/runtime/driver/transport.ts';

/** Where a write waits. The first three are confirmed by their transports, a client's stream with stream management and
 *  a link by an acknowledgement. A component confirms nothing but requests, so there the write is a request. */
const channels = [
  'tcp',
  'websocket',
  'bosh',
  'stream management',
  'outgoing link',
  'incoming link',
  'component',
] as const;
export type Channel = (typeof channels)[number];

const isLink = (channel: Channel): boolean => channel.endsWith('link');

/** `crash` and `stop` hit the server that has written, the last two the one that should confirm. */
type Cause = 'cut' | 'crash' | 'stop' | 'crash of the peer' | 'stop of the peer';

/** A failure, and where it has met an unconfirmed write. */
export type Interruption = `${Channel | 'link between nodes'}: ${Cause}`;

/** All that a run must have. The cluster counts those between nodes (../cluster/world.ts). */
export const interruptions: readonly Interruption[] = [
  ...[...channels, 'link between nodes' as const].flatMap((channel) =>
    (['cut', 'crash', 'stop'] as const).map((cause) => `${channel}: ${cause}` as const),
  ),
  ...channels.filter(isLink).flatMap((link) => [`${link}: crash of the peer`, `${link}: stop of the peer`] as const),
];

interface Stream {
  /** That of its writes, unless they have a number for the transport. */
  readonly channel: Channel;
  /** The last write. Any acknowledgement or answer counts as its confirmation, so the counts are never too high. */
  unconfirmed?: { readonly channel: Channel; readonly sequence: number | undefined } | undefined;
}

type Streams = Map<StreamId, Stream>;

export class UnconfirmedWrites {
  /** The open streams of each server that runs, by its domain. */
  readonly #running = new Map<string, Streams>();
  readonly #down = new Set<string>();
  readonly #onInterruption: (interruption: Interruption) => void;

  constructor(onInterruption: (interruption: Interruption) => void) {
    this.#onInterruption = onInterruption;
  }

  /** Watches the core of a new process. */
  watch(domain: string, core: Core, transportOf: (stream: StreamId) => Carrier['transport'] | undefined): Core {
    const streams: Streams = new Map();
    this.#running.set(domain, streams);
    this.#down.delete(domain);
    const step = (input: Input | AnyOrder, at: number): readonly Effect[] => {
      if (!this.#down.has(domain)) this.#take(streams, input);
      const effects = tell(core, input, at);
      for (const effect of effects) noteEffect(streams, effect, transportOf);
      return effects;
    };
    return { ...core, step, order: step };
  }

  /** A server gets a signal. */
  signal(domain: string, cause: 'crash' | 'stop'): void {
    for (const [writer, streams] of this.#running) {
      for (const channel of new Set([...streams.values()].flatMap(({ unconfirmed }) => unconfirmed?.channel ?? []))) {
        if (writer === domain) this.#onInterruption(`${channel}: ${cause}`);
        else if (isLink(channel)) this.#onInterruption(`${channel}: ${cause} of the peer`);
      }
    }
    this.#running.delete(domain);
    this.#down.add(domain);
  }

  #take(streams: Streams, input: Input | AnyOrder): void {
    if (input.type === 'stream.opened' && !streams.has(input.stream)) {
      const channel = ({ client: 'stream management', server: 'incoming link', component: 'component' } as const)[
        input.peer ?? 'client'
      ];
      streams.set(input.stream, { channel });
    }
    const stream = 'stream' in input ? streams.get(input.stream) : undefined;
    if (stream === undefined) return;
    const { unconfirmed } = stream;
    if (input.type === 'stream.confirmed' && input.sequence === unconfirmed?.sequence) stream.unconfirmed = undefined;
    else if (input.type === 'stream.element') {
      const { name, attrs } = input.element;
      const isAnswer = name === 'iq' && (attrs.type === 'result' || attrs.type === 'error');
      if (unconfirmed?.sequence === undefined && (name === 'a' || isAnswer)) stream.unconfirmed = undefined;
      // The answer to the ping of a link may come over another stream.
      for (const other of isAnswer && isLink(stream.channel) ? streams.values() : [])
        if (isLink(other.channel)) other.unconfirmed = undefined;
    } else if (input.type === 'stream.lost' || input.type === 'connect.failed') {
      streams.delete(input.stream);
      // The end of a process breaks its links too, and was counted as that.
      if (unconfirmed !== undefined && !(isLink(stream.channel) && this.#down.size > 0))
        this.#onInterruption(`${unconfirmed.channel}: cut`);
    }
  }
}

function noteEffect(streams: Streams, effect: Effect, transportOf: (stream: StreamId) => Channel | undefined): void {
  if (effect.type === 'connect') streams.set(effect.stream, { channel: 'outgoing link' });
  if (effect.type === 'close' || effect.type === 'disconnect') streams.delete(effect.stream);
  const stream = effect.type === 'send' ? streams.get(effect.stream) : undefined;
  if (effect.type !== 'send' || stream === undefined) return;
  const { xml, sequence } = effect;
  const isAwaited = stream.channel === 'component' ? elementTypeOf(xml) === 'set' : elementNameOf(xml) === 'message';
  const channel = sequence === undefined ? stream.channel : transportOf(effect.stream);
  if (isAwaited && channel !== undefined) stream.unconfirmed = { channel, sequence };
}
