/** The facts about a presence stanza that the judges need, for callers that have no parsed element. @module */
import type { Element } from 'ltx';
import { NS } from '../core/xml/namespaces.ts';

/** A presence stanza as a client read it. An absent address is the empty string. */
export interface Presence {
  readonly from: string;
  readonly to: string;
  readonly type: string | undefined;
  /** The status codes of a room (XEP-0045 §15.6). */
  readonly codes?: readonly string[];
}

/** The facts of a `<presence/>` element. */
export function presenceOf(element: Element): Presence {
  const { from = '', to = '', type } = element.attrs;
  const statuses = element.getChildren('x', NS.mucUser).flatMap((x) => x.getChildren('status'));
  return { from, to, type, codes: statuses.map(({ attrs }) => attrs.code ?? '') };
}

/** A JID without its resourcepart. */
export function bareOf(jid: string): string {
  const slash = jid.indexOf('/');
  return slash === -1 ? jid : jid.slice(0, slash);
}
