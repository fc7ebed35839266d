/** One connection with its three machines joined: what the program is asked to do, and in which order. Spec: DESIGN D1,
 *  D4, D6. @module */
import { SimulatedClock } from 'xstate';
import { expect, test, vi } from 'vitest';
import { createConnection } from '../../../src/hub/connection.ts';
import type { Connection, ConnectionOptions } from '../../../src/hub/connection.ts';

interface Played {
  readonly connection: Connection<string, string>;
  /** What the program was asked to do since the last look. */
  readonly asked: () => readonly string[];
  readonly clock: SimulatedClock;
}

function play(options: ConnectionOptions = {}): Played {
  const calls: string[] = [];
  const clock = new SimulatedClock();
  const connection = createConnection<string, string>(
    {
      say: (message) => void calls.push(`say ${message}`),
      tellOthers: (status) => void calls.push(`others ${status ?? 'gone'}`),
      keep: (messages) => void calls.push(`keep ${messages.join(' ')}`),
      closed: () => void calls.push('closed'),
    },
    { clock, ...options },
  );
  return { connection, clock, asked: () => calls.splice(0) };
}

type Act = (connection: Connection<string, string>, clock: SimulatedClock) => void;

const played: readonly (readonly [
  claim: string,
  options: ConnectionOptions,
  acts: readonly (readonly [Act, readonly string[]])[],
])[] = [
  [
    'a message arrives whatever status is shown, or none (DESIGN D1)',
    {},
    [
      [(c) => c.deliver('1'), ['say 1']],
      [(c) => c.show('away'), ['others away']],
      [(c) => c.deliver('2'), ['say 2']],
      [(c) => c.hide(), ['others gone']],
      [(c) => c.deliver('3'), ['say 3']],
    ],
  ],
  [
    'others hear nothing of a client that comes back in time, and it gets what has waited (DESIGN D6)',
    { resumptionTimeout: 1_000 },
    [
      [(c) => c.show('online'), ['others online']],
      [(c) => c.lost(), []],
      [(c) => c.deliver('1'), []],
      [(_, clock) => clock.increment(999), []],
      [(c) => c.resume(), ['say 1']],
      [(_, clock) => clock.increment(5_000), []],
      [(c) => c.deliver('2'), ['say 2']],
    ],
  ],
  [
    'of one that does not, they hear once, and what has waited is kept (DESIGN D6)',
    { resumptionTimeout: 1_000 },
    [
      [(c) => c.show('online'), ['others online']],
      [(c) => c.lost(), []],
      [(c) => c.deliver('1'), []],
      [(_, clock) => clock.increment(1_000), ['others gone', 'keep 1', 'closed']],
      [(c) => c.deliver('2'), ['keep 2']],
      [(c) => c.resume(), []],
      [(c) => c.show('online'), []],
    ],
  ],
  [
    'without a time to come back, the loss of the socket is the end (RFC 6121 §4.5.2)',
    {},
    [
      [(c) => c.show('online'), ['others online']],
      [(c) => c.lost(), ['others gone', 'closed']],
    ],
  ],
  [
    'a goodbye is told at once, and once (RFC 6121 §4.5.2)',
    { resumptionTimeout: 1_000 },
    [
      [(c) => c.show('online'), ['others online']],
      [(c) => c.end(), ['others gone', 'closed']],
      [
        (c) => {
          c.lost();
          c.end();
          c.hide();
        },
        [],
      ],
    ],
  ],
  [
    'the program can end a connection whose client is away (XEP-0198 §5)',
    { resumptionTimeout: 1_000 },
    [
      [
        (c) => {
          c.show('online');
          c.lost();
          c.deliver('1');
        },
        ['others online'],
      ],
      [(c) => c.end(), ['keep 1', 'others gone', 'closed']],
    ],
  ],
  [
    'a client that counts gets again what it has not had, and nothing else (XEP-0198 §5)',
    { resumptionTimeout: 1_000, acknowledged: true },
    [
      [(c) => ['1', '2', '3'].forEach((each) => c.deliver(each)), ['say 1', 'say 2', 'say 3']],
      [(c) => c.received(1), []],
      [(c) => c.lost(), []],
      [(c) => c.deliver('4'), []],
      [
        (c) => {
          c.received(2);
          c.resume();
        },
        ['say 3', 'say 4'],
      ],
      [(c) => c.end(), ['keep 3 4', 'closed']],
    ],
  ],
  [
    'another socket takes over from one that is not known to be dead yet (XEP-0198 §5)',
    { resumptionTimeout: 1_000, acknowledged: true },
    [
      [(c) => c.deliver('1'), ['say 1']],
      [(c) => c.resume(), ['say 1']],
      [(c) => c.received(1), []],
      [(c) => c.end(), ['closed']],
    ],
  ],
];

test.each(played)('connection: %s', (_, options, acts) => {
  const { connection, clock, asked } = play(options);
  for (const [act, wanted] of acts) {
    act(connection, clock);
    expect(asked()).toEqual(wanted);
  }
});

test('connection: status and route tell where it stands', () => {
  const { connection } = play({ resumptionTimeout: 1_000 });
  const seen = (): readonly unknown[] => [connection.status, connection.route];
  expect(seen()).toEqual([undefined, 'open']);
  connection.show('away');
  connection.lost();
  expect(seen()).toEqual(['away', 'detached']);
  connection.end();
  expect(seen()).toEqual([undefined, 'closed']);
});

test('connection: nothing warns of what comes after an orderly goodbye', () => {
  const warned = vi.spyOn(console, 'warn').mockImplementation(() => {});
  const { connection } = play({ resumptionTimeout: 1_000 });
  connection.end();
  connection.lost();
  connection.show('online');
  connection.resume();
  expect(warned).not.toHaveBeenCalled();
  warned.mockRestore();
});
