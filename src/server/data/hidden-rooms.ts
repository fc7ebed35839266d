/** Warns of rooms that a built-in store has and its wrapper doesn't list. Anybody can take their names. The server
 *  doesn't open them by itself, since the wrapper may have deleted them, or keep them for another tenant. @module */
import { originalOf, replaces } from '../../store-wrappers.ts';
import { hasCapability } from '../../core/store/capabilities.ts';
import type { Store } from '../../core/store/store.ts';
import type { Log } from '../../runtime/log.ts';

const mostNamed = 10;

const warning =
  "the wrapped store has rooms that your wrapper doesn't list, so their names are free; "
  + 'to open them, pass room.list and room.read on, or set indexesRooms: true';

async function hiddenRooms(store: Store, domain: string): Promise<readonly string[]> {
  const original = originalOf(store);
  if (!replaces(store, ['perform']) || hasCapability(store, 'indexesRooms')) return [];
  const request = { op: 'room.list', domain } as const;
  const inside = (await original?.methods.perform?.bind(original.store)(request)) ?? [];
  if (inside.length === 0) return [];
  const listed = new Set((await store.perform(request)).map(({ room }) => room));
  return inside.flatMap(({ room, destroyed }) => (destroyed !== undefined || listed.has(room) ? [] : room));
}

/** A failure of the store doesn't stop the start: the rooms report it when they are used. */
export async function warnOfHiddenRooms(store: Store, domain: string, log: Log): Promise<void> {
  const rooms = await hiddenRooms(store, domain).catch(() => []);
  if (rooms.length > 0) log.warn({ count: rooms.length, rooms: rooms.slice(0, mostNamed) }, warning);
}
