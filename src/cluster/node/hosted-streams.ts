/** The streams of one hosted core: which node has each socket, and the translation between the edges' messages and
 *  the core's inputs and effects. Not here: the other end (edge.ts), the core's life (hosted-core.ts). @module */
import type { AnyOrder, Input, StreamId } from '../../core/input.ts';
import type { ShardRequest } from '../../core/kernel/shard-request.ts';
import type { StoreRequest } from '../../core/store/store.ts';
import { unpack } from '../../core/xml/packed.ts';
import { sendsMessage } from './envelope.ts';
import type { Address, FromEdge, NodeContext, StreamEffect, ToEdge } from './envelope.ts';

/** A stream of the core, and where its socket is. */
interface HostedStream {
  readonly node: string;
  /** The stream's id at its edge. */
  readonly stream: StreamId;
  readonly isClient: boolean;
  /** Store requests that wait until the stream's output has left the edge. */
  flushing?: Map<number, StoreRequest>;
  /** How many message stanzas were sent to the edge. */
  sent: number;
  /** The number of the last message, until the edge has confirmed it. */
  unconfirmed?: number | undefined;
  /** Stanzas that have not left the edge. The core is given all of them at once, before `stream.lost`. */
  unsent?: readonly string[];
  /** Present while the socket is dead and message stanzas are on their way back from the edge: how many are missing,
   *  those that have come, and those that the core has sent since. */
  returning?: { readonly missing: number; readonly returned: string[]; readonly later: string[] };
}

/** What the streams need of their core. */
export interface StreamsHost {
  acceptsStreams(isOfSibling: boolean): boolean;
  feed(input: Input | AnyOrder): void;
  run(request: ShardRequest): void;
  /** Passes a store request on, now that the output before it has left the edge. */
  store(request: number, operation: StoreRequest): void;
}

/** Where the socket of a core's stream is: its id at its edge, and the member if that is another. */
export function socketOf(id: StreamId): { readonly stream: StreamId; readonly member: string | undefined } {
  const [stream = id, member] = id.split('@');
  return { stream, member };
}

export class HostedStreams {
  readonly #context: NodeContext;
  readonly #address: Address;
  readonly #host: StreamsHost;
  /** The streams by their ids in the core. */
  readonly #streams = new Map<StreamId, HostedStream>();
  #clients = 0;
  /** The clients' streams that the core has neither closed nor disconnected. */
  readonly #unclosed = new Set<StreamId>();

  constructor(context: NodeContext, address: Address, host: StreamsHost) {
    this.#context = context;
    this.#address = address;
    this.#host = host;
  }

  /** The number of streams, those of other servers and components included. */
  get size(): number {
    return this.#streams.size;
  }

  /** The number of clients that are still connected. */
  get clients(): number {
    return this.#clients;
  }

  /** The number of clients whose streams the core has not ended yet. */
  get unclosedClients(): number {
    return this.#unclosed.size;
  }

  /** Whether only clients are left, and nothing waits for their output. */
  get hasOnlyFlushedClients(): boolean {
    return [...this.#streams.values()].every(
      ({ isClient, flushing, unconfirmed }) => isClient && unconfirmed === undefined && (flushing?.size ?? 0) === 0,
    );
  }

  /** The streams whose sockets are on a node, by their ids there. */
  on(node: string): readonly StreamId[] {
    return [...this.#streams.values()].flatMap((hosted) => (hosted.node === node ? hosted.stream : []));
  }

  /** Turns a message from a node's edge into an input of the core. */
  receive(node: string, message: FromEdge): void {
    const host = this.#host;
    if (message.type === 'orphaned') {
      return host.run({ type: 'messages.unsent', account: message.account, stanzas: message.stanzas });
    }
    const stream = node === this.#context.name ? message.stream : `${message.stream}@${node}`;
    const hosted = this.#streams.get(stream) ?? this.#admit(stream, node, message);
    if (hosted === undefined) return;
    switch (message.type) {
      case 'newcomer':
        return host.run({ type: 'stream.admit', stream, newcomer: message.newcomer });
      case 'element':
        return host.feed({ type: 'stream.element', stream, element: unpack(message.element) });
      case 'evict':
        return host.run({ type: 'stream.evict', stream });
      case 'flushed': {
        const operation = hosted.flushing?.get(message.request);
        hosted.flushing?.delete(message.request);
        return operation && host.store(message.request, operation);
      }
      case 'returned':
        if (hosted.returning === undefined) return;
        if (hosted.returning.returned.push(message.xml) < hosted.returning.missing) return;
        return this.#end(stream, hosted, { type: 'stream.lost', stream });
      case 'input': {
        const input = stream === message.stream ? message.input : { ...message.input, stream };
        if (input.type === 'stream.confirmed' && input.sequence === hosted.unconfirmed) hosted.unconfirmed = undefined;
        if (input.type === 'stream.unsent') return void (hosted.unsent = [...(hosted.unsent ?? []), ...input.stanzas]);
        if (input.type !== 'stream.lost' && input.type !== 'connect.failed') return host.feed(input);
        // Without `received` nothing will be returned: the edge is dead.
        const missing = hosted.sent - (message.received ?? hosted.sent);
        if (hosted.isClient && missing > 0) hosted.returning = { missing, returned: [], later: [] };
        else this.#end(stream, hosted, input);
      }
    }
  }

  /** Gives the core the last input of a stream, after the stanzas that have not left. */
  #end(stream: StreamId, hosted: HostedStream, last: Input): void {
    const { isClient, unsent = [], returning, flushing } = hosted;
    const stanzas = [...unsent, ...(returning?.returned ?? []), ...(returning?.later ?? [])];
    this.#streams.delete(stream);
    this.#unclosed.delete(stream);
    if (isClient) this.#clients -= 1;
    if (stanzas.length > 0) this.#host.feed({ type: 'stream.unsent', stream, stanzas });
    this.#host.feed(last);
    for (const request of flushing?.keys() ?? []) this.#host.feed({ type: 'store.failed', request });
  }

  /** Sends an effect of the core to the edge that has the stream's socket. */
  perform(effect: StreamEffect): void {
    const { stream } = effect;
    const { name: node } = this.#context;
    if (effect.type === 'connect') this.#streams.set(stream, { node, stream, isClient: false, sent: 0 });
    else if (effect.type === 'close' || effect.type === 'disconnect') this.#unclosed.delete(stream);
    const hosted = this.#streams.get(stream);
    if (hosted === undefined) return;
    if (sendsMessage(effect)) {
      if (hosted.returning !== undefined) return void hosted.returning.later.push(effect.xml);
      hosted.sent += 1;
      hosted.unconfirmed = effect.sequence ?? hosted.unconfirmed;
    }
    this.#tellEdge(hosted, hosted.stream === stream ? effect : { ...effect, stream: hosted.stream });
  }

  /** Holds a store request back until the stream's output so far has left the edge.
   *  @returns false when the stream is gone */
  storeAfterFlush(stream: StreamId, request: number, operation: StoreRequest): boolean {
    const hosted = this.#streams.get(stream);
    if (hosted === undefined) return false;
    (hosted.flushing ??= new Map()).set(request, operation);
    this.#tellEdge(hosted, { type: 'flush', stream: hosted.stream, request });
    return true;
  }

  /** Disconnects the clients whose streams the core has ended, without waiting for them to read.
   *  @param withPeers also disconnects other servers and components */
  disconnectLingering(withPeers: boolean): void {
    for (const [id, hosted] of [...this.#streams]) {
      const { node, stream, isClient, unconfirmed: sequence, unsent, returning } = hosted;
      if (isClient ? this.#unclosed.has(id) : !withPeers) continue;
      this.#tellEdge(hosted, { type: 'disconnect', stream });
      // The socket goes on writing, and its edge hands the next home what never leaves (`orphaned`).
      if (sequence !== undefined && unsent === undefined && returning === undefined)
        this.#host.feed({ type: 'stream.confirmed', stream: id, sequence });
      this.receive(node, { type: 'input', stream, input: { type: 'stream.lost', stream } });
    }
  }

  /** Forgets a stream that goes on at another core. */
  forget(stream: StreamId): void {
    this.#streams.delete(stream);
  }

  /** @returns undefined unless the message begins a stream, and the core accepts streams */
  #admit(id: StreamId, node: string, message: FromEdge): HostedStream | undefined {
    const isClient = message.type === 'newcomer';
    const opened = message.type === 'input' && message.input.type === 'stream.opened' ? message.input : undefined;
    const isNew = isClient || opened !== undefined;
    if (!isNew || !this.#host.acceptsStreams(opened?.channel.isSibling === true)) return undefined;
    const hosted = { node, stream: message.stream, isClient, sent: 0 };
    this.#streams.set(id, hosted);
    if (isClient) {
      this.#clients += 1;
      this.#unclosed.add(id);
    }
    this.#tellEdge(hosted, { type: 'admitted', stream: hosted.stream });
    return hosted;
  }

  #tellEdge({ node }: HostedStream, message: ToEdge): void {
    this.#context.send(node, ['edge', this.#address.shard, this.#address.epoch, message]);
  }
}
