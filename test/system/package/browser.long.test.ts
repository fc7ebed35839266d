/** The package in Debian's Chromium, where it is installed: a page, bundled by Vite, steps a machine and logs a client in to a core,
 *  over text in its own memory. @module */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { browsing, isInstalled } from '../../src/inspector/browser/browsing.ts';
import { Project } from './installed.ts';

const program = `
import { createCore, defaultConfig, parseBare, standardFeatures, StreamReader } from 'waystate/core';
import { stepRoute } from 'waystate/machines';

const core = createCore({ domain: 'capulet.lit', ...defaultConfig }, standardFeatures);
const reader = new StreamReader({ maxStanzaBytes: 10_000, maxDepth: 30, maxAttributes: 40 });
const stream = 's1';
const effects = [];
const waiting = [];
const feed = (input) => {
  waiting.push(input);
  while (waiting.length > 0) for (const effect of core.step(waiting.shift(), 0)) {
    effects.push(effect.type === 'send' ? effect.xml : effect.type);
    if (effect.type === 'restart') reader.restart();
    if (effect.type === 'authenticate') waiting.push({ type: 'sasl.succeeded', stream, account: parseBare('juliet@capulet.lit') });
    if (effect.type !== 'store') continue;
    const reply = effect.operation.op === 'account.read' ? { exists: true, offline: 0 } : null;
    waiting.push({ type: 'store.replied', request: effect.request, reply });
  }
};
const receive = (text) => {
  for (const event of reader.push(new TextEncoder().encode(text))) {
    if (event.type === 'header') feed({ type: 'stream.header', stream, header: event.header, entropy: 'e'.repeat(32) });
    else feed({ type: 'stream.element', stream, element: event.element });
  }
};
const header = '<stream:stream xmlns="jabber:client" xmlns:stream="http://etherx.jabber.org/streams" to="capulet.lit" version="1.0">';
feed({ type: 'stream.opened', stream, channel: { secure: true, startTls: false, tlsRequired: true, mechanisms: ['PLAIN'], channelBindings: [] } });
receive(header);
receive('<auth xmlns="urn:ietf:params:xml:ns:xmpp-sasl" mechanism="PLAIN">AGp1bGlldABzZWNyZXQ=</auth>');
receive(header);
receive('<iq type="set" id="b"><bind xmlns="urn:ietf:params:xml:ns:xmpp-bind"><resource>balcony</resource></bind></iq>');
receive('<message to="juliet@capulet.lit/balcony"><body>Ay me!</body></message>');
const route = stepRoute(stepRoute.initial, { type: 'drain.begun' });
globalThis.told = { effects, jid: core.standing(stream)[0].jid, route: [route.state.value, route.effects] };
`;

describe.runIf(isInstalled || process.env['WAYSTATE_REQUIRE_ALL'])(`package: in a browser${isInstalled ? '' : ' (skipped: Debian\'s chromium is not installed)'}`, () => {
  let project: Project;
  beforeAll(() => {
    project = new Project();
  });
  afterAll(() => project.remove());
  const { open, complaints } = browsing();

  test('a machine steps, and a client logs in and writes to itself', async () => {
    const code = await project.bundled(program);
    const page = await open(pathToFileURL(project.write('page.html', `<!doctype html><title>Waystate</title><script type="module">${code.replaceAll('</script', '<\\/script')}</script>`)).href);
    const { effects, ...rest } = await page.evaluate('globalThis.told') as { readonly effects: readonly string[] };
    expect(effects).toEqual([
      'startTimer', 'open', expect.stringMatching(/^<stream:features>.*PLAIN/), 'authenticate', expect.stringMatching(/^<success /), 'restart', 'trust',
      'open', expect.stringMatching(/^<stream:features><bind /), 'store', 'store',
      'startTimer', 'startTimer', 'cancelTimer', expect.stringContaining('<jid>juliet@capulet.lit/balcony</jid>'),
      'cancelTimer', 'startTimer', 'startTimer', 'cancelTimer',
      '<message to="juliet@capulet.lit/balcony" from="juliet@capulet.lit/balcony"><body>Ay me!</body></message>',
      'store', 'startTimer',
    ]);
    expect(rest).toEqual({ jid: 'juliet@capulet.lit/balcony', route: ['closed', [{ type: 'closeRoute' }]] });
    expect(complaints).toEqual([]);
  });

  test('the installed inspector has machines and core for the page to play with', async () => {
    const file = project.write('inspector.js', "import { startInspector } from 'waystate/inspector';\nconsole.log((await startInspector({})).address);\n");
    const child = spawn(process.execPath, [file], { cwd: project.folder, stdio: ['ignore', 'pipe', 'inherit'] });
    const [address] = await once(createInterface(child.stdout), 'line') as [string];
    const page = await open(address);
    await page.evaluate("location.hash = '#/play/server'");
    await page.getByRole('button', { name: 'Show delivery without presence' }).click();
    await page.locator('.play-turn').first().getByText('It has sent no presence').waitFor();
    child.kill();
    expect(complaints).toEqual([]);
  });
});
