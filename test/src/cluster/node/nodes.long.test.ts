/** What people see when a node dies, stops or is cut off. @module */
import { describe, expect, test } from 'vitest';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { defaultFederation } from '../../../../src/core/config/config.ts';
import { shardOf } from '../../../../src/core/store/shards.ts';
import { NS } from '../../../../src/core/xml/namespaces.ts';
import { all } from '../../../support/world/all.ts';
import { Clustered } from '../../../support/world/clustered.ts';
import { Component } from '../../../support/world/component.ts';
import { heard } from '../../../support/world/heard.ts';
import type { Client } from '../../../support/world/world.ts';

/** A name whose home is this one of four shards, and so the node of that number. */
const nameAt = (shard: number, domain = 'localhost'): string =>
  [...'abcdefghijklmnopqrstuvwxyz'].find((name) => shardOf(`${name}@${domain}`, 4) === shard) ?? '';
const [sender, recipient, room] = [nameAt(0), nameAt(1), `${nameAt(2, 'rooms.localhost')}@rooms.localhost`];
const sm = 'xmlns="urn:xmpp:sm:3"';
const chat = (id: string, body = 'Hello'): string =>
  `<message type="chat" id="${id}" to="${recipient}@localhost"><body>${body}</body></message>`;

const goodbyes = async (client: Client): Promise<unknown[]> =>
  (await all(client)).filter(({ attrs }) => attrs.type === 'unavailable').map(({ attrs }) => attrs.from);

/** Two people with homes apart, whose sockets are at a node that is neither's. */
async function twoPeople(): Promise<{ world: Clustered; a: Client; b: Client; previd: string }> {
  const world = new Clustered({ nodes: 4, shards: 4, config: { archive: {} } });
  world.edge = 'n3';
  for (const name of [sender, recipient]) await world.account(name);
  const [a, b] = [await world.connect(sender, 'a'), await world.connect(recipient, 'b')];
  for (const client of [a, b]) client.send(`<enable ${sm} resume="true"/><presence/>`);
  const [[enabled]] = [await all(a), await all(b)];
  return { world, a, b, previd: enabled?.attrs.id ?? '' };
}

/** A client whose session is gone asks for it, and begins another. */
async function comeBack(world: Clustered, name: string): Promise<Client> {
  const client = await world.logIn(name);
  client.send(
    `<resume ${sm} previd="gone" h="0"/><iq type="set" id="b">`
      + '<bind xmlns="urn:ietf:params:xml:ns:xmpp-bind"/></iq><presence/>',
  );
  return client;
}

const archived = async ({ store }: Clustered, name: string): Promise<number> =>
  (
    (await store.perform({
      op: 'archive.read',
      owner: `${name}@localhost`,
      isLast: false,
      limit: 100,
      maxLength: 1e6,
    } as never)) as { messages: readonly unknown[] }
  ).messages.length;

describe('messages (THEOREMS T11, XEP-0198 §4)', () => {
  test('what was written to a dead node is kept for a client that acknowledges nothing', async () => {
    const { world, a, b } = await twoPeople();
    b.close();
    world.edge = 'n2';
    (await world.connect(recipient, 'plain')).send('<presence/>');
    await world.settle();
    world.isLost = (_, to) => to === 'n2';
    a.send(chat('short') + chat('long', 'x'.repeat(100_000)));
    await world.settle();
    await world.kill('n2');
    world.edge = 'n3';
    expect(
      (await all(await comeBack(world, recipient)))
        .filter(({ name }) => name === 'message')
        .map(({ attrs }) => attrs.id),
    ).toEqual(['short', 'long']);
  });

  test('none is acknowledged before the home of its recipient has it', async () => {
    const { world, a, b } = await twoPeople();
    world.isLost = (_, to) => to === 'n1';
    a.send(`${chat('1')}<r ${sm}/>`);
    expect(await all(a)).toEqual([]);
    world.isLost = () => false;
    await world.fireAll('links', 4);
    expect([(await all(a)).map(({ attrs }) => attrs.h), await heard(b)]).toEqual([['2'], ['1']]);
  });

  test.each([
    { what: 'never got', isLost: (_: string, to: string) => to === 'n1' },
    { what: 'archived and could not answer for', isLost: (from: string) => from === 'n1' },
    { what: 'answered for and could not deliver', isLost: (from: string, to: string) => from === 'n1' && to === 'n3' },
  ])('what a dead home $what is heard once, and archived once', async ({ isLost }) => {
    const { world, a, b } = await twoPeople();
    world.isLost = isLost;
    a.send(chat('1') + chat('2'));
    expect(await heard(b)).toEqual([]);
    await world.kill('n1');
    a.send(chat('3'));
    expect(await heard(await comeBack(world, recipient))).toEqual(['1', '2', '3']);
    expect(await archived(world, recipient)).toBe(3);
  });

  test('what a client has acknowledged a while ago does not come again', async () => {
    const { world, a, b } = await twoPeople();
    a.send(chat('1'));
    await all(b);
    b.send(`<a ${sm} h="2"/>`);
    await all(b);
    await world.fireAll(`saveDelay ${recipient}@localhost`, 1);
    world.now += 1_500;
    a.send(chat('2'));
    await world.settle();
    await world.kill('n1');
    expect(await heard(await comeBack(world, recipient))).toEqual(['2']);
  });

  test('what a client sends again after its home has died arrives once; other words under an old id are new', async () => {
    const { world, a, b } = await twoPeople();
    a.send(chat('1'));
    await world.settle();
    world.isLost = (from) => from === 'n0';
    a.send(chat('2'));
    await world.settle();
    await world.kill('n0');
    (await comeBack(world, sender)).send(chat('1') + chat('2') + chat('1', 'Again'));
    expect(await heard(b)).toEqual(['1', '2', '1']);
    expect([await archived(world, sender), await archived(world, recipient)]).toEqual([3, 3]);
  });
});

describe('goodbyes (THEOREMS T11, RFC 6121 §4.5.2)', () => {
  test.each([
    { who: 'a subscriber', asks: true, says: `<presence type="subscribed" to="${recipient}@localhost"/>`, told: 1 },
    { who: 'who has had directed presence', says: `<presence to="${recipient}@localhost"/>`, told: 1 },
    {
      who: 'who is both',
      asks: true,
      says: `<presence type="subscribed" to="${recipient}@localhost"/><presence to="${recipient}@localhost"/>`,
      told: 1,
    },
    {
      who: 'who has been told already',
      says: `<presence to="${recipient}@localhost"/><presence type="unavailable"/>`,
      told: 0,
    },
    { who: 'a stranger', says: '', told: 0 },
  ])('$who hears $told for a session whose home dies', async ({ asks, says, told }) => {
    const { world, a, b } = await twoPeople();
    if (asks === true) b.send(`<presence type="subscribe" to="${sender}@localhost"/>`);
    await world.settle();
    a.send(says);
    await all(b);
    await world.kill('n0');
    expect(await goodbyes(b)).toEqual(Array.from({ length: told }, () => a.jid));
    expect(world.notes.perform({ op: 'note.list', shard: 0 })).toEqual([]);
  });

  test.each([
    { dead: 'n0', whose: 'another occupant', nick: 'a' },
    { dead: 'n2', whose: 'the room', nick: 'b' },
  ])('an occupant is told when the home of $whose dies (XEP-0045 §7.14)', async ({ dead, nick }) => {
    const { world, a, b } = await twoPeople();
    const enter = (as: string): string =>
      `<presence to="${room}/${as}"><x xmlns="http://jabber.org/protocol/muc"/></presence>`;
    a.send(
      `${enter('a')}<iq type="set" id="c" to="${room}"><query xmlns="http://jabber.org/protocol/muc#owner">`
        + '<x xmlns="jabber:x:data" type="submit"/></query></iq>',
    );
    await world.settle();
    b.send(enter('b'));
    await all(b);
    await world.kill(dead);
    expect(await goodbyes(b)).toEqual([`${room}/${nick}`]);
  });
});

describe('the node with the socket', () => {
  test.each(['dies', 'stops'])('%s: the session is resumed at another (XEP-0198 §5)', async (how) => {
    const { world, a, previd } = await twoPeople();
    if (how === 'dies') await world.kill('n3');
    else world.tell('n3', { type: 'server.stopping' });
    expect(await all(a)).toEqual([]);
    world.edge = 'n2';
    const again = await world.logIn(sender);
    again.send(`<resume ${sm} previd="${previd}" h="1"/>`);
    expect(await again.next()).toMatchObject({ name: 'resumed', attrs: { h: '1' } });
  });

  test('ends a log-in that is on its way home when the password changes (RFC 6120 §4.9.3.16)', async () => {
    const { world } = await twoPeople();
    world.isLost = (from) => from === 'n3';
    await expect(world.logIn(sender)).rejects.toThrow('nothing more');
    world.tell('n1', { type: 'password.changed', account: `${sender}@localhost` as BareJid });
    world.isLost = () => false;
    await world.fireAll('links', 4);
    expect(world.effects).toContainEqual({ type: 'disconnect', stream: 's3' });
    expect(world.effects.filter((effect) => effect.type === 'trust' && effect.stream === 's3')).toEqual([]);
  });

  test('ends a log-in that succeeds while it stops, which would otherwise wait for its home', async () => {
    const { world } = await twoPeople();
    world.isLost = (from) => from === 'n3';
    const client = world.client(world.open(), `${sender}@localhost`);
    client.send(`<stream:stream xmlns="jabber:client" xmlns:stream="${NS.streams}" to="localhost" version="1.0">`);
    await client.next();
    client.send(`<auth xmlns="${NS.sasl}" mechanism="PLAIN">${btoa(`\0${sender}\0secret`)}</auth>`);
    world.tell('n3', { type: 'server.stopping' });
    await world.settle();
    expect(world.effects).toContainEqual({ type: 'disconnect', stream: 's3' });
  });

  test('carries a component to the first shard (XEP-0114 §3)', async () => {
    const world = new Clustered({
      nodes: 4,
      shards: 4,
      config: { components: [{ domain: 'bot.localhost', secret: 'secret' }] },
    });
    world.edge = 'n3';
    await world.account(recipient);
    const [bot, b] = [new Component(world, 'bot.localhost', 'secret'), await world.connect(recipient, 'b')];
    b.send('<message id="there" to="bot.localhost"/>');
    bot.say(`<message id="back" from="bot.localhost" to="${b.jid}"/>`);
    expect([await heard(b), bot.heard.map(({ attrs }) => attrs.id)]).toEqual([['back'], ['there']]);
  });

  test('a component is not held up by a home that says nothing', async () => {
    const world = new Clustered({
      nodes: 4,
      shards: 4,
      config: { components: [{ domain: 'bot.localhost', secret: 'secret' }] },
    });
    world.edge = 'n3';
    await world.account(recipient);
    const [bot, b] = [new Component(world, 'bot.localhost', 'secret'), await world.connect(recipient, 'b')];
    world.isLost = (_, to) => to === 'n2';
    bot.say(
      `<presence from="bot.localhost" to="${nameAt(2)}@localhost"/>`
        + `<message id="next" from="bot.localhost" to="${b.jid}"/>`,
    );
    expect(await heard(b)).toEqual(['next']);
  });

  test('hangs up on a server that sends anything behind its request for TLS (RFC 6120 §5.4.3.3)', () => {
    const world = new Clustered({ config: { federation: defaultFederation } });
    world.edge = 'n1';
    world.isLost = () => true;
    const stream = world.join(
      { write: () => {}, startTls: () => {}, disconnect: () => {} },
      { secure: false, startTls: true, tlsRequired: true, mechanisms: [], channelBindings: [] },
      'server',
    );
    world.hear(
      stream,
      '<stream:stream xmlns="jabber:server" xmlns:stream="http://etherx.jabber.org/streams" '
        + 'to="localhost" version="1.0"><starttls xmlns="urn:ietf:params:xml:ns:xmpp-tls"/>',
    );
    expect(world.effects).not.toContainEqual({ type: 'disconnect', stream });
    world.hear(stream, '<bidi xmlns="urn:xmpp:bidi"/>');
    expect(world.effects).toContainEqual({ type: 'disconnect', stream });
  });
});

test('the shard of an address never changes, since stored notes are filed by it', () => {
  expect(
    ['juliet@capulet.lit', 'romeo@montague.lit', 'jürgen@münchen.example'].map((bare) => shardOf(bare, 256)),
  ).toEqual([107, 232, 156]);
});
