/** Many tabs of one browser, each with the live view: a browser keeps six connections to a host, WebSockets apart. @module */
import type { BrowserContext, Page } from 'playwright-core';
import { afterEach, describe, expect, test } from 'vitest';
import type { RunningServer } from '../../../../src/server/running-server.ts';
import { browsing, isInstalled } from './browsing.ts';
import { lookedAt, person } from '../looking.ts';

describe.runIf(isInstalled)('tabs', () => {
  const browser = browsing();
  let server: RunningServer;
  let context: BrowserContext | undefined;
  afterEach(async () => {
    await context?.close();
    await server.stop();
  });

  const isLive = (tab: Page): Promise<void> => tab.locator('#status', { hasText: /^live$/ }).waitFor();

  test('each of nine is told what happens, and when the server has gone all say so', async () => {
    ({ server } = await lookedAt());
    context = await browser.together();
    const tabs: Page[] = [];
    for (let n = 0; n < 9; n += 1) {
      const tab = await context.newPage();
      await tab.goto(server.inspector ?? '');
      await isLive(tab);
      tabs.push(tab);
    }
    await tabs[0]!.close();
    await person(server, 'juliet', 'balcony');
    for (const tab of tabs.slice(1)) await tab.getByText('juliet@localhost/balcony').waitFor();
    await server.stop();
    for (const tab of tabs.slice(1)) await tab.locator('#status', { hasText: 'The server does not answer' }).waitFor();
  });

  test('where no WebSocket gets through there is an event stream', async () => {
    ({ server } = await lookedAt());
    context = await browser.together();
    await context.addInitScript(() => Object.assign(globalThis, { WebSocket: class { constructor() { setTimeout(() => (this as unknown as { onclose(): void }).onclose()); } close(): void {} } }));
    const tab = await context.newPage();
    await tab.goto(server.inspector ?? '');
    await isLive(tab);
    await person(server, 'juliet', 'balcony');
    await tab.getByText('juliet@localhost/balcony').waitFor();
    expect(await tab.title()).toBe('Live · Waystate inspector');
  });
});
