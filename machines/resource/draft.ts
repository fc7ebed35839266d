/** A resource's plain state while one step changes it, with the effects and transitions so far. Not here: which machine
 *  hears of an event first (rules.ts), and what follows in the others (composition.ts). @module */
import type { AnyStateMachine, EventObject, SnapshotFrom } from 'xstate';
import { hasTag, snapshotAt } from '../engine/states.ts';
import { stepDirectedPresence } from '../directed-presence.ts';
import { stepFarewell } from '../farewell.ts';
import type { Ordered, Snapshot } from '../interpreter.ts';
import { stepPresence } from '../presence.ts';
import { stepRoute } from '../route.ts';
import { stepSession } from '../session.ts';
import type { Stepper } from '../step.ts';
import { stepVisit } from '../visit.ts';
import type { ResourceEffect, ResourceState, ResourceVisit } from './api.ts';
import { dispatch } from './composition.ts';
import type { Host } from './composition.ts';
import { farewellOf, visitOf } from './farewell-view.ts';
import { MOST_ANSWERED, retentionOf, streamRules, withheld } from './rules.ts';
import type { Condition, Send } from './rules.ts';

export const steppers = {
  session: stepSession,
  presence: stepPresence,
  route: stepRoute,
  directed: stepDirectedPresence,
  visit: stepVisit,
  farewell: stepFarewell,
} as const satisfies Record<string, object> as unknown as Readonly<Record<MachineName, Stepper<AnyStateMachine>>>;

export type MachineName = 'session' | 'presence' | 'route' | 'directed' | 'visit' | 'farewell';

export interface AnyPlainState {
  readonly value: unknown;
  readonly context: unknown;
}

/** One machine's part in a step. */
export interface Taken {
  readonly machine: MachineName;
  readonly room?: string;
  readonly event: EventObject;
  readonly before: AnyPlainState;
  readonly after: AnyPlainState;
}

/** The format of the states that this release makes. */
export const VERSION = 2;

export const plain = <S extends AnyPlainState>({ value, context }: S): Pick<S, 'value' | 'context'> => ({
  value,
  context,
});

/** The machines of a room that has been told nothing. */
export const initialRoom = { directed: plain(stepDirectedPresence.initial), visit: plain(stepVisit.initial) };

/** The visits of a state of any version. */
export const visitsOf = ({ visits, rooms }: ResourceState): readonly ResourceVisit[] =>
  visits ?? rooms.map(({ room, directed, farewell }) => ({ room, directed, visit: visitOf(farewell) }));

/** @throws Error if the machine has no such state */
export const resolve = <M extends AnyStateMachine>({ machine }: Stepper<M>, { value, context }: AnyPlainState) =>
  ({ ...snapshotAt(machine, value), context }) as SnapshotFrom<M>;

export const snapshotOf = (machine: MachineName, state: AnyPlainState): Snapshot => resolve(steppers[machine], state);

export class Draft implements Host<string> {
  readonly effects: ResourceEffect[] = [];
  readonly taken: Taken[] = [];
  readonly #machines: Pick<ResourceState, 'session' | 'presence' | 'route'>;
  readonly #rooms: Map<string, ResourceVisit>;
  readonly #isWithholding: boolean;

  constructor(state: ResourceState) {
    const { session, presence, route } = state;
    this.#machines = { session, presence, route };
    this.#rooms = new Map(visitsOf(state).map((each) => [each.room, { ...each }]));
    this.#isWithholding = this.holds(withheld.if);
  }

  /** The state so far, without the rooms that are forgotten. */
  get state(): ResourceState {
    const all = [...this.#rooms.values()];
    const owing = all.filter(({ visit }) => retentionOf(visit) === 'owing');
    const answered = all.filter(({ visit }) => retentionOf(visit) === 'answered');
    return {
      version: VERSION,
      ...this.#machines,
      visits: [...owing, ...answered.slice(-MOST_ANSWERED)],
      rooms: owing.map(({ room, directed, visit }) => ({ room, directed, farewell: farewellOf(visit) })),
    };
  }

  /** @param directed what a room counts as having been told, if nothing is known of it */
  room(room: string, directed = initialRoom.directed): ResourceVisit {
    const state = this.#rooms.get(room) ?? { room, directed, visit: initialRoom.visit };
    this.#rooms.set(room, state);
    return state;
  }

  /** @param event the one that has come, for what a condition says of its room and its timer */
  holds(condition: Condition = {}, event?: { readonly room?: string; readonly timer?: string }): boolean {
    const { session, route, directed, timer } = condition;
    return (
      (session === undefined || hasTag(steppers.session.machine, this.#machines.session, session))
      && (route === undefined || hasTag(steppers.route.machine, this.#machines.route, route))
      && (directed === undefined
        || hasTag(steppers.directed.machine, this.room(event?.room as string).directed, directed))
      && (timer === undefined || timer === event?.timer)
    );
  }

  /** Sends what a rule says.
   *  @param event what is sent unless the rule has its own
   *  @param room that of the event which has come */
  follow(send: Send, event: EventObject, room?: string): void {
    const wire = { to: send.to, event: send.event ?? event };
    if (send.room === undefined) return this.send(wire);
    for (const each of send.room === 'each' ? this.rooms() : [room as string]) this.send({ ...wire, room: each });
  }

  send(wire: { readonly to: MachineName | 'stream'; readonly event: EventObject; readonly room?: string }): void {
    const { to: machine, event, room } = wire;
    if (machine === 'stream') return dispatch(this, wire, this.#effectsOfStream(event));
    const states = (room === undefined ? this.#machines : this.room(room)) as Partial<Record<MachineName, unknown>>;
    const before = states[machine] as AnyPlainState;
    const { state, effects, ignored } = steppers[machine](snapshotOf(machine, before), event);
    if (ignored) return;
    const after = (states[machine] = plain(state as AnyPlainState));
    this.taken.push({ machine, ...(room !== undefined && { room }), event, before, after });
    dispatch(this, wire, effects);
  }

  perform(effect: ResourceEffect): void {
    if (!this.#isWithholding || !withheld.effects.includes(effect.type)) this.effects.push(effect);
  }

  rooms(): Iterable<string> {
    return this.#rooms.keys();
  }

  #effectsOfStream({ type }: EventObject): readonly Ordered[] {
    return streamRules[type]?.find((rule) => this.holds(rule.if))?.effects ?? [];
  }
}
