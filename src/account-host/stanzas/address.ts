/** Addresses, as far as they can be read without the tables of PRECIS. Spec: RFC 7622 §3. @module */
import type { Peer } from '../../../machines/resource/addresses.ts';
import { withoutFinalDot } from '../../../machines/stanzas/domain.ts';

/** All but its resourcepart is in lower case. */
export interface Address extends Peer {
  readonly local: string | undefined;
  readonly domain: string;
  /** With its resourcepart, if it has one. */
  readonly jid: string;
}

const form = /^(?:([^\s"&'/:<>@]{1,1023})@)?([^\s"&'/<>@]{1,1023})(?:\/([^\p{Cc}]{1,1023}))?$/u;

/** @returns undefined if the address is malformed */
export function addressOf(text: string): Address | undefined {
  const [, name, host = '', resource] = form.exec(text) ?? [];
  const [local, domain] = [name?.toLowerCase(), withoutFinalDot(host.toLowerCase())];
  if (domain === '' || domain.endsWith('.')) return undefined;
  const bare = local === undefined ? domain : `${local}@${domain}`;
  const full = resource === undefined ? undefined : `${bare}/${resource}`;
  return { local, domain, resource, bare, full, jid: full ?? bare };
}

export function bareOf(jid: string): string {
  const slash = jid.indexOf('/');
  return withoutFinalDot((slash === -1 ? jid : jid.slice(0, slash)).toLowerCase());
}
