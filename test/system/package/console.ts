/** A server of the installed package whose console is as a public server has it, with HTTPS and passwords and without
 *  the inspector, and what an administrator does on its page. @module */
import { join } from 'node:path';
import type { Locator, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, expect, onTestFinished } from 'vitest';
import { spawnServer, type Facts, type ServerProcess } from '../../src/cli/server-process.ts';
import { createAccounts, password } from '../clients/server.ts';
import { browsing } from '../../src/inspector/browser/browsing.ts';
import { freePort } from '../../support/free-port.ts';
import { Connection } from '../../support/world/connection.ts';
import { Project } from './installed.ts';

const guests = Array.from({ length: 60 }, (_, n) => `guest${String(n).padStart(2, '0')}`);

export const button = (within: Page | Locator, name: string): Locator =>
  within.getByRole('button', { name, exact: true });
export const follow = (page: Page, name: string): Promise<void> =>
  page.getByRole('link', { name, exact: true }).click();
export const sees = (page: Page, text: string): Promise<void> => page.getByText(text).first().waitFor();
export const rowsOf = (page: Page): Promise<string[]> => page.locator('tbody th').allTextContents();

/** Waits until no list is loading: a click is lost if its target is replaced while the mouse button is down. */
export const settled = (page: Page): Promise<void> =>
  page.locator('.loaded[aria-busy=true]').first().waitFor({ state: 'detached' });

/** Unfolds a message. Its list updates itself, and so may lose a click at any time. */
export async function unfold(page: Page, hasText: string): Promise<void> {
  const isOpen = async (): Promise<boolean> => {
    await page.locator('summary', { hasText }).click();
    return (await page.locator('details[open]', { hasText }).count()) > 0;
  };
  await expect.poll(isOpen).toBe(true);
}

/** Presses a button of the view, fills in its dialog, and confirms that. */
export async function act(page: Page, name: string, fields: Readonly<Record<string, string>> = {}): Promise<void> {
  await settled(page);
  await button(page, name).click();
  const dialog = page.getByRole('dialog');
  for (const [label, value] of Object.entries(fields)) await dialog.getByLabel(new RegExp(`^${label}`)).fill(value);
  await dialog.locator('.primary').click();
}

export async function logIn(page: Page, account = 'prince', secret = password): Promise<Page> {
  await page.getByLabel('Account', { exact: true }).fill(account);
  await page.getByLabel('Password').fill(secret);
  await button(page, 'Log in').click();
  return page;
}

/** Starts the server and a browser before the tests that surround the call. `site` is filled in then. */
export function installedConsole() {
  const browser = browsing();
  let project: Project;
  let server: ServerProcess;
  const site = { url: '', certificate: '', addresses: {} as Facts, log: [] as readonly Facts[] };

  beforeAll(async () => {
    project = new Project();
    const [data, port] = [join(project.folder, 'data'), await freePort()];
    const url = `https://localhost:${port}`;
    await createAccounts(
      data,
      ['prince', 'nurse', 'tybalt', ...guests].map((name) => `${name}@localhost`),
    );
    const settings = {
      data,
      host: '127.0.0.1',
      ports: { c2s: 0, c2sTls: 0, s2s: 0, s2sTls: false, http: 0, https: false },
      s2s: { enabled: true },
      admins: ['prince@localhost', 'nurse@localhost'],
      inspector: { enabled: false, bodies: true },
      console: { port, url },
    };
    const program = join(project.folder, 'node_modules/waystate/dist/src/cli/main.js');
    server = spawnServer(['--config', project.write('waystate.json', JSON.stringify(settings))], { program });
    const certificate = join(data, 'tls/self-signed.crt');
    Object.assign(site, { url, certificate, addresses: await server.addresses, log: server.log });
  });
  afterAll(async () => {
    await server.stop();
    project.remove();
  });
  // Chromium also logs each refusal of the API, which the tests provoke. A breach of the content policy would be here.
  afterEach(() => expect(browser.complaints.filter((line) => !/status of 40[0149]/.test(line))).toEqual([]));

  const open = (hash: string): Promise<Page> =>
    browser.open(`${site.url}/${hash}`, {
      ignoreHTTPSErrors: true,
      permissions: ['clipboard-read', 'clipboard-write'],
    });

  async function connect(name: string, resource: string, secret = password): Promise<Connection> {
    const client = await Connection.open(site.addresses['c2sTls'], 'tls');
    onTestFinished(() => client.drop());
    await client.logIn(name, secret, resource);
    return client;
  }

  return { browser, site, open, connect };
}
