/** Whether the claims of a JWT name an account. XMPP maps `Juliet` and `ｊuliet` to `juliet` (RFC 7622 §3.3), but
 *  they may be three users of the application. So a claim is compared as it is written. @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { prepareLocalpart } from '../../core/stanzas/jid.ts';

export interface NameRules {
  /** The claim with the localpart. The claim `jid` has the whole address instead. */
  readonly nameClaim: string;
  readonly ignoreCase: boolean;
}

/** Why the claims don't name this account, in a sentence that doesn't quote them; undefined if they do. */
export function nameFault(
  claims: Readonly<Record<string, unknown>>,
  account: BareJid,
  { nameClaim, ignoreCase }: NameRules,
): string | undefined {
  const claim = claims[nameClaim];
  const name = Number.isSafeInteger(claim) ? String(claim) : claim;
  const subject = `The token's claim "${nameClaim}"`;
  const hint = 'The key jwt.nameClaim chooses the claim.';
  if (typeof name !== 'string') return `${subject} is missing, or is neither a text nor a whole number. ${hint}`;
  const isAddress = nameClaim === 'jid';
  const expected = isAddress ? account : account.slice(0, account.indexOf('@'));
  if (name === expected) return undefined;
  // The Kelvin sign has "k" as its lower case too.
  if (name.toLowerCase() === expected && name === name.normalize('NFKC'))
    return ignoreCase ? undefined : `${subject} has capital letters. Use lower case, or set jwt.ignoreCase.`;
  if (!isAddress && prepareLocalpart(name) === undefined) return `${subject} is no valid XMPP user name. ${hint}`;
  return `${subject} is not the ${isAddress ? 'address' : 'user name'} of this login. ${hint}`;
}
