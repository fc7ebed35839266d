/** What several domains cost: a message on a server with one domain, a message to a sibling, and the memory of idle
 *  domains. The servers work at the same time, so that other load slows all alike. Linux only; build each checkout.
 *  `npm run bench -- --only domains [--before DIR] [--rounds N]` @module */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { spawnServer } from '../src/cli/server-process.ts';
import { Connection } from '../support/world/connection.ts';
import { THIS_CHECKOUT } from './default-server.ts';
import { microsOf, residentKiB } from './load/process.ts';
import { show, table } from './report.ts';

const { values } = parseArgs({ options: { before: { type: 'string' }, rounds: { type: 'string', default: '40' } } });
const [PAIRS, WINDOW, WINDOWS, WARM_UP_ROUNDS] = [10, 20, 10, 8];
const [first, second] = ['one.test', 'domain1.test'];
const endings: (() => unknown)[] = [];

const medianOf = (figures: readonly number[]): number => figures.toSorted((a, b) => a - b)[figures.length >> 1] ?? NaN;

interface Server {
  readonly pid: number;
  readonly address: string | undefined;
}

async function start(checkout: string, count: number): Promise<Server> {
  const folder = mkdtempSync(join(tmpdir(), 'waystate-bench-'));
  const own = { openRegistration: true };
  const further = Array.from({ length: count - 1 }, (_, index) => [`domain${index + 1}.test`, own] as const);
  const config = {
    ...own,
    domain: first,
    host: '127.0.0.1',
    ports: { c2s: 0, c2sTls: false, http: false, https: false },
    s2s: { enabled: false },
    insecurePlain: true,
    limits: { stanzasPerSecond: 100_000 },
    ...(count > 1 && { domains: Object.fromEntries(further) }),
  };
  writeFileSync(join(folder, 'waystate.json'), JSON.stringify(config));
  const program = resolve(checkout, 'src/cli/main.ts');
  const server = spawnServer(['--config', 'waystate.json'], { program, cwd: folder });
  endings.push(() => server.stop('SIGKILL').then(() => rmSync(folder, { recursive: true })));
  const address = (await server.addresses)['c2s'];
  if (readFileSync(`/proc/${server.pid}/cmdline`, 'utf8').includes(program))
    throw new Error(`The build of ${checkout} is missing or old. Run "npm run build" there.`);
  return { pid: server.pid, address };
}

async function online({ address }: Server, name: string, domain: string): Promise<Connection> {
  const stranger = await Connection.open(address, 'plain', domain);
  await stranger.register(name, 'secret');
  stranger.drop();
  const client = await Connection.open(address, 'plain', domain);
  await client.logIn(name, 'secret', 'here');
  await client.ask('<presence/>');
  return client;
}

/** @returns a function that sends a round of messages, and gives the server's microseconds for each */
async function talking(server: Server, domain: string): Promise<() => Promise<number>> {
  const pairs: (() => Promise<void>)[] = [];
  for (let pair = 0, sent = 0; pair < PAIRS; pair += 1) {
    const [writer, reader] = [await online(server, `w${pair}`, first), await online(server, `r${pair}`, domain)];
    const message = (): string =>
      `<message to='r${pair}@${domain}/here' type='chat' id='m${(sent += 1)}'><body>${'x'.repeat(80)}</body></message>`;
    pairs.push(async () => {
      // A reader answers no ping, so it must not fall silent.
      reader.send(' ');
      for (let turn = 0; turn < WINDOWS; turn += 1) {
        writer.send(Array.from({ length: WINDOW }, message).join(''));
        for (let read = 0; read < WINDOW;) if ((await reader.element()).is('message')) read += 1;
      }
    });
  }
  return async () => {
    const before = microsOf([server.pid]);
    await Promise.all(pairs.map((talk) => talk()));
    // The archive's last commit follows the last delivery.
    await sleep(200);
    return (microsOf([server.pid]) - before) / (PAIRS * WINDOW * WINDOWS);
  };
}

async function measureMessages(): Promise<void> {
  const cases = [
    ...(values.before === undefined ? [] : [['one domain, before', values.before, 1, first] as const]),
    ['one domain', THIS_CHECKOUT, 1, first],
    ['two domains, within one', THIS_CHECKOUT, 2, first],
    ['two domains, to the sibling', THIS_CHECKOUT, 2, second],
  ] as const;
  const talks = await Promise.all(
    cases.map(async ([, checkout, count, to]) => talking(await start(checkout, count), to)),
  );
  const rounds: number[][] = [];
  for (let round = -WARM_UP_ROUNDS; round < Number(values.rounds); round += 1) {
    const micros = await Promise.all(talks.map((talk) => talk()));
    if (round >= 0) rounds.push(micros);
  }
  const rows = cases.map(([name], index) => [
    name,
    show(medianOf(rounds.map((micros) => micros[index] ?? NaN))),
    index === 0 ? '' : medianOf(rounds.map((micros) => (micros[index] ?? NaN) / (micros[index - 1] ?? NaN))).toFixed(2),
  ]);
  console.log(table(['a message', 'µs', 'times the row above'], rows));
}

async function measureMemory(): Promise<void> {
  const servers = await Promise.all([1, 10].map((count) => start(THIS_CHECKOUT, count)));
  await sleep(10_000);
  const [one = NaN, ten = NaN] = servers.map(({ pid }) => (residentKiB(pid) * 1024) / 1e6);
  console.log(table(['idle domains', '1', '10', 'difference'], [['MB', ...[one, ten, ten - one].map(show)]]));
}

try {
  await measureMemory();
  await measureMessages();
} finally {
  await Promise.all(endings.map((end) => end()));
}
