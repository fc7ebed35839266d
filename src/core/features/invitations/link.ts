/** The links of an invitation. Spec: XEP-0445 §2, XEP-0379 §3.2, §3.3; RFC 5122. @module */
import type { Invitation } from './records.ts';

/** The `xmpp:` URI. An invitation with a contact and no fixed name also works for somebody who has an account. */
export function uriOf(domain: string, token: string, { name, contact, mayRegister }: Invitation): string {
  const address = (local?: string): string =>
    `xmpp:${local === undefined ? '' : `${encodeURIComponent(local)}@`}${encodeURI(domain)}`;
  return name !== undefined || contact === undefined
    ? `${address(name)}?register;preauth=${token}`
    : `${address(contact)}?roster;preauth=${token}${mayRegister ? ';ibr=y' : ''}`;
}

/** The URL of a landing page for a URI. The token is in the fragment, which a browser doesn't send. */
export const landingUrlOf = (page: string, uri: string): string => `${page}#${uri.slice('xmpp:'.length)}`;

/** The token in either link; undefined if there is none. */
export const tokenIn = (link: string): string | undefined => /[?;]preauth=(\w+)/.exec(link)?.[1];
