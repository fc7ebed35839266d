/** The console of the installed package in Debian's Chromium. Not here: whom its routes refuse (test/src/console).
 *  @module */
import type { Locator } from 'playwright-core';
import { encode } from 'uqr';
import { describe, expect, onTestFinished, test } from 'vitest';
import { referenceProgram } from '../clients/claims.ts';
import { startClient } from '../clients/client.ts';
import { password } from '../clients/server.ts';
import { subscribe } from '../../src/core/modules/rooms/venue.ts';
import { until } from '../../src/embedded/embedded.ts';
import { isInstalled } from '../../src/inspector/browser/browsing.ts';
import { act, button, follow, installedConsole, logIn, rowsOf, sees, settled, unfold } from './console.ts';

const hostile = '<img src=x onerror=alert(1)>';

describe.runIf(isInstalled)('the console in Chromium', () => {
  const { browser, site, open, connect } = installedConsole();

  test('an administrator invites a user, sees her log in, explains her lost message and disables her', async () => {
    const page = await logIn(await open(''));
    await act(page, 'Invite somebody', { Name: 'maria' });
    await button(page, 'Copy: Link').click();
    await sees(page, 'Copied.');
    const link = await page.evaluate<string>('navigator.clipboard.readText()');
    const pixels = "document.querySelector('.qr').getContext('2d').getImageData(0, 0, SIZE, SIZE).data";
    const { data, size } = encode(link, { border: 4 });
    const reds = await page.evaluate(`[...${pixels.replaceAll('SIZE', String(size))}].filter((_, n) => n % 4 === 0)`);
    expect(reds).toEqual(data.flat().map((isDark) => (isDark ? 0 : 255)));
    await button(page, 'Close').click();

    const landing = await browser.open(link);
    for (const label of ['Choose a password', 'Type the password again'])
      await landing.getByLabel(label).fill(password);
    await button(landing, 'Create my account').click();
    await sees(landing, 'Your account is ready');
    const maria = startClient(referenceProgram, {
      NODE_EXTRA_CA_CERTS: site.certificate,
    });
    onTestFinished(() => maria.end());
    const service = `xmpp://localhost:${site.addresses['c2s']?.split(':').at(-1)}`;
    const { jid } = await maria.connect({ service, username: 'maria', password, resource: 'phone' });

    await follow(page, 'Sessions');
    const session = page.getByRole('row').filter({ hasText: jid });
    expect(await session.textContent()).toMatch(/127\.0\.0\.1.*TCP, TLSv1\.3/);

    await maria.message('rosaline@localhost', 'Where are you?');
    await follow(page, 'Messages');
    await page.getByLabel('Sender').fill('maria');
    await unfold(page, '→ rosaline@localhost');
    await sees(page, 'There is no account rosaline@localhost');
    expect(await page.content()).not.toContain('Where are you?');

    await follow(page, 'Accounts');
    await page.getByLabel('Search accounts').fill('mar');
    await follow(page, 'maria@localhost');
    await page.getByRole('table', { name: 'Devices' }).getByText(jid).waitFor();
    await sees(page, 'No client has received these');
    await act(page, 'Disable');
    await sees(page, 'Its logins are refused');
    await expect(connect('maria', 'tablet')).rejects.toThrow('account-disabled');
    await expect
      .poll(() =>
        button(page, 'Refresh')
          .click()
          .then(() => page.getByText('The account has no session.').count()),
      )
      .toBe(1);
    await expect
      .poll(() => site.log.find(({ action }) => action === 'disable-user'))
      .toMatchObject({ by: 'prince@localhost', targets: ['maria@localhost'] });

    await settled(page);
    await button(page, 'Enable').click();
    await sees(page, 'Enabled maria@localhost.');
    await settled(page);
    await page.getByRole('button', { name: /^Revoke/ }).click();
    await button(page.getByRole('dialog'), 'Revoke').click();
    await sees(page, 'No device has a token');
  });

  test("users' names are shown as text", async () => {
    const escaped = hostile.replace('<', '&lt;');
    const tybalt = await connect('tybalt', escaped);
    tybalt.send(`<message to="nobody@localhost" type="chat" id="${escaped}"><body>Boy!</body></message>`);
    await until(tybalt, 'service-unavailable');
    const page = await logIn(await open('#/messages?from=tybalt'));
    const showsText = async (text: string): Promise<void> => {
      await sees(page, text);
      expect(await page.locator(':is(main, dialog, #notice) img').count()).toBe(0);
    };
    await unfold(page, '→ nobody@localhost');
    await showsText(`id ${hostile}`);
    await follow(page, 'Rooms');
    await act(page, 'Create a room', { Address: 'square', Name: hostile });
    await showsText(hostile);
    await page.goto(`${site.url}/#/accounts/${encodeURIComponent(hostile)}`);
    await showsText(hostile);
    await follow(page, 'Sessions');
    await showsText(`tybalt@localhost/${hostile}`);
    await act(page, `End: tybalt@localhost/${hostile}`);
    await showsText(`Ended tybalt@localhost/${hostile}.`);
    await expect.poll(() => tybalt.hasEnded).toBe(true);
  });

  test('by keyboard alone, an administrator logs in, finds an account and removes it', async () => {
    const page = await open('');
    const { keyboard } = page;
    const hasFocus = (target: Locator): Promise<boolean> => target.and(page.locator(':focus')).count().then(Boolean);
    async function tabTo(target: Locator, key = 'Tab'): Promise<void> {
      await target.waitFor();
      for (let presses = 0; !(await hasFocus(target)); presses += 1) {
        expect(presses).toBeLessThan(20);
        await keyboard.press(key);
      }
    }
    await page.locator('input:focus').waitFor();
    await keyboard.type('prince');
    await keyboard.press('Tab');
    await keyboard.type(`${password}\n`);
    await tabTo(page.getByRole('link', { name: 'Accounts' }), 'Shift+Tab');
    await keyboard.press('Enter');
    await sees(page, 'guest00');
    await keyboard.type('/guest59');
    await tabTo(page.getByRole('link', { name: 'guest59@localhost' }));
    await keyboard.press('Enter');
    await tabTo(button(page, 'Remove'));
    await keyboard.press('Enter');
    // Enter on the dialog cancels it, and the focus returns.
    await button(page, 'Cancel').and(page.locator(':focus')).waitFor();
    await keyboard.press('Enter');
    await button(page, 'Remove').and(page.locator(':focus')).waitFor();
    await keyboard.press('Enter');
    await tabTo(button(page, 'Remove the account'), 'Shift+Tab');
    await keyboard.press('Enter');
    await page.getByRole('status').getByText('Removed guest59@localhost.').waitFor();
    await expect(connect('guest59', 'gone')).rejects.toThrow('not-authorized');
  });

  test('a search and its page survive a reload, the back button and the end of the session', async () => {
    const page = await logIn(await open('#/accounts?search=guest'), 'nurse');
    const firstRow = () => expect.poll(async () => (await rowsOf(page))[0]);
    await button(page, 'Next').click();
    await firstRow().toBe('guest50@localhost');
    await page.reload();
    await sees(page, '51–');
    await page.goBack();
    await firstRow().toBe('guest00@localhost');

    const other = await logIn(await open('#/accounts/nurse@localhost'));
    await act(other, 'Set the password', { Password: 'a new one' });
    await sees(other, 'Set the password of nurse@localhost.');
    await button(page, 'Next').click();
    await sees(page, 'Your session has ended.');
    await logIn(page, 'nurse');
    await page.locator('form [role=alert]:not(:empty)').waitFor();
    await logIn(page, 'nurse', 'a new one');
    await firstRow().toBe('guest50@localhost');

    await page.context().setOffline(true);
    await button(page, 'Previous').click();
    await sees(page, 'The server does not answer.');
    browser.complaints.length = 0;
    await page.context().setOffline(false);
    await button(page, 'Try again').click();
    await firstRow().toBe('guest00@localhost');
    await button(page, 'Log out').click();
    await button(page, 'Log in').waitFor();
    await page.reload();
    await button(page, 'Log in').waitFor();
  });

  test('rooms, servers, tokens, invitations and accounts are managed on a phone, and no view is wider', async () => {
    const guest = await connect('guest01', 'listening');
    const page = await logIn(await open(''));
    await page.setViewportSize({ width: 390, height: 800 });
    const shows = async (text: string): Promise<void> => {
      await sees(page, text);
      expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(390);
    };
    await shows('Healthy');
    await act(page, 'Send an announcement', { Announcement: 'Keep the peace' });
    await until(guest, 'Keep the peace');
    await act(page, 'Clear a login delay', { 'IP address': 'Verona' });
    await shows('is not an IP address');
    await button(page, 'Cancel').click();

    await follow(page, 'Rooms');
    await button(page, 'Create a room').click();
    const form = page.getByRole('dialog');
    const [membersOnly, whois] = [form.getByLabel('Members only'), form.getByLabel('Show addresses to')];
    expect(await whois.inputValue()).toBe('moderators');
    await membersOnly.check();
    expect(await whois.inputValue()).toBe('anyone');
    await whois.selectOption('moderators');
    await membersOnly.uncheck();
    await membersOnly.check();
    expect(await whois.inputValue()).toBe('moderators');
    await whois.selectOption('anyone');
    await form.getByLabel('Address', { exact: true }).fill('feast');
    await form.locator('.primary').click();
    await shows('Possible');
    expect(await page.getByText('Not possible').count()).toBe(0);
    await act(page, 'Change settings', { Name: 'The feast', 'New password': 'mask' });
    await shows('With the password');
    await act(page, 'Remove the password');
    await page.getByText('With the password').waitFor({ state: 'detached' });
    await shows('The feast');
    await act(page, 'Add a member', { Account: 'guest01' });
    await expect.poll(() => rowsOf(page)).toEqual(['guest01@localhost']);
    guest.send(subscribe('Masker', '', ['subscribers'], 'feast@rooms.localhost'));
    await until(guest, 'type="result"');
    await follow(page, 'Accounts');
    await follow(page, 'guest01@localhost');
    await button(page, 'Show subscriptions').click();
    await follow(page, 'feast@rooms.localhost');
    await act(page, 'Unsubscribe: guest01@localhost');
    await shows('Nobody is subscribed.');
    await until(guest, '<unsubscribe');
    await act(page, 'Destroy');
    await shows('Destroyed feast@rooms.localhost.');

    await follow(page, 'Other servers');
    await act(page, 'Block a server', { Domain: 'mantua.test' });
    await shows('Blocked mantua.test.');
    await act(page, 'Test a server', { Domain: 'mantua.test' });
    await shows('mantua.test is blocked.');
    await button(page, 'Close').click();
    await button(page, 'Unblock: mantua.test').click();
    await shows('No server is blocked.');

    await follow(page, 'Tokens');
    await act(page, 'Create a token', { Name: 'billing' });
    const token = await page.getByLabel('Token', { exact: true }).inputValue();
    const headers = { authorization: `Bearer ${token}` };
    const status = async () =>
      (await page.request.post(`${site.url}/api/v1/tokens/list`, { headers, data: {} })).status();
    expect(await status()).toBe(200);
    await button(page, 'Close').click();
    await act(page, 'Revoke: billing');
    await shows('There are no tokens.');
    expect(await status()).toBe(401);

    await follow(page, 'Invitations');
    await act(page, 'Invite somebody', { Name: 'paris' });
    await button(page, 'Close').click();
    await act(page, 'Revoke: paris');
    await shows('No invitation is open.');

    await follow(page, 'Accounts');
    await act(page, 'Add an account', { Name: 'peter' });
    await act(page, 'Make a password link');
    const landing = await browser.open(await page.getByLabel('Link', { exact: true }).inputValue());
    expect(await landing.getByLabel('Your chat address').inputValue()).toBe('peter@localhost');
    await button(page, 'Close').click();
    await act(page, 'Revoke: peter@localhost');
    await shows('No password link is open.');
    await act(page, 'Set the display name', { Name: 'Simon Catling' });
    await shows('Saved the display name.');

    await follow(page, 'Groups');
    await act(page, 'Create a group', { Name: 'Cooks/Servants', Room: 'kitchen' });
    await act(page, 'Add a member', { Account: 'peter' });
    await shows('Simon Catling');
    await follow(page, 'Audit');
    await shows('add-group-member');
  });
});
