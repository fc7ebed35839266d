/** A whole server, and the commands, with their store in PostgreSQL. @module */
import { EventEmitter } from 'node:events';
import { readFileSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { listAccounts } from '../../../../src/cli/commands/account.ts';
import type { AccountContext } from '../../../../src/cli/commands/account.ts';
import { copyStore } from '../../../../src/cli/commands/copy.ts';
import { moveAccounts } from '../../../../src/cli/commands/move.ts';
import { withAccounts } from '../../../../src/server/control/account-access.ts';
import { startServer } from '../../../../src/server/start.ts';
import { verifyServer } from '../../../../src/cli/commands/verify.ts';
import type { Store } from '../../../../src/core/store/store.ts';
import { openDatabase } from '../../../../src/stores/sqlite/sqlite-database.ts';
import { sqliteStore } from '../../../../src/stores/sqlite/sqlite.ts';
import { tables } from '../../../../src/stores/tables.ts';
import { readScenario, runScenario } from '../../../scenarios/scenario.ts';
import {
  contentOf,
  credentials,
  fill,
  jid,
  juliet,
  listing,
  romeo,
  roomRecord,
  setAside,
  temporaryDirectory,
  verona,
} from '../../stores/fixtures.ts';
import { password } from '../../stores/postgres/cluster.ts';
import { withPostgres } from '../../stores/postgres/suite.ts';
import { quiet, settingsOf, Sockets } from '../../../support/world/sockets.ts';
import { waystate } from '../../cli/command-line.ts';

const scenarios = join(import.meta.dirname, '../../../scenarios');

/** Something for every table, and more than a page for one. */
async function fillAll(store: Store): Promise<void> {
  const tybalt = jid('tybalt@capulet.example');
  for (const account of [tybalt, juliet, romeo]) await fill((request) => store.perform(request), account);
  await store.perform({ op: 'account.remove', account: tybalt });
  await setAside((request) => store.perform(request), romeo, { upTo: 1 });
  // Only the archive has this message.
  const logged = (position: number) => ({ owner: romeo, peer: juliet, at: 5, xml: '<message/>', log: { position } });
  await store.perform({ op: 'archive.append', entries: [logged(3)] });
  await setAside((request) => store.perform(request), romeo, { upTo: 1 });
  await store.perform({ op: 'privacy.write', account: romeo, xml: '<lists/>' });
  await store.perform({ op: 'note.write', shard: 0, owner: romeo, key: '1 0 1', text: '{}' } as never);
  await store.perform({ op: 'room.write', record: roomRecord(verona, 'Mantua'), listing: listing(verona, 'Verona') });
  await store.perform({
    op: 'archive.append',
    entries: Array.from({ length: 600 }, () => ({
      owner: verona,
      peer: `${verona}/J`,
      sender: juliet,
      at: 1_800_000_000_000,
      xml: "<a>\\ ' 🎉</a>",
    })),
  });
  await store.close();
}

function rowsIn(directory: string): readonly (readonly string[])[] {
  using database = openDatabase({ directory });
  return tables.map((table) =>
    database
      .prepare(`SELECT * FROM ${table}`)
      .all()
      .map((row) => JSON.stringify(row))
      .sort(),
  );
}

withPostgres('a server with PostgreSQL', (cluster, open) => {
  let data: string;
  beforeEach(() => void (data = temporaryDirectory()));
  afterEach(() => {
    rmSync(data, { recursive: true });
    vi.unstubAllEnvs();
  });
  const configOf = (store: unknown = cluster.url()) => settingsOf(['c2s'], { data, store, openRegistration: true });
  const overTcp = `postgres://waystate@${cluster.host}:${cluster.port}/waystate`;

  // Those about what is stored. Not roster.txt: it names versions, which only the store in memory counts from 1.
  test.each(
    readdirSync(scenarios).filter((name) =>
      /^(offline|documents|blocking-offline|privacy-lists|roster-|subscription|rooms-(affiliations|owners|messages)|sessions-not)/.test(
        name,
      ),
    ),
  )('plays the scenario %s', async (file) => {
    const world = await Sockets.start({ memory: false, data, store: cluster.url(), auth: { iterations: 4096 } });
    await runScenario(readScenario(readFileSync(join(scenarios, file), 'utf8')).lines, world).finally(() =>
      world.dispose(),
    );
  });

  test('holds the theorems of waystate verify', async () => {
    const server = await startServer(configOf(), { log: quiet });
    const printed: string[] = [];
    const context = { print: (text: string) => void printed.push(text), signals: new EventEmitter() };
    const { exitCode } = await verifyServer(
      server.addresses.c2s ?? '',
      { register: true, domain: 'localhost', profile: 'strict', runs: 4, seed: 4 },
      context,
    ).finally(() => server.stop());
    expect(exitCode, printed.join('\n')).toBe(0);
  });

  test('has its accounts changed while it runs, and while it does not', async () => {
    const [config, account] = [configOf(), jid('juliet@localhost')];
    const server = await startServer(config, { log: quiet });
    expect(
      await withAccounts(config, quiet, (accounts) => accounts.add(account, credentials())).finally(() =>
        server.stop(),
      ),
    ).toBe(true);
    expect(
      await waystate([
        'account',
        'remove',
        account,
        '--yes',
        '--data',
        data,
        '--store',
        overTcp,
        '--store-password-file',
        cluster.file('word', `${password}\n`),
      ]),
    ).toEqual({ code: 0, stdout: `Removed the account ${account}.\n`, stderr: '' });
    expect(readdirSync(data)).not.toContain('waystate.db');
  });

  test.each<[string, () => unknown]>([
    ['refuses the user or the password', () => overTcp.replace('@', ':hush@')],
    ['asks for a password', () => overTcp],
    ["which can't be read (ENOENT)", () => ({ url: overTcp, passwordFile: join(data, 'none') })],
    ['does not exist', () => cluster.url('none')],
    ['has the encoding LATIN1', () => cluster.database('latin', 'ENCODING LATIN1 TEMPLATE template0')],
    ["can't be reached (ENOENT)", () => `postgres://waystate:hush@localhost/waystate?host=${data}`],
  ])('says "%s" in one sentence that names the key', async (words, store) => {
    vi.stubEnv('PGPASSWORD', '');
    const { complaint } = await listAccounts({ config: configOf(await store()) } as AccountContext);
    expect(complaint).toContain(words);
    expect(complaint).toMatch(/^The PostgreSQL database .* the key store.*\.$/);
    expect(complaint).not.toMatch(/hush|\. /);
  });

  test('is copied there and back with every row as it was, and goes on counting', async () => {
    await fillAll(await sqliteStore({ directory: data }));
    const source = await sqliteStore({ directory: data });
    const batch = { id: 'b', at: 1, events: 1, bytes: 2, body: '{}' };
    const room = { room: 'large@rooms.example', creator: juliet };
    const affiliations = Array.from({ length: 40 }, (_, n) => ({ jid: `u${n}@d.example`, affiliation: 'member' }));
    for (const request of [
      {
        op: 'room.write',
        record: { ...room, options: {}, affiliations },
        listing: { ...room, name: '', isPublic: false },
      },
      { op: 'conversation.save', account: juliet, rows: [], list: { terms: 't', upTo: 1 } },
      { op: 'missed.write', account: juliet, rows: [['k', '{}']] },
      { op: 'offline.append', account: juliet, xml: '<message/>', at: 1, limit: 9, isExempt: true },
      { op: 'offline.share', room: room.room, name: 'n', xml: '<message/>', accounts: [juliet], at: 1, limit: 9 },
      { op: 'event.append', owner: juliet, at: 1, json: '{}' },
      { op: 'batch.replace', events: [], batches: [], by: [batch] },
      { op: 'idempotency.claim', account: juliet, key: 'k', digest: 'd', id: 'm', at: 1, since: 0 },
    ])
      await source.perform(request as never);
    await source.close();
    const { stdout } = await waystate(['store', 'copy', data, overTcp], { env: { PGPASSWORD: password } });
    expect(stdout).toContain(
      'Copied 2 accounts, 2 roster entries, 6 offline messages, '
        + '605 archived messages, 2 documents, 2 rooms, 2 nodes and 2 items from',
    );
    expect(stdout).toContain(`they stay in ${data}.`);
    expect(await copyStore(cluster.url(), join(data, 'back'))).toMatchObject({ exitCode: 0 });
    expect(rowsIn(join(data, 'back'))).toEqual(rowsIn(data));
    expect(rowsIn(data)).not.toContainEqual([]);
    const goOn = async (store: Store): Promise<unknown> => {
      for (const account of [jid('a@d.example'), jid('b@d.example'), juliet])
        await fill((request) => store.perform(request), account);
      return Promise.all([
        contentOf((request) => store.perform(request)),
        store.perform({ op: 'offline.read', account: juliet, maxBytes: 999 }),
        store.perform({ op: 'offline.read', account: romeo, maxBytes: 999, after: 0 }),
        store.close(),
      ]);
    };
    expect(await goOn(await open())).toEqual(await goOn(await sqliteStore({ directory: data })));
  });

  test('is not copied from a store that is missing or in use, nor into one that has anything', async () => {
    const complaintOf = async (from: string, to: string): Promise<unknown> => (await copyStore(from, to)).complaint;
    expect(await complaintOf(data, cluster.url())).toContain('There is no store');
    expect(await complaintOf(cluster.url('postgres'), data)).toContain('has no store');
    expect(await complaintOf(data, overTcp.replace('@', ':hush@'))).toContain('can read a password');
    const server = await sqliteStore({ directory: data, exclusive: true });
    expect(await complaintOf(data, cluster.url())).toContain('is in use by process');
    await Promise.all([fillAll(server), fillAll(await open())]);
    expect(await complaintOf(data, cluster.url())).toContain('is not empty');
    expect(await complaintOf(cluster.url(), data)).toContain('is not empty');
  });

  test('is copied whole or not at all', async () => {
    await fillAll(await sqliteStore({ directory: data }));
    using database = openDatabase({ directory: data });
    database.exec('ALTER TABLE item ADD COLUMN unknown TEXT');
    expect(await copyStore(data, cluster.url())).toMatchObject({ exitCode: 1 });
    expect(await cluster.sql('SELECT FROM account')).toEqual([]);
  });

  test('moves to another domain, but not in a dry run', async () => {
    await fillAll(await open());
    for (const [isTrial, domain] of [
      [true, 'capulet.example'],
      [false, 'new.example'],
    ] as const) {
      expect((await moveAccounts(configOf(), ['capulet.example', 'new.example'], isTrial)).output).toContain(
        ' 1 account, ',
      );
      expect(
        await cluster.sql('SELECT jid, count(*)::integer FROM account JOIN archive ON sender = jid GROUP BY jid'),
      ).toEqual([{ jid: `juliet@${domain}`, count: 600 }]);
    }
  });
});
