/** What several tests measure on a page. @module */
import type { Page } from 'playwright-core';
import { expect } from 'vitest';
import { sheets } from '../../../../src/inspector/data/sheets.ts';
import { misplacedIn } from '../page/misplaced.ts';

/** The number of words on the whole page, with those of the navigation and the diagrams. */
export const wordsOf = async (page: Page): Promise<number> => (await page.innerText('body')).split(/\s+/).length;

/** Expects the diagram of the route to have the states of this checkout in their rows and columns. */
export async function expectRouteInPlace(page: Page): Promise<void> {
  const sheet = sheets.get('route')!;
  const boxOf = (path: string) => page.locator(`svg[data-machine="route"] [data-state="${path}"] > .box`).boundingBox();
  const boxes = await Promise.all(sheet.states.map(async ({ path }) => [path, (await boxOf(path))!] as const));
  expect(misplacedIn(sheet, new Map(boxes))).toEqual({ rows: [], columns: [] });
}
