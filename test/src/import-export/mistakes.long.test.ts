/** What an operator or an exporter gets wrong is put right or named, and the advice is true. @module */
import { chmodSync, chownSync, mkdirSync, readdirSync, statSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { describe, expect, onTestFinished, test } from 'vitest';
import { runImport } from '../../../src/cli/commands/import.ts';
import { loadConfig } from '../../../src/config/config.ts';
import { configurationOf } from '../../../src/import-export/settings.ts';
import { memoryStore } from '../../../src/stores/memory/memory.ts';
import { chat, config, dumpOf, exported, folderWith, imported, importPath, juliet, nurse } from './fixtures.ts';
import { prosody, resultXml, scramXml, serverData, wholeUser } from './fixtures.ts';
import type { Files } from './fixtures.ts';

const user = (name: string, ...contacts: readonly string[]): string =>
  `<User><Username>${name}</Username><Roster>${contacts.map((jid) => `<Item jid="${jid}" substatus="3"/>`).join('')}
   </Roster></User>`;
const openfireOf = (...users: readonly string[]): string => `<Openfire>${users.join('')}</Openfire>`;
const couple = (host: string): string => user('juliet', `romeo@${host}`) + user('romeo', `juliet@${host}`);

describe('another domain', () => {
  test.each<[string, Files]>([
    ["the rosters of Openfire's own format", { a: openfireOf(couple('verona.test')) }],
    [
      'the XEP-0227 beside that format',
      { 'a.xml': openfireOf(user('juliet')), 'b.xml': serverData('<user name="juliet"/>', 'verona.test') },
    ],
    ['a Prosody without accounts of its own', { 'verona%2etest/roster/juliet.dat': 'return {}', 'prosody.pid': '1' }],
    ['an ejabberd without them', dumpOf({ roster: 'us' }, '{roster,{<<"juliet">>,<<"verona.test">>}}')],
  ])('is found in %s', async (_title, files) => {
    await expect(imported(files)).rejects.toThrow(/verona\.test.*--domain/);
  });

  test('is not guessed from a namesake elsewhere; the report says that the export names none', async () => {
    const { counts, warnings } = await imported({ a: openfireOf(user('juliet', 'romeo@far.test'), user('romeo')) });
    expect([counts['account'], warnings]).toEqual([2, [expect.stringContaining('names no domain')]]);
    expect((await imported({ a: openfireOf(couple('localhost')) })).warnings).toEqual([]);
  });
});

test("a stranger's request in both of Openfire's formats is no contact", async () => {
  const own = user('juliet', nurse).replace('substatus="3"', 'substatus="0" recvstatus="1"');
  const roster = `<query xmlns="jabber:iq:roster"><item jid="${nurse}" subscription="none"><group/></item></query>`;
  const { counts } = await imported({
    'a.xml': openfireOf(own),
    'b.xml': serverData(`<user name="juliet">${roster}</user>`),
  });
  expect(counts).toEqual({ account: 1, 'subscription request': 1 });
});

test('a dump beside XML files is named, since it has more than they do', async () => {
  const { warnings } = await imported({ 'a.xml': serverData(wholeUser), ...dumpOf({}) });
  expect(warnings).toEqual([expect.stringMatching(/only the XML files.* dump.txt$/)]);
});

describe('the folder of a dump', () => {
  const dump = `-- PostgreSQL database dump
CREATE TABLE public.ofuser (username text NOT NULL, plainpassword text);
COPY public.ofuser (username, plainpassword) FROM stdin;
juliet\tnightingale
\\.
-- PostgreSQL database dump complete
`;
  const security = { 'security.xml': '<security/>' };

  test.each<Files>([security, { 'notes.txt': 'from the old server' }])('is imported, also with %o', async (beside) => {
    expect((await imported({ 'openfire.sql': dump, ...beside })).counts['account']).toBe(1);
  });

  test.each<[Files, RegExp]>([
    [{ 'a.sql': dump, 'b.sql': dump }, /name one, such as a\.sql or b\.sql/],
    [{ 'a.sql': dump, 'b.xml': serverData(wholeUser) }, /name one, such as a\.sql/],
    [{ 'a.sql.gz': gzipSync(dump) }, /a\.sql\.gz.*gunzip/],
  ])('is refused with the name of the dump where that is not clear (%#)', async (files, sentence) => {
    await expect(imported({ ...files, ...security })).rejects.toThrow(sentence);
  });
});

describe('a Prosody on SQL', () => {
  test.each<[string, Files]>([
    ['beside files', { ...prosody, 'prosody.sqlite': '' }],
    ['under another name', { ...prosody, 'chat.sqlite3': '' }],
    ['alone', { 'prosody.sqlite': '', 'prosody.pid': '1' }],
  ])('its database %s is refused', async (_title, files) => {
    await expect(imported(files)).rejects.toThrow(/\.sqlite3?: .*SQL database.*prosody-migrator/);
  });

  test('files that are years old are imported with their date', async () => {
    const folder = folderWith(prosody);
    const then = new Date('2021-03-04T12:00:00Z');
    for (const file of Object.keys(prosody)) utimesSync(join(folder, file), then, then);
    expect([...(await importPath(folder, memoryStore())).tally.warnings.keys()].join()).toMatch(/2021-03-04.*SQL/);
  });
});

describe('namespaces', () => {
  test("that of the XEP's drafts gives the same account", async () => {
    const draft = serverData(wholeUser).replace('urn:xmpp:pie:0', 'http://www.xmpp.org/extensions/xep-0227.html#ns');
    const [one, other] = [await imported({ a: serverData(wholeUser) }), await imported({ a: draft })];
    expect([other.counts, other.skipped]).toEqual([one.counts, []]);
    expect(await exported(other.store, juliet)).toBe(await exported(one.store, juliet));
  });

  test('an unknown one is named', async () => {
    const a = serverData(wholeUser).replace('urn:xmpp:pie:0', 'urn:xmpp:pie:7');
    await expect(imported({ a })).rejects.toThrow('a:1: the namespace "urn:xmpp:pie:7" is not that of XEP-0227');
  });
});

test.each<[string, string, RegExp]>([
  ['Tue Mar 03 11:45:00 CET 2026', '2026-03-03T10:45:00.000Z', /^$/],
  ['Fri Jul 03 11:45:00 PDT 2026', '2026-07-03T18:45:00.000Z', /^$/],
  ['Tue Mar 03 11:45:00 GMT+05:30 2026', '2026-03-03T06:15:00.000Z', /^$/],
  ['2026-03-03T11:45:00.250+0100', '2026-03-03T10:45:00.250Z', /^$/],
  ['20260303T11:45:00', '2026-03-03T11:45:00.000Z', /^$/],
  ['Tue Mar 03 11:45:00 IST 2026', '2026-03-03T11:45:00.000Z', /ambiguous.* IST$/],
  ['yesterday', '2026-11-23T00:00:00.000Z', /in an unknown form/],
])('the time %s reaches a client as %s', async (stamp, expected, said) => {
  const delay = `<delay xmlns="urn:xmpp:delay" from="localhost" stamp="${stamp}"/>`;
  const { store, warnings, skipped } = await imported({
    a: serverData(`<user name="juliet"><offline-messages>${chat('a', delay + delay)}</offline-messages>
      <archive xmlns="urn:xmpp:pie:0#mam">${resultXml('b', stamp)}</archive></user>`),
  });
  const stamps = (await exported(store, juliet)).match(/(?<=stamp=")[^"]*/g);
  expect(stamps).toEqual(stamp === 'yesterday' ? [expected] : [expected, expected]);
  expect([...warnings, ...skipped].join()).toMatch(said);
});

describe('advice', () => {
  const history = {
    a: serverData(`<user name="juliet">${scramXml()}
      <archive xmlns="urn:xmpp:pie:0#mam">${resultXml('a', '2026-11-20T00:00:00Z')}</archive></user>`),
  };
  const adviceWith = async (files: Files, keys: object) => (await imported(files, memoryStore(), true, keys)).settings;

  test('a history that is kept for ever needs none, and another has the day on which it begins to go', async () => {
    const settings = await adviceWith(history, { archive: { days: false } });
    expect(settings).toEqual([]);
    expect(configurationOf(await adviceWith(history, { archive: { days: 365 } }))).toContain('on 2027-11-20');
  });

  test('SCRAM is advised only where logins depend on keys', async () => {
    const auth = { ...config.auth, mechanisms: ['PLAIN'] };
    const isAdvised = async (files: Files, keys = {}) =>
      (await adviceWith(files, { auth, ...keys })).some(({ key }) => key === 'auth.mechanisms');
    const keyless = { a: serverData('<user name="juliet"/>') };
    expect([await isAdvised(history), await isAdvised(history, { ldap: {} }), await isAdvised(keyless)]).toEqual([
      true,
      false,
      false,
    ]);
  });

  test('another domain for rooms comes with a warning where it hides rooms', async () => {
    const { store } = await imported(prosody);
    const moved = Object.entries(prosody).map(([name, text]) => [name.replace('chat%2e', 'muc%2e'), text]);
    const { warnings } = await imported(Object.fromEntries(moved), store, true, {
      rooms: { domain: 'chat.localhost' },
    });
    expect(warnings.join()).toContain('has rooms at chat.localhost');
  });
});

describe.skipIf(process.getuid === undefined)('owners of files', () => {
  const nobody = 65_534;
  const isRoot = process.getuid?.() === 0;
  const run = (path: string, data: string, isDryRun = false) =>
    runImport(loadConfig({ options: { data, auth: { iterations: 4_096 } } }), path, isDryRun, { write: () => {} });

  test.each(['.', 'localhost', 'localhost/roster', 'chat%2elocalhost'])(
    'the closed folder %s is named',
    async (closed) => {
      const folder = folderWith(
        Object.fromEntries(Object.entries(prosody).map(([name, text]) => [`in/${name}`, text])),
      );
      chmodSync(folder, 0o755);
      chmodSync(join(folder, 'in', closed), 0o000);
      onTestFinished(() => chmodSync(join(folder, 'in', closed), 0o755));
      // Root may read everything.
      if (isRoot) process.seteuid?.(nobody);
      const outcome = await run(join(folder, 'in'), join(folder, 'data'), true).finally(
        () => isRoot && process.seteuid?.(0),
      );
      expect(outcome.complaint).toContain(join(folder, 'in', closed));
      expect(outcome.complaint).toContain("can't be read (EACCES). Nothing was imported.");
    },
  );

  test.skipIf(!isRoot)(
    "root leaves all to the data directory's owner, or says that the directory is root's",
    async () => {
      const folder = folderWith(prosody);
      const data = folderWith({});
      mkdirSync(join(data, 'given'));
      chownSync(join(data, 'given'), nobody, nobody);
      expect((await run(folder, join(data, 'given'))).output).not.toContain('belongs to root');
      const names = readdirSync(join(data, 'given'));
      expect(names).toContain('secret');
      expect(names.filter((name) => statSync(join(data, 'given', name)).uid !== nobody)).toEqual([]);
      expect((await run(folder, join(data, 'new'))).output).toContain(`${join(data, 'new')} belongs to root`);
    },
  );
});
