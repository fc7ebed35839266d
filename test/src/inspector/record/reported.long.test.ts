/** Actors of other programs in the inspector, told of by the package that XState's users have: who they are, where they
 *  stand, and that nothing a program says harms another. Spec: the messages of @statelyai/inspect 0.7. @module */
import { once } from 'node:events';
import { createWebSocketInspector } from '@statelyai/inspect';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { WebSocket } from 'ws';
import { createActor, setup } from 'xstate';
import type { InspectionEvent, Observer } from 'xstate';
import { stoppedClock } from '../../../../machines/resource/clock.ts';
import { Lifecycle } from '../../../../src/hub/lifecycle.ts';
import { Actors } from '../../../../src/inspector/record/actors.ts';
import { Recorder } from '../../../../src/inspector/record/recorder.ts';
import { Reported } from '../../../../src/inspector/record/reported.ts';
import { createReporter } from '../../../../src/inspector/reporter.ts';
import { startInspector } from '../../../../src/inspector/server.ts';
import type { Inspector } from '../../../../src/inspector/server.ts';
import type { Source } from '../../../../src/inspector/record/source.ts';
import { listOf, openedOf, queryOf } from '../../../../src/inspector/views/view.ts';
import type { List } from '../../../../src/inspector/views/view.ts';
import { createCore, defaultConfig } from '../../../../src/core/index.ts';

function looking(source: Source): { readonly recorder: Recorder; readonly list: () => List } {
  const recorder = new Recorder(createCore({ domain: 'localhost', ...defaultConfig }, []), { keepBodies: false });
  recorder.source = source;
  recorder.begin(0);
  return { recorder, list: () => listOf(recorder, queryOf(new URLSearchParams({ kind: 'actor' }))) };
}

const child = setup({}).createMachine({ id: 'bell', initial: 'rings', states: { rings: {} } });
const door = setup({ actors: { child } }).createMachine({
  id: 'door',
  initial: 'closed',
  states: {
    closed: { on: { KNOCK: 'opened' } },
    opened: { description: 'Come in!', invoke: { src: 'child', id: 'front' }, on: { LEAVE: 'left' } },
    left: { type: 'final' },
  },
});

describe('actors of one connection', () => {
  test('are one line, by their ids up to the slash, and it is over when all of them are', () => {
    const actors = new Actors(() => 7);
    const { list, recorder } = looking(actors);
    const delays = { resumptionTimeout: 1_000, drainTimeout: 1_000 };
    const settings = { clock: stoppedClock, delays, inspect: actors.inspect };
    const [juliet] = ['juliet', 'romeo'].map((id) => new Lifecycle(id, settings, { perform() {}, expire() {} }));
    juliet?.advance('presence', { type: 'presence.available' });
    expect(Object.fromEntries(list().rows.map(({ name, states }) => [name, states]))).toEqual({
      juliet: { presence: 'available', route: 'open', session: 'resumable' },
      romeo: { presence: 'connected', route: 'open', session: 'resumable' },
    });
    juliet?.end();
    expect(
      list()
        .rows.map(({ name, isOver }) => [name, isOver])
        .sort(),
    ).toEqual([
      ['juliet', true],
      ['romeo', false],
    ]);
    const opened = openedOf(recorder, 'actor juliet/', 0);
    expect(
      opened?.entries.flatMap((entry) =>
        'machine' in entry && entry.from !== entry.to ? [`${entry.machine} ${entry.to}`] : [],
      ),
    ).toEqual(['session resumable', 'presence available', 'presence ended', 'route closed', 'session ended']);
  });

  test('or by a function of the program', () => {
    const actors = new Actors(
      () => 7,
      (id) => id.split(':')[1],
    );
    const { list } = looking(actors);
    for (const id of ['a:1', 'b:1', 'c:2']) createActor(door, { id, inspect: actors.inspect }).start();
    expect(
      list()
        .rows.map(({ name }) => name)
        .sort(),
    ).toEqual(['1', '2']);
  });
});

describe('actors of other programs', () => {
  let reported: Reported;
  let inspector: Inspector;
  let url = '';
  beforeEach(async () => {
    reported = new Reported(() => 7);
    inspector = await startInspector({ actors: reported });
    url = new URL(inspector.address).origin.replace('http', 'ws');
  });
  afterEach(() => inspector.stop());

  test('what @statelyai/inspect tells is shown: states, children, steps and what the states are', async () => {
    const { list, recorder } = looking(reported);
    const { inspect, stop } = createWebSocketInspector({ url });
    const actor = createActor(door, { inspect: inspect as Observer<InspectionEvent> }).start();
    actor.send({ type: 'KNOCK' });
    await expect.poll(() => list().rows[0]?.states).toEqual({ door: 'opened', 'bell front': 'rings' });
    const [row] = list().rows;
    const opened = openedOf(recorder, row?.key ?? '', 0);
    expect(
      opened?.entries.flatMap((entry) => ('machine' in entry ? [[entry.event.type, entry.from, entry.to]] : [])),
    ).toContainEqual(['KNOCK', 'closed', 'opened']);
    expect(
      opened?.described?.machines
        .find(({ name }) => name === 'door')
        ?.states.map(({ path, description }) => [path, description]),
    ).toContainEqual(['opened', 'Come in!']);
    actor.send({ type: 'LEAVE' });
    await expect.poll(() => list().rows[0]?.isOver).toBe(true);
    stop();
  });

  test('waystate/reporter tells of a step that throws, and leaves out a child that is never started', async () => {
    const { list } = looking(reported);
    const { inspect, stop } = createReporter({ url });
    const fail = (): void => {
      throw new Error('out of order');
    };
    const machine = setup({ actors: { child } }).createMachine({
      id: 'hall',
      initial: 'idle',
      states: {
        idle: { on: { PASS: 'passing', FAIL: { guard: fail as never } } },
        passing: { invoke: { src: 'child', id: 'front' }, always: 'idle' },
      },
    });
    const actor = createActor(machine, { inspect }).start();
    actor.subscribe({ error: () => {} });
    for (const type of ['PASS', 'PASS', 'PASS', 'FAIL']) actor.send({ type });
    await expect
      .poll(() => list().rows.map(({ states, isOver }) => [states, isOver]))
      .toEqual([[{ hall: 'error' }, true]]);
    stop();
  });

  test('an actor of @statelyai/inspect that ends at once is one row, without a notice', async () => {
    const { list } = looking(reported);
    const { inspect, stop } = createWebSocketInspector({ url });
    const actor = createActor(door, { inspect: inspect as Observer<InspectionEvent> }).start();
    for (const type of ['KNOCK', 'LEAVE']) actor.send({ type });
    await expect
      .poll(() => list().rows.map(({ states, transitions }) => [states, transitions]))
      .toEqual([[{ door: 'left' }, 5]]);
    expect(reported.notices()).toEqual([]);
    stop();
  });

  test('the children that do not fit into a row get rows of their own', async () => {
    const { list } = looking(reported);
    const { inspect, stop } = createReporter({ url });
    const invoke = Array.from({ length: 40 }, (_, index) => ({ src: 'child' as const, id: `bell${index}` }));
    createActor(setup({ actors: { child } }).createMachine({ id: 'tower', invoke }), { inspect }).start();
    const ringing = () =>
      list().rows.flatMap(({ states }) => Object.values(states).filter((state) => state === 'rings'));
    await expect.poll(() => ringing().length).toBe(40);
    stop();
  });

  test('what makes no sense harms nobody, and a program that goes takes its actors along', async () => {
    const { list } = looking(reported);
    const socket = new WebSocket(url);
    await once(socket, 'open');
    const deep = `${'{"a":'.repeat(50_000)}1${'}'.repeat(50_000)}`;
    for (const text of [
      '',
      '7',
      'null',
      '{"type":"@xstate.event"}',
      '{"type":"@xstate.actor","sessionId":{}}',
      `{"type":"@xstate.actor","sessionId":"x","snapshot":{"value":${deep}}}`,
      '{"type":"@xstate.actor","sessionId":"y","definition":"{\\"states\\":7}"}',
    ])
      socket.send(text);
    socket.send(
      JSON.stringify({ type: '@xstate.actor', sessionId: 'z', name: '<b>juliet', snapshot: { value: 'here' } }),
    );
    await expect.poll(() => list().rows.map(({ name }) => name)).toContain('<b>juliet');
    socket.close();
    await expect.poll(() => list().rows.every(({ isOver }) => isOver)).toBe(true);
  });

  test.each([
    ['http://localhost:5173', 101],
    ['http://10.0.2.2:8081', 101],
    ['https://example.org', 403],
  ])('a page of %s is answered with %i', async (origin, status) => {
    const socket = new WebSocket(url, { origin });
    const answered = (await Promise.race([
      once(socket, 'upgrade'),
      once(socket, 'unexpected-response').then(([, response]) => [response as unknown]),
    ])) as [{ readonly statusCode: number }];
    expect(answered[0].statusCode).toBe(status);
    socket.on('error', () => {}).terminate();
  });
});
