/** All that a full JID knows of one room: whether it has asked to enter, is in, or has left, and what the room still
 *  owes it. A room answers in order, so each answer concerns the oldest visit that the room has not ended.
 *  Spec: XEP-0045 §7, XEP-0410 §3.2, RFC 6120 §10.1, DESIGN D1, D5. Not here: what the resource has told the room
 *  (directed-presence.ts), how long its route waits (route.ts), the room itself (room.ts). @module */
import { assign, setup } from 'xstate';
import type { StateValueFrom } from 'xstate';
import { stepOf } from '../engine/step.ts';
import type { Cite } from '../engine/step.ts';

/** What the resource tells the room, what comes back, and what becomes of the resource. */
export type VisitEvent =
  | { readonly type: 'directed.available' }
  /** By the client itself, or because the resource has become unavailable or has gone. */
  | { readonly type: 'directed.unavailable' }
  /** The room shows the occupant itself (status 110). `isUntold`: the resource has not told the room that it is there,
   *  or has taken that back. `isLate`: the session has ended. */
  | { readonly type: 'room.entered'; readonly isUntold?: boolean; readonly isLate?: boolean }
  /** Presence comes back as an error. `isByRoom`: the room has sent it, and will answer what follows. `isInDoubt`: a
   *  link has timed out, so the presence may have arrived. */
  | { readonly type: 'room.refused'; readonly isByRoom?: boolean; readonly isInDoubt?: boolean }
  /** The room says that the occupant has left, of its own will or not. */
  | { readonly type: 'room.left' }
  /** The server gives the room up: it has been away too long, or is blocked. */
  | { readonly type: 'room.unreachable' }
  /** Stanzas from the room may have been lost. */
  | { readonly type: 'check.due' }
  /** The answer to a check does not say that the resource is out. */
  | { readonly type: 'check.passed' }
  /** The room knows nobody of this nick. The nick may have changed, or the room may be gone. */
  | { readonly type: 'check.ambiguous' }
  /** The resource is certainly no occupant. */
  | { readonly type: 'check.absent' }
  /** Any other error: the resource is probably no occupant. */
  | { readonly type: 'check.failed' }
  /** The session is about to be replaced, and the room will certainly say goodbye, though too late. */
  | { readonly type: 'session.replacing' }
  /** The full JID has been bound again: what is owed, is owed to a route that is gone. */
  | { readonly type: 'session.replaced' }
  /** The route can wait for the room no longer. */
  | { readonly type: 'wait.ended' }
  | { readonly type: 'route.closed' }
  /** A working room would have answered a former session, or a request that crossed its goodbye, by now. */
  | { readonly type: 'visit.expired' };

/** The events with data, as the checks send them: one for each answer that a guard can give. */
export const visitExamples: readonly VisitEvent[] = [
  { type: 'room.entered' },
  { type: 'room.entered', isUntold: true },
  { type: 'room.entered', isLate: true },
  { type: 'room.refused' },
  { type: 'room.refused', isByRoom: true },
  { type: 'room.refused', isInDoubt: true },
];

/** What the states can't say, since a client may leave and come back many times before the room answers. */
export interface VisitContext {
  /** Visits of this session that the room has not ended. */
  readonly visits: number;
  /** Those of former sessions, which it ends first. */
  readonly former: number;
  /** Further requests to enter, sent before the room had answered the first. They count for the newest visit: if one
   *  was of an earlier visit, that ends too soon, and the room's welcome begins it anew. */
  readonly requests: number;
  /** The room has welcomed the oldest of these visits. */
  readonly isInside: boolean;
  /** The server has said the goodbye that the room will send next, so that one is not passed on. */
  readonly isSpokenFor: boolean;
  /** A check is under way, and nothing has happened since that would outdate its answer. */
  readonly isChecking: boolean;
}

const unvisited: VisitContext = {
  visits: 0,
  former: 0,
  requests: 0,
  isInside: false,
  isSpokenFor: false,
  isChecking: false,
};

const entering = { spec: 'XEP-0045 §7.2' } as const;
const exiting = { spec: 'XEP-0045 §7.14' } as const;
const speaking = { spec: ['XEP-0045 §7.14', 'DESIGN D5'] } as const;
const checking = { spec: 'XEP-0410 §3.2' } as const;
const rebinding = { spec: ['RFC 6120 §10.1', 'DESIGN D1'] } as const;

const [none, left, spokenFor] = ['#visit.outside.none', '#visit.outside.left', '#visit.outside.spokenFor'];
const [asked, present] = ['#visit.visiting.asked', '#visit.visiting.present'];

const begun = ['noteVisit', 'oweAnswer'] as const;
const welcomed = [...begun, 'noteWelcome', 'deliverAnswer'] as const;
// The client reads the last word first, because that may be the last thing for which its route waits.
const ended = ['noteNone', 'deliverAnswer', 'settleAnswer'] as const;
const spoken = ['noteNone', 'speakForRoom', 'settleAnswer'] as const;
// The server leaves the room, so that its goodbye is true.
const abandoned = ['noteNone', 'leaveRoom', 'speakForRoom', 'settleAnswer'] as const;
const ping = { meta: checking, actions: ['noteCheck', 'sendPing'] } as const;

/** A request to enter has crossed the end of the visit, and a leave has followed it. */
const crossing = { target: '#visit.visiting.leaving', guard: 'isUntold', meta: entering, actions: welcomed } as const;

/** The client has had the answer to its last presence, and is spared a second one. */
const answered = {
  'directed.available': { target: asked, meta: entering, actions: [...begun, 'noteSpokenFor'] },
  'room.refused': [{ target: left, guard: 'isByRoom', meta: entering, actions: 'deliverAnswer' }, { meta: speaking }],
  'room.left': { target: left, meta: speaking },
  'route.closed': { target: none, meta: rebinding },
} as const;

/** An error that ends no visit: it answers a repeated request, or a change of nick or status. */
const harmless = [
  { guard: 'isWithheld', meta: speaking, actions: 'noteRefusal' },
  { guard: 'isAnswered', meta: entering, actions: ['noteRefusal', 'deliverAnswer'] },
] as const;

/** What the server asks of a state. */
type VisitTag =
  | 'none'
  | 'left'
  | 'inDoubt'
  | 'unrequested'
  | 'present'
  | 'leaving'
  | 'owedToFormer'
  /** The room owes a goodbye to some session of the full JID. */
  | 'owing'
  /** The room owes nothing, and may still repeat an answer that the client has had. */
  | 'answered'
  /** The room has shown the client in, and it has not left. */
  | 'inRoom';

/** The statechart; {@link stepVisit} advances it.
 *  @example
 *  import { createActor } from 'xstate';
 *  const garden = createActor(visitMachine).start();
 *  garden.send({ type: 'directed.available' });
 *  garden.send({ type: 'room.entered' });
 *  garden.getSnapshot().value; // { visiting: 'present' } */
export const visitMachine = setup({
  types: { context: {} as VisitContext, events: {} as VisitEvent, tags: '' as VisitTag, meta: {} as Cite },
  actions: {
    /** The room owes this session a goodbye: its route waits for it. */
    oweAnswer: () => {},
    /** The room owes this session nothing more. */
    settleAnswer: () => {},
    /** Pass the room's presence to the client. */
    deliverAnswer: () => {},
    /** Tell the client in the room's name that it has left (status 110 and 333). */
    speakForRoom: () => {},
    /** Tell the room in the client's name that it is gone. */
    leaveRoom: () => {},
    /** Ping the occupant through the room. */
    sendPing: () => {},
    /** Ask whether the room still exists. */
    sendLookup: () => {},
    noteVisit: assign({ visits: ({ context }) => context.visits + 1, isChecking: false }),
    noteRequest: assign({ requests: ({ context }) => context.requests + 1, isChecking: false }),
    noteWelcome: assign(({ context: { requests, isInside, isSpokenFor } }) => ({
      requests: isInside ? Math.max(0, requests - 1) : requests,
      isSpokenFor: isSpokenFor && isInside,
      isInside: true,
    })),
    noteRefusal: assign({ requests: ({ context }) => Math.max(0, context.requests - 1) }),
    noteEnd: assign(({ context: { visits, former } }) => ({
      visits: former > 0 ? visits : visits - 1,
      former: Math.max(0, former - 1),
      isInside: false,
      isSpokenFor: false,
    })),
    noteFormer: assign(({ context: { visits, former, isInside, isSpokenFor } }) => ({
      former: former + visits,
      visits: 0,
      isSpokenFor: isSpokenFor && isInside,
      isChecking: false,
    })),
    noteExpired: assign(({ context: { isInside, isSpokenFor } }) => ({
      former: 0,
      requests: 0,
      isInside: isInside && !isSpokenFor,
      isSpokenFor: false,
    })),
    noteSpokenFor: assign({ isSpokenFor: true }),
    noteRepeatedGoodbye: assign({ isSpokenFor: false }),
    noteCheck: assign({ isChecking: true }),
    noteNoCheck: assign({ isChecking: false }),
    noteNone: assign(unvisited),
  },
  guards: {
    isLate: ({ event }) => event.type === 'room.entered' && event.isLate === true,
    isUntold: ({ event }) => event.type === 'room.entered' && event.isUntold === true && event.isLate !== true,
    isByRoom: ({ event }) => event.type === 'room.refused' && event.isByRoom === true,
    isLast: ({ context }) => isLast(context),
    isShown: ({ context }) => isLast(context) && context.isInside,
    isUnwelcomed: ({ context }) => !context.isInside,
    isAnswered: ({ context }) => context.isInside || (context.requests > 0 && isLast(context)),
    isSpokenFor: ({ context }) => context.isSpokenFor,
    isWithheld: ({ context }) => isWithheld(context),
    isLastWithheld: ({ context }) => isLast(context) && isWithheld(context),
    isLostJoin: ({ context, event }) => isLast(context) && event.type === 'room.refused' && event.isInDoubt === true,
    isLostAgain: ({ context, event }) => isLast(context) && context.isSpokenFor && isLost(event),
    isLostLeave: ({ context, event }) => isLast(context) && context.isInside && context.requests === 0 && isLost(event),
    isChecking: ({ context }) => context.isChecking,
    hasFormer: ({ context }) => context.former > 0,
    hasOwnWelcome: ({ context: { visits, former, isInside, isSpokenFor } }) =>
      former > 0 && visits === 1 && isInside && !isSpokenFor,
  },
}).createMachine({
  id: 'visit',
  context: unvisited,
  initial: 'outside',
  states: {
    outside: {
      description: 'The room owes nothing.',
      meta: { spec: 'DESIGN D5' },
      initial: 'none',
      on: {
        'directed.available': { target: asked, meta: entering, actions: begun },
        'room.entered': [
          // A route that drains takes on nothing more to wait for, so its client must not read that it is in.
          { guard: 'isLate', meta: speaking, actions: 'leaveRoom' },
          { target: present, meta: entering, actions: welcomed },
        ],
        'room.refused': { meta: entering, actions: 'deliverAnswer' },
        'room.left': { meta: exiting, actions: 'deliverAnswer' },
      },
      states: {
        none: {
          tags: 'none',
          description: 'Nothing is known of the room.',
          meta: { spec: 'DESIGN D5' },
          on: {
            'room.entered': { target: 'unrequested', guard: 'isUntold', meta: entering, actions: 'deliverAnswer' },
          },
        },
        left: {
          tags: 'left',
          description: 'The visit has just ended. A request to enter may have crossed its end.',
          meta: exiting,
          on: {
            'room.entered': crossing,
            'visit.expired': { target: 'none', meta: exiting },
            'route.closed': { target: 'none', meta: rebinding },
          },
        },
        inDoubt: {
          tags: ['inDoubt', 'answered'],
          description: 'A request to enter has timed out, and the server has withdrawn it. It may have arrived.',
          meta: { spec: ['RFC 6120 §10.4.3', 'XEP-0045 §7.2'] },
          on: { ...answered, 'room.entered': crossing },
        },
        spokenFor: {
          tags: 'answered',
          description: 'The server has told the client that it has left. The room may still say so itself.',
          meta: speaking,
          on: { ...answered, 'room.entered': { guard: 'isUntold', meta: speaking } },
        },
        unrequested: {
          tags: ['unrequested', 'inRoom'],
          description: 'The room has shown the client in unasked. Anybody can send that, so the route does not wait.',
          meta: speaking,
          on: {
            'directed.available': { target: present, meta: entering, actions: [...begun, 'noteWelcome'] },
            'room.entered': { guard: 'isUntold', meta: entering, actions: 'deliverAnswer' },
            'room.left': { target: 'none', meta: exiting, actions: 'deliverAnswer' },
            'wait.ended': { target: 'none', meta: speaking, actions: 'speakForRoom' },
            'route.closed': { target: 'none', meta: speaking, actions: 'speakForRoom' },
          },
        },
      },
    },
    visiting: {
      tags: 'owing',
      description: 'The room owes this session a goodbye.',
      meta: { spec: ['XEP-0045 §7.14', 'DESIGN D5'] },
      initial: 'asked',
      on: {
        'room.entered': [
          { guard: 'isWithheld', meta: speaking, actions: 'noteWelcome' },
          { meta: entering, actions: ['noteWelcome', 'deliverAnswer'] },
        ],
        'room.refused': [
          ...harmless,
          { target: 'outside.inDoubt', guard: 'isLostJoin', meta: entering, actions: [...ended, 'leaveRoom'] },
          { target: spokenFor, guard: 'isLostAgain', meta: speaking, actions: ended },
          { target: left, guard: 'isLast', meta: entering, actions: ended },
          { meta: entering, actions: ['noteEnd', 'deliverAnswer'] },
        ],
        'room.left': [
          { guard: 'isWithheld', meta: speaking, actions: 'noteEnd' },
          { guard: 'isSpokenFor', meta: speaking, actions: 'noteRepeatedGoodbye' },
          { guard: 'isUnwelcomed', meta: exiting, actions: 'deliverAnswer' },
          { target: left, guard: 'isLast', meta: exiting, actions: ended },
          { meta: exiting, actions: ['noteEnd', 'deliverAnswer'] },
        ],
        'room.unreachable': { target: spokenFor, meta: speaking, actions: abandoned },
        'check.due': ping,
        'check.passed': { guard: 'isChecking', meta: checking, actions: 'noteNoCheck' },
        'check.ambiguous': { meta: checking, actions: ['noteCheck', 'sendLookup'] },
        'check.absent': [{ target: left, guard: 'isChecking', meta: checking, actions: spoken }, ping],
        'check.failed': [{ target: spokenFor, guard: 'isChecking', meta: checking, actions: abandoned }, ping],
        'session.replacing': {
          target: 'owedToFormer',
          guard: 'isShown',
          meta: speaking,
          actions: ['noteFormer', 'noteSpokenFor', 'speakForRoom', 'settleAnswer'],
        },
        'session.replaced': { target: 'owedToFormer', meta: rebinding, actions: 'noteFormer' },
        'wait.ended': { meta: speaking, actions: 'speakForRoom' },
        'visit.expired': { guard: 'hasFormer', meta: rebinding, actions: 'noteExpired' },
      },
      states: {
        asked: {
          description: 'The resource has asked to enter; the room has not shown it in yet.',
          meta: entering,
          on: {
            'directed.available': [
              // The room answers each request, and may refuse one and grant the next.
              { guard: 'isUnwelcomed', meta: entering, actions: 'noteRequest' },
              { guard: 'isChecking', meta: checking, actions: 'noteNoCheck' },
            ],
            'directed.unavailable': { target: 'leaving', meta: exiting },
            'room.entered': {
              target: 'present',
              guard: 'isLast',
              meta: entering,
              actions: ['noteWelcome', 'deliverAnswer'],
            },
            'visit.expired': { target: 'present', guard: 'hasOwnWelcome', meta: rebinding, actions: 'noteExpired' },
          },
        },
        present: {
          tags: ['present', 'inRoom'],
          description: 'The room counts the resource among its occupants.',
          meta: entering,
          on: {
            // If the room has lost the occupant, it takes this for a new request to enter.
            'directed.available': { guard: 'isChecking', meta: checking, actions: 'noteNoCheck' },
            'directed.unavailable': { target: 'leaving', meta: exiting },
          },
        },
        leaving: {
          tags: 'leaving',
          description: 'The resource has left, and the room has not said so yet.',
          meta: exiting,
          on: {
            'directed.available': { target: 'asked', meta: entering, actions: 'noteVisit' },
            'room.refused': { target: spokenFor, guard: 'isLostLeave', meta: speaking, actions: spoken },
          },
        },
      },
    },
    owedToFormer: {
      tags: ['owedToFormer', 'owing'],
      description: 'The room owes a goodbye to a former session of the full JID, and nothing to this one.',
      meta: rebinding,
      on: {
        'directed.available': { target: asked, meta: entering, actions: begun },
        // The route would not wait for the goodbye that follows, so its client must not read that it is in.
        'room.entered': { meta: rebinding, actions: 'noteWelcome' },
        'room.refused': [
          ...harmless,
          { target: none, guard: 'isLast', meta: rebinding, actions: ['noteNone', 'deliverAnswer'] },
          { meta: rebinding, actions: ['noteEnd', 'deliverAnswer'] },
        ],
        'room.left': [
          { target: none, guard: 'isLastWithheld', meta: speaking, actions: 'noteNone' },
          { guard: 'isWithheld', meta: speaking, actions: 'noteEnd' },
          { guard: 'isUnwelcomed', meta: rebinding, actions: 'deliverAnswer' },
          { target: none, guard: 'isLast', meta: rebinding, actions: ['noteNone', 'deliverAnswer'] },
          { meta: rebinding, actions: ['noteEnd', 'deliverAnswer'] },
        ],
        'visit.expired': { target: none, meta: rebinding, actions: 'noteNone' },
      },
    },
  },
});

/** Whether only one visit is open. */
function isLast({ visits, former }: VisitContext): boolean {
  return visits + former === 1;
}

function isLost(event: VisitEvent): boolean {
  return event.type === 'room.refused' && event.isByRoom !== true;
}

/** Whether the room still speaks to a session that has had its goodbye. None of its presence is passed on then. */
export function isWithheld({ isSpokenFor, isInside }: VisitContext): boolean {
  return isSpokenFor && isInside;
}

/** Advances what one full JID knows of one room by one event; performs nothing.
 *  @example
 *  let { state } = stepVisit(stepVisit.initial, { type: 'directed.available' });
 *  ({ state } = stepVisit(state, { type: 'room.entered' }));
 *  ({ state } = stepVisit(state, { type: 'directed.unavailable' }));
 *  // Juliet's leave comes back as an error, so the server says the room's goodbye.
 *  stepVisit(state, { type: 'room.refused' }).effects; // [{ type: 'speakForRoom' }, { type: 'settleAnswer' }] */
export const stepVisit = stepOf(visitMachine);

/** The state of a visit. */
export interface VisitState {
  readonly value: StateValueFrom<typeof visitMachine>;
  readonly context: VisitContext;
}

/** Whether the room owes a goodbye to any session of the full JID. */
export const isOwing = ({ context }: VisitState): boolean => context.visits + context.former > 0;
