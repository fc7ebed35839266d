/** `waystate inspect --listen` in a real browser, with `waystate/reporter` and with Stately's client: each limit is
 *  either not there or has a notice. @module */
import { once } from 'node:events';
import { createWebSocketInspector } from '@statelyai/inspect';
import type { Page } from 'playwright-core';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { WebSocket } from 'ws';
import { createActor, createMachine, sendParent, sendTo } from 'xstate';
import { routeMachine } from '../../../../machines/route.ts';
import { Reported } from '../../../../src/inspector/record/reported.ts';
import { createReporter } from '../../../../src/inspector/reporter.ts';
import { startInspector } from '../../../../src/inspector/server.ts';
import type { Inspector } from '../../../../src/inspector/server.ts';
import { freePort } from '../../../support/free-port.ts';
import { fetcher, player, toggle } from '../own/shapes.ts';
import { browsing, isInstalled } from './browsing.ts';

const clients = { 'waystate/reporter': createReporter, '@statelyai/inspect': createWebSocketInspector };
const withContext = (context: object) => createMachine({ id: 'keeper', context, initial: 'a', states: { a: {} } });

describe.runIf(isInstalled)(`reported actors in a browser${isInstalled ? '' : ' (skipped: no Chromium)'}`, () => {
  let inspector: Inspector;
  let stops: (() => void)[];
  const { open, picture, complaints } = browsing();
  beforeEach(async () => {
    stops = [];
    inspector = await startInspector({ actors: new Reported(), port: await freePort() });
  });
  afterEach(() => {
    for (const stop of stops) stop();
    return inspector.stop();
  });

  const url = (): string => new URL(inspector.address).origin.replace('http', 'ws');
  function connected(client: keyof typeof clients): { inspect: never } {
    const { inspect, stop } = clients[client]({ url: url() });
    stops.push(stop);
    return { inspect: inspect as never };
  }
  const notice = (page: Page, text: string): Promise<void> => page.locator('.notices').getByText(text).waitFor();
  const counted = (page: Page, count: number): Promise<void> =>
    page.locator('[data-kind="actor"]').getByText(String(count), { exact: true }).waitFor();
  async function openRow(name: string, options = {}): Promise<Page> {
    const page = await open(inspector.address, options);
    await page.locator('.row a', { hasText: name }).click();
    return page;
  }

  describe.each(['waystate/reporter', '@statelyai/inspect'] as const)('with %s', (client) => {
    test('the diagram shows the active states and the last transition, and the machine can be played', async () => {
      const actor = createActor(player, connected(client)).start();
      const page = await openRow('player', { viewport: { width: 1440, height: 900 } });
      await page.locator('.card svg [data-state="off"].lit').waitFor();
      for (const type of ['POWER', 'PLAY']) actor.send({ type });
      await page.locator('.card svg [data-state="on.disc.playing"].lit').waitFor();
      await page.locator('.card svg [data-transition="on.disc.paused/PLAY/0"].lit').waitFor();
      await picture(page, 'listen-live');
      await page.getByRole('link', { name: 'Play', exact: true }).click();
      await page.getByRole('button', { name: 'RESUME', exact: true }).click();
      await page.locator('.play-board svg [data-state="on.radio"].lit').waitFor();
      expect(complaints).toEqual([]);
    });

    test('the sequence diagram has the events between a parent and its child', async () => {
      const cook = createMachine({ id: 'cook', on: { ORDER: { actions: sendParent({ type: 'READY' }) } } });
      const order = { actions: sendTo('kitchen', { type: 'ORDER' }) };
      const waiter = createMachine({
        id: 'waiter',
        invoke: { id: 'kitchen', src: cook },
        on: { ASK: order, READY: {} },
      });
      const actor = createActor(waiter, connected(client)).start();
      const page = await openRow('waiter');
      await page.getByRole('button', { name: 'Sequence' }).click();
      await page.locator('.card').nth(1).waitFor();
      actor.send({ type: 'ASK' });
      for (const [event, way] of [
        ['ASK', 'program → waiter'],
        ['ORDER', 'waiter → kitchen'],
        ['READY', 'kitchen → waiter'],
      ]) {
        await page.locator('.sequence [role=listitem]', { hasText: event ?? '' }).focus();
        await page.keyboard.press('Enter');
        await page
          .locator('aside.arrow')
          .getByText(way ?? '')
          .waitFor();
      }
      await picture(page, 'listen-sequence');
      expect(complaints).toEqual([]);
    });

    test("Waystate's route is known, an extended one is drawn, and an actor that was not started says so", async () => {
      const options = connected(client);
      const { config } = routeMachine;
      const extended = createMachine({ ...config, states: { ...config.states, paused: {} } } as never);
      createActor(routeMachine, { ...options, id: 'plain' }).start();
      createActor(extended, { ...options, id: 'extended' }).start();
      createActor(fetcher, { ...options, id: 'idler' });
      const page = await openRow('plain');
      await page.locator('.card.m-route summary').click();
      await page.locator('.card.m-route svg [data-state="open"].lit').waitFor();
      await page.locator('.row', { hasText: 'idler' }).getByText('not started').waitFor();
      await page.locator('.row a', { hasText: 'extended' }).click();
      await page.locator('.card svg [data-state="paused"]').waitFor();
      expect(complaints).toEqual([]);
    });

    test('a context of 5 MB disconnects nobody, and only secrets are hidden', async () => {
      const context = { text: 'x'.repeat(5e6), list: Array(80).fill(1), note: '<3 you', apiKey: 'sk-1' };
      createActor(withContext(context), connected(client)).start();
      const page = await openRow('keeper');
      await page.locator('.context summary').click();
      const shown = page.locator('.context pre', { hasText: '"note": "<3 you"' });
      expect(await shown.textContent()).toMatch(/(?=.*"apiKey": "redacted")(?=.*x…")(?=.*… 31 more)/s);
      expect(await page.locator('.row.is-over').count()).toBe(0);
    });
  });

  test('waystate/reporter reports 2,500 actors of the start, and errors, maps and sets, without a notice', async () => {
    const options = connected('waystate/reporter');
    const actors = Array.from({ length: 2_500 }, () => createActor(toggle, options).start());
    const context = { error: new Error('no disk'), map: new Map([['a', 1]]), set: new Set(['b']) };
    createActor(withContext(context), options).start();
    const page = await open(inspector.address);
    await counted(page, actors.length + 1);
    await page.getByRole('searchbox').fill('keeper');
    await page.locator('.row a', { hasText: 'keeper' }).click();
    const text = await page.locator('.context pre').textContent();
    expect(JSON.parse(text ?? '')).toEqual({ context: { error: 'Error: no disk', map: [['a', 1]], set: ['b'] } });
    expect(await page.locator('.notices li').count()).toBe(0);
  });

  test("the page says what Stately's client has dropped or emptied", async () => {
    const options = connected('@statelyai/inspect');
    for (let count = 0; count < 300; count += 1)
      createActor(withContext({ map: new Map([['a', 1]]) }), options).start();
    const page = await open(inspector.address);
    await notice(page, 'Actors may be missing');
    await notice(page, 'sends each Error, Map and Set as {}');
    await picture(page, 'listen-notices');
  });

  test('after a restart the page says why nobody is there, and waystate/reporter comes back', async () => {
    const first = await open(inspector.address);
    await notice(first, 'does not reconnect after the inspector has restarted');
    const actor = createActor(toggle, connected('waystate/reporter')).start();
    await counted(first, 1);
    const port = Number(new URL(inspector.address).port);
    await inspector.stop();
    actor.send({ type: 'PRESS' });
    inspector = await startInspector({ actors: new Reported(), port });
    const page = await open(inspector.address);
    await page.locator('.row .chip span', { hasText: /^on$/ }).waitFor();
  });

  test('too many actors, invalid messages and a message over the limit each get a notice', async () => {
    const socket = new WebSocket(url()).on('error', () => {});
    await once(socket, 'open');
    const announce = (name: string): void =>
      socket.send(JSON.stringify({ type: '@xstate.actor', sessionId: name, name }));
    for (let count = 0; count < 20_007; count += 1) announce(`a${count}`);
    socket.send('nonsense');
    const page = await open(inspector.address);
    await notice(page, '7 actors are not shown: the limit is 20,000');
    await notice(page, 'Ignored messages that are no valid reports: 1');
    socket.send(Buffer.alloc(65 * 1024 * 1024));
    await notice(page, 'was disconnected. Its actors may still run.');
    await page.getByRole('searchbox').fill('a19999');
    await page.locator('.row a', { hasText: 'a19999' }).click();
    await page.getByText('Its program has disconnected.').waitFor();
  });
});
