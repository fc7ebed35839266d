/** The states that each session can be in. A server may put off what it has consumed until its store has answered. So a
 *  state is possible from the input that asks for it, and the one before stays possible until the server is idle. Spec:
 *  RFC 6120 §4.4, §7, RFC 6121 §4.2, §4.5, XEP-0186 §3, XEP-0198 §5. @module */
import type { Failure } from '../simulator/failures.ts';
import { bareOf } from './log.ts';
import type { Connection, Entry, Item, Moment, Pace, Premises } from './log.ts';

export interface State {
  /** A `detached` session has no connection. It may be resumed, and may end at any time without a word. */
  readonly route: 'connected' | 'detached' | 'ended';
  /** Undefined without available presence. Nothing but a negative one has a say in whether a message is delivered. */
  readonly priority: number | undefined;
  readonly isActive: boolean;
}

/** The steps in which a state is possible, both included. */
interface Span {
  readonly state: State;
  readonly from: number;
  until: number;
}

const ENDED: State = { route: 'ended', priority: undefined, isActive: true };

export const isEligible = ({ route, priority = 0 }: State): boolean => route === 'connected' && priority >= 0;
export const isAvailable = (state: State): boolean => isEligible(state) && state.priority !== undefined;

export class Session {
  readonly jid: string;
  /** The full JID, with a number from its second session on. */
  readonly name: string;
  readonly account: string;
  readonly begun: Moment;
  readonly spans: Span[];
  /** The last one, which the server may have released. */
  connection: Connection;
  released: Moment | undefined;
  /** The steps in which a message could not leave for its client. */
  readonly blocks: { readonly endsWith: Entry['type']; readonly from: number; until: number }[] = [];
  /** The last stop that has found it connected. */
  stopped: { readonly connection: Connection; readonly at: number } | undefined;
  /** With stream management. */
  counting: { readonly token: string | undefined } | undefined;
  /** When it last sent a request other than a ping. */
  requested: Moment | undefined;
  /** When it last asked for another presence. */
  presence: Moment | undefined;
  /** A store has failed meanwhile, so that the server may have kept the former one. */
  isPresenceInDoubt = false;
  isInvisible = false;
  hasVisited = false;
  isFetching = false;
  /** The state that it will have once all of its input has taken effect. */
  latest: State = { ...ENDED, route: 'connected' };

  constructor(jid: string, number: number, connection: Connection, begun: Moment) {
    this.jid = jid;
    this.name = number > 1 ? `${jid}#${number}` : jid;
    this.account = bareOf(jid);
    this.connection = connection;
    this.begun = begun;
    this.spans = [{ state: this.latest, from: begun.step, until: Infinity }];
  }

  /** The states that it can have had at some step of a range. */
  statesIn(from: number, until = from): State[] {
    const states = this.spans.filter((span) => span.from <= until && span.until >= from).map(({ state }) => state);
    return from <= this.begun.step ? [ENDED, ...states] : states;
  }

  /** Makes a change possible from a step on. */
  change(change: Partial<State>, from: number): void {
    const former = this.isPresenceInDoubt && !('priority' in change) ? this.statesIn(Infinity) : [this.latest];
    this.latest = { ...this.latest, ...change };
    for (const priority of new Set(former.map((state) => ({ ...state, ...change }).priority)))
      this.spans.push({ state: { ...this.latest, priority }, from, until: Infinity });
  }

  /** All changes have taken effect. */
  settle(step: number): void {
    const { route, priority, isActive } = this.latest;
    const isLatest = (state: State): boolean =>
      state.route === route && state.isActive === isActive && (state.priority === priority || this.isPresenceInDoubt);
    for (const span of this.spans) if (span.until === Infinity && !isLatest(span.state)) span.until = step;
  }
}

/** The end of a session's connection, as a failure that an excuse can cite. */
export const endOf = ({ name, begun, released }: Session): Failure => ({
  kind: 'connection',
  at: name,
  from: begun.at,
  until: released?.at ?? Infinity,
});

export class Sessions {
  readonly all: Session[] = [];
  /** The last rest, and the connections whose clients did not read at it. */
  rest: Moment & { readonly stalled: ReadonlySet<Connection> } = { step: 0, at: 0, stalled: new Set() };
  readonly #rests: Sessions['rest'][] = [];
  readonly #premises: Premises;
  readonly #byConnection = new Map<Connection, Session>();
  readonly #paces = new Map<Connection, Pace>();
  /** The sessions whose presence has yet to take effect. */
  readonly #announcing = new Set<Session>();

  constructor(premises: Premises) {
    this.#premises = premises;
  }

  /** The session that a connection carries, or has carried. */
  on(connection: Connection): Session | undefined {
    return this.#byConnection.get(connection);
  }

  of(account: string): Session[] {
    return this.all.filter((session) => session.account === account);
  }

  paceOf(connection: Connection): Pace {
    return this.#paces.get(connection) ?? 'prompt';
  }

  /** The latest rest that lies more than so many milliseconds before the last one. */
  restBefore(ms: number): Sessions['rest'] | undefined {
    return this.#rests.findLast(({ at }) => at + ms < this.rest.at);
  }

  /** At a rest: whether the server has the connection of a session whose client doesn't read. */
  isStalled({ connection, released }: Session): boolean {
    return released === undefined && this.rest.stalled.has(connection);
  }

  /** At a rest: whether the client has read and acknowledged all that was written to it, and goes on doing so. */
  isResponsive(session: Session): boolean {
    return session.latest.route === 'connected' && !this.isStalled(session);
  }

  take(entry: Entry): void {
    switch (entry.type) {
      case 'consumed':
        return this.#consumed(this.#currentOn(entry.connection), entry.item, entry);
      case 'written':
        return this.#written(entry.connection, entry.item, entry);
      case 'requested': {
        const session = this.on(entry.connection);
        if (session !== undefined) session.requested = entry;
        return;
      }
      case 'slowed':
        return void this.#paces.set(entry.connection, entry.pace);
      case 'blocked':
      case 'congested': {
        const endsWith = entry.type === 'blocked' ? 'flushed' : 'relieved';
        return void this.on(entry.connection)?.blocks.push({ endsWith, from: entry.step, until: Infinity });
      }
      case 'flushed':
      case 'relieved':
        for (const block of this.on(entry.connection)?.blocks ?? [])
          if (block.endsWith === entry.type) block.until = Math.min(block.until, entry.step);
        return;
      case 'released':
        return this.#release(this.#currentOn(entry.connection), entry);
      case 'destroyed':
        if (entry.failure.kind !== 'store') return;
        for (const session of this.#announcing)
          session.isPresenceInDoubt ||= entry.failure.concerns?.has(session.account) === true;
        return;
      case 'stopping':
        for (const session of this.#at(entry.site).filter(({ latest }) => latest.route === 'connected')) {
          session.stopped = { connection: session.connection, at: entry.at };
          this.#interrupt(session, entry.step);
        }
        return;
      case 'exited':
        for (const session of this.#at(entry.site)) {
          this.#release(session, entry);
          if (!this.#premises.savesSessions) session.change({ route: 'ended' }, entry.step);
        }
        return this.#settle(this.#at(entry.site), entry);
      case 'idle':
        return this.#settle(this.#at(entry.site), entry);
      case 'rest':
        this.#rests.push((this.rest = entry));
        for (const session of this.all.filter(({ latest }) => latest.route === 'detached')) {
          const absentMs = entry.at - (session.released?.at ?? entry.at);
          if (absentMs > this.#premises.longestAbsenceMs(session.account))
            session.change({ route: 'ended' }, entry.step);
        }
        return this.#settle(this.all, entry);
    }
  }

  #consumed(session: Session | undefined, item: Item, now: Moment): void {
    if (session === undefined || session.latest.route === 'ended') return;
    if (item.is === 'closing tag' || item.is === 'invalid from') session.change({ route: 'ended' }, now.step);
    else if (item.is === 'stream error') this.#interrupt(session, now.step);
    else if (item.is === 'client state') session.change({ isActive: item.isActive }, now.step);
    else if (item.is === 'retrieval') session.isFetching = true;
    else if (item.is === 'visit') session.hasVisited = true;
    else if (item.is === 'presence') this.#announce(session, item.priority, now);
    else if (item.is === 'visibility') {
      if (session.isInvisible && !item.isInvisible) this.#announce(session, undefined, now);
      session.isInvisible = item.isInvisible;
    }
  }

  #announce(session: Session, priority: number | undefined, now: Moment): void {
    if (!this.#announcing.has(session)) session.isPresenceInDoubt = false;
    this.#announcing.add(session);
    session.presence = now;
    session.change({ priority }, now.step);
  }

  #written(connection: Connection, item: Item, now: Moment): void {
    const session = this.#currentOn(connection);
    if (item.is === 'bound') {
      const former = this.all.filter(({ jid }) => jid === item.jid);
      former.at(-1)?.change({ route: 'ended' }, now.step);
      this.all.push(new Session(item.jid, former.length + 1, connection, now));
      this.#byConnection.set(connection, this.all.at(-1) as Session);
    } else if (item.is === 'resumed') {
      const resumed = this.all.find(({ counting }) => counting?.token === item.token);
      if (resumed === undefined) return;
      this.#byConnection.set(connection, Object.assign(resumed, { connection, released: undefined }));
      resumed.change({ route: 'connected', isActive: true }, now.step);
    } else if (item.is === 'enabled' && session !== undefined) {
      session.counting = item;
      if (session.released !== undefined && item.token !== undefined) session.change({ route: 'detached' }, now.step);
    } else if (item.is === 'closing tag' && session !== undefined) {
      this.#allowDrain(session, now);
      session.change({ route: 'ended' }, now.step);
    }
  }

  #release(session: Session | undefined, now: Moment): void {
    if (session === undefined) return;
    if (session.released === undefined) this.#allowDrain(session, now);
    session.released ??= now;
    this.#interrupt(session, now.step);
  }

  /** A server that ends a stream of its own accord says so only when the rooms have answered, and takes no message for
   *  it meanwhile. So the session of a stream that is over now may have ended at any step since the last rest. */
  #allowDrain({ account, hasVisited, spans }: Session, now: Moment): void {
    if (hasVisited && this.#premises.mayBeDismissed(account, this.rest.at))
      spans.push({ state: ENDED, from: this.rest.step + 1, until: now.step });
  }

  #interrupt(session: Session, step: number): void {
    const route = session.counting?.token === undefined ? 'ended' : 'detached';
    if (session.latest.route === 'connected') session.change({ route }, step);
  }

  #settle(sessions: readonly Session[], { step }: Moment): void {
    for (const session of sessions) {
      session.settle(step);
      this.#announcing.delete(session);
    }
  }

  #currentOn(connection: Connection): Session | undefined {
    const session = this.on(connection);
    return session?.connection === connection ? session : undefined;
  }

  #at(site: string): Session[] {
    return this.all.filter(({ connection }) => connection.site === site);
  }
}
