/** What anonymous users may not do, and what ends with their session. Not here: crashes and several homes
 *  (properties/models/stored/guests.ts). Spec: XEP-0175 §3. @module */
import { describe, expect, test } from 'vitest';
import type { FederationConfig } from '../../../../src/core/config/config.ts';
import { NS } from '../../../../src/core/xml/namespaces.ts';
import { all } from '../../../support/world/all.ts';
import type { Client } from '../../../support/world/world.ts';
import {
  admin,
  affiliate,
  configure,
  enter,
  iq,
  outcomeOf,
  register,
  room,
  toRoom,
  Venue,
} from '../modules/rooms/venue.ts';

/** A session without an account. */
async function logIn({ world }: Venue, name: string, mechanism = 'ANONYMOUS') {
  const client: Client = world.client(world.open(), `${name}@localhost/web`);
  const header = `<stream:stream xmlns="jabber:client" xmlns:stream="${NS.streams}" to="localhost" version="1.0">`;
  const send = async (...elements: string[]) => {
    await all(client);
    for (const xml of elements) {
      client.send(xml);
      await world.settle();
    }
    return all(client);
  };
  const auth = `<auth xmlns="${NS.sasl}" mechanism="${mechanism}">${btoa(`\0${name}`)}</auth>`;
  const bind = `<iq id="b" type="set"><bind xmlns="${NS.bind}"><resource>web</resource></bind></iq>`;
  for (const xml of [header, auth, header, bind]) {
    client.send(xml);
    await client.next();
  }
  return { send, leave: () => (client.close(), world.settle()) };
}

const stored = ({ world }: Venue) => world.store.perform({ op: 'room.read', room: room as never });

describe('other servers', () => {
  const federation = { deny: [], tlsRequired: true, dialback: true, queueLimit: 9, linkLimit: 9 };
  async function outcome(stanza: string, keys: Partial<FederationConfig> = {}, mechanism?: string) {
    const venue = await Venue.open({}, { federation: { ...federation, ...keys } });
    const visitor = await logIn(venue, 'visitor', mechanism);
    await visitor.send(enter('visitor'));
    const answer = outcomeOf(await visitor.send(stanza));
    return [answer, venue.world.effects.some(({ type }) => type === 'connect')];
  }

  const message = '<message to="romeo@far.test"><body>Potions</body></message>';
  test.each([
    message,
    '<presence to="hall@far.test/visitor"/>',
    '<presence to="romeo@far.test" type="probe"/>',
    iq('get', `<ping xmlns="${NS.ping}"/>`, 'far.test'),
    toRoom('<invite to="romeo@far.test"><reason>Potions</reason></invite>'),
  ])('%s is refused, unless the key allows it', async (stanza) => {
    expect(await outcome(stanza)).toEqual(['not-allowed', false]);
    expect(await outcome(stanza, { allowAnonymous: true })).toEqual(['ok', true]);
  });

  test.each([false, true])(
    'a membership invites nobody there, unless the key allows it: %s',
    async (allowAnonymous) => {
      const venue = new Venue({ federation: { ...federation, allowAnonymous } });
      const visitor = await logIn(venue, 'visitor');
      await visitor.send(enter('visitor'), configure({ membersonly: 1, roomsecret: 'Potions' }));
      expect(outcomeOf(await visitor.send(admin('set', 'jid="romeo@far.test" affiliation="member"')))).toBe('ok');
      expect(venue.world.effects.some(({ type }) => type === 'connect')).toBe(allowAnonymous);
    },
  );

  test('an error carries no text there, but a request may be answered', async () => {
    expect(await outcome(message.replace('>', ' type="error">'))).toEqual(['ok', false]);
    expect(await outcome('<iq to="far.test" id="1" type="result"/>')).toEqual(['ok', true]);
  });

  test("a user whom only a program's authenticator knows is not anonymous", async () => {
    expect(await outcome(message, {}, 'PLAIN')).toEqual(['ok', true]);
  });
});

test.each([
  ['subscribe', 'not-allowed'],
  ['subscribed', 'not-allowed'],
  ['unsubscribe', 'ok'],
  ['unsubscribed', 'ok'],
])('her presence of type %s gives %s, and no roster is written', async (type, outcome) => {
  const venue = await Venue.open({});
  const visitor = await logIn(venue, 'visitor');
  const before = venue.world.effects.length;
  expect(outcomeOf(await visitor.send(`<presence to="juliet@localhost" type="${type}"/>`))).toBe(outcome);
  expect(JSON.stringify(venue.world.effects.slice(before))).not.toContain('roster.write');
});

test('a registered nick ends with the session', async () => {
  const venue = await Venue.open({ persistentroom: 1 });
  const visitor = await logIn(venue, 'visitor');
  await visitor.send(register('Romeo'));
  expect(outcomeOf(await venue.send('romeo', enter('Romeo')))).toBe('conflict');
  await visitor.leave();
  expect(outcomeOf(await venue.send('romeo', enter('Romeo')))).toBe('ok');
  expect((await stored(venue))?.affiliations.map(({ jid }) => jid)).toEqual(['juliet@localhost']);
});

test.each([
  ['alone', [], false, undefined],
  ['with an owner who is away', [affiliate('juliet', 'owner')], false, undefined],
  ['with an occupant', [], true, undefined],
  ['with an owner who is in it', [affiliate('ghost', 'owner'), affiliate('juliet', 'owner')], true, 'juliet@localhost'],
])('a room that she has created, %s', async (_, grants, isEntered, creator) => {
  const venue = new Venue();
  const visitor = await logIn(venue, 'visitor');
  await visitor.send(enter('visitor'), configure({ persistentroom: 1 }), ...grants);
  if (isEntered) await venue.send('juliet', enter('juliet'));
  expect((await stored(venue))?.creator).toBe('visitor@localhost');
  await visitor.leave();
  expect((await stored(venue))?.creator).toBe(creator);
  const isCreated = String(await venue.send('romeo', enter('romeo'))).includes('code="201"');
  expect(isCreated).toBe(!isEntered);
});

test('her nodes at the service end with the session', async () => {
  const venue = new Venue({ pubsub: { domain: 'pubsub.localhost' } });
  const create = iq('set', `<pubsub xmlns="${NS.pubsub}"><create node="news"/></pubsub>`, 'pubsub.localhost');
  const visitor = await logIn(venue, 'visitor');
  await visitor.send(create);
  expect(outcomeOf(await venue.send('juliet', create))).toBe('conflict');
  await visitor.leave();
  expect(outcomeOf(await venue.send('juliet', create))).toBe('ok');
});
