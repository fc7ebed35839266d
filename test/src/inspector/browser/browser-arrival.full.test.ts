/** "Why didn't this message arrive?", asked of the default server in a browser: one test for each cause. @module */
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, describe, expect, test } from 'vitest';
import type { Locator, Page } from 'playwright-core';
import type { JsonObject } from '../../../../src/config/config-source.ts';
import type { RunningServer } from '../../../../src/server/running-server.ts';
import { juliet as east, pair, romeo as west } from '../../../system/operators/pair.ts';
import type { Peer } from '../../runtime/peer.ts';
import { lookedAt, person } from '../looking.ts';
import { browsing, isInstalled } from './browsing.ts';

const chat = (to: string, id: string, type = 'chat'): string =>
  `<message to='${to}' type='${type}' id='${id}'><body>It is the east</body></message>`;
const blocking = (jid: string): string => `<block xmlns='urn:xmpp:blocking'><item jid='${jid}'/></block>`;
const refusal = (to: string, id: string): string =>
  `<message to='${to}' type='error' id='${id}'><error type='cancel'>`
  + "<not-acceptable xmlns='urn:ietf:params:xml:ns:xmpp-stanzas'/></error></message>";
const version = "<iq to='juliet@localhost/balcony' type='get' id='v'><query xmlns='jabber:iq:version'/></iq>";

let requests = 0;

/** Each request has its own id, because `hears` also finds an earlier answer. */
function set(peer: Peer, payload: string): Promise<string> {
  const id = `set-${(requests += 1)}`;
  return peer.send(`<iq type='set' id='${id}'>${payload}</iq>`).hears(`id="${id}"`);
}

describe.runIf(isInstalled)("why didn't this message arrive, in a browser", () => {
  const { open, complaints, picture } = browsing();
  let server: RunningServer | undefined;
  let romeo: Peer;
  let juliet: Peer;
  let page: Page;
  afterEach(async () => {
    expect(complaints).toEqual([]);
    await page.close();
    await server?.stop();
    server = undefined;
  });

  async function start(settings: JsonObject = {}): Promise<RunningServer> {
    ({ server } = await lookedAt(settings));
    romeo = await person(server, 'romeo', 'orchard');
    juliet = await person(server, 'juliet', 'balcony');
    return server;
  }

  const go = (part: string): Promise<unknown> => page.evaluate(`location.hash = ${JSON.stringify(part)}`);
  const rows = (): Locator => page.locator('.rows > .message');

  async function look({ inspector = '' }: RunningServer, options?: Parameters<typeof open>[1]): Promise<void> {
    page = await open(inspector, options);
    await go('#/live/find/message/');
    await page.getByText('known since').waitFor();
  }

  /** Unfolds the row whose first line has a text, and gives all that it says. */
  async function unfolded(headline: string | RegExp): Promise<string> {
    const row = rows().filter({ has: page.locator('summary', { hasText: headline }) });
    if ((await row.locator('details').getAttribute('open')) === null) await row.locator('summary').click();
    return (await row.innerText()).replaceAll(/\s+/g, ' ');
  }

  /** Juliet's telephone loses its network. */
  async function detach(): Promise<void> {
    await juliet.send("<enable xmlns='urn:xmpp:sm:3' resume='true'/>").hears('<enabled');
    juliet.socket.resetAndDestroy();
    await go('#/live/find/session/route:detached');
    await page.getByRole('link', { name: 'juliet@localhost/balcony' }).waitFor();
    await go('#/live/find/message/');
  }

  test('messages outlast 13 seconds at another view, and those sent meanwhile are there too', async () => {
    await look(await start());
    romeo.send(chat('juliet@localhost', 'before'));
    await rows().waitFor();
    await page.getByRole('link', { name: 'Why', exact: true }).click();
    await page.getByText('No message has failed or waits.').waitFor();
    await page.getByRole('link', { name: 'Machines', exact: true }).click();
    await sleep(13_000);
    romeo.send(chat('juliet@localhost', 'meanwhile'));
    await juliet.hears('id="meanwhile"');
    await go('#/live/find/message/');
    await rows().nth(1).waitFor();
    expect(await rows().locator('.hint code').allTextContents()).toEqual(['meanwhile', 'before']);
  }, 60_000);

  test('a misspelt recipient: no such account, and the error is part of the message', async () => {
    await look(await start());
    await romeo.send(chat('julet@localhost', 'm')).hears('service-unavailable');
    const text = await unfolded('bounced no such account service-unavailable');
    expect(text).toContain('There is no account julet@localhost.');
    expect(text).toContain('The error was delivered to romeo@localhost/orchard.');
    expect(text).not.toContain('connected');
    expect([await rows().count(), await page.locator('.fate.delivered').count()]).toEqual([1, 0]);
  });

  test('a detached recipient: for which session, since when, what happens next; and then it happens', async () => {
    const running = await start();
    await look(running);
    await detach();
    romeo.send(chat('juliet@localhost', 'm'));
    const text = await unfolded('waiting for juliet@localhost/balcony to resume');
    expect(text).toMatch(/which has lost its connection\. Detached since [^.]*\d\d:\d\d:\d\d\./);
    expect(text).toMatch(
      /If the session expires, it goes to another session, or is stored\. Expires at [^.]*\d\d:\d\d/,
    );
    expect(text).toContain('No push notification was sent: the device has not registered for push.');
    await page.getByRole('link', { name: /to juliet@localhost\/balcony/ }).click();
    await page.getByRole('heading', { name: 'Why the session waits for its client' }).waitFor();
    await page.locator('.opened .fate.waiting').waitFor();
    const link = await rows().getByRole('link', { name: 'link to this message' }).getAttribute('href');
    await go(link ?? '');
    await page.locator('.one-message .fate.waiting').waitFor();

    await (await person(running, 'juliet', 'balcony')).send('<presence/>').hears('It is the east');
    await page.locator('.one-message .fate.delivered').waitFor();
    expect(await rows().count()).toBe(1);
  });

  test("a room that doesn't exist, and one that refuses: the room's error", async () => {
    await look(await start());
    await romeo.send(chat('mantua@rooms.localhost', 'a', 'groupchat')).hears('item-not-found');
    expect(await unfolded('bounced no such room item-not-found')).toContain('There is no room mantua@rooms.localhost.');
    const join = "<presence to='verona@rooms.localhost/j'><x xmlns='http://jabber.org/protocol/muc'/></presence>";
    await juliet.send(join).hears('<subject');
    await romeo.send(chat('verona@rooms.localhost', 'b', 'groupchat')).hears('not-acceptable');
    expect(await unfolded('refused by the room not-acceptable')).toContain('the sender has not joined the room');
    expect(await page.locator('.fate.routed').count()).toBe(0);
  });

  test('a blocked sender: the list and the item', async () => {
    await look(await start());
    const items = "<item type='jid' value='tybalt@localhost' action='deny' order='3'/><item action='deny' order='7'/>";
    await set(juliet, `<query xmlns='jabber:iq:privacy'><list name='quiet'>${items}</list></query>`);
    await set(juliet, "<query xmlns='jabber:iq:privacy'><active name='quiet'/></query>");
    romeo.send(chat('juliet@localhost', 'm'));
    expect(await unfolded('bounced blocked by the recipient service-unavailable')).toContain(
      'item 7 of the privacy list "quiet" of juliet@localhost denies everybody',
    );
  });

  test('a sender who has blocked the recipient, and a malformed address, are listed with their reasons', async () => {
    await look(await start());
    await set(romeo, blocking('juliet@localhost'));
    romeo.send(chat('juliet@localhost', 'a') + chat('&lt;b&gt;@@localhost', 'b'));
    expect(await unfolded('bounced the sender blocks the recipient not-acceptable')).toMatch(
      /item 1 of the privacy list "[^"]+" of romeo@localhost denies juliet@localhost \(an entry of the block list\)/,
    );
    expect(await unfolded('bounced malformed address jid-malformed')).toContain('→ <b>@@localhost');
  });

  test("an error from the recipient's client is part of the message that caused it", async () => {
    await look(await start());
    romeo.send(chat('juliet@localhost', 'm'));
    await rows().locator('.fate.delivered').waitFor();
    juliet.send(refusal('romeo@localhost/orchard', 'm'));
    expect(await unfolded('bounced answered with an error not-acceptable')).toContain(
      'juliet@localhost/balcony has answered with the error not-acceptable.',
    );
    expect([await rows().count(), await page.locator('.fate.delivered').count()]).toEqual([1, 0]);
  });

  test('an IQ between users who share no presence: the rule, and the key', async () => {
    await look(await start({ strangersMayAsk: false }));
    await romeo.send(version).hears('service-unavailable');
    const text = await unfolded('request: no shared presence service-unavailable');
    for (const part of ['iq get jabber:iq:version', 'RFC 6121 §8.5.3.1', 'strangersMayAsk'])
      expect(text).toContain(part);
  });

  test('what failed before the page was opened is there without its text, and the page says since when', async () => {
    const running = await start();
    await romeo.send(chat('juliet@localhost', 'fine') + chat('julet@localhost', 'early')).hears('id="early"');
    page = await open(running.inspector ?? '');
    await go('#/why');
    await page.getByLabel('Find a message').fill('id:early');
    expect(await unfolded('no such account')).toContain('id early');
    // Until the store has been read, the page adds that more messages may wait.
    await expect
      .poll(() => page.locator('.horizon').innerText())
      .toMatch(/^Failures and stored messages are known since .*\d\d:\d\d:\d\d, deliveries since .*\d\d:\d\d:\d\d\.$/);
    expect(await page.content()).not.toContain('It is the east');
  });

  test('a stored message: its push, a full store, and its delivery', async () => {
    const running = await start({ offline: { limit: 1 } });
    await set(juliet, "<enable xmlns='urn:xmpp:push:0' jid='push.example' node='n'/>");
    await juliet.send('</stream:stream>').hears('</stream:stream>');
    await romeo.send(chat('juliet@localhost', 'a') + chat('juliet@localhost', 'b')).hears('id="b"');
    await look(running);
    expect(await unfolded('bounced offline store is full')).toContain('the key offline.limit allows: 1');
    const text = await unfolded('stored recipient is offline');
    expect(text).toContain('A push notification was sent to push.example.');
    expect(text).toContain('The push notification to push.example failed with remote-server-not-found.');
    await (await person(running, 'juliet', 'chamber')).send('<presence/>').hears('id="a"');
    expect(await unfolded('delivered from the store')).toContain('Sent from the store to juliet@localhost/chamber.');
  });

  test('in a cluster a message and its error are one row, and a waiting message is listed', async () => {
    const nodes = await pair();
    [juliet, romeo] = [
      await person(nodes.west.server, east, 'balcony'),
      await person(nodes.east.server, west, 'orchard'),
    ];
    await set(juliet, blocking(`${west}@localhost`));
    await romeo.send(chat(`${east}@localhost`, 'blocked')).hears('service-unavailable');
    await look(nodes.west.server);
    const text = await unfolded('bounced blocked by the recipient');
    expect(text).toContain(`The error was delivered to ${west}@localhost/orchard.`);
    expect(text).toContain('at shard 0 on east');
    expect(await rows().count()).toBe(1);
    await rows().getByRole('link', { name: 'link to this message' }).click();
    await page.locator('.one-message').getByText('The error was delivered').waitFor();

    await romeo.send("<enable xmlns='urn:xmpp:sm:3' resume='true'/>").hears('<enabled');
    romeo.socket.resetAndDestroy();
    (await person(nodes.east.server, 'nurse', 'kitchen')).send(chat(`${west}@localhost`, 'waits'));
    expect(await unfolded(`waiting for ${west}@localhost/orchard to resume`)).toContain('at shard 1 on west');
  }, 60_000);

  test('all of it fits 1440 and 390 pixels, light and dark', async () => {
    await look(await start({ strangersMayAsk: false }));
    romeo.send(
      chat('juliet@localhost', 'a') + chat('julet@localhost', 'b') + chat('paris@mantua.example', 'c') + version,
    );
    await romeo.hears('id="v"');
    await detach();
    romeo.send(chat('juliet@localhost', 'd'));
    for (const [view, part] of Object.entries({ messages: '#/live/find/message/', why: '#/why' })) {
      await go(part);
      await page.locator(view === 'why' ? '.undelivered' : '.live').waitFor();
      await unfolded('to resume');
      await unfolded('no such account');
      for (const width of [1440, 390]) {
        for (const colorScheme of ['light', 'dark'] as const) {
          await page.setViewportSize({ width, height: 1_100 });
          await page.emulateMedia({ colorScheme });
          await picture(page, `arrival-${view}-${width}-${colorScheme}`);
          expect(await page.evaluate('document.documentElement.scrollWidth - innerWidth')).toBeLessThanOrEqual(0);
        }
      }
    }
  }, 60_000);
});
