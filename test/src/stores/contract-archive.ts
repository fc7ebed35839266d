/** The contract of a store that keeps archives (XEP-0313).
 *  @module */
import { expect, test } from 'vitest';
import type { ArchiveEntry, ArchiveOutcome, ArchiveQuery } from '../../../src/core/store/archive-operations.ts';
import {
  create,
  credentials,
  jid,
  juliet,
  listing,
  nothing,
  contentOf,
  romeo,
  roomRecord,
  verona,
} from './fixtures.ts';
import type { Perform } from './fixtures.ts';

/** What a test asks most: messages in, and a page out. */
function archiveOf(perform: Perform) {
  const append = (...entries: readonly Partial<ArchiveEntry>[]): Promise<readonly ArchiveOutcome[]> =>
    perform({
      op: 'archive.append',
      entries: entries.map((entry, index) => ({
        owner: juliet,
        peer: romeo,
        at: index + 1,
        xml: `${index + 1}`,
        ...entry,
      })),
    });
  const read = (query: Partial<ArchiveQuery> = {}) =>
    perform({ op: 'archive.read', owner: juliet, isLast: false, limit: 100, maxLength: Infinity, ...query });
  const texts = async (query: Partial<ArchiveQuery> = {}): Promise<readonly string[] | undefined> =>
    (await read(query))?.messages.map(({ xml }) => xml);
  const fill = async (...entries: readonly Partial<ArchiveEntry>[]): Promise<readonly number[]> => {
    await create(perform);
    return (await append(...entries)).map((outcome) => (typeof outcome === 'string' ? NaN : outcome.id));
  };
  return { append, read, texts, fill };
}

/** An archive is read in pages. */
export function archiveContract(perform: Perform): void {
  const { append, read, texts, fill } = archiveOf(perform);

  test('archive: a message is kept as it was, for an account or a room, and for nobody else', async () => {
    await create(perform);
    await perform({ op: 'room.write', record: roomRecord(verona), listing: listing(verona) });
    const first = { peer: 'romeo@montague.example/orchard', at: 1_700_000_000_000, xml: '<message>Ω𝒳</message>' };
    const said = { peer: 'verona@rooms.example/Juli/et', at: 1_700_000_000_001, xml: '', sender: juliet };
    const last = { peer: 'capulet.example', at: 1_700_000_000_002, xml: '<message/>' };
    const outcomes = await append(first, { ...said, owner: romeo }, { ...said, owner: verona }, last);
    const ids = outcomes.flatMap((outcome) => (typeof outcome === 'string' ? [] : [outcome.id]));
    expect(outcomes).toStrictEqual([{ id: ids[0] }, 'no-owner', { id: ids[1] }, { id: ids[2] }]);
    expect(await read()).toStrictEqual({
      messages: [
        { id: ids[0], ...first },
        { id: ids[2], ...last },
      ],
      more: false,
    });
    expect(await read({ owner: verona })).toStrictEqual({ messages: [{ id: ids[1], ...said }], more: false });
    expect(await read({ owner: romeo, countTo: 5 })).toStrictEqual({ messages: [], more: false, count: 0 });
  });

  test('archive: pages have every message once, in order, from either end (XEP-0313 §4.2; XEP-0059 §2)', async () => {
    const all = Array.from({ length: 10 }, (_, index) => `${index + 1}`);
    await fill(...all.map(() => ({})));
    for (const isLast of [false, true]) {
      const pages: (readonly string[])[] = [];
      for (
        let page = await read({ limit: 3, isLast });
        page !== null;
        page = page.more
          ? await read({ limit: 3, isLast, [isLast ? 'before' : 'after']: page.messages.at(isLast ? 0 : -1)?.id })
          : null
      ) {
        pages.push(page.messages.map(({ xml }) => xml));
      }
      expect((isLast ? pages.toReversed() : pages).flat()).toEqual(all);
      expect(pages.map((page) => page.length)).toEqual([3, 3, 3, 1]);
    }
  });

  test('archive: a page ends where it is full or long, has one message at least, and says whether there are more', async () => {
    await fill({ xml: '1' }, { xml: '22' }, { xml: '333' });
    const page = async (query: Partial<ArchiveQuery>) => [await texts(query), (await read(query))?.more];
    expect(await page({ limit: 3 })).toEqual([['1', '22', '333'], false]);
    expect(await page({ limit: 2 })).toEqual([['1', '22'], true]);
    expect(await page({ maxLength: 5 })).toEqual([['1', '22'], true]);
    expect(await page({ maxLength: 6 })).toEqual([['1', '22', '333'], false]);
    expect(await page({ maxLength: 0 })).toEqual([['1'], true]);
    expect(await page({ maxLength: 5, isLast: true })).toEqual([['22', '333'], true]);
    expect(await page({ limit: 0 })).toEqual([[], true]);
    expect(await page({ limit: 0, start: 4 })).toEqual([[], false]);
  });

  test('archive: all conditions hold together', async () => {
    const [orchard, tybalt] = ['romeo@montague.example/orchard', 'tybalt@capulet.example'];
    const ids = await fill(
      { peer: orchard },
      { peer: romeo },
      { peer: tybalt },
      { peer: orchard, at: 3 },
      { peer: juliet },
    );
    await create(perform, romeo);
    await append({ owner: romeo, peer: juliet, at: 9, xml: 'of another' });
    const [first = 0, second = 0, third = 0, , fifth = 0] = ids;
    const cases: readonly (readonly [query: Partial<ArchiveQuery>, found: string])[] = [
      [{ with: romeo }, '124'],
      [{ with: orchard }, '14'],
      [{ with: 'romeo@montague.example/hall' }, ''],
      [{ with: 'paris@verona.example' }, ''],
      [{ with: juliet }, '5'],
      [{ start: 3 }, '345'],
      [{ end: 3 }, '1234'],
      [{ start: 2, end: 2 }, '2'],
      [{ start: 4, end: 2 }, ''],
      [{ start: -1e300, end: 1e300 }, '12345'],
      [{ after: second }, '345'],
      [{ before: third }, '12'],
      [{ after: first, before: fifth }, '234'],
      [{ after: third, before: second }, ''],
      [{ with: romeo, after: third }, '4'],
      [{ with: orchard, start: 2, end: 3 }, '4'],
      [{ with: romeo, before: third, end: 1 }, '1'],
      [{ ids: [fifth, first, first] }, '15'],
      [{ ids: [first, third], with: romeo }, '1'],
      [{ ids: [first, second], with: orchard }, '1'],
      [{ ids: [first, third], start: 2 }, '3'],
      [{ ids: [] }, ''],
    ];
    for (const [query, found] of cases) {
      for (const isLast of [false, true])
        expect([query, (await texts({ ...query, isLast }))?.join('')]).toEqual([query, found]);
      expect([query, (await read({ ...query, limit: 0, countTo: 9 }))?.count]).toEqual([query, found.length]);
    }
  });

  test('archive: a number that it does not have is told from an empty page (XEP-0313 §4.1.3, §4.3.2)', async () => {
    const [mine = 0] = await fill({});
    await create(perform, romeo);
    const [other] = (await append({ owner: romeo })) as [{ id: number }];
    for (const id of [other.id, other.id + 1, 0]) {
      for (const query of [{ after: id }, { before: id }, { ids: [mine, id] }]) expect(await read(query)).toBeNull();
    }
    expect(await read({ after: mine })).toEqual({ messages: [], more: false });
    expect(await read({ owner: jid('nobody@capulet.example'), after: mine })).toBeNull();
  });

  test('archive: messages are counted up to a number, and beyond it there is one more (XEP-0059 §2.7)', async () => {
    await fill({}, {}, {}, {}, {});
    const counts = await Promise.all([9, 5, 4, 0].map(async (countTo) => (await read({ limit: 2, countTo }))?.count));
    expect(counts).toEqual([5, 5, 5, 1]);
    expect(await read({ limit: 1 })).not.toHaveProperty('count');
  });

  test('archive: another text takes the place of a message (XEP-0424 §4)', async () => {
    const [first = 0] = await fill({}, { offline: { limit: 9 } });
    const [, second] = (await read())?.messages ?? [];
    expect(await perform({ op: 'archive.replace', owner: juliet, id: second?.id ?? 0, xml: '<retracted/>' })).toBe(
      true,
    );
    expect(await perform({ op: 'archive.replace', owner: romeo, id: first, xml: '<retracted/>' })).toBe(false);
    expect(await perform({ op: 'archive.replace', owner: juliet, id: first + 1e6, xml: '<retracted/>' })).toBe(false);
    expect((await read())?.messages).toEqual([
      { id: first, peer: romeo, at: 1, xml: '1' },
      { ...second, xml: '<retracted/>' },
    ]);
    expect((await perform({ op: 'offline.read', account: juliet, maxBytes: 99 })).messages).toMatchObject([
      { xml: '<retracted/>' },
    ]);
  });
}

/** What is removed is gone, and its number does not come again. */
export function retentionContract(perform: Perform): void {
  const { append, read, texts, fill } = archiveOf(perform);
  const expire = (before: number, limit = 100) => perform({ op: 'archive.expire', before, limit });
  const waiting = async () => (await perform({ op: 'offline.read', account: juliet, maxBytes: Infinity })).messages;

  test('retention: the oldest go, of all archives, and no more than are asked for', async () => {
    await fill({}, {}, {});
    await create(perform, romeo);
    await append({ owner: romeo, at: 4, xml: '4' }, { owner: romeo, at: 5, xml: '5' });
    expect([await expire(1), await expire(5, 2), await texts()]).toEqual([0, 2, ['3']]);
    expect([await expire(5), await expire(5), await texts(), await texts({ owner: romeo })]).toEqual([2, 0, [], ['5']]);
  });

  test('retention: numbers grow when the clock goes back, and none comes again (XEP-0313 §3.2)', async () => {
    const ids = [...(await fill({ at: 7 }, { at: 7 }, { at: 3 }, { at: 8 }))];
    const add = async (): Promise<void> => {
      for (const outcome of await append({ at: 1 })) ids.push(typeof outcome === 'string' ? NaN : outcome.id);
    };
    expect(await expire(99)).toBe(4);
    await add();
    await perform({ op: 'account.remove', account: juliet });
    await create(perform);
    await add();
    await perform({ op: 'room.write', record: roomRecord(verona), listing: listing(verona) });
    await append({ owner: verona, at: 9 });
    await perform({ op: 'room.remove', room: verona });
    await add();
    expect(ids).toEqual([...new Set(ids)].sort((a, b) => a - b));
  });

  test('retention: with an account or a room goes its archive, and a new one of its name has none of it', async () => {
    await perform({ op: 'room.write', record: roomRecord(verona), listing: listing(verona) });
    const [old = 0] = await fill({}, { offline: { limit: 9 } });
    await create(perform, romeo);
    await append({ owner: verona }, { owner: romeo, peer: juliet });
    await perform({ op: 'account.remove', account: juliet });
    await perform({ op: 'room.remove', room: verona });
    expect(await append({}, { owner: verona })).toEqual(['no-owner', 'no-owner']);
    expect(await contentOf(perform)).toEqual(nothing);
    await create(perform);
    await perform({ op: 'room.write', record: roomRecord(verona), listing: listing(verona) });
    expect([
      await texts(),
      await texts({ owner: verona }),
      await texts({ with: juliet, owner: romeo }),
      await read({ after: old }),
    ]).toEqual([[], [], ['2'], null]);
  });

  test('retention: what waits for an account goes on waiting, with its text', async () => {
    const [first, second] = await fill({ offline: { limit: 9 } }, { offline: { limit: 9 } });
    expect(await waiting()).toMatchObject([
      { xml: '1', archived: first },
      { xml: '2', archived: second },
    ]);
    expect(await expire(2)).toBe(1);
    expect((await waiting()).map(({ xml, archived }) => [xml, archived])).toEqual([
      ['1', undefined],
      ['2', second],
    ]);
    expect(await texts()).toEqual(['2']);
  });
}

/** A message may wait for an account and be in its archive. */
export function waitingContract(perform: Perform): void {
  const { append, read, texts, fill } = archiveOf(perform);
  const waiting = async (after?: number) =>
    (await perform({ op: 'offline.read', account: juliet, maxBytes: 3, ...(after !== undefined && { after }) }))
      .messages;

  test('archive and offline: a message that waits has its number, and is forgotten apart (XEP-0160; XEP-0313 §5.1.1)', async () => {
    const [first = 0, second = 0] = await fill({ offline: { limit: 2 } }, { offline: { limit: 2 } });
    const outcomes = await append({ at: 3, xml: '3', offline: { limit: 2 } }, { at: 4, xml: '4' });
    expect(outcomes).toEqual([{ id: expect.any(Number), waits: false }, { id: expect.any(Number) }]);
    expect(await perform({ op: 'account.read', account: juliet })).toEqual({ exists: true, offline: 2 });
    const messages = await waiting();
    expect(messages).toStrictEqual([
      { sequence: messages[0]?.sequence, at: 1, xml: '1', archived: first },
      { sequence: messages[1]?.sequence, at: 2, xml: '2', archived: second },
    ]);
    await perform({ op: 'offline.remove', account: juliet, ranges: [{ after: 0, upTo: messages[0]?.sequence ?? 0 }] });
    expect([(await waiting()).map(({ xml }) => xml), await texts()]).toEqual([['2'], ['1', '2', '3', '4']]);
  });

  test('archive and offline: an entry that is required to wait is not archived beyond the limit', async () => {
    const offline = { limit: 1, required: true };
    await fill({ offline });
    const outcomes = await append({ at: 2, xml: '2', offline }, { at: 3, xml: '3' });
    expect(outcomes).toEqual([{ id: 0, waits: false }, { id: expect.any(Number) }]);
    expect([(await waiting()).map(({ xml }) => xml), await texts()]).toEqual([['1'], ['1', '3']]);
  });

  test('archive and offline: a message is archived first and waits afterwards', async () => {
    const [id = 0] = await fill({ xml: '<message/>' });
    const wait = (archived: number, account = juliet) =>
      perform({ op: 'offline.append', account, at: 5, xml: '', limit: 9, archived });
    expect(await wait(id)).toBe('stored');
    await create(perform, romeo);
    await expect(wait(id, romeo)).rejects.toThrow(/has no message/);
    await expect(wait(id + 1)).rejects.toThrow(/has no message/);
    const [message] = await waiting();
    expect(message).toStrictEqual({ sequence: message?.sequence, at: 5, xml: '<message/>', archived: id });
  });

  test('archive and offline: a guarded account archives nothing that waits and was not screened (XEP-0016 §2)', async () => {
    await create(perform);
    await perform({ op: 'privacy.write', account: juliet, xml: '<a/>' });
    expect(await append({ offline: { limit: 9 } }, { offline: { limit: 9, screened: true } }, {})).toEqual([
      'guarded',
      { id: expect.any(Number), waits: true },
      { id: expect.any(Number) },
    ]);
    expect([await texts(), (await waiting()).map(({ xml }) => xml)]).toEqual([['2', '3'], ['2']]);
  });

  test('archive and offline: a room has an archive, and nothing waits for it', async () => {
    await perform({ op: 'room.write', record: roomRecord(verona), listing: listing(verona) });
    expect(await append({ owner: verona, offline: { limit: 9 } })).toEqual([{ id: expect.any(Number), waits: false }]);
    expect((await read({ owner: verona }))?.messages).toHaveLength(1);
  });

  test('archive and offline: messages are archived in the order in which they were asked for, whatever else is asked', async () => {
    const replies = [
      perform({ op: 'account.create', account: juliet, credentials: credentials() }),
      ...Array.from({ length: 300 }, (_, index) =>
        index % 3 === 0
          ? perform({ op: 'offline.append', account: juliet, at: index, xml: `${index}`, limit: 999 })
          : append({ at: index, xml: `${index}`, offline: { limit: 999 } }),
      ),
    ];
    await Promise.all(replies);
    const all = Array.from({ length: 300 }, (_, index) => `${index}`);
    expect(
      (await perform({ op: 'offline.read', account: juliet, maxBytes: Infinity })).messages.map(({ xml }) => xml),
    ).toEqual(all);
    expect(await texts({ limit: 999 })).toEqual(all.filter((_, index) => index % 3 !== 0));
  });
}
