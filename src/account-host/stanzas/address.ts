/** Addresses, as far as they can be read without the tables of PRECIS. Spec: RFC 7622 §3. @module */

export interface Address {
  readonly local: string | undefined;
  readonly domain: string;
  readonly resource: string | undefined;
  /** In lower case. */
  readonly bare: string;
  /** With its resourcepart, if it has one. */
  readonly jid: string;
}

const form = /^((?:([^\s"&'/:<>@]{1,1023})@)?([^\s"&'/<>@]{1,1023}))(?:\/([^\p{Cc}]{1,1023}))?$/u;

/** @returns undefined if the address is malformed */
export function addressOf(text: string): Address | undefined {
  const [, given, local, domain, resource] = form.exec(text) ?? [];
  if (given === undefined || domain === undefined) return undefined;
  const bare = given.toLowerCase();
  const jid = resource === undefined ? bare : `${bare}/${resource}`;
  return { local: local?.toLowerCase(), domain: domain.toLowerCase(), resource, bare, jid };
}

export const bareOf = (jid: string): string => jid.replace(/\/.*/s, '').toLowerCase();
