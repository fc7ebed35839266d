/** The subscriptions to rooms in ejabberd's dump. Not here: a dump that ejabberd has written
 *  (test/system/peers/subscriptions.long.test.ts). @module */
import { expect, test } from 'vitest';
import { publishedMessageIn } from '../../../properties/random/world/copies.ts';
import { groupchat, outcomeOf, Venue } from '../core/modules/rooms/venue.ts';
import { dumpOf, imported } from './fixtures.ts';

const user = (name: string, host = 'localhost'): string => `<<"${name}">>,<<"${host}">>,<<>>`;
const nodes = ['messages', 'presence'].map((node) => `<<"urn:xmpp:mucsub:nodes:${node}">>`).join();
const subscriber = (name: string, nick = name, host?: string): string =>
  `{{jid,${user(name, host)},${user(name, host)}},<<"${nick}">>,[${nodes}]}`;
const dump = (options: string, ...subscribers: string[]) =>
  dumpOf(
    { muc_room: 'name_host,opts' },
    ...['juliet', 'romeo', 'nurse'].map((name) => `{passwd,{<<"${name}">>,<<"localhost">>},<<"secret">>}`),
    `{muc_room,{<<"verona">>,<<"rooms.localhost">>},[${options},{subscribers,[${subscribers.join()}]}]}`,
  );

test.for([true, false])('subscribers speak and read in a room without an archive, persistent: %s', async (is) => {
  const venue = new Venue();
  for (const name of ['juliet', 'romeo']) await venue.client(name);
  const files = dump(`{persistent,${is}},{mam,false}`, subscriber('juliet', 'Jules'), subscriber('romeo'));
  const { counts } = await imported(files, venue.world.store as never);
  expect(counts).toEqual({ account: 1, room: 1, 'room subscription': 2 });
  expect(outcomeOf(await venue.send('juliet', groupchat('<body>Hello</body>')))).toBe('ok');
  expect((await venue.heard('romeo')).map((each) => publishedMessageIn(each)?.attrs.from)).toEqual([
    'verona@rooms.localhost/Jules',
  ]);
});

test('a subscription that the room would refuse is reported, and the others are imported', async () => {
  const taken = [subscriber('juliet'), subscriber('paris', 'Paris', 'mantua.test')];
  const refused = [
    subscriber('romeo'),
    subscriber('nurse', 'JULIET'),
    subscriber('nurse', ''),
    subscriber('gone'),
    '7',
  ];
  const { counts, skipped } = await imported(
    dump(`{affiliations,[{{${user('romeo')}},outcast}]}`, ...taken, ...refused),
  );
  expect(counts).toMatchObject({ 'room affiliation': 1, 'room subscription': 2 });
  expect(skipped.filter((line) => line.startsWith('1 room subscription'))).toHaveLength(refused.length);
});

test('where the old server has no accounts, as with LDAP, each subscriber gets one', async () => {
  const subscribers = [subscriber('anna'), subscriber('paris', 'Paris', 'mantua.test')].join();
  const room = `{muc_room,{<<"verona">>,<<"rooms.localhost">>},[{subscribers,[${subscribers}]}]}`;
  const { counts, store } = await imported(dumpOf({ muc_room: 'name_host,opts' }, room));
  expect(counts).toEqual({ account: 1, room: 1, 'room subscription': 2 });
  expect(await store.perform({ op: 'account.list', domain: 'localhost' })).toEqual(['anna@localhost']);
});

test('the report says that temporary rooms stay behind, if the old server allows subscriptions', async () => {
  expect((await imported(dump('{allow_subscription,true}'))).warnings.join()).toMatch(/lacks temporary rooms/);
  expect((await imported(dump('{allow_subscription,false}'))).warnings.join()).not.toMatch(/temporary/);
});
