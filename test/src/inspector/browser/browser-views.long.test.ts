/** What the views of `waystate inspect` share, in a real browser: one arrangement of a machine, its source, and runs in
 *  the address. Not here: edits (browser-checkout.full.test.ts). @module */
import type { Page } from 'playwright-core';
import { afterEach, beforeAll, describe, expect, test } from 'vitest';
import { createMachine } from 'xstate';
import { playCode } from '../../../../src/inspector/http/code.ts';
import { sourceIndex } from '../../../../src/inspector/http/source-index.ts';
import { startInspector } from '../../../../src/inspector/server.ts';
import { browsing, isInstalled, looks, showDetails } from './browsing.ts';
import { expectRouteInPlace, wordsOf } from './measures.ts';

const door = createMachine({
  initial: 'shut',
  states: { shut: { on: { push: { guard: 'isUnlocked', target: 'ajar' } } }, ajar: { on: { pull: 'shut' } } },
});
const click = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).first().click();

describe.runIf(isInstalled)('the views of the inspector', () => {
  const { open, check, complaints } = browsing();
  let address = '';
  beforeAll(async () => {
    const inspector = await startInspector({ machines: { door } });
    address = inspector.address;
    await Promise.all([playCode(), sourceIndex()]);
    return () => inspector.stop();
  });
  afterEach(() => expect(complaints).toEqual([]));
  const shared = (page: Page) => open(address + new URL(page.url()).hash);

  test.each(looks)('the first screen is short, and route has one arrangement in each view: %s', async (name, look) => {
    const page = await open(`${address}#/guarantees`, look);
    await expectRouteInPlace(page);
    expect(await wordsOf(page)).toBeLessThanOrEqual(220);
    for (const text of ['Presence may choose', 'A route closes only'])
      expect(await page.getByText(text).count()).toBe(1);
    await page.getByRole('region', { name: 'Waystate' }).getByRole('img', { name: 'left the room: arrived' }).waitFor();
    await page.getByRole('region', { name: 'Openfire' }).getByRole('img', { name: 'left the room: lost' }).waitFor();
    await check(page, `first-${name}`);

    await page.locator('.resource [data-state="retired"]').click();
    const selected = page.getByLabel('Selected');
    await selected.getByText('Tags: retired').waitFor();
    await selected.getByLabel('Lines of source').getByText('retired: {').waitFor();
    await expectRouteInPlace(page);
    await page.locator('.diagram text', { hasText: '[isOwed]' }).click();
    await selected.getByText('The guard holds if owed > 0').waitFor();
    await selected.getByText("{ target: 'draining', guard: 'isOwed'").waitFor();
    expect(await selected.getByText('Open in editor').count()).toBe(0);
    await check(page, `source-${name}`);
    await showDetails(page);
    await expectRouteInPlace(page);
    await page.getByRole('link', { name: 'Play', exact: true }).click();
    await page.getByLabel('Machine', { exact: true }).selectOption('route');
    await expectRouteInPlace(page);
  });

  test('the picture follows a stanza step by step', async () => {
    const page = await open(`${address}#/guarantees/room/waystate/1`);
    await page.getByRole('img', { name: 'Juliet leaves the room: sent' }).nth(1).waitFor();
    await click(page, 'A message without presence');
    for (const name of ['No stanza is under way', 'Are you there?: under way', 'Are you there?: held back']) {
      await click(page, 'Next step');
      await page.getByRole('region', { name: 'Openfire' }).getByRole('img', { name }).waitFor();
    }
  });

  test('the first screen shows the goodbye that is owed, until it is read', async () => {
    const page = await open(`${address}#/guarantees/close/waystate/2`);
    const owed = () => page.locator('.journey em, [data-machine="route"] .resource-caption').allInnerTexts();
    await page.getByRole('columnheader', { name: 'In this story' }).waitFor();
    expect(await owed()).toEqual(['goodbye owed', 'goodbye still owed', 'waits for 1 goodbye']);
    await click(page, 'Next step');
    expect(await owed()).toEqual(['goodbye still owed', '']);
  });

  test('playing by hand is one click away, and its steps are in the address', async () => {
    const page = await open(`${address}#/guarantees/room/waystate/0`);
    for (const name of ['Play by hand', 'Close the stream', 'Let the deadline pass']) await click(page, name);
    await page.waitForURL(/Juliet.wait$/);
    await (await shared(page)).getByLabel('What Juliet has read').getByText('says your server').waitFor();
  });

  test("the run of a machine is in the address, with the answers of a user's guards", async () => {
    const page = await open(`${address}#/play/own/door`);
    await page.getByRole('checkbox', { name: 'isUnlocked' }).check();
    for (const name of ['push', 'pull', 'Step back']) await click(page, name);
    const other = await shared(page);
    await other.locator('.play-state', { hasText: 'ajar' }).waitFor();
    expect(await other.locator('.play-step').count()).toBe(1);
  });

  test('the run of the whole server is in the address', async () => {
    const page = await open(`${address}#/play/server`);
    await click(page, 'Show delivery without presence');
    await page.waitForURL(/Wherefore/);
    await (await shared(page)).locator('.play-why .fate', { hasText: 'delivered' }).waitFor();
  });

  test('each view opens at an address with a lone %', async () => {
    const page = await open(`${address}#/guarantees/room/waystate/1/hand/%`);
    await page.getByRole('alert').getByText('in this address').waitFor();
    for (const view of ['machines', 'theorems', 'play']) {
      await page.goto(`${address}#/${view}/100%`);
      await page.locator(`[data-view="${view}"][aria-current]`).waitFor({ state: 'attached' });
    }
    expect(await page.getByText('The page has failed').count()).toBe(0);
  });

  test.each(['play/route?run=%5B%2', 'play/server?run=[{"do":"fly"}]', 'guarantees/room/waystate/1/hand/Tybalt.close'])(
    'the damaged run in %s is refused',
    async (part) => {
      const page = await open(`${address}#/${part}`);
      await page.getByRole('alert').getByText('in this address').waitFor();
    },
  );
});
