/** Plays a plan and judges it. After its script the faults run out, dead machines start, everybody logs in, and at last
 *  out. @module */
import { lineOf } from './event.ts';
import type { Happening, Plan } from './plan.ts';
import { clusterTheorems } from './theorems/all.ts';
import type { ClusterTheorem } from './theorems/theorem.ts';
import { World } from './world.ts';
import type { Parts } from './world.ts';

/** The time to come to rest: longer than any fault, and than any deadline that follows from one. */
const restMs = 120_000;

/** An event that is injected after the step with this number. */
export type Interruption = readonly [step: number, Happening];

export interface PlayOptions {
  readonly parts?: Parts;
  readonly theorems?: readonly ClusterTheorem[];
  /** The interruptions, in order. */
  readonly interruptions?: readonly Interruption[];
}

export interface Failure {
  readonly theorem: ClusterTheorem;
  readonly fault: string;
}

export interface Outcome {
  readonly failure: Failure | undefined;
  /** The steps before the rest, each with its time. */
  readonly steps: readonly (readonly [step: number, ms: number])[];
  /** How often each theorem was put to the test. */
  readonly premises: Readonly<Record<string, number>>;
  /** All that has happened, up to the failure. */
  log(): readonly string[];
}

export function play(
  plan: Plan,
  { parts = {}, theorems = clusterTheorems, interruptions = [] }: PlayOptions = {},
): Outcome {
  const world = new World(plan, parts);
  const { simulation } = world;
  const premises: Record<string, number> = {};
  let failure: Failure | undefined;
  const watchers = theorems.map((theorem) =>
    theorem.watch(world, (holds, fault) => {
      premises[theorem.name] = (premises[theorem.name] ?? 0) + 1;
      if (!holds) failure ??= { theorem, fault: fault() };
    }),
  );
  simulation.onEvent = (event) => watchers.forEach((watcher) => watcher.see?.(event));
  for (const [ms, happening] of plan.script) simulation.after(ms, () => world.happen(happening));

  let isOver = false;
  const healedAt = Math.max(0, ...plan.script.map(([ms]) => ms)) + restMs;
  simulation.after(healedAt, () => {
    for (const [machine, { isDead }] of world.machines) if (isDead) world.happen({ machine, does: 'starts' });
    for (const [who, { isReady }] of world.clients) if (!isReady) world.happen({ who, does: 'logs in' });
  });
  if (plan.change !== undefined) world.operator.schedule(plan.change, healedAt + restMs / 2);
  simulation.after(healedAt + restMs, () => {
    for (const watcher of watchers) watcher.atRest?.();
    if (failure === undefined) for (const who of world.clients.keys()) world.happen({ who, does: 'logs out' });
  });
  simulation.after(healedAt + 2 * restMs, () => {
    for (const watcher of watchers) watcher.atEnd?.();
    isOver = true;
  });

  const steps: (readonly [number, number])[] = [];
  while (!isOver && failure === undefined && simulation.tick()) {
    const step = simulation.steps;
    if (simulation.now >= healedAt || step === steps.at(-1)?.[0]) continue;
    steps.push([step, simulation.now]);
    for (const [behind, happening] of interruptions) if (behind === step) world.happen(happening);
  }
  const log = (): readonly string[] =>
    simulation.events.flatMap(([ms, event]) => lineOf(event)?.replace(/^/, `${String(ms).padStart(8)} ms  `) ?? []);
  return { failure, steps, premises, log };
}
