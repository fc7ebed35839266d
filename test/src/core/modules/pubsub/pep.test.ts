/** What users publish for their devices and contacts, as today's clients do it. XEP-0163, XEP-0060, XEP-0115.
 *  @module */
import { parse } from 'ltx';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { verificationOf } from '../../../../../src/core/modules/caps/hash.ts';
import { NS } from '../../../../../src/core/xml/namespaces.ts';
import type { InProcess } from '../../../../support/world/in-process.ts';
import type { Client } from '../../../../support/world/world.ts';
import { all, approve, ask, eventsIn, infoOf, itemsIn, meet, publishing, pubsub, reading, show } from './asking.ts';

let world: InProcess;
let juliet: Client;
let romeo: Client;

beforeEach(async () => {
  ({ world, juliet, romeo } = await meet());
});
afterEach(() => world.dispose());

const devices = 'eu.siacs.conversations.axolotl.devicelist';
const avatar = 'urn:xmpp:avatar:metadata';

test("a device list reaches the user's own devices, the one that publishes included, and contacts that ask for it; nobody else (XEP-0163 §4.3)", async () => {
  await approve({ world, juliet, romeo });
  const nurse = await world.connect('nurse', 'hall');
  await show(juliet, devices);
  await show(romeo, devices);
  await show(nurse, devices);
  await all(juliet);
  const { answer, others } = await ask(juliet, 'set', publishing(devices, 'current', '1'));
  expect(answer.attrs.type).toBe('result');
  expect(eventsIn(others)).toEqual([`juliet@localhost ${devices} current:1`]);
  const heard = await all(romeo);
  expect(eventsIn(heard)).toEqual([`juliet@localhost ${devices} current:1`]);
  expect(heard[0]?.attrs).toMatchObject({ type: 'headline', to: 'romeo@localhost/orchard' });
  expect(await all(nurse)).toEqual([]);
});

test('whoever comes online hears the newest item of each node that he asks for, of contacts who are away as well, and once (XEP-0163 §4.3.2)', async () => {
  await approve({ world, juliet, romeo });
  await ask(juliet, 'set', publishing(avatar, 'a', '1'));
  await ask(juliet, 'set', publishing(avatar, 'b', '2'));
  juliet.close();
  await world.settle();
  const heard = await show(romeo, avatar);
  expect(eventsIn(heard)).toEqual([`juliet@localhost ${avatar} b:2`]);
  expect(heard.find((stanza) => stanza.getChild('event'))?.getChild('delay', NS.delay)?.attrs.from).toBe(
    'juliet@localhost',
  );
  romeo.send('<presence><show>away</show></presence>');
  expect(eventsIn(await all(romeo))).toEqual([]);
  expect(eventsIn(await show(await world.connect('nurse', 'hall'), avatar))).toEqual([]);
});

test("a client that doesn't answer holds up nobody who announces the same (XEP-0115 §6)", async () => {
  const info = infoOf(devices);
  romeo.send(
    `<presence><c xmlns="${NS.caps}" hash="sha-1" node="http://test" `
      + `ver="${verificationOf(parse(info), 'sha-1')}"/></presence>`,
  );
  await show(juliet, devices);
  expect(eventsIn((await ask(juliet, 'set', publishing(devices, 'current', '1'))).others)).toEqual([
    `juliet@localhost ${devices} current:1`,
  ]);
});

test('an answer that has not the announced hash holds for its sender alone (XEP-0115 §5.4)', async () => {
  romeo.send(
    `<presence><c xmlns="${NS.caps}" hash="sha-1" node="http://test" `
      + `ver="${verificationOf(parse(infoOf(devices)), 'sha-1')}"/></presence>`,
  );
  const question = (await all(romeo)).find(({ name }) => name === 'iq');
  romeo.send(`<iq type="result" id="${question?.attrs.id}" to="${question?.attrs.from}">${infoOf('forged')}</iq>`);
  await show(juliet, devices);
  const echoes = async (client: Client, node: string): Promise<number> =>
    eventsIn((await ask(client, 'set', publishing(node, '1', '1'))).others).length;
  expect([await echoes(juliet, devices), await echoes(juliet, 'forged'), await echoes(romeo, 'forged')]).toEqual([
    1, 0, 1,
  ]);
});

test("how far each chat was read reaches the user's other devices, and no contact, whatever a client says (XEP-0490 §3)", async () => {
  const displayed = 'urn:xmpp:mds:displayed:0';
  await approve({ world, juliet, romeo });
  const chamber = await world.connect('juliet', 'chamber');
  for (const client of [chamber, romeo]) await show(client, displayed);
  for (const chat of ['romeo@localhost', 'nurse@localhost'])
    await ask(juliet, 'set', publishing(displayed, chat, '7', { access_model: 'presence' }));
  expect(eventsIn(await all(chamber))).toHaveLength(2);
  expect(itemsIn((await ask(chamber, 'get', reading(displayed))).answer)).toEqual([
    'romeo@localhost:7',
    'nurse@localhost:7',
  ]);
  const { errors, others } = await ask(romeo, 'get', reading(displayed), 'juliet@localhost');
  expect([errors, eventsIn(others)]).toEqual([['not-allowed', 'closed-node'], []]);
});

test('who has another device hears what this one has published before', async () => {
  await ask(juliet, 'set', publishing(devices, 'current', '1'));
  expect(eventsIn(await show(await world.connect('juliet', 'chamber'), devices))).toEqual([
    `juliet@localhost ${devices} current:1`,
  ]);
});

describe('the dance around options (XEP-0060 §7.1.5)', () => {
  const open = { persist_items: 'true', access_model: 'open' };

  test('a node is made with the conditions of its first item, and takes a second one under the same', async () => {
    expect((await ask(juliet, 'set', publishing(devices, 'current', '1', open))).errors).toEqual([]);
    expect(
      (await ask(juliet, 'set', publishing(devices, 'current', '2', { ...open, persist_items: '1' }))).errors,
    ).toEqual([]);
    expect(itemsIn((await ask(romeo, 'get', reading(devices), 'juliet@localhost')).answer)).toEqual(['current:2']);
  });

  test('another condition is a conflict; the client fetches the form, sends it back with its change, and publishes', async () => {
    await ask(juliet, 'set', publishing('n', 'current', '1'));
    const refused = await ask(juliet, 'set', publishing('n', 'current', '2', open));
    expect(refused.errors).toEqual(['conflict', 'precondition-not-met']);
    expect(refused.answer.getChild('error')?.attrs.type).toBe('cancel');
    const { answer } = await ask(juliet, 'get', `<pubsub xmlns="${NS.pubsubOwner}"><configure node="n"/></pubsub>`);
    const form = answer.getChild('pubsub')?.getChild('configure')?.getChild('x');
    const field = form?.getChildren('field').find(({ attrs }) => attrs.var === 'pubsub#access_model');
    expect(field?.getChildText('value')).toBe('presence');
    if (form === undefined || field === undefined) throw new Error('no form');
    form.attrs.type = 'submit';
    field.getChild('value')!.children = ['open'];
    expect(
      (await ask(juliet, 'set', `<pubsub xmlns="${NS.pubsubOwner}"><configure node="n">${form}</configure></pubsub>`))
        .errors,
    ).toEqual([]);
    expect((await ask(juliet, 'set', publishing('n', 'current', '2', open))).errors).toEqual([]);
  });

  test.each([
    ['max', '9999'],
    ['9999', 'max'],
    ['max', 'max'],
    ['1000', 'max'],
    ['5', '5'],
  ])('%s items are as many as %s', async (first, second) => {
    await ask(juliet, 'set', publishing('n', '1', '1', { max_items: first }));
    expect((await ask(juliet, 'set', publishing('n', '2', '2', { max_items: second }))).errors).toEqual([]);
  });

  test('a condition that nobody knows is refused', async () => {
    expect((await ask(juliet, 'set', publishing('n', '1', '1', { colour: 'red' }))).errors).toEqual(['not-acceptable']);
    expect((await ask(juliet, 'get', reading('n'))).errors).toEqual(['item-not-found']);
  });
});

describe('reading (XEP-0060 §6.5)', () => {
  beforeEach(async () => {
    for (const n of ['1', '2', '3', '4'])
      await ask(juliet, 'set', publishing('n', n, n, { max_items: 'max', access_model: 'whitelist' }));
  });

  test.each<readonly [string, string, string[]]>([
    ['all', reading('n'), ['1:1', '2:2', '3:3', '4:4']],
    ['the newest', reading('n', ' max_items="1"'), ['4:4']],
    ['the newest two', reading('n', ' max_items="2"'), ['3:3', '4:4']],
    ['one by its id', pubsub('<items node="n"><item id="2"/></items>'), ['2:2']],
    ['a page', pubsub(`<items node="n"/><set xmlns="${NS.resultSets}"><max>2</max></set>`), ['1:1', '2:2']],
    [
      'the next page',
      pubsub(`<items node="n"/><set xmlns="${NS.resultSets}"><max>2</max><after>2</after></set>`),
      ['3:3', '4:4'],
    ],
    ['the last page', pubsub(`<items node="n"/><set xmlns="${NS.resultSets}"><max>1</max><before/></set>`), ['4:4']],
  ])('%s', async (_what, payload, items) => {
    expect(itemsIn((await ask(juliet, 'get', payload)).answer)).toEqual(items);
  });

  test('an item that is published anew is the newest, and there is one of it', async () => {
    await ask(juliet, 'set', publishing('n', '2', 'again'));
    expect(itemsIn((await ask(juliet, 'get', reading('n'))).answer)).toEqual(['1:1', '3:3', '4:4', '2:again']);
  });

  test("a node without items has an empty list; one that isn't there is not found", async () => {
    await ask(juliet, 'set', pubsub('<create node="empty"/>'));
    const { answer } = await ask(juliet, 'get', reading('empty'));
    expect([answer.attrs.type, answer.getChild('pubsub')?.getChild('items')?.attrs.node]).toEqual(['result', 'empty']);
    expect((await ask(juliet, 'get', reading('none'))).errors).toEqual(['item-not-found']);
  });
});

test("a stranger hears the same of a closed node, of one that isn't there, and of an account that isn't (THEOREMS T5)", async () => {
  await ask(juliet, 'set', publishing('n', '1', '1'));
  for (const [node, owner] of [
    ['n', 'juliet'],
    ['none', 'juliet'],
    ['n', 'tybalt'],
  ] as const) {
    expect((await ask(romeo, 'get', reading(node), `${owner}@localhost`)).errors).toEqual([
      'not-authorized',
      'presence-subscription-required',
    ]);
  }
});

test('what is taken back is gone, and who wants to know hears of it (XEP-0060 §7.2, §8.4)', async () => {
  await show(juliet, 'n');
  for (const n of ['1', '2']) await ask(juliet, 'set', publishing('n', n, n, { max_items: 'max' }));
  expect(
    eventsIn((await ask(juliet, 'set', pubsub('<retract node="n" notify="true"><item id="1"/></retract>'))).others),
  ).toEqual(['juliet@localhost n retract 1:']);
  expect(itemsIn((await ask(juliet, 'get', reading('n'))).answer)).toEqual(['2:2']);
  expect((await ask(juliet, 'set', pubsub('<retract node="n"><item id="1"/></retract>'))).errors).toEqual([
    'item-not-found',
  ]);
  expect(
    eventsIn((await ask(juliet, 'set', `<pubsub xmlns="${NS.pubsubOwner}"><delete node="n"/></pubsub>`)).others),
  ).toEqual(['juliet@localhost n']);
  expect((await ask(juliet, 'get', reading('n'))).errors).toEqual(['item-not-found']);
});

test('who is blocked hears nothing more, and who is a contact no longer neither (XEP-0163 §4.3.3)', async () => {
  await approve({ world, juliet, romeo });
  await show(juliet);
  await show(romeo, 'n');
  await ask(juliet, 'set', '<block xmlns="urn:xmpp:blocking"><item jid="romeo@localhost"/></block>');
  await ask(juliet, 'set', publishing('n', '1', '1'));
  expect(eventsIn(await all(romeo))).toEqual([]);
  await ask(juliet, 'set', '<unblock xmlns="urn:xmpp:blocking"/>');
  expect(eventsIn(await all(romeo))).toEqual(['juliet@localhost n 1:1']);
  juliet.send('<presence to="romeo@localhost" type="unsubscribed"/>');
  await world.settle();
  await ask(juliet, 'set', publishing('n', '1', '2'));
  expect(eventsIn(await all(romeo))).toEqual([]);
});

test.each([
  ['no node', pubsub('<publish><item id="1"><x xmlns="y"/></item></publish>'), ['bad-request', 'nodeid-required']],
  ['no item', pubsub('<publish node="n"/>'), ['bad-request', 'item-required']],
  ['no payload', pubsub('<publish node="n"><item id="1"/></publish>'), ['bad-request', 'payload-required']],
  [
    'two payloads',
    pubsub('<publish node="n"><item id="1"><x xmlns="y"/><x xmlns="y"/></item></publish>'),
    ['bad-request', 'invalid-payload'],
  ],
  [
    'two items',
    pubsub('<publish node="n"><item id="1"><x xmlns="y"/></item><item id="2"><x xmlns="y"/></item></publish>'),
    ['bad-request', 'max-items-exceeded'],
  ],
  ['too much', publishing('n', '1', 'x'.repeat(140_000)), ['not-acceptable', 'payload-too-big']],
  [
    'a form of another type',
    publishing('n', '1', '1', { access_model: 'open' }).replace('#publish-options', '#node_config'),
    ['bad-request'],
  ],
  ['a word for a number', publishing('n', '1', '1', { max_items: 'many' }), ['not-acceptable']],
  ['a word for yes or no', publishing('n', '1', '1', { persist_items: 'perhaps' }), ['not-acceptable']],
  [
    'an access model that accounts have not',
    publishing('n', '1', '1', { access_model: 'authorize' }),
    ['not-acceptable'],
  ],
  ['something else', pubsub('<dance/>'), ['feature-not-implemented', 'unsupported']],
  ['nothing', pubsub(''), ['bad-request']],
])('%s is an error, and makes no node', async (_what, payload, errors) => {
  expect((await ask(juliet, 'set', payload)).errors).toEqual(errors);
  expect((await ask(juliet, 'get', reading('n'))).errors).toEqual(['item-not-found']);
});

test('clients find what they look for before they use it (XEP-0163 §6.1)', async () => {
  const { answer } = await ask(juliet, 'get', `<query xmlns="${NS.discoInfo}"/>`, 'juliet@localhost');
  const query = answer.getChild('query');
  expect(query?.getChildren('identity').map(({ attrs: { category, type } }) => `${category}/${type}`)).toEqual([
    'account/registered',
    'pubsub/pep',
  ]);
  const features = query?.getChildren('feature').map(({ attrs }) => attrs.var) ?? [];
  for (const name of [
    'publish',
    'subscribe',
    'create-nodes',
    'delete-items',
    'delete-nodes',
    'persistent-items',
    'retrieve-items',
    'auto-create',
    'filtered-notifications',
    'publish-options',
    'item-ids',
    'multi-items',
    'config-node-max',
  ]) {
    expect(features).toContain(`${NS.pubsub}#${name}`);
  }
  await ask(juliet, 'set', publishing('n', '1', '1'));
  expect(
    (await ask(juliet, 'get', `<query xmlns="${NS.discoItems}"/>`, 'juliet@localhost')).answer
      .getChild('query')
      ?.getChildren('item')
      .map(({ attrs }) => attrs.node),
  ).toEqual(['n']);
  expect(
    (await ask(romeo, 'get', `<query xmlns="${NS.discoItems}"/>`, 'juliet@localhost')).answer
      .getChild('query')
      ?.getChildren('item'),
  ).toEqual([]);
});

test('the domain lists the features by which Smack decides that PEP and OMEMO are available', async () => {
  const { answer } = await ask(juliet, 'get', `<query xmlns="${NS.discoInfo}"/>`, 'localhost');
  const wanted = ['', '#auto-create', '#auto-subscribe', '#filtered-notifications'].map((name) => NS.pubsub + name);
  expect(
    answer
      .getChild('query')
      ?.getChildElements()
      .map(({ attrs }) => attrs.var),
  ).toEqual(expect.arrayContaining(wanted));
});
