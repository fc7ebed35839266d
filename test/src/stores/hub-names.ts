/** Clients choose the names of rooms and recipients, so a store gets texts that a database would change. @module */
import { expect } from 'vitest';
import type { HubStore } from '../../../src/hub/index.ts';

export async function checkOddNames(store: Required<HubStore>): Promise<void> {
  const names = ['a', 'a\0b', 'a\0c', '\ud800', '\ud801', '\u0001"a"', '\u0001version'];
  for (const name of names) {
    expect((await store.load(name)).state).toBeUndefined();
    await store.add(name, { id: name, json: '1' }, 1);
    await store.setMember(name, name, true);
  }
  for (const name of names) expect((await store.load(name)).messages).toEqual([{ id: name, json: '1' }]);
  expect([...(await store.members())].sort()).toEqual(names.map((name) => [name, name]).sort());
}
