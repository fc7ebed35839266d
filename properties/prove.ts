/** `npm run prove`: theorems about one resource or message that hold for any number of steps, proved by induction over
 *  the machines' tables, and the assumptions under which they hold for any number of users, rooms and messages.
 *  @module */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { encodeTrace } from '../src/core/traces/trace.ts';
import type { Trace } from '../src/core/traces/trace.ts';
import { readCommandLine, refuse } from './command-line.ts';
import { contradictionOf, holdsForLists } from './prove/deliveries.ts';
import { failingTrace } from './prove/failing-trace.ts';
import { prove } from './prove/induction.ts';
import type { Failing, Part } from './prove/induction.ts';
import { MOST_ROOMS, dependenceOfRooms } from './prove/rooms.ts';
import { NoSolverError, startSolver } from './prove/solver.ts';
import type { Solver } from './prove/solver.ts';
import { readable } from './prove/terms.ts';
import { assumptionsOf, provedTheorems } from './prove/theorems.ts';
import type { ProvedTheorem } from './prove/theorems.ts';
import { wrongServer } from './prove/wrong.ts';
import type { WrongServer } from './prove/wrong.ts';

const { values } = readCommandLine({
  name: 'prove',
  about: 'Proves theorems by induction over the machines, and lists what the proofs assume.',
  options: {
    theorem: { type: 'string', value: 'NAME', choices: provedTheorems.map(({ name }) => name), about: 'prove one' },
    wrong: { type: 'string', value: 'NAME', about: 'try the proofs with a wrong server, such as no-drain' },
    traces: { type: 'string', value: 'DIR', default: 'traces', about: 'where a failing step is saved' },
    json: { type: 'string', value: 'FILE', about: 'write a summary' },
  },
});

const parts: Readonly<Record<Part, string>> = {
  initially: 'it holds at first',
  preserved: 'every step preserves it',
  implied: 'the theorem follows from it',
};
const summary: { readonly name: string; readonly ways: number; readonly proved: boolean }[] = [];

/** Tells how long something has taken since the last time. */
function clock(): () => string {
  let told = performance.now();
  return () => {
    const since = told;
    told = performance.now();
    return `${((told - since) / 1000).toFixed(1)} s`;
  };
}

/** Prints the proof of one theorem, and adds its outcome to the summary. */
async function tryToProve(ask: Solver, theorem: ProvedTheorem, wrong: WrongServer | undefined): Promise<void> {
  const { name, statement, invariants, lemmas = [] } = theorem;
  console.log(`\n${name}: ${statement}\n  Invariant:`);
  for (const { words, formula } of invariants) console.log(`    ${words}\n      ${readable(formula)}`);
  const taken = clock();
  const { failing, ways } = await prove(ask, theorem, wrong, (part) =>
    console.log(`  holds   ${parts[part]}   (${taken()})`),
  );
  if (failing !== undefined) tell(theorem, failing, wrong);
  let isListProved = true;
  for (const lemma of lemmas) {
    const contradiction = contradictionOf(lemma);
    const holds = contradiction === undefined && (await holdsForLists(ask, lemma));
    isListProved &&= holds;
    console.log(`  ${holds ? 'holds ' : 'FAILED'}  ${lemma.words}   (${taken()})`);
    if (contradiction !== undefined) console.log(`    The code does otherwise for ${contradiction}.`);
  }
  const proved = failing === undefined && isListProved;
  if (proved) console.log(`  proved, over ${ways} kinds of steps`);
  summary.push({ name, ways, proved });
}

/** Prints the step at which a proof fails, and saves it; a run from the start instead, where there is one. */
function tell(theorem: ProvedTheorem, failing: Failing, wrong: WrongServer | undefined): void {
  const { part, label } = failing;
  const trace = failingTrace(theorem, failing, wrong?.about);
  console.log(`  FAILED  ${parts[part]}${label === undefined ? '' : `: not when ${label}`}`);
  for (const { label: what, note } of trace.steps) console.log(`    ${what}\n      ${note}`);
  const run = wrong?.runTo(theorem.name);
  if (run === undefined) console.log('  The explorer knows no run that leads there.');
  else
    console.log(
      `  A run from the start breaks ${run.header.theorem?.name}:\n`
        + `${run.steps.map(({ step, label: what }) => `    ${String(step).padStart(2)}  ${what}`).join('\n')}`,
    );
  const file = save(run ?? trace, theorem.name);
  console.log(`  trace: ${file}\n  open it: npm run waystate -- inspect ${file}`);
}

function save(trace: Trace, name: string): string {
  mkdirSync(values.traces, { recursive: true });
  const file = join(values.traces, `proof-${name}.jsonl`);
  writeFileSync(file, encodeTrace(trace));
  return file;
}

/** Compares the composition for one room with that for many; false when they differ. */
function areRoomsIndependent(): boolean {
  const taken = clock();
  const dependence = dependenceOfRooms();
  const words = `each of up to ${MOST_ROOMS} rooms is treated as the only room of the proofs is`;
  console.log(`\nThe composition:\n  ${dependence === undefined ? 'holds ' : 'FAILED'}  ${words}   (${taken()})`);
  if (dependence !== undefined) console.log(`    The code does otherwise for ${dependence}.`);
  return dependence === undefined;
}

function printAssumptions(chosen: readonly ProvedTheorem[]): void {
  console.log('\nAssumed, and not proved:');
  for (const assumption of new Set(chosen.flatMap(assumptionsOf))) {
    const names = chosen.flatMap((each) => (assumptionsOf(each).includes(assumption) ? each.name : []));
    console.log(`  ${assumption.words}\n    by: ${names.join(', ')}\n    check: ${assumption.check}`);
  }
}

async function run(): Promise<boolean> {
  const chosen = provedTheorems.filter(({ name }) => values.theorem === undefined || name === values.theorem);
  const wrong = values.wrong === undefined ? undefined : wrongServer(values.wrong);
  if (wrong !== undefined) console.log(`${wrong.name}: ${wrong.about}`);
  const isComposed = chosen.every(({ isAboutMessage }) => isAboutMessage) || areRoomsIndependent();
  let ask: Solver | undefined;
  for (const theorem of chosen) {
    // A proof for one room says nothing about a composition that treats rooms differently.
    if (!isComposed && !theorem.isAboutMessage) summary.push({ name: theorem.name, ways: 0, proved: false });
    else await tryToProve((ask ??= await startSolver()), theorem, wrong);
  }
  const failed = summary.filter(({ proved }) => !proved).length;
  if (failed > 0) console.log(`\n${failed} can't be proved`);
  else {
    printAssumptions(chosen);
    console.log('\nProved for any number of steps of one resource or message.');
    console.log('For any number of users, rooms and messages, that holds as far as the assumptions above do.');
  }
  if (values.json !== undefined) writeFileSync(values.json, `${JSON.stringify(summary, null, 1)}\n`);
  return failed === 0;
}

try {
  process.exitCode = (await run()) ? 0 : 1;
} catch (error) {
  if (error instanceof RangeError) refuse(error.message);
  if (!(error instanceof NoSolverError)) throw error;
  console.error(error.message);
  process.exitCode = 1;
}
