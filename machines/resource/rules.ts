/** The table that says which machine of a resource hears of each event first, for the server and for embedders. This is
 *  data, so that `waystate export` can write it. Spec: DESIGN D1, D4, D5, D6, D18.
 *  Not here: who runs it (run.ts), what follows in the other machines (composition.ts). @module */
import type { EventObject } from 'xstate';
import type { DirectedPresenceEvent } from './directed-presence.ts';
import { hasTag } from '../engine/states.ts';
import { presenceExamples, presenceMachine } from '../presence.ts';
import type { PresenceEvent } from '../presence.ts';
import { fixedTimers, timers } from './timers.ts';
import type { Ordered } from '../engine/interpreter.ts';
import { visitMachine } from './visit.ts';
import type { Wiring } from '../wires.ts';
import type { ResourceEffect, ResourceEvent } from './api.ts';
import { welcomes } from './composition.ts';
import { roomEvents } from './expansions.ts';

/** The tag that each named machine must have, and the `timer` that the event must have. */
export type Condition = Readonly<Partial<Record<'session' | 'route' | 'directed' | 'timer', string>>>;

/** An event for a machine: without `event`, the one that has come. `room` is that of the event, each room, or
 *  those that owe a former session a goodbye. */
export interface Send {
  readonly to: 'stream' | 'session' | 'presence' | 'route' | 'directed' | 'visit';
  readonly event?: EventObject;
  readonly room?: 'same' | 'each' | 'former';
  /** The machine's effects are not carried out. */
  readonly isMuted?: true;
}

/** What is done with one type of event. */
export interface Entry {
  /** With these two, the event keeps only its type, those of the flags that are set, and the integers. An integer is
   *  cut to its range, and is 0 if it is missing. */
  readonly flags?: readonly string[];
  readonly integers?: Readonly<Record<string, readonly [least: number, most: number]>>;
  /** Further parameters that it then keeps as they are. */
  readonly keep?: readonly string[];
  /** The state of `directed` in which the event's room begins, if nothing is known of it. Not with `occupants`. */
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

const ofVisit: Entry = { flags: [], ...always(toVisit) };
const toAddress = (event: DirectedPresenceEvent): Send => ({ to: 'directed', event, room: 'same' });

/** The rows for what only the whole server has: a stream that waits for its session, stops, limits, rosters, checks of
 *  other servers' rooms, and clusters. */
const serverEntries = {
  'session.claimed': always({ to: 'session' }),
  'session.resumed': always({ to: 'session' }),
  'session.suspended': always({ to: 'session' }),
  'session.abandoned': always({ to: 'session' }),
  'answer.owed': always({ to: 'route' }),
  'answer.settled': always({ to: 'route' }),
  'route.abandoned': always({ to: 'route' }),
  'route.displaced': always({ to: 'route' }),
  // The server takes directed presence back. With the next three, the address has learnt of it in another way.
  'directed.ended': always(toAddress(roomEvents.gone)),
  'directed.forgotten': always(toAddress(roomEvents.known)),
  'directed.superseded': always(toAddress(roomEvents.heard)),
  'directed.moved': always({ ...toAddress(roomEvents.told), isMuted: true }),
  'room.unreachable': ofVisit,
  'check.due': ofVisit,
  'check.passed': ofVisit,
  'check.ambiguous': ofVisit,
  'check.absent': ofVisit,
  'check.failed': ofVisit,
  'session.replacing': ofVisit,
  'former.expired': always({ to: 'visit', event: roomEvents.expired, room: 'former' }),
} as const satisfies Record<string, Entry>;

/** An event that some table has a row for. */
export type LifecycleEvent =
  | (ResourceEvent & { readonly nick?: string; readonly isJoin?: boolean })
  | { readonly type: keyof typeof serverEntries; readonly room?: string; readonly reason?: string };

/** For a host whose directed presence goes to any address, and to a room as `room/nick` with `isJoin`. */
export interface Occupants {
  /** How many visits are kept of each kind: those that owe a goodbye, have ended, or were not asked for. */
  readonly limit: number;
  /** How long a visit is kept after its end, in milliseconds. */
  readonly keepMs: number;
}

/** The rows, and the settings in which the server and embedders differ. */
export interface Table {
  readonly entries: Readonly<Partial<Record<string, Entry>>>;
  /** Without it every address is a room, any welcome counts as asked for, and the host limits the rooms. */
  readonly occupants?: Occupants;
  /** The time for the rooms' answers to a former session begins anew when its full JID is bound again. */
  readonly restartsWait: boolean;
  /** Other wires than `wires`, to show what they would do. No configuration sets them. */
  readonly wiring?: Wiring | undefined;
}

export const embedderTable: Table = { entries, restartsWait: true };

export const serverTable = (occupants: Occupants): Table => ({
  entries: { ...entries, ...serverEntries },
  occupants,
  restartsWait: false,
});

/** An event with only the parameters that its entry names, if it names any. */
export function trimmed(event: EventObject, { flags, integers, keep = [] }: Entry): EventObject {
  if (flags === undefined && integers === undefined) return event;
  const given = event as unknown as Readonly<Record<string, unknown>>;
  const kept: EventObject & Record<string, unknown> = { type: event.type };
  for (const name of keep) if (given[name] !== undefined) kept[name] = given[name];
  for (const name of flags ?? []) if (given[name]) kept[name] = given[name];
  for (const [name, [least, most]] of Object.entries(integers ?? {}))
    kept[name] = Math.max(least, Math.min(most, Math.trunc(given[name] as number) || 0));
  return kept;
}

const ending = (event: string) => [
  { if: { session: 'ended' }, effects: [{ type: 'abandonRoute' }] },
  { effects: [{ type: 'endSession', params: { event } }] },
];

/** A stream is no part of a resource. These are the effects that a draining or a bound stream orders for it, by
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
