/** The store of a hub in memory. Not here: what any store must do (storage/contract.ts). @module */
import type { HubLogCheckpoint, HubLogEntry, HubLogHead, HubRoomLogs } from './storage/capabilities.ts';
import type { HubStore, HubStoredMessage, HubStoredUser } from './storage/contract.ts';
import { includes } from './storage/ranges.ts';
import { builtIn } from './storage/wrappers.ts';

export type { HubStore, HubStoredMessage, HubStoredUser };

/** Orders a user's messages with the entries of logs: an entry raises it, and a message has that of the last entry.
 *  A message that no entry precedes has none. */
interface Positioned {
  readonly position?: number;
}
type Entry = HubLogEntry & Positioned;
type SavedLog = HubLogHead & { readonly entries: readonly Entry[] };

/** The logs in the contents of a store. */
export const logsIn = (contents: readonly (readonly [string, HubStoredUser])[]): readonly SavedLog[] =>
  contents.flatMap(([, { logs = [] }]) => logs as SavedLog[]);

/** A store in memory. */
export interface MemoryHubStore extends HubStore {
  /** All its contents as plain JSON, for `createMemoryHubStore`. */
  contents(): [user: string, stored: HubStoredUser][];
}

/** Creates a store in memory: the default of a hub. It survives a restart only as part of a snapshot.
 *  @param contents what `contents()` of an earlier store returned
 *  @example
 *  const store = createMemoryHubStore();
 *  await store.add('romeo', { id: '1', json: '{}' }, 1); // true
 *  await store.add('romeo', { id: '2', json: '{}' }, 1); // false */
export function createMemoryHubStore(contents: Iterable<readonly [string, HubStoredUser]> = []): MemoryHubStore {
  const states = new Map<string, string>();
  const mailboxes = new Map<string, Map<string, HubStoredMessage & Positioned>>();
  const roomsOf = new Map<string, Set<string>>();
  const logs = new Map<string, { cursors: string; readonly entries: Map<string, Entry> }>();
  const all = [...contents];
  for (const { room, cursors, entries } of logsIn(all))
    logs.set(room, { cursors, entries: new Map(entries.map((entry) => [entry.id, entry])) });
  let position = [
    ...all.flatMap(([, { messages }]) => messages),
    ...logsIn(all).flatMap(({ entries }) => entries),
  ].reduce((highest, each) => Math.max(highest, (each as Positioned).position ?? 0), 0);
  for (const [user, { state, messages, rooms = [] }] of all) {
    if (rooms.length > 0) roomsOf.set(user, new Set(rooms));
    if (state !== undefined) states.set(user, state);
    if (messages.length > 0) mailboxes.set(user, new Map(messages.map((message) => [message.id, message])));
  }
  const read = (user: string): HubStoredUser => ({
    ...(states.has(user) && { state: states.get(user) }),
    messages: [...(mailboxes.get(user)?.values() ?? [])],
  });
  const entriesOf = (room: string): Entry[] => [...(logs.get(room)?.entries.values() ?? [])];
  const heads = (): HubLogHead[] =>
    [...logs].map(([room, { cursors }]) => ({ room, cursors, last: entriesOf(room).at(-1)?.number ?? 0 }));

  function saveCheckpoint(room: string, { cursors, obsolete }: HubLogCheckpoint): void {
    const entries = logs.get(room)?.entries ?? new Map<string, Entry>();
    for (const { id, number } of entries.values()) if (includes(obsolete, number)) entries.delete(id);
    if (cursors === undefined) logs.delete(room);
    else logs.set(room, { cursors, entries });
  }

  return builtIn<MemoryHubStore & HubRoomLogs>({
    add(user, message, limit) {
      const mailbox = mailboxes.get(user) ?? new Map<string, HubStoredMessage & Positioned>();
      if (mailbox.has(message.id)) return Promise.resolve(true);
      if (mailbox.size >= limit) return Promise.resolve(false);
      mailboxes.set(user, mailbox.set(message.id, position > 0 ? { ...message, position } : message));
      return Promise.resolve(true);
    },
    remove(user, ids) {
      const mailbox = mailboxes.get(user);
      for (const id of ids) mailbox?.delete(id);
      if (mailbox?.size === 0) mailboxes.delete(user);
      return Promise.resolve();
    },
    save: (user, state) => Promise.resolve(void states.set(user, state)),
    load: (user) => Promise.resolve(read(user)),
    deleteState: (user) => Promise.resolve(void states.delete(user)),
    setMember(user, room, isMember) {
      const rooms = roomsOf.get(user) ?? new Set<string>();
      rooms[isMember ? 'add' : 'delete'](room);
      if (rooms.size === 0) roomsOf.delete(user);
      else roomsOf.set(user, rooms);
      return Promise.resolve();
    },
    members: () =>
      Promise.resolve([...roomsOf].flatMap(([user, rooms]) => [...rooms].map((room) => [user, room] as const))),
    appendToLog(entry, checkpoint) {
      if (checkpoint !== undefined) saveCheckpoint(entry.room, checkpoint);
      const entries = logs.get(entry.room)?.entries;
      const kept = entries?.get(entry.id) ?? { ...entry, position: ++position };
      entries?.set(entry.id, kept);
      return Promise.resolve(kept.number);
    },
    checkpointLog: (room, checkpoint) => Promise.resolve(saveCheckpoint(room, checkpoint)),
    logHeads: () => Promise.resolve(heads()),
    loadWithLogs(user, unread) {
      const entries = unread.flatMap(([room, range]) =>
        entriesOf(room).filter(({ number }) => includes([range], number)),
      );
      const messages = [...entries, ...(mailboxes.get(user)?.values() ?? [])];
      messages.sort((a, b) => (a.position ?? 0) - (b.position ?? 0));
      return Promise.resolve({ state: states.get(user), messages });
    },
    contents() {
      const names = new Set([...states.keys(), ...mailboxes.keys(), ...roomsOf.keys()]);
      const users = [...names].map((user): [string, HubStoredUser] => {
        const rooms = roomsOf.get(user);
        return [user, { ...read(user), ...(rooms && { rooms: [...rooms] }) }];
      });
      const saved = heads().map((head): SavedLog => ({ ...head, entries: entriesOf(head.room) }));
      return saved.length === 0 ? users : [...users, ['', { messages: [], logs: saved }]];
    },
  });
}
