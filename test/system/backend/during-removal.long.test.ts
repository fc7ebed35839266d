/** What is granted to an account during its removal doesn't pass to the next account of the name. Not here: several
 *  homes (../../src/cluster/node/removal-fence.test.ts). @module */
import { expect, test } from 'vitest';
import { wrapStore } from '../../../src/core/store/wrap.ts';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { memoryStore } from '../../../src/stores/memory/memory.ts';
import { pubsub } from '../../src/core/modules/pubsub/asking.ts';
import { drain, joining, until } from '../../src/embedded/embedded.ts';
import { withBackend } from './backend.ts';
import { formXml } from '../../../properties/models/stanzas.ts';

const [account, room, service] = ['romeo@localhost', 'hall@rooms.localhost', 'pubsub.localhost'];

async function started() {
  const inner = memoryStore();
  const hooks = new Map<string, () => Promise<unknown>>();
  const store = wrapStore(inner, (request, perform) => {
    const hook = hooks.get(request.op);
    hooks.delete(request.op);
    if (hook === undefined) return perform(request);
    return request.op.endsWith('.read') ? perform(request).finally(hook) : hook().then(() => perform(request));
  });
  const { server, online } = await withBackend({ store, pubsub: { domain: service } });
  const { admin } = server;
  return {
    admin,
    server,
    online,
    /** Does some work before the next request of a kind takes effect: before a write is made, or a read answered. */
    before: (op: string, work: () => Promise<unknown>) => hooks.set(op, work),
    members: async (of: string) => Object.keys((await server.rooms.describe(of))?.members ?? {}),
    roster: async () => (await inner.perform({ op: 'roster.read', account: 'juliet@localhost' as BareJid })).records,
  };
}

test('clients grant nothing until the removal has ended', async () => {
  const { admin, server, online, before, members, roster } = await started();
  await server.rooms.create(room, { membersOnly: true });
  await server.rooms.setMembers(room, { juliet: 'owner' });
  const juliet = await online('juliet');
  const iq = (to: string, payload: string) => `<iq type="set" id="asked" to="${to}">${payload}</iq>`;
  async function ask(stanza: string) {
    juliet.send(stanza);
    return (await until(juliet, 'asked')).getChild('error')?.getChildElements()[0]?.name;
  }
  juliet.send(joining('hall', 'Juliet'));
  const owners = [service, 'juliet@localhost'];
  for (const to of owners) await ask(iq(to, pubsub('<create node="n"/>')));
  const member = `jid="${account}" affiliation="member"`;
  const admins = formXml(NS.mucRoomConfig, { 'muc#roomconfig_roomadmins': account });
  const affiliations = `<affiliations node="n"><affiliation ${member}/></affiliations>`;
  const requests = [
    iq(room, `<query xmlns="${NS.mucAdmin}"><item ${member}/></query>`),
    iq(room, `<query xmlns="${NS.mucOwner}">${admins}</query>`),
    ...owners.map((to) => iq(to, `<pubsub xmlns="${NS.pubsubOwner}">${affiliations}</pubsub>`)),
  ];
  const invite = `<x xmlns="${NS.mucUser}"><invite to="${account}"/></x>`;
  const invitation = `<message to="${room}" id="asked">${invite}</message>`;
  const answers: unknown[] = [];
  before('account.remove', async () => {
    for (const stanza of [invitation, ...requests]) answers.push(await ask(stanza));
    juliet.send(`<presence to="${account}" type="subscribed"/>`);
    await drain(juliet);
  });
  await admin.accounts.remove({ account });
  expect(answers).toEqual(Array(5).fill('conflict'));
  expect([await members(room), await roster()]).toEqual([['juliet@localhost'], []]);
  for (const stanza of requests) expect(await ask(stanza)).toBeUndefined();
});

test('operations grant nothing', async () => {
  const { admin, server, before, members, roster } = await started();
  const order = { id: 'order', members: ['juliet', account] };
  const conversation = await admin.conversations.create(order);
  await admin.groups.create({ group: 'House' });
  let outcomes: { status: string }[] = [];
  before('account.remove', async () => {
    outcomes = await Promise.allSettled([
      admin.conversations.create(order),
      admin.conversations.create({ ...order, id: 'another' }),
      admin.groups.addMember({ group: 'House', account }),
      admin.accounts.setName({ account, name: 'Romeo' }),
      server.contacts.add('juliet', account),
    ]);
  });
  await admin.accounts.remove({ account });
  await admin.accounts.add({ account });
  expect(outcomes.map(({ status }) => status)).toEqual(Array(5).fill('rejected'));
  expect([await members(conversation.room), await roster()]).toEqual([['juliet@localhost'], []]);
  expect((await admin.groups.members({ group: 'House' })).items).toEqual([]);
  expect(await admin.accounts.describe({ account })).not.toHaveProperty('name');
  expect(await admin.conversations.create({ ...order, id: 'another' })).toMatchObject({ isNew: true });
});

test('an operation takes back what it has granted, if a whole removal has come after its check', async () => {
  const { admin, server, before, members, roster } = await started();
  before('account.read', () => admin.accounts.remove({ account }));
  await expect(admin.conversations.create({ id: 'order', members: [account, 'juliet'] })).rejects.toThrow('removed');
  const conversation = await admin.conversations.create({ id: 'order', members: ['juliet'] });
  expect(await members(conversation.room)).toEqual(['juliet@localhost']);

  await admin.accounts.add({ account });
  before('roster.read', () => admin.accounts.remove({ account }));
  await expect(server.contacts.add('juliet', account)).rejects.toThrow('no account');
  expect(await roster()).toEqual([]);
});
