/** The latency of chat beside each kind of maintenance, and without it just before. @module */
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { PASSWORD } from '../load/job.ts';
import { spawnChild } from '../server.ts';
import { listDisabled } from './operations.ts';
import { chat } from './requests.ts';
import type { Subject } from './subject.ts';

/** Messages are sent at this interval whether or not the last has arrived, so a stall counts for all that it delays. */
const intervalMs = 10;

interface Maintenance {
  /** Settings with which the server is started anew, if the maintenance begins by itself. */
  readonly settings?: object;
  /** Does the work, and ends soon after the signal. */
  run(subject: Subject, signal: AbortSignal): Promise<unknown>;
}

const repeated = (work: (subject: Subject) => Promise<unknown>): Maintenance => ({
  async run(subject, signal) {
    while (!signal.aborted) await work(subject);
  },
});

/** In a cluster, seconds lie between the batches of one home. */
const longestPauseMs = 30_000;

/** Work that the server does by itself. It counts until the signal, unless no message is left before.
 *  @param oldest the query for the oldest message that is to be removed */
async function whileRemoving({ store }: Subject, signal: AbortSignal, oldest: string): Promise<void> {
  const [first, end] = [await store.number(oldest), performance.now() + longestPauseMs];
  for (let now = first; now === first || (now > 0 && !signal.aborted); now = await store.number(oldest)) {
    if (now === first && performance.now() > end) throw new Error('no message was removed');
    await sleep(500);
  }
}

async function backUp({ store: { data } }: Subject): Promise<void> {
  const [target, config] = [join(dirname(data), 'backup'), join(dirname(data), 'waystate.json')];
  const main = join(import.meta.dirname, '../../../src/build/start.js');
  const child = spawnChild([process.execPath, main, 'store', 'backup', target, '--config', config], {
    stdio: 'ignore',
  });
  const [code] = (await once(child, 'exit')) as [number];
  rmSync(target, { recursive: true, force: true });
  if (code !== 0) throw new Error(`the backup has ended with ${code}`);
}

/** In the order in which they run: an expiry would first clear what the removal has left of an archive. */
export const maintenances: Readonly<Record<string, Maintenance>> = {
  'a backup': { run: backUp },
  'changes of names': repeated((subject) =>
    subject.perform('accounts.setName', { account: 'user4', name: subject.fresh() }),
  ),
  'a list of the disabled accounts': { run: listDisabled },
  'many new accounts': repeated((subject) =>
    subject.perform('accounts.addMany', {
      accounts: Array.from({ length: 1_000 }, () => ({ account: subject.fresh(), password: PASSWORD })),
    }),
  ),
  'an expiry': {
    settings: { archive: { accounts: true, rooms: true, days: 1 } },
    run: (subject, signal) => whileRemoving(subject, signal, 'SELECT min(id) FROM archive'),
  },
  'the removal of an account with a large archive': {
    async run(subject, signal) {
      const owner = await subject.store.number("SELECT id FROM owner WHERE jid = 'hoarder@localhost'");
      await subject.perform('accounts.remove', { account: 'hoarder' });
      await whileRemoving(subject, signal, `SELECT min(id) FROM archive WHERE owner = ${owner}`);
    },
  },
};

/** Has two users chat while some work is done.
 *  @returns the latencies in milliseconds */
async function chatting(subject: Subject, work: () => Promise<unknown>): Promise<number[]> {
  const [from, to] = [await subject.online(1), await subject.online(2)];
  for (let warming = 0; warming < 200; warming += 1) await chat(from, to, subject.fresh());
  const latencies: Promise<number>[] = [];
  const timer = setInterval(() => {
    const sent = performance.now();
    latencies.push(chat(from, to, subject.fresh()).then(() => performance.now() - sent));
  }, intervalMs);
  await work().finally(() => clearInterval(timer));
  return Promise.all(latencies).finally(() => subject.logOut());
}

/** @returns the latencies in milliseconds, without the maintenance and beside it */
export async function latenciesOf(subject: Subject, maintenance: Maintenance, ms: number): Promise<number[][]> {
  // A new start keeps what an earlier maintenance has left undone from counting for this one.
  await subject.stop().then(() => subject.start());
  const without = await chatting(subject, () => sleep(ms));
  if (maintenance.settings !== undefined) await subject.stop().then(() => subject.start(maintenance.settings));
  return [without, await chatting(subject, () => maintenance.run(subject, AbortSignal.timeout(ms)))];
}
