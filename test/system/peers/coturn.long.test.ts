/** coturn relays for those whom Waystate has given credentials, and for nobody else. XEP-0215. Runs where turnserver is
 *  installed (Debian: coturn); with WAYSTATE_REQUIRE_ALL it has to be. @module */
import { spawn, spawnSync } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { ask } from '../../src/core/modules/pubsub/asking.ts';
import { InProcess } from '../../support/world/in-process.ts';
import { host, isThere, relayFrom } from './turn-client.ts';

const isInstalled = spawnSync('turnserver', ['--version']).error === undefined;
const lack = isInstalled ? '' : ' (skipped: turnserver is not installed)';
const secret = 'known to both';
let directory: string;
let coturn: ChildProcess;
/** At an address of this process alone: a port that was free a moment ago may be another test's by now. */
const port = 3478;

/** What a client of the server is told for a relay over UDP. */
async function told(
  now: number,
): Promise<{ readonly port: number; readonly username: string; readonly password: string }> {
  const world = new InProcess({ config: { calls: { host, port, secret } } });
  world.now = now;
  await world.account('juliet');
  const { answer } = await ask(
    await world.connect('juliet', 'balcony'),
    'get',
    '<services xmlns="urn:xmpp:extdisco:2" type="turn"/>',
    'localhost',
  );
  await world.dispose();
  const {
    port: at,
    username = '',
    password = '',
  } = answer
    .getChild('services')
    ?.getChildren('service')
    .find(({ attrs }) => attrs.transport === 'udp')?.attrs ?? {};
  return { port: Number(at), username, password };
}

describe.runIf(isInstalled || process.env['WAYSTATE_REQUIRE_ALL'])(`coturn${lack}`, () => {
  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'waystate-coturn-'));
    const options = [
      '-n',
      `--listening-ip=${host}`,
      `--relay-ip=${host}`,
      `--listening-port=${port}`,
      '--use-auth-secret',
      `--static-auth-secret=${secret}`,
      '--realm=localhost',
      '--no-cli',
      '--no-tls',
      '--no-dtls',
      '--log-file=stdout',
      `--pidfile=${join(directory, 'pid')}`,
      `--userdb=${join(directory, 'db')}`,
    ];
    coturn = spawn('turnserver', options, { cwd: directory, stdio: 'ignore' });
    await isThere(port);
  });
  afterAll(async () => {
    const isOver = once(coturn, 'exit');
    coturn.kill('SIGKILL');
    await isOver;
    rmSync(directory, { recursive: true });
  });

  test('relays for who has asked Waystate', async () => {
    const { username, password, port: at } = await told(Date.now());
    expect(await relayFrom(at, username, password)).toBe('relay');
  });

  test.each([
    ['who makes up a password', async () => ({ ...(await told(Date.now())), password: 'guessed' })],
    ['who has asked long ago', () => told(Date.now() - 30 * 86_400_000)],
  ])('relays nothing for %s', async (_who, who) => {
    const { username, password } = await who();
    expect(await relayFrom(port, username, password)).toBe('401');
  });
});
