/** `npm run properties`: every theorem over random histories of the whole server, of the core alone and of a cluster,
 *  on all cores, and what these have covered. It ends at the first failure. Not here: how many histories
 *  (campaign/plan.ts). @module */
import { writeFileSync } from 'node:fs';
import { Campaign } from './campaign/campaign.ts';
import type { CoreJob, Job, ReportJob } from './campaign/jobs.ts';
import { coreJobsOf, jobsOf, modelJobsOf, serverJobsOf } from './campaign/plan.ts';
import { Pool } from './campaign/pool.ts';
import { summaryOf } from './campaign/summary.ts';
import { modelsOf, obligationsOf } from './campaign/tables.ts';
import { clusterObligationsOf } from '../simulator/cluster/commands.ts';
import { readCommandLine, refuse } from '../support/command-line.ts';
import { models } from '../models/all.ts';
import { statements } from '../simulator/check.ts';
import { areasOf } from '../simulator/coverage/functions.ts';
import { gapsOf, recordRare, tableOf } from '../simulator/coverage/report.ts';
import { monitors } from '../simulator/theorems/resources.ts';
import { allTheorems } from '../random/theorems.ts';
import { wrongCores } from '../random/world/wrong-cores.ts';
import { requireSupportedMachines } from '../support/supported.ts';

const { values } = readCommandLine({
  name: 'properties',
  about: 'Checks every theorem over random histories of the whole server, of the core alone and of a cluster.',
  options: {
    seed: { type: 'integer', min: 0, about: 'repeats a run; one is drawn and printed unless it is given' },
    thorough: { type: 'boolean', about: 'plays ten times as many histories' },
    runs: { type: 'integer', min: 0, about: 'how many histories of the whole server, and of the core for each theorem' },
    only: { type: 'string', value: 'NAME', about: 'checks only the theorem of this name, or those of a number such as T1 or T2.b' },
    judge: { type: 'string', value: 'WHO', choices: ['monitors'], about: 'lets only the live monitors judge' },
    core: {
      type: 'string',
      value: 'NAME',
      about: 'checks a wrong core, one with homes apart (cluster), or one with an extension (intercepted)',
    },
    path: { type: 'string', value: 'PATH', about: "goes straight to a failure of the core, by fast-check's path" },
    jobs: { type: 'integer', min: 1, about: 'how many threads; one for each core unless it is given' },
    verbose: { type: 'boolean', about: 'lists each statement, with the reasons of its excuses and skips' },
    coverage: { type: 'boolean', about: 'also lists how often each input and transition has occurred' },
    'require-coverage': { type: 'boolean', about: 'fails if something that can occur has not; for a fixed seed' },
    'update-rare': { type: 'boolean', about: 'records the transitions that under 1 % of the histories take' },
    traces: { type: 'string', value: 'DIR', default: 'traces', about: 'where a failure is saved' },
    unreduced: { type: 'boolean', about: 'reports a failure as it was found' },
    full: { type: 'boolean', about: 'prints the whole story of a failure' },
    json: { type: 'string', value: 'FILE', about: "keeps a summary of the core's theorems" },
  },
});
requireSupportedMachines();

const { only, path, core, judge, traces, runs, thorough: isThorough, seed = Date.now() % 0x7fff_0000 } = values;
const cores = ['cluster', 'intercepted', ...wrongCores.map(({ name }) => name)];
if (core !== undefined && !cores.includes(core)) refuse(`--core must be one of ${cores.join(', ')}, not "${core}".`);
const isOfCoreOnly = core !== undefined || path !== undefined;
const isWhole = !isOfCoreOnly && only === undefined && judge === undefined;
const isChosen = ({ name, number = '' }: { readonly name: string; readonly number?: string }): boolean =>
  name === (only ?? name) || `${number}.`.startsWith(`${only}.`);
const ofServer = isOfCoreOnly ? [] : judge === undefined ? statements.filter(isChosen) : [monitors];
const ofCore = judge === undefined ? allTheorems.filter(isChosen) : [];
const chosenModels = isOfCoreOnly || judge !== undefined ? [] : models.filter(isChosen);
if (ofServer.length + ofCore.length + chosenModels.length === 0) refuse(`There is no theorem "${only}".`);

function chosenJobs(): Exclude<Job, ReportJob>[] {
  const plan = { seed, runs, traces, scale: isThorough ? 10 : 1 };
  if (isWhole) return jobsOf(plan);
  const names = ofServer.map(({ name }) => name);
  return [
    ...ofCore.flatMap((theorem) => coreJobsOf([theorem], { ...plan, runs: runs ?? 3_000 }, core)).map((job) => ({ ...job, path })),
    ...modelJobsOf(chosenModels, plan),
    ...(names.length > 0 ? serverJobsOf(plan, names) : []),
  ];
}

const reporting = { isUnreduced: values.unreduced === true, isFull: values.full };
const jobs = chosenJobs();
const isRequired = values['require-coverage'];
const countsFunctions = isWhole && (values.verbose || values.coverage || isRequired) === true;
const pool = new Pool({ countsFunctions }, values.jobs);
const campaign = new Campaign(pool);
const { counts } = campaign;
const historiesOf = (kind: Job['kind']): number => jobs.reduce((sum, job) => sum + (job.kind === kind ? job.runs : 0), 0);

/** A run of chosen theorems lists them; the list of a whole run fills several screens. */
const isDetailed = !isWhole || values.verbose || values.coverage;
const printDetail = (text: string): void => void (isDetailed && console.log(text));

/** @returns the names of the theorems whose premise never occurred */
function printCore(): string[] {
  const own = jobs.filter((job): job is CoreJob => job.kind === 'core' && job.core === core);
  const summary = ofCore.map(({ name }) => {
    const { runs: played = 0 } = own.find((job) => job.theorems.includes(name)) ?? {};
    return { name, runs: played, seed, premises: counts.premisesOf(`${core ?? ''}: ${name}`) };
  });
  if (summary.length > 0) printDetail('\nThe core alone\n\n  histories premises');
  for (const each of summary)
    printDetail(`  ${String(each.runs).padStart(9)}${String(each.premises).padStart(9)}  ${each.name}`);
  if (values.json !== undefined) writeFileSync(values.json, `${JSON.stringify(summary, null, 1)}\n`);
  return summary.flatMap(({ name, premises }) => (premises === 0 ? name : []));
}

/** @returns what can occur, and has not */
async function printRun(): Promise<string[]> {
  if (ofServer.length > 0) {
    const judged = `the obligations in ${historiesOf('server')} histories`;
    printDetail(`\nThe whole server, judged by what its clients read: ${judged}`);
    printDetail(`\n${obligationsOf(counts, ofServer)}`);
  }
  if (chosenModels.length > 0) {
    printDetail(`\nThe whole server, compared with models of single subjects: ${historiesOf('model')} histories`);
    printDetail(`\n${modelsOf(counts, chosenModels)}`);
  }
  const vacuous = printCore();
  if (!isWhole) return vacuous;
  printDetail('\nThe same with an extension that intercepts stanzas, and with homes apart');
  printDetail(`T11  A cluster, whose nodes die and whose shards move: ${historiesOf('cluster')} histories`);
  printDetail(clusterObligationsOf(counts.tallies.premises));
  if (values['update-rare']) recordRare(counts, historiesOf('server'));
  const areas = countsFunctions ? areasOf(await pool.functions()) : [];
  const options = { isThorough, isListed: values.coverage };
  printDetail(`\n${tableOf(counts, areas, options)}`);
  if (!isDetailed) console.log(`\n${summaryOf(campaign)}`);
  return [...vacuous, ...gapsOf(counts, areas, options)];
}

console.log(`seed ${seed}

T1  Presence may choose which of your clients gets a message. It never decides whether you get it.
T2  A route closes only after the user has been told that they left.
    The exceptions are a negative priority, the client's own filters, a dead connection, and a client that fetches.`);
await campaign.play(
  (function* untilFailure() {
    for (const job of jobs) if (campaign.failed === 0) yield job;
  })(),
  undefined,
  ({ kind }) => {
    if (kind !== 'guarantees' || campaign.failed > 0) return;
    console.log(`    Both hold in ${historiesOf(kind)} histories each (properties/guarantees.property.ts).`);
  },
);
await campaign.report({ traces, ...reporting }, console.log, 1);
const gaps = campaign.failed === 0 ? await printRun() : [];
await pool.close();
// What one seed misses is bad luck, and no fault of the server.
if (isRequired) for (const gap of gaps) console.log(`NOT COVERED  ${gap}`);
const isHolding = campaign.failed === 0 && !(isRequired && gaps.length > 0);
console.log(isHolding ? '\nAll theorems hold in these histories.' : '\n1 failed');
if (isHolding && !isDetailed) console.log(`Add --seed ${seed} to repeat them, and --verbose to see each statement.`);
process.exitCode = isHolding ? 0 : 1;
