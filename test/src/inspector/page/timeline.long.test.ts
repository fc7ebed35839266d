/** Where everybody stands at any step of a trace, as the page works it out. docs/reference/trace.md. Not here: what it shows
 *  of it (browser-traces.full.test.ts), what it refuses (test/src/core/traces/trace.test.ts). @module */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { encodeTrace } from '../../../../src/core/traces/trace.ts';
import type { TraceHeader, TraceStep } from '../../../../src/core/traces/trace.ts';
import { historyOf } from '../../../../properties/simulator/generator/history.ts';
import { traceOf } from '../../../../properties/simulator/trace.ts';
import { isFinal, statePath } from '../../../../src/inspector/data/sheets.ts';
import { timelineOf, streamed } from './timeline.ts';
import type { Timeline } from './timeline.ts';

const header: TraceHeader = { waystate: 'trace', version: 1, kind: 'session', title: 'x', replay: {} };
const moves = (machine: string, of: string, from: string, to: string): TraceStep['transitions'][number] => ({ machine, of, event: { type: 'e' }, from, to, effects: [], ignored: false });
const step = (number: number, transitions: TraceStep['transitions'], rest: Partial<TraceStep> = {}): TraceStep => ({ step: number, label: `step ${number}`, transitions, shown: [], ...rest });
const told = (steps: readonly TraceStep[]): Promise<Timeline> => timelineOf(streamed(encodeTrace({ header, steps })));
const statesAt = (timeline: Timeline, owner: string, number: number): string[] => timeline.placedAt(owner, number, isFinal).map(({ line, state, isNew }) => `${line.machine}${line.part && ` ${line.part}`} ${state}${isNew ? ' *' : ''}`);

test('before its first transition a machine stands where that comes from', async () => {
  const timeline = await told([step(1, []), step(2, [moves('route', 'a', 'open', 'draining')])]);
  expect([1, 2].map((number) => statesAt(timeline, 'a', number))).toEqual([['route open *'], ['route draining *']]);
});

test('a session has the full JID that its stream has bound, and its machines from then on; bound again, it is another', async () => {
  const binds = (stream: string): Partial<TraceStep> => ({ shown: [{ to: stream, what: '<iq><bind><jid>juliet@localhost/a &amp;b</jid></bind></iq>' }], begun: [{ machine: 'route', of: 'juliet@localhost/a &b', state: 'open' }] });
  const timeline = await told([
    step(1, [moves('stream', 'c1', 'negotiating', 'bound')], binds('c1')),
    step(2, [moves('route', 'juliet@localhost/a &b', 'open', 'closed'), moves('stream', 'c1', 'bound', 'closed')]),
    step(3, [], { input: { type: 'stream.opened', stream: 'c2' } }),
    step(4, [moves('stream', 'c2', 'negotiating', 'bound')], binds('c2')),
    step(5, [moves('visit', 'juliet@localhost/a &b garden@rooms', 'outside.none', 'visiting.asked')]),
  ]);
  expect([...timeline.owners.keys()].map((owner) => timeline.nameOf(owner))).toEqual(['juliet@localhost/a &b', 'juliet@localhost/a &b']);
  expect(statesAt(timeline, 'c1', 5)).toEqual(['stream closed', 'route closed']);
  expect(statesAt(timeline, 'c2', 2)).toEqual([]);
  expect(statesAt(timeline, 'c2', 3)).toEqual(['stream negotiating *']);
  expect(statesAt(timeline, 'c2', 5)).toEqual(['stream bound', 'route open', 'visit garden@rooms visiting.asked *']);
});

test('queues stay as they are until a step says otherwise', async () => {
  const queues = [{ name: 'a → b', items: ['x'] }];
  const timeline = await told([step(1, []), step(2, [], { queues }), step(3, []), step(4, [], { queues: [] })]);
  expect([1, 2, 3, 4].map((number) => timeline.queuesAt(number).length)).toEqual([0, 1, 1, 0]);
});

test('steps are found by all their words, by machine and by owner', async () => {
  const timeline = await told([step(1, [moves('route', 'a', 'open', 'draining')]), step(2, [moves('route', 'b', 'open', 'closed')], { broken: ['T2.a'] }), step(3, [])]);
  const nothing = { text: '', machine: '', owner: '' };
  expect(timeline.find(nothing)).toBe(undefined);
  expect(timeline.find({ ...nothing, text: 'ROUTE:draining a' })).toEqual([1]);
  expect(timeline.find({ ...nothing, machine: 'route' })).toEqual([1, 2]);
  expect(timeline.find({ ...nothing, owner: 'b' })).toEqual([2]);
  expect(timeline.find({ ...nothing, text: 't2.a nobody' })).toEqual([]);
  expect(timeline.broken).toEqual([2]);
});

test('of two simulated servers every state is what a fold from the beginning says', async () => {
  const { settings, acts } = historyOf(4);
  const trace = await traceOf({ settings: { ...settings, servers: 2 }, acts });
  const { steps } = trace;
  const timeline = await timelineOf(streamed(encodeTrace(trace)));
  const last = new Map<string, string>();
  for (const { label, transitions } of steps) for (const { machine, of, to } of transitions) if (machine === 'stream') last.set(`${label.split(': ')[0]}: ${of}`, statePath(to));
  expect(last.size).toBeGreaterThan(3);
  for (const [owner, state] of last) {
    // Before a restart, a component's stream may have had the same name.
    const states = statesAt(timeline, owner, steps.length).filter((each) => each.startsWith('stream '));
    expect(states).toEqual([expect.stringMatching(new RegExp(`^stream ${state}( \\*)?$`))]);
  }
  expect([...timeline.owners.keys()].some((owner) => timeline.nameOf(owner).includes('/'))).toBe(true);
});

test('the examples that the page offers are those that are there', () => {
  const page = join(import.meta.dirname, '../../../../src/inspector/page');
  const offered = [...readFileSync(join(page, 'views/traces/trace-source.js'), 'utf8').matchAll(/'example:([\w-]+)'/g)].map(([, name]) => name);
  expect(offered).toEqual(['article', 'openfire-no-route', 'openfire-route-removed']);
  for (const name of offered) expect(readFileSync(join(page, 'traces', `${name}.jsonl`), 'utf8')).toContain('"waystate":"trace"');
});
