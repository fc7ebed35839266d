/** The operations on rooms, announcements and reports, judged by what users read. @module */
import { expect, test } from 'vitest';
import { NS } from '../../../../src/core/xml/namespaces.ts';
import { mostReports, readReports, reportKeeper } from '../../../../src/server/monitoring/reports.ts';
import { memoryStore } from '../../../../src/stores/memory/memory.ts';
import { joining, temporaryFolder, until } from '../../embedded/embedded.ts';
import { KeptLog } from '../../runtime/running.ts';
import { administered, refusalOf } from './administered.ts';

test('a room is created, given members, configured and destroyed', async () => {
  const { admin, online, audited } = await administered();
  const { rooms } = admin;
  const juliet = await online('juliet');
  const room = 'garden';
  await rooms.create({ room, name: 'Orchard', membersOnly: true, password: 'pomegranate' });
  await rooms.create({ room: 'hall' });
  const described = await rooms.describe({ room });
  expect([described.hasPassword, JSON.stringify(described).includes('pomegranate')]).toEqual([true, false]);
  await rooms.configure({ room, password: '' });
  juliet.send(joining(room, 'j'));
  await until(juliet, 'registration-required');
  await rooms.setMember({ room, account: 'juliet', affiliation: 'member' });
  await rooms.setMember({ room, account: 'paris@verona.test', affiliation: 'outcast' });
  juliet.send(joining(room, 'j'));
  await until(juliet, 'code="110"');
  expect(await rooms.members({ room, after: 'juliet@localhost' })).toEqual({
    items: [{ account: 'paris@verona.test', affiliation: 'outcast' }],
    total: 2,
  });
  const found = async (search: string) => (await rooms.list({ search })).total;
  expect(await Promise.all(['', 'orch', 'hall@rooms', 'rooms'].map(found))).toEqual([2, 1, 1, 0]);
  juliet.send(joining('gate', 'j'));
  await until(juliet, 'code="201"');
  const first = await rooms.list({ limit: 2 });
  const pages = [first, await rooms.list({ limit: 1, after: first.next ?? '' })];
  expect(pages.map(({ items, ...rest }) => ({ rooms: items.map((item) => item.room), ...rest }))).toEqual([
    { rooms: ['garden@rooms.localhost', 'gate@rooms.localhost'], total: 3, next: 'gate@rooms.localhost' },
    { rooms: ['hall@rooms.localhost'], total: 3 },
  ]);
  await rooms.destroy({ room, reason: 'Winter' });
  await until(juliet, 'Winter');
  const refused = [
    rooms.create({ room: 'hall' }),
    rooms.create({ room: 'hall@verona.test' }),
    rooms.setMember({ room: 'hall', account: 'a b', affiliation: 'member' }),
    rooms.members({ room }),
    rooms.destroy({ room }),
  ];
  expect((await Promise.all(refused.map(refusalOf))).map((text) => text.split(':')[0])).toEqual([
    'conflict',
    'bad-request',
    'bad-request',
    'item-not-found',
    'item-not-found',
  ]);
  expect(
    audited()
      .map(({ action }) => action)
      .join(' '),
  ).toBe('add-user create-room create-room configure-room set-room-member set-room-member destroy-room');
});

test('a name that may mean somebody else gets a warning', async () => {
  const { admin } = await administered();
  await admin.accounts.add({ account: 'j.doe' });
  await admin.rooms.create({ room: 'hall' });
  const steps = [
    [{ account: 'ana', affiliation: 'admin' }, /^ana@localhost: There is no account/],
    [{ account: 'ana', affiliation: 'member', confirm: true }, /^ana@localhost: There is no account/],
    [{ account: 'ana', affiliation: 'owner' }, /^ana@localhost: There is no account/],
    [{ account: 'anna', affiliation: 'none' }, /^anna@localhost: .* none of the room's lists/],
    [{ account: 'spam.test', affiliation: 'outcast' }, /^spam.test@localhost: .* write @spam.test.$/],
    [{ account: 'j.doe', affiliation: 'member' }, /^j.doe@localhost: $/],
    [{ account: '@j.doe', affiliation: 'outcast' }, /^j.doe: $/],
    [{ account: 'j.doe', affiliation: 'admin' }, /^j.doe@localhost: If you meant the domain, write @j.doe.$/],
  ] as const;
  for (const [input, expected] of steps) {
    const { account, warning = '' } = await admin.rooms.setMember({ room: 'hall', ...input });
    expect(`${account}: ${warning}`).toMatch(expected);
  }
  expect((await admin.rooms.members({ room: 'hall' })).items).toEqual([
    { account: 'ana@localhost', affiliation: 'owner', isMissing: true },
    { account: 'j.doe', affiliation: 'outcast' },
    { account: 'j.doe@localhost', affiliation: 'admin' },
    { account: 'spam.test@localhost', affiliation: 'outcast', isMissing: true },
  ]);
});

test('a room for members shows their addresses only if its creator says so', async () => {
  const { admin } = await administered();
  await admin.rooms.create({ room: 'patients', membersOnly: true, public: false });
  await admin.rooms.create({ room: 'family', membersOnly: true, whois: 'anyone' });
  expect(await admin.rooms.describe({ room: 'patients' })).toMatchObject({ whois: 'moderators' });
  expect(await admin.rooms.describe({ room: 'family' })).toMatchObject({ whois: 'anyone' });
});

test('an announcement reaches every session as text', async () => {
  const { admin, prince, online } = await administered();
  const juliet = await online('juliet');
  const text = '<b>Peace</b> &\nquiet';
  await admin.server.announce({ text });
  for (const client of [prince, juliet]) expect((await until(client, 'headline')).getChildText('body')).toBe(text);
  expect(await refusalOf(admin.server.announce({ text: '\u001b' }))).toMatch(/^bad-request/);
});

test('reports survive a restart, newest first and without text', async () => {
  const data = temporaryFolder();
  const before = await administered({ data });
  const juliet = await before.online('juliet');
  for (const [reported, reason] of [
    ['tybalt@verona.test', 'abuse'],
    ['paris@verona.test', 'spam'],
  ]) {
    const report = `<report xmlns="${NS.reporting}" reason="urn:xmpp:reporting:${reason}"><text>Fie</text></report>`;
    const block = `<block xmlns="urn:xmpp:blocking"><item jid="${reported}">${report}</item></block>`;
    await juliet.ask(`<iq id="block" type="set">${block}</iq>`);
    await until(before.prince, `has reported ${reported}`);
  }
  await before.server.stop();
  const { reports } = (await administered({ data })).admin.server;
  const first = await reports({ limit: 1 });
  const second = await reports({ after: first.next });
  const common = { at: expect.stringMatching(/Z$/), reporter: 'juliet@localhost' };
  expect([...first.items, ...second.items]).toEqual([
    { ...common, reported: 'paris@verona.test', reason: 'spam' },
    { ...common, reported: 'tybalt@verona.test', reason: 'abuse' },
  ]);
});

test('only the latest reports are kept', async () => {
  const store = memoryStore();
  const keeper = reportKeeper(store, 'localhost', new KeptLog());
  for (let number = 0; number <= mostReports; number += 1)
    keeper.onAudit?.({ by: 'juliet@localhost/a', origin: '', action: 'report-spam', targets: [`${number}@a.test`] });
  const kept = await readReports(store, 'localhost');
  expect([kept?.length, kept?.[0]?.reported]).toEqual([mostReports, '1@a.test']);
});

test.each([{}, { memory: false }])('a search finds stored and temporary rooms across its chunks: %o', async (keys) => {
  const { admin, online } = await administered('memory' in keys ? { ...keys, data: temporaryFolder() } : {});
  const names = Array.from({ length: 2_005 }, (_, n) => `r${1_000 + n}`);
  const nameOf = (n: number): string => (n % 1_000 === 0 || n === 1_999 ? 'Über' : 'Hall');
  const created = names.map((room, n) => ({ room, name: nameOf(n) }));
  while (created.length > 0) await Promise.all(created.splice(0, 250).map((room) => admin.rooms.create(room)));
  const juliet = await online('juliet');
  for (const room of ['a-über', 'r3000-über', 'z-über']) {
    juliet.send(joining(room, 'j'));
    await until(juliet, 'code="201"');
  }
  const { items } = await admin.rooms.list({ search: 'üBER' });
  const found = items.map(({ room }) => room.replace('@rooms.localhost', ''));
  expect(found).toEqual(['a-über', 'r1000', 'r2000', 'r2999', 'r3000-über', 'r3000', 'z-über']);
  const totals = ['r', 'hall', 'none'].map(async (search) => (await admin.rooms.list({ search })).total);
  expect(await Promise.all(totals)).toEqual([2_008, 2_001, 0]);
});
