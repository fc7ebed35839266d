/** The view of the theorems in a real browser: what holds, what it refutes, and the way to a counterexample. @module */
import type { Page } from 'playwright-core';
import { afterEach, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { wrongWires } from '../../../../properties/checker/ways/wrong-wires.ts';
import type { RunningServer } from '../../../../src/server/running-server.ts';
import { decodeTrace } from '../../../../src/core/traces/trace.ts';
import type { TheoremsSheet } from '../../../../src/inspector/data/theorems.ts';
import { theoremNames } from '../../../../src/inspector/page/shared/names.js';
import { Recorder } from '../../../../src/inspector/record/recorder.ts';
import { startInspector } from '../../../../src/inspector/server.ts';
import { Monitors } from '../../../../src/monitors/monitors.ts';
import { InProcess } from '../../../support/world/in-process.ts';
import { browsing, isInstalled, looks } from './browsing.ts';
import { lookedAt, person } from '../looking.ts';

describe.runIf(isInstalled)(isInstalled ? 'theorems in a browser' : 'theorems in a browser (skipped: Debian\'s chromium is not installed)', () => {
  const browser = browsing();
  let server: RunningServer;

  beforeEach(async () => {
    ({ server } = await lookedAt());
  });
  afterEach(() => server.stop());

  const opened = (part: string, options = {}): Promise<Page> =>
    browser.open(`${server.inspector}#/theorems${part}`, options);

  /** The trace that a link leads to, as the server gives it. */
  async function traceBehind(page: Page, href: string | null): Promise<ReturnType<typeof decodeTrace>> {
    expect(href).toMatch(/^#\/traces\/[^/]+$/);
    return decodeTrace(await page.evaluate(`fetch('/traces/${href?.slice('#/traces/'.length)}').then((answer) => answer.text())`));
  }

  const theorem = (page: Page, name: string): ReturnType<Page['locator']> => page.locator(`[data-theorem="${name}"]`);

  test('the guarantees come first, then one line for each theorem, which unfolds down to its checks', async () => {
    const page = await opened('');
    await page.getByRole('heading', { name: 'Theorems', level: 1 }).waitFor();
    expect(await page.locator('article').innerText()).toMatch(/never decides whether[^]*told that they left[^]*T1\s/);
    const lines = await page.locator('.numbered').allTextContents();
    expect(lines.map((line) => line.split(' ', 1)[0])).toEqual(Object.keys(theoremNames));
    expect(lines.filter((line) => !/· [1-9]\d* statements?$/.test(line))).toEqual([]);
    expect(await page.locator('.theorem').count()).toBe(0);
    await page.getByText(theoremNames['T2'] ?? '').click();
    await theorem(page, 'composed system: T2.a').getByText('Presence never closes a route.').waitFor();
    expect((await page.locator('.theorem b').allInnerTexts()).filter((name) => !/^T2\b/.test(name))).toEqual([]);

    await page.getByRole('link', { name: 'Checks', exact: true }).click();
    await page.getByRole('navigation', { name: 'Groups of theorems' }).getByRole('link', { name: /^composed system/ }).click();
    await theorem(page, 'composed system: T2.a').locator('summary').click();
    await theorem(page, 'composed system: T2.a').locator('.facts-list').waitFor();
    const text = await theorem(page, 'composed system: T2.a').innerText();
    for (const part of ['Presence never closes a route.', '26 scopes', 'counts the same states', 'openfire-4.6.0-route-removed-on-unavailable']) expect(text).toContain(part);
    expect(new URL(page.url()).hash).toBe('#/theorems/composed%20system%3A%20T2.a');
    expect(browser.complaints).toEqual([]);
    expect([...browser.origins]).toEqual([new URL(server.inspector ?? '').origin]);
  });

  test('figures name the release at which they were measured, and no page warns of their age', async () => {
    const page = await opened('');
    const sheet = (await page.evaluate("fetch('/theorems.json').then((answer) => answer.json())")) as TheoremsSheet;
    const note = `The explorer ran at release ${sheet.reports.find(({ name }) => name === 'explore')?.release}.`;
    const shown = [
      ['overview/T2', '[data-number="T2"][open]', []], ['checks', '.tally', [note]],
      ['route alone', '[data-group="route alone"]', [note]],
      ['cluster', '[data-group="cluster"]', []],
    ] as const;
    for (const [part, mark, notes] of shown) {
      await page.goto(new URL(`#/theorems/${part}`, page.url()).href);
      await page.locator(mark).first().waitFor();
      expect(await page.locator('.measured').allInnerTexts(), part).toEqual(notes);
      expect(await page.locator('main').innerText(), part).not.toMatch(/Older than|\d mutants?/);
    }
  });

  test('the theorems that are held against this server have a light each, which is green once they were put to the test', async () => {
    const juliet = await person(server, 'juliet', 'balcony');
    const page = await opened('/live');
    const light = page.locator('.lights [data-theorem="presence never closes a route"]');
    await light.waitFor();
    juliet.send('<presence/>');
    await page.locator('.lights .holds[data-theorem="presence never closes a route"]').waitFor();
    expect(await page.locator('.lights .broken').count()).toBe(0);
    await browser.picture(page, 'lights');
    juliet.socket.destroy();
    expect(browser.complaints).toEqual([]);
  });

  test('a core that says no goodbye turns that light red while one looks, and no other (THEOREMS T2.b)', async () => {
    const wrong = wrongWires.find(({ name }) => name.includes('own goodbye'));
    const watching = Promise.withResolvers<{ monitors: Monitors; recorder: Recorder }>();
    const world = new InProcess({ around(core) {
      const monitors = new Monitors(wrong?.around(core) ?? core);
      const recorder = new Recorder(monitors.core, { keepBodies: false });
      watching.resolve({ monitors, recorder });
      return recorder.core;
    } });
    const inspector = await startInspector(await watching.promise);
    onTestFinished(() => inspector.stop());
    const page = await browser.open(`${inspector.address}#/theorems/live`);
    await page.locator('.lights [data-theorem]').first().waitFor();
    await world.account('juliet');
    const juliet = await world.connect('juliet', 'balcony');
    juliet.send('<presence/>');
    await world.settle();
    juliet.close();
    expect(await page.locator('.lights .broken').getAttribute('data-theorem')).toBe('a stream ends with the resource\'s own goodbye');
    await world.dispose();
  });

  test('a theorem that holds does not look like one that has failed: the red of a trace\'s failure is not on it', async () => {
    const page = await opened('/composed system: T2.a');
    await theorem(page, 'composed system: T2.a').locator('.facts-list').waitFor();
    const looks = await page.evaluate(`[...document.querySelectorAll('details.theorem')].map((row) => getComputedStyle(row)).filter((style) => style.borderLeftWidth !== '0px').length`);
    expect(looks).toBe(0);
    const widths = await page.evaluate(`[...document.querySelectorAll('details.theorem > summary')].map((summary) => summary.parentElement.clientWidth - summary.offsetWidth).filter((gap) => gap > 1).length`);
    expect(widths).toBe(0);
  });

  test('a link leads to one theorem, by its full name or by its name alone; one that is none says so', async () => {
    const page = await opened('/two cores: T10');
    await theorem(page, 'two cores: T10').getByText('Formula').waitFor();
    await page.goto(new URL('#/theorems/T8 eof', page.url()).href);
    await theorem(page, 'composed system: T8 eof').getByText('Bounds').waitFor();
    await page.goto(new URL('#/theorems/T99', page.url()).href);
    await page.getByRole('heading', { name: 'There is no such theorem' }).waitFor();
  });

  test('a search finds theorems in every group, by word and by section', async () => {
    const page = await opened('');
    await page.getByLabel('Search theorems').fill('blocked XEP-0191');
    await theorem(page, 'two cores: T10').waitFor();
    expect(await page.locator('.theorem').allInnerTexts()).toHaveLength(await page.locator('.theorem', { hasText: /block/i }).count());
    await page.getByLabel('Search theorems').fill('no such thing anywhere');
    await page.getByText('No matching theorems.').waitFor();
  });

  test('a wrong server opens its counterexample: Openfire\'s route that presence removes', async () => {
    const page = await opened('/servers');
    const link = page.getByRole('link', { name: 'Open the counterexample of openfire-4.6.0-route-removed-on-unavailable', exact: true });
    const { header, steps } = await traceBehind(page, await link.getAttribute('href'));
    expect(header.theorem?.name).toBe('T2.a');
    expect(steps).toHaveLength(3);
  });

  test('it is used by keyboard: search, down the list, unfold, follow a link', async () => {
    const page = await opened('/route alone');
    await theorem(page, 'route alone: T3 queue').waitFor();
    await page.locator('#main').focus();
    await page.keyboard.press('j');
    await page.keyboard.press('j');
    await page.keyboard.press('Enter');
    await theorem(page, 'route alone: T2.e deadline').getByText('Bounds').waitFor();
    await page.keyboard.press('/');
    await page.keyboard.type('presence never closes');
    await theorem(page, 'composed system: T2.a').waitFor();
    await page.goto(new URL('#/theorems/servers', page.url()).href);
    await page.locator('.mutant').first().waitFor();
    await page.locator('#main').focus();
    await page.keyboard.press('j');
    expect(await page.evaluate('document.activeElement.textContent')).toBe('Counterexample');
  });

  test.each(looks)('every page of it fits: %s', async (name, options) => {
    const page = await opened('', options);
    const fits = (picture: string): Promise<void> =>
      browser.check(page, `${name}-theorems-${picture}`, name === 'phone');
    for (const [part, awaited, picture] of [
      ['overview/T4', '.numbered .theorem', 'overview'], ['checks', '.tally', 'checks'],
      ['live', '.lights [data-theorem]', 'lights'], ['two cores: T10', '.formula', 'formula'], ['servers', '.mutant', 'servers'],
    ] as const) {
      await page.goto(new URL(`#/theorems/${part}`, page.url()).href);
      await page.locator(awaited).first().waitFor();
      await fits(picture);
    }
    await page.getByLabel('Search theorems').fill('T2.c');
    await fits('search');
    expect(browser.complaints).toEqual([]);
  });
});
