/** The contract of a store: what has an order or a version, the roster and the waiting messages; and rooms.
 *  @module */
import { expect, test } from 'vitest';
import { create, jid, juliet, listing, record, romeo, roomRecord, verona } from './fixtures.ts';
import type { Aside } from '../../../src/core/store/store.ts';
import type { Perform } from './fixtures.ts';

const removal = (upTo: number) => ({ op: 'offline.remove', account: juliet, ranges: [{ after: 0, upTo }] }) as const;

/** A roster is a set of records with a version. */
export function rosterContract(perform: Perform): void {
  test('roster: a record is kept as it was written, and a second one replaces it', async () => {
    await create(perform);
    const full = record(romeo, { name: 'Romeo', groups: ['Friends', 'Büro'], approved: true, request: '<presence/>' });
    const bare = record(jid('nurse@capulet.example'), { name: '', subscription: 'nonePendingIn', listed: false });
    await perform({ op: 'roster.write', account: juliet, record: full });
    await perform({ op: 'roster.write', account: juliet, record: bare });
    const before = await perform({ op: 'roster.read', account: juliet });
    expect([...before.records].sort((a, b) => (a.jid < b.jid ? -1 : 1))).toStrictEqual([bare, full]);
    await perform({ op: 'roster.write', account: juliet, record: record(romeo) });
    const after = await perform({ op: 'roster.read', account: juliet });
    expect(after.records).toHaveLength(2);
    expect(after.records.find((each) => each.jid === romeo)).toStrictEqual(record(romeo));
    expect(before.records).toContainEqual(full);
  });

  test('roster: each write and each removal answers a version of its own, and the reader gets the last (RFC 6121 §2.6)', async () => {
    await create(perform);
    const empty = await perform({ op: 'roster.read', account: juliet });
    const versions = [
      empty.version,
      await perform({ op: 'roster.write', account: juliet, record: record(romeo) }),
      await perform({ op: 'roster.write', account: juliet, record: record(romeo) }),
      await perform({ op: 'roster.remove', account: juliet, jid: romeo }),
      await perform({ op: 'roster.remove', account: juliet, jid: romeo }),
    ];
    expect(versions).toEqual([...new Set(versions)].sort((a, b) => a - b));
    expect(await perform({ op: 'roster.read', account: juliet })).toEqual({ version: versions.at(-1), records: [] });
  });

  test('roster: the roster of another account stays as it is', async () => {
    await create(perform, juliet);
    await create(perform, romeo);
    await perform({ op: 'roster.write', account: juliet, record: record(romeo) });
    expect(await perform({ op: 'roster.read', account: romeo })).toEqual({ version: 0, records: [] });
  });

  test('roster: nothing is written for an account that does not exist', async () => {
    await expect(perform({ op: 'roster.write', account: juliet, record: record(romeo) })).rejects.toThrow(/no account/);
    await expect(perform({ op: 'roster.remove', account: juliet, jid: romeo })).rejects.toThrow(/no account/);
    await create(perform);
    expect(await perform({ op: 'roster.read', account: juliet })).toEqual({ version: 0, records: [] });
  });
}

/** Waiting messages are a bounded queue. */
export function offlineContract(perform: Perform): void {
  const append = (xml: string, limit = 9, account = juliet) => perform({ op: 'offline.append', account, at: Number(xml), xml, limit });
  const waiting = async (account = juliet) => (await perform({ op: 'offline.read', account, maxBytes: Infinity })).messages.map(({ xml }) => xml);

  test('offline: messages wait in the order in which they came, with their time (XEP-0160 §3)', async () => {
    await create(perform);
    for (const xml of ['3', '1', '2']) expect(await append(xml)).toBe('stored');
    const { messages } = await perform({ op: 'offline.read', account: juliet, maxBytes: Infinity });
    expect(messages.map(({ at, xml }) => [at, xml])).toEqual([[3, '3'], [1, '1'], [2, '2']]);
    const sequences = messages.map(({ sequence }) => sequence);
    expect(sequences).toEqual([...new Set(sequences)].sort((a, b) => a - b));
    expect(await perform({ op: 'account.read', account: juliet })).toEqual({ exists: true, offline: 3, aside: 0 });
  });

  test('offline: the limit counts what waits now', async () => {
    await create(perform);
    expect(await append('1', 0)).toBe('full');
    expect([await append('1', 2), await append('2', 2), await append('3', 2)]).toEqual(['stored', 'stored', 'full']);
    const { messages: [first] } = await perform({ op: 'offline.read', account: juliet, maxBytes: Infinity });
    await perform(removal(first?.sequence ?? 0));
    expect([await append('4', 2), await append('5', 2)]).toEqual(['stored', 'full']);
    expect(await waiting()).toEqual(['2', '4']);
  });

  test('offline: an account that does not exist is told from a full one', async () => {
    expect(await append('1', 0)).toBe('no-account');
    expect(await append('1')).toBe('no-account');
    expect(await perform(removal(9))).toBeNull();
  });

  test('offline: a message that came after the reading outlives the removal of what was read', async () => {
    await create(perform, juliet);
    await create(perform, romeo);
    for (const xml of ['1', '2']) await append(xml);
    await append('1', 9, romeo);
    const last = (await perform({ op: 'offline.read', account: juliet, maxBytes: Infinity })).messages.at(-1);
    await append('3');
    for (let times = 0; times < 2; times++) {
      expect(await perform(removal(last?.sequence ?? 0))).toBeNull();
    }
    await append('4');
    expect(await waiting()).toEqual(['3', '4']);
    expect(await perform({ op: 'account.read', account: juliet })).toEqual({ exists: true, offline: 2, aside: 0 });
    expect(await waiting(romeo)).toEqual(['1']);
  });

  test('offline: what does not fit comes with a later reading, and at least one message comes with each', async () => {
    await create(perform);
    for (const xml of ['1', '22', '333', '4444']) await append(xml);
    const page = async (maxBytes: number) => {
      const { messages, more } = await perform({ op: 'offline.read', account: juliet, maxBytes });
      return [messages.map(({ xml }) => xml), more];
    };
    expect(await page(10)).toEqual([['1', '22', '333', '4444'], false]);
    expect(await page(9)).toEqual([['1', '22', '333'], true]);
    expect(await page(3)).toEqual([['1', '22'], true]);
    expect(await page(0)).toEqual([['1'], true]);
    const { messages } = await perform({ op: 'offline.read', account: juliet, maxBytes: 9 });
    await perform(removal(messages.at(-1)?.sequence ?? 0));
    expect(await page(0)).toEqual([['4444'], false]);
  });

  test('offline: no sequence comes twice, also when all were removed', async () => {
    await create(perform);
    await append('1');
    const { messages: [first] } = await perform({ op: 'offline.read', account: juliet, maxBytes: Infinity });
    await perform(removal(first?.sequence ?? 0));
    await append('2');
    await perform(removal(first?.sequence ?? 0));
    expect(await waiting()).toEqual(['2']);
  });
}

/** Messages that only resources without available presence have had are set aside for the first with it. */
export function asideContract(perform: Perform): void {
  const aside = (had: string, at: number, rest: Partial<Aside> = {}): Aside => ({ had: [had], at, since: 0, limit: 9, ...rest });
  const append = (xml: string, by?: Aside) => perform({ op: 'offline.append', account: juliet, at: 1, xml, limit: 2, ...(by && { aside: by }) });
  const remove = (upTo: number, by?: Aside) => perform({ ...removal(upTo), ...(by && { aside: by }) });
  const read = async (after?: number) => (await perform({ op: 'offline.read', account: juliet, maxBytes: Infinity, ...(after !== undefined && { after }) })).messages;
  const counts = async () => {
    const { offline, aside: beside } = await perform({ op: 'account.read', account: juliet });
    return [offline, beside];
  };

  test('ranges: a removal touches only the messages within them, and counts only those that waited', async () => {
    await create(perform);
    for (const [xml, by] of [['1'], ['2', 'a'], ['3'], ['4', 'a']] as const) await append(xml, by && aside(by, 1));
    const sequences = (await read(0)).map(({ sequence }) => sequence);
    const only = (...places: number[]) => {
      const ranges = sequences.flatMap((upTo, at) => (places.includes(at + 1) ? { after: upTo - 1, upTo } : []));
      return { op: 'offline.remove', account: juliet, ranges } as const;
    };
    const left = async () => (await read(0)).map((each) => each.xml + (each.aside?.had.join('') ?? ''));
    await perform({ ...only(1, 4), aside: aside('b', Date.UTC(9999, 11, 31)) });
    expect([await left(), await counts()]).toEqual([['1b', '2a', '3', '4ab'], [1, 3]]);
    await perform(only(1, 3));
    expect([await left(), await counts()]).toEqual([['2a', '4ab'], [0, 2]]);
  });

  test.each([
    ['a', '2345', '1'], ['b"é', '345', '2'], ['c', '45', '3'], ['d', '45', '5'], ['new', '45', ''], [',', '45', ''],
  ])('ranges: a read for the resource %s skips no message that it is to get', async (resource, expected, last) => {
    await create(perform);
    for (const [index, by] of ['a', 'b"é', 'c', undefined, 'd'].entries())
      await append(`${index + 1}`, by === undefined ? by : aside(by, 1, { had: ['x', by] }));
    const all = await read(0);
    const textOf = (sequence?: number) => all.find((each) => each.sequence === sequence)?.xml ?? '';
    const page = await perform({ op: 'offline.read', account: juliet, maxBytes: 99, after: 0, resource });
    expect([page.messages.map(({ xml }) => xml).join(''), textOf(page.lastHad)]).toEqual([expected, last]);
    expect(textOf(page.start)).toBe(`${5 - expected.length}`);
  });

  test('aside: what is set aside makes room, and comes to who asks for it only', async () => {
    await create(perform);
    for (const xml of ['1', '2']) await append(xml);
    const [first] = await read();
    await remove(first?.sequence ?? 0, aside('script', 5));
    expect(await counts()).toEqual([1, 1]);
    expect([await append('3'), await append('4')]).toEqual(['stored', 'full']);
    expect((await read()).map(({ xml }) => xml)).toEqual(['2', '3']);
    expect((await read(0)).map(({ xml, aside: by }) => [xml, by])).toEqual([['1', { had: ['script'], at: 5 }], ['2', undefined], ['3', undefined]]);
    expect((await read(first?.sequence)).map(({ xml }) => xml)).toEqual(['2', '3']);
  });

  test('aside: a message may be set aside from the beginning, whatever waits', async () => {
    await create(perform);
    for (const xml of ['1', '2']) await append(xml);
    expect([await append('3', aside('script', 7)), await append('4')]).toEqual(['stored', 'full']);
    expect(await counts()).toEqual([2, 1]);
    expect((await read(0)).map(({ xml, aside: by }) => [xml, by?.at])).toEqual([['1', undefined], ['2', undefined], ['3', 7]]);
  });

  test('aside: a message keeps its time, and the names of all who have had it', async () => {
    await create(perform);
    await append('1', aside('script', 1));
    const [message] = await read(0);
    for (const [name, at] of [['telephone', 2], ['script', 3]] as const) await remove(message?.sequence ?? 0, aside(name, at));
    const [{ aside: by } = {}] = await read(0);
    expect([by?.at, by?.had.toSorted()]).toEqual([1, ['script', 'telephone']]);
    expect(await counts()).toEqual([0, 1]);
  });

  test('aside: the old go, then the oldest of too many; what waits stays', async () => {
    await create(perform);
    await append('waits');
    for (const at of [1, 2, 3, 4]) await append(`${at}`, aside('script', at));
    await append('5', aside('script', 5, { since: 2 }));
    expect((await read(0)).map(({ xml }) => xml)).toEqual(['waits', '2', '3', '4', '5']);
    await append('6', aside('script', 6, { limit: 2 }));
    expect((await read(0)).map(({ xml }) => xml)).toEqual(['waits', '5', '6']);
    await remove(Infinity, aside('script', 7, { limit: 1 }));
    expect((await read(0)).map(({ xml }) => xml)).toEqual(['6']);
    expect(await counts()).toEqual([0, 1]);
  });

  test('aside: it is forgotten with what waits, and goes with the account', async () => {
    await create(perform);
    await append('1', aside('script', 1));
    await append('2');
    const [, last] = await read(0);
    await remove(last?.sequence ?? 0);
    expect([await read(0), await counts()]).toEqual([[], [0, 0]]);
    expect([await append('3'), await append('4'), await append('5')]).toEqual(['stored', 'stored', 'full']);
    await append('6', aside('script', 1));
    await perform({ op: 'account.remove', account: juliet });
    await create(perform);
    expect([await read(0), await counts()]).toEqual([[], [0, 0]]);
  });
}

/** A room is one record, and a list knows of each room what it needs. */
export function roomContract(perform: Perform): void {
  const write = (room = verona, text = ''): Promise<null> => perform({ op: 'room.write', record: roomRecord(room, text), listing: listing(room, text) });

  test('rooms: a room is kept as it was written, and a second record replaces it (XEP-0045 §4.2)', async () => {
    expect(await perform({ op: 'room.read', room: verona })).toBeNull();
    await write(verona, 'Über Mantua');
    expect(await perform({ op: 'room.read', room: verona })).toStrictEqual(roomRecord(verona, 'Über Mantua'));
    await write();
    expect(await perform({ op: 'room.read', room: verona })).toStrictEqual(roomRecord(verona));
  });

  test('rooms: a list has the rooms of one domain, and no other', async () => {
    const other = jid('verona@halls.rooms.example');
    await write(verona, 'Verona');
    await write(other);
    expect(await perform({ op: 'room.list', domain: 'rooms.example' })).toStrictEqual([listing(verona, 'Verona')]);
    expect(await perform({ op: 'room.list', domain: 'example' })).toEqual([]);
    expect(await perform({ op: 'room.list', domain: 'halls.rooms.example' })).toStrictEqual([listing(other)]);
  });

  test('rooms: what is removed is gone, and its removal a second time does no harm', async () => {
    await write();
    for (let times = 0; times < 2; times++) expect(await perform({ op: 'room.remove', room: verona })).toBeNull();
    expect(await perform({ op: 'room.read', room: verona })).toBeNull();
    expect(await perform({ op: 'room.list', domain: 'rooms.example' })).toEqual([]);
  });

  test('rooms: they belong to no account, and outlive that of their creator', async () => {
    await create(perform);
    await write();
    await perform({ op: 'account.remove', account: juliet });
    expect(await perform({ op: 'room.read', room: verona })).toStrictEqual(roomRecord(verona));
  });
}

/** Privacy lists guard what is appended. */
export function privacyContract(perform: Perform): void {
  const append = (screened?: boolean) => perform({ op: 'offline.append', account: juliet, at: 1, xml: '<message/>', limit: 1, ...(screened !== undefined && { screened }) });

  test('privacy: lists are kept, replaced and forgotten', async () => {
    await create(perform);
    expect(await perform({ op: 'privacy.read', account: juliet })).toBeNull();
    for (const xml of ['<a/>', '<b/>', null]) {
      expect(await perform({ op: 'privacy.write', account: juliet, xml })).toBeNull();
      expect(await perform({ op: 'privacy.read', account: juliet })).toBe(xml);
      expect(await perform({ op: 'account.read', account: juliet })).toEqual({ exists: true, offline: 0, aside: 0, ...(xml !== null && { guarded: true }) });
    }
  });

  test('privacy: a guarded account keeps no message that was not screened', async () => {
    await create(perform);
    await perform({ op: 'privacy.write', account: juliet, xml: '<a/>' });
    expect([await append(), await append(false)]).toEqual(['guarded', 'guarded']);
    expect([await append(true), await append(true), await append()]).toEqual(['stored', 'full', 'guarded']);
    await perform({ op: 'privacy.write', account: juliet, xml: null });
    expect(await append()).toBe('full');
  });

  test('privacy: nothing is left of them for who takes the name of a removed account', async () => {
    await create(perform);
    await perform({ op: 'privacy.write', account: juliet, xml: '<a/>' });
    await perform({ op: 'account.remove', account: juliet });
    await expect(perform({ op: 'privacy.write', account: juliet, xml: '<b/>' })).rejects.toThrow();
    await create(perform);
    expect(await perform({ op: 'privacy.read', account: juliet })).toBeNull();
    expect(await append()).toBe('stored');
  });
}
