/** Which visits a resource keeps, by the settings of its table (rules.ts). Spec: XEP-0045 §7, DESIGN D5; decision 0011.
 *  Not here: what happens in a visit (./visit.ts). @module */
import { isOwing, stepVisit } from './visit.ts';
import type { RoomWire } from './composition.ts';
import { roomEvents } from './expansions.ts';
import { isGone, isStaying, isVisiting, owingRooms, roomsWhere } from './record.ts';
import type { ResourceRecord, Visit } from './record.ts';
import { MOST_ANSWERED, retentionOf } from './rules.ts';
import type { Occupants } from './rules.ts';

/** The step at hand. */
interface Run {
  readonly resource: ResourceRecord;
  readonly at: number;
  send(wire: RoomWire<string>): void;
}

const hasEnded = (state: Visit['state']): boolean => state.hasTag('left') || state.hasTag('answered');

/** Makes a visit the newest, also where its room was visited before. */
export function renew(resource: ResourceRecord, room: string): Visit {
  const visits = (resource.visits ??= new Map<string, Visit>());
  const visit = visits.get(room) ?? { state: stepVisit.initial };
  visits.delete(room);
  visits.set(room, visit);
  return visit;
}

/** Forgets a room after a step in which its visit has ended. Without a clock that happens at once.
 *  @param before the state of the visit before that step */
export function retain(run: Run, room: string, before: Visit['state'], hasClock: boolean): void {
  const { resource } = run;
  const { visits, directed } = resource;
  const visit = visits?.get(room);
  if (visits === undefined || visit === undefined) return;
  // No route is left whose end would forget the room.
  if (hasClock && isGone(resource) && hasEnded(visit.state)) run.send({ to: 'visit', event: roomEvents.closed, room });
  const { state } = visit;
  if (hasClock) return void (state.hasTag('none') && visits.delete(room));
  const forget = (each: string): unknown => visits.delete(each) && directed?.delete(each);
  const [was, is] = [retentionOf(before), retentionOf(state)];
  if (is === 'forgotten') forget(room);
  else if (is === 'owing' && was === 'answered') renew(resource, room);
  else if (is === 'answered' && was !== 'answered') {
    const others = roomsWhere(resource, (each) => each.hasTag('answered')).filter((each) => each !== room);
    if (others.length >= MOST_ANSWERED) forget(room);
    else for (const each of others) renew(resource, each);
  }
}

/** The visit that a welcome concerns. Anybody can send one unasked, so that displaces no other visit.
 *  @returns undefined if too many have done so */
export function welcomed(run: Run, settings: Occupants, room: string, isAsked: boolean): Visit | undefined {
  const { resource } = run;
  expireIfLeft(run, settings, room);
  const known = resource.visits?.get(room);
  if (known !== undefined && (isOwing(known.state) || (!isAsked && known.state.hasTag('unrequested')))) return known;
  if (known !== undefined || isAsked) return admit(run, settings, room);
  const unrequested = roomsWhere(resource, (state) => state.hasTag('unrequested'));
  return unrequested.length < settings.limit ? renew(resource, room) : undefined;
}

/** The visit to a room that may be about to owe a goodbye. */
export function admit(run: Run, settings: Occupants, room: string): Visit {
  const { visits } = run.resource;
  for (const each of visits?.keys() ?? []) expireIfLeft(run, settings, each);
  if ((visits?.size ?? 0) >= settings.limit) makeRoom(run, settings, room);
  return renew(run.resource, room);
}

function expireIfLeft(run: Run, { keepMs }: Occupants, room: string): void {
  const { state, leftAt = 0 } = run.resource.visits?.get(room) ?? {};
  if (state?.hasTag('left') !== true || run.at - leftAt < keepMs) return;
  run.send({ to: 'visit', event: roomEvents.expired, room });
  retain(run, room, state, true);
}

/** Rooms that the resource is in are among those that it may tell, so only such as never answer a leave can be more.
 *  The first of them is spoken for, as at the end of a drain. */
function makeRoom(run: Run, { limit }: Occupants, room: string): void {
  const { resource } = run;
  const owing = owingRooms(resource);
  const silent = owing.length < limit ? undefined : owing.find((each) => !isStaying(resource, each));
  if (silent !== undefined) {
    const event = isVisiting(resource, silent) ? ({ type: 'room.unreachable' } as const) : roomEvents.expired;
    run.send({ to: 'visit', event, room: silent });
  }
  const ended = roomsWhere(resource, hasEnded).filter((each) => each !== room);
  if (ended[0] !== undefined && ended.length >= limit) resource.visits?.delete(ended[0]);
}
