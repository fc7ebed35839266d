/** The theorems that are proved, and the invariants that they follow from: each in words and as a formula in SMT-LIB
 *  over the variables of one resource (resource.ts) or message (message.ts). A machine's state has its name, `next.…`
 *  is a value after a step, `by.…` what has caused the step, and `said.…` what comes out of it. Not here: the proof
 *  (induction.ts). @module */
import { stepPresence } from '../../machines/presence.ts';
import { stepRoute } from '../../machines/route.ts';
import type { MessageType } from '../../machines/vocabulary.ts';
import { decided } from '../checker/composed.ts';
import type { Variant } from '../checker/generation.ts';
import { viewOf } from '../checker/view.ts';
import { assumed } from './assumptions.ts';
import type { Assumption } from './assumptions.ts';
import type { Lemma } from './deliveries.ts';
import { deliveredTypes, someEligible, someChosen } from './deliveries.ts';
import { isIn } from './formula-table.ts';

/** Something that is so in every state that a resource or a message comes to. */
export interface Invariant {
  readonly words: string;
  readonly formula: string;
}

/** What is proved. */
export interface ProvedTheorem {
  readonly name: string;
  readonly statement: string;
  /** Together they are preserved by each step. */
  readonly invariants: readonly Invariant[];
  /** What holds in every state, because the invariants do.
   *  @param eligible what a wrong server takes for eligible for a message */
  readonly always?: (eligible?: Variant['eligible']) => string;
  /** What holds of every step from a state in which the invariants do. */
  readonly step?: string;
  /** Whether it is about each room, and not only about the resource. */
  readonly isAboutRooms?: true;
  /** Whether it is about one message of an inbox (message.ts), and not about a resource. */
  readonly isAboutMessage?: true;
  /** What is shown beside it, of lists of any length. */
  readonly lemmas?: readonly Lemma[];
  /** What is taken for granted, beside what all proofs of its kind assume. */
  readonly assumes: readonly Assumption[];
}

/** All that the proof of a theorem takes for granted. */
export const assumptionsOf = ({ isAboutMessage, assumes }: ProvedTheorem): readonly Assumption[] => [
  assumed.tables,
  ...(isAboutMessage ? [assumed.messages] : [assumed.core, assumed.users, assumed.rooms, assumed.claims]),
  ...assumes,
];

const implies = (premise: string, conclusion: string): string => `(=> ${premise} ${conclusion})`;
const both = (...parts: readonly string[]): string => `(and ${parts.join(' ')})`;
const either = (...parts: readonly string[]): string => `(or ${parts.join(' ')})`;
const not = (part: string): string => `(not ${part})`;
const hasEnded = isIn('session', ['ended']);
const negativeStates = ['availableNegative', 'invisibleNegative'];
const isDraining = both('routed', isIn('route', ['draining']));
const closes = both('routed', not('next.routed'));

const sessions: readonly Invariant[] = [
  {
    words:
      'A connected resource has an open route. If its stream is lost and may be resumed, the route keeps what arrives.',
    formula: both(
      implies(isIn('session', ['connected', 'resumable']), both('routed', isIn('route', ['open']))),
      implies(isIn('session', ['detached', 'returning']), both('routed', isIn('route', ['detached']))),
    ),
  },
  {
    words:
      'A resource is connected exactly while its stream carries stanzas. '
      + 'A stream drains only after its session has ended.',
    formula: both(
      isIn('stream', ['bound', 'draining', 'suspended', 'closing', 'closed']),
      `(= ${isIn('stream', ['bound'])} ${isIn('session', ['connected', 'resumable'])})`,
      implies(isIn('stream', ['draining', 'suspended']), hasEnded),
    ),
  },
];
const ending: Invariant = {
  words: 'The route of a session that has ended has left the routing table, or it drains.',
  formula: implies(both(hasEnded, 'routed'), isIn('route', ['draining'])),
};
const draining: Invariant = {
  words: 'While a route drains, so does its stream.',
  formula: implies(isDraining, isIn('stream', ['draining', 'suspended'])),
};
const timers: Invariant = {
  words: 'The timer of a drain runs exactly while the route drains.',
  formula: `(= timer ${isDraining})`,
};
const priorities: Invariant = {
  words: 'Only a client that has sent a negative priority has opted out of messages.',
  formula: implies(isIn('presence', negativeStates), '(< presence.priority 0)'),
};
const outside = ['outside.none', 'outside.left'];
const staying = ['visiting.asked', 'visiting.present'];
const visits: readonly Invariant[] = [
  {
    words:
      'The server counts the visits to a room as they are: '
      + 'those of this session, those of former sessions, and whether the room has the resource in.',
    formula: both(
      '(= visit.visits visits)',
      '(= visit.former formerly)',
      '(>= visits 0)',
      '(>= formerly 0)',
      '(= visit.requests 0)',
      '(= visit.isInside inside)',
      '(not visit.isSpokenFor)',
      '(not visit.isChecking)',
      isIn('visit', [...outside, ...staying, 'visiting.leaving', 'owedToFormer']),
      `(= ${isIn('visit', outside)} (= (+ visits formerly) 0))`,
      `(= ${isIn('visit', [...outside, 'owedToFormer'])} (= visits 0))`,
      `(= ${isIn('visit', staying)} there)`,
      implies(isIn('visit', outside), not('inside')),
      implies(isIn('visit', ['visiting.present']), '(and inside (= (+ visits formerly) 1))'),
      implies(both(isIn('visit', ['visiting.asked']), 'inside'), '(> (+ visits formerly) 1)'),
    ),
  },
  {
    words: 'The route counts the rooms that owe this session a goodbye: this room, if it does, and the others.',
    formula: both('(>= others 0)', implies('routed', '(= route.owed (+ (ite (> visit.visits 0) 1 0) others))')),
  },
  { words: 'A route drains only while a goodbye is owed to it.', formula: implies(isDraining, '(> route.owed 0)') },
];

/** The states in which a message reaches a resource, as a formula. The server's own view and decision are run in each
 *  pair of route and presence states, so a fault in either changes the formula.
 *  @param to the address of the message: the bare JID of the user, or the full JID of the resource */
function isReached(type: MessageType, to: 'bare' | 'full', eligible: Variant['eligible']): string {
  const states = Object.keys(stepRoute.machine.states).flatMap((route) =>
    Object.keys(stepPresence.machine.states).map((presence) => ({ route, presence })),
  );
  const reached = states.filter(({ route, presence }) => {
    const view = viewOf({ isRouted: true, route, presence }, negativeStates.includes(presence) ? -1 : 0, eligible);
    return view !== undefined && decided(type, [view], to === 'bare' ? to : view).chosen.includes(view);
  });
  const formulas = reached.map(({ route, presence }) => both(isIn('route', [route]), isIn('presence', [presence])));
  return both('routed', either('false', ...formulas));
}

/** T1.a: until its session ends, a resource is chosen for messages to its full JID, and for those to the bare JID
 *  unless its priority is negative. The right-hand sides name states, not the view, so that they can't share a fault
 *  with it. */
function reachability(eligible?: Variant['eligible']): string {
  return both(
    ...deliveredTypes.flatMap((type) => [
      `(= ${isReached(type, 'full', eligible)} ${not(hasEnded)})`,
      `(= ${isReached(type, 'bare', eligible)} ${both(not(hasEnded), not(isIn('presence', negativeStates)))})`,
    ]),
  );
}

const inState = (...states: readonly string[]): string => isIn('inbox', states);

const places: readonly Invariant[] = [
  { words: 'The machine has an answer to each event.', formula: '(not ignored)' },
  {
    words: 'A message has left in exactly four states.',
    formula: `(= left ${inState('received', 'stored', 'aside', 'returned')})`,
  },
  {
    words: 'Until then its state says whether it is being decided about, is held, or waits for the store.',
    formula:
      `(=> (not left) (and (= deciding ${inState('accepted')}) (= held ${inState('queued')}) `
      + `(= asked ${inState('storing')})))`,
  },
  {
    words: 'The machine counts the open copies, and knows whether a client without presence has received one.',
    formula:
      `(=> (not left) (and (= inbox.copies copies) (>= copies 0) (= written ${inState('written')}) `
      + `(= (> copies 0) ${inState('sent', 'written', 'seen')}) (= seen ${inState('seen')})))`,
  },
  {
    words: 'A message whose copies are all lost has a turn ordered. One that is not yet sent has none.',
    formula: `(and (=> ${inState('lost')} due) (=> ${inState('accepted', 'queued', 'storing')} (not due)))`,
  },
];

const ends: Invariant = {
  words: 'Each final state has its cause. A message is set aside only after a receipt, and when no copy is open.',
  formula:
    `(and (= received ${inState('received')}) (= confirmed ${inState('stored')}) (= refused ${inState('returned')}) `
    + `(= aside ${inState('aside')}) (=> aside (and seen (= copies 0))))`,
};

/** What is proved of one message of an inbox, over the variables of message.ts (DESIGN D7, D10, D11). */
const inboxTheorems: readonly ProvedTheorem[] = [
  {
    name: 'T3.leaves',
    statement:
      'A message leaves the inbox exactly when a client has received it, the store has confirmed it, or it is '
      + 'returned; never by the loss of a copy alone. If only clients without available presence have received it, '
      + 'it leaves when one of them becomes available, or with the order to set it aside.',
    isAboutMessage: true,
    invariants: [...places, ends],
    always: () => '(= left (or received confirmed refused (and seen aside)))',
    assumes: [],
  },
  {
    name: 'T3.somewhere',
    statement:
      'Until a message leaves the inbox, it is being decided about, is held, has a turn ordered, has an open copy, '
      + 'or waits for a reply of the store. Its machine counts exactly the open copies.',
    isAboutMessage: true,
    invariants: places,
    always: () => '(=> (not left) (and (or deciding held due (> copies 0) asked) (= inbox.copies copies)))',
    assumes: [],
  },
];

/** The theorems, in the order of their numbers. */
export const provedTheorems: readonly ProvedTheorem[] = [
  {
    name: 'T1.a',
    statement:
      'The tables `whether` and `which` choose a connected resource for a message, whatever presence it has sent. '
      + 'A negative priority is the only way to opt out. That the message then reaches a client is not proved: '
      + '`npm run explore -- --only account` checks it within bounds.',
    invariants: [...sessions, ending, priorities],
    lemmas: [someEligible, someChosen],
    always: reachability,
    assumes: [assumed.routes],
  },
  {
    name: 'T1.d',
    statement: 'The server processes what a connected resource sends, whatever presence it has sent.',
    invariants: sessions,
    step: implies(both('by.stanza', isIn('session', ['connected', 'resumable'])), 'said.processed'),
    assumes: [],
  },
  {
    name: 'T2.a',
    statement: 'Presence never closes a route.',
    invariants: sessions,
    step: both(implies(closes, '(= next.session session.ended)'), implies('by.stanza', '(= next.routed routed)')),
    assumes: [],
  },
  {
    name: 'T2.b',
    statement: 'A resource that becomes unavailable is told so before its route closes, unless its connection is lost.',
    invariants: sessions,
    step: implies(
      both(
        isIn('stream', ['bound']),
        isIn('presence', ['available', 'availableNegative']),
        '(distinct next.presence presence.available presence.availableNegative)',
        not('by.lost'),
      ),
      'said.unavailable',
    ),
    assumes: [],
  },
  {
    name: 'T2.c',
    statement:
      'A route waits for the goodbye of every room that owes one, which its client is sent, '
      + 'or for its deadline, when the server says goodbye for the rooms. '
      + 'Only a lost connection or a new session with the same full JID ends the wait earlier.',
    invariants: [...sessions, ending, ...visits],
    isAboutRooms: true,
    step: both(
      implies(
        both(closes, not('by.lost'), not('by.replaced')),
        either('(= next.visits 0)', both('by.deadline', 'said.goodbye')),
      ),
      implies(both('by.goodbye', 'routed'), either('said.goodbye', 'said.refusal')),
    ),
    assumes: [assumed.answers, assumed.joins],
  },
  {
    name: 'T2.e',
    statement: 'No route drains for ever: the timer of a drain runs, and closes the route.',
    invariants: [...sessions, ending, draining, timers],
    always: () => implies(isDraining, 'timer'),
    step: implies(both('by.deadline', 'timer'), not('next.routed')),
    assumes: [assumed.timers],
  },
  ...inboxTheorems,
  {
    name: 'T8',
    statement:
      'A lost connection ends the session, unless the client may resume it. Nothing is left of a session '
      + 'that has ended: its route and its timer are gone at once, or after a drain with a deadline.',
    invariants: [...sessions, ending, draining, timers],
    always: () => implies(hasEnded, either(both(not('routed'), not('timer')), both(isDraining, 'timer'))),
    step: both(
      implies(both('by.deadline', 'timer'), both(not('next.timer'), not('next.routed'))),
      implies(
        'by.lost',
        both(
          '(distinct next.session session.connected session.resumable)',
          implies('(= next.session session.ended)', not('next.routed')),
        ),
      ),
    ),
    assumes: [assumed.timers],
  },
];
