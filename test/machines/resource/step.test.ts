/** `stepResource` and `recipientsOf`, as a server that embeds them sees them. @module */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { initialResource, recipientsOf, stepResource } from '../../../machines/index.ts';
import type { ResourceEffect, ResourceEvent, ResourceState } from '../../../machines/index.ts';
import { after, anyEvent, throughJson } from './events.ts';

const room = 'garden';
const join = { type: 'directed.available', room } as const;
const entered = { type: 'room.entered', room } as const;
const refused = { type: 'room.refused', room } as const;
const timedOut = { ...refused, isInDoubt: true } as const;
const leave = { type: 'directed.unavailable', room } as const;
const left = { type: 'room.left', room } as const;
const available = { type: 'presence.available' } as const;
const unavailable = { type: 'presence.unavailable' } as const;
const end = { type: 'stream.ended' } as const;
const lost = { type: 'stream.lost' } as const;
const replaced = { type: 'resource.replaced' } as const;
const resumable = { type: 'resumption.enabled' } as const;
const deadline = { type: 'timer.expired', timer: 'drainTimeout' } as const;

const effectsOf = (state: ResourceState, event: ResourceEvent): string[] =>
  stepResource(state, event).effects.map(({ type }) => type);

describe('stepResource', () => {
  const waits = 'endDirected sendUnavailable startTimer';
  test.each<[string, ResourceEvent[], string]>([
    ['initial presence', [available], 'echoAvailable broadcastAvailable sendProbes deliverRequests deliverOffline'],
    ['the goodbye precedes the close', [available, end], 'echoUnavailable broadcastUnavailable endDirected closeRoute'],
    ['no second goodbye', [available, unavailable, end], 'endDirected closeRoute'],
    ['a late answer reaches an unavailable client', [join, entered, unavailable, left], 'deliverAnswer'],
    ['the route waits for a room', [join, entered, end], waits],
    ['the answer precedes the close', [join, entered, end, left], 'deliverAnswer cancelTimer closeRoute'],
    ['a refusal is an answer', [join, end, refused], 'deliverAnswer cancelTimer closeRoute'],
    ['a lost leave is answered by the server', [join, entered, leave, refused], 'speakForRoom'],
    ['and that ends a drain', [join, entered, end, refused], 'speakForRoom cancelTimer closeRoute'],
    ['the goodbye is not read twice', [join, entered, leave, refused, left], ''],
    ["the room's own error is no lost leave", [join, entered, end, { ...refused, isByRoom: true }], 'deliverAnswer'],
    ['a join that has timed out is withdrawn', [join, timedOut], 'deliverAnswer sendUnavailable'],
    ['and is not waited for', [join, timedOut, end], 'endDirected closeRoute'],
    ['unless it has arrived', [join, timedOut, entered, end], 'endDirected startTimer'],
    ['the error for the withdrawal is not passed on', [join, timedOut, refused], ''],
    [
      'two joins behind a refused one are one visit',
      [join, leave, join, join, refused, entered, entered, end, left],
      'deliverAnswer cancelTimer closeRoute',
    ],
    ['a silent room is spoken for', [join, end, deadline], 'cancelTimer speakForRoom closeRoute'],
    ['a dead socket ends the drain', [join, end, lost], 'cancelTimer closeRoute'],
    ['a replaced client is told', [join, replaced], 'endDirected sendUnavailable speakForRoom closeRoute'],
    ['nobody joins while draining', [join, end, join], ''],
    ['a room that removed the client is not told', [join, entered, left, end], 'endDirected closeRoute'],
    ['one of two joins may be refused', [join, join, refused, end], waits],
    ['a join that crosses a removal is answered', [join, entered, join, left, entered], 'deliverAnswer'],
    ['and that room owes a goodbye', [join, entered, join, left, entered, end], waits],
    ['or is told that the client has gone', [end, entered], 'sendUnavailable'],
    ['nobody is told of a client that may resume', [available, resumable, lost], 'startTimer'],
    ['it resumes', [resumable, lost, { type: 'session.resumed' }], 'cancelTimer deliverQueue'],
    ['or is given up', [resumable, lost, end], 'cancelTimer redistributeQueue endDirected closeRoute'],
  ])('%s', (_, events, expected) => {
    expect(effectsOf(after(events.slice(0, -1)), events.at(-1)!).join(' ')).toBe(expected);
  });

  test("a room's goodbye to the former session doesn't close the next one's route", () => {
    const draining = after([join, end], initialResource(after([join, entered, replaced])));
    expect(effectsOf(draining, left)).toEqual(['deliverAnswer']);
    expect(after([left, entered, left], draining)).toMatchObject({ route: { value: 'closed' }, visits: [] });
  });

  test('a welcome to the former session is not passed on', () => {
    expect(effectsOf(initialResource(after([join, replaced])), entered)).toEqual([]);
  });

  test('a state has a version, and a later one is refused', () => {
    expect(after([join, entered]).version).toBe(3);
    const later = { ...after([end]), version: 4 };
    expect(() => stepResource(later, end)).toThrow('This state has format 4, which needs a later Waystate.');
    expect(() => initialResource(later)).toThrow(TypeError);
  });

  test('in any history, states survive JSON, one timer runs at most, and a reader leaves its rooms', async () => {
    const holds = (events: ResourceEvent[]): void => {
      let [state, timers] = [initialResource(), 0];
      const believed = new Set<string>();
      for (const event of events) {
        if (state.route.value === 'closed') {
          state = initialResource(state);
          believed.clear();
        }
        const copy = throughJson(state);
        const step = stepResource(state, event);
        expect([state, step]).toStrictEqual([copy, stepResource(copy, event)]);
        const isReading = event.type !== 'stream.lost' && state.route.value !== 'detached';
        for (const effect of step.effects) {
          timers += Number(effect.type === 'startTimer') - Number(effect.type === 'cancelTimer');
          if (effect.type === 'deliverAnswer' && event.type === 'room.entered') believed.add(effect.room);
          if (effect.type === 'deliverAnswer' && event.type === 'room.left') believed.delete(effect.room);
          if (effect.type === 'speakForRoom') believed.delete(effect.room);
          if (effect.type === 'closeRoute' && isReading) expect([...believed]).toEqual([]);
        }
        state = step.state;
        expect(timers).toBe(Number(['draining', 'detached'].includes(state.route.value)));
      }
    };
    await fc.assert(fc.property(fc.array(anyEvent, { maxLength: 25, size: 'max' }), holds), { seed: 1, numRuns: 300 });
  });

  test('an effect that stays between the machines is not in the union, and a forgotten one does not compile', () => {
    const perform = (effect: ResourceEffect): string =>
      // @ts-expect-error Only one effect is handled.
      effect.type === 'closeRoute' ? 'closed' : (effect.type satisfies never);
    // @ts-expect-error A wire carries it.
    expect(perform({ type: 'drainRoute' })).toBe('drainRoute');
  });

  test.each([
    [NaN, 0],
    [Infinity, 127],
    [-1e3, -128],
    [-0.5, 0],
  ])('the priority %d counts as %d', (priority, kept) => {
    expect(after([{ ...available, priority }]).presence.context.priority).toBe(kept);
  });

  test('bad input is named', () => {
    const state = initialResource();
    expect(() => stepResource(JSON.stringify(state) as never, end)).toThrow('not the state of a resource');
    expect(() => stepResource(state, { type: 'drain.begun' } as never)).toThrow("no event of the type 'drain.begun'");
    expect(() => stepResource(state, { type: 'room.left' } as never)).toThrow('needs a string as its `room`');
    expect(() => stepResource(state, { type: 'timer.expired' } as never)).toThrow('needs the `timer`');
    expect(() => initialResource(state)).toThrow("'resource.replaced' first");
  });
});

describe('recipientsOf', () => {
  const [silent, low, draining] = [after([]), after([available]), after([available, join, end])];
  const [high, negative] = [after([{ ...available, priority: 5 }]), after([{ ...available, priority: -1 }])];
  const detached = after([resumable, lost], high);

  test.each<[Parameters<typeof recipientsOf>[0], Record<string, ResourceState>, string]>([
    [{ type: 'chat' }, { silent, negative, draining }, 'silent'],
    [{ type: 'chat' }, { silent, low, high }, 'high'],
    [{ type: 'chat' }, { low, detached }, 'detached low'],
    [{ type: 'headline' }, { silent, low, high }, 'low high'],
    [{ type: 'constructor' }, { negative, draining }, 'store'],
    [{ resource: 'negative' }, { negative, high }, 'negative'],
    [{ type: 'chat', resource: 'draining' }, { draining, silent }, 'silent'],
    [{ resource: 'toString' }, { low }, 'bounce'],
    [{ type: 'error' }, { low }, 'drop'],
  ])('%j, case %#', (message, resources, expected) => {
    const decision = recipientsOf(message, resources);
    expect(decision.reach === 'deliver' ? decision.resources.join(' ') : decision.reach).toBe(expected);
    expect(recipientsOf(message, new Map(Object.entries(resources)))).toEqual(decision);
  });
});
