/** The streams of one hosted core: which node has each socket, and the translation between the edges' messages and
 *  the core's inputs and effects. Not here: the other end (edge.ts), the core's life (hosted-core.ts). @module */
import type { Input, Order, StreamId } from '../core/input.ts';
import type { ShardRequest } from '../core/shard-request.ts';
import type { StoreRequest } from '../core/store.ts';
import { unpack } from '../core/xml/packed.ts';
import type { Address, FromEdge, NodeContext, StreamEffect, ToEdge } from './envelope.ts';

/** A stream of the core, and where its socket is. */
interface HostedStream {
  readonly node: string;
  /** The stream's id at its edge. */
  readonly stream: StreamId;
  readonly isClient: boolean;
  /** Store requests that wait until the stream's output has left the edge. */
  flushing?: Map<number, StoreRequest>;
}

/** What the streams need of their core. */
export interface StreamsHost {
  acceptsStreams(): boolean;
  feed(input: Input | Order): void;
  run(request: ShardRequest): void;
  /** Passes a store request on, now that the output before it has left the edge. */
  store(request: number, operation: StoreRequest): void;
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

  /** Whether only clients are left, and no store request waits for their output. */
  get hasOnlyFlushedClients(): boolean {
    return [...this.#streams.values()].every(({ isClient, flushing }) => isClient && (flushing?.size ?? 0) === 0);
  }

  /** The streams whose sockets are on a node, by their ids there. */
  on(node: string): readonly StreamId[] {
    return [...this.#streams.values()].flatMap((hosted) => (hosted.node === node ? hosted.stream : []));
  }

  /** Turns a message from a node's edge into an input of the core. */
  receive(node: string, message: FromEdge): void {
    const host = this.#host;
    const stream = node === this.#context.name ? message.stream : `${message.stream}@${node}`;
    const hosted = this.#streams.get(stream) ?? this.#admit(stream, node, message);
    if (hosted === undefined) return;
    switch (message.type) {
      case 'newcomer': return host.run({ type: 'stream.admit', stream, newcomer: message.newcomer });
      case 'element': return host.feed({ type: 'stream.element', stream, element: unpack(message.element) });
      case 'evict': return host.run({ type: 'stream.evict', stream });
      case 'flushed': {
        const operation = hosted.flushing?.get(message.request);
        hosted.flushing?.delete(message.request);
        return operation && host.store(message.request, operation);
      }
      case 'input': {
        const isLast = message.input.type === 'stream.lost' || message.input.type === 'connect.failed';
        if (isLast && this.#streams.delete(stream) && hosted.isClient) this.#clients -= 1;
        if (isLast) this.#unclosed.delete(stream);
        host.feed(stream === message.stream ? message.input : { ...message.input, stream });
        if (isLast) for (const request of hosted.flushing?.keys() ?? []) host.feed({ type: 'store.failed', request });
      }
    }
  }

  /** Sends an effect of the core to the edge that has the stream's socket. */
  perform(effect: StreamEffect): void {
    const { stream } = effect;
    if (effect.type === 'connect') this.#streams.set(stream, { node: this.#context.name, stream, isClient: false });
    else if (effect.type === 'close' || effect.type === 'disconnect') this.#unclosed.delete(stream);
    const hosted = this.#streams.get(stream);
    if (hosted === undefined) return;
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
      const { node, stream, isClient } = hosted;
      if (isClient ? this.#unclosed.has(id) : !withPeers) continue;
      this.#tellEdge(hosted, { type: 'disconnect', stream });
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
    const isNew = isClient || (message.type === 'input' && message.input.type === 'stream.opened');
    if (!isNew || !this.#host.acceptsStreams()) return undefined;
    const hosted = { node, stream: message.stream, isClient };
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
