/** The page shows the inbox of an account whose phone is detached, of a live server and in Play. @module */
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { RunningServer } from '../../../../src/server/running-server.ts';
import { lookedAt, person } from '../looking.ts';
import { browsing, isInstalled, showDetails } from './browsing.ts';

describe.runIf(isInstalled)('an inbox, in a browser', () => {
  const { open, check, complaints, picture } = browsing();
  let server: RunningServer;
  beforeEach(async () => {
    ({ server } = await lookedAt());
  });
  afterEach(() => server.stop());

  test('the messages of a detached phone are listed in order, and are received when the desk has them', async () => {
    const romeo = await person(server, 'romeo', 'orchard');
    const phone = await person(server, 'juliet', 'phone');
    await phone.send("<presence/><enable xmlns='urn:xmpp:sm:3' resume='true'/>").hears('<enabled');
    for (const id of ['first', 'second'])
      romeo.send(`<message to='juliet@localhost' type='chat' id='${id}'><body>Lady</body></message>`);
    await phone.hears('second');
    phone.socket.destroy();
    const page = await open(server.inspector ?? '');
    await page.getByRole('button', { name: /^Accounts/ }).click();
    await page.locator('.row', { hasText: '2 waiting' }).getByRole('link', { name: 'juliet@localhost' }).click();
    const inbox = page.getByRole('region', { name: 'Inbox' });
    await inbox.getByText('(detached)').first().waitFor();
    const line = (id: string): unknown =>
      expect.stringMatching(`open.*from romeo@localhost/orchard id ${id}copy at juliet@localhost/phone`);
    expect(await inbox.getByRole('listitem').allTextContents()).toEqual([line('first'), line('second')]);
    await picture(page, 'inbox');
    const desk = await person(server, 'juliet', 'desk');
    await desk.send('<presence/>').hears('second');
    await page.locator('.row .waiting').waitFor({ state: 'hidden' });
    await inbox.getByText('No message is owed.').waitFor();
    await inbox.getByTitle('message 2: received').waitFor();
    await page.locator('.entry', { hasText: 'save.confirmed' }).first().waitFor();
    await page.locator('.card.m-ledger .state', { hasText: 'saved' }).waitFor();
    await picture(page, 'inbox-empty');
    await inbox.getByRole('link', { name: 'message', exact: true }).click();
    await page.locator('.diagram svg[data-machine="message"]').waitFor();
    await showDetails(page);
    await page.locator('svg [data-event="copy.seen"]').first().waitFor({ state: 'attached' });
    await picture(page, 'inbox-diagram');
    expect(complaints).toEqual([]);
  });

  test('at 1280 pixels the name of a session with a backlog stays on one line', async () => {
    const romeo = await person(server, 'romeo', 'orchard');
    const phone = await person(server, 'juliet', 'phone');
    await phone.send("<presence/><enable xmlns='urn:xmpp:sm:3' resume='true'/>").hears('<enabled');
    romeo.send("<message to='juliet@localhost' type='chat'><body>Lady</body></message>");
    await phone.hears('Lady');
    const page = await open(server.inspector ?? '');
    const name = page.locator('.row', { hasText: '1 waiting' }).getByRole('link', { name: 'juliet@localhost/phone' });
    await name.click();
    await page.locator('.live.has-open .row.is-open').waitFor();
    await check(page, 'backlog', false);
    const other = page.locator('.row').getByRole('link', { name: 'romeo@localhost/orchard' });
    const [height, usual] = [(await name.boundingBox())?.height, (await other.boundingBox())?.height];
    expect(height).toBe(usual);
    expect(height).toBeLessThan(30);
  });

  test('Play shows what waits for a client whose line is cut', async () => {
    const page = await open(`${server.inspector}#/play/server`);
    const client = (who: string) => page.getByRole('region', { name: who, exact: true });
    await client('romeo/orchard').getByRole('button', { name: 'Make it resumable' }).click();
    await client('romeo/orchard').getByRole('button', { name: 'Cut the line' }).click();
    await client('juliet/balcony').getByRole('button', { name: 'Send', exact: true }).click();
    await page.getByRole('region', { name: 'Inbox' }).getByText('romeo@localhost/orchard (detached)').waitFor();
    await picture(page, 'inbox-play');
    expect(complaints).toEqual([]);
  });
});
