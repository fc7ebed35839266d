/** The page of a cluster, in a browser. @module */
import { describe, expect, test } from 'vitest';
import { browsing, isInstalled } from '../../src/inspector/browser/browsing.ts';
import { person } from '../../src/inspector/looking.ts';
import { juliet, pair, romeo } from './pair.ts';

describe.skipIf(!isInstalled)('the inspector of a cluster in Chromium', () => {
  const browser = browsing();

  test(
    'an address leads to its home on another node, to its session and to its messages',
    { timeout: 120_000 },
    async () => {
      const { east, west } = await pair();
      const [, he] = [await person(west.server, juliet, 'balcony'), await person(east.server, romeo, 'orchard')];
      const page = await browser.open(east.server.inspector ?? '');
      await page.getByRole('link', { name: 'Cluster' }).click();
      await page.getByLabel('Address').fill(`${romeo}@localhost`);
      await page.keyboard.press('Enter');
      await page.getByText('belongs to shard 1 on west').waitFor();
      await browser.check(page, 'cluster');
      await page.getByRole('link', { name: 'Sessions' }).click();
      await page.getByRole('link', { name: `${romeo}@localhost/orchard` }).click();
      await page.getByText('At shard 1 on west').waitFor();
      he.send(`<presence/><message to='${juliet}@localhost' type='chat' id='m1'><body>Hello</body></message>`);
      await page.locator('.opened .messages summary').click();
      await page.getByText('at shard 0 on east').waitFor();
      await browser.picture(page, 'cluster-session');
      await page.getByRole('link', { name: 'Theorems' }).click();
      await page.getByRole('link', { name: 'On this server' }).click();
      await page.locator('.lights .holds').first().waitFor();
      expect(browser.complaints).toEqual([]);
      await page.close();
    },
  );
});
