/** Everybody loses the network at once, and comes back: what a session costs while its client is away, and what each
 *  return does (XEP-0198 §5). The server must be fresh. @module */
import { setTimeout as sleep } from 'node:timers/promises';
import { Client } from './client.ts';
import { localparts } from './job.ts';
import type { Job, Outcome } from './job.ts';
import { Latencies, measureOf } from './measurement.ts';
import { atRest, residentKiB, startWatch } from './process.ts';
import { closeAll, inParallel, login, quiet } from './sessions.ts';

/** Collectors give memory back some time after the connections are gone. */
const SETTLE_MS = 3_000;
const CONCURRENT = 50;

export async function away(job: Job): Promise<Outcome> {
  await atRest(job.pid);
  const empty = residentKiB(job.pid);
  const users = localparts('user', 0, Math.max(...job.idleSteps));
  const clients = await inParallel(CONCURRENT, users, async (user) => {
    const client = await login(job, user);
    client.send('<presence/>');
    await client.acknowledge();
    return client;
  });
  await quiet(clients);
  for (const client of clients) client.cut();
  await sleep(SETTLE_MS);
  await atRest(job.pid);
  const size = (residentKiB(job.pid) - empty) / clients.length;
  const latencies = new Latencies();
  const read = startWatch(job.pid);
  const back = await inParallel(CONCURRENT, clients, async (former) => {
    const start = performance.now();
    const client = await new Client(job).resume(former);
    latencies.add(performance.now() - start);
    return client;
  });
  const measure = measureOf(read(), clients.length, latencies);
  await closeAll(back);
  return { away: { value: size }, back: { ...measure, value: measure.value / 1000 } };
}
