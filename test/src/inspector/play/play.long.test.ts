/** What can be played on the page, without the page: machines and a whole server; and what is kept of it comes true
 *  when it is run. Not here: saved scenarios (saved.long.test.ts). @module */
import { describe, expect, test } from 'vitest';
import * as machines from '../../../../machines/index.ts';
import { decodeTrace } from '../../../../src/core/traces/trace.ts';
import { replaySession } from '../../../../src/core/traces/session-trace.ts';
import type { Act } from '../../../../src/inspector/play/acts.ts';
import { Play, playables, testOf } from '../../../../src/inspector/play/machines.ts';
import { PlayServer } from '../../../../src/inspector/play/server.ts';
import { memoryStore } from '../../../../src/stores/memory/memory.ts';

const juliet = 'juliet/balcony';
const romeo = 'romeo/orchard';
const both: readonly Act[] = [
  { do: 'connect', who: juliet, mayReturn: false },
  { do: 'connect', who: romeo, mayReturn: true },
];
const message = (to: string): string => `<message to="${to}" type="chat" id="m1"><body>Ay me!</body></message>`;

async function played(acts: readonly Act[]): Promise<PlayServer> {
  const server = new PlayServer(memoryStore(), 0);
  for (const act of [...both, ...acts]) await server.act(act);
  return server;
}

const ways: readonly (readonly [string, readonly Act[]])[] = [
  ['a message to somebody without presence', [{ do: 'send', who: juliet, xml: message('romeo@localhost') }]],
  [
    'a room',
    [
      { do: 'enter', who: juliet },
      { do: 'enter', who: romeo },
      {
        do: 'send',
        who: romeo,
        xml: '<message to="verona@rooms.localhost" type="groupchat"><body>Peace!</body></message>',
      },
      { do: 'close', who: juliet },
    ],
  ],
  [
    'a line that comes back',
    [
      { do: 'cut', who: romeo },
      { do: 'send', who: juliet, xml: message('romeo@localhost/orchard') },
      { do: 'return', who: romeo },
      { do: 'send', who: romeo, xml: message('juliet@localhost') },
    ],
  ],
  [
    'presence, and a subscription',
    [
      { do: 'send', who: juliet, xml: '<presence/>' },
      { do: 'send', who: romeo, xml: '<presence/>' },
      { do: 'send', who: juliet, xml: '<presence to="romeo@localhost" type="subscribe"/>' },
      { do: 'send', who: romeo, xml: '<presence to="juliet@localhost" type="subscribed"/>' },
      { do: 'close', who: romeo },
    ],
  ],
];

describe('machines that are played by hand', () => {
  const detached = (): Play => {
    const play = new Play(playables.filter(({ name }) => name === 'session'));
    play.send('session', { type: 'resumption.enabled' });
    play.send('session', { type: 'stream.lost' });
    return play;
  };

  test('the test that is kept of it comes true', () => {
    const play = detached();
    play.send('session', { type: 'xstate.after.resumptionTimeout.session.detached' });
    play.send('session', { type: 'stream.lost' });
    const [, imports = '', body = ''] =
      /import \{ ([^}]*) \} from 'waystate\/machines';([\s\S]*)/.exec(testOf(play)) ?? [];
    const names = imports.split(', ');
    let checks = 0;
    const counted = (value: unknown): unknown => {
      checks += 1;
      return expect(value);
    };
    const run = (_title: string, deed: () => void): void => deed();
    new Function('expect', 'test', ...names, body)(
      counted,
      run,
      ...names.map((name) => machines[name as keyof typeof machines]),
    );
    expect(checks).toBe(7);
  });

  test('a step back leads to where the machine stood, with its timers', () => {
    const play = detached();
    const { states, timers } = play.now;
    expect([...timers]).toEqual(['session xstate.after.resumptionTimeout.session.detached']);
    play.send('session', { type: 'session.abandoned' });
    expect(play.now.timers.size).toBe(0);
    play.back();
    expect([play.now.states, play.now.timers]).toEqual([states, timers]);
    play.again();
    expect(play.stateOf('session').path).toBe('ended');
  });
});

test('the clock stands still; a session is over once it has gone on for as long as a client may be away (XEP-0198 §5)', async () => {
  const server = await played([
    { do: 'cut', who: romeo },
    { do: 'return', who: romeo },
    { do: 'cut', who: romeo },
  ]);
  expect([server.now, server.clients[1]?.lines.at(-1)?.xml]).toEqual([0, expect.stringMatching(/^<resumed /)]);
  await server.act({ do: 'wait', ms: 600_000 });
  await server.act({ do: 'return', who: romeo });
  expect([server.now, server.clients[1]?.isHere]).toEqual([600_000, true]);
  expect(server.clients[1]?.lines.slice(-3).map(({ xml }) => xml.split(' ', 1)[0])).toEqual([
    '<failed',
    '<enable',
    '<enabled',
  ]);
});

test('a text that looks like the status of a new room makes no client configure the room', async () => {
  const xml = '<message to="verona@rooms.localhost" type="groupchat"><body>code="201"</body></message>';
  const server = await played([
    { do: 'enter', who: juliet },
    { do: 'send', who: juliet, xml },
    { do: 'enter', who: romeo },
  ]);
  const requests = server.clients.map(({ lines }) =>
    lines.filter(({ way, xml: line }) => way === 'said' && line.startsWith('<iq type="set"')),
  );
  expect(requests.map(({ length }) => length)).toEqual([1, 0]);
});

test("a client that can't act is refused in a sentence", async () => {
  const server = await played([{ do: 'close', who: juliet }]);
  await expect(server.act({ do: 'send', who: juliet, xml: '<presence/>' })).rejects.toThrow(
    'juliet/balcony is not connected.',
  );
  await expect(server.act({ do: 'connect', who: 'juliet', mayReturn: false })).rejects.toThrow(
    'Write one such as juliet/balcony.',
  );
});

describe.each(ways)('a whole server that is played by hand: %s', (_name, acts) => {
  test('its trace can be read, and played again step by step', async () => {
    const trace = decodeTrace((await played(acts)).trace());
    expect([...replaySession(trace)]).toEqual(trace.steps);
  });
});
