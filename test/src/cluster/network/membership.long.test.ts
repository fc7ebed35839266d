/** Nodes join, leave, are cut off, come back and are refused. Not here: what they store (store.long.test.ts), NATS
 *  alone (nats-transport.long.test.ts). @module */
import { expect, onTestFinished, test, vi } from 'vitest';
import { postgresStore } from '../../../../src/stores/postgres.ts';
import { postgresTables } from '../../../../src/stores/postgres/tables.ts';
import { create, juliet, romeo } from '../../stores/fixtures.ts';
import { Line } from '../../stores/postgres/line.ts';
import type { FakeMember } from './member.ts';
import { Nats } from './nats.ts';
import { eventually, sharesOf, withNodes } from './suite.ts';

/** The lease of a node that is to lose it. No test minds if a loaded machine has it do so once more. */
const leaseMs = 1_500;

const talk = (from: FakeMember, to: FakeMember, frame: string): Promise<void> =>
  eventually(() => {
    from.cluster.send(to.incarnation, frame);
    return to.frames;
  }).toContain(frame);

withNodes('membership', (nodes) => {
  const { database, nats } = nodes;

  test('who joins gets its share, and who leaves hands it back, with no move beside these', async () => {
    const [a, b] = await nodes.pair();
    nodes.witness.steps.length = 0;
    const c = await nodes.start('c');
    await sharesOf(a, b, c).toEqual([2, 2, 2]);
    await b.stop();
    await sharesOf(a, b, c).toEqual([3, 0, 3]);
    expect(nodes.witness.steps.filter((step) => step !== 'take' && step !== 'close')).toEqual([
      'move',
      'move',
      'move',
      'move',
    ]);
    await eventually(() => [a.met, c.met]).toEqual([
      [a.incarnation, c.incarnation],
      [a.incarnation, c.incarnation],
    ]);
  });

  test('nodes that start together on an empty database make one cluster', async () => {
    const url = await database.database('fresh');
    await sharesOf(
      ...(await Promise.all(['a', 'b', 'c'].map((name) => nodes.start(name, { database: { url } })))),
    ).toEqual([2, 2, 2]);
  });

  test('the very first frame of a new member is heard, also the longest', async () => {
    const [a, b] = [await nodes.start('a'), await nodes.start('b')];
    b.cluster.send(a.incarnation, '€'.repeat(100_000));
    await eventually(() => a.frames).toEqual(['€'.repeat(100_000)]);
  });

  test('the next home reads all that the last one has asked to write', async () => {
    const [a, b] = await nodes.pair();
    const read: number[] = [];
    b.onClose = (shard) =>
      Array.from({ length: 600 }, (_, key) =>
        b.store.perform({ op: 'note.write', shard, owner: juliet, key: String(key), text: '1' }),
      );
    a.onTake = async (shard) => read.push((await a.store.perform({ op: 'note.list', shard })).length);
    await b.stop();
    await eventually(() => read).toEqual([600, 600, 600]);
  });

  test('when all stop, no home closes while another drains, and nothing is left of them', async () => {
    const [a, b] = await nodes.pair();
    const states = () =>
      eventually(async () => (await database.sql('SELECT state FROM life ORDER BY node')).map(({ state }) => state));
    const slow = Promise.withResolvers<void>();
    b.onDrain = () => slow.promise;
    const stops = [b.stop()];
    await states().toEqual(['serving', 'leaving']);
    stops.push(a.stop());
    await states().toEqual(['drained', 'leaving']);
    expect(a.shards.size).toBe(3);
    slow.resolve();
    await Promise.all(stops);
    expect([a.shards.size, b.shards.size, await database.sql('SELECT FROM life')]).toEqual([0, 0, []]);
  });

  test('a restart of PostgreSQL and NATS costs no incarnation, shard or request', async () => {
    const [a, b] = await nodes.pair();
    nodes.witness.steps.length = 0;
    await Promise.all([database.stop('crash'), nats.stop()]);
    const made = create(b.store.perform);
    await Promise.all([database.start(), nats.start()]);
    expect(await made).toBe(true);
    await talk(a, b, 'again');
    expect(nodes.witness.steps).toEqual([]);
  });

  test('a node that is cut off from the database stops, and what it had asked is not done in its next incarnation', async () => {
    const line = await Line.to(database);
    const [a, b] = await nodes.pair({ leaseMs, database: { url: line.url } });
    const first = b.incarnation;
    line.down();
    await expect(create(b.store.perform)).rejects.toThrow('not a member');
    expect([b.cluster.hasLease(), b.shards.size]).toEqual([false, 0]);
    await sharesOf(a).toEqual([6]);
    line.up();
    await sharesOf(a, b).toEqual([3, 3]);
    expect(a.met).not.toContain(first);
    expect(await database.sql('SELECT FROM account')).toEqual([]);
  });

  test('a process that was held up for a lease knows so before any timer has run', async () => {
    const a = await nodes.start('a', { leaseMs });
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, leaseMs);
    expect(a.cluster.hasLease()).toBe(false);
    await eventually(() => a.incarnations.length > 1 && a.shards.size).toBe(6);
  });

  test('a node that hangs in a transaction loses it with its incarnation, and its locks too', async () => {
    const line = await Line.to(database);
    const [a, b] = [await nodes.start('a'), await nodes.open('b', { database: { url: line.url } })];
    await new Promise<void>((locked) => void b.store.withLock(romeo, () => new Promise(() => locked())));
    const hung = line.lose('question', 'COMMIT');
    const refused = expect(create(b.store.perform)).rejects.toThrow();
    await hung;
    await database.sql("UPDATE life SET lease = -1 WHERE node = 'b'");
    expect(await a.store.withLock(romeo, () => create(a.store.perform))).toBe(true);
    await refused;
  });

  test('after a failover that has lost writes a node begins anew, above every epoch that it has seen', async () => {
    await (await nodes.open('a')).stop();
    await database.sql('UPDATE home SET epoch = epoch + 3600000');
    const a = await nodes.start('a');
    await sharesOf(a).toEqual([6]);
    await database.sql('UPDATE home SET epoch = 1; UPDATE fence SET commits = 0');
    await database.sql("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'waystate'");
    await eventually(() => [a.incarnations.length, a.shards.size]).toEqual([2, 6]);
    expect(a.logged.join()).toContain('has lost writes that it had confirmed');
  });

  test.each(['no NATS', 'a NATS of its own'])(
    'a node that has %s gives way, and takes nothing until it is back',
    async (has) => {
      const [line, apart] = [await Line.to(nats), new Nats()];
      onTestFinished(() => apart.stop());
      await apart.start();
      const [a, b] = await nodes.pair({
        leaseMs,
        nats: [`nats://${new URL(line.url).host}`, ...(has === 'no NATS' ? [] : [apart.url])],
      });
      line.down();
      await sharesOf(a, b).toEqual([6, 0]);
      await eventually(() => database.sql("SELECT state FROM life WHERE node = 'b' AND renewed > born + 300")).toEqual([
        { state: 'starting' },
      ]);
      line.up();
      await apart.stop();
      await sharesOf(a, b).toEqual([3, 3]);
      expect(a.incarnations).toHaveLength(1);
    },
  );

  test('a node gets in under the name of a dead one, which is refused if it does come back', async () => {
    const line = await Line.to(database);
    const old = await nodes.start('a', { leaseMs, database: { url: line.url } });
    line.down();
    await eventually(() => database.sql('SELECT FROM pg_stat_activity WHERE client_addr IS NOT NULL')).toEqual([]);
    await sharesOf(old, await nodes.start('a')).toEqual([0, 6]);
    line.up();
    expect((await old.store.failure).message).toContain('nodes.name');
  });

  test('a node stops without the database', async () => {
    const line = await Line.to(database);
    const a = await nodes.start('a', { database: { url: line.url } });
    await sharesOf(a).toEqual([6]);
    line.down();
    await a.stop();
    expect(a.shards.size).toBe(0);
  });

  test('a taken name, another secret, domain, release or number of shards is refused in one sentence', async () => {
    const a = await nodes.start('a');
    await Promise.all([
      expect(nodes.open('a')).rejects.toThrow(
        /^The name a is taken by a running node \(process .*\): give each node its own nodes.name\.$/,
      ),
      expect(nodes.open('b', { secret: 'other' })).rejects.toThrow('has another secret: nodes.secretFile'),
      expect(nodes.open('c', { domain: 'montague.example' })).rejects.toThrow(
        'serves capulet.example, not montague.example',
      ),
      expect(nodes.open('e', { release: '1.0.1' })).rejects.toThrow('has release 1.0.0, and this node has 1.0.1'),
      expect(nodes.open('d', { shards: 7 })).rejects.toThrow('has 6 shards, not 7: nodes.shards'),
    ]);
    expect(await database.sql('SELECT id FROM life')).toEqual([{ id: a.incarnations[0] }]);
  });

  test.each([
    ['release 99.0.0', `terms || '{"release": "99.0.0"}'`],
    ['an earlier release', "terms - 'release'"],
  ])('no node joins or migrates beside one of %s, until that has stopped', async (release, terms) => {
    const a = await nodes.start('a');
    // The last migration would fail, since its index exists.
    await database.sql(`UPDATE life SET terms = ${terms}; UPDATE waystate_version SET migrations = migrations - 1`);
    await expect(nodes.open('b')).rejects.toThrow(
      `The running node a has ${release}, and this node has 1.0.0. All nodes must run the same release: stop all`,
    );
    expect(await database.sql('SELECT id FROM life')).toEqual([{ id: a.incarnations[0] }]);
    await database.sql('UPDATE waystate_version SET migrations = migrations + 1');
    await a.stop();
    await sharesOf(await nodes.start('b')).toEqual([6]);
  });

  test.each([
    [3_600_000, 'ahead of'],
    [-3_600_000, 'behind'],
  ])('a clock that is off by %i ms is refused', async (offMs, word) => {
    const { now } = Date;
    const clock = vi.spyOn(Date, 'now').mockImplementation(() => now() + offMs);
    onTestFinished(() => clock.mockRestore());
    await expect(nodes.open('a')).rejects.toThrow(`s ${word} the database's`);
  });

  test('a single server, a copy and a cluster keep each other out', async () => {
    const options = { url: database.url(), busyTimeoutMs: 50_000 };
    const single = await postgresStore(options);
    await expect(nodes.open('a', { database: { ...options, busyTimeoutMs: 1 } })).rejects.toThrow(
      'is in use by process',
    );
    await single.close();
    const a = await nodes.start('a');
    await expect(postgresStore(options)).rejects.toThrow('is in use by a cluster with the node a');
    await expect(postgresTables(options, { mustExist: true })).rejects.toThrow('is in use by a cluster');
    await a.stop();
    await (await postgresStore(options)).close();
  });

  test('a single server that was cut off while a cluster began never writes again', async () => {
    const line = await Line.to(database);
    const single = await postgresStore({ url: line.url, busyTimeoutMs: 50_000 });
    line.down();
    await nodes.start('a');
    line.up();
    await expect(create((request) => single.perform(request))).rejects.toThrow(
      'was taken over by the nodes of a cluster',
    );
  });
});
