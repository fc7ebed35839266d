/** One core on its node, a home or the pre-authentication core. It steps the core and the home machine, and carries the
 *  core's effects to its streams, other homes and the store. Not here: its states (machines/server/home.ts), its
 *  streams (hosted-streams.ts), its requests to other homes (request-sender.ts). @module */
import type { Effect } from '../../core/effect.ts';
import type { ShardRequest, HomeRequest, HomeNotice } from '../../core/kernel/shard-request.ts';
import { isOrder } from '../../core/input.ts';
import type { AnyOrder, Input, StreamId } from '../../core/input.ts';
import type { Core } from '../../core/server.ts';
import { PRE_AUTH } from '../../core/store/shards.ts';
import type { StoreReply, StoreRequest } from '../../core/store/store.ts';
import { RequestSender } from './request-sender.ts';
import { HandoffBarrier } from './handoff-barrier.ts';
import { HostedStreams } from './hosted-streams.ts';
import type { Edge } from './edge.ts';
import { stepHome } from '../../../machines/server/home.ts';
import type { HomeEvent, HomeState } from '../../../machines/server/home.ts';
import type { Address, FromEdge, FromHome, Envelope, NodeContext } from './envelope.ts';

type StoreEffect = Extract<Effect, { type: 'store' }>;

/** The pause before another attempt to open. */
const retryMs = 1_000;
/** How long a move waits for the goodbye of a room, or for a client to read; and for other servers and components to
 *  close their streams. */
const graceMs = 250;
const peerGraceMs = 1_000;

/** The request that carries out each effect of the home machine. */
const requestOf = {
  finish: 'home.close',
  detachClients: 'home.part',
  quiesce: 'home.settle',
  writeHandoffState: 'home.pack',
} as const;

const operationOf = (effect: StoreEffect): StoreRequest | HomeRequest | HomeNotice => effect.operation;

/** Whether other homes may hear of a step only once this request has been carried out. */
function isAwaitedNote(effect: StoreEffect): boolean {
  const operation = operationOf(effect);
  return operation.op === 'note.write' && operation.mayLag !== true;
}

const isForPacking = (told: Input | AnyOrder): boolean =>
  'request' in told || (told.type === 'errand.arrived' && told.errand.type === 'home.pack');

export class HostedCore {
  readonly core: Core;
  readonly address: Address;
  readonly sender: RequestSender;
  readonly #context: NodeContext;
  readonly #edge: Edge;
  #state = stepHome.initial;
  #isDropped = false;
  readonly #streams: HostedStreams;
  #requests = 0;
  readonly #timers = new Set<string>();
  /** The callback for the reply of each shard request in progress. */
  readonly #shardRequests = new Map<number, (reply: unknown) => void>();
  #lastShardRequest = 0;
  /** Messages received before the shard is open. */
  readonly #early: (readonly [string, FromEdge | FromHome])[] = [];
  readonly #postponed: HomeEvent[] = [];
  readonly #barrier = new HandoffBarrier((node, arrival) => this.#takeRequest(node, arrival));

  constructor(context: NodeContext, edge: Edge, address: Address, core: Core) {
    this.#context = context;
    this.#edge = edge;
    this.address = address;
    this.core = core;
    this.sender = new RequestSender(context, address);
    this.#streams = new HostedStreams(context, address, {
      acceptsStreams: (isOfSibling) => this.#state.hasTag('serving') || (isOfSibling && this.#servesSiblings),
      feed: (input) => this.feed(input),
      run: (request) => this.run(request),
      store: (request, operation) => this.#request({ type: 'store', request, operation }),
    });
  }

  get state(): HomeState {
    return this.#state.value;
  }

  hasTag(tag: 'draining' | 'closed'): boolean {
    return this.#state.hasTag(tag);
  }

  open(): void {
    if (this.address.shard === PRE_AUTH) return this.#advance({ type: 'work.done' });
    this.run({ type: 'home.open' }, (reply) => {
      if (!this.#state.hasTag('opening')) return;
      if (reply === undefined) this.#startTimer('open', retryMs, () => this.open());
      else this.#advance({ type: 'work.done' });
      for (const event of this.#postponed.splice(0)) this.#advance(event);
    });
  }

  /** Begins to stop or to move. An attempt to open ends first: it may have restored sessions that nobody else has any
   *  more. */
  leave(event: HomeEvent): void {
    if (this.#state.hasTag('opening') && this.#shardRequests.size > 0) this.#postponed.push(event);
    else this.#advance(event);
  }

  /** Advances a leaving home whose present state has no work left. */
  proceed(): void {
    // Requests may have opened links to other servers since the home began to settle.
    if (this.#state.hasTag('settling') && this.#isAtRest) this.run({ type: 'home.settle' });
    if (this.#isDone) this.#advance({ type: 'work.done' });
  }

  /** Drops the core: it gets no more inputs. */
  drop(): void {
    this.#isDropped = true;
    for (const timer of this.#timers) this.#context.cancelTimer(timer);
  }

  /** Ends the streams whose sockets were on a dead node. The node may have been dead for a whole lease, so the core
   *  takes back the stanzas sent meanwhile: a client without acknowledgements would lose them.
   *  @param unsent what the node has not acknowledged */
  loseNode(node: string, unsent: readonly Envelope[]): void {
    const written = unsent.flatMap((envelope) =>
      envelope[0] === 'edge' && envelope[1] === this.address.shard && envelope[3].type === 'send' ? envelope[3] : [],
    );
    const byStream = new Map<StreamId, string[]>(written.map(({ stream }) => [stream, []]));
    for (const { stream, xml } of written) byStream.get(stream)?.push(xml);
    for (const [stream, stanzas] of byStream)
      this.receive(node, { type: 'input', stream, input: { type: 'stream.unsent', stream, stanzas } });
    const early = this.#early.flatMap(([from, message]) =>
      from === node && 'stream' in message ? message.stream : [],
    );
    const streams = this.#streams.on(node);
    for (const stream of new Set([...early, ...streams]))
      this.receive(node, { type: 'input', stream, input: { type: 'stream.lost', stream } });
  }

  receive(from: string, message: FromEdge | FromHome): void {
    if (this.#state.hasTag('packing')) return;
    if (message.type === 'answer')
      return void (this.sender.settle(message.id) && this.#reply(message.id, message.reply));
    if (message.type === 'moving') this.#barrier.noteMoving(message.from);
    else if (message.type === 'moved') this.sender.noteMoved(message.from);
    else if (this.#state.hasTag('opening')) this.#early.push([from, message]);
    else if (message.type !== 'errand') this.#streams.receive(from, message);
    else if (this.#state.hasTag('settling')) this.#barrier.receive(from, message);
    else this.#takeRequest(from, message);
  }

  /** Has the core carry out a shard request.
   *  @param answered called with the reply, or with undefined if the request has failed */
  run(request: ShardRequest, answered: (reply: unknown) => void = () => {}): void {
    const id = (this.#lastShardRequest += 1);
    this.#shardRequests.set(id, answered);
    this.feed({ type: 'errand.arrived', id, errand: request });
  }

  feed(told: Input | AnyOrder): void {
    if (this.#isDropped || (this.#state.hasTag('packing') && !isForPacking(told))) return;
    const { at } = this.#context;
    const effects = isOrder(told) ? this.core.order(told, at) : this.core.step(told, at);
    for (const effect of effects)
      if (effect.type === 'store' && isAwaitedNote(effect)) this.sender.noteAsked(effect.request);
    // The core is not stepped again before the whole batch is under way.
    let later: (() => void)[] | undefined;
    for (const effect of effects) {
      const next = this.#perform(effect);
      if (next !== undefined) (later ??= []).push(next);
    }
    later?.forEach((next) => next());
  }

  #advance(event: HomeEvent): void {
    const { state, effects } = stepHome(this.#state, event);
    this.#state = state;
    for (const { type } of effects) {
      if (type === 'serve') for (const [from, message] of this.#early.splice(0)) this.receive(from, message);
      // At `finish` too: requests may have opened links to other servers since.
      if (type === 'shutDownStreams' || type === 'finish') this.feed({ type: 'server.stopping' });
      if (type === 'detachClients' || type === 'quiesce') this.#startGraceTimer(graceMs);
      if (type === 'quiesce' || type === 'writeHandoffState')
        this.sender.announce(type === 'writeHandoffState' ? 'moved' : 'moving');
      if (Object.hasOwn(requestOf, type)) this.run({ type: requestOf[type as keyof typeof requestOf] });
    }
  }

  /** When the whole server stops there is no next home to wait for, and the clients of siblings need the goodbyes of
   *  this domain's rooms. */
  get #servesSiblings(): boolean {
    const { value, context } = this.#state;
    return (value === 'draining' || value === 'drained') && (!context.isMoving || context.isLast === true);
  }

  get #isAtRest(): boolean {
    // What is left unanswered then has not been acknowledged, or has a note.
    const asked = this.#state.context.isLast ? this.sender.answerable : this.sender.open;
    return asked + this.#requests + this.#shardRequests.size + this.#streams.unclosedClients === 0;
  }

  get #isDone(): boolean {
    const state = this.#state;
    if (state.hasTag('draining')) {
      // A client's last stanza may need another home, which is there only as long as this one drains.
      if (state.context.isLast) return this.#streams.unclosedClients === 0 && this.core.census().streams === 0;
      if (state.context.isMoving) return this.#streams.unclosedClients === 0;
      return this.sender.open + this.#streams.clients === 0;
    }
    if (state.hasTag('settling')) return this.#isAtRest && this.#streams.hasOnlyFlushedClients;
    if (state.hasTag('packing')) return this.#isAtRest;
    return state.hasTag('closing') && this.#isAtRest && this.#streams.size === 0;
  }

  /** Starts the timer that keeps clients, rooms and other servers from holding up a move for long. */
  #startGraceTimer(waitedMs: number): void {
    const { state } = this;
    const isDraining = this.#state.hasTag('draining');
    this.#startTimer(`${state} hurry`, graceMs, () => {
      if (this.state !== state) return;
      this.#startGraceTimer(waitedMs + graceMs);
      // A home at rest waits only for peers to close, and would have to bounce stanzas for them.
      if (!this.#isAtRest) this.#barrier.takeAll();
      this.run({ type: 'home.hurry' });
      this.#streams.disconnectLingering(!isDraining && waitedMs >= peerGraceMs);
    });
  }

  #takeRequest(
    node: string,
    { id, from: [shard, epoch], errand: request }: Extract<FromHome, { type: 'errand' }>,
  ): void {
    // A replaced home's requests are ignored: its successor has sent the goodbyes of its sessions.
    const isStale = epoch < (this.#context.homes.get(shard)?.epoch ?? 0);
    if (!isStale && !this.#state.hasTag('closing'))
      this.run(request, (reply) => this.sender.answer({ node, shard, epoch }, id, reply));
  }

  #reply(request: number, reply: unknown): void {
    this.feed(
      reply === undefined
        ? { type: 'store.failed', request }
        : { type: 'store.replied', request, reply: reply as StoreReply },
    );
  }

  /** @returns work to be done after the batch of effects */
  #perform(effect: Effect): (() => void) | void {
    switch (effect.type) {
      case 'store':
        return this.#ask(effect);
      case 'deriveCredentials':
        return this.#request(effect);
      case 'report':
        return this.#context.perform(effect);
      case 'startTimer':
        return this.#startTimer(effect.timer, effect.delayMs, () =>
          this.feed({ type: 'timer.fired', timer: effect.timer }),
        );
      case 'cancelTimer':
        this.#timers.delete(this.#timerOf(effect.timer));
        return this.#context.cancelTimer(this.#timerOf(effect.timer));
      default:
        return this.#streams.perform(effect);
    }
  }

  #ask(effect: StoreEffect): (() => void) | void {
    const { request, after } = effect;
    const operation = operationOf(effect);
    const fail = (): void => this.#reply(request, undefined);
    switch (operation.op) {
      case 'home.ask':
        return this.sender.ask(request, operation.shard, operation.errand) ? undefined : fail;
      case 'home.bar':
        return this.#context.sendToAll(['barred', operation.account, operation.outcome ?? null]);
      case 'home.pass':
        this.#streams.forget(operation.stream);
        return this.#edge.pass(operation);
      case 'home.answer': {
        const answered = this.#shardRequests.get(operation.errand);
        this.#shardRequests.delete(operation.errand);
        return () => answered?.(operation.reply);
      }
    }
    if (after === undefined) return this.#request(effect);
    return this.#streams.storeAfterFlush(after, request, effect.operation) ? undefined : fail;
  }

  #request(effect: Extract<Effect, { request: number }>): void {
    this.#requests += 1;
    this.#context.request(effect, (input) => {
      this.#requests -= 1;
      if (!this.#isDropped && effect.type === 'store' && isAwaitedNote(effect)) this.sender.noteWritten(effect.request);
      this.feed({ ...input, request: effect.request });
    });
  }

  #timerOf(name: string): string {
    return `${this.address.shard} ${name}`;
  }

  #startTimer(name: string, delayMs: number, fired: () => void): void {
    const timer = this.#timerOf(name);
    this.#timers.add(timer);
    this.#context.startTimer(timer, delayMs, () => {
      this.#timers.delete(timer);
      fired();
    });
  }
}
