/** What ends when a JWT expires. The time of day stands still unless a test moves it, so a login never comes too late.
 *  @module */
import { Element } from 'ltx';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { Feature } from '../../../../../src/index.ts';
import { Timers } from '../../../../../src/runtime/driver/timers.ts';
import { drain, joining, temporaryFolder, until } from '../../../embedded/embedded.ts';
import { bind, bySecret, inSeconds, jwt, resumeOf } from './application.ts';
import { served } from './served.ts';

beforeEach(() => void vi.useFakeTimers({ toFake: ['Date'], now: Math.floor(Date.now() / 1000) * 1000 }));
afterEach(() => void vi.useRealTimers().restoreAllMocks());

const pass = (seconds: number): void => void vi.setSystemTime(Date.now() + seconds * 1000);
const withGrace = { ...bySecret, graceSeconds: 600 };

test('a connection leaves its rooms and ends, another goes on, and no message is lost', async () => {
  const started = vi.spyOn(Timers.prototype, 'start');
  const { server, logIn, connect, logged } = await served({ jwt: withGrace });
  const first = await logIn(jwt(), bind);
  const [, delayMs, expire] = started.mock.calls.find(([name]) => name.startsWith('login expiry')) ?? [];
  expect(delayMs).toBe(4_200_000);
  first.client.send(`<presence/>${joining('hall', 'j')}`);
  await until(first.client, '<subject');
  const sent = server.sendMessage({ to: 'juliet', body: 'unacknowledged' });
  await until(first.client, 'unacknowledged');
  const second = await connect();
  await second.logIn('juliet', jwt({ exp: inSeconds(86_400 * 365) }));
  expire?.();
  expect(String(await until(first.client, 'hall@rooms.localhost/j'))).toContain('unavailable');
  expect(String(await until(first.client, '<reset'))).toContain('The login has expired.');
  first.client.drop();
  second.send('<presence/>');
  await until(second, 'unacknowledged');
  await Promise.all([sent, drain(second)]);
  expect(logged('error')).toEqual([]);
});

test('a notification has no sender and no text once its login has expired, also after a restart', async () => {
  const notifications: string[] = [];
  const pushService: Feature = {
    name: 'app-server',
    service: (host) => ({
      domain: 'push.localhost',
      receive(stanza) {
        notifications.push(String(stanza));
        host.submit(
          new Element('iq', { type: 'result', id: stanza.attrs.id, from: 'push.localhost', to: 'localhost' }),
        );
      },
    }),
  };
  const options = {
    data: temporaryFolder(),
    jwt: withGrace,
    pushText: ['juliet@localhost'],
    extensions: [pushService],
  };
  const register = async ({ logIn }: Awaited<ReturnType<typeof served>>) => {
    const { client } = await logIn(jwt(), bind);
    client.send('<iq type="set" id="push"><enable xmlns="urn:xmpp:push:0" jid="push.localhost" node="n"/></iq>');
    await until(client, 'id="push"');
    client.send('</stream:stream>');
    while ((await client.next()) !== 'closed');
  };
  const notificationOf = async ({ server }: Awaited<ReturnType<typeof served>>, body: string) => {
    await server.sendMessage({ to: 'juliet', body });
    await expect.poll(() => notifications).toHaveLength(1);
    return notifications.pop();
  };
  const first = await served(options);
  await register(first);
  pass(4_199);
  expect(await notificationOf(first, 'in time')).toMatch(/last-message-sender.*in time/);
  await first.server.stop();
  const second = await served(options);
  pass(1);
  expect(await notificationOf(second, 'too late')).toMatch(/^(?!.*(last-message-sender|too late)).*New message/);
  await register(second);
  expect(await notificationOf(second, 'again')).toContain('again');
});

test('a login token and its renewals end with the grace, and so does their connection', async () => {
  const { server, logIn, attempt } = await served({ jwt: withGrace });
  const [token, expiry] = [jwt(), new Date(Date.now() + 4_200_000).toISOString()];
  const first = await logIn(token);
  pass(4_199.95);
  expect(await attempt(token)).toMatch(/^credentials-expired/);
  const second = await logIn(first.fast, bind);
  expect([first.fast.expiry, second.fast.expiry]).toEqual([expiry, expiry]);
  expect((await server.admin.devices.list({ account: 'juliet' })).items).toMatchObject([{ expires: expiry }]);
  await until(second.client, 'The login has expired.');
  pass(0.05);
  for (const { fast } of [first, second]) expect(await attempt(fast)).toBe('credentials-expired');
});

test('a login with a JWT never gets the unused token of a longer login', async () => {
  const { server, logIn, attempt } = await served();
  await server.accounts.create('juliet', 'password');
  for (const longer of ['password', jwt()]) {
    await logIn(longer);
    const { fast } = await logIn(jwt({ exp: inSeconds(600) }));
    expect(Date.parse(fast.expiry) - Date.now()).toBe(600_000);
  }
  const { fast } = await logIn(jwt());
  await server.accounts.setPassword('juliet', 'another');
  expect(await attempt(fast)).toBe('credentials-expired');
});

test('after a restart only a fresh JWT resumes the session, which ends with that one', async () => {
  const options = { data: temporaryFolder(), resumption: { acrossRestarts: true } };
  const before = await served(options);
  const token = jwt({ exp: inSeconds(120) });
  const first = await before.logIn(token, bind);
  await before.server.stop();
  const { logIn, attempt } = await served(options);
  expect(await attempt(first.fast)).toBe('success');
  pass(120);
  for (const old of [token, first.fast])
    expect((await logIn(old, resumeOf(first))).outcome).toBe('credentials-expired');
  const { answer, client } = await logIn(jwt({ exp: inSeconds(0.05) }), resumeOf(first));
  expect(answer.getChild('resumed')).toBeDefined();
  await until(client, 'The login has expired.');
});

test.each([
  ['the same settings', withGrace, 3_601, 'success'],
  ['less grace', bySecret, 3_601, 'credentials-expired'],
  ['another audience', { ...withGrace, audience: 'other' }, 0, 'credentials-expired'],
  ['no jwt', undefined, 0, 'credentials-expired'],
])('a login token after a restart with %s', async (_name, settings, seconds, outcome) => {
  const data = temporaryFolder();
  const before = await served({ data, jwt: withGrace });
  const { fast, client } = await before.logIn(jwt());
  client.drop();
  await before.server.stop();
  pass(seconds);
  expect(await (await served({ data, jwt: settings })).attempt(fast)).toBe(outcome);
});
