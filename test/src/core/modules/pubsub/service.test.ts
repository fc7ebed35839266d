/** Nodes at a domain of their own. XEP-0060. @module */
import { afterEach, beforeEach, expect, test } from 'vitest';
import { NS } from '../../../../../src/core/xml/namespaces.ts';
import type { InProcess } from '../../../../support/world/in-process.ts';
import type { Client } from '../../../../support/world/world.ts';
import { all, ask, eventsIn, itemsIn, meet, options, publishing, pubsub, reading } from './asking.ts';

const service = 'pubsub.localhost';
let world: InProcess;
let juliet: Client;
let romeo: Client;

beforeEach(async () => {
  ({ world, juliet, romeo } = await meet({ domain: service, limits: { nodes: 2 } }));
});
afterEach(() => world.dispose());

const subscribing = (jid: string): string => pubsub(`<subscribe node="news" jid="${jid}"/>`);

test('who has subscribed hears what others publish, and who has left hears nothing more (§6.1, §6.2, §7.1)', async () => {
  await ask(juliet, 'set', publishing('news', '1', 'one'), service);
  const { answer, others } = await ask(romeo, 'set', subscribing('romeo@localhost'), service);
  expect(answer.getChild('pubsub')?.getChild('subscription')?.attrs.subscription).toBe('subscribed');
  expect(eventsIn(others)).toEqual(['pubsub.localhost news 1:one']);
  await ask(juliet, 'set', publishing('news', '2', 'two'), service);
  expect(eventsIn(await all(romeo))).toEqual(['pubsub.localhost news 2:two']);
  await ask(romeo, 'set', pubsub('<unsubscribe node="news" jid="romeo@localhost"/>'), service);
  await ask(juliet, 'set', publishing('news', '3', 'three'), service);
  expect(eventsIn(await all(romeo))).toEqual([]);
  expect(itemsIn((await ask(romeo, 'get', reading('news'), service)).answer)).toEqual(['1:one', '2:two', '3:three']);
});

test('only its owner changes a node, and only publishers write (§4.1)', async () => {
  await ask(juliet, 'set', publishing('news', '1', 'one'), service);
  expect((await ask(romeo, 'set', publishing('news', '2', 'two'), service)).errors).toEqual(['forbidden']);
  expect(
    (await ask(romeo, 'set', `<pubsub xmlns="${NS.pubsubOwner}"><delete node="news"/></pubsub>`, service)).errors,
  ).toEqual(['forbidden']);
  await ask(
    juliet,
    'set',
    `<pubsub xmlns="${NS.pubsubOwner}"><affiliations node="news">`
      + '<affiliation jid="romeo@localhost" affiliation="publisher"/></affiliations></pubsub>',
    service,
  );
  expect((await ask(romeo, 'set', publishing('news', '2', 'two'), service)).errors).toEqual([]);
  expect(
    (
      await ask(
        juliet,
        'set',
        `<pubsub xmlns="${NS.pubsubOwner}"><affiliations node="news">`
          + '<affiliation jid="juliet@localhost" affiliation="none"/></affiliations></pubsub>',
        service,
      )
    ).errors,
  ).toEqual(['not-acceptable']);
});

test('nobody subscribes somebody else, or makes more nodes than he may (§6.1.3.1)', async () => {
  for (const node of ['a', 'b'])
    expect((await ask(juliet, 'set', pubsub(`<create node="${node}"/>`), service)).errors).toEqual([]);
  expect((await ask(juliet, 'set', pubsub('<create node="c"/>'), service)).errors).toEqual(['resource-constraint']);
  expect((await ask(romeo, 'set', pubsub('<create node="news"/>'), service)).errors).toEqual([]);
  expect((await ask(romeo, 'set', subscribing('juliet@localhost'), service)).errors).toEqual([
    'bad-request',
    'invalid-jid',
  ]);
});

test('a node that needs presence is refused: there is none here', async () => {
  const form = options({ access_model: 'presence' }, 'node_config');
  expect(
    (await ask(juliet, 'set', pubsub(`<create node="a"/><configure>${form}</configure>`), service)).errors,
  ).toEqual(['not-acceptable']);
});

test('discovery finds the service, its nodes and their items (§5)', async () => {
  await ask(juliet, 'set', publishing('news', '1', 'one'), service);
  const items = async (node = ''): Promise<(string | undefined)[]> =>
    (await ask(romeo, 'get', `<query xmlns="${NS.discoItems}"${node}/>`, service)).answer
      .getChild('query')
      ?.getChildren('item')
      .map(({ attrs }) => attrs.node ?? attrs.name) ?? [];
  expect(await items()).toEqual(['news']);
  expect(await items(' node="news"')).toEqual(['1']);
  expect(
    (await ask(romeo, 'get', `<query xmlns="${NS.discoItems}"/>`, 'localhost')).answer
      .getChild('query')
      ?.getChildren('item')
      .map(({ attrs }) => attrs.jid),
  ).toContain(service);
});
