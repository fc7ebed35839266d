/** `npm run bench`: measures this server beside Prosody (and ejabberd) on this machine, in the same run,
 *  and compares CPU time per unit of work. Never part of `npm test`. The options are in USAGE, how to
 *  read the tables in README.md. @module */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { selfSignedCertificate } from '../../src/runtime/tls/certificate.ts';
import { Contestant } from './contestant.ts';
import type { Accounts } from './load/job.ts';
import { partsOf } from './parts.ts';
import { perfFlags, sample } from './perf.ts';
import { accountsFor, chosenScenarios, scenarios } from './plan.ts';
import type { Scenario, Sizes } from './plan.ts';
import { summarize } from './profile.ts';
import { comparison, indications, show } from './report.ts';
import type { Result } from './report.ts';
import { installed, killAll, pinning } from './server.ts';
import type { Ensemble, Pin, Recipe, Terms } from './server.ts';
import { ejabberd } from './servers/ejabberd.ts';
import { least } from './servers/least.ts';
import { nodes } from './servers/nodes.ts';
import { prosody } from './servers/prosody.ts';
import { waystate } from './servers/waystate.ts';
import { slowDisk } from './slow-disk.ts';
import { runSolo, soloRunOf, soloUsage } from './solo.ts';

const USAGE = `npm run bench -- [options]
  --only LIST       scenarios, of: ${scenarios.map((scenario) => scenario.name).join(', ')}
  --runs N          repeat and show medians (default 1)
  --seconds S       how long a scenario measures (default 3); counts of log-ins and stored messages follow
  --no-tls          connect over plain TCP; the default, --tls, is TLS with one certificate for all servers
  --no-archive      no server archives messages (XEP-0313); with the default, --archive, all do
  --size N          people of the realistic scenario (default 5,000); sessions, contacts or occupants of others
  --slow-disk MS    each fsync of a server takes so many milliseconds longer (needs cc)
  --full            idle sessions up to 5,000 instead of 3,000
  --memory          Waystate keeps accounts in memory instead of SQLite
  --servers LIST    of waystate, prosody, ejabberd, least (default waystate,prosody)
  --ejabberd        measure ejabberd as well
  --workers N       measure Waystate with N workers as well
  --nodes N         measure Waystate as N nodes as well, with PostgreSQL and NATS
  --before DIR      measure the Waystate of another checkout as well, one of before a change
  --json FILE       write all results
  --profile         only Waystate, with a CPU profile of each scenario
  --perf            only Waystate, or its --workers: the shares of kernel, Node, SQLite and own code in each cost

Benchmarks of Waystate alone, each with arguments of its own:
${soloUsage}
`;

const settings = {
  only: { type: 'string' }, runs: { type: 'string', default: '1' }, seconds: { type: 'string', default: '3' },
  full: { type: 'boolean', default: false }, memory: { type: 'boolean', default: false },
  servers: { type: 'string', default: 'waystate,prosody' }, ejabberd: { type: 'boolean', default: false },
  tls: { type: 'boolean', default: true }, archive: { type: 'boolean', default: true },
  size: { type: 'string' }, 'slow-disk': { type: 'string' },
  before: { type: 'string' }, json: { type: 'string' }, profile: { type: 'boolean', default: false },
  workers: { type: 'string' }, nodes: { type: 'string' }, perf: { type: 'boolean', default: false },
} as const;

interface Bench {
  readonly chosen: readonly Scenario[];
  readonly sizes: Sizes;
  readonly accounts: Accounts;
  readonly runs: number;
  /** Everything that the servers write is in here, and goes with the process. */
  readonly folder: string;
  readonly pin: Pin;
  readonly terms: Terms;
}

const say = (line: string): void => void process.stderr.write(`${line}\n`);

function atLeast(least: number, option: string, text: string): number {
  const value = Number(text);
  if (!(value >= least)) throw new Error(`--${option} must be a number, at least ${least}`);
  return value;
}

function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'waystate-bench-'));
  process.once('exit', () => {
    killAll();
    rmSync(folder, { recursive: true, force: true });
  });
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.once(signal, () => process.exit(1));
  return folder;
}

/** Waystate in several processes, where the options ask for it. */
function spread(options: { readonly workers?: string; readonly nodes?: string; readonly memory: boolean }): (Recipe | Ensemble)[] {
  const withWorkers = (workers: number): Recipe => ({ ...waystate({ memory: options.memory, name: `${workers} workers`, settings: { workers } }), cores: workers });
  return [
    ...(options.workers === undefined ? [] : [withWorkers(atLeast(2, 'workers', options.workers))]),
    ...(options.nodes === undefined ? [] : [nodes(atLeast(1, 'nodes', options.nodes))]),
  ];
}

/** The servers of a list that can run here; says of the others why they can't. */
function usable(names: readonly string[], more: readonly (Recipe | Ensemble)[], memory: boolean, before = ''): (Recipe | Ensemble)[] {
  const known: Readonly<Record<string, Recipe>> = { waystate: waystate({ memory }), before: waystate({ memory, name: 'Before', root: before }), prosody, ejabberd, least };
  const recipes = names.map((name) => {
    const recipe = known[name];
    if (recipe === undefined) throw new Error(`no such server: ${name}; there are ${Object.keys(known).join(', ')}`);
    return recipe;
  });
  const found = [...recipes, ...more].filter((recipe) => {
    const missing = recipe.missing();
    if (missing !== undefined) say(`left out: ${missing}`);
    return missing === undefined;
  });
  if (found.length === 0) throw new Error('no server to measure');
  return found;
}

/** Runs one scenario; a failure is said, and costs only this measure and the exit status. */
async function measure(contestant: Contestant, scenario: Scenario, run: number, sizes: Sizes): Promise<Result[]> {
  try {
    const outcome = await contestant.run(scenario.name, sizes);
    const results = Object.entries(outcome).map(([name, figures]) => ({ server: contestant.name, run, measure: name, figures }));
    say(`  ${contestant.name}: ${results.map((result) => `${result.measure} ${show(result.figures.value)}`).join(', ')}`);
    return results;
  } catch (error) {
    say(`  ${contestant.name}: FAILED ${scenario.name}: ${(error as Error).message}`);
    process.exitCode = 1;
    await contestant.stop();
    return [];
  }
}

/** Does what must have been done before a scenario; if that fails, so does the scenario, and says why. */
async function prepare(contestant: Contestant, work: string, sizes: Sizes): Promise<void> {
  await contestant.run(work, sizes).catch((error: Error) => say(`  ${contestant.name}: could not ${work}: ${error.message}`));
}

/** Runs every scenario on every server, alternating. `forgetful` names the servers whose accounts end with
 *  their process. */
async function compare(bench: Bench, recipes: readonly (Recipe | Ensemble)[], forgetful: readonly string[]): Promise<Result[]> {
  const { chosen, sizes, accounts, runs, folder, pin, terms } = bench;
  const contestants = recipes.map((recipe) => new Contestant(recipe, folder, pin, terms));
  for (const contestant of contestants) {
    const needed = accountsFor(chosen.filter(({ name }) => contestant.knows(name)), sizes);
    say(`${contestant.name}: creating ${Object.values(needed).reduce((sum, count) => sum + count, 0)} accounts`);
    await contestant.register(needed, sizes);
  }
  const results: Result[] = [];
  for (let run = 1; run <= runs; run++) {
    for (const scenario of chosen) {
      say(`run ${run}: ${scenario.name} (${scenario.about})`);
      for (const contestant of contestants.filter((each) => each.knows(scenario.name))) {
        if (run === 1 && scenario.before !== undefined) await prepare(contestant, scenario.before, sizes);
        if (scenario.fresh === true) await contestant.stop();
        if (scenario.fresh === true && forgetful.includes(contestant.name)) await contestant.register(accounts, sizes);
        results.push(...await measure(contestant, scenario, run, sizes));
        // Its sessions are not closed: to end them in order would take longer than to measure them.
        if (scenario.name === 'realistic') await contestant.stop('SIGKILL');
      }
    }
  }
  for (const contestant of contestants) await contestant.stop();
  return results;
}

/** Profiles Waystate, each scenario in a server of its own, so that nothing else is in its profile but
 *  the log-ins that it needs. */
async function profile({ chosen, sizes, accounts, folder, pin, terms }: Bench): Promise<void> {
  const plain = new Contestant(waystate({ memory: false }), folder, pin, terms);
  await plain.register(accounts, sizes);
  for (const { before } of chosen) if (before !== undefined) await prepare(plain, before, sizes);
  await plain.stop();
  for (const scenario of chosen) {
    const profiles = join(folder, 'profiles', scenario.name);
    const profiled = new Contestant(waystate({ memory: false, profiles }), folder, pin, terms);
    say(`profile: ${scenario.name} (${scenario.about})`);
    await profiled.start();
    const since = Number(process.hrtime.bigint() / 1000n);
    await measure(profiled, scenario, 1, sizes);
    await profiled.stop();
    process.stdout.write(`\n## ${scenario.name}\n\n${summarize(profiles, since)}\n\n`);
  }
}

/** Samples the built server while it is measured as in a comparison. */
async function divide({ chosen, sizes, accounts, folder, pin, terms }: Bench, workers: number): Promise<void> {
  if (!installed('perf')) throw new Error('--perf needs perf (Debian: linux-perf)');
  const contestant = new Contestant({ ...waystate({ memory: false, flags: perfFlags, settings: { workers } }), cores: workers }, folder, pin, terms);
  await contestant.register(accounts, sizes);
  for (const scenario of chosen) {
    if (scenario.before !== undefined) await prepare(contestant, scenario.before, sizes);
    if (scenario.fresh === true) await contestant.stop();
    const finish = sample((await contestant.start()).pid, join(folder, 'perf.data'));
    const results = await measure(contestant, scenario, 1, sizes);
    const samples = await finish();
    for (const { measure: name, figures } of results) {
      if (figures.span !== undefined) process.stdout.write(`\n## ${name}: ${show(figures.value)}\n\n${partsOf(samples, figures)}\n`);
    }
  }
  await contestant.stop();
}

async function main(): Promise<void> {
  if (process.argv.includes('--help')) return void process.stdout.write(USAGE);
  const solo = soloRunOf(process.argv.slice(2));
  if (solo !== undefined) return runSolo(solo);
  const { values: options } = parseArgs({ options: settings, allowNegative: true });
  const chosen = chosenScenarios(options.only, options.tls);
  const sizes: Sizes = {
    seconds: atLeast(0.5, 'seconds', options.seconds),
    idleSteps: options.full ? [2000, 5000] : [1000, 3000],
    ...(options.size !== undefined && { size: atLeast(2, 'size', options.size) }),
  };
  const runs = atLeast(1, 'runs', options.runs);
  const recipes = usable(options.profile || options.perf ? ['waystate'] : [...new Set([...options.servers.split(','), ...(options.before === undefined ? [] : ['before']), ...(options.ejabberd ? ['ejabberd'] : [])])], spread(options), options.memory, options.before);
  const { pin, warning } = pinning();
  if (warning !== undefined) say(`careful: ${warning}`);
  const folder = temporaryFolder();
  const delayMs = options['slow-disk'];
  const terms: Terms = {
    archive: options.archive,
    // Of the kind that Waystate makes for itself: ECDSA on P-256.
    ...(options.tls && {
      certificate: await selfSignedCertificate({ directory: join(folder, 'certificate'), domain: 'localhost' }),
    }),
    ...(delayMs !== undefined && { env: slowDisk(folder, atLeast(1, 'slow-disk', delayMs)) }),
  };
  const bench: Bench = { chosen, sizes, accounts: accountsFor(chosen, sizes), runs, folder, pin, terms };
  if (options.profile) return profile(bench);
  if (options.perf) return divide(bench, atLeast(1, 'workers', options.workers ?? '1'));
  const results = await compare(bench, recipes, options.memory ? ['Waystate', 'Before', `${options.workers} workers`] : [])
    .finally(() => Promise.all(recipes.filter((recipe) => 'dispose' in recipe).map((recipe) => recipe.dispose())));
  const servers = recipes.map((recipe) => recipe.name);
  const hasGoals = options.tls && options.archive && delayMs === undefined;
  process.stdout.write(`\n${comparison(chosen, servers, results, hasGoals)}\n\n${indications(chosen, servers, results)}\n`);
  if (options.json !== undefined) writeFileSync(options.json, `${JSON.stringify({ node: process.version, sizes, results }, null, 2)}\n`);
}

try {
  await main();
} catch (error) {
  say((error as Error).message);
  process.exit(1);
}
