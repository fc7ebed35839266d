/** Whether a server that runs for long holds more and more: `npm run bench -- --only soak --minutes 60`. A crowd comes
 *  and goes (load/crowd.ts). Once a minute everybody is there and nobody does anything: then the server is asked what
 *  it holds, and the line through these figures says whether it grows. At the end all leave, and what is left is shown.
 *  @module */
import { mkdtempSync, rmSync } from 'node:fs';
import { once } from 'node:events';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { Crowd, neighbours } from './load/crowd.ts';
import { localparts } from './load/job.ts';
import { atRest, startWatch } from './load/process.ts';
import { Population } from './population.ts';
import { show, table } from './report.ts';
import { killAll, spawnChild } from './server.ts';
import type { Doors, Holdings } from './servers/asked.ts';
import { trendOf } from './trend.ts';

const { values: options } = parseArgs({
  options: {
    minutes: { type: 'string', default: '60' },
    sessions: { type: 'string', default: '500' },
    rate: { type: 'string', default: '100' },
    seed: { type: 'string', default: '1' },
  },
});
const minutes = Number(options.minutes);
const MiB = 2 ** 20;
/** The part of the run in which code is compiled, and lists fill that have a limit: the line begins after it. */
const WARM = 0.5;
/** Sockets report their end, and acknowledgements are asked for, within this time. */
const SETTLE_MS = 3_000;

/** What is drawn a line through, with the unit of its slope. */
const measures: readonly (readonly [name: string, unit: string, of: (held: Holdings) => number])[] = [
  ['objects after a collection', 'KiB', ({ heap }) => heap / 1024],
  ['compiled code', 'KiB', ({ code }) => code / 1024],
  ['outside the heap', 'KiB', ({ external }) => external / 1024],
  ['resident size', 'KiB', ({ resident }) => resident / 1024],
  ['handles', '', ({ handles }) => sumOf(handles)],
  ['accounts in memory', '', ({ census }) => census.accounts],
  ['timers of the core', '', ({ census }) => census.timers],
  ['directed presence', '', ({ census }) => census.directed ?? 0],
];

const sumOf = (counts: Readonly<Record<string, number>>): number =>
  Object.values(counts).reduce((sum, count) => sum + count, 0);
const counted = (counts: object): string =>
  Object.entries(counts)
    .filter(([, count]) => count !== 0)
    .map(([name, count]) => `${count} ${name}`)
    .join(', ') || 'nothing';

const folder = mkdtempSync(join(tmpdir(), 'waystate-soak-'));
process.once('exit', () => {
  killAll();
  rmSync(folder, { recursive: true, force: true });
});
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.once(signal, () => process.exit(1));

const names = localparts('user', 0, Number(options.sessions));
const population = await Population.in(folder);
await population.settle(names);
await population.befriend(neighbours(names));
await population.leave();

const program = fileURLToPath(new URL('servers/asked.ts', import.meta.url));
const server = spawnChild([process.execPath, '--expose-gc', program, folder], {
  stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
});
const { pid = 0 } = server;
server.once('exit', (code, signal) => {
  console.error(`the server ended with ${signal ?? code}`);
  process.exit(1);
});
const [doors] = (await once(server, 'message')) as [Doors];
const crowd = new Crowd(
  names,
  [
    { port: doors.plain, domain: 'localhost', tls: false },
    { port: doors.tls, domain: 'localhost', tls: true },
  ],
  Number(options.rate),
  Number(options.seed),
);

async function holdings(): Promise<Holdings> {
  await sleep(SETTLE_MS);
  await atRest(pid);
  server.send('What do you hold?');
  const [held] = (await once(server, 'message')) as [Holdings];
  return held;
}

await crowd.gather();
const samples: (readonly [minute: number, held: Holdings])[] = [];
const read = startWatch(pid);
const began = performance.now();
for (let minute = 1; minute <= minutes; minute++) {
  crowd.go();
  await sleep(began + minute * 60_000 - performance.now());
  await crowd.gather();
  const held = await holdings();
  samples.push([minute, held]);
  const { heap, code, external, resident, handles, census } = held;
  console.log(
    `${String(minute).padStart(4)} min  objects ${(heap / MiB).toFixed(2)} MiB  code `
      + `${(code / MiB).toFixed(2)}  outside ${(external / MiB).toFixed(2)}  resident `
      + `${(resident / MiB).toFixed(0)}  handles ${sumOf(handles)}  ${counted(census)}`,
  );
}
const { serverBusy, generatorBusy } = read();
await crowd.disperse();
const left = await holdings();

const steady = samples.slice(Math.floor(samples.length * WARM));
const rows = measures.map(([name, unit, of]) => {
  const { slope, error } = trendOf(steady.map(([minute, held]) => [minute / 60, of(held)]));
  const verdict =
    steady.length < 3 ? 'too few samples' : Math.abs(slope) <= 2 * error ? 'no trend' : slope > 0 ? 'GROWS' : 'shrinks';
  return [
    name,
    `${slope.toFixed(1)} ± ${error.toFixed(1)} ${unit}`.trim(),
    show(of(steady.at(-1)?.[1] ?? left)),
    verdict,
  ];
});
console.log(
  `\n${crowd.actions} actions and ${crowd.logins} log-ins; cores used: `
    + `server ${show(serverBusy)}, generator ${show(generatorBusy)}`,
);
console.log(`\n${table(['measure', 'change per hour', 'at the end', 'verdict'], rows)}`);
console.log(
  `\nAfter all have left: objects ${(left.heap / MiB).toFixed(2)} MiB; `
    + `the core has ${counted(left.census)}; handles: ${counted(left.handles)}`,
);
server.removeAllListeners('exit').kill('SIGTERM');
await once(server, 'exit');
process.exit();
