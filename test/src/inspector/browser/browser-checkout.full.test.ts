/** `waystate inspect` in a copy of the checkout: the page follows each save of a machine. Not here: how fast it does
 *  (test/bench/save.ts). @module */
import { readFileSync } from 'node:fs';
import type { Locator, Page } from 'playwright-core';
import { beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { scopesOf } from '../../../../src/cli/checkout/exploration.ts';
import { decodeTrace } from '../../../../src/core/traces/trace.ts';
import { equalLoginState } from '../../../machines/harmless-edits.ts';
import { inspectCopy } from '../checkout.ts';
import type { CheckoutCopy } from '../checkout.ts';
import { presenceEdits } from '../edited-presence.ts';
import { ask, cookieOf } from '../looking.ts';
import { browsing, isInstalled, showDetails } from './browsing.ts';
import { inSight } from './in-sight.ts';
import { expectRouteInPlace, wordsOf } from './measures.ts';
import { expectAsRecorded, statesOn } from './recorded.ts';

const [PRESENCE, ROUTE, WIRES] = ['machines/presence.ts', 'machines/route.ts', 'machines/wires.ts'];
const READER = 'machines/inbox/reader.ts';
const droppedAction = ["meta: quiet, actions: 'cancelLimit' } }", 'meta: quiet } }'] as const;
/** An edit starts all checks of the inspector, which take minutes of processor time, on a machine that may be busy. */
const slowly = { timeout: 1_800_000 };

const textOf = (file: string): string => readFileSync(new URL(`../../../../${file}`, import.meta.url), 'utf8');
const lineOf = (file: string, text: string): number => textOf(file).split(text)[0]?.split('\n').length ?? 0;
const statusOf = (page: Page) => page.getByRole('region', { name: 'Your checkout' });

describe.runIf(isInstalled)('the inspector of a checkout', () => {
  const { open: openPage, complaints, check } = browsing();
  let copy: CheckoutCopy;
  beforeAll(async () => {
    // The exercise fails within these first histories, so the default number shrinks to the same stories.
    copy = await inspectCopy({ WAYSTATE_SEED: '1', WAYSTATE_RUNS: '4' });
    // The first request starts the bundler, which on a busy machine takes longer than a page may.
    await served('/checkout.json');
    return () => copy[Symbol.asyncDispose]();
  });

  /** After a save the machines are loaded, parsed and bundled, while the checks compete for the processor. */
  async function open(...args: Parameters<typeof openPage>): Promise<Page> {
    const page = await openPage(...args);
    page.setDefaultTimeout(120_000);
    // A save removes the counterexamples while the page may be asking for one. The page expects that (failing-run.js),
    // but the browser logs the 404.
    page.on('console', (message) => {
      const isRemovedTrace = message.location().url.includes('/traces/guarantee%3A') && message.text().includes('404');
      if (isRemovedTrace && complaints.at(-1) === message.text()) complaints.pop();
    });
    return page;
  }

  async function served(path: string): Promise<string> {
    return (await ask(copy.address, { path, headers: { cookie: await cookieOf(copy.address) } })).text;
  }

  /** Undoes the edits of a file, and waits until that has loaded. Otherwise the page of the next test would be shown
   *  anew at some moment, and lose a click or a request. */
  async function restore(file: string): Promise<void> {
    const revision = async (): Promise<number> =>
      (JSON.parse(await served('/checkout.json')) as { revision: number }).revision;
    const before = await revision();
    copy.save(file);
    await vi.waitUntil(async () => (await revision()) > before, { timeout: 120_000, interval: 200 });
  }

  test('an unchanged checkout is drawn, and is checked only on request', async () => {
    const page = await open(copy.address);
    expect(await statesOn(page)).toMatchObject({ route: 'open' });
    expect(JSON.parse(await served('/checkout.json'))).toEqual({ revision: 1, isUnchecked: true });
    await statusOf(page).getByRole('button', { name: 'Check now' }).click();
    await statusOf(page)
      .getByText(/^exploration \(\d+ of \d+\)$/)
      .waitFor();
  });

  test(
    'the exercise of docs/guides/inspect.md: the bug gives short stories, and without it both guarantees hold',
    slowly,
    async () => {
      const [, anchor = '', bug = ''] =
        /```text\n(export const wires = \{\n)(.*\n)```/.exec(textOf('docs/guides/inspect.md')) ?? [];
      const page = await open(copy.address, { viewport: { width: 1440, height: 900 } });
      await page.locator('.tie', { hasText: 'no influence' }).waitFor();

      copy.save(WIRES, [anchor, anchor + bug]);
      onTestFinished(() => restore(WIRES));
      await page.getByRole('region', { name: 'Waystate' }).getByText('going unavailable closes the route').waitFor();
      await page.locator('.story-ending').waitFor(slowly);
      const stories = statusOf(page).getByRole('link', { name: 'See the story' });
      await stories.nth(1).waitFor(slowly);
      for (const [index, owed] of [/message/, /room/].entries()) {
        await stories.nth(index).click();
        await page.locator('.story-ending', { hasText: owed }).waitFor();
        const steps = await page.locator('.story .guarantees-steps li').count();
        expect(steps).toBeGreaterThan(1);
        expect(steps).toBeLessThanOrEqual(6);
      }
      await statusOf(page).getByRole('link', { name: /^T\d/ }).first().waitFor(slowly);
      await statusOf(page).getByRole('link', { name: 'See the run' }).click();
      await page.locator('.story-ending', { hasText: 'The route of Juliet closes' }).waitFor();
      expect(await statesOn(page)).toEqual({ session: 'ended', presence: 'ended', route: 'closed' });
      await check(page, 'exercise-account');
      await expectAsRecorded(page, decodeTrace(await served('/traces/guarantee%3Aexplored')));
      await statusOf(page).getByText('The failing run is red in the diagrams.').waitFor();
      await page.locator('[data-machine="route"] .is-failing').first().waitFor({ state: 'attached' });
      await check(page, 'exercise');
      await statusOf(page).getByRole('link', { name: 'T2.a' }).click();
      await page.locator('.story-ending', { hasText: 'The route closes although its session goes on.' }).waitFor();
      await page.getByRole('img', { name: 'presence: connected' }).waitFor();
      await check(page, 'exercise-run');
      const proof = await statusOf(page).getByRole('link', { name: /^T\d/ }).first().getAttribute('href');
      expect(await served(`/traces/${proof?.split('/').at(-1)}`)).toContain('"kind":"explorer"');
      await expect.poll(() => copy.said()).toContain('Broken: A route closes only');

      copy.save(WIRES);
      await page.locator('.tie', { hasText: 'no influence' }).waitFor();
      const green = statusOf(page).locator('[data-tone="good"]');
      await green.waitFor(slowly);
      expect(JSON.parse(await served('/checkout.json'))).toMatchObject({
        exploration: { isRunning: false, scopes: scopesOf('machines').length + scopesOf('systems').length },
        check: { isRunning: false, histories: 4 },
        proofs: { verdicts: expect.any(Array) },
        progress: { guarantees: { done: 8, all: 8 } },
        types: { errors: [] },
        tests: { verdicts: [] },
      });
      expect(await green.innerText()).toContain('Not run: npm run');
      expect(await wordsOf(page)).toBeLessThanOrEqual(220);
      expect(await stories.count()).toBe(0);
      expect(complaints).toEqual([]);
    },
  );

  test('a dropped action is refuted, and the bar leads to its arrow and its line', async () => {
    const page = await open(`${copy.address}#/machines/route`, { viewport: { width: 1440, height: 900 } });
    copy.save(READER, droppedAction);
    await statusOf(page)
      .getByText(/Refuted: T1\.e.*reader alone/)
      .waitFor();
    await statusOf(page).getByRole('link', { name: 'reader: postponed, after offlineWait' }).click();
    await page
      .locator('.is-failing.lit[data-transition="postponed/after offlineWait/0"]')
      .waitFor({ state: 'attached' });
    const marked = page.locator('.edge:has(.is-failing)');
    const targets = await Promise.all((await marked.all()).map((edge) => edge.getAttribute('data-to')));
    expect(targets.sort()).toEqual(['postponed', 'reading', 'waiting']);
    const editor = await page.getByRole('link', { name: 'Open in editor' }).getAttribute('href');
    expect(editor).toMatch(new RegExp(`^vscode://file/.*/${READER}:${lineOf(READER, droppedAction[0])}$`));
    expect(await statusOf(page).locator('[data-tone="good"]').count()).toBe(0);
    await check(page, 'refuted');
    copy.save(READER);
    await marked.first().waitFor({ state: 'detached' });
  });

  test('a refutation plays on the first screen, and the cases that keep the guarantees are not green', async () => {
    const page = await open(`${copy.address}#/guarantees`);
    const kept = page.getByRole('cell', { name: 'Kept' }).first();
    const colourOfKept = () =>
      kept.evaluate((cell): string => cell.ownerDocument.defaultView.getComputedStyle(cell).color);
    const green = 'rgb(10, 107, 75)';
    await expect.poll(colourOfKept, { timeout: 120_000 }).toBe(green);
    copy.save(READER, droppedAction);
    onTestFinished(() => restore(READER));
    await page.locator('.story-claim', { hasText: /Broken: .*T1\.e/ }).waitFor();
    await page.getByRole('button', { name: 'Back' }).click();
    await page.getByRole('img', { name: 'reader: postponed' }).waitFor();
    await check(page, 'refutation');
    await page.reload();
    await page.getByRole('img', { name: 'reader: postponed' }).waitFor();

    await page.getByRole('button', { name: 'Leaving a remote room' }).click();
    expect([await kept.innerText(), await colourOfKept()]).toEqual([
      'Kept in this story',
      expect.not.stringContaining(green),
    ]);
    await page.getByRole('button', { name: 'The refutation' }).click();
    await page.getByRole('img', { name: 'reader: reading' }).waitFor();
    copy.save(READER);
    await expect.poll(colourOfKept, { timeout: 120_000 }).toBe(green);
    expect(await page.getByRole('button', { name: 'The refutation' }).count()).toBe(0);
    expect(complaints).toEqual([]);
  });

  test('a proof that fails without a run is amber, with the edited machine, values and advice', slowly, async () => {
    const page = await open(`${copy.address}#/guarantees`);
    // No run that is tried has so many rooms.
    copy.save(ROUTE, ['context.owed + 1', 'Math.min(300, context.owed + 1)']);
    onTestFinished(() => restore(ROUTE));
    const verdict = statusOf(page).locator('[data-tone="open"]');
    await verdict.waitFor(slowly);
    expect(await verdict.innerText()).toMatch(/^Not proved: T2\.c, in route\.[^]*route\.owed = 300[^]*What to do: /);
    expect(await page.locator('[data-tone="bad"], [data-tone="good"], .is-failing').count()).toBe(0);
    await check(page, 'not-proved');
    await verdict.getByRole('link', { name: 'T2.c' }).click();
    await page.getByRole('heading', { name: 'no run from the start' }).waitFor();
    expect(await page.locator('.failure, .breach, .is-broken').count()).toBe(0);
  });

  test(
    'a delay that opts out is a story, is refuted without a doubt, and the checks say how far they are',
    slowly,
    async () => {
      const page = await open(`${copy.address}#/guarantees`);
      const delay = "after: { 1800000: { target: 'availableNegative', meta: { spec: 'RFC 6121 §4.4.2' } } },";
      copy.save(PRESENCE, ['    available: {\n', `    available: { ${delay}\n`]);
      onTestFinished(() => restore(PRESENCE));
      await statusOf(page)
        .getByText(/^proofs \(\d+ of \d+\)$/)
        .waitFor(slowly);
      await statusOf(page).getByRole('link', { name: 'T1.a', exact: true }).waitFor(slowly);
      expect(await statusOf(page).innerText()).not.toMatch(/Not proved|No run/);
      await statusOf(page).getByRole('link', { name: 'See the run' }).click();
      await page.locator('.guarantees-steps', { hasText: 'For Juliet, 30 minutes pass' }).waitFor();
      await page.getByRole('img', { name: 'presence: availableNegative' }).waitFor();
      await check(page, 'explorer-story');
      expect(complaints).toEqual([]);
    },
  );

  test('a dropped tag is refuted with its state, and fails a scenario', slowly, async () => {
    const page = await open(`${copy.address}#/machines/route`, { viewport: { width: 1440, height: 900 } });
    copy.save(PRESENCE, ["['available', 'getsPresence', 'getsRequests']", "['available', 'getsPresence']"]);
    onTestFinished(() => restore(PRESENCE));
    await statusOf(page).getByText('The state available must have the tag getsRequests here.').waitFor();
    await statusOf(page).getByRole('link', { name: 'presence: connected, presence.available' }).click();
    await page
      .locator('.is-failing.lit[data-transition^="connected/presence.available"]')
      .waitFor({ state: 'attached' });
    await statusOf(page)
      .getByText(/^\d+ tests fail, the first:/)
      .waitFor(slowly);
    expect(copy.said()).toMatch(/Failed: subscription-handshake.txt[^]*Last saved: machines\/presence.ts/);
    await check(page, 'dropped-tag');
  });

  test('two equal states are a hint, and a failure without a run leads to the edited machine', slowly, async () => {
    const file = 'machines/sessions/login.ts';
    const page = await open(`${copy.address}#/machines/route`);
    copy.save(file, ...equalLoginState);
    onTestFinished(() => restore(file));
    await statusOf(page).getByText('the states listening and relistening have the same tags').waitFor();
    expect(await statusOf(page).locator('[data-tone="bad"], a').count()).toBe(0);
    await check(page, 'hint');
    copy.save(file, ['const again =', "export const most: number = 'many'; const again ="]);
    await statusOf(page).getByText('1 type error.').waitFor(slowly);
    await statusOf(page).getByRole('link', { name: file }).click();
    await page.locator('.diagram [data-state="establishing"]').first().waitFor();
  });

  test("a save plays Play's history on the new machine, whose states keep their places", async () => {
    const page = await open(`${copy.address}#/play/route`);
    for (const name of ['answer.owed', 'drain.begun'])
      await page.locator('.play-events').getByRole('button', { name }).click();
    await page.locator('.play-state code', { hasText: 'draining' }).waitFor();
    copy.save(ROUTE, ['{ assign,', '{ assign, not,'], ["guard: 'isOwed'", "guard: not('isOwed')"]);
    onTestFinished(() => restore(ROUTE));
    await page.locator('.play-state code', { hasText: 'closed' }).waitFor();
    await page.locator('.diagram text', { hasText: '[not(isOwed)]' }).waitFor();
    expect(await page.locator('.play-step').count()).toBe(2);
    await expectRouteInPlace(page);
  });

  test('each diagram, table and example follows a save, and the details stay open', async () => {
    const page = await open(`${copy.address}#/machines/route`);
    await showDetails(page);
    const [before, after] = ["'answer.owed': { meta", "'answer.owed': { target: '#route.parked', meta"];
    const states = ['\n  states: {\n', "\n  states: {\n    parked: { tags: 'open' },\n"] as const;
    copy.save(ROUTE, states, [before, after]);
    await page.locator('.diagram svg:not(.overview) [data-state="parked"]').waitFor();
    await page.getByRole('button', { name: 'Details', exact: true }).click();
    await page.locator('.diagram .overview [data-state="parked"]').waitFor();
    await expectRouteInPlace(page);
    expect(await served('/machines/route.json')).toContain('parked');
    expect(await served('/machines/route.ts')).toContain(after);
    expect(await served('/machines/route.md')).toMatch(/^The machine has changed/);
    expect(await served('/machines/session.md')).toMatch(/^# Machine/);
    // Juliet joins a room in the first screen and in this example, so the new transition is taken.
    expect(await served('/traces/example%3Aarticle')).toContain('parked');
    await page.getByRole('link', { name: 'Guarantees' }).click();
    await page.getByRole('img', { name: 'route: parked' }).waitFor();
    copy.save(ROUTE);
    await page.getByRole('img', { name: 'route: open' }).waitFor();
    expect(complaints).toEqual([]);
  });

  test('nested states, a delay and `always` are drawn on the first screen and under Machines, and played', async () => {
    copy.save(PRESENCE, ...presenceEdits);
    onTestFinished(() => restore(PRESENCE));
    const viewport = { width: 1440, height: 1000 };
    const page = await open(`${copy.address}#/machines/presence`, { viewport });
    const arrow = (from: string, to: string) => page.locator(`.automatic[data-from="${from}"][data-to="${to}"]`);
    const [delay, always] = [arrow('available.active', 'available.idle'), arrow('greeted', 'available')];
    const labelOf = (has: Locator) => inSight(page.locator('.labelled', { has }).locator('text'));
    await delay.waitFor({ state: 'attached' });
    expect([await labelOf(delay), await labelOf(always)]).toEqual([['after 3000'], ['always']]);
    await check(page, 'edited-machine', false);

    // A key keeps the page from opening a story by itself.
    await page.keyboard.press('Shift');
    await page.evaluate("location.hash = '#/guarantees/invisible/waystate/5/hand'");
    const figure = page.locator('figure[data-machine="presence"]');
    await figure.locator('[data-omitted="0"] [data-state="available.active"].is-current').waitFor();
    expect(await figure.innerText()).toMatch(/yes[^]*just sent presence[^]*after 3000 → available.idle[^]*then always/);
    expect([await delay.count(), await always.locator('.lit').count()]).toEqual([1, 1]);
    expect(await inSight(figure.locator('.name'))).toEqual(expect.arrayContaining(['active', 'idle', 'greeted']));
    await page.getByLabel('What Juliet can do').getByText('Go unavailable').waitFor();
    await check(page, 'edited-first-screen', false);

    await page.evaluate("location.hash = '#/play/presence'");
    await page.locator('.play-events').getByRole('button', { name: 'presence.available' }).click();
    await always.locator('.lit').waitFor({ state: 'attached' });
    await page.locator('.play-events').getByRole('button', { name: 'after 3000' }).click();
    await page.locator('.diagram [data-state="available.idle"].lit').waitFor();
    await check(page, 'edited-play', false);
    expect(complaints).toEqual([]);
  });

  test('a file that does not load gives its error and line, and the page stays usable', async () => {
    const page = await open(`${copy.address}#/guarantees`);
    const [state, initial, imported] = ['    draining: {', "initial: 'open',", "from './engine/step.ts'"];
    const faults = [
      [ROUTE, [initial, "initial: 'open' oops,"], lineOf(ROUTE, initial), "Expected ','"],
      [ROUTE, [imported, "from './stop.ts'"], lineOf(ROUTE, imported), "Cannot find module 'machines/stop.ts'"],
      [ROUTE, ["target: 'draining'", "target: 'nowhere'"], lineOf(ROUTE, "target: 'draining'"), 'nowhere'],
      [ROUTE, [state, `${state} entry: () => {},`], lineOf(ROUTE, state), 'setup'],
      [WIRES, ['  visit: {', '  visits, visit: {'], lineOf(WIRES, '  visit: {'), 'visits is not defined'],
    ] as const;
    for (const [file, edit, line, message] of faults) {
      copy.save(ROUTE);
      copy.save(file, edit);
      await statusOf(page).getByText(message).waitFor();
      expect(await statusOf(page).innerText()).toContain(`${file}:${line} does not load.`);
      expect(copy.said()).toContain(`${file}:${line}: `);
    }
    await page.getByRole('link', { name: 'route', exact: true }).click();
    await showDetails(page);
    copy.save(WIRES, ['export const wires', "export const most: number = 'many'; export const wires"]);
    await statusOf(page).getByText('does not load').waitFor({ state: 'detached' });
    await statusOf(page)
      .getByText(`${WIRES}:${lineOf(WIRES, 'export const wires')}: Type 'string'`)
      .waitFor(slowly);
    expect(complaints).toEqual([]);
  });
});
