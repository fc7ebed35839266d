/** A client's available presence as an event of its presence machine. Spec: RFC 6121 §4.7.2. @module */
import type { Element } from 'ltx';
import { NS } from '../xml/namespaces.ts';
import type { PresenceEvent } from '../../../machines/presence.ts';
import { priorityOf } from './stanza.ts';

/** @returns undefined if the priority is not valid */
export function availableEventOf(presence: Element): Exclude<PresenceEvent, { type: 'session.ended' }> | undefined {
  const priority = priorityOf(presence);
  if (priority === undefined) return undefined;
  return { type: 'presence.available', priority };
}

/** Whether presence asks to enter a room. The old way, without an element, is known only by the room's welcome. */
export const isJoin = (presence: Element): boolean =>
  presence.attrs.type === undefined && presence.getChild('x', NS.muc) !== undefined;
