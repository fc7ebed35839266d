/** What client libraries expect of nodes and bookmarks, on sockets. @module */
import { expect, test } from 'vitest';
import { NS } from '../../../../../src/core/xml/namespaces.ts';
import { verdict } from '../../../server/logins/served.ts';
import { fieldIn, serve } from '../../../server/pages/visiting.ts';
import { pubsub } from './asking.ts';

test.each([
  ['private storage', (list: string) => `<query xmlns="${NS.private}">${list}</query>`],
  ['its node', (list: string) => pubsub(`<publish node="${NS.bookmarkStorage}"><item>${list}</item></publish>`)],
])('of a room that the list in %s names twice, the later entry is kept', async (_, requestWith) => {
  const juliet = await (await serve()).logIn('juliet');
  const older = '<conference jid="feast@rooms.localhost" name="Old"/>';
  const newer = '<conference jid="Feast@rooms.localhost" name="New"/>';
  for (const content of [older, older + newer])
    await juliet.must('set', requestWith(`<storage xmlns="${NS.bookmarkStorage}">${content}</storage>`));
  const items = (await juliet.must('get', pubsub(`<items node="${NS.bookmarks}"/>`)))!.getChild('items')!;
  expect(items.getChildren('item').map((item) => item.getChild('conference')?.attrs['name'])).toEqual(['New']);
});

test('the domain announces the access models of personal nodes', async () => {
  const juliet = await (await serve()).logIn('juliet');
  const info = String(await juliet.must('get', `<query xmlns="${NS.discoInfo}"/>`, 'localhost'));
  for (const model of ['open', 'presence', 'roster', 'whitelist']) expect(info).toContain(`pubsub#access-${model}"`);
});

test.each(['juliet@localhost', 'pubsub.localhost'])('a node at %s has the type leaf, and no other', async (to) => {
  const juliet = await (await serve({ pubsub: { domain: 'pubsub.localhost' } })).logIn('juliet');
  const create = async (type: string) => {
    const field = `<field var="pubsub#node_type"><value>${type}</value></field>`;
    const formType = `<field var="FORM_TYPE"><value>${NS.pubsubNodeConfig}</value></field>`;
    const form = `<x xmlns="jabber:x:data" type="submit">${formType}${field}</x>`;
    return verdict(await juliet.ask('set', pubsub(`<create node="n"/><configure>${form}</configure>`), to));
  };
  expect([await create('collection'), await create('leaf')]).toEqual(['not-acceptable', 'result']);
  for (const request of ['<default/>', '<configure node="n"/>']) {
    const answer = await juliet.must('get', `<pubsub xmlns="${NS.pubsub}#owner">${request}</pubsub>`, to);
    expect(fieldIn(answer!.getChildElements()[0]!, 'pubsub#node_type')).toBe('leaf');
  }
});
