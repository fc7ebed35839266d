/** The view Play in a real browser: one machine, and a whole server. @module */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { extname } from 'node:path';
import { assign, setup } from 'xstate';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Page } from 'playwright-core';
import { catalogue } from '../../../../machines/catalogue.ts';
import { playCode } from '../../../../src/inspector/http/code.ts';
import { pageFiles } from '../../../../src/inspector/http/files.ts';
import { sheets } from '../../../../src/inspector/data/sheets.ts';
import { startInspector } from '../../../../src/inspector/server.ts';
import type { Inspector } from '../../../../src/inspector/server.ts';
import { browsing, isInstalled, looks } from './browsing.ts';
import { inSight } from './in-sight.ts';

/** Of an embedding program: a guard and a context that only its own code knows. */
const lamp = setup({
  types: { context: {} as { readonly uses: number } },
  actions: { shine: () => {} },
  guards: { hasPower: () => true },
}).createMachine({
  initial: 'off',
  context: { uses: 0 },
  states: {
    off: { on: { press: [{ guard: 'hasPower', target: 'on', actions: 'shine' }, { target: 'broken' }] } },
    on: {
      after: { 1000: 'off' },
      on: {
        press: {
          guard: ({ context }) => context.uses < 3,
          target: 'off',
          actions: assign({ uses: ({ context }) => context.uses + 1 }),
        },
      },
    },
    broken: { description: 'It takes a new one.' },
  },
});

describe.runIf(isInstalled)(
  isInstalled ? 'Play in a browser' : "Play in a browser (skipped: Debian's chromium is not installed)",
  () => {
    let inspector: Inspector;
    const { open, check, complaints, origins } = browsing();
    beforeAll(async () => {
      inspector = await startInspector({ machines: { lamp } });
      // A checkout bundles the code at the first request, which no click should wait for.
      await playCode();
    });
    afterAll(() => inspector.stop());

    const opened = (hash: string, options = {}): Promise<Page> => open(inspector.address + hash, options);
    const go = (page: Page, hash: string): Promise<void> =>
      page.evaluate((to) => void Object.assign(globalThis, { location: to }), hash);
    const taken = (page: Page): ReturnType<Page['locator']> => page.locator('.play-steps > li').first();
    const click = (page: Page, name: string): Promise<void> => page.getByRole('button', { name, exact: true }).click();

    test('an event that is clicked shows the transition, its effects with parameters, its section and the context', async () => {
      const page = await opened('#/play/route');
      await click(page, 'answer.owed');
      await taken(page).getByText('owed: 1').waitFor();
      await click(page, 'drain.begun');
      await taken(page).getByText('draining').waitFor();
      await taken(page).getByText('delay: "drainTimeout"').waitFor();
      await page.locator('.diagram [data-state="draining"].lit').waitFor();
      await taken(page).getByRole('button', { name: 'Design rule: routes drain before closing' }).click();
      await page.locator('dialog.panel').getByText('When a stream ends in order, its route drains').waitFor();
      await page.keyboard.press('Escape');
      await click(page, 'after drainTimeout');
      await taken(page).getByText('speakForRooms').waitFor();
      expect(complaints).toEqual([]);
      expect([...origins]).toEqual([new URL(inspector.address).origin]);
    });

    test('events that mean nothing in the state are pale, and parameters can be edited', async () => {
      const page = await opened('#/play/presence');
      const row = (name: string): ReturnType<Page['locator']> =>
        page.locator('.play-events li', { has: page.getByRole('button', { name, exact: true }) });
      await row('presence.visible').waitFor();
      expect(await row('presence.visible').getAttribute('class')).toBe('pale');
      await row('presence.available').getByLabel('priority').fill('-7');
      await click(page, 'presence.available');
      await taken(page).getByText('priority: -7').first().waitFor();
      await click(page, 'presence.invisible');
      expect(await row('presence.visible').getAttribute('class')).toBe('');
      await click(page, 'Step back');
      await click(page, 'Step back');
      await page.getByText('Nothing has happened yet').waitFor();
      expect(complaints).toEqual([]);
    });

    test('every machine of the catalogue can be played', async () => {
      const page = await opened('#/play');
      for (const { name } of catalogue) {
        await go(page, `#/play/${name}`);
        await page.locator(`.play-one.m-${name} .play-events li:not(.pale) button`).first().click();
        await page.locator('.play-steps > li .taken:not(.ignored)').first().waitFor();
      }
      expect(complaints).toEqual([]);
    });

    test('a transition that is clicked in the diagram is taken', async () => {
      const page = await opened('#/play/route');
      await page.locator('.edge:has([data-transition="open/drain.begun/1"]) > .transition').first().press('Enter');
      await taken(page).getByText('closeRoute').waitFor();
      expect(complaints).toEqual([]);
    });

    test("a client that becomes unavailable in a room has the room's answer in sight", async () => {
      const page = await opened('#/play/server', { viewport: { width: 1440, height: 1000 } });
      for (const name of ['Available', 'Enter the room', 'Unavailable']) {
        await page.getByLabel('What juliet/balcony can do').getByRole('button', { name, exact: true }).click();
      }
      const answer = page.locator('.heard.is-new', { hasText: /type="unavailable".*code="110"/ });
      await expect.poll(() => inSight(answer)).toHaveLength(1);
    });

    test('a user without presence gets a message: the finding, and why it is so (RFC 6121 §8.5.2.1)', async () => {
      const page = await opened('#/play/server');
      await click(page, 'Show delivery without presence');
      const turn = page.locator('.play-turn').first();
      await turn.getByText('It has sent no presence, but that does not matter.').waitFor();
      await page
        .locator('section.play-client[aria-label="romeo/orchard"] .heard.is-new')
        .getByText('Wherefore art thou Romeo?')
        .waitFor();
      await click(page, 'Copy as a scenario');
      expect(await page.getByLabel('What was played').inputValue()).toContain('romeo/orchard receives\n  <message');
      await click(page, 'Open in the viewer');
      await page.getByRole('heading', { name: 'Played by hand: juliet/balcony, romeo/orchard' }).waitFor();
      expect(complaints).toEqual([]);
      expect([...origins]).toEqual([new URL(inspector.address).origin]);
    });

    test('the whole server is loaded by a few requests', async () => {
      const page = await opened('#/play/server');
      await page.locator('.play-client').first().waitFor();
      const names = await page.evaluate<string[]>("performance.getEntriesByType('resource').map(({ name }) => name)");
      expect(names.filter((name) => name.includes('/code/')).length).toBeLessThan(8);
      expect(names.length).toBeLessThan(80);
    });

    test('clients enter a room, lose their line and come back; the clock goes on when it is told to', async () => {
      const page = await opened('#/play/server');
      const client = (who: string): ReturnType<Page['locator']> =>
        page.locator(`section.play-client[aria-label="${who}"]`);
      const does = (who: string, what: string): Promise<void> =>
        client(who).getByRole('button', { name: what, exact: true }).click();
      const heard = (who: string, text: string): Promise<void> =>
        client(who).locator('.heard.is-new').getByText(text).first().waitFor();
      await does('juliet/balcony', 'Enter the room');
      await heard('juliet/balcony', 'code="201"');
      await does('romeo/orchard', 'Enter the room');
      await heard('juliet/balcony', 'from="verona@rooms.localhost/romeo"');
      await does('romeo/orchard', 'Make it resumable');
      await does('romeo/orchard', 'Cut the line');
      await client('juliet/balcony').getByLabel('To whom').selectOption('romeo@localhost/orchard');
      await does('juliet/balcony', 'Send');
      await does('romeo/orchard', 'Let it come back');
      await heard('romeo/orchard', 'Ay me!');
      await client('romeo/orchard').getByLabel('Any stanza as XML').fill('<message');
      await does('romeo/orchard', 'Send XML');
      await client('romeo/orchard').getByText('This is not well-formed').waitFor();
      await client('romeo/orchard')
        .getByLabel('Any stanza as XML')
        .fill('<iq type="get" id="p"><ping xmlns="urn:xmpp:ping"/></iq>');
      await does('romeo/orchard', 'Send XML');
      await heard('romeo/orchard', 'id="p"');
      await click(page, '+10 s');
      await page.locator('.play-turn').first().getByText('10 s pass').waitFor();
      await page.getByLabel('Name and resource').fill('nurse');
      await click(page, 'Connect another');
      await page.getByText('nurse is no name of a client').waitFor();
      expect(complaints).toEqual([]);
    });

    test('a machine of the embedding program is played without its code: the visitor answers for the guards', async () => {
      const page = await opened('#/play/own/lamp');
      await page.getByRole('checkbox', { name: 'hasPower' }).check();
      await click(page, 'press');
      await taken(page).getByText('shine').waitFor();
      await page.locator('.diagram [data-state="on"].lit').waitFor();
      await click(page, 'press');
      await taken(page).getByText('refused by the guard [context.uses < 3] in on').waitFor();
      await check(page, 'play-light-own', false);
      await click(page, 'after 1000');
      await page.getByRole('checkbox', { name: 'hasPower' }).uncheck();
      await click(page, 'press');
      await page.locator('.play-state').getByText('It takes a new one.').waitFor();
      expect(complaints).toEqual([]);
    });

    test('a copy of the page on a server of files plays too', async () => {
      const files = new Map([...pageFiles({ live: 'none' }), ...(await playCode())]);
      const plain = createServer((request, response) => {
        const path = decodeURIComponent(new URL(request.url ?? '', 'http://localhost').pathname).replace(
          /^\/inspector/,
          '',
        );
        const file = path === '/machines.json' ? { body: JSON.stringify([...sheets.values()]) } : files.get(path);
        // By the end of its name, as such servers do.
        const types: Readonly<Record<string, string>> = {
          '.js': 'text/javascript',
          '.css': 'text/css',
          '.svg': 'image/svg+xml',
          '.json': 'application/json',
          '': 'text/html',
        };
        response
          .writeHead(file === undefined ? 404 : 200, {
            'Content-Type': types[extname(path)] ?? 'application/octet-stream',
          })
          .end(file?.body);
      });
      await once(plain.listen(0, '127.0.0.1'), 'listening');
      const page = await open(`http://127.0.0.1:${(plain.address() as AddressInfo).port}/inspector/#/play/server`);
      await click(page, 'Show delivery without presence');
      await page.locator('.play-turn').first().getByText('It has sent no presence').waitFor();
      await go(page, '#/play/session');
      await click(page, 'stream.lost');
      await taken(page).getByText('closeRoute').waitFor();
      expect(complaints).toEqual([]);
      plain.close();
      plain.closeAllConnections();
    });

    test.each(looks)('the boards fit: %s', async (name, options) => {
      const page = await opened('#/play/route', options);
      const fits = (what: string): Promise<void> =>
        check(page, `play-${name}-${what}`, name === 'phone' && what !== 'stream');
      for (const event of ['answer.owed', 'drain.begun', 'answer.owed']) await click(page, event);
      await page.locator('.diagram svg').waitFor();
      await fits('machine');
      await go(page, '#/play/stream');
      await click(page, 'header.received');
      await fits('stream');
      await go(page, '#/play/server');
      await click(page, 'Show delivery without presence');
      await page.locator('.play-turn').first().getByText('It has sent no presence').waitFor();
      await page.evaluate('scrollTo(0, 0)');
      await fits('server');
      expect(complaints).toEqual([]);
    });
  },
);
