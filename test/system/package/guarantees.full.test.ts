/** The first screen of `waystate inspect`, from the installed package, judged by what is in sight in Chromium. With
 *  WAYSTATE_SCREENSHOTS naming a folder it leaves there the README's picture, `guarantees.png`. @module */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Locator, Page } from 'playwright-core';
import { afterEach, beforeAll, describe, expect, test } from 'vitest';
import { lifecycles } from '../../../src/inspector/data/groups.ts';
import { sheets } from '../../../src/inspector/data/sheets.ts';
import { browsing, isInstalled } from '../../src/inspector/browser/browsing.ts';
import { inSight } from '../../src/inspector/browser/in-sight.ts';
import { Project } from './installed.ts';

const GOODBYE = 'You have left the room';
const DELIVERY = 'Presence may choose which of your clients gets a message. It never decides whether you get it.';
const TOLD = 'A route closes only after the user has been told that they left.';
const ONLINE = 'connected available open';
const thrice = (states: string): string[] => [states, states, states];

/** Under each rule, the states of Juliet's session, presence and route after each step. */
const cases = [
  {
    title: 'A message without presence',
    stanza: 'Romeo: Are you there?',
    fate: 'Held',
    broken: [3, DELIVERY],
    waystate: thrice('connected connected open'),
    openfire: thrice('connected connected closed'),
  },
  {
    title: 'Leaving a remote room',
    stanza: GOODBYE,
    fate: 'Lost',
    broken: [3, TOLD],
    waystate: thrice('connected connected open'),
    openfire: thrice('connected connected closed'),
  },
  {
    title: 'Going invisible',
    stanza: GOODBYE,
    fate: 'Lost',
    broken: [3, TOLD],
    waystate: [...thrice('connected connected open'), 'connected connected open', ONLINE],
    openfire: [...thrice('connected connected closed'), 'connected connected closed', ONLINE],
  },
  {
    title: 'Closing the stream',
    stanza: GOODBYE,
    fate: 'Lost',
    broken: [1, TOLD],
    waystate: ['ended ended draining', 'ended ended draining', 'ended ended closed'],
    openfire: thrice('ended ended closed'),
  },
];

const click = (within: Page | Locator, name: string) => within.getByRole('button', { name, exact: true }).click();
const statesOf = async (page: Page) => (await inSight(page.locator('.resource .is-current text'))).join(' ');
const readBy = (page: Page, user: string) => inSight(page.getByLabel(`What ${user} has read`).locator('li'));
const side = (page: Page, name: string) => page.getByRole('region', { name });
const sizeOf = (page: Page) =>
  page.evaluate<number[]>('[document.documentElement.scrollWidth, document.documentElement.scrollHeight]');

describe.runIf(isInstalled)(
  `the first screen${isInstalled ? '' : " (skipped: Debian's chromium is not installed)"}`,
  () => {
    const { open, picture, check, complaints } = browsing();
    let address = '';
    beforeAll(async () => {
      const project = new Project();
      // The package's `files` have the sources of the machines, whose comments explain the events.
      const sources = join(project.folder, 'node_modules/waystate/machines');
      cpSync(join(import.meta.dirname, '../../../machines'), sources, { recursive: true });
      const command = ['node_modules/waystate/dist/src/cli/main.js', 'inspect', '--port', '0'];
      const child = spawn(process.execPath, command, { cwd: project.folder, stdio: ['ignore', 'pipe', 'inherit'] });
      [address] = (await once(createInterface(child.stdout), 'line')) as [string];
      return () => {
        child.kill();
        project.remove();
      };
    });
    afterEach(() => expect(complaints.splice(0)).toEqual([]));

    async function opened(hash = '', options = {}): Promise<Page> {
      const page = await open(address + hash, { viewport: { width: 1440, height: 900 }, ...options });
      await page.locator('.resource svg').nth(2).waitFor();
      return page;
    }

    test('it opens on the bug and its cure, with every state in sight', async () => {
      const page = await opened('', { viewport: { width: 1440, height: 900 } });
      expect(await inSight(page.locator('strong'))).toEqual([`Juliet reads “${GOODBYE}”.`, `“${GOODBYE}” is lost.`]);
      await picture(page, 'guarantees');
      await click(page, 'Play by hand');
      expect(await inSight(page.locator('.guarantees-wires'))).toEqual([
        'Wires: none leads from presence to the route.',
        'Wires: logging in closes the route; going available opens a new route; '
          + 'going unavailable closes the route.',
      ]);
      // An installed package watches nothing.
      expect(await page.evaluate("'watched' in document.documentElement.dataset")).toBe(false);
      const states = lifecycles.flatMap((name) => sheets.get(name)?.states ?? []);
      expect(await inSight(page.locator('.resource .name'))).toHaveLength(states.length);
      expect(await inSight(page.locator('.resource .is-no .resource-meaning'))).toEqual([
        'The client is not available: contacts see it as offline, and it can be reached all the same.',
      ]);
      expect(await inSight(page.locator('.resource-cause:not(:empty)'))).toEqual([
        'Earlier: The client says that it is unavailable. presence.unavailable',
        "Now: An owed answer has come, such as a room's goodbye. answer.settled",
      ]);
    });

    test.each(cases)('$title, under both rules', async ({ title, stanza, fate, broken, ...states }) => {
      const page = await opened('#/guarantees/room/waystate/0/hand');
      for (const rule of ['waystate', 'openfire'] as const) {
        await side(page, rule).click();
        await click(page, title);
        for (const [index, expected] of states[rule].entries()) {
          await click(page, 'Next step');
          expect(await statesOf(page)).toBe(expected);
          expect(await inSight(page.getByLabel('Under way to Juliet').locator('li'))).toEqual(
            index === 1 ? [stanza] : [],
          );
          const outcome = rule === 'waystate' ? stanza : `${fate}: ${stanza}`;
          expect((await readBy(page, 'Juliet')).filter((text) => text.includes(stanza))).toEqual(
            index < 2 ? [] : [outcome],
          );
          expect(await sizeOf(page)).toEqual([1440, 900]);
        }
        const row = await inSight(page.locator('tr:has(.is-broken) > *'));
        expect(row).toEqual(['Kept in this story', broken[1], `Broken in step ${broken[0]}`]);
        if (stanza === GOODBYE) expect(await readBy(page, 'Romeo')).toContain('Juliet has left the room');
      }
      expect(await inSight(page.getByRole('button', { name: 'first difference' }).locator('b'))).toEqual(['1']);
      await picture(page, `guarantees-${title.split(' ')[0]}`);
    });

    test('by keyboard: steps, the switch, the wires that fire, and XML', async () => {
      const page = await opened('#/guarantees/close/waystate/0/hand');
      const fired = () => inSight(page.locator('.wire.has-fired > *'));
      await page.keyboard.press('ArrowRight');
      expect(await fired()).toEqual(['drain route', 'end presence']);
      await page.keyboard.press('ArrowLeft');
      expect([await statesOf(page), await fired()]).toEqual([ONLINE, []]);
      await page.keyboard.press('ArrowRight');
      await page.getByLabel('Steps').getByRole('button').last().press('Tab');
      await page.keyboard.press('ArrowRight');
      expect(await fired()).toEqual(['end presence', 'closes it']);
      await page.getByLabel('Show XML').press('Space');
      await page.keyboard.press('End');
      expect(await page.locator('.is-missed code').innerText()).toContain('<status code="110"/>');
      expect([new URL(page.url()).hash, await sizeOf(page)]).toEqual([
        '#/guarantees/close/openfire/3/hand',
        [1440, 900],
      ]);
      await check(page, 'guarantees-xml');
    });

    test("a visitor takes over, keeps the room's answer past the deadline, and opens that as a trace", async () => {
      const page = await opened('#/guarantees/room/waystate/0/hand');
      await click(page.getByLabel('What Juliet can do'), 'Close the stream');
      await click(page, 'Deliver to Romeo’s server');
      await click(page, 'Let the deadline pass');
      await expect.poll(() => statesOf(page)).toBe('ended ended closed');
      expect((await readBy(page, 'Juliet')).slice(-2)).toEqual([
        `${GOODBYE} (says your server)`,
        'The stream is closed',
      ]);
      await click(page, 'Back');
      await click(page, 'Deliver to Juliet’s server');
      await expect.poll(() => readBy(page, 'Juliet')).toContain(GOODBYE);
      await click(page, 'Open as a trace');
      await page.getByRole('button', { name: 'Last step' }).click();
      await expect.poll(() => statesOf(page)).toBe('ended ended closed');
    });

    test('at 390 pixels the three diagrams and the steps are in sight together', async () => {
      const page = await opened('#/guarantees/room/openfire/2/hand', {
        viewport: { width: 390, height: 844 },
        colorScheme: 'dark',
      });
      await picture(page, 'guarantees-phone-top');
      await page.evaluate("document.querySelector('.resource').scrollIntoView()");
      await click(page, 'Next step');
      await picture(page, 'guarantees-phone');
      await page.getByLabel('What Juliet can do').scrollIntoViewIfNeeded();
      expect(await readBy(page, 'Juliet')).toContain(`Lost: ${GOODBYE}`);
      expect((await sizeOf(page))[0]).toBe(390);
    });

    test("the printed link works on another site's page, and keeps its view", async () => {
      const page = await open(`data:text/html,${encodeURIComponent(`<a href="${address}#/traces">Inspect</a>`)}`);
      const [response] = await Promise.all([page.waitForResponse(/token=/), page.getByRole('link').click()]);
      await page.getByRole('heading', { name: 'Examples' }).waitFor();
      expect([response.status(), page.url()]).toEqual([200, `${new URL(address).origin}/#/traces`]);
    });
  },
);
