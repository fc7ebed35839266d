/** How the package's stores count rooms, list a part of them, and find those of a user. @module */
import { createHash } from 'node:crypto';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { draw } from '../../../properties/support/fast-check.ts';
import type { RoomListing, RoomRecord, Store } from '../../../src/core/store/store.ts';
import { hasText, mostCountedBefore } from '../../../src/core/store/room-operations.ts';
import { create, jid, juliet, listing, romeo, roomRecord, verona } from './fixtures.ts';

type Perform = Store['perform'];
export type KeptRoom = Readonly<{ record: RoomRecord; listing: RoomListing }>;

const domain = 'rooms.example';
const users = [juliet, romeo, jid('d\\27artagnan\\u0000@capulet.example')];
const creators = [...users, jid('capulet.example')];
/** In the order of their code points, which is not that of their UTF-16 code units. */
const addresses = ['a', 'a-b', 'b', '\ufa0e', '\u{20000}'].map((name) => jid(`${name}@${domain}`));
const byBytes = (one: string, other: string): number => Buffer.compare(Buffer.from(one), Buffer.from(other));

const anyRoom = fc
  .record({
    room: fc.constantFrom(...addresses, jid('a@halls.rooms.example')),
    creator: fc.constantFrom(...creators),
    // PostgreSQL refuses the last two in JSON.
    name: fc.constantFrom('', `"jid":"${romeo}"`, '\\', '\0', '\\\ud800'),
    isPublic: fc.boolean(),
    at: fc.constantFrom(undefined, undefined, 0, 5, 1.8e12),
    by: fc.constantFrom(undefined, undefined, ...users),
    affiliations: fc.array(
      fc.record({ jid: fc.constantFrom(...creators), affiliation: fc.constantFrom('owner', 'member', 'outcast') }),
      { maxLength: 3 },
    ),
  })
  .map(({ room, creator, name, isPublic, at, by, affiliations }): KeptRoom => {
    const subject = by && { subject: { texts: [{ subject: name }], nick: name, by, at: 1 } };
    return {
      record: { room, creator, options: {}, affiliations, ...subject },
      listing: { room, creator, name, isPublic, ...(at !== undefined && { destroyed: { at } }) },
    };
  });

/** Compares the answers of a store about the rooms of `rooms.example` with what follows from all its rooms. */
export async function expectIndexed(perform: Perform, all: readonly KeptRoom[]): Promise<void> {
  const kept = all
    .filter(({ record }) => record.room.endsWith(`@${domain}`))
    .sort((one, other) => byBytes(one.record.room, other.record.room));
  const listings = kept.map((each) => each.listing);
  const rooms = listings.filter(({ destroyed }) => !destroyed);
  const tombstones = listings.filter(({ destroyed }) => destroyed).sort((a, b) => a.destroyed!.at - b.destroyed!.at);
  const cases: [request: object, reply: unknown][] = [];
  for (const [isDestroyed, counted] of [[false, rooms] as const, [true, tombstones] as const]) {
    const created = creators.map((creator) => counted.filter((each) => each.creator === creator).length);
    created.push(counted.filter(({ creator }) => creator.endsWith('capulet.example')).length);
    const request = { op: 'room.count', creators: [...creators, '@capulet.example'], isDestroyed };
    cases.push([request, { rooms: counted.length, created }]);
  }
  for (const [after, limit] of [['', Infinity] as const, ['', 0] as const, [addresses[1]!, 2] as const]) {
    for (const onlyPublic of [false, true]) {
      const shown = rooms.filter(({ isPublic }) => isPublic || !onlyPublic);
      const rest = shown.filter(({ room }) => byBytes(room, after) > 0);
      const page = { listings: rest.slice(0, limit), total: shown.length, before: shown.length - rest.length };
      cases.push([{ op: 'room.page', after, limit, onlyPublic }, page]);
    }
    cases.push([{ op: 'room.tombstones', limit }, tombstones.slice(0, limit)]);
    for (const user of users) {
      const knowing = kept.flatMap(({ record: { room, creator, subject, affiliations } }) =>
        [creator, subject?.by, ...affiliations.map((each) => each.jid)].includes(user) ? room : [],
      );
      const behind = knowing.filter((room) => byBytes(room, after) > 0);
      const theirs = tombstones.filter(({ creator }) => creator === user);
      cases.push([{ op: 'room.knowing', user, after, limit }, behind.slice(0, limit)]);
      cases.push([{ op: 'room.tombstones', creator: user, limit }, theirs.slice(0, limit)]);
    }
  }
  for (const room of addresses)
    cases.push([{ op: 'room.find', room }, kept.find(({ record }) => record.room === room) ?? null]);
  const answered = cases.map(async ([request]) => [request, await perform({ domain, ...request } as never)]);
  expect(await Promise.all(answered)).toEqual(cases);
}

export function roomIndexContract(perform: Perform): void {
  test('rooms: counts, pages, tombstones and the rooms of a user follow every write and removal', async () => {
    const kept = new Map<string, KeptRoom>();
    for (const [step, each] of draw(anyRoom, { seed: 81, numRuns: 60 }).entries()) {
      const { room } = each.record;
      if (step % 5 === 4) kept.delete(room);
      else kept.set(room, each);
      // Nothing waits for the write, since later requests must be carried out behind it.
      const written = kept.has(room) ? perform({ op: 'room.write', ...each }) : perform({ op: 'room.remove', room });
      await Promise.all([written, expectIndexed(perform, [...kept.values()])]);
    }
  });

  test('rooms: a page counts only so many rooms before it', async () => {
    const rooms = Array.from({ length: mostCountedBefore + 2 }, (_, n) => jid(`${10_000 + n}@${domain}`));
    const write = (room = verona) => perform({ op: 'room.write', record: roomRecord(room), listing: listing(room) });
    await Promise.all(rooms.map((room) => write(room)));
    const pages = rooms.slice(-3).map((after) => perform({ op: 'room.page', domain, after, limit: 1 }));
    expect(await Promise.all(pages)).toEqual([
      { listings: [listing(rooms.at(-2)!)], total: rooms.length, before: mostCountedBefore },
      { listings: [listing(rooms.at(-1)!)], total: rooms.length, before: null },
      { listings: [], total: rooms.length, before: null },
    ]);
  });

  test('rooms: a search leaves out no room that has the text, and ends with the last room of its page', async () => {
    const names = [
      'Orchard',
      'ÜBER',
      '\u212aelvin',
      'İzmir',
      '50%_"\\[*',
      '\0\ud800',
      'plain',
      '',
      'tomb',
      'last',
      'more',
    ];
    const all = names.map((name, n) => ({ ...listing(jid(`${10 + n}@${domain}`)), name }));
    for (const each of all) {
      const destroyed = each.name === 'tomb' && { destroyed: { at: 1 } };
      await perform({ op: 'room.write', record: roomRecord(each.room), listing: { ...each, ...destroyed } });
    }
    const page = all.slice(0, -1).filter(({ name }) => name !== 'tomb');
    const found = async (search: string, after = '') =>
      (await perform({ op: 'room.page', domain, after, limit: page.length, search })).listings;
    for (const search of ['orch', 'über', 'kelvin', 'i', '%_"\\[*', '\0', '\ud800', '17@rooms', 'tomb', 'more']) {
      const listings = await found(search);
      expect(listings, search).toEqual(page.filter(({ room }) => listings.some((each) => each.room === room)));
      expect(listings, search).toEqual(expect.arrayContaining(page.filter((each) => hasText(each, search))));
      expect(listings.at(-1), search).toEqual(page.at(-1));
    }
    expect((await found('x'.repeat(60_000))).at(-1)).toEqual(page.at(-1));
    expect((await found('orch')).map(({ name }) => name)).not.toContain('plain');
    expect(await found('orch', all.at(-2)?.room)).toEqual(all.slice(-1));
    expect(await found('orch', all.at(-1)?.room)).toEqual([]);
    const hidden = { ...page[0]!, isPublic: false };
    await perform({ op: 'room.write', record: roomRecord(hidden.room), listing: hidden });
    const shown = await perform({ op: 'room.page', domain, after: '', limit: 3, search: 'orch', onlyPublic: true });
    expect(shown.listings).not.toContainEqual(hidden);
    expect(await found('orch')).toContainEqual(hidden);
  });

  test('accounts and rooms: those with a character beyond ASCII are listed for Nodeprep', async () => {
    const [account, room] = [jid('straße@capulet.example'), jid(`straße@${domain}`)];
    await create(perform, account);
    await perform({ op: 'room.write', record: roomRecord(room), listing: listing(room) });
    expect(await perform({ op: 'account.list', domain: 'capulet.example', beyondAscii: true })).toEqual([account]);
    expect(await perform({ op: 'room.list', domain, beyondAscii: true })).toEqual([listing(room)]);
    expect(await perform({ op: 'room.list', domain: 'example', beyondAscii: true })).toEqual([]);
  });

  test('rooms: the longest addresses are indexed', async () => {
    // PostgreSQL would compress a repeated letter.
    const part = (seed: string): string =>
      createHash('shake128', { outputLength: 1023 }).update(seed).digest('base64url').slice(0, 1023);
    const [room, user] = [jid(`${part('a')}@${domain}`), jid(`${part('b')}@${part('c')}`)];
    const tombstone = { ...listing(room), creator: user, destroyed: { at: 1 } };
    await perform({ op: 'room.write', record: { ...roomRecord(room), creator: user }, listing: tombstone });
    expect(await perform({ op: 'room.knowing', domain, user, after: '', limit: 9 })).toEqual([room]);
    expect(await perform({ op: 'room.tombstones', domain, creator: user, limit: 9 })).toEqual([tombstone]);
  });
}
