/** In the sequence diagram of actors each cause stands above its effects, however the actors are reported. @module */
import { createWebSocketInspector } from '@statelyai/inspect';
import { expect, onTestFinished, test } from 'vitest';
import { createActor, createMachine, forwardTo, sendParent, sendTo, SimulatedClock } from 'xstate';
import { createCore, defaultConfig } from '../../../../src/core/index.ts';
import { arrowsOfActors } from '../../../../src/inspector/page/sequence/actor-arrows.js';
import { Actors } from '../../../../src/inspector/record/actors.ts';
import { Recorder } from '../../../../src/inspector/record/recorder.ts';
import { Reported } from '../../../../src/inspector/record/reported.ts';
import { createReporter } from '../../../../src/inspector/reporter.ts';
import { startInspector } from '../../../../src/inspector/server.ts';
import { listOf, openedOf, queryOf } from '../../../../src/inspector/views/view.ts';

const cook = createMachine({
  id: 'cook',
  initial: 'idle',
  states: {
    idle: { on: { ORDER: 'cooking', TIP: { actions: sendParent({ type: 'THANKS' }) } } },
    cooking: { after: { 900: { target: 'idle', actions: sendParent({ type: 'READY' }) } } },
  },
});
const waiter = createMachine({
  id: 'waiter',
  invoke: { id: 'cook', src: cook },
  on: { GUEST: { actions: sendTo('cook', { type: 'ORDER' }) }, TIP: { actions: forwardTo('cook') } },
});

async function reportedBy(create: typeof createReporter | typeof createWebSocketInspector) {
  const source = new Reported();
  const inspector = await startInspector({ actors: source });
  const client = create({ url: new URL(inspector.address).origin.replace('http', 'ws') });
  onTestFinished(async () => {
    client.stop();
    await inspector.stop();
  });
  return { source, inspect: client.inspect };
}

const local = new Actors();

test.each([
  ['the same process', async () => ({ source: local, inspect: local.inspect })],
  ['waystate/reporter', () => reportedBy(createReporter)],
  ['@statelyai/inspect', () => reportedBy(createWebSocketInspector)],
])('%s', async (_title, connect) => {
  const { source, inspect } = await connect();
  const recorder = new Recorder(createCore({ domain: 'localhost', ...defaultConfig }, []), { keepBodies: false });
  recorder.source = source;
  recorder.begin(0);
  const clock = new SimulatedClock();
  const actor = createActor(waiter, { inspect, clock, id: 'waiter' }).start();
  for (let round = 0; round < 2; round += 1) {
    actor.send({ type: 'GUEST' });
    clock.increment(900);
    actor.send({ type: 'TIP' });
  }
  const arrows = (): string[] => {
    const [row] = listOf(recorder, queryOf(new URLSearchParams({ kind: 'actor' }))).rows;
    const diagram = arrowsOfActors(openedOf(recorder, row?.key ?? '', 0)?.entries ?? []);
    return diagram.arrows.map(({ from, text }) => `${from.split(' ').at(-1)}: ${text}`);
  };
  const round = [
    'program: GUEST',
    'waiter: ORDER',
    'cook: after 900',
    'cook: READY',
    'program: TIP',
    'waiter: TIP',
    'cook: THANKS',
  ];
  await expect.poll(arrows).toEqual(['program: xstate.init', 'waiter: xstate.init', ...round, ...round]);
});
