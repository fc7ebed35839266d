/** The simulation runs the embedded store's own batching and scheduling: it refutes faults in them, and its disk fails
 *  and crashes as a real one does. @module */
import { describe, expect, test } from 'vitest';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { runWith } from '../../../properties/mutants/code/run-with.ts';
import { codeFaults } from '../../../properties/mutants/code/fault.ts';
import { Disk, DiskFailure } from '../../../properties/simulator/environment/disk.ts';
import type { DiskOptions } from '../../../properties/simulator/environment/disk.ts';
import { EventLoop } from '../../../properties/simulator/environment/event-loop.ts';
import { Random } from '../../../properties/random/world/random.ts';
import type { Credentials, Store } from '../../../src/core/store/store.ts';
import { faultIn, histories } from './store-histories.ts';

describe.each(Object.keys(histories))('the history for %s', (name) => {
  test.each(['batched', 'sqlite'] as const)('holds with the real store: %s', async (store) => {
    expect(await faultIn(name, store)).toBeUndefined();
  });

  test('refutes that fault', { timeout: 120_000 }, async () => {
    const fault = codeFaults.find((each) => each.name === name);
    const script = `const { faultIn } = await import('${new URL('store-histories.ts', import.meta.url).href}');
      const fault = await faultIn('${name}', 'sqlite');
      if (fault !== undefined) { console.log('FAILED', fault); process.exitCode = 1; }`;
    expect(await runWith(fault, ['--input-type=module', '--eval', script], 100_000)).toMatchObject({ result: 'found' });
  });
});

const account = 'juliet@verona.test' as BareJid;
const writing = (key: string) => ({ op: 'document.write', account, space: '', key, xml: '<a/>' }) as const;
const has = async (store: Store, key: string): Promise<boolean> =>
  (await store.perform({ op: 'document.read', account, space: '', key })) !== null;

async function diskOf(store: DiskOptions['store'], seed = 0) {
  const loop = new EventLoop();
  const disk = new Disk(loop, new Random(seed), { store, storeLatencyMs: 40 });
  const process = { isRunning: true };
  await disk.direct.perform({ op: 'account.create', account, credentials: {} as Credentials });
  return { loop, disk, process, opened: disk.open(() => process.isRunning) };
}

test.each(['memory', 'batched', 'sqlite'] as const)(
  '%s: a failed commit keeps nothing, and is listed',
  async (store) => {
    const { loop, disk, opened } = await diskOf(store);
    const refused: unknown[] = [];
    disk.onRefusal = (request) => void refused.push(request);
    disk.fail(1_000, 1);
    const answers = Promise.allSettled([opened.perform(writing('a')), opened.perform(writing('b'))]);
    expect(disk.isBusy).toBe(true);
    await loop.pass(1_000);
    expect(await answers).toEqual(Array(2).fill({ status: 'rejected', reason: expect.any(DiskFailure) }));
    expect(refused).toEqual([writing('a'), writing('b')]);
    expect(disk.isBusy).toBe(false);
    void opened.perform(writing('c'));
    await loop.pass(1_000);
    expect(await Promise.all(['a', 'b', 'c'].map((key) => has(disk.direct, key)))).toEqual([false, false, true]);
  },
);

describe.each(['batched', 'sqlite'] as const)('%s', (store) => {
  test('a crash loses a write, or only its answer, and never a write that was answered', async () => {
    const seen = new Set<string>();
    for (let seed = 0; seed < 20; seed += 1) {
      const { loop, disk, process, opened } = await diskOf(store, seed);
      let answer = 'unanswered';
      void opened.perform(writing('a')).then(() => (answer = 'answered'));
      await loop.pass(12);
      process.isRunning = false;
      expect(disk.isBusy).toBe(false);
      await loop.pass(1_000);
      seen.add(`${answer}, ${(await has(disk.direct, 'a')) ? 'kept' : 'lost'}`);
    }
    expect([...seen].sort()).toEqual(['answered, kept', 'unanswered, kept', 'unanswered, lost']);
  });

  test('closing waits for a stalled write, which the next process reads', async () => {
    const { loop, disk, process, opened } = await diskOf(store);
    disk.stall(3_000);
    void opened.perform(writing('a'));
    void opened.close().then(() => (process.isRunning = false));
    await loop.pass(2_900);
    expect(process.isRunning).toBe(true);
    await loop.pass(1_000);
    expect(process.isRunning).toBe(false);
    const next = disk.open(() => true);
    const isKept = has(next, 'a');
    await loop.pass(100);
    expect(await isKept).toBe(true);
  });
});
