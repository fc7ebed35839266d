/** A PgBouncer of one's own in front of a test's PostgreSQL, from Debian's package. @module */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { onTestFinished } from 'vitest';
import { password, user } from './cluster.ts';
import type { Cluster } from './cluster.ts';

const program = '/usr/sbin/pgbouncer';
if (!existsSync(program)) console.warn('Not tested, because it is not installed: pgbouncer (apt-get install)');
export const runsPgBouncer = existsSync(program) || Boolean(process.env['WAYSTATE_REQUIRE_ALL']);

/** Starts a pooler that ends with the test, and gives the URL of the database behind it. */
export async function pgBouncer(cluster: Cluster, ...settings: readonly string[]): Promise<string> {
  const port = cluster.port + 1;
  const config = [
    '[databases]',
    `waystate = host=${cluster.directory} port=${cluster.port}`,
    '[pgbouncer]',
    `listen_addr = ${cluster.host}`,
    `listen_port = ${port}`,
    'unix_socket_dir =',
    'auth_type = scram-sha-256',
    `auth_file = ${cluster.file('users', `"waystate" "${password}"\n`)}`,
    ...settings,
  ];
  const child = spawn(program, [cluster.file('pgbouncer.ini', config.join('\n'))], {
    ...user,
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  onTestFinished(async () => void (child.kill('SIGKILL') && (await once(child, 'close'))));
  let log = '';
  await new Promise<void>((resolve, reject) => {
    child.stderr.on('data', (text: Buffer) => (log += String(text)).includes('process up') && resolve());
    child.on('error', reject).on('close', () => reject(new Error(`PgBouncer has not started: ${log}`)));
  });
  return `postgres://waystate:${encodeURIComponent(password)}@${cluster.host}:${port}/waystate`;
}

/** A pooler in transaction mode that resets a session after each transaction, so that nothing can rely on one. */
export const transactionPooler = (cluster: Cluster, ...settings: readonly string[]): Promise<string> =>
  pgBouncer(
    cluster,
    'pool_mode = transaction',
    'server_round_robin = 1',
    'server_reset_query_always = 1',
    'server_login_retry = 0.1',
    ...settings,
  );
