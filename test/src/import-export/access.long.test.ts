/** Whoever could log in to the old server can log in afterwards, and nobody else. Not here: bans (bans.long.test.ts).
 *  @module */
import { describe, expect, test } from 'vitest';
import { readRemovals } from '../../../src/core/accounts/predecessors.ts';
import { keysIn } from '../../../src/core/store/keys.ts';
import type { ScramFamily } from '../../../src/core/store/keys.ts';
import { runTask } from '../../../src/core/store/run-task.ts';
import type { Store } from '../../../src/core/store/store.ts';
import { scramKeys } from '../../../src/runtime/sasl/credentials.ts';
import { memoryStore } from '../../../src/stores/memory/memory.ts';
import { dumpOf, imported, juliet, nurse, prosody, scramXml, serverData, sha1 } from './fixtures.ts';
import type { Files } from './fixtures.ts';

const removalsIn = async (store: Store, name: string): Promise<number> =>
  (await runTask(store, readRemovals(`${name}@localhost` as typeof juliet))).length;

/** The hashes with which a password opens Juliet's account. */
async function openedBy(store: Store, password: string): Promise<string[]> {
  const all = Object.entries(keysIn(await store.perform({ op: 'credentials.read', account: juliet })));
  const opened: string[] = [];
  for (const [family, { salt, iterations, storedKey }] of all) {
    const derived = await scramKeys(family as ScramFamily, password, Buffer.from(salt, 'base64'), iterations);
    if (derived.storedKey === storedKey) opened.push(family);
  }
  return opened.sort();
}

const keyRecord = `{passwd,{<<"juliet">>,<<"localhost">>,sha},
  {scram,<<"${sha1.storedKey}">>,<<"${sha1.serverKey}">>,<<"${sha1.salt}">>,sha,4096}}`;
const plainRecord = (password: string): string => `{passwd,{<<"juliet">>,<<"localhost">>,plain},<<"${password}">>}`;
const account = 'localhost/accounts/juliet.dat';

describe.each<[string, (password: string) => Files]>([
  ['a dump', (password) => dumpOf({}, plainRecord(password), keyRecord)],
  ['a dump in the other order', (password) => dumpOf({}, keyRecord, plainRecord(password))],
  ['XEP-0227', (password) => ({ a: serverData(`<user name="juliet" password="${password}">${scramXml()}</user>`) })],
  [
    "Prosody's data",
    (password) => ({ ...prosody, [account]: String(prosody[account]).replace('{', `{ password = "${password}";`) }),
  ],
])('%s with a password beside keys', (_format, filesWith) => {
  test('an outdated password opens nothing', async () => {
    const { store, skipped } = await imported(filesWith('outdated'));
    expect([await openedBy(store, 'outdated'), await openedBy(store, 'balcony')]).toEqual([[], ['SCRAM-SHA-1']]);
    expect(skipped).toContain('1 other record: a password that does not match the SCRAM keys beside it');
  });

  test('the current password gives keys for all hashes', async () => {
    const { store } = await imported(filesWith('balcony'));
    expect(await openedBy(store, 'balcony')).toEqual(['SCRAM-SHA-1', 'SCRAM-SHA-256']);
  });
});

test('two accounts that would have one address are not merged', async () => {
  const users = ['Juliet', 'juliet', 'nurse'].map((name) => `<user name="${name}" password="of ${name}"/>`);
  const { store, warnings } = await imported({ a: serverData(users.join('')) });
  expect(await store.perform({ op: 'account.list', domain: 'localhost' })).toEqual([nurse]);
  expect(warnings).toContainEqual(expect.stringMatching(/one address.* Juliet, juliet$/));
});

test('a ban of an account that exists here already is reported', async () => {
  const banned = dumpOf({}, plainRecord('BANNED_ACCOUNT--spam'));
  const { store } = await imported(dumpOf({}, plainRecord('balcony')));
  expect((await imported(banned, store)).warnings).toEqual([expect.stringMatching(/are enabled.* juliet@localhost$/)]);
  expect((await imported(banned, (await imported(banned)).store)).warnings).toEqual([]);
});

test("both of Openfire's formats come with a warning of its lock-outs", async () => {
  const own = '<Openfire><User><Username>juliet</Username><Password>x</Password></User></Openfire>';
  for (const a of [own, serverData('<user name="juliet" password="x"/>')])
    expect((await imported({ a })).warnings.join()).toContain('who is locked out');
  expect((await imported({ a: serverData(`<user name="juliet">${scramXml()}</user>`) })).warnings).toEqual([]);
});

test('with LDAP, the data of users without an account is imported', async () => {
  const without = await imported(prosody);
  expect(without.warnings.join()).toContain('set the key ldap');
  const { counts, warnings } = await imported(prosody, memoryStore(), false, { ldap: {} });
  expect([without.counts['account'], counts['account']]).toEqual([2, 3]);
  expect(warnings.join()).not.toContain('ldap');
});

test('every account and room whose name is not valid here is named', async () => {
  const names = [...'☀☁☂☃☄★☆'];
  const files = Object.fromEntries(names.map((name) => [`localhost/accounts/${encodeURI(name)}.dat`, 'return {}']));
  const { warnings } = await imported({ ...prosody, ...files, 'chat%2elocalhost/config/%e2%98%95.dat': 'return {}' });
  const listed = warnings.find((warning) => warning.includes('not valid here'))?.match(/\S+@\S+/g);
  expect(listed).toEqual(['☕@chat.localhost', ...names.map((name) => `${name}@localhost`)]);
});

test("Prosody's administrators become a setting, and its deleted names stay taken", async () => {
  const files = {
    ...prosody,
    'localhost/account_roles/juliet.dat': 'return { _default = "prosody:admin" }',
    'localhost/account_roles/romeo.dat': 'return { _default = "prosody:member" }',
    'localhost/roles/gone.dat': 'return { ["prosody:admin"] = true }',
    'localhost/tombstones.dat': 'return { gone = 1795168800 }',
  };
  const { advice, store } = await imported(files, memoryStore(), false, { admins: [nurse] });
  expect(advice['admins']).toEqual([nurse, juliet]);
  expect([await removalsIn(store, 'gone'), await removalsIn(store, 'juliet')]).toEqual([1, 0]);
});

test('the name of an author without an account stays taken, and a second import records nothing more', async () => {
  const result = (from: string) =>
    `<result xmlns="urn:xmpp:mam:2" id="${from}"><forwarded xmlns="urn:xmpp:forward:0">`
    + '<delay xmlns="urn:xmpp:delay" stamp="2026-01-01T00:00:00Z"/>'
    + `<message xmlns="jabber:client" from="${from}@localhost/x" to="${juliet}" type="chat"><body>Hist</body></message>`
    + '</forwarded></result>';
  const archive = `<archive xmlns="urn:xmpp:pie:0#mam">${result('tybalt')}${result('romeo')}</archive>`;
  const files = { a: serverData(`<user name="juliet" password="balcony">${archive}</user><user name="romeo"/>`) };
  const { store } = await imported(files);
  await imported(files, store);
  expect([await removalsIn(store, 'tybalt'), await removalsIn(store, 'romeo')]).toEqual([1, 0]);
});
