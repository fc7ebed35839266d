/** Prosody for the table of libraries: on loopback, with every transport, and the modules for clients that Debian
 *  switches on. @module */
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { signCertificate } from '../../../../src/runtime/tls/self-signed.ts';
import { start } from '../../../bench/server.ts';
import type { Command } from '../../../bench/server.ts';
import { clientModules, prosody } from '../../../bench/servers/prosody.ts';
import { freePort } from '../../../support/free-port.ts';
import { password, servicesAt, trustIn } from '../server.ts';
import type { Ports } from '../server.ts';
import type { Target } from './table.ts';

const configuration = (directory: string, { c2s, c2sTls, http, https }: Ports): string => `
run_as_root = true
data_path = "${directory}"
certificates = "${directory}"
log = { warn = "*console" }
interfaces = { "127.0.0.1" }
local_interfaces = { "127.0.0.1" }
c2s_ports = { ${c2s} }
c2s_direct_tls_ports = { ${c2sTls} }
http_ports = { ${http} }
https_ports = { ${https} }
ssl = { key = "${directory}/localhost.key"; certificate = "${directory}/localhost.crt" }
consider_websocket_secure = true
authentication = "internal_hashed"
modules_enabled = { ${clientModules} "tls"; "bosh"; "websocket" }
modules_disabled = { "s2s" }
VirtualHost "localhost"
`;

/** Starts Prosody for `localhost`.
 *  @param accounts localparts of letters and digits, which Prosody doesn't escape in the names of its files */
export async function startProsody(accounts: readonly string[]): Promise<Target> {
  const directory = await mkdtemp(join(tmpdir(), 'waystate-prosody-'));
  const write = (path: string, text: string): Promise<void> => writeFile(join(directory, path), text, { mode: 0o600 });
  const { key, cert } = await signCertificate('localhost');
  await Promise.all([write('localhost.key', key), write('localhost.crt', cert)]);
  await mkdir(join(directory, 'localhost/accounts'), { recursive: true });
  for (const name of accounts) await write(`localhost/accounts/${name}.dat`, `return { password = "${password}" }`);
  const ports = { c2sTls: await freePort(), http: await freePort(), https: await freePort() };
  const prepare = async (_: string, c2s: number): Promise<Command> => {
    await write('prosody.cfg.lua', configuration(directory, { ...ports, c2s }));
    return { argv: ['prosody', '--config', join(directory, 'prosody.cfg.lua'), '-F'] };
  };
  const running = await start({ ...prosody, prepare }, directory, () => [], {});
  return {
    services: servicesAt('localhost', { ...ports, c2s: running.port }),
    trust: trustIn(join(directory, 'localhost.crt')),
    stop: () => running.stop().then(() => rm(directory, { recursive: true })),
  };
}
