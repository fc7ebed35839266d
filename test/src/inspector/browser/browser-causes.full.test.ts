/** What the page says of messages that the core never routes, of what waits, and of who is connected; and the keys that
 *  work in every view. @module */
import { once } from 'node:events';
import { afterEach, describe, expect, test } from 'vitest';
import { WebSocket } from 'ws';
import { loadConfig } from '../../../../src/config/config.ts';
import type { RunningServer } from '../../../../src/server/running-server.ts';
import { NS } from '../../../../src/core/xml/namespaces.ts';
import { Peer } from '../../runtime/peer.ts';
import { lookedAt, password, person } from '../looking.ts';
import { browsing, isInstalled } from './browsing.ts';

const chat = (to: string, text = 'Lady') => `<message to='${to}' type='chat'><body>${text}</body></message>`;

describe.runIf(isInstalled)(`causes in a browser${isInstalled ? '' : ' (skipped: no Chromium)'}`, () => {
  const { open, complaints, picture } = browsing();
  let server: RunningServer;
  afterEach(() => {
    expect(complaints).toEqual([]);
    return server.stop();
  });
  const ports = { c2s: 0, c2sTls: false, http: 0, https: false, s2s: 0, s2sTls: false };
  const start = async (settings = {}) => void ({ server } = await lookedAt({ ports, ...settings }));
  const opened = (hash: string) => open(`${server.inspector}${hash}`, { viewport: { width: 1440, height: 900 } });

  test('a stanza that is too large is listed, over TCP and over WebSocket', async () => {
    await start({ limits: { maxStanzaBytes: 20_000, closeTimeoutMs: 20 } });
    const large = chat('juliet@localhost', 'x'.repeat(30_000));
    await (await person(server, 'romeo', 'tcp')).send(large).hears('policy-violation');
    const web = '<resource>web</resource>';
    const socket = new WebSocket(`ws://${server.addresses.http}/xmpp-websocket`, 'xmpp');
    let heard = '';
    await once(
      socket.on('message', (data) => (heard += String(data))),
      'open',
    );
    const opening = `<open xmlns='${NS.framing}' to='localhost' version='1.0'/>`;
    for (const [said, answer] of [
      [opening, 'PLAIN'],
      [`<auth xmlns='${NS.sasl}' mechanism='PLAIN'>${btoa(`\0romeo\0${password}`)}</auth>`, '<success'],
      [opening, NS.bind],
      [`<iq xmlns='jabber:client' type='set' id='b'><bind xmlns='${NS.bind}'>${web}</bind></iq>`, '</jid>'],
    ] as const) {
      socket.send(said);
      await expect.poll(() => heard).toContain(answer);
    }
    socket.send(large);
    const page = await opened('#/why');
    for (const resource of ['tcp', 'web'])
      await page
        .locator('.message', { hasText: `romeo@localhost/${resource}` })
        .getByText('too large')
        .click();
    await page.getByText('limits.maxStanzaBytes').first().waitFor();
    await picture(page, 'causes-too-large');
  });

  test('a disabled account and the limit on strangers are named, and Why has all 23 rows', async () => {
    await start({ accounts: { strangerMessagesPerHour: 1 } });
    const [prince, romeo] = [await person(server, 'prince', 'a'), await person(server, 'romeo', 'a')];
    for (const name of ['tybalt', 'juliet']) await person(server, name, 'a');
    // The name of an administrator can't be registered.
    await server.reconfigure(loadConfig({ options: { admins: ['prince@localhost'] }, flags: new Map() }));
    const field = `<field var='accountjids'><value>tybalt@localhost</value></field>`;
    const form = `<x xmlns='jabber:x:data' type='submit'>${field}</x>`;
    const node = 'http://jabber.org/protocol/admin#disable-user';
    const command = `<command xmlns='http://jabber.org/protocol/commands' node='${node}'`;
    await prince.send(`<iq type='set' id='c' to='localhost'>${command}/></iq>`).hears('executing');
    const session = /sessionid="[^"]+"/.exec(prince.text)?.[0];
    await prince
      .send(`<iq type='set' id='d' to='localhost'>${command} ${session}>${form}</command></iq>`)
      .hears('completed');
    prince.send(chat('tybalt@localhost'));
    await romeo.send(chat('juliet@localhost').repeat(2)).hears('policy-violation');
    romeo.send(chat('nobody@localhost').repeat(21));
    const page = await opened('#/why');
    await page.locator('.rows > .message').nth(22).waitFor();
    await picture(page, 'causes-why');
    await page.getByText('account is disabled', { exact: true }).click();
    await page.getByText('nobody can log in and fetch the message').waitFor();
    await page.getByText('limit on strangers').click();
    await page.getByText('accounts.strangerMessagesPerHour').waitFor();
  });

  test('a session says what its stanzas wait for and how old it is, and an incoming link has its domains', async () => {
    await start({ s2s: { enabled: true } });
    const juliet = await person(server, 'juliet', 'balcony');
    await juliet.send(`<enable xmlns='${NS.streamManagement}'/>`).hears('<enabled');
    await juliet.send('<presence/>').hears('<presence');
    const link = await Peer.connect(Number(server.addresses.s2s?.split(':').at(-1)));
    const header = `<stream:stream xmlns='${NS.server}' xmlns:stream='${NS.streams}' to='localhost' version='1.0'`;
    await link.send(`${header} from='mantua.test'>`).hears('features');
    const beforePage = Date.now();
    const page = await opened('#/live');
    await page.getByText('1 waiting for the client to acknowledge').waitFor();
    const since = await page.evaluate(`new Promise((resolve) => {
      const feed = new EventSource('./live?kind=session');
      feed.onmessage = ({ data }) => (feed.close(), resolve(JSON.parse(data).list.rows[0].since));
    })`);
    expect(since).toBeLessThanOrEqual(beforePage);
    await page.locator('[data-kind="link"]').click();
    await page.getByRole('link', { name: 'mantua.test → localhost' }).waitFor();
    const later = await Peer.connect(Number(server.addresses.s2s?.split(':').at(-1)));
    await later.send(`${header} from='padua.test'>`).hears('features');
    await page.getByRole('link', { name: 'padua.test → localhost' }).waitFor();
  });

  test('/ goes to the search of each view that has one, and j and k move in its list', async () => {
    await start();
    await (await person(server, 'romeo', 'a')).send(chat('a@localhost') + chat('b@localhost')).hears('b@localhost');
    await person(server, 'juliet', 'a');
    for (const [view, item, hasSearch] of [
      ['live', '.row > a', true],
      ['why', '.rows summary', true],
      ['machines', '.machine-index a', true],
      ['machines/route', '.menu a', true],
      ['theorems/route alone', '.theorem > summary, .opening a', true],
      ['conformance', '.requirement', true],
      ['traces', '.examples a', false],
    ] as const) {
      const page = await opened(`#/${view}`);
      const items = page.locator(item).locator('visible=true');
      await items.nth(1).waitFor();
      for (const key of 'jjk') await page.keyboard.press(key);
      expect(await items.first().evaluate((first) => first.matches(':focus')), view).toBe(true);
      await page.keyboard.press('/');
      expect(await page.locator('input[type=search]:focus').count(), view).toBe(Number(hasSearch));
      if (!view.startsWith('machines')) continue;
      await page.keyboard.type('bosh');
      expect(await items.count(), view).toBe(1);
    }
  });
});
