/** What an operator does with a server of several domains: commands, links and reloads. @module */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, vi } from 'vitest';
import { waystate, type Ended } from '../../src/cli/command-line.ts';
import type { Facts } from '../../src/cli/server-process.ts';
import { Hosted, type Settings } from './hosted.ts';

/** A server that ends with its test. */
export function hostedForTest(settings?: Settings): Promise<Hosted> {
  const server = new Hosted();
  onTestFinished(() => server.remove());
  return server.start(settings);
}

/** Runs a command with the server's configuration. A new account gets the password `secret`. */
export const command = ({ folder }: Hosted, ...args: readonly string[]): Promise<Ended> =>
  waystate([...args, '--config', join(folder, 'waystate.json')], { env: { WAYSTATE_PASSWORD: 'secret' } });

/** The output of a command that succeeds. */
export async function outputOf(ending: Promise<Ended>): Promise<string> {
  const { code, stdout, stderr } = await ending;
  expect(code, stderr).toBe(0);
  return stdout.trim();
}

/** A new link to a page of a domain. */
export async function linkOf(server: Hosted, domain: string, page: 'Console' | 'Inspector'): Promise<string> {
  const links = await outputOf(command(server, 'console', '--domain', domain));
  return new RegExp(`${page} +(\\S+)`).exec(links)?.[1] ?? '';
}

/** Changes the configuration file, and sends SIGHUP.
 *  @returns what the server logs until it has read its certificates */
export async function reload(server: Hosted, change: (written: Settings) => Settings): Promise<readonly Facts[]> {
  const { log, pid } = server.process;
  const [known, file] = [log.length, join(server.folder, 'waystate.json')];
  server.write('waystate.json', JSON.stringify(change(JSON.parse(readFileSync(file, 'utf8')) as Settings)));
  process.kill(pid, 'SIGHUP');
  await vi.waitFor(() => expect(JSON.stringify(log.slice(known))).toContain('"msg":"certificates '), 30_000);
  return log.slice(known);
}
