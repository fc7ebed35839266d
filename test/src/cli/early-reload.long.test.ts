/** SIGHUP while `waystate serve` loads its code, and the reloads of docs/guides/run.md. Not here: SIGHUP while the
 *  loaded server starts (commands/serve.test.ts). @module */
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { spawnServer } from './server-process.ts';
import { site } from './site.ts';

const root = join(import.meta.dirname, '../../..');

/** Starts a server that changes its `logLevel` and gets SIGHUP when it first imports a file. */
function reloadedAt(specifier: string, program: string, settings: object = {}) {
  const { folder, config } = site(settings);
  const changed = JSON.stringify({ ...JSON.parse(readFileSync(config, 'utf8')), logLevel: 'debug' });
  writeFileSync(join(folder, 'plugin.mjs'), 'export const extensions = [];');
  writeFileSync(
    join(folder, 'hook.cjs'),
    `let isDue = require('node:worker_threads').isMainThread;
    require('node:module').registerHooks({ resolve(specifier, context, next) {
      if (isDue && specifier.endsWith(${JSON.stringify(specifier)})) {
        isDue = false;
        require('node:fs').writeFileSync(${JSON.stringify(config)}, ${JSON.stringify(changed)});
        console.log('signalled');
        process.kill(process.pid, 'SIGHUP');
        // The next turn of the event loop delivers the signal, so the import takes one.
        return { url: 'data:text/javascript,await new Promise((done) => setTimeout(done));export * from '
          + JSON.stringify(next(specifier, context).url), shortCircuit: true };
      }
      return next(specifier, context);
    } });`,
  );
  const env = { NODE_OPTIONS: `--require=${join(folder, 'hook.cjs')}` };
  const server = spawnServer(['--config', config], { program, cwd: root, env });
  onTestFinished(async () => void (await server.stop('SIGKILL')));
  return server;
}

test.for([
  ['src/cli/main.ts', './program.ts'],
  ['src/build/start.js', '/built.js'],
] as const)('%s serves after SIGHUP while it imports %s', { timeout: 60_000 }, async ([program, specifier]) => {
  const server = reloadedAt(specifier, program);
  await server.addresses;
  expect([await server.stop(), server.output()]).toEqual([0, expect.stringContaining('signalled')]);
});

test(
  'SIGHUP after the configuration was read, and before plugins are loaded, applies',
  { timeout: 60_000 },
  async () => {
    const server = reloadedAt('/cli/program.ts', 'src/cli/main.ts', { plugins: ['./plugin.mjs'] });
    await server.addresses;
    const messages = () => server.log.map(({ msg }) => msg);
    await expect.poll(messages, { timeout: 30_000 }).toContain('configuration read again; applied: logLevel');
  },
);

const guide = readFileSync(join(root, 'docs/guides/run.md'), 'utf8');

test("the guide's unit restarts a server that SIGHUP has ended while Node started", () => {
  expect(/\[Service\][^[]*/.exec(guide)?.[0]).toContain('\nRestartForceExitStatus=SIGHUP\n');
});

test.for([
  ['reloads a running server', 0, 'copied\nreload waystate\n'],
  ['succeeds before the server is set up', 3, 'copied\n'],
] as const)("the guide's hook for certbot %s", ([, status, done]) => {
  const programs = `install() { echo copied; }; systemctl() { [ "$2" != is-active ] || return ${status}; echo "$@"; }`;
  const hook = /--deploy-hook '(.*)'/.exec(guide)?.[1];
  expect(execFileSync('sh', ['-c', `${programs}; ${hook}`], { encoding: 'utf8' })).toBe(done);
});
