/** A mark by which a user's domain tells a room or a node to whom it must send nothing in her name. The room may have
 *  another home, or belong to a sibling (DESIGN D27), so the mark is an element in her request. It only takes rights
 *  away, so a forged one harms nobody else. Not here: what follows from it (../routing/gate.ts). @module */
import type { Element } from 'ltx';
import { NS } from '../xml/namespaces.ts';
import { childElements, childIn } from './stanza.ts';

export interface Restriction {
  /** The user is anonymous, and may not write to other servers. */
  readonly isAnonymous: boolean;
  /** The bare JIDs to which the filters of her domain don't let her write. */
  readonly withheldFrom: ReadonlySet<string>;
}

/** The element with which a stanza may ask a room, a node or the server to send something. */
export function payloadOf(stanza: Element): Element | undefined {
  if (stanza.name === 'iq') return stanza.attrs.type === 'set' ? childElements(stanza)[0] : undefined;
  return stanza.name === 'message' ? childIn(stanza, 'x', NS.mucUser) : undefined;
}

/** Adds a restriction to the payload of a request.
 *  @param jid one address that the user may not write to; without it, all other servers */
export function restrict(payload: Element, jid?: string): void {
  payload.c('restricted', { xmlns: NS.restriction, ...(jid !== undefined && { jid }) });
}

export function restrictionIn(payload: Element | undefined): Restriction {
  const children = payload === undefined ? [] : childElements(payload);
  const jids = children.filter(({ attrs }) => attrs.xmlns === NS.restriction).map(({ attrs }) => attrs.jid);
  return {
    isAnonymous: jids.some((jid) => jid === undefined),
    withheldFrom: new Set(jids.flatMap((jid) => jid ?? [])),
  };
}
