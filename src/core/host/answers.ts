/** Turns a room's presence into the event of a visit. Spec: XEP-0045 §7.2, §7.6, §7.14. @module */
import type { Element } from 'ltx';
import type { VisitEvent } from '../../../machines/resource/visit.ts';
import { conditionOf, isUnreachable } from '../stanzas/error.ts';
import type { Jid } from '../stanzas/jid.ts';
import { NS } from '../xml/namespaces.ts';

export type Answer = Extract<VisitEvent, { type: 'room.entered' | 'room.refused' | 'room.left' }>;

/** What presence says about the occupant that it is sent to, if anything. A new nick is no goodbye.
 *  @param nick the occupant's, since some rooms leave status 110 out of a goodbye */
export function answerOf(presence: Element, from: Jid, nick = ''): Answer | undefined {
  const { type } = presence.attrs;
  if (type === 'error') {
    const condition = conditionOf(presence.getChild('error'));
    if (!isUnreachable(condition)) return { type: 'room.refused', isByRoom: true };
    return { type: 'room.refused', ...(condition === 'remote-server-timeout' && { isInDoubt: true }) };
  }
  const isSelf = hasStatus(presence, '110') || (type === 'unavailable' && from.resource === nick);
  if (!isSelf || hasStatus(presence, '303')) return undefined;
  if (type === undefined) return { type: 'room.entered' };
  return type === 'unavailable' ? { type: 'room.left' } : undefined;
}

const hasStatus = ({ children }: Element, code: string): boolean =>
  children.some(
    (x) =>
      typeof x !== 'string'
      && x.name === 'x'
      && x.attrs.xmlns === NS.mucUser
      && x.getChildren('status').some(({ attrs }) => String(attrs.code) === code),
  );
