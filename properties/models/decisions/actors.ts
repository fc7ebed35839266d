/** The exports for programs that run XState's actors. Spec: DESIGN D5, THEOREMS T2. @module */
import { SimulatedClock, createActor } from 'xstate';
import type { ResourceEffect, ResourceSnapshot } from '../../../machines/index.ts';
import { decision } from './decision.ts';
import { Login } from './resource.ts';

const delays = { drainTimeout: 70, resumptionTimeout: 900 };

export const actorsLikeSteps = decision({
  number: 'T2.e',
  name: 'the actor of a resource does what its steps do, and keeps its deadlines',
  statement:
    'The actor has the effects of `stepResource`, and an inspector sees its states. A timer fires after its delay and '
    + 'not before, also in an actor that was restored from JSON.',
  spec: ['DESIGN D5'],
  histories: 30,
  exports: ['fromResource', 'inspectResource'],
  judge(run, machines) {
    const login = new Login(run, machines, 'client');
    const performed: ResourceEffect[] = [];
    const logic = machines.fromResource((effect) => performed.push(effect), delays);
    const clock = new SimulatedClock();
    let actor = createActor(logic, { clock }).start();
    let shown: unknown;
    const observer = machines.inspectResource('client', (event) => {
      if (event.type === '@xstate.snapshot' && (event.actorRef as { id?: string }).id === 'client/resource')
        shown = (event.snapshot as ResourceSnapshot).context;
    });
    login.onStep = (event, effects) => {
      machines.stepResource(actor.getSnapshot().context, event, observer);
      if (event.type === 'timer.expired') {
        clock.increment(delays[event.timer] - 1);
        run.expect('before the deadline', performed, []);
        clock.increment(1);
      } else actor.send(event);
      run.expect('the effects of the actor', performed.splice(0), effects);
      run.expect('what the inspector has', shown, login.state);
    };
    for (const random of run.steps(40)) {
      if (login.phase === 'closed') break;
      login.act(random);
      if (!/detached|draining/.test(login.phase) && !random.chance(0.1)) continue;
      run.say('the actor is restored');
      const snapshot = JSON.parse(JSON.stringify(actor.getPersistedSnapshot())) as never;
      actor.stop();
      actor = createActor(logic, { clock, snapshot }).start();
    }
    actor.stop();
  },
});

export const watchedActors = decision({
  number: 'T2.a',
  name: 'a watch reports a route that closes too early, and no other',
  statement:
    'A program is told when it drains the route of a session that has not ended, and when it closes a route to which '
    + 'a room still owes its goodbye.',
  spec: ['DESIGN D1', 'DESIGN D5'],
  histories: 10,
  exports: ['watch', 'routeStaysOpen', 'routeWaitsForRoom'],
  judge(run, { watch, routeStaysOpen, routeWaitsForRoom, sessionMachine, routeMachine, farewellMachine }) {
    for (const random of run.steps(4)) {
      const [session, route] = [createActor(sessionMachine).start(), createActor(routeMachine).start()];
      const farewell = createActor(farewellMachine).start();
      const reported = { session: 0, room: 0 };
      watch({ session, route }, routeStaysOpen, () => (reported.session += 1));
      watch({ farewell, route }, routeWaitsForRoom, () => (reported.room += 1));
      const [hasEnded, hasJoined, hasLeft] = [random.chance(0.5), random.chance(0.7), random.chance(0.5)];
      run.say(`a route closes: ${JSON.stringify({ hasEnded, hasJoined, hasLeft })}`);
      if (hasJoined) for (const type of ['directed.available', 'room.entered'] as const) farewell.send({ type });
      if (hasJoined && hasLeft) farewell.send({ type: 'room.left' });
      if (hasEnded) session.send({ type: 'stream.ended' });
      route.send({ type: 'drain.begun' });
      run.expect('the reports', reported, { session: Number(!hasEnded), room: Number(hasJoined && !hasLeft) });
    }
  },
});
