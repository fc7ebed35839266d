/** The guide's example server for the table of libraries, over WebSocket with and without TLS. Only its users and their
 *  password are replaced. @module */
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { WebSocketServer } from 'ws';
import { scopedClock, systemClock } from '../../../../src/hub/platform.ts';
import { signCertificate } from '../../../../src/runtime/tls/self-signed.ts';
import { compile, variant } from '../../examples/xmpp-server/source.ts';
import { password, servicesAt, trustIn } from '../server.ts';
import type { Row, Target } from './table.ts';

export const isOverWebSocket = ({ over }: Row): boolean => over === 'ws' || over === 'wss';

export async function startExample(accounts: readonly string[]): Promise<Target> {
  const withUsers = variant("['juliet', 'romeo', 'nurse']", JSON.stringify(accounts));
  const clock = scopedClock(systemClock);
  const accept = compile(variant("'secret'", JSON.stringify(password), withUsers))(clock);
  const directory = await mkdtemp(join(tmpdir(), 'waystate-example-'));
  const { key, cert } = await signCertificate('localhost');
  await writeFile(join(directory, 'localhost.crt'), cert);
  const servers = [createServer(), createSecureServer({ key, cert })];
  for (const server of servers) {
    new WebSocketServer({ server }).on('connection', (socket) => accept(socket));
    await once(server.listen(0, '127.0.0.1'), 'listening');
  }
  const [http = 0, https = 0] = servers.map((server) => (server.address() as AddressInfo).port);
  const services = servicesAt('localhost', { c2s: 0, c2sTls: 0, http, https });
  return {
    // The manager logs in at the address for STARTTLS.
    services: { ...services, starttls: services.wss },
    trust: trustIn(join(directory, 'localhost.crt')),
    stop() {
      clock.end();
      for (const server of servers) server.close();
      return rm(directory, { recursive: true });
    },
  };
}
