/** A user of the stanza host. Her sessions run on the whole server's table, in which presence goes to any address and a
 *  room is known by its join. A socket that tells what it has not sent stands in for acknowledgements. Spec: RFC 6121
 *  §4.6, XEP-0045 §7, DESIGN D7, D18. Not here: the stanzas of her effects (effects.ts). @module */
import { noteSocket } from '../../../machines/account/advance.ts';
import type { AccountEffect, AccountEvent } from '../../../machines/account/api.ts';
import type { Performer } from '../../../machines/account/lifecycle.ts';
import type { MessageEntry, SessionRecord } from '../../../machines/account/records.ts';
import type { Copy } from '../../../machines/inbox/state.ts';
import { followAnswer, forgetParted, isOwedGoodbye, isWithdrawn } from '../../../machines/resource/addresses.ts';
import { noteVisited, partFromRoom } from '../../../machines/resource/addresses.ts';
import type { AddressHost, AddressingResource } from '../../../machines/resource/addresses.ts';
import { entries, serverTable } from '../../../machines/resource/rules.ts';
import type { LifecycleEvent, Occupants } from '../../../machines/resource/rules.ts';
import type { XmlElement } from '../../../machines/stanzas/element.ts';
import type { HubClock } from '../../hub/platform.ts';
import { keyOf } from '../journal.ts';
import type { Seen } from '../journal.ts';
import type { Tracked } from '../tracked.ts';
import { User } from '../user.ts';
import type { Shared } from '../user.ts';
import { addressOf } from './address.ts';
import type { StanzaHostLimits, StanzaHostOptions, StoredStanza } from './api.ts';
import { ConfirmedTexts } from './confirmed.ts';
import { showStep } from './inspection.ts';
import type { Sessions } from './session.ts';

export type AddressedSession = SessionRecord & AddressingResource & { confirmed?: ConfirmedTexts | undefined };

export const sessionOf = ({ reader }: Copy): AddressedSession => reader.session as AddressedSession;

export const storedOf = ({ message }: { readonly message: unknown }): StoredStanza =>
  (message as { readonly message: StoredStanza }).message;

/** One goodbye by broadcast, which the goodbyes by name in the same step must not repeat. */
export interface Farewell {
  /** Those whom the session has told by name that it is not there. */
  readonly withdrawn: ReadonlySet<string>;
  /** The subscribers who have had it. They are known only once the roster has come. */
  readonly told: Set<string>;
}

/** The effects that only such a user has. */
export type OwnEffect =
  | { readonly type: 'awaitSocket'; readonly session: string; readonly upTo: number }
  | { readonly type: 'writePresence'; readonly session: string; readonly xml: string }
  | { readonly type: 'reportRouted'; readonly message: StoredStanza; readonly sessions: readonly string[] }
  | { readonly type: 'reportSettled'; readonly message: StoredStanza; readonly fate: 'delivered' | 'stored' };

/** The writes of a session up to a number have left the process. */
export type SocketEvent = { readonly type: 'socket.sent'; readonly session: string; readonly upTo: number };

type AddressEvent = Parameters<AddressHost<unknown>['advance']>[1];

export interface AccountSurroundings {
  readonly domain: string;
  readonly limits: StanzaHostLimits;
  readonly clock: HubClock;
  readonly sessions: Sessions;
  readonly options: StanzaHostOptions<XmlElement>;
  readonly goodbyes: { restore(user: string, record: Seen): void };
  guarded(run: () => unknown): unknown;
}

export class StanzaAccount extends User {
  protected readonly shared: Shared;
  protected readonly host: AccountSurroundings;
  readonly #occupants: Occupants;
  /** The sessions without acknowledgements to whose sockets the step at hand has written. */
  readonly #unsent = new Set<SessionRecord>();

  constructor(shared: Shared, name: string, host: AccountSurroundings) {
    super(shared, name);
    [this.shared, this.host] = [shared, host];
    this.#occupants = { limit: host.limits.directed, keepMs: this.account.settings.drainTimeout };
    const table = serverTable(this.#occupants);
    // A stream resumes its session in one event here, and a former session's wait begins anew.
    Object.assign(this.account, { table: { ...table, entries: { ...table.entries, ...entries }, restartsWait: true } });
  }

  /** The session that has a resourcepart, or had it last and still awaits rooms. */
  sessionAt(resource: string): AddressedSession | undefined {
    return this.latest(resource);
  }

  /** Takes an event that `createAccounts` doesn't know, behind the step at hand. */
  tell({ id: session }: SessionRecord, event: AddressEvent | Omit<SocketEvent, 'session'>): void {
    this.shared.events.run(this, event, () => this.advance({ ...event, session } as never));
  }

  /** Forgets those who have parted from a session, as far as that is due. */
  forgetParted(session: AddressedSession): void {
    if (session.parted === undefined) return;
    this.shared.events.run(this, { type: 'directed.forgotten' }, () =>
      forgetParted(this.#addressHost, session, this.#occupants),
    );
  }

  /** For use within a step of `events`. */
  get #addressHost(): AddressHost<SessionRecord> {
    return {
      at: this.host.clock.now(),
      advance: ({ id: session }, event) => super.advance({ ...event, session } as never),
    };
  }

  override advance(event: AccountEvent, cause?: unknown, entering?: Tracked): boolean {
    if (event.type === 'room.entered' || event.type === 'room.refused' || event.type === 'room.left')
      return this.#takeAnswer(event, cause);
    const isReplacing = event.type === 'resource.bound';
    const session = isReplacing ? this.sessionAt(event.resource) : 'session' in event && this.#sessionOf(event.session);
    if (session && session.parted !== undefined && (isReplacing || event.type in entries)) {
      if ('room' in event) session.parted.delete(event.room);
      // Any such event may change the session's presence, of which those who have long parted are not to hear.
      else forgetParted(this.#addressHost, session, this.#occupants);
    }
    return super.advance(event, cause, entering);
  }

  #sessionOf(id: string): AddressedSession | undefined {
    return this.account.sessions.get(id);
  }

  #takeAnswer(event: Extract<AccountEvent, { type: `room.${string}` }> & { nick?: string }, cause: unknown): boolean {
    const [session, from] = [this.latest(event.resource), addressOf(`${event.room}/${event.nick}`)];
    const before = { ...session?.visits?.get(event.room) };
    const isMeant = super.advance(event, cause);
    if (from && session?.isReachable) followAnswer(this.#addressHost, session, { type: event.type, from }, before);
    return isMeant;
  }

  /** A visit has its nick. */
  protected override noteNick(): void {}

  /** A record may have a room apart from its nick. */
  override restore(seen: Seen): void {
    const { room, nick, isGone } = seen;
    if (isGone) return this.host.goodbyes.restore(this.name, seen);
    if (room === undefined) return super.restore(seen);
    this.journal.forget(keyOf(seen));
    super.restore({ ...seen, room: nick ? `${room}/${nick}` : room, nick: undefined });
  }

  override step(event: Parameters<User['step']>[0] | SocketEvent): readonly AccountEffect[] | undefined {
    const { account } = this;
    // A visit is kept for a time after its end.
    account.at = Math.max(account.at, this.host.clock.now());
    if (event.type !== 'socket.sent') return super.step(event);
    const session = this.#sessionOf(event.session);
    if (session?.isReachable !== true) return undefined;
    const end = session.sent.findIndex(({ number }) => number > event.upTo);
    const sent = session.sent.splice(0, end === -1 ? Infinity : end);
    const act = (): void => {
      // A deaf login has its copies queued again.
      for (const { copy } of sent) if (copy.stage === 'sent') this.receive(copy, 'copy.confirmed');
      if (session.isCongested && !this.#isWindowFull(session)) noteSocket(this, session, { type: 'socket.drained' });
    };
    return super.step({ type: 'log.changed', act });
  }

  protected override finish(): readonly AccountEffect[] {
    for (const { id, written } of this.#unsent) this.push({ type: 'awaitSocket', session: id, upTo: written });
    this.#unsent.clear();
    return super.finish();
  }

  protected push(effect: OwnEffect | (Omit<OwnEffect, 'message'> & { readonly message: unknown })): void {
    this.effects.push(effect as never);
  }

  /** Whether a session's messages count as received only when its socket has sent them. */
  #awaitsSocket({ acknowledges, id }: SessionRecord): boolean {
    return !acknowledges && this.host.sessions.get(this.name, id)?.connection?.reportsUnsent === true;
  }

  #isWindowFull({ sent }: SessionRecord): boolean {
    return sent.length >= this.account.settings.window;
  }

  protected override awaitsReceipt(session: SessionRecord): boolean {
    return super.awaitsReceipt(session) || this.#awaitsSocket(session);
  }

  override writeCopy(copy: Copy): void {
    const session = sessionOf(copy);
    if (copy.repeats > 0) session.sent = session.sent.filter((each) => each.copy !== copy);
    super.writeCopy(copy);
    if (!this.#awaitsSocket(session)) return;
    this.#unsent.add(session);
    if (this.#isWindowFull(session)) noteSocket(this, session, { type: 'socket.congested' });
  }

  protected override receive(copy: Copy, type: 'copy.acknowledged' | 'copy.confirmed'): void {
    const [session, { entry, reader, position }] = [sessionOf(copy), copy];
    super.receive(copy, type);
    if (type === 'copy.acknowledged' || !reader.inbox.needs.hasHad(session.resourcepart, position)) return;
    const { length } = storedOf(entry as MessageEntry).xml;
    (session.confirmed ??= new ConfirmedTexts(reader)).add(entry, this.host.clock.now(), length);
  }

  override createPerformer(session: AddressedSession, event: LifecycleEvent | undefined): Performer {
    const own = this.host.sessions.get(this.name, session.id);
    if (own?.observer !== undefined && event !== undefined) showStep(own.observer, session, event);
    const performer = super.createPerformer(session, undefined);
    let farewell: Farewell | undefined;
    return {
      releaseQueue: performer.releaseQueue,
      perform: (effect, cause) => {
        if (effect.type === 'broadcastUnavailable') farewell = { withdrawn: withdrawnOf(session), told: new Set() };
        const to = effect.type === 'routePresence' || effect.type === 'sendUnavailable' ? effect.room : undefined;
        const peer = to === undefined ? undefined : addressOf(to);
        if (peer !== undefined) noteVisited(session, peer);
        const nick = effect.type === 'speakForRoom' ? session.visits?.get(effect.room)?.nick : undefined;
        performer.perform({ ...effect, ...(farewell && { farewell }), ...(nick && { nick }) }, cause);
      },
      performInner: (effect, { room = '', event: cause }) => {
        if (effect !== 'settleAnswer') return;
        partFromRoom(session, room, { at: this.host.clock.now(), isKnown: !('isInDoubt' in cause) });
      },
      moved: (sent, before) => {
        // What a dead line has taken is older than what its session gives back, so it is opened first.
        if (own?.isSilent === true && session.isDraining && !session.acknowledges) session.confirmed?.reopen();
        if (sent.to === 'directed') this.#followDirected(session, sent.room ?? '');
        if (sent.to === 'directed' ? this.#outlivesProcess(sent.room ?? '') : sent.to !== 'visit')
          performer.moved?.(sent, before);
      },
    };
  }

  #followDirected(session: AddressedSession, address: string): void {
    const { subscribers, presence, audience } = this.host.sessions.get(this.name, session.id) ?? {};
    const isUnknown = presence !== audience?.presence && (session.directed?.size ?? 0) <= 2 * this.#occupants.limit;
    // A withdrawal is worth remembering only where a broadcast would say it again, or has yet to find its subscribers.
    const isSubscriber = subscribers?.has(address) === true || audience?.subscribers.has(address) === true;
    if (isWithdrawn(session, address) && !isSubscriber && !(presence && isUnknown)) session.directed?.delete(address);
    if (!isOwedGoodbye(session, address)) session.parted?.delete(address);
  }

  /** Each goodbye that a crash must not lose is a write, and the sessions of this domain end with the process. */
  #outlivesProcess(address: string): boolean {
    const peer = addressOf(address);
    return peer?.local === undefined || peer.domain !== this.host.domain;
  }
}

const withdrawnOf = (session: SessionRecord): ReadonlySet<string> =>
  new Set([...(session.directed?.keys() ?? [])].filter((address) => isWithdrawn(session, address)));
