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

/** The path of the server's own landing page, before the token. */
export const landingPath = '/invite/';

/** The URL of the landing page; undefined if there is none. The operator's page gets the URI as its fragment, which a
 *  browser doesn't send. The server's own page works without scripts, so it needs the token in the path. */
export function landingUrlOf(
  { landingPage, origin }: { readonly landingPage?: string | undefined; readonly origin?: string | undefined },
  token: string,
  uri: string,
): string | undefined {
  if (landingPage !== undefined) return `${landingPage}#${uri.slice('xmpp:'.length)}`;
  return origin === undefined ? undefined : `${origin}${landingPath}${token}`;
}

/** The token in any of the links; undefined if there is none. */
export const tokenIn = (link: string): string | undefined =>
  (/[?;]preauth=(\w+)/.exec(link) ?? /\/invite\/([0-9a-f]{32})\b/.exec(link))?.[1];
