/** One core on its node, a home or the door: parcels become its inputs, and its effects go to the edges of its streams, to other homes, and to the store. Not
 *  here: its states (machines/home.ts), what waits for other homes (courier.ts). @module */
import type { Effect } from '../core/effect.ts';
import type { Errand, HomeRequest, Word } from '../core/errand.ts';
import { isOrder } from '../core/input.ts';
import type { Input, Order, StreamId } from '../core/input.ts';
import type { Core } from '../core/server.ts';
import { DOOR } from '../core/shards.ts';
import type { StoreReply, StoreRequest } from '../core/store.ts';
import { unpack } from '../core/xml/packed.ts';
import { Courier } from './courier.ts';
import { Doorstep } from './doorstep.ts';
import type { Edge } from './edge.ts';
import { stepHome } from '../../machines/home.ts';
import type { HomeEvent, HomeState } from '../../machines/home.ts';
import type { Address, FromEdge, FromHome, Parcel, Post, StreamEffect, ToEdge } from './parcel.ts';

type Asking = Extract<Effect, { type: 'store' }>;

/** Before it tries again to open. */
const retryMs = 1_000;
/** How long a move waits for the last word of a room, or for a client to read; and for other servers and components to close their streams. */
const graceMs = 250;
const peerGraceMs = 1_000;

/** What the core is to do, by the machine's action. */
const errandOf = { finish: 'home.close', detachClients: 'home.part', quiesce: 'home.settle', writeHandoffState: 'home.pack' } as const;

/** A stream of this core, and where its socket is. */
interface Guest {
  readonly node: string;
  readonly stream: StreamId;
  readonly isClient: boolean;
  /** Requests that wait until what was sent has left the edge. */
  flushing?: Map<number, StoreRequest>;
}

const operationOf = (effect: Asking): StoreRequest | HomeRequest | Word => effect.operation;

const isForPacking = (told: Input | Order): boolean => 'request' in told || (told.type === 'errand.arrived' && told.errand.type === 'home.pack');

export class Tenant {
  readonly core: Core;
  readonly address: Address;
  readonly courier: Courier;
  readonly #post: Post;
  readonly #edge: Edge;
  #state = stepHome.initial;
  #isDropped = false;
  /** By what the core calls them. */
  readonly #guests = new Map<StreamId, Guest>();
  #clients = 0;
  /** The clients to which the core has not said its last word. */
  readonly #addressed = new Set<StreamId>();
  #requests = 0;
  readonly #timers = new Set<string>();
  /** The errands at work, and who is told their replies. */
  readonly #errands = new Map<number, (reply: unknown) => void>();
  #lastErrand = 0;
  /** What has come while it opens. */
  readonly #early: (readonly [string, FromEdge | FromHome])[] = [];
  readonly #postponed: HomeEvent[] = [];
  readonly #doorstep = new Doorstep((node, arrival) => this.#takeErrand(node, arrival));

  constructor(post: Post, edge: Edge, address: Address, core: Core) {
    this.#post = post;
    this.#edge = edge;
    this.address = address;
    this.core = core;
    this.courier = new Courier(post, address);
  }

  get state(): HomeState {
    return this.#state.value;
  }

  open(): void {
    if (this.address.shard === DOOR) return this.#advance({ type: 'work.done' });
    this.run({ type: 'home.open' }, (reply) => {
      if (this.state !== 'opening') return;
      if (reply === undefined) this.#startTimer('open', retryMs, () => this.open());
      else this.#advance({ type: 'work.done' });
      for (const event of this.#postponed.splice(0)) this.#advance(event);
    });
  }

  /** An attempt to open comes to its end first: it may have taken in sessions that nobody else has any more. */
  leave(event: HomeEvent): void {
    if (this.state === 'opening' && this.#errands.size > 0) this.#postponed.push(event);
    else this.#advance(event);
  }

  /** Goes on to the next state if it is leaving, and has done what it had to. */
  proceed(): void {
    // Errands may have opened links to other servers since it began to settle.
    if (this.state === 'settling' && this.#isAtRest) this.run({ type: 'home.settle' });
    if (this.#isDone) this.#advance({ type: 'work.done' });
  }

  /** The core is told nothing any more. */
  drop(): void {
    this.#isDropped = true;
    for (const timer of this.#timers) this.#post.cancelTimer(timer);
  }

  /** A node is dead, and so are its sockets. It may have been so for as long as a lease, and a client that acknowledges nothing is not to lose what came meanwhile.
   *  @param unsent what the node has not acknowledged */
  mourn(node: string, unsent: readonly Parcel[]): void {
    const written = unsent.flatMap((parcel) => (parcel[0] === 'edge' && parcel[1] === this.address.shard && parcel[3].type === 'send' ? parcel[3] : []));
    const byStream = new Map<StreamId, string[]>(written.map(({ stream }) => [stream, []]));
    for (const { stream, xml } of written) byStream.get(stream)?.push(xml);
    for (const [stream, stanzas] of byStream) this.hear(node, { type: 'input', stream, input: { type: 'stream.unsent', stream, stanzas } });
    const early = this.#early.flatMap(([from, said]) => (from === node && 'stream' in said ? said.stream : []));
    const streams = [...this.#guests.values()].flatMap((guest) => (guest.node === node ? guest.stream : []));
    for (const stream of new Set([...early, ...streams])) this.hear(node, { type: 'input', stream, input: { type: 'stream.lost', stream } });
  }

  hear(from: string, said: FromEdge | FromHome): void {
    if (this.state === 'packing') return;
    if (said.type === 'answer') return void (this.courier.settle(said.id) && this.#reply(said.id, said.reply));
    if (said.type === 'moving') this.#doorstep.giveWay(said.from);
    else if (said.type === 'moved') this.courier.recall(said.from);
    else if (this.state === 'opening') this.#early.push([from, said]);
    else if (said.type !== 'errand') this.#hearEdge(from, said);
    else if (this.state === 'settling') this.#doorstep.receive(from, said);
    else this.#takeErrand(from, said);
  }

  /** Has the core do an errand.
   *  @param answered told undefined if it has failed */
  run(errand: Errand, answered: (reply: unknown) => void = () => {}): void {
    const id = (this.#lastErrand += 1);
    this.#errands.set(id, answered);
    this.feed({ type: 'errand.arrived', id, errand });
  }

  feed(told: Input | Order): void {
    if (this.#isDropped || (this.state === 'packing' && !isForPacking(told))) return;
    const { at } = this.#post;
    const effects = isOrder(told) ? this.core.order?.(told, at) ?? [] : this.core.step(told, at);
    for (const effect of effects) if (effect.type === 'store' && operationOf(effect).op === 'note.write') this.courier.noteAsked();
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
      if (type === 'serve') for (const [from, said] of this.#early.splice(0)) this.hear(from, said);
      // Also at the end: errands may have opened links to other servers since.
      if (type === 'shutDownStreams' || type === 'finish') this.feed({ type: 'server.stopping' });
      if (type === 'detachClients' || type === 'quiesce') this.#hurryLater(graceMs);
      if (type === 'quiesce' || type === 'writeHandoffState') this.courier.announce(type === 'writeHandoffState' ? 'moved' : 'moving');
      if (Object.hasOwn(errandOf, type)) this.run({ type: errandOf[type as keyof typeof errandOf] });
    }
  }

  get #isAtRest(): boolean {
    return this.courier.open + this.#requests + this.#errands.size + this.#addressed.size === 0;
  }

  get #isDone(): boolean {
    switch (this.state) {
      case 'draining': return (this.#state.context.isMoving ? this.#addressed.size : this.courier.open + this.#clients) === 0;
      case 'settling': return this.#isAtRest && [...this.#guests.values()].every(({ isClient, flushing }) => isClient && (flushing?.size ?? 0) === 0);
      case 'packing': return this.#isAtRest;
      case 'closing': return this.#isAtRest && this.#guests.size === 0;
      default: return false;
    }
  }

  /** Nobody outside the cluster holds a move up for long. */
  #hurryLater(waitedMs: number): void {
    const { state } = this;
    this.#startTimer(`${state} hurry`, graceMs, () => {
      if (this.state !== state) return;
      this.#hurryLater(waitedMs + graceMs);
      // At rest it waits only for peers to close, and would have to bounce what is for them.
      if (!this.#isAtRest) this.#doorstep.takeAll();
      this.run({ type: 'home.hurry' });
      for (const [id, guest] of [...this.#guests]) {
        const { node, stream, isClient } = guest;
        if (isClient ? this.#addressed.has(id) : state === 'draining' || waitedMs < peerGraceMs) continue;
        this.#tellEdge(guest, { type: 'disconnect', stream });
        this.#hearEdge(node, { type: 'input', stream, input: { type: 'stream.lost', stream } });
      }
    });
  }

  #takeErrand(node: string, { id, from: [shard, epoch], errand }: Extract<FromHome, { type: 'errand' }>): void {
    // The next home has said goodbye for the sessions of that one.
    const isStale = epoch < (this.#post.homes.get(shard)?.epoch ?? 0);
    if (!isStale && this.state !== 'closing') this.run(errand, (reply) => this.courier.answer({ node, shard, epoch }, id, reply));
  }

  #hearEdge(node: string, said: FromEdge): void {
    const stream = node === this.#post.name ? said.stream : `${said.stream}@${node}`;
    const isNew = said.type === 'newcomer' || (said.type === 'input' && said.input.type === 'stream.opened');
    const guest = this.#guests.get(stream) ?? (isNew && this.state === 'serving' ? this.#admit(stream, { node, stream: said.stream, isClient: said.type === 'newcomer' }) : undefined);
    if (guest === undefined) return;
    switch (said.type) {
      case 'newcomer': return this.run({ type: 'stream.admit', stream, newcomer: said.newcomer });
      case 'element': return this.feed({ type: 'stream.element', stream, element: unpack(said.element) });
      case 'evict': return this.run({ type: 'stream.evict', stream });
      case 'flushed': {
        const operation = guest.flushing?.get(said.request);
        guest.flushing?.delete(said.request);
        return operation && this.#request({ type: 'store', request: said.request, operation });
      }
      case 'input': {
        const isLast = said.input.type === 'stream.lost' || said.input.type === 'connect.failed';
        if (isLast && this.#guests.delete(stream) && guest.isClient) this.#clients -= 1;
        if (isLast) this.#addressed.delete(stream);
        this.feed(stream === said.stream ? said.input : { ...said.input, stream });
        if (isLast) for (const request of guest.flushing?.keys() ?? []) this.#reply(request, undefined);
      }
    }
  }

  #admit(stream: StreamId, guest: Guest): Guest {
    this.#guests.set(stream, guest);
    if (guest.isClient) this.#clients += 1;
    if (guest.isClient) this.#addressed.add(stream);
    this.#tellEdge(guest, { type: 'admitted', stream: guest.stream });
    return guest;
  }

  #tellEdge({ node }: Guest, said: ToEdge): void {
    this.#post.send(node, ['edge', this.address.shard, this.address.epoch, said]);
  }

  #reply(request: number, reply: unknown): void {
    this.feed(reply === undefined ? { type: 'store.failed', request } : { type: 'store.replied', request, reply: reply as StoreReply });
  }

  /** @returns what is to be done after the batch */
  #perform(effect: Effect): (() => void) | void {
    switch (effect.type) {
      case 'store': return this.#ask(effect);
      case 'deriveCredentials': return this.#request(effect);
      case 'report': return this.#post.perform(effect);
      case 'startTimer': return this.#startTimer(effect.timer, effect.delayMs, () => this.feed({ type: 'timer.fired', timer: effect.timer }));
      case 'cancelTimer':
        this.#timers.delete(this.#timerOf(effect.timer));
        return this.#post.cancelTimer(this.#timerOf(effect.timer));
      default: return this.#performOnStream(effect);
    }
  }

  #performOnStream(effect: StreamEffect): void {
    const { stream } = effect;
    if (effect.type === 'connect') this.#guests.set(stream, { node: this.#post.name, stream, isClient: false });
    else if (effect.type === 'close' || effect.type === 'disconnect') this.#addressed.delete(stream);
    const guest = this.#guests.get(stream);
    if (guest !== undefined) this.#tellEdge(guest, guest.stream === stream ? effect : { ...effect, stream: guest.stream });
  }

  #ask(effect: Asking): (() => void) | void {
    const { request, after } = effect;
    const operation = operationOf(effect);
    const fail = (): void => this.#reply(request, undefined);
    switch (operation.op) {
      case 'home.ask': return this.courier.ask(request, operation.shard, operation.errand) ? undefined : fail;
      case 'home.bar': return this.#post.sendToAll(['barred', operation.account, operation.outcome ?? null]);
      case 'home.pass':
        this.#guests.delete(operation.stream);
        return this.#edge.pass(operation);
      case 'home.answer': {
        const answered = this.#errands.get(operation.errand);
        this.#errands.delete(operation.errand);
        return () => answered?.(operation.reply);
      }
    }
    if (after === undefined) return this.#request(effect);
    const guest = this.#guests.get(after);
    if (guest === undefined) return fail;
    (guest.flushing ??= new Map()).set(request, effect.operation);
    this.#tellEdge(guest, { type: 'flush', stream: guest.stream, request });
  }

  #request(effect: Extract<Effect, { request: number }>): void {
    this.#requests += 1;
    this.#post.request(effect, (input) => {
      this.#requests -= 1;
      if (!this.#isDropped && effect.type === 'store' && operationOf(effect).op === 'note.write') this.courier.noteWritten();
      this.feed({ ...input, request: effect.request });
    });
  }

  #timerOf(name: string): string {
    return `${this.address.shard} ${name}`;
  }

  #startTimer(name: string, delayMs: number, fired: () => void): void {
    const timer = this.#timerOf(name);
    this.#timers.add(timer);
    this.#post.startTimer(timer, delayMs, () => {
      this.#timers.delete(timer);
      fired();
    });
  }
}
