/** `npm run simulate`: a campaign of all that `npm run properties` plays, on all cores, for as long as one likes. It
 *  goes on after a failure, groups the failures by cause, and reduces one of each. @module */
import { randomInt } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { decodeTrace } from '../../src/core/traces/trace.ts';
import { Campaign } from './campaign/campaign.ts';
import { drawnHistory } from './campaign/jobs.ts';
import type { Job, ReportJob } from './campaign/jobs.ts';
import { SERVER_HISTORIES, campaignJobsOf, slicesOf } from './campaign/plan.ts';
import { Pool } from './campaign/pool.ts';
import { recordOf } from './campaign/record.ts';
import { obligationsOf } from './campaign/tables.ts';
import { clusterObligationsOf } from '../simulator/cluster/commands.ts';
import { readCommandLine, refuse } from '../support/command-line.ts';
import { check, statements } from '../simulator/check.ts';
import { Counts } from '../simulator/coverage/counts.ts';
import { recordRare } from '../simulator/coverage/report.ts';
import { describeFailure } from '../simulator/failures.ts';
import { reportOf } from '../simulator/finding.ts';
import type { History } from '../simulator/generator/history.ts';
import { requireSupportedMachines } from '../support/supported.ts';

/** About how many tasks of the event loop one act causes. */
const TICKS_PER_ACT = 60;

const { values } = readCommandLine({
  name: 'simulate',
  about:
    'Plays histories of the whole server with the seeds N, N+1, …, and with them the models, the core and a cluster '
    + 'in the mix of `npm run properties`. It goes on after a failure, groups the failures by cause, and reduces one '
    + 'of each. With --ticks, --servers, --cluster or --update-rare it plays only that kind of history.',
  options: {
    seed: { type: 'integer', min: 0, about: 'the first seed; one is drawn and printed unless it is given' },
    minutes: { type: 'number', min: 0, default: 1, about: 'for how long' },
    runs: { type: 'integer', min: 0, about: `how many histories; ${SERVER_HISTORIES} are one default run's worth` },
    once: { type: 'boolean', about: 'one history, with the failure that each of its excuses cites' },
    history: { type: 'string', value: 'FILE', about: 'the same for the history of a saved trace' },
    ticks: { type: 'integer', min: 0, about: `longer or shorter histories: one act for each ${TICKS_PER_ACT} ticks` },
    servers: { type: 'string', value: 'N', choices: ['1', '2'], about: 'how many servers each history has' },
    cluster: { type: 'boolean', about: 'histories of the nodes of one server' },
    jobs: { type: 'integer', min: 1, about: 'how many threads; one for each core unless it is given' },
    traces: { type: 'string', value: 'DIR', default: 'traces', about: 'where failures are saved' },
    unreduced: { type: 'boolean', about: 'reports failures as they were found' },
    'update-rare': { type: 'boolean', about: 'records the transitions that under 1 % of the histories take' },
    full: { type: 'boolean', about: 'prints the whole story of a failure' },
    json: { type: 'string', value: 'FILE', about: 'keeps the counts and the failures of a campaign' },
  },
});
requireSupportedMachines();

const { ticks, history: file, cluster: isCluster, seed: first = randomInt(2 ** 31) } = values;
if (isCluster && (values['update-rare'] || (ticks ?? values.servers ?? file) !== undefined))
  refuse('--cluster takes none of --ticks, --servers, --history and --update-rare.');
if (values.json !== undefined && (values.once || file !== undefined))
  refuse('--json takes neither --once nor --history.');
const shape = {
  length: ticks === undefined ? undefined : Math.ceil(ticks / TICKS_PER_ACT),
  servers: values.servers === undefined ? undefined : (Number(values.servers) as 1 | 2),
};
const isMixed = !isCluster && !values['update-rare'] && (ticks ?? values.servers) === undefined;
const reporting = { traces: values.traces, isUnreduced: values.unreduced, isFull: values.full };

function savedHistory(path: string): History {
  try {
    const { history } = decodeTrace(readFileSync(path, 'utf8')).header.replay as { history?: Partial<History> };
    if (Array.isArray(history?.acts) && Array.isArray(history.settings?.profiles)) return history as History;
  } catch (error) {
    refuse(`${path}: ${(error as Error).message}`);
  }
  return refuse(`${path} is not the trace of a history of the whole server.`);
}

/** @returns how many histories were played, and how many have failed */
async function playOne(history: History, name: string): Promise<[number, number]> {
  const counts = new Counts();
  const cited = new Set<string>();
  const found = await check(history, {
    onAllowance: counts.onOutcome,
    onOutcome(theorem, outcome, excuse) {
      counts.onOutcome(theorem, outcome);
      if (excuse) cited.add(`  ${theorem.number} ${theorem.name}: ${outcome} (${describeFailure(excuse.failure)})`);
    },
  });
  if (found !== undefined) console.log(`\n${await reportOf(found, name, reporting)}`);
  else console.log([`\n${obligationsOf(counts, statements)}\n`, ...cited].join('\n'));
  return [1, found === undefined ? 0 : 1];
}

function* jobsOf(runs: number): Generator<Exclude<Job, ReportJob>> {
  if (isMixed) return yield* campaignJobsOf(first, runs, values.traces);
  for (const slice of slicesOf(first, runs)) yield { kind: isCluster ? 'cluster' : 'server', ...slice, ...shape };
}

function* jobsInTime(runs: number | undefined): Generator<Exclude<Job, ReportJob>> {
  const deadline = runs === undefined ? performance.now() + values.minutes * 60_000 : Infinity;
  for (const job of jobsOf(Math.max(1, runs ?? Infinity))) {
    yield job.kind === 'server' ? { ...job, isCounted: values['update-rare'] } : job;
    if (performance.now() >= deadline) return;
  }
}

function printMix({ findings, played }: Campaign): void {
  const { server, model, core, cluster } = played;
  const seeds = [...findings.values()].flat().map(({ name }) => Number(name));
  const failing = new Set(seeds.map((seed) => Math.floor((seed - first) / SERVER_HISTORIES)));
  const worth = Number((server / SERVER_HISTORIES).toFixed(2));
  console.log(`\nHistories: ${server} of the server, ${model} of models, ${core} of the core, ${cluster} of a cluster`);
  console.log(`Each of the two guarantees has had ${played.guarantees} more.`);
  console.log(`That is ${worth} times \`npm run properties\`; ${failing.size} of these runs would fail.`);
}

async function playMany(runs: number | undefined): Promise<[number, number]> {
  const pool = new Pool({ countsFunctions: false }, values.jobs);
  const campaign = new Campaign(pool);
  const done: Job[] = [];
  await campaign.play(
    jobsInTime(runs),
    ({ name, cause }) => console.log(`  history ${name}: ${cause}`),
    (job) => {
      if (values.json !== undefined) done.push(job);
      const milestone = campaign.milestoneAfter(job, isCluster ? 'cluster' : 'server');
      if (milestone !== undefined) console.log(milestone);
    },
  );
  if (values.json !== undefined)
    writeFileSync(values.json, `${JSON.stringify(recordOf(campaign, first, done), null, 1)}\n`);
  await campaign.report(reporting, console.log);
  await pool.close();
  const { counts, histories, failed, summary } = campaign;
  if (values['update-rare']) recordRare(counts, histories);
  if (!isCluster) console.log(`\n${obligationsOf(counts, statements)}`);
  else console.log(clusterObligationsOf(counts.tallies.premises));
  if (isMixed) printMix(campaign);
  if (failed > 0) console.log(`\nBy cause:\n${summary}`);
  return [histories, failed];
}

function playAll(): Promise<[number, number]> {
  if (file !== undefined) return playOne(savedHistory(file), 'again');
  console.log(`seed ${first}`);
  if (values.once && !isCluster) return playOne(drawnHistory(first, shape), `${first}`);
  return playMany(values.once ? 1 : values.runs);
}

const [runs, failed] = await playAll();
const origin = file === undefined ? `from seed ${first}` : `of ${file}`;
console.log(failed > 0 ? `\n${failed} of ${runs} failed` : `\nAll theorems hold in ${runs} ${runs === 1 ? 'run' : 'runs'} ${origin}.`);
process.exitCode = failed > 0 ? 1 : 0;
