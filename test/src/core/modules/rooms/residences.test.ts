/** Empty rooms leave memory, and clients notice nothing. Spec: XEP-0045 §4.2, §6.3, XEP-0059. @module */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { CoreConfig } from '../../../../../src/core/config/config.ts';
import { NS } from '../../../../../src/core/xml/namespaces.ts';
import * as to from './venue.ts';
import { affiliate, configure, enter, leave, outcomeOf, privateGroup, room, Venue } from './venue.ts';

const say = (text: string): string => to.groupchat(`<body>${text}</body>`, text);
const inRoom = (name: string, ...stanzas: string[]): string[] => stanzas.map((xml) => xml.replace('verona', name));
const founding = (name: string, options = {}): string[] =>
  inRoom(name, enter('juliet'), configure({ persistentroom: 1, ...options }), leave);

const loaded = ({ world }: Venue): string[] =>
  [...world.core.places()].flatMap(({ machine, of }) => (machine === 'room' ? of.split('@', 1) : []));

const requests = ({ world }: Venue): string[] =>
  world.effects.flatMap((effect) => (effect.type === 'store' ? effect.operation.op : []));

/** Lets the time of each empty room run out. */
async function expire({ world }: Venue): Promise<void> {
  world.now += 60_000;
  for (const timer of [...world.timers.keys()]) if (timer.startsWith('residence')) world.fire(timer);
  await world.settle();
}

/** @returns a function that mends the store */
function breakStore({ world: { store } }: Venue, op: string): () => void {
  const perform = store.perform.bind(store);
  store.perform = (request) => (request.op === op ? Promise.reject(new Error('broken')) : perform(request));
  return () => void (store.perform = perform);
}

const users = ['juliet', 'romeo'];
const deeds = [
  say('one'),
  say('two'),
  to.groupchat('<subject>Balconies</subject>'),
  to.groupchat('<body>secret</body><no-store xmlns="urn:xmpp:hints"/>'),
  to.retract('one'),
  to.toRoom('<invite to="romeo@localhost"/>'),
  to.toRoom('<decline to="juliet@localhost"/>'),
  to.register('Montague'),
  affiliate('romeo', 'member'),
  affiliate('romeo', 'outcast'),
  configure(privateGroup),
  configure({ persistentroom: 0 }),
  configure({ enablearchiving: 0 }),
  to.owner('set', '<destroy/>'),
  to.readArchive,
  to.iq('get', `<query xmlns="${NS.discoItems}"/>`, 'rooms.localhost'),
];

test('clients read the same whether empty rooms leave memory, or stay', async () => {
  const turn = fc.tuple(fc.constantFrom(...users), fc.boolean(), fc.array(fc.constantFrom(...deeds), { maxLength: 2 }));
  let unloaded = 0;
  const play = async (
    config: Partial<CoreConfig>,
    turns: [string, boolean, string[]][],
    unloads: boolean,
  ): Promise<string> => {
    const venue = new Venue(config);
    const heard = await venue.send('juliet', ...founding('verona'));
    for (const [user, enters, stanzas] of [...turns, ['juliet', true, []] as const]) {
      const before = loaded(venue).length;
      if (unloads) await expire(venue);
      else venue.world.now += 60_000;
      unloaded += before - loaded(venue).length;
      heard.push(...(await venue.send(user, ...(enters ? [enter(user), ...stanzas, leave] : stanzas))));
      for (const each of users) heard.push(...(await venue.heard(each)));
    }
    // An id of the room's own is its time and a hash of a count, which begins anew.
    return heard.join('\n').replaceAll(/id="([0-9a-f]{8})[0-9a-f]{24}"/g, 'id="$1"');
  };
  const same = fc.property(fc.boolean(), fc.array(turn, { minLength: 6 }), async (hasArchive, turns) => {
    const archive = { rooms: hasArchive };
    expect(await play({ archive }, turns, true)).toBe(await play({ archive }, turns, false));
  });
  await fc.assert(same, { seed: 1, numRuns: Number(process.env['WAYSTATE_RUNS'] ?? 25) });
  expect(unloaded).toBeGreaterThan(50);
});

test('an empty room that is used again and again is loaded once', async () => {
  const venue = await Venue.open({ persistentroom: 1 });
  await venue.send('juliet', leave);
  await expire(venue);
  expect(loaded(venue)).toEqual([]);
  venue.world.effects.length = 0;
  await venue.send('juliet', to.readInfo, to.readInfo, enter('juliet'), leave, to.readInfo);
  expect(requests(venue).filter((op) => op.startsWith('room.'))).toEqual(['room.find']);
});

test('a room stays while its write is slow or has failed, and writes again', async () => {
  const venue = await Venue.open({ persistentroom: 1 });
  const mend = breakStore(venue, 'room.write');
  venue.world.isStoreHeld = true;
  await venue.send('juliet', to.groupchat('<subject>Balconies</subject>'), leave);
  await expire(venue);
  await venue.world.releaseStore();
  await expire(venue);
  mend();
  await expire(venue);
  expect(loaded(venue)).toEqual(['verona']);
  await expire(venue);
  expect(loaded(venue)).toEqual([]);
  expect((await venue.send('romeo', enter('romeo'))).join('')).toContain('Balconies');
});

test('a room that the store has failed to remove neither comes back nor is listed', async () => {
  const venue = await Venue.open({ persistentroom: 1 });
  breakStore(venue, 'room.remove');
  await venue.send('juliet', configure({ persistentroom: 0 }), leave);
  await expire(venue);
  const heard = await venue.send('romeo', deeds.at(-1) ?? '', to.readInfo);
  expect([heard[0]?.getChild('query')?.children, outcomeOf(heard)]).toEqual([[], 'item-not-found']);
});

test('of too many empty rooms the oldest leave at once', async () => {
  const venue = new Venue({ sizes: { idleRooms: 2 } });
  for (const name of 'abcd') {
    venue.world.now += 1;
    await venue.send('juliet', ...founding(name));
  }
  expect(loaded(venue)).toEqual(['c', 'd']);
});

test('the limits count the rooms that have left memory, and joins that come together', async () => {
  const venue = new Venue({ rooms: { domain: 'rooms.localhost', limits: { rooms: 3 } } });
  await venue.send('juliet', ...founding('a'));
  await expire(venue);
  const names = ['romeo', 'nurse', 'paris'];
  const clients = [];
  for (const name of names) clients.push(await venue.client(name));
  clients.forEach((client, index) => client.send(inRoom(`r${index}`, enter('founder')).join('')));
  const outcomes = [];
  for (const name of names) outcomes.push(outcomeOf(await venue.heard(name)));
  expect(outcomes).toEqual(['ok', 'ok', 'resource-constraint']);
});

test('pages list stored and temporary rooms in one order, and load none', async () => {
  const venue = new Venue();
  await venue.send('juliet', ...founding('a'), ...founding('b', { publicroom: 0 }), ...founding('d'), ...founding('e'));
  await venue.send('juliet', ...inRoom('c', enter('juliet'), configure({})));
  await expire(venue);
  const pages = [];
  for (const after of ['', 'c@rooms.localhost']) {
    const set = `<set xmlns="${NS.resultSets}"><max>2</max><after>${after}</after></set>`;
    const request = to.iq('get', `<query xmlns="${NS.discoItems}">${set}</query>`, 'rooms.localhost');
    const query = (await venue.send('romeo', request))[0]?.getChild('query');
    const names = query?.getChildren('item').map(({ attrs }) => attrs['name']);
    const result = query?.getChild('set');
    pages.push([names?.join(''), result?.getChild('first')?.attrs['index'], result?.getChildText('count')]);
  }
  expect(pages).toEqual([
    ['ac', '0', '4'],
    ['de', '2', '4'],
  ]);
  expect([loaded(venue), requests(venue).includes('room.list')]).toEqual([['c'], false]);
});

test('the removal of an account loads only the rooms that know it', async () => {
  const venue = new Venue({ sizes: { removalBatch: 1 } });
  await venue.send('juliet', ...founding('a'), ...founding('b'), ...founding('verona'));
  await venue.send('juliet', ...inRoom('a', affiliate('romeo', 'admin')), affiliate('romeo', 'member'));
  await expire(venue);
  (await venue.client('romeo')).send(`<iq id="x" type="set"><query xmlns="${NS.register}"><remove/></query></iq>`);
  await venue.world.settle();
  for (const pause = 'removal romeo@localhost'; venue.world.timers.has(pause); await venue.world.settle())
    venue.world.fire(pause);
  expect([loaded(venue), requests(venue).includes('room.list')]).toEqual([['a', 'verona'], false]);
  expect(JSON.stringify(await venue.world.store.perform({ op: 'room.read', room: room as never }))).not.toMatch(
    'romeo',
  );
});
