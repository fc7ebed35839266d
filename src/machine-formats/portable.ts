/** What the machines' guards, updates and parameters say, as expressions: the one place beside the functions in
 *  machines/*.ts, and tested against them. A machine that has none of these has no entry. Not here: what an
 *  expression means (expression.ts). @module */
import { MAX_PROOF_FAILURES } from '../../machines/peer.ts';
import { MAX_BIND_REFUSALS, MAX_SASL_FAILURES } from '../../machines/stream.ts';
import type { Expression } from './expression.ts';

/** Expressions by name: parameters of an effect, or new values in a context. */
export type Named = Readonly<Record<string, Expression>>;

/** What a machine says in functions. */
export interface Portable {
  readonly guards: Named;
  /** What each action that is called note… changes; all of it is computed from what was before. */
  readonly updates: Readonly<Record<string, Named>>;
  /** By effect, where a transition's parameters are not fixed; what is null is left out. */
  readonly params: Readonly<Record<string, Named>>;
  /** Events that say what they may leave out, which the alphabet does not. */
  readonly events: readonly { readonly type: string }[];
}

const event = (name: string): Expression => ({ var: `event.${name}` });
const context = (name: string): Expression => ({ var: `context.${name}` });
const on = (type: string): Expression => ({ '===': [event('type'), type] });
const equals = (a: Expression, b: Expression): Expression => ({ '===': [a, b] });
const all = (...parts: readonly Expression[]): Expression => ({ and: parts });
const not = (part: Expression): Expression => ({ '!': part });
const more = (name: string): Expression => ({ '+': [context(name), 1] });
const less = (name: string): Expression => ({ '-': [context(name), 1] });
/** One more would be as many as may be. */
const isLast = (name: string, most: number): Expression => ({ '>=': [more(name), most] });
const isAdministrator = (affiliation: Expression): Expression => ({ in: [affiliation, ['admin', 'owner']] });
const next = (offer: string): Expression => equals(event('next'), offer);

const fault: Named = { condition: event('condition'), text: event('text') };
const failed = { type: 'stream.failed', condition: 'not-well-formed', text: 'at line 1' } as const;
/** How far a count is behind another: counts begin again at the modulus. */
const between = (from: Expression, to: Expression): Expression =>
  ({ if: [{ '<': [to, from] }, { '+': [{ '-': [to, from] }, context('range.modulus')] }, { '-': [to, from] }] });
const following = (name: string): Expression => ({ if: [equals(more(name), context('range.modulus')), 0, more(name)] });
/** What only an event that has it changes. */
const told = (name: string, otherwise: Expression): Expression => ({ if: [equals(event(name), null), otherwise, event(name)] });
const changed = on('affiliation.changed');
const configured = on('configuration.changed');
const flag = (name: string): Expression => equals(event(name), true);
const openVisits: Expression = { '+': [context('former'), context('visits')] };
const isLastVisit = equals(openVisits, 1);
const hasFormer: Expression = { '>': [context('former'), 0] };
const isWithheld = all(context('isSpokenFor'), context('isInside'));
const isLost = all(on('room.refused'), not(flag('isByRoom')));
const isNobody = equals(event('affiliation'), 'none');

/** By the machine's name in the catalogue. */
export const portable: Readonly<Record<string, Partial<Portable>>> = {
  stream: {
    guards: {
      isSecure: all(on('header.received'), event('secure')),
      isOffered: all(on('tls.requested'), event('offered')),
      isPermitted: all(on('auth.requested'), event('permitted')),
      isLastBind: isLast('refusals', MAX_BIND_REFUSALS),
      isExpelled: { '!==': [context('owed'), null] },
      isLastAttempt: isLast('failures', MAX_SASL_FAILURES),
    },
    updates: {
      noteFailure: { failures: more('failures') },
      noteRefusal: { refusals: more('refusals') },
      noteError: { owed: { object: ['condition', event('condition'), 'text', event('text'), 'detail', event('detail')] } },
    },
    params: {
      beginSasl: { mechanism: event('mechanism'), data: event('data') },
      continueSasl: { data: event('data') },
      sendChallenge: { data: event('data') },
      sendSuccess: { data: event('data') },
      refuseSasl: fault,
      refuseBind: { condition: event('condition') },
      refuseResume: { condition: event('condition') },
      // What is owed since the stream failed, or what fails now.
      sendStreamError: { condition: { or: [context('owed.condition'), event('condition')] }, text: { or: [context('owed.text'), event('text')] }, detail: { or: [context('owed.detail'), event('detail')] } },
    },
    events: [
      { type: 'auth.requested', mechanism: 'SCRAM-SHA-256', data: 'biws', permitted: true }, { type: 'auth.responded', data: 'Yz1i' },
      { type: 'sasl.challenged', data: 'cj1y' }, { type: 'sasl.succeeded', data: 'dj1z' }, { type: 'sasl.failed', condition: 'not-authorized', text: 'no such account' }, failed, { ...failed, detail: '<x/>' },
    ] as Portable['events'],
  },
  session: {
    guards: {
      isAcknowledged: context('isAcknowledged'),
      isPastLastAck: all(context('isAcknowledged'), not(context('isSuspended'))),
    },
    updates: { noteAcknowledged: { isAcknowledged: true }, noteSuspended: { isSuspended: true } },
  },
  presence: {
    guards: {
      isNegative: all(on('presence.available'), { '<': [event('priority'), 0] }),
      wantsProbes: all(on('presence.invisible'), event('probe')),
    },
    updates: { notePriority: { priority: event('priority') } },
  },
  'directed-presence': { guards: { isBroadcast: all(on('resource.unavailable'), event('broadcast')) } },
  subscription: {
    guards: { isApproved: context('approved') },
    updates: { noteApproved: { approved: true }, noteUnapproved: { approved: false } },
  },
  roster: {
    guards: { isLast: equals(context('owed'), 1) },
    updates: { notePush: { owed: more('owed') }, noteSettled: { owed: less('owed') } },
  },
  visit: {
    guards: {
      isLate: all(on('room.entered'), flag('isLate')),
      isUntold: all(on('room.entered'), flag('isUntold'), not(flag('isLate'))),
      isByRoom: all(on('room.refused'), flag('isByRoom')),
      isLast: isLastVisit,
      isShown: all(isLastVisit, context('isInside')),
      isUnwelcomed: not(context('isInside')),
      isAnswered: { or: [context('isInside'), all({ '>': [context('requests'), 0] }, isLastVisit)] },
      isSpokenFor: context('isSpokenFor'),
      isWithheld,
      isLastWithheld: all(isLastVisit, isWithheld),
      isLostJoin: all(isLastVisit, on('room.refused'), flag('isInDoubt')),
      isLostAgain: all(isLastVisit, context('isSpokenFor'), isLost),
      isLostLeave: all(isLastVisit, context('isInside'), equals(context('requests'), 0), isLost),
      isChecking: context('isChecking'),
      hasFormer,
      hasOwnWelcome: all(hasFormer, equals(context('visits'), 1), context('isInside'), not(context('isSpokenFor'))),
    },
    updates: {
      noteVisit: { visits: more('visits'), isChecking: false },
      noteRequest: { requests: more('requests'), isChecking: false },
      noteWelcome: {
        requests: { if: [context('isInside'), { max: [0, less('requests')] }, context('requests')] },
        isSpokenFor: isWithheld,
        isInside: true,
      },
      noteRefusal: { requests: { max: [0, less('requests')] } },
      noteEnd: {
        visits: { if: [hasFormer, context('visits'), less('visits')] },
        former: { max: [0, less('former')] },
        isInside: false, isSpokenFor: false,
      },
      noteFormer: { former: openVisits, visits: 0, isSpokenFor: isWithheld, isChecking: false },
      noteExpired: {
        former: 0, requests: 0, isInside: all(context('isInside'), not(context('isSpokenFor'))), isSpokenFor: false,
      },
      noteSpokenFor: { isSpokenFor: true },
      noteRepeatedGoodbye: { isSpokenFor: false },
      noteCheck: { isChecking: true },
      noteNoCheck: { isChecking: false },
      noteNone: { visits: 0, former: 0, requests: 0, isInside: false, isSpokenFor: false, isChecking: false },
    },
  },
  farewell: {
    guards: {
      isRepeated: { '>': [context('requests'), 0] },
      isFirst: all(context('isLeaving'), equals(context('visits'), 0)),
      isLeaving: context('isLeaving'),
      isLastOfFormer: all(equals(context('former'), 1), equals(context('visits'), 0)),
      isOfFormer: { '>': [context('former'), 0] },
      isLast: { '<=': [context('visits'), 1] },
    },
    updates: {
      noteVisit: { visits: more('visits'), isLeaving: false },
      noteLeaving: { isLeaving: true },
      noteEnd: { visits: less('visits') },
      noteFormerEnd: { former: less('former') },
      noteNone: { visits: 0, former: 0, isLeaving: false, requests: 0 },
      noteRequest: { requests: more('requests') },
      noteAnswer: { requests: less('requests') },
      noteFormer: { former: { '+': [context('former'), context('visits')] }, visits: 0, isLeaving: true },
    },
  },
  route: {
    guards: {
      isOwed: { '>': [context('owed'), 0] },
      isLast: { '<=': [context('owed'), 1] },
      isReplaced: context('isReplaced'),
    },
    updates: {
      noteOwed: { owed: more('owed') },
      noteSettled: { owed: { max: [0, less('owed')] } },
      noteReplaced: { isReplaced: true },
    },
  },
  delivery: {
    guards: { isCongested: context('isCongested'), isBehind: all(on('socket.drained'), event('isBehind')) },
    updates: { noteCongested: { isCongested: true }, noteDrained: { isCongested: false } },
  },
  inbox: {
    guards: { isLast: { '<=': [context('copies'), 1] } },
    updates: { noteSent: { copies: more('copies') }, noteSettled: { copies: less('copies') } },
  },
  acknowledged: {
    guards: {
      isTooHigh: all(on('ack.received'), { or: [
        { '>=': [event('h'), context('range.modulus')] },
        { '>': [between(context('acked'), event('h')), between(context('acked'), context('sent'))] },
      ] }),
      isLong: all(
        not(flag('hasMore')),
        { '>=': [{ '+': [between(context('acked'), context('sent')), 1] }, context('range.window')] },
      ),
      isAnswered: { or: [equals(context('sent'), context('asked')), equals(event('h'), context('sent'))] },
      isAwaited: context('isAwaited'),
      isAll: equals(event('h'), context('sent')),
    },
    updates: {
      noteRange: { range: { object: ['modulus', event('modulus'), 'window', event('window')] } },
      noteWritten: { sent: following('sent') },
      noteHandled: { handled: following('handled') },
      noteAcked: { acked: told('h', context('acked')), isAwaited: false },
      noteAwaited: { isAwaited: true },
      noteAsked: { asked: context('sent') },
    },
    params: {
      sendAck: { h: context('handled') },
      forget: { count: between(context('acked'), told('h', context('acked'))) },
      refuseCount: { h: event('h'), sent: context('sent') },
    },
  },
  link: {
    guards: {
      isConnecting: equals({ var: 'state' }, 'opening.connecting'),
      isTlsNext: next('tls'),
      isExternalNext: next('external'),
      isDialbackNext: next('dialback'),
    },
    params: { bounceQueue: { condition: event('condition') } },
  },
  peer: {
    guards: {
      isOffered: all(on('tls.requested'), event('offered')),
      isPermitted: all(on('auth.requested'), event('permitted')),
      isLastProof: isLast('failures', MAX_PROOF_FAILURES),
    },
    updates: { noteFailure: { failures: more('failures') } },
    params: { sendStreamError: fault },
    events: [failed],
  },
  component: {
    guards: { isPermitted: all(on('handshake.received'), event('permitted')) },
    params: { sendStreamError: fault },
    events: [failed],
  },
  notification: {
    guards: {
      isUrgent: all(on('message.sent'), event('isUrgent')),
      isLast: all(on('message.acknowledged'), event('isLast')),
    },
    updates: { noteOverflow: { isOverflowed: true } },
  },
  transport: {
    guards: { isListening: context('isListening') },
    updates: { noteDeaf: { isListening: false } },
    params: { reportFault: fault },
    events: [{ ...failed, type: 'peer.failed' }],
  },
  bosh: { guards: { needsAck: all(on('output.ready'), event('needsAck')), keepsHeld: flag('keepsHeld') } },
  room: {
    guards: {
      isPersistent: all(on('configuration.submitted'), event('persistent')),
      isOccupied: all(on('configuration.submitted'), event('occupied')),
    },
  },
  missed: { guards: { isLast: all(on('position.read'), event('isLast')) } },
  residence: {
    guards: {
      isFound: all(on('store.answered'), event('found')),
      isOccupied: all(on('room.used'), event('occupied')),
      isAtWork: all(on('room.expired'), equals(event('hold'), 'work')),
      isUnsaved: all(on('room.expired'), equals(event('hold'), 'unsaved')),
      isUnstored: all(on('room.expired'), equals(event('hold'), 'unstored')),
    },
  },
  occupant: {
    guards: {
      isLast: event('last'),
      entersAsModerator: all(on('occupant.entered'), isAdministrator(event('affiliation'))),
      entersAsVisitor: all(on('occupant.entered'), event('moderated'), isNobody),
      isToVisitor: equals(event('role'), 'visitor'),
      isToParticipant: equals(event('role'), 'participant'),
      isToModerator: equals(event('role'), 'moderator'),
      isBanned: all(changed, equals(event('to'), 'outcast')),
      isShutOut: all(changed, event('membersOnly'), equals(event('to'), 'none')),
      isPromoted: all(changed, isAdministrator(event('to'))),
      isMade: all(changed, equals(event('to'), 'member')),
      isSilenced: all(changed, isAdministrator(event('from')), equals(event('to'), 'none'), event('moderated'), not(event('membersOnly'))),
      isDemoted: all(changed, isAdministrator(event('from')), { or: [equals(event('to'), 'member'), all(equals(event('to'), 'none'), not(event('membersOnly')))] }),
      isExcluded: all(configured, event('membersOnly'), isNobody),
      isGivenVoice: all(configured, not(event('moderated')), not(all(event('membersOnly'), isNobody))),
    },
  },
  home: { guards: { isMoving: context('isMoving') }, updates: { noteMoving: { isMoving: true } } },
};

/** What a machine says in functions; nothing, where it has none. */
export const portableOf = (name: string): Portable => ({ guards: {}, updates: {}, params: {}, events: [], ...portable[name] });
