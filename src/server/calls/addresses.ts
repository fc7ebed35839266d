/** The addresses that backend code and administrators give. A name without `@` is one of this server. @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { isNameOfOthers, parseJid, type Jid } from '../../core/stanzas/jid.ts';

/** The address of a user of any server, or of one of their sessions.
 *  @throws TypeError when it is none */
export function addressOf(text: string, domain: string): Jid {
  const jid = typeof text === 'string' ? parseJid(text.includes('@') ? text : `${text}@${domain}`) : undefined;
  if (jid?.local === undefined || (jid.domain === domain && isNameOfOthers(jid)))
    throw new TypeError(`'${text}' is neither a name nor an address like name@${domain}`);
  return jid;
}

/** The same without a resource. */
export function userOf(text: string, domain: string): BareJid {
  const { bare, resource } = addressOf(text, domain);
  if (resource !== undefined) throw new TypeError(`'${text}' has a resource, and must not`);
  return bare;
}

/** The same, and of this domain: an account, or a room. */
export function localOf(text: string, domain: string): BareJid {
  const bare = userOf(text, domain);
  if (!bare.endsWith(`@${domain}`)) throw new TypeError(`'${text}' is not an address of ${domain}`);
  return bare;
}
