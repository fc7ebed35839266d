/** A room that hides addresses shows nobody the e-mail address in a user name. @module */
import { expect, test } from 'vitest';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { options, pubsub } from '../../src/core/modules/pubsub/asking.ts';
import { drain, joining, until } from '../../src/embedded/embedded.ts';
import { bySecret } from '../../src/server/logins/jwt/application.ts';
import { withBackend } from './backend.ts';

const from = 'romeo%40mail.example';

async function order({ emailNames = true, whois = 'moderators' } = {}) {
  const { server, call, send, online } = await withBackend({ jwt: { ...bySecret, emailNames } });
  const [buyer, seller] = [await online('juliet'), await online(from)];
  const to = String((await call('conversations.create', { id: 'order', members: ['juliet', from], whois }))['room']);
  const enter = (client: typeof buyer, nick: string) => {
    client.send(joining(to.split('@')[0] ?? '', nick));
    return until(client, '<subject');
  };
  await enter(buyer, 'buyer');
  async function nickOf(input: object = {}) {
    await send({ from, to, body: 'Shipped', ...input });
    return (await until(buyer, 'Shipped')).attrs.from?.slice(to.length + 1);
  }
  return { admin: server.admin, send, buyer, seller, to, enter, nickOf };
}

test('a message without a nick appears under a pseudonym, or under the nick that its sender has', async () => {
  const { send, seller, to, enter, nickOf } = await order();
  const pseudonym = await nickOf({ idempotencyKey: 'k' });
  expect(pseudonym).toMatch(/^user-[0-9a-f]{8}$/);
  expect(await nickOf()).toBe(pseudonym);
  await enter(seller, 'seller');
  expect(await nickOf()).toBe('seller');
  expect(await send({ from, to, body: 'Shipped', idempotencyKey: 'k' })).toMatchObject({ isDuplicate: true });
  expect([await nickOf({ nick: from }), await nickOf({ from: 'shop' })]).toEqual([from, 'shop']);
});

test.each([{ emailNames: false }, { whois: 'anyone' }])('with %o it appears under the name', async (settings) => {
  expect(await (await order(settings)).nickOf()).toBe(from);
});

test('edits and the archive keep the address hidden', async () => {
  const { admin, send, buyer, to } = await order();
  const { id } = await send({ from, to, body: 'Shipped' });
  await admin.messages.correct({ from, to, id, body: 'Lost' });
  await admin.messages.retract({ from, to, id });
  buyer.send(`<iq type="set" id="q" to="${to}"><query xmlns="${NS.archive}"/></iq>`);
  let read = '';
  while (!read.includes('<fin')) read += await buyer.element();
  expect(read).toMatch(/Lost.*<retract .*<retracted/);
  expect(read).not.toContain('romeo');
});

test('private messages, their errors, and answers for the account keep it hidden', async () => {
  const { buyer, seller, to, enter } = await order();
  await enter(seller, 'seller');
  const form = options({ access_model: 'open', itemreply: 'publisher' }, 'node_config');
  const item = '<publish node="n"><item id="i"><offer xmlns="shop"/></item></publish>';
  for (const request of [`<create node="n"/><configure>${form}</configure>`, item])
    seller.send(`<iq type="set" id="p">${pubsub(request)}</iq>`);
  seller.send(`<message to="${to}/buyer" type="chat"><body>Psst</body></message>`);
  await drain(seller);
  const read = [await until(buyer, 'Psst')];
  buyer.send(`<message to="${to}/seller" type="chat" id="m"><body>Who?</body></message>`);
  const quoted = (await until(seller, 'Who?')).children.join('');
  expect(quoted).toContain(from);
  const error = `<error type="cancel"><not-acceptable xmlns="${NS.stanzas}"/></error>`;
  seller.send(`<message to="${to}/buyer" type="error" id="m">${quoted}${error}</message>`);
  read.push(await until(buyer, 'not-acceptable'));
  const requests = ['<items node="n"/>', '<affiliations/>', '<subscriptions/>'].map((each) => pubsub(each));
  for (const request of [...requests, `<vCard xmlns="${NS.vcardTemp}"/>`]) {
    buyer.send(`<iq type="get" id="asked" to="${to}/seller">${request}</iq>`);
    read.push(await until(buyer, 'asked'));
  }
  expect(read.join('')).toContain('<offer');
  expect(read.join('')).not.toContain('romeo');
});
