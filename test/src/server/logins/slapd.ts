/** Debian's slapd on loopback, in a folder of its own. @module */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { freePort } from '../../../support/free-port.ts';
import { createAuthority } from '../../../system/peers/authority.ts';

export const hasSlapd = existsSync('/usr/sbin/slapd');
export const suffix = 'dc=example,dc=org';
export const manager = { dn: `cn=manager,${suffix}`, password: 'manager secret' };
/** The entry of the nth person. */
export const dnOf = (n: number) => `cn=person${n},${suffix}`;

async function accepts(port: number) {
  const socket = connect(port, '127.0.0.1');
  const isOpen = await once(socket, 'connect').then(Boolean, () => false);
  socket.destroy();
  return isOpen;
}

/** Only the manager may search, and only under TLS. A bind with a name and no password succeeds, as it does in Active
 *  Directory.
 *  @param more further entries as LDIF, and further lines for the database's configuration */
export async function startSlapd(
  people: readonly (readonly [uid: string, password: string])[],
  more: { readonly entries?: readonly string[]; readonly settings?: string } = {},
) {
  const folder = mkdtempSync(join(tmpdir(), 'waystate-slapd-'));
  const file = (name: string, text: string) => {
    writeFileSync(join(folder, name), text);
    return join(folder, name);
  };
  const authority = await createAuthority();
  const { key, cert } = await authority.issue(['localhost']);
  mkdirSync(join(folder, 'db'));
  const settings = file(
    'slapd.conf',
    [
      ...['core', 'cosine', 'inetorgperson', 'nis'].map((schema) => `include /etc/ldap/schema/${schema}.schema`),
      'modulepath /usr/lib/ldap\nmoduleload back_mdb\nmoduleload ppolicy\nallow bind_anon_dn',
      `TLSCertificateFile ${file('cert.pem', cert)}\nTLSCertificateKeyFile ${file('key.pem', key)}`,
      `database mdb\nsuffix "${suffix}"\ndirectory ${folder}/db\nsecurity tls=1`,
      `rootdn "${manager.dn}"\nrootpw "${manager.password}"`,
      `${more.settings ?? ''}\naccess to * by * auth\n`,
    ].join('\n'),
  );
  const base64 = (text: string) => Buffer.from(text).toString('base64');
  const entries = people.map(
    ([uid, password], n) =>
      `dn: ${dnOf(n)}\nobjectClass: inetOrgPerson\ncn: person${n}\nsn: x\n`
      + `uid:: ${base64(uid)}\nuserPassword:: ${base64(password)}\n`,
  );
  const root = `dn: ${suffix}\nobjectClass: dcObject\nobjectClass: organization\ndc: example\no: Example\n`;
  const ldif = file('all.ldif', [root, ...entries, ...(more.entries ?? [])].join('\n'));
  execFileSync('/usr/sbin/slapadd', ['-q', '-f', settings, '-l', ldif]);

  const [plain, secure] = [await freePort(), await freePort()];
  let stop = async () => {};
  async function start() {
    const urls = `ldap://127.0.0.1:${plain} ldaps://127.0.0.1:${secure}`;
    const child = spawn('/usr/sbin/slapd', ['-f', settings, '-h', urls, '-d', '0'], { stdio: 'ignore' });
    const ended = once(child, 'exit');
    stop = async () => {
      child.kill();
      await ended;
    };
    while (!(await accepts(secure))) {
      if (child.exitCode !== null) throw new Error(`slapd has ended with ${child.exitCode}`);
      await sleep(20);
    }
  }
  await start();
  return {
    urls: { ldap: `ldap://localhost:${plain}`, ldaps: `ldaps://localhost:${secure}` },
    authority: authority.cert,
    file,
    start,
    stop: () => stop(),
    async remove() {
      await stop();
      rmSync(folder, { recursive: true });
    },
  };
}
