/** The streams whose sockets this process has, and which core each belongs to: a client's to the pre-authentication
 *  core and then to the home of its account, any other to the first shard. A stream ends with its home. Not here: the
 *  other end (hosted-streams.ts). @module */
import { parse } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { HomeNotice } from '../../core/kernel/shard-request.ts';
import type { StreamId } from '../../core/input.ts';
import { PRE_AUTH, FIRST_SHARD, shardOf } from '../../core/store/shards.ts';
import { NS } from '../../core/xml/namespaces.ts';
import { pack } from '../../core/xml/packed.ts';
import { elementNameOf } from '../../core/xml/start-tag.ts';
import { sendsMessage } from './envelope.ts';
import type { Address, FromEdge, NodeContext, StreamInput, ToEdge } from './envelope.ts';

/** How long a stream waits for a home, and how many of its inputs may wait before it is paused. */
const homeTimeoutMs = 30_000;
const mostWaiting = 16;

interface EdgeStream {
  readonly stream: StreamId;
  readonly shard: number;
  readonly account: BareJid | undefined;
  home: Address | undefined;
  /** The stream's messages so far, kept until a home has admitted it. */
  waiting: FromEdge[] | undefined;
  /** The stream's home has asked for a connection, and there is none yet. */
  isDialling: boolean;
  /** Another server has asked for TLS, and does not have it yet. */
  isSecuring?: boolean;
  /** How many message stanzas the home has sent it; absent before the first. */
  received?: number;
  /** The client acknowledges stanzas (XEP-0198), so its home keeps them until it has. */
  acknowledges?: boolean;
  /** Its core has been asked to end it, and does so only after a login that is under way. */
  isEvicted?: boolean;
  readonly pausedBy: Set<'home' | 'link' | 'waiting'>;
}

export class Edge {
  readonly #context: NodeContext;
  readonly #shards: number;
  readonly #streams = new Map<StreamId, EdgeStream>();
  /** The streams that are paused because their link is congested. */
  readonly #slowed = new Set<EdgeStream>();
  /** The accounts of clients that don't acknowledge and whose home is gone, while their sockets still write. */
  readonly #orphans = new Map<StreamId, BareJid>();

  constructor(context: NodeContext, shards: number) {
    this.#context = context;
    this.#shards = shards;
  }

  /** Takes an input from a socket. */
  take(input: StreamInput): void {
    const { stream, type } = input;
    const entry =
      this.#streams.get(stream)
      ?? (type === 'stream.opened'
        ? this.#begin(stream, (input.peer ?? 'client') === 'client' ? PRE_AUTH : FIRST_SHARD)
        : undefined);
    if (entry === undefined) return this.#takeFromOrphan(input);
    entry.isDialling = false;
    if (type === 'tls.established') entry.isSecuring = false;
    else if (type === 'stream.element' && entry.shard !== PRE_AUTH && entry.account === undefined) {
      // The connection learns of the handshake too late to refuse data that follows the STARTTLS request (RFC 6120
      // §5.4.3.3).
      if (entry.isSecuring === true) return this.#end(entry);
      entry.isSecuring = input.element.attrs.xmlns === NS.tls;
    }
    if (type === 'stream.lost') this.#forward(entry, { type: 'input', stream, input, received: entry.received ?? 0 });
    else this.#forward(entry, { type: 'input', stream, input });
    if (type === 'stream.lost' || type === 'connect.failed') this.#forget(entry);
  }

  /** Moves an authenticated stream from the pre-authentication core to its home. */
  pass({ stream, newcomer, queue }: Extract<HomeNotice, { op: 'home.pass' }>): void {
    const atPreAuth = this.#streams.get(stream);
    if (atPreAuth === undefined) return;
    // It would wait for a home that may never come, and hold up the stop.
    if (atPreAuth.isEvicted === true) return this.#end(atPreAuth);
    this.#pause(atPreAuth, 'home', false);
    const { account } = newcomer.success;
    this.#forward(this.#begin(stream, shardOf(account, this.#shards), account), { type: 'newcomer', stream, newcomer });
    for (const input of queue) this.take(input);
  }

  /** Takes a message from a home. */
  receive(shard: number, epoch: number, message: ToEdge): void {
    const { stream } = message;
    if (message.type === 'connect')
      this.#streams.set(stream, {
        stream,
        shard,
        account: undefined,
        home: { node: this.#context.name, shard, epoch },
        waiting: undefined,
        isDialling: true,
        pausedBy: new Set(),
      });
    const entry = this.#streams.get(stream);
    if (entry === undefined) return this.#giveBack(shard, epoch, message);
    if (entry.shard !== shard || entry.home?.epoch !== epoch) return;
    if (message.type === 'send' && enablesAcknowledgements(message.xml)) entry.acknowledges = true;
    if (sendsMessage(message)) entry.received = (entry.received ?? 0) + 1;
    switch (message.type) {
      case 'admitted':
        entry.waiting = undefined;
        this.#context.cancelTimer(timerOf(entry));
        return this.#pause(entry, 'waiting', false);
      case 'pause':
      case 'resume':
        return this.#pause(entry, 'home', message.type === 'pause');
      case 'flush':
        return this.#flush(entry, message.request);
      default:
        this.#context.perform(message);
        // The runtime reports nothing of an abandoned connection attempt, so the edge does.
        if (message.type === 'disconnect' && entry.isDialling)
          this.take({ type: 'connect.failed', stream, condition: 'remote-server-timeout' });
    }
  }

  /** Sends a shard's waiting streams to its new home. */
  follow(home: Address): void {
    this.abandon(({ shard }) => shard === home.shard);
    for (const entry of this.#streams.values()) {
      if (entry.shard !== home.shard) continue;
      entry.home = home;
      for (const message of entry.waiting ?? []) this.#send(entry, message);
    }
  }

  /** Ends the streams of homes that are gone. They get no error: a client is to ask for its session, and send again
   *  what was not acknowledged. */
  abandon(isGone: (home: Address) => boolean): void {
    for (const entry of this.#streams.values()) {
      const { stream, account, home, waiting, received, acknowledges } = entry;
      if (waiting !== undefined || home === undefined || !isGone(home)) continue;
      this.#end(entry);
      if (account !== undefined && received !== undefined && acknowledges !== true) this.#orphans.set(stream, account);
    }
  }

  /** Ends an account's streams that no home has admitted yet: they may have used a password that is no longer valid. */
  bar(account: BareJid): void {
    this.#endAll((entry) => entry.waiting !== undefined && entry.account === account);
  }

  /** Has every stream ended, since the process stops. */
  evict(): void {
    this.#endAll(({ waiting }) => waiting !== undefined);
    for (const entry of this.#streams.values()) {
      entry.isEvicted = true;
      this.#send(entry, { type: 'evict', stream: entry.stream });
    }
  }

  end(): void {
    this.#endAll(() => true);
  }

  /** Resumes the streams whose link is no longer congested. */
  relieve(): void {
    for (const entry of this.#slowed) {
      if (entry.home !== undefined && this.#context.isCongested(entry.home.node)) continue;
      this.#slowed.delete(entry);
      this.#pause(entry, 'link', false);
    }
  }

  /** Passes on what the socket of a stream without a home gives back. */
  #takeFromOrphan(input: StreamInput): void {
    const { stream } = input;
    const account = this.#orphans.get(stream);
    if (input.type === 'stream.lost') this.#orphans.delete(stream);
    if (input.type !== 'stream.unsent' || account === undefined) return;
    const home = this.#context.homes.get(shardOf(account, this.#shards));
    const orphaned = { type: 'orphaned', stream, account, stanzas: input.stanzas } as const;
    if (home !== undefined) this.#context.send(home.node, ['home', home.shard, home.epoch, orphaned]);
  }

  /** Returns a message stanza that a home has sent before it learned that the stream is lost. */
  #giveBack(shard: number, epoch: number, message: ToEdge): void {
    const home = this.#context.homes.get(shard);
    if (home?.epoch !== epoch || !sendsMessage(message)) return;
    const { stream, xml } = message;
    this.#context.send(home.node, ['home', shard, epoch, { type: 'returned', stream, xml }]);
  }

  #begin(stream: StreamId, shard: number, account?: BareJid): EdgeStream {
    const entry: EdgeStream = {
      stream,
      shard,
      account,
      home: this.#context.homes.get(shard),
      waiting: shard === PRE_AUTH ? undefined : [],
      isDialling: false,
      pausedBy: new Set(),
    };
    this.#streams.set(stream, entry);
    if (shard !== PRE_AUTH) this.#context.startTimer(timerOf(entry), homeTimeoutMs, () => this.#end(entry));
    return entry;
  }

  #forward(entry: EdgeStream, message: FromEdge): void {
    if ((entry.waiting?.push(message) ?? 0) > mostWaiting) this.#pause(entry, 'waiting', true);
    this.#send(entry, message);
  }

  #send(entry: EdgeStream, message: FromEdge): void {
    const { home, stream } = entry;
    if (home === undefined) return;
    const isPacked =
      home.node !== this.#context.name && message.type === 'input' && message.input.type === 'stream.element';
    this.#context.send(home.node, [
      'home',
      home.shard,
      home.epoch,
      isPacked ? { type: 'element', stream, element: pack(message.input.element) } : message,
    ]);
    if (!isPacked || !this.#context.isCongested(home.node)) return;
    this.#slowed.add(entry);
    this.#pause(entry, 'link', true);
  }

  /** Tells the home when the stream's output has left. Only a store request can wait for a socket, so one is made. If
   *  it fails the stream is ended, which fails the home's request. */
  #flush(entry: EdgeStream, request: number): void {
    const { stream, account = '' as BareJid } = entry;
    this.#context.request(
      { type: 'store', request, operation: { op: 'account.read', account }, after: stream },
      ({ type }) => {
        if (type === 'store.replied') this.#send(entry, { type: 'flushed', stream, request });
        else this.#context.perform({ type: 'disconnect', stream });
      },
    );
  }

  #pause({ stream, pausedBy }: EdgeStream, by: 'home' | 'link' | 'waiting', isPaused: boolean): void {
    const was = pausedBy.size > 0;
    if (isPaused) pausedBy.add(by);
    else pausedBy.delete(by);
    if (was !== pausedBy.size > 0) this.#context.perform({ type: was ? 'resume' : 'pause', stream });
  }

  #endAll(isOver: (entry: EdgeStream) => boolean): void {
    for (const entry of this.#streams.values()) if (isOver(entry)) this.#end(entry);
  }

  #end({ stream }: EdgeStream): void {
    this.#context.perform({ type: 'disconnect', stream });
    this.take({ type: 'stream.lost', stream });
  }

  #forget(entry: EdgeStream): void {
    this.#streams.delete(entry.stream);
    this.#slowed.delete(entry);
    this.#context.cancelTimer(timerOf(entry));
  }
}

const timerOf = ({ stream }: EdgeStream): string => `edge ${stream}`;

/** `<enabled/>` or `<resumed/>`, alone or within the outcome of SASL2 (XEP-0198 §3, §5, XEP-0388 §2.6). */
function enablesAcknowledgements(xml: string): boolean {
  const name = elementNameOf(xml);
  if (name !== 'success') return name === 'enabled' || name === 'resumed';
  const success = parse(xml);
  const enabled = success.getChild('bound')?.getChild('enabled', NS.streamManagement);
  return (enabled ?? success.getChild('resumed', NS.streamManagement)) !== undefined;
}
