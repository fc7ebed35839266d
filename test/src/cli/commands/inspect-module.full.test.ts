/** `waystate inspect FILE.ts` with modules as people write them.
 *  Not here: the page (test/system/package/diagrams.full.test.ts). @module */
import { EventEmitter } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { exportOwn } from '../../../../src/cli/commands/export.ts';
import { inspect } from '../../../../src/cli/commands/inspect.ts';
import { ModuleFile } from '../../../../src/cli/modules/module-file.ts';
import type { OwnMachine } from '../../../../src/inspector/own/listing.ts';
import { application } from './application.ts';

const directory = mkdtempSync(join(tmpdir(), 'waystate module '));
mkdirSync(join(directory, 'node_modules'));
symlinkSync(join(import.meta.dirname, '../../../../node_modules/xstate'), join(directory, 'node_modules/xstate'));
writeFileSync(join(directory, 'package.json'), '{ "type": "commonjs" }');
afterAll(() => rmSync(directory, { recursive: true }));

function written(name: string, text: string): string {
  mkdirSync(dirname(join(directory, name)), { recursive: true });
  writeFileSync(join(directory, name), text);
  return join(directory, name);
}
const head = "import { createActor, createMachine } from 'xstate';\n";
written('name.ts', "export enum Name { Idle = 'idle' }");

test.each([
  [
    'an enum behind a .js import',
    'a.ts',
    `${head}import { Name } from './name.js';
    export const m = createMachine({ id: Name.Idle });`,
    ['idle'],
  ],
  [
    'a byte order mark and CRLF',
    'b.ts',
    `\ufeff${head}export const m = createMachine({});\r\n`.replace('\n', '\r\n'),
    ['m'],
  ],
  ['CommonJS', 'c.cjs', "module.exports = { one: require('xstate').createMachine({}) };", ['one']],
  [
    'an actor of the same machine, a default export and a timer',
    'd.mjs',
    `${head}setInterval(() => {}, 100);
    export const m = createMachine({}); export const actor = createActor(m);
    export default createMachine({ id: 'door' });`,
    ['m', 'door'],
  ],
])('a module with %s is read', async (_, name, text, names) => {
  const module = new ModuleFile(written(name, text));
  await module.read();
  expect([module.error, [...module.machines().keys()]]).toEqual([undefined, names]);
});

test.each([
  ['no machine', 'e.ts', 'export const one = 1;', 'has no XState machine'],
  ['a syntax error', 'f.ts', '\nexport const = ;', /SyntaxError[^(]*\([^(]*f\.ts:2\)$/m],
  ['an exit', 'i.mjs', 'process.exit(3);', 'exit code 3'],
])('a module with %s ends with 2 and the cause', async (_, name, text, cause) => {
  const outcome = await inspect(written(name, text), { port: 0, print: () => {}, signals: new EventEmitter() });
  expect(outcome).toEqual({ exitCode: 2, complaint: expect.stringMatching(cause) });
});

async function read(path: string, options = {}) {
  const module = new ModuleFile(join(directory, path), options);
  await module.read();
  expect(module.error).toBeUndefined();
  return module.machines();
}
const statesOf = ({ model }: OwnMachine) => model?.states.map(({ id }) => id).join(' ');
const summaryOf = (machines: ReadonlyMap<string, OwnMachine>) =>
  [...machines].map(([name, machine]) => `${name}, ${machine.provenance?.how}: ${statesOf(machine)}`);

describe('an application', () => {
  for (const [name, text] of Object.entries(application)) written(`app/${name}`, text);

  test.each([
    ['unexported.ts', ['lamp, run: off on']],
    ['factory.ts', ['makeWizard, source: (root) ask cancelled']],
    ['component.tsx', ['lamp, source: off on']],
    ['types.ts', ['order, run: cart paid']],
    ['assets.ts', ['timed, run: waiting late']],
    ['parent.ts', ['parent, run: busy done', 'child, run: a b']],
    ['page.ts', ['page, source: off on']],
    ['generated.js', ['pager, run: page1 page2 page3']],
    ['Lamp.vue', ['lamp, source: off on']],
  ])('%s opens', async (name, machines) => {
    expect(summaryOf(await read(`app/src/${name}`))).toEqual(machines);
  });

  test('the folder has each machine once, and only the file runs whose source is not enough', async () => {
    const machines = await read('app');
    const names = [
      'timed',
      'child',
      'lamp',
      'makeWizard',
      'pager',
      'page',
      'parent',
      'order',
      'lamp(hidden)',
      'lamp(Lamp)',
    ];
    expect([...machines.keys()]).toEqual(names);
    expect(summaryOf(machines).filter((line) => line.includes('run:'))).toEqual(['pager, run: page1 page2 page3']);
    expect([...machines.values()].flatMap(({ findings }) => findings)).toEqual([]);
  });

  test.each([true, false])('states and transitions have their lines (run: %s)', async (run) => {
    const { model } = (await read('app/src/types.ts', { run })).get('order') ?? {};
    const lineOf = ({ place = '' }) => place.replace(/.*app.src./, '');
    expect(model?.states.map(lineOf)).toEqual(['types.ts:7', 'types.ts:15']);
    expect(model?.transitions.map((each) => [lineOf(each), each.branch, each.guard, each.isReentering])).toEqual([
      ['types.ts:10', '1/2', 'context.id === Step.Cart', undefined],
      ['types.ts:11', '2/2', 'else', true],
    ]);
  });

  test('what the source leaves open is marked, with the reason for reading it', async () => {
    const { model, provenance } = (await read('app/src/factory.ts')).get('makeWizard') ?? {};
    expect(provenance).toMatchObject({
      why: 'running the file does not create it',
      unknown: [expect.stringMatching(/^extraSteps\(\) .*factory.ts:6/), expect.stringMatching(/^last /)],
    });
    expect(model?.states[0]?.notes).toEqual(['not known: extraSteps()', "assumes first = 'ask'"]);
    expect(model?.transitions.map(({ target, effects }) => target ?? effects)).toEqual(['cancelled', ['→ last (?)']]);
    expect((await read('app/src/page.ts')).get('page')?.provenance?.why).toMatch(/fails: .*document.*page.ts:2/);
  });
});

test('the source of a machine gives the same definition as running it', async () => {
  written('shapes.ts', readFileSync(join(import.meta.dirname, '../../inspector/own/shapes.ts'), 'utf8'));
  const [ran, parsed] = [await read('shapes.ts'), await read('shapes.ts', { run: false })];
  const whole = [...parsed].filter(([, { provenance }]) => provenance?.unknown.length === 0);
  // The other three are built by loops.
  expect(whole.length).toBe(7);
  for (const [name, { model }] of whole) expect(model, name).toEqual(ran.get(name)?.model);
});

test('with run: false nothing runs, whatever the source tries, and endless code ends', async () => {
  const trace = JSON.stringify(join(directory, 'ran'));
  const write = `require('node:fs').writeFileSync(${trace}, '')`;
  written(
    'wary/a.ts',
    `${head}${write};
    const again = (n) => [again(n + 1), again(n + 1)];
    const escape = (() => {}).constructor(${JSON.stringify(write)})();
    const a = b, b = a;
    createMachine({ initial: 'x', states: { x: { ...escape, entry: a, meta: again(0) }, ['__proto__']: {} } });`,
  );
  for (const path of ['wary/a.ts', 'wary']) expect((await read(path, { run: false })).size).toBe(1);
  expect(existsSync(join(directory, 'ran'))).toBe(false);
});

test('a run that fails at a wrong target still gives what its loop has built, as XState 5', async () => {
  const loop = "const states = {}; for (const key of 'ab') states[key] = { on: { GO: key === 'a' ? 'b' : 'c' } };";
  written('wrong.ts', `${head}${loop}\nexport const m = createMachine({ initial: 'a', states });`);
  const { model, provenance } = (await read('wrong.ts')).get('m') ?? {};
  expect(model?.transitions.map(({ target, effects }) => target ?? effects)).toEqual(['b', ['→ c (no such state)']]);
  expect(provenance?.mistakes).toEqual([expect.stringMatching(/^in b, GO leads nowhere.*wrong\.ts:3/)]);
  expect(provenance?.whyVersion4).toBeUndefined();
});

test('machines are named by id or class, those of tests come last, and each exports to Mermaid', async () => {
  const made = (name: string, config: string) => `class ${name} { build() { return createMachine(${config}); } }`;
  written('named/__tests__/a.ts', head + made('Fake', "{ id: 'washer' }"));
  written('named/b.ts', `${head}${made('Washer', "{ id: 'washer' }")}\n${made('Dryer', '{}')}`);
  const bell = "{ id: 'bell', initial: 'a', states: { a: { on: { PULL: 'b' } }, b: {} } }";
  written('named/c.ts', `import { Machine } from 'xstate';\nexport const bellMachine = Machine(${bell});`);
  expect([...(await read('named')).keys()]).toEqual(['washer', 'Dryer', 'bell', 'washer(Fake)']);
  const out = join(directory, 'out');
  const exported = (format: string) =>
    exportOwn(join(directory, 'named'), { format: [format], machine: ['bell'], out }, () => {});
  expect([(await exported('mermaid')).exitCode, (await exported('scxml')).exitCode]).toEqual([0, 2]);
  expect(readFileSync(join(out, 'bellMachine.mmd'), 'utf8')).toBe('stateDiagram-v2\n  [*] --> a\n  a --> b : PULL\n');
});

test('a file that ends its process is read from its source', async () => {
  written('exit.ts', `${head}export const m = createMachine({});\nprocess.exit(3);`);
  expect((await read('exit.ts')).get('m')?.provenance?.why).toContain('exit code 3');
});
