/** The operations on invitations, and their landing page over real HTTP. @module */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { wrapStore } from '../../../../src/core/store/wrap.ts';
import { invite as inviteCommand } from '../../../../src/cli/commands/invite.ts';
import { replay } from '../../../../src/cli/commands/replay.ts';
import { memoryStore } from '../../../../src/stores/memory/memory.ts';
import { configWith, stranger } from '../logins/served.ts';
import { juliet as eastern, pair, romeo as western } from '../../../system/operators/pair.ts';
import { Visitor } from '../../../stored/visitor.ts';
import { fieldIn, gistOf, gists, rosterOf, serve, settings, submit, temporaryFolder, visit } from './visiting.ts';

const commandOptions = { qr: false, colours: false, hasDomain: true };
/** The whole output is the `xmpp:` link, as scripts expect it. */
const linksIn = ({ output = '', complaint = '' }) => ({ uri: output, url: /http\S+/.exec(complaint)?.[0] ?? '' });

test('a relative creates an account over HTTPS, logs in, and has the inviter and her group as contacts', async () => {
  const { server, admin, log, logIn } = await serve({
    ports: { ...settings.ports, http: false, https: 0 },
    groups: { Family: ['@all'] },
  });
  await server.accounts.create('nurse', 'secret');
  const nurse = await logIn('nurse');
  await rosterOf(nurse);
  const { id, uri, url = '' } = await admin.invitations.create({ contact: 'juliet' });
  const token = /preauth=(\w+)/.exec(uri)![1]!;
  expect(url).toBe(`https://localhost:${server.addresses.https!.split(':')[1]}/invite/${token}`);

  // Link previews come first.
  expect([await gistOf(url), (await visit(url, { method: 'HEAD' })).status]).toEqual([gists.invited, 200]);
  const { source } = await visit(url);
  for (const part of ['juliet@localhost</bdi> invites you', `href="${uri}"`, '<svg', 'Conversations', 'Monal'])
    expect(source).toContain(part);
  expect((await admin.invitations.list()).items).toMatchObject([{ id, contact: 'juliet@localhost' }]);

  expect(await submit(url, ' Romeo ', 'päss & wörd+1')).toBe(gists.created);
  const romeo = await logIn('romeo', 'päss & wörd+1');
  expect(await rosterOf(romeo)).toEqual(['juliet@localhost both', 'nurse@localhost both']);
  expect(await rosterOf(nurse)).toEqual(['juliet@localhost both', 'romeo@localhost both']);
  expect([await gistOf(url), await submit(url, 'tybalt')]).toEqual([gists.noInvitation, gists.noInvitation]);
  expect(await (await stranger(server.addresses.c2sTls!)).preauth(uri)).toBe('item-not-found');
  expect((await admin.invitations.list()).total).toBe(0);
  expect(JSON.stringify(log.lines)).toContain('account created by an invitation');
  expect(JSON.stringify(log.lines)).not.toMatch(new RegExp(`${token}|wörd`));
});

test('a refused form says why beside the field, and uses nothing up', async () => {
  const { invite, logIn } = await serve({ admins: ['boss@localhost'], nodeprep: true });
  const [url, named] = [await invite(), await invite({ name: 'paris' })];
  const rows: [Parameters<typeof submit>, string][] = [
    [[url, 'Juliet'], gists.taken],
    [[url, 'boss'], gists.taken],
    [[url, 'paris'], gists.taken],
    [[url, ''], '422 username: Please choose a user name.'],
    [[url, 'Romeo Montague'], "422 username: A user name can't have spaces."],
    [[url, 'romeo@mail.example'], '422 username: Type only a name, without @.'],
    [[url, 'r'.repeat(1024)], "422 username: This name can't be used."],
    [[url, 'romeo', ''], '422 password: Please choose a password.'],
    ...['1', 'seven 7', ' '.repeat(8), '🌹'.repeat(4)].map((short): (typeof rows)[number] => [
      [url, 'romeo', short],
      '422 password: This password is too short.',
    ]),
    [[url, 'romeo', 'secret', 'secert'], '422 password: The two passwords differ.'],
    [[url, 'romeo', 'a\u0007'], '422 password: This password has a character'],
    [[url, 'romeo', 'ü'.repeat(1000)], '422 password: This password is too long.'],
    [[url, 'romeo', 'x'.repeat(100_000)], '413 The form is too long'],
    [[named, 'romeo'], '422 username: The invitation is only for this address.'],
  ];
  for (const [form, gist] of rows) expect(await submit(...form)).toContain(gist);
  expect((await visit(url, { body: '\0%%%&=\xff' })).status).toBe(422);
  const { source } = await visit(url, { body: 'username="><script>&password=hunter2' });
  expect(source).toContain('value="&quot;&gt;&lt;script&gt;"');
  expect(source).not.toMatch(/<script|hunter2/);

  expect([await submit(url, 'Straße'), await submit(named, 'paris@localhost')]).toEqual([gists.created, gists.created]);
  expect([(await logIn('strasse', 'a long secret')).jid, (await logIn('paris', 'a long secret')).jid]).toEqual([
    'strasse@localhost/visit',
    'paris@localhost/visit',
  ]);
});

test('invitations are listed in pages, and end when revoked, expired or their inviter is disabled', async () => {
  vi.useFakeTimers({ toFake: ['Date'] });
  onTestFinished(() => void vi.useRealTimers());
  const { admin } = await serve();
  const made = [];
  for (const terms of [{ name: 'Romeo' }, { days: 1 }, { contact: 'juliet' }]) {
    made.push(await admin.invitations.create(terms));
    vi.setSystemTime(Date.now() + 1);
  }
  const first = await admin.invitations.list({ limit: 2 });
  const second = await admin.invitations.list({ after: first.next });
  expect([...first.items, ...second.items].map(({ id }) => id)).toEqual(made.map(({ id }) => id));
  expect(first.items[0]).toMatchObject({ name: 'romeo', expires: made[0]!.expires, createsAccount: true });

  await admin.invitations.revoke({ id: made[0]!.id });
  await admin.accounts.disable({ account: 'juliet' });
  vi.setSystemTime(Date.now() + 86_400_000);
  for (const { url = '' } of made) expect(await submit(url, 'romeo')).toBe(gists.noInvitation);
  expect((await admin.invitations.list()).items.map(({ id }) => id)).toEqual([made[2]!.id]);

  const refusals = [
    admin.invitations.revoke({ id: made[0]!.id }),
    admin.invitations.revoke({ id: '' }),
    admin.invitations.create({ name: 'juliet' }),
    admin.invitations.create({ name: 'a b' }),
    admin.invitations.create({ contact: 'nobody' }),
  ].map((call) => call.catch(({ condition }: { condition: string }) => condition));
  expect((await Promise.all(refusals)).join(' ')).toBe(
    'item-not-found item-not-found conflict bad-request item-not-found',
  );
});

test.each(['item.write', 'account.create', 'item.remove'])(
  'a store that fails from %s on loses no invitation, and gives no second account',
  async (firstFailure) => {
    const inner = memoryStore();
    let state: 'well' | 'armed' | 'failing' = 'well';
    const perform = (request: { op: string }) => {
      if (state === 'armed' && request.op === firstFailure) state = 'failing';
      return state === 'failing' ? Promise.reject(new Error('the disk is full')) : inner.perform(request as never);
    };
    const store = wrapStore(inner, (request) => perform(request));
    const { server, invite, logIn } = await serve({ store, archive: { accounts: false, rooms: false } });
    const url = await invite();
    state = 'armed';
    const isCreated = firstFailure === 'item.remove';
    expect(await submit(url, 'romeo')).toBe(isCreated ? gists.created : gists.failed);
    state = 'well';
    expect(await submit(url, 'romeo')).toBe(isCreated ? gists.noInvitation : gists.created);
    expect(await submit(url, 'tybalt')).toBe(gists.noInvitation);
    await logIn('romeo', 'a long secret');
    expect(await server.accounts.list()).toEqual(['juliet@localhost', 'romeo@localhost']);
  },
);

test('a name that a room has is refused to an open invitation, and given by one for that name', async () => {
  const { admin } = await serve();
  const { room } = await admin.rooms.create({ room: 'board' });
  await admin.rooms.setMember({ room, account: 'ana', affiliation: 'member' });
  const [open, named] = [await admin.invitations.create({}), await admin.invitations.create({ name: 'ana' })];
  expect([open.warning, named.warning]).toEqual([
    undefined,
    `ana@localhost inherits the affiliation member in ${room}.`,
  ]);
  await admin.invitations.revoke({ id: named.id });
  expect(await submit(open.url!, 'ana')).toContain('This name is taken');
  expect(await submit(open.url!, 'anna')).toBe(gists.created);
  expect(await submit((await admin.invitations.create({ name: 'ana' })).url!, 'ana')).toBe(gists.created);
});

test("the command and a client's commands name the page, and a trace has no token", async () => {
  const [data, directory] = [temporaryFolder(), temporaryFolder()];
  const { server, logIn } = await serve({
    data,
    record: { directory, bodies: true },
    invitations: { users: 'contacts' },
    webSocket: { behindProxy: true, url: 'wss://chat.example.org/xmpp-websocket' },
  });
  const behind = (url: string) => url.replace('https://chat.example.org', `http://${server.addresses.http}`);
  // The command's own configuration has no HTTP port.
  const config = configWith({ data });
  const { uri, url } = linksIn(await inviteCommand(config, undefined, commandOptions));
  expect(url).toBe(`https://chat.example.org/invite/${uri.slice(-32)}`);
  expect(await gistOf(behind(url))).toBe(gists.invited);
  expect(await inviteCommand(config, undefined, { ...commandOptions, revoke: url })).toMatchObject({ exitCode: 0 });
  expect(await gistOf(behind(url))).toBe(gists.noInvitation);

  const command = '<command xmlns="http://jabber.org/protocol/commands" node="urn:xmpp:invite#invite"/>';
  const result = await (await logIn('juliet')).must('set', command, 'localhost');
  const landing = fieldIn(result!, 'landing-url');
  const { source } = await visit(behind(landing));
  expect([source.includes('invites you to become a contact'), source.includes('<form')]).toEqual([true, false]);
  expect(await submit(behind(landing), 'romeo')).toMatch(/^403/);
  expect(await server.accounts.list()).toEqual(['juliet@localhost']);

  await server.stop();
  const trace = join(directory, readdirSync(directory)[0]!);
  expect(readFileSync(trace, 'utf8')).not.toContain(landing.slice(-32));
  expect(await replay(trace, { json: false, print: () => {}, colours: false })).toMatchObject({ exitCode: 0 });
});

test('on two nodes, forms and clients that use one invitation at once create one account', async () => {
  const { east, west } = await pair({ ...settings, inspector: { enabled: false } });
  const seats = [east, west];
  await Visitor.register(east.server.addresses.c2sTls!, eastern, 'secret');
  const links = async (terms: object) => {
    const { uri, url } = linksIn(await inviteCommand(east.config, undefined, { ...commandOptions, ...terms }));
    return { uri, urls: seats.map(({ server }) => `http://${server.addresses.http}${new URL(url).pathname}`) };
  };

  const twice = (await links({ contact: eastern })).urls.map((url) => submit(url, western));
  expect(await Promise.all(twice)).toContain(gists.created);
  const romeo = await Visitor.logIn(east.server.addresses.c2sTls!, western, 'a long secret');
  await expect.poll(() => rosterOf(romeo)).toEqual([`${eastern}@localhost both`]);

  const { uri, urls } = await links({});
  const client = await stranger(west.server.addresses.c2sTls!);
  await client.preauth(uri);
  const answers = await Promise.all([
    ...[...urls, ...urls].map((url, n) => submit(url, `r${n}`)),
    client.register('r'),
  ]);
  expect(answers.filter((answer) => answer === gists.created || answer === 'result')).toHaveLength(1);
});
