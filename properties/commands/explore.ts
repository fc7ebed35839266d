/** `npm run explore`: every interleaving of each system, up to the bounds of each scope, over the machines
 *  themselves; every schedule of the real core, and of two of them, in its programmes; then the negative controls, each of
 *  which must be refuted. `--scope full` takes the large scopes too, `--only NAME` one check, `--json FILE`
 *  keeps a summary. `--accept TRACE` does none of this: it follows what a real server did in the composed system, and says where no way is left.
 *  `--update` (`npm run counts`) plays the programmes and the scopes, and records their counts and new witnesses;
 *  `--programme TEXT` plays only those with that text in their name.
 *  @module */
import { readFileSync, writeFileSync } from 'node:fs';
import { withoutRuleLabels } from '../../src/machine-formats/citations.ts';
import { TraceError, decodeTrace } from '../../src/core/traces/trace.ts';
import { listAllowances } from '../support/allowances.ts';
import { accountChecks } from '../checker/account/check.ts';
import { AccountSystem } from '../checker/account/system.ts';
import { playWalks, storyOf } from '../checker/account/walks/walks.ts';
import type { Check, CheckScope } from '../checker/check.ts';
import { Composed } from '../checker/composed.ts';
import { explore } from '../checker/explore.ts';
import { statements } from '../checker/monitors.ts';
import { dialogue, reportOf } from '../checker/report.ts';
import { checkSchedules } from '../checker/schedules/check.ts';
import type { ScheduleCheck } from '../checker/schedules/check.ts';
import { countsOf, formatCounts } from '../checker/schedules/counts.ts';
import { boundsOf, hasNetwork, lineOf } from '../checker/schedules/programme.ts';
import type { Programme } from '../checker/schedules/programme.ts';
import {
  federatedProgrammes, localProgrammes, programmeNamed, programmes,
} from '../checker/schedules/programmes/all.ts';
import { federatedTheorems, localTheorems } from '../checker/schedules/theorems/all.ts';
import { wrongSites } from '../checker/schedules/wrong-sites.ts';
import { composedCheck } from '../checker/scopes.ts';
import { negativeControls } from '../checker/variants.ts';
import { acceptTrace, sumOf, wordsOf } from '../checker/ways/traces.ts';
import { lostWitnesses, requiredWitnesses, witnessesOf } from '../checker/witnesses.ts';
import { checks } from '../checker/checks.ts';
import { exploreCluster } from '../simulator/cluster/commands.ts';
import { readCommandLine } from '../support/command-line.ts';
import { measuredAt } from '../support/fingerprint.ts';
import { requireSupportedMachines } from '../support/supported.ts';

const { values } = readCommandLine({
  name: 'explore',
  about: 'Checks every interleaving of the machines and every schedule of small programs, up to stated bounds.',
  options: {
    scope: {
      type: 'string', value: 'NAME', choices: ['test', 'pull-request', 'full'], default: 'pull-request',
      about: 'test leaves out the longest programmes and scopes of the account; full takes the large scopes too',
    },
    only: {
      type: 'string', value: 'NAME', about: 'run one check',
      choices: [...new Set([...checks.map(({ name }) => name), 'core', 'two cores', 'walks', 'cluster'])],
    },
    walks: { type: 'integer', min: 1, default: 10_000, about: 'how many random walks through an account' },
    seed: { type: 'integer', min: 0, default: 1, about: 'the seed of the first walk' },
    programme: { type: 'string', about: 'play only the programmes and scopes with this in their name' },
    update: { type: 'boolean', about: 'record the counts and the new witnesses of the programmes and the scopes' },
    machines: { type: 'boolean', about: 'play only the small scopes of the machines, which takes seconds' },
    'skip-small': { type: 'boolean', about: 'leave out the small scopes, which npm run check has' },
    json: { type: 'string', value: 'FILE', about: 'write a summary' },
    accept: { type: 'string', value: 'FILE', about: 'only check whether the explored system allows this trace' },
    traces: { type: 'string', value: 'DIR', default: 'traces', about: 'where counterexamples are saved' },
  },
});
requireSupportedMachines();
const isFull = values.scope === 'full';
const isWanted = (name: string): boolean => values.only === undefined || values.only === name;
/** Ten programmes are longer than this, and take nine tenths of the time. */
const LONG_PROGRAMME_STEPS = 90_000;
const isInScope = (programme: Programme): boolean =>
  values.scope !== 'test' || countsOf(programme).steps < LONG_PROGRAMME_STEPS;
const summary: object[] = [];
const counts = new Map(programmes.map((each) => [each.name, countsOf(each)]));
const scopeCounts = new Map<string, readonly number[]>(
  checks.flatMap((check) => check.scopes.map(({ name, pinned = [] }) => [`${check.name}: ${name}`, pinned])),
);
const witnesses = new Map(Object.entries(requiredWitnesses));
let failures = 0;

const fail = (line: string): void => {
  failures += 1;
  console.log(`  FAILED  ${line}`);
};

const scopesOf = (check: Check): readonly CheckScope[] =>
  check.scopes.filter(({ run }) => run !== 'test' || !values['skip-small']).filter(({ run }) =>
    (values.machines || (values.scope === 'test' && accountChecks.includes(check))
      ? run === 'test'
      : run !== 'full' || isFull));

function checkWitnesses(check: string, scope: string, seen: ReadonlyMap<string, number>): void {
  const lost = lostWitnesses(check, scope, seen);
  if (lost !== undefined) fail(lost);
  else if (seen.size > 0) witnesses.set(`${check}: ${scope}`, [...seen.keys()].sort());
}

/** @returns what has been seen in the scope; of an account, the statements that have a witness */
function checkScope(check: Check, { name, bounds, system: make }: CheckScope): readonly string[] {
  console.log(`\n${check.name}: ${name}\n  bounds: ${bounds}`);
  const began = performance.now();
  const system = make();
  const found = explore(system, {
    progress: (states, depth, bytes) => {
      const rate = Math.round(states / ((performance.now() - began) / 1000));
      if (process.stdout.isTTY) process.stdout.write(`\r  ${states} states, ${rate} states/s, depth ${depth}, ${Math.round(bytes / 1e6)} MB `);
    },
  });
  const seconds = (performance.now() - began) / 1000;
  if (process.stdout.isTTY) process.stdout.write('\r\x1b[K');
  console.log(`  ${found.states} states, ${found.transitions} transitions, depth ${found.depth}, ${seconds.toFixed(1)} s, ${Math.round(found.states / seconds)} states/s, ${Math.round(found.memoryBytes / 1e6)} MB`);
  for (const hint of system.hints?.() ?? []) console.log(`  Hint: ${hint}`);
  const isAccount = system instanceof AccountSystem;
  const seen = isAccount || system instanceof Composed ? [...witnessesOf(system)] : [];
  if (seen.length > 0) console.log(`  seen: ${seen.map(([what, times]) => `${what} ${times}`).join(', ')}`);
  if (isAccount) console.log(`  allowances: ${listAllowances(system.allowances)}`);
  const counted = [found.states, found.transitions, found.depth] as const;
  for (const broken of found.broken) fail(reportOf(check, name, broken, values.traces));
  if (found.broken.size === 0) {
    scopeCounts.set(`${check.name}: ${name}`, counted);
    checkWitnesses(check.name, name, witnessesOf(system));
  }
  if (found.broken.size === 0) console.log(`  checked up to these bounds: ${Object.keys(check.statements).join(', ')}`);
  summary.push({ check: check.name, scope: name, bounds, states: found.states, transitions: found.transitions, depth: found.depth, seconds, broken: [...found.broken.keys()], seen: Object.fromEntries(seen) });
  return seen.map(([what]) => what);
}

function checkScopes(check: Check): void {
  const seen = scopesOf(check).flatMap((scope) => checkScope(check, scope));
  if (!accountChecks.includes(check) || values['skip-small']) return;
  for (const name of Object.keys(check.statements)) if (!seen.includes(name)) fail(`${name} has no witness`);
}

/** Tells the story of the first failure of each statement, and the seeds of the others. */
function checkWalks(): void {
  console.log(`\nRandom walks through an account: ${values.walks} from seed ${values.seed}, half of them in place`);
  const { failures: failed, witnesses: seen, allowances } = playWalks(values.seed, values.walks);
  console.log(`  seen: ${[...seen].map(([what, times]) => `${what} ${times}`).join(', ')}`);
  console.log(`  allowances: ${listAllowances(allowances)}`);
  for (const [index, failure] of failed.entries()) {
    const isFirst = failed.findIndex(({ broken }) => broken === failure.broken) === index;
    const again = `again: npm run explore -- --only walks --seed ${failure.seed} --walks 1`;
    fail([failure.broken, ...(isFirst ? storyOf(failure) : []), again].join('\n    '));
  }
}

/** @returns how often the premise of each theorem occurred */
function checkProgramme(programme: Programme): ScheduleCheck['premises'] {
  const [{ name }, bounds] = [programme, boundsOf(programme)];
  const { schedules, steps, premises, broken } = checkSchedules(programme);
  const check = hasNetwork(programme) ? 'schedules of two cores' : 'core schedules';
  const seen = Object.entries(premises).filter(([, times]) => times > 0);
  console.log(`  ${name}: ${schedules} schedules, ${steps} steps; ${seen.map(([what, times]) => `${what} ${times}`).join(', ')}\n    bounds: ${bounds}`);
  for (const [what, { fault, dialogue: way }] of broken) fail(`${what}: ${fault}\n${dialogue(way)}`);
  if (broken.size === 0) {
    counts.set(name, { schedules, steps });
    checkWitnesses(check, name, new Map(seen));
  }
  summary.push({ check, scope: name, schedules, steps, premises, broken: [...broken.keys()] });
  return premises;
}

function checkProgrammes(all: readonly Programme[], theorems: readonly { readonly name: string }[]): void {
  const premises = all.filter(isInScope).map(checkProgramme);
  for (const { name } of theorems)
    if (premises.every((times) => times[name] === 0)) fail(`${name} holds for want of its premise`);
}

function checkCore(): void {
  console.log('\nThe real core: every schedule of each programme');
  checkProgrammes(localProgrammes, localTheorems);
}

function checkTwoCores(): void {
  console.log('\nTwo real cores and the lines between them: every schedule of each programme, but for the order of steps of different servers');
  checkProgrammes(federatedProgrammes, federatedTheorems);
  console.log('\nWrong servers: each must be refuted');
  for (const { name, programme: wanted, refutes, moves, makeCore } of wrongSites) {
    const programme = programmeNamed(wanted);
    const { broken } = checkSchedules(programme, { makeCore, until: refutes });
    const missed = refutes.filter((each) => !broken.has(each));
    const longest = Math.max(0, ...refutes.map((each) => broken.get(each)?.dialogue.length ?? 0));
    if (missed.length > 0) fail(`one that ${name} is not refuted by ${missed.join(', ')}`);
    else if (longest !== moves) fail(`one that ${name}: the dialogue has ${longest} moves and not ${moves}`);
    else console.log(`\n  one that ${name}, in: ${wanted}\n  before: ${programme.before.flatMap((client) => client.does.map((deed) => lineOf(client, deed))).join('; ')}`);
    for (const each of refutes) if (broken.has(each)) console.log(`  refutes ${each}: ${broken.get(each)?.fault}\n${dialogue(broken.get(each)?.dialogue ?? [])}`);
  }
}

function checkControls(): void {
  console.log('\nNegative controls: each must be refuted');
  for (const { name, about, variant, scope, refutes, steps } of negativeControls) {
    const way = explore(new Composed(scope, variant), { until: refutes }).broken.get(refutes);
    if (way === undefined) fail(`${name} is not refuted`);
    else if (way.length !== steps) fail(`${name}: the shortest way has ${way.length} steps and not ${steps}`);
    else console.log(`\n  ${name}: ${about}\n  refutes ${refutes} in ${steps} steps: ${withoutRuleLabels(statements[refutes])}\n${dialogue(way)}`);
  }
}

async function exploreAll(): Promise<void> {
  for (const check of checks) if (isWanted(check.name)) checkScopes(check);
  if (isWanted('walks') || isWanted('account')) checkWalks();
  if (isWanted('core')) checkCore();
  if (isWanted('two cores')) checkTwoCores();
  const rows = summary.map((row) => ({ ...row, ...measuredAt }));
  if (values.json !== undefined) writeFileSync(values.json, JSON.stringify(rows, null, 1));
  if (isWanted('cluster')) await exploreCluster(isFull, console.log, fail);
  if (isWanted(composedCheck.name)) checkControls();
  console.log(failures === 0 ? '\nChecked up to these bounds: every statement holds, and every negative control is refuted.' : `\n${failures} failed`);
}

function writeCounts(): void {
  writeFileSync(new URL('../checker/schedules/counts.json', import.meta.url), formatCounts(counts));
  writeLists('../checker/counts.json', scopeCounts);
  writeLists('../checker/witnesses.json', witnesses);
}

/** Each list has one line, so that a diff shows which scopes have changed. */
function writeLists(file: string, lists: ReadonlyMap<string, readonly unknown[]>): void {
  const json = (value: unknown): string => JSON.stringify(value);
  const lines = [...lists].map(([name, list]) => `  ${json(name)}: [${list.map(json).join(', ')}]`);
  writeFileSync(new URL(file, import.meta.url), `{\n${lines.join(',\n')}\n}\n`);
}

/** Plays only the chosen programmes and scopes. One that breaks a theorem keeps its recorded counts. */
function playProgrammes(): void {
  const isNamed = ({ name }: { readonly name: string }): boolean => name.includes(values.programme ?? '');
  const isChosen = (each: Programme): boolean => !values.machines && isNamed(each) && isInScope(each);
  const chosen = programmes.filter((each) => isChosen(each) && isWanted(hasNetwork(each) ? 'two cores' : 'core'));
  const scopes = checks
    .filter((check) => isWanted(check.name) && !(values.machines && accountChecks.includes(check)))
    .flatMap((check) => scopesOf(check).filter(isNamed).map((scope) => [check, scope] as const));
  if (chosen.length + scopes.length === 0) fail('no programme matches --only and --programme');
  for (const [check, scope] of scopes) checkScope(check, scope);
  chosen.forEach(checkProgramme);
  if (values.update) writeCounts();
  console.log(failures === 0 ? '\nEvery theorem holds in these programmes.' : `\n${failures} failed`);
}

/** @returns the exit code: 1 when no way is left, 2 for a file that can't be followed */
function acceptFile(file: string): number {
  try {
    const accepted = sumOf(acceptTrace(decodeTrace(readFileSync(file, 'utf8'))));
    console.log(`${file}\n${wordsOf(accepted)}`);
    return accepted.refused === undefined ? 0 : 1;
  } catch (error) {
    if (!(error instanceof TraceError) && !(error instanceof Error && 'code' in error)) throw error;
    console.error(`${file}: ${error.message}`);
    return 2;
  }
}

if (values.accept === undefined) {
  if (values.update || values.machines || values.programme !== undefined) playProgrammes();
  else await exploreAll();
  process.exitCode = failures === 0 ? 0 : 1;
} else process.exitCode = acceptFile(values.accept);
