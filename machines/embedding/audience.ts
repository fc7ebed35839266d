/** Who hears of a user's status and of her rooms. These changes are not queued: a client that reconnects gets an
 *  overview instead, so nothing that it sees is stale. Spec: DESIGN D4, D5. @module */
import { HubError } from './hub-api.ts';
import type { HubChange, Overview } from './protocol.ts';
import { limits } from './users.ts';
import type { User, UserConnection } from './users.ts';

const frameOf = (change: HubChange<unknown>): string => JSON.stringify(change);

/** A connection whose session has ended has had its last changes. */
function tell({ connections }: User, text: string): void {
  for (const { channel, lifecycle } of connections) if (lifecycle.stateOf('route') === 'open') channel?.write(text);
}

export class Audience {
  readonly rooms = new Map<string, Set<User>>();
  readonly #contactsOf: (user: User) => Iterable<User>;
  readonly #defaultStatus: unknown;

  /** @param contactsOf the users in memory who see this one, herself included */
  constructor(contactsOf: (user: User) => Iterable<User>, defaultStatus: unknown) {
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
    const status = isAvailable ? this.#statusOf(user) : null;
    const shown = JSON.stringify(status);
    if (shown === user.shown) return;
    user.shown = shown;
    const text = frameOf({ type: 'presence', user: user.name, status });
    for (const contact of this.#contactsOf(user)) tell(contact, text);
  }

  /** Tells the user's rooms that she has hidden, or has stopped hiding. */
  announceVisibility(user: User): void {
    for (const room of user.rooms) this.#tellOthers(user, user.isHidden ? 'left' : 'joined', room);
  }

  join(user: User, room: string): void {
    if (!user.isConnected) throw new HubError('closed', 'A user without a connection cannot join a room');
    if (user.rooms.has(room)) return;
    if (user.rooms.size >= limits.rooms) throw new HubError('full', `A user can be in ${limits.rooms} rooms`);
    this.enter(user, room);
    if (!user.isHidden) this.#tellOthers(user, 'joined', room);
    for (const member of this.#membersSeenBy(user, room)) tell(user, frameOf({ type: 'joined', room, user: member }));
  }

  /** Makes the user a member, and tells nobody. */
  enter(user: User, room: string): void {
    user.rooms.add(room);
    this.rooms.set(room, (this.rooms.get(room) ?? new Set()).add(user));
  }

  leave(user: User, room: string): void {
    if (!user.rooms.delete(room)) return;
    const members = this.rooms.get(room);
    members?.delete(user);
    if (members?.size === 0) this.rooms.delete(room);
    if (!user.isHidden) this.#tellOthers(user, 'left', room);
    tell(user, frameOf({ type: 'left', room, user: user.name }));
  }

  /** A session has ended: its client hears that it has left each room, and so do the rooms if it was the last. */
  depart({ user, channel }: UserConnection): void {
    if (user.isConnected) {
      for (const room of user.rooms) channel?.write(frameOf({ type: 'left', room, user: user.name }));
    } else for (const room of user.rooms) this.leave(user, room);
  }

  overview(user: User): Overview<unknown> {
    const visible = [...this.#contactsOf(user)].filter(({ shown }) => shown !== 'null');
    return {
      type: 'state',
      presence: visible.map(({ name, shown }) => [name, JSON.parse(shown)]),
      rooms: [...user.rooms].map((room) => [room, this.#membersSeenBy(user, room)]),
    };
  }

  #membersSeenBy(user: User, room: string): string[] {
    return [...(this.rooms.get(room) ?? [])].filter((each) => each === user || !each.isHidden).map(({ name }) => name);
  }

  #tellOthers(user: User, type: 'joined' | 'left', room: string): void {
    const text = frameOf({ type, room, user: user.name });
    for (const member of this.rooms.get(room) ?? []) if (member !== user) tell(member, text);
  }
}
