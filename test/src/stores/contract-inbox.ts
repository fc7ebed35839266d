/** What the package's stores do with an account's log (DESIGN D33). @module */
import { expect, test } from 'vitest';
import { rangesOf, type Ranges } from '../../../machines/inbox/ranges.ts';
import type { Store, StoreRequest } from '../../../src/core/store/store.ts';
import { mostChecked, type Save } from '../../../src/stores/ledger.ts';
import { sharingOn } from './contract-shared.ts';
import { create, juliet as account, romeo, verona as room } from './fixtures.ts';

const at = (...positions: number[]) => rangesOf(positions);
const all: Ranges = [{ after: 0, upTo: Number.MAX_SAFE_INTEGER }];
const empty = { head: 0, open: [], aside: [], had: [], events: [], invitations: [] };

export function inboxContract(perform: Store['perform']): void {
  const { open, share, stored, texts, xmlOf, read: listed } = sharingOn(perform);
  const entry = (position: number, more = {}) =>
    ({ owner: account, peer: romeo, at: 5, xml: `m${position}`, log: { position, ...more } }) as const;
  const log = (...positions: number[]) => perform({ op: 'archive.append', entries: positions.map((p) => entry(p)) });
  const own = (position: number, more = {}) => ({ position, at: 5, xml: `t${position}`, ...more });
  const event = (position: number, name = 'e') => ({ position, at: 5, shared: { room, name, xml: xmlOf(name) } });
  const save = (ledger: Partial<Save['ledger']>, more: Partial<Save> = {}) =>
    perform({
      op: 'inbox.save',
      account,
      ledger: { head: 0, open: [], aside: [], had: [], ...ledger },
      ...{ texts: [], lasting: [], lastingAt: 7, aside: { since: 0, limit: 9 }, ...more },
    });
  const load = () => perform({ op: 'inbox.load', account });
  const read = (positions = all, maxBytes = 1e6) => perform({ op: 'inbox.read', account, positions, maxBytes });
  const positions = async () => (await read()).messages.map(({ sequence }) => sequence);
  const count = () => perform({ op: 'account.read', account });
  const append = (more: Partial<StoreRequest<'offline.append'>> = {}) =>
    perform({ op: 'offline.append', account, at: 5, xml: 'new', limit: 9, ...more });
  const expire = (before = 6) => perform({ op: 'archive.expire', before, limit: 99 });
  const waiting = async () => {
    const range = { domain: 'capulet.example', search: '', after: 'a', limit: 9, hasOffline: true };
    return (await perform({ op: 'account.page', ...range })).total;
  };

  test('inbox: a save keeps the ledger and the needed texts, and nothing without an account', async () => {
    expect([await save({ head: 1, open: at(1) }, { texts: [own(1)] }), await load()]).toEqual([0, null]);
    await open();
    expect(await load()).toEqual(empty);
    await log(1, 2);
    await perform({ op: 'archive.append', entries: [entry(3, { room })] });
    const ledger = { head: 7, open: at(1, 3, 4, 5), aside: at(2, 6), had: [['page', at(2, 6)] as const] };
    await save(ledger, { texts: [own(1), own(4, { room, isExempt: true }), event(5), own(6), own(7)] });
    await save(ledger, { texts: [own(6, { xml: 'again' })] });
    expect(await load()).toEqual({ ...ledger, events: at(5), invitations: at(3, 4) });
    expect(await count()).toEqual({ exists: true, offline: 4, exempt: 3 });
    const archived = expect.any(Number) as number;
    expect(await read(at(2, 3, 5, 6, 7))).toEqual({
      messages: [
        { sequence: 2, at: 5, xml: 'm2', archived },
        { sequence: 3, at: 5, xml: 'm3', archived, room },
        { sequence: 5, at: 5, xml: xmlOf('e', account), room },
        { sequence: 6, at: 5, xml: 't6' },
      ],
      upTo: 7,
    });
    expect(await read(all, 4)).toMatchObject({ messages: [{ xml: 'm1' }, { xml: 'm2' }], upTo: 2 });
    expect(await stored()).toEqual(['m1', 'm2', 'm3', 't4', 'e', 't6']);
    expect((await listed())[1]?.aside).toEqual({ had: ['page'], at: 5 });
    expect((await perform({ op: 'offline.read', account, maxBytes: 1e6 })).messages).toHaveLength(4);
    expect(await perform({ op: 'offline.find', room, part: '' })).toEqual(
      [3, 4].map((sequence) => ({ account, sequence })),
    );
    await save({ head: 7 });
    expect([await positions(), await stored(), await texts(), await waiting()]).toEqual([[1, 2, 3], [], [], 0]);
    expect(await count()).toEqual({ exists: true, offline: 0 });
  });

  test.for([false, true])('inbox: what lies beyond the head waits (with a saved ledger: %s)', async (isSaved) => {
    await open();
    if (isSaved) await save({});
    await log(1, 3);
    expect([await waiting(), (await count()).offline, await stored()]).toEqual([1, 2, ['m1', 'm3']]);
    expect(await load()).toEqual({ ...empty, head: 3, open: at(1, 3) });
    expect([await append({ limit: 2 }), await append({ limit: 3 })]).toEqual(['full', 'stored']);
    await log(5);
    await share('e');
    await log(7);
    await perform({
      op: 'archive.append',
      entries: [{ owner: account, peer: romeo, at: 5, xml: 'a', offline: { limit: 6 } }],
    });
    expect(await load()).toEqual({ ...empty, head: 8, open: at(1, 3, 4, 5, 6, 7, 8), events: at(6) });
    await log(9);
    await perform({ op: 'account.remove', account });
    await create(perform);
    expect([await load(), await positions()]).toEqual([{ ...empty, head: 9 }, []]);
  });

  test('inbox: a receipt can be taken back while the archive has the text', async () => {
    await open();
    await perform({
      op: 'archive.append',
      entries: [{ owner: account, peer: romeo, at: 5, xml: 'a', offline: { limit: 9 } }],
    });
    await append();
    await save({ head: 2 });
    await save({ head: 2, open: at(1, 2) });
    expect([(await load())?.open, await stored(), (await count()).offline]).toEqual([at(1), ['a'], 1]);
  });

  test('inbox: a removed position stays a hole, whatever a later save lists', async () => {
    await open();
    await log(1, 2, 3);
    const ledger = { head: 4, open: at(1, 3, 4), aside: at(2), had: [['page', at(2)] as const] };
    await save(ledger, { texts: [event(4)] });
    await log(5);
    await perform({ op: 'offline.remove', account, ranges: at(1, 2, 4, 5) });
    for (let saves = 0; saves < 2; saves += 1) {
      expect([await load(), await texts()]).toEqual([{ ...empty, head: 5, open: at(3) }, []]);
      expect(await count()).toEqual({ exists: true, offline: 1 });
      await save(ledger);
    }
  });

  test('inbox: open and lasting texts outlive the archive', async () => {
    await open();
    await log(1, 2, 3, 4);
    await save({ head: 4, open: at(1), aside: at(2, 3) }, { lasting: at(3, 4) });
    await log(5);
    await expire();
    expect((await read()).messages).toEqual([
      { sequence: 1, at: 5, xml: 'm1' },
      { sequence: 3, at: 5, xml: 'm3', asideAt: 7 },
      { sequence: 5, at: 5, xml: 'm5' },
    ]);
    expect(await count()).toEqual({ exists: true, offline: 2 });
    expect(await perform({ op: 'offline.replace', account, sequence: 5, xml: '-' })).toBe(true);
    expect(await load()).toEqual({ ...empty, head: 5, open: at(1, 5), aside: at(3) });
  });

  test('inbox: set-aside rows go by their number, their age and their room', async () => {
    await open();
    await log(1);
    const ledger = { head: 7, aside: at(1, 2, 3, 4, 5, 6, 7) };
    const given = [own(2), own(3), own(4, { at: 9 }), event(5), event(6), event(7, 'f')];
    expect(await save(ledger, { texts: given, lasting: at(1), aside: { since: 0, limit: 2 } })).toBe(2);
    expect(await positions()).toEqual([1, 3, 4, 6, 7]);
    await save({ head: 7, open: at(7), aside: at(1, 3, 4, 6) });
    await perform({ op: 'room.remove', room });
    expect(await positions()).toEqual([1, 3, 4, 7]);
    await expire(0);
    expect([await save(ledger), await positions(), await texts()]).toEqual([0, [1, 3, 4], []]);
    expect([await save(ledger, { aside: { since: 8, limit: 2 } }), await positions()]).toEqual([0, [4]]);
  });

  test('inbox: archived messages are set aside without a limit', async () => {
    await open();
    const head = mostChecked + 5;
    await log(...Array.from({ length: head - 1 }, (_, index) => index + 2));
    await save({ head, aside: [{ after: 0, upTo: head }] });
    expect((await load())?.aside).toEqual([{ after: 1, upTo: head }]);
  });

  test('inbox: among many set-aside messages, a save reaches each row that it changes', async () => {
    await open();
    const upTo = (last: number): Ranges => [{ after: 0, upTo: last }];
    await log(...Array.from({ length: 200 }, (_, index) => index + 1));
    const bounds = { aside: { since: 0, limit: 1 } };
    await save({ head: 203, aside: upTo(200), open: at(201, 202, 203) }, { texts: [own(201), own(202), event(203)] });
    await log(204);
    await save({ head: 204, aside: [...upTo(200), ...at(204)], open: at(201, 202, 203) }, bounds);
    expect(await count()).toEqual({ exists: true, offline: 3, exempt: 1 });
    expect(await save({ head: 204, aside: upTo(204) }, bounds)).toBe(1);
    await log(205);
    await save({ head: 205, aside: upTo(205) }, bounds);
    expect([(await positions()).slice(200), await count()]).toEqual([
      [202, 203, 204, 205],
      { exists: true, offline: 0 },
    ]);
    await save({ head: 205, aside: upTo(202) }, bounds);
    expect([(await positions()).slice(200), await texts()]).toEqual([[202, 204, 205], []]);
  });
}
