/** The documentation as a site, the API pages with it: nothing in it leads nowhere, nothing is fetched from elsewhere, the search
 *  finds first what is looked for, and in Debian's Chromium, where it is installed, it is searched from a file, by keyboard, and
 *  fits a phone. @module */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { createContext, runInContext } from 'node:vm';
import { afterAll, describe, expect, test } from 'vitest';
import { taskOf } from '../../../docs/tools/api/tasks.ts';
import { buildSite } from '../../../docs/tools/site.ts';
import { catalogue } from '../../../machines/catalogue.ts';
import { FONT_SIZE } from '../../../src/inspector/page/diagram/overview/graph.js';
import { modelOf } from '../../../src/machine-formats/model.ts';
import { isInstalled, launch } from '../../src/inspector/browser/chromium.ts';
import { exportsOfPackage } from './exports.ts';
import { root } from './pages.ts';

const folder = mkdtempSync(join(tmpdir(), 'waystate-site-'));
const out = join(folder, 'site');
// By TypeDoc as it is now, whatever it has written before.
execFileSync(process.execPath, [join(root, 'node_modules/typedoc/bin/typedoc'), '--out', join(folder, 'api'), '--logLevel', 'Warn', '--skipErrorChecking'], { cwd: root });
const pages = await buildSite(out, join(folder, 'api'));
const api = readdirSync(join(out, 'reference/api'), { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('.html')).map((name) => `reference/api/${name}`);
const addresses = [...pages, ...api];
afterAll(() => { rmSync(folder, { recursive: true, force: true }); });

const htmlOf = (file: string): string => readFileSync(file, 'utf8');
const plain = (text: string): string => text.replaceAll('&amp;', '&');
/** The tags' own attributes; code that shows markup is escaped and has none. */
const targetsIn = (html: string): string[] => [...html.matchAll(/<[a-z][^>]*?\s(?:href|src)="([^"]*)"/g)].map(([, target = '']) => plain(target));

describe('site: links', () => {
  test('every link, picture and anchor is there, and what is elsewhere is https', () => {
    const idsOf = new Map<string, Set<string>>();
    const hasId = (file: string, id: string): boolean => {
      if (!idsOf.has(file)) idsOf.set(file, new Set([...htmlOf(file).matchAll(/\sid="([^"]*)"/g)].map(([, found = '']) => plain(found))));
      return idsOf.get(file)?.has(id) ?? false;
    };
    const faults = addresses.flatMap((address) => targetsIn(htmlOf(join(out, address))).filter((target) => {
      if (/^[a-z]+:/.test(target)) return !target.startsWith('https://') && target !== 'data:,';
      const [path = '', anchor] = target.split('#');
      const file = path === '' ? join(out, address) : join(out, dirname(address), path);
      return !existsSync(file) || (anchor !== undefined && anchor !== '' && !hasId(file, decodeURIComponent(anchor)));
    }).map((target) => `${address} → ${target}`));
    expect(faults).toEqual([]);
    expect(pages.length).toBeGreaterThan(60);
    expect(api.length).toBeGreaterThan(200);
  });

  test('every page leads to the API pages, and each of these back', () => {
    const leadsTo = (address: string, target: string): boolean => targetsIn(htmlOf(join(out, address))).some((link) => join(dirname(address), link) === target);
    expect(pages.filter((address) => !leadsTo(address, 'reference/api/index.html'))).toEqual([]);
    expect(api.filter((address) => !leadsTo(address, 'index.html'))).toEqual([]);
  });

  test("the front page says what Waystate is, with the README's picture", () => {
    const [, picture = ''] = /!\[.*?\]\((.*?)\)/.exec(htmlOf(join(root, 'README.md'))) ?? [];
    expect(htmlOf(join(out, 'index.html'))).toContain('Waystate is an XMPP server core');
    expect(targetsIn(htmlOf(join(out, 'index.html')))).toContain(`files/${picture}`);
  });

  test('the name of an export, in code, leads to its page', () => {
    const targets = targetsIn(htmlOf(join(out, 'guides/embed-server.html')));
    expect(targets).toContain('../reference/api/functions/waystate_server.createServer.html');
  });

  test('no page has a script, a style or a picture from elsewhere', () => {
    expect(addresses.filter((address) => /<(?:script|img|iframe|link)[^>]*(?:src|href)="(?:https?:)?\/\//.test(htmlOf(join(out, address))))).toEqual([]);
  });
});

describe('site: the API pages', () => {
  /** A page without its navigation. */
  const contentOf = (address: string): string =>
    /class="col-content"(.*)class="col-sidebar"/s.exec(htmlOf(join(out, 'reference/api', address)))?.[1] ?? '';
  const textOf = (html: string): string => html.replaceAll(/<[^>]*>/g, '');
  const headingsIn = (html: string): string[] =>
    [...html.matchAll(/<h2.*?<\/h2>/gs)].map(([heading]) => textOf(heading));
  const taskPages = targetsIn(contentOf('index.html')).filter((target) => target.startsWith('documents/'));
  const listedOn = (address: string): string[] =>
    [...contentOf(address).matchAll(/<li><a href="[^"]*\.(\w+)\.html"[^>]*><code>/g)].map(([, name = '']) => name);

  test('they open on the three uses, and then the recommended ways to embed', () => {
    expect(headingsIn(contentOf('index.html')).slice(0, 4))
      .toEqual(['See the machines', 'Run the property tests', 'Embed the machines', 'Recommended ways to embed']);
    const firsts = taskPages.map((page) => listedOn(page)[0]);
    expect(firsts.slice(0, 3)).toEqual(['createStanzaHost', 'createHub', 'createServer']);
  });

  test('every export is on the page of one task, and an export without a task is an error', () => {
    expect(taskPages.flatMap(listedOn).sort()).toEqual(exportsOfPackage.map(({ name }) => name).sort());
    expect(() => taskOf('src/cli/main.ts')).toThrow('src/cli/main.ts have no task');
  });

  test('an entry point has the same groups', () => {
    expect(headingsIn(contentOf('modules/waystate_server.html'))[0]).toBe('Add an XMPP server to your program');
  });

  test.each(catalogue)('the page of $name has its diagram, events and effects', (entry) => {
    const name = entry.name.replace(/-(.)/, (_, letter: string) => letter.toUpperCase());
    const html = contentOf(`variables/waystate_machines.${name}Machine.html`);
    expect(html).toContain(`<img src="../diagrams/${entry.name}.svg"`);
    const [, events = '', effects = ''] = html.split(/<h2[^>]*>(?:Events|Effects)/);
    const { transitions } = modelOf(entry);
    const ordered = transitions.flatMap((each) => each.effects).map((effect) => effect.replace(/\(.*/, ''));
    expect(transitions.filter(({ event }) => !events.includes(`<td><code>${event}</code>`))).toEqual([]);
    expect(ordered.filter((each) => !each.startsWith('note') && !effects.includes(`<code>${each}</code>`))).toEqual([]);
  });

  test("an event has its comment, and no page has a machine's inferred type", () => {
    const page = (name: string): string => textOf(contentOf(`variables/waystate_machines.${name}.html`));
    expect(page('routeMachine')).toMatch(/drain\.begun\s+The session has ended in order/);
    expect(page('stepRoute')).toContain('Stepper&lt;typeof routeMachine&gt;');
    expect(api.filter((address) => htmlOf(join(out, address)).includes('NonReducibleUnknown'))).toEqual([]);
  });
});

/** An entry of the index, as far as the tests look at it. */
interface Found {
  readonly address: string;
}

describe('site: search', () => {
  const page = createContext({}) as { searchIndex: readonly (readonly [address: string])[]; searchIn: (index: unknown) => (typed: string) => readonly Found[] };
  for (const script of ['search-index.js', 'ranking.js']) runInContext(readFileSync(join(out, script), 'utf8'), page);
  const search = page.searchIn(page.searchIndex);
  const addressesFor = (typed: string): string[] => search(typed).map(({ address }) => address);

  test('whatever it finds is there', () => {
    const targets = page.searchIndex.map(([address]) => address.split('#'));
    expect(targets.filter(([file = '', anchor]) => !existsSync(join(out, file)) || (anchor !== undefined && !htmlOf(join(out, file)).includes(`id="${anchor}"`)))).toEqual([]);
  });

  test('every export is among the first three for its name', () => {
    const names = exportsOfPackage.map(({ from, name }) => ({ from, name }));
    const strays = names.filter(({ name }) => !addressesFor(name).slice(0, 3).some((address) => address.endsWith(`.${name}.html`)));
    expect(strays).toEqual([]);
    expect(names.length).toBeGreaterThan(200);
  });

  test.each([
    ['drain', ['reference/sessions.html#the-end-of-a-stream', 'reference/machines/route.html']],
    ['offline message', ['reference/delivery.html#offline-messages-go-out-before-new-ones']],
    ['rooms', ['explanation/rooms.html', 'reference/machines/room.html']],
    ['configuration', ['reference/config.html']],
    ['certificate', ['guides/certificates.html']],
    ['SCRAM', ['reference/config.html#keys']],
    ['createCore', ['reference/api/functions/waystate_core.createCore.html']],
    ['inspector token', ['guides/inspect-server.html#access-and-the-token']],
    ['presence machine', ['reference/machines/presence.html']],
    ['dialback', ['reference/conformance.html#xep-0220-server-dialback', 'explanation/federation.html#how-a-server-proves-its-domain']],
    ['resumption', ['reference/sessions.html#resumption']],
    ['test a client', ['guides/test-server.html']],
    ['backup', ['guides/backup.html']],
    ['migration', ['guides/backup.html#upgrade']],
    ['schema version', ['guides/backup.html#upgrade']],
    ['crash', ['explanation/failure-model.html#restarts-and-crashes']],
    ['4.5.4', ['reference/requirements.html#454-client-processing-of-unavailable-presence']],
    ['Node versions', ['reference/embedding.html#versions-of-node-and-other-runtimes']],
    ['custom store', ['guides/store.html']],
    ['parse jid', ['reference/api/functions/waystate_core.parseJid.html']],
  ])('%s: %j among the first three', (typed, wanted) => {
    expect(addressesFor(typed).slice(0, 3)).toEqual(expect.arrayContaining(wanted));
  });

  test('what no page has is not found', () => {
    expect(addressesFor('Rosaline')).toEqual([]);
    expect(addressesFor('  ')).toEqual([]);
  });
});

const statesIn = (svg: string): string[] => svg.match(/data-state="[^"]*"/g) ?? [];
const pictures = process.env['WAYSTATE_SCREENSHOTS'];

describe.runIf(isInstalled)(isInstalled ? 'site: in a browser' : 'site: in a browser (skipped: Debian\'s chromium is not installed)', () => {
  test('the inspector plays a case from a file, and shows a machine and a trace', async () => {
    await using browser = await launch();
    const page = await browser.newPage();
    const complaints: string[] = [];
    page.on('pageerror', (error) => complaints.push(error.message));
    await page.goto(pathToFileURL(join(out, 'index.html')).href);
    await page.getByRole('link', { name: 'Try the inspector' }).click();
    await page.getByRole('radio', { name: 'Openfire' }).press('Space');
    await page.getByLabel('Openfire’s rule').getByText(/You have left the room.* is lost/).waitFor();
    await page.getByRole('link', { name: 'route', exact: true }).click();
    await page.locator('.diagram [data-state="draining"]').first().waitFor();
    await page.getByRole('link', { name: 'Traces' }).click();
    await page.getByRole('link', { name: 'the route is removed' }).click();
    await page.getByRole('img', { name: 'route: closed' }).waitFor();
    expect(complaints).toEqual([]);
  });

  test('the manual, the API pages and the inspector draw a machine alike, with text of 11 px at 390 px', async () => {
    await using browser = await launch();
    const page = await browser.newPage({ viewport: { width: 390, height: 860 } });
    const shoot = async (name: string): Promise<void> => {
      if (pictures !== undefined) await page.screenshot({ path: join(pictures, `${name}.png`), fullPage: true });
    };
    for (const name of ['route', 'presence', 'stream']) {
      const picture = readFileSync(join(root, `docs/pictures/machines/${name}-narrow.svg`), 'utf8');
      const ofApi = `reference/api/variables/waystate_machines.${name}Machine.html`;
      for (const address of [`reference/machines/${name}.html`, ofApi]) {
        await page.goto(pathToFileURL(join(out, address)).href);
        const image = page.getByAltText(`State diagram of ${name}`);
        const [source, scale] = await image.evaluate(
          (img: { currentSrc: string; width: number; naturalWidth: number }) =>
            [img.currentSrc, img.width / img.naturalWidth] as const,
        );
        expect(readFileSync(new URL(source), 'utf8')).toBe(picture);
        expect(FONT_SIZE * scale, address).toBeGreaterThanOrEqual(11);
        expect(await page.evaluate('document.documentElement.scrollWidth'), address).toBe(390);
        await shoot(`${name}-${address.split('/')[1]}`);
      }
      for (const view of ['', '/page']) {
        await page.goto('about:blank');
        await page.goto(`${pathToFileURL(join(out, 'inspector.html')).href}#/machines/${name}${view}`);
        const drawing = page.locator('.diagram svg.overview');
        const width = (await drawing.boundingBox())?.width ?? 0;
        expect(width).toBeLessThan(390);
        expect((FONT_SIZE * width) / Number(await drawing.getAttribute('width'))).toBeGreaterThanOrEqual(11);
        expect(statesIn(await drawing.innerHTML())).toEqual(statesIn(picture));
        await shoot(`${name}-inspector${view.slice(1)}`);
      }
    }
  });

  test('from a file: "drain" is found by keyboard and opened; the pages fit 390 px', async () => {
    const browser = await launch();
    try {
      for (const [name, width, colorScheme] of [['light', 1280, 'light'], ['dark', 1280, 'dark'], ['phone', 390, 'light']] as const) {
        const page = await browser.newPage({ viewport: { width, height: 860 }, colorScheme });
        const complaints: string[] = [];
        page.on('pageerror', (error) => complaints.push(error.message));
        page.on('request', (request) => { if (!/^(file|data):/.test(request.url())) complaints.push(request.url()); });
        await page.goto(pathToFileURL(join(out, 'guides/run.html')).href);
        if (pictures !== undefined) await page.screenshot({ path: join(pictures, `site-${name}.png`) });
        await page.keyboard.press('/');
        await page.keyboard.type('drain');
        const first = await page.locator('#found a').first().getAttribute('href');
        expect(await page.locator('#found').innerText()).toMatch(/drain/i);
        if (pictures !== undefined) await page.screenshot({ path: join(pictures, `site-${name}-search.png`) });
        await page.keyboard.press('Enter');
        await page.waitForURL((url) => url.href.endsWith((first ?? '').replace(/^(\.\.\/)+|^\.\//, '')));
        expect(await page.locator('main').innerText()).toMatch(/drain/i);
        // Both tables, drawings and long lines of code scroll by themselves.
        const ofApi = ['reference/api/index.html', 'reference/api/variables/waystate_machines.streamMachine.html'];
        const ofManual = ['reference/machines/presence.html', 'reference/config.html', 'explanation/architecture.html'];
        for (const address of ['index.html', ...ofManual, ...ofApi]) {
          await page.goto(pathToFileURL(join(out, address)).href);
          expect([address, await page.evaluate('document.documentElement.scrollWidth')]).toEqual([address, width]);
        }
        expect(complaints).toEqual([]);
        await page.close();
      }
    } finally {
      await browser.close();
    }
  });
});
