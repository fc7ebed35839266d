/** Theorems over running actors: those that keep them break none, a program with a wrong wire is told, and nothing that
 *  goes wrong here reaches it. Spec: THEOREMS T2.a, T2.c. @module */
import { createActor } from 'xstate';
import { expect, test } from 'vitest';
import {
  farewellMachine,
  presenceMachine,
  routeMachine,
  routeStaysOpen,
  routeWaitsForRoom,
  sessionMachine,
  watch,
  wires,
} from '../../machines/index.ts';
import type { ActorViolation } from '../../machines/index.ts';

/** A resource whose machines are joined by a program. */
function resource({ closesWithPresence = false, forgetsRooms = false } = {}) {
  const route = createActor(routeMachine).start();
  const session = createActor(
    sessionMachine.provide({
      actions: {
        drainRoute: () => route.send(wires.session.drainRoute.event),
        closeRoute: () => route.send(wires.session.closeRoute.event),
      },
    }),
  ).start();
  const presence = createActor(
    presenceMachine.provide({
      actions: { broadcastUnavailable: () => closesWithPresence && route.send({ type: 'route.abandoned' }) },
    }),
  ).start();
  const farewell = createActor(
    farewellMachine.provide({
      actions: {
        oweAnswer: () => forgetsRooms || route.send(wires.farewell.oweAnswer.event),
        settleAnswer: () => route.send(wires.farewell.settleAnswer.event),
      },
    }),
  ).start();
  const broken: ActorViolation[] = [];
  watch({ session, route }, routeStaysOpen, (violation) => broken.push(violation));
  watch({ farewell, route }, routeWaitsForRoom, (violation) => broken.push(violation));
  return { route, session, presence, farewell, broken };
}

/** It is available, and not; it enters a room, closes its stream, and hears the room's goodbye. */
function live({ session, presence, farewell }: ReturnType<typeof resource>): void {
  presence.send({ type: 'presence.available' });
  presence.send({ type: 'presence.unavailable' });
  farewell.send({ type: 'directed.available' });
  farewell.send({ type: 'room.entered' });
  session.send({ type: 'stream.ended' });
  farewell.send({ type: 'directed.unavailable' });
  farewell.send({ type: 'room.left' });
}

test('a program with the right wires breaks neither', () => {
  const all = resource();
  live(all);
  expect(all.route.getSnapshot().value).toBe('closed');
  expect(all.broken).toEqual([]);
});

test('a program whose presence closes the route is told so, with the steps (THEOREMS T2.a)', () => {
  const all = resource({ closesWithPresence: true });
  live(all);
  expect(all.broken).toEqual([
    { statement: routeStaysOpen.statement, steps: ['route: open → closed (route.abandoned)'] },
  ]);
});

test('a program that does not wait for a room is told so (THEOREMS T2.c)', () => {
  const all = resource({ forgetsRooms: true });
  live(all);
  expect(all.broken.map(({ statement }) => statement)).toEqual([routeWaitsForRoom.statement]);
});

test("a theorem of a program's own may remember something, and hears nothing after it was left", () => {
  const presence = createActor(presenceMachine).start();
  let times = 0;
  const broken: string[] = [];
  const leave = watch(
    { presence },
    {
      statement: 'Nobody is available twice.',
      holds: ({ event }) => event.type !== 'presence.available' || (times += 1) < 2,
    },
    ({ statement }) => broken.push(statement),
  );
  for (let i = 0; i < 3; i += 1) presence.send({ type: 'presence.available', priority: i });
  leave();
  presence.send({ type: 'presence.available' });
  expect(broken).toHaveLength(2);
});

test('neither a theorem that fails nor a callback that does reaches the actors', () => {
  const presence = createActor(presenceMachine).start();
  const errors: unknown[] = [];
  const fault = new Error('a fault of the theorem');
  watch(
    { presence },
    {
      statement: 'This one fails.',
      holds: () => {
        throw fault;
      },
    },
    ({ error }) => {
      errors.push(error);
      throw new Error('and so does the callback');
    },
  );
  for (const type of ['presence.available', 'presence.unavailable'] as const) presence.send({ type });
  expect(presence.getSnapshot().value).toBe('connected');
  expect(errors).toEqual([fault]);
});

test('no more than the last twenty steps are kept', () => {
  const presence = createActor(presenceMachine).start();
  let last: ActorViolation | undefined;
  watch({ presence }, { statement: 'Nothing happens.', holds: () => false }, (violation) => (last = violation));
  for (let i = 0; i < 50; i += 1) presence.send({ type: 'presence.available', priority: i });
  expect(last?.steps).toHaveLength(20);
});
