/** Which account the claims of a JWT name. XMPP maps `Juliet` and `ｊuliet` to `juliet` (RFC 7622 §3.3), but
 *  they may be three users of the application. So a claim is compared as it is written. @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { escapeLocalpart } from '../../core/stanzas/escape.ts';
import { prepareLocalpart } from '../../core/stanzas/jid.ts';

export interface NameRules {
  /** The claim with the localpart. The claim `jid` has the whole address instead. */
  readonly nameClaim: string;
  readonly ignoreCase: boolean;
  /** Whether the claim may be an e-mail address. */
  readonly emailNames?: boolean;
}

/** Why a text names no account, as the predicate of a sentence that doesn't quote it. */
interface Fault {
  readonly fault: string;
}

const hint = 'The key jwt.nameClaim chooses the claim.';

/** The name that a claim's text stands for: a localpart, or for the claim `jid` a whole address. Two texts have the
 *  same one only with `ignoreCase`. */
export function nameOf(text: string, { nameClaim, ignoreCase, emailNames = false }: NameRules): string | Fault {
  if (emailNames && text.includes('@')) return nameOfEmail(text, ignoreCase);
  const name = text.toLowerCase();
  const localpart = nameClaim === 'jid' ? (name.split('@')[0] ?? '') : name;
  // The Kelvin sign has "k" as its lower case too.
  if (prepareLocalpart(localpart) !== localpart || (name !== text && text !== text.normalize('NFKC'))) {
    const ofEmail = nameClaim !== 'jid' && text.includes('@') ? ' For e-mail addresses, set jwt.emailNames.' : '';
    return { fault: `is no valid XMPP user name.${ofEmail} ${hint}` };
  }
  if (name !== text && !ignoreCase) return { fault: 'has capital letters. Use lower case, or set jwt.ignoreCase.' };
  if (emailNames && name.includes('%40'))
    return { fault: 'contains %40, which jwt.emailNames keeps for the accounts of e-mail addresses.' };
  return name;
}

/** Only ASCII letters are folded, so that every language and every version of Unicode gets the same name. */
function nameOfEmail(email: string, ignoreCase: boolean): string | Fault {
  const name = escapeLocalpart(ignoreCase ? email.replace(/[A-Z]/g, (letter) => letter.toLowerCase()) : email);
  if (name === undefined) return { fault: 'is not well-formed Unicode.' };
  return prepareLocalpart(name) ?? { fault: 'has more than 1,023 characters once it is percent-encoded.' };
}

/** Why the claims don't name this account, in a sentence that doesn't quote them; undefined if they do. */
export function nameFault(
  claims: Readonly<Record<string, unknown>>,
  account: BareJid,
  rules: NameRules,
): string | undefined {
  const claim = claims[rules.nameClaim];
  const text = Number.isSafeInteger(claim) ? String(claim) : claim;
  const subject = `The token's claim "${rules.nameClaim}"`;
  if (typeof text !== 'string') return `${subject} is missing, or is neither a text nor a whole number. ${hint}`;
  const name = nameOf(text, rules);
  if (typeof name !== 'string') return `${subject} ${name.fault}`;
  if (rules.nameClaim === 'jid')
    return name === account ? undefined : `${subject} is not the address of this login. ${hint}`;
  if (name === account.slice(0, account.indexOf('@'))) return undefined;
  const advice = text.includes('@') ? 'The operation accounts.find gives the account of an e-mail address.' : hint;
  return `${subject} is not the user name of this login. ${advice}`;
}

/** The claims that a user may fill in as she likes, until the issuer has verified them (OpenID Connect Core §5.1). */
const verifiedClaims = ['email', 'phone_number'];

/** Why the name in the claims may be another person's address, in a sentence that doesn't quote it; undefined if it
 *  can't be. Some providers write `true` and `false` as texts. */
export function verificationFault(
  claims: Readonly<Record<string, unknown>>,
  { nameClaim }: Pick<NameRules, 'nameClaim'>,
): string | undefined {
  const name = String(claims[nameClaim]).toLowerCase();
  const unverified = verifiedClaims.find((claim) => {
    const [value, mark] = [claims[claim], claims[`${claim}_verified`]];
    if (mark === true || mark === 'true') return false;
    // Providers that verify nothing leave the mark out. In another claim, only the mark shows that it is an address.
    return claim === nameClaim || (mark !== undefined && typeof value === 'string' && value.toLowerCase() === name);
  });
  return unverified && `The token's claim "${unverified}_verified" must be true, since "${unverified}" names the user.`;
}
