/** The theorems about what a server offers beyond the plainest one. All but that of restarts are judged by the same
 *  rules (custody.ts, ends.ts), and differ in their histories: Romeo writes and watches, and Juliet acts with two
 *  resources. @module */
import * as fc from 'fast-check';
import { jidOf, racing } from '../../random/arbitrary/history.ts';
import type { Act, Actor, Deed, History } from '../../random/arbitrary/history.ts';
import type { Theorem } from '../../random/theorem.ts';
import { burstOf } from './burst.ts';
import { isAway } from './client.ts';
import { custodyFault, lateMessages, repetitionFault } from './custody.ts';
import { sessionFault } from './ends.ts';
import { answersIn, checkedRoom } from './optional.ts';
import type { Moment, PlayedRun } from './play.ts';
import { messagesBeforeCrash, restartFault } from './restarts.ts';

/** A theorem as `checkServer` plays it. */
export interface PlayedTheorem extends Theorem {
  /** Directed presence goes to this room. */
  readonly room?: string;
  /** Played whole before the random histories, so that a few runs meet each situation. */
  readonly examples?: readonly History[];
}

const act = (by: Actor, deed: Deed): Act => ({ by, deed });
const sender: Actor = { name: 'romeo', resource: 'a' };

function actsOf(by: Actor) {
  return {
    // Whoever is not connected connects instead, or resumes.
    logIn: act(by, { do: 'roster' }),
    show: act(by, { do: 'available', priority: 0 }),
    prefer: act(by, { do: 'available', priority: 1 }),
    optOut: act(by, { do: 'available', priority: -1 }),
    withdraw: act(by, { do: 'unavailable' }),
    close: act(by, { do: 'close' }),
    cut: act(by, { do: 'cut' }),
    stall: act(by, { do: 'stall' }),
    replace: act(by, { do: 'replace' }),
    enable: act(by, { do: 'enable' }),
    acknowledge: act(by, { do: 'acknowledge' }),
    lateAck: act(by, { do: 'late', what: 'acknowledgement' }),
    lateRequest: act(by, { do: 'late', what: 'request' }),
    resumeAndStall: act(by, { do: 'resumeAndStall' }),
    hide: act(by, { do: 'invisible', probe: true }),
    reveal: act(by, { do: 'visible' }),
    deny: act(by, { do: 'list', list: 0 }),
    /** Romeo writes to its full JID. */
    mail: act(sender, { do: 'message', to: jidOf(by), type: 'chat' }),
    join: (room: string) => act(by, { do: 'directed', to: `${room}/${by.name}-${by.resource}`, isAvailable: true }),
    leave: (room: string) => act(by, { do: 'directed', to: `${room}/${by.name}-${by.resource}`, isAvailable: false }),
  };
}

const romeo = actsOf(sender);
const [a, b] = [actsOf({ name: 'juliet', resource: 'a' }), actsOf({ name: 'juliet', resource: 'b' })];
const write = act(sender, { do: 'message', to: 'juliet@localhost', type: 'chat' });
const burst = burstOf(sender, 'juliet@localhost');
const wait = act(sender, { do: 'wait' });
/** Romeo sees Juliet's presence, if the server has subscriptions. */
const subscribe: History = [
  romeo.show,
  a.logIn,
  act(sender, { do: 'subscription', to: 'juliet@localhost', type: 'subscribe' }),
  act({ name: 'juliet', resource: 'a' }, { do: 'subscription', to: 'romeo@localhost', type: 'subscribed' }),
];

/** Gives each theorem of `serverTheorems` something to judge, which a few random histories may not. */
export const plainExample: History = [romeo.logIn, write, write, ...subscribe, a.show, a.mail, write];

interface Subject extends Omit<PlayedTheorem, 'given' | 'bounds' | 'fault' | 'witness'> {
  readonly examples: readonly History[];
  /** What each history begins with, after Romeo's login. */
  readonly start?: History;
  /** What a resource does in the random histories, beside presence and messages. An act may stand twice. */
  readonly acts: (resource: typeof a) => readonly Act[];
  readonly witness: (run: PlayedRun) => number;
  /** A rule beside those that all share. */
  readonly ownFault?: (run: PlayedRun) => string | undefined;
}

const STEPS = 20;

function theoremOf({ start = [], acts, examples, witness, ownFault, ...words }: Subject): PlayedTheorem {
  const own = (each: typeof a): Act[] => [each.show, each.show, each.withdraw, each.close, each.mail, ...acts(each)];
  const step = fc.constantFrom(write, write, write, write, write, ...own(a), ...own(a), ...own(b));
  const begin = (history: History): History => [romeo.logIn, ...start, ...history];
  return {
    ...words,
    bounds: `1 sender, 1 recipient with 2 resources, ${STEPS} steps that don't race, chat messages`,
    examples: examples.map(begin),
    given: fc.array(step, { minLength: 1, maxLength: STEPS, size: 'max' }).map(begin),
    fault: (run) => sessionFault(run as PlayedRun) ?? custodyFault(run as PlayedRun) ?? ownFault?.(run as PlayedRun),
    witness: (run) => witness(run as PlayedRun),
  };
}

const count = (isSo: (moment: Moment) => boolean) => (run: PlayedRun) => run.moments.filter(isSo).length;

export const storedMessages = theoremOf({
  name: 'stored messages arrive without presence, in order and once',
  statement:
    'A client gets the stored messages after a bounded wait, before any live one. One that never sends presence '
    + 'takes none away from the first that does, and a message that an available client has received is gone.',
  formula: '□ (stored(m, u) ∧ eligible(r, u) ⇒ ◇≤W out(r, m)) ∧ □ (aside(m, u) ∧ available(r, u) ⇒ ◇ out(r, m))',
  spec: ['RFC 6120 §10.1', 'XEP-0160', 'DESIGN D8', 'DESIGN D10', 'DESIGN D17'],
  acts: ({ logIn, prefer, optOut, cut }) => [logIn, prefer, optOut, cut, wait],
  examples: [
    [write, write, a.logIn, a.close, b.logIn, b.show],
    [write, write, a.logIn, wait, a.close, b.logIn, b.show],
    [write, write, a.logIn, write, a.show, a.withdraw, a.show],
    [write, a.logIn, a.mail, a.close],
    [a.logIn, write, a.cut, write, b.logIn, b.show],
    [a.logIn, a.optOut, write, a.withdraw, write],
    [a.logIn, a.optOut, write, a.mail, a.withdraw, wait],
    [write, a.logIn, a.show, a.close, a.logIn, a.show],
    [write, a.logIn, racing(a.show), write, a.close, write, b.logIn, b.show],
    [write, a.logIn, racing(a.show), racing(a.close), write],
    [write, racing(write), racing(a.logIn), racing(a.show), write],
    [burst, a.logIn, a.show, a.close],
    [burst, a.logIn, wait, a.show],
  ],
  premise: 'The server stores a message, and delivers it later.',
  witness: lateMessages,
});

export const onceWithoutPresence = theoremOf({
  name: 'a client without presence gets each stored message once',
  statement:
    'The store marks exactly the messages that a client without presence has had. That client gets none of them at '
    + 'its next login, also under a new name, and no client misses another message for it.',
  formula: '□ (out(r, m) ∧ ¬available(r′) ∧ (name(r′) = name(r) ∨ new(name(r′))) ⇒ □ ¬out(r′, m))',
  spec: ['DESIGN D10', 'DESIGN D19', 'DESIGN D20'],
  acts: ({ logIn, close, optOut }) => [logIn, close, optOut, wait],
  examples: [
    [write, a.logIn, wait, a.close, write, a.logIn, wait],
    [a.logIn, write, a.close, write, a.logIn, wait],
    // The second client's receipt is for a range that leaves the first message out.
    [write, a.logIn, wait, a.close, write, b.logIn, wait, b.show],
    // A bot comes back under a new name, and a live message ends its wait.
    [a.logIn, write, a.close, b.logIn, write],
    // The session reads on behind a message that is gone, so it would miss one with the same sequence.
    [write, a.logIn, a.show, a.optOut, write, a.show],
  ],
  premise: 'The server stores a message, and delivers it later.',
  witness: lateMessages,
  ownFault: repetitionFault,
});

export const invisibility = (room: string | undefined): PlayedTheorem =>
  theoremOf({
    name: 'an invisible client gets its messages, and is shown to nobody',
    statement: 'Nobody hears the presence of a client that hides, and it gets its messages and goodbyes all the same.',
    formula: '□ (invisible(r) ⇒ ¬out(e, available(r)) ∧ reach(r) = reach(visible(r)))',
    spec: ['XEP-0186 §3', 'XEP-0126', 'DESIGN D2'],
    ...(room !== undefined && { room }),
    start: subscribe,
    acts: ({ hide, reveal, deny }) => [hide, hide, hide, reveal, deny],
    examples: [
      [b.logIn, b.show, a.show, a.hide, a.show, b.close, write, a.mail, romeo.withdraw, romeo.show, a.reveal, a.show],
      [a.close, write, a.logIn, a.hide, a.show, b.logIn, b.show],
      [a.show, a.withdraw, a.deny, a.show, write, a.mail, romeo.withdraw, romeo.show],
      ...(room === undefined ? [] : [[a.hide, a.show, a.join(room), a.close]]),
    ],
    premise: 'The server accepts the invisible command (XEP-0186), or a privacy list (XEP-0016).',
    witness: count(({ sessions }) => sessions.some(({ isInvisible, hasList }) => isInvisible || hasList)),
  });

/** Gives {@link invisibility} a premise, if the server offers either way to hide. */
export const hidingTrial: History = [a.logIn, a.hide, a.deny];

export const replacement = (room: string | undefined): PlayedTheorem =>
  theoremOf({
    name: 'a replaced resource is told, and its successor is reached',
    statement:
      'When a client binds a full JID that is bound, the old stream gets its goodbyes, a conflict and the closing tag. '
      + 'The new one gets the messages, also after the old connection has ended.',
    formula: '□ (rebinds(r′, r) ⇒ (¬close(r) W out(r, Self(r))) ∧ ◇ close(r) ∧ route(r′))',
    spec: ['RFC 6120 §7.7.2.2', 'RFC 6121 §4.5.2', 'DESIGN D1', 'DESIGN D5'],
    ...(room !== undefined && { room }),
    start: subscribe,
    acts: ({ replace, cut, join }) => [replace, replace, replace, cut, ...(room === undefined ? [] : [join(room)])],
    examples: [
      [b.logIn, b.show, a.show, write, a.replace, a.mail, a.show, write],
      [write, a.replace, write, a.replace, a.mail],
      ...(room === undefined ? [] : [[a.show, a.join(room), a.replace, a.mail, a.join(room), a.close]]),
    ],
    premise: 'A client binds the full JID of a connected one.',
    witness: ({ moments }) => moments.at(-1)?.sessions.filter(({ state }) => state === 'replaced').length ?? 0,
  });

export const streamManagement = (replaces: boolean): PlayedTheorem =>
  theoremOf({
    name: 'a lost connection loses no message, and repeats none',
    statement:
      'A session that resumes gets exactly what it has missed, and nobody is told that it was away. If it ends, its '
      + 'unacknowledged messages go to the resources that lack them, or to the store.',
    formula: '□ (accepted(m) ⇒ ◇ heard(m)) ∧ ∀ r : #out(r, m) ≤ 1',
    spec: ['XEP-0198 §4', 'XEP-0198 §5', 'DESIGN D6', 'DESIGN D11'],
    start: [a.logIn, a.enable],
    acts: ({ enable, acknowledge, cut, stall, prefer, replace, lateAck, resumeAndStall }) =>
      [enable, enable, acknowledge, cut, stall, stall, prefer, wait, lateAck, resumeAndStall].concat(
        replaces ? replace : [],
      ),
    examples: [
      [a.show, write, a.acknowledge, write, a.stall, write, a.mail, a.logIn, write, a.acknowledge, a.close],
      [b.logIn, b.show, a.show, write, a.cut, write, a.mail, a.logIn, a.acknowledge],
      [b.logIn, b.show, a.show, write, a.cut, write, a.mail, wait],
      [b.logIn, b.show, a.show, write, write, a.close],
      [a.show, a.stall, write, write, wait, b.logIn, b.show],
      [a.close, write, write, a.logIn, a.enable, a.show, a.stall, write, a.logIn],
      [a.show, write, a.stall, write, a.lateAck, wait],
      [a.show, write, a.stall, write, a.lateAck, write, a.logIn],
      [a.close, write, a.logIn, a.enable, a.show, a.stall, write, a.resumeAndStall, wait],
      [a.show, write, a.stall, write, a.resumeAndStall, write, a.logIn],
      [a.show, b.logIn, a.stall, b.show, a.lateRequest, a.logIn, a.cut, b.close, a.logIn],
      ...(replaces ? [[b.logIn, b.show, a.show, a.cut, write, write, a.mail, a.replace]] : []),
    ],
    premise: 'A client enables resumption, and loses its connection.',
    witness: count(({ sessions }) => sessions.some(isAway)),
  });

/** @param hasAcks the server has stream management */
export function restarts(hasAcks: boolean): PlayedTheorem {
  const managed = (...acts: History): History => (hasAcks ? acts : []);
  const start = [romeo.logIn, ...managed(romeo.enable)];
  const send = [write, ...managed(romeo.acknowledge)];
  const crash = [act(sender, { do: 'restart' }), ...start];
  const stall = [a.logIn, ...managed(a.enable), a.prefer, a.stall];
  const step = fc.constantFrom<History>(send, send, send, crash, stall, [a.close], [b.logIn, b.show], [b.close]);
  return {
    name: 'a restart loses no message that the server has taken',
    statement: 'After a crash, each message that the server has acknowledged is delivered, or returned to its sender.',
    formula: '□ (acknowledged(m) ⇒ ◇ (heard(m) ∨ bounced(m)))',
    spec: ['XEP-0198 §4', 'XEP-0160'],
    bounds: '1 sender, 1 recipient with 2 resources, 8 groups of steps, chat messages',
    examples: [
      [send, send, crash, send, crash, send],
      [send.map(racing), crash],
      [stall, send, crash],
      [b.logIn, b.show, stall, send, crash],
      [send, a.logIn, racing(a.show), crash],
      [a.logIn, a.show, crash, send],
    ].map((steps) => [...start, ...steps.flat()]),
    given: fc.array(step, { minLength: 1, maxLength: 8, size: 'max' }).map((steps) => [...start, ...steps.flat()]),
    fault: (run) => restartFault(run as PlayedRun),
    premise: 'The server takes a message, and then crashes.',
    witness: (run) => messagesBeforeCrash(run as PlayedRun),
  };
}

export function silentRoom(jid: string, replaces: boolean): PlayedTheorem {
  const room = checkedRoom(jid);
  return theoremOf({
    name: 'the server says the goodbye of a silent room',
    statement:
      'A client that closes its stream in a room that never answers hears one goodbye in the name of the room, '
      + 'and the closing tag within 10 seconds.',
    formula: '□ (in(r, room) ∧ closeIntent(r) ⇒ (¬close(r) W out(r, Echo(r, room))) ∧ ◇≤D close(r))',
    spec: ['RFC 6120 §4.4', 'XEP-0045 §7.14', 'DESIGN D5'],
    room,
    acts: ({ join, leave, replace }) => [join(room), join(room), leave(room)].concat(replaces ? replace : []),
    examples: [
      [a.logIn, a.show, a.join(room), a.close],
      [a.logIn, a.join(room), a.leave(room), write, a.close],
      [a.logIn, a.show, a.join(room), a.withdraw, a.mail, a.close],
      ...(replaces ? [[a.logIn, a.join(room), a.replace, a.mail]] : []),
    ],
    premise: 'A client joins the silent room, and the room lets it in.',
    witness: ({ sessions }) =>
      sessions.flatMap(({ heard }) => answersIn(heard, room)).filter(({ type }) => !type).length,
  });
}
