/** Accounts, display names and groups from Debian's slapd. @module */
import { Attribute, Change, Client } from 'ldapts';
import { describe, expect, onTestFinished, test } from 'vitest';
import { checkLdap } from '../../../../src/server/check/ldap.ts';
import { secret, withNodes } from '../../cluster/network/suite.ts';
import { patience, Served } from '../../cluster/workers/serving.ts';
import { nameAt, pair } from '../../../system/operators/pair.ts';
import { colleague } from './office.ts';
import { closed, configWith, serve, tryPlain } from './served.ts';
import { hasSlapd, manager, startSlapd, suffix } from './slapd.ts';

/** Ann and Bob have different homes where there are two. */
const [ann, bob] = [nameAt(0, 'ann'), nameAt(1, 'bob')];
const dn = (uid: string) => `uid=${uid},${suffix}`;
const person = (uid: string, more = '') =>
  `dn: ${dn(uid)}\nobjectClass: inetOrgPerson\nuid: ${uid}\ncn: ${uid.toUpperCase()}\nsn: x\n`
  + `userPassword: secret\n${more}`;
const group = (name: string, kind: string, ...lines: string[]) =>
  [`dn: cn=${name},${suffix}`, `objectClass: ${kind}`, `cn: ${name}`, ...lines, ''].join('\n');

async function office(more: readonly string[] = [], settings = '') {
  const entries = [
    person(ann),
    person(bob, 'displayName: Bob Builder\n'),
    person('j.doe', 'displayName: Jane Doe\n'),
    group('Sales', 'groupOfNames', `member: ${dn(ann)}`, `member: ${dn(bob).toUpperCase()}`),
    group('Board', 'groupOfUniqueNames', `uniqueMember: ${dn(ann)}`, `uniqueMember: ${dn('j.doe')}`),
    group('wheel', 'posixGroup', 'gidNumber: 10', `memberUid: ${ann}`, 'memberUid: j.doe'),
    ...more,
  ];
  const slapd = await startSlapd([], { entries, settings });
  onTestFinished(() => slapd.remove());
  const ldap = {
    url: slapd.urls.ldap,
    base: suffix,
    bindDn: manager.dn,
    bindPasswordFile: slapd.file('password', manager.password),
    caFile: slapd.file('ca.pem', slapd.authority),
    filter: '(!(employeeType=gone))',
    timeoutMs: 30_000,
    sync: true,
    groupBase: suffix,
  };
  async function set(entry: string, type: string, ...values: string[]) {
    const client = new Client({ url: slapd.urls.ldaps, tlsOptions: { ca: slapd.authority } });
    await client.bind(manager.dn, manager.password);
    await client.modify(entry, new Change({ operation: 'replace', modification: new Attribute({ type, values }) }));
    await client.unbind();
  }
  return { slapd, ldap, set };
}

const jane = 'j.doe | Jane Doe | Board | wheel';
const everybody = [`${bob} | Bob Builder | Sales`, jane];
const chat = (to: string, body: string) => `<message to="${to}@localhost" type="chat"><body>${body}</body></message>`;

describe.skipIf(!hasSlapd)("with Debian's slapd (skipped where it is not installed)", { timeout: 120_000 }, () => {
  test('colleagues have their names and groups, and a message waits for one who has never logged in', async () => {
    const { ldap, set } = await office();
    const { address, readGroups, config } = await serve(configWith({ ldap }));
    await readGroups();
    const client = await colleague(address, ann);
    await expect.poll(client.roster).toEqual(everybody);
    await client.send(chat('j.doe', 'Welcome') + chat('nobody', 'Hello?'));
    await expect.poll(client.received).toMatch(/from="nobody@localhost".*service-unavailable/);
    const newcomer = await colleague(address, 'j.doe');
    await expect.poll(newcomer.received).toContain('Welcome');
    expect(await newcomer.roster()).toEqual([`${ann} | ${ann.toUpperCase()} | Board | wheel`]);
    expect(await checkLdap(config)).toMatchObject([
      { level: 'ok' },
      { text: expect.stringMatching(/3 users and 3 gr/) },
    ]);

    await set(dn('j.doe'), 'displayName', 'Jane Müller');
    await set(`cn=Sales,${suffix}`, 'member', dn(ann), dn('j.doe'));
    await readGroups();
    await expect.poll(client.roster).toEqual(['j.doe | Jane Müller | Board | Sales | wheel']);
  });

  test('somebody who leaves is out of sessions and groups, and finds everything again on return', async () => {
    const { ldap, set } = await office();
    const { address, readGroups } = await serve(configWith({ ldap, groups: { All: ['@all'] } }));
    await readGroups();
    const [stayer, leaver] = [await colleague(address, ann), await colleague(address, bob)];
    const item = '<item jid="friend@localhost" name="Friend"/>';
    await leaver.send(`<iq type="set" id="s"><query xmlns="jabber:iq:roster">${item}</query></iq>`);
    const contacts = [`${ann} | ${ann.toUpperCase()} | All | Sales`, 'friend | Friend', 'j.doe | Jane Doe | All'];
    await expect.poll(leaver.roster).toEqual(contacts);

    await set(dn(bob), 'employeeType', 'gone');
    await readGroups();
    await expect(leaver.send()).rejects.toThrow('the stream has ended');
    await expect.poll(stayer.roster).toEqual(['j.doe | Jane Doe | All | Board | wheel']);
    expect(await stayer.received()).toMatch(new RegExp(`<presence(?=[^>]*from="${bob}@)[^>]*unavailable`));
    expect(await tryPlain(address, bob, 'secret')).toBe('not-authorized');
    await stayer.send(chat(bob, 'Come back'));

    await set(dn(bob), 'employeeType');
    await readGroups();
    const back = await colleague(address, bob);
    await expect.poll(back.roster).toEqual(contacts);
    await expect.poll(back.received).toContain('Come back');
  });

  test('a server that starts while the directory is down has the groups', async () => {
    const { ldap, slapd } = await office();
    const first = await serve(configWith({ ldap }));
    await first.readGroups();
    await first.stop();
    await slapd.stop();
    const { address, readGroups, log } = await serve(first.config);
    await readGroups();
    await slapd.start();
    expect(await (await colleague(address, ann)).roster()).toEqual(everybody);
    expect(log.lines.map(({ sentence }) => sentence)).not.toContain('directory read');
  });

  test("1,200 users come in pages, or in part under slapd's default size limit", async () => {
    const many = Array.from({ length: 1_200 }, (_, n) => person(`user${n}`));
    const access = `limits dn.exact="${dn(ann)}" size.prtotal=unlimited\naccess to * by users read by * auth`;
    const { ldap, slapd } = await office(many, access);
    const bindPasswordFile = slapd.file('secret', 'secret');
    const findingAs = async (uid: string) =>
      (await checkLdap(configWith({ ldap: { ...ldap, bindDn: dn(uid), bindPasswordFile } }))).at(-1);
    expect(await findingAs(ann)).toMatchObject({ level: 'ok', text: expect.stringContaining('1203 users') });
    expect(await findingAs(bob)).toMatchObject({ level: 'warning', text: expect.stringContaining('SizeLimit') });
  });

  test('the node with the first shard reads the directory, and the other follows', async () => {
    const { ldap, set } = await office();
    const { east, west } = await pair({ ...closed, ldap });
    await east.server.readGroups!();
    const client = await colleague(west.server.addresses.c2sTls!, bob);
    await set(dn(ann), 'displayName', 'Ann Other');
    await west.server.readGroups!();
    expect(await client.roster()).toEqual([`${ann} | ${ann.toUpperCase()} | Sales`]);
    await east.server.readGroups!();
    await expect.poll(client.roster).toEqual([`${ann} | Ann Other | Sales`]);
  });

  test('two workers follow the directory at its interval', async () => {
    const { ldap, set } = await office();
    const server = new Served({ drainTimeoutMs: 50, openRegistration: false, ldap: { ...ldap, syncSeconds: 1 } });
    onTestFinished(() => server.remove());
    const address = (await server.addresses)['c2sTls']!;
    const [stayer, leaver] = [await colleague(address, ann), await colleague(address, bob)];
    await expect.poll(stayer.roster, patience).toEqual(everybody);
    await set(dn(ann), 'displayName', 'Ann Other');
    await expect.poll(leaver.roster, patience).toEqual([`${ann} | Ann Other | Sales`]);
    await set(dn(bob), 'employeeType', 'gone');
    await expect.poll(stayer.roster, patience).toEqual([jane]);
    await expect.poll(() => leaver.send().catch(String), patience).toMatch(/ended|closed/);
    expect(server.complaints).toEqual([]);
  });

  withNodes('nodes', ({ database, nats }) => {
    test('when the node that reads the directory stops during an outage, another takes over', async () => {
      const { ldap, set, slapd } = await office();
      const node = (name: string) => {
        const nodes = { nats: nats.url, name, secret, shards: 2, leaseMs: 120_000 };
        return serve(configWith({ store: database.url(), nodes, ldap: { ...ldap, syncSeconds: 1 } }));
      };
      const first = await node('a');
      await expect.poll(() => JSON.stringify(first.log.lines), patience).toContain('directory read');
      await slapd.stop();
      const second = await node('b');
      await first.stop();
      await expect.poll(() => JSON.stringify(second.log.lines), patience).toContain('stay as they are');
      await slapd.start();
      const client = await colleague(second.address, ann);
      await expect.poll(client.roster, patience).toEqual(everybody);
      await set(dn(bob), 'employeeType', 'gone');
      await expect.poll(client.roster, patience).toEqual([jane]);
    });
  });
});
