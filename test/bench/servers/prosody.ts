/** A throw-away Prosody as the benchmark's peer: on loopback, its shapers off, its usual
 *  modules on. @module */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { installed } from '../server.ts';
import type { KeyAndCertificate } from '../../../src/runtime/tls/certificate.ts';
import type { Recipe } from '../server.ts';

/** Prosody, as packaged by Debian or found in the path. */
export const prosody: Recipe = {
  name: 'Prosody',
  missing: () => (installed('prosody') ? undefined : 'Prosody is not installed (Debian: apt-get install prosody)'),
  prepare(directory, port, { certificate, archive = false }) {
    const data = join(directory, 'data');
    const config = join(directory, 'prosody.cfg.lua');
    mkdirSync(data, { recursive: true });
    writeFileSync(config, configuration(directory, data, certificate ? secured(directory, port, certificate) : `c2s_ports = { ${port} }`, archive));
    return { argv: ['prosody', '--config', config, '-F'] };
  },
};

function secured(directory: string, port: number, { key, cert }: KeyAndCertificate): string {
  const [keyFile, certFile] = [join(directory, 'key.pem'), join(directory, 'cert.pem')];
  writeFileSync(keyFile, key, { mode: 0o600 });
  writeFileSync(certFile, cert);
  return `
c2s_ports = {}
c2s_direct_tls_ports = { ${port} }
c2s_direct_tls_interfaces = { "127.0.0.1" }
ssl = { key = ${lua(keyFile)}; certificate = ${lua(certFile)} }`;
}

/** The modules for clients in Debian's configuration, without the shaper and TLS. */
export const clientModules = `
  "disco"; "roster"; "saslauth"; "blocklist"; "bookmarks"; "carbons"; "pep"; "private"; "smacks";
  "vcard4"; "vcard_legacy"; "csi_simple"; "ping"; "register"; "time"; "uptime"; "version"; "posix";`;

// The two caches hold all users and rooms of the realistic scenario.
// `run_as_root`: Prosody otherwise gives up the rights to this folder when root runs the benchmark.
const configuration = (directory: string, data: string, ports: string, archive: boolean): string => `
run_as_root = true
pidfile = ${lua(join(directory, 'pid'))}
data_path = ${lua(data)}
log = { warn = ${lua(join(directory, 'prosody.log'))} }
network_backend = "epoll"
gc = { mode = "generational" }
interfaces = { "127.0.0.1" }
local_interfaces = { "127.0.0.1" }
${ports}
c2s_interfaces = { "127.0.0.1" }
c2s_require_encryption = false
allow_unencrypted_plain_auth = true
c2s_timeout = 600
authentication = "internal_hashed"
storage = "internal"
storage_archive_item_limit_cache_size = 10000
muc_room_cache_size = 1000
allow_registration = true
modules_enabled = {${clientModules}${archive ? ' "mam";' : ''}
}
modules_disabled = { "s2s"; "tls" }
VirtualHost "localhost"
Component "rooms.localhost" "muc"${archive ? '\n  modules_enabled = { "muc_mam" }' : ''}
`;

/** A string literal; JSON's are Lua's for the characters of a path. */
const lua = (text: string): string => JSON.stringify(text);
