/** With `archive.days: false`, messages and files outlast any number of days. @module */
import { expect, onTestFinished, test, vi } from 'vitest';
import { startServer } from '../../../../src/server/start.ts';
import { NS } from '../../../../src/core/xml/namespaces.ts';
import { until } from '../../cluster/workers/serving.ts';
import { Connection } from '../../../support/world/connection.ts';
import { quiet, settingsOf } from '../../../support/world/sockets.ts';

test.each([
  [false, true],
  [36_500, false],
])('after 200 years with archive.days %j, a message and a file are there: %s', async (days, isKept) => {
  vi.useFakeTimers({ toFake: ['Date'] });
  const timers = vi.spyOn(globalThis, 'setTimeout');
  const settings = { memory: true, openRegistration: true, archive: { days }, files: { accountBytes: 5 } };
  const server = await startServer(settingsOf(['c2s', 'http'], { ...settings, insecurePlain: true }), { log: quiet });
  const juliet = await Connection.open(server.addresses.c2s, 'plain');
  onTestFinished(async () => {
    vi.useRealTimers();
    vi.restoreAllMocks();
    juliet.drop();
    await server.stop();
  });
  const stranger = await Connection.open(server.addresses.c2s, 'plain');
  await stranger.register('juliet', 'secret');
  stranger.drop();
  await juliet.logIn('juliet', 'secret');
  const request = `<request xmlns="${NS.upload}" filename="a.txt" size="5"/>`;
  const askForSlot = () => juliet.ask(`<iq id="slot" type="get" to="upload.localhost">${request}</iq>`);
  const put = (await askForSlot()).getChild('slot')?.getChild('put');
  const url = String(put?.attrs['url']).replace('localhost', '127.0.0.1');
  const headers = { Authorization: put?.getChildText('header') ?? '' };
  expect((await fetch(url, { method: 'PUT', headers, body: Buffer.from('hello') })).status).toBe(201);
  expect(String(await askForSlot()).includes('<retry')).toBe(!isKept);
  await juliet.ask('<message to="juliet@localhost" type="chat"><body>Remember</body></message>');

  vi.setSystemTime(Date.now() + 200 * 365 * 86_400_000);
  // The process has aged as much, so the next check of the clock believes it.
  const seconds = process.uptime() + 200 * 365 * 86_400;
  vi.spyOn(process, 'uptime').mockReturnValue(seconds);
  const [check] = timers.mock.calls.find(([, delayMs]) => delayMs === 600_000)!;
  check();
  // An expired file is removed within the hour; until then it has no time left.
  expect((await fetch(url)).headers.get('Cache-Control')?.includes('max-age=0,')).toBe(!isKept);
  juliet.send(`<iq id="history" type="set"><query xmlns="urn:xmpp:mam:2"/></iq>`);
  expect(String(await until(juliet, '<fin')).includes('Remember')).toBe(isKept);
});
