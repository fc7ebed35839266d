/** Everybody writes as much as the server takes, without end; somebody else asks the server for an answer meanwhile
 *  (XEP-0199), and its memory is looked at. The server must be fresh. @module */
import { setTimeout as sleep } from 'node:timers/promises';
import { chat } from './chat.ts';
import { PAIRS } from './job.ts';
import type { Job, Outcome } from './job.ts';
import { Latencies } from './measurement.ts';
import { atRest, residentKiB } from './process.ts';
import { login } from './sessions.ts';

/** Messages of each pair under way. */
const WINDOW = 2_000;
const PAUSE_MS = 10;

export async function overload(job: Job): Promise<Outcome> {
  const asking = await login(job, `user${2 * PAIRS}`);
  await atRest(job.pid);
  const before = residentKiB(job.pid);
  const latencies = new Latencies();
  let most = before;
  let isOver = false;
  const asked = (async () => {
    while (!isOver) {
      const start = performance.now();
      await asking.iq('get', "<ping xmlns='urn:xmpp:ping'/>");
      latencies.add(performance.now() - start);
      most = Math.max(most, residentKiB(job.pid));
      await sleep(PAUSE_MS);
    }
  })();
  const measure = await chat(job, { window: WINDOW });
  isOver = true;
  await asked;
  await asking.close();
  return {
    overload: {
      value: latencies.quantile(0.99),
      ...(measure.perSecond !== undefined && { perSecond: measure.perSecond }),
      p50Ms: latencies.quantile(0.5),
      p99Ms: latencies.quantile(0.99),
    },
    'overload, memory': { value: (most - before) / 1024 },
    'overload, afterwards': { value: measure.restMs ?? Infinity },
  };
}
