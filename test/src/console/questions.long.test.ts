/** What the console asks before a change that takes something away, and what it shows of waiting messages, in Debian's
 *  Chromium. Not here: the refusals behind the questions (../server/operations/consent.long.test.ts). @module */
import type { Page } from 'playwright-core';
import { afterEach, describe, expect, test } from 'vitest';
import { act, button, follow, rowsOf, sees, settled, unfold } from '../../system/package/console.ts';
import { chat, until } from '../embedded/embedded.ts';
import { browsing, isInstalled, looks } from '../inspector/browser/browsing.ts';
import { withConsole } from './client.ts';

const room = 'hall@rooms.localhost';
const dialogOf = (page: Page, name: string) => page.getByRole('dialog', { name, exact: true });

describe.runIf(isInstalled)("the console's questions in Chromium", () => {
  const browser = browsing();
  // Chromium also logs each refusal of the API.
  afterEach(() => expect(browser.complaints.filter((line) => !/status of 40[049]/.test(line))).toEqual([]));

  async function opened(hash: string, look: Parameters<typeof browser.open>[1] = looks[0][1]) {
    const started = await withConsole({ inspector: { port: 0 }, rooms: { limits: { occupants: 40 } } });
    const { admin, console: link } = started.server;
    await admin.rooms.create({ room });
    return { ...started, admin, page: await browser.open(`${link}${hash}`, look) };
  }

  async function saveAsTemporary(page: Page): Promise<void> {
    await settled(page);
    await button(page, 'Change settings').click();
    await page.getByLabel('Persistent').uncheck();
    await button(page, 'Save').click();
  }

  test.each(looks)('unticking Persistent on an empty room asks what Destroy asks: %s', async (name, look) => {
    const { page, admin } = await opened(`#/rooms/${room}`, look);
    await saveAsTemporary(page);
    const question = dialogOf(page, `Destroy ${room}?`);
    await question.getByText('Its archive, its members and its bans are deleted.').waitFor();
    await browser.check(page, `question-empty-room-${name}`);
    // A second press of Enter must not confirm.
    await page.keyboard.press('Enter');
    await question.waitFor({ state: 'detached' });
    expect([await page.getByLabel('Persistent').isChecked(), (await admin.rooms.list()).total]).toEqual([false, 1]);
    await button(page, 'Save').click();
    await button(question, 'Destroy the room').click();
    await sees(page, `Destroyed ${room}.`);
    await sees(page, 'There are no rooms yet.');
  });

  test('on an occupied room it asks about the archive', async () => {
    const { page, online } = await opened(`#/rooms/${room}`);
    const romeo = await online('romeo');
    romeo.send(`<presence to="${room}/r"><x xmlns="http://jabber.org/protocol/muc"/></presence>`);
    await until(romeo, '<subject');
    await saveAsTemporary(page);
    await dialogOf(page, `Delete the archive of ${room}?`).waitFor();
    await browser.picture(page, 'question-occupied-room');
    await button(page, 'Make the room temporary').click();
    await sees(page, 'Saved the settings.');
  });

  test.each([
    ['owner', 'romeo@localhost is the only owner'],
    ['outcast', 'romeo@localhost is an outcast'],
  ] as const)('adding the %s as a member names that affiliation', async (affiliation, text) => {
    const { page, admin } = await opened(`#/rooms/${room}`);
    const present = async () => (await admin.rooms.members({ room })).items[0]?.affiliation;
    await admin.rooms.setMember({ room, account: 'romeo', affiliation });
    await act(page, 'Add a member', { Account: 'romeo' });
    await dialogOf(page, 'Change the affiliation of romeo?').getByText(text).waitFor();
    await browser.picture(page, `question-${affiliation}`);
    expect(await present()).toBe(affiliation);
    await button(page, 'Change it to member').click();
    await sees(page, 'Set the affiliation of romeo@localhost.');
    expect(await present()).toBe('member');
  });

  test('a second invitation asks, and the list and the audit trail follow', async () => {
    const { page, admin } = await opened('#/invitations');
    await admin.invitations.create({ name: 'paris' });
    await act(page, 'Invite somebody', { Name: 'paris' });
    await dialogOf(page, 'Replace the invitation for paris?').getByText('Its link stops working').waitFor();
    await browser.picture(page, 'question-invitation');
    await button(page, 'Replace the link').click();
    await button(page, 'Close').click();
    await expect.poll(() => rowsOf(page)).toHaveLength(1);
    await admin.accounts.add({ account: 'paris' });
    await page.reload();
    await sees(page, 'No invitation is open.');
    await follow(page, 'Audit');
    await sees(page, 'create-invitation');
  });

  test('a value out of range is refused with its field and its range', async () => {
    const { page, admin } = await opened(`#/rooms/${room}`);
    const range = 'Occupant limit must be an integer from 1 to 40.';
    for (const [fields, refusal] of [
      [{ 'Occupant limit': '99999' }, range],
      [{ 'Occupant limit': '0' }, range],
      [{ 'Occupant limit': '' }, range],
      [{ Language: 'not a tag!' }, '"language" must be empty, or a language tag such as en or pt-BR.'],
    ] as const) {
      await act(page, 'Change settings', fields);
      await page.getByRole('dialog').getByRole('alert').getByText(refusal).waitFor();
      await browser.picture(page, `refusal-${Object.keys(fields).join()}`);
      await button(page, 'Cancel').click();
    }
    await act(page, 'Change settings', { 'Occupant limit': '30', Language: 'de' });
    await sees(page, 'Saved the settings.');
    expect(await admin.rooms.describe({ room })).toMatchObject({ maxUsers: 30, language: 'de' });
  });

  test('the pages show a negative priority, what waits, and that it has gone', async () => {
    const { page, admin, online, server } = await opened('#/accounts/romeo@localhost');
    const romeo = await online('romeo');
    romeo.send('<presence><priority>-1</priority></presence>');
    await until(romeo, '<priority');
    (await online('nurse')).send(chat('romeo', 'kept'));
    await expect.poll(async () => (await admin.accounts.waiting({ account: 'romeo' })).count).toBe(1);
    await page.reload();
    await sees(page, 'Gets no waiting messages');
    await browser.check(page, 'priority-console');
    const inspector = await browser.open(`${server.inspector}#/live`, looks[0][1]);
    await sees(inspector, 'priority -1');
    await browser.picture(inspector, 'priority-inspector-list');
    await inspector.getByRole('link', { name: 'romeo@localhost/here' }).first().click();
    await sees(inspector, 'Priority -1: it gets no stored messages');
    await sees(inspector, '1 message waits in the store.');
    await browser.picture(inspector, 'priority-inspector');

    await admin.accounts.remove({ account: 'romeo' });
    await follow(page, 'Messages');
    await unfold(page, 'account was removed');
    await browser.check(page, 'removed-console');
    await inspector.evaluate("location.hash = '#/why'");
    await sees(inspector, 'account was removed');
  });
});
