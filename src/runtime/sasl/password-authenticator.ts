/** Passwords that somebody else knows: a function is asked, over PLAIN, which is the only mechanism that shows a password.
 *  Who was let in has an account from then on. Spec: RFC 4616, RFC 6120 §6, §13.8. @module */
import { randomBytes } from 'node:crypto';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { wrongResult } from '../../core/kernel/hooks.ts';
import type { Store } from '../../core/store/store.ts';
import type { Authenticator, InTurn } from '../authenticator.ts';
import { reportNewAccount } from '../new-accounts.ts';
import { deriveCredentials } from './credentials.ts';
import { runExchange } from './exchange.ts';
import { longestToken, prepareAnyLength, saslprep } from './password.ts';
import { plain, suitsPlain } from './plain.ts';
import type { Prove } from './plain.ts';

/** Who asks to be let in. */
export interface WhoAsks {
  /** The address that goes with the user name. */
  readonly account: BareJid;
  /** The domain of the server. */
  readonly domain: string;
}

/** Whether this is the user's password. The user name is the prepared localpart: `juliet`, however the client wrote it.
 *  The password is as the client has sent it, and may be a token of up to 8,192 bytes. Only `true` admits.
 *  When it throws or rejects, nobody is let in, the client may try again (`temporary-auth-failure`), and it is logged. */
export type PasswordCheck = (username: string, password: string, who: WhoAsks) => boolean | Promise<boolean>;

/** What else is needed. */
export interface PasswordOptions {
  /** Where an account is made at its first log-in, with a password of its own that nobody knows: the core keeps rosters and
   *  offline messages for accounts that the store knows only. */
  readonly store: Store;
  /** Whether the check hashes passwords in this process, as with bcrypt. Then two to four checks run at a time, and
   *  otherwise 64. */
  readonly isHeavy?: boolean;
}

/** Makes an authenticator that offers PLAIN, under TLS, and asks whether the password is right.
 *  @param check asked once for each attempt; it should take as long for a user that there is not. If it doesn't accept
 *    a password that SASLprep changes, such as `m²`, it is asked about that form, `m2`, too.
 *  @spec RFC 4616 §2
 *  @public
 *  @example
 *  const users = new Map([['juliet', 'secret']]);
 *  const authenticator = passwordAuthenticator((username, password) => users.get(username) === password, { store: memoryStore() });
 *  const channel: SaslChannel = { secure: true, insecurePlain: false, domain: 'capulet.lit', bindings: new Map() };
 *  const exchange = authenticator.begin(channel, 'PLAIN');
 *  await exchange?.respond(btoa('\0juliet\0secret')); // { type: 'success', account: 'juliet@capulet.lit' } */
export function passwordAuthenticator(check: PasswordCheck, { store, isHeavy }: PasswordOptions): Authenticator {
  const mechanisms: Authenticator['mechanisms'] = (channel) => (suitsPlain(channel) ? ['PLAIN'] : []);
  return {
    takesLongPasswords: true,
    usesStoredPasswords: false,
    mechanisms,
    begin(channel, mechanism, inTurn = (task) => task()) {
      if (!mechanisms(channel).includes(mechanism)) return undefined;
      const accepts = async (account: BareJid, password: string): Promise<boolean> => {
        const username = account.slice(0, account.lastIndexOf('@'));
        const result: unknown = await check(username, password, { account, domain: channel.domain });
        // A function without types may give back a user, or an error. That counts as a wrong password, and not as a
        // failure, which would show a stranger which users there are.
        if (typeof result !== 'boolean') channel.reportMistake?.(wrongResult('the check', 'true or false', result));
        return result === true;
      };
      const prove: Prove = async (account, sent) => {
        const ask = (): Promise<boolean> => isAnyAccepted(formsOf(sent), (password) => accepts(account, password));
        const isRight = await inTurn(ask, isHeavy === true ? 'computing' : 'waiting');
        return isRight && await settle(store, account, inTurn);
      };
      return runExchange(plain(channel, prove, longestToken));
    },
  };
}

/** The password as it was typed, which is what a web site has hashed; then its prepared form, for a backend that has
 *  that. Line breaks and other control characters reach no backend. */
function formsOf(sent: string): readonly string[] {
  if (/[\p{Cc}\p{Zl}\p{Zp}]/u.test(sent) || saslprep(sent) === '') return [];
  const prepared = prepareAnyLength(sent);
  return prepared.ok && prepared.password !== sent ? [sent, prepared.password] : [sent];
}

/** A backend may fail at one form, and accept the other.
 *  @throws (rejects) the first failure, unless a form is accepted */
async function isAnyAccepted(forms: readonly string[], accepts: (form: string) => Promise<boolean>): Promise<boolean> {
  const failures: unknown[] = [];
  for (const form of forms) if (await accepts(form).catch((error: unknown) => void failures.push(error))) return true;
  if (failures.length > 0) throw failures[0];
  return false;
}

/** Sees to it that the store knows the account; two first log-ins at once make it once.
 *  @returns undefined when the exchange is over */
async function settle(store: Store, account: BareJid, inTurn: InTurn): Promise<true | undefined> {
  if ((await store.perform({ op: 'account.read', account })).exists) return true;
  const credentials = await inTurn(() => deriveCredentials(randomBytes(32).toString('base64url')));
  if (credentials === undefined) return undefined;
  if (await store.perform({ op: 'account.create', account, credentials })) reportNewAccount(store, account);
  return true;
}
