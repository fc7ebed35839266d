/** A user's machines in a real browser: the diagram's controls, warnings, limits and Play. Not here: that ten shapes
 *  are drawn legibly (test/system/package/diagrams.full.test.ts). @module */
import { readFileSync } from 'node:fs';
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { createMachine } from 'xstate';
import { catalogue } from '../../../../machines/catalogue.ts';
import { startInspector } from '../../../../src/inspector/server.ts';
import type { Inspector } from '../../../../src/inspector/server.ts';
import { call } from '../own/applications.ts';
import * as shapes from '../own/shapes.ts';
import { browsing, isInstalled, showDetails } from './browsing.ts';

const states = Object.fromEntries(Array.from({ length: 1_200 }, (_, n) => [`s${n}`, {}]));
const huge = createMachine({ initial: 's0', states });
const slow = createMachine({ initial: 'a', states: { a: { after: { slow: 'b' } }, b: {} } }, { delays: { slow: 9 } });

/** The texts that are too small, or outside their box or the frame. Those of a user's machine must also be in the
 *  window, as must all on a desktop; on a phone, Waystate's machines grow downwards instead of losing their labels. */
const unreadable = `[...document.querySelectorAll('.diagram :is(.name, [data-names])')].filter((name) => {
  const { left, right, top, bottom } = name.getBoundingClientRect();
  const isCut = [name.closest('.diagram'), name.parentNode.querySelector('.box, .plate')]
    .map((each) => each.getBoundingClientRect())
    .some((outer) => left < outer.left || right > outer.right || top < outer.top || bottom > outer.bottom);
  const isBelow = bottom > innerHeight && (innerWidth > 1000 || name.closest('.own') !== null);
  return isCut || isBelow || parseFloat(getComputedStyle(name).fontSize) * name.getScreenCTM().a < 11;
}).map((name) => name.textContent)`;

describe.runIf(isInstalled)(`a user's machines in a browser${isInstalled ? '' : ' (skipped: no Chromium)'}`, () => {
  let inspector: Inspector;
  const { open, check, picture, complaints } = browsing();
  beforeAll(async () => {
    inspector = await startInspector({ machines: { ...shapes, huge, slow, call } });
  });
  afterAll(() => inspector.stop());

  const opened = (hash: string, options = {}): Promise<Page> => open(inspector.address + hash, options);
  const state = (page: Page, id: string) => page.locator(`.diagram [data-state=${JSON.stringify(id)}]`);
  const lit = (page: Page): Promise<unknown> =>
    page.evaluate(
      "[...document.querySelectorAll('.diagram .lit')].map(({ dataset }) => dataset.state ?? dataset.transition)",
    );
  const click = (page: Page, name: string): Promise<void> => page.getByRole('button', { name, exact: true }).click();
  const width = async (page: Page): Promise<number> => (await page.locator('.diagram svg').boundingBox())?.width ?? 0;

  test("the page opens on the machines, the user's first", async () => {
    const page = await opened('');
    await page.locator('article.own .diagram svg').waitFor();
    expect(await page.locator('.top [aria-current]').textContent()).toBe('Machines');
  });

  test('a diagram is zoomed and panned by buttons, mouse and keyboard', async () => {
    const page = await opened('#/machines/own/player');
    await state(page, 'off').waitFor();
    await click(page, 'Zoom in');
    await page.locator('.diagram svg:not(.overview) .event').first().waitFor();
    const first = await width(page);
    await click(page, 'Zoom in');
    expect(await width(page)).toBeGreaterThan(first * 1.2);
    await state(page, 'off').focus();
    for (const key of '+++++') await page.keyboard.press(key);
    const scrolled = (): Promise<number> => page.evaluate("document.querySelector('.diagram').scrollTop");
    const before = await scrolled();
    await page.keyboard.press('Shift+ArrowDown');
    expect(await scrolled()).toBe(before + 80);
    await page.mouse.move(600, 600);
    await page.mouse.down();
    await page.mouse.move(600, 500, { steps: 4 });
    await page.mouse.up();
    expect([await scrolled(), await page.evaluate('location.hash')]).toEqual([before + 180, '#/machines/own/player']);
    const zoomed = await width(page);
    await page.keyboard.down('Control');
    await page.mouse.wheel(0, 100);
    await page.keyboard.up('Control');
    await expect.poll(() => width(page)).toBeLessThan(zoomed);
    await click(page, 'Fit the whole diagram');
    await page.locator('.overview').waitFor();
    expect(await page.evaluate("((f) => f.scrollHeight - f.clientHeight)(document.querySelector('.diagram'))")).toBe(0);
    expect(complaints).toEqual([]);
  });

  test.each([
    ['own/player', 'on', 'on.radio'],
    ['stream', 'negotiating', 'negotiating.unsecured'],
  ])(
    'a state of %s is collapsed by a click and expanded by a key, and the file is what is shown',
    async (name, outer, inner) => {
      const page = await opened(`#/machines/${name}`);
      await click(page, `Collapse ${outer}`);
      await state(page, inner).waitFor({ state: 'detached' });
      const [download] = await Promise.all([page.waitForEvent('download'), click(page, 'Save SVG')]);
      expect(readFileSync(await download.path(), 'utf8')).toMatch(/^<svg [^]*<style>[^]*\d inside[^]*<\/svg>\n$/);
      await state(page, outer).focus();
      await page.keyboard.press('c');
      await state(page, inner).waitFor();
      expect(complaints).toEqual([]);
    },
  );

  test.each([1440, 390])('a machine opens whole, in the width of the window, with the focus: %i', async (wide) => {
    const page = await opened('#/machines/own/call', { viewport: { width: wide, height: 850 } });
    await page.locator('.diagram [data-state]:focus').waitFor();
    const frame = page.locator('.diagram');
    expect((await frame.boundingBox())?.width).toBeGreaterThan(wide - 40);
    expect(
      await frame.evaluate((each) => [each.scrollWidth - each.clientWidth, each.scrollHeight - each.clientHeight]),
    ).toEqual([0, 0]);
    expect(complaints).toEqual([]);
  });

  test.each([1440, 390])('each overview has all its names in view, at 11 pixels or more: %i', async (wide) => {
    const page = await opened('#/machines', { viewport: { width: wide, height: 900 } });
    for (const name of ['own/large', 'own/call', 'own/names', ...catalogue.map((entry) => entry.name)]) {
      await page.evaluate(`location.hash = '#/machines/${name}'`);
      await page.locator(`.overview[data-machine="${name.replace('own/', '')}"][data-omitted="0"]`).waitFor();
      expect(await page.evaluate(unreadable), name).toEqual([]);
      // An arrow without a label is a child of the drawing itself.
      if (!name.startsWith('own/')) expect(await page.locator('.overview > .edge').count(), name).toBe(0);
    }
    expect(complaints).toEqual([]);
  });

  test('an arrow names all its transitions, and the overview returns on zooming out and on resizing', async () => {
    const page = await opened('#/machines/route');
    await page.locator('.overview [data-from="draining"][data-to="closed"] > .transition').first().press('Enter');
    await page.locator('.details').getByText('Also on this arrow').waitFor();
    await page.keyboard.press('+');
    await page.locator('.diagram .lit .event').waitFor();
    for (const key of '--------') await page.keyboard.press(key);
    await page.locator('.overview .transition.lit').waitFor();
    await page.setViewportSize({ width: 390, height: 900 });
    await expect.poll(() => width(page), { timeout: 20_000 }).toBeLessThan(390);
  });

  test('the address of a hidden state opens the states around it', async () => {
    const page = await opened('#/machines/own/large/stage19.step8');
    await page.locator('.overview [data-state="stage19.step8"].lit').waitFor();
  });

  test('names are text, never markup', async () => {
    const page = await opened('#/machines/own/names');
    await page.locator('.diagram .name', { hasText: '<script>alert("&")</script>' }).click();
    await page.locator('.details h2', { hasText: '<script>alert("&")</script>' }).waitFor();
    await showDetails(page);
    await page.locator('.diagram .event', { hasText: '<img src=x onerror=alert(1)>' }).waitFor();
    expect(await page.locator('main :is(img, script, i)').count()).toBe(0);
    expect(complaints).toEqual([]);
  });

  test('unreachable states and dead ends are listed, and lead to the diagram', async () => {
    const page = await opened('#/machines/own/mistakes');
    const warnings = page.getByRole('list', { name: 'Warnings' });
    await warnings.getByText('stuck is a dead end').waitFor();
    await warnings.getByRole('link', { name: 'forgotten' }).click();
    await page.locator('.diagram .unreachable.lit').waitFor();
  });

  test('200 states are laid out without a library in the page, and a machine over the limit says so', async () => {
    const page = await opened('#/machines/own/large');
    await page.locator('.states tbody tr').nth(199).waitFor();
    await click(page, 'Expand all states');
    await state(page, 'stage19.step8').waitFor();
    const loaded = await page.evaluate<string[]>("performance.getEntriesByType('resource').map(({ name }) => name)");
    expect(loaded.filter((name) => /elk|\/code\//.test(name))).toEqual([]);
    await page.getByText('All machines').click();
    await page.getByRole('link', { name: /^huge/ }).click();
    await page.getByText('The machine has 1,200 states; the inspector shows machines of up to 1,000.').waitFor();
    expect(complaints).toEqual([]);
  });

  test('Play waits for a named delay', async () => {
    const page = await opened('#/play/own/slow');
    await state(page, 'a').waitFor({ timeout: 90_000 });
    expect(await lit(page)).toEqual(['a']);
    await click(page, 'after slow');
    expect(await lit(page)).toEqual(['b', 'a/after slow/0']);
  });

  test('Play asks for each part of a combined guard, and names the guards that refuse an event', async () => {
    const page = await opened('#/play/own/checkout');
    await state(page, 'cart').waitFor();
    expect(await page.locator('.play-guards label').allInnerTexts()).toEqual([' p', ' q', ' isGift']);
    await page.getByLabel('p', { exact: true }).check();
    await click(page, 'PAY');
    // The entry action has raised card.sent.
    expect(await page.locator('.play-state code').textContent()).toBe('paying.card.sent & paying.address.sending');
    await page.goto(page.url().replace('checkout', 'editor'));
    await click(page, 'BOLD');
    await click(page, 'NUMBERS');
    await page.locator('.play-steps').getByText('refused by the guard [in {"bold":"off"}]').waitFor();
    expect(complaints).toEqual([]);
  });

  test('a state v1.2 does not light its sibling v1', async () => {
    const page = await opened('#/play/own/names');
    await expect.poll(() => lit(page), { timeout: 20_000 }).toEqual(['v1\\.2']);
    expect(await page.locator('.diagram .around').count()).toBe(0);
  });

  test.each([
    ['1440-light', 1440, 900, 'light'],
    ['390-dark', 390, 844, 'dark'],
  ] as const)(
    'the details do not cover the diagram, and both are in sight: %s',
    async (name, wide, height, colorScheme) => {
      const page = await opened('#/machines/own/checkout', { viewport: { width: wide, height }, colorScheme });
      for (const [machine, id] of [
        ['own/checkout', 'cart'],
        ['route', 'open'],
      ] as const) {
        await page.goto(page.url().replace(/#.*/, `#/machines/${machine}`));
        await state(page, id).locator('> .name').click();
        await page.locator('.details.has-chosen').waitFor();
        const [diagram, details] = [
          await page.locator('.diagram').boundingBox(),
          await page.locator('.details').boundingBox(),
        ];
        if (diagram === null || details === null) throw new Error('One of them is not shown.');
        expect(diagram.y + diagram.height <= details.y || diagram.x + diagram.width <= details.x).toBe(true);
        expect([diagram.y >= 0, details.y < height - 60]).toEqual([true, true]);
        await check(page, `own-${name}-${id}`, wide === 1440 && id === 'cart');
      }
      await page.goto(page.url().replace(/#.*/, '#/play/own/fetcher'));
      await click(page, 'FETCH');
      await state(page, 'loading').waitFor();
      await picture(page, `own-${name}-play`);
      expect(complaints).toEqual([]);
    },
  );
});
