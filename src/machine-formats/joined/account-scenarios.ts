/** The histories with which the vectors of `stepAccount` begin. A test checks that they take every transition of the
 *  ledger, texts, reader, delivery and login machines that it can. Not here: what an action is (account-actions.ts).
 *  @module */
import type { Action } from './account-actions.ts';

const answer = 'store answers';
const chats = (count: number): Action[] => Array.from({ length: count }, () => 'chat');

/** The first answer is the ledger. The second is to a save, or to the read that follows. */
const twice: Action[] = [answer, answer];
const stored = (count: number): Action[] => [...chats(count), ...twice];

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
  'nobody is there': [...stored(1), 'chat', 'store fails', 'chat state', 'headline', 'groupchat', 'normal to desk'],
  'too many messages wait': [...stored(4), ...stored(3)],
  'stored messages come page by page': [
    ...stored(3),
    ...phoneOnline,
    answer,
    'chat',
    'phone acks',
    answer,
    'phone acks',
  ],
  'stored messages need no presence': [...stored(1), 'phone binds', 'offlineWait ends', ...twice],
  'a live message waits for the stored ones': [...stored(1), 'phone binds', 'chat', ...twice],
  'a live message passes a store that is late': [...stored(1), 'phone binds', 'chat', 'readTimeout ends', ...twice],
  'a late read fails': [...stored(1), 'phone binds', 'chat', 'readTimeout ends', 'store fails'],
  'a message comes during a save that fails': ['chat', answer, 'chat', 'store fails'],
  'a message comes during a save': ['chat', answer, 'chat', ...twice],
  'a save fails, and is made again': [...phoneOnline, 'chat', 'saveDelay ends', 'store fails', 'saveDelay ends'],
  'a save fails for now': ['chat', answer, 'store fails for now', 'writeRetry ends'],
  'a device opts out during the wait': [...stored(1), 'phone binds', 'phone opts out'],
  'a device leaves during the wait': [...stored(1), 'phone binds', 'phone closes'],
  'a device leaves between two pages': [...stored(3), ...phoneOnline, answer, 'phone closes'],
  'a device is replaced between two pages': [...stored(3), ...phoneOnline, answer, 'phone binds'],
  'a message is stored while a page is read': ['phone binds', 'chat', 'phone opts out', 'phone is unavailable', answer],
  'held messages outlive their session': ['phone binds', 'chat', 'groupchat', 'phone is replaced', ...twice],
  'the store fails, and is asked again': [
    ...stored(1),
    ...online('phone'),
    'store fails',
    'storeRetry ends',
    ...twice,
    'phone acks',
  ],
  'one of two copies is lost': [...phoneOnline, ...online('desk'), 'chat', 'phone closes', 'desk acks'],
  'all copies are lost': [...phoneOnline, 'chat', 'chat by nurse', 'chat state', 'phone closes'],
  'a device resumes': [...phoneOnline, 'chat', 'chat', 'phone is lost', 'phone resumes', 'phone acks all but one'],
  'a device does not resume': [...phoneOnline, 'chat', 'phone is lost', 'resumptionTimeout ends', answer],
  'a new device gets what is not received': [...phoneOnline, 'chat', 'desk binds', 'desk is preferred'],
  'too much waits for a device': [...phoneOnline, ...chats(10)],
  'a seen message is set aside': [...seen, 'phone acks', 'desk acks', 'saveDelay ends'],
  'a seen message loses its other copies': [...seen, 'phone closes', 'desk closes', 'saveDelay ends'],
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
const visit = (device: 'phone' | 'desk'): Action[] => [`${device} binds`, 'offlineWait ends', ...twice];
const kept: Action[] = [...stored(1), ...visit('phone'), 'phone closes', answer, ...stored(1)];

/** Those about messages that are set aside, and about the wait for stored ones. */
const asideScenarios: Readonly<Record<string, readonly Action[]>> = {
  'a new name passes over what is kept, until it is available': [...kept, ...visit('desk'), 'desk is available'],
  'a name goes on behind what it has had': [...kept, ...visit('desk'), 'desk closes', answer, ...visit('phone')],
  'a part of a page is acknowledged': [...stored(2), ...phoneOnline, answer, 'phone acks all but one', 'phone closes'],
  'a headline is lost with the chosen device': [...phoneOnline, 'desk binds', 'headline', 'phone binds'],
  'a restart stores what is not acknowledged': [...phoneOnline, 'chat', 'server restarts', 'server restarts'],
  'a restart repeats the last page': [...stored(1), 'phone binds', 'phone is available', ...twice, 'server restarts'],
  'a live message ends a postponed wait': [...postponed, 'chat'],
  'requests postpone the wait': [...postponed, 'offlineWait ends'],
  'a postponed wait reaches its limit': [...postponed, 'offlineWaitLimit ends'],
  'presence ends a postponed wait': [...postponed, 'phone is available'],
  'a device opts out of a postponed wait': [...postponed, 'phone opts out'],
  'a device leaves a postponed wait': [...postponed, 'phone closes'],
};

const bound: Action[] = [...stored(1), 'phone binds by iq', 'chat'];
const silent: Action[] = [...bound, 'loginWait ends', ...twice];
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

const full: Action[] = ['phone binds', 'phone enables acks', 'chat', answer, ...chats(4)];

/** Those in which the window of four messages fills. */
const windowScenarios: Readonly<Record<string, readonly Action[]>> = {
  'a full window is read, and nothing is deleted': [...full, 'phone reads'],
  'a full window is acknowledged': [...full, 'phone acks', 'chat'],
  'a client with a full window leaves': [...full, 'phone closes'],
  'stored messages fill the window': [...stored(5), ...phoneOnline, ...twice, 'phone acks all but one', answer],
};

export const scenarios = { ...basicScenarios, ...asideScenarios, ...loginScenarios, ...windowScenarios };
