/** A browser for the tests of the page: Debian's Chromium, one for a file of tests, and what each page complained of. @module */
import { join } from 'node:path';
import type { Browser, BrowserContext, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, expect } from 'vitest';
import { findingsOf } from './axe.ts';
import { isInstalled, launch } from './chromium.ts';

export { isInstalled };

const pictures = process.env['WAYSTATE_SCREENSHOTS'];

/** The windows in which pages are checked, by name: both widths, and both themes. */
export const looks = [
  ['light', { viewport: { width: 1440, height: 900 }, colorScheme: 'light' }],
  ['phone', { viewport: { width: 390, height: 844 }, colorScheme: 'dark' }],
] as const;

/** What a test does with a browser. */
export interface Browsing {
  /** Opens a page, and keeps what it complains of: an error, a refusal by the policy, a request that failed. */
  open(address: string, options?: Parameters<Browser['newPage']>[0]): Promise<Page>;
  readonly complaints: string[];
  /** A window whose pages share their connections and cookies; whoever asks for it closes it. */
  together(options?: Parameters<Browser['newContext']>[0]): Promise<BrowserContext>;
  /** The origins that were asked. */
  readonly origins: ReadonlySet<string>;
  /** Leaves a picture in the folder of WAYSTATE_SCREENSHOTS, if that is set. */
  picture(page: Page, name: string): Promise<void>;
  readonly check: typeof check;
}

/** Turns the overview of a machine into its detailed drawing. */
export async function showDetails(page: Page): Promise<void> {
  await page.locator('.diagram .overview').waitFor();
  await page.getByRole('button', { name: 'Details', exact: true }).click();
  await page.locator('.diagram svg:not(.overview)').waitFor();
}

/** Starts a browser before the tests that surround the call, and closes each page after its test. */
export function browsing(): Browsing {
  let browser: Browser;
  const pages: Page[] = [];
  const complaints: string[] = [];
  const origins = new Set<string>();
  beforeAll(async () => {
    browser = await launch();
  });
  afterAll(() => browser.close());
  afterEach(async () => {
    await Promise.all(pages.splice(0).map((page) => page.close()));
    complaints.length = 0;
    origins.clear();
  });
  return {
    complaints,
    origins,
    together: (options) => browser.newContext(options),
    async open(address, options = {}) {
      const page = await browser.newPage({ viewport: { width: 1280, height: 860 }, ...options });
      pages.push(page);
      page.setDefaultTimeout(30_000); // before the test itself is over, so that it is said what was waited for
      page.on('pageerror', (error) => complaints.push(error.message));
      page.on('console', (message) => message.type() === 'error' && complaints.push(message.text()));
      page.on('request', (request) => origins.add(new URL(request.url()).origin));
      await page.goto(address);
      return page;
    },
    picture,
    check,
  };
}

async function picture(page: Page, name: string): Promise<void> {
  if (pictures !== undefined) await page.screenshot({ path: join(pictures, `${name}.png`) });
}

/** Leaves a picture, and expects that the page is no wider than its window, and that axe finds nothing.
 *  @param hasAxe false where axe judges the same kind of page elsewhere, since it takes a second. With
 *  WAYSTATE_SCREENSHOTS it judges all. */
export async function check(page: Page, name: string, hasAxe = true): Promise<void> {
  await picture(page, name);
  const excess = await page.evaluate('document.documentElement.scrollWidth - document.documentElement.clientWidth');
  expect(excess, name).toBe(0);
  if (hasAxe || pictures !== undefined) expect.soft(await findingsOf(page), name).toEqual([]);
}
