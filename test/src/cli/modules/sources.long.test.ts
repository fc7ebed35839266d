/** What is read from a source is right, or says that it may not be. @module */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { MachineFinder } from '../../../../src/cli/modules/find-machines.ts';
import { Project } from '../../../../src/cli/modules/project.ts';
import { SourceModules } from '../../../../src/cli/modules/source-modules.ts';
import { ownMachine } from '../../../../src/inspector/own/shown.ts';
import { playableOf } from '../../../../src/inspector/play/own.ts';
import { mermaid } from '../../../../src/machine-formats/mermaid.ts';

const directory = mkdtempSync(join(tmpdir(), 'waystate-sources-'));
afterAll(() => rmSync(directory, { recursive: true }));
mkdirSync(join(directory, 'older'));
writeFileSync(join(directory, 'older/package.json'), '{ "dependencies": { "xstate": "^4.38.0" } }');
writeFileSync(
  join(directory, 'shared.ts'),
  "export const add = (to) => { to.STOP = 'c'; }; export const copy = (of) => ({ ...of });",
);
const project = new Project();

function read(code: string, name = 'm.ts') {
  const file = join(directory, name);
  writeFileSync(file, `import { createMachine, Machine, send, setup } from 'xstate';\n${code}`);
  const [found] = new MachineFinder(new SourceModules(project)).find(file, 'asked');
  const { model, findings, outline } = ownMachine('m', found?.outline ?? { problem: 'none is found' });
  if (!found || !model || 'problem' in outline) throw new Error(JSON.stringify(outline));
  const lines = model.transitions.map(({ source, event, guard, target, effects, isReentering }) =>
    [source, event, guard && `[${guard}]`, target, ...effects, isReentering && '↻'].filter(Boolean).join(' '),
  );
  return { ...found.provenance, ...outline, model, findings, lines };
}
const withState = (a: string, more = ''): string =>
  `createMachine({ id: 'm', initial: 'a', ${more} states: { a: ${a}, b: { id: 'the.end', type: 'final' } } })`;

describe('XState 4', () => {
  test.each([
    [
      "{ on: { GO: [{ cond: 'ok', target: 'b' }, { in: '#m.a' }, {}] } }",
      ['a GO [ok] b', 'a GO [in #m.a]', 'a GO [else]'],
    ],
    ["{ on: { GO: { cond: (c) => c.ok, in: 'a', target: '#the.end' } } }", ['a GO [c.ok and (in a)] b']],
    [
      "{ invoke: { src: { type: 'get' }, onDone: { cond: { type: 'over', n: 3 }, target: 'b' } } }",
      ['a done: get [over(3)] b'],
    ],
    ["{ on: { '': 'b' } }", ['a always b']],
    ["{ on: [{ event: 'GO', target: 'b' }], after: [{ delay: 5, target: 'a' }] }", ['a GO b', 'a after 5 a ↻']],
    ["{ on: { GO: 'b', X: 'a', Y: { target: 'a', internal: true } } }", ['a GO b', 'a X a ↻', 'a Y a']],
  ])('%s is read, without hints', (state, lines) => {
    expect(read(withState(state))).toMatchObject({ lines, findings: [], mistakes: [] });
  });

  test('the project or the function tells the version where the keys do not', () => {
    const code = withState("{ on: { X: 'a' } }");
    const readings = [read(code), read(code, 'older/m.ts'), read(code.replace('createMachine', 'Machine'))];
    expect(readings.flatMap(({ lines }) => lines)).toEqual(['a X a', 'a X a ↻', 'a X a ↻']);
  });

  test('the root names its states without a dot, and a level needs no initial state', () => {
    const { model, lines, findings } = read(withState("{ on: { X: '.x' }, states: { x: {} } }", "on: { END: 'b' },"));
    expect([lines, findings]).toEqual([['(root) END b ↻', 'a X a.x'], []]);
    expect(model.states.map(({ id, isInitial }) => (isInitial ? `→${id}` : id))).toEqual(['(root)', '→a', 'a.x', 'b']);
  });

  test('older actions and activities are shown, and Play follows an event that the machine sends itself', () => {
    const { model, definition } = read(
      withState("{ onEntry: send('GO'), onExit: 'bye', activities: 'hum', on: { GO: 'b' } }"),
    );
    expect(model.states[0]?.notes).toEqual(['entry / raise(GO)', 'exit / bye', 'invoke / hum']);
    expect(playableOf({ name: 'm', ...definition }).step.initial.value).toBe('b');
  });
});

describe('a configuration', () => {
  const after = (code: string) =>
    read(`import { add, copy } from './shared'; import { merge } from 'lodash';
      const on = { GO: 'b' }, branches = ['b'], states = { a: { on, onDone: branches }, b: { type: 'final' }, c: {} };
      const config = { initial: 'a', context: { n: 0 }, states };
      ${code}; export const m = createMachine(config);`);

  test.each([
    "for (const state of Object.values(states)) state.on.STOP = 'c'",
    "for (const [, { on: own }] of Object.entries(config.states)) own.STOP = 'c'",
    "for (const key in states) states[key].always = 'c'",
    "Object.values(states).filter(Boolean).forEach((state) => { state.always = 'c'; })",
    '[on].forEach(add)',
    'add(config.states.a.on)',
    'function outer({ a }) { add(a.on); } outer(states)',
    "const { a } = { ...states }; const alias = a.on; alias.STOP = 'c'",
    "const get = () => on; get().STOP = 'c'",
    "const same = (x) => x; same(on).STOP = 'c'",
    "const builder = { on, stop() { this.on.STOP = 'c'; } }; builder.stop()",
    "Reflect.set(on, 'STOP', 'c')",
    "branches.unshift('c')",
    "config.initial = 'c'",
    'delete on.GO',
    'merge(config, more)',
    'new Builder(states)',
    'for (let at = config; at; at = at.states.a ?? at.next) at.always = 1',
  ])('is incomplete, and gets no hints, after %s', (code) => {
    const { unknown, findings, model } = after(code);
    expect([unknown.length > 0, findings]).toEqual([true, []]);
    expect(mermaid(model)).toContain('incomplete');
  });

  test.each([
    'copy(on); console.log(config); Object.keys(states).forEach(merge)',
    'config.context.n += 1',
    "const other = { ...on }; other.STOP = 'c'",
    'function other() { const states = {}; states.x = 1; }',
  ])('is whole after %s', (code) => {
    expect(after(code)).toMatchObject({ unknown: [], findings: [{ kind: 'unreachable', state: 'c' }] });
  });

  test.each(["isWet ? 'a' : 'b'", "{ target: isWet ? 'a' : 'b' }"])('has both arrows of %s', (transition) => {
    const { lines } = read(`(isWet) => ${withState(`{ on: { GO: ${transition} } }`)}`);
    expect(lines).toEqual(['a GO [isWet (?)] a', 'a GO [not isWet (?)] b']);
  });

  test.each([
    ['isOn = false, n = 3', ''],
    ['{ isOn = false, n = 3 } = {}', ''],
    ['options', 'const { isOn, n } = { isOn: false, n: 3, ...options };'],
  ])('names the defaults that its diagram rests on: %s', (parameters, code) => {
    const machine = withState('{ on: { GO: next } }', 'context: { n },');
    const found = read(`function make(${parameters}) { ${code} const next = isOn ? 'b' : 'a'; return ${machine}; }`);
    expect(found).toMatchObject({ assumptions: ['isOn = false'], findings: [] });
    expect(found.model.states[0]?.notes).toEqual(['assumes isOn = false']);
  });

  test.each([
    ["after: { 5: '#gone' }", 'after 5 leads nowhere: there is no state "#gone"'],
    ["invoke: { src: 'get', onError: 'b.x' }", 'onError leads nowhere: there is no state "b.x"'],
    ["initial: 'y', states: { x: {} }", 'the initial state "y" does not exist'],
    ['states: { x: {} }', '"initial" is missing'],
    ["always: { cond: 'ok' }", 'always has "cond", which is no guard in XState 5'],
  ])('with the mistake %s keeps the rest', (part, text) => {
    const { mistakes, lines, findings } = read(`setup({}).${withState(`{ on: { GO: 'b' }, ${part} }`)}`);
    expect(mistakes?.map((each) => each.replace(/\(.*m\.ts/, '(m.ts'))).toEqual([`in a, ${text} (m.ts:2)`]);
    expect([lines[0], findings]).toEqual(['a GO b', []]);
  });
});

test('Mermaid keeps namesakes apart, and names stay text', () => {
  const { model } = read(`createMachine({ type: 'parallel', states: {
    note: { initial: 'idle', states: { idle: { on: { 'a;<b>': '#far' } } } },
    'x "y"': { initial: 'idle', states: { idle: { id: 'far' } } } } })`);
  expect(mermaid(model)).toBe(`stateDiagram-v2
  state m {
    state "note" as _1 {
      [*] --> _2
      state "idle" as _2
    }
    --
    state "x #34;y#34;" as _3 {
      [*] --> _4
      state "idle" as _4
    }
  }
  _2 --> _4 : a#59;#60;b#62;`);
});
