/** With a join, the sender's home tells the room how many accounts have had her name before, so that the room needs no
 *  store for her occupant id. Not here: the record (../accounts/predecessors.ts). @module */
import type { Element } from 'ltx';

const counts = new WeakMap<Element, number>();

export function withPredecessors(stanza: Element, count = 0): Element {
  if (count > 0) counts.set(stanza, count);
  return stanza;
}

/** @returns undefined for the first account of a name */
export const predecessorsOf = (stanza: Element): number | undefined => counts.get(stanza);
