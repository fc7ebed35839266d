/** Debian's Chromium, for tests and benchmarks. Not here: the pages of a test (browsing.ts). @module */
import { existsSync } from 'node:fs';
import { chromium } from 'playwright-core';
import type { Browser } from 'playwright-core';

/** The package chromium-headless-shell is the same engine, and takes half the time: it makes no window around each
 *  page. */
const shell = '/usr/lib/chromium/chromium-headless-shell';
const executablePath = existsSync(shell) ? shell : '/usr/bin/chromium';

/** Whether there is one; where WAYSTATE_REQUIRE_ALL is set it is a failure that there is none
 *  (browser.long.test.ts). */
export const isInstalled = existsSync(executablePath);

/** With the network and the compositor in the browser's own process, a page's requests pass fewer processes. */
const fewerProcesses = ['--in-process-gpu', '--enable-features=NetworkServiceInProcess2'];

/** Starts it. */
export const launch = (): Promise<Browser> =>
  chromium.launch({
    executablePath,
    args: ['--no-sandbox', '--disable-gpu', '--disable-dev-shm-usage', ...fewerProcesses],
  });
