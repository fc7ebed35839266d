/** Each change has the same checks, consequences and audit record through every interface. @module */
import { expect, test } from 'vitest';
import type { EmbeddedServerOptions } from '../../../../src/index.ts';
import type { AuditRecord } from '../../../../src/runtime/audit-log.ts';
import { operationsByName } from '../../../../src/server/operations/all.ts';
import { withConsole } from '../../console/client.ts';
import { temporaryFolder } from '../../embedded/embedded.ts';
import { fakeDirectory } from '../logins/fake-directory.ts';
import { visit } from '../pages/visiting.ts';
import type { Connection } from '../../../support/world/connection.ts';
import { adaptersOf, type Input } from './adapters.ts';
import { rows, untouched } from './changes.ts';
import { logInDevice, performOn } from './live-server.ts';

async function start(options: EmbeddedServerOptions = {}) {
  const data = temporaryFolder();
  const ports = { c2s: 0, c2sTls: 0, http: 0, https: false } as const;
  const limits = { stanzasPerSecond: 10_000, closeTimeoutMs: 20 };
  const started = await withConsole({ data, ports, limits, admins: ['prince@localhost'], ...options }, []);
  const { server, online, stranger, connect } = started;
  const adapters = Object.entries(adaptersOf(server, data, await online('prince'), await stranger.logIn('prince')));
  async function accepts(name: string, password: string): Promise<boolean> {
    const client = await connect();
    return client
      .logIn(name, password)
      .then(
        () => true,
        () => false,
      )
      .finally(() => client.drop());
  }
  return { ...started, data, adapters, accepts };
}

/** `open` if the server still answers the client, or else the condition of the stream error. */
async function stateOf(client: Connection): Promise<string> {
  client.send('<iq id="alive" type="get" to="localhost"><ping xmlns="urn:xmpp:ping"/></iq>');
  for (;;) {
    const element = await client.element();
    if (element.attrs['id'] === 'alive') return 'open';
    if (element.getName() === 'error') return element.getChildElements()[0]!.name;
  }
}

const lineOf = ({ by, action, targets, details = {} }: AuditRecord): string =>
  [by, action, ...targets, ...Object.entries(details).map((pair) => pair.join('='))].join(' ');

const withoutRandomParts = (line: string): string =>
  line.replace(/\b[\da-f]{12,}\b/g, 'ID').replace(/\d{4}-\S+Z/, 'TIME');

test('the table has every operation that changes something', () => {
  const changing = [...operationsByName].flatMap(([name, { audit }]) => (audit === undefined ? [] : name));
  expect(new Set(rows.flatMap(({ change: [name], record }) => (record === undefined ? [] : name)))).toEqual(
    new Set(changing),
  );
});

test('each change has the same results through every interface', async () => {
  const { server, adapters, accepts, facts, log } = await start();
  const perform = performOn(server);
  const records = () => facts('administrative action') as unknown as AuditRecord[];
  const logIn = (name: string, token?: string) => logInDevice({ c2sTls: server.addresses.c2sTls }, name, 1, token);
  const cases = rows.flatMap((row) =>
    adapters.map(([way, adapter]) => ({ ...row, ...row.except?.[way], way, adapter })),
  );
  for (const [index, { change, before = [], record, user, shows, way, adapter }] of cases.entries()) {
    const NAME = `user${index}x`;
    await Promise.all([server.accounts.create(NAME, 'secret'), server.rooms.create(NAME)]);
    const { url } = await server.admin.accounts.passwordLink({ account: NAME });
    const { client, token, jid: SESSION } = await logIn(NAME);
    const { items } = await server.admin.devices.list({ account: NAME });
    const words: Record<string, unknown> = { NAME, SESSION, DEVICE: items[0]?.device };
    const filled = <T>(value: T): T =>
      JSON.parse(
        JSON.stringify(value).replace(/[A-Z]{2,}/g, (word) => (words[word] as string | undefined) ?? word),
      ) as T;
    for (const step of before) words['ID'] = (await perform(...filled(step)))['id'];
    const earlier = records().length;

    const isMade = await adapter.make(change[0], filled(change[1]) as Input);
    if (isMade !== undefined) {
      const session = await stateOf(client);
      const returned = await logIn(NAME, token);
      returned.client.drop();
      const seen = {
        isMade,
        records: records().slice(earlier).map(lineOf).map(withoutRandomParts),
        session,
        token: returned.outcome.name === 'success' ? 'valid' : 'void',
        link: (await visit(url)).gist.startsWith('200') ? 'valid' : 'void',
        password: (await accepts(NAME, 'secret'))
          ? 'secret'
          : (await accepts(NAME, 'a new password'))
            ? 'a new password'
            : 'none',
        shows: shows && JSON.stringify(await perform(shows[0], filled(shows[1]))).includes(filled(shows[3])),
      };
      expect.soft(seen, `${JSON.stringify(change)} through ${way}`).toEqual({
        isMade: record !== undefined,
        records: record === undefined ? [] : [withoutRandomParts(`${adapter.by} ${filled(record)}`)],
        ...untouched,
        ...user,
        shows: shows && shows[2] === 'has',
      });
    }
    client.drop();
  }
  expect(log.lines.filter(({ level }) => level === 'error')).toEqual([]);
}, 300_000);

test('with a directory no interface stores a password', async () => {
  const url = await fakeDirectory({ search: () => ({ entries: [['uid=prince', { uid: ['prince', 'juliet'] }]] }) });
  const { server, data, adapters, online, log } = await start({
    ldap: { url, startTls: false, base: 'o=people', timeoutMs: 30_000 },
  });
  const juliet = await online('juliet');
  const warnings = () => log.lines.filter(({ sentence }) => sentence.includes('has to be set there')).length;
  for (const [way, adapter] of adapters) {
    const earlier = warnings();
    const isMade = await adapter.make('accounts.setPassword', { account: 'juliet@localhost', password: 'a rose' });
    // Released programs call this method to end sessions.
    const expected = way === 'server.accounts and rooms' ? [true, 'reset', 1] : [false, 'open', 0];
    expect([isMade, await stateOf(juliet), warnings() - earlier], way).toEqual(expected);
  }
  await server.stop();
  const { accepts } = await start({ data });
  expect([await accepts('juliet', 'secret'), await accepts('juliet', 'a rose')]).toEqual([true, false]);
});

test('with nodeprep no interface adds an account that clients could not reach', async () => {
  const { server, adapters } = await start({ nodeprep: true });
  for (const [, adapter] of adapters)
    await adapter.make('accounts.add', { account: 'weiß@localhost', password: 'a rose' });
  // The addresses in a client's form are respelled before the core sees them.
  expect(await server.accounts.list()).toEqual(['prince@localhost', 'weiss@localhost']);
});

test('the refused login of a disabled account stores no token', async () => {
  const { accounts, admin, addresses } = (await start()).server;
  await accounts.create('juliet', 'secret');
  await accounts.disable('juliet');
  expect(String((await logInDevice({ c2sTls: addresses.c2sTls }, 'juliet', 1)).outcome)).toContain('account-disabled');
  expect((await admin.devices.list({ account: 'juliet' })).items).toEqual([]);
});
