/** Answers of a room to whoever has sent it something. Spec: RFC 6120 §8.2.3, §8.3. @module */
import type { Element } from 'ltx';
import type { StanzaErrorCondition } from '../../../../../machines/vocabulary.ts';
import type { FateReason } from '../../../kernel/reason.ts';
import { StanzaError, bounceOf } from '../../../stanzas/error.ts';
import { paged } from '../../../stanzas/pages.ts';
import { resultOf } from '../../../stanzas/stanza.ts';
import type { Received, Sent } from './room.ts';

/** The rules by which a room refuses messages. */
export const rules = {
  notOccupant: 'XEP-0045 §7.4: the sender has not joined the room',
  noVoice: 'XEP-0045 §7.4: the sender is a visitor, and has no voice',
  toOccupant: 'XEP-0045 §7.5: a private message must not have the type groupchat',
  noSuchNick: 'XEP-0045 §7.5: nobody in the room has this nickname',
  privateMessages: 'XEP-0045 §7.5: the room allows no private messages from the role of the sender',
  subject: 'XEP-0045 §8.1: the sender may not set this subject',
  notGroupchat: 'XEP-0045 §17.2: a message to all occupants must have the type groupchat',
  moderation: 'XEP-0425 §5: only the room may announce a moderation',
} as const;

/** Refuses a stanza; says nothing where an error may not be answered.
 *  @param why the error, or its condition
 *  @param rule for observers, where the condition leaves open why a message is refused */
export function refuse(
  { stanza, from }: Received, why: StanzaError | StanzaErrorCondition, rule?: string | FateReason,
): readonly Sent[] {
  const error = why instanceof StanzaError ? why : new StanzaError(why);
  const { condition, text } = error;
  const reason: FateReason = typeof rule === 'object'
    ? rule
    : { code: 'room-refused', ...(rule !== undefined && { rule }), ...(text !== undefined && { text }) };
  const bounce = bounceOf(stanza, error);
  return bounce === undefined ? [] : [{ stanza: bounce, to: [from], refusal: { of: stanza, condition, reason } }];
}

/** Answers a request that asks for something. */
export function answer({ stanza, from }: Received, payload: Element | null): readonly Sent[] {
  return [{ stanza: resultOf(stanza, payload), to: [from] }];
}

/** Answers a request for a list with the page that it asks for (XEP-0059).
 *  @param keys the attributes that tell the entries apart */
export function answerList(received: Received, request: Element, list: Element, ...keys: string[]): readonly Sent[] {
  const page = paged(request, list, ...keys);
  return page instanceof StanzaError ? refuse(received, page) : answer(received, page);
}

/** Says that a request was carried out, once that is durable. */
export function confirm({ stanza, from }: Received): readonly Sent[] {
  return [{ stanza: resultOf(stanza, null), to: [from], isResult: true }];
}
