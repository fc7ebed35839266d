/** What a client knows of statuses and rooms. It tells the program each change once, however the hub has reported it.
 *  @module */
import type { Batch, HubChange, Overview } from '../protocol.ts';

/** @param self gives the client's user */
export function createView<Status>(self: () => string | null, emit: (event: HubChange<Status>) => void) {
  const presence = new Map<string, Status>();
  const rooms = new Map<string, Set<string>>();
  /** The rooms that the user is in, or has asked for. */
  const joined = new Set<string>();

  function change(event: HubChange<Status>): void {
    if (event.type === 'presence') {
      if (event.status === null) presence.delete(event.user);
      else presence.set(event.user, event.status);
    } else if (event.type === 'joined') {
      if (!rooms.get(event.room)?.add(event.user)) rooms.set(event.room, new Set([event.user]));
      if (event.user === self()) joined.add(event.room);
    } else if (event.user === self()) {
      rooms.delete(event.room);
      joined.delete(event.room);
    } else rooms.get(event.room)?.delete(event.user);
    emit(event);
  }

  function showStatus(user: string, status: Status | null): void {
    if (JSON.stringify(status) !== JSON.stringify(presence.get(user) ?? null))
      change({ type: 'presence', user, status });
  }

  /** Reports what is new in a batch: an overview may have had some of it. */
  function applyBatch(batch: Batch<Status>): void {
    if (batch.type === 'statuses') {
      for (const [user, status] of batch.presence) if (user !== self()) showStatus(user, status);
      return;
    }
    const { room } = batch;
    for (const type of ['left', 'joined'] as const) {
      for (const user of batch[type])
        if (user !== self() && !rooms.get(room)?.has(user) === (type === 'joined')) change({ type, room, user });
    }
  }

  /** Reports the difference between what the client has and an overview. */
  function catchUp(overview: Omit<Overview<Status>, 'type'>): void {
    const statuses = new Map(overview.presence);
    for (const user of new Set([...presence.keys(), ...statuses.keys()])) showStatus(user, statuses.get(user) ?? null);
    const members = new Map(overview.rooms);
    for (const [room, users] of rooms) {
      const staying = new Set(members.get(room));
      const gone = members.has(room) ? [...users].filter((user) => !staying.has(user)) : [self() ?? ''];
      for (const user of gone) change({ type: 'left', room, user });
    }
    for (const [room, users] of members) {
      for (const user of users) if (!rooms.get(room)?.has(user)) change({ type: 'joined', room, user });
    }
  }

  return { presence, rooms, joined, change, applyBatch, catchUp };
}
