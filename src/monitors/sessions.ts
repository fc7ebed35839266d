/** What the monitors know of the sessions of a core: who is connected, who has opted out, and for whom stanzas may be
 *  held. Transitions say when a session begins and ends, which no client is always told; they only decide what is
 *  expected. Not here: whether that is written (goodbyes.ts, messages.ts). @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import type { Effect } from '../core/effect.ts';
import type { AnyOrder, Input } from '../core/input.ts';
import type { Transition } from '../core/kernel/observer.ts';
import type { Core } from '../core/server.ts';
import { priorityOf } from '../core/stanzas/stanza.ts';
import { GoodbyeJudge } from '../judges/goodbye.ts';
import { bareOf } from '../judges/presence.ts';
import { isLedger, isLogin, isRoute, isSession } from './tags.ts';
import { attributeIn, isOfOneAccount, unescaped } from './written.ts';

/** One session, from resource binding until its route closes. Times are numbers of steps. */
export class Session {
  readonly jid: string;
  readonly account: string;
  /** Has been given the session's own presence. */
  readonly goodbye: GoodbyeJudge;
  /** Since when it has been connected without a break, and has taken messages for the bare JID; Infinity if not. */
  connectedAt = Infinity;
  optedInAt = Infinity;
  /** When it last ceased to be connected. */
  leftAt = 0;
  isGone = false;
  /** The last broadcast presence that its client sent has a negative priority. */
  isOptingOut = false;
  isCongested = false;
  /** Stanzas wait for the end of its login (DESIGN D22). */
  isLoggingIn = false;
  /** When its transport was last blocked or congested; Infinity while it is blocked. */
  blockedUntil = -1;
  isAcknowledging = false;
  /** It began before the monitors did, as at another home of a cluster, so its queues are unknown. */
  isAdopted = false;
  /** Stanzas that its client has not acknowledged, and acknowledgements that it has sent (XEP-0198). */
  unacknowledged = 0;
  acknowledgements = 0;
  /** Requests to the store that wait until its socket has drained. */
  requests = 0;
  /** One of these is open or has failed, so the core doesn't know whether its messages have left the socket. */
  isUnconfirmed = false;
  /** The number of its last message, until its transport has confirmed that or is lost. */
  sequence: number | undefined;

  constructor(jid: string) {
    this.jid = jid;
    this.account = bareOf(jid);
    this.goodbye = new GoodbyeJudge(jid);
  }

  /** Whether the core may rightly hold stanzas until this session's client does something, or a timer fires. */
  get isAwaited(): boolean {
    return (
      this.connectedAt === Infinity
      || this.isCongested
      || this.isLoggingIn
      || this.isAdopted
      // The next page of earlier messages waits for the socket, and later messages wait behind that page.
      || this.sequence !== undefined
      || this.unacknowledged + this.requests > 0
    );
  }
}

type Watched = Pick<Core, 'standing'>;

const byCore = new WeakMap<Watched, Sessions>();

/** The sessions of a core, which all its monitors share. */
export function sessionsOf(core: Watched): Sessions {
  return byCore.getOrInsertComputed(core, () => new Sessions(core));
}

/** Each monitor that needs it passes on every transition and step; it takes each of them once. */
export class Sessions {
  /** The number of the step that is over. */
  step = 0;
  /** Sessions that have ended in that step, or may no longer be awaited. */
  changed: readonly Session[] = [];
  /** Whether that step has written presence or a closing tag; most steps write neither. */
  hasGoodbyes = false;
  /** Accounts that have privacy lists, which may deny a message (XEP-0016). */
  readonly guarded = new Set<string>();
  /** Accounts whose next save is due, and may have the text of a message. */
  readonly unsaved = new Set<string>();
  readonly #core: Watched;
  readonly #byStream = new Map<string, Session>();
  readonly #byJid = new Map<string, Session>();
  readonly #byAccount = new Map<string, readonly Session[]>();
  /** Unanswered requests to the store: those that wait for a session's socket, and all others. */
  readonly #afterOutput = new Map<number, Session>();
  readonly #requests = new Set<number>();
  /** The sessions that have ended with unconfirmed messages in their sockets. */
  readonly #lingering = new Set<Session>();
  #changing: Session[] = [];
  #lastTransition: Transition | undefined;
  #lastInput: Input | AnyOrder | undefined;
  #lastEffects: readonly Effect[] | undefined;

  constructor(core: Watched) {
    this.#core = core;
  }

  /** Whether the core waits for no answer of the store: it has done all that it will do by itself. */
  get isAtRest(): boolean {
    return this.#requests.size === 0;
  }

  get size(): number {
    return this.#byJid.size;
  }

  /** Whether any session is awaited, or the socket of one that has ended. This may visit all of them. */
  isAnyAwaited(): boolean {
    for (const { isAwaited } of this.#byJid.values()) if (isAwaited) return true;
    for (const { isGone, isUnconfirmed } of this.#byStream.values()) if (isGone && isUnconfirmed) return true;
    return this.#lingering.size > 0;
  }

  /** Whether the socket of an ended session of an account is awaited. This visits all sockets that are. */
  isSocketAwaited(account: string): boolean {
    for (const session of this.#afterOutput.values()) if (session.isGone && session.account === account) return true;
    return [...this.#lingering].some((session) => session.account === account);
  }

  /** The session that is written to over a stream, until the stream is lost or the session goes on over another. */
  on(stream: string): Session | undefined {
    return this.#byStream.get(stream);
  }

  named(jid: string): Session | undefined {
    return this.#byJid.get(jid);
  }

  of(account: string): readonly Session[] {
    return this.#byAccount.get(account) ?? [];
  }

  /** Learns of sessions whose beginning was not seen. This visits every session of the core. */
  adopt(): void {
    for (const { jid, states } of this.#core.standing()) {
      if (jid !== undefined && !isRoute(states['route'], 'closed') && !this.#byJid.has(jid))
        this.#add(jid).isAdopted = true;
    }
  }

  moved(transition: Transition): void {
    if (transition === this.#lastTransition) return;
    this.#lastTransition = transition;
    const { machine, of, event, from, to } = transition;
    if (machine === 'stream') {
      if (event.type === 'bind.succeeded' || event.type === 'resume.succeeded') this.#begin(of, event.type);
      else if (event.type === 'session.taken') this.#byStream.delete(of);
    } else if (machine === 'acknowledged') this.#count(transition);
    else if (from === to) return;
    else if (machine === 'ledger') this.unsaved[isLedger(to, 'changed') ? 'add' : 'delete'](of);
    // The session that asks for its account's removal stays for the answer, and is owed no message.
    else if (machine === 'removal') for (const session of this.of(of)) this.#leave(session);
    else if (machine === 'login') this.#noteLogin(this.#byJid.get(of), to);
    else if (machine === 'session' && !isSession(to, 'connected', 'resumable')) this.#leave(this.#byJid.get(of));
    else if (machine === 'route' && isRoute(to, 'closed')) this.#remove(this.#byJid.get(of));
  }

  stepped(input: Input | AnyOrder, effects: readonly Effect[]): void {
    if (effects === this.#lastEffects && input === this.#lastInput) return;
    this.#lastInput = input;
    this.#lastEffects = effects;
    this.hasGoodbyes = false;
    this.#take(input);
    for (const effect of effects) this.#carry(effect);
    if (this.changed.length + this.#changing.length > 0) [this.changed, this.#changing] = [this.#changing, []];
    this.step += 1;
  }

  #take(input: Input | AnyOrder): void {
    if (input.type === 'stream.element') {
      if (input.element.name === 'presence') this.#notePriority(input.stream, input.element);
    } else if ('request' in input) {
      const session = this.#requests.delete(input.request) ? undefined : this.#afterOutput.get(input.request);
      if (session === undefined) return;
      this.#afterOutput.delete(input.request);
      session.requests -= 1;
      session.isUnconfirmed = session.requests > 0 || input.type === 'store.failed';
      this.#changing.push(session);
    } else if ('stream' in input) {
      const session = this.#byStream.get(input.stream);
      if (session === undefined) return;
      if (input.type === 'stream.congested' || input.type === 'stream.relieved') {
        session.isCongested = input.type === 'stream.congested';
        session.blockedUntil = Math.max(session.blockedUntil, this.step);
        this.#changing.push(session);
      } else if (input.type === 'stream.blocked') session.blockedUntil = Infinity;
      else if (input.type === 'stream.confirmed') session.blockedUntil = Math.min(session.blockedUntil, this.step);
      if (input.type === 'stream.lost' || (input.type === 'stream.confirmed' && input.sequence === session.sequence)) {
        session.sequence = undefined;
        this.#lingering.delete(session);
        this.#changing.push(session);
      }
      if (input.type === 'stream.unsent' || input.type === 'stream.lost') this.#leave(session);
      if (input.type === 'stream.lost') this.#byStream.delete(input.stream);
    }
  }

  #carry(effect: Effect): void {
    if (effect.type === 'send') {
      if (effect.sequence !== undefined) return this.#noteNumbered(effect.stream, effect.sequence);
      if (effect.xml[1] !== 'p' || !effect.xml.startsWith('<presence')) return;
      this.hasGoodbyes = true;
      if (isOfOneAccount(effect.xml)) this.#noteOwn(effect.stream, effect.xml);
    } else if (effect.type === 'close') this.hasGoodbyes = true;
    else if (effect.type === 'deriveCredentials') this.#requests.add(effect.request);
    // A home of a cluster expects no answer to request 0.
    else if (effect.type === 'store' && effect.request !== 0) {
      const { operation, request, after } = effect;
      if (operation.op === 'privacy.read' || operation.op === 'privacy.write') this.guarded.add(operation.account);
      const session = after === undefined ? undefined : this.#byStream.get(after);
      if (session === undefined) return void this.#requests.add(request);
      this.#afterOutput.set(request, session);
      session.requests += 1;
      session.isUnconfirmed = true;
    }
  }

  #noteNumbered(stream: string, sequence: number): void {
    const session = this.#byStream.get(stream);
    if (session === undefined) return;
    session.sequence = sequence;
    if (session.isGone) this.#lingering.add(session);
  }

  /** A resource may have opted out as soon as it says so, since an invisible one is not sent its own presence. */
  #notePriority(stream: string, presence: Element): void {
    const session = this.#byStream.get(stream);
    const { to, type } = presence.attrs;
    if (session === undefined || to !== undefined || (type !== undefined && type !== 'unavailable')) return;
    const priority = type === undefined ? priorityOf(presence) : 0;
    if (priority !== undefined) session.isOptingOut = priority < 0;
    if (session.isOptingOut) session.optedInAt = Infinity;
  }

  #noteOwn(stream: string, xml: string): void {
    const session = this.#byStream.get(stream);
    const from = unescaped(attributeIn(xml, ' from="') ?? '');
    if (session?.jid !== from) return;
    const [to, type] = [unescaped(attributeIn(xml, ' to="') ?? ''), attributeIn(xml, ' type="')];
    session.goodbye.readPresence({ from, to, type });
    if (to !== session.account || (type !== undefined && type !== 'unavailable')) return;
    const isNegative = type === undefined && xml.includes('priority') && (priorityOf(parse(xml)) ?? 0) < 0;
    session.optedInAt = isNegative || session.isOptingOut ? Infinity : Math.min(session.optedInAt, this.step + 1);
  }

  #begin(stream: string, event: 'bind.succeeded' | 'resume.succeeded'): void {
    const { jid, states } = this.#core.standing(stream)[0] ?? {};
    if (jid === undefined) return;
    const resumed = event === 'resume.succeeded' ? this.#byJid.get(jid) : undefined;
    const session = resumed ?? this.#add(jid);
    if (event === 'bind.succeeded') session.optedInAt = this.step + 1;
    else if (resumed === undefined) session.isAdopted = true;
    session.connectedAt = this.step + 1;
    session.isCongested = false;
    session.sequence = undefined;
    this.#byStream.set(stream, session);
    this.#noteLogin(session, states?.['login']);
  }

  #noteLogin(session: Session | undefined, state: unknown): void {
    if (session === undefined) return;
    session.isLoggingIn = state !== undefined && isLogin(state, 'holdsBack');
    this.#changing.push(session);
  }

  #count({ of, event, effects }: Transition): void {
    const session = this.#byJid.get(of);
    if (session === undefined) return;
    session.isAcknowledging = true;
    if (event.type === 'stanza.written') session.unacknowledged += 1;
    if (event.type !== 'ack.received' && event.type !== 'stream.resumed') return;
    const forgotten = effects.find(({ type }) => type === 'forget') as { params?: { count: number } } | undefined;
    session.unacknowledged -= forgotten?.params?.count ?? 0;
    session.acknowledgements += 1;
    this.#changing.push(session);
  }

  #add(jid: string): Session {
    this.#remove(this.#byJid.get(jid));
    const session = new Session(jid);
    this.#byJid.set(jid, session);
    this.#byAccount.set(session.account, [...this.of(session.account), session]);
    return session;
  }

  #leave(session: Session | undefined): void {
    if (session === undefined || session.connectedAt === Infinity) return;
    session.connectedAt = Infinity;
    session.leftAt = this.step + 1;
  }

  #remove(session: Session | undefined): void {
    if (session === undefined) return;
    this.#leave(session);
    session.isGone = true;
    if (session.sequence !== undefined) this.#lingering.add(session);
    this.#byJid.delete(session.jid);
    const others = this.of(session.account).filter((each) => each !== session);
    if (others.length > 0) this.#byAccount.set(session.account, others);
    else this.#byAccount.delete(session.account);
    this.#changing.push(session);
  }
}
