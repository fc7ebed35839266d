/** The controls of runs by hand in a real browser, and what is saved of them. Not here: what the boards show of a
 *  step (browser-play.full.test.ts). @module */
import { readFile } from 'node:fs/promises';
import type { Page } from 'playwright-core';
import { afterEach, beforeAll, describe, expect, test } from 'vitest';
import { playCode } from '../../../../src/inspector/http/code.ts';
import { cardRows, clockButtons } from '../../../../src/inspector/play/buttons.ts';
import { startInspector } from '../../../../src/inspector/server.ts';
import { runEverywhere } from '../play/presses.ts';
import { browsing, isInstalled } from './browsing.ts';

const button = (within: Pick<Page, 'getByRole'>, name: string) =>
  within.getByRole('button', { name, exact: true }).first();
const card = (page: Page, who: string) => page.getByRole('region', { name: who, exact: true });

describe.runIf(isInstalled)('runs by hand, in a browser', () => {
  const { open, complaints, picture } = browsing();
  let address = '';
  beforeAll(async () => {
    const inspector = await startInspector({});
    address = inspector.address;
    await playCode();
    return () => inspector.stop();
  });
  afterEach(() => expect(complaints).toEqual([]));

  test('the page has the buttons of the list, saves a scenario that passes, and says how to run it', async () => {
    const page = await open(`${address}#/play/server`);
    const juliet = card(page, 'juliet/balcony');
    for (const name of ['Close the stream', 'Connect again', 'Enter the room']) await button(juliet, name).click();
    const titles = cardRows.flat().flatMap((part) => (typeof part === 'string' ? [] : [part.title]));
    expect(await juliet.locator('button').allTextContents()).toEqual(titles);
    expect(await page.getByLabel('The clock').getByRole('button').allTextContents()).toEqual([
      ...clockButtons(undefined).map(({ title }) => title),
      expect.stringMatching(/^To the next timer/),
    ]);
    await button(page, '+10 s').click();
    await juliet.getByLabel('Text').press('Enter');
    await card(page, 'romeo/orchard').getByText('Ay me!').waitFor();
    const [download] = await Promise.all([page.waitForEvent('download'), button(page, 'Save as a scenario').click()]);
    const text = await readFile(await download.path(), 'utf8');
    const command = await page.locator('.play-command').innerText();
    expect(command).toBe(`npx vitest run test/scenarios -t ${download.suggestedFilename()}`);
    expect(text).toContain(`#   ${command}\n`);
    await runEverywhere(text);
    await picture(page, 'play-saved');
    await button(page, 'Open in the viewer').click();
    expect(await page.locator('.trace-head').innerText()).not.toContain('live');
  });

  test('a step back keeps what was typed, and no sentence outlives its truth', async () => {
    const page = await open(`${address}#/play/server`);
    const romeo = card(page, 'romeo/orchard');
    await button(page, 'Show delivery without presence').click();
    await page.getByRole('status').getByText('has sent no presence').waitFor();
    await romeo.getByLabel('Text').fill('By yonder moon');
    await romeo.getByLabel('To whom').selectOption('juliet@localhost/balcony');
    await button(romeo, 'Available').click();
    await romeo.locator('.heard', { hasText: '<presence' }).waitFor();
    const claims = await page.locator('.play-server > p:visible').allInnerTexts();
    expect(claims).toEqual([expect.not.stringContaining('has sent')]);
    await button(page, 'Connect another').click();
    await card(page, 'nurse/chamber').waitFor();
    await button(page, 'Step back').click();
    await card(page, 'nurse/chamber').waitFor({ state: 'detached' });
    const typed = [await romeo.getByLabel('Text').inputValue(), await romeo.getByLabel('To whom').inputValue()];
    expect(typed).toEqual(['By yonder moon', 'juliet@localhost/balcony']);
  });

  test('a double click presses no other button, but the same one twice', async () => {
    const page = await open(`${address}#/guarantees/room/waystate/0/hand`);
    // A person's second click comes after the page has answered the first.
    await button(page, 'Close the stream').click();
    await button(page, 'Let the deadline pass').waitFor();
    for (const half of ['down', 'up'] as const) await page.mouse[half]({ clickCount: 2 });
    await button(page, 'Romeo’s machines').click();
    expect(page.url()).toMatch(/\/1\/hand.Romeo\/Juliet.close$/);

    await page.goto(`${address}#/play/server`);
    await button(page, '+1 s').dblclick();
    await button(page, 'Close the stream').dblclick();
    expect(await page.locator('.play-turn > details > summary > b').allInnerTexts()).toEqual([
      ...['juliet/balcony closes its stream', '1 s pass', '1 s pass'],
      ...['romeo/orchard connects', 'juliet/balcony connects'],
    ]);
  });

  test('the address of a run by hand says whose machines are shown', async () => {
    const page = await open(`${address}#/guarantees/room/waystate/0/hand`);
    await button(page, 'Close the stream').click();
    await page.waitForURL(/Juliet.close$/);
    await button(page, 'Romeo’s machines').click();
    await page.reload();
    await expect.poll(() => button(page, 'Romeo’s machines').getAttribute('aria-pressed')).toBe('true');
    await button(page, 'Let the deadline pass').waitFor();
  });
});
