/** The machines and their citations, in a real browser. @module */
import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Page } from 'playwright-core';
import { catalogue } from '../../../../machines/catalogue.ts';
import { mutantNamesOf } from '../../../../properties/mutants/operators.ts';
import type { RunningServer } from '../../../../src/server/running-server.ts';
import { matrixOf } from '../../../../src/inspector/data/matrix.ts';
import { isWhole } from '../../../support/effort.ts';
import { browsing, isInstalled, looks, showDetails } from './browsing.ts';
import { lookedAt, person } from '../looking.ts';

describe.runIf(isInstalled)(isInstalled ? 'the machines in a browser' : 'the machines in a browser (skipped: Debian\'s chromium is not installed)', () => {
  let server: RunningServer;
  const { open, check, complaints, origins } = browsing();
  beforeAll(async () => {
    ({ server } = await lookedAt());
  });
  afterAll(() => server.stop());

  const opened = (hash: string, options = {}): Promise<Page> => open(`${server.inspector}${hash}`, options);
  const go = (page: Page, hash: string): Promise<void> => page.evaluate((to) => void Object.assign(globalThis, { location: to }), hash);
  const details = (page: Page): ReturnType<Page['locator']> => page.locator('.details');
  const panel = (page: Page): ReturnType<Page['locator']> => page.locator('dialog.panel');

  test('a transition that is clicked shows its guard, its effects, and the link to its section', async () => {
    const page = await opened('#/machines');
    await page.locator('.machine-lifecycles [data-machine="route"]').waitFor();
    const listed = await page.locator('.machine-index a b').allTextContents();
    expect(listed.slice(0, 3)).toEqual(['session', 'presence', 'route']);
    expect(listed.sort()).toEqual(catalogue.map(({ name }) => name).sort());
    await check(page, 'machines');
    await page.getByRole('link', { name: /^route/ }).click();
    await page.locator('.diagram text', { hasText: 'route.displaced' }).click();
    await details(page).getByRole('heading', { name: 'route.displaced' }).waitFor();
    await showDetails(page);
    const [saved] = await Promise.all([page.waitForEvent('download'), page.getByText('Save SVG').click()]);
    expect(readFileSync(await saved.path(), 'utf8')).toMatch(/^<svg [^>]*><style>[^<]*--hue[^]*drain\.begun/);
    await page.locator('[data-transition="draining/answer.settled/0"] .event').click();
    await details(page).getByText('isLast', { exact: true }).waitFor();
    await details(page).getByText('closeRoute', { exact: true }).waitFor();
    const link = details(page).getByRole('link', { name: 'XEP-0045 §7.14 Exiting a Room' });
    expect(await link.getAttribute('href')).toBe('https://xmpp.org/extensions/xep-0045.html#exit');
    await details(page).getByText('Design rule: routes drain before closing', { exact: true }).click();
    await details(page).getByText('When a stream ends in order, its route drains').waitFor();
    expect(await page.locator('.diagram .lit').count()).toBe(1);
    // No style of another view has moved a part of the drawing.
    expect(await page.evaluate("[...document.querySelectorAll('.diagram svg *')].filter((part) => getComputedStyle(part).transform !== 'none').length")).toBe(0);
    expect(await page.locator('tr.chosen').textContent()).toContain('isLast');
    expect(await page.evaluate('location.hash')).toBe('#/machines/route/draining/answer.settled/0');
    await details(page).getByRole('link', { name: 'stream' }).click();
    await page.getByRole('heading', { name: 'stream', level: 1 }).waitFor();
    expect(complaints).toEqual([]);
    expect([...origins]).toEqual([new URL(server.inspector ?? '').origin]);
  });

  test('a transition opens the shortest run that fails without it', async () => {
    const page = await opened('#/machines/route/open/drain.begun/1');
    await page.getByRole('link', { name: 'What fails without this transition?' }).click();
    await page.locator('.story-claim', { hasText: 'Broken' }).waitFor();
    expect(decodeURIComponent(page.url())).toContain('mutant:route: open on drain.begun #2: drop the transition');
    expect(complaints).toEqual([]);
  });

  test('the link of every transition of every machine names a mutant', async () => {
    const page = await opened('#/machines/iq');
    const named = await page.evaluate<string[]>(`(async () => {
      const { machines } = await import('./shared/sheets.js');
      const { mutantWithout } = await import('./views/machines/what-if.js');
      return [...(await machines()).values()]
        .flatMap((sheet) => sheet.transitions.map((transition) => mutantWithout(sheet, transition)));
    })()`);
    const known = new Set(catalogue.flatMap(mutantNamesOf));
    expect(named.filter((name) => !known.has(name))).toEqual([]);
    expect(new Set(named).size).toBe(named.length);
    expect(named.length).toBeGreaterThan(300);
  });

  test('every text of every drawing stays in its box, whatever font the browser has', async () => {
    const page = await opened('#/machines/iq');
    for (const { name } of catalogue) {
      await go(page, `#/machines/${name}`);
      await page.locator(`.diagram svg[data-machine="${name}"]`).waitFor();
      await showDetails(page);
      expect(await page.evaluate(`[...document.querySelectorAll('.diagram text')].filter((text) => {
        const around = text.closest('.edge')?.querySelector('.plate') ?? text.closest('.state').querySelector('.box');
        const [inner, outer] = [text, around].map((each) => each.getBBox());
        return inner.x < outer.x || inner.x + inner.width > outer.x + outer.width;
      }).map((text) => text.textContent)`), name).toEqual([]);
    }
    expect(complaints).toEqual([]);
  });

  test('the row of a table lights the diagram, and an address can be opened', async () => {
    const page = await opened('#/machines/stream/negotiating/after%20unauthenticatedTimeout/0');
    await details(page).getByRole('heading', { name: 'after unauthenticatedTimeout' }).waitFor();
    await page.locator('.diagram [data-transition="negotiating/after unauthenticatedTimeout/0"].lit').waitFor();
    await page.locator('.states').getByRole('link', { name: 'draining' }).click();
    const node = page.locator('.diagram [data-state="draining"].lit');
    await node.waitFor();
    await details(page).getByRole('paragraph').getByText('answers that are owed to its route go out').waitFor();
    const box = await node.boundingBox();
    expect(box?.y).toBeGreaterThan(0);
    expect(box?.y).toBeLessThan(860);
    expect(complaints).toEqual([]);
  });

  test('a diagram is walked through by the keyboard', async () => {
    const page = await opened('#/machines/route');
    await showDetails(page);
    expect(await page.locator('.diagram [tabindex="0"]').count()).toBe(1);
    await page.locator('.diagram [tabindex="0"]').focus();
    await page.keyboard.press('Enter');
    await details(page).getByText('Stanzas to the full JID are delivered').waitFor();
    await page.keyboard.press('ArrowDown');
    await page.keyboard.press('Enter');
    await details(page).getByRole('heading', { name: 'answer.owed' }).waitFor();
    const walked = new Set<string>();
    for (const key of ['ArrowDown', 'ArrowDown', 'ArrowDown', 'ArrowDown', 'ArrowDown', 'ArrowDown', 'ArrowDown', 'ArrowDown', 'ArrowRight', 'ArrowUp']) {
      await page.keyboard.press(key);
      walked.add(String(await page.evaluate("document.activeElement.getAttribute('aria-label')")));
    }
    expect(walked.size).toBeGreaterThan(5);
    expect(await page.locator('.diagram [tabindex="0"]').count()).toBe(1);
    expect(complaints).toEqual([]);
  });

  test('the panel of a section is closed by Escape, which closes nothing else, and the focus is where it was', async () => {
    const juliet = await person(server, 'juliet', 'balcony');
    const page = await open(server.inspector ?? '');
    await page.getByText('juliet@localhost/balcony').click();
    const cite = page.locator('.opened .card.m-route button.cite').first();
    await cite.focus();
    await page.keyboard.press('Enter');
    await panel(page).getByRole('heading', { name: 'Resource Matches' }).waitFor();
    expect(await panel(page).getByRole('link', { name: /^https:/ }).getAttribute('href')).toBe('https://www.rfc-editor.org/rfc/rfc6121#section-8.5.3.1');
    await page.keyboard.press('p');
    await page.keyboard.press('Escape');
    await panel(page).waitFor({ state: 'hidden' });
    expect(await page.locator('.opened h1').textContent()).toContain('juliet');
    expect(await page.getByRole('button', { name: 'Pause' }).count()).toBe(1);
    expect(await page.evaluate("document.activeElement === document.querySelector('.opened .card.m-route button.cite')")).toBe(true);
    await cite.click();
    await panel(page).getByRole('link', { name: 'route open' }).click();
    await page.getByRole('heading', { name: 'route', level: 1 }).waitFor();
    await panel(page).waitFor({ state: 'hidden' });
    expect(complaints).toEqual([]);
    juliet.send('</stream:stream>');
  });

  test('every citation of every machine opens its title, and its link or its design rule', async () => {
    const page = await opened('#/machines/iq');
    // A diagram that is not displayed is not laid out, which would take longer than all citations.
    await page.evaluate("document.styleSheets[0].insertRule('.diagram-view { display: none }')");
    const seen = new Set<string>();
    for (const { name } of catalogue) {
      await go(page, `#/machines/${name}`);
      await page.getByRole('heading', { name, level: 1, exact: true }).waitFor();
      const cites = page.locator('main button.cite');
      for (const [index, text] of (await cites.allTextContents()).entries()) {
        if (seen.has(text)) continue;
        seen.add(text);
        if (!isWhole && seen.size % 4 !== 0) continue;
        await cites.nth(index).dispatchEvent('click');
        await panel(page).locator(':is(.prose > :not(.source), .source a)').first().waitFor();
        expect(await panel(page).locator('h2').textContent(), text).not.toBe('');
        await page.keyboard.press('Escape');
      }
    }
    expect(seen.size).toBeGreaterThan(80);
    expect(complaints).toEqual([]);
  });

  test('the table has each event in each state, and leads from a cell to its transition', async () => {
    const page = await opened('#/machines/stream/matrix');
    const entry = catalogue.find(({ name }) => name === 'stream') ?? catalogue[0];
    const { states, rows } = entry === undefined ? { states: [], rows: [] } : matrixOf(entry);
    await page.locator('.matrix tbody tr').first().waitFor();
    expect(await page.locator('.matrix tbody td').count()).toBe(states.length * rows.length);
    const row = page.locator('.matrix tbody tr', { hasText: 'stanza.received' });
    await row.scrollIntoViewIfNeeded();
    expect((await page.locator('.matrix thead th').first().boundingBox())?.y).toBeLessThan(400);
    await page.locator('.matrix tbody tr', { hasText: 'header.received' }).first().getByRole('link', { name: 'negotiating.unsecured' }).click();
    await details(page).getByRole('heading', { name: 'header.received' }).waitFor();
    expect(complaints).toEqual([]);
  });

  test('the source and the page of a machine can be read, and the theorems about it are linked', async () => {
    const page = await opened('#/machines/route/source');
    await page.locator('.source-text').getByText('routeMachine = setup').waitFor();
    await page.getByRole('link', { name: 'Reference' }).click();
    await page.locator('.reference').getByRole('heading', { name: 'Effects' }).waitFor();
    await page.locator('.reference tr', { hasText: 'speakForRooms' }).getByText('Say goodbye in the name of each room').waitFor();
    await page.locator('.reference .diagram svg').waitFor();
    expect(await page.locator('.reference > :not(pre)').allInnerTexts().then((texts) => texts.filter((text) => /^#|```|`|\]\(|\|--|<!--/.test(text)))).toEqual([]);
    expect(await page.getByRole('link', { name: 'golden matrix' }).getAttribute('href')).toBe('#/machines/route/matrix');
    await page.route('**/theorems.json', (route) => route.fulfill({ json: { machines: { route: ['composed system: T2.a', '<img src=x>: <b>'] } } }));
    await page.getByText('Theorems checked with this machine').click();
    expect(await page.getByRole('link', { name: 'T2.a' }).getAttribute('href')).toBe('#/theorems/composed%20system%3A%20T2.a');
    expect(await page.locator('main img').count()).toBe(0);
    expect(complaints).toEqual([]);
  });

  test.each(looks)('the pages of the machines fit: %s', async (name, options) => {
    const page = await opened('#/machines/route', options);
    const fits = async (what: string, hash: string): Promise<void> => {
      await go(page, hash);
      await page.locator('article :is(.diagram svg, .matrix td, .gutter)').first().waitFor();
      await check(page, `machines-${name}-${what}`, name === 'phone' && /transition|matrix|source/.test(what));
    };
    await fits('machine', '#/machines/session');
    await fits('state', '#/machines/route/open');
    await fits('transition', '#/machines/route/draining/answer.settled/0');
    await showDetails(page);
    await check(page, `machines-${name}-details`, name === 'light');
    await fits('wide', '#/machines/link');
    await fits('matrix', '#/machines/occupant/matrix');
    await fits('source', '#/machines/subscription/source');
    await fits('reference', '#/machines/route/page');
    await go(page, '#/machines/subscription');
    await page.locator('.states button.cite').first().click();
    await panel(page).getByRole('link', { name: /^https:/ }).waitFor();
    await check(page, `machines-${name}-section`, name === 'light');
    expect(await page.evaluate("(({ scrollWidth, clientWidth }) => scrollWidth - clientWidth)(document.querySelector('dialog.panel'))")).toBe(0);
    expect(complaints).toEqual([]);
  });
});
