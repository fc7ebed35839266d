/** Invitations from the command line and from clients, on one process and on a cluster. @module */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { invite } from '../../../../src/cli/commands/invite.ts';
import { replay } from '../../../../src/cli/commands/replay.ts';
import { parseConfig, type Config } from '../../../../src/config/config.ts';
import { withAccounts } from '../../../../src/server/control/account-access.ts';
import { deriveCredentials } from '../../../../src/runtime/sasl/credentials.ts';
import { configIn, juliet as eastern, pair, romeo as western } from '../../../system/operators/pair.ts';
import { Visitor } from '../../../stored/visitor.ts';
import { KeptLog } from '../../runtime/running.ts';
import { closed, configWith, serve, stranger, verdict } from './served.ts';

const credentials = await deriveCredentials('secret', 4096);
const jid = (name: string) => `${name}@localhost` as BareJid;
const add = (config: Config, ...names: string[]) =>
  withAccounts(config, new KeptLog(), (accounts) => Promise.all(names.map((it) => accounts.add(jid(it), credentials))));
const run = (config: Config, name?: string, options: object = {}) =>
  invite(config, name, { qr: false, colours: false, hasDomain: true, ...options });
const linkOf = async (...given: Parameters<typeof run>) => (await run(...given)).output!;

async function accept(address: string, link: string, name: string) {
  const client = await stranger(address);
  const answer = await client.preauth(link);
  return answer === 'result' ? client.register(name) : answer;
}

async function online(address: string, name: string) {
  const user = await Visitor.logIn(address, name, 'secret');
  await rosterOf(user);
  await user.appear();
  return user;
}

const rosterOf = async (user: Visitor) =>
  (await user.must('get', '<query xmlns="jabber:iq:roster"/>'))!
    .getChildElements()
    .map(({ attrs }) => `${attrs.jid} ${attrs.subscription}`);

const pushOf = (user: Visitor, subscription: string) =>
  user.until((stanza) => stanza.getChild('query')?.getChild('item')?.attrs.subscription === subscription);

/** Runs a command of XEP-0401, and gives the fields of its result, or the condition of its error. */
async function command(user: Visitor, name: string, values?: Record<string, string>) {
  const start = `<command xmlns="http://jabber.org/protocol/commands" node="urn:xmpp:invite#${name}"`;
  let answer = await user.ask('set', `${start}/>`, 'localhost');
  if (values !== undefined && verdict(answer) === 'result') {
    const fields = Object.entries(values).map(([key, value]) => `<field var="${key}"><value>${value}</value></field>`);
    const form = `<x xmlns="jabber:x:data" type="submit">${fields.join('')}</x>`;
    const { sessionid } = answer.getChild('command')!.attrs;
    answer = await user.ask('set', `${start} sessionid="${sessionid}">${form}</command>`, 'localhost');
  }
  if (verdict(answer) !== 'result') return { error: verdict(answer) } as Record<string, string>;
  const fields = answer.getChild('command')!.getChild('x')!.getChildren('field');
  return Object.fromEntries(fields.map((field) => [field.attrs.var!, field.getChildText('value')!]));
}

test('a link works once while registration stays closed, also if it was made before the start', async () => {
  const config = configWith();
  const link = await linkOf(config);
  expect(link).toMatch(/^xmpp:localhost\?register;preauth=[0-9a-f]{32}$/);
  const { address } = await serve(config);
  const client = await stranger(address);
  expect(client.features.getChildren('register').map(({ attrs }) => attrs.xmlns)).toEqual(
    expect.arrayContaining(['urn:xmpp:ibr-token:0', 'http://jabber.org/features/iq-register']),
  );
  const form = await client.connection.ask('<iq type="get" id="f"><query xmlns="jabber:iq:register"/></iq>');
  expect(verdict(form)).toBe('not-allowed');
  expect(await client.preauth('?preauth=guessed')).toBe('item-not-found');
  expect(await client.preauth(link)).toBe('result');
  expect(await (await stranger(address)).register('tybalt')).toBe('not-authorized');

  await add(config, 'juliet');
  expect([await client.register('juliet'), await client.register('romeo', '')]).toEqual(['conflict', 'not-acceptable']);
  expect(await client.register('romeo')).toBe('result');
  expect(await client.plain('romeo', 'secret')).toBe('success');
  expect(await accept(address, link, 'tybalt')).toBe('item-not-found');
  for (const file of readdirSync(config.data).filter((name) => name.startsWith('waystate.db')))
    expect(readFileSync(join(config.data, file), 'latin1')).not.toContain(link.slice(-32));
});

test('the QR code is square, and has the quiet zone and the finder pattern that scanners look for', async () => {
  const [, , ...lines] = (await linkOf(configWith(), undefined, { qr: true })).split('\n');
  expect(lines).toHaveLength(Math.ceil(lines[0]!.length / 2));
  expect(lines.slice(1, 6).map((line) => line.slice(0, 11))).toEqual([
    '           ',
    '    █▀▀▀▀▀█',
    '    █ ███ █',
    '    █ ▀▀▀ █',
    '    ▀▀▀▀▀▀▀',
  ]);
});

test('a name is reserved for its invitee, until the invitation is replaced, revoked or expired', async () => {
  vi.useFakeTimers({ toFake: ['Date'] });
  onTestFinished(() => void vi.useRealTimers());
  const { config, address } = await serve(configWith({ registration: true, admins: ['boss@localhost'] }));
  const [first, link] = [
    await linkOf(config, 'Romeo'),
    await linkOf(config, 'romeo@localhost', { days: 1, yes: true }),
  ];
  expect(link).toMatch(/^xmpp:romeo@localhost\?register;/);
  expect(await accept(address, first, 'romeo')).toBe('item-not-found');
  expect(await (await stranger(address)).register('romeo')).toBe('conflict');
  expect(await accept(address, link, 'tybalt')).toBe('not-acceptable');
  const open = await linkOf(config);
  expect([await accept(address, open, 'romeo'), await accept(address, open, 'boss')]).toEqual(['conflict', 'conflict']);
  expect(await accept(address, await linkOf(config, 'boss'), 'boss')).toBe('result');
  expect(await run(config, undefined, { revoke: open })).toEqual({ exitCode: 0, output: 'Revoked the invitation.' });
  expect(await accept(address, open, 'paris')).toBe('item-not-found');

  const begun = await stranger(address);
  await begun.preauth(link);
  vi.setSystemTime(Date.now() + 86_400_001);
  expect(await accept(address, link, 'romeo')).toBe('item-not-found');
  expect(await begun.register('romeo')).toBe('result');
});

test('the command names what is wrong', async () => {
  const { config } = await serve(configWith());
  await add(config, 'juliet');
  const complaints = [
    await run(config, 'juliet'),
    await run(config, 'a b'),
    await run(config, 'romeo@elsewhere.example'),
    await run(config, 'romeo', { contact: 'nobody' }),
    await run(config, undefined, { revoke: 'xmpp:localhost?register' }),
  ].map(({ exitCode, complaint }) => `${exitCode} ${complaint}`);
  expect(complaints).toEqual([
    '1 The account juliet@localhost already exists.',
    '2 "a b" is not the name of an account at localhost.',
    '2 "romeo@elsewhere.example" is not the name of an account at localhost.',
    '1 There is no account nobody@localhost.',
    '2 This is not the link of an invitation. Put the whole link in quotes.',
  ]);
  expect(() => parseConfig('{ "invitations": { "landingPage": "example.org" } }', 'a.json')).toThrow(
    'not an https URL',
  );
});

test('a server without invitations offers no registration, and refuses the command', async () => {
  const { config, address } = await serve(configWith({ invitations: { enabled: false } }));
  expect((await stranger(address)).features.getChildren('register')).toEqual([]);
  expect(await run(config)).toMatchObject({ exitCode: 2 });
  expect(await run(configIn({ ...closed, data: config.data }))).toMatchObject({ exitCode: 1 });
});

test.each([true, false])("an administrator's invitee is a contact; the trace has no token (%s)", async (bodies) => {
  const record = { directory: configWith().data, bodies };
  const invitations = { landingPage: 'https://example.org/i/' };
  const { config, address, stop } = await serve(configWith({ admins: ['juliet@localhost'], invitations, record }));
  await add(config, 'juliet');
  const juliet = await online(address, 'juliet');
  const result = await command(juliet, 'create-account', { username: 'Romeo', 'roster-subscription': '1' });
  expect(result).toEqual({
    FORM_TYPE: 'urn:xmpp:invite#invitation',
    uri: expect.stringMatching(/^xmpp:romeo@localhost\?register;preauth=\w+$/) as string,
    'landing-url': result['uri']!.replace('xmpp:', 'https://example.org/i/#'),
    expire: expect.stringMatching(/^\d{4}-.*Z$/) as string,
  });
  expect(await accept(address, result['uri']!, 'romeo')).toBe('result');
  await pushOf(juliet, 'both');
  const romeo = await online(address, 'romeo');
  expect(await rosterOf(romeo)).toEqual(['juliet@localhost both']);
  expect(await command(romeo, 'invite')).toEqual({ error: 'forbidden' });
  expect(await command(romeo, 'create-account', {})).toEqual({ error: 'forbidden' });
  await stop();
  const trace = join(
    record.directory,
    readdirSync(record.directory).find((name) => name.endsWith('.jsonl'))!,
  );
  expect(readFileSync(trace, 'utf8')).not.toContain(result['uri']!.slice(-32));
  expect(await replay(trace, { json: false, print: () => {}, colours: false })).toMatchObject({ exitCode: 0 });
});

test("a user's link approves one subscription request, and creates no account (XEP-0379)", async () => {
  const { config, address } = await serve(configWith({ invitations: { users: 'contacts' } }));
  await add(config, 'juliet', 'romeo', 'paris');
  const [juliet, romeo, paris] = [
    await online(address, 'juliet'),
    await online(address, 'romeo'),
    await online(address, 'paris'),
  ];
  const link = (await command(juliet, 'invite'))['uri']!;
  expect(link).toMatch(/^xmpp:juliet@localhost\?roster;preauth=\w+$/);
  expect(await accept(address, link, 'tybalt')).toBe('item-not-found');
  const preauth = `<preauth xmlns="urn:xmpp:pars:0" token="${link.slice(-32)}"/>`;
  const request = (to: string) => `<presence to="${to}@localhost" type="subscribe">${preauth}</presence>`;
  const asked = (user: Visitor) =>
    user.until(({ attrs }) => attrs.type === 'subscribe').then(({ attrs }) => attrs.from);

  romeo.send(request('paris'));
  expect(await asked(paris)).toBe('romeo@localhost');
  romeo.send(`${request('juliet')}<presence to="juliet@localhost" type="subscribed"/>`);
  await pushOf(juliet, 'both');
  expect(await rosterOf(romeo)).toEqual(['paris@localhost none', 'juliet@localhost both']);
  paris.send(request('juliet'));
  expect(await asked(juliet)).toBe('paris@localhost');
  expect(juliet.heard.filter(({ attrs }) => attrs.type === 'subscribe')).toEqual([]);

  for (let n = 0; n < 20; n++) expect(await command(juliet, 'invite')).toHaveProperty('uri');
  expect(await command(juliet, 'invite')).toEqual({ error: 'resource-constraint' });
});

test('the invitations of a disabled or removed account are void, also when its name is taken again', async () => {
  const { config, address } = await serve(configWith({ invitations: { users: 'accounts' } }));
  await add(config, 'juliet');
  const link = (await command(await online(address, 'juliet'), 'invite'))['uri']!;
  expect(link).toMatch(/;ibr=y$/);
  await withAccounts(config, new KeptLog(), (accounts) => accounts.setDisabled(jid('juliet'), true));
  expect(await accept(address, link, 'romeo')).toBe('item-not-found');
  await withAccounts(config, new KeptLog(), (accounts) => accounts.remove(jid('juliet')));
  await add(config, 'juliet');
  const fresh = (await command(await online(address, 'juliet'), 'invite'))['uri']!;
  expect([await accept(address, link, 'romeo'), await accept(address, fresh, 'romeo')]).toEqual([
    'item-not-found',
    'result',
  ]);
});

test('in a cluster a link works once, at any node, and makes contacts of two shards', async () => {
  const { east, west } = await pair(closed);
  const [here, there] = [east.server.addresses.c2sTls!, west.server.addresses.c2sTls!];
  await add(east.config, eastern);
  const juliet = await online(here, eastern);
  expect(await accept(here, await linkOf(west.config, western, { contact: eastern }), western)).toBe('result');
  await pushOf(juliet, 'both');
  const romeo = await online(there, western);
  await expect.poll(() => rosterOf(romeo)).toEqual([`${eastern}@localhost both`]);

  const link = await linkOf(east.config);
  const rivals = await Promise.all([here, there, here, there].map(stranger));
  for (const rival of rivals) expect(await rival.preauth(link)).toBe('result');
  const answers = await Promise.all(rivals.map((rival, n) => rival.register(`rival${n}`)));
  expect(answers.sort()).toEqual(['item-not-found', 'item-not-found', 'item-not-found', 'result']);
});

test("in a cluster an administrator's links end at every node with her account", async () => {
  const { east, west } = await pair({ ...closed, admins: [jid(eastern)] });
  const nodes = [east.server.addresses.c2sTls!, west.server.addresses.c2sTls!] as const;
  await add(east.config, eastern);
  const link = (await command(await online(nodes[0], eastern), 'create-account', {}))['uri']!;
  const answers = () => Promise.all(nodes.map(async (node) => (await stranger(node)).preauth(link)));
  expect(await answers()).toEqual(['result', 'result']);
  await withAccounts(west.config, new KeptLog(), (accounts) => accounts.remove(jid(eastern)));
  expect(await answers()).toEqual(['item-not-found', 'item-not-found']);
});
