/** The story of a failure in a real browser. With WAYSTATE_SCREENSHOTS naming a folder it leaves there the guide's
 *  picture, `story.png`. @module */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import * as fc from 'fast-check';
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { endingOf } from '../../../../properties/guarantees/judges/owed.ts';
import { startServers } from '../../../../properties/guarantees/servers.ts';
import { tell } from '../../../../properties/guarantees/story.ts';
import { checkServer, serverTheorems } from '../../../../properties/conformance/server/check.ts';
import { replayExplorer } from '../../../../properties/checker/trace.ts';
import { decodeTrace } from '../../../../src/core/traces/trace.ts';
import { counterexamples } from '../../../../src/counterexamples/sources.ts';
import { bundleOf } from '../../../../src/inspector/http/bundle.ts';
import { startInspector } from '../../../../src/inspector/server.ts';
import type { Inspector } from '../../../../src/inspector/server.ts';
import { browsing, isInstalled } from './browsing.ts';
import { expectAsRecorded, statesOn } from './recorded.ts';

const [JULIET, ROOM] = ['juliet@verona.test/phone', 'hall@rooms.mantua.test'];
const ENDING = 'Juliet was owed the goodbye of the room hall, and it never came.';

/** The history to which the second guarantee shrinks under Openfire's wires. */
const goodbye = fc.property(fc.constant(0), async () => {
  await using servers = await startServers([JULIET], { rooms: [ROOM] });
  const juliet = servers.client(JULIET);
  for (const xml of [
    '<presence/>',
    `<presence to="${ROOM}/j"><x xmlns="http://jabber.org/protocol/muc"/></presence>`,
  ]) {
    juliet.send(xml);
    await servers.settle();
  }
  juliet.close();
  await servers.settle();
  return juliet.read.some(({ attrs }) => attrs.from === `${ROOM}/j` && attrs.type === 'unavailable');
});

describe.runIf(isInstalled)('the story of a failure in a browser', () => {
  const { open, check, complaints } = browsing();
  let inspector: Inspector;
  let directory: string;
  let given: string;
  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'waystate-story-'));
    vi.stubEnv('WAYSTATE_TRACES', directory).stubEnv('WAYSTATE_OPENFIRE', '1');
    const ending = endingOf({ kind: 'goodbyes of rooms', subject: { to: JULIET, from: ROOM }, actual: undefined });
    const name = 'A route closes only after the user has been told that they left';
    await tell(goodbye, [0], { name, file: 'given', endingOf: () => ending }).finally(vi.unstubAllEnvs);
    given = readFileSync(join(directory, 'given.jsonl'), 'utf8');
    const traces = { given: async () => given, ...counterexamples({ timeoutMs: 60_000, waiting: 1 }) };
    inspector = await startInspector({ host: '127.0.0.1', port: 0, traces });
  });
  afterAll(async () => {
    await inspector.stop();
    rmSync(directory, { recursive: true });
  });

  const textsOf = (page: Page, selector: string) => page.locator(selector).allTextContents();
  async function statesOf(page: Page): Promise<string> {
    await page.locator('.resource svg').nth(2).waitFor();
    return (await textsOf(page, '.resource .is-current text')).join(' ');
  }

  test('has a step for each action, the machines, what was read, and the internal steps on demand', async () => {
    const page = await open(`${inspector.address}#/traces/given`, { viewport: { width: 1440, height: 800 } });
    await expect.poll(() => statesOf(page)).toBe('ended ended closed');
    expect(await textsOf(page, '.story-ending')).toEqual([ENDING]);
    expect(await page.locator('.guarantees-steps li').count()).toBe(4);
    expect(await textsOf(page, '.resource-event')).toEqual(['stream.ended', 'session.ended', 'route.abandoned']);
    expect(await textsOf(page, '.is-missed')).toEqual(['Never came: You have left the room hall']);
    await check(page, 'story');
    await page.keyboard.press('ArrowLeft');
    expect([await statesOf(page), ...(await textsOf(page, '.is-new'))]).toEqual([
      'connected available open',
      'You are in the room hall',
    ]);
    await page.reload();
    await expect.poll(() => statesOf(page)).toBe('connected available open');
    await page.getByText(/^\d+ internal steps$/).click();
    await page.getByText(`verona.test: c1 sends presence to ${ROOM}/j`).click();
    await page.locator('.story-internal .moment').getByText('Input').waitFor();
    await page.getByRole('link', { name: 'Open them in the whole trace' }).click();
    await page.locator('.happens', { hasText: 'c1 sends presence to hall' }).waitFor();
    await page.getByRole('link', { name: 'Read it as a story' }).click();
    await expect.poll(() => statesOf(page)).toBe('ended ended closed');
    expect(complaints).toEqual([]);
  });

  test('the whole trace marks the step in which her route closes, and shows her machines there', async () => {
    const page = await open(`${inspector.address}#/traces/given`);
    await expectAsRecorded(page, decodeTrace(given));
    await page.getByRole('link', { name: 'The whole trace', exact: true }).click();
    await page.getByRole('button', { name: 'First step' }).click();
    await page.waitForURL(/\/given\/1$/);
    await page.getByRole('link', { name: 'Go to step' }).click();
    await page.locator('.happens', { hasText: 'c1 closes its stream' }).waitFor();
    expect(await textsOf(page, '.trace-resource h2')).toEqual([JULIET]);
    expect(await statesOn(page)).toEqual({ session: 'ended', presence: 'ended', route: 'closed' });
    expect(await page.locator('.moment').innerText()).toMatch(/fails here[^]*open → closed/);
  });

  test.for([
    ['What fails without this transition?', '#/machines/route/open/answer.owed/0', 'Juliet closes the stream'],
    ['What fails without this transition?', '#/machines/iq/pending/answer.received/0', 'Juliet’s iq machine ignores'],
    ['Open the counterexample of no-drain', '#/theorems/servers', 'Juliet closes the stream'],
  ] as const)('“%s” at %s is a story with Juliet, and a file that replays', async ([name, hash, words]) => {
    const page = await open(inspector.address + hash);
    await page.getByRole('link', { name, exact: true }).first().click();
    await page.locator('.story', { hasText: words }).waitFor({ timeout: 60_000 });
    const [download] = await Promise.all([page.waitForEvent('download'), page.getByText('Save the trace').click()]);
    const trace = decodeTrace(readFileSync(await download.path(), 'utf8'));
    expect([...replayExplorer(trace)]).toEqual(trace.steps);
    expect(await textsOf(page, '.keeping code')).toEqual([`waystate replay ${download.suggestedFilename()}`]);
    await check(page, `story-of-${hash.split('/')[2]}`, false);
    await expectAsRecorded(page, trace);
    expect(complaints).toEqual([]);
  });

  test('fits on a phone, also as one file', async () => {
    const file = join(directory, 'shared.html');
    writeFileSync(file, bundleOf(given));
    const page = await open(pathToFileURL(file).href, { viewport: { width: 390, height: 844 } });
    await page.getByText(ENDING).waitFor();
    expect([await page.evaluate('document.documentElement.scrollWidth'), complaints]).toEqual([390, []]);
  });

  test('says that states are not known from outside; blank lines and a malformed story are ignored', async () => {
    const silent = { connect: () => ({ send() {}, cut() {} }), advance() {} };
    const { trace = '' } = (await checkServer(serverTheorems[1]!, () => silent, { runs: 100, seed: 1 })).failure ?? {};
    const page = await open(`${inspector.address}#/traces`);
    const choose = (text: string) =>
      page.locator('input[type=file]').setInputFiles({ name: 'a.jsonl', mimeType: '', buffer: Buffer.from(text) });
    await choose(`${trace}\n \r\n`);
    await page.getByText('Its session, presence and route are not known.').waitFor();
    expect(await page.locator('.resource').count()).toBe(0);
    await page.getByRole('link', { name: 'Traces', exact: true }).click();
    await choose(trace.replace('"clients":', '"others":'));
    await page.locator('.happens', { hasText: 'romeo/a connects' }).waitFor();
    expect(complaints).toEqual([]);
  });
});
