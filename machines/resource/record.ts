/** The states of one resource's machines, which a step changes in place, and what they say of its rooms. Not here: the
 *  step (run.ts), their JSON (saved.ts). @module */
import { stepDirectedPresence } from './directed-presence.ts';
import { viewOf } from './view.ts';
import { isOwing } from './visit.ts';
import type { stepVisit } from './visit.ts';
import { initialStates } from './composition.ts';

export interface Visit {
  state: typeof stepVisit.initial;
  /** Where the table has `occupants`: the nick under which the room knows the resource, as far as anybody has said. */
  nick?: string;
  /** There too: when the machine has entered `left`, in milliseconds. */
  leftAt?: number;
}

export class ResourceRecord {
  session = initialStates.session;
  presence = initialStates.presence;
  route = initialStates.route;
  /** What was told to whom by directed presence, by the address that was told. */
  directed: Map<string, typeof stepDirectedPresence.initial> | undefined;
  /** By room, the oldest first. They may outlive the route (decision 0011). */
  visits: Map<string, Visit> | undefined;

  get hasEnded(): boolean {
    return this.session.hasTag('ended');
  }

  get isDraining(): boolean {
    return viewOf(this.route.value, this.presence.value).isDraining;
  }

  /** It has said that it is available, to whomever. */
  get isAvailable(): boolean {
    return viewOf(this.route.value, this.presence.value).isAvailable;
  }

  get hasOptedOut(): boolean {
    return viewOf(this.route.value, this.presence.value).hasOptedOut;
  }

  get priority(): number {
    return this.presence.context.priority;
  }
}

/** Only a wrong wiring closes the route of a session that goes on. */
export const isGone = ({ route, hasEnded }: ResourceRecord): boolean => hasEnded && route.hasTag('closed');

export const directedAt = ({ directed }: ResourceRecord, address: string): typeof stepDirectedPresence.initial =>
  directed?.get(address) ?? stepDirectedPresence.initial;

/** The rooms whose visit is in certain states, the oldest first. */
export function roomsWhere({ visits }: ResourceRecord, holds: (state: Visit['state']) => boolean): string[] {
  const rooms: string[] = [];
  visits?.forEach(({ state }, room) => holds(state) && rooms.push(room));
  return rooms;
}

/** The rooms that owe a goodbye to any session of the full JID. */
export const owingRooms = (resource: ResourceRecord): string[] => roomsWhere(resource, isOwing);

/** Those that owe one to a former session. */
export const formerRooms = (resource: ResourceRecord): string[] =>
  roomsWhere(resource, ({ context }) => context.former > 0);

/** Whether a room owes a goodbye to the present session. */
export const isVisiting = ({ visits }: ResourceRecord, room: string): boolean =>
  (visits?.get(room)?.state.context.visits ?? 0) > 0;

/** Whether the session has asked to enter a room, or is in, and has not left. */
export const isStaying = (resource: ResourceRecord, room: string): boolean =>
  isVisiting(resource, room) && resource.visits?.get(room)?.state.hasTag('leaving') === false;
