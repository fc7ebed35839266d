/** `waystate serve --demo` as a newcomer meets it: the command, its one link, and the chat in a real browser. Not here:
 *  what the command refuses (test/src/config/demo.test.ts). @module */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import type { Chat } from '../../../../src/inspector/data/chat.ts';
import { spawnServer, type ServerProcess } from '../../cli/server-process.ts';
import { ask, cookieOf } from '../looking.ts';
import { browsing, isInstalled, looks } from './browsing.ts';

const usersOf = (page: Page): readonly [Locator, Locator] => [
  page.getByRole('region', { name: 'Juliet' }),
  page.getByRole('region', { name: 'Romeo' }),
];
const press = (user: Locator, name: string): Promise<void> => user.getByRole('button', { name, exact: true }).click();

async function say(user: Locator, text: string): Promise<void> {
  await user.getByRole('textbox').fill(text);
  await press(user, 'Send');
}

async function isIn(user: Locator, ...states: readonly string[]): Promise<void> {
  for (const name of states) await user.getByRole('img', { name, exact: true }).waitFor();
}

describe.runIf(isInstalled)('the demo in a browser', () => {
  const { open, check, complaints } = browsing();
  let home: string;
  let server: ServerProcess;
  let link: string;

  beforeAll(async () => {
    home = mkdtempSync(join(tmpdir(), 'waystate-demo-'));
    server = spawnServer(['--demo', '--log-level', 'debug'], { cwd: home, env: { HOME: home, TMPDIR: home } });
    await server.addresses;
    await vi.waitUntil(() => server.output().includes('Ctrl-C'), 25_000);
    link = /http:\S+/.exec(server.output())?.[0] ?? '';
  });
  afterAll(async () => {
    await server.stop();
    rmSync(home, { recursive: true });
  });

  test('two users chat, and a message reaches the one who is unavailable, whose route stays open', async () => {
    const page = await open(link, looks[0][1]);
    const [juliet, romeo] = usersOf(page);
    for (const user of [juliet, romeo]) await isIn(user, 'session: resumable', 'presence: available', 'route: open');
    await say(juliet, 'Art thou not <b>Romeo</b>?');
    await say(romeo, 'Neither, fair\u0001saint');
    await juliet.locator('.received', { hasText: 'Neither, fair saint' }).waitFor();

    await press(romeo, 'Become unavailable');
    await isIn(romeo, 'presence: connected', 'route: open');
    await say(juliet, 'Still there?');
    await romeo.getByText('arrived while unavailable').waitFor();
    await check(page, 'chat');

    await romeo.getByRole('link', { name: 'all steps' }).click();
    await page.locator('.entry', { hasText: 'presence.unavailable' }).first().waitFor();
    await page.getByRole('link', { name: 'Chat', exact: true }).click();
    await press(romeo, 'Become available');
    await isIn(romeo, 'presence: available');
    await press(romeo, 'Log out');
    await isIn(romeo, 'session: ended', 'route: closed');
    await say(juliet, 'Good night');
    await press(romeo, 'Log in');
    await isIn(romeo, 'session: resumable', 'route: open');
    await romeo.getByText('Good night').waitFor();
    expect(await romeo.locator('.received').allInnerTexts()).toEqual([
      'Art thou not <b>Romeo</b>?',
      'Still there?\narrived while unavailable',
      expect.stringMatching(/^Good night/),
    ]);

    const phone = await open(link, looks[1][1]);
    await romeo.getByText('Romeo has logged in from another tab.').waitFor();
    await isIn(usersOf(phone)[1], 'presence: available');
    await check(phone, 'chat-phone', false);
    expect([...new Set(complaints)]).toEqual(['WebSocket stream error: conflict']);
  });

  test('whoever becomes unavailable or logs out in the room reads its goodbye', async () => {
    const page = await open(link, looks[0][1]);
    const [juliet, romeo] = usersOf(page);
    for (const user of [juliet, romeo]) await press(user, 'Join the room');
    await juliet.getByText('Romeo is in the room.').waitFor();
    await juliet.getByRole('textbox').fill('Who is there?');
    await press(juliet, 'Say in the room');
    await romeo.locator('.received', { hasText: 'Who is there?' }).waitFor();

    await press(romeo, 'Become unavailable');
    await romeo.locator('.note', { hasText: /You have left the room.*arrived while unavailable/ }).waitFor();
    await juliet.getByText('Romeo has left the room.').waitFor();
    await isIn(romeo, 'presence: connected', 'route: open');
    expect(await romeo.locator('.received').allInnerTexts()).toEqual(['Who is there?\nin the room']);
    await check(page, 'chat-room');

    await press(romeo, 'Join the room');
    await press(romeo, 'Leave the room');
    await romeo.getByText('You have left the room.').nth(1).waitFor();
    await press(juliet, 'Log out');
    await juliet.locator('.note', { hasText: /You have left the room.*while logging out/ }).waitFor();
    await isIn(juliet, 'route: closed');
  });

  test('a client without presence gets each message once, across a cut connection and a new login', async () => {
    const page = await open(link, looks[0][1]);
    const [juliet, romeo] = usersOf(page);
    for (const name of ['Log out', 'Log in without presence']) await press(romeo, name);
    await isIn(romeo, 'session: resumable', 'presence: connected', 'route: open');
    await say(juliet, 'One');
    await romeo.getByText('arrived without presence').waitFor();
    await press(romeo, 'Cut the connection');
    await isIn(romeo, 'session: detached', 'route: detached');
    await romeo.getByText('“connected” means no presence').waitFor();
    await say(juliet, 'Two');
    await check(page, 'chat-cut', false);
    await press(romeo, 'Reconnect');
    await romeo.getByText('The session is resumed.').waitFor();
    await romeo.getByText('Two').waitFor();
    for (const name of ['Log out', 'Log in']) await press(romeo, name);
    await isIn(romeo, 'presence: available');
    await say(juliet, 'Three');
    await romeo.getByText('Three').waitFor();
    const read = await romeo.locator('.received').allInnerTexts();
    expect(read.map((text) => text.split('\n')[0])).toEqual(['One', 'Two', 'Three']);
    expect(complaints).toEqual([]);
  });

  test('only the page of the link gets the passwords, which are random, and neither printed nor logged', async () => {
    const cookie = await cookieOf(link);
    const logins = (headers: Record<string, string>) => ask(link, { path: '/chat.json', headers });
    const { text, headers } = await logins({ cookie });
    const passwords = (JSON.parse(text) as Chat).users.map(({ password }) => password);
    expect(new Set(passwords.filter((password) => password.length >= 32)).size).toBe(2);
    for (const password of passwords) expect(server.output() + JSON.stringify(server.log)).not.toContain(password);
    expect(headers['access-control-allow-origin']).toBeUndefined();
    expect(headers['cross-origin-resource-policy']).toBe('same-origin');
    expect((await logins({})).status).toBe(401);
    expect((await logins({ cookie, origin: 'https://mantua.example' })).status).toBe(403);
    expect((await logins({ cookie, origin: 'http://127.0.0.1:1' })).status).toBe(403);
    expect((await logins({ cookie, host: 'mantua.example' })).status).toBe(403);
  });

  test('it prints one link, listens on loopback, and leaves nothing on the disk', async () => {
    expect(server.output().match(/\w+:\/\/\S+/g)).toEqual([expect.stringMatching(/^http:\/\/127\.0\.0\.1:/)]);
    const ports = Object.entries(await server.addresses).filter(([, value]) => /^[\d.]+:\d+$/.test(value));
    expect(ports).toEqual([['http', expect.stringMatching(/^127\.0\.0\.1:/)]]);
    expect(await server.stop()).toBe(0);
    expect(readdirSync(home)).toEqual([]);
  });
});
