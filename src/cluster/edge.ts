/** The streams whose sockets this process has, and which core each belongs to: a client's to the door and then to the home of its account, any other to the
 *  first shard. A stream ends with its home. Not here: the other end (tenant.ts). @module */
import type { BareJid } from '../../machines/vocabulary.ts';
import type { Word } from '../core/errand.ts';
import type { StreamId } from '../core/input.ts';
import { DOOR, FIRST_SHARD, shardOf } from '../core/shards.ts';
import { NS } from '../core/xml/namespaces.ts';
import { pack } from '../core/xml/packed.ts';
import type { Address, FromEdge, Post, StreamInput, ToEdge } from './parcel.ts';

/** How long a stream waits for a home, and how many of its inputs before it is not read any more. */
const patienceMs = 30_000;
const mostWaiting = 16;

interface Line {
  readonly stream: StreamId;
  readonly shard: number;
  readonly account: BareJid | undefined;
  home: Address | undefined;
  /** All that it has brought, until a home has admitted it. */
  waiting: FromEdge[] | undefined;
  /** Its home has asked for a connection, and there is none yet. */
  isDialling: boolean;
  /** Another server has asked for TLS, and does not have it yet. */
  isSecuring?: boolean;
  readonly pausedBy: Set<'home' | 'link' | 'waiting'>;
}

export class Edge {
  readonly #post: Post;
  readonly #shards: number;
  readonly #lines = new Map<StreamId, Line>();
  /** Those that are paused for their link. */
  readonly #slowed = new Set<Line>();

  constructor(post: Post, shards: number) {
    this.#post = post;
    this.#shards = shards;
  }

  /** Takes what comes of a socket. */
  take(input: StreamInput): void {
    const { stream, type } = input;
    const line = this.#lines.get(stream) ?? (type === 'stream.opened' ? this.#begin(stream, (input.peer ?? 'client') === 'client' ? DOOR : FIRST_SHARD) : undefined);
    if (line === undefined) return;
    line.isDialling = false;
    if (type === 'tls.established') line.isSecuring = false;
    else if (type === 'stream.element' && line.shard !== DOOR && line.account === undefined) {
      // The connection hears too late of the handshake to see what has been put behind the request for it (RFC 6120 §5.4.3.3).
      if (line.isSecuring === true) return this.#end(line);
      line.isSecuring = input.element.attrs.xmlns === NS.tls;
    }
    this.#forward(line, { type: 'input', stream, input });
    if (type === 'stream.lost' || type === 'connect.failed') this.#forget(line);
  }

  /** The door knows whose a stream is. */
  pass({ stream, newcomer, queue }: Extract<Word, { op: 'home.pass' }>): void {
    const atDoor = this.#lines.get(stream);
    if (atDoor === undefined) return;
    this.#pause(atDoor, 'home', false);
    const { account } = newcomer.success;
    this.#forward(this.#begin(stream, shardOf(account, this.#shards), account), { type: 'newcomer', stream, newcomer });
    for (const input of queue) this.take(input);
  }

  /** Takes what a home says. */
  hear(shard: number, epoch: number, said: ToEdge): void {
    const { stream } = said;
    if (said.type === 'connect') this.#lines.set(stream, { stream, shard, account: undefined, home: { node: this.#post.name, shard, epoch }, waiting: undefined, isDialling: true, pausedBy: new Set() });
    const line = this.#lines.get(stream);
    if (line?.shard !== shard || line.home?.epoch !== epoch) return;
    switch (said.type) {
      case 'admitted':
        line.waiting = undefined;
        this.#post.cancelTimer(timerOf(line));
        return this.#pause(line, 'waiting', false);
      case 'pause': case 'resume':
        return this.#pause(line, 'home', said.type === 'pause');
      case 'flush':
        return this.#flush(line, said.request);
      default:
        this.#post.perform(said);
        // An attempt that is given up tells nobody.
        if (said.type === 'disconnect' && line.isDialling) this.take({ type: 'connect.failed', stream, condition: 'remote-server-timeout' });
    }
  }

  /** A shard has a new home. */
  follow(home: Address): void {
    this.abandon(({ shard }) => shard === home.shard);
    for (const line of this.#lines.values()) {
      if (line.shard !== home.shard) continue;
      line.home = home;
      for (const brought of line.waiting ?? []) this.#send(line, brought);
    }
  }

  /** Ends the streams that homes had which are gone. They get no error: a client is to ask for its session, and send again what was not acknowledged. */
  abandon(isGone: (home: Address) => boolean): void {
    this.#endAll(({ home, waiting }) => waiting === undefined && home !== undefined && isGone(home));
  }

  /** Those that are between the door and the home may have shown a password that opens nothing any more. */
  bar(account: BareJid): void {
    this.#endAll((line) => line.waiting !== undefined && line.account === account);
  }

  /** The process stops. */
  evict(): void {
    this.#endAll(({ waiting }) => waiting !== undefined);
    for (const line of this.#lines.values()) this.#send(line, { type: 'evict', stream: line.stream });
  }

  end(): void {
    this.#endAll(() => true);
  }

  /** A link has room again. */
  relieve(): void {
    for (const line of this.#slowed) {
      if (line.home !== undefined && this.#post.isCongested(line.home.node)) continue;
      this.#slowed.delete(line);
      this.#pause(line, 'link', false);
    }
  }

  #begin(stream: StreamId, shard: number, account?: BareJid): Line {
    const line: Line = { stream, shard, account, home: this.#post.homes.get(shard), waiting: shard === DOOR ? undefined : [], isDialling: false, pausedBy: new Set() };
    this.#lines.set(stream, line);
    if (shard !== DOOR) this.#post.startTimer(timerOf(line), patienceMs, () => this.#end(line));
    return line;
  }

  #forward(line: Line, brought: FromEdge): void {
    if ((line.waiting?.push(brought) ?? 0) > mostWaiting) this.#pause(line, 'waiting', true);
    this.#send(line, brought);
  }

  #send(line: Line, brought: FromEdge): void {
    const { home, stream } = line;
    if (home === undefined) return;
    const isPacked = home.node !== this.#post.name && brought.type === 'input' && brought.input.type === 'stream.element';
    this.#post.send(home.node, ['home', home.shard, home.epoch, isPacked ? { type: 'element', stream, element: pack(brought.input.element) } : brought]);
    if (!isPacked || !this.#post.isCongested(home.node)) return;
    this.#slowed.add(line);
    this.#pause(line, 'link', true);
  }

  /** The only effect that waits for a socket is a request to the store. If it fails the stream is ended, which fails what its home has asked. */
  #flush(line: Line, request: number): void {
    const { stream, account = '' as BareJid } = line;
    this.#post.request({ type: 'store', request, operation: { op: 'account.read', account }, after: stream }, ({ type }) => {
      if (type === 'store.replied') this.#send(line, { type: 'flushed', stream, request });
      else this.#post.perform({ type: 'disconnect', stream });
    });
  }

  #pause({ stream, pausedBy }: Line, by: 'home' | 'link' | 'waiting', isPaused: boolean): void {
    const was = pausedBy.size > 0;
    if (isPaused) pausedBy.add(by);
    else pausedBy.delete(by);
    if (was !== pausedBy.size > 0) this.#post.perform({ type: was ? 'resume' : 'pause', stream });
  }

  #endAll(isOver: (line: Line) => boolean): void {
    for (const line of this.#lines.values()) if (isOver(line)) this.#end(line);
  }

  #end({ stream }: Line): void {
    this.#post.perform({ type: 'disconnect', stream });
    this.take({ type: 'stream.lost', stream });
  }

  #forget(line: Line): void {
    this.#lines.delete(line.stream);
    this.#slowed.delete(line);
    this.#post.cancelTimer(timerOf(line));
  }
}

const timerOf = ({ stream }: Line): string => `edge ${stream}`;
