/** What the features of a stanza host share. @module */
import { Element, parse } from 'ltx';
import type { StanzaHost } from 'waystate/accounts';

export type Host = StanzaHost<Element>;

/** In the form in which the host compares addresses. */
export const bare = (jid = ''): string => jid.replace(/\.?(\/.*)?$/s, '').toLowerCase();

export const copyOf = (stanza: Element, attrs: object = {}): Element =>
  Object.assign(parse(String(stanza)), { attrs: { ...stanza.attrs, ...attrs } });

export const errorOf = (type: string, condition: string): Element =>
  new Element('error', { type }).c(condition, { xmlns: 'urn:ietf:params:xml:ns:xmpp-stanzas' }).root();

/** The payload of a user's request to her own account, if it has this namespace. */
export function ownRequestIn(iq: Element, xmlns: string): Element | undefined {
  const [{ type, from, to = from }, [payload]] = [iq.attrs, iq.getChildElements()];
  const isRequest = iq.is('iq') && (type === 'get' || type === 'set') && bare(to) === bare(from);
  return isRequest && payload?.attrs.xmlns === xmlns ? payload : undefined;
}

/** A result, or with an `<error/>` an error. */
export function replyTo({ name, attrs: { id, from, to } }: Element, child?: Element): Element {
  const reply = new Element(name, { id, from: to, to: from, type: child?.name === 'error' ? 'error' : 'result' });
  return child === undefined ? reply : reply.cnode(child).root();
}

export function answer(host: Host, request: Element, child?: Element): true {
  host.deliver(replyTo(request, child));
  return true;
}

/** Tells one session of a change in its user's roster or block list. */
export function tell(host: Host, session: string, child: Element): void {
  const iq = new Element('iq', { id: crypto.randomUUID(), type: 'set', to: session });
  host.sendToSession(iq.cnode(copyOf(child)).root());
}
