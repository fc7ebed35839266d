/** Nodes with many authors: blogs, comments and stories. XEP-0060 §4.1, §7, §12.16, §16.4.4. @module */
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { NS } from '../../../../../src/core/xml/namespaces.ts';
import type { InProcess } from '../../../../support/world/in-process.ts';
import type { Client } from '../../../../support/world/world.ts';
import { all, approve, ask, eventsIn, itemsIn, meet, options, publishing, pubsub, reading, show } from './asking.ts';

let world: InProcess;
let juliet: Client;
let romeo: Client;
let nurse: Client;
beforeEach(async () => {
  ({ world, juliet, romeo } = await meet({ domain: 'pubsub.localhost' }));
  nurse = await world.connect('nurse', 'kitchen');
});
afterEach(() => world.dispose());

const owning = (content: string) => `<pubsub xmlns="${NS.pubsubOwner}">${content}</pubsub>`;
const retracting = (...ids: string[]) =>
  pubsub(`<retract node="n">${ids.map((id) => `<item id="${id}"/>`).join('')}</retract>`);
const configuring = (fields: Record<string, string>) =>
  owning(`<configure node="n">${options(fields, 'node_config')}</configure>`);
const affiliating = (as: string) =>
  owning(`<affiliations node="n"><affiliation jid="romeo@localhost" affiliation="${as}"/></affiliations>`);
const subscribing = (jid: string, verb = 'subscribe') => pubsub(`<${verb} node="n" jid="${jid}"/>`);

describe.each(['pubsub.localhost', 'juliet@localhost'])('at %s', (to) => {
  const set = async (client: Client, payload: string) => (await ask(client, 'set', payload, to)).errors.join(' ');
  const items = async () => itemsIn((await ask(juliet, 'get', reading('n'), to)).answer);
  async function create(fields = {}) {
    const form = options({ access_model: 'open', publish_model: 'open', max_items: 'max', ...fields }, 'node_config');
    expect(await set(juliet, pubsub(`<create node="n"/><configure>${form}</configure>`))).toBe('');
  }

  test.each([
    ['owner', 'publish, replace own, replace other, retract own, retract other, purge'],
    ['publisher', 'publish, replace own, replace other, retract own, retract other'],
    ['publish-only', 'publish, replace own, retract own'],
    ['member', 'publish, replace own, retract own'],
    ['none', 'publish, replace own, retract own'],
    ['outcast', ''],
  ])('where everybody may publish, %s may: %s (§4.1)', async (affiliation, allowed) => {
    await create();
    await set(romeo, publishing('n', 'his', 'first'));
    await set(nurse, publishing('n', 'hers', 'first'));
    await set(nurse, publishing('n', 'hers too', 'first'));
    await set(juliet, affiliating(affiliation));
    const done = [];
    for (const [what, payload] of [
      ['publish', publishing('n', 'new', 'first')],
      ['replace own', publishing('n', 'his', 'second')],
      ['replace other', publishing('n', 'hers', 'second')],
      ['retract own', retracting('his')],
      ['retract other', retracting('new', 'hers too')],
      ['purge', owning('<purge node="n"/>')],
    ] as const) {
      const before = await items();
      const error = await set(romeo, payload);
      expect([what, error]).toEqual([what, String(await items()) === String(before) ? 'forbidden' : '']);
      if (error === '') done.push(what);
    }
    expect(done.join(', ')).toBe(allowed);
  });

  test('an author can retract after the node is closed for publishing', async () => {
    await create();
    await set(romeo, publishing('n', 'his', 'first'));
    await set(juliet, configuring({ publish_model: 'publishers' }));
    expect(await set(romeo, publishing('n', 'his', 'second'))).toBe('forbidden');
    expect([await set(romeo, retracting('his')), await items()]).toEqual(['', []]);
  });

  test('a full node loses its oldest item only to its author, or to somebody whom an owner has appointed', async () => {
    await create({ max_items: '2' });
    await set(nurse, publishing('n', '1', 'a'));
    await set(romeo, publishing('n', '2', 'b'));
    expect(await set(romeo, publishing('n', '3', 'c'))).toBe('conflict node-full');
    expect([await set(romeo, publishing('n', '2', 'B')), await set(nurse, publishing('n', '4', 'd'))]).toEqual([
      '',
      '',
    ]);
    expect(await items()).toEqual(['2:B', '4:d']);
    await set(juliet, affiliating('publish-only'));
    for (const id of ['5', '6']) await set(romeo, publishing('n', id, 'e'));
    expect(await items()).toEqual(['5:e', '6:e']);
  });

  test.each([
    ['another author', () => [nurse, romeo], 'nurse'],
    ['the owner, who comes first', () => [juliet, romeo], 'juliet'],
    ['the owner, who comes second', () => [romeo, juliet], 'juliet'],
  ])('an id that is taken while the store is slow stays with %s', async (_who, clients, winner) => {
    await create();
    world.isStoreHeld = true;
    for (const client of clients()) {
      client.send(`<iq id="r" type="set" to="${to}">${publishing('n', 'x', client.jid.split('@')[0] ?? '')}</iq>`);
    }
    await world.settle();
    await world.releaseStore();
    expect(await items()).toEqual([`x:${winner}`]);
  });

  test('a subscriber who may no longer read may no longer publish', async () => {
    await create({ publish_model: 'subscribers' });
    await set(romeo, subscribing('romeo@localhost'));
    expect(await set(romeo, publishing('n', '1', 'a'))).toBe('');
    await set(juliet, configuring({ access_model: 'whitelist' }));
    await set(romeo, publishing('n', '2', 'b'));
    expect(await items()).toEqual(['1:a']);
  });

  test.each([
    ['publisher', 'romeo@localhost'],
    ['owner', undefined],
    ['none', undefined],
  ])('with itemreply %s an item names %s, whatever its author claims (§12.16)', async (itemreply, publisher) => {
    await create({ itemreply });
    await set(nurse, subscribing(nurse.jid));
    await set(romeo, publishing('n', '1', 'a').replace('<item ', '<item publisher="juliet@localhost" '));
    const { answer, others } = await ask(nurse, 'get', reading('n'), to);
    const { others: last } = await ask(nurse, 'set', subscribing(nurse.jid), to);
    const named = [...others, ...last, answer].map((stanza) => /<item [^>]*>/.exec(String(stanza))?.[0]);
    expect(named).toEqual(Array(3).fill(`<item id="1"${publisher === undefined ? '' : ` publisher="${publisher}"`}>`));
  });

  test.each([
    ['1', ['romeo@localhost subscribed', 'romeo@localhost none']],
    ['0', []],
  ])('with notify_sub %s the owner hears of subscribers: %j', async (notify, heard) => {
    await create({ notify_sub: notify });
    await show(juliet);
    for (const verb of ['subscribe', 'subscribe', 'unsubscribe'])
      await set(romeo, subscribing('romeo@localhost', verb));
    const events = (await all(juliet)).map(
      (message) => message.getChild('event')?.getChild('subscription')?.attrs ?? {},
    );
    expect(events.map(({ jid, subscription }) => `${jid} ${subscription}`)).toEqual(heard);
  });

  test('an item outlasts a clock that is ahead for a moment', async () => {
    await create({ item_expire: '86400' });
    await set(nurse, publishing('n', '1', 'a'));
    world.feed({ type: 'clock.checked', limit: world.now });
    world.now += 86_400_000;
    expect(await items()).toEqual([]);
    world.now -= 86_400_000;
    expect(await items()).toEqual(['1:a']);
  });

  test('an expired item is shown nowhere, leaves the store, and frees its id and its place', async () => {
    await create({ item_expire: '60', max_items: '2' });
    await set(nurse, publishing('n', '1', 'a'));
    world.now += 59_999;
    await set(nurse, publishing('n', '2', 'b'));
    expect(await items()).toEqual(['1:a', '2:b']);
    world.now += 1;
    const listed = await ask(juliet, 'get', `<query xmlns="${NS.discoItems}" node="n"/>`, to);
    expect(
      listed.answer
        .getChild('query')
        ?.getChildElements()
        .map(({ attrs }) => attrs.name),
    ).toEqual(['2']);
    expect([await set(romeo, publishing('n', '1', 'c')), await items()]).toEqual(['', ['2:b', '1:c']]);
    world.now += 60_000;
    expect((await ask(romeo, 'set', subscribing(romeo.jid), to)).others).toEqual([]);
    await set(juliet, configuring({ item_expire: 'max' }));
    expect(await items()).toEqual([]);
  });

  test('items expire on time behind one that was published while the clock was ahead', async () => {
    await create({ item_expire: '60' });
    world.now += 1e9;
    await set(juliet, publishing('n', 'ahead', 'a'));
    world.now -= 1e9;
    await set(juliet, publishing('n', 'right', 'b'));
    world.now += 60_000;
    expect(await items()).toEqual(['ahead:a']);
  });

  test('the last item comes with its time (§6.1.7)', async () => {
    await create();
    const stamp = world.now;
    await set(juliet, publishing('n', '1', 'a'));
    world.now += 5_000;
    const { others } = await ask(romeo, 'set', subscribing(romeo.jid), to);
    expect(others.map((message) => Date.parse(message.getChild('delay', NS.delay)?.attrs.stamp ?? ''))).toEqual([
      stamp,
    ]);
  });

  test('a user finds and ends the subscription of another own resource, and of nobody else (§5.6, §6.2.3.3)', async () => {
    await create();
    await set(romeo, subscribing(romeo.jid));
    const phone = await world.connect('romeo', 'phone');
    expect(String((await ask(phone, 'get', pubsub('<subscriptions/>'), to)).answer)).toContain(`jid="${romeo.jid}"`);
    expect(await set(nurse, subscribing(romeo.jid, 'unsubscribe'))).toBe('forbidden');
    expect(await set(phone, subscribing(romeo.jid, 'unsubscribe'))).toBe('');
    await set(juliet, publishing('n', '1', 'a'));
    expect(await all(romeo)).toEqual([]);
  });

  const [nothing, empty, full] = ['', '<item/>', '<item><a xmlns="urn:example"/></item>'];
  test.each([
    ['1', '1', ['item-required', 'payload-required', '']],
    ['1', '0', ['item-required', '', '']],
    ['0', '1', ['item-required', 'payload-required', '']],
    ['0', '0', ['', 'item-forbidden', 'item-forbidden']],
  ])('persist_items %s, deliver_payloads %s: no item, an empty and a full one get %j (§7.1.3.6)', async (...row) => {
    await create({ persist_items: row[0], deliver_payloads: row[1] });
    const errors = [];
    for (const item of [nothing, empty, full])
      errors.push(await set(juliet, pubsub(`<publish node="n">${item}</publish>`)));
    expect(errors).toEqual(row[2].map((error) => error && `bad-request ${error}`));
  });
});

test('a story reaches a contact who comes online, with its author, until it expires', async () => {
  await approve({ world, juliet, romeo });
  const story = { item_expire: '86400', itemreply: 'publisher', notify_sub: 'true', purge_offline: 'false' };
  expect((await ask(juliet, 'set', publishing('stories', '1', 'a', story))).errors).toEqual([]);
  const heard = await show(romeo, 'stories');
  expect(eventsIn(heard)).toEqual(['juliet@localhost stories 1:a']);
  expect(heard.join('')).toContain('publisher="juliet@localhost"');
  world.now += 86_400_000;
  expect(eventsIn(await show(await world.connect('romeo', 'phone'), 'stories'))).toEqual([]);
});

test.each<Record<string, string>>([
  { item_expire: '0' },
  { item_expire: 'soon' },
  { purge_offline: 'true' },
  { itemreply: 'all' },
])('an option that can not be honoured is refused: %j', async (fields) => {
  expect((await ask(juliet, 'set', publishing('n', '1', 'a', fields))).errors).toEqual(['not-acceptable']);
});

test("only the owner learns the names of the owner's roster groups", async () => {
  await approve({ world, juliet, romeo });
  const item = '<item jid="romeo@localhost"><group>Lovers</group></item>';
  await ask(juliet, 'set', `<query xmlns="jabber:iq:roster">${item}</query>`);
  const fields = { access_model: 'roster', roster_groups_allowed: 'Lovers', publish_model: 'open', notify_config: '1' };
  await ask(juliet, 'set', publishing('n', '1', 'a', fields));
  await show(romeo, 'n');
  await ask(juliet, 'set', configuring({ title: 'Diary' }));
  const told = (await all(romeo)).join('');
  expect([told.includes('Diary'), told.includes('Lovers')]).toEqual([true, false]);
  const guess = async (group: string) =>
    String(
      (await ask(romeo, 'set', publishing('n', '2', 'b', { roster_groups_allowed: group }), 'juliet@localhost')).answer,
    );
  expect(await guess('Lovers')).toBe(await guess('Foes'));
  const { answer } = await ask(juliet, 'get', owning('<configure node="n"/>'));
  expect(String(answer)).toContain('<option label="Lovers"><value>Lovers</value></option>');
});
