/** How much one core carries: the highest pace of the busy hour (realistic.ts) at which 99 % of the deliveries take
 *  under 100 ms over a whole minute. The server must be fresh. Not here: which paces are tried (pace-search.ts).
 *  @module */
import { setFlagsFromString } from 'node:v8';
import { Deliveries } from './deliveries.ts';
import type { Job, Measure, Outcome } from './job.ts';
import { measureOf } from './measurement.ts';
import { highestPace, type Trial } from './pace-search.ts';
import { residentKiB, startWatch } from './process.ts';
import { delivered, paceOf, populate } from './realistic.ts';

/** A chat reaches three devices, a room's message ten, and a reconnection none: at most so many for each action. */
const DELIVERIES_PER_ACTION = 3.5;

export async function capacity(job: Job): Promise<Outcome> {
  // The generator's own full collections would count as the server's latency.
  setFlagsFromString('--heap-growing-percent=1000');
  // An overloaded ejabberd repeats messages. That fails the trial, and has a row of its own.
  let repeated = 0;
  const deliveries = new Deliveries(() => (repeated += 1));
  const act = await populate(job, deliveries);

  /** Ends the trial as soon as too many deliveries are late. */
  async function play(pace: number, { ms, lateShare }: Trial): Promise<Measure | undefined> {
    const latencies = deliveries.measureAnew();
    const repeatedBefore = repeated;
    const mostLate = lateShare * DELIVERIES_PER_ACTION * pace * (ms / 1000);
    const hasFailed = (): boolean => latencies.late > mostLate || repeated > repeatedBefore;
    const read = startWatch(job.pid);
    const actions = await act(ms, { pace, isOver: hasFailed });
    const reading = read();
    await delivered(deliveries);
    const holds = !hasFailed() && latencies.late < lateShare * latencies.count;
    return holds ? { ...measureOf(reading, actions, latencies), value: actions / reading.seconds } : undefined;
  }

  return {
    capacity: await highestPace(paceOf(job), play),
    'capacity, memory': { value: residentKiB(job.pid) / 1024 },
    'capacity, repeated': { value: repeated },
  };
}
