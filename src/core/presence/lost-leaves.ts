/** A leave that can't reach its room gets one answer: the server says the room's goodbye in place of the link's error.
 *  That becomes true, since the leave is kept. Spec: XEP-0045 §7.14, THEOREMS T2. Not here: where it is kept
 *  (federation/beliefs/goodbyes.ts). @module */
import type { Element } from 'ltx';
import type { Kernel } from '../kernel/kernel.ts';
import { Recent } from '../recent.ts';
import { conditionOf, isUnreachable } from '../stanzas/error.ts';
import { parseJid } from '../stanzas/jid.ts';
import type { Jid } from '../stanzas/jid.ts';
import type { Resource } from '../state/resources.ts';
import { endVisit, eventOf } from './farewells.ts';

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
  const noted = rooms ?? new Recent<true>(kernel.config.directedLimit);
  noted.set(from.bare, true);
  answered.set(resource, noted);
  endVisit(kernel, resource.jid, from.bare);
  return true;
}
