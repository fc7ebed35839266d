/** A user's machine as the inspector reads it: the names of its parts, its limits and its mistakes. @module */
import { describe, expect, test } from 'vitest';
import { createMachine } from 'xstate';
import type { AnyStateMachine } from 'xstate';
import { routeMachine } from '../../../../machines/route.ts';
import { collapse } from '../../../../src/machine-formats/diagram/collapse.ts';
import { withoutSecrets } from '../../../../src/inspector/data/guest-secrets.ts';
import { definitionOf, outlineOf } from '../../../../src/inspector/own/definition.ts';
import { machineOf, questionsOf } from '../../../../src/inspector/own/machine.ts';
import { Registry } from '../../../../src/inspector/own/registry.ts';
import { ownMachine } from '../../../../src/inspector/own/shown.ts';
import * as shapes from './shapes.ts';

const outline = ({ config, implementations }: AnyStateMachine) =>
  outlineOf(() => definitionOf(config, implementations));
const read = (machine: AnyStateMachine) => ownMachine('m', outline(machine));
const labels = (machine: AnyStateMachine) =>
  read(machine).model?.transitions.map(({ event, guard }) => (guard === undefined ? event : `${event} [${guard}]`));
const findings = (config: object) => read(createMachine(config)).findings.map(({ kind, state }) => `${kind}: ${state}`);

describe('names', () => {
  test('delays, invoked actors, and guards of every kind can be read', () => {
    expect(labels(shapes.fetcher)).toEqual([
      'FETCH',
      'done: load',
      'error: load',
      'after 5000',
      'after backoff',
      'always [context.retries > 3]',
    ]);
    expect(labels(shapes.checkout)).toEqual(expect.arrayContaining(['PAY [p and not q]', 'PAY [isGift or q]', 'done']));
  });

  test('two guards that read the same are two questions', () => {
    const below = (limit: number) => () => limit < 3;
    const on = { A: { guard: below(1) }, B: { guard: below(5) } };
    const machine = createMachine({ initial: 's', states: { s: { on } } });
    const definition = definitionOf(machine.config);
    expect(labels(machine)).toEqual(['A [limit < 3]', 'B [limit < 3]']);
    expect(questionsOf(machineOf(definition), definition)).toEqual(['limit < 3', 'limit < 3 ‹B in s›']);
  });

  test('a guard with a block that only returns is shown by its expression', () => {
    const guard = ({ context }: { context: { n: number } }) => {
      return context.n > 1;
    };
    expect(labels(createMachine({ on: { A: { guard } } } as never))).toEqual(['A [context.n > 1]']);
  });

  test('neither the context nor a secret parameter is in a definition', () => {
    const machine = createMachine({
      context: { note: 'private' },
      entry: { type: 'call', params: { apiKey: 'private', tries: 3 } },
    });
    expect(outline(machine)).toEqual({
      definition: expect.objectContaining({ config: { entry: ['call(redacted, 3)'] } }),
    });
  });

  test('an unchanged machine of Waystate is recognized, and an extended one is not', () => {
    const registry = new Registry(() => true);
    const { config } = routeMachine;
    const extended = createMachine({ ...config, states: { ...config.states, paused: {} } } as never);
    expect([routeMachine, extended].map((machine) => registry.add('route', outline(machine)))).toEqual([
      'route',
      'yours:route',
    ]);
  });

  test('different machines with one id get different names while both run', () => {
    const names = (isRunning: boolean) => {
      const registry = new Registry(() => isRunning);
      return [shapes.toggle, shapes.mistakes, shapes.toggle].map((machine) => registry.add('m', outline(machine)));
    };
    expect([names(true), names(false)]).toEqual([
      ['m', 'm(2)', 'm'],
      ['m', 'm', 'm'],
    ]);
  });
});

describe('limits', () => {
  const flat = (count: number) => ({
    initial: 's0',
    states: Object.fromEntries(Array.from({ length: count }, (_, n) => [`s${n}`, {}])),
  });

  test('1,000 states are read, and one more gets a sentence', () => {
    expect(read(createMachine(flat(1_000))).model?.states).toHaveLength(1_000);
    expect(read(createMachine(flat(1_001))).outline).toEqual({
      problem: 'The machine has 1,001 states; the inspector shows machines of up to 1,000.',
    });
  });

  test('a definition that is no machine gets the reason', () => {
    const config = { initial: 'a', states: { a: { on: { GO: 'nowhere' } } } };
    const { outline: found } = ownMachine('m', { definition: definitionOf(config) });
    expect(found).toEqual({ problem: expect.stringContaining('nowhere') });
  });
});

describe('findings', () => {
  test('correct machines have none', () => {
    const { mistakes, ...correct } = shapes;
    expect(Object.values(correct).flatMap((machine) => read(machine).findings)).toEqual([]);
    expect(read(mistakes).findings).toEqual([
      { kind: 'dead end', state: 'stuck' },
      { kind: 'unreachable', state: 'forgotten' },
    ]);
  });

  test('a state behind a transition that an earlier one hides is unreachable', () => {
    const states = { a: { on: { GO: ['b', 'c'] } }, b: { type: 'final' }, c: { type: 'final' } };
    expect(findings({ initial: 'a', states })).toEqual(['unreachable: c']);
  });

  test('a state that handles events or invokes an actor is no dead end, nor is the last state of a child', () => {
    const withLast = (last: object) => ({ initial: 'a', states: { a: { on: { GO: 'b' } }, b: last } });
    expect(findings(withLast({ on: { TICK: { actions: 'count' } } }))).toEqual([]);
    expect(findings(withLast({ invoke: { src: 'poll' } }))).toEqual([]);
    expect(findings(withLast({}))).toEqual(['dead end: b']);
    expect(ownMachine('m', outline(createMachine(withLast({}))), { isChild: true }).findings).toEqual([]);
  });

  test('a state with a route is reachable', () => {
    expect(findings({ initial: 'home', states: { home: {}, about: { id: 'about', route: {} } } })).toEqual([]);
  });

  test('onDone of a state that never completes leads nowhere', () => {
    const a = { initial: 'x', onDone: 'b', states: { x: { on: { GO: 'y' } }, y: {} } };
    expect(findings({ initial: 'a', states: { a, b: { type: 'final' } } })).toEqual([
      'dead end: a.y',
      'unreachable: b',
    ]);
  });

  test('a state that an outer state or another region leaves is no dead end', () => {
    const left = { initial: 'x', states: { x: { on: { GO: 'y' } }, y: {} } };
    const both = { type: 'parallel', states: { left, right: { on: { QUIT: '#end' } } } };
    expect(findings({ initial: 'both', states: { both, end: { id: 'end', type: 'final' } } })).toEqual([]);
  });
});

test('a collapsed state takes the transitions of its inner states', () => {
  const { states, transitions } = collapse(read(shapes.nested).model as never, new Set(['a.b']));
  expect(states.map(({ id }) => id)).toEqual(['a', 'a.b', 'z']);
  expect(transitions.map(({ source, event, target }) => `${source} ${event} ${target}`)).toEqual([
    'a INTO a.b',
    'a.b OUT z',
    'a.b UP a',
    'z IN a.b',
    'z AGAIN z',
  ]);
});

test('secrets are hidden by their names, and other text stays as it is', () => {
  const shown = { note: '<3 you', html: '<b>hi</b>', data: 'rows', tokenCount: 3, hasPassword: true, key: 'Enter' };
  const secrets = { apiKey: 'x', API_KEY: 'x', accessToken: 'x', pin: 1234, credentials: { user: 'x' } };
  const hidden = Object.fromEntries(Object.keys(secrets).map((name) => [name, 'redacted']));
  const xml = '<auth xmlns="urn:ietf:params:xml:ns:xmpp-sasl">x</auth>';
  expect(
    withoutSecrets({ ...shown, ...secrets, headers: [['Authorization', 'x']], xml }, { keepBodies: false }),
  ).toEqual({
    ...shown,
    ...hidden,
    headers: [['Authorization', 'redacted']],
    xml: xml.replace('>x<', '>redacted<'),
  });
});
