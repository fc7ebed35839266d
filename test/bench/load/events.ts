/** What the busy hour consists of: the cost of its sessions while nobody does anything, and what each kind of action
 *  adds at its usual rate. The server must be fresh. @module */
import { setTimeout as sleep } from 'node:timers/promises';
import { startCounters } from './counters.ts';
import { Deliveries } from './deliveries.ts';
import type { Job, Measure, Outcome } from './job.ts';
import { startWatch } from './process.ts';
import { ACTIONS, delivered, populate } from './realistic.ts';

/** The time of each kind, in units of the job's seconds. */
const LENGTH = 2;
/** Acknowledgements and notes follow an action within this time. */
const TAIL_MS = 2_500;

interface Phase {
  readonly seconds: number;
  readonly actions: number;
  readonly span: NonNullable<Measure['span']>;
  /** Microseconds of CPU time as `value`, and the counts. */
  readonly totals: Readonly<Record<string, number>>;
}

export async function events(job: Job): Promise<Outcome> {
  const deliveries = new Deliveries();
  const act = await populate(job, deliveries);
  const forMs = LENGTH * job.seconds * 1000;
  await sleep(TAIL_MS);
  const phases = new Map<string, Phase>();
  for (const kind of ACTIONS) phases.set(kind, await phase(job, () => act(forMs, { kinds: [kind] })));
  const idle = await phase(job, () => sleep(forMs, 0));
  await delivered(deliveries);
  const outcome = { 'events, idle': each(idle, (total) => total / idle.seconds) };
  const added = [...phases].map(([kind, measured]): [string, Measure] => [
    `events, ${kind}`,
    each(measured, (total, name) => {
      const ofIdle = ((idle.totals[name] ?? 0) * measured.seconds) / idle.seconds;
      return (total - ofIdle) / measured.actions;
    }),
  ]);
  return { ...outcome, ...Object.fromEntries(added) };
}

async function phase(job: Job, work: () => Promise<number>): Promise<Phase> {
  const count = await startCounters(job.pid);
  const read = startWatch(job.pid);
  const actions = await work();
  await sleep(TAIL_MS);
  const { seconds, span, cpuUs } = read();
  return { seconds, actions, span, totals: { value: cpuUs, ...(await count()) } };
}

/** Turns the totals of a phase into figures for one unit. */
function each({ seconds, actions, span, totals }: Phase, perUnit: (total: number, name: string) => number): Measure {
  const figures = Object.entries(totals).map(([name, total]): [string, number] => [name, perUnit(total, name)]);
  return { value: 0, ...Object.fromEntries(figures), span, perSecond: (actions || seconds) / seconds };
}
