/** A server's folder and process that last for one test. @module */
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { temporaryDirectory } from '../stores/fixtures.ts';
import { spawnServer } from './server-process.ts';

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
  const server = spawnServer(['--config', config], { wrapper });
  onTestFinished(async () => void (await server.stop('SIGKILL')));
  return { ...server, logged: () => JSON.stringify(server.log) };
}
