/** A room's subscribers in the simulation, with a failure at each step of a message. Spec: THEOREMS T1, T15. @module */
import { describe, expect, test } from 'vitest';
import type { Act } from '../../../properties/simulator/generator/acts.ts';
import { SERVER_HISTORIES } from '../../../properties/commands/campaign/plan.ts';
import { check } from '../../../properties/simulator/check.ts';
import type { CheckOptions } from '../../../properties/simulator/check.ts';
import { historyOf } from '../../../properties/simulator/generator/history.ts';
import { DEVICES, plainProfile, plainSettings } from '../../../properties/simulator/generator/settings.ts';
import { subscribers } from '../../../properties/simulator/theorems/subscribers.ts';
import { replayers } from '../../../properties/commands/replay.ts';
import { traceOf } from '../../../properties/simulator/trace.ts';
import { decodeTrace, encodeTrace } from '../../../src/core/traces/trace.ts';
import { faultOf, JULIET, NURSE, ROMEO } from './written-history.ts';
import { without, wrongStore } from './wrong-servers.ts';

const post: Act = { do: 'post', by: ROMEO, then: 'rest' };
const enter: Act = { do: 'follow', by: JULIET, how: 'enter', then: 'rest' };
const cut: Act = { do: 'cut', by: JULIET, how: 'reset', then: 'rest' };
const subscribed = [JULIET, ROMEO].map((by): Act => ({ do: 'follow', by, how: 'subscribe', then: 'rest' }));
const settings = { seed: 1, hasMarket: true };
const resuming = { [JULIET]: { management: 'resumption' }, [ROMEO]: { management: 'resumption' } } as const;

const absences: Readonly<Record<string, Act[]>> = {
  'has logged out': [{ do: 'close', by: JULIET, how: 'tag', then: 'rest' }],
  'has lost her connection in the room': [enter, cut],
};

test.for(Object.entries(absences))('a subscriber who %s loses nothing in a crash', async ([, absence]) => {
  for (let step = 1; step <= 7; step += 1) {
    const crash: Act = { do: 'restart', server: 0, signal: 'SIGKILL', step, then: 'none' };
    expect(await faultOf(settings, resuming, [...subscribed, ...absence, post, crash, post, post])).toBeUndefined();
  }
});

test.for([false, true])('a stop and then a crash lose nothing, with saved sessions: %s', async (saves) => {
  const restarts = (['SIGTERM', 'SIGKILL'] as const).map((signal): Act => ({
    do: 'restart',
    server: 0,
    signal,
    then: 10,
  }));
  const config = { 'resumption.acrossRestarts': saves };
  expect(
    await faultOf({ ...settings, config }, resuming, [...subscribed, enter, cut, post, ...restarts]),
  ).toBeUndefined();
});

/** A store that takes the events of a log, and keeps none of them. */
const withoutTexts = wrongStore('inbox.save', (request: { texts: object[] }, perform) =>
  perform({ ...request, texts: request.texts.filter((text) => !('shared' in text)) } as never),
);

/** The same for the notes about the events that a room has yet to hand out. */
const withoutNotes = wrongStore('note.write', (request: { text: string }, perform) =>
  request.text.includes('"room-events"') && request.text.includes('"since"') ? null : perform(request as never),
);

test.for([
  ['in an inbox', 29, withoutTexts],
  ['on its way from the archive', 30, withoutNotes],
] as const)('the histories of `check` refute a server that loses an event %s in a crash', async ([, turn, wrong]) => {
  let fault: string | undefined;
  for (let seed = 1; seed <= SERVER_HISTORIES && fault === undefined; seed += 1) {
    const history = historyOf(seed);
    if (history.settings.seed % 31 === turn) fault = (await check(history, { ...wrong, only: [subscribers] }))?.fault;
  }
  expect(fault).toMatch(/is subscribed, and does not read post/);
});

test('a server that keeps its events from one subscriber is refuted', async () => {
  const wrong = { ...without(/^<message to="juliet.*mucsub/), only: [subscribers] };
  expect(await faultOf(settings, {}, [...subscribed, post], wrong)).toMatch(/juliet.* does not read post/);
});

describe('the removal of an account', () => {
  const remove = (by: number, isStopped = false): Act => ({
    do: 'remove',
    by,
    who: 'operator',
    isStopped,
    then: 'rest',
  });
  const leave: Act = { do: 'close', by: JULIET, how: 'tag', then: 'rest' };
  const member: Act = { do: 'follow', by: JULIET, how: 'be a member', then: 'rest' };
  const ofNurse: Act[] = [
    { do: 'follow', by: NURSE, how: 'enter', then: 'rest' },
    { ...post, by: NURSE },
  ];
  const wrong = { ...without(/^<message to="juliet.*mucsub/), only: [subscribers] };

  test.for<[string, Act[]]>([
    ['was sent before the owner’s removal ended the room', [leave, post, remove(ROMEO)]],
    ['is sent in a room that has passed to a member', [member, remove(ROMEO), ...ofNurse]],
    ['is for a later account of her name', [remove(JULIET), subscribed[0]!, post]],
  ])('excuses no event that %s', async ([, acts]) => {
    const once = { ...settings, servers: 1 } as const;
    expect(await faultOf(once, resuming, [...subscribed, ...acts])).toBeUndefined();
    expect(await faultOf(once, resuming, [...subscribed, ...acts], wrong)).toMatch(/juliet.* does not read post/);
  });

  test.for([false, true])(
    'ends the subscriptions with the room, while the server is stopped: %s',
    async (isStopped) => {
      expect(await faultOf(settings, resuming, [...subscribed, remove(ROMEO, isStopped), ...ofNurse])).toBeUndefined();
    },
  );
});

test.for(['be muted', 'be kicked'] as const)('a server on which a subscriber can’t %s is refuted', async (how) => {
  const crash: Act = { do: 'restart', server: 0, signal: 'SIGKILL', then: 'rest' };
  const acts: Act[] = [...subscribed, { do: 'follow', by: JULIET, how, then: 'rest' }, crash, { ...post, by: JULIET }];
  const wrapCore: CheckOptions['wrapCore'] = (core) => ({
    ...core,
    step(input, at) {
      const item = input.type === 'stream.element' ? input.element.getChild('query')?.getChild('item') : undefined;
      if (item?.attrs.role !== undefined) item.attrs.role = 'participant';
      return core.step(input, at);
    },
  });
  expect(await faultOf(settings, resuming, acts)).toBeUndefined();
  expect(await faultOf(settings, resuming, acts, { wrapCore, only: [subscribers] })).toMatch(/silenced|without a sub/);
});

test('a trace with events, their limit and their recovery replays', async () => {
  const crash: Act = { do: 'restart', server: 0, signal: 'SIGKILL', then: 10 };
  const profiles = Array.from({ length: DEVICES }, () => ({ ...plainProfile, ...resuming[JULIET] }));
  const all = { ...plainSettings, ...settings, profiles, config: { 'offline.limit': 2 } };
  const acts = [...subscribed, enter, cut, post, post, crash, post];
  const trace = decodeTrace(encodeTrace(await traceOf({ settings: all, acts })));
  expect(JSON.stringify(trace)).toContain('<overflow');
  expect(decodeTrace(encodeTrace({ ...trace, steps: [...replayers.simulation!(trace)] })).steps).toEqual(trace.steps);
});
