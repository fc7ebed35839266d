/** A user's machines in the installed package: `waystate inspect FILE.ts`, its SVG files, and the code that `--listen`
 *  prints, judged in a real browser. @module */
import { spawn } from 'node:child_process';
import { mkdirSync, readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { nodesOf } from '../../../machines/engine/interpreter.ts';
import { application } from '../../src/cli/commands/application.ts';
import { browsing, isInstalled, showDetails } from '../../src/inspector/browser/browsing.ts';
import * as shapes from '../../src/inspector/own/shapes.ts';
import { Project } from './installed.ts';

const command = 'node_modules/waystate/dist/src/cli/main.js';
let project: Project;
beforeAll(() => {
  project = new Project();
  project.write('shapes.ts', readFileSync(join(import.meta.dirname, '../../src/inspector/own/shapes.ts'), 'utf8'));
});
afterAll(() => project.remove());

/** Starts a program for the rest of the test, and gives what it has printed so far. */
function started(...args: readonly string[]): () => string {
  const child = spawn(process.execPath, args, { cwd: project.folder, stdio: ['ignore', 'pipe', 'inherit'] });
  onTestFinished(() => void child.kill());
  let said = '';
  child.stdout.on('data', (text: Buffer) => void (said += String(text)));
  return () => said;
}

async function inspecting(...args: readonly string[]): Promise<{ address: string; said: () => string }> {
  const said = started(command, 'inspect', ...args);
  await expect.poll(said, { timeout: 30_000 }).toMatch(/Read |createActor/);
  return { address: said().split('\n', 1)[0] ?? '', said };
}

/** The texts that the browser has set over another text, or outside their box. */
const illegible = `(() => {
  // At a small scale the browser rounds the widths of letters.
  document.querySelector('svg.machine').removeAttribute('style');
  const texts = [...document.querySelectorAll('svg.machine text')].map((text) => ({ text, box: text.getBBox() }));
  const overlap = (a, b) => a.x < b.x + b.width && b.x < a.x + a.width
    && a.y + 1 < b.y + b.height && b.y + 1 < a.y + a.height;
  return texts.filter(({ text, box }, index) => {
    const around = text.closest('.edge, .labelled')?.querySelector('.plate')
      ?? text.closest('.state').querySelector('.box');
    const outer = around.getBBox();
    const isOutside = box.x < outer.x || box.x + box.width > outer.x + outer.width
      || box.y + box.height > outer.y + outer.height;
    return isOutside || texts.slice(0, index).some((other) => overlap(box, other.box));
  }).map(({ text }) => text.textContent);
})()`;

describe.runIf(isInstalled)(`package: diagrams${isInstalled ? '' : ' (skipped: no Chromium)'}`, () => {
  const { open, picture, complaints, origins } = browsing();

  test('ten machines of different shapes are drawn without overlapping labels, offline', async () => {
    const { address, said } = await inspecting('shapes.ts');
    const page = await open(address, { viewport: { width: 1440, height: 1000 } });
    expect(Object.keys(shapes)).toHaveLength(10);
    for (const [key, machine] of Object.entries(shapes)) {
      const name = machine.config.id?.replaceAll('/', '_') ?? key;
      await page.getByText('All machines').click();
      await page.getByRole('link', { name: new RegExp(`^${name}`) }).click();
      await page.locator(`.diagram svg[data-machine="${name}"]`).waitFor();
      if ((await page.locator('.collapsed').count()) > 0) await page.getByText('Expand all').click();
      await page.locator('.collapsed').first().waitFor({ state: 'detached' });
      await picture(page, `shape-${name}`);
      expect(await page.evaluate(illegible), name).toEqual([]);
      await showDetails(page);
      expect(await page.evaluate(illegible), name).toEqual([]);
      const drawn = await page.locator('.diagram [data-state]:not([data-state="(root)"])').count();
      expect(drawn, name).toBe(nodesOf(machine.root as never).length - 1);
    }
    expect(said()).toContain('mistakes: stuck is a dead end\nmistakes: forgotten is unreachable');
    expect([complaints, [...origins]]).toEqual([[], [new URL(address).origin]]);
  });

  test('a folder opens with all its machines, and a click names the file and the line', async () => {
    mkdirSync(join(project.folder, 'app/src'), { recursive: true });
    for (const [name, text] of Object.entries(application)) project.write(`app/${name}`, text);
    const { address, said } = await inspecting('app');
    expect(said()).toContain(
      'Read timed, child, lamp, makeWizard, pager, page, parent, order, lamp(hidden), lamp(Lamp).',
    );
    expect(said()).toContain('By running the code: pager.');
    const page = await open(`${address}/own/order`, { viewport: { width: 1440, height: 900 } });
    await page.locator('.diagram [data-state="paid"] .name').click();
    await page.locator('.details').getByText('app/src/types.ts:15').waitFor();
    await showDetails(page);
    await page.locator('.diagram .transition', { hasText: 'reenters' }).click();
    await page.locator('.details').getByText('app/src/types.ts:11').waitFor();
    await picture(page, 'application-order');
    await page.goto(`${address}/own/makeWizard`);
    await page.getByText('Read from the source, because running the file does not create it.').waitFor();
    await showDetails(page);
    await page.locator('.diagram .unknown').getByText('not known: extraSteps()').waitFor();
    await picture(page, 'application-wizard');
    expect(complaints).toEqual([]);
  });

  test('--svg writes a file for each, which a browser shows by itself', async () => {
    const { code, stderr } = await project.run(process.execPath, command, 'inspect', 'shapes.ts', '--svg', 'out');
    expect([code, stderr]).toEqual([0, '']);
    expect(readdirSync(join(project.folder, 'out'))).toHaveLength(10);
    const page = await open(pathToFileURL(join(project.folder, 'out/names.svg')).href);
    expect(await page.locator('.name').count()).toBe(5);
    expect(await page.evaluate(illegible)).toEqual([]);
  });

  test('the page follows an imported file, and keeps the last version while a file has a syntax error', async () => {
    project.write(
      'door.ts',
      `import { createMachine } from 'xstate';\nimport { states } from './states';\n`
        + `export default createMachine({ id: 'door', initial: 'shut', states });`,
    );
    project.write('states.ts', 'export const states = { shut: {} };');
    const page = await open((await inspecting('door.ts')).address);
    await page.locator('.diagram [data-state="shut"]').waitFor();
    project.write('states.ts', "export const states = { shut: { on: { PUSH: 'ajar' } } };");
    await page
      .locator('.findings')
      .getByText(/PUSH leads nowhere.*ajar.*states\.ts:1/)
      .waitFor();
    await page.locator('.diagram .mistaken').waitFor();
    const door = readFileSync(join(project.folder, 'door.ts'), 'utf8');
    project.write('door.ts', `${door} const = ;`);
    await page
      .locator('.notices')
      .getByText(/door\.ts: .*SyntaxError/s)
      .waitFor();
    expect(await page.locator('.diagram [data-state]').count()).toBe(1);
    project.write('states.ts', "export const states = { shut: { on: { PUSH: 'ajar' } }, ajar: { type: 'final' } };");
    project.write('door.ts', door);
    await page.locator('.diagram [data-state="ajar"]').waitFor();
    await page.locator('.notices li').waitFor({ state: 'detached' });
  });

  test('the code that --listen prints reports 300 actors of the start, whose machine can be played', async () => {
    const { address, said } = await inspecting('--listen', '--port', '0');
    const lines = said().match(/^ {2}\S.*$/gm) ?? [];
    const imports = "import { createActor } from 'xstate';\nimport { player as machine } from './shapes.ts';";
    project.write('program.ts', [imports, ...lines, ...Array(299).fill(lines.at(-1))].join('\n'));
    started('program.ts');
    const page = await open(address);
    await page.locator('[data-kind="actor"]').getByText('300', { exact: true }).waitFor();
    await page.getByRole('link', { name: 'Play', exact: true }).click();
    await page.locator('.play-board [data-state="off"].lit').waitFor();
    expect(complaints).toEqual([]);
  });

  test('the reporter runs in a browser', async () => {
    const { address } = await inspecting('--listen', '--port', '0');
    const code = await project.bundled(`import { createActor } from 'xstate';
      import { createReporter } from 'waystate/reporter';
      import { editor } from './shapes.ts';
      createActor(editor, createReporter({ url: 'ws://${new URL(address).host}' })).start().send({ type: 'BOLD' });`);
    expect(/elkjs|["']node:/.exec(code)?.[0]).toBeUndefined();
    const page = await open(address);
    await page.evaluate(`(() => { ${code} })()`);
    await page.locator('.row', { hasText: 'bold.on & italic.off' }).waitFor();
  });
});

test('only the thread that draws refers to the layout library, and only the reader of files to the loader', () => {
  const dist = join(project.folder, 'node_modules/waystate/dist');
  const files = readdirSync(dist, { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('.js'));
  const naming = (pattern: RegExp): string[] =>
    files.filter((name) => pattern.test(readFileSync(join(dist, name), 'utf8')));
  expect(naming(/from ['"]jiti/)).toEqual(['src/cli/modules/project.js']);
  expect(naming(/elkjs|org\.eclipse\.elk/)).toEqual(['src/machine-formats/diagram/layout.js']);
  // The pages have a layout.js of their own.
  const importers = naming(/from "[^"]*\/(layout|draw)\.js"|from '[^']*\/(layout|draw)\.js'/);
  expect(importers.filter((name) => !name.includes('/page/')).sort()).toEqual([
    'src/machine-formats/diagram/draw.js',
    'src/machine-formats/diagram/thread.js',
  ]);
});
