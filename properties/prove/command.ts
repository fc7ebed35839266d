/** The options and the output of `npm run prove`. Not here: what it says when it can't run (../commands/prove.ts).
 *  @module */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { encodeTrace } from '../../src/core/traces/trace.ts';
import type { Trace } from '../../src/core/traces/trace.ts';
import { readCommandLine, refuse } from '../support/command-line.ts';
import { contradictionOf, holdsForLists } from './deliveries.ts';
import { failingTrace } from './failing-trace.ts';
import { prove } from './induction.ts';
import type { Failing, Part } from './induction.ts';
import { MOST_ROOMS, dependenceOfRooms } from './rooms.ts';
import { runTo } from './runs.ts';
import { remembering, startSolver } from './solver.ts';
import type { Solver } from './solver.ts';
import { readable } from './terms.ts';
import { assumptionsOf, provedTheorems } from './theorems.ts';
import type { ProvedTheorem } from './theorems.ts';
import { wrongServer } from './wrong.ts';
import type { WrongServer } from './wrong.ts';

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

/** A row of the file that `--json` writes. */
interface Outcome {
  readonly name: string;
  readonly ways: number;
  readonly proved: boolean;
  /** Why it is not proved, in one line. */
  readonly failure?: string;
  /** The path of a trace that shows it. */
  readonly trace?: string;
}
const summary: Outcome[] = [];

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
  let told = failing && tell(theorem, failing, wrong);
  for (const lemma of lemmas) {
    const contradiction = contradictionOf(lemma);
    const holds = contradiction === undefined && (await holdsForLists(ask, lemma));
    if (!holds) told ??= { failure: `This does not hold: ${lemma.words}` };
    console.log(`  ${holds ? 'holds ' : 'FAILED'}  ${lemma.words}   (${taken()})`);
    if (contradiction !== undefined) console.log(`    The code does otherwise for ${contradiction}.`);
  }
  const proved = told === undefined;
  if (proved) console.log(`  proved, over ${ways} kinds of steps`);
  summary.push({ name, ways, proved, ...told });
}

/** Prints the step at which a proof fails, and saves it; a run from the start instead, where there is one. */
function tell(
  theorem: ProvedTheorem,
  failing: Failing,
  wrong: WrongServer | undefined,
): Pick<Outcome, 'failure' | 'trace'> {
  const { part, label, transitions = [] } = failing;
  const trace = failingTrace(theorem, failing, wrong?.about);
  console.log(`  FAILED  ${parts[part]}${label === undefined ? '' : `: not when ${label}`}`);
  for (const { label: what, note } of trace.steps) console.log(`    ${what}\n      ${note}`);
  if (transitions.length > 0) console.log(`  The transitions of that step:\n    ${transitions.join('\n    ')}`);
  const machines = transitions.map((each) => each.slice(0, each.indexOf(':')));
  const run = wrong === undefined ? runTo(theorem.name, machines) : wrong.runTo(theorem.name);
  if (run === undefined) console.log('  The explorer knows no run that leads there.');
  else
    console.log(
      `  A run from the start breaks ${run.header.theorem?.name}:\n`
        + `${run.steps.map(({ step, label: what }) => `    ${String(step).padStart(2)}  ${what}`).join('\n')}`,
    );
  const file = save(run ?? trace, theorem.name);
  console.log(`  trace: ${file}\n  open it: npm run waystate -- inspect ${file}`);
  const failure = label === undefined ? `Not so: ${parts[part]}.` : `It fails when ${label}. ${transitions.join('; ')}`;
  return { failure, trace: file };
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

function wrongOf(name: string): WrongServer {
  try {
    return wrongServer(name);
  } catch (error) {
    if (error instanceof RangeError) refuse(error.message);
    throw error;
  }
}

/** Tries the proofs that the command line asks for, and says whether all succeed. */
export async function run(): Promise<boolean> {
  const chosen = provedTheorems.filter(({ name }) => values.theorem === undefined || name === values.theorem);
  const wrong = values.wrong === undefined ? undefined : wrongOf(values.wrong);
  if (wrong !== undefined) console.log(`${wrong.name}: ${wrong.about}`);
  const ask = remembering(await startSolver());
  for (const theorem of chosen) await tryToProve(ask, theorem, wrong);
  // A proof for one room says nothing about a composition that treats rooms differently.
  const isComposed = ({ isAboutMessage, isAboutVisit }: ProvedTheorem): boolean => !isAboutMessage && !isAboutVisit;
  if (chosen.some(isComposed) && !areRoomsIndependent()) {
    const failure = 'The composition does not treat each room as if it were the only one.';
    for (const [index, theorem] of chosen.entries())
      if (isComposed(theorem) && summary[index]?.proved === true)
        summary[index] = { name: theorem.name, ways: 0, proved: false, failure };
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
