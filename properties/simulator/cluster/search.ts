/** The exhaustive check of a cluster. A core can't be copied, so each run is played from the beginning: one for each
 *  disturbance behind each step. Between disturbances the order of steps is fixed. @module */
import { play } from './play.ts';
import type { Interruption, Outcome } from './play.ts';
import type { Plan } from './plan.ts';
import { preludeMs } from './programmes.ts';
import type { Rounds } from './programmes.ts';
import type { Parts } from './world.ts';

export interface Search {
  readonly runs: number;
  /** The first run that fails; the search ends with it. */
  readonly failed: Outcome | undefined;
}

export async function search(plan: Plan, rounds: Rounds, parts: Parts = {}): Promise<Search> {
  async function* outcomesFrom(interruptions: readonly Interruption[]): AsyncGenerator<Outcome> {
    const outcome = await play(plan, { parts, interruptions });
    yield outcome;
    const [last = 0] = interruptions.at(-1) ?? [];
    for (const [step, ms] of outcome.steps.entries()) {
      if (step < last || ms < preludeMs) continue;
      for (const happening of rounds[interruptions.length] ?? [])
        yield* outcomesFrom([...interruptions, [step, happening]]);
    }
  }
  let runs = 0;
  for await (const outcome of outcomesFrom([])) {
    runs += 1;
    if (outcome.failure !== undefined) return { runs, failed: outcome };
  }
  return { runs, failed: undefined };
}
