/** An account lasts no longer than its entry, and passes to no other. @module */
import { Client } from 'ldapts';
import { describe, expect, onTestFinished, test } from 'vitest';
import { rebindAccount, removeAccount, type AccountContext } from '../../../../src/cli/commands/account.ts';
import { nameAt } from '../../cluster/workers/serving.ts';
import { serve as serveProcess, site } from '../../cli/site.ts';
import { until } from '../../embedded/embedded.ts';
import { fakeDirectory, type FakeEntry, type Page } from './fake-directory.ts';
import { bind, logIn, resumeOf } from './jwt/application.ts';
import { colleague } from './office.ts';
import { closed, configWith, serve, tryPlain } from './served.ts';
import { dnOf, hasSlapd, manager, startSlapd, suffix } from './slapd.ts';

const ended = 'The account has been disabled';
const chat = (to: string, body: string) => `<message to="${to}@localhost" type="chat"><body>${body}</body></message>`;

async function office(names: readonly string[] = ['ann', 'bob']) {
  const slapd = await startSlapd(names.map((name) => [name, 'secret']));
  onTestFinished(() => slapd.remove());
  const ldap = {
    url: slapd.urls.ldap,
    base: suffix,
    bindDn: manager.dn,
    bindPasswordFile: slapd.file('password', manager.password),
    caFile: slapd.file('ca.pem', slapd.authority),
    timeoutMs: 30_000,
  };
  async function change(work: (client: Client) => Promise<void>): Promise<void> {
    const client = new Client({ url: slapd.urls.ldaps, tlsOptions: { ca: slapd.authority } });
    await client.bind(manager.dn, manager.password);
    await work(client);
    await client.unbind();
  }
  const replaceAnn = () =>
    change(async (client) => {
      await client.del(dnOf(0));
      const attributes = { objectClass: 'inetOrgPerson', cn: 'person0', sn: 'x', uid: 'ann', userPassword: 'secret' };
      await client.add(dnOf(0), attributes);
    });
  return { slapd, ldap, change, replaceAnn };
}

describe.skipIf(!hasSlapd)("with Debian's slapd (skipped where it is not installed)", { timeout: 120_000 }, () => {
  test('without sync, an outage ends no session, and a deletion ends the open and the detached ones', async () => {
    const { slapd, ldap, change } = await office();
    const { address, readGroups, config } = await serve(configWith({ ldap }));
    const [ann, bob] = [await colleague(address, 'ann'), await colleague(address, 'bob')];
    const detached = await logIn(address, 'secret', { name: 'ann', inline: bind });
    expect(detached.fast.token).toBe('');
    detached.client.send('<presence/>');
    await expect.poll(ann.received).toContain(detached.answer.getChildText('authorization-identifier'));
    detached.client.drop();
    await slapd.stop();
    await readGroups();
    await Promise.all([ann.send(), bob.send()]);
    await slapd.start();
    await change((client) => client.del(dnOf(0)));
    await readGroups();
    await expect(ann.send()).rejects.toThrow(ended);
    await bob.send();
    await change((client) =>
      client.add(dnOf(0), { objectClass: 'inetOrgPerson', cn: 'person0', sn: 'x', uid: 'ann', userPassword: 'secret' }),
    );
    await rebindAccount({ config } as AccountContext, 'ann@localhost');
    const { outcome, answer } = await logIn(address, 'secret', { name: 'ann', inline: resumeOf(detached) });
    expect([outcome, answer.getChild('resumed')]).toEqual(['success', undefined]);
  });

  test('with workers, the sessions of leavers end without a signal', async () => {
    const names = [nameAt(0, 'ann'), nameAt(1, 'bob')];
    const { ldap, change } = await office([...names, 'boss']);
    const { config } = site({ ...closed, workers: 2, ldap: { ...ldap, syncSeconds: 1 } });
    const { c2sTls } = await serveProcess(config).addresses;
    const logins = await Promise.all(names.map((name) => logIn(c2sTls, 'secret', { name, inline: bind })));
    for (const index of names.keys()) await change((client) => client.del(dnOf(index)));
    for (const { client } of logins) await until(client, ended);
    expect(await tryPlain(c2sTls!, 'boss', 'secret')).toBe('success');
  });

  test.each([false, true])(
    'with sync %s, a new entry gets no old account unless the operator says so',
    async (sync) => {
      const { ldap, change, replaceAnn } = await office();
      const config = configWith({ ldap: { ...ldap, sync }, groups: { All: ['@all'] } });
      const context = { config } as AccountContext;
      const first = await serve(config);
      const [ann, bob] = [await colleague(first.address, 'ann'), await colleague(first.address, 'bob')];
      await change((client) => client.modifyDN(dnOf(0), `cn=moved,${suffix}`));
      await first.readGroups();
      await ann.send();
      await change((client) => client.modifyDN(`cn=moved,${suffix}`, dnOf(0)));
      await replaceAnn();
      expect(await tryPlain(first.address, 'ann', 'secret')).toBe('not-authorized');
      await first.readGroups();
      await expect(ann.send()).rejects.toThrow(ended);
      expect(first.log.lines.findLast(({ level }) => level === 'warn')?.facts).toMatchObject({ accounts: ['ann'] });
      await bob.send(chat('ann', 'for the first Ann'));
      await first.stop();

      const { address, readGroups } = await serve(config);
      expect(await tryPlain(address, 'ann', 'secret')).toBe('not-authorized');
      expect(await rebindAccount(context, 'ann@localhost')).toMatchObject({ exitCode: 0 });
      const same = await colleague(address, 'ann');
      await expect.poll(same.received).toContain('for the first Ann');
      await readGroups();
      await same.send();

      await replaceAnn();
      expect(await tryPlain(address, 'ann', 'secret')).toBe('not-authorized');
      await removeAccount(context, 'ann@localhost', { yes: true });
      expect(await tryPlain(address, 'ann', 'secret')).toBe('success');
    },
  );
});

/** A directory whose entries a test changes.
 *  @param pageOf the answer to the search for all users */
async function imitation(sync: boolean, pageOf = (entries: readonly FakeEntry[]): Page => ({ entries })) {
  const people = new Map<string, FakeEntry[1]>([
    ['ann', {}],
    ['bob', {}],
  ]);
  const url = await fakeDirectory({
    search({ filter, cookie }) {
      const name = /uid=(\w+)/.exec(filter)?.[1];
      const all = [...people].map(([uid, more]): FakeEntry => [`uid=${uid},o=people`, { uid: [uid], ...more }]);
      return cookie === undefined ? { entries: all.filter(([dn]) => dn.includes(name ?? '')) } : pageOf(all);
    },
  });
  const ldap = { url, startTls: false, base: 'o=people', sync, timeoutMs: 30_000 };
  return { ...(await serve(configWith({ ldap }))), people };
}

test('a directory that shows nobody ends no session', async () => {
  const { address, people, readGroups } = await imitation(false);
  const ann = await colleague(address, 'ann');
  people.clear();
  await readGroups();
  await ann.send();
  people.set('bob', {});
  await readGroups();
  await expect(ann.send()).rejects.toThrow(ended);
});

test('a leaver whom a partial listing lacks loses her session, each time that she leaves', async () => {
  const { address, people, readGroups } = await imitation(true, (all) => ({ entries: all.slice(0, 1), code: 4 }));
  for (let round = 0; round < 2; round += 1) {
    people.set('bob', {});
    const bob = await colleague(address, 'bob');
    await readGroups();
    await bob.send();
    people.delete('bob');
    await readGroups();
    await expect(bob.send()).rejects.toThrow(ended);
  }
});

test.each([false, true])('with sync %s, an older account is bound to a binary objectGUID', async (sync) => {
  const { address, people, readGroups } = await imitation(sync);
  const ann = await colleague(address, 'ann');
  // As texts, the two would be the same.
  const [own, other] = [0xfe, 0xff].map((byte) => ({ objectGUID: [Buffer.alloc(16, byte)] }));
  people.set('ann', own!);
  await readGroups();
  people.set('ann', {});
  await readGroups();
  await ann.send();
  expect(await tryPlain(address, 'ann', 'secret')).toBe('temporary-auth-failure');
  people.set('ann', other!);
  expect(await tryPlain(address, 'ann', 'secret')).toBe('not-authorized');
  people.set('ann', { ...own, entryUUID: ['a further id'] });
  expect(await tryPlain(address, 'ann', 'secret')).toBe('success');
});

test.each([false, true])('with sync %s, a new password in the directory ends the sessions, once', async (sync) => {
  const { address, people, readGroups } = await imitation(sync);
  const bob = await colleague(address, 'bob');
  for (const time of ['133000000000000000', '134000000000000000']) {
    const ann = await colleague(address, 'ann');
    await readGroups();
    await ann.send();
    people.set('ann', { pwdLastSet: [time] });
    await readGroups();
    await expect(ann.send()).rejects.toThrow('The password has been changed');
  }
  await bob.send();
});
