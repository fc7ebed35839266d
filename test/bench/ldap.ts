/** What a synchronization with a large directory costs: `node test/bench/ldap.ts`. It needs Debian's slapd, and prints
 *  the time of each kind of round, and the longest pause of the event loop in it. @module */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { Attribute, Change, Client } from 'ldapts';
import { parseConfig } from '../../src/config/config.ts';
import { startServer } from '../../src/server/start.ts';
import { dnOf, manager, startSlapd, suffix } from '../src/server/logins/slapd.ts';
import { Connection } from '../support/world/connection.ts';

const { values } = parseArgs({
  options: { users: { type: 'string', default: '20000' }, all: { type: 'boolean', default: false } },
});
const users = Number(values.users);

/** Each user is in a team of 20 and in a department of 500. */
const entries = [20, 500].flatMap((size) =>
  Array.from({ length: Math.floor(users / size) }, (_, n) => {
    const members = Array.from({ length: size }, (_, index) => `member: ${dnOf(n * size + index)}\n`);
    return `dn: cn=g${size}-${n},${suffix}\nobjectClass: groupOfNames\ncn: g${size}-${n}\n${members.join('')}`;
  }),
);
const people = Array.from({ length: users }, (_, n) => [`user${n}`, 'secret'] as const);
const slapd = await startSlapd(people, { entries, settings: 'maxsize 1073741824' });
const data = mkdtempSync(join(tmpdir(), 'waystate-bench-'));
const settings = {
  data,
  host: '127.0.0.1',
  ports: { c2s: false, c2sTls: 0, http: false, https: false },
  inspector: { enabled: false },
  ...(values.all && { groups: { All: ['@all'] } }),
  ldap: {
    url: slapd.urls.ldaps,
    base: suffix,
    bindDn: manager.dn,
    bindPasswordFile: slapd.file('password', manager.password),
    caFile: slapd.file('ca.pem', slapd.authority),
    sync: true,
    groupBase: suffix,
  },
};

async function measure<T>(what: string, work: () => Promise<T>): Promise<T> {
  const [pauses, start, cpu] = [monitorEventLoopDelay(), performance.now(), process.cpuUsage()];
  pauses.enable();
  const result = await work();
  const ms = performance.now() - start;
  // The core fills its groups after the round.
  await sleep(1_000);
  const { user, system } = process.cpuUsage(cpu);
  const figures = [ms, (user + system) / 1e3, pauses.max / 1e6].map(Math.round);
  console.log(`${what}: ${figures[0]} ms, ${figures[1]} ms of processor time, longest pause ${figures[2]} ms`);
  pauses.disable();
  return result;
}

try {
  const read = Promise.withResolvers<void>();
  const complain = (_: object, sentence: string): void => console.log(sentence);
  const info = (_: object, sentence: string): void => void (sentence === 'directory read' && read.resolve());
  const log = { debug: () => {}, info, warn: complain, error: complain };
  const server = await startServer(parseConfig(JSON.stringify(settings), 'bench.json'), { log });
  await measure(`${users} users and ${entries.length} groups, first round`, () => read.promise);
  const client = await Connection.open(server.addresses.c2sTls, 'tls');
  await measure('login and roster', async () => {
    await client.logIn('user0', 'secret');
    const roster = await client.ask('<iq type="get" id="r"><query xmlns="jabber:iq:roster"/></iq>');
    console.log(`${roster.getChild('query')?.children.length} contacts`);
  });
  await measure('round without a change', async () => server.readGroups?.());
  const admin = new Client({ url: slapd.urls.ldaps, tlsOptions: { ca: slapd.authority } });
  await admin.bind(manager.dn, manager.password);
  const modification = new Attribute({ type: 'displayName', values: ['Renamed'] });
  await admin.modify(dnOf(1), new Change({ operation: 'replace', modification }));
  await admin.unbind();
  await measure('round with a new name, up to its push', () => Promise.all([server.readGroups?.(), client.element()]));
  client.drop();
  await server.stop();
} finally {
  await slapd.remove();
  rmSync(data, { recursive: true });
}
