/** What the recipes for a stanza host share. @module */
import { Element, parse } from 'ltx';
import type { StanzaHostWithSessions } from 'waystate/accounts';

export type Host = StanzaHostWithSessions<Element>;

/** In the form in which the host compares addresses. */
export const bare = (jid = ''): string => jid.replace(/\.?(\/.*)?$/s, '').toLowerCase();

export const copyOf = (stanza: Element, attrs: object = {}): Element =>
  Object.assign(parse(String(stanza)), { attrs: { ...stanza.attrs, ...attrs } });

export const errorOf = (type: string, condition: string): Element =>
  new Element('error', { type }).c(condition, { xmlns: 'urn:ietf:params:xml:ns:xmpp-stanzas' }).root();

/** Answers a request with a result, or with an `<error/>`. */
export function answer(host: Host, { attrs: { id, from, to } }: Element, child?: Element): true {
  const iq = new Element('iq', { id, from: to, to: from, type: child?.name === 'error' ? 'error' : 'result' });
  if (child !== undefined) iq.cnode(child);
  host.deliver(iq);
  return true;
}

export function push(host: Host, session: string, child: Element): void {
  const iq = new Element('iq', { id: crypto.randomUUID(), type: 'set', to: session });
  host.sendToSession(iq.cnode(copyOf(child)).root());
}
