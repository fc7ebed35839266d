/** Whom an administrator means by a name in a room's lists. `j.doe` may be an account, and `partner.example` a whole
 *  domain (XEP-0045 §5.2). Not here: the request to the room (rooms.ts). @module */
import type { Affiliation, BareJid } from '../../../machines/vocabulary.ts';
import { parseJid } from '../../core/stanzas/jid.ts';
import { BackendError } from '../calls/backend-error.ts';
import { userOf } from './addresses.ts';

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
  /** The room's affiliations. */
  readonly listed: Readonly<Record<string, Affiliation>>;
  /** The user is of this server, and has no account. */
  readonly isMissing: boolean;
  /** The caller has said that the account may be created later. */
  readonly allowMissing: boolean;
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

/** The change that is meant.
 *  @throws BackendError if that is in doubt, or if whoever registers the name would rule the room */
export function resolved(change: MemberChange, { listed, isMissing, allowMissing }: Facts): MemberChange {
  const { jid, affiliation, alternative } = change;
  if (alternative !== undefined) {
    const [isDomain, isUser] = [Object.hasOwn(listed, alternative), !isMissing || Object.hasOwn(listed, jid)];
    if (isDomain && !isUser) return { jid: alternative, affiliation };
    if (isDomain || !(isUser || allowMissing)) {
      const doubt = isDomain ? `${alternative} is a domain and an account` : `There is no account ${jid}`;
      throw new BackendError('bad-request', `${doubt}. Write @${alternative} for the domain, or ${jid} for the user.`);
    }
  }
  if (isMissing && !allowMissing && (affiliation === 'owner' || affiliation === 'admin'))
    throw new BackendError(
      'item-not-found',
      `There is no account ${jid}. Check the name, or create the account first.`,
    );
  return change;
}
