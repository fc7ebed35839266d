/** The theorems that are proved by induction, and the invariants that they follow from: each in words and as a formula
 *  in SMT-LIB over the variables of one resource (resource.ts) or visit (visit.ts). A machine's state has its name,
 *  `next.…` is a value after a step, `by.…` what has caused the step, and `said.…` what comes out of it. The invariants
 *  know a state only by its tags. Not here: the proof (induction.ts), the log of an account (log/theorems.ts).
 *  @module */
import { stepPresence } from '../../machines/presence.ts';
import { stepRoute } from '../../machines/route.ts';
import type { MessageType } from '../../machines/vocabulary.ts';
import { decided } from '../checker/composed.ts';
import type { Variant } from '../checker/generation.ts';
import { isAvailable, isNegative, isShown, isTagged, leavesOf } from '../checker/states.ts';
import { viewOf } from '../checker/view.ts';
import { assumed } from './assumptions.ts';
import type { Assumption } from './assumptions.ts';
import type { Lemma } from './deliveries.ts';
import { deliveredTypes, someEligible, someChosen } from './deliveries.ts';
import { isIn, isInBut, isWhere, isWithin } from './states.ts';

/** Something that is so in every state that a resource or a visit comes to. */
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
  /** Whether it is about one visit (visit.ts), and not about a resource. */
  readonly isAboutVisit?: true;
  /** A theorem without which this one is not proved. */
  readonly restsOn?: ProvedTheorem;
  /** What is shown beside it, of lists of any length. */
  readonly lemmas?: readonly Lemma[];
  /** What is taken for granted, beside what all proofs of its kind assume. */
  readonly assumes: readonly Assumption[];
}

/** All that the proof of a theorem takes for granted. */
export const assumptionsOf = ({ assumes }: ProvedTheorem): readonly Assumption[] => [
  ...[assumed.tables, assumed.core, assumed.users, assumed.rooms, assumed.claims],
  ...assumes,
];

const implies = (premise: string, conclusion: string): string => `(=> ${premise} ${conclusion})`;
const both = (...parts: readonly string[]): string => `(and ${parts.join(' ')})`;
const either = (...parts: readonly string[]): string => `(or ${parts.join(' ')})`;
const not = (part: string): string => `(not ${part})`;
const hasEnded = isIn('session', ['ended']);
const willHaveEnded = isIn('session', ['ended'], 'next.session');
const hasOptedOut = isWhere('presence', isNegative);
const saysNegative = both(isWhere('presence', isAvailable), '(< priority 0)');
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
  words: 'A client has opted out of messages exactly while it is available, and its last priority is negative.',
  formula: both(
    `(= ${hasOptedOut} ${saysNegative})`,
    implies(isWhere('presence', isAvailable), '(= presence.priority priority)'),
  ),
};
const acknowledgements: Invariant = {
  words: 'While a session lasts, it knows whether its client acknowledges stanzas, and it is not suspended.',
  formula: implies(not(hasEnded), '(and (= session.isAcknowledged acknowledges) (not session.isSuspended))'),
};

const inVisit = (...tags: readonly string[]): string => isIn('visit', tags);
const isOutside = isWhere('visit', (path) => !isTagged('visit', path, 'owing'));
const isVisiting = isInBut('visit', 'owing', ['owedToFormer']);
const isAnswered = either('visit.isSpokenFor', inVisit('answered'));
const phases: Invariant = {
  words:
    'The state of a visit says to whom the room owes a goodbye: to nobody, to this session, or only to former ones.',
  formula: both(
    '(>= visit.visits 0) (>= visit.former 0) (>= visit.requests 0)',
    `(= ${isOutside} (= (+ visit.visits visit.former) 0))`,
    `(= ${isVisiting} (> visit.visits 0))`,
    implies(isOutside, '(and (not visit.isInside) (not visit.isSpokenFor) (= visit.requests 0))'),
    implies('(and visit.isSpokenFor visit.isInside)', '(> visit.former 0)'),
  ),
};
const observed: readonly Invariant[] = [
  {
    words:
      'The server counts the visits to a room as they are: '
      + 'those of this session, those of former sessions, repeated requests, and whether the room has the resource in.',
    formula: both(
      '(= visit.visits visits) (= visit.former formerly) (= visit.requests repeats) (= visit.isInside inside)',
      `(= ${isInBut('visit', 'owing', ['owedToFormer', 'leaving'])} there)`,
      `(= ${inVisit('present')} (and there inside (= (+ visits formerly) 1)))`,
    ),
  },
  {
    words: 'The server knows whose last word the client has had, and whether a check still counts.',
    formula: both(
      `(= ${isAnswered} answered)`,
      `(= ${inVisit('left', 'inDoubt')} crossing)`,
      `(= ${inVisit('unrequested')} unasked)`,
      implies(both(inVisit('owedToFormer'), 'answered'), 'inside'),
      '(= visit.isChecking checking) (=> checking (> visits 0))',
    ),
  },
  {
    words: 'The route is told to wait exactly while its session has a visit.',
    formula: '(= awaited (ite (> visits 0) 1 0))',
  },
  { words: 'The client reads each answer or goodbye that is due, and no other.', formula: '(not misread)' },
];
const owed: ProvedTheorem = {
  name: 'T2.owed',
  statement:
    'A route is told to wait for a room exactly while its session has a visit that the room has not ended and the '
    + "server has not given up. The client reads the room's answers, except those that it has had from the server or "
    + 'that a former session was to get. This holds with lost presence, repeated joins, checks and unasked welcomes.',
  isAboutVisit: true,
  invariants: [phases, ...observed],
  always: () => '(and (= (> awaited 0) (> visits 0)) (not misread))',
  assumes: [assumed.answers, assumed.joins],
};

const visits: readonly Invariant[] = [
  phases,
  { words: 'The visit learns of each presence to its room, and of each new binding.', formula: 'informed' },
  {
    words:
      'A client believes that it is in the room only while the room owes it a goodbye, or has shown it in unasked.',
    formula: implies(
      '(and routed believes)',
      either(both(isVisiting, 'visit.isInside', '(not visit.isSpokenFor)'), inVisit('unrequested')),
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
  const states = leavesOf(stepRoute.machine).flatMap((route) =>
    leavesOf(stepPresence.machine).map((presence) => ({ route, presence })),
  );
  const reached = states.filter(({ route, presence }) => {
    const view = viewOf({ isRouted: true, route, presence }, isNegative(presence) ? -1 : 0, eligible);
    return view !== undefined && decided(type, [view], to === 'bare' ? to : view).chosen.includes(view);
  });
  const formulas = reached.map(({ route, presence }) =>
    both(isWithin('route', [route]), isWithin('presence', [presence])),
  );
  return both('routed', either('false', ...formulas));
}

/** T1.a: until its session ends, a resource is chosen for messages to its full JID, and for those to the bare JID
 *  unless its priority is negative. The right-hand sides ask neither the view nor the tag `optedOut`, so that they
 *  can't share a fault with them. */
function reachability(eligible?: Variant['eligible']): string {
  return both(
    ...deliveredTypes.flatMap((type) => [
      `(= ${isReached(type, 'full', eligible)} ${not(hasEnded)})`,
      `(= ${isReached(type, 'bare', eligible)} ${both(not(hasEnded), not(saysNegative))})`,
    ]),
  );
}

export const reachesResource: ProvedTheorem = {
  name: 'T1.a',
  statement:
    'The tables `whether` and `which` choose a connected resource for a message, whatever presence it has sent. '
    + 'A negative priority is the only way to opt out.',
  invariants: [...sessions, ending, priorities],
  lemmas: [someEligible, someChosen],
  always: reachability,
  assumes: [assumed.routes],
};

/** The theorems, in the order of their numbers. */
export const provedTheorems: readonly ProvedTheorem[] = [
  reachesResource,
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
    step: both(implies(closes, willHaveEnded), implies('by.stanza', '(= next.routed routed)')),
    assumes: [],
  },
  {
    name: 'T2.b',
    statement: 'A resource that becomes unavailable is told so before its route closes, unless its connection is lost.',
    invariants: sessions,
    step: implies(
      both(
        isIn('stream', ['bound']),
        isWhere('presence', isShown),
        not(isWhere('presence', isShown, 'next.presence')),
        not('by.lost'),
      ),
      'said.unavailable',
    ),
    assumes: [],
  },
  owed,
  {
    name: 'T2.c',
    statement:
      'A route waits for the goodbye of every room that owes one, which its client is sent, '
      + 'or for its deadline, when the server says goodbye for the rooms. '
      + 'Only a lost connection or a new session with the same full JID ends the wait earlier. '
      + 'No client that still reads believes that it is in a room when its route closes.',
    invariants: [...sessions, ending, ...visits],
    isAboutRooms: true,
    restsOn: owed,
    step: both(
      implies(
        both(closes, not('by.lost'), not(isIn('route', ['detached']))),
        both(
          either('(= next.visit.visits 0)', both('(or by.deadline by.replaced)', 'said.goodbye')),
          not('next.believes'),
        ),
      ),
      implies(both('by.goodbye', 'routed', not(isAnswered)), either('said.goodbye', 'said.refusal')),
      implies(both('by.welcome', 'routed', isVisiting, not(isAnswered)), 'said.welcome'),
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
  {
    name: 'T3.unacked',
    statement:
      'When the session of a client that acknowledges stanzas ends, the order is given to decide again about those '
      + 'that it has not acknowledged. Only a server that stops holds that order back, to wait for an answer. '
      + 'What any other connected client was sent is not decided about again.',
    invariants: [...sessions, acknowledgements],
    step: both(
      implies(both('acknowledges', not(hasEnded), willHaveEnded), '(distinct said.redistributed by.suspension)'),
      implies(both(not('acknowledges'), isIn('session', ['connected', 'resumable'])), not('said.redistributed')),
    ),
    assumes: [],
  },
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
          not(isIn('session', ['connected', 'resumable'], 'next.session')),
          implies(willHaveEnded, not('next.routed')),
        ),
      ),
    ),
    assumes: [assumed.timers],
  },
];
