/** Prosody as a peer: its configuration. @module */
import { execFile } from 'node:child_process';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { clientPort, hostsFile, serverPort, startPeer } from './peer.ts';
import type { Peer, PeerOptions, Program } from './peer.ts';

const domain = 'prosody.test';
const rooms = 'rooms.prosody.test';

/** With libunbound, addresses come from a file. Questions that the file does not answer, those for SRV
 *  records, are answered within the process too: it takes `.test` for a domain that is nowhere (RFC 6761
 *  §6.2). */
const configuration = ({ address, auth, modules = [] }: PeerOptions, directory: string): string => `
run_as_root = true
data_path = "${directory}/data"
network_backend = "epoll"
interfaces = { "${address}" }
local_interfaces = { }
c2s_ports = { ${clientPort} }
c2s_direct_tls_ports = { }
s2s_ports = { ${serverPort} }
s2s_direct_tls_ports = { }
c2s_require_encryption = false
allow_unencrypted_plain_auth = true
allow_registration = true
authentication = "internal_hashed"
storage = "internal"
use_ipv6 = false
unbound = { resolvconf = false, hoststxt = "${directory}/hosts" }
ssl = { key = "${directory}/key.pem", certificate = "${directory}/cert.pem", cafile = "${directory}/authority.pem" }
s2s_require_encryption = true
s2s_secure_auth = ${auth === 'external'}
modules_enabled = { "disco"; "roster"; "saslauth"; "tls"; "ping"; "register"; "posix"; ${auth === 'dialback' ? '"dialback";' : ''} ${listOf(modules.filter((name) => !isForRooms(name)))} }
-- Debian's rate for other servers, which applies with the module "limits".
limits = { s2sin = { rate = "30kb/s" } }
log = { debug = "*console" }
VirtualHost "${domain}"
Component "${rooms}" "muc"
  muc_room_locking = false
  modules_enabled = { ${listOf(modules.filter(isForRooms))} }
`;

/** A component has modules of its own. */
const isForRooms = (name: string): boolean => name.startsWith('muc_');
const listOf = (names: readonly string[]): string => names.map((name) => `"${name}";`).join(' ');

const prosody: Program = {
  name: 'Prosody', domain, rooms,
  files: (options, directory, { key, cert }) => ({
    'prosody.cfg.lua': configuration(options, directory),
    hosts: hostsFile(options.hosts),
    'key.pem': key,
    'cert.pem': cert,
    // With dialback nobody is trusted, so that nothing else can have let it in.
    'authority.pem': options.auth === 'external' ? options.authority.cert : cert,
    'data/.keep': '',
    'certs/.keep': '',
  }),
  command: (directory) => ({ file: 'prosody', args: ['--config', join(directory, 'prosody.cfg.lua'), '-F'] }),
};

/** Starts Prosody for `prosody.test`, with rooms at `rooms.prosody.test`.
 *  @throws as {@link startPeer} */
export function startProsody(options: PeerOptions): Promise<Peer> {
  return startPeer(prosody, options);
}

/** Exports a Prosody that is halted.
 *  @returns its data directory, and the folder that prosody-migrator has written */
export async function exportProsody(peer: Peer): Promise<{ whole: string; xep0227: string }> {
  const xep0227 = join(peer.directory, 'xep0227');
  await mkdir(xep0227);
  await migrate(peer, xep0227, ['own', 'files']);
  return { whole: join(peer.directory, 'data'), xep0227 };
}

/** Imports a folder of XEP-0227 into a Prosody that is halted. Without `--keep-going` the migrator stops when it looks
 *  for an archive of the host itself. */
export const importIntoProsody = (peer: Peer, folder: string): Promise<void> =>
  migrate(peer, folder, ['--keep-going', 'files', 'own']);

async function migrate({ directory }: Peer, folder: string, args: readonly string[]): Promise<void> {
  const [program, settings] = [join(directory, 'migrator'), join(directory, 'migrator.cfg.lua')];
  // The migrator has XEP-0227 in the directory that it was built with, and runs as the user of the system's Prosody.
  const built = await readFile('/usr/bin/prosody-migrator', 'utf8');
  const source = built.replace(/^CFG_DATADIR=.*/m, `CFG_DATADIR='${folder}'`).replace('startup.switch_user();', '');
  // Prosody 13.0.1 parses the option under one name, and looks for it under another.
  await writeFile(program, source.replace('options["keep-going"]', 'options.keep_going'), { mode: 0o700 });
  const stores = listOf(['accounts', 'roster', 'vcard', 'private', 'archive-archive', 'pep-pubsub']);
  const hosts = `hosts = { ["${domain}"] = { ${stores} } }`;
  const own = `own { type = "internal"; path = "${join(directory, 'data')}"; ${hosts} }`;
  await writeFile(settings, `${own}\nfiles { type = "xep0227"; ${hosts} }`);
  await promisify(execFile)(program, ['--config', settings, ...args]);
}
