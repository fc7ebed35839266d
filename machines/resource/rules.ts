/** Which machine of a resource hears of each event first, and what `stepResource` does where a server has streams and
 *  a clock. This is data, so that `waystate export` can write it. Spec: DESIGN D1, D4, D5, D6.
 *  Not here: who runs it (step.ts, draft.ts), what follows in the other machines (composition.ts). @module */
import type { EventObject } from 'xstate';
import { hasTag } from '../engine/states.ts';
import { presenceExamples, presenceMachine } from '../presence.ts';
import type { PresenceEvent } from '../presence.ts';
import { fixedTimers, timers } from './timers.ts';
import type { Ordered } from '../interpreter.ts';
import { visitMachine } from '../visit.ts';
import type { ResourceEffect, ResourceEvent } from './api.ts';
import { welcomes } from './composition.ts';
import { roomEvents } from './expansions.ts';

/** The tag that each named machine must have, and the `timer` that the event must have. */
export type Condition = Readonly<Partial<Record<'session' | 'route' | 'directed' | 'timer', string>>>;

/** An event for a machine: without `event`, the one that has come. `room` is that of the event, or each room. */
export interface Send {
  readonly to: 'stream' | 'session' | 'presence' | 'route' | 'directed' | 'visit';
  readonly event?: EventObject;
  readonly room?: 'same' | 'each';
}

/** What is done with one type of event. */
export interface Entry {
  /** With these two, the event keeps only its type, those of the flags that are set, and the integers. An integer is
   *  cut to its range, and is 0 if it is missing. */
  readonly flags?: readonly string[];
  readonly integers?: Readonly<Record<string, readonly [least: number, most: number]>>;
  /** Further parameters that it then keeps as they are. */
  readonly keep?: readonly string[];
  /** The state of `directed` in which the event's room begins, if nothing is known of it. */
  readonly directed?: 'told';
  /** The first whose condition holds is taken. */
  readonly rules: readonly { readonly if?: Condition; readonly send: readonly Send[] }[];
}

const always = (...send: readonly Send[]): Entry => ({ rules: [{ send }] });
const toVisit = { to: 'visit', room: 'same' } as const;
const directed: Entry = {
  flags: [],
  rules: [{ if: { session: 'ended' }, send: [] }, { send: [{ to: 'directed', room: 'same' }] }],
};

const ofPresence = presenceMachine.events
  .filter((type) => type !== 'session.ended' && !fixedTimers.has(type))
  .map((type) => [type, always({ to: 'presence' })]);
const otherFields = [
  ...new Set(presenceExamples.flatMap((event) => (event.type === 'presence.available' ? Object.keys(event) : []))),
].filter((name) => name !== 'type' && name !== 'priority');

export const entries: Readonly<Record<ResourceEvent['type'], Entry>> = {
  ...(Object.fromEntries(ofPresence) as Record<Exclude<PresenceEvent['type'], 'session.ended'>, Entry>),
  'presence.available': {
    integers: { priority: [-128, 127] },
    ...(otherFields.length > 0 && { keep: otherFields }),
    ...always({ to: 'presence' }),
  },
  'directed.available': directed,
  'directed.unavailable': directed,
  'room.entered': {
    // A room is forgotten when it removes the client, and may then take a change of status for a new request to enter.
    directed: 'told',
    rules: welcomes.map(({ event, ...rule }) => ({ ...rule, send: [{ ...toVisit, event }] })),
  },
  'room.refused': { flags: ['isByRoom', 'isInDoubt'], ...always(toVisit) },
  'room.left': { flags: [], ...always(toVisit) },
  'stream.ended': {
    rules: [
      // A detached session has no stream on which a goodbye could arrive.
      { if: { session: 'detached' }, send: [{ to: 'session', event: { type: 'session.abandoned' } }] },
      { send: [{ to: 'session' }] },
    ],
  },
  'stream.lost': always({ to: 'stream' }),
  'resource.replaced': always({ to: 'route', event: { type: 'route.replaced' } }),
  'acks.enabled': always({ to: 'session' }),
  'resumption.enabled': always({ to: 'session', event: { type: 'acks.enabled' } }, { to: 'session' }),
  'session.resumed': always({ to: 'session', event: { type: 'session.claimed' } }, { to: 'session' }),
  'timer.expired': {
    rules: [
      { if: { timer: 'resumptionTimeout' }, send: [timers.resumptionTimeout] },
      { if: { timer: 'drainTimeout', session: 'ended' }, send: [timers.drainTimeout] },
      // While the session lasts, this is the time that rooms had for their goodbyes to a former one.
      { if: { timer: 'drainTimeout' }, send: [{ to: 'visit', event: roomEvents.expired, room: 'each' }] },
      ...[...fixedTimers].map(([timer, { to, event }]) => ({ if: { timer }, send: [{ to, event }] })),
    ],
  },
};

const ending = (event: string) => [
  { if: { session: 'ended' }, effects: [{ type: 'abandonRoute' }] },
  { effects: [{ type: 'endSession', params: { event } }] },
];

/** The embedding server has its own streams. These are the effects that a draining or a bound stream would order, by
 *  its event; the first rule whose condition holds is taken. */
export const streamRules: Readonly<
  Partial<Record<string, readonly { readonly if?: Condition; readonly effects: readonly Ordered[] }[]>>
> = { 'stream.lost': ending('stream.lost'), 'resource.replaced': ending('resource.replaced') };

/** Effects for the client are dropped in a step that begins without a route. */
export const withheld: { readonly if: Condition; readonly effects: readonly ResourceEffect['type'][] } = {
  if: { route: 'closed' },
  effects: ['deliverAnswer', 'speakForRoom'],
};

/** A step without effects is `ignored` if only these machines have taken events, and are as they were. */
export const ignoredIfUnchanged: readonly string[] = ['visit'];

/** What becomes of a room after a step. A step has no clock, so a room is forgotten as soon as its visit has ended. */
export const retentionOf = (visit: { readonly value: unknown }): 'owing' | 'answered' | 'forgotten' =>
  hasTag(visitMachine, visit, 'owing') ? 'owing' : hasTag(visitMachine, visit, 'answered') ? 'answered' : 'forgotten';

/** How many `answered` rooms are kept. */
export const MOST_ANSWERED = 100;

/** A new resource of a full JID takes over one machine of each room from the former, whose route must be closed. */
export const rebinding = {
  if: { route: 'closed' },
  keep: 'visit',
  send: { to: 'visit', event: roomEvents.rebound, room: 'each' },
} as const;
