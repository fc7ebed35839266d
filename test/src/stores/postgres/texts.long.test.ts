/** The shared texts in PostgreSQL, where two nodes work on one text. Not here: one node (../contract-shared.ts).
 *  @module */
import { expect, onTestFinished, test } from 'vitest';
import type { Store } from '../../../../src/core/store/store.ts';
import { Connection } from '../../../../src/stores/postgres/connection.ts';
import { replyOf, sendableOf } from '../../../../src/stores/postgres/procedures.ts';
import { sharingOn } from '../contract-shared.ts';
import { juliet, romeo, setAside, verona as room } from '../fixtures.ts';
import { withPostgres } from './suite.ts';

withPostgres('postgres, shared texts', (cluster, open) => {
  async function start() {
    const store = await open();
    const perform: Store['perform'] = (request) => store.perform(request);
    await sharingOn(perform).open();
    return { perform, ...sharingOn(perform) };
  }

  /** Another node, within a transaction. */
  async function begin() {
    const connection = await Connection.openPlain({ url: cluster.url() }, 'other node');
    onTestFinished(() => connection.close());
    await connection.run('SET search_path = waystate; BEGIN');
    const perform: Store['perform'] = async (request) => {
      const sql = 'SELECT carry_out($1) AS answer';
      return replyOf(request, (await connection.row<{ answer: unknown }>(sql, sendableOf(request).text)).answer);
    };
    return { perform, ...sharingOn(perform), commit: () => connection.run('COMMIT') };
  }

  const untilBlocked = () =>
    expect.poll(() => cluster.sql('SELECT 1 FROM pg_locks WHERE NOT granted')).not.toHaveLength(0);

  test.for(['append', 'removal'])('an append keeps its text beside the last removal (first: %s)', async (first) => {
    const [own, other] = [await start(), await begin()];
    await own.share('text', { accounts: [juliet] });
    const [appender, remover] = first === 'append' ? [other, own] : [own, other];
    const steps = [() => appender.share('text', { accounts: [romeo] }), () => remover.remove(juliet)];
    for (const step of first === 'append' ? steps : steps.toReversed()) await step();
    await other.commit();
    expect([await own.stored(romeo), await own.texts()]).toEqual([['text'], ['text']]);
  });

  test('two nodes that write a text at once wait for nobody, and one erasure reaches both', async () => {
    const [own, other] = [await start(), await begin()];
    await other.share('text', { accounts: [romeo] });
    await own.share('text', { accounts: [juliet] });
    await other.commit();
    await own.perform({ op: 'text.replace', room, name: 'text', xml: own.xmlOf('-') });
    expect([await own.stored(), await own.stored(romeo)]).toEqual([['-'], ['-']]);
  });

  test('a text whose last two messages go at once goes when it expires', async () => {
    const [own, other] = [await start(), await begin()];
    await own.share('text');
    await other.remove(romeo);
    await own.remove(juliet);
    const expiry = own.perform({ op: 'archive.expire', before: 6, limit: 9 });
    await untilBlocked();
    await Promise.all([other.commit(), expiry]);
    expect(await own.texts()).toEqual([]);
  });

  test('a text that has ended goes with its last two messages', async () => {
    const [own, other] = [await start(), await begin()];
    await own.perform({ op: 'room.remove', room });
    await own.share('text');
    await other.remove(romeo);
    const removal = own.remove(juliet);
    await untilBlocked();
    await Promise.all([other.commit(), removal]);
    expect(await own.texts()).toEqual([]);
  });

  test.for(['removal', 'expiry'])('a text that a refused append holds goes later (first: %s)', async (first) => {
    const [own, other] = [await start(), await begin()];
    const expire = () => own.perform({ op: 'archive.expire', before: 6, limit: 9 });
    await own.share('text', { accounts: [juliet] });
    await other.share('text', { accounts: [romeo], limit: 0 });
    const steps = [() => own.remove(juliet), expire];
    for (const step of first === 'removal' ? steps : steps.toReversed()) await step();
    expect(await expire()).toBeLessThan(9);
    await other.commit();
    await expire();
    expect(await own.texts()).toEqual([]);
  });

  test('the removal of a room reaches a message that is being set aside', async () => {
    const [own, other] = [await start(), await begin()];
    await own.share('text', { accounts: [juliet] });
    await setAside(other.perform);
    const removal = own.perform({ op: 'room.remove', room });
    await untilBlocked();
    await Promise.all([other.commit(), removal]);
    expect(await own.stored()).toEqual([]);
    await expect.poll(own.texts).toEqual([]);
  });
});
