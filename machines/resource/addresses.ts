/** The addresses to which a resource has sent directed presence, where its table has `occupants`: which of them take it
 *  for available, which have left since, and which are owed its unavailable presence. The whole server and the stanza
 *  host both use these. Spec: RFC 6121 §4.6.1, §4.6.6, XEP-0045 §7.6. Not here: what they are sent
 *  (directed-presence.ts), what a room owes (visit.ts). @module */
import { directedAt, isVisiting } from './record.ts';
import type { ResourceRecord, Visit } from './record.ts';
import type { Occupants } from './rules.ts';

/** That somebody who was told of a resource has parted from it. */
export interface Parting {
  /** When, in milliseconds since the epoch. */
  readonly at: number;
  /** It knows that the resource is not there for it, and need not be told. */
  readonly isKnown: boolean;
}

export interface AddressingResource extends ResourceRecord {
  /** The addresses in `directed` that have left since, in the order in which they left. */
  parted?: Map<string, Parting> | undefined;
}

/** A normalised address. `full` is undefined for a bare one. */
export interface Peer {
  readonly bare: string;
  readonly resource: string | undefined;
  readonly full: string | undefined;
}

export interface AddressHost<Resource> {
  /** In milliseconds since the epoch. */
  readonly at: number;
  advance(resource: Resource, event: { type: `directed.${'ended' | 'forgotten' | 'moved'}`; room: string }): void;
}

/** Whether an address is owed the resource's goodbye, also by the next process after a crash. */
export const isOwedGoodbye = (resource: ResourceRecord, address: string): boolean =>
  directedAt(resource, address).hasTag('told');

/** Whether a contact has been told by directed presence that the resource is not available to it. */
export const isWithdrawn = (resource: ResourceRecord, address: string): boolean =>
  directedAt(resource, address).hasTag('withdrawn');

/** Whether an address has been told that the resource is there, and has not parted since. */
export const isPlaceTaken = (resource: AddressingResource, address: string): boolean =>
  isOwedGoodbye(resource, address) && resource.parted?.has(address) !== true;

/** How many entities a resource has told of itself that have not parted since. */
export function placesTaken(resource: AddressingResource): number {
  let taken = 0;
  for (const address of resource.directed?.keys() ?? []) if (isPlaceTaken(resource, address)) taken += 1;
  return taken;
}

/** Whether an entity believes in a resource because of directed presence (RFC 6121 §4.6.6). In a room all occupants do,
 *  though it was told at one nick only (XEP-0045 §17.4). */
export const isTold = (resource: AddressingResource, { bare, full }: Peer): boolean =>
  believes(resource, bare) || (full !== undefined && believes(resource, full)) || isVisiting(resource, bare);

const believes = (resource: AddressingResource, address: string): boolean =>
  isOwedGoodbye(resource, address) && resource.parted?.get(address)?.isKnown !== true;

/** Notes that a recipient of directed presence has left: it no longer counts against the limit, and is forgotten later.
 *  A stanza that crosses its goodbye, such as another join, may make it see the resource again. */
function part(resource: AddressingResource, address: string, parting: Parting): void {
  if (isOwedGoodbye(resource, address)) (resource.parted ??= new Map()).set(address, parting);
}

/** Notes that a recipient of directed presence has sent unavailable presence, or can't be reached. */
export function partFrom(resource: AddressingResource, { bare, full }: Peer, parting: Parting): void {
  part(resource, full ?? bare, parting);
  if (full !== undefined) part(resource, bare, { at: parting.at, isKnown: false });
}

/** A room has said that the resource is not in it, or can't be asked: then it may believe that it is. */
export function partFromRoom(resource: AddressingResource, room: string, parting: Parting): void {
  for (const address of resource.directed?.keys() ?? [])
    if (address.startsWith(`${room}/`)) part(resource, address, parting);
}

/** Forgets those who have parted (RFC 6121 §4.6.1). A room that has put the resource out is forgotten once all that may
 *  have crossed its word has been answered (THEOREMS A4). Somebody else may still believe in the resource, so it is
 *  told, when there are too many of them. */
export function forgetParted<Resource extends AddressingResource>(
  host: AddressHost<Resource>,
  resource: Resource,
  { limit, keepMs }: Occupants,
): void {
  const { parted } = resource;
  for (const [room, { at, isKnown }] of parted ?? []) {
    const isTooMany = (parted?.size ?? 0) > limit;
    if (isKnown && (isTooMany || host.at - at >= keepMs)) host.advance(resource, { type: 'directed.forgotten', room });
    else if (isTooMany) host.advance(resource, { type: 'directed.ended', room });
  }
}

/** Notes that a resource has sent presence to a room, or was admitted to it, so the room no longer counts as left.
 *  @returns false if the room owes the resource nothing. Late presence for a nick that the client has left since then
 *  changes nothing */
export function noteVisited(resource: AddressingResource, { bare, full }: Peer): boolean {
  if (full === undefined || resource.visits?.get(bare)?.state.hasTag('owing') !== true) return false;
  resource.parted?.delete(full);
  return true;
}

/** Updates the addresses after a room's answer: the room may have assigned another nick, or refused a new one.
 *  @param before the visit before that answer
 *  @returns whether the room has admitted the resource */
export function followAnswer<Resource extends AddressingResource>(
  host: AddressHost<Resource>,
  resource: Resource,
  { type, from }: { readonly type: 'room.entered' | 'room.refused' | 'room.left'; readonly from: Peer },
  { state, nick = '' }: Partial<Visit>,
): boolean {
  if (type === 'room.refused' && state?.hasTag('present') === true && from.resource !== nick)
    host.advance(resource, { type: 'directed.forgotten', room: from.full ?? from.bare });
  if (type !== 'room.entered') return false;
  if (resource.visits?.get(from.bare)?.state.hasTag('present') === true) moveWithin(host, resource, nick, from);
  return noteVisited(resource, from);
}

/** A room shows a resource in under another nick than before, or than it was asked for: that is where it is told from
 *  now on (XEP-0045 §7.2.2, §7.6).
 *  @param lastNick that may be of an earlier visit, which the room has answered late */
function moveWithin<Resource extends AddressingResource>(
  host: AddressHost<Resource>,
  resource: Resource,
  lastNick: string,
  { bare, full }: Peer,
): void {
  if (full === undefined) return;
  const isTold = (address: string): boolean => address.startsWith(`${bare}/`) && isOwedGoodbye(resource, address);
  const before = [`${bare}/${lastNick}`, full].find(isTold) ?? [...(resource.directed?.keys() ?? [])].find(isTold);
  if (before === undefined || before === full) return;
  host.advance(resource, { type: 'directed.forgotten', room: before });
  host.advance(resource, { type: 'directed.moved', room: full });
}
