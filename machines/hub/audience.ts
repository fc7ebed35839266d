/** Who hears of a user's status and of her rooms. These changes are not queued: a client that reconnects gets an
 *  overview instead, so nothing that it sees is stale. Spec: DESIGN D4, D5. @module */
import type { Members } from './members.ts';
import type { HubChange, Overview } from './protocol.ts';
import type { User, UserConnection, Users } from './users.ts';

const frameOf = (change: HubChange<unknown>): string => JSON.stringify(change);
const presenceOf = ({ name, shown }: User, status = shown): string =>
  `{"type":"presence","user":${JSON.stringify(name)},"status":${status}}`;

/** A connection whose session has ended has had its last changes. */
function tell(user: User | undefined, text: string): void {
  for (const { channel, lifecycle } of user?.connections ?? [])
    if (lifecycle.stateOf('route') === 'open') channel?.write(text);
}

export class Audience {
  readonly #users: Users;
  readonly #members: Members;
  readonly #contactsOf: ((user: string) => Iterable<string>) | undefined;
  readonly #defaultStatus: unknown;

  /** @param contactsOf must not throw; undefined if everybody sees everybody */
  constructor(
    users: Users,
    members: Members,
    contactsOf: ((user: string) => Iterable<string>) | undefined,
    defaultStatus: unknown,
  ) {
    this.#users = users;
    this.#members = members;
    this.#contactsOf = contactsOf;
    this.#defaultStatus = defaultStatus ?? null;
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
    const isAvailable = user.connections.some(({ lifecycle }) => lifecycle.stateOf('presence') === 'available');
    const shown = JSON.stringify(isAvailable ? this.#statusOf(user) : null);
    if (shown === user.shown) return;
    user.shown = shown;
    this.#show(user, this.#contactsInMemory(user), () => true);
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
    for (const member of this.#membersSeenBy(user, room)) tell(user, frameOf({ type: 'joined', room, user: member }));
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
    return [...this.#members.of(room)].filter((name) => {
      const member = this.#users.byName.get(name);
      return member === user || (member?.isConnected === true && !member.isHidden);
    });
  }

  #tellOthers({ name }: User, type: 'joined' | 'left', room: string): void {
    const text = frameOf({ type, room, user: name });
    for (const member of this.#members.of(room)) if (member !== name) tell(this.#users.byName.get(member), text);
  }
}
