/** The account commands and the server that has their data directory: there is one owner, and what a command changes
 *  holds at once. @module */
import { existsSync, mkdirSync, mkdtempSync, rmSync, statSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import {
  addAccount,
  changePassword,
  listAccounts,
  removeAccount,
  type AccountContext,
} from '../../../../src/cli/commands/account.ts';
import type { Accounts } from '../../../../src/server/changes/accounts.ts';
import { accountsAt, openControl } from '../../../../src/server/control/control.ts';
import { localServers } from '../../../../src/server/control/local-servers.ts';
import { withAccounts } from '../../../../src/server/control/account-access.ts';
import type { RunningServer } from '../../../../src/server/running-server.ts';
import { explainError } from '../../../../src/server/data/server-error.ts';
import { startServer } from '../../../../src/server/start.ts';
import type { Log } from '../../../../src/runtime/log.ts';
import { ownerOf } from '../../../../src/stores/sqlite/owner.ts';
import { sqliteStore } from '../../../../src/stores/sqlite/sqlite.ts';
import { KeptLog } from '../../runtime/running.ts';
import { Connection } from '../../../support/world/connection.ts';
import { quiet, settingsOf } from '../../../support/world/sockets.ts';

let root: string;
let data: string;
let server: RunningServer | undefined;
let connections: Connection[];
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'waystate-reach-'));
  data = join(root, 'data');
  connections = [];
  vi.stubEnv('XDG_RUNTIME_DIR', join(root, 'runtime'));
  mkdirSync(join(root, 'runtime'));
});
afterEach(async () => {
  for (const connection of connections) connection.drop();
  await server?.stop();
  server = undefined;
  vi.unstubAllEnvs();
  rmSync(root, { recursive: true });
});

const configOf = (settings: object = {}): ReturnType<typeof settingsOf> =>
  settingsOf(['c2s'], { data, insecurePlain: true, drainTimeoutMs: 50, limits: { closeTimeoutMs: 20 }, ...settings });
const serve = async (settings?: object, log: Log = quiet): Promise<void> =>
  void (server = await startServer(configOf(settings), { log }));

/** What a command is called with, and a password on its standard input. */
function context(password = 'first', more: Partial<AccountContext> = {}): AccountContext {
  const stdin = Readable.from([password]);
  return {
    config: configOf(),
    sources: { stdin, env: {}, terminal: { input: stdin, output: new PassThrough() } },
    ...more,
  };
}
const given = { passwordStdin: true } as const;

async function loggedIn(name: string, password: string): Promise<Connection> {
  const connection = await Connection.open(server?.addresses.c2s, 'plain');
  connections.push(connection);
  await connection.logIn(name, password);
  return connection;
}

describe('account, while the server runs', () => {
  beforeEach(async () => {
    await serve();
    expect(await addAccount(context(), 'juliet@localhost', given)).toEqual({
      exitCode: 0,
      output: 'Created the account juliet@localhost.',
    });
  });

  test('add and list go through it', async () => {
    await loggedIn('juliet', 'first');
    expect(await listAccounts(context())).toEqual({ exitCode: 0, output: 'juliet@localhost' });
    expect(await addAccount(context(), 'juliet@localhost', given)).toMatchObject({
      exitCode: 1,
      complaint: expect.stringContaining('already exists') as string,
    });
  });

  test('passwd ends the sessions that got in with the old password (RFC 6120 §4.9.3.16)', async () => {
    const juliet = await loggedIn('juliet', 'first');
    expect(await changePassword(context('second'), 'juliet@localhost', given)).toEqual({
      exitCode: 0,
      output: 'Changed the password of juliet@localhost. Its sessions have ended.',
    });
    expect((await juliet.element()).getChild('reset')).toBeDefined();
    await loggedIn('juliet', 'second');
  });

  test('passwd --keep-sessions lets them go on', async () => {
    const juliet = await loggedIn('juliet', 'first');
    expect(await changePassword(context('second'), 'juliet@localhost', { ...given, keepSessions: true })).toMatchObject(
      { output: 'Changed the password of juliet@localhost. Its open sessions continue.' },
    );
    expect((await juliet.ask('<iq id="p" type="get"><ping xmlns="urn:xmpp:ping"/></iq>')).attrs).toMatchObject({
      id: 'p',
      type: 'result',
    });
  });

  test('remove ends the sessions, and there is no such account any more (XEP-0077 §3.2)', async () => {
    const juliet = await loggedIn('juliet', 'first');
    expect(await removeAccount(context(), 'juliet@localhost', { yes: true })).toEqual({
      exitCode: 0,
      output: 'Removed the account juliet@localhost.',
    });
    expect((await juliet.element()).getChild('not-authorized')).toBeDefined();
    expect(await removeAccount(context(), 'juliet@localhost', { yes: true })).toMatchObject({
      exitCode: 1,
      complaint: expect.stringContaining('There is no account') as string,
    });
    await expect(loggedIn('juliet', 'first')).rejects.toThrow('not-authorized');
  });

  test('an account of a domain that it does not serve can be removed, too', async () => {
    await addAccount(context(), 'juliet@old.example', given);
    expect(await removeAccount(context(), 'juliet@old.example', { yes: true })).toMatchObject({ exitCode: 0 });
    expect(await listAccounts(context())).toMatchObject({ output: 'juliet@localhost' });
  });

  test('a second server on the same data is refused in one sentence that names the first and the key', async () => {
    const refusal: unknown = await startServer(configOf(), { log: quiet }).then(
      () => 'it started',
      (error: unknown) => error,
    );
    expect(explainError(refusal, configOf())).toMatch(
      new RegExp(
        `^The data directory ${data} is in use by process ${process.pid} at ${server?.addresses.c2s}, `
          + 'since [\\d :-]+ UTC: stop that process, or choose another directory with --data or the key data\\.$',
      ),
    );
  });
});

describe('account, and who can not be reached', () => {
  test('an owner that takes no calls is named, with what can be done', async () => {
    const store = await sqliteStore({ directory: data, exclusive: true });
    await expect(withAccounts(configOf(), quiet, async () => {}, 0)).rejects.toThrow(
      new RegExp(`in use by process ${process.pid}, since .* This command can't reach that process`),
    );
    await store.close();
  });

  test('a server that was killed is not asked: its socket and its word are left, and nobody has the lock', async () => {
    await serve();
    await addAccount(context(), 'juliet@localhost', given);
    const { control = '' } = ownerOf(data) ?? {};
    const left = ownerOf(data);
    await server?.stop();
    server = undefined;
    const { describe: leave } = await import('../../../../src/stores/sqlite/owner.ts');
    if (left !== undefined) leave(data, left);
    expect([existsSync(control), await listAccounts(context())]).toEqual([
      false,
      { exitCode: 0, output: 'juliet@localhost' },
    ]);
  });
});

describe('control', () => {
  const calls: unknown[][] = [];
  const accounts: Accounts = {
    list: async (...all) => (
      calls.push(all),
      Array.from({ length: 5_000 }, (_, index) => `user-${index}@localhost` as BareJid)
    ),
    add: async () => Promise.reject(new Error('the disk is full')),
    changePassword: async (...all) => (calls.push(all), true),
    setDisabled: async () => false,
    rebind: async () => false,
    listDisabled: async () => [],
    lacking: async () => [],
    invite: async () => ({}),
    revoke: async () => false,
    remove: async () => false,
  };
  /** What comes back for something that no command would say. */
  const said = (path: string, line: string): Promise<string> =>
    text(
      connect(path)
        .on('error', () => {})
        .end(line),
    ).catch(() => 'cut off');

  test('it is for its user alone, and gone with the server', async () => {
    const control = await openControl(accounts, root);
    expect([control.path, statSync(join(root, 'control')).mode & 0o777]).toEqual([
      join(root, 'control', 'socket'),
      0o700,
    ]);
    expect(await accountsAt(control.path).list('localhost')).toHaveLength(5_000);
    expect(await accountsAt(control.path).remove('nobody@localhost' as BareJid)).toBe(false);
    await expect(accountsAt(control.path).add('a@localhost' as BareJid, {} as never)).rejects.toThrow(
      'the disk is full',
    );
    await control.close();
    expect(existsSync(join(root, 'control'))).toBe(false);
  });

  test('a data directory with a path that is too long for a socket has it elsewhere', async () => {
    const long = join(root, ...Array.from({ length: 12 }, () => 'a-directory-name'));
    mkdirSync(long, { recursive: true });
    const control = await openControl(accounts, long);
    expect(control.path.startsWith(tmpdir())).toBe(true);
    expect(statSync(join(control.path, '..')).mode & 0o777).toBe(0o700);
    expect(await accountsAt(control.path).remove('nobody@localhost' as BareJid)).toBe(false);
    await control.close();
    expect(existsSync(control.path)).toBe(false);
  });

  test('what is no call is answered, and hurts nobody', async () => {
    const control = await openControl(accounts, root);
    const badCalls = [
      '{',
      'null',
      '[]',
      '{"call":"constructor","given":[]}',
      '{"call":"remove","given":["no account"]}',
      '{"call":"remove","given":["A@localhost"]}',
      '{"call":"remove"}',
    ];
    for (const line of badCalls) expect(await said(control.path, `${line}\n`), line).toMatch(/^\{"error":/);
    expect(await said(control.path, 'x'.repeat(70_000))).toMatch(/^(cut off)?$/);
    expect(await said(control.path, 'no line')).toBe('');
    expect(await accountsAt(control.path).remove('nobody@localhost' as BareJid)).toBe(false);
    await control.close();
  });
});

describe('account add, and which data directory is meant', () => {
  const here = (): AccountContext => context('first', { isByDefault: true });

  test('before the first start it makes one, and says where', async () => {
    expect(await addAccount(here(), 'juliet@localhost', given)).toMatchObject({
      exitCode: 0,
      complaint: `Created the data directory ${data}. Start the server in the current folder, or with --data ${data}`,
    });
    expect(await addAccount(here(), 'romeo@localhost', given)).toEqual({
      exitCode: 0,
      output: 'Created the account romeo@localhost.',
    });
    await serve();
    await loggedIn('juliet', 'first');
  });

  test('it makes none while a server of that domain runs with another, and names that', async () => {
    await serve({ data: join(root, 'elsewhere') });
    expect((await localServers()).map((each) => each.data)).toEqual([join(root, 'elsewhere')]);
    expect(await addAccount(here(), 'juliet@localhost', given)).toMatchObject({
      exitCode: 1,
      complaint: expect.stringContaining(
        `add --data ${join(root, 'elsewhere')}; to create a new one, add --data ${data}`,
      ) as string,
    });
    expect(existsSync(data)).toBe(false);
    expect(await addAccount(here(), 'juliet@example.org', given)).toMatchObject({ exitCode: 0 });
    expect(await addAccount(here(), 'juliet@localhost', given)).toMatchObject({
      exitCode: 0,
      complaint:
        `Note: the account is in ${data}, but the running server for this domain uses another data directory: `
        + `--data ${join(root, 'elsewhere')}`,
    });
    await server?.stop();
    server = undefined;
    expect(await localServers()).toEqual([]);
  });
});

test('start: accounts of a domain that is not served are counted and named, and how they are brought along', async () => {
  for (const jid of ['juliet@old.example', 'romeo@old.example', 'nurse@localhost'])
    await addAccount(context(), jid, given);
  const log = new KeptLog();
  await serve({}, log);
  expect(log.lines.filter(({ sentence }) => sentence.includes('old.example'))).toMatchObject([
    {
      facts: { domain: 'old.example', accounts: 2 },
      sentence: expect.stringContaining('waystate account move old.example localhost') as string,
    },
  ]);
});
