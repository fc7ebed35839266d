/** What several tests measure on a page. @module */
import type { Page } from 'playwright-core';
import { expect } from 'vitest';
import { sheets } from '../../../../src/inspector/data/sheets.ts';
import type { Rectangle } from '../../../../src/inspector/page/diagram/overview/graph.js';
import { misplacedIn } from '../page/misplaced.ts';

/** The number of words on the whole page, with those of the navigation and the diagrams. */
export const wordsOf = async (page: Page): Promise<number> => (await page.innerText('body')).split(/\s+/).length;

/** Expects the diagram of the route to have the states of this checkout in their rows and columns. */
export async function expectRouteInPlace(page: Page): Promise<void> {
  const sheet = sheets.get('route')!;
  // A verdict of the checks can redraw the diagram at any time, so all boxes are read in one step.
  const script = `[...document.querySelectorAll('svg[data-machine="route"] [data-state] > .box')]
    .map((box) => [box.parentElement.dataset.state, box.getBoundingClientRect().toJSON()])`;
  const misplaced = async () => misplacedIn(sheet, new Map(await page.evaluate<[string, Rectangle][]>(script)));
  await expect.poll(misplaced).toEqual({ rows: [], columns: [] });
}
