/** Whom an administrator means by a name in a room's lists. `j.doe` may be an account, and `partner.example` a whole
 *  domain (XEP-0045 §5.2). Not here: the request to the room (rooms.ts). @module */
import type { Affiliation, BareJid } from '../../../machines/vocabulary.ts';
import { parseJid } from '../../core/stanzas/jid.ts';
import { userOf } from '../calls/addresses.ts';

/** A change of a room's lists. */
export interface MemberChange {
  /** A user, or a domain. */
  readonly jid: BareJid;
  readonly affiliation: Affiliation;
  /** The domain that the name could also mean. */
  readonly alternative?: BareJid | undefined;
}

/** What is known of a change's room and user. */
interface Facts {
  /** The room's affiliations before the change, if they were read. */
  readonly listed: Readonly<Record<string, Affiliation>> | undefined;
  /** The user is of this server, and has no account. */
  readonly isMissing: boolean;
}

/** Reads `juliet`, `juliet@example.org`, or `@example.org` for a domain.
 *  @throws TypeError for anything else */
export function memberChangeOf(name: string, affiliation: Affiliation, ownDomain: string): MemberChange {
  const domainIn = (text: string): BareJid | undefined => (/[@/]/.test(text) ? undefined : parseJid(text)?.bare);
  const domain = name.startsWith('@') ? domainIn(name.slice(1)) : undefined;
  if (domain !== undefined) return { jid: domain, affiliation };
  const mayBeDomain = name.includes('.') || name === ownDomain;
  return { jid: userOf(name, ownDomain), affiliation, alternative: mayBeDomain ? domainIn(name) : undefined };
}

/** The change that is meant. A name is the user's, unless the room lists the domain and there is no such user. */
export function resolved(change: MemberChange, facts: Facts): MemberChange {
  const { jid, affiliation, alternative } = change;
  const isDomain = isListed(alternative, facts) && facts.isMissing && !isListed(jid, facts);
  return isDomain && alternative !== undefined ? { jid: alternative, affiliation } : change;
}

/** Why a resolved change may not concern whom the caller has meant; undefined if there is no doubt. */
export function warningOf({ jid, affiliation, alternative }: MemberChange, facts: Facts): string | undefined {
  const { listed, isMissing } = facts;
  const doubts = [
    affiliation === 'none'
      && listed !== undefined
      && !isListed(jid, facts)
      && `${jid} was in none of the room's lists.`,
    affiliation !== 'none' && isMissing && `There is no account ${jid}. Nobody can register that name now.`,
    alternative !== undefined
      && (isMissing || isListed(alternative, facts))
      && `If you meant the domain, write @${alternative}.`,
  ];
  return doubts.filter((doubt) => doubt !== false).join(' ') || undefined;
}

const isListed = (jid: BareJid | undefined, { listed = {} }: Facts): boolean =>
  jid !== undefined && Object.hasOwn(listed, jid);
