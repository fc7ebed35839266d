/** Nodes whose owners approve each subscription. XEP-0060 §4.5, §8.6. @module */
import type { Element } from 'ltx';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { NS } from '../../../../../src/core/xml/namespaces.ts';
import { InProcess } from '../../../../support/world/in-process.ts';
import type { Client } from '../../../../support/world/world.ts';
import { all, ask, eventsIn, meet, options, publishing, pubsub, reading } from './asking.ts';

const service = 'pubsub.localhost';
const subscribing = pubsub('<subscribe node="news" jid="romeo@localhost"/>');
const unapproved = ['not-authorized', 'not-subscribed'];
let world: InProcess;
let juliet: Client;
let romeo: Client;
let asked: Awaited<ReturnType<typeof ask>>;

beforeEach(async () => {
  ({ world, juliet, romeo } = await meet({ domain: service }));
  await ask(
    juliet,
    'set',
    publishing('news', '1', 'one', { access_model: 'authorize', publish_model: 'subscribers' }),
    service,
  );
  asked = await ask(romeo, 'set', subscribing, service);
});
afterEach(() => world.dispose());

const stateIn = (stanza: Element): string | undefined =>
  stanza.getChildElements()[0]?.getChild('subscription')?.attrs.subscription;
const managing = (content = ''): string =>
  `<pubsub xmlns="${NS.pubsubOwner}"><subscriptions node="news">${content}</subscriptions></pubsub>`;
const refusalOfReading = async (): Promise<string[]> => (await ask(romeo, 'get', reading('news'), service)).errors;

/** @returns the conditions of the errors that come back */
async function answer(client: Client, allow: string): Promise<string[]> {
  client.send(
    `<message to="${service}">`
      + `${options({ node: 'news', subscriber_jid: 'romeo@localhost', allow }, 'subscribe_authorization')}</message>`,
  );
  return (await all(client)).flatMap((stanza) => stanza.getChild('error')?.getChildElements()[0]?.name ?? []);
}

test('a subscription waits, and the owner is asked once (§6.1.4, §6.1.3.7)', async () => {
  expect([stateIn(asked.answer), asked.others]).toEqual(['pending', []]);
  expect((await ask(romeo, 'set', subscribing, service)).errors).toEqual(['not-authorized', 'pending-subscription']);
  const forms = (await all(juliet)).map((message) =>
    message
      .getChild('x')
      ?.getChildren('field')
      .map((field) => field.getChildText('value')),
  );
  expect(forms).toEqual([[`${NS.pubsub}#subscribe_authorization`, 'news', 'romeo@localhost', 'false']]);
});

test('who waits hears nothing, reads nothing and publishes nothing (THEOREMS T5)', async () => {
  await ask(juliet, 'set', publishing('news', '2', 'two'), service);
  expect(await all(romeo)).toEqual([]);
  expect(await refusalOfReading()).toEqual(unapproved);
  expect((await ask(romeo, 'set', publishing('news', '3', 'three'), service)).errors).toEqual(unapproved);
});

test.each([
  ['true', 'subscribed', [`${service} news 2:two`], []],
  ['false', 'none', [], unapproved],
])('an owner who answers %s makes it %s, and the subscriber is told (§8.6)', async (allow, state, events, refusal) => {
  expect(await answer(juliet, allow)).toEqual([]);
  expect((await all(romeo)).map(stateIn)).toEqual([state]);
  await ask(juliet, 'set', publishing('news', '2', 'two'), service);
  expect([eventsIn(await all(romeo)), await refusalOfReading()]).toEqual([events, refusal]);
});

test('nobody approves himself, and what is neither yes nor no decides nothing (§8.6)', async () => {
  expect([await answer(romeo, 'true'), await answer(juliet, 'perhaps')]).toEqual([['not-authorized'], ['bad-request']]);
  expect(await refusalOfReading()).toEqual(unapproved);
});

test('after a restart the owner finds who waits, approves him, and takes that back (§8.8)', async () => {
  world = new InProcess({ store: world.store, config: { pubsub: { domain: service } } });
  [juliet, romeo] = [await world.connect('juliet', 'balcony'), await world.connect('romeo', 'orchard')];
  expect(String((await ask(juliet, 'get', managing(), service)).answer)).toContain(
    'jid="romeo@localhost" subscription="pending"',
  );
  for (const [state, refusal] of [
    ['subscribed', []],
    ['none', unapproved],
  ] as const) {
    await ask(juliet, 'set', managing(`<subscription jid="romeo@localhost" subscription="${state}"/>`), service);
    expect(await refusalOfReading()).toEqual(refusal);
  }
});
