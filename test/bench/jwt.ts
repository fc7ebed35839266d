/** What the key `jwt` costs a login: `node test/bench/jwt.ts`. It prints the processor time of a login over TCP, the
 *  client's share included, and its ratio to that of a password on a server without the key. @module */
import { generateKeyPairSync } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { SignJWT } from 'jose';
import { createServer, type EmbeddedServerOptions } from '../../src/index.ts';
import { Connection } from '../support/world/connection.ts';

const [rounds, logins] = [5, 40];
const folder = mkdtempSync(join(tmpdir(), 'waystate-bench-'));
const jwt = { issuer: 'shop', audience: 'chat', algorithms: ['RS256'], keyFile: join(folder, 'key.pem') } as const;
const { publicKey, privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
writeFileSync(jwt.keyFile, publicKey.export({ type: 'spki', format: 'pem' }));
const token = await new SignJWT({ iss: 'shop', aud: 'chat', sub: 'juliet' })
  .setProtectedHeader({ alg: 'RS256' })
  .setExpirationTime('1h')
  .sign(privateKey);

const options: EmbeddedServerOptions = {
  memory: true,
  host: '127.0.0.1',
  ports: { c2s: 0, c2sTls: false, http: false, https: false },
  insecurePlain: true,
  inspector: { port: false },
  logLevel: 'error',
};
const [off, on] = [await createServer(options), await createServer({ ...options, jwt })];
const cases = [
  { name: 'password, without jwt', server: off, password: 'secret', bestMs: Infinity },
  { name: 'password, with jwt', server: on, password: 'secret', bestMs: Infinity },
  { name: 'RS256 token', server: on, password: token, bestMs: Infinity },
];

try {
  for (const server of [off, on]) await server.accounts.create('juliet', 'secret');
  for (const each of Array.from({ length: rounds }, () => cases).flat()) {
    const before = process.cpuUsage();
    for (let done = 0; done < logins; done += 1) {
      const client = await Connection.open(each.server.addresses.c2s, 'plain');
      await client.logIn('juliet', each.password);
      client.drop();
    }
    const { user, system } = process.cpuUsage(before);
    each.bestMs = Math.min(each.bestMs, (user + system) / 1000 / logins);
  }
  for (const { name, bestMs } of cases)
    console.log(`${name}: ${bestMs.toFixed(2)} ms, ratio ${(bestMs / (cases[0]?.bestMs ?? NaN)).toFixed(2)}`);
} finally {
  await Promise.all([off.stop(), on.stop()]);
  rmSync(folder, { recursive: true });
}
