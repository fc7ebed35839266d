/** The host of an explored account during one move: it hands events to the step, and carries out the effects in a copy
 *  of the world. Not here: which moves there are (options.ts), what must hold (judge.ts, goodbyes.ts). @module */
import type { AccountEffect, AccountEvent, AccountStep } from '../../../machines/index.ts';
import type { Ranges } from '../../../machines/inbox/ranges.ts';
import { GoodbyeJudge } from './goodbyes.ts';
import { Judge } from './judge.ts';
import type { Verdict } from './judge.ts';
import { followLogin, loseUnconfirmed } from './login.ts';
import { GARDEN, stepRoom } from './room.ts';
import type { Answer } from './room.ts';
import { actions } from './scope.ts';
import type { AccountScope, Action, Login, Message } from './scope.ts';
import type { ServerEvent } from './server-step.ts';
import { isWithin, stepStore } from './store.ts';
import type { StoreRequest } from './store.ts';
import {
  hasReceived,
  isAvailable,
  isCongested,
  isEligible,
  isFailure,
  isInDoubt,
  isLive,
  isOpen,
  isQuiet,
  isShort,
  lingers,
  newClient,
  owesAck,
  union,
  upTo,
} from './world.ts';
import type { Client, World } from './world.ts';

/** Advances the account, whose state the host never sees. */
export type Step = (event: AccountEvent<number>) => Omit<AccountStep<number>, 'state'>;

/** More requests and waits than any scope or walk needs. An account that goes beyond them would go on for ever. */
const ENDLESS = 600;

const SAVE_DELAY = 'saveDelay log';

/** What the judges know of an event, and the account doesn't. */
interface Occasion {
  /** The store has just failed for good to load or to save the ledger. */
  readonly isRefusal?: boolean;
  readonly answer?: Answer;
}

export class Host {
  readonly world: World;
  /** What clients, senders and the store have seen of the move. */
  readonly shown: string[] = [];
  readonly judge: Judge;
  readonly #goodbyes: GoodbyeJudge;
  readonly #scope: AccountScope;
  readonly #step: Step;
  readonly #verdict: Verdict;

  constructor(scope: AccountScope, world: Readonly<World>, step: Step, verdict: Verdict) {
    this.world = { ...world, clients: world.clients.map((client) => ({ ...client })) };
    this.judge = new Judge(scope, this.world, verdict);
    this.#goodbyes = new GoodbyeJudge(this.world, verdict);
    this.#scope = scope;
    this.#step = step;
    this.#verdict = verdict;
  }

  /** Plays what happens before the search. */
  begin(): void {
    const { stored = 0, logins } = this.#scope;
    while (this.world.accepted < stored) this.accept();
    this.settle();
    for (const login of logins) if (login.comes === 'first') this.logIn(login);
    this.settle();
    this.world.stage = 'running';
  }

  /** Ends all sessions, and shows by a new available client that what is left can be had. */
  end(): void {
    for (const client of this.world.clients) if (isLive(client)) this.act(client.session, 'logs out');
    this.settle();
    this.logIn({ resource: 'tablet', begins: ['is available'] });
    this.settle();
    this.world.stage = 'over';
  }

  /** The process dies with its sockets, timers and requests, and another restores the state. */
  crash(): void {
    this.restart([]);
    this.settle();
    this.judge.restarted();
    this.world.stage = 'over';
  }

  /** The same in the middle of a history, where it counts as a failure of the store.
   *  @param resumable the sessions with resumption that are to wait for their clients */
  restart(resumable: readonly string[]): void {
    const { world } = this;
    for (const client of world.clients)
      if (resumable.includes(client.session)) client.phase = 'detached';
      else this.#endSession(client, true);
    [world.requests, world.timers, world.isOrderly] = [[], [], false];
    world.failures += 1;
    this.#take({ type: 'server.restarted', resumable });
  }

  /** @param kind its index in the messages of the scope */
  accept(kind = this.world.accepted): void {
    this.world.kinds = [...this.world.kinds, kind];
    const message = (this.world.accepted += 1);
    const { type, to, from = 'romeo', isChatState = false, ...flags } = this.#scope.messages[kind] as Message;
    this.judge.accept(message);
    const traits = { messageType: type, isStorable: !isChatState, ...flags };
    this.#take({ type: 'message.accepted', message, from, resource: to, ...traits });
  }

  logIn({ resource, bindsByIq, begins = [] }: Login): void {
    const { world } = this;
    const session = sessionOf(world, resource);
    world.isOrderly &&= !world.clients.some(isLive);
    for (const former of world.clients) if (former.resource === resource) this.#endSession(former);
    loseUnconfirmed(world);
    // A session that is replaced ends before the new one begins (THEOREMS U7).
    this.judge.noteUnattended();
    const isSettled = (message: number): boolean => {
      const receivers = world.clients.filter((client) => hasReceived(client, message));
      const isTaken = world.taken.includes(message) && !receivers.some(isLive);
      return isTaken || receivers.some((client) => client.resource === resource);
    };
    const client: Client = {
      ...newClient(session, resource),
      settled: upTo(world.accepted).filter(isSettled),
      ...(bindsByIq && { login: 'silent' }),
      ...(this.#scope.hasSockets && { socket: 'open' }),
    };
    world.clients = [...world.clients, client];
    this.#take({ type: 'resource.bound', session, resource, ...(bindsByIq && { roundTripMs: 1 }) });
    for (const action of begins) this.act(session, action);
  }

  /** A client does the next action of its script. */
  proceed(session: string, action: Action): void {
    this.#client(session).done += 1;
    this.act(session, action);
  }

  /** A client does an action beside its script. */
  choose(session: string, action: Action): void {
    this.world.choices += 1;
    this.act(session, action);
  }

  act(session: string, action: Action): void {
    const [client, event] = [this.#client(session), actions[action]];
    const { type } = event;
    if (client.socket !== undefined) this.#followSocket(client, type);
    const ends = type === 'stream.ended' || type === 'resource.replaced';
    if (type.startsWith('presence.') || type === 'stream.lost' || (ends && owesAck(client)))
      this.world.isOrderly = false;
    if (client.login !== undefined) followLogin(client, type);
    this.#goodbyes.act(client, event);
    if (type === 'presence.available') client.priority = event.priority;
    else if (type === 'presence.unavailable') client.priority = null;
    else if (type === 'presence.invisible') client.isHidden = true;
    else if (type === 'presence.visible') [client.isHidden, client.priority] = [false, null];
    else if (type === 'acks.enabled') client.management = 'acks';
    else if (type === 'resumption.enabled') client.management = 'resumption';
    else if (type === 'stream.lost' && client.management === 'resumption') client.phase = 'detached';
    else if (ends || type === 'stream.lost') this.#endSession(client, type === 'stream.lost');
    else if (type === 'session.resumed') client.phase = 'open';
    this.#take({ ...event, session });
    if (type === 'session.resumed' && isEligible(client))
      client.awayUpTo = Math.max(
        client.awayUpTo,
        upTo(this.world.accepted).findLast((each) => this.#isHeld(each)) ?? 0,
      );
  }

  /** Whether a message is owed, and neither written nor in the store. */
  #isHeld(number: number): boolean {
    const { clients, store } = this.world;
    const isStored = store.rows.some(({ message }) => message === number);
    return !isStored && !clients.some(({ written }) => written.includes(number)) && this.judge.isOwed(number);
  }

  #endSession(client: Client, isCutOff = false): void {
    if (isCutOff || client.phase === 'detached') this.#goodbyes.cutOff(client);
    client.phase = 'ended';
  }

  /** The session is about to end, and its socket stays open with what it has not confirmed. */
  leaveSocketOpen(session: string): void {
    this.#client(session).socket = 'lingers';
  }

  /** Such a socket closes, and gives that back. */
  closeSocket(session: string): void {
    this.#client(session).socket = 'open';
    this.#take({ type: 'socket.lost', session });
  }

  /** Any other socket ends with its stream, and first gives back what it has not confirmed. */
  #followSocket(client: Client, type: ServerEvent['type']): void {
    if (type === 'socket.congested' || type === 'socket.drained')
      client.socket = type === 'socket.drained' ? 'open' : 'full';
    else if (type === 'acks.enabled' || type === 'resumption.enabled') delete client.socket;
    else if (/^(stream|resource)\./.test(type) && owesAck(client) && !lingers(client))
      this.#take({ type: 'socket.lost', session: client.session });
  }

  acknowledge(session: string, count: number): void {
    const client = this.#client(session);
    const unheard = client.unheard?.length ?? 0;
    delete client.login;
    this.#receive(client, count);
    if (client.socket !== undefined) this.#take({ type: 'socket.confirmed', session, upTo: count });
    else this.#take({ type: 'messages.received', session, upTo: unheard + count - (client.forgotten ?? 0) });
  }

  /** A client shows that it has read all that it was sent, and doesn't acknowledge it. */
  read(session: string): void {
    const { written, unheard = [] } = this.#client(session);
    this.#take({ type: 'messages.read', session, upTo: unheard.length + written.length });
  }

  /** A client asks to join a room that the judge doesn't follow, and is refused. */
  refuse(session: string): void {
    const client = this.#client(session);
    if (client.login !== undefined) followLogin(client, 'directed.available');
    this.#take({ type: 'directed.available', session, room: 'closed' });
    this.#take({ type: 'room.refused', resource: client.resource, room: 'closed', isByRoom: true });
  }

  /** The store carries out its oldest request. */
  answer(): void {
    const before = this.world.store;
    const [store, event] = stepStore(before, this.#nextRequest());
    this.world.store = store;
    if (store !== before) this.judge.storeChanged(before);
    this.#take(event);
  }

  /** Ends the delay of a save, and lets the store answer it, unless an earlier request is open. */
  saveAtOnce(): void {
    for (let steps = 0; steps <= ENDLESS; steps += 1) {
      if (this.world.timers.includes(SAVE_DELAY)) this.expire(SAVE_DELAY);
      else if (this.world.requests[0]?.type === 'saveLedger') this.answer();
      else return;
    }
    throw new Error('the account does not stop saving');
  }

  /** The store fails its oldest request, and stays as it is. */
  fail(isTemporary = false): void {
    const { type, request } = this.#nextRequest();
    this.world.failures += 1;
    this.#take({ type: 'store.failed', request, isTemporary }, { isRefusal: !isTemporary && type !== 'readTexts' });
  }

  expire(timer: string): void {
    const { world } = this;
    world.timers = world.timers.filter((each) => each !== timer);
    if (isFailure(timer)) world.failures += 1;
    for (const client of world.clients) if (timer === `resumptionTimeout ${client.session}`) this.#endSession(client);
    for (const client of world.clients) if (timer === `loginTimeout ${client.session}`) delete client.login;
    this.#take({ type: 'timer.expired', timer });
  }

  /** The room's oldest answer arrives. */
  hearRoom(): void {
    const { room } = this.world;
    const [answer, ...answers] = room.answers as [Answer, ...Answer[]];
    this.world.room = { ...room, answers };
    this.#take({ type: answer.type, resource: answer.resource, room: GARDEN }, { answer });
  }

  /** The store gives up its oldest row, which a client without presence has had, as it does at its limit. */
  evict(): void {
    const { world } = this;
    const { rows } = world.store;
    world.refused = union(world.refused, [rows[0]?.message as number]);
    world.store = { ...world.store, rows: rows.slice(1) };
  }

  /** A client sends a request before each further event, so a timer that each request starts anew never expires. */
  keepAsking(session: string): void {
    this.settle(() => {
      if (!isOpen(this.#client(session))) return [];
      this.act(session, 'sends a request');
      const effects = this.#take({ type: 'request.received', session });
      return effects.flatMap((effect) => (effect.type === 'startTimer' ? effect.timer : []));
    });
    this.world.stage = 'over';
  }

  /** Lets store and room answer, the clients acknowledge and the short waits end.
   *  @param postpone is called before each event, and gives the timers that don't expire
   *  @throws Error if that goes on for ever */
  settle(postpone = (): readonly string[] => []): void {
    const { world } = this;
    for (let steps = 0; steps <= ENDLESS; steps += 1) {
      const postponed = postpone();
      const client = world.clients.find(owesAck);
      const congested = world.clients.find(isCongested);
      const ended = world.clients.find(lingers);
      const timer = world.timers.find((each) => isShort(each) && !postponed.includes(each));
      if (world.requests.length > 0) this.answer();
      else if (world.room.answers.length > 0) this.hearRoom();
      else if (client !== undefined) this.acknowledge(client.session, client.written.length);
      else if (congested !== undefined) this.act(congested.session, 'drains its socket');
      else if (ended !== undefined) this.closeSocket(ended.session);
      else if (timer !== undefined) this.expire(timer);
      else return this.judgeQuiet();
    }
    throw new Error('the account does not come to rest');
  }

  judgeQuiet(): void {
    this.judge.quiet();
    this.#goodbyes.quiet();
  }

  #take(told: ServerEvent, { isRefusal = false, answer }: Occasion = {}): readonly AccountEffect<number>[] {
    // Only a scope with sockets has the server's events, and its step takes them.
    const event = told as AccountEvent<number>;
    const [{ world }, { hasSockets = false }] = [this, this.#scope];
    loseUnconfirmed(world);
    for (const client of world.clients.filter(isInDoubt)) client.doubted = client.written.slice(0, client.received);
    for (const client of world.clients.filter(isEligible)) {
      client.eligibleUpTo = world.accepted;
      if (isAvailable(client)) client.availableUpTo = world.accepted;
      const isAway = client.phase === 'detached' || client.socket === 'full' || (hasSockets && owesAck(client));
      if (isAway && world.clients.some((other) => other !== client && isLive(other))) client.awayUpTo = world.accepted;
    }
    for (const client of world.clients.filter((each) => !isEligible(each))) {
      client.unstoredForUser = [];
      if (!isLive(client)) continue;
      world.withdrawnUpTo = Math.max(world.withdrawnUpTo, client.eligibleUpTo);
      if (this.#scope.messages.some(({ to }) => to !== undefined)) client.optedOutUpTo = world.accepted;
    }
    this.judge.noteUnattended();
    const { effects, ignored, isIdle } = this.#step(event);
    for (const effect of effects) {
      this.#perform(effect, event, isRefusal);
      if ('session' in effect) this.#performPresence(this.#client(effect.session), effect, event, answer);
    }
    this.judge.noteUnattended();
    for (const effect of effects) if (effect.type === 'closeRoute') this.judge.closed(effect.session);
    for (const { ledger, texts } of effects.filter((effect) => effect.type === 'saveLedger'))
      for (const { sequence, message } of texts) if (isWithin(ledger.open, sequence)) this.judge.store(message);
    if ('request' in event) this.#verdict('T12 sound steps', !ignored);
    if (!world.clients.some(isLive) && isQuiet(world)) this.#verdict('T3 nothing lost', isIdle);
    return effects;
  }

  #performPresence(client: Client, effect: AccountEffect, event: AccountEvent, answer: Answer | undefined): void {
    const [{ world, shown }, { session }, { type }] = [this, client, effect];
    this.#goodbyes.perform(client, effect, event, answer);
    if (type === 'closeRoute') shown.push(`the route of ${session} closes`);
    else if (type === 'echoUnavailable') shown.push(`${session} is sent its own goodbye`);
    else if (type === 'speakForRoom') shown.push(`${session} is sent a goodbye in the room's name`);
    else if (type === 'deliverAnswer') shown.push(`${session} is sent the room's answer`);
    else if ((effect.type === 'routePresence' || effect.type === 'sendUnavailable') && effect.room === GARDEN)
      world.room = stepRoom(world.room, client, type === 'routePresence' && event.type === 'directed.available');
  }

  #perform(effect: AccountEffect<number>, event: AccountEvent<number>, isRefusal: boolean): void {
    const { world, judge, shown } = this;
    if ('request' in effect) {
      shown.push(`the store is asked to ${wordsOfRequest(effect)}`);
      world.requests = [...world.requests, effect];
    } else if (effect.type === 'write') {
      const client = this.#client(effect.session);
      shown.push(`${client.session} is sent m${effect.message}`);
      // What is written again goes before the presence that ends the wait, as it did the first time.
      const { priority, unheard = [], written } = client;
      if (written.length < unheard.length) client.priority = null;
      judge.write(client, effect.message, effect.isDelayed);
      client.written = [...client.written, effect.message];
      if (client.management === 'none' && client.socket === undefined) this.#receive(client, client.written.length);
      client.priority = priority;
    } else if (effect.type === 'return' || effect.type === 'drop') {
      shown.push(`m${effect.message} is ${effect.type === 'drop' ? 'dropped' : 'returned'}`);
      judge.withhold(effect.message, effect.type, event, isRefusal);
      world.refused = union(world.refused, [effect.message]);
    } else if (effect.type === 'reportOverflow') {
      shown.push(`${effect.session} is ended, since too much waits for it`);
      this.#endSession(this.#client(effect.session));
      loseUnconfirmed(world);
      world.isOrderly = false;
    } else if (effect.type === 'startTimer') world.timers = union(world.timers, [effect.timer]);
    else if (effect.type === 'cancelTimer') world.timers = world.timers.filter((timer) => timer !== effect.timer);
  }

  #receive(client: Client, count: number): void {
    if (isAvailable(client)) this.world.taken = union(this.world.taken, client.written.slice(client.received, count));
    client.received = count;
  }

  #nextRequest(): StoreRequest<number> {
    const [request, ...later] = this.world.requests;
    this.world.requests = later;
    return request as StoreRequest<number>;
  }

  #client(session: string): Client {
    return this.world.clients.find((client) => client.session === session) as Client;
  }
}

/** The id of the next login of a resource, such as `phone`, and then `phone#2`. */
export function sessionOf({ clients }: World, resource: string): string {
  const earlier = clients.filter((client) => client.resource === resource).length;
  return earlier === 0 ? resource : `${resource}#${earlier + 1}`;
}

export function wordsOfRequest(effect: StoreRequest<number>): string {
  if (effect.type === 'loadLedger') return 'load the ledger';
  if (effect.type === 'readTexts') return `read ${wordsOfRows(effect.positions)}`;
  const { ledger, texts } = effect;
  const names = ledger.had.toSorted(([one], [other]) => (one < other ? -1 : 1));
  const had = names.map(([name, ranges]) => `, ${wordsOfRows(ranges)} as had by ${name}`);
  const kept = texts.map(({ message, sequence }) => `, m${message} in row ${sequence}`);
  return `save ${wordsOfRows(ledger.open)} as open${[...had, ...kept].join('')}`;
}

const wordsOfRows = (ranges: Ranges): string =>
  ranges
    .map(({ after, upTo: last }) => (after + 1 === last ? `row ${last}` : `rows ${after + 1} to ${last}`))
    .join(' and ') || 'no row';
