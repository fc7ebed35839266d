/** The console's warning after a removal under a directory, in Chromium. @module */
import { expect, onTestFinished, test } from 'vitest';
import { isInstalled, launch } from '../inspector/browser/chromium.ts';
import { fakeDirectory } from '../server/logins/fake-directory.ts';
import { withConsole } from './client.ts';

test.runIf(isInstalled)('the warning stays until it is closed, and the list of accounts follows', async () => {
  const ldap = { url: await fakeDirectory({ search: () => ({}) }), startTls: false, base: 'o=people' };
  const [{ server }, browser] = await Promise.all([withConsole({ ldap }, ['romeo']), launch()]);
  onTestFinished(() => browser.close());
  const page = await browser.newPage();
  const press = (name: string) => page.getByRole('button', { name, exact: true }).click();
  await page.goto(`${server.console}#/accounts/romeo%40localhost`);
  await press('Remove');
  await press('Remove the account');
  await page.getByRole('dialog').getByText('can log in again').waitFor();
  expect(page.url()).toContain('romeo');
  await press('Close');
  await page.waitForURL(/#\/accounts\/?$/);
});
