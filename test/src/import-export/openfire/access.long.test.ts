/** Who could log in to Openfire, see a colleague or enter a room still can, and nobody else. @module */
import { hash } from 'node:crypto';
import { expect, test } from 'vitest';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import type { Store } from '../../../../src/core/store/store.ts';
import { scramKeys } from '../../../../src/runtime/sasl/credentials.ts';
import { imported, juliet, now, nurse, openfire, romeo, room, sha1 } from '../fixtures.ts';
import { importedRows } from './databases.ts';

async function opens(store: Store, password: string, account = juliet): Promise<boolean> {
  const keys = (await store.perform({ op: 'credentials.read', account }))?.['SCRAM-SHA-1'];
  if (keys === undefined || keys.iterations === 0) return false;
  const derived = await scramKeys('SCRAM-SHA-1', password, Buffer.from(keys.salt, 'base64'), keys.iterations);
  return derived.storedKey === keys.storedKey;
}

// Java's own ciphers have encrypted these: "balcony" with the key "key", and that key with "master" or the default.
const vector = '0001020304050607';
const iv = 'AAECAwQFBgcICQoLDA0ODw==';
const balcony = `${vector}af18e9c41feb207240f9928d7792d99e`;
const security = (more = ''): string =>
  `<security><encrypt><key><current>jlIgrH+W4RnRqG97tYjLjQ==</current></key>${more}</encrypt></security>`;
const byMaster = { propValue: `${vector}c81f1e2d7d2b532f`, encrypted: 1 };
const listed = '<property><name>passwordKey</name></property>';
const pbkdf2 = security(`<blowfish><kdf>pbkdf2</kdf><salt>${iv}</salt></blowfish>`);

test.each<[string, Record<string, string | number>, string?, string?]>([
  ['as it is', { propValue: 'key' }],
  ['encrypted with the default key', { propValue: `${vector}eab5ddd3ce680c39`, encrypted: 1 }],
  ['encrypted with Blowfish', byMaster, security()],
  ['encrypted, as only security.xml says', { ...byMaster, encrypted: 0 }, security(listed)],
  ['encrypted with AES-CBC', { propValue: 'wbtJS95p1CAVID3dMQUMzw==', encrypted: 1, iv }, security()],
  ['encrypted with AES-GCM', { propValue: 'JwLTMRauJ0yrT0nGA7uGbt+S2Q==', encrypted: 1, iv }, security()],
  [
    'derived by PBKDF2',
    { propValue: `${vector}92bd90aac929cb9c`, encrypted: 1 },
    pbkdf2,
    `${vector}9c259d3fc6a45be2fcdb162a8d479ff4`,
  ],
])('a password is decrypted with a key that is %s', async (_, key, xml, encryptedPassword = balcony) => {
  const rows = { ofUser: [{ username: 'juliet', encryptedPassword }], ofProperty: [{ name: 'passwordKey', ...key }] };
  const { store } = await importedRows(rows, {}, xml === undefined ? {} : { 'security.xml': xml });
  expect(await opens(store, 'balcony')).toBe(true);
});

test.each([
  ['needs security.xml', byMaster],
  ['is wrong', { propValue: 'other' }],
])('an account is locked, with the reason, if the key %s', async (_, key) => {
  const ofUser = [{ username: 'juliet', encryptedPassword: balcony, plainPassword: 'stale' }];
  const { locked } = await importedRows({ ofUser, ofProperty: [{ name: 'passwordKey', ...key }] });
  expect([...locked]).toEqual([[expect.stringMatching(/can't be decrypted.*security\.xml/), [juliet]]]);
});

test('a property that decides about access and is encrypted with an unknown key ends the import', async () => {
  const ofProperty = [{ name: 'admin.authorizedJIDs', ...byMaster }];
  await expect(importedRows({ ofProperty })).rejects.toThrow(/admin.authorizedJIDs is encrypted.*security\.xml/);
});

test('keys count before a password, also from the table of newer versions', async () => {
  const ofUser = [
    { username: 'juliet', plainPassword: 'stale', ...sha1 },
    { username: 'romeo', plainPassword: 'stale' },
    { username: 'Nurse', plainPassword: 'stale' },
    { username: 'nurse', plainPassword: 'balcony' },
  ];
  const { store, skipped } = await importedRows({ ofUser, ofUserScram: [{ username: 'romeo', ...sha1 }] });
  for (const account of [juliet, romeo, nurse]) expect(await opens(store, 'balcony', account)).toBe(true);
  expect(skipped).toEqual(['1 account: another spelling of a user name']);
});

test('a password that SASLprep changes gets new keys, since Openfire derives them without it', async () => {
  const keys = await scramKeys('SCRAM-SHA-1', 'x', Buffer.from('salt'), 4_096);
  const unprepared = { ...keys, storedKey: 'XrzGTNkhwupEBRUrBffRdtQUiIA=' };
  const ofUser = [
    { username: 'juliet', plainPassword: '\u2168 lives', ...unprepared },
    { username: 'romeo', plainPassword: '\u2168 lives', ...keys },
  ];
  const { store } = await importedRows({ ofUser });
  expect([await opens(store, 'IX lives'), await opens(store, 'x', romeo)]).toEqual([true, true]);
});

test("with a directory, all who have data are accounts, and the database's old passwords open none", async () => {
  const rows = { ofUser: [{ username: 'juliet', plainPassword: 'balcony' }], ofPresence: [{ username: 'romeo' }] };
  const provider = (kind: string, name: string) => ({
    [`provider.${kind}.className`]: `org.jivesoftware.openfire.${name}Provider`,
  });
  const ldap = { ...provider('auth', 'ldap.LdapAuth'), ...provider('user', 'ldap.LdapUser') };
  const { store, counts, warnings } = await importedRows(rows, { ...ldap, ...provider('group', 'ldap.LdapGroup') });
  expect([counts, await opens(store, 'balcony')]).toEqual([{ account: 2 }, false]);
  expect(warnings.join('\n')).toContain('groups from LdapGroupProvider');
  const second = { 'hybridAuthProvider.secondaryProvider.className': 'a.DefaultAuthProvider' };
  const hybrid = await importedRows(rows, { ...provider('auth', 'auth.HybridAuth'), ...second });
  expect([hybrid.counts, await opens(hybrid.store, 'balcony')]).toEqual([{ account: 1 }, true]);
});

const time = (hours: number | null) => (hours === null ? null : String(now + hours * 3_600_000).padStart(15, '0'));

test.each([
  ['has no times', null, null, true, /^$/],
  ['has begun', -1, null, true, /^$/],
  ['has ended', -2, -1, false, /^$/],
  ['will end', null, 2, true, /account enable.* juliet@localhost until 2026-11-23 02:00 UTC$/],
  ['will begin', 1, 2, true, /account enable.* juliet@localhost from 2026-11-23 01:00 UTC until 2026-11-23 02:00/],
])('a lock-out that %s', async (_, start, end, isDisabled, warning) => {
  const ofUserFlag = [{ username: 'Juliet', name: 'lockout', startTime: time(start), endTime: time(end) }];
  const { disabled, warnings } = await importedRows({ ofUserFlag });
  expect([disabled, warnings.join()]).toEqual([isDisabled ? [juliet] : [], expect.stringMatching(warning)]);
});

/** Groups by name, each with its one member, to whom it is shown, and the list of those groups. */
const groupsOf = (groups: Readonly<Record<string, readonly [string, string, string?]>>) => ({
  ofGroup: Object.keys(groups).map((groupName) => ({ groupName })),
  ofGroupUser: Object.entries(groups).map(([groupName, [username]]) => ({ groupName, username })),
  ofGroupProp: Object.entries(groups).flatMap(([groupName, [, shown, list = '']]) => [
    { groupName, name: 'sharedRoster.showInRoster', propValue: shown },
    { groupName, name: 'sharedRoster.groupList', propValue: list },
  ]),
});

test.each<[string, Parameters<typeof groupsOf>[0], Record<string, BareJid[]>, RegExp]>([
  [
    'see each other',
    { A: ['juliet', 'onlyGroup', 'B'], B: ['romeo', 'everybody'] },
    { 'A, B': [juliet, romeo] },
    /B: /,
  ],
  ['all see', { A: ['juliet', 'everybody'], B: ['romeo', 'everybody'] }, { Colleagues: [juliet, romeo] }, /everybody$/],
  ['one sees', { A: ['juliet', 'onlyGroup', 'A,B'], B: ['romeo', 'onlyGroup'] }, {}, /A: shown to B$/],
  ['nobody else sees', { A: ['juliet', 'onlyGroup'], B: ['romeo', 'onlyGroup'], C: ['nurse', 'nobody'] }, {}, /^$/],
])('groups that %s show nobody to somebody new', async (_, groups, joined, warning) => {
  const { advice, warnings } = await importedRows(groupsOf(groups));
  expect(advice['groups']).toEqual({ A: [juliet], B: [romeo], ...joined });
  expect(warnings.join('\n')).toMatch(warning);
});

test('administrators and the list of other servers become settings', async () => {
  const ofRemoteServerConf = ['blocked', 'allowed'].map((permission) => ({ xmppDomain: permission, permission }));
  const admins = { 'admin.authorizedJIDs': 'juliet@localhost, gone@localhost,paris@verona.test' };
  const open = await importedRows({ ofRemoteServerConf }, admins);
  expect(open.advice).toMatchObject({ admins: [juliet], 's2s.deny': ['blocked'], 'bosh.enabled': true });
  expect(open.skipped).toEqual(['2 other record: an administrator who has no account here']);
  const closed = await importedRows({ ofRemoteServerConf }, { 'xmpp.server.permission': 'whitelist' });
  expect([closed.advice['s2s.allow'], closed.advice['admins']]).toEqual([['allowed'], undefined]);
});

test("the plugin's export also prints the key of BOSH", async () => {
  expect((await imported({ a: openfire })).advice['bosh.enabled']).toBe(true);
});

test("a group's affiliation goes to its members, but for those who are banned, and a locked room stays shut", async () => {
  const groupJid = (name: string): string => `c9nmsp0=@localhost/${hash('md5', name)}`;
  const { store, warnings } = await importedRows({
    ofGroup: [{ groupName: 'House' }],
    ofGroupUser: ['juliet', 'romeo', 'nurse'].map((username) => ({ groupName: 'House', username })),
    ofMucService: [{ serviceID: 1, subdomain: 'chat' }],
    ofMucRoom: [{ serviceID: 1, roomID: 7, name: 'verona', lockedDate: time(-1), roomPassword: 'ducats', allowpm: 2 }],
    ofMucMember: [{ jid: juliet, nickname: 'Jules' }, { jid: groupJid('House') }].map((row) => ({ roomID: 7, ...row })),
    ofMucAffiliation: [
      { roomID: 7, jid: romeo, affiliation: 40 },
      { roomID: 7, jid: groupJid('Elsewhere'), affiliation: 10 },
    ],
  });
  const record = await store.perform({ op: 'room.read', room });
  expect(record?.affiliations.toSorted((a, b) => a.jid.localeCompare(b.jid))).toEqual([
    { jid: juliet, affiliation: 'member', nick: 'Jules' },
    { jid: nurse, affiliation: 'member' },
    { jid: romeo, affiliation: 'outcast' },
  ]);
  expect(record?.options).toMatchObject({
    'muc#roomconfig_membersonly': ['1'],
    'muc#roomconfig_passwordprotectedroom': ['1'],
    'muc#roomconfig_roomsecret': ['ducats'],
    'muc#roomconfig_allowpm': ['moderators'],
  });
  expect(warnings.join('\n')).toMatch(
    /locked these rooms.* verona@chat.localhost\n.*name a group.* verona@chat.localhost$/,
  );
});
