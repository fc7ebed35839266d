/** `waystate serve` as a process that ends with the test. @module */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { onTestFinished } from 'vitest';
import { serving, type Facts } from '../clients/server.ts';
import { main } from '../cluster/workers/serving.ts';
import { temporaryDirectory } from '../stores/fixtures.ts';

/** A folder that is removed after the test, with a configuration file whose data directory is in it. */
export function site(settings: object = {}) {
  const folder = temporaryDirectory();
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const [config, data] = [join(folder, 'waystate.json'), join(folder, 'data')];
  const usual = {
    data,
    host: '127.0.0.1',
    ports: { c2s: 0, c2sTls: false, http: 0, https: false },
    inspector: { port: false },
    openRegistration: true,
    insecurePlain: true,
    auth: { iterations: 4096 },
  };
  writeFileSync(config, JSON.stringify({ ...usual, ...settings }));
  return { folder, config, data };
}

/** Starts a server, and doesn't wait for it.
 *  @param wrapper a command that executes the server in its own process */
export function serve(config: string, wrapper: readonly string[] = []) {
  const [program = '', ...args] = [...wrapper, process.execPath, main, 'serve', '--config', config];
  const env = { ...process.env, NODE_COMPILE_CACHE: join(tmpdir(), 'waystate-compile-cache') };
  const child = spawn(program, args, { env, stdio: ['ignore', 'ignore', 'pipe'] });
  const log: Facts[] = [];
  const ended = once(child, 'close').then(([code]) => code);
  const stop = (signal: NodeJS.Signals) => (child.kill(signal), ended);
  onTestFinished(async () => void (await stop('SIGKILL')));
  const addresses = serving(createInterface(child.stderr), log);
  addresses.catch(() => {});
  return { pid: child.pid, addresses, ended, stop, logged: () => JSON.stringify(log) };
}
