/** ejabberd as a peer: its configuration. It runs in Erlang without `ejabberdctl`, which would change the
 *  user, and as no node of a cluster, so that there is no name to register and no port for that. @module */
import { execFile } from 'node:child_process';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { clientPort, hostsFile, serverPort, startPeer } from './peer.ts';
import type { Peer, PeerOptions, Program } from './peer.ts';

const domain = 'ejabberd.test';
const rooms = 'rooms.ejabberd.test';

/** The size and the rate of what other servers may send are those of Debian's configuration. */
const configuration = ({ address, auth, modules = [], settings = {} }: PeerOptions, directory: string): string => `
hosts: [${domain}]
loglevel: debug
certfiles: ["${directory}/server.pem"]
ca_file: "${directory}/authority.pem"
auth_password_format: scram
disable_sasl_mechanisms: ["digest-md5", "X-OAUTH2"]
registration_timeout: infinity
s2s_use_starttls: required
s2s_dns_retries: 1
s2s_dns_timeout: 1
s2s_max_retry_delay: 1
outgoing_s2s_families: [ipv4]
outgoing_s2s_port: ${serverPort}
listen:
  - { port: ${clientPort}, ip: "${address}", module: ejabberd_c2s, starttls: false }
  - { port: ${serverPort}, ip: "${address}", module: ejabberd_s2s_in, max_stanza_size: 524288, shaper: fast }
shaper: { fast: 200000 }
modules:
  mod_disco: {}
  mod_muc: { host: "${rooms}" }
  mod_ping: {}
  mod_register: { ip_access: all, access: all }
  mod_roster: {}
${auth === 'dialback' ? '  mod_s2s_dialback: {}' : ''}
${Object.entries(settings).map(([name, options]) => `  ${name}: ${JSON.stringify(options)}\n`).join('')}
${modules.map((name) => `  ${name}: {}\n`).join('')}`;

/** It asks Erlang's own resolver for SRV records: without any nameserver that fails at once. Addresses it
 *  has from the C library, whose /etc/hosts libnss_wrapper puts another file in place of. */
const inetrc = '{resolv_conf,"/dev/null"}.\n{lookup,[file]}.\n';

/** libnss_wrapper reads its file at the first lookup, and a second lookup at that moment can crash Erlang. Dialback
 *  makes two at once, so one is made before ejabberd starts. */
const loadHosts = 'net:getaddrinfo("localhost").';

/** Idle schedulers would spin, and take the processor from the other tests. */
const sleeping = ['+sbwt', 'none', '+sbwtdcpu', 'none', '+sbwtdio', 'none'];

const ejabberd: Program = {
  name: 'ejabberd', domain, rooms,
  files: (options, directory, { key, cert }) => ({
    'ejabberd.yml': configuration(options, directory),
    inetrc,
    hosts: hostsFile(options.hosts),
    'server.pem': key + cert,
    // With dialback nobody is trusted, so that nothing else can have let it in.
    'authority.pem': options.auth === 'external' ? options.authority.cert : cert,
  }),
  command: (directory) => ({
    file: 'erl',
    args: [...sleeping, '-noinput', '-mnesia', 'dir', `"${join(directory, 'db')}"`, '-eval', loadHosts, '-s', 'ejabberd'],
    env: {
      ERL_LIBS: libraries(),
      ERL_INETRC: join(directory, 'inetrc'),
      LD_PRELOAD: 'libnss_wrapper.so',
      NSS_WRAPPER_HOSTS: join(directory, 'hosts'),
      ERL_CRASH_DUMP_SECONDS: '0',
      EJABBERD_CONFIG_PATH: join(directory, 'ejabberd.yml'),
      EJABBERD_LOG_PATH: join(directory, 'ejabberd.log'),
    },
  }),
};

/** Where Debian keeps it, which depends on the processor, is written in `ejabberdctl`. */
function libraries(): string {
  return /^ERL_LIBS='(.*)'$/m.exec(readFileSync('/usr/sbin/ejabberdctl', 'utf8'))?.[1] ?? '';
}

/** Starts ejabberd for `ejabberd.test`, with rooms at `rooms.ejabberd.test`.
 *  @throws as {@link startPeer} */
export function startEjabberd(options: PeerOptions): Promise<Peer> {
  return startPeer(ejabberd, options);
}

/** Exports an ejabberd that is halted, by the functions behind `ejabberdctl dump` and `ejabberdctl export_piefxis`.
 *  @returns the dump, and the folder of XEP-0227 */
export async function exportEjabberd({ directory }: Peer): Promise<{ whole: string; xep0227: string }> {
  const [whole, xep0227] = [join(directory, 'dump.txt'), join(directory, 'xep0227')];
  mkdirSync(xep0227);
  const { file, args, env } = ejabberd.command(directory);
  const dump = `{ok, _} = ejabberd_admin:dump_mnesia("${whole}")`;
  const calls = `${dump}, ejabberd_piefxis:export_server("${xep0227}"), halt().`;
  const options = { cwd: directory, env: { ...process.env, HOME: directory, ...env }, maxBuffer: Infinity };
  await promisify(execFile)(file, [...args, '-eval', calls], options);
  return { whole, xep0227 };
}
