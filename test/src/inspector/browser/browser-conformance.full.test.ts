/** The view of the requirements in a real browser: words, filters, and the ways there and back. @module */
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { RunningServer } from '../../../../src/server/running-server.ts';
import { browsing, isInstalled } from './browsing.ts';
import { lookedAt } from '../looking.ts';

describe.runIf(isInstalled)(isInstalled ? 'requirements in a browser' : 'requirements in a browser (skipped: Debian\'s chromium is not installed)', () => {
  const browser = browsing();
  let server: RunningServer;

  beforeEach(async () => {
    ({ server } = await lookedAt());
  });
  afterEach(() => server.stop());

  test('the theorems lead there; a requirement is found, leads to its section, and the section says what it requires', async () => {
    const page = await browser.open(`${server.inspector}#/theorems`);
    await page.getByRole('link', { name: 'requirements' }).click();
    await page.getByLabel('Search', { exact: true }).fill('RFC 6120 §4.3.5 #3');
    const first = page.locator('.requirement').first();
    await first.getByText('Completion of Stream Negotiation').waitFor();
    expect(await page.locator('.requirement').count()).toBe(1);
    expect(await first.locator('a[href^="#/machines/"]').count()).toBeGreaterThan(0);
    await first.locator('.cite').first().click();
    await page.getByText('Requirements (3)').click();
    await page.locator('dialog .requirement').nth(2).waitFor();
    expect(await page.locator('dialog .requirement').count()).toBe(3);
    expect(browser.complaints).toEqual([]);
  });

  test('exceptions are found by the filter, each with its reason; it fits a phone', async () => {
    const page = await browser.open(`${server.inspector}#/conformance`, { viewport: { width: 390, height: 844 } });
    await page.locator('.requirement').first().waitFor();
    await page.getByLabel('Show', { exact: true }).selectOption('exceptions');
    expect(await page.locator('.requirement').first().innerText()).toMatch(/not here|gap|definition|out of scope/);
    await browser.check(page, 'conformance-phone');
    expect(browser.complaints).toEqual([]);
  });
});
