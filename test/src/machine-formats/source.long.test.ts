/** What is derived from the text of a machine, and what is refused there. Spec: DESIGN D21. @module */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import * as xstate from 'xstate';
import { compile } from '../../../machines/engine/compiled.ts';
import { interpreted, stepOf } from '../../../machines/engine/step.ts';
import { evaluate } from '../../../src/machine-formats/expression.ts';
import { differencesOf } from '../../../src/machine-formats/source/agreement.ts';
import { parseSource } from '../../../src/machine-formats/source/parse.ts';
import { misspeltTargetIn } from '../../../src/machine-formats/source/targets.ts';
import { placeIn, readExpressions } from '../../../src/machine-formats/source/machine.ts';
import { violationsOf } from '../../../src/machine-formats/source/supported.ts';
import { branchOf, tableOf } from '../../../src/machine-formats/table.ts';
import { pathOf } from '../../../machines/engine/states.ts';

const [file, imports] = ['machines/route.ts', 'and, assertEvent, assign, not, or, raise, setup, stateIn'];
const alphabet = [-1, 0, 2].flatMap((n) => [{ type: 'go', n, is: n > 0 }, { type: 'go' }, { type: 'back', n }]);

/** Each part has its own line: 2 to 5. */
const textOf = ({ top = '', guards = '', actions = '', a = '', others = '' }) =>
  `import { ${imports} } from 'xstate'; import { stepOf } from './step.ts';
  ${top}
  const machine = setup({ guards: { ${guards} },
  actions: { closeRoute: () => {}, ${actions} } }).createMachine({ id: 'route', context: { x: 0, y: 1, o: null },
  initial: 'a', states: { a: { tags: 'open', ${a} }, b: { tags: 'open', on: { back: 'a' } }, ${others} } });
  const step = stepOf(machine);`;

function load(parts: Parameters<typeof textOf>[0], name = 'route', types = '') {
  const text = textOf(parts);
  const step = new Function(`{ ${imports} }`, 'stepOf', `${text.replace(/.*/, '')} return step;`)(xstate, stepOf);
  const expressions = readExpressions(file, () => text, step.machine);
  const entry = { name, about: '', spec: '', step, alphabet };
  for (const found of [violationsOf(entry, expressions), differencesOf(entry, expressions, parseSource(file, types))])
    for (const [path, reason] of found) throw new Error(`${placeIn(file, () => text, path)}: ${reason}`);
  return { entry, expressions };
}

test.each([
  '({ context }) => context.x > MOST - 1',
  '({ context: { x, y } }) => Math.min(x, y, 1) === Math.max(-x, 0)',
  '({ event }) => event.is && true',
  '({ event: { n = 5 } }) => n > 2',
  "({ event }) => 'n' in event && event.n !== undefined && !event.is",
  "(args) => ['back', 'other'].includes(args.event.type) || below(args.context.x)(0)",
  `({ context, event }) => {
    const n = event.n ?? 1; if (n < 0) { const n = 0; if (context.x > n) return true; } return n > 1; }`,
])('the expression of %s answers as the function does', (guard) => {
  const top = 'const MOST = 2 * 1; function below(a) { return (b) => a < b; }';
  const { entry, expressions } = load({ top, guards: `g: ${guard}` });
  const cases = alphabet.flatMap((event) => [-1, 0, 1, 2].map((x) => ({ event, context: { x, y: 1 }, state: 'a' })));
  const answers = cases.map((each) => Boolean(entry.step.machine.implementations.guards.g(each)));
  expect(cases.map((each) => Boolean(evaluate(expressions.guards['g']!, each)))).toEqual(answers);
  expect(new Set(answers).size).toBe(2);
});

test('a file with a byte order mark and the line ends of Windows gives the same expressions and lines', () => {
  const read = (guards: string) =>
    readExpressions(file, () => `\ufeff${textOf({ guards }).replaceAll('\n', '\r\n')}`, xstate.createMachine({}));
  expect(read('g: ({ context }) => context.x').guards).toEqual({ g: { var: 'context.x' } });
  expect(() => read('g: () => Date.now()')).toThrow(`${file}:3: \`Date\``);
});

test('with nested states and chains of `always`, the step and the table do what an actor of XState does', async () => {
  const { entry, expressions } = load({
    guards: `isHigh: ({ context }) => context.x > context.y, isSet: ({ context }) => context.o?.n === 2,
      isDeep: and([stateIn('c'), not('isHigh'), or(['isSet', stateIn({ c: 'e' })])])`,
    actions: `noteSwap: assign(({ context: { x, y } }) => ({ x: y, y: x })),
      noteEvent: assign(({ event }) => ({ ...(event.n !== undefined && { x: event.n, o: { n: event.n } }) }))`,
    a: "on: { go: { target: 'c', actions: 'noteEvent' } }",
    others: `c: { tags: 'open', initial: 'd', always: { guard: 'isDeep', target: 'b', actions: 'closeRoute' },
      on: { back: 'a', go: { actions: ['noteSwap', 'noteEvent'] } },
      states: { d: { always: { guard: 'isHigh', target: 'e', actions: ['closeRoute', 'noteSwap'] } }, e: {} } }`,
  });
  const table = tableOf(entry, expressions);
  const reached = new Set<string>();
  const agrees = (events: typeof alphabet): void => {
    let [state, closed] = [entry.step.initial, 0];
    const machine = entry.step.machine.provide({ actions: { closeRoute: () => void (closed += 1) } });
    const actor = xstate.createActor(machine).start();
    for (const event of events) {
      const from = { event, context: state.context, state: pathOf(state.value) };
      const { next = from.state, do: deeds = [] } = branchOf(table, from) ?? {};
      const step = entry.step(state, event);
      [state, closed] = [step.state, 0];
      actor.send(event);
      const { value, context } = actor.getSnapshot();
      expect([state.value, state.context, step.effects.length]).toEqual([value, context, closed]);
      expect([next, deeds.filter((deed) => 'effect' in deed).length]).toEqual([pathOf(value), closed]);
      reached.add(`${next} ${closed}`);
    }
  };
  await fc.assert(fc.property(fc.array(fc.constantFrom(...alphabet)), agrees), { seed: 6121 });
  expect([...reached]).toEqual(expect.arrayContaining(['c.d 0', 'b 1', 'b 2']));
});

test.each([
  ["and(['isSet', not('isGo')])", 'and(isSet, not(isGo))'],
  ["or([stateIn('b'), 'isSet', ({ event }) => event.is])", "or(stateIn('b'), isSet, …) in a"],
  ["{ type: 'isAbove', params: { least: 1 } }", 'isAbove(least: 1)'],
  ["not({ type: 'isAbove', params: ({ context }) => ({ least: context.x }) })", 'not(isAbove(…))'],
  ["{ type: 'isAbove', params: ({ context }) => ({ least: context.x }) }", 'isAbove(…) #2'],
])('the inline guard %s is compiled and exported as %s, and answers as in XState', (guard, name) => {
  const { entry, expressions } = load({
    guards: `isSet: ({ context }) => context.x > 0, isAbove: ({ event }, { least }) => (event.n ?? 0) > least,
      isGo: ({ event }) => { assertEvent(event, 'go'); return event.is === true; }`,
    a: `on: { back: { guard: { type: 'isAbove', params: () => ({ least: -5 }) } },
      go: { target: 'b', guard: ${guard} } }`,
  });
  const { machine, initial } = entry.step;
  const [table, compiled] = [tableOf(entry, expressions), compile(machine, initial)!];
  expect(table.cells['a']?.['go']?.[0]?.guard).toBe(name);
  const cases = alphabet.flatMap((event) => [-1, 0, 2].map((x) => ({ event, context: { x }, state: 'a' })));
  const targetsBy = (step: typeof compiled) =>
    cases.map(({ event, context }) => step({ ...initial, context }, event).state.value);
  const targets = targetsBy(interpreted(machine) as typeof compiled);
  expect([targetsBy(compiled), cases.map((each) => branchOf(table, each)?.next ?? 'a')]).toEqual([targets, targets]);
  expect(new Set(targets).size).toBe(2);
});

test('a guard may compare a field that its type requires, or that an earlier guard has found', () => {
  const guards = 'g: ({ event }) => event.n >= 0, lacks: ({ event }) => event.n === undefined';
  const parts = { guards, a: "on: { back: { guard: 'g' } }" };
  const typeWith = (field: string) => `type Event = { type: 'back'; ${field} } | { type: 'go'; n: number };`;
  expect(() => load(parts, 'route', typeWith('n: number'))).not.toThrow();
  expect(() => load({ guards, a: "on: { back: [{ guard: 'lacks' }, { guard: 'g' }] }" })).not.toThrow();
  for (const field of ['n?: number', 'n: number | undefined'])
    expect(() => load(parts, 'route', typeWith(field))).toThrow(
      /:3: For the event { type: 'back' } .* false, but true/,
    );
});

test.each([
  "on: { go: [{ target: 'b' }, {\ntarget: 'c' }] }",
  "on: { back: '#route.b',\ngo: '#route.c' }",
  "after: {\n1: '.b' }",
  "always: {\ntarget: '#rout.b' }",
  "states: { d: {} },\ninitial: 'b'",
])('the misspelt target in %j gets its line', (a) => {
  expect(misspeltTargetIn(file, () => textOf({ a }))?.place).toBe(`${file}:6`);
  expect(misspeltTargetIn(file, () => textOf({}))).toBeUndefined();
});

describe('what is refused, with its line', () => {
  test.each([
    [{ top: 'const most = { n: 1 }; most.n = 2;' }, 2, 'only declarations'],
    [{ top: 'const f = (n) => f(n);', guards: 'g: () => f(1)' }, 2, 'without recursion'],
    [{ top: 'let most = 1;', guards: 'g: () => most' }, 3, '`const`'],
    [{ guards: 'g: ({ context }) => context.x % 2' }, 3, '`context.x % 2` is not supported'],
    [{ guards: 'g: ({ context }) => Math.abs(context.x)' }, 3, '`abs`'],
    [{ guards: 'g: ({ event }) => event.type.startsWith("g")' }, 3, 'let the event carry'],
    [{ guards: 'g: ({ context }) => { context.x += 1; return true; }' }, 3, '`const`, `if` and `return`'],
    [{ guards: 'g: ({ context }) => context.o !== undefined' }, 3, 'with `null`'],
    [{ guards: 'g: ({ context }) => context.z' }, 3, 'has no `z`'],
    [{ guards: 'g: ({ event }) => event.isBusy' }, 3, 'No example'],
    [{ guards: 'g: ({ context }) => context.x > 0.5' }, 3, 'whole numbers'],
    [{ actions: 'count: assign({ x: 1 })' }, 4, 'with `note`'],
    [{ actions: 'noteIt: () => {}' }, 4, '`assign'],
    [{ actions: 'deliverQueue: () => console.log({})' }, 4, 'never runs'],
    [{ actions: "deliverQueue: raise({ type: 'go' })" }, 4, 'never runs'],
    [{ actions: 'ringBell: () => {}' }, 4, 'No host'],
    [{ a: 'entry: () => console.log(1)' }, 5, 'each transition into'],
    [{ a: "exit: 'closeRoute'" }, 5, 'each transition out of'],
    [{ others: "c: { invoke: { src: 'load' } }" }, 5, 'as an event'],
    [{ a: "type: 'parallel', states: { c: {} }" }, 5, 'parallel'],
    [{ guards: 'g: (_, { n }) => n > 0', a: "on: { go: { guard: 'g' } }" }, 5, 'needs `params`'],
    [{ a: "on: { go: { guard: not('unknown') } }" }, 5, 'Declare the guard'],
    [{ a: 'on: { go: { guard: not(({ context, event }) => context.x > 90 && event.n < 1) } }' }, 5, 'but false'],
    [{ guards: "g: ({ event }) => { assertEvent(event, 'back'); }", a: "on: { go: { guard: 'g' } }" }, 3, 'throws'],
    [{ actions: 'noteX: assign({ x: ({ event }) => event.n + 1 })', a: "on: { go: { actions: 'noteX' } }" }, 4, 'NaN'],
    [{ a: "on: { go: { actions: { type: 'closeRoute', params: ({ event }) => ({ n: -event.n }) } } }" }, 5, 'NaN'],
    [{ a: 'after: 3000' }, 5, '{ 3000: { target } }'],
    [{ others: 'c: {}' }, 5, 'Give it `tags` from: open'],
    [{ a: "on: { '*': 'b' }" }, 5, 'Name each event'],
    [{ a: "on: { go: { target: 'b', guard: () => true } }" }, 5, 'Declare the guard'],
    [{ a: "on: { go: { target: 'b', guard: 'unknown' } }" }, 5, 'Declare the guard'],
    [{ a: "on: { go: { actions: ['closeRoute', assign({ x: 1 })] } }" }, 5, 'Declare the action'],
    [{ guards: 'g: ({ context }) => context.x', a: "always: { guard: 'g' }" }, 5, 'lead back'],
    [{ guards: 'g: ({ event }) => event.is', a: "always: { guard: 'g', target: 'b' }" }, 5, 'must not read the event'],
    [{ a: "always: { target: 'b', actions: 'closeRoute' }" }, 5, 'before the first event'],
  ])('%j', (parts, line, remedy) => {
    expect(() => load(parts)).toThrow(`${file}:${line}: `);
    expect(() => load(parts)).toThrow(remedy);
  });

  test('a delay that no host would time', () => {
    expect(() => load({ a: "after: { 3000: 'b' }" }, 'roster')).toThrow(`${file}:5: The host of this machine has no`);
  });
});
