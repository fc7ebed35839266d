/** Histories of one account in which a message came late or waited for presence, and the smallest in which one still
 *  comes late. Spec: RFC 6120 §10.1, DESIGN D28, THEOREMS T1.e. @module */
import { describe, expect, test } from 'vitest';
import type { Message } from '../../properties/checker/account/scope.ts';
import type { Move, Setup, WalkAction } from '../../properties/checker/account/walks/history.ts';
import { replay } from '../../properties/checker/account/walks/walk.ts';
import { realFunctions } from '../../properties/checker/account/walks/walks.ts';

const act = (resource: string, ...actions: WalkAction[]): Move[] =>
  actions.map((action) => ({ do: 'act', resource, action }));
const logIn = (resource: string, ...actions: WalkAction[]): Move[] => [
  { do: 'log in', resource, bindsByIq: actions[0] === 'sends a ping' },
  ...act(resource, ...actions),
];
const chat = (more: Partial<Message> = {}): Move => ({ do: 'send', message: { type: 'chat', ...more } });
const ack = (resource: string, left = 0): Move => ({ do: 'acknowledge', resource, left });
const answer: Move = { do: 'store', outcome: 'answers' };
const rest: Move = { do: 'rest' };

/** Plays a history that must hold. In the end all log out, and `tablet` logs in and is available. */
function play(moves: (Move | Move[])[], { hasSockets = false, settings = {} }: Partial<Setup> = {}) {
  const [lines, allowances] = [[] as string[], new Set<unknown>()];
  const setup = { settings, hasSockets, isInPlace: false };
  const broken = replay(
    { ...setup, moves: moves.flat() },
    { functions: realFunctions, onLine: (line) => lines.push(line), onVerdict: (_, each) => allowances.add(each) },
  );
  expect(broken, lines.join('\n')).toBeUndefined();
  const readIn = (told: string[], session: string): string =>
    [...told.join().matchAll(new RegExp(` ${session} is sent m(\\d)`, 'g'))].map(([, number]) => number).join('');
  return {
    allowances,
    read: (session: string) => readIn(lines, session),
    /** What it has read before the others log out. */
    readInTime: (session: string) => readIn(lines.slice(0, -1), session),
  };
}

describe('a session that is chosen for a message gets the earlier ones first', () => {
  test('also one that the socket of the session whose end makes it a recipient has lost', () => {
    const moves = [
      ...[logIn('desk'), logIn('script', 'enables resumption'), chat(), logIn('desk'), answer],
      ...[logIn('phone', 'is available'), answer, answer, act('phone', 'stops reading', 'fills its socket')],
      ...[{ do: 'log in', resource: 'desk', bindsByIq: true } as const, act('script', 'loses its stream'), chat()],
      ...[logIn('desk'), act('phone', 'logs out')],
    ];
    expect(play(moves, { hasSockets: true }).read('script')).toBe('12');
  });

  test('also while it is detached', () => {
    const { read } = play([
      ...[logIn('desk', 'enables acks'), rest, chat()],
      ...[logIn('phone', 'enables resumption', 'loses its stream'), chat()],
      ...[act('desk', 'loses its stream'), act('phone', 'resumes')],
    ]);
    expect(read('phone')).toBe('12');
  });

  test('also those that the session whose end makes it a recipient has never had', () => {
    const moves = [
      ...[logIn('script', 'is available'), answer, chat({ type: 'normal', to: 'script' }), chat({ to: 'script' })],
      ...[logIn('desk'), logIn('script'), logIn('desk')],
    ];
    expect(play(moves, { hasSockets: true }).read('script#2')).toBe('12');
  });

  test('also after it has given its held copy back by an opt-out', () => {
    const { readInTime } = play([
      ...[logIn('script', 'enables acks'), logIn('phone', 'enables resumption'), logIn('desk'), chat(), answer],
      ...[act('phone', 'loses its stream'), act('desk', 'opts out', 'is available'), rest],
    ]);
    expect(readInTime('desk')).toBe('1');
  });

  test('also after its socket was blocked, and it was passed over', () => {
    const moves = [
      ...[logIn('phone'), logIn('tab'), act('phone', 'is available'), answer],
      ...[act('tab', 'fills its socket'), act('phone', 'fills its socket'), logIn('script'), chat({ to: 'phone' })],
      ...[act('tab', 'drains its socket'), chat({ to: 'phone' }), act('script', 'opts out')],
    ];
    expect(play(moves, { hasSockets: true }).readInTime('tab')).toBe('12');
  });

  test('also a chat state that is only held for another', () => {
    const moves = [
      ...[logIn('phone', 'enables acks'), logIn('desk', 'enables resumption'), rest, chat()],
      ...[ack('phone'), chat({ isChatState: true }), act('phone', 'logs out'), logIn('script'), chat()],
    ];
    expect(play(moves, { settings: { window: 1 } }).read('script')).toBe('23');
  });
});

describe('messages are set aside in their order', () => {
  const sockets = { hasSockets: true };
  const afterDeadLine = (name: string) => [
    ...[logIn('script'), rest, chat(), act('script', 'leaves its socket open')],
    ...[logIn(name), chat(), ack(name)],
  ];

  test('where a client logs in again while its dead socket has the first', () => {
    expect(play(afterDeadLine('script'), sockets).read('tablet')).toBe('12');
  });

  test('where another client comes, and the socket confirms the first after all', () => {
    const confirm: Move = { do: 'confirm late', resource: 'script', left: 0 };
    const { read } = play([...afterDeadLine('tab'), confirm, rest, logIn('script'), rest], sockets);
    expect([read('script#2'), read('tablet')]).toEqual(['2', '12']);
  });

  test('and one that waits for that goes to a client that becomes available', () => {
    const moves = [...afterDeadLine('tab'), logIn('desk', 'is available'), answer];
    expect(play(moves, sockets).readInTime('desk')).toBe('12');
  });

  test('where a detached session has only the first', () => {
    const { read } = play([
      ...[logIn('phone', 'enables resumption', 'is available'), rest, act('phone', 'loses its stream')],
      ...[logIn('tab', 'enables resumption'), rest, chat(), act('tab', 'loses its stream'), logIn('script'), chat()],
    ]);
    expect(read('tablet')).toBe('12');
  });

  test('where the first leaves a dead socket for the next session of its client', () => {
    const { read } = play(
      [
        ...[logIn('desk'), rest, logIn('phone'), chat(), chat({ from: 'nurse' }), ack('desk', 1)],
        ...[ack('phone'), act('desk', 'fills its socket'), chat({ from: 'nurse' }), act('phone', 'logs out')],
        ...[chat(), logIn('phone'), logIn('desk')],
      ],
      sockets,
    );
    expect(read('tablet')).toMatch(/2.*3/);
  });

  test('where a session gets the first only after it has had the second', () => {
    const wait = (resource: string): Move => ({ do: 'expire', kind: 'offlineWait', resource });
    const { read } = play([
      ...[logIn('desk'), wait('desk'), logIn('script', 'enables acks'), answer, logIn('phone', 'enables resumption')],
      ...[chat({ to: 'phone' }), chat(), chat(), act('phone', 'loses its stream')],
      ...[logIn('script', 'enables acks'), wait('script'), logIn('phone')],
    ]);
    expect(read('tablet')).toMatch(/2.*3/);
  });
});

test('an available client gets a message whose named session skips it', () => {
  const { readInTime } = play([
    ...[logIn('script'), logIn('desk'), rest, act('script', 'opts out')],
    ...[logIn('tab', 'enables resumption', 'loses its stream'), chat({ to: 'phone' })],
    ...[logIn('phone'), act('script', 'is available'), rest],
  ]);
  expect(readInTime('script')).toBe('1');
});

test('a saved account and one in place agree after a login has requeued its messages', () => {
  const { read } = play([
    ...[{ do: 'log in', resource: 'script', bindsByIq: true } as const, chat(), act('script', 'sends a ping'), answer],
    ...[logIn('phone', 'enables acks'), chat(), answer, act('script', 'enables acks')],
    ...[logIn('desk'), logIn('script'), answer, logIn('phone')],
  ]);
  expect(read('tablet')).toMatch(/1.*2/);
});

test('a message that is held for a session that has opted out stays ahead of one that is stored later', () => {
  const { read } = play([
    ...[logIn('phone', 'enables resumption'), chat({ to: 'phone' }), logIn('desk'), chat()],
    ...[act('phone', 'opts out', 'loses its stream'), act('desk', 'logs out'), act('phone', 'resumes', 'is available')],
  ]);
  expect(read('phone')).toBe('12');
});

test('a session that opts out gives back a held message for the user, which would pass a stored one', () => {
  const { read } = play([
    ...[chat(), logIn('phone', 'enables acks'), rest, chat(), logIn('desk', 'is available', 'opts out')],
    ...[act('phone', 'opts out'), chat(), act('desk', 'is available')],
  ]);
  expect(read('desk')).toMatch(/^1/);
});

test('a message that is held again after an opt-out follows one that was set aside meanwhile', () => {
  const moves = [
    ...[chat(), logIn('phone'), answer, chat(), answer, logIn('desk', 'enables acks'), ack('phone')],
    ...[act('phone', 'is available'), chat(), answer, answer, act('phone', 'fills its socket'), answer, answer],
    ...[chat(), answer, act('phone', 'opts out'), ack('desk'), act('phone', 'is available')],
  ];
  expect(play(moves, { hasSockets: true, settings: { window: 1 } }).read('phone')).toBe('1234');
});

describe('early messages of a login that has lost its line', () => {
  const wait: Move = { do: 'expire', kind: 'offlineWait', resource: 'phone' };
  const early = [logIn('phone', 'sends a ping'), wait, answer, act('phone', 'enables resumption')];
  const lost = act('phone', 'loses its stream');

  test.each<WalkAction[]>([[], ['is available']])('reach another client once, which does this: %j', (...actions) => {
    const { readInTime } = play([chat(), chat(), rest, ...early, lost, logIn('desk', ...actions), rest]);
    expect(readInTime('desk')).toBe('12');
  });

  test('reach it although that login has sent presence', () => {
    const shown = [act('phone', 'is available'), answer, answer, answer];
    expect(play([chat(), rest, ...early, ...shown, lost, logIn('desk'), rest]).readInTime('desk')).toBe('1');
  });

  test('reach one that has passed them over', () => {
    const look = [logIn('desk'), { ...wait, resource: 'desk' }, answer, answer, answer];
    expect(play([chat(), rest, ...early, ...look, lost, rest]).readInTime('desk')).toBe('1');
  });

  test('do not bring back what an earlier login of its name has confirmed', () => {
    const before = [chat(), logIn('phone'), rest, act('phone', 'logs out'), chat(), rest];
    expect(play([...before, ...early, lost, logIn('desk'), rest]).readInTime('desk')).toBe('2');
  });
});

describe('a client that becomes available reads what it has passed over before the messages that are held', () => {
  const expire = (kind: string): Move => ({ do: 'expire', kind, resource: 'phone' });
  const passOver = [chat(), chat(), logIn('script'), rest];

  test('during its login', () => {
    const { read } = play([
      ...[...passOver, { do: 'log in', resource: 'phone', bindsByIq: true } as const],
      ...[expire('loginWait'), expire('offlineWait'), answer, act('phone', 'asks for a session')],
      ...[chat(), act('phone', 'is available')],
    ]);
    expect(read('phone')).toBe('123');
  });

  test('behind a lost headline that waits for another client', () => {
    const moves = [
      ...[logIn('script', 'enables acks', 'is available'), chat(), logIn('phone', 'enables acks'), answer],
      ...[chat({ type: 'headline' }), logIn('script'), logIn('desk', 'enables acks'), act('script', 'logs out')],
      ...[chat(), chat(), ack('desk'), { do: 'log in', resource: 'script', bindsByIq: true } as const, chat()],
      ...[logIn('phone'), act('desk', 'is available'), act('script', 'enables acks'), answer, answer, answer],
      act('script', 'is available'),
    ];
    expect(play(moves, { settings: { window: 2 } }).read('script#3')).toBe('345');
  });

  test.each([1, 100])('behind its full socket, and before those stored since (pages of %i)', (pageSize) => {
    const moves = [
      ...[...passOver, logIn('phone'), rest, act('phone', 'fills its socket'), logIn('script'), chat({ to: 'phone' })],
      ...[act('script', 'opts out'), act('phone', 'opts out'), chat(), answer],
      ...[act('phone', 'is available', 'drains its socket'), rest],
    ];
    expect(play(moves, { hasSockets: true, settings: { pageSize } }).readInTime('phone')).toBe('1234');
  });
});

test('the first acknowledgement of a login does not use up what it has had since it became unavailable', () => {
  const { read } = play([
    ...[{ do: 'log in', resource: 'desk', bindsByIq: true } as const, chat()],
    ...[{ do: 'expire', kind: 'loginWait', resource: 'desk' } as const, logIn('phone', 'enables acks'), answer],
    ...[act('desk', 'enables acks', 'is available', 'is unavailable'), chat()],
  ]);
  expect(read('tablet')).toBe('2');
});

test('a copy that was held during a login is used up by the presence that ends it', () => {
  const { read } = play([
    ...[logIn('desk', 'enables acks'), chat(), logIn('phone'), answer, act('phone', 'logs out'), chat()],
    ...[{ do: 'log in', resource: 'phone', bindsByIq: true } as const],
    ...[{ do: 'expire', kind: 'offlineWait', resource: 'phone' } as const, ack('desk')],
    ...[act('phone', 'is available'), logIn('phone')],
  ]);
  expect([read('phone#2'), read('tablet')]).toEqual(['12', '']);
});

describe('a client that reads again gets what has waited behind a message for a detached one', () => {
  const hold = [act('desk', 'loses its stream'), chat({ to: 'desk' }), chat(), answer, answer, answer];

  test('after a full window', () => {
    const moves = [
      ...[logIn('phone'), logIn('desk'), act('phone', 'enables acks'), chat(), answer],
      ...[logIn('desk', 'enables resumption'), ack('phone'), chat({ to: 'desk' }), act('desk', 'is available'), chat()],
      ...[act('desk', 'loses its stream'), rest],
    ];
    expect(play(moves, { hasSockets: true, settings: { window: 1 } }).readInTime('phone')).toBe('13');
  });

  test('after a blocked socket', () => {
    const moves = [
      ...[logIn('phone'), rest, chat({ to: 'phone' }), act('phone', 'stops reading')],
      ...[logIn('desk', 'enables resumption'), chat({ to: 'desk' }), ...hold, ack('phone')],
    ];
    expect(play(moves, { hasSockets: true, settings: { window: 1 } }).readInTime('phone')).toBe('14');
  });
});

describe('a message that a login has not heard at first', () => {
  const expire: Move = { do: 'expire', kind: 'loginWait', resource: 'desk' };
  const silent = [{ do: 'log in', resource: 'desk', bindsByIq: true } as const, expire];

  test('is confirmed by a resumption, if it was written again before the id of the session', () => {
    const again = [chat(), answer, act('desk', 'asks for a session'), expire];
    const resumed = act('desk', 'enables resumption', 'loses its stream', 'resumes');
    expect(play([silent, ...again, resumed, logIn('desk')]).read('desk#2')).toBe('');
  });

  test('reaches a client without presence in its order, when that login loses its line', () => {
    const { readInTime } = play([
      ...[chat(), answer, silent, chat(), logIn('script'), answer, act('desk', 'asks for a session')],
      ...[answer, answer, act('desk', 'enables resumption', 'loses its stream'), rest],
    ]);
    expect(readInTime('script')).toBe('12');
  });
});

test('messages are set aside in their order, although the login that has them loses its line', () => {
  const byIq = (resource: string): Move => ({ do: 'log in', resource, bindsByIq: true });
  const { read } = play([
    ...[logIn('script', 'enables resumption', 'loses its stream'), rest],
    ...[chat({ to: 'laptop' }), byIq('phone'), chat({ to: 'laptop' })],
    ...[byIq('desk'), { do: 'expire', kind: 'offlineWait', resource: 'desk' } as const],
    ...[act('phone', 'sends a ping', 'enables resumption'), byIq('desk'), act('script', 'resumes')],
    ...[act('desk', 'enables acks'), act('phone', 'loses its stream', 'resumes')],
  ]);
  expect([read('phone'), read('tablet')]).toEqual(['12', '12']);
});

test('a failed login brings back no message that the client which it names has received', () => {
  const expire = (kind: string, resource: string): Move => ({ do: 'expire', kind, resource });
  const { read } = play([
    ...[logIn('phone'), logIn('script', 'is available'), expire('offlineWait', 'phone'), answer],
    ...[act('script', 'is unavailable'), chat(), chat({ to: 'phone' })],
    ...[{ do: 'log in', resource: 'script', bindsByIq: true } as const, expire('loginWait', 'script')],
    ...[logIn('phone'), act('script', 'enables acks'), logIn('script'), rest],
  ]);
  expect([read('phone'), read('phone#2'), read('script#3')]).toEqual(['12', '', '']);
});

test('a name goes on with the message of its failed login, also if a desk that opted out still holds that', () => {
  const { read } = play([
    ...[logIn('script', 'enables acks'), chat(), chat(), logIn('desk', 'enables acks'), answer, logIn('phone')],
    ...[ack('script', 1), act('desk', 'opts out'), { do: 'log in', resource: 'script', bindsByIq: true } as const],
    ...['offlineWait', 'loginWait'].map((kind) => ({ do: 'expire', kind, resource: 'script' }) as Move),
    ...[act('script', 'enables acks'), logIn('script'), rest],
  ]);
  expect(read('script#3')).toBe('2');
});

test("a failed login's message is unreceived again if it is still in memory, and has one row", () => {
  const { read } = play([
    ...[logIn('script', 'enables acks'), chat(), chat(), logIn('desk', 'enables acks'), answer, ack('script', 1)],
    ...[act('desk', 'opts out'), { do: 'log in', resource: 'script', bindsByIq: true } as const],
    ...[{ do: 'expire', kind: 'offlineWait', resource: 'script' } as const, logIn('phone')],
    ...[{ do: 'expire', kind: 'loginWait', resource: 'script' } as const, act('script', 'enables acks')],
    ...[logIn('script'), rest],
  ]);
  expect([read('script#3'), read('tablet')]).toEqual(['2', '12']);
});

test.each([
  { when: 'as a fallback', wait: [] },
  { when: 'beside a detached script', wait: [{ do: 'expire', kind: 'offlineWait', resource: 'phone' } as const] },
])('a headline that a broken login gets $when also reaches a phone that was detached', ({ wait }) => {
  const { readInTime } = play([
    ...[logIn('phone', 'enables resumption'), wait, logIn('script', 'is available'), chat({ type: 'headline' })],
    ...[logIn('desk', 'sends a ping'), act('phone', 'loses its stream'), act('script', 'enables resumption'), answer],
    ...[act('script', 'loses its stream'), act('desk', 'enables resumption', 'loses its stream')],
    ...[act('phone', 'resumes'), rest],
  ]);
  expect(readInTime('phone')).toBe('1');
});

test.each<Partial<Message>>([{}, { to: 'phone' }, { type: 'headline' }])(
  'a copy that is held behind the store goes before what is set aside during that read: %j',
  (held) => {
    const moves = [
      ...[chat(), chat(), logIn('script'), logIn('phone', 'enables resumption', 'loses its stream'), chat(held)],
      ...[act('script', 'is available'), rest, chat(), logIn('desk'), act('script', 'stops reading'), ack('desk')],
      ...[act('script', 'logs out'), act('phone', 'resumes'), rest],
    ];
    expect(play(moves, { hasSockets: true, settings: { window: 1 } }).read('phone')).toBe('134');
  },
);

test('a chat is not set aside while a dead socket gives back an earlier message for the same name', () => {
  const moves = [
    ...[logIn('script'), chat(), rest, chat({ type: 'normal', to: 'script' }), chat({ to: 'script' })],
    ...[logIn('desk'), logIn('script'), rest],
  ];
  expect(play(moves, { hasSockets: true }).read('script#2')).toBe('23');
});

describe('the limits', () => {
  const first = [logIn('desk', 'enables acks', 'raises its priority'), logIn('phone', 'is available'), rest, chat()];

  test.each<[string, Partial<Message>]>([
    ['other-address', { to: 'phone' }],
    ['late-unstored', { type: 'headline' }],
  ])('%s: a chat to the desk alone is late at the phone, if the desk dies', (name, later) => {
    const { read, allowances } = play([...first, chat(later), act('desk', 'loses its stream')]);
    expect([read('phone'), allowances.has(name)]).toEqual(['21', true]);
  });

  test('late-after-opt-out: a session that has opted out gets only the message that names it, and the others later', () => {
    const { read, allowances } = play([
      ...[logIn('phone', 'enables resumption'), chat({ to: 'phone' }), act('phone', 'loses its stream')],
      ...[
        chat({ to: 'desk' }),
        logIn('desk', 'enables resumption'),
        chat(),
        act('desk', 'opts out', 'loses its stream'),
      ],
      ...[act('phone', 'resumes', 'opts out'), logIn('phone'), act('desk', 'resumes', 'is available')],
    ]);
    expect([read('desk'), allowances.has('late-after-opt-out')]).toEqual(['213', true]);
  });
});

test('a message that was passed over comes before those that were queued at an opt-out', () => {
  const { read } = play([
    ...[chat(), logIn('desk', 'enables acks'), rest, chat(), chat({ to: 'script' }), act('desk', 'opts out')],
    ...[logIn('phone'), chat(), logIn('script'), act('phone', 'opts out'), act('script', 'opts out', 'is available')],
  ]);
  expect(read('script')).toBe('1234');
});

describe('an early message that an available client has acknowledged comes to no later one', () => {
  test('if that opts out', () => {
    const early = [
      ...[{ do: 'log in', resource: 'phone', bindsByIq: true } as const, chat()],
      ...[{ do: 'expire', kind: 'loginWait', resource: 'phone' } as const, answer],
      ...[act('phone', 'asks for a session', 'enables acks', 'is available'), ack('phone')],
    ];
    const [gone, stays] = [[], [rest]].map((pause) => play([...early, pause, act('phone', 'opts out')]));
    expect([gone?.read('tablet'), stays?.read('tablet')]).toEqual(['', '']);
  });

  test('if two come together', () => {
    const { read } = play([
      { do: 'log in', resource: 'phone', bindsByIq: true },
      ...['offlineWait', 'loginWait'].map((kind) => ({ do: 'expire', kind, resource: 'phone' }) as Move),
      ...[answer, chat(), act('phone', 'asks for a session', 'enables acks', 'is available'), ack('phone')],
      ...[act('phone', 'logs out'), logIn('script', 'is available'), logIn('tab', 'is available'), rest],
    ]);
    expect([read('script'), read('tab')]).toEqual(['', '']);
  });

  test('if a script without presence has had the message too', () => {
    const moves = [
      { do: 'log in', resource: 'phone', bindsByIq: true } as const,
      ...['offlineWait', 'loginWait'].map((kind) => ({ do: 'expire', kind, resource: 'phone' }) as Move),
      ...[logIn('script'), answer, chat()],
      ...[act('phone', 'asks for a session', 'enables acks', 'is available'), ack('phone'), act('phone', 'logs out')],
    ];
    const { read } = play(moves);
    expect([read('script'), read('tablet')]).toEqual(['1', '']);
  });
});
