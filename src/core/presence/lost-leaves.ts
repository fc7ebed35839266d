/** A leave that can't reach its room gets one answer: the server says the room's goodbye in place of the link's error.
 *  That becomes true, since the leave is kept. A leave also makes the error true that ends a request to enter.
 *  Spec: XEP-0045 §7.14, THEOREMS T2, T17. Not here: where a leave is kept (federation/beliefs/goodbyes.ts). @module */
import type { Element } from 'ltx';
import { isForeign } from '../kernel/destination.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { Recent } from '../recent.ts';
import { conditionOf, isUnreachable } from '../stanzas/error.ts';
import { parseJid } from '../stanzas/jid.ts';
import type { Jid } from '../stanzas/jid.ts';
import type { Resource } from '../state/resources.ts';
import { leaveRoom } from './directed.ts';
import { endVisit, eventOf, isInDoubt } from './farewells.ts';

/** The rooms for which the server has answered a session's leave, until the room speaks of that session itself. */
const answered = new WeakMap<Resource, Recent<true>>();

/** Takes presence for a session if it is such an error, or a second answer to that leave.
 *  @returns false for any other */
export function takeAnswerToLostLeave(kernel: Kernel, to: Jid, presence: Element): boolean {
  const resource = kernel.reconciler && kernel.accounts.get(to.bare)?.resources.get(to.resource ?? '');
  if (resource === undefined) return false;
  const rooms = answered.get(resource);
  const isLost = presence.attrs.type === 'error' && isUnreachable(conditionOf(presence.getChild('error')));
  const from = isLost || rooms !== undefined ? parseJid(presence.attrs.from ?? '') : undefined;
  if (from === undefined) return false;
  if (!isLost) {
    const { type } = eventOf(presence, from, { nick: '' }) ?? {};
    return type !== undefined && rooms?.take(from.bare) === true && type === 'room.left';
  }
  const state = kernel.farewells.get(resource.jid)?.get(from.bare)?.state;
  if (state === undefined) return rooms?.has(from.bare) === true;
  const { isLeaving, visits, former } = state.context;
  // With a request to enter under way, the error may be the answer to that.
  if (state.value !== 'present' || !isLeaving || visits !== 1 || former > 0) return false;
  noteAnswered(kernel, resource, from);
  endVisit(kernel, resource.jid, from.bare);
  return true;
}

/** Whether presence is the error for a request to enter that may have reached a room of another domain. */
export function isLostJoin(kernel: Kernel, from: Jid, { full }: Jid, presence: Element): boolean {
  if (presence.attrs.type !== 'error' || full === undefined || !isInDoubt(presence)) return false;
  return isForeign(kernel, from) && kernel.farewells.get(full)?.get(from.bare)?.state.value === 'asked';
}

/** Leaves the room for a session that has been given that error, unless it has asked again. Nothing else would check
 *  on the visit, so the room would show an occupant who doesn't know of it. */
export function withdrawJoin(kernel: Kernel, room: Jid, to: Jid): void {
  const resource = kernel.accounts.get(to.bare)?.resources.get(to.resource ?? '');
  if (resource === undefined || kernel.farewells.get(resource.jid)?.has(room.bare) === true) return;
  noteAnswered(kernel, resource, room);
  leaveRoom(kernel, resource, room.bare);
}

function noteAnswered(kernel: Kernel, resource: Resource, room: Jid): void {
  const rooms = answered.get(resource) ?? new Recent<true>(kernel.config.directedLimit);
  rooms.set(room.bare, true);
  answered.set(resource, rooms);
}
