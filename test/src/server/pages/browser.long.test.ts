/** The public pages in Chromium. With WAYSTATE_SCREENSHOTS naming a folder, pictures of the pages are
 *  left there. @module */
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { expect, onTestFinished, test } from 'vitest';
import { isInstalled, launch } from '../../inspector/browser/chromium.ts';
import { serve } from './visiting.ts';

const pictures = process.env['WAYSTATE_SCREENSHOTS'];
const skipped = isInstalled ? '' : " (skipped: Debian's chromium is not installed)";
const userAgent = 'Mozilla/5.0 (Linux; Android 10; K) AppleWebKit/537.36 Chrome/140.0.0.0 Mobile Safari/537.36';

/** Checks the heading, and that nothing is wider than the phone. */
async function lookAt(page: Page, name: string, heading: string): Promise<void> {
  await page.getByRole('heading', { name: heading }).waitFor();
  expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(390);
  if (pictures === undefined) return;
  for (const width of [1440, 390])
    for (const colorScheme of ['dark', 'light'] as const) {
      await Promise.all([page.setViewportSize({ width, height: 844 }), page.emulateMedia({ colorScheme })]);
      await page.screenshot({ path: join(pictures, `${name}-${width}-${colorScheme}.png`), fullPage: true });
    }
}

test.runIf(isInstalled)(`a relative signs up on a phone, and her uploads run no script${skipped}`, async () => {
  const [{ invite, logIn, passwordLink }, browser] = await Promise.all([serve(), launch()]);
  onTestFinished(() => browser.close());
  const page = await browser.newPage({ viewport: { width: 390, height: 844 }, userAgent });
  const complaints: string[] = [];
  page.on('console', (message) => void complaints.push(message.text()));
  const send = async (password: string) => {
    for (const field of await page.locator('[type=password]').all()) await field.fill(password);
    await page.getByRole('button').click();
  };

  const url = await invite({ contact: 'juliet' });
  const computer = await browser.newPage({ viewport: { width: 390, height: 844 } });
  await computer.goto(url);
  await lookAt(computer, 'invitation-computer', 'You are invited to chat');
  expect(await computer.getByRole('img', { name: 'QR code' }).isVisible()).toBe(true);
  await page.goto(url);
  await lookAt(page, 'invitation', 'You are invited to chat');
  const stores = await page.getByRole('link').allInnerTexts();
  expect(stores).toEqual(['Google Play', 'F-Droid (free)', 'Open in the app']);
  await page.getByLabel('Choose a user name').fill('Juliet');
  await send('a long secret');
  await expect.poll(() => page.locator('input:focus[aria-invalid]').inputValue()).toBe('Juliet');
  await lookAt(page, 'refused', 'You are invited to chat');
  await page.getByLabel('Choose a user name').fill('Angelica');
  await send('a long secret');
  await lookAt(page, 'created', 'Your account is ready');
  await page.goto(url);
  await lookAt(page, 'used', 'This invitation no longer works');

  await page.goto(await passwordLink('angelica'));
  await lookAt(page, 'password', 'Choose a new password');
  await send('a rose is a rose');
  await lookAt(page, 'changed', 'Your new password is set');
  await page.goto(new URL(url).origin);
  await lookAt(page, 'home', 'This is a chat server');
  expect(complaints.filter((text) => !/status of 4(04|22)/.test(text))).toEqual([]);

  const user = await logIn('angelica', 'a rose is a rose');
  const body = '<svg xmlns="http://www.w3.org/2000/svg"><script>console.log("ran")</script></svg>';
  const fates = [];
  for (const type of ['text/html', 'image/svg+xml', 'text/plain']) {
    const file = `filename="a.html" size="${body.length}" content-type="${type}"`;
    const request = `<request xmlns="urn:xmpp:http:upload:0" ${file}/>`;
    const put = (await user.must('get', request, 'upload.localhost'))!.getChild('put')!;
    expect(new URL(put.attrs.url!).origin).toBe(new URL(url).origin);
    const headers = { Authorization: put.getChildText('header')!, 'Content-Type': type };
    expect((await fetch(put.attrs.url!, { method: 'PUT', body, headers })).status).toBe(201);
    // A sandboxed document has the origin "null".
    fates.push(
      await page.goto(put.attrs.url!).then(
        () => page.evaluate('origin'),
        (error: Error) => error.message,
      ),
    );
  }
  for (const fate of fates) expect(fate).toMatch(/^null$|Download is starting/);
  expect(complaints).not.toContain('ran');
});
