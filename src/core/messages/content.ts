/** What the core makes of a message's content: whether it is stored, archived, or bound to a session. Spec: XEP-0160
 *  §3, XEP-0334. Not here: the table of what is for a person (machines/stanzas/content.ts). @module */
import type { Element } from 'ltx';
import { isForTheMoment, isOfUser, isRoomEvent } from '../../../machines/stanzas/content.ts';
import { noStoreRuleOf, routingTypeOf } from '../../../machines/stanzas/content.ts';
import type { MessageTraits } from '../../../machines/vocabulary.ts';
import { childIn } from '../stanzas/stanza.ts';
import { NS } from '../xml/namespaces.ts';

export { isInvitation, isPassing, isReceipt, isText, messagesIn } from '../../../machines/stanzas/content.ts';
export { hasWords, isArchived, isLasting, noStoreRuleOf, routingTypeOf } from '../../../machines/stanzas/content.ts';

/** Which of the rules of {@link noStoreRuleOf} it is, for observers. */
export const unstorableKindOf = (message: Element): 'no-store' | 'transient' =>
  childIn(message, 'no-store', NS.hints) === undefined ? 'transient' : 'no-store';

const CHAT: MessageTraits = { isStorable: true, isForTheMoment: false, routingType: 'chat' };

/** Classifies a message as it enters an inbox. A chat state lasts where its sender asks for that (XEP-0334 §4.4). */
export function traitsOf(message: Element): MessageTraits {
  const mayBeStored = isStorable(message);
  // Most messages share one object, which lives until they are received.
  if (mayBeStored && message.attrs.type === 'chat') return CHAT;
  const traits = {
    isStorable: mayBeStored,
    isForTheMoment: isForTheMoment(message),
    routingType: routingTypeOf(message),
  };
  return isRoomEvent(message) ? { ...traits, isForEverySession: true } : traits;
}

/** The id of the message up to which the sender of a marker has read (XEP-0333 §4). */
export const markedBy = (message: Element): string | undefined =>
  (childIn(message, 'displayed', NS.markers) ?? childIn(message, 'acknowledged', NS.markers))?.attrs.id;

/** Whether a message would wait for who is not there. */
export const isStorable = (message: Element): boolean => isOfUser(message) && noStoreRuleOf(message) === undefined;
