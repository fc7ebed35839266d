/** `npm run properties`: every theorem over random histories of the whole server, then over those of the core alone and
 *  of a cluster, and what these have covered. It ends at the first failure. Options:
 *  - `--thorough` plays ten times as many histories; `--runs N`, `--seed N`, `--only NAME`, `--path P` narrow the search.
 *  - `--judge monitors` lets only the live monitors judge.
 *  - `--core NAME` looks at a wrong core instead of ours, `--core cluster` at homes apart, and `--core intercepted` at
 *    one with an extension.
 *  - `--coverage` lists every count; `--update-rare` records which transitions are too rare to ask of each run.
 *  - `--traces DIR` is where a failure is saved, `--unreduced` saves it as it was found, `--json FILE` keeps a summary.
 *  @module */
import { writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { FunctionCoverage } from './simulator/coverage/functions.ts';

const { values } = parseArgs({
  options: {
    thorough: { type: 'boolean', default: false },
    runs: { type: 'string' },
    seed: { type: 'string' },
    only: { type: 'string' },
    path: { type: 'string' },
    judge: { type: 'string' },
    core: { type: 'string' },
    coverage: { type: 'boolean', default: false },
    traces: { type: 'string', default: 'traces' },
    unreduced: { type: 'boolean', default: false },
    json: { type: 'string' },
    'update-rare': { type: 'boolean', default: false },
  },
});
if (values.judge !== undefined && values.judge !== 'monitors') {
  console.error(`--judge takes monitors, and not "${values.judge}"`);
  process.exit(2);
}

// V8 counts the functions of only those modules that are loaded after this.
const functions = await FunctionCoverage.start();
const { recordRare } = await import('./simulator/coverage/report.ts');
const { numberOf } = await import('./simulator/campaign.ts');
const { checkCluster, checkCore, checkIntercepted, checkServer, reportCoverage } = await import('./stages.ts');

const { only, path, core, judge, traces, thorough: isThorough } = values;
const runs = numberOf('runs', values.runs);
const seed = numberOf('seed', values.seed) ?? Date.now() % 0x7fff_0000;
const scale = isThorough ? 10 : 1;
const isOfCoreOnly = core !== undefined || path !== undefined;
const isWhole = !isOfCoreOnly && only === undefined && judge === undefined;

async function holds(): Promise<boolean> {
  const serverOptions = { seed, only, traces, functions, isUnreduced: values.unreduced, isMonitorsOnly: judge !== undefined };
  const server = isOfCoreOnly ? undefined : await checkServer({ ...serverOptions, runs: runs ?? 600 * scale });
  if (server === 'failed' || judge !== undefined) return server !== 'failed';
  const summary = checkCore({ seed, only, path, core, traces, runs: runs ?? (isWhole ? 60 * scale : 3_000) });
  if (summary === 'failed') return false;
  if (values.json !== undefined) writeFileSync(values.json, `${JSON.stringify(summary, null, 1)}\n`);
  if (server === undefined && summary.length === 0) {
    console.log(`there is no theorem "${only}"`);
    return false;
  }
  if (!isWhole || server === undefined) return true;
  const tenth = Math.ceil((runs ?? 600 * scale) / 10);
  if (!checkIntercepted({ seed, only, traces, runs: Math.ceil(tenth / 3) }) || !checkCluster(seed, tenth)) return false;
  if (values['update-rare']) recordRare(server.counts, server.runs);
  return reportCoverage(server, { seed, isEnforced: runs === undefined, isThorough, isListed: values.coverage });
}

console.log(`seed ${seed}`);
const isHolding = await holds();
console.log(isHolding ? '\nAll theorems hold in these histories.' : '\n1 failed');
process.exitCode = isHolding ? 0 : 1;
