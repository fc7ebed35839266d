/** People whom a directory or an administrator has shut out. @module */
import { expect, test } from 'vitest';
import { removeAccount, type AccountContext } from '../../../../src/cli/commands/account.ts';
import { NS } from '../../../../src/core/xml/namespaces.ts';
import { temporaryFolder } from '../../embedded/embedded.ts';
import { command } from '../../console/changes.ts';
import { withConsole } from '../../console/client.ts';
import { fakeDirectory, type FakeEntry, type Page } from './fake-directory.ts';
import { colleague } from './office.ts';
import { configWith, serve, tryPlain } from './served.ts';

const person = (uid: string, more = {}): FakeEntry => [`uid=${uid},o=people`, { uid: [uid], ...more }];
const disabled = { userAccountControl: ['514'] };
const ended = 'The account has been disabled';

/** A server whose directory accepts every bind, and sends only the attributes of Ann that were asked for.
 *  @param pagesWith the answer to the search for all users */
async function office(pagesWith = (ann: FakeEntry): Page[] => [{ entries: [ann, person('bob')] }], groups: Page = {}) {
  const entry = { status: {} };
  const url = await fakeDirectory({
    search({ base, cookie, attributes }) {
      const asked = Object.entries(entry.status).filter(([name]) => attributes.includes(name.toLowerCase()));
      const ann = person('ann', Object.fromEntries(asked));
      if (base === 'o=groups') return groups;
      return cookie === undefined ? { entries: [ann] } : pagesWith(ann)[Number(cookie)]!;
    },
  });
  const ldap = { url, startTls: false, base: 'o=people', groupBase: 'o=groups', sync: true, timeoutMs: 30_000 };
  const served = await serve(configWith({ ldap }));
  await served.readGroups();
  return { ...served, entry };
}

test.each([
  ['userAccountControl', '514', ['512', '528']],
  ['accountExpires', '132000000000000000', ['0', '9223372036854775807', '190000000000000000']],
  ['nsAccountLock', 'True', ['FALSE']],
  ['krbPrincipalExpiration', '20200101000000Z', ['29990101000000Z', 'soon']],
  ['pwdAccountLockedTime', '000001010000Z', ['20200101000000Z']],
  ['pwdEndTime', '202001011200-0500', ['2999010100Z']],
  ['shadowExpire', '1', ['-1', '0', '99999']],
])('%s: %s ends sessions and refuses logins, and %j do not', async (name, value, harmless) => {
  const { address, entry, readGroups } = await office();
  entry.status = { [name]: harmless };
  const ann = await colleague(address, 'ann');
  await readGroups();
  await ann.send();
  entry.status = { [name]: [value] };
  expect(await tryPlain(address, 'ann', 'secret')).toBe('not-authorized');
  await readGroups();
  await expect(ann.send()).rejects.toThrow(ended);
});

test.each<[string, (ann: FakeEntry) => Page[], Page?]>([
  ['a referral', (ann) => [{ entries: [ann, person('bob')], referrals: ['ldap://child.invalid/o=c'] }]],
  ['a size limit', (ann) => [{ entries: [ann], code: 4 }]],
  ['no other user', (ann) => [{ entries: [ann] }]],
  ['a cut between two pages', (ann) => [{ entries: [ann], cookie: '1' }, { end: 'cut' }]],
  ['a cut before the groups', (ann) => [{ entries: [ann, person('bob')] }], { end: 'cut' }],
])('a disabled entry loses its sessions in an answer with %s', async (_, pagesWith, groups) => {
  const { address, entry, readGroups } = await office(pagesWith, groups);
  const ann = await colleague(address, 'ann');
  entry.status = disabled;
  await readGroups();
  await expect(ann.send()).rejects.toThrow(ended);
});

test('a leaver who was let in between two rounds loses that session too, and is not locked out again', async () => {
  const { address, entry, readGroups, log } = await office();
  entry.status = disabled;
  await readGroups();
  entry.status = {};
  const ann = await colleague(address, 'ann');
  entry.status = disabled;
  await readGroups();
  await expect(ann.send()).rejects.toThrow(ended);
  await readGroups();
  expect(log.lines.filter(({ sentence }) => sentence.includes('sessions have ended'))).toHaveLength(2);
});

test('every way to remove an account warns that the directory still decides its logins', async () => {
  const url = await fakeDirectory({ search: () => ({ entries: [person('juliet')] }) });
  const [ldap, data] = [{ url, startTls: false, base: 'o=people' }, temporaryFolder()];
  const { server, online, log } = await withConsole({ ldap, data }, ['a', 'b', 'c', 'd', 'e']);
  const byCommandLine = async (account: string, settings: object) =>
    (await removeAccount({ config: configWith(settings) } as AccountContext, account, { yes: true })).complaint;
  expect(await server.accounts.remove('a')).toBe(true);
  const warnings = [
    log.lines.findLast(({ level }) => level === 'warn')?.sentence,
    (await server.admin.accounts.remove({ account: 'b' })).warning,
    await command(await online('juliet'), `${NS.admin}#delete-user`, 'accountjids', 'c@localhost'),
    // The command knows only the data directory, so the running server has to tell it.
    await byCommandLine('d@localhost', { data }),
    await server.stop().then(() => byCommandLine('e@localhost', { data, ldap })),
  ];
  expect(warnings).toEqual(warnings.map(() => expect.stringContaining('can log in again')));
});
