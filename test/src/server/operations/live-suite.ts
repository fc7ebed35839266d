/** The operations on sessions, devices, links and health, as every kind of server has to perform them. @module */
import { expect } from 'vitest';
import { NS } from '../../../../src/core/xml/namespaces.ts';
import { drain, until } from '../../embedded/embedded.ts';
import { addAccount, connect, logInDevice, password, show, type LiveServer } from './live-server.ts';

const aTime: unknown = expect.stringMatching(/^\d{4}-.*Z$/);
const entering = (occupant: string): string => `<presence to="${occupant}"><x xmlns="${NS.muc}"/></presence>`;
const goodbyeOf = (from: string): RegExp => new RegExp(`<presence(?=[^>]*"unavailable")[^>]*from="${from}"`);

async function listingSessions(server: LiveServer): Promise<void> {
  const { perform, c2s } = server;
  const [amy, bea] = [await addAccount(server, 0, 'amy'), await addAccount(server, 1, 'bea')];
  const plain = await show(await connect(c2s, 'plain'), amy, 'desk');
  plain.send(`<presence><c xmlns="${NS.caps}" node="https://balcony.test" hash="sha-1" ver="x"/></presence>`);
  await until(plain, 'balcony.test');
  const [awake, asleep] = [await logInDevice(server, bea, 1), await logInDevice(server, bea, 2)];
  asleep.client.drop();
  const common = { ip: '127.0.0.1', since: aTime };
  const device: unknown = expect.stringMatching(/^[\da-f]{32}$/);
  const connected = { state: 'connected', transport: 'tcp', tls: 'TLSv1.3' };
  const expected = [
    { session: `${amy}@localhost/desk`, state: 'available', client: 'https://balcony.test', transport: 'tcp' },
    { session: awake.jid, client: 'Balcony (Phone 1)', device, ...connected },
    { session: asleep.jid, client: 'Balcony (Phone 2)', device, state: 'sleeping' },
  ]
    .map((item) => ({ ...item, ...common }))
    .sort((one, other) => (one.session < other.session ? -1 : 1));
  await expect.poll(() => perform('sessions.list')).toEqual({ items: expected, total: 3, silent: [] });

  const first = await perform('sessions.list', { limit: 1 });
  const second = await perform('sessions.list', { limit: 1, after: first['next'] });
  const third = await perform('sessions.list', { limit: 1, after: second['next'] });
  expect([first, second, third].flatMap(({ items }) => items)).toEqual(expected);
  expect([first['total'], third['next']]).toEqual([3, undefined]);
  expect((await perform('sessions.list', { account: bea })).items).toEqual(expected.slice(1));

  await perform('sessions.end', { session: asleep.jid });
  await expect.poll(async () => (await perform('sessions.list', { account: bea }))['total']).toBe(1);
}

async function endingSession(server: LiveServer): Promise<void> {
  const { perform, c2s } = server;
  const [cat, dan] = [await addAccount(server, 1, 'cat'), await addAccount(server, 0, 'dan')];
  const friend = await show(await connect(c2s, 'plain'), dan);
  const { client, jid } = await logInDevice(server, cat, 1);
  friend.send(entering('hall@rooms.localhost/dan'));
  await until(friend, 'code="110"');
  const form = `<query xmlns="${NS.mucOwner}"><x xmlns="jabber:x:data" type="submit"/></query>`;
  friend.send(`<iq id="open" type="set" to="hall@rooms.localhost">${form}</iq>`);
  await until(friend, 'id="open"');
  client.send(`<presence/><presence to="${dan}@localhost/here"/>${entering('hall@rooms.localhost/cat')}`);
  await until(friend, 'hall@rooms.localhost/cat');
  friend.send(`<message to="${jid}" type="chat"><body>Unacknowledged</body></message>`);
  await until(client, 'Unacknowledged');

  friend.heard = '';
  await perform('sessions.end', { session: jid });
  await client.hears('administrator');
  client.drop();
  for (const from of [jid, 'hall@rooms.localhost/cat']) await expect.poll(() => friend.heard).toMatch(goodbyeOf(from));
  const next = await connect(c2s, 'plain');
  await next.logIn(cat, password);
  await next.send('<presence/>').hears('Unacknowledged');
  await expect(perform('sessions.end', { session: jid })).rejects.toMatchObject({ condition: 'item-not-found' });
}

async function revokingDevice(server: LiveServer): Promise<void> {
  const { perform } = server;
  const account = await addAccount(server, 1, 'eve');
  const [lost, kept] = [await logInDevice(server, account, 1), await logInDevice(server, account, 2)];
  const { items } = await perform('devices.list', { account });
  const { device, ...described } = items.find(({ session }) => session === lost.jid) ?? {};
  expect(items).toHaveLength(2);
  expect(described).toEqual({ client: 'Balcony (Phone 1)', session: lost.jid, issued: aTime, expires: aTime });

  await perform('devices.revoke', { account, device });
  await lost.client.hears('has been revoked');
  expect(await drain(kept.client)).not.toContain('error');
  expect((await logInDevice(server, account, 1, lost.token)).outcome.name).toBe('failure');
  expect((await logInDevice(server, account, 2, kept.token)).outcome.name).toBe('success');
  expect((await perform('devices.list', { account })).items).toMatchObject([{ client: 'Balcony (Phone 2)' }]);
  await expect(perform('devices.revoke', { account, device })).rejects.toMatchObject({ condition: 'item-not-found' });
}

async function blocking(server: LiveServer): Promise<void> {
  const { perform, c2s, other } = server;
  const domain = 'mantua.test';
  expect(await perform('links.test', { domain })).toEqual({ isReachable: true, message: `${domain} has answered.` });
  const { items: links } = await perform('links.list');
  for (const direction of ['incoming', 'outgoing'])
    expect(links).toContainEqual({ domain, local: 'localhost', direction, state: 'up', waiting: 0 });

  const name = await addAccount(server, 1, 'fay');
  const fay = await show(await connect(c2s, 'plain'), name);
  await other.accounts.create('romeo', password);
  await other.rooms.create('crypt');
  const romeo = await show(await connect(other.addresses.c2sTls, 'tls', domain), 'romeo');
  fay.send(`<presence to="romeo@${domain}" type="subscribe"/>`);
  await until(romeo, '"subscribe"');
  romeo.send(`<presence to="${name}@localhost" type="subscribed"/>`);
  await until(fay, `from="romeo@${domain}/here"`);
  fay.send(entering(`crypt@rooms.${domain}/fay`));
  await until(fay, '<subject');
  await perform('rooms.create', { room: 'garden' });
  fay.send(entering('garden@rooms.localhost/host'));
  await until(fay, '<subject');
  romeo.send(entering('garden@rooms.localhost/guest'));
  await until(fay, '/guest');

  fay.heard = '';
  expect(await perform('links.block', { domain: 'Mantua.TEST' })).toEqual({ domain, silent: [] });
  for (const from of [`romeo@${domain}/here`, `crypt@rooms.${domain}/fay`, 'garden@rooms.localhost/guest'])
    await expect.poll(() => fay.heard).toMatch(goodbyeOf(from));
  expect(fay.heard).toContain('code="110"');
  await expect.poll(async () => (await perform('links.list')).items).toEqual([]);
  fay.send(`<message to="romeo@${domain}" id="out" type="chat"><body>Out</body></message>`);
  expect(String(await until(fay, 'id="out"'))).toContain('remote-server-not-found');
  romeo.send(`<message to="${name}@localhost" id="in" type="chat"><body>In</body></message>`);
  expect((await until(romeo, 'id="in"')).attrs['type']).toBe('error');
  expect(await perform('links.test', { domain: `rooms.${domain}` })).toMatchObject({ step: 'policy' });
  expect((await perform('links.blocked')).items).toEqual([
    { domain, source: 'administrator', since: aTime },
    { domain: 'spam.test', source: 'configuration' },
  ]);

  fay.heard = '';
  await perform('links.unblock', { domain });
  fay.send(`<message to="romeo@${domain}" type="chat"><body>Again</body></message>`);
  await until(romeo, 'Again');
  expect(romeo.heard).not.toContain('Out');
  expect(fay.heard).not.toContain('<body>In');
}

async function health(server: LiveServer): Promise<void> {
  const { perform, processes, c2s } = server;
  await show(await connect(c2s, 'plain'), await addAccount(server, 1, 'gil'));
  const { nodes, sessions, certificateExpires, ...health } = await perform('server.health');
  expect(health).toMatchObject({ domain: 'localhost', state: 'healthy', problems: [], silent: [] });
  expect(nodes).toMatchObject(Array<object>(processes).fill({ state: 'serving' }));
  expect(sessions).toBeGreaterThan(0);
  // A size that takes too long is left out.
  await expect
    .poll(async () => (await perform('server.health'))['storage'])
    .toEqual({ storeBytes: expect.toSatisfy((bytes) => bytes > 50_000) as unknown, filesBytes: 0 });
  expect(Date.parse(String(certificateExpires))).toBeGreaterThan(Date.now());
}

async function clearingDelay(server: LiveServer): Promise<void> {
  const { perform, c2s } = server;
  const name = await addAccount(server, 0, 'hal');
  const attempt = async (secret: string): Promise<string> => {
    const client = await connect(c2s, 'plain');
    await client.openStream();
    const proof = btoa(`\0${name}\0${secret}`);
    return String(await client.ask(`<auth xmlns="${NS.sasl}" mechanism="PLAIN">${proof}</auth>`));
  };
  const guesses = Array.from({ length: 12 }, () => attempt('my guess').catch(() => ''));
  const refusals = async () => (await perform('server.warnings')).items.filter(({ level }) => level === 'warn');
  await expect.poll(refusals).toContainEqual(
    expect.objectContaining({
      message: 'login refused: too many failures',
      details: expect.stringContaining(`address=127.0.0.1 account=${name}@localhost`) as unknown,
    }),
  );
  expect(JSON.stringify(await refusals())).not.toContain('my guess');
  await Promise.all(guesses);

  expect(await perform('server.clearLoginDelay', { ip: '192.0.2.7' })).toEqual({ hadFailures: false, silent: [] });
  expect(await perform('server.clearLoginDelay', { ip: '127.0.0.1' })).toEqual({ hadFailures: true, silent: [] });
  expect(await perform('server.clearLoginDelay', { ip: '127.0.0.1' })).toEqual({ hadFailures: false, silent: [] });
  expect(await attempt(password)).toContain('<success');
}

async function askingAndExplaining(server: LiveServer): Promise<void> {
  const { perform } = server;
  const [room, sender, absent] = ['tent', await addAccount(server, 0, 'sender'), await addAccount(server, 1, 'absent')];
  await perform('rooms.create', { room });
  await perform('rooms.setMember', { room, account: absent, affiliation: 'outcast' });
  await perform('invitations.create', { name: 'invitee' });
  for (const [name, input] of [
    ['rooms.setMember', { room, account: absent, affiliation: 'member' }],
    ['rooms.configure', { room, persistent: false }],
    ['invitations.create', { name: 'invitee' }],
  ] as const) {
    await expect(perform(name, input)).rejects.toMatchObject({ condition: 'unexpected-request' });
    await perform(name, { ...input, confirm: true });
  }
  await perform('accounts.add', { account: 'invitee' });
  expect((await perform('invitations.list')).items).toEqual([]);

  await perform('messages.send', { from: sender, to: absent, body: 'Kept' });
  const summaries = async () => (await perform('messages.explain', { to: absent })).items.map(({ summary }) => summary);
  await expect.poll(summaries).toEqual(['recipient is offline']);
  await perform('accounts.remove', { account: absent });
  expect(await summaries()).toEqual(['account was removed']);
}

/** In this order, on one server. */
export const scenarios = [
  ['sessions are listed in pages, with address, client and TLS, also those that sleep', listingSessions],
  ['a session that is ended leaves its rooms and contacts, and loses no message', endingSession],
  ['a revoked device loses its session and its token, and another device keeps both', revokingDevice],
  ['a block ends links, visits and presence in both directions, until it is removed', blocking],
  ['health has every process, the certificate and the storage', health],
  ['refused logins are among the warnings, and their delay can be cleared', clearingDelay],
  ['a change that takes more away needs consent, and a stored message ends with its account', askingAndExplaining],
] as const;
