/** A room's message in "Why", in a real browser on the default server: its recipients, and the questions about a user
 *  who got no copy. Not here: each reason (views/story.test.ts). @module */
import { afterEach, describe, expect, onTestFinished, test } from 'vitest';
import { configure, enter, groupchat, room, subscribe } from '../../core/modules/rooms/venue.ts';
import { lookedAt, person } from '../looking.ts';
import { browsing, isInstalled, looks } from './browsing.ts';

const block = `<iq id="b" type="set"><block xmlns="urn:xmpp:blocking"><item jid="${room}"/></block></iq>`;
const nick = '<b>Jules</b>';

/** Juliet and Paris are in the room. Romeo and Tybalt have subscribed and are away, and Tybalt blocks it. */
async function verona() {
  const { server } = await lookedAt();
  onTestFinished(() => server.stop());
  const juliet = await person(server, 'juliet', 'balcony');
  await juliet.send(enter(nick.replaceAll('<', '&lt;')) + configure({ persistentroom: 1 })).hears('id="q"');
  await (await person(server, 'paris', 'hall')).send(enter('Paris')).hears('code="110"');
  for (const name of ['romeo', 'tybalt']) {
    const peer = await person(server, name, 'street');
    await peer.send(subscribe(name)).hears('id="q"');
    if (name === 'tybalt') await peer.send(block).hears('id="b"');
    await peer.send('</stream:stream>').hears('</stream:stream>');
  }
  const say = (id: string) => juliet.send(groupchat('<body>It is the east</body>', id)).hears(`id="${id}"`);
  return { server, say, address: server.inspector ?? '' };
}

describe.runIf(isInstalled)("the recipients of a room's message, in a browser", () => {
  const { open, check, complaints } = browsing();
  afterEach(() => expect(complaints).toEqual([]));

  test.each(looks)('are under the id of its author, and any other user can be asked about: %s', async (name, look) => {
    const { server, say, address } = await verona();
    const page = await open(`${address}#/why`, look);
    await page.getByText('No message has failed or waits.').waitFor();
    await say('east');
    await page.getByLabel('Find a message').fill('id:east');
    const row = page.locator('.rows > .message');
    await row.getByText('1 dropped, 1 stored, 2 delivered').click();
    await row.getByText(`${room}/${nick}`).waitFor();
    const recipients = row.getByLabel('Recipients').locator('summary');
    const lines = async () => (await recipients.allInnerTexts()).map((text) => text.replaceAll(/\s+/g, ' ').trim());
    await expect
      .poll(lines, { timeout: 20_000 })
      .toEqual([
        'tybalt@localhost dropped blocked by the recipient',
        'romeo@localhost stored recipient is offline',
        'juliet@localhost/balcony delivered',
        'paris@localhost/hall delivered',
      ]);
    await recipients.getByText('romeo@localhost').click();
    await row.getByText('romeo@localhost had no session that could take it.').waitFor();
    await check(page, `recipients-${name}`);

    const user = row.getByLabel('Ask about a user');
    await user.fill('nurse@localhost');
    (await person(server, 'romeo', 'orchard')).send('<presence/>');
    await row.getByText('Sent from the store to romeo@localhost/orchard.').waitFor();
    await row.getByText('1 dropped, 3 delivered').waitFor();
    await user.press('Enter');
    await row.getByText('nurse@localhost was sent no copy: not in the room, and not subscribed.').waitFor();
    await row.getByText('No subscription to the room.').waitFor();
    await check(page, `no-copy-${name}`);
    await row.getByRole('button', { name: 'All recipients' }).click();
    await recipients.getByText('paris@localhost/hall').waitFor();

    await row.getByRole('link', { name: 'link to this message' }).click();
    await page.locator('.one-message .recipient').getByText('blocked by the recipient').waitFor();
    await check(page, `recipients-alone-${name}`, false);
  });

  test('are known from before the page was opened, as are its subscribers and how a user stands to it', async () => {
    const { say, address } = await verona();
    await say('early');
    const page = await open(`${address}#/why`);
    await page.getByText('1 dropped, 1 stored, any others not recorded').click();
    await page.getByText('Who else was sent it is not recorded.').waitFor();

    const question = page.getByRole('region', { name: 'Who gets the messages of a room' });
    const ask = async (user: string): Promise<void> => {
      await question.getByLabel('Why does').fill(user);
      await question.getByLabel('get nothing from').fill(room);
      await question.getByRole('button', { name: 'Explain' }).click();
    };
    await ask('romeo@localhost');
    await question.getByText('At present the room sends romeo@localhost its messages.').waitFor();
    await ask('romeo');
    await question.getByText('Give the address of a user').waitFor();
    expect(complaints.splice(0)).toEqual([expect.stringContaining('400')]);
    await page.evaluate("location.hash = '#/live/find/room/'");
    await page.getByTitle('subscriber romeo@localhost: subscribed').waitFor();
  });
});
