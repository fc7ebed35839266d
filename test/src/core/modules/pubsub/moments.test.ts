/** Who may read a node at the moment at which it matters, and hears what is new at that moment. The theorems say the
 *  same of random histories (properties/publishing.property.ts). THEOREMS T5, XEP-0163 §4.3. @module */
import { afterEach, beforeEach, expect, test } from 'vitest';
import { NS } from '../../../../../src/core/xml/namespaces.ts';
import type { InProcess } from '../../../../support/world/in-process.ts';
import type { Client } from '../../../../support/world/world.ts';
import { all, approve, ask, eventsIn, itemsIn, meet, publishing, pubsub, reading, show } from './asking.ts';

let world: InProcess;
let juliet: Client;
let romeo: Client;

beforeEach(async () => {
  ({ world, juliet, romeo } = await meet());
});
afterEach(() => world.dispose());

const newest = ['juliet@localhost n 1:1'];

test('who is approved while he is there hears the newest item, and once (XEP-0163 §4.3.4)', async () => {
  await show(romeo, 'n');
  await ask(juliet, 'set', publishing('n', '1', '1'));
  expect(eventsIn(await all(romeo))).toEqual([]);
  await approve({ world, juliet, romeo });
  expect(eventsIn(await all(romeo))).toEqual(newest);
  romeo.send('<presence to="juliet@localhost" type="subscribe"/>');
  expect(eventsIn(await all(romeo))).toEqual([]);
});

test('who lifts a block of his own hears it, too (XEP-0191 §3.4)', async () => {
  await approve({ world, juliet, romeo });
  await show(romeo, 'n');
  await ask(romeo, 'set', `<block xmlns="${NS.blocking}"><item jid="juliet@localhost"/></block>`);
  await ask(juliet, 'set', publishing('n', '1', '1'));
  expect(eventsIn(await all(romeo))).toEqual([]);
  expect(eventsIn((await ask(romeo, 'set', `<unblock xmlns="${NS.blocking}"/>`)).others)).toEqual(newest);
});

test('who has missed the end of his subscription behind a block hears nothing, not even of an open node', async () => {
  await approve({ world, juliet, romeo });
  await ask(romeo, 'set', `<block xmlns="${NS.blocking}"><item jid="juliet@localhost"/></block>`);
  juliet.send('<presence to="romeo@localhost" type="unsubscribed"/>');
  await ask(juliet, 'set', publishing('n', '1', '1', { access_model: 'open' }));
  await ask(romeo, 'set', `<unblock xmlns="${NS.blocking}"/>`);
  expect(eventsIn(await show(romeo, 'n'))).toEqual([]);
});

test('who lifts a block and is not subscribed hears nothing by himself, not even of an open node', async () => {
  romeo.send('<presence to="juliet@localhost" type="subscribe"/>');
  await show(romeo, 'n');
  await ask(juliet, 'set', publishing('n', '1', '1', { access_model: 'open' }));
  await ask(romeo, 'set', `<block xmlns="${NS.blocking}"><item jid="juliet@localhost"/></block>`);
  expect(eventsIn((await ask(romeo, 'set', `<unblock xmlns="${NS.blocking}"/>`)).others)).toEqual([]);
});

test.each([
  [
    'is no contact any more',
    '<presence to="romeo@localhost" type="unsubscribed"/>',
    ['not-authorized', 'presence-subscription-required'],
  ],
  [
    'is blocked',
    `<iq type="set" id="b"><block xmlns="${NS.blocking}"><item jid="romeo@localhost"/></block></iq>`,
    ['service-unavailable'],
  ],
])("who %s once the store has the answer doesn't get it", async (_what, deed, errors) => {
  await approve({ world, juliet, romeo });
  await ask(juliet, 'set', publishing('n', '1', '1'));
  await all(romeo);
  world.isStoreHeld = true;
  romeo.send(`<iq id="r" type="get" to="juliet@localhost">${reading('n')}</iq>`);
  juliet.send(deed);
  await world.settle();
  await world.releaseStore();
  const answer = (await all(romeo)).find(({ attrs }) => attrs.id === 'r');
  expect(
    answer
      ?.getChild('error')
      ?.getChildElements()
      .map(({ name }) => name),
  ).toEqual(errors);
});

test('who comes while an item is being published hears it once', async () => {
  await approve({ world, juliet, romeo });
  await show(juliet, 'n');
  await show(romeo);
  await ask(juliet, 'set', publishing('n', '0', '0'));
  world.isStoreHeld = true;
  juliet.send(`<iq id="p" type="set">${publishing('n', '1', '1')}</iq>`);
  await show(romeo, 'n');
  await world.releaseStore();
  expect(eventsIn(await all(romeo))).toEqual(newest);
});

test.each([
  ['nurse', newest],
  ['romeo', []],
])('the blocks of an owner who is away hold: he blocks %s', async (blocked, heard) => {
  await approve({ world, juliet, romeo });
  await ask(juliet, 'set', publishing('n', '1', '1'));
  await ask(juliet, 'set', `<block xmlns="${NS.blocking}"><item jid="${blocked}@localhost"/></block>`);
  juliet.close();
  await world.settle();
  expect(eventsIn(await show(romeo, 'n'))).toEqual(heard);
});

test("members of a group hear each other's newest items as contacts do, also of who is away", async () => {
  await ask(juliet, 'set', publishing('n', '1', '1'));
  juliet.close();
  await show(romeo, 'n');
  world.feed({ type: 'groups.changed', groups: { Verona: ['juliet@localhost', 'romeo@localhost'] } });
  expect(eventsIn(await all(romeo))).toEqual(newest);
  expect(eventsIn(await show(await world.connect('romeo', 'garden'), 'n'))).toEqual(newest);
});

test("who doesn't see the owner can't tell by the end of a subscription whether there is a node (XEP-0060 §6.2.3)", async () => {
  await ask(juliet, 'set', publishing('n', '1', '1'));
  const errorsFor = async (node: string): Promise<string[]> =>
    (await ask(romeo, 'set', pubsub(`<unsubscribe node="${node}" jid="romeo@localhost"/>`), 'juliet@localhost')).errors;
  expect(await errorsFor('n')).toEqual(['not-authorized', 'presence-subscription-required']);
  expect(await errorsFor('none')).toEqual(await errorsFor('n'));
});

test('who has subscribed, and asks for the node as well, hears each item once, whatever his priority is (XEP-0163 §4.3)', async () => {
  await ask(juliet, 'set', publishing('n', '1', '1'));
  await show(juliet, 'n');
  await ask(juliet, 'set', pubsub('<subscribe node="n" jid="juliet@localhost"/>'), 'juliet@localhost');
  for (const priority of [0, -1]) {
    juliet.send(`<presence><priority>${priority}</priority></presence>`);
    await all(juliet);
    expect(eventsIn((await ask(juliet, 'set', publishing('n', '1', '1'))).others)).toEqual(newest);
  }
  expect(itemsIn((await ask(juliet, 'get', reading('n'))).answer)).toEqual(['1:1']);
});

test('what a client publishes in one go is written in one go, and told in its order', async () => {
  await ask(juliet, 'set', publishing('n', '0', '0'));
  await show(juliet, 'n');
  world.isStoreHeld = true;
  world.effects.length = 0;
  for (const id of ['1', '2', '3']) juliet.send(`<iq id="${id}" type="set">${publishing('n', id, id)}</iq>`);
  juliet.send(`<iq id="r" type="get">${reading('n')}</iq>`);
  expect(world.effects.map((effect) => effect.type === 'store' && effect.operation.op)).toEqual([
    'item.write',
    'item.write',
    'item.write',
  ]);
  await world.releaseStore();
  const heard = await all(juliet);
  expect(eventsIn(heard)).toEqual(['1', '2', '3'].map((id) => `juliet@localhost n ${id}:${id}`));
  expect(heard.filter(({ name }) => name === 'iq').map(({ attrs: { id, type } }) => `${id} ${type}`)).toEqual([
    '1 result',
    '2 result',
    '3 result',
    'r result',
  ]);
});
