/** How cost grows with size: `npm run bench -- --only growth`. The same work at sizes that are ten times apart, each in
 *  a server of its own whose accounts are there already (population.ts). What a unit costs is to stay the same: the
 *  exponent says whether it does. The curve `store` compares every operation and request on a small store and a large
 *  one (growth/compare.ts), and `conversations` a busy account and a large room with small ones (growth/axes.ts).
 *  `reads` compares a first list and a search with another checkout. Waystate alone. @module */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { Contestant } from './contestant.ts';
import { compareAxes, compareReads } from './growth/axes.ts';
import { compareStores } from './growth/compare.ts';
import { databases } from './growth/filled.ts';
import { BACKLOG_MORE, localparts } from './load/job.ts';
import type { Accounts } from './load/job.ts';
import { numbered } from './load/sequence.ts';
import { cpuMicros } from './load/process.ts';
import { Population } from './population.ts';
import { summarize } from './profile.ts';
import { show, table } from './report.ts';
import { killAll, pinning } from './server.ts';
import { waystate } from './servers/waystate.ts';
import { exponentOf } from './trend.ts';
import type { Point } from './trend.ts';

/** One kind of work, at several sizes. */
interface Curve {
  readonly name: string;
  readonly of: string;
  readonly sizes: readonly number[];
  /** Fills the data directory. */
  readonly populate: (population: Population, size: number) => Promise<void>;
  /** The scenario of the generator; without one, the server only starts. */
  readonly scenario?: string;
  /** What the generator is told of the size; the size itself unless given. */
  readonly told?: (size: number) => number;
  readonly accounts?: Accounts;
  /** What the generator measures, and its unit. */
  readonly measures: readonly (readonly [measure: string, unit: string])[];
}

/** Messages that wait for each of many accounts. */
const EACH = 100;
const MANY = 10;
const offline = [
  ['offline store', 'µs per message'],
  ['offline replay', 'µs per message'],
] as const;

const users = (population: Population, size: number): Promise<void> => population.settle(localparts('user', 0, size));
const message = (n: number): string =>
  `<message xmlns='jabber:client' from='user0@localhost/bench' type='chat' id='w${n}'>`
  + `<body>${numbered(n).padEnd(80, ' x')}</body></message>`;

const curves: readonly Curve[] = [
  {
    name: 'chat',
    of: 'sessions, half of which write, one message of each under way',
    sizes: [1_000, 10_000],
    populate: users,
    scenario: 'chat-w1',
    measures: [['chat-w1', 'µs per message']],
  },
  {
    name: 'presence',
    of: 'contacts who are told',
    sizes: [10, 100, 1_000],
    scenario: 'presence',
    measures: [['presence', 'µs per delivery']],
    async populate(population, size) {
      const [user = '', ...contacts] = localparts('ros', 0, size + 1);
      await population.settle([user, ...contacts]);
      await population.befriend(contacts.map((contact) => [user, contact]));
    },
  },
  {
    name: 'room',
    of: 'occupants who are told',
    sizes: [10, 100, 1_000, 2_000],
    populate: users,
    scenario: 'room',
    measures: [['room', 'µs per delivery']],
  },
  {
    name: 'backlog',
    of: 'messages that wait for one account',
    sizes: [1_000, 10_000, 100_000, 1_000_000],
    scenario: 'backlog',
    told: (size) => size - BACKLOG_MORE,
    accounts: { off: 1 },
    measures: offline,
    async populate(population, size) {
      await population.settle(['user0', 'off0']);
      await population.write(Array<string>(size - BACKLOG_MORE).fill('off0'), message);
    },
  },
  {
    name: 'backlogs',
    of: `messages that wait, ${EACH} for each account`,
    sizes: [1_000, 10_000, 100_000, 1_000_000],
    scenario: 'backlog',
    told: () => EACH,
    accounts: { off: MANY },
    measures: offline,
    async populate(population, size) {
      const accounts = localparts('off', 0, size / EACH);
      await population.settle(['user0', ...accounts]);
      await population.write(
        Array.from({ length: size }, (_, n) => accounts[n % accounts.length] ?? ''),
        (n) => message(Math.floor(n / accounts.length)),
      );
    },
  },
  {
    name: 'start',
    of: 'accounts in the store',
    sizes: [100, 1_000, 10_000, 100_000],
    populate: users,
    measures: [['start', 'ms in all']],
  },
];

/** What bounds these sizes is raised out of the way. The generator may take minutes to read what two thousand occupants
 *  tell each other on entering. */
const settings = {
  limits: {
    stanzasPerSecond: 1_000_000,
    bytesPerSecond: 1_000_000_000,
    maxConnectionsPerAddress: 50_000,
    silenceMs: 600_000,
  },
  rooms: { limits: { occupants: 10_000 } },
  offline: { limit: 1_000_000 },
};

const { values: options } = parseArgs({
  options: {
    curves: { type: 'string' },
    most: { type: 'string', default: 'Infinity' },
    seconds: { type: 'string', default: '3' },
    profile: { type: 'boolean', default: false },
    databases: { type: 'string', default: databases.join() },
    rows: { type: 'string', default: '' },
    rounds: { type: 'string', default: '5' },
    keep: { type: 'string' },
    before: { type: 'string' },
  },
});
const say = (line: string): void => void process.stderr.write(`${line}\n`);

const folder = mkdtempSync(join(tmpdir(), 'waystate-growth-'));
process.once('exit', () => {
  killAll();
  rmSync(folder, { recursive: true, force: true });
});
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.once(signal, () => process.exit(1));
const { pin, warning } = pinning();

/** Measures one size in a new server.
 *  @returns the values by the names of the measures */
async function measure(curve: Curve, size: number, profiles?: string): Promise<ReadonlyMap<string, number>> {
  const home = join(folder, `${curve.name}-${size}`);
  const population = await Population.in(join(home, 'Waystate', 'data'));
  await curve.populate(population, size);
  await population.leave();
  const contestant = new Contestant(
    waystate({ memory: false, settings, ...(profiles !== undefined && { profiles }) }),
    home,
    pin,
  );
  const { pid } = await contestant.start();
  const started = cpuMicros(pid) / 1000;
  try {
    if (curve.scenario === undefined) return new Map([['start', started]]);
    const sizes = { seconds: Number(options.seconds), idleSteps: [], size: curve.told?.(size) ?? size };
    const outcome = await contestant.run(curve.scenario, sizes, curve.accounts);
    return new Map(Object.entries(outcome).map(([name, { value }]) => [name, value]));
  } finally {
    await contestant.stop();
    rmSync(home, { recursive: true, force: true });
  }
}

/** By the exponent of a unit's cost. */
function verdictOf(exponent: number): string {
  if (Number.isNaN(exponent)) return 'one size only';
  if (exponent <= 0.1) return 'flat';
  if (exponent < 0.8) return 'slower than linear';
  return exponent <= 1.2 ? 'linear' : 'worse than linear';
}

async function draw(curve: Curve): Promise<string[][]> {
  const points = new Map<string, Point[]>(curve.measures.map(([name]) => [name, []]));
  for (const size of curve.sizes.filter((each) => each <= Number(options.most))) {
    const values = await measure(curve, size).catch((error: unknown) => {
      process.exitCode = 1;
      say(`${curve.name}: FAILED at ${show(size)}: ${(error as Error).message}`);
      return new Map<string, number>();
    });
    for (const [name, value] of values) points.get(name)?.push([size, value]);
    say(
      `${curve.name}, ${show(size)} ${curve.of}: `
        + `${[...values].map(([name, value]) => `${name} ${show(value)}`).join(', ')}`,
    );
  }
  return curve.measures.map(([name, unit]) => {
    const measured = points.get(name) ?? [];
    const { slope } = exponentOf(measured);
    return [
      name,
      curve.of,
      measured.map(([size]) => show(size)).join(' / '),
      unit,
      measured.map(([, value]) => show(value)).join(' / '),
      Number.isNaN(slope) ? '' : slope.toFixed(2),
      verdictOf(slope),
    ];
  });
}

async function profile(curve: Curve): Promise<void> {
  const size = Math.max(...curve.sizes.filter((each) => each <= Number(options.most)));
  const profiles = join(folder, 'profiles', curve.name);
  say(`profile: ${curve.name}, ${show(size)} ${curve.of}`);
  await measure(curve, size, profiles);
  process.stdout.write(`\n## ${curve.name}, ${show(size)}\n\n${summarize(profiles)}\n\n`);
}

async function compare(both: typeof compareStores): Promise<void> {
  const accounts = Math.max(1_000, Math.min(100_000, Number(options.most)));
  const terms = { accounts, only: new RegExp(options.rows), ms: Number(options.seconds) * 1000, folder, say };
  const rounds = Math.max(1, Number(options.rounds));
  for (const database of databases.filter((name) => options.databases.split(',').includes(name))) {
    const tables = await both({ ...terms, rounds, database, keep: options.keep ?? join(folder, 'kept') });
    process.stdout.write(`\n${tables}\n`);
  }
}

const wanted = options.curves?.split(',');
const names = [...curves.map(({ name }) => name), 'store', 'conversations', 'reads'];
const unknown = wanted?.find((name) => !names.includes(name));
const unknownDatabase = options.databases.split(',').find((name) => !databases.some((each) => each === name));
if (unknown !== undefined) {
  say(`no such curve: ${unknown}; there are ${names.join(', ')}`);
  process.exitCode = 1;
} else if (unknownDatabase !== undefined) {
  say(`no such database: ${unknownDatabase}; there are ${databases.join(', ')}`);
  process.exitCode = 1;
} else if (wanted?.includes('reads') && options.before === undefined) {
  say('the curve reads needs --before DIR');
  process.exitCode = 1;
} else {
  if (warning !== undefined) say(`careful: ${warning}`);
  const chosen = curves.filter(({ name }) => wanted?.includes(name) ?? true);
  const rows: string[][] = [];
  for (const curve of chosen) {
    if (options.profile) await profile(curve);
    else rows.push(...(await draw(curve)));
  }
  if (rows.length > 0)
    process.stdout.write(
      `\n${table(
        ['measure', 'size: number of', 'sizes', 'unit', 'cost at each size', 'exponent', 'so it is'],
        rows,
      )}\n`,
    );
  if (!options.profile && (wanted?.includes('store') ?? true)) await compare(compareStores);
  if (!options.profile && (wanted?.includes('conversations') ?? true))
    await compare((terms) => compareAxes(terms, options.before && resolve(options.before)));
  const { before } = options;
  if (!options.profile && before !== undefined && (wanted?.includes('reads') ?? true))
    await compare((terms) => compareReads(terms, resolve(before)));
}
