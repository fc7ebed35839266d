/** `npm run prove`: theorems that hold for any number of users, rooms, messages and steps, proved by induction over the
 *  machines' tables. `--theorem NAME` proves one, `--wrong NAME` tries it with a wrong server, `--traces DIR` is where
 *  a failing step is saved, `--json FILE` keeps a summary. @module */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { encodeTrace } from '../src/core/traces/trace.ts';
import type { Trace } from '../src/core/traces/trace.ts';
import { readCommandLine, refuse } from './command-line.ts';
import { contradictionOf, holdsForLists } from './prove/deliveries.ts';
import { failingTrace } from './prove/failing-trace.ts';
import { prove } from './prove/induction.ts';
import type { Failing, Part } from './prove/induction.ts';
import { NoSolverError, startSolver } from './prove/solver.ts';
import type { Solver } from './prove/solver.ts';
import { readable } from './prove/terms.ts';
import { assumptions, provedTheorems } from './prove/theorems.ts';
import type { ProvedTheorem } from './prove/theorems.ts';
import { wrongServer } from './prove/wrong.ts';
import type { WrongServer } from './prove/wrong.ts';

const { values } = readCommandLine({
  name: 'prove',
  about: 'Proves theorems for any number of users, rooms, messages and steps, by induction.',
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

/** Proves one theorem; false when it can't be proved. */
async function isProved(ask: Solver, theorem: ProvedTheorem, wrong: WrongServer | undefined): Promise<boolean> {
  const { name, statement, invariants, lemmas = [], assumes } = theorem;
  console.log(`\n${name}: ${statement}\n  Invariant:`);
  for (const { words, formula } of invariants) console.log(`    ${words}\n      ${readable(formula)}`);
  const assumed = theorem.isAboutMessage ? assumes : [...assumptions, ...assumes];
  console.log(`  Assumed:\n${assumed.map((each) => `    ${each}`).join('\n')}`);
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
  return proved;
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

async function run(): Promise<boolean> {
  const chosen = provedTheorems.filter(({ name }) => values.theorem === undefined || name === values.theorem);
  const wrong = values.wrong === undefined ? undefined : wrongServer(values.wrong);
  const ask = await startSolver();
  if (wrong !== undefined) console.log(`${wrong.name}: ${wrong.about}`);
  let failed = 0;
  for (const theorem of chosen) if (!(await isProved(ask, theorem, wrong))) failed += 1;
  console.log(
    failed === 0 ? '\nProved for any number of users, rooms, messages and steps.' : `\n${failed} can't be proved`,
  );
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
