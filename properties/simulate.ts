/** `npm run simulate`: histories of the whole server, for as long as one likes. Options: `--seed N` (one is drawn, and
 *  printed, when none is given), `--minutes M` (seeds N, N+1, … until they are over), `--runs N` (that many seeds,
 *  however long it takes), `--once`, `--ticks T` (longer or shorter histories: one act for each 60 ticks), `--servers N`
 *  (one or two), `--history FILE` (the history of a saved trace), `--traces DIR` (where the trace of a failure goes),
 *  `--cluster` (the nodes of one server, cluster/). @module */
import { randomInt } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { decodeTrace } from '../src/core/traces/trace.ts';
import { simulateCluster } from './cluster/commands.ts';
import { holds, numberOf, progress } from './simulator/campaign.ts';
import { historyOf } from './simulator/generator/history.ts';
import type { History } from './simulator/generator/history.ts';

/** About how many tasks of the event loop one act causes. */
const TICKS_PER_ACT = 60;

const { values } = parseArgs({
  options: {
    cluster: { type: 'boolean', default: false },
    seed: { type: 'string' },
    minutes: { type: 'string', default: '1' },
    ticks: { type: 'string' },
    once: { type: 'boolean', default: false },
    runs: { type: 'string' },
    servers: { type: 'string' },
    history: { type: 'string' },
    traces: { type: 'string', default: 'traces' },
  },
});

function refuse(sentence: string): never {
  console.error(sentence);
  return process.exit(2);
}

const ticks = numberOf('ticks', values.ticks);
const servers = numberOf('servers', values.servers);
if (servers !== undefined && servers !== 1 && servers !== 2) refuse(`--servers takes 1 or 2, and not ${servers}`);
if (values.cluster && (ticks ?? servers ?? values.history) !== undefined) {
  refuse('--cluster takes neither --ticks nor --servers nor --history');
}
const first = numberOf('seed', values.seed) ?? randomInt(2 ** 31);
const most = values.once || values.history !== undefined ? 1 : numberOf('runs', values.runs);
const deadline = performance.now() + (numberOf('minutes', values.minutes, { isWhole: false }) ?? 1) * 60_000;

function savedHistory(file: string): History {
  try {
    const { history } = decodeTrace(readFileSync(file, 'utf8')).header.replay as { history?: Partial<History> };
    if (Array.isArray(history?.acts) && Array.isArray(history.settings?.profiles)) return history as History;
  } catch (error) {
    refuse(`${file}: ${(error as Error).message}`);
  }
  return refuse(`${file} is not the trace of a history of the whole server`);
}

function drawnHistory(seed: number): History {
  const { settings, acts } = historyOf(seed, ticks === undefined ? undefined : Math.ceil(ticks / TICKS_PER_ACT));
  return { settings: { ...settings, servers: (servers as 1 | 2 | undefined) ?? settings.servers }, acts };
}

const premises = new Map<string, number>();
const count = (name: string, times: number): void => void premises.set(name, (premises.get(name) ?? 0) + times);
const tell = progress();

async function holdsFor(seed: number): Promise<boolean> {
  if (values.cluster) {
    const outcome = simulateCluster(seed, console.log);
    for (const [name, times] of Object.entries(outcome.premises)) count(name, times);
    return outcome.failure === undefined;
  }
  const { history: file, traces } = values;
  tell(`  history ${seed - first + 1}`);
  return holds(file === undefined ? drawnHistory(seed) : savedHistory(file), file === undefined ? `${seed}` : 'again', {
    traces,
    onPremise: ({ number, name }) => count(`${number} ${name}`, 1),
  });
}

if (values.history === undefined) console.log(`seed ${first}`);
let runs = 0;
let isHolding: boolean;
do isHolding = await holdsFor(first + runs++);
while (isHolding && (most === undefined ? performance.now() < deadline : runs < most));
tell('');
if (isHolding) console.log([...premises].map(([name, times]) => `  ${name}: put to the test ${times} times`).join('\n'));
const origin = values.history === undefined ? `from seed ${first}` : `of ${values.history}`;
console.log(isHolding ? `\nAll theorems hold in ${runs} ${runs === 1 ? 'run' : 'runs'} ${origin}.` : `\n1 of ${runs} failed`);
process.exitCode = isHolding ? 0 : 1;
