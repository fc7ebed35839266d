/** Plays a plan and judges it. After its script the faults run out, dead machines start, everybody logs in, and at last
 *  out. @module */
import { lineOf } from './event.ts';
import { changeAccount } from './operator.ts';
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
  /** The time of each step before the rest, in milliseconds. */
  readonly steps: readonly number[];
  /** How often each theorem was met, as `C5`, and each waiver was used, as `C5 excused: clocks differ`. */
  readonly premises: Readonly<Record<string, number>>;
  /** The faults that have met a frame that was sent and not acknowledged. */
  readonly interruptions: World['interruptions'];
  /** All that has happened, up to the failure. */
  log(): readonly string[];
}

export async function play(
  plan: Plan,
  { parts = {}, theorems = clusterTheorems, interruptions = [] }: PlayOptions = {},
): Promise<Outcome> {
  const world = new World(plan, parts);
  const { simulation } = world;
  const premises: Record<string, number> = {};
  let failure: Failure | undefined;
  let eventCount = Infinity;
  const count = (key: string): void => void (premises[key] = (premises[key] ?? 0) + 1);
  const watchers = theorems.map((theorem) =>
    theorem.watch(
      world,
      (holds, fault, excuse) => {
        if (holds) count(theorem.name);
        else if (excuse) count(`${theorem.name} excused: ${excuse}`);
        else if (failure === undefined) [failure, eventCount] = [{ theorem, fault: fault() }, simulation.events.length];
      },
      (reason) => count(`${theorem.name} skipped: ${reason}`),
    ),
  );
  simulation.onEvent = (event) => watchers.forEach((watcher) => watcher.see?.(event));
  for (const [ms, happening] of plan.script) simulation.after(ms, () => world.happen(happening));

  const steps: number[] = [];
  simulation.onStep = () => {
    for (const [behind, happening] of interruptions) if (behind === steps.length) world.happen(happening);
    steps.push(simulation.now);
  };
  await simulation.pass(Math.max(0, ...plan.script.map(([ms]) => ms)) + restMs);
  simulation.onStep = () => {};
  if (failure === undefined) {
    await heal(world);
    for (const watcher of watchers) watcher.atRest?.();
  }
  if (failure === undefined) {
    for (const who of world.clients.keys()) world.happen({ who, does: 'logs out' });
    await simulation.pass(restMs);
    for (const watcher of watchers) watcher.atEnd?.();
  }
  const log = (): readonly string[] =>
    simulation.events
      .slice(0, eventCount)
      .flatMap(([ms, event]) => lineOf(event)?.replace(/^/, `${String(ms).padStart(8)} ms  `) ?? []);
  return { failure, steps, premises, interruptions: world.interruptions, log };
}

/** Dead machines start, everybody logs in, and the operator changes an account. */
async function heal(world: World): Promise<void> {
  const { simulation, plan } = world;
  const end = simulation.now + restMs;
  for (const [machine, { isDead }] of world.machines) if (isDead) world.happen({ machine, does: 'starts' });
  for (const [who, { isReady }] of world.clients) if (!isReady) world.happen({ who, does: 'logs in' });
  await simulation.pass(restMs / 2);
  if (plan.change !== undefined) world.consequences = await changeAccount(world, plan.change);
  await simulation.pass(end - simulation.now);
}
