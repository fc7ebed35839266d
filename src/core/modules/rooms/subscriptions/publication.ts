/** On which node a room publishes a message, and whether its events wait. Spec: XEP-0045 §8.1, XEP-0160 §3. @module */
import type { Element } from 'ltx';
import { isReceipt, noStoreRuleOf } from '../../../messages/content.ts';
import { hasContent } from '../../../../../machines/stanzas/news.ts';
import type { Publication } from '../../../stanzas/room-event.ts';
import { childElements } from '../../../stanzas/stanza.ts';
import { isSubjectChange } from '../state/subject.ts';

export function publicationOf(room: string, id: string, message: Element): Publication {
  // Each member marks each message, so the markers of a large room would use up the limit at once.
  const isMarker = childElements(message).some(isReceipt) && !hasContent(message);
  const isStorable = !isMarker && noStoreRuleOf(message) === undefined;
  return { room, id, message, isStorable, node: nodeOf(message) };
}

export const nodeOf = (message: Element): Publication['node'] => (isSubjectChange(message) ? 'subject' : 'messages');
