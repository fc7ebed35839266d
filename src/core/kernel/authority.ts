/** Who may speak in whose name, and what rights a stanza has. Every stream asks {@link maySpeakFor}, whatever its
 *  proof, and marks the stanzas that it admits with their {@link Source}. Spec: RFC 6120 §8.1.2, XEP-0114 §3,
 *  XEP-0133 §5, THEOREMS T18. Not here: the proofs (streams/sasl.ts, federation/proofs.ts, federation/component.ts),
 *  rights in rooms (rooms/state/access.ts), when a right ends (accounts/grant.ts). @module */
import type { Element } from 'ltx';
import type { BareJid, FullJid } from '../../../machines/vocabulary.ts';
import type { CoreConfig } from '../config/config.ts';
import { isNameOfOthers, parseJid, type Jid } from '../stanzas/jid.ts';

/** How a stanza has entered the server: from a `session` of a local account, a `component`, another `server`, or the
 *  `program` around the core. What an extension sends or asks counts as the program's. A stanza that the server has
 *  made itself, such as an error or a room's copy of a message, has no source, and so no administrative right.
 *  @example
 *  const isLocal = ({ source }: EnteringStanza): boolean => source === 'session' || source === 'program';
 *  // An extension's `stanza` hook may pass what this holds for, and judge the rest. */
export type Source = 'session' | 'component' | 'server' | 'program';

/** Who the other end of a stream has proved to be. The program needs no proof. */
export type Principal =
  | { readonly source: 'session'; readonly account: BareJid; readonly jid: FullJid }
  | { readonly source: 'component' | 'server'; readonly domain: string }
  | { readonly source: 'program' };

interface Domains {
  readonly config: Pick<CoreConfig, 'domain'>;
  readonly services: ReadonlyMap<string, unknown>;
}

/** Whether this server answers for a domain: that of its accounts, or of its rooms, a component or an extension. */
export const isServed = ({ config, services }: Domains, domain: string): boolean =>
  domain === config.domain || services.has(domain);

/** Reads an address of a stanza; undefined when it is malformed. Other servers and components judge their own names. */
export function parseAddress(
  host: Domains & { readonly config: Pick<CoreConfig, 'components'> },
  text: string,
): Jid | undefined {
  const to = parseJid(text);
  if (to === undefined || !isNameOfOthers(to) || !isServed(host, to.domain)) return to;
  return host.config.components?.some(({ domain }) => domain === to.domain) === true ? to : undefined;
}

/** Whether a principal may put an address into `from`.
 *  @param from only a session needs more of it than its domain */
export function maySpeakFor(host: Domains, principal: Principal, from: Pick<Jid, 'domain'> & Partial<Jid>): boolean {
  switch (principal.source) {
    case 'session':
      return from.full === undefined ? from.bare === principal.account : from.full === principal.jid;
    case 'component':
      return from.domain === principal.domain;
    case 'server':
      // The host of a domain's website has a certificate for it too, and whoever controls its DNS can answer dialback.
      return from.domain === principal.domain && !isServed(host, from.domain);
    case 'program':
      return isServed(host, from.domain);
  }
}

/** A symbol, so that no attribute, child or copy of a stanza can supply it. */
const SOURCE = Symbol('source');

type Marked = Element & { [SOURCE]?: Source | undefined };

/** Records how a stanza has entered. Call it once its `from` has passed {@link maySpeakFor}. */
export function withSource(stanza: Element, source: Source | undefined): Element {
  (stanza as Marked)[SOURCE] = source;
  return stanza;
}

export const sourceOf = (stanza: Element): Source | undefined => (stanza as Marked)[SOURCE];

/** Whether a sender is a user of this server, or the program in a user's name. */
export const isLocalUser = ({ domain }: Pick<CoreConfig, 'domain'>, from: Jid, source: Source | undefined): boolean =>
  (source === 'session' || source === 'program') && from.domain === domain && from.local !== undefined;

/** Whether a sender administers this server. */
export function isAdmin(config: Pick<CoreConfig, 'domain' | 'admins'>, from: Jid, source: Source | undefined): boolean {
  return isLocalUser(config, from, source) && config.admins?.includes(from.bare) === true;
}

/** Whether a sender is the server itself, on behalf of its program, an extension or an administrator's command. */
export const isServer = ({ domain }: Pick<CoreConfig, 'domain'>, from: Jid, source: Source | undefined): boolean =>
  source === 'program' && from.bare === domain;
