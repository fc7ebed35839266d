/** Changes that take away more than they name, through each interface; settings out of range; and the names in the
 *  audit trail. Not here: the console's questions (test/src/console/questions.long.test.ts). @module */
import { PassThrough } from 'node:stream';
import { expect, test, vi } from 'vitest';
import { wrapStore } from '../../../../src/core/store/wrap.ts';
import { runOperation } from '../../../../src/cli/commands/admin.ts';
import { invite } from '../../../../src/cli/commands/invite.ts';
import { NS } from '../../../../src/core/xml/namespaces.ts';
import { operationsByName } from '../../../../src/server/operations/all.ts';
import { memoryStore } from '../../../../src/stores/memory/memory.ts';
import { step, submitted } from '../../core/modules/features/commanding.ts';
import { joining, ports, temporaryFolder, until } from '../../embedded/embedded.ts';
import { clientAt } from '../../../support/world/sockets.ts';
import { contextOf } from './adapters.ts';
import { administered, command, refusalOf } from './administered.ts';

const room = 'hall';
const withPages = { ports: { ...ports, http: 0 } };
const statusOf = async (url = ''): Promise<number> => (await fetch(url)).status;

test.each([
  ['empty', 'so this destroys it', { isDestroyed: true }],
  ['occupied', 'The archive of hall@rooms.localhost is deleted now', {}],
])('an %s room becomes temporary only with consent', async (kind, consequence, outcome) => {
  const { admin, server, prince } = await administered();
  await admin.rooms.create({ room });
  await server.rooms.post(room, { body: 'Welcome' });
  if (kind === 'occupied') {
    prince.send(joining(room, 'p'));
    await until(prince, '<subject');
  }
  const change = { room, persistent: false, name: 'Tent' };
  expect(await refusalOf(admin.rooms.configure(change))).toMatch(
    new RegExp(`^unexpected-request: .*${consequence}.*\nNothing is changed without "confirm".$`),
  );
  expect(await command(prince, 'rooms.configure', { room, persistent: 'false' })).not.toHaveProperty(
    'status',
    'completed',
  );
  expect(await admin.rooms.describe({ room })).toMatchObject({ persistent: true, name: '' });
  expect((await admin.messages.history({ with: 'hall@rooms.localhost' })).items).toHaveLength(1);
  expect(await admin.rooms.configure({ ...change, confirm: true })).toEqual({
    room: 'hall@rooms.localhost',
    ...outcome,
  });
  if (kind === 'occupied') expect(await refusalOf(admin.rooms.configure(change))).toBe('no refusal');
});

test.each([
  ['outcast', 'member', 'is an outcast of hall@rooms.localhost. This lifts the ban.'],
  ['outcast', 'none', 'is an outcast of hall@rooms.localhost. This lifts the ban.'],
  ['owner', 'member', 'is the only owner of hall@rooms.localhost. This leaves the room without an owner.'],
  ['owner', 'outcast', 'is the only owner'],
  ['admin', 'member', 'is an admin of hall@rooms.localhost. As member, the user loses these rights.'],
  ['admin', 'owner', undefined],
  ['admin', 'outcast', undefined],
  ['member', 'none', undefined],
  ['owner', 'owner', undefined],
  ['outcast', 'outcast', undefined],
] as const)('from %s to %s: %s', async (present, affiliation, consequence) => {
  const { rooms } = (await administered()).admin;
  await rooms.create({ room });
  const affiliationNow = async () => (await rooms.members({ room })).items[0]?.affiliation ?? 'none';
  await rooms.setMember({ room, account: 'prince', affiliation: present });
  const refusal = await refusalOf(rooms.setMember({ room, account: 'Prince', affiliation }));
  expect(refusal).toContain(consequence ? `unexpected-request: prince@localhost ${consequence}` : 'no refusal');
  expect(await affiliationNow()).toBe(consequence ? present : affiliation);
  await rooms.setMember({ room, account: 'prince', affiliation, confirm: true });
  expect(await affiliationNow()).toBe(affiliation);
});

test("nobody is asked about the only owner of a user's room, which must keep one", async () => {
  const { admin, prince } = await administered();
  prince.send(joining(room, 'p'));
  await until(prince, 'code="201"');
  const demote = () => refusalOf(admin.rooms.setMember({ room, account: 'prince', affiliation: 'member' }));
  expect(await demote()).toMatch(/^conflict: .* add another first/);
  await admin.rooms.setMember({ room, account: 'paris@verona.test', affiliation: 'owner' });
  expect(await demote()).toMatch(/^unexpected-request: prince@localhost is an owner of/);
});

test('the command line asks on a terminal, and needs --yes elsewhere', async () => {
  const data = temporaryFolder();
  const { admin } = await administered({ data });
  await admin.rooms.create({ room });
  await admin.rooms.setMember({ room, account: 'prince', affiliation: 'outcast' });
  const run = (name: string, given: Record<string, unknown>, context: Parameters<typeof runOperation>[0], yes?: true) =>
    runOperation(
      context,
      { name, operation: operationsByName.get(name)!, given, secret: undefined },
      { ...(yes && { yes }) },
    );
  const answering = async (answer: string) => {
    const [stdin, output] = [Object.assign(new PassThrough(), { isTTY: true }), new PassThrough({ encoding: 'utf8' })];
    let shown = '';
    output.on('data', (text: string) => void ((shown += text).endsWith('[y/N] ') && stdin.write(`${answer}\r`)));
    const context = { ...contextOf(data), sources: { stdin, env: {}, terminal: { input: stdin, output } } };
    const { exitCode } = await run('rooms.setMember', { room, account: 'prince', affiliation: 'member' }, context);
    expect(shown).toContain('This lifts the ban. Go on? [y/N]');
    return [exitCode, (await admin.rooms.members({ room })).items[0]?.affiliation];
  };
  expect([await answering('n'), await answering('y')]).toEqual([
    [1, 'outcast'],
    [0, 'member'],
  ]);
  const temporary = (yes?: true) => run('rooms.configure', { room, persistent: false }, contextOf(data), yes);
  expect(JSON.stringify(await temporary())).toMatch(/destroys it.* add --yes/);
  expect((await temporary(true)).output).toContain('Destroyed: yes');
});

test('no interface replaces an invitation without consent', async () => {
  const data = temporaryFolder();
  const { admin, prince } = await administered({ data, ...withPages });
  const { url } = await admin.invitations.create({ name: 'paris' });
  const byCommand = (more = {}) =>
    invite(contextOf(data).config, 'paris', { qr: false, colours: false, hasDomain: false, ...more });
  const byClient = async (more = {}) => {
    const [client, node] = [clientAt(prince, ''), `${NS.invite}#create-account`];
    const { session } = await step(client, node, 'action="execute"');
    return (await step(client, node, `sessionid="${session}"`, submitted({ username: 'paris', ...more }))).status;
  };
  expect(await refusalOf(admin.invitations.create({ name: 'Paris' }))).toContain('has an open invitation');
  expect(JSON.stringify(await byCommand())).toMatch(/has an open invitation.* add --yes/);
  expect(await byClient()).not.toBe('completed');
  expect(await statusOf(url)).toBe(200);
  expect([(await byCommand({ yes: true })).exitCode, await byClient({ confirm: '1' })]).toEqual([0, 'completed']);
  const { id } = await admin.invitations.create({ name: 'paris', confirm: true });
  expect([await statusOf(url), (await admin.invitations.list()).items]).toMatchObject([404, [{ id }]]);
});

test('the list has the invitations that work, and marks those that may work again', async () => {
  const { admin } = await administered(withPages);
  await admin.accounts.add({ account: 'juliet' });
  const links = [
    await admin.invitations.create({ name: 'paris' }),
    await admin.invitations.create({ contact: 'juliet' }),
  ];
  const now = async () => [
    (await admin.invitations.list()).items.map(({ name, contact, isSuspended = false }) => [
      name ?? contact,
      isSuspended,
    ]),
    await Promise.all(links.map(({ url }) => statusOf(url))),
  ];
  await admin.accounts.add({ account: 'paris' });
  expect(await now()).toEqual([[['juliet@localhost', false]], [404, 200]]);
  await admin.accounts.disable({ account: 'juliet' });
  expect(await now()).toEqual([[['juliet@localhost', true]], [404, 404]]);
  for (const account of ['juliet', 'paris']) await admin.accounts.remove({ account });
  expect(await now()).toEqual([[], [404, 404]]);
});

test.each([
  [{ maxUsers: 99_999 }, '"maxUsers" must be an integer from 1 to 40.'],
  [{ maxUsers: 10 ** 12 }, '"maxUsers" must be an integer from 1 to 40.'],
  [{ language: 'not a tag!' }, '"language" must be empty, or a language tag such as en or pt-BR.'],
  [{ name: 'x'.repeat(101) }, 'no more than 100 characters in "name".'],
])('a refused setting is named with its range: %#', async (setting, sentence) => {
  const { rooms } = (await administered({ rooms: { limits: { occupants: 40, fieldCharacters: 100 } } })).admin;
  expect(await refusalOf(rooms.create({ room, ...setting }))).toContain(sentence);
  await rooms.create({ room, language: 'pt-BR' });
  expect(await refusalOf(rooms.configure({ room, ...setting }))).toContain(sentence);
  expect(await rooms.describe({ room })).toMatchObject({
    name: '',
    language: 'pt-BR',
    maxUsers: 40,
    maxUsersLimit: 40,
  });
});

test('a search of the audit trail by name finds the beginning and the end of a token or an invitation', async () => {
  const { admin } = await administered();
  await admin.tokens.revoke({ id: (await admin.tokens.create({ name: 'billing' })).id });
  await admin.invitations.revoke({ id: (await admin.invitations.create({ name: 'paris' })).id });
  const actionsOf = async (search: string) => (await admin.server.audit({ search })).items.map(({ action }) => action);
  expect(await actionsOf('billing')).toEqual(['revoke-token', 'create-token']);
  expect(await actionsOf('paris')).toEqual(['revoke-invitation', 'create-invitation']);
});

test('a change is confirmed only when its audit record is stored', async () => {
  const inner = memoryStore();
  const held = Promise.withResolvers<void>();
  const reached = vi.fn();
  const perform = async (request: Parameters<typeof inner.perform>[0]) => {
    if (JSON.stringify(request).includes('create-token')) await (reached(), held.promise);
    return inner.perform(request);
  };
  const { admin } = await administered({ store: wrapStore(inner, (request) => perform(request)) });
  const confirmed = vi.fn();
  const creation = admin.tokens.create({ name: 'billing' }).then(confirmed);
  await expect.poll(() => reached.mock.calls.length).toBe(1);
  await admin.tokens.list();
  expect(confirmed).not.toHaveBeenCalled();
  held.resolve();
  await creation;
});
