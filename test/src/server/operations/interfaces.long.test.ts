/** Each operation of the table is offered by the backend API, the command line and ad-hoc commands. @module */
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { Command } from 'commander';
import { expect, test } from 'vitest';
import { replay } from '../../../../src/cli/commands/replay.ts';
import { addOperations } from '../../../../src/cli/syntax/admin.ts';
import { operationNodePrefix } from '../../../../src/core/application/operation.ts';
import { performAt } from '../../../../src/server/control/control.ts';
import { operationsByName } from '../../../../src/server/operations/all.ts';
import { membersOf } from '../../../../src/server/operations/members.ts';
import { ownerOf } from '../../../../src/stores/sqlite/owner.ts';
import { waystate } from '../../cli/command-line.ts';
import { step } from '../../core/modules/features/commanding.ts';
import { temporaryFolder } from '../../embedded/embedded.ts';
import { clientAt } from '../../../support/world/sockets.ts';
import { administered, command, menuOf, refusalOf } from './administered.ts';

const dashed = (name: string): string => name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);

test('every operation is offered by all three, once, and to no ordinary user', async () => {
  const data = temporaryFolder();
  const { admin, prince, online, errors } = await administered({ data });
  const juliet = await online('juliet');
  const menu = await menuOf(prince);
  const program = new Command();
  addOperations(program);
  expect(new Set(menu.map(({ name }) => name)).size).toBe(menu.length);
  expect(operationsByName.size).toBeGreaterThan(20);
  for (const [name, operation] of operationsByName) {
    const [subject = '', verb = ''] = name.split('.');
    const methods = admin as unknown as Record<string, Record<string, (input: object) => Promise<unknown>>>;
    const refusals = [methods[subject]![verb]!({ odd: 1 }), performAt(ownerOf(data)!.control!, name, { odd: 1 })];
    for (const refusal of await Promise.all(refusals.map(refusalOf)))
      expect(refusal, name).toMatch(/^bad-request: "\w+" is (unknown|missing)\.$/);

    const group = program.commands.find((each) => each.name() === subject);
    const help = group?.commands.find((each) => each.name() === dashed(verb))?.helpInformation();
    for (const { name: member, schema, isRequired } of membersOf(operation.input)) {
      const optional = { body: '[body]', data: '--message-data ', confirm: '--yes' }[member] ?? `--${dashed(member)} `;
      const word = isRequired ? `<${dashed(member)}` : optional;
      expect(help?.includes(word), `${name} ${member}`).toBe(schema.writeOnly !== true);
      if (schema.writeOnly === true) expect(help, name).toContain('--password-stdin');
    }
    expect(help, name).toContain('--json');

    const nodes = [operationNodePrefix + name, operation.node];
    const offered = menu.filter(({ node }) => nodes.includes(node)).map(({ node }) => node ?? '');
    const hasForm = operation.scope === undefined && name !== 'accounts.addMany';
    expect(offered, name).toHaveLength(hasForm ? 1 : 0);
    if (!hasForm) continue;
    expect((await step(clientAt(prince, ''), offered[0]!, '')).status, name).toMatch(/^(executing|completed)$/);
    expect((await step(clientAt(juliet, ''), offered[0]!, 'action="complete"')).status, name).toBe('forbidden');
  }
  expect((await menuOf(juliet)).filter(({ node }) => node?.startsWith(operationNodePrefix))).toEqual([]);
  expect(errors()).toEqual([]);
});

test('Conversations gets an invitation with complete and no session', async () => {
  const { prince } = await administered();
  const { status, fields } = await step(clientAt(prince, ''), 'urn:xmpp:invite#invite', 'action="complete"');
  expect([status, fields['uri']]).toEqual([
    'completed',
    [expect.stringMatching(/^xmpp:prince@localhost\?roster;preauth=/)],
  ]);
});

test('a form changes only what was chosen, is logged once, and can be corrected', async () => {
  const { admin, prince, audited } = await administered();
  await admin.rooms.create({ room: 'hall', name: 'Hall', membersOnly: true, whois: 'anyone' });
  // A client submits every field, with the values that the form has.
  const { fields: untouched } = await command(prince, 'rooms.configure');
  const configure = (values: object) => command(prince, 'rooms.configure', { ...untouched, room: 'hall', ...values });
  expect(await configure({ maxUsers: 'many' })).toMatchObject({
    status: 'bad-request',
    note: '"maxUsers" must be an integer from 1.',
  });
  expect(await configure({ maxUsers: '7', public: 'false' })).toMatchObject({ status: 'completed' });
  const settings = { name: 'Hall', membersOnly: true, whois: 'anyone', maxUsers: 7, public: false };
  expect(await admin.rooms.describe({ room: 'hall' })).toMatchObject(settings);
  expect(audited().slice(1)).toEqual([
    {
      address: '127.0.0.1',
      by: 'prince@localhost/here',
      action: 'configure-room',
      targets: ['hall@rooms.localhost'],
      details: { maxUsers: 7, public: false },
    },
  ]);
  expect((await command(prince, 'rooms.list', {})).fields).toMatchObject({
    items: ['room: hall@rooms.localhost, name: Hall, public: no'],
    total: ['1'],
  });
});

test.each([false, true])('commands replay without the server, and leave no secret (bodies: %s)', async (bodies) => {
  const directory = temporaryFolder();
  const { server, prince } = await administered({ record: { directory, bodies }, admins: [] });
  expect((await command(prince, 'rooms.list')).status).not.toBe('executing');
  await server.reload({ admins: ['prince@localhost'] });
  expect((await command(prince, 'rooms.create', { room: 'hall', password: 'pomegranate' })).status).toBe('completed');
  expect((await command(prince, 'rooms.create', { room: 'hall' })).status).toBe('conflict');
  const [token = ''] = (await command(prince, 'tokens.create', { name: 'bot' })).fields['token'] ?? [];
  await server.admin.server.announce({ text: 'nightingale' });
  await server.stop();
  const file = join(directory, readdirSync(directory)[0] ?? '');
  const text = readFileSync(file, 'utf8');
  expect([token, 'pomegranate', 'nightingale'].map((each) => text.includes(each))).toEqual([false, false, bodies]);
  expect(await replay(file, { print: () => {}, colours: false, json: false })).toMatchObject({ exitCode: 0 });
});

test('waystate admin prints tables and JSON, and takes a password from standard input', async () => {
  const data = temporaryFolder();
  const { server, connect, audited } = await administered({ data });
  const run = (words: string, input = '') => waystate(['admin', ...words.split(' '), '--data', data], { input });
  await server.admin.rooms.create({ room: 'hall', name: 'Hall\u202e' });
  const [added, rooms, unconfirmed] = await Promise.all([
    run('accounts add Juliet --password-stdin --json', 'a rose\n'),
    run('rooms list --search HALL --limit 1'),
    run('accounts remove prince'),
  ]);
  expect(JSON.parse(added.stdout)).toEqual({ account: 'juliet@localhost' });
  await (await connect()).logIn('juliet', 'a rose');
  expect(rooms.stdout.split('\n')).toEqual([
    'ROOM                  NAME        PUBLIC',
    'hall@rooms.localhost  Hall\\u202e  yes',
    '',
    'Total: 1',
    '',
  ]);
  expect(unconfirmed).toMatchObject({ code: 2, stderr: expect.stringContaining('add --yes') });
  expect(audited().slice(1)).toEqual([{ by: 'command line', action: 'add-user', targets: ['juliet@localhost'] }]);
});
