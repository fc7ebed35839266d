/** The store of a node does what every store must, also while others write. @module */
import { beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { shardOf } from '../../../../src/core/store/shards.ts';
import { postgresStore } from '../../../../src/stores/postgres.ts';
import { joined } from '../../../../src/stores/postgres/appends.ts';
import { fencedFunction } from '../../../../src/stores/postgres/cluster/functions.ts';
import { Connection } from '../../../../src/stores/postgres/connection.ts';
import { sendableOf } from '../../../../src/stores/postgres/procedures.ts';
import { migrations } from '../../../../src/stores/postgres/schema.ts';
import { archiveContract, retentionContract, waitingContract } from '../../stores/contract-archive.ts';
import { inboxContract } from '../../stores/contract-inbox.ts';
import { create, jid, juliet, record, romeo } from '../../stores/fixtures.ts';
import { Line } from '../../stores/postgres/line.ts';
import { runsPgBouncer, transactionPooler } from '../../stores/postgres/pgbouncer.ts';
import type { FakeMember } from './member.ts';
import { eventually, logInto, sharesOf, withNodes } from './suite.ts';

const textOf = (request: Parameters<typeof sendableOf>[0]): string => joined([sendableOf(request)]).texts.join();

const appending = (owner: BareJid, peer: string, at = 1) =>
  ({ op: 'archive.append', entries: [{ owner, peer, at, xml: '<a/>' }] }) as const;
const append = async ({ store }: FakeMember, ...entry: Parameters<typeof appending>): Promise<number> =>
  ((await store.perform(appending(...entry)))[0] as { id: number }).id;
const archiveOf = async ({ store }: FakeMember, owner: BareJid) =>
  (await store.perform({ op: 'archive.read', owner, isLast: false, limit: 9999, maxLength: Infinity }))?.messages;

withNodes('store', (nodes) => {
  const { database } = nodes;

  // All other operations have the same text as those of a single server.
  describe('contract', () => {
    let member: FakeMember;
    beforeEach(async () => void (member = await nodes.open('a')));
    for (const contract of [archiveContract, waitingContract, retentionContract, inboxContract])
      contract((request) => member.store.perform(request));
  });

  async function two(): Promise<readonly [FakeMember, FakeMember]> {
    const [a, b] = [await nodes.open('a'), await nodes.open('b')];
    await Promise.all([create(a.store.perform, juliet), create(b.store.perform, romeo)]);
    return [a, b];
  }

  /** A transaction of the node b that stays open as long as the test wants. */
  async function transaction(request: string) {
    const connection = await Connection.open({ url: database.url() }, 'test');
    await connection.run('BEGIN');
    await connection.rows(`SELECT ${fencedFunction}(id, true, $1) FROM life WHERE node = 'b'`, `[${request}]`);
    return { commit: () => connection.run('COMMIT').finally(() => connection.close()) };
  }
  const somebodyWaits = (): Promise<void> =>
    eventually(() => database.sql('SELECT FROM pg_locks WHERE NOT granted')).not.toEqual([]);

  test('numbers of one millisecond are unique and grow for each owner, also where two nodes meet the same new peers in opposite orders', async () => {
    const [a, b] = await two();
    const peers = Array.from({ length: 250 }, (_, index) => `p${index}@d.example`);
    const ids = await Promise.all([
      Promise.all(peers.map((peer) => append(a, juliet, peer))),
      Promise.all(peers.toReversed().map((peer) => append(b, romeo, peer))),
    ]);
    expect(new Set(ids.flat()).size).toBe(500);
    expect(await archiveOf(b, juliet)).toMatchObject(peers.map((peer, index) => ({ peer, id: ids[0][index] })));
    expect((await archiveOf(a, romeo))?.map(({ id }) => id)).toEqual(ids[1]);
  });

  test('no message waits for the commit of another node', async () => {
    const [a] = await two();
    const open = await transaction(textOf(appending(romeo, juliet)));
    await append(a, juliet, romeo);
    await open.commit();
    expect(await database.sql('SELECT FROM archive')).toHaveLength(2);
  });

  test('a request that waits for a lock is tried until it succeeds, and the lease is renewed meanwhile', async () => {
    const [a] = await two();
    const open = await transaction(textOf(appending(romeo, 'nurse@d.example')));
    const appended = append(a, juliet, 'nurse@d.example');
    await somebodyWaits();
    const since = Date.now();
    await eventually(() => database.sql(`SELECT FROM life WHERE node = 'a' AND renewed > ${since + 300}`)).toHaveLength(
      1,
    );
    await open.commit();
    expect(await archiveOf(a, juliet)).toMatchObject([{ id: await appended, peer: 'nurse@d.example' }]);
  });

  test('an expiry leaves the peer of a message that another node is writing', async () => {
    const [a] = await two();
    await append(a, juliet, 'nurse@d.example');
    const open = await transaction(textOf(appending(romeo, 'nurse@d.example', 9)));
    expect(await a.store.perform({ op: 'archive.expire', before: 5, limit: 9 })).toBe(1);
    await open.commit();
    expect(await archiveOf(a, romeo)).toMatchObject([{ peer: 'nurse@d.example' }]);
  });

  test('an expiry leaves the text of a message that another node is putting into the offline store', async () => {
    const [a] = await two();
    const open = await transaction(
      textOf({
        op: 'offline.append',
        account: romeo,
        at: 1,
        xml: '',
        limit: 9,
        archived: await append(a, romeo, juliet),
      }),
    );
    const expired = a.store.perform({ op: 'archive.expire', before: 5, limit: 9 });
    await somebodyWaits();
    await Promise.all([open.commit(), expired]);
    expect((await a.store.perform({ op: 'offline.read', account: romeo, maxBytes: 99 })).messages).toMatchObject([
      { xml: '<a/>' },
    ]);
  });

  test('an account that is made while another node removes it repeats no version of its roster', async () => {
    const [a] = await two();
    const last = await a.store.perform({ op: 'roster.write', account: romeo, record: record(juliet), at: 500 });
    const open = await transaction(textOf({ op: 'account.remove', account: romeo }));
    const made = create(a.store.perform, romeo);
    await somebodyWaits();
    await Promise.all([open.commit(), made]);
    expect((await a.store.perform({ op: 'roster.read', account: romeo })).version).toBeGreaterThan(last);
  });

  test.each(['question', 'answer'] as const)('a write is done once when the %s of its commit is lost', async (lost) => {
    const line = await Line.to(database);
    const a = await nodes.open('a', { database: { url: line.url } });
    await create(a.store.perform);
    const [id] = await Promise.all([
      append(a, juliet, romeo),
      line.lose(lost, 'COMMIT').then((socket) => socket.destroy()),
    ]);
    expect(await archiveOf(a, juliet)).toMatchObject([{ id }]);
  });

  test.runIf(runsPgBouncer)('nodes work behind a pooler in transaction mode, and exclude a single server', async () => {
    const options = { database: { url: await transactionPooler(database), busyTimeoutMs: 50_000 } };
    const single = await postgresStore(options.database);
    const starting = nodes.start('a', options);
    await create((request) => single.perform(request));
    await eventually(() => database.sql("SELECT FROM pg_locks WHERE locktype = 'advisory'")).toHaveLength(1);
    expect(await database.sql('SELECT FROM life')).toEqual([]);
    await single.close();
    const [a, b] = [await starting, await nodes.start('b', options)];
    await sharesOf(a, b).toEqual([3, 3]);
    await Promise.all([append(a, juliet, romeo), append(b, juliet, romeo)]);
    expect(await archiveOf(b, juliet)).toHaveLength(2);
    await expect(postgresStore(options.database)).rejects.toThrow('is in use by a cluster');
    await b.cluster.end();
    await sharesOf(a).toEqual([6]);
    await a.cluster.end();
  });

  test('no change under the lock of an account is lost', async () => {
    const [a, b] = await two();
    const place = { account: juliet, space: 's', key: '' };
    await Promise.all(
      [a, b, a, b, a, b].map(({ store }) =>
        store.withLock(juliet, async () =>
          store.perform({
            op: 'document.write',
            ...place,
            xml: `${(await store.perform({ op: 'document.read', ...place })) ?? ''}x`,
          }),
        ),
      ),
    );
    expect(await a.store.perform({ op: 'document.read', ...place })).toBe('xxxxxx');
  });

  test('a clock that jumps an hour ahead is noticed at once', async () => {
    const a = await nodes.start('a');
    const { now } = Date;
    const clock = vi.spyOn(Date, 'now').mockImplementation(() => now() + 3_600_000);
    onTestFinished(() => clock.mockRestore());
    expect(Math.abs(a.cluster.aheadMs - 3_600_000)).toBeLessThan(600_000);
    await eventually(() => a.logged.join()).toContain('ahead of the database');
  });

  test('notes are replaced and removed, and follow their owners when the number of shards changes', async () => {
    const a = await nodes.start('a');
    const notes = Array.from({ length: 20 }, (_, index) => ({
      owner: jid(`ü${index}@d.example`),
      key: 'k',
      text: '{"b":1,"a":2}',
    }));
    await Promise.all(
      notes
        .map((note) => ({ ...note, shard: shardOf(note.owner, 6) }))
        .flatMap((note) => [
          ...[{ text: 'old' }, {}, { key: 'gone' }].map((change) =>
            a.store.perform({ op: 'note.write', ...note, ...change }),
          ),
          a.store.perform({ op: 'note.remove', ...note, key: 'gone' }),
        ]),
    );
    await a.stop();
    const b = await nodes.start('b', { shards: 5 });
    await sharesOf(b).toEqual([5]);
    for (const shard of b.shards)
      expect(new Set(await b.store.perform({ op: 'note.list', shard }))).toEqual(
        new Set(notes.filter(({ owner }) => shardOf(owner, 5) === shard)),
      );
  });

  test('a node takes over what a single server has stored in the first schema, and numbers on above it', async () => {
    const url = await database.database('former');
    await database.sql(
      `SET ROLE waystate; CREATE SCHEMA waystate; ${migrations[0]}; UPDATE waystate_version SET migrations = 1; UPDATE retired SET archive_id = 7000;
      INSERT INTO account (jid, roster_version, offline_sequence) VALUES ('${juliet}', 0, 0)`,
      'former',
    );
    expect(await append(await nodes.open('a', { database: { url } }), juliet, romeo)).toBe(7001);
  });

  test.for(['node', 'single server'])('a %s upgrades the tables after a dump, and blocks no query', async (kind) => {
    const name = `dumped_${kind.length}`;
    const url = await database.database(name);
    await database.sql(
      `SET ROLE waystate; CREATE SCHEMA waystate; ${migrations[0]}; UPDATE waystate_version SET migrations = 1`,
      name,
    );
    const dump = await Connection.open({ url }, 'pg_dump');
    await dump.run('BEGIN; LOCK TABLE archive, account IN ACCESS SHARE MODE');
    const logged: string[] = [];
    const options = { url, log: logInto(logged) };
    const opening = kind === 'node' ? nodes.open('a', { database: options }) : postgresStore(options);
    await eventually(() => logged.join()).toMatch(/waiting to upgrade the tables.*"application":"pg_dump"/);
    expect(await database.sql('SELECT FROM pg_locks WHERE NOT granted')).toEqual([]);
    await dump.close();
    const opened = await opening;
    if ('perform' in opened) await opened.close();
    expect(await database.sql('SELECT migrations FROM waystate.waystate_version', name)).toEqual([
      { migrations: migrations.length },
    ]);
    expect(logged.filter((line) => line.includes('waiting to upgrade'))).toHaveLength(1);
  });

  test('other functions stay as long as a node that uses them lives', async () => {
    const old = await nodes.open('a');
    const theirs = "SELECT FROM pg_proc WHERE proname = 'fenced_0123456789ab'";
    await database.sql(
      "SET ROLE waystate; CREATE FUNCTION fenced_0123456789ab() RETURNS integer LANGUAGE sql AS 'SELECT 1'; "
        + "UPDATE life SET functions = '0123456789ab'",
    );
    await nodes.open('b');
    expect(await database.sql(theirs)).toHaveLength(1);
    await old.stop();
    await nodes.open('c');
    expect(await database.sql(theirs)).toEqual([]);
  });
});
