/** Addresses and telephone numbers as the URIs of vCard4. Spec: RFC 6350 §6.4, RFC 5122 §2, RFC 3966 §3. @module */
import { parseJid } from '../../../stanzas/jid.ts';

/** The URIs of one kind of field. */
export interface Scheme {
  /** The URI for a text; undefined if it has none. */
  uriOf(text: string): string | undefined;
  /** The text that a URI stands for; undefined for another scheme, or a malformed URI. */
  textOf(uri: string): string | undefined;
}

/** An escape can stand for a character that XML forbids, and a reader's client would end its stream on that. */
function decoded(text: string | undefined): string | undefined {
  try {
    const plain = text && decodeURIComponent(text);
    return plain === undefined || /[\p{Cc}\ufffe\uffff]/u.test(plain) ? undefined : plain;
  } catch {
    return undefined;
  }
}

export const xmpp: Scheme = {
  uriOf(text) {
    const address = text.trim();
    const [, local, domain = '', resource] = /^(?:([^@/]*)@)?([^/]*)(?:\/(.*))?$/s.exec(address) ?? [];
    if (parseJid(address) === undefined) return undefined;
    const user = local === undefined ? '' : `${encodeURIComponent(local)}@`;
    const host = domain.startsWith('[') ? domain : encodeURIComponent(domain);
    return `xmpp:${user}${host}${resource === undefined ? '' : `/${encodeURIComponent(resource)}`}`;
  },
  textOf(uri) {
    // The URI's authority (the account that is to act) and its query (the action) are no part of the address.
    const address = decoded(/^xmpp:(?:\/\/[^/?#]*\/)?([^?#]*)/i.exec(uri.trim())?.[1]);
    return address !== undefined && parseJid(address) !== undefined ? address : undefined;
  },
};

export const tel: Scheme = {
  // A local number would need a `phone-context`, which the old format doesn't have.
  uriOf: (text) => (/^\+[().-]*\d[\d().-]*$/.test(text) ? `tel:${text}` : undefined),
  textOf: (uri) => decoded(/^tel:(.*)$/i.exec(uri.trim())?.[1]),
};
