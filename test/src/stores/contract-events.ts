/** What the package's stores do with the events that wait for a webhook. @module */
import { expect, test } from 'vitest';
import { eventsOf } from '../../../src/core/store/event-operations.ts';
import type { Store } from '../../../src/core/store/store.ts';
import { create, juliet, romeo, type Perform } from './fixtures.ts';

export function eventContract(perform: Perform & Store['perform']): void {
  const page = (maxLength = 1_000) => perform({ op: 'event.read', maxLength });
  const read = async () => eventsOf((await page()).rows);
  const append = (json: string, at = 1) => perform({ op: 'event.append', owner: romeo, at, json });
  const batch = (id: string, at: number) => ({ id, at, events: 1, bytes: 5, body: `🌹${id}` });

  test('events: one is kept if and only if its entry is, and outlives its account', async () => {
    await create(perform);
    const entry = { owner: juliet, peer: romeo, at: 5, xml: '<message/>' };
    const archive = async (eventJson: string, more = {}) =>
      (await perform({ op: 'archive.append', entries: [entry, { ...entry, eventJson, ...more }] }))[1];
    const offline = { limit: 1, required: true };
    const kept = [await archive('live'), await archive('waits', { offline })];
    await archive('full', { offline });
    await archive('nobody', { owner: romeo });
    await perform({ op: 'privacy.write', account: juliet, xml: '<lists/>' });
    await archive('guarded', { offline: { limit: 9 } });
    await perform({ op: 'account.remove', account: juliet });
    const events = await read();
    expect(events).toMatchObject(['live', 'waits'].map((json) => ({ json, owner: juliet, at: 5 })));
    expect(kept).toMatchObject(events.map(({ archived }) => ({ id: archived })));
  });

  test('events: a request that fails in the same transaction neither loses nor doubles any', async () => {
    await create(perform);
    const archive = (eventJson: string) =>
      perform({ op: 'archive.append', entries: [{ owner: juliet, peer: romeo, at: 5, xml: '<a/>', eventJson }] });
    const fail = () => expect(perform({ op: 'privacy.write', account: romeo, xml: null })).rejects.toThrow();
    await Promise.all([archive('a'), archive('b'), fail(), archive('c')]);
    await Promise.all([archive('d'), archive('e')]);
    expect((await read()).map(({ json }) => json).join('')).toBe('abcde');
  });

  test('events: they are read in pages, and replaced by batches', async () => {
    expect(await page()).toEqual({ rows: [], more: false });
    for (const json of ['aa', 'bb', 'cc']) await append(json);
    expect(await page(1)).toMatchObject({ rows: [{ lines: `${romeo}\t0\taa\n` }], more: true });
    const events = (await read()).slice(0, 2).map(({ number }) => number);
    await perform({ op: 'batch.replace', events, batches: [], by: [batch('a', 3), batch('b', 2)] });
    await perform({ op: 'batch.replace', events: [], batches: ['b'], by: [batch('a', 3), batch('c', 1)] });
    expect(await read()).toMatchObject([{ json: 'cc', archived: 0 }]);
    expect(await perform({ op: 'batch.list' })).toMatchObject([{ id: 'c', at: 1, events: 1, bytes: 5 }, { id: 'a' }]);
    expect(await Promise.all(['a', 'b'].map((id) => perform({ op: 'batch.read', id })))).toEqual(['🌹a', null]);
  });

  test('events: they expire with the archive, so none stays for ever once webhooks are off', async () => {
    for (const at of [1, 9]) await append('{}', at);
    await perform({ op: 'batch.replace', events: [], batches: [], by: [batch('old', 1), batch('new', 9)] });
    const expire = () => perform({ op: 'archive.expire', before: 9, limit: 1 });
    expect([await expire(), await expire(), await expire()]).toEqual([1, 1, 0]);
    expect([await read(), await perform({ op: 'batch.list' })]).toMatchObject([[{ at: 9 }], [{ id: 'new' }]]);
  });
}
