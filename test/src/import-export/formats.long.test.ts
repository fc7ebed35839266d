/** Each format is detected, and what it has arrives in the store. Not here: what the real servers write
 *  (servers.full.test.ts). @module */
import { expect, test } from 'vitest';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { keysIn } from '../../../src/core/store/keys.ts';
import type { Store } from '../../../src/core/store/store.ts';
import { scramKeys } from '../../../src/runtime/sasl/credentials.ts';
import { ejabberd, exported, imported, juliet, nurse, openfire, prosody, romeo, room } from './fixtures.ts';
import { scramXml, serverData, sha1, sha256, wholeUser } from './fixtures.ts';

const page = { isLast: false, limit: 99, maxLength: 99_999 };
const keysOf = async (store: Store, account: BareJid) =>
  keysIn(await store.perform({ op: 'credentials.read', account }));
const rosterOf = async (store: Store) => (await store.perform({ op: 'roster.read', account: juliet })).records;
const archiveOf = async (store: Store, owner: BareJid) =>
  (await store.perform({ op: 'archive.read', owner, ...page }))?.messages;
const documentOf = (store: Store, space: string, key = '') =>
  store.perform({ op: 'document.read', account: juliet, space, key });

test('XEP-0227: every part of an account is imported', async () => {
  const { store, formats, skipped } = await imported({ 'a.xml': serverData(wholeUser) });
  expect([formats, skipped]).toEqual([['xep0227'], []]);
  expect(await keysOf(store, juliet)).toEqual({ 'SCRAM-SHA-1': sha1 });
  expect(await rosterOf(store)).toMatchObject([
    { jid: romeo, name: 'Roméo & Co', groups: ['Montague', 'Love'], subscription: 'both', listed: true },
    { jid: 'paris@verona.test', subscription: 'nonePendingOut', approved: true },
    { jid: nurse, subscription: 'nonePendingIn', listed: false, request: expect.stringContaining('Let me in') },
  ]);
  expect(await documentOf(store, 'vcard-temp')).toBe('<vCard xmlns="vcard-temp"><FN>Juliet</FN></vCard>');
  expect(await documentOf(store, 'jabber:iq:private', 'urn:example:notes notes')).toBe(
    '<notes xmlns="urn:example:notes" x:y="z" xmlns:x="urn:x">1 &lt; 2</notes>',
  );
  expect(await store.perform({ op: 'privacy.read', account: juliet })).toMatch(/tybalt.*order="1".*spam.*order="2"/);
  expect(await store.perform({ op: 'node.list', owner: juliet })).toMatchObject([
    {
      node: 'posts',
      record: {
        options: { access_model: ['whitelist'], max_items: ['10'] },
        affiliations: [{ jid: romeo, affiliation: 'member' }],
        subscriptions: [romeo],
      },
    },
  ]);
  const items = await store.perform({ op: 'item.read', owner: juliet, node: 'posts', ...page });
  expect(items?.items.map(({ id }) => id)).toEqual(['z', 'a']);
  expect((await archiveOf(store, juliet))?.map(({ formerId }) => formerId)).toEqual(['one', 'two', 'three']);
});

const { storedKey, serverKey, salt } = sha1;
test.each([
  ['ejabberd encodes keys twice', `<user name="juliet">${scramXml(sha1, btoa)}</user>`, 'SCRAM-SHA-1'],
  ['Prosody may name the wrong hash', `<user name="juliet">${scramXml(sha256)}</user>`, 'SCRAM-SHA-256'],
  [
    'an old ejabberd writes keys as the password',
    `<user name="juliet" password="scram:sha,${[storedKey, serverKey, salt].map(btoa).join()},4096"/>`,
    'SCRAM-SHA-1',
  ],
])('XEP-0227: %s', async (_title, user, family) => {
  const { store } = await imported({ 'a.xml': serverData(user) });
  expect(await keysOf(store, juliet)).toEqual({ [family]: family === 'SCRAM-SHA-1' ? sha1 : sha256 });
});

test('XEP-0227: what a second run of prosody-migrator has appended is imported once', async () => {
  const inner = wholeUser.replace(/^<user[^>]*>|<\/user>$/g, '').replace(/<offline-m[^]*offline-messages>/, '');
  const once = await imported({ 'a.xml': serverData(`<user name="juliet">${inner}</user>`) });
  const twice = await imported({ 'a.xml': serverData(`<user name="juliet">${inner}${inner}</user>`) });
  expect(twice.skipped).toEqual(['3 archived message: twice in the export']);
  expect(await exported(twice.store, juliet)).toBe(await exported(once.store, juliet));
});

test('XEP-0227: a folder with includes, other domains and unknown parts', async () => {
  const include = (href: string) => `<xi:include xmlns:xi="http://www.w3.org/2001/XInclude" href="${href}"/>`;
  const { counts, skipped } = await imported({
    'z.xml': `<server-data xmlns="urn:xmpp:pie:0">${include('a%20host.xml')}</server-data>`,
    'a host.xml': `<host xmlns="urn:xmpp:pie:0" jid="LOCALHOST">${include('users/juliet.xml')}
      <user name="a b"/></host>`,
    'users/juliet.xml': '<user xmlns="urn:xmpp:pie:0" name="Juliet" password="balcony"><x xmlns="urn:new"/></user>',
    'other.xml': serverData('<user name="frank"/>', 'other.test'),
  });
  expect(counts).toEqual({ account: 1 });
  expect(skipped.toSorted()).toEqual([
    '1 account: not a valid user name',
    '1 account: of another domain',
    '1 other record: not known to this server',
  ]);
});

test('Openfire: its own format has passwords, rosters and requests, and a name as password locks', async () => {
  const { store, formats, locked, skipped } = await imported({ users: openfire });
  expect(formats).toEqual(['openfire']);
  const kept = (await keysOf(store, juliet))['SCRAM-SHA-256'];
  const salt = Buffer.from(kept?.salt ?? '', 'base64');
  expect(kept).toEqual(await scramKeys('SCRAM-SHA-256', 'two wörds & more', salt, 4_096));
  expect((await rosterOf(store)).map(({ jid, subscription, listed }) => `${jid} ${subscription} ${listed}`)).toEqual([
    `${romeo} both true`,
    'paris@localhost fromPendingOut true',
    'friar@localhost to true',
    `${nurse} nonePendingIn false`,
  ]);
  expect(await documentOf(store, 'vcard-temp')).toBe('<vCard xmlns="vcard-temp"><FN>Juliet Capulet</FN></vCard>');
  expect([...locked]).toEqual([[expect.stringContaining('the user name'), [romeo]]]);
  expect(await keysOf(store, romeo)).toEqual({});
  expect(skipped).toHaveLength(2);
});

test('Openfire: its XEP-0227 locks too, and beside its own format adds vCards but no joined groups', async () => {
  const item = (jid: string, group: string) => `<item jid="${jid}" subscription="both"><group>${group}</group></item>`;
  const { store, locked } = await imported({
    'a.xml': openfire,
    'b.xml': serverData(`<user name="nurse" password="nurse"/><user name="juliet" password="two wörds &amp; more">
      <query xmlns="jabber:iq:roster">${item(romeo, 'MontagueLove')}${item('peter@localhost', '')}</query>
      <vCard xmlns="vcard-temp"><FN>Jules</FN></vCard></user>`),
  });
  expect([...locked.values()]).toEqual([[nurse, romeo]]);
  const groups = Object.fromEntries((await rosterOf(store)).map(({ jid, groups }) => [jid, groups]));
  expect(groups).toMatchObject({ [romeo]: ['Montague', 'Love'], 'peter@localhost': [] });
  expect(await documentOf(store, 'vcard-temp')).toContain('Jules');
});

test('Prosody: its data directory has block lists, profiles and rooms', async () => {
  const { store, formats, locked, skipped } = await imported(prosody);
  expect([formats, locked.size]).toEqual([['prosody'], 0]);
  expect(skipped).toEqual([
    '1 account: the old server has no such account',
    '1 contact: the old server has no such account',
    '1 room: not persistent',
    '1 node option: has a value that is not supported',
    '1 other record: in a store that is not imported',
  ]);
  expect(await keysOf(store, juliet)).toEqual({ 'SCRAM-SHA-1': sha1 });
  expect(await rosterOf(store)).toMatchObject([{ name: 'Roméo', groups: ['Montague'] }, { jid: nurse }]);
  expect(await store.perform({ op: 'privacy.read', account: juliet })).toMatch(/<default name="blocked".*spam\.test/);
  expect(await documentOf(store, 'vcard-temp')).toBe('<vCard xmlns="vcard-temp"><FN>Juliet</FN></vCard>');
  expect(await documentOf(store, 'jabber:iq:private', 'urn:example:notes notes')).toMatch(
    /(ns\d):y="z" xmlns:\1="urn:x"/,
  );
  const [diary] = await store.perform({ op: 'node.list', owner: juliet });
  expect(diary).toMatchObject({ node: 'diary', record: { options: { access_model: ['whitelist'] } } });
  expect((await archiveOf(store, juliet))?.[0]).toMatchObject({
    at: Date.UTC(2026, 10, 20, 10),
    xml: `<message from="${romeo}/orchard"><body>one €</body></message>`,
  });
  expect(await store.perform({ op: 'room.read', room })).toMatchObject({
    options: { 'muc#roomconfig_passwordprotectedroom': ['1'], 'muc#roomconfig_roomsecret': ['ducats'] },
    affiliations: [{ jid: juliet, affiliation: 'owner', nick: 'Jules' }, { jid: 'spam.test' }],
    subject: { texts: [{ subject: 'Peace' }], nick: 'Jules' },
  });
});

test('Prosody: with LDAP it has no accounts, so each owner of data gets a locked one', async () => {
  const { locked } = await imported(
    Object.fromEntries(Object.entries(prosody).filter(([name]) => !/accounts/.test(name))),
  );
  expect([...locked]).toEqual([['the export has no password', ['gone@localhost', juliet]]]);
});

test('ejabberd: its dump has archives in no order, nodes after their items, and rooms', async () => {
  const { store, formats, skipped } = await imported({ 'dump.txt': ejabberd });
  expect(formats).toEqual(['ejabberd']);
  expect(skipped).toEqual([
    '1 account: of another domain',
    '1 archived message: an XML name is invalid',
    '1 other record: in a table that is not imported',
  ]);
  expect(await keysOf(store, juliet)).toEqual({ 'SCRAM-SHA-256': sha256 });
  expect(await rosterOf(store)).toMatchObject([{ name: 'Roméo', groups: ['€'], subscription: 'nonePendingOutIn' }]);
  expect(await store.perform({ op: 'privacy.read', account: juliet })).toContain(
    '<item type="group" value="Foes" action="deny" order="5"><message/><presence-in/></item>',
  );
  expect((await archiveOf(store, juliet))?.map(({ formerId }) => formerId)).toEqual(['1', '2']);
  const items = await store.perform({ op: 'item.read', owner: juliet, node: 'posts', ...page });
  expect(items?.items.map(({ id }) => id)).toEqual(['old', 'new']);
  expect(await store.perform({ op: 'node.list', owner: juliet })).toMatchObject([
    { record: { options: { max_items: ['max'] } } },
  ]);
  expect(await store.perform({ op: 'room.list', domain: 'chat.localhost' })).toMatchObject([{ isPublic: false }]);
  expect(await store.perform({ op: 'room.read', room })).toMatchObject({
    options: { 'muc#roomconfig_moderatedroom': ['0'] },
    affiliations: [{ jid: romeo, affiliation: 'outcast', reason: 'Banished' }],
  });
  const [said] = (await archiveOf(store, room)) ?? [];
  expect(said).toMatchObject({ peer: `${room}/Romeo`, sender: romeo, xml: expect.not.stringContaining(romeo) });
});
