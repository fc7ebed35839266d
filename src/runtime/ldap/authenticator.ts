/** Logins against an LDAP directory. Only PLAIN shows the server a password that it can hand on, and there are no
 *  tokens: so the directory decides every login, and a user whom it disables is out at the next one. Spec: RFC
 *  4616. @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Authenticator } from '../authenticator.ts';
import { FairQueue } from '../driver/fair-queue.ts';
import { failure, runExchange } from '../sasl/exchange.ts';
import { plain, suitsPlain } from '../sasl/plain.ts';
import type { Prove } from '../sasl/plain.ts';
import type { Directory, Verdict } from './directory.ts';
import type { EntryMarks } from './entry-marks.ts';

/** The most connections that one process has to the directory. */
const mostConnections = 32;

/** What the authenticator is made with. */
export interface LdapAuthenticatorOptions {
  readonly directory: Directory;
  /** How long a login may wait for the directory, in milliseconds. */
  readonly timeoutMs: number;
  /** Called after each successful check: creates the account unless it exists.
   *  @returns false if the account is that of another entry */
  readonly admit: (account: BareJid, marks: EntryMarks) => Promise<boolean>;
}

const ofAnotherEntry = {
  ...failure('not-authorized', 'The account belongs to a former entry of the directory. Ask the operator.'),
  isAuthentic: true,
};

/** Makes the authenticator. Its exchanges reject while the directory can't be used. */
export function ldapAuthenticator({ directory, timeoutMs, admit }: LdapAuthenticatorOptions): Authenticator {
  // Not the driver's queue for hashing: that is as wide as the processor, and a check only waits.
  const queue = new FairQueue(mostConnections);
  const prove: Prove = async (account, password) => {
    const signal = AbortSignal.timeout(timeoutMs);
    const check = (): Promise<Verdict> => directory.check(account.slice(0, account.indexOf('@')), password, signal);
    const verdict = await queue.run('', () => true, check);
    if (verdict === 'expired') return failure('credentials-expired', 'Change your password in the directory first.');
    if (verdict === undefined || verdict === 'refused') return verdict && false;
    return (await admit(account, verdict)) || ofAnotherEntry;
  };
  return {
    mechanisms: (channel) => (suitsPlain(channel) ? ['PLAIN'] : []),
    begin: (channel, mechanism) =>
      mechanism === 'PLAIN' && suitsPlain(channel) ? runExchange(plain(channel, prove)) : undefined,
  };
}
