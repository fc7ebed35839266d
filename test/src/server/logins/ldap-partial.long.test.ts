/** Synchronization with directories that answer in part, and with the habits of Active Directory. @module */
import { describe, expect, test } from 'vitest';
import { checkLdap } from '../../../../src/server/check/ldap.ts';
import { directoryOf } from '../../../../src/server/logins/start-ldap.ts';
import { fakeDirectory, type Asked, type Behaviour, type FakeEntry, type Page } from './fake-directory.ts';
import { colleague } from './office.ts';
import { configWith, serve, tryPlain } from './served.ts';

const person = (uid: string, more = {}): FakeEntry => [`uid=${uid},o=people`, { uid: [uid], ...more }];
const group = (dn: string, more: FakeEntry[1]): FakeEntry => [dn, { cn: [/=([^,]*)/.exec(dn)![1]!], ...more }];
const dns = (...uids: string[]) => uids.map((uid) => person(uid)[0]);
const [ann, bob] = [person('ann'), person('bob', { displayName: ['Bob B.'] })];
const sales = group('cn=Sales,o=groups', { member: dns('ann', 'bob') });

const settingsOf = async (behaviour: Behaviour, timeoutMs = 30_000) => {
  const url = await fakeDirectory(behaviour);
  return { ldap: { url, startTls: false, base: 'o=people', sync: true, groupBase: 'o=groups', timeoutMs } };
};
/** A search by name finds Ann and Bob, whatever the pages have. */
const answering = (people: () => readonly Page[], groups: () => readonly Page[]): Behaviour => ({
  search: ({ base, cookie, filter }) =>
    cookie === undefined
      ? { entries: [filter.includes('bob') ? bob : ann] }
      : (base === 'o=people' ? people() : groups())[Number(cookie)]!,
});
const listingOf = async (behaviour: Behaviour, timeoutMs = 30_000, hasAccount?: (name: string) => boolean) =>
  (await directoryOf(configWith(await settingsOf(behaviour)).ldap!)).list(timeoutMs, undefined, hasAccount);
const just = (people: readonly FakeEntry[], groups: readonly FakeEntry[] = [sales]) =>
  answering(
    () => [{ entries: people }],
    () => [{ entries: groups }],
  );

const partial = (entries: readonly FakeEntry[]): (readonly [string, readonly Page[], RegExp])[] => [
  ['a size limit', [{ entries, code: 4 }], /SizeLimitExceeded/],
  ['a time limit on the second page', [{ entries, cookie: '1' }, { code: 3 }], /TimeLimitExceeded/],
  ['an administrative limit', [{ entries, code: 11 }], /AdminLimitExceeded/],
  ['a connection cut between pages', [{ entries, cookie: '1' }, { end: 'cut' }], /closed/],
  ['a connection cut within a page', [{ entries, end: 'cut' }], /closed/],
  ['a second page without its control', [{ entries, cookie: '1' }, {}], /breaks off/],
  ['a referral for a subtree', [{ entries, referrals: ['ldap://branch.invalid/o=b'] }], /refers to ldap:..branch/],
  ['a referral for the base', [{ code: 10 }], /0xa/],
  ['an answer without entries', [{}], /no (entry|group)/],
];

describe.each(['users', 'groups'] as const)('when the search for %s is answered in part', (kind) => {
  test('nobody is removed and the log says why, also after a restart; a complete answer removes', async () => {
    const whole = { users: [{ entries: [ann, bob] }], groups: [{ entries: [sales] }] };
    const less = kind === 'users' ? [ann] : [group('cn=Other,o=groups', { member: dns('ann') })];
    let pages: Record<typeof kind, readonly Page[]> = whole;
    const behaviour = answering(
      () => pages.users,
      () => pages.groups,
    );
    const config = configWith({ ...(await settingsOf(behaviour)), groups: { All: ['@all'] } });
    const first = await serve(config);
    await first.readGroups();
    const before = await colleague(first.address, 'ann');
    for (const [name, answer, reason] of partial(less)) {
      pages = { ...whole, [kind]: answer };
      await first.readGroups();
      expect(first.log.lines.findLast(({ level }) => level === 'warn')?.sentence, name).toMatch(reason);
      expect(await before.roster(), name).toEqual(['bob | Bob B. | All | Sales']);
      expect((await checkLdap(config)).at(-1)?.level, name).not.toBe('ok');
    }
    await first.stop();

    pages = { ...whole, [kind]: [{ entries: less, code: 4 }] };
    const second = await serve(config);
    await second.readGroups();
    const after = await colleague(second.address, 'ann');
    expect(await after.roster()).toEqual(['bob | Bob B. | All | Sales']);
    pages = { ...whole, [kind]: [{ entries: less }] };
    await second.readGroups();
    await expect.poll(after.roster).toEqual(kind === 'users' ? [] : ['bob | Bob B. | All']);
  });
});

test('a partial answer adds, and a first one keeps the accounts that there are', async () => {
  const behaviour = answering(
    () => [{ entries: [bob], code: 4 }],
    () => [{ entries: [sales] }],
  );
  const settings = { ...(await settingsOf(behaviour)), groups: { All: ['@all'] } };
  const former = await serve(configWith({ ldap: { ...settings.ldap, sync: false } }));
  expect(await (await colleague(former.address, 'ann')).roster()).toEqual([]);
  await former.stop();
  const { address, readGroups } = await serve(configWith({ ...settings, data: former.config.data }));
  await readGroups();
  await expect.poll((await colleague(address, 'ann')).roster).toEqual(['bob | Bob B. | All']);
});

test('an empty page is not the last one', async () => {
  const pages = [{ entries: [ann], cookie: '1' }, { cookie: '2' }, { entries: [ann, bob], cookie: '' }];
  const { users, usersGap } = await listingOf(
    answering(
      () => pages,
      () => [{}],
    ),
  );
  expect([[...users.keys()], usersGap]).toEqual([['ann', 'bob'], undefined]);
});

test('a directory that falls silent is given up, and does not hold up a stop', async () => {
  const silent = answering(
    () => [{ entries: [ann], cookie: '1' }, { end: 'silence' }],
    () => [],
  );
  await expect(listingOf(silent, 100)).rejects.toThrow('no answer in time');
  const { address, stop, readGroups, log } = await serve(configWith(await settingsOf(silent, 60_000)));
  expect(await tryPlain(address, 'ann', 'secret')).toBe('success');
  await Promise.all([readGroups(), stop()]);
  expect(JSON.stringify(log.lines)).not.toContain('stay as they are');
});

test('a directory that answers only searches for one name is a doubt of the check, and no error', async () => {
  let searches = 0;
  const { ldap } = await settingsOf({ search: () => ((searches += 1) === 1 ? {} : { code: 11 }) });
  const findings = await checkLdap(configWith({ ldap: { ...ldap, sync: false } }));
  expect(findings).toMatchObject([{ level: 'warning', text: expect.stringContaining('AdminLimitExceeded') }]);
});

test('names are made fit for addresses and rosters', async () => {
  const people = [
    person("Mary O'Brien", { DisplayName: [' Mary\n<O\0Brien>\uffff'], cn: ['unused'] }),
    person('long', { cn: ['x'.repeat(255) + '🌹'] }),
    person('first', { uid: ['first', 'alias'] }),
    person('new', { uid: ['new', 'old'] }),
    person('twin'),
    person('other twin', { uid: ['Twin'] }),
    person('\u0007'),
  ];
  const { users } = await listingOf(just(people), 30_000, (name) => name === 'old');
  expect(Object.fromEntries(users)).toEqual({
    'mary\\20o\\27brien': 'Mary <O Brien>',
    long: 'x'.repeat(255),
    first: '',
    old: '',
  });
});

test('members are found under any spelling, through nested groups, and equal names stay apart', async () => {
  const people: FakeEntry[] = [ann, bob, ['cn=Doe\\, Jürgen+sn=x,o=people', { uid: ['doe'] }]];
  const groups = [
    group('cn=Staff,ou=Paris,o=groups', { member: ['SN=X + CN=doe\\2C  j\\C3\\BCrgen , O=People', ...dns('gone')] }),
    group('cn=Staff,ou=Rome,o=groups', { uniqueMember: ["uid=ann,o=people#'01'B"], member: ['cn=Loop,o=groups'] }),
    group('cn=Loop,o=groups', { memberUid: ['Bob'], member: ['cn=staff,ou=rome,o=groups'] }),
    group('cn=Empty,o=groups', { member: [''] }),
  ];
  const listing = await listingOf(just(people, groups));
  expect([...listing.groups].map(([name, members]) => [name, ...members])).toEqual([
    ['Staff (Paris)', 'doe'],
    ['Staff (Rome)', 'ann', 'bob'],
    ['Loop', 'bob', 'ann'],
  ]);
});

describe('as Active Directory', () => {
  const names = ['a', 'b', 'c', 'd', 'e'];
  const ranged = (start: number, end: string, ...uids: string[]): Page => ({
    entries: [group('cn=Big,o=groups', { member: [], [`member;range=${start}-${end}`]: dns(...uids) })],
  });
  const withRanges = (last: Page) =>
    listingOf({
      search({ base, attributes }: Asked) {
        if (base === 'o=people') return { entries: names.map((name) => person(name)) };
        if (base === 'o=groups') return ranged(0, '1', 'a', 'b');
        return { 'member;range=2-*': ranged(2, '3', 'c', 'd'), 'member;range=4-*': last }[attributes.join()]!;
      },
    });

  test('a large group is read range by range', async () => {
    const { groups, groupsGap } = await withRanges(ranged(4, '*', 'e'));
    expect([[...groups.get('Big')!], groupsGap]).toEqual([names, undefined]);
  });

  test.each([
    ['is refused', { code: 1 }],
    ['is missing', { entries: [group('cn=Big,o=groups', {})] }],
    ['starts elsewhere', ranged(0, '1', 'a', 'b')],
    ['is empty, and not the last', ranged(4, '4')],
  ])('a range that %s makes the answer partial', async (_, last) => {
    expect((await withRanges(last)).groupsGap).toContain('lacks values of member');
  });

  test('computers, groups, disabled users and the referrals of a domain root are passed over', async () => {
    const entries = [
      person('ann', { objectClass: ['user'], userAccountControl: ['512'] }),
      person('bob', { objectClass: ['user'], userAccountControl: ['514'] }),
      person('pc$', { objectClass: ['user', 'computer'] }),
      person('admins', { objectClass: ['group'] }),
    ];
    const referrals = ['DC=DomainDnsZones', 'DC=ForestDnsZones', 'CN=Configuration'].map(
      (name) => `ldaps://corp.invalid/${name},DC=corp,DC=invalid`,
    );
    const { users, usersGap } = await listingOf({ search: () => ({ entries, referrals }) });
    expect([[...users.keys()], usersGap]).toEqual([['ann'], undefined]);
  });

  test.each([
    ['773', 'credentials-expired'],
    ['532', 'credentials-expired'],
    ['52e', 'not-authorized'],
  ])('a bind refused with data %s is %s', async (code, condition) => {
    const bind = () => `80090308: LdapErr: DSID-0C09044E, comment: AcceptSecurityContext error, data ${code}, v4563`;
    const { address } = await serve(configWith(await settingsOf({ ...just([ann]), bind })));
    expect(await tryPlain(address, 'ann', 'secret')).toBe(condition);
  });
});
