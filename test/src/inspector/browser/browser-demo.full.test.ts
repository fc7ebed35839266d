/** The live view where nobody is yet: simulated people at one click; and an inspector for programs without XMPP.
 *  @module */
import { createWebSocketInspector } from '@statelyai/inspect';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { createActor, setup } from 'xstate';
import type { InspectionEvent, Observer } from 'xstate';
import { createCore, defaultConfig, standardFeatures } from '../../../../src/core/index.ts';
import { Recorder } from '../../../../src/inspector/record/recorder.ts';
import { Reported } from '../../../../src/inspector/record/reported.ts';
import { startInspector } from '../../../../src/inspector/server.ts';
import type { Inspector } from '../../../../src/inspector/server.ts';
import { browsing, isInstalled } from './browsing.ts';

describe.runIf(isInstalled)('a page on which nothing happens yet', () => {
  const { open, complaints, picture } = browsing();
  let server: Inspector;
  let listening: Inspector;
  beforeAll(async () => {
    server = await startInspector({
      recorder: new Recorder(createCore({ domain: 'localhost', ...defaultConfig }, standardFeatures), {
        keepBodies: false,
      }),
    });
    listening = await startInspector({ actors: new Reported() });
  });
  afterAll(() => Promise.all([server.stop(), listening.stop()]));

  test('simulated people come at one click, and go at another', async () => {
    const page = await open(server.address);
    await page.getByRole('button', { name: 'Show simulated people' }).click();
    await page.locator('.row a', { hasText: 'juliet@localhost' }).waitFor();
    await page.getByText('These people are simulated.').waitFor();
    await picture(page, 'demo');
    await page.getByRole('button', { name: 'Show your server' }).click();
    await page.getByText('Nobody is here yet.').waitFor();
    expect(await page.locator('.row').count()).toBe(0);
    expect(complaints).toEqual([]);
  });

  test('without a server the page speaks of actors only, and shows those that a program reports', async () => {
    const page = await open(listening.address);
    await page.getByText('createReporter({ url').waitFor();
    expect(
      await page
        .getByRole('group', { name: 'What is listed' })
        .getByRole('button')
        .filter({ visible: true })
        .allTextContents(),
    ).toEqual([expect.stringMatching(/^Actors/)]);
    const { inspect, stop } = createWebSocketInspector({
      url: new URL(listening.address).origin.replace('http', 'ws'),
    });
    const machine = setup({}).createMachine({
      id: 'lamp',
      initial: 'off',
      states: { off: { on: { PRESS: 'on' } }, on: {} },
    });
    const lamp = createActor(machine, { id: 'kitchen', inspect: inspect as Observer<InspectionEvent> }).start();
    lamp.send({ type: 'PRESS' });
    await page.locator('.row', { hasText: 'kitchen' }).locator('.chip', { hasText: 'on' }).first().waitFor();
    await picture(page, 'reported');
    stop();
    expect(complaints).toEqual([]);
  });
});
