/** What rooms owe to the resources of this server: the word that they have left. The rooms may be anywhere; what is known of
 *  them is what a client tells them and what they answer. Spec: XEP-0045 §7.2, §7.14, DESIGN D1, D5, THEOREMS T2.
 *  Not here: when an answer is owed (machines/farewell.ts), how long a route waits for it (machines/route.ts), the rooms of
 *  this server (rooms/). @module */
import { Element } from 'ltx';
import type { BareJid, FullJid } from '../../../machines/vocabulary.ts';
import { stepFarewell } from '../../../machines/farewell.ts';
import type { FarewellEvent } from '../../../machines/farewell.ts';
import { wires } from '../../../machines/wires.ts';
import type { Resource } from '../state/resources.ts';
import type { Farewell } from '../state/presence-records.ts';
import { parseJid } from '../stanzas/jid.ts';
import type { Jid } from '../stanzas/jid.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { write } from '../kernel/write.ts';
import { put, releasePresence } from '../messages/held.ts';
import { admits } from '../privacy/filter.ts';
import { Recent } from '../recent.ts';
import { detached } from '../xml/detached.ts';
import { NS } from '../xml/namespaces.ts';
import { serialize } from '../xml/writer.ts';
import { forget, moveWithin, part, partFromRoom, toldInRoom } from './told.ts';
import type { Home } from '../kernel/home.ts';
import { parcelOf } from '../state/parcel.ts';

/** When each room had its last word for a resource. A request to enter may have crossed that word. */
const settledAt = new WeakMap<Resource, Recent<number>>();

/** The client has told somebody of itself by directed presence; a room is known by the join, or has been joined before.
 *  @param to whom; rooms are told at a full JID */
export function tellRoom(kernel: Kernel, resource: Resource, to: Jid, presence: Element): void {
  if (to.resource === undefined) return;
  const isAvailable = presence.attrs.type === undefined;
  const known = kernel.farewells.get(resource.jid)?.get(to.bare);
  if (known === undefined && (!isAvailable || presence.getChild('x', NS.muc) === undefined)) return;
  const farewell = known ?? begin(kernel, resource.jid, to);
  kernel.reconciler?.watch(resource.account.jid, to);
  if (isAvailable) delete farewell.checkId;
  // An occupant that asks for another nick keeps its own until the room says otherwise (XEP-0045 §7.6).
  const isIn = farewell.state.value === 'present' && !farewell.state.context.isLeaving;
  if (isAvailable && !isIn) farewell.nick = to.resource;
  // The room will answer each request, and may refuse one and grant the next.
  const isRepeated = known !== undefined && farewell.state.value === 'asked' && !farewell.state.context.isLeaving;
  advance(kernel, resource.jid, to.bare, farewell, { type: !isAvailable ? 'directed.unavailable' : isRepeated ? 'directed.repeated' : 'directed.available' });
}

/** Somebody's presence has been put on a route: it may be what a room has owed, or the word of somebody who parts. */
export function hearRoom(kernel: Kernel, to: Jid, presence: Element): void {
  const from = parseJid(presence.attrs.from ?? '');
  if (from === undefined) return;
  const farewell = from.resource === undefined || to.full === undefined ? undefined : kernel.farewells.get(to.full)?.get(from.bare) ?? foundIn(kernel, to.full, from, presence);
  noteUnrequestedVisit(kernel, to, from, presence, farewell);
  if (farewell === undefined || from.resource === undefined || to.full === undefined) return hearParting(kernel, to, from, presence);
  const event = eventOf(presence, from, farewell);
  if (event === undefined) return;
  const resource = resourceOf(kernel, to.full);
  if (event.type === 'room.entered') {
    // What the room says late, of a nick that the client has left it under since, makes nobody believe anew.
    if (resource !== undefined && isPresentVisit(farewell))
      moveWithin(kernel, resource, `${from.bare}/${farewell.nick}`, from);
    resource?.parted?.delete(`${from.bare}/${from.resource}`); // it was put out, and came in anew meanwhile
    if (resource !== undefined) kernel.reconciler?.watch(resource.account.jid, from);
    farewell.nick = from.resource;
    delete farewell.unreachableSince;
  } else if (event.type === 'room.refused' && farewell.state.value === 'present' && from.resource !== farewell.nick && resource !== undefined) {
    // It keeps its nick (XEP-0045 §7.6). A later visit may have asked for the refused one again.
    if (isPresentVisit(farewell)) forget(kernel, resource, `${from.bare}/${from.resource}`);
  }
  advance(kernel, to.full, from.bare, farewell, event, !isInDoubt(presence));
}

/** Keeps track of a visit that the client reads of, and that its route does not wait for (decision 0011). */
function noteUnrequestedVisit(kernel: Kernel, to: Jid, from: Jid, presence: Element, farewell?: Farewell): void {
  const resource = kernel.accounts.get(to.bare)?.resources.get(to.resource ?? '');
  if (resource === undefined || from.resource === undefined) return;
  const visits = resource.unrequestedVisits;
  const isAwaited = farewell !== undefined && (farewell.state.context.visits > 0 || farewell.isSaid === true);
  if (isAwaited && visits === undefined) return; // The usual case: presence of an occupant in a room that was joined.
  const { type } = eventOf(presence, from, { nick: visits?.get(from.bare) ?? '' }) ?? {};
  if (type !== 'room.entered' && type !== 'room.left') return;
  visits?.delete(from.bare);
  if (type === 'room.left' || isAwaited || (visits?.size ?? 0) >= kernel.config.directedLimit) return;
  (resource.unrequestedVisits ??= new Map()).set(detached(from.bare) as BareJid, detached(from.resource));
}

/** Says the goodbye of each such visit to a route that closes. */
export function endUnrequestedVisits(kernel: Kernel, resource: Resource): void {
  const { unrequestedVisits, stream, jid } = resource;
  resource.unrequestedVisits = undefined;
  if (stream.state.value === 'closed') return;
  for (const [room, nick] of unrequestedVisits ?? []) {
    const presence = goodbye(room, nick, jid);
    if (admits(kernel, resource, presence)) kernel.send(stream, serialize(presence));
  }
}

/** Whether the room can only speak of the client's present visit: no earlier one waits for its end, and this one goes on. */
const isPresentVisit = ({ state: { context: { visits, former, isLeaving } } }: Farewell): boolean => !isLeaving && visits + former <= 1;

/** Nobody knows whether a request has reached the room: it may show the resource in yet. */
export const isInDoubt = (presence: Element): boolean =>
  presence.getChild('error')?.getChild('remote-server-timeout') !== undefined;

/** Whoever says that it is unavailable, or can't be reached, has parted from those who have told it of themselves. */
function hearParting(kernel: Kernel, to: Jid, from: Jid, presence: Element): void {
  const { type } = presence.attrs;
  if (type !== 'unavailable' && type !== 'error') return;
  for (const resource of kernel.accounts.get(to.bare)?.resources.values() ?? []) {
    if (resource.directed === undefined || (to.full !== undefined && resource.jid !== to.full)) continue;
    const isKnown = eventOf(presence, from, { nick: '' })?.type === 'room.left';
    part(kernel, resource, from.full ?? from.bare, isKnown);
    if (from.full !== undefined) part(kernel, resource, from.bare, false);
  }
}

/** A room shows a resource in that has told it of itself in another way than by the usual join, such as the old one
 *  without an element, or again while a refusal or a goodbye was on its way: it is in, so it is owed a farewell too.
 *  The nick may be another than the resource is known to have told: a room can change it (XEP-0045 §7.2.2), and the
 *  answer to an earlier request can have made the server forget it. A resource that has left again meanwhile is owed
 *  the answer to that. */
function foundIn(kernel: Kernel, full: FullJid, from: Jid, presence: Element): Farewell | undefined {
  const resource = resourceOf(kernel, full);
  if (resource?.directed === undefined || resource.isDraining || !isWelcome(presence, from)) return undefined;
  const told = toldInRoom(resource, from);
  if (told === undefined && !mayCross(kernel, settledAt.get(resource)?.get(from.bare))) return undefined;
  const farewell = begin(kernel, full, told ?? from);
  advance(kernel, full, from.bare, farewell, { type: 'directed.available' });
  if (told === undefined) advance(kernel, full, from.bare, farewell, { type: 'directed.unavailable' });
  return farewell;
}

/** Whether a room shows a resource in that is draining, and to which it owes nothing. Such a route takes on no more to
 *  wait for (machines/route.ts), so its client would read that it is in the room, and then the closing tag. */
export function isLateWelcome(kernel: Kernel, { full }: Jid, presence: Element): boolean {
  if (kernel.draining.size === 0 || full === undefined || resourceOf(kernel, full)?.isDraining !== true) return false;
  const from = parseJid(presence.attrs.from ?? '');
  return from !== undefined && kernel.farewells.get(full)?.has(from.bare) !== true && isWelcome(presence, from);
}

const isWelcome = (presence: Element, from: Jid): boolean =>
  eventOf(presence, from, { nick: '' })?.type === 'room.entered';

/** Whether the answer to a request that has crossed a room's word of that time may still come (THEOREMS A4). */
const mayCross = ({ at, config }: Kernel, since = -Infinity): boolean => at - since < config.delays.drainTimeout;

function noteSettled(kernel: Kernel, resource: Resource, room: BareJid): void {
  if (resource.isDraining) return;
  const rooms = settledAt.get(resource) ?? new Recent<number>(kernel.config.directedLimit);
  rooms.forget((_, since) => !mayCross(kernel, since));
  rooms.set(room, kernel.at);
  settledAt.set(resource, rooms);
}

/** What a room's presence says about the occupant that it is sent to. A new nick is no goodbye (XEP-0045 §7.6). */
export function eventOf(
  { attrs: { type }, children }: Element,
  from: Jid,
  { nick }: Pick<Farewell, 'nick'>,
): FarewellEvent | undefined {
  if (type === 'error') return { type: 'room.refused' };
  const codes = children.flatMap((child) => (typeof child !== 'string' && child.name === 'x' && child.attrs.xmlns === NS.mucUser ? child.getChildren('status').map((status) => String(status.attrs.code)) : []));
  const isSelf = codes.includes('110') || (type === 'unavailable' && from.resource === nick);
  if (!isSelf || codes.includes('303')) return undefined;
  if (type === undefined) return { type: 'room.entered' };
  return type === 'unavailable' ? { type: 'room.left' } : undefined;
}

/** The full JID has a new route; what is owed, is owed to one that is gone. */
export function replaceSession(kernel: Kernel, full: FullJid): void {
  for (const [room, farewell] of [...(kernel.farewells.get(full) ?? [])]) advance(kernel, full, room, farewell, { type: 'session.replaced' });
}

/** The server says what the rooms still owe, in their names, to a route that can wait no longer: at its deadline, or
 *  because its full JID is bound anew (DESIGN D5). */
export function speakForRooms(kernel: Kernel, resource: Resource): void {
  if (resource.stream.state.value === 'closed') return;
  for (const [room, { state, nick, isSaid }] of kernel.farewells.get(resource.jid) ?? []) {
    if (state.context.visits === 0 || isSaid === true) continue;
    resource.unrequestedVisits?.delete(room);
    kernel.send(resource.stream, serialize(goodbye(room, nick, resource.jid)));
  }
  endUnrequestedVisits(kernel, resource);
}

/** A session is about to be replaced, and waits for nobody. A room of this server has its last word before that, also one of another home. */
export function speakForOtherHomes(kernel: Kernel, home: Home, resource: Resource): void {
  for (const [room, farewell] of kernel.farewells.get(resource.jid) ?? []) {
    const { value, context: { visits, former } } = farewell.state;
    if (value !== 'present' || visits !== 1 || former > 0 || parseJid(room)?.domain !== kernel.config.rooms?.domain || home.owns(room)) continue;
    farewell.isSaid = true;
    releasePresence(kernel, resource);
    write(kernel, resource, parcelOf(goodbye(room, farewell.nick, resource.jid)));
  }
}

/** Whether presence is of a room, and for a session that has had its last word. */
export function isSpokenFor(kernel: Kernel, { full }: Jid, { attrs: { from = '' } }: Element): boolean {
  const [room] = from.split('/', 1);
  return full !== undefined && kernel.farewells.get(full)?.get(room as BareJid)?.isSaid === true;
}

/** XEP-0045 §7.14: the occupant itself (110) is removed because of a technical problem (333). */
export function goodbye(room: BareJid, nick: string, to: FullJid): Element {
  const presence = new Element('presence', { from: `${room}/${nick}`, to, type: 'unavailable' });
  const x = presence.c('x', { xmlns: NS.mucUser });
  x.c('item', { affiliation: 'none', role: 'none' });
  x.c('status', { code: '110' });
  x.c('status', { code: '333' });
  return presence;
}

/** A route has closed. What rooms may still say is awaited as long as a drain lasts, for whoever binds the full JID
 *  next; a room that lives has answered by then (decision 0011, THEOREMS A4). */
export function forgetLater(kernel: Kernel, full: FullJid): void {
  if (!kernel.farewells.has(full)) return;
  const timer = `farewell ${full}`;
  kernel.cancelTimer(timer);
  kernel.startTimer(timer, 'drainTimeout', () => {
    const farewells = kernel.farewells.get(full);
    const isBound = isThere(kernel, full);
    for (const [room, { state }] of [...(farewells ?? [])]) if (!isBound || state.context.visits === 0) farewells?.delete(room);
    if (farewells?.size === 0) kernel.farewells.delete(full);
  });
}

function isThere(kernel: Kernel, full: FullJid): boolean {
  return resourceOf(kernel, full) !== undefined;
}

function resourceOf(kernel: Kernel, full: FullJid): Resource | undefined {
  const jid = parseJid(full);
  return jid?.resource === undefined ? undefined : kernel.accounts.get(jid.bare)?.resources.get(jid.resource);
}

function begin(kernel: Kernel, full: FullJid, { bare, resource: nick = '' }: Jid): Farewell {
  const farewells = kernel.farewells.get(full) ?? new Map<BareJid, Farewell>();
  // Rooms that the resource is in are among those that it may tell; only such as never answer a leave can be more.
  if (farewells.size >= kernel.config.directedLimit) giveUp(kernel, full, farewells);
  kernel.farewells.set(full, farewells);
  const farewell = { state: stepFarewell.initial, nick };
  farewells.set(bare, farewell);
  return farewell;
}

/** The room that was left first and has not said so is spoken for, as at the end of a drain (DESIGN D5). */
function giveUp(kernel: Kernel, full: FullJid, farewells: ReadonlyMap<BareJid, Farewell>): void {
  const [room] = [...farewells].find(([, { state }]) => state.context.isLeaving) ?? [];
  if (room !== undefined) endVisit(kernel, full, room);
}

/** The server says the last word of a room that will not say it (THEOREMS T17). */
export function endVisit(kernel: Kernel, full: FullJid, room: BareJid): void {
  const [resource, farewell] = [resourceOf(kernel, full), kernel.farewells.get(full)?.get(room)];
  if (farewell === undefined) return;
  if (resource !== undefined && farewell.state.context.visits > 0)
    put(kernel, resource, parcelOf(goodbye(room, farewell.nick, full)));
  while (kernel.farewells.get(full)?.get(room) === farewell)
    advance(kernel, full, room, farewell, { type: farewell.state.value === 'present' ? 'room.left' : 'room.refused' });
}

/** @param isKnown the room knows of what has happened */
function advance(kernel: Kernel, full: FullJid, room: BareJid, farewell: Farewell, event: FarewellEvent, isKnown = true): void {
  const { state, effects } = kernel.transit('farewell', `${full} ${room}`, stepFarewell, farewell.state, event);
  farewell.state = state;
  if (farewell.isSaid === true && event.type === 'room.left') farewell.isSaid = false;
  if (state.value === 'none') {
    const farewells = kernel.farewells.get(full);
    farewells?.delete(room);
    if (farewells?.size === 0) kernel.farewells.delete(full);
  }
  const resource = resourceOf(kernel, full);
  if (resource === undefined) return;
  for (const { type } of effects) {
    if (type === 'settleAnswer') {
      partFromRoom(kernel, resource, room, isKnown);
      noteSettled(kernel, resource, room);
    }
    kernel.carry(wires.farewell[type as keyof typeof wires.farewell], resource);
  }
}
