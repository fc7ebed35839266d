/** What `npm run simulate -- --cluster` and `npm run explore` do and say about a cluster. @module */
import { controls, refute } from './controls.ts';
import { randomPlan, smallest } from './random-plan.ts';
import { play } from './play.ts';
import type { Outcome } from './play.ts';
import { listOf } from './plan.ts';
import { disturbances, programmes } from './programmes.ts';
import { search } from './search.ts';
import { clusterTheorems } from './theorems/all.ts';
import type { Parts } from './world.ts';

type Say = (text: string) => void;

function reportOf({ failure, log }: Outcome): string {
  if (failure === undefined) return '';
  const {
    theorem: { name, title, statement },
    fault,
  } = failure;
  return (
    `${name} ${title}\n  ${statement}\n`
    + `  A home is called by its shard and its epoch.\n\n${log().join('\n')}\n\n  ${fault}`
  );
}

export async function simulateCluster(seed: number, say: Say, parts: Parts = {}): Promise<Outcome> {
  const plan = randomPlan(seed);
  const outcome = await play(plan, { parts });
  const faults = plan.script.filter(([, happening]) => !('who' in happening) && happening.does !== 'starts');
  say(
    `seed ${seed}: ${Object.keys(plan.clocks).length} nodes, ${plan.shards} shards, `
      + `${plan.people.length} people, ${faults.length} faults, ${outcome.steps.length} steps`,
  );
  if (outcome.failure === undefined) return outcome;
  const options = { parts, theorems: [outcome.failure.theorem] };
  say(
    `\nFAILED  ${reportOf(await play(await smallest(plan, options), options))}\n`
      + `  again: npm run simulate -- --cluster --seed ${seed} --once`,
  );
  return outcome;
}

/** Tells what each theorem was owed, and how often each of its waivers was used.
 *  @param premises the sums of `Outcome.premises`, whose keys begin with `nodes: ` */
export function clusterObligationsOf(premises: ReadonlyMap<string, number>): string {
  const lines = clusterTheorems.flatMap(({ name, title }) => {
    const prefix = `nodes: ${name} `;
    const waivers = [...premises].filter(([key]) => key.startsWith(prefix)).sort();
    const [met, excused, skipped] = clusterOutcomesOf(premises, name);
    return [
      `  ${name} ${title}: ${met + excused + skipped} owed = ${met} met + ${excused} excused + ${skipped} skipped`,
      ...waivers.map(([key, times]) => `      ${times} ${key.slice(prefix.length)}`),
    ];
  });
  return lines.join('\n');
}

export async function exploreCluster(isFull: boolean, say: Say, fail: Say): Promise<void> {
  say('\nThree real nodes: each disturbance behind each step of each programme');
  for (const { name, plan, usual, pairs } of programmes) {
    for (const rounds of [[isFull ? disturbances : usual], ...(isFull && pairs !== undefined ? [pairs] : [])]) {
      const { runs, failed } = await search(plan, rounds);
      say(`  ${name}: ${runs} runs\n    bounds: one of ${rounds.map(listOf).join('; then one of ')}`);
      if (failed !== undefined) fail(reportOf(failed));
    }
  }
  say('\nWrong clusters: each must be refuted');
  for (const control of controls) {
    const { name, refutedBy, plan } = control;
    const { failure } = await refute(control);
    if (failure === undefined) fail(`one that ${name} is not refuted by ${refutedBy}`);
    else
      say(
        `\n  one that ${name}\n    ${listOf(plan.script.map(([, happening]) => happening))}\n`
          + `    refutes ${refutedBy}: ${failure.fault}`,
      );
  }
}

/** How many obligations of one part of T11, such as C4, were met, excused and skipped. */
export function clusterOutcomesOf(premises: ReadonlyMap<string, number>, name: string): [number, number, number] {
  const sumOf = (kind: string): number =>
    [...premises].reduce((sum, [key, times]) => sum + (key.startsWith(`nodes: ${name} ${kind}`) ? times : 0), 0);
  return [premises.get(`nodes: ${name}`) ?? 0, sumOf('excused'), sumOf('skipped')];
}
