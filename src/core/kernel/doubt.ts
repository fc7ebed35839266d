/** Marks a message that a sibling may have got before, and carries that mark over the link. Spec: DESIGN D16, D27. Not
 *  here: what the sibling does about it (messages/resent.ts). @module */
import { Element } from 'ltx';

/** When each was first sent, in milliseconds since the epoch. No sender can supply an entry. */
const doubts = new WeakMap<Element, number>();

/** The same on the link. It never leaves the process, and a sender's own is removed. */
const ATTRIBUTE = 'first-sent';

export function markDoubted(stanza: Element, since: number): void {
  if (stanza.name === 'message') doubts.set(stanza, since);
}

export const doubtedSince = (stanza: Element): number | undefined => doubts.get(stanza);

/** A stanza as it is written to a sibling.
 *  @param lostAt when it was given to the link, if a stream that carried it has been lost */
export function withDoubt(stanza: Element, lostAt: number | undefined): Element {
  const since = stanza.name === 'message' ? (doubts.get(stanza) ?? lostAt) : undefined;
  if (since === undefined && stanza.attrs[ATTRIBUTE] === undefined) return stanza;
  const copy = new Element(stanza.name, { ...stanza.attrs, [ATTRIBUTE]: since?.toString() });
  if (since === undefined) delete copy.attrs[ATTRIBUTE];
  copy.children = stanza.children;
  return copy;
}

/** Reads the mark of a stanza that a sibling has written. */
export function writtenDoubtOf({ attrs }: Element): number | undefined {
  return attrs[ATTRIBUTE] === undefined ? undefined : Number(attrs[ATTRIBUTE]);
}

export function removeWrittenDoubt({ attrs }: Element): void {
  delete attrs[ATTRIBUTE];
}
