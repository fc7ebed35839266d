/** The traces of the explorer: every counterexample can be written down, read and taken again, on the same
 *  system; docs/reference/trace.md. @module */
import { describe, expect, test } from 'vitest';
import { pathOf } from '../../../machines/engine/states.ts';
import { TraceError, decodeTrace, encodeTrace } from '../../../src/core/traces/trace.ts';
import type { Trace, TraceStep } from '../../../src/core/traces/trace.ts';
import { checks } from '../../../properties/checker/checks.ts';
import { Composed } from '../../../properties/checker/composed.ts';
import { explore } from '../../../properties/checker/explore.ts';
import { composedCheck } from '../../../properties/checker/scopes.ts';
import { replayExplorer, traceOf } from '../../../properties/checker/trace.ts';
import { negativeControls } from '../../../properties/checker/variants.ts';
import { replayers } from '../../../properties/commands/replay.ts';

/** The trace of the shortest way in which a control is refuted. */
function refutationOf({ name, scope, variant, refutes }: (typeof negativeControls)[number]): Trace {
  const way = explore(new Composed(scope, variant), { until: refutes }).broken.get(refutes) ?? [];
  return traceOf(composedCheck, 'its own', way, { variant: name, broken: refutes });
}

function controlNamed(name: string): (typeof negativeControls)[number] {
  const control = negativeControls.find((each) => each.name === name);
  if (control === undefined) throw new Error(`no control is called ${name}`);
  return control;
}

const noDrain = refutationOf(controlNamed('no-drain'));
const replayed = (trace: Trace): TraceStep[] => [...replayExplorer(trace)];
const withReplay = (replay: Trace['header']['replay']): Trace => ({ ...noDrain, header: { ...noDrain.header, replay } });

/** The steps with `J` in the place of Juliet's full JID. */
const shortened = (steps: readonly TraceStep[]): TraceStep[] =>
  JSON.parse(JSON.stringify(steps).replaceAll('juliet@localhost/phone', 'J'));

/** The innermost name of a state. */
const nameOf = (value: unknown): string => pathOf(value).split('.').at(-1) ?? '';

describe('the shortest way of a negative control', () => {
  test.each(negativeControls)('$name: is read as it was written, and breaks $refutes again', (control) => {
    const trace = refutationOf(control);
    const read = decodeTrace(encodeTrace(trace));
    expect(read).toEqual(trace);
    expect(replayed(read)).toEqual(trace.steps);
    expect(trace.header).toMatchObject({ kind: 'explorer', theorem: { name: control.refutes, statement: composedCheck.statements[control.refutes] }, fault: control.about });
    expect(trace.steps.length).toBe(control.steps);
    expect(trace.steps.at(-1)?.broken).toContain(control.refutes);
    expect(trace.steps.slice(0, -1).flatMap(({ broken }) => broken ?? [])).not.toContain(control.refutes);
  });

  test('tells what the machines did, and what came out for whom', () => {
    const lines = shortened(noDrain.steps).map(({ label, transitions, shown, broken }) => [
      label, ...transitions.map(({ machine, of, from, to }) => `${machine} of ${of}: ${nameOf(from)} → ${nameOf(to)}`), ...shown.map(({ to, what }) => `${what} > ${to}`), ...broken ?? [],
    ]);
    expect(lines).toEqual([
      ['Juliet logs in'],
      [
        'Juliet joins room 1', 'directed-presence of J room 1: untold → told', 'visit of J room 1: none → asked',
        'route of J: open → open', 'told available 1 > room 1',
      ],
      [
        'Juliet closes the stream', 'stream of J: bound → closed', 'session of J: connected → ended',
        'presence of J: connected → ended', 'directed-presence of J room 1: told → untold',
        'visit of J room 1: asked → leaving', 'route of J: open → closed', 'told unavailable 1 > room 1', 'close > J',
        'T2.c',
      ],
    ]);
  });

  test('tells which machines begin, and what waits where, until it changes', () => {
    const [join, name] = ['Juliet\'s join to room 1', 'Juliet → server'];
    expect(shortened(noDrain.steps).map(({ begun, queues }) =>
      [begun?.map(({ machine, of, state }) => `${machine} of ${of}: ${nameOf(state)}`) ?? [], queues])).toEqual([
      [['stream of J: bound', 'session of J: connected', 'presence of J: connected',
        'directed-presence of J room 1: untold', 'visit of J room 1: none', 'route of J: open'], undefined],
      [[], [{ name: 'server → remote server', items: [join] }]],
      [[], [{ name: 'server → remote server', items: [join, 'Juliet\'s unavailable to room 1'] }]],
    ]);
    const noRoute = refutationOf(controlNamed('openfire-route-on-initial-presence'));
    expect(noRoute.steps.flatMap(({ begun = [] }) => begun.map(({ machine }) => machine))).not.toContain('route');
    const queued = replayed(withReplay({ check: composedCheck.name, scope: 'a room that is left, with client queues', way: ['a1 connects', 'server takes a1\'s bind', 'a1: available'] }));
    expect(queued.map(({ queues }) => queues))
      .toEqual([[{ name, items: ['bind'] }], [], [{ name, items: ['available'] }]]);
  });

  test('is no longer broken on the right machines', () => {
    const { way } = noDrain.header.replay;
    expect(replayed(withReplay({ check: composedCheck.name, scope: 'a room', way })).flatMap(({ broken }) => broken ?? [])).toEqual([]);
  });
});

describe('every other check', () => {
  test.each(checks)('$name: a way through it is taken again', (check) => {
    const [scope] = check.scopes;
    if (scope === undefined) throw new Error('it has no scope');
    const system = scope.system();
    const way: string[] = [];
    let state = system.initial;
    for (let step = 0; step < 3; step += 1) {
      let next: Uint8Array | undefined;
      system.moves(state, (move) => {
        if (next !== undefined) return;
        next = move.state.slice();
        way.push(move.label);
      });
      state = next ?? state;
    }
    const trace = traceOf(check, scope.name, way, { broken: Object.keys(check.statements)[0] ?? '' });
    expect([trace.header.replay['way'], trace.steps.length]).toEqual([way, way.length]);
    expect([...replayers.explorer?.(decodeTrace(encodeTrace(trace))) ?? []]).toEqual(trace.steps);
  });
});

describe('a trace that was tampered with is refused', () => {
  const { way } = noDrain.header.replay as { readonly way: readonly string[] };
  const replay = noDrain.header.replay;

  test('a move that is not possible ends the replay, after those that are', () => {
    const steps = replayExplorer(withReplay({ ...replay, way: [...way.slice(0, 1), 'a1 connects', ...way.slice(1)] }))[Symbol.iterator]();
    expect(steps.next().value).toEqual(noDrain.steps[0]);
    expect(() => steps.next()).toThrow(/^step 2: "a1 connects" is not possible in this build; possible steps: a1: available, /);
  });

  test.each<[string, Trace['header']['replay'], string]>([
    ['no check', { way }, 'line 1: replay must have the names of a check and of a scope or a control'],
    ['no way', { ...replay, way: 'a1 connects' }, 'line 1: replay.way must be a list of labels'],
    ['labels that are no texts', { ...replay, way: [1] }, 'line 1: replay.way must be a list of labels'],
    ['a check of another build', { ...replay, check: 'weather' }, 'line 1: this build has no check "weather"'],
    ['a scope of another build', { check: composedCheck.name, scope: 'all', way }, `line 1: "${composedCheck.name}" has no scope "all"`],
    ['a control of another build', { ...replay, control: 'no-server' }, 'line 1: this build has no negative control "no-server"'],
    ['a control of another check', { ...replay, check: 'subscriptions' }, `line 1: "no-drain" is a control of the ${composedCheck.name}, and not of "subscriptions"`],
  ])('%s', (_what, tampered, message) => {
    expect(() => replayExplorer(withReplay(tampered))).toThrow(new TraceError(message));
  });
});
