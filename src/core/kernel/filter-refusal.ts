/** A filter's refusal of an entry, as it travels with a request to read a room of this server. Only the room knows
 *  whether the sender has been let in before. Not here: which requests these are (../routing/room-entry.ts), what the
 *  room does (../rooms/state/filtered.ts). @module */
import type { Element } from 'ltx';
import type { StanzaError } from '../stanzas/error.ts';

/** Plain data, since the room may have another home. */
export type FilterRefusal = Pick<StanzaError, 'condition' | 'text' | 'specific' | 'type'>;

const refusals = new WeakMap<Element, FilterRefusal>();

export function withFilterRefusal(request: Element, refusal: FilterRefusal | undefined): Element {
  if (refusal === undefined) return request;
  const { condition, text, specific, type } = refusal;
  refusals.set(request, { condition, text, specific, type });
  return request;
}

export const filterRefusalOf = (request: Element): FilterRefusal | undefined => refusals.get(request);
