/** The options and the output of `npm run prove`. Not here: what it says when it can't run (../commands/prove.ts).
 *  @module */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { encodeTrace } from '../../src/core/traces/trace.ts';
import type { Trace } from '../../src/core/traces/trace.ts';
import { storyText } from '../random/story/text.ts';
import { editedMachine } from '../commands/edited.ts';
import { readCommandLine, refuse } from '../support/command-line.ts';
import { contradictionOf, holdsForLists } from './deliveries.ts';
import { ADVICE, explanationOf, machinesOf, partWords } from './explanation.ts';
import type { Explanation } from './explanation.ts';
import { failingTrace } from './failing-trace.ts';
import { prove } from './induction.ts';
import type { Failing, Proof } from './induction.ts';
import { logTheorems, proveOfLog } from './log/theorems.ts';
import type { LogTheorem } from './log/theorems.ts';
import { proofs } from './proofs.ts';
import { MOST_ROOMS, dependenceOfRooms } from './rooms.ts';
import { runTo } from './runs.ts';
import { remembering, startSolver } from './solver.ts';
import type { Solver } from './solver.ts';
import { readable } from './terms.ts';
import { provedTheorems } from './theorems.ts';
import type { ProvedTheorem } from './theorems.ts';
import { trialTrace } from './trial-trace.ts';
import { wrongServer } from './wrong.ts';
import type { WrongServer } from './wrong.ts';

const { values } = readCommandLine({
  name: 'prove',
  about: "Proves theorems of the machines and of an account's log, and lists what the proofs assume.",
  options: {
    theorem: { type: 'string', value: 'NAME', choices: proofs.map(({ name }) => name), about: 'prove one' },
    wrong: { type: 'string', value: 'NAME', about: 'try the proofs with a wrong server, such as no-drain' },
    traces: { type: 'string', value: 'DIR', default: 'traces', about: 'where a failing step is saved' },
    json: { type: 'string', value: 'FILE', about: 'write a summary' },
  },
});

/** A row of the file that `--json` writes. */
interface Outcome extends Partial<Explanation> {
  readonly name: string;
  /** How many kinds of steps an induction has looked at. */
  readonly ways?: number;
  readonly proved: boolean;
  /** A run from the start breaks the theorem. Without one, it may hold although it is not proved. */
  readonly refuted?: boolean;
  /** What to do about a theorem that is neither proved nor refuted. */
  readonly advice?: string;
  /** The path of a trace: the run, or else the failing step. */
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

/** For a lemma or a comparison that fails, which has no step.
 *  @param values for which the code does otherwise, if any are known */
const codeDiffers = (values: string | undefined): Pick<Outcome, 'values' | 'advice'> => ({
  ...(values !== undefined && { values }),
  advice: 'Correct the code, or change what properties/prove says of it if you mean the change.',
});

/** Prints the proof of one theorem, and adds its outcome to the summary. */
async function tryToProve(ask: Solver, theorem: ProvedTheorem, wrong: WrongServer | undefined): Promise<void> {
  const { name, statement, invariants, lemmas = [] } = theorem;
  console.log(`\n${name}: ${statement}\n  Invariant:`);
  for (const { words, formula } of invariants) console.log(`    ${words}\n      ${readable(formula)}`);
  const taken = clock();
  const { failing, ways, tryValues } = await prove(ask, theorem, wrong, (part) =>
    console.log(`  holds   ${partWords[part]}   (${taken()})`),
  );
  let told = failing && tell(theorem, failing, wrong, tryValues);
  for (const lemma of lemmas) {
    const contradiction = contradictionOf(lemma);
    const holds = contradiction === undefined && (await holdsForLists(ask, lemma));
    if (!holds) told ??= { failure: `This does not hold: ${lemma.words}`, ...codeDiffers(contradiction) };
    console.log(`  ${holds ? 'holds ' : 'FAILED'}  ${lemma.words}   (${taken()})`);
    if (contradiction !== undefined) console.log(`    The code does otherwise for ${contradiction}.`);
  }
  const proved = told === undefined;
  if (proved) console.log(`  proved, over ${ways} kinds of steps`);
  summary.push({ name, ways, proved, ...told });
}

const read = (file: string): string => readFileSync(new URL(`../../${file}`, import.meta.url), 'utf8');

/** The same for a theorem of the log. Its failure is a state, and no step that a trace could show. */
async function tryToProveOfLog(ask: Solver, theorem: LogTheorem, wrong: WrongServer | undefined): Promise<void> {
  const [{ name, statement }, taken] = [theorem, clock()];
  console.log(`\n${name}: ${statement}`);
  const done = (words: string): void => console.log(`  holds   ${words}   (${taken()})`);
  const failed = await proveOfLog(ask, theorem, { ...wrong, read }, done);
  console.log(failed === undefined ? '  proved' : `  FAILED  ${failed.words}`);
  if (failed?.values !== undefined)
    console.log(`    Not so for these values; all others are false or 0: ${failed.values}`);
  const told = failed && { failure: `This does not hold: ${failed.words}.`, ...codeDiffers(failed.values) };
  summary.push({ name, proved: failed === undefined, ...told });
}

/** Prints the step at which a proof fails, and saves it; a run from the start instead, where there is one. */
function tell(
  theorem: ProvedTheorem,
  failing: Failing,
  wrong: WrongServer | undefined,
  tryValues: Proof['tryValues'],
): Omit<Outcome, 'name' | 'ways' | 'proved'> {
  const { part, label, transitions = [] } = failing;
  const trace = failingTrace(theorem, failing, wrong?.about);
  console.log(`  FAILED  ${partWords[part]}${label === undefined ? '' : `: not when ${label}`}`);
  for (const { label: what, note } of trace.steps) console.log(`    ${what}\n      ${note}`);
  if (transitions.length > 0) console.log(`  The transitions of that step:\n    ${transitions.join('\n    ')}`);
  const explanation = explanationOf(failing, wrong === undefined ? editedMachine()?.name : undefined);
  if (explanation.machine !== undefined) console.log(`  Of these machines, ${explanation.machine} was saved last.`);
  // The explorer's run is preferred, since it can be replayed.
  const explored = wrong === undefined ? runTo(theorem.name, machinesOf(failing)) : wrong.runTo(theorem.name);
  const trial = explored === undefined ? tryValues?.() : undefined;
  const run = explored ?? (trial && trialTrace(theorem, trial, wrong?.about));
  if (run === undefined)
    console.log(`  The explorer knows no run, and these values give none: not proved, and not refuted.\n  ${ADVICE}`);
  else console.log(`  A run from the start breaks ${run.header.theorem?.name}:\n${storyText(run.header.story)}`);
  const file = save(run ?? trace, theorem.name);
  console.log(`  trace: ${file}\n  open it: npm run waystate -- inspect ${file}`);
  return { ...explanation, refuted: run !== undefined, ...(run === undefined && { advice: ADVICE }), trace: file };
}

function save(trace: Trace, name: string): string {
  mkdirSync(values.traces, { recursive: true });
  const file = join(values.traces, `proof-${name}.jsonl`);
  writeFileSync(file, encodeTrace(trace));
  return file;
}

/** Compares the composition for one room with that for many.
 *  @returns the case in which they differ */
function compareRooms(): string | undefined {
  const taken = clock();
  const dependence = dependenceOfRooms();
  const words = `each of up to ${MOST_ROOMS} rooms is treated as the only room of the proofs is`;
  console.log(`\nThe composition:\n  ${dependence === undefined ? 'holds ' : 'FAILED'}  ${words}   (${taken()})`);
  if (dependence !== undefined) console.log(`    The code does otherwise for ${dependence}.`);
  return dependence;
}

function printAssumptions(chosen: typeof proofs): void {
  console.log('\nAssumed, and not proved:');
  for (const assumption of new Set(chosen.flatMap(({ assumes }) => assumes))) {
    const names = chosen.flatMap((each) => (each.assumes.includes(assumption) ? each.name : []));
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
  const isChosen = ({ name }: { readonly name: string }): boolean => (values.theorem ?? name) === name;
  const [chosen, ofLog] = [provedTheorems.filter(isChosen), logTheorems.filter(isChosen)];
  const wrong = values.wrong === undefined ? undefined : wrongOf(values.wrong);
  if (wrong !== undefined) console.log(`${wrong.name}: ${wrong.about}`);
  const ask = remembering(await startSolver());
  for (const [done, theorem] of [...chosen, ...ofLog].entries()) {
    // The inspector, which has forked this process, shows that.
    process.send?.({ done, all: chosen.length + ofLog.length });
    await ('claims' in theorem ? tryToProveOfLog(ask, theorem, wrong) : tryToProve(ask, theorem, wrong));
  }
  // A proof for one room says nothing about a composition that treats rooms differently.
  const isComposed = ({ isAboutVisit }: ProvedTheorem): boolean => !isAboutVisit;
  const dependence = chosen.some(isComposed) ? compareRooms() : undefined;
  if (dependence !== undefined) {
    const failure = 'The composition does not treat each room as if it were the only one.';
    for (const [index, theorem] of chosen.entries())
      if (isComposed(theorem) && summary[index]?.proved === true)
        summary[index] = { name: theorem.name, ways: 0, proved: false, failure, ...codeDiffers(dependence) };
  }
  const failed = summary.filter(({ proved }) => !proved).length;
  if (failed > 0) console.log(`\n${failed} can't be proved`);
  else {
    printAssumptions(proofs.filter(isChosen));
    console.log('\nProved for any number of steps of one resource or log.');
    console.log('For any number of users, rooms and messages, that holds as far as the assumptions above do.');
  }
  if (values.json !== undefined) writeFileSync(values.json, `${JSON.stringify(summary, null, 1)}\n`);
  return failed === 0;
}
