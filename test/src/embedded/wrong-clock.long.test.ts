/** A whole server whose clock is a year ahead for a moment. @module */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { logInDevice, password } from '../server/operations/live-server.ts';
import { chat, drain, embedded, temporaryFolder, until } from './embedded.ts';

const DAY = 86_400_000;

test.each(['while it runs', 'at its start'])('%s, it keeps its archive and its files', async (moment) => {
  // A server keeps the function that it has found at its start.
  vi.useFakeTimers({ toFake: ['Date'], shouldAdvanceTime: true });
  onTestFinished(() => void vi.useRealTimers());
  const data = temporaryFolder();
  const file = join(data, 'files', String(Math.floor(Date.now() / DAY)), 'picture');
  mkdirSync(join(file, '..'), { recursive: true });
  writeFileSync(file, 'a picture');
  const ports = { c2s: 0, c2sTls: false, http: 0, https: false } as const;
  const start = () => embedded({ data, ports, auth: { iterations: 4_096 } });
  let running = await start();
  await running.server.accounts.create('juliet', 'secret');
  const romeo = await running.online('romeo');
  romeo.send(chat('juliet', 'farewell'));
  await drain(romeo);

  if (moment === 'at its start') await running.server.stop();
  vi.setSystemTime(Date.now() + 365 * DAY);
  if (moment === 'at its start') running = await start();
  await drain(await running.online('nurse'));
  await running.server.stop();
  vi.useRealTimers();

  const juliet = await (await start()).online('juliet');
  juliet.send(`<iq id="archive" type="set"><query xmlns="${NS.archive}"/></iq>`);
  expect(String(await until(juliet, NS.archive))).toContain('farewell');
  expect(existsSync(file)).toBe(true);
});

test('it keeps login tokens, invitations, password links and idempotency keys', async () => {
  vi.useFakeTimers({ toFake: ['Date'], shouldAdvanceTime: true });
  onTestFinished(() => void vi.useRealTimers());
  const ports = { c2s: 0, c2sTls: 0, http: 0, https: 0 };
  const { server } = await embedded({ ports, auth: { iterations: 4_096 } });
  const { accounts, invitations, messages } = server.admin;
  const logIn = async (device: 1 | 2, token?: string) => {
    const login = await logInDevice({ c2sTls: server.addresses.c2sTls! }, 'juliet', device, token);
    login.client.drop();
    return login;
  };
  const send = (idempotencyKey: string) => messages.send({ from: 'juliet', to: 'juliet', body: 'Hi', idempotencyKey });
  await server.accounts.create('juliet', password);
  const { token } = await logIn(1);
  await Promise.all([invitations.create({}), accounts.passwordLink({ account: 'juliet' }), send('first')]);

  vi.setSystemTime(Date.now() + 365 * DAY);
  await Promise.all([logIn(2), invitations.create({}), accounts.passwordLinks({})]);
  expect.soft(await send('first')).toMatchObject({ isDuplicate: true });
  vi.setSystemTime(Date.now() - 365 * DAY);

  expect.soft((await logIn(1, token)).outcome.name).toBe('success');
  expect.soft((await invitations.list()).items).toHaveLength(2);
  expect.soft((await accounts.passwordLinks({})).items).toHaveLength(1);
});
