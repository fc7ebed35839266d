/** The visits of one full JID to one room, alone with a client and a room (visitor.ts): T2 and T17 for visits that
 *  overlap, and for presence that is lost. Not here: the route that waits (route.ts).
 *  Taken for granted, because an answer doesn't say which presence it is for: the client sends no available presence
 *  while a change of status is unanswered; and no new visit begins while a repeated join is unanswered, or behind a
 *  leave that is lost. A new session may join behind either if the server has said the former one's goodbye; the room
 *  then answers that presence before it ends the former visit. @module */
import type { VisitEvent } from '../../../machines/resource/visit.ts';
import { checkAlone } from './alone.ts';
import type { Due, Memory } from './alone.ts';
import { AGAIN, ENDED, JOIN, LEAVE, NONE, SPOKEN_FOR, STATUS, TIMED_OUT, UNASKED, Visitor, places } from './visitor.ts';
import type { Field, Statement } from './visitor.ts';

const statements: Readonly<Record<Statement, string>> = {
  'T2.c owed':
    'A goodbye is owed from the first visit of a session on that the room has not ended, and the client reads the '
    + "room's welcome (XEP-0045 §7.2, §7.14, DESIGN D5).",
  'T2.c settled':
    'The client reads each goodbye and each error. Nothing is owed once the room has ended the last visit, by a '
    + 'goodbye or a refusal, and not before (XEP-0045 §7.14, DESIGN D5).',
  'T2.c crossed':
    'A welcome to presence that was not known to be a join begins a visit. If the session has ended, the room is told '
    + 'so, and the client does not read that it is in (XEP-0045 §7.2, DESIGN D5).',
  'T2.c unasked':
    'No route waits for a room that shows a client in unasked. If that room has not said goodbye when the route '
    + 'closes, the server says it (DESIGN D5).',
  'T2.c one goodbye':
    "A client that has had a visit's last word from the server reads no more of that visit (XEP-0045 §7.14).",
  'T2.e deadline': 'When a route can wait no longer, the server says each goodbye that is owed to it (DESIGN D5).',
  'T2.f generation':
    'What a room still owed when the full JID was bound again comes first, and settles nothing for the newer route. '
    + 'A session that has not asked to enter does not read the welcome of a former one (RFC 6120 §10.1, DESIGN D1).',
  'T17 lost join':
    'A join that has timed out may have arrived, so the server withdraws it. No route waits for the answer to a join '
    + 'that is lost (RFC 6120 §10.4.3).',
  'T17 lost leave': "When a leave comes back as an error, the server says the room's goodbye (XEP-0045 §7.14).",
  'T17 checked':
    'After stanzas may have been lost the room is asked, and the client is told if it is out. An answer that is older '
    + "than the client's last available presence does not count, and the room is asked again (XEP-0410 §3.2).",
  'T17 given up':
    'The server leaves a room that it gives up, and then says its goodbye, so that the goodbye is true (DESIGN D5).',
  'what the core reads':
    'The state tells to whom the room owes a goodbye, whether the client is in it, and whose last word it has had.',
};

type Happening = readonly [
  event: VisitEvent,
  happen: (visitor: Visitor) => Due<Statement>,
  may?: (visitor: Visitor) => boolean,
];

const hasPlace = ({ queue }: Visitor): boolean => queue.length < places.length;
/** The room has a join or a change of status to answer. */
const isAsked = ({ queue, open }: Visitor): boolean => open > 0 && queue.length > 0 && queue[0] !== LEAVE;
const mayBeRefused = (visitor: Visitor): boolean => visitor.open === 0 || isAsked(visitor);
const mayBeLost = (visitor: Visitor): boolean => mayBeRefused(visitor) || (visitor.hasOneVisit && !visitor.hasJoined);
const isOutside = ({ open, hasJoined }: Visitor): boolean => open === 0 && !hasJoined;
const isRepeated = (item: number | undefined): boolean => item === AGAIN || item === STATUS;
const followsSpokenFor = (it: Visitor): boolean => it.isOccupant && it.own === 0 && it.lastWord === SPOKEN_FOR;
const mayJoin = (it: Visitor): boolean =>
  followsSpokenFor(it) || (!it.queue.includes(STATUS) && (it.hasJoined || !it.queue.includes(AGAIN)));
const mayEnd = ({ queue }: Visitor): boolean => !isRepeated(queue[0]) || !queue.includes(JOIN);

const happenings: Readonly<Record<string, Happening>> = {
  'the client joins': [{ type: 'directed.available' }, (it) => it.join(), (it) => hasPlace(it) && mayJoin(it)],
  'the client leaves': [{ type: 'directed.unavailable' }, (it) => it.leave(), (it) => hasPlace(it) || !it.hasJoined],
  'the room shows it in': [
    { type: 'room.entered' },
    (it) => (it.open === 0 ? it.welcomeOutside(true) : it.welcome()),
    (it) => (it.open === 0 ? !it.queue.includes(LEAVE) : isAsked(it) && it.hasJoined),
  ],
  'the room shows in one who has not joined, or has left since': [
    { type: 'room.entered', isUntold: true },
    (it) => (it.open === 0 ? it.welcomeOutside(false) : it.welcome()),
    (it) => !it.hasJoined && mayBeRefused(it),
  ],
  'the room shows in one whose session has ended': [
    { type: 'room.entered', isLate: true },
    (it) => (it.open === 0 ? it.welcomeLate() : it.welcome()),
    (it) => isOutside(it) || (!it.hasJoined && isAsked(it)),
  ],
  'the room refuses': [{ type: 'room.refused', isByRoom: true }, (it) => it.refuse('room'), mayBeRefused],
  'presence is lost': [{ type: 'room.refused' }, (it) => it.refuse('link'), mayBeLost],
  'presence times out': [{ type: 'room.refused', isInDoubt: true }, (it) => it.refuse('time-out'), mayBeLost],
  'the room says goodbye': [{ type: 'room.left' }, (it) => it.goodbye(), mayEnd],
  'the room is given up': [{ type: 'room.unreachable' }, (it) => it.giveUp()],
  'stanzas may have been lost': [{ type: 'check.due' }, (it) => it.ask('sendPing')],
  'a check is passed': [{ type: 'check.passed' }, (it) => it.hearCheck('passed')],
  'the room does not know the nick': [{ type: 'check.ambiguous' }, (it) => it.ask('sendLookup')],
  'the room knows no such occupant': [{ type: 'check.absent' }, (it) => it.hearCheck('absent')],
  'a check fails': [{ type: 'check.failed' }, (it) => it.hearCheck('failed')],
  'the session is about to be replaced': [{ type: 'session.replacing' }, (it) => it.replace(), hasPlace],
  'the full JID is bound anew': [{ type: 'session.replaced' }, (it) => it.rebind(), (it) => !it.hasJoined],
  'the route can wait no longer': [{ type: 'wait.ended' }, (it) => it.endWait()],
  'the route closes': [{ type: 'route.closed' }, (it) => it.closeRoute(), (it) => !it.hasJoined],
  "a drain's time passes": [
    { type: 'visit.expired' },
    (it) => it.expire(),
    ({ queue }) => !queue.includes(AGAIN) && !queue.includes(STATUS),
  ],
};

function after(label: string, before: Memory<Field>): readonly [Visitor, Due<Statement>] {
  const visitor = new Visitor(before);
  const [, happen] = happenings[label] as Happening;
  return [visitor, happen(visitor)];
}

/** Asks something of the visitor that a memory stands for. */
const asking = (holds: (it: Visitor) => boolean) => (memory: Memory<Field>) => holds(new Visitor(memory));
const isOutsideAfter = (...words: number[]) => asking((it) => it.open === 0 && words.includes(it.lastWord));
const isPresent = (it: Visitor): boolean => it.hasOneVisit && it.isOccupant && it.hasJoined;

const unvisited = { isOccupant: 0, former: 0, hasJoined: 0, lastWord: NONE, isCheckValid: 0 };

/** The visit, alone with its client and its room. */
export const visitCheck = checkAlone<Field, Statement>({
  machine: 'visit',
  about: 'One full JID and one room: joins, leaves, lost presence, checks and late answers, over several sessions.',
  statements,
  bounds: `one room; ${places.length} stanzas on their way to it`,
  memory: { first: 0, second: 0, third: 0, fourth: 0, ...unvisited },
  occurrences: Object.entries(happenings).map(([label, [event, , may]]) => ({
    label,
    event,
    may: (memory) => may?.(new Visitor(memory)) ?? true,
  })),
  remember: (memory, { label }) => after(label, memory)[0].saveTo(memory),
  due: ({ label }, before) => after(label, before)[1],
  tags: {
    'what the core reads': {
      none: isOutsideAfter(NONE),
      left: isOutsideAfter(ENDED),
      answered: isOutsideAfter(TIMED_OUT, SPOKEN_FOR),
      inDoubt: isOutsideAfter(TIMED_OUT),
      unrequested: isOutsideAfter(UNASKED),
      owing: asking((it) => it.open > 0),
      owedToFormer: asking((it) => it.open > 0 && it.own === 0),
      leaving: asking((it) => it.own > 0 && !it.hasJoined),
      present: asking(isPresent),
      inRoom: asking((it) => isPresent(it) || it.lastWord === UNASKED),
    },
  },
});
