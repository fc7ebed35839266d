/** `npm run bench`: measures this server beside Prosody (and ejabberd) on this machine, in the same run,
 *  and compares CPU time per unit of work. Never part of `npm test`. `--help` has the options, how to
 *  read the tables in README.md. @module */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readCommandLine, refuse } from '../../properties/support/command-line.ts';
import { selfSignedCertificate } from '../../src/runtime/tls/certificate.ts';
import { Contestant } from './contestant.ts';
import type { Accounts } from './load/job.ts';
import { partsOf } from './parts.ts';
import { perfFlags, sample } from './perf.ts';
import { accountsFor, chosenScenarios, scenarios } from './plan.ts';
import type { Scenario, Sizes } from './plan.ts';
import { summarize } from './profile.ts';
import { comparison, counts, indications, show } from './report.ts';
import type { Result } from './report.ts';
import { installed, killAll, pinning } from './server.ts';
import type { Ensemble, Pin, Recipe, Terms } from './server.ts';
import { ejabberd } from './servers/ejabberd.ts';
import { openEndpoint, type BenchEndpoint } from './servers/endpoint.ts';
import { least } from './servers/least.ts';
import { nodes } from './servers/nodes.ts';
import { prosody } from './servers/prosody.ts';
import { stanzaHost } from './servers/stanza-host.ts';
import { waystate } from './servers/waystate.ts';
import { slowDisk } from './slow-disk.ts';
import { runSolo, soloRunOf, soloUsage } from './solo.ts';

const command = {
  name: 'bench',
  about: 'Measures Waystate beside other servers on this machine, and compares CPU time per unit of work.',
  options: {
    only: { type: 'string', value: 'LIST', about: `scenarios, of: ${scenarios.map(({ name }) => name).join(', ')}` },
    runs: { type: 'integer', min: 1, default: 1, about: 'repeat and show medians' },
    seconds: {
      type: 'number', value: 'S', min: 0.5, default: 3,
      about: 'about how long a scenario measures Waystate; the counts of deliveries and log-ins follow',
    },
    tls: { type: 'boolean', default: true, about: 'connect over plain TCP instead of TLS with one certificate for all' },
    archive: { type: 'boolean', default: true, about: 'no server archives messages (XEP-0313); otherwise all do' },
    size: {
      type: 'integer', min: 2,
      about: 'people of the realistic scenario (default 5,000); sessions, contacts or occupants of others',
    },
    'slow-disk': { type: 'number', value: 'MS', min: 1, about: 'each fsync takes so much longer (needs cc)' },
    full: { type: 'boolean', about: 'idle sessions up to 5,000 instead of 3,000' },
    memory: { type: 'boolean', about: 'Waystate keeps accounts in memory instead of SQLite' },
    inspector: { type: 'boolean', about: 'Waystate runs with its inspector and the monitors' },
    servers: {
      type: 'string', value: 'LIST', default: 'waystate,prosody',
      about: 'of waystate, prosody, ejabberd, least, host',
    },
    ejabberd: { type: 'boolean', about: 'measure ejabberd as well' },
    workers: { type: 'integer', min: 2, about: 'measure Waystate with N workers as well' },
    nodes: { type: 'integer', min: 1, about: 'measure Waystate as N nodes as well, with PostgreSQL and NATS' },
    webhooks: { type: 'boolean', about: 'measure each Waystate with webhooks as well' },
    before: { type: 'string', value: 'DIR', about: 'measure another checkout as well; with --perf, only that one' },
    together: { type: 'boolean', about: 'the servers work at the same time, on the same core, instead of in turn' },
    json: { type: 'string', value: 'FILE', about: 'write all results' },
    profile: { type: 'boolean', about: 'only Waystate, with a CPU profile of each scenario' },
    perf: { type: 'boolean', about: 'only Waystate, or its --workers: the shares of kernel, Node, SQLite and own code' },
  },
  footer: `Benchmarks of Waystate alone, each with arguments of its own:\n${soloUsage}`,
} as const;

interface Bench {
  readonly chosen: readonly Scenario[];
  readonly sizes: Sizes;
  readonly accounts: Accounts;
  readonly runs: number;
  /** The servers share their core at each moment, so a change of the machine's speed affects all alike. */
  readonly isTogether: boolean;
  /** Everything that the servers write is in here, and goes with the process. */
  readonly folder: string;
  readonly pin: Pin;
  readonly terms: Terms;
}

const say = (line: string): void => void process.stderr.write(`${line}\n`);

/** Refuses the command line if reading it throws. */
function chosenBy<T>(read: () => T): T {
  try {
    return read();
  } catch (error) {
    return refuse((error as Error).message);
  }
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

interface Layout {
  readonly workers: number | undefined;
  readonly nodes: number | undefined;
  readonly memory: boolean;
}

/** Waystate in several processes, where the options ask for it. */
function spread(options: Layout, more?: object): (Recipe | Ensemble)[] {
  const withWorkers = (workers: number): Recipe => ({
    ...waystate({ memory: options.memory, name: `${workers} workers`, settings: { workers, ...more } }),
    cores: workers,
  });
  return [
    ...(options.workers === undefined ? [] : [withWorkers(options.workers)]),
    ...(options.nodes === undefined ? [] : [nodes(options.nodes, more)]),
  ];
}

/** Each Waystate once more, with webhooks. */
const withWebhooks = (options: Layout, { settings }: BenchEndpoint): (Recipe | Ensemble)[] =>
  [waystate({ memory: options.memory, settings }), ...spread(options, settings)]
    .filter((recipe) => recipe.missing() === undefined)
    .map((recipe) => ({ ...recipe, name: `${recipe.name} with webhooks` }));

/** The servers of a list that can run here; says of the others why they can't. */
function usable(
  names: readonly string[],
  more: readonly (Recipe | Ensemble)[],
  { memory, inspector, before }: { memory: boolean; inspector: boolean; before: string | undefined },
): (Recipe | Ensemble)[] {
  const known: Readonly<Record<string, Recipe | Ensemble>> = {
    waystate: waystate({ memory, inspector }),
    before: waystate({ memory, inspector, name: 'Before', root: before ?? '' }),
    prosody,
    ejabberd: ejabberd(),
    least,
    host: stanzaHost,
  };
  const recipes = names.map((name) => {
    const recipe = known[name];
    if (recipe === undefined) refuse(`no such server: ${name}; there are ${Object.keys(known).join(', ')}`);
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

/** Runs every scenario on every server, in turn or together. `forgetful` names the servers whose accounts end with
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
      const play = async (contestant: Contestant): Promise<void> => {
        if (run === 1 && scenario.before !== undefined) await prepare(contestant, scenario.before, sizes);
        if (scenario.fresh === true) await contestant.stop();
        if (scenario.fresh === true && forgetful.includes(contestant.name)) await contestant.register(accounts, sizes);
        results.push(...await measure(contestant, scenario, run, sizes));
        // Its sessions are not closed: to end them in order would take longer than to measure them.
        if (scenario.staysConnected === true) await contestant.stop('SIGKILL');
      };
      const players = contestants.filter((each) => each.knows(scenario.name));
      if (bench.isTogether) await Promise.all(players.map(play));
      else for (const contestant of players) await play(contestant);
    }
  }
  for (const contestant of contestants) await contestant.stop();
  return results;
}

/** Profiles Waystate, each scenario in a server of its own, so that nothing else is in its profile but
 *  the log-ins that it needs. */
async function profile({ chosen, sizes, accounts, folder, pin, terms }: Bench, settings: object = {}): Promise<void> {
  const plain = new Contestant(waystate({ memory: false }), folder, pin, terms);
  await plain.register(accounts, sizes);
  for (const { before } of chosen) if (before !== undefined) await prepare(plain, before, sizes);
  await plain.stop();
  for (const scenario of chosen) {
    const profiles = join(folder, 'profiles', scenario.name);
    const profiled = new Contestant(waystate({ memory: false, profiles, settings }), folder, pin, terms);
    say(`profile: ${scenario.name} (${scenario.about})`);
    await profiled.start();
    const since = Number(process.hrtime.bigint() / 1000n);
    await measure(profiled, scenario, 1, sizes);
    await profiled.stop();
    process.stdout.write(`\n## ${scenario.name}\n\n${summarize(profiles, since)}\n\n`);
  }
}

/** Samples the built server while it is measured as in a comparison.
 *  @param root another checkout, to be sampled in place of this one */
async function divide(bench: Bench, workers: number, root?: string, more?: object): Promise<void> {
  const { chosen, sizes, accounts, folder, pin, terms } = bench;
  if (!installed('perf')) throw new Error('--perf needs perf (Debian: linux-perf)');
  const recipe = waystate({ memory: false, flags: perfFlags, settings: { workers, ...more }, ...(root && { root }) });
  const contestant = new Contestant({ ...recipe, cores: workers }, folder, pin, terms);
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
  const solo = process.argv.includes('--help') ? undefined : chosenBy(() => soloRunOf(process.argv.slice(2)));
  if (solo !== undefined) return runSolo(solo);
  const { values: options } = readCommandLine(command);
  const chosen = chosenBy(() => chosenScenarios(options.only, options.tls));
  const sizes: Sizes = {
    seconds: options.seconds,
    idleSteps: options.full ? [2000, 5000] : [1000, 3000],
    ...(options.size !== undefined && { size: options.size }),
  };
  const runs = options.runs;
  const recipes = usable(options.profile || options.perf ? ['waystate'] : [...new Set([...options.servers.split(','), ...(options.before === undefined ? [] : ['before']), ...(options.ejabberd ? ['ejabberd'] : [])])], spread(options), options);
  const endpoint = options.webhooks ? await openEndpoint() : undefined;
  if (endpoint !== undefined) recipes.push(...withWebhooks(options, endpoint));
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
    ...(delayMs !== undefined && { env: slowDisk(folder, delayMs) }),
  };
  const accounts = accountsFor(chosen, sizes);
  const bench: Bench = { chosen, sizes, accounts, runs, isTogether: options.together, folder, pin, terms };
  if (options.profile) return profile(bench, endpoint?.settings);
  if (options.perf) return divide(bench, options.workers ?? 1, options.before, endpoint?.settings);
  const forgetful = options.memory ? ['Waystate', 'Before', `${options.workers} workers`] : [];
  const results = await compare(bench, recipes, forgetful.flatMap((name) => [name, `${name} with webhooks`]))
    .finally(() => Promise.all(recipes.filter((recipe) => 'dispose' in recipe).map((recipe) => recipe.dispose())));
  const servers = recipes.map((recipe) => recipe.name);
  const hasGoals = options.tls && options.archive && delayMs === undefined;
  const tables = [comparison(chosen, servers, results, hasGoals), indications(chosen, servers, results)];
  if (results.some(({ figures }) => figures.records !== undefined)) tables.push(counts(chosen, servers, results));
  if (endpoint !== undefined) tables.push(endpoint.summary());
  process.stdout.write(`\n${tables.join('\n\n')}\n`);
  if (options.json !== undefined) writeFileSync(options.json, `${JSON.stringify({ node: process.version, sizes, results }, null, 2)}\n`);
}

try {
  await main();
} catch (error) {
  say((error as Error).message);
  process.exit(1);
}
