/** After a change of domain nothing that belongs to an account is left behind, and nothing of another is touched.
 *  @module */
import { rmSync } from 'node:fs';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import type { ItemRecord, NodeRecord } from '../../../../src/core/store/node-operations.ts';
import type { Store } from '../../../../src/core/store/store.ts';
import { domainsIn } from '../../../../src/stores/sqlite/domains.ts';
import { moveDomain } from '../../../../src/stores/sqlite/move.ts';
import { sqliteStore } from '../../../../src/stores/sqlite/sqlite.ts';
import { expectIndexedRooms } from '../../../stored/indexed-rooms.ts';
import { credentials, temporaryDirectory } from '../fixtures.ts';

let directory: string;
beforeEach(async () => {
  directory = temporaryDirectory();
  await within(fill);
});
afterEach(() => rmSync(directory, { recursive: true }));

async function within<T>(work: (store: Store) => Promise<T>): Promise<T> {
  const store = await sqliteStore({ directory });
  try {
    return await work(store);
  } finally {
    await store.close();
  }
}

const jid = (text: string): BareJid => text as BareJid;
const [juliet, romeo] = [jid('juliet@old.example'), jid('romeo@old.example')];
const room = jid('garden@rooms.old.example');
const bookmarks = (domain: string): string =>
  `<storage xmlns="storage:bookmarks"><conference jid="garden@rooms.${domain}" name="of old.example"/></storage>`;
const lists = (domain: string): string =>
  `<lists><list name="a"><item type="jid" value="tybalt@${domain}" action="deny" order="1"/></list></lists>`;
const message = (domain: string): string =>
  `<message from="romeo@${domain}/orchard" to="juliet@${domain}" type="chat">`
  + `<body>I was romeo@old.example</body><delay xmlns="urn:xmpp:delay" from="${domain}"/></message>`;
const request = (domain: string): string => `<presence from="romeo@${domain}" to="juliet@${domain}" type="subscribe"/>`;

async function fill(store: Store): Promise<void> {
  for (const account of [juliet, romeo, jid('nurse@third.example')])
    await store.perform({ op: 'account.create', account, credentials: credentials(account) });
  const record = { groups: ['old.example'], approved: false, listed: true } as const;
  await store.perform({
    op: 'roster.write',
    account: juliet,
    record: { ...record, jid: romeo, subscription: 'toPendingIn', request: request('old.example') },
  });
  await store.perform({
    op: 'roster.write',
    account: juliet,
    record: { ...record, jid: jid('friar@elsewhere.example'), subscription: 'both' },
  });
  await store.perform({
    op: 'roster.write',
    account: jid('nurse@third.example'),
    record: { ...record, jid: juliet, subscription: 'both' },
  });
  await store.perform({ op: 'offline.append', account: juliet, at: 1, xml: message('old.example'), limit: 9 });
  await store.perform({
    op: 'document.write',
    account: juliet,
    space: 'jabber:iq:private',
    key: 'storage:bookmarks storage',
    xml: bookmarks('old.example'),
  });
  await store.perform({ op: 'document.write', account: juliet, space: 'vcard-temp', key: '', xml: 'no element' });
  await store.perform({ op: 'privacy.write', account: romeo, xml: lists('old.example') });
  await store.perform({
    op: 'room.write',
    listing: { room, creator: juliet, name: 'Garden', isPublic: true },
    record: {
      room,
      creator: juliet,
      options: {},
      affiliations: [
        { jid: juliet, affiliation: 'owner' },
        { jid: jid('old.example'), affiliation: 'member' },
      ],
      subject: { texts: [{ subject: 'At old.example' }], nick: 'Juliet', by: juliet, at: 1 },
    },
  });
}

const rosterOf = (account: string) => (store: Store) => store.perform({ op: 'roster.read', account: jid(account) });

test('move: accounts, rosters, requests, messages, bookmarks, lists and rooms have the new addresses; what people wrote is as it was', async () => {
  const before = await within(rosterOf('juliet@old.example'));
  expect(moveDomain({ directory }, 'old.example', 'new.example', false)).toEqual({
    accounts: 2,
    rooms: 1,
    contacts: 2,
    messages: 1,
    strangers: 1,
  });
  expect(domainsIn(directory)).toEqual([
    { domain: 'new.example', accounts: 2, rooms: 0 },
    { domain: 'rooms.new.example', accounts: 0, rooms: 1 },
    { domain: 'third.example', accounts: 1, rooms: 0 },
  ]);
  await within(async (store) => {
    const account = jid('juliet@new.example');
    expect(await store.perform({ op: 'credentials.read', account })).toEqual(credentials(juliet));
    const { version, records } = await store.perform({ op: 'roster.read', account });
    expect(version).toBeGreaterThan(before.version);
    expect(records).toEqual([
      { jid: 'friar@elsewhere.example', groups: ['old.example'], approved: false, listed: true, subscription: 'none' },
      {
        jid: 'romeo@new.example',
        groups: ['old.example'],
        approved: false,
        listed: true,
        subscription: 'toPendingIn',
        request: request('new.example'),
      },
    ]);
    expect((await rosterOf('nurse@third.example')(store)).records).toMatchObject([
      { jid: account, subscription: 'both' },
    ]);
    expect((await store.perform({ op: 'offline.read', account, maxBytes: 1 })).messages).toMatchObject([
      { xml: message('new.example') },
    ]);
    expect(
      await store.perform({
        op: 'document.read',
        account,
        space: 'jabber:iq:private',
        key: 'storage:bookmarks storage',
      }),
    ).toBe(bookmarks('new.example'));
    expect(await store.perform({ op: 'document.read', account, space: 'vcard-temp', key: '' })).toBe('no element');
    expect(await store.perform({ op: 'privacy.read', account: jid('romeo@new.example') })).toBe(lists('new.example'));
    expect(await store.perform({ op: 'room.list', domain: 'rooms.new.example' })).toEqual([
      { room: 'garden@rooms.new.example', creator: account, name: 'Garden', isPublic: true },
    ]);
    expect(await store.perform({ op: 'room.read', room: jid('garden@rooms.new.example') })).toMatchObject({
      creator: account,
      affiliations: [
        { jid: account, affiliation: 'owner' },
        { jid: 'new.example', affiliation: 'member' },
      ],
      subject: { by: account, texts: [{ subject: 'At old.example' }] },
    });
    await expectIndexedRooms(store, 'rooms.new.example');
  });
});

test('move: archives go along, with those who are in them, and one who was known by the new address already is one with the old', async () => {
  const nurse = jid('nurse@third.example');
  const text = (domain: string): { peer: string; at: number; xml: string } => ({
    peer: `romeo@${domain}/orchard`,
    at: 1,
    xml: message(domain),
  });
  const said = (domain: string): { peer: string; at: number; xml: string; sender: BareJid } => ({
    peer: `garden@rooms.${domain}/Romeo`,
    at: 1,
    xml: message(domain),
    sender: jid(`romeo@${domain}`),
  });
  await within((store) =>
    store.perform({
      op: 'archive.append',
      entries: [
        { owner: juliet, ...text('old.example'), offline: { limit: 9 } },
        { owner: juliet, ...text('new.example') },
        { owner: nurse, ...text('old.example') },
        { owner: room, ...said('old.example') },
      ],
    }),
  );
  expect(moveDomain({ directory }, 'old.example', 'new.example', false)).toMatchObject({ accounts: 2, messages: 2 });
  await within(async (store) => {
    const read = async (owner: string, peer: string) =>
      (
        await store.perform({
          op: 'archive.read',
          owner: jid(owner),
          with: peer,
          isLast: false,
          limit: 9,
          maxLength: Infinity,
        })
      )?.messages;
    expect(await read('juliet@new.example', 'romeo@new.example')).toMatchObject([
      text('new.example'),
      text('new.example'),
    ]);
    expect(await read(nurse, 'romeo@new.example/orchard')).toMatchObject([text('new.example')]);
    expect(await read('garden@rooms.new.example', 'garden@rooms.new.example')).toMatchObject([said('new.example')]);
    const { messages } = await store.perform({
      op: 'offline.read',
      account: jid('juliet@new.example'),
      maxBytes: Infinity,
    });
    expect(messages.map(({ xml }) => xml)).toEqual([message('new.example'), message('new.example')]);
  });
});

test('move: a message that waits with its only row in the archive is counted, and goes on waiting', async () => {
  const entry = (position: number) =>
    ({ owner: juliet, peer: romeo, at: 1, xml: message('old.example'), log: { position } }) as const;
  await within(async (store) => {
    await store.perform({ op: 'archive.append', entries: [entry(2), entry(3)] });
    const ledger = { head: 2, open: [], aside: [], had: [] };
    const terms = { texts: [], lasting: [], lastingAt: 0, aside: { since: 0, limit: 9 } };
    await store.perform({ op: 'inbox.save', account: juliet, ledger, ...terms });
  });
  expect(moveDomain({ directory }, 'old.example', 'new.example', false)).toMatchObject({ messages: 1 });
  const read = { op: 'offline.read', account: jid('juliet@new.example'), maxBytes: Infinity } as const;
  await within(async (store) =>
    expect((await store.perform(read)).messages).toMatchObject([{ sequence: 3, xml: message('new.example') }]),
  );
});

test('move: nodes of accounts and of services go along, with the addresses that they have, and the names of bookmarks', async () => {
  const service = jid('pubsub.old.example');
  const record = (domain: string): NodeRecord => ({
    options: { title: ['At old.example'] },
    affiliations: [
      { jid: jid(`romeo@${domain}`), affiliation: 'publisher' },
      { jid: jid('nurse@third.example'), affiliation: 'member' },
    ],
    subscriptions: [`romeo@${domain}/orchard`],
  });
  const item = (domain: string): ItemRecord => ({
    id: `garden@rooms.${domain}`,
    publisher: jid(`juliet@${domain}`),
    at: 1,
    xml: `<conference xmlns="urn:xmpp:bookmarks:1" name="old.example"><x jid="romeo@${domain}"/></conference>`,
  });
  const plain = { id: 'old one', publisher: jid('nurse@third.example'), at: 2, xml: '' };
  await within(async (store) => {
    for (const owner of [juliet, service, jid('nurse@third.example')]) {
      await store.perform({ op: 'node.write', owner, node: 'n', record: record('old.example'), most: 9 });
      for (const each of [item('old.example'), plain])
        await store.perform({ op: 'item.write', owner, node: 'n', item: each, most: 9 });
    }
  });
  expect(moveDomain({ directory }, 'old.example', 'new.example', false)).toMatchObject({ accounts: 2 });
  await within(async (store) => {
    for (const owner of [jid('juliet@new.example'), jid('pubsub.new.example'), jid('nurse@third.example')]) {
      expect(await store.perform({ op: 'node.list', owner })).toEqual([{ node: 'n', record: record('new.example') }]);
      expect(
        (await store.perform({ op: 'item.read', owner, node: 'n', isLast: false, limit: 9, maxLength: Infinity }))
          ?.items,
      ).toEqual([item('new.example'), plain]);
    }
    for (const owner of [juliet, service]) expect(await store.perform({ op: 'node.list', owner })).toEqual([]);
  });
});

test('move: nothing is moved where a service has a node of that name already', async () => {
  const write = (owner: string, node: string) =>
    within((store) => store.perform({ op: 'node.write', owner: jid(owner), node, record: { options: {} }, most: 1 }));
  for (const owner of ['pubsub.old.example', 'pubsub.new.example']) await write(owner, 'news');
  await write('pubsub.new.example', 'weather');
  expect(() => moveDomain({ directory }, 'old.example', 'new.example', false)).toThrow(
    'Nothing was moved: the node news of pubsub.new.example already exists.',
  );
});

test('move: a trial says the same, and changes nothing', async () => {
  expect(moveDomain({ directory }, 'old.example', 'new.example', true)).toEqual({
    accounts: 2,
    rooms: 1,
    contacts: 2,
    messages: 1,
    strangers: 1,
  });
  expect(domainsIn(directory).map(({ domain }) => domain)).toEqual([
    'old.example',
    'rooms.old.example',
    'third.example',
  ]);
});

test('move: nothing is moved where one of the names is taken', async () => {
  await within((store) =>
    store.perform({ op: 'account.create', account: jid('romeo@new.example'), credentials: credentials() }),
  );
  expect(() => moveDomain({ directory }, 'old.example', 'new.example', false)).toThrow(
    'Nothing was moved: romeo@new.example already exists.',
  );
  expect(await within((store) => store.perform({ op: 'account.list', domain: 'old.example' }))).toEqual([
    juliet,
    romeo,
  ]);
});

test('move: not while a server has the directory', async () => {
  const server = await sqliteStore({ directory, exclusive: true });
  expect(() => moveDomain({ directory }, 'old.example', 'new.example', true)).toThrow(
    `is in use by process ${process.pid}`,
  );
  await server.close();
});
