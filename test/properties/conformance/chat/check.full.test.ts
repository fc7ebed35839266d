/** `checkChat` finds nothing in a right server, and each of its theorems refutes a wrong one. @module */
import { describe, expect, test } from 'vitest';
import * as example from '../../../../docs/examples/check-hub-adapter.ts';
import { createHubClient } from '../../../../src/hub/client.ts';
import { createHub, createMemoryHubStore } from '../../../../src/hub/index.ts';
import { createClock } from '../../../../properties/conformance/chat/clock.ts';
import { statements } from '../../../../properties/conformance/chat/theorems.ts';
import { checkChat } from '../../../../properties/index.ts';
import type { ChatClient } from '../../../../properties/conformance/chat/adapter.ts';
import type { ChatClock, ChatHost, TestedChat } from '../../../../properties/index.ts';
import type { ChatTheoremName } from '../../../../properties/conformance/chat/theorems.ts';
import { decodeTrace } from '../../../../src/core/traces/trace.ts';
import { referenceChat } from './reference-chat.ts';
import type { Mistake } from './reference-chat.ts';

const labelsOf = (story: string) => [...story.matchAll(/^ *\d+ {2}(.*)$/gm)].map(([, label]) => label);

describe('checkChat: a right server with a resumption window of 30 s', () => {
  test.each([{}, { timeoutMs: 40_000, seed: 2 }])('holds every theorem, and each is tested (%o)', async (options) => {
    const { failures, premises, report } = await checkChat(referenceChat, options);
    expect(failures, report).toEqual([]);
    // Its sends return no promise, and it has no program. hub.long.test.ts judges these two.
    const untested = Object.keys(premises).filter((name) => premises[name as ChatTheoremName] < 20);
    expect(untested).toEqual(['answers are true', 'no reading after removal']);
  });

  test('is not judged by what its adapter leaves out', async () => {
    const { report } = await checkChat(
      (clock) => {
        const server = referenceChat(clock);
        const connect: TestedChat['connect'] = async (...given) => {
          const { send, cut, resume, close } = await server.connect(...given);
          return { send, cut: cut!, resume, close };
        };
        return { ...server, connect };
      },
      { runs: 30 },
    );
    expect(report.split('\n').filter((line) => !line.startsWith('holds'))).toEqual([
      'not seen  goodbye before close',
      'not seen  no stale presence',
      'not seen  hidden stays hidden',
      'not seen  answers are true',
      'not seen  no reading after removal',
    ]);
  });
});

describe('checkChat: an adapter with one room', () => {
  const adapter = (host: ChatHost) => example.adapter(host, { createHub, createHubClient, createMemoryHubStore });
  type Change = (client: Required<ChatClient>) => object;
  const withClients = (change: Change) => (clock: ChatHost) => {
    const server = adapter(clock);
    const connect: TestedChat['connect'] = async (...given) => {
      const client = (await server.connect(...given)) as Required<ChatClient>;
      return { ...client, ...change(client) };
    };
    return { ...server, connect };
  };
  const ignoringNames: Change = ({ join, leave, sendToRoom }) => ({
    join: () => join('lobby'),
    leave: () => leave('lobby'),
    sendToRoom: (_room: string, text: string) => sendToRoom('lobby', text),
  });

  test('is refuted, unless secondRoom is false', async () => {
    const options = { runs: 15, burst: 20 };
    expect((await checkChat(withClients(ignoringNames), options)).report).toContain('FAILS     only addressees');
    expect((await checkChat(adapter, options)).report).not.toContain('a second room');
    const { failures, report } = await checkChat(withClients(ignoringNames), { ...options, secondRoom: false });
    expect([failures, report]).toEqual([[], expect.stringContaining('not seen  a second room')]);
  });
});

describe('checkChat: wrong servers', () => {
  const wrong: [Mistake, ChatTheoremName][] = [
    ['holds messages for hidden users', 'delivery whatever the status'],
    ['closes before it says left', 'goodbye before close'],
    ['neither says left nor closes', 'goodbye before close'],
    ['closes the connection of a hidden user', 'goodbye before close'],
    ['forgets the queue of an expired session', 'no loss'],
    ['queues no room message for a detached session', 'no loss'],
    ['drops what is written while cut', 'no loss'],
    ['takes a resent message for a new one', 'no duplicates'],
    ['shows a replayed message again', 'no duplicates'],
    ['replays a queue backwards', 'order'],
    ['tells nobody of an expired session', 'no stale presence'],
    ['sends no statuses after a resumption', 'no stale presence'],
    ['begins each session as online', 'hidden stays hidden'],
    ['throws when a session has expired', 'no errors'],
  ];

  test.each(wrong)('one that %s breaks "%s" within 8 steps', async (mistake, theorem) => {
    const { failures, report } = await checkChat((clock) => referenceChat(clock, mistake), { runs: 80, burst: 60 });
    const failure = failures.find((each) => each.theorem === theorem);
    expect(failure, report).toBeDefined();
    expect(labelsOf(failure!.story).length, report).toBeLessThanOrEqual(8);
  });

  test('each theorem has one, here or in hub.long.test.ts', () => {
    const ofHubs = ['only addressees', 'requests succeed', 'answers are true', 'no reading after removal'];
    expect(new Set([...wrong.map(([, theorem]) => theorem), ...ofHubs])).toEqual(new Set(Object.keys(statements)));
  });

  test('a failure is a trace with the steps of its story, and the same for the same seed', async () => {
    const check = () => checkChat((clock) => referenceChat(clock, 'closes before it says left'), { runs: 20 });
    const { failures } = await check();
    const { header, steps } = decodeTrace(failures[0]!.trace);
    expect(header).toMatchObject({ theorem: { name: 'goodbye before close' }, fault: failures[0]!.fault });
    expect(steps.map(({ label }) => label)).toEqual(labelsOf(failures[0]!.story));
    expect(steps.at(-1)).toMatchObject({ broken: ['goodbye before close'] });
    expect((await check()).failures).toEqual(failures);
  });
});

describe('checkChat: its use', () => {
  test.each([{ runs: 0 }, { acts: 1.5 }, { timeoutMs: Infinity }, { seed: NaN }])('refuses %o', async (options) => {
    await expect(checkChat(referenceChat, options)).rejects.toThrow(
      `${Object.keys(options)[0]} must be a whole number`,
    );
  });

  test('a rejected message is refused and not lost; another rejection is an error; no answer is no hang', async () => {
    const reject = () => Promise.reject(new Error('no'));
    const client = { send: reject, join: reject, close: () => new Promise(() => {}), cut() {}, resume() {} };
    const { failures } = await checkChat(({ advance }) => ({ advance, connect: () => client }), { runs: 10 });
    const theorems = failures.map(({ theorem }) => theorem);
    expect(theorems).toEqual(['goodbye before close', 'requests succeed', 'no errors']);
  });

  test('an adapter whose clients can not be cut is an error, and no success', async () => {
    const client = { send() {}, resume() {}, close() {} };
    const { report } = await checkChat(({ advance }) => ({ advance, connect: () => client }), { runs: 3 });
    expect(report).toContain('no errors: TypeError: the adapter must define cut, or use carry');
  });

  test('stops each server that it has made, also one that throws', async () => {
    let running = 0;
    const makeServer = (clock: ChatClock) => {
      running += 1;
      return { ...referenceChat(clock, 'throws when a session has expired'), stop: () => void (running -= 1) };
    };
    expect((await checkChat(makeServer, { runs: 40 })).failures).not.toEqual([]);
    expect(running).toBe(0);
  });

  test('the clock fires a timer that another has set, at its time and after promises', async () => {
    const clock = createClock();
    const fired: number[] = [];
    clock.setTimeout(() => void Promise.resolve().then(() => clock.setTimeout(() => fired.push(clock.now()), 30)), 10);
    clock.clearTimeout(clock.setTimeout(() => fired.push(-1), 20));
    await clock.advance(100);
    expect([fired, clock.now()]).toEqual([[40], 100]);
  });

  test('the clock ends a loop of timers in which no time passes', async () => {
    const clock = createClock();
    const again = (): number => clock.setTimeout(again);
    again();
    await expect(clock.advance(0)).rejects.toThrow('without any time passing');
  });
});
