/** The states that each session can be in. A server may put off what it has consumed until its store has answered. So a
 *  state is possible from the input that asks for it, and the one before stays possible until the server is idle. What
 *  its account knows must be one of them. Spec: RFC 6120 §4.4, §7, RFC 6121 §4.2, §4.5, XEP-0186 §3, XEP-0198 §5.
 *  @module */
import type { Failure } from '../failures.ts';
import type { Ledger } from '../obligations.ts';
import { bareOf } from './log.ts';
import type { Connection, Entry, Item, Known, LineEnd, Moment, Pace, Premises } from './log.ts';

export interface State {
  /** A `detached` session has no connection. It may be resumed, and may end at any time without a word. */
  readonly route: 'connected' | 'detached' | 'ended';
  /** Undefined without available presence. Nothing but a negative one has a say in whether a message is delivered. */
  readonly priority: number | undefined;
  readonly isActive: boolean;
  readonly hasCarbons: boolean;
}

export type Route = Known & { readonly session: Session };

/** What an account has known from some moment on. */
export type Knowledge = Moment & { readonly routes: readonly Route[] };

/** The steps in which a state is possible, both included. */
interface Span {
  readonly state: State;
  readonly from: number;
  until: number;
}

const ENDED: State = { route: 'ended', priority: undefined, isActive: true, hasCarbons: false };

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
  lineEnd: LineEnd | undefined;
  /** When the server last had a sign of life from its client, and when it first had presence. */
  heard: Moment | undefined;
  firstPresence: Moment | undefined;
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
  /** A store has failed meanwhile, and the account has kept the former one. */
  isPresenceRefused = false;
  /** The server has ended it, and has yet to close its stream. */
  isDismissed = false;
  isInvisible = false;
  /** The rests at which it was responsive. */
  readonly rests: Moment[] = [];
  isFetching = false;
  /** When its client has asked for a session, and whether it has sent a count in time. */
  established: Moment | undefined;
  hasCounted = false;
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
    this.latest = { ...this.latest, ...change };
    this.spans.push({ state: this.latest, from, until: Infinity });
  }

  /** All changes have taken effect. */
  settle(step: number): void {
    for (const span of this.spans) if (span.until === Infinity && span.state !== this.latest) span.until = step;
  }
}

/** Whether a session has lost its connection between `<enabled/>` and its first count (DESIGN D22). */
export const endsUncounted = ({ counting, hasCounted, latest }: Session): boolean =>
  counting !== undefined && !hasCounted && latest.route !== 'connected';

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
  /** The sessions whose presence has yet to take effect, and whether the store has refused their account anything. */
  readonly #announcing = new Map<Session, boolean>();
  readonly #knowledge = new Map<string, Knowledge[]>();
  /** By account: the last step in which a session has asked for a change, or has had one. */
  readonly #changed = new Map<string, number>();
  readonly #idle: (Moment & { readonly site: string })[] = [];
  readonly #stopping = new Set<string>();
  readonly #ledger: Ledger;

  constructor(premises: Premises, ledger: Ledger) {
    this.#premises = premises;
    this.#ledger = ledger;
  }

  /** What an account knows now. */
  routesOf(account: string): readonly Route[] {
    return this.#knowledge.get(account)?.at(-1)?.routes ?? [];
  }

  /** All that it has known in a range of steps. */
  knowledgeOf(account: string, from: number, until = Infinity): Knowledge[] {
    const all = this.#knowledge.get(account) ?? [];
    return all.filter(({ step }, index) => step <= until && (all[index + 1]?.step ?? Infinity) >= from);
  }

  /** The same from some moment on, until its server waits for nothing. */
  knowledgeUntilIdle(account: string, site: string, { step }: Moment): Knowledge[] {
    return this.knowledgeOf(account, step, this.idleFrom(site, step));
  }

  /** The first step from one on in which a server waits for nothing; Infinity until there is one. */
  idleFrom(site: string, step: number): number {
    return this.#idle.find((each) => each.step >= step && each.site === site)?.step ?? Infinity;
  }

  /** The step by which a session has read all that was meant for it at some moment; Infinity if it reads no more. */
  deadlineOf({ jid, rests }: Session, since: Moment): number {
    const isHealed = (at: number): boolean => !this.#premises.failures.find(['store'], [jid], at, at);
    return rests.find(({ step, at }) => step > since.step && isHealed(at))?.step ?? Infinity;
  }

  /** At a rest: whether the sessions of an account and their visits have stayed as they were since the one before. */
  isUnchanged(account: string): boolean {
    return (this.#changed.get(account) ?? 0) < (this.#rests.at(-2)?.step ?? 0);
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
    const isChange = 'item' in entry && !['message', 'sent carbon', 'other'].includes(entry.item.is);
    if (isChange) this.#changed.set(this.on(entry.connection)?.account ?? '', entry.step);
    switch (entry.type) {
      case 'consumed':
        return this.#consumed(this.#currentOn(entry.connection), entry.item, entry);
      case 'written':
        return this.#written(entry.connection, entry.item, entry);
      case 'known':
        return this.#learn(entry.account, entry.sessions, entry);
      case 'decided':
        return this.#judgeCauses(bareOf(entry.message.to), entry);
      case 'requested':
      case 'heard': {
        const session = this.on(entry.connection);
        if (session !== undefined) session[entry.type] = entry;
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
        return this.#release(this.#currentOn(entry.connection), entry, entry.end);
      case 'destroyed':
        if (entry.failure.kind !== 'store') return;
        for (const session of this.#announcing.keys())
          if (entry.failure.concerns?.has(session.account)) this.#announcing.set(session, true);
        return;
      case 'stopping':
        this.#stopping.add(entry.site);
        for (const session of this.#at(entry.site).filter(({ latest }) => latest.route === 'connected')) {
          session.stopped = { connection: session.connection, at: entry.at };
          this.#interrupt(session, entry.step);
        }
        return;
      case 'exited':
        this.#stopping.delete(entry.site);
        for (const session of this.#at(entry.site)) {
          this.#release(session, entry);
          this.#knowledge.get(session.account)?.push({ ...entry, routes: [] });
          if (!this.#premises.savesSessions) session.change({ route: 'ended' }, entry.step);
        }
        return this.#settle(this.#at(entry.site), entry);
      case 'idle':
        this.#idle.push(entry);
        return this.#settle(this.#at(entry.site), entry);
      case 'rest':
        this.#rests.push((this.rest = entry));
        for (const session of this.all.filter(({ latest }) => latest.route === 'detached')) {
          const absentMs = entry.at - (session.released?.at ?? entry.at);
          if (absentMs > this.#premises.longestAbsenceMs(session.account))
            session.change({ route: 'ended' }, entry.step);
        }
        for (const session of this.all) if (this.isResponsive(session)) session.rests.push(entry);
        return this.#settle(this.all, entry);
    }
  }

  #learn(account: string, known: readonly Known[], now: Moment): void {
    const routes = known.flatMap((each) => {
      const session = (each.connection && this.on(each.connection)) ?? this.all.findLast(({ jid }) => jid === each.jid);
      return session ? { ...each, session } : [];
    });
    // A server that ends a stream of its own accord says so only when the rooms have answered.
    for (const { session } of this.#premises.mayBeDismissed(account, this.rest.at) ? this.routesOf(account) : []) {
      session.isDismissed = session.latest.route === 'connected' && !routes.some((each) => each.session === session);
      if (session.isDismissed) session.change({ route: 'ended' }, now.step);
    }
    this.#changed.set(account, now.step);
    const before = this.#knowledge.get(account) ?? [{ step: 0, at: 0, routes: [] }];
    this.#knowledge.set(account, [...before, { ...now, routes }]);
    this.#judgeCauses(account, now);
    // A stop drops the queued stanzas of a session that it saves. They are not acknowledged, so they come again.
    for (const { session, isDetached, priority, hasCarbons } of routes) {
      if (isDetached && this.#stopping.has(session.connection.site)) session.change({ priority, hasCarbons }, now.step);
    }
  }

  /** What an account knows of each session must be possible by what its server has consumed and written. */
  #judgeCauses(account: string, { step }: Moment): void {
    for (const session of this.of(account)) {
      const known = this.routesOf(account).find((each) => each.session === session);
      if (known === undefined && session.latest.route === 'ended') continue;
      const may = (isSo: (state: State) => boolean): boolean => session.statesIn(step).some(isSo);
      const has = (route: State['route']): boolean => may((state) => state.route === route);
      const causes = {
        end: known || has('ended') || has('detached'),
        // A resumption closes the former stream first.
        'lost connection': !known?.isDetached || has('detached') || (has('ended') && has('connected')),
        connection: !known || known.isDetached || has('connected'),
        presence: !known || may(({ priority }) => priority === known.priority),
        carbons: !known || may(({ hasCarbons }) => hasCarbons === known.hasCarbons),
        // A dead socket takes no more than a full one, and the end of its session may wait behind its stanzas.
        stall: !known?.isStalled || session.blocks.length > 0 || session.released !== undefined,
      };
      const [wrong] = Object.entries(causes).find(([, hasCause]) => !hasCause) ?? [];
      this.#ledger.check(wrong && `the account of ${session.name} is wrong about its ${wrong}`);
    }
  }

  #consumed(session: Session | undefined, item: Item, now: Moment): void {
    if (session === undefined || session.latest.route === 'ended') return;
    if (item.is !== 'stream error') session.heard = now;
    if (item.is === 'presence' && item.priority !== undefined) session.firstPresence ??= now;
    if (item.is === 'closing tag' || item.is === 'invalid from') session.change({ route: 'ended' }, now.step);
    else if (item.is === 'stream error') this.#interrupt(session, now.step);
    else if (item.is === 'client state') session.change({ isActive: item.isActive }, now.step);
    else if (item.is === 'session request') session.established ??= now;
    else if (item.is === 'count') session.hasCounted = true;
    else if (item.is === 'retrieval') session.isFetching = true;
    else if (item.is === 'carbons') session.change({ hasCarbons: item.hasCarbons }, now.step);
    else if (item.is === 'presence') this.#announce(session, item.priority, now);
    else if (item.is === 'visibility') {
      if (session.isInvisible && !item.isInvisible) {
        this.#announce(session, undefined, now);
        // A client stays as it is if the store has kept it from becoming invisible.
        if (this.#premises.failures.find(['store'], [session.jid], session.begun.at))
          this.#announcing.set(session, true);
      }
      session.isInvisible = item.isInvisible;
    }
  }

  #announce(session: Session, priority: number | undefined, now: Moment): void {
    session.isPresenceRefused = false;
    this.#announcing.set(session, this.#announcing.get(session) ?? false);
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
      this.#byConnection.set(
        connection,
        Object.assign(resumed, { connection, released: undefined, lineEnd: undefined }),
      );
      resumed.change({ route: 'connected', isActive: true }, now.step);
    } else if (item.is === 'enabled' && session !== undefined) {
      session.counting = item;
      if (session.released !== undefined && item.token !== undefined) session.change({ route: 'detached' }, now.step);
      // A login that ends during a stop is suspended at once, like the sessions that the stop has found.
      else if (item.token !== undefined && this.#stopping.has(connection.site)) this.#interrupt(session, now.step);
    } else if (item.is === 'closing tag' && session !== undefined) session.change({ route: 'ended' }, now.step);
  }

  #release(session: Session | undefined, now: Moment, end?: LineEnd): void {
    if (session === undefined) return;
    session.lineEnd ??= end;
    session.released ??= now;
    this.#interrupt(session, now.step);
  }

  #interrupt(session: Session, step: number): void {
    const route = session.counting?.token === undefined ? 'ended' : 'detached';
    if (session.latest.route === 'connected') session.change({ route }, step);
  }

  #settle(sessions: readonly Session[], { step }: Moment): void {
    for (const session of sessions) {
      const known =
        this.#announcing.get(session) && this.routesOf(session.account).find((each) => each.session === session);
      if (known && known.priority !== session.latest.priority) {
        session.isPresenceRefused = true;
        session.change({ priority: known.priority }, step);
      }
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
