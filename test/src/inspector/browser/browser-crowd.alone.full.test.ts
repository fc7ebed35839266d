/** Five thousand sessions and two thousand messages a second, in a real browser: the page does little and stays small, and a page
 *  that doesn't read costs the server nothing. Debian's Chromium, where it is installed. WAYSTATE_CROWD_SECONDS says how
 *  long the busy session is looked at: some seconds, unless it is set. Not here: times (test/bench/page.ts). @module */
import { request } from 'node:http';
import type { IncomingMessage } from 'node:http';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { isInstalled, launch } from './chromium.ts';
import { startCrowd } from '../crowd.ts';
import type { CrowdProcess, CrowdReport } from '../crowd.ts';
import { cookieOf } from '../looking.ts';
import { PageWatch } from './page-watch.ts';
import type { Work } from './page-watch.ts';

const pictures = process.env['WAYSTATE_SCREENSHOTS'];
const longSeconds = Number(process.env['WAYSTATE_CROWD_SECONDS'] ?? 3);
const MB = 1_000_000;

/** What the page has and does follows from what it shows, and not from the size of the crowd. */
function expectBounded({ elements, added, layouts }: Work): void {
  expect(elements, 'elements').toBeLessThan(8000);
  expect(added, 'elements made for an update').toBeGreaterThan(0);
  expect(added, 'elements made for an update').toBeLessThan(5000);
  expect(layouts, 'layouts for an update').toBeLessThan(5);
}

/** How it is once so many more messages have gone through. */
async function afterMessages(crowd: CrowdProcess, count: number): Promise<CrowdReport> {
  await sleep(500);
  const report = await crowd.report();
  return report.messages >= count ? report : afterMessages(crowd, count - report.messages);
}

/** A page that asks, and doesn't read. */
function stuckAt(address: string, cookie: string, query: string): Promise<IncomingMessage> {
  const { hostname, port } = new URL(address);
  const { promise, resolve, reject } = Promise.withResolvers<IncomingMessage>();
  request({ host: hostname, port, path: `/live?${query}`, headers: { cookie } }, resolve).on('error', reject).end();
  return promise;
}

interface Told {
  readonly skipped: number;
}

/** Reads until something was skipped. */
async function skippedOf(response: IncomingMessage): Promise<Told> {
  let rest = '';
  for await (const part of response.setEncoding('utf8') as AsyncIterable<string>) {
    const lines = (rest + part).split('\n');
    rest = lines.pop() ?? '';
    for (const line of lines) {
      const told = line.startsWith('data: ') ? JSON.parse(line.slice('data: '.length)) as Told : undefined;
      if (told !== undefined && told.skipped > 0) return told;
    }
  }
  throw new Error('the feed has ended');
}

describe.runIf(isInstalled)(isInstalled ? 'five thousand sessions at two thousand messages a second' : 'a crowd (skipped: Debian\'s chromium is not installed)', () => {
  let browser: Browser;
  let crowd: CrowdProcess;
  let page: Page;
  /** What the browser complained of. */
  const complaints: string[] = [];
  /** Before anybody looked. */
  let alone: CrowdReport;
  /** It looks from the beginning, and doesn't read: the system holds a few megabytes for it before it is missed. */
  let stuck: IncomingMessage;

  beforeAll(async () => {
    [browser, crowd] = await Promise.all([launch(), startCrowd({ sessions: 5000, rate: 2000 })]);
    page = await browser.newPage({ viewport: { width: 1280, height: 860 } });
    page.on('pageerror', (error) => complaints.push(error.message));
    alone = await afterMessages(crowd, 2000);
    stuck = await stuckAt(crowd.address, await cookieOf(crowd.address), 'kind=message&limit=200&open=session%20s4');
  });
  afterAll(async () => {
    stuck.destroy();
    await browser.close();
    await crowd.stop();
  });

  test('the page does little for an update and does not grow: the list, a busy session, the messages', async () => {
    const watch = await PageWatch.on(page);
    await page.goto(crowd.address);
    await page.locator('.row').first().waitFor();
    const list = await watch.updates(8);
    await page.getByLabel('Search').fill('user3@localhost');
    await page.locator('.row a', { hasText: 'user3@localhost' }).click();
    await page.getByLabel('Search').fill('');
    await page.locator('.opened .entry.stanza').nth(100).waitFor();
    const small = await watch.heapBytes();
    const busy = await watch.updates(4 * longSeconds);
    const grown = await watch.heapBytes();
    if (pictures !== undefined) await page.screenshot({ path: join(pictures, 'crowd.png') });
    await page.getByRole('button', { name: /^Messages/ }).click();
    await page.locator('.rows .message').first().waitFor();
    const messages = await watch.updates(8);
    for (const work of [list, busy, messages]) expectBounded(work);
    // What is shown is bounded, so the page has its full size when the log is full; before the collector's next round it may have more.
    expect(grown - small, `${grown} bytes after ${small}`).toBeLessThan(3 * MB);
    expect(grown).toBeLessThan(20 * MB);
    const { messages: sent } = await crowd.report();
    expect(sent, 'the crowd was at work').toBeGreaterThan(2000);
    expect(complaints).toEqual([]);
  }, 180_000 + longSeconds * 1000);

  test('a page that does not read holds one event, is told how much it missed, and no stanza waits for it', async () => {
    await page.goto('about:blank');
    let report = await crowd.report();
    while (report.unreadBytes === 0) {
      await sleep(500);
      report = await crowd.report();
    }
    // If stanzas waited for the page, these would never be sent.
    const later = await afterMessages(crowd, 3000);
    expect(later.unreadBytes).toBe(report.unreadBytes);
    expect(later.unreadBytes).toBeLessThan(MB);
    expect(later.heapBytes - alone.heapBytes).toBeLessThan(40 * MB);
    const told = await skippedOf(stuck);
    await page.routeWebSocket(/\/live\?/, (webSocket) => webSocket.send(JSON.stringify(told)));
    await page.goto(crowd.address);
    await page.getByText(`${told.skipped} updates skipped`).waitFor();
  });
});
