/** A `ResourceState` that a program has stored with 0.4.0 or later takes each event as it did then. The states and
 *  steps of 0.6.0 and 0.7.0 are those of 0.5.0. @module */
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { stepResource } from '../../machines/index.ts';
import type { ResourceEvent, ResourceState, ResourceStep } from '../../machines/index.ts';
import { isOwing, visitMachine } from '../../machines/resource/visit.ts';
import { hasTag } from '../../machines/engine/states.ts';
import type { StoredRooms } from '../../machines/resource/saved.ts';
import { throughJson } from '../machines/resource/events.ts';

interface Line {
  readonly state: ResourceState;
  readonly steps: readonly (ResourceStep & { readonly event: ResourceEvent })[];
}

/** 0.4.0 passed on the error for a leave, and never said that the client had left. That result was wrong. */
const isLostLeave = ({ rooms: [room] = [] }: StoredRooms, { type }: ResourceEvent): boolean =>
  type === 'room.refused' && room?.farewell.value === 'present' && room.farewell.context.isLeaving;

/** A state as formats 1 and 2 have it: `rooms` has the visits that owe a goodbye, and less of each. */
function inFormat(version: number, state: ResourceState): object {
  if (state.version !== 3) return state;
  const owing = state.visits.filter(({ visit }) => isOwing(visit));
  const rooms = owing.map(({ room, directed, visit }) => {
    const { visits, former, requests, isInside } = visit.context;
    const isLeaving = hasTag(visitMachine, visit, 'leaving') || hasTag(visitMachine, visit, 'owedToFormer');
    const farewell = { value: isInside ? 'present' : 'asked', context: { visits, former, isLeaving, requests } };
    return { room, directed, farewell };
  });
  return { ...state, version, rooms };
}

function linesIn(folder: string): readonly Line[] {
  const text = gunzipSync(readFileSync(new URL(`${folder}/resources.jsonl.gz`, import.meta.url))).toString();
  return text.split('\n').map((line) => JSON.parse(line) as Line);
}

const lines = linesIn('data-b6b4fd04');

test('a stored resource whose leave comes back as an error is told that it has left', () => {
  const refused = { type: 'room.refused', room: 'garden' } as const;
  const leaving = lines.filter(({ state }) => isLostLeave(state, refused) && state.route.value !== 'closed');
  expect(leaving.length).toBeGreaterThan(5);
  for (const { state, steps } of leaving) {
    expect(stepResource(state, refused).effects[0]).toEqual({ type: 'speakForRoom', room: 'garden' });
    // An error of the room itself is taken as it was.
    const { effects } = steps.find(({ event }) => event.type === refused.type)!;
    expect(stepResource(state, { ...refused, isByRoom: true }).effects).toEqual(effects);
  }
});

test.each([
  [1, lines],
  [2, linesIn('data-bb8e8f81')],
])('each stored state of format %i gives the effects and the next state that it gave', (format, stored) => {
  expect(stored.length).toBeGreaterThan(20);
  for (const { state, steps: all } of stored) {
    expect(state.version ?? 1).toBe(format);
    const steps = all.filter(({ event }) => format > 1 || !isLostLeave(state, event));
    const today = steps.map(({ event }) => ({ event, ...throughJson(stepResource(state, event)) }));
    expect(today.filter((step) => !step.ignored && (step.state.version !== 3 || 'rooms' in step.state))).toEqual([]);
    const asThen = today.map((step) => ({ ...step, state: inFormat(format, step.state) }));
    expect(asThen, JSON.stringify(state)).toMatchObject(steps);
  }
});
