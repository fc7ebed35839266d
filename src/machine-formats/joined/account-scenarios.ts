/** The histories with which the vectors of `stepAccount` begin. A test checks that they take every transition of the
 *  inbox and delivery machines that it can. Not here: what an action is (account-actions.ts). @module */
import type { Action } from './account-actions.ts';

const answer = 'store answers';
const stored = (count: number): Action[] => Array.from({ length: count }, (): Action[] => ['chat', answer]).flat();

const chats = (count: number): Action[] => Array.from({ length: count }, () => 'chat');

/** An available device that acknowledges. */
const online = (device: 'phone' | 'desk'): Action[] => [
  `${device} binds`,
  `${device} enables resumption`,
  `${device} is available`,
];
const phoneOnline: Action[] = [...online('phone'), answer];

/** Devices without presence, of which only the tablet doesn't acknowledge. So a message is seen, and not received. */
const seen: Action[] = [
  'phone binds',
  'phone enables acks',
  'offlineWait ends',
  answer,
  'desk binds',
  'desk enables acks',
  'tablet binds',
  'chat',
];

const basicScenarios: Readonly<Record<string, readonly Action[]>> = {
  'nobody is there': ['chat', answer, 'chat', 'store fails', 'chat state', 'headline', 'groupchat', 'normal to desk'],
  'stored messages come page by page': [
    ...stored(3),
    ...online('phone'),
    answer,
    'chat',
    'phone acks',
    answer,
    answer,
    'phone acks',
    answer,
  ],
  'stored messages need no presence': [...stored(1), 'phone binds', 'offlineWait ends', answer, answer],
  'a live message waits for the stored ones': [...stored(1), 'phone binds', 'chat', answer, answer, answer],
  'a device opts out during the wait': [...stored(1), 'phone binds', 'phone opts out'],
  'a device leaves during the wait': [...stored(1), 'phone binds', 'phone closes'],
  'a device leaves between two pages': [...stored(3), ...online('phone'), answer, 'phone closes'],
  'a device is replaced between two pages': [...stored(3), ...online('phone'), answer, 'phone binds'],
  'a message is stored while a page is read': ['phone binds', 'chat', 'phone opts out', 'phone is unavailable', answer],
  'held messages outlive their session': ['phone binds', 'chat', 'groupchat', 'phone is replaced', answer, answer],
  'the store fails, and is asked again': [
    ...stored(1),
    ...online('phone'),
    'store fails',
    'storeRetry ends',
    answer,
    'phone acks',
    'store fails',
  ],
  'one of two copies is lost': [...phoneOnline, ...online('desk'), 'chat', 'phone closes', 'desk acks'],
  'all copies are lost': [...phoneOnline, 'chat', 'chat by nurse', 'chat state', 'phone closes', answer, answer],
  'a device resumes': [...phoneOnline, 'chat', 'chat', 'phone is lost', 'phone resumes', 'phone acks all but one'],
  'a device does not resume': [...phoneOnline, 'chat', 'phone is lost', 'resumptionTimeout ends', answer],
  'a new device gets what is not received': [...phoneOnline, 'chat', 'desk binds', 'desk is preferred'],
  'too much waits for a device': [...phoneOnline, ...chats(10)],
  'a seen message is set aside': [...seen, 'phone acks', 'desk acks', answer],
  'a seen message loses its other copies': [...seen, 'phone closes', 'desk closes', answer],
  'a seen message is received by an available device': [...seen, 'phone is available', 'phone acks'],
  'a device that has seen a message becomes available': [...seen, 'tablet is available'],
  'a seen message is offered to a new device': [...seen, 'desk binds', 'desk is available'],
  'a device hides': ['phone binds', 'phone hides', 'phone is available', 'phone stops hiding'],
  'a room refuses, and lets go': [
    'phone binds',
    'phone joins',
    'phone is refused',
    'phone joins',
    'phone is welcomed',
    'phone leaves',
    'phone is let go',
  ],
  'a silent room answers the former session late': [
    'phone binds',
    'phone joins',
    'phone is welcomed',
    'phone closes',
    'drainTimeout ends',
    'phone binds',
    'phone is let go',
    'formerTimeout ends',
  ],
};

const postponed: Action[] = [...stored(1), 'phone binds', 'phone asks', 'phone asks'];
const visit = (device: 'phone' | 'desk'): Action[] => [`${device} binds`, 'offlineWait ends', answer, answer];
const kept: Action[] = [...stored(1), ...visit('phone'), 'phone closes', ...stored(1)];

/** Those about messages that are set aside, and about the wait for stored ones. */
const asideScenarios: Readonly<Record<string, readonly Action[]>> = {
  'a new name passes over what is kept, until it is available': [...kept, ...visit('desk'), 'desk is available'],
  'a name goes on behind what it has had': [...kept, ...visit('desk'), 'desk closes', ...visit('phone')],
  'a part of a page is acknowledged': [...stored(2), ...phoneOnline, 'phone acks all but one', 'phone closes'],
  'a headline is lost with the chosen device': [...phoneOnline, 'desk binds', 'headline', 'phone binds'],
  'a restart stores what is not acknowledged': [...phoneOnline, 'chat', 'server restarts', 'server restarts'],
  'a device leaves between two pages': [
    ...stored(3),
    'phone binds',
    'phone is available',
    'store answers',
    'phone closes',
  ],
  'requests postpone the wait': [...postponed, 'offlineWait ends'],
  'a postponed wait reaches its limit': [...postponed, 'offlineWaitLimit ends'],
  'presence ends a postponed wait': [...postponed, 'phone is available'],
  'a device opts out of a postponed wait': [...postponed, 'phone opts out'],
  'a device leaves a postponed wait': [...postponed, 'phone closes'],
};

const bound: Action[] = [...stored(1), 'phone binds by iq', 'chat'];
const silent: Action[] = [...bound, 'loginWait ends', answer, answer, answer];
const loginStages: readonly (readonly [string, readonly Action[], Action])[] = [
  ['bound', bound, 'loginWait ends'],
  ['silent', silent, 'loginTimeout ends'],
  ['silent without a message', ['phone binds by iq', 'loginWait ends'], 'chat'],
  ['establishing', [...silent, 'phone sends <session/>'], 'loginWait ends'],
  ['establishing without a message', [...bound, 'phone sends <session/>'], 'loginWait ends'],
  ['listening', [...silent, 'phone sends an element'], 'loginTimeout ends'],
  ['listening without a message', [...bound, 'phone sends an element'], answer],
];
const besideDesk: Action[] = [
  'desk binds',
  'desk enables acks',
  'phone binds by iq',
  'phone sends an element',
  'chat',
  answer,
  answer,
];
const duringLogin = ['sends <session/>', 'sends an element', 'is available', 'enables acks', 'is lost'] as const;

/** Those with a binding by iq: each stage of a login, and each way out of it. */
const loginScenarios: Readonly<Record<string, readonly Action[]>> = Object.fromEntries([
  ...loginStages.flatMap(([stage, before, own]) =>
    [own, ...duringLogin.map((each): Action => `phone ${each}`)].map((next) => [
      `${stage}: ${next}`,
      [...before, next],
    ]),
  ),
  ...['phone acks', 'phone sends its closing tag', 'phone is lost'].map((next) => [
    `unacknowledged: ${next}`,
    [...silent, 'phone enables acks', next],
  ]),
  [
    'unacknowledged: phone is lost, while a desk has a copy',
    [...besideDesk, 'phone enables acks', 'phone is lost', 'desk acks'],
  ],
]);

const unacknowledged: Action[] = [...stored(3), ...phoneOnline, 'chat', 'phone reads'];

/** Those in which a client has read a page without acknowledging it. */
const readScenarios: Readonly<Record<string, readonly Action[]>> = {
  'the next page follows, and nothing is deleted': [...unacknowledged, answer, 'phone reads', 'phone closes'],
  'the receipt comes while the next page is read': [...unacknowledged, 'phone acks', answer, answer],
  'one receipt covers both pages': [...unacknowledged, answer, 'phone acks'],
};

const acking: Action[] = ['phone binds', 'phone enables acks'];
const full: Action[] = [...acking, 'chat', answer, ...chats(3)];
const behindDesk: Action[] = [
  'desk binds',
  'phone binds',
  'desk is available',
  answer,
  'desk enables acks',
  ...chats(3),
  'phone enables acks',
  'chat',
];
const optingOut: Action[] = ['chat', 'phone opts out', 'chat'];

/** Those in which the window of four messages fills, in each state of the delivery. */
const windowScenarios: Readonly<Record<string, readonly Action[]>> = {
  'a full window is read': [...full, 'phone reads'],
  'a full window is acknowledged': [...full, 'phone acks', 'chat'],
  'a client with a full window leaves': [...full, 'phone closes'],
  'the window fills during the wait': [...behindDesk, 'desk is unavailable'],
  'the window fills during a longer wait': [...behindDesk, 'phone asks', 'desk is unavailable'],
  'the window is still full after the last page': [
    ...stored(2),
    ...acking,
    ...optingOut,
    'phone is unavailable',
    answer,
    answer,
    answer,
    answer,
  ],
  'the window opens while a page is read': [
    ...stored(2),
    ...acking,
    ...chats(3),
    'desk binds',
    'chat',
    answer,
    answer,
    'chat',
    'phone acks all but one',
    'phone acks',
  ],
  'the window is full while a page awaits its receipt': [
    ...stored(2),
    ...acking,
    ...stored(1),
    'phone is available',
    ...optingOut,
    'chat',
    answer,
    answer,
    'phone is available',
    answer,
    answer,
    answer,
  ],
  'a window opens with nothing stored': [
    ...stored(1),
    'phone binds',
    'headline',
    'chat',
    'phone enables acks',
    answer,
    'chat',
    'phone acks',
  ],
};

export const scenarios = {
  ...basicScenarios,
  ...asideScenarios,
  ...loginScenarios,
  ...readScenarios,
  ...windowScenarios,
};
