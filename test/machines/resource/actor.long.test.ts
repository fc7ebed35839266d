/** A resource as an XState actor, and the step's hook for an inspector. @module */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { createActor, sendTo, setup, SimulatedClock } from 'xstate';
import type { AnyActorRef } from 'xstate';
import { fromResource, initialResource, inspectResource, stepResource } from '../../../machines/index.ts';
import type { ResourceEffect, ResourceEvent } from '../../../machines/index.ts';
import { after, anyEvent, throughJson } from './events.ts';

const join = { type: 'directed.available', room: 'garden' } as const;

test('actor and step give the same effects in the same order, also if the actor is restored at any time', async () => {
  const seen = new Set<string>();
  const holds = (acts: readonly (ResourceEvent | 'restore' | 'wait')[]): void => {
    const [ofActor, ofStep]: [ResourceEffect[], ResourceEffect[]] = [[], []];
    const logic = fromResource((effect) => ofActor.push(effect));
    const clock = new SimulatedClock();
    let [actor, state] = [createActor(logic, { clock }).start(), initialResource()];
    for (const act of acts) {
      if (state.route.value === 'closed') break;
      if (act === 'restore') {
        const snapshot = throughJson(actor.getPersistedSnapshot());
        actor.stop();
        actor = createActor(logic, { clock, snapshot }).start();
        continue;
      }
      if (act === 'wait') clock.increment(600_000);
      else actor.send(act);
      const timer = ofStep.findLast((effect) => effect.type === 'startTimer')?.timer ?? 'drainTimeout';
      const step = stepResource(state, act === 'wait' ? { type: 'timer.expired', timer } : act);
      state = step.state;
      ofStep.push(...step.effects);
      const { context, children, status } = actor.getSnapshot();
      expect([ofActor, context, status]).toEqual([ofStep, state, state.route.value === 'closed' ? 'done' : 'active']);
      expect(Object.keys(children)).toHaveLength(3 + 2 * state.visits.length);
      for (const { room, visit } of state.visits) expect(children[`visit:${room}`]?.getSnapshot()).toMatchObject(visit);
      for (const name of ['session', 'presence', 'route'] as const)
        expect(children[name]?.getSnapshot().value).toBe(state[name].value);
    }
    for (const { type } of ofActor) seen.add(type);
  };
  const act = fc.oneof({ weight: 5, arbitrary: anyEvent }, fc.constantFrom('restore' as const, 'wait' as const));
  await fc.assert(fc.property(fc.array(act, { maxLength: 30, size: 'max' }), holds), { seed: 1, numRuns: 300 });
  expect(seen.size).toBe(17);
});

test('in an effect, the snapshot is current, the event is at hand, and an answer waits for the end of the step', () => {
  const log: string[] = [];
  const logic = fromResource<ResourceEvent & { note?: string }>((effect, { event, self }) => {
    if (effect.type === 'sendUnavailable') self.send({ type: 'room.refused', room: effect.room, note: 'answer' });
    log.push(`${event.note} ${effect.type} ${self.getSnapshot().context.route.value}`);
  });
  const actor = createActor(logic, { input: after([join]) }).start();
  actor.send({ type: 'stream.ended', note: 'end' });
  expect(log).toEqual([
    ...['endDirected', 'sendUnavailable', 'startTimer'].map((type) => `end ${type} draining`),
    ...['deliverAnswer', 'cancelTimer', 'closeRoute'].map((type) => `answer ${type} closed`),
  ]);
});

test('a machine invokes it, is persisted during the drain, and hears of its end at the deadline', () => {
  const effects: string[] = [];
  const resource = fromResource(({ type }) => effects.push(type), { drainTimeout: 100 });
  const login = setup({ actors: { resource } }).createMachine({
    initial: 'online',
    states: {
      online: {
        invoke: { id: 'resource', src: 'resource', input: after([join]), onDone: 'offline' },
        on: { logout: { actions: sendTo('resource', { type: 'stream.ended' }) } },
      },
      offline: {},
    },
  });
  const clock = new SimulatedClock();
  const first = createActor(login, { clock }).start();
  first.send({ type: 'logout' });
  const snapshot = throughJson(first.getPersistedSnapshot());
  first.stop();
  const second = createActor(login, { clock, snapshot }).start();
  clock.increment(99);
  expect(second.getSnapshot().value).toBe('online');
  clock.increment(1);
  expect(second.getSnapshot().value).toBe('offline');
  expect(effects.join(' ')).toBe('endDirected sendUnavailable startTimer cancelTimer speakForRoom closeRoute');
});

const visitor = after([{ type: 'presence.available' }, join, { type: 'room.entered', room: 'garden' }]);
const goodbyes = 'echoUnavailable broadcastUnavailable endDirected sendUnavailable';

test.each([
  [{ type: 'stream.lost' }, 'echoUnavailable', `${goodbyes} closeRoute`],
  [
    { type: 'presence.available' },
    'echoAvailable',
    `echoAvailable broadcastAvailable ${goodbyes} speakForRoom closeRoute`,
  ],
] as const)('after %j, contacts and rooms are told although %s throws', (event, failing, expected) => {
  const [effects, errors]: [string[], unknown[]] = [[], []];
  const logic = fromResource(({ type }) => {
    effects.push(type);
    if (type === failing) throw new Error('closed');
  });
  const actor = createActor(logic, { input: visitor });
  actor.subscribe({ error: (error) => errors.push(error) });
  actor.start().send(event);
  expect([effects.join(' '), errors]).toEqual([expected, [new Error('closed')]]);
});

test.each(['leaves the state', 'is stopped', 'is persisted, and leaves the state'])(
  'contacts and rooms are told when its parent %s',
  (how) => {
    const effects: string[] = [];
    const login = setup({ actors: { resource: fromResource(({ type }) => effects.push(type)) } }).createMachine({
      initial: 'online',
      states: { online: { invoke: { src: 'resource', input: visitor }, on: { ban: 'offline' } }, offline: {} },
    });
    const parent = createActor(login).start();
    if (how.includes('persisted')) parent.getPersistedSnapshot();
    if (how === 'is stopped') parent.stop();
    else parent.send({ type: 'ban' });
    expect(effects.join(' ')).toBe(`${goodbyes} speakForRoom closeRoute`);
  },
);

test('a goodbye that never reached a former session is not awaited for ever', () => {
  const clock = new SimulatedClock();
  const input = initialResource(after([{ type: 'stream.lost' }], visitor));
  const actor = createActor(
    fromResource(() => {}),
    { clock, input },
  ).start();
  actor.send(join);
  actor.send({ type: 'room.entered', room: 'garden' });
  clock.increment(5_000);
  actor.send({ type: 'stream.ended' });
  actor.send({ type: 'room.left', room: 'garden' });
  expect(actor.getSnapshot().status).toBe('done');
});

test('a delay that no timer can have is refused', () => {
  for (const drainTimeout of [-1, NaN, Infinity])
    expect(() => fromResource(() => {}, { drainTimeout })).toThrow('drainTimeout must be');
});

test('the hook shows each machine to an inspector, also after steps that it has not seen', () => {
  const shown: Record<string, unknown> = {};
  const observer = inspectResource('juliet', (event) => {
    const { id } = event.actorRef as AnyActorRef;
    if (event.type === '@xstate.snapshot' && 'value' in event.snapshot) shown[id] = event.snapshot.value;
  });
  expect(shown).toEqual({ session: 'connected', presence: 'connected', route: 'open' });
  stepResource(after([join]), { type: 'stream.ended' }, observer);
  expect(shown).toMatchObject({ session: 'ended', route: 'draining', 'visit:garden': { visiting: 'leaving' } });
});
