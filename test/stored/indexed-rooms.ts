/** The rooms that a release has stored are in today's indexes. @module */
import { expect } from 'vitest';
import type { Store } from '../../src/core/store/store.ts';

/** Expects a store to list each of its rooms, and to find it by each of its members. Then closes the store. */
export async function expectIndexedRooms(store: Store, domain = 'rooms.localhost'): Promise<void> {
  const all = { domain, after: '', limit: Infinity };
  try {
    const listings = (await store.perform({ op: 'room.list', domain })).filter(({ destroyed }) => !destroyed);
    const page = await store.perform({ op: 'room.page', ...all });
    expect(page).toEqual({ listings, total: listings.length, before: 0 });
    const records = await Promise.all(listings.map(({ room }) => store.perform({ op: 'room.read', room })));
    const members = records.flatMap((record) => record!.affiliations.map(({ jid }) => [jid, record!.room] as const));
    expect(members).not.toEqual([]);
    for (const [user, room] of members.filter(([jid]) => jid.includes('@')))
      expect(await store.perform({ op: 'room.knowing', user, ...all })).toContain(room);
  } finally {
    await store.close();
  }
}
