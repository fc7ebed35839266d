/** What a new process costs until it is ready: `npm run bench -- --only start`. Each figure is the median of
 *  `--rounds` processes, with the processor time of all their threads. `--before DIR` adds another checkout, whose
 *  processes take turns with these. Both must be built: `dist` is copied into a project, as npm would. @module */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { parseArgs } from 'node:util';
import { isBuilt } from '../../src/server/processes/built.ts';
import { microsOf, residentKiB } from './load/process.ts';

const { values } = parseArgs({ options: { before: { type: 'string' }, rounds: { type: 'string', default: '3' } } });
if (!isBuilt()) throw new Error('dist/ is not of these sources: run "npm run build" first');

const median = (figures: readonly number[]): number => figures.toSorted((a, b) => a - b)[figures.length >> 1] ?? 0;

/** The banner of `waystate serve` has this word in its last line. */
const ready = 'Ctrl-C';
const quiet = { inspector: { enabled: false }, s2s: { enabled: false } };
const ports = { c2s: 0, c2sTls: 0, http: 0, https: 0 };
const embedded = {
  ...quiet,
  memory: true,
  logLevel: 'error',
  ports: { c2s: 0, c2sTls: false, http: false, https: false },
};

const program = (code: string) => [
  '--input-type=module',
  '-e',
  `${code}; console.log('${ready}'); process.stdin.resume()`,
];
const serve = ['node_modules/waystate/dist/src/cli/main.js', 'serve', '--config', 'waystate.json'];
const cases: readonly (readonly [name: string, args: readonly string[], env?: object])[] = [
  ['Node alone', program('')],
  ["import 'waystate/accounts'", program("import 'waystate/accounts'")],
  ['createServer', program(`await (await import('waystate/server')).createServer(${JSON.stringify(embedded)})`)],
  ['waystate serve', serve],
  ['the same, without a cache', serve, { NODE_DISABLE_COMPILE_CACHE: '1' }],
];

/** @returns the folder of a new project that has the package of a checkout */
function install(checkout: string): string {
  const project = mkdtempSync(join(tmpdir(), 'waystate-start-'));
  process.on('exit', () => rmSync(project, { recursive: true, force: true }));
  const installed = join(project, 'node_modules/waystate');
  for (const name of ['dist', 'package.json']) cpSync(join(checkout, name), join(installed, name), { recursive: true });
  symlinkSync(resolve(checkout, 'node_modules'), join(installed, 'node_modules'));
  writeFileSync(join(project, 'waystate.json'), JSON.stringify({ ...quiet, host: '127.0.0.1', ports }));
  return project;
}

async function measure(project: string, args: readonly string[], env?: object): Promise<{ ms: number; mib: number }> {
  const child = spawn(process.execPath, args, { cwd: project, env: { ...process.env, TMPDIR: project, ...env } });
  const [{ pid = 0 }, ended, errors] = [child, once(child, 'close'), child.stderr.toArray()];
  for await (const line of createInterface(child.stdout)) {
    if (!line.includes(ready)) continue;
    const cost = { ms: microsOf([pid]) / 1_000, mib: residentKiB(pid) / 1_024 };
    child.stdout.resume();
    child.kill();
    await ended;
    return cost;
  }
  throw new Error(`the process has ended before it was ready:\n${(await errors).join('')}`);
}

const projects = [join(import.meta.dirname, '../..'), ...(values.before ? [values.before] : [])].map(install);
for (const [name, args, env] of cases) {
  const runs = projects.map((): Awaited<ReturnType<typeof measure>>[] => []);
  // The first round makes the store, the certificate and the cache, and doesn't count.
  for (let round = 0; round <= Number(values.rounds); round += 1)
    for (const [index, project] of projects.entries()) runs[index]?.push(await measure(project, args, env));
  const [now, before] = runs.map(([, ...costs]) => {
    const [ms, mib] = [median(costs.map(({ ms }) => ms)), median(costs.map(({ mib }) => mib))];
    return { ms, text: `${ms.toFixed(0).padStart(5)} ms ${mib.toFixed(0).padStart(4)} MiB` };
  });
  const compared = now && before ? `   before ${before.text}   ratio ${(now.ms / before.ms).toFixed(2)}` : '';
  console.log(`${name.padEnd(28)}${now?.text}${compared}`);
}
