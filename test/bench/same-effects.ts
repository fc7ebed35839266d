/** Compares every effect of the core, in order, with those of another checkout: sends, timers and store requests. A
 *  refactoring can change their order and still pass all tests. @module */
import { readFileSync, readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Core } from '../../src/core/server.ts';

const [other, histories = '200'] = process.argv.slice(2);
if (other === undefined || !/^\d+$/.test(histories)) {
  console.error('Usage: node test/bench/same-effects.ts CHECKOUT [HISTORIES]');
  process.exit(2);
}
const own = join(import.meta.dirname, '../..');
const load = (checkout: string, path: string) => import(pathToFileURL(resolve(checkout, path)).href);

type Run = (checkout: string, wrapCore: (core: Core) => Core) => Promise<void>;

function scenario(file: string): Run {
  return async (checkout, around) => {
    const { InProcess } = await load(checkout, 'test/support/world/in-process.ts');
    const { readScenario, runScenario } = await load(checkout, 'test/scenarios/scenario.ts');
    const world = new InProcess({ around });
    await runScenario(readScenario(readFileSync(file, 'utf8')).lines, world);
    await world.dispose();
  };
}

function history(seed: number): Run {
  return async (checkout, wrapCore) => {
    const { historyOf } = await load(checkout, 'properties/simulator/generator/history.ts');
    const { play } = await load(checkout, 'properties/simulator/play.ts');
    await play(historyOf(seed), { theorems: [], wrapCore });
  };
}

async function effectsOf(run: Run, checkout: string): Promise<string[]> {
  const lines: string[] = [];
  function record<Effects extends readonly object[]>(effects: Effects): Effects {
    for (const effect of effects) lines.push(JSON.stringify(effect));
    return effects;
  }
  await run(checkout, (core) => {
    const { step, order } = core as Required<Core>;
    core.step = (input, at) => record(step(input, at));
    core.order = (input, at) => record(order(input, at));
    return core;
  });
  return lines;
}

const folder = resolve(other, 'test/scenarios');
const runs = new Map<string, Run>();
for (const name of readdirSync(folder)) if (name.endsWith('.txt')) runs.set(name, scenario(join(folder, name)));
for (let seed = 1; seed <= Number(histories); seed += 1) runs.set(`history ${seed}`, history(seed));

let [compared, differing] = [0, 0];
for (const [name, run] of runs) {
  const [before, after] = [await effectsOf(run, other), await effectsOf(run, own)];
  const index = [...before, undefined].findIndex((line, at) => line !== after[at]);
  compared += before.length;
  if (index < 0) continue;
  differing += 1;
  console.log(`${name}, effect ${index}\n  - ${before[index]?.slice(0, 500)}\n  + ${after[index]?.slice(0, 500)}`);
}
console.log(`${differing} of ${runs.size} runs differ; ${compared} effects`);
process.exitCode = differing === 0 ? 0 : 1;
