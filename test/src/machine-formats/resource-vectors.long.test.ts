/** The vectors of a resource take all that `stepResource` can take. docs/reference/export.md. @module */
import { describe, expect, test, vi } from 'vitest';
import { snapshotOf, steppers } from '../../../machines/resource/saved.ts';
import { expansions } from '../../../machines/resource/expansions.ts';
import { entries } from '../../../machines/resource/rules.ts';
import { Draft, initialResource, takeEvent } from '../../../machines/resource/step.ts';
import { compositionOf } from '../../../src/machine-formats/joined/composition.ts';
import { randomHistories } from '../../../src/machine-formats/joined/histories.ts';
import { recipientVectors } from '../../../src/machine-formats/joined/recipients.ts';
import { resourceInputs, resourceSystem, resourceVectors } from '../../../src/machine-formats/joined/resource.ts';
import type { ResourceInput, ResourceTrace } from '../../../src/machine-formats/joined/resource.ts';
import { Coverage } from './coverage.ts';

/** The transitions that `stepResource` can't take, by the reason. */
const outOfReach: Readonly<Record<string, readonly string[]>> = {
  'Only the core suspends sessions when it stops.': [
    'session resumable/session.suspended/0',
    'session resumable/stream.ended/1',
  ],
  'A resumption is one step here, and two in the core.': [
    'session returning/stream.lost/0',
    'session returning/resource.replaced/0',
    'session returning/session.abandoned/0',
  ],
  'Only the core limits how many routes drain.': ['route draining/route.displaced/0'],
  'Only the core sends directed presence to subscribers, who also hear the broadcast.': [
    'directedPresence told/resource.unavailable/0',
  ],
  'Only the core has a clock, by which it remembers a visit that has ended.': [
    'visit outside.left/room.entered/0',
    'visit outside.left/visit.expired/0',
  ],
  'A room of which nothing is known counts as told here, so no welcome is unrequested.': [
    'visit outside.none/room.entered/0',
    'visit outside.unrequested/directed.available/0',
    'visit outside.unrequested/room.entered/0',
    'visit outside.unrequested/room.left/0',
    'visit outside.unrequested/wait.ended/0',
    'visit outside.unrequested/route.closed/0',
  ],
  'Only the core has links to other servers, and checks rooms after one has failed.': [
    'visit visiting/room.unreachable/0',
    'visit visiting/check.due/0',
    'visit visiting/check.passed/0',
    'visit visiting/check.ambiguous/0',
    'visit visiting/check.absent/0',
    'visit visiting/check.absent/1',
    'visit visiting/check.failed/0',
    'visit visiting/check.failed/1',
    'visit visiting.asked/directed.available/1',
    'visit visiting.present/directed.available/0',
  ],
  'Only the core says a goodbye that a room will certainly send too, and then withholds what that room sends.': [
    'visit visiting/session.replacing/0',
    'visit visiting/room.entered/0',
    'visit visiting/room.refused/0',
    'visit visiting/room.left/0',
    'visit owedToFormer/room.refused/0',
    'visit owedToFormer/room.left/0',
    'visit owedToFormer/room.left/1',
  ],
  'These are for programs that send events to a single machine; the core does not take them either.': [
    'session connected/session.abandoned/0',
    'session resumable/session.abandoned/0',
    'session resumable/resource.replaced/1',
    'session detached/resource.replaced/1',
    'session detached/after resumptionTimeout/1',
    'session detached/session.resumed/0',
    'route detached/route.abandoned/0',
  ],
};

/** The wires that it can't follow. */
const idleWires = {
  'stream.endSession.stream.ended': 'The event stream.ended goes to the session itself.',
  'session.suspendStream': 'Only the core suspends sessions when it stops.',
};

const wiresIn = (table: object, path: readonly string[] = []): (readonly [string, object])[] =>
  'to' in table
    ? [[path.join('.'), table]]
    : Object.entries(table).flatMap(([key, inner]: [string, object]) => wiresIn(inner, [...path, key]));

/** Plays histories, and says what they have not reached. */
function missedBy(histories: readonly (readonly ResourceInput[])[]) {
  const coverage = new Coverage();
  const followed = new Set<object>();
  const effects = new Set<string>();
  const send = Reflect.get(Draft.prototype, 'send');
  const spy = vi.spyOn(Draft.prototype, 'send').mockImplementation(function (this: Draft, wire) {
    const count = this.taken.length;
    followed.add(wire);
    send.call(this, wire);
    const taken = this.taken[count];
    if (taken === undefined) return;
    const [step, before] = [steppers[taken.machine], snapshotOf(taken.machine, taken.before)];
    coverage.note(step.machine, before, taken.event);
    for (const { type } of step(before, taken.event).effects as readonly { type: string }[]) effects.add(type);
  });
  for (const history of histories) {
    let state = initialResource();
    for (const input of history) state = input === 'rebind' ? initialResource(state) : takeEvent(state, input).state;
  }
  spy.mockRestore();
  const types = new Set(histories.flat().map((input) => input !== 'rebind' && input.type));
  return {
    transitions: coverage.missing(['session', 'presence', 'route', 'directed-presence', 'visit']),
    wires: wiresIn(compositionOf().wires).flatMap(([name, wire]) => (followed.has(wire) ? [] : name)),
    expansions: Object.keys({ ...expansions.any, ...expansions.route }).filter((type) => !effects.has(type)),
    entries: Object.keys(entries).filter((type) => !types.has(type as never)),
  };
}

describe('export: the vectors of a resource', () => {
  const text = resourceVectors();
  const traces = text
    .trimEnd()
    .split('\n')
    .slice(1)
    .map((line) => JSON.parse(line) as ResourceTrace);
  const missed = missedBy(traces.map(({ steps }) => steps.map(({ event }) => event ?? 'rebind')));

  test('they take every event, transition, expansion and wire, except those that are listed with a reason', () => {
    expect(missed).toEqual({
      transitions: Object.values(outOfReach).flat().sort(),
      wires: Object.keys(idleWires),
      expansions: [],
      entries: [],
    });
  });

  test('long random histories take nothing that is listed as out of reach', () => {
    const histories = randomHistories(resourceSystem(), () => resourceInputs, { count: 60, length: 100, seed: 1 });
    expect(missedBy(histories)).toMatchObject({
      transitions: expect.arrayContaining(missed.transitions) as unknown,
      wires: expect.arrayContaining(missed.wires) as unknown,
    });
  });

  test('the same build writes the same vectors, and they are small', () => {
    expect(resourceVectors()).toBe(text);
    expect(text.length + recipientVectors().length).toBeLessThan(400_000);
  });
});
