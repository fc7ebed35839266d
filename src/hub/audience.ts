/** Who hears of a user's status and of her rooms. These changes are not queued: a client that reconnects gets an
 *  overview instead, so nothing that it sees is stale. Spec: DESIGN D4, D5. @module */
import { Batches, SMALL_AUDIENCE } from './batches.ts';
import type { Members } from './members.ts';
import type { HubClock } from './platform.ts';
import type { Batch, HubChange, Overview } from './protocol.ts';
import type { User, UserConnection, Users } from './users.ts';

const frameOf = (change: HubChange<unknown> | Batch<unknown>): string => JSON.stringify(change);
const presenceOf = ({ name, shown }: User, status = shown): string =>
  `{"type":"presence","user":${JSON.stringify(name)},"status":${status}}`;

/** The topic of the statuses that everybody sees. */
const EVERYBODY = '';

/** A connection whose session has ended has had its last changes. */
function tell(user: User | undefined, text: string): void {
  for (const { channel, lifecycle } of user?.connections ?? [])
    if (lifecycle.stateOf('route').hasTag('open')) channel?.write(text);
}

/** What the program has decided about who sees whom. The functions must not throw. */
export interface Visibility {
  /** Undefined if everybody sees everybody. */
  readonly contactsOf: ((user: string) => Iterable<string>) | undefined;
  readonly showsMembers: (room: string) => boolean;
  readonly defaultStatus: unknown;
}

export class Audience {
  readonly #users: Users;
  readonly #members: Members;
  readonly #contactsOf: Visibility['contactsOf'];
  readonly #showsMembers: Visibility['showsMembers'];
  readonly #defaultStatus: unknown;
  readonly #joins: Batches<'joined' | 'left'>;
  readonly #statuses: Batches<string>;
  /** The members whom a large room shows, so that not each login has to look at them all. */
  readonly #shown = new Map<string, Set<string>>();

  constructor(users: Users, members: Members, clock: HubClock, visibility: Visibility) {
    this.#users = users;
    this.#members = members;
    this.#contactsOf = visibility.contactsOf;
    this.#showsMembers = visibility.showsMembers;
    this.#defaultStatus = visibility.defaultStatus;
    this.#joins = new Batches(clock, (room, changes) => {
      const who = (type: string): string[] => changes.flatMap(([user, change]) => (change === type ? user : []));
      const text = frameOf({ type: 'members', room, joined: who('joined'), left: who('left') });
      for (const name of members.of(room)) tell(users.byName.get(name), text);
    });
    this.#statuses = new Batches(clock, (_, changes) => {
      const text = frameOf({ type: 'statuses', presence: changes.map(([user, shown]) => [user, JSON.parse(shown)]) });
      for (const user of users.byName.values()) tell(user, text);
    });
  }

  /** Sends a room's batch now, so that nobody reads a message before its writer has joined. */
  flush(room: string): void {
    this.#joins.flush(room);
  }

  flushAll(): void {
    this.#statuses.flushAll();
    this.#joins.flushAll();
  }

  /** A user may have hidden or shown herself without an announcement. */
  forgetShown(): void {
    this.#shown.clear();
  }

  #statusOf({ state }: User): unknown {
    return state?.status === undefined ? this.#defaultStatus : state.status;
  }

  /** Passes the user's status to the presence machines of her connections, whose effects lead to `announce`. */
  applyStatus(user: User): void {
    const type = this.#statusOf(user) === null ? 'presence.unavailable' : 'presence.available';
    for (const { lifecycle } of user.connections) lifecycle.advance('presence', { type });
  }

  /** Tells a user's contacts her status if it has changed: she shows it while any of her connections is available. */
  announce(user: User): void {
    const isAvailable = user.connections.some(({ lifecycle }) => lifecycle.stateOf('presence').hasTag('available'));
    const shown = JSON.stringify(isAvailable ? this.#statusOf(user) : null);
    if (shown === user.shown) return;
    user.shown = shown;
    const { byName } = this.#users;
    if (this.#contactsOf !== undefined || !this.#statuses.add(EVERYBODY, byName.size, user.name, shown))
      return this.#show(user, this.#contactsInMemory(user), () => true);
    tell(user, presenceOf(user));
  }

  /** Asks for a user's contacts again, and tells both sides of each change. */
  refreshContacts(user: User): void {
    if (this.#contactsOf === undefined) return;
    const [contacts, { watchers }] = [new Set(this.#contactsInMemory(user)), user];
    if (user.shown !== 'null') this.#show(user, contacts, ({ name }) => watchers?.has(name) !== true);
    for (const other of this.#users.byName.values()) {
      if (!contacts.has(other) && other.watchers?.delete(user.name) === true) tell(user, presenceOf(other, 'null'));
      if (!contacts.has(other) || other.shown === 'null' || other.watchers?.has(user.name) === true) continue;
      (other.watchers ??= new Set()).add(user.name);
      tell(user, presenceOf(other));
    }
  }

  /** Tells the user's rooms that she has come or gone: by her first or last connection, or by hiding. */
  announceVisibility(user: User, type: 'joined' | 'left'): void {
    for (const room of this.#members.roomsOf(user.name).keys()) this.#tellOthers(user, type, room);
  }

  announceJoin(user: User, room: string): void {
    if (!user.isConnected) return;
    if (!user.isHidden) this.#tellOthers(user, 'joined', room);
    const joined = this.#membersSeenBy(user, room);
    if (joined.length > SMALL_AUDIENCE) tell(user, frameOf({ type: 'members', room, joined, left: [] }));
    else {
      const others = joined.filter((member) => member !== user.name);
      for (const member of others) tell(user, frameOf({ type: 'joined', room, user: member }));
    }
    tell(user, frameOf({ type: 'joined', room, user: user.name }));
  }

  announceLeave(user: User, room: string): void {
    if (!user.isConnected) return;
    if (!user.isHidden) this.#tellOthers(user, 'left', room);
    tell(user, frameOf({ type: 'left', room, user: user.name }));
  }

  /** Tells a member that a message of a room has had no space. */
  announceGap(user: User, room: string): void {
    tell(user, frameOf({ type: 'joined', room, user: user.name, missed: true }));
  }

  /** A session has ended: its client hears that it has left each room, and so do the rooms if it was the last. */
  depart({ user, channel }: UserConnection): void {
    if (!user.isConnected && !user.isHidden) this.announceVisibility(user, 'left');
    for (const room of this.#members.roomsOf(user.name).keys())
      channel?.write(frameOf({ type: 'left', room, user: user.name }));
  }

  overview(user: User): Overview<unknown> {
    const visible = [...this.#contactsInMemory(user)].filter(({ shown }) => shown !== 'null');
    if (this.#contactsOf !== undefined) for (const contact of visible) (contact.watchers ??= new Set()).add(user.name);
    return {
      type: 'state',
      presence: visible.map(({ name, shown }) => [name, JSON.parse(shown)]),
      rooms: [...this.#members.roomsOf(user.name).keys()].map((room) => [room, this.#membersSeenBy(user, room)]),
    };
  }

  /** Shows a user's status to those of her contacts who need it. Who is no contact any more sees her go. */
  #show(user: User, contacts: Iterable<User>, isDue: (contact: User) => boolean): void {
    const text = presenceOf(user);
    for (const contact of contacts) if (isDue(contact)) tell(contact, text);
    if (this.#contactsOf === undefined) return;
    const names = new Set([...contacts].map(({ name }) => name));
    for (const name of user.watchers ?? [])
      if (!names.has(name)) tell(this.#users.byName.get(name), presenceOf(user, 'null'));
    user.watchers = user.shown === 'null' ? undefined : names;
  }

  /** The users who see this one, herself included. */
  #contactsInMemory(user: User): Iterable<User> {
    const { byName } = this.#users;
    if (this.#contactsOf === undefined) return byName.values();
    return new Set([user, ...[...this.#contactsOf(user.name)].flatMap((name) => byName.get(name) ?? [])]);
  }

  /** A member who is away is not shown, so that a hidden one looks the same. */
  #membersSeenBy(user: User, room: string): string[] {
    if (!this.#showsMembers(room)) return [user.name];
    const isShown = (name: string): boolean => {
      const member = this.#users.byName.get(name);
      return member?.isConnected === true && !member.isHidden;
    };
    const members = this.#members.of(room);
    if (members.size <= SMALL_AUDIENCE) return [...members].filter((name) => name === user.name || isShown(name));
    const shown = this.#shown.get(room) ?? new Set([...members].filter(isShown));
    if (shown.size > 0) this.#shown.set(room, shown);
    return shown.has(user.name) ? [...shown] : [...shown, user.name];
  }

  #tellOthers({ name }: User, type: 'joined' | 'left', room: string): void {
    if (!this.#showsMembers(room)) return;
    const [members, shown] = [this.#members.of(room), this.#shown.get(room)];
    shown?.[type === 'joined' ? 'add' : 'delete'](name);
    if (shown?.size === 0) this.#shown.delete(room);
    if (this.#joins.add(room, members.size, name, type)) return;
    const text = frameOf({ type, room, user: name });
    for (const member of members) if (member !== name) tell(this.#users.byName.get(member), text);
  }
}
