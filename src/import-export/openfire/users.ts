/** Reads Openfire's users with their passwords and lock-outs. Not here: their data (user-data.ts). @module */
import { createHash, createHmac, pbkdf2Sync } from 'node:crypto';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { ScramKeys } from '../../core/store/store.ts';
import { saslprep } from '../../runtime/sasl/password.ts';
import { addKeys, addPassword } from '../collect/passwords.ts';
import { addProfile } from '../formats/openfire-users.ts';
import type { Row } from '../sql/tables.ts';
import type { Decrypt } from './ciphers.ts';
import { securityAdvice } from './properties.ts';
import { timeOf } from './source.ts';
import type { Source } from './source.ts';

export function readUsers(source: Source): void {
  const { collector, tables, properties } = source;
  const directory = directoryOf(source);
  const decrypt = properties.passwordCipher();
  for (const row of tables.rows('ofuser')) {
    const { username = '', name = '', email = '' } = row;
    // Of two rows whose names differ only in case, Openfire finds the one in lower case.
    if (username !== username.toLowerCase() && tables.count('ofuser', { username: username.toLowerCase() }) > 0) {
      collector.tally.skip('account', 'another spelling of a user name', username);
      continue;
    }
    const account = collector.addAccount(username, collector.options.domain);
    if (account === undefined) continue;
    addProfile(collector, account, name, email);
    if (directory === undefined) readCredentials(source, account, row, decrypt);
    else collector.staging.put('locked', account, `Openfire checked passwords with ${directory}`);
  }
  // Who has logged in once has a row here, and may have no other.
  for (const { username } of tables.rows('ofpresence')) source.account(username);
  source.readOwned('ofuserflag', 'other record', (account, row) => readFlag(source, account, row));
  const provider = source.providerOf('lockout');
  if (provider !== undefined)
    collector.tally.warn(`Openfire asked ${provider} who is locked out. Use \`waystate account disable\` for those.`);
}

/** What checks passwords in the place of the database. The passwords in `ofUser` are then outdated, like the `admin`
 *  of a new installation, and must not open anything. */
function directoryOf(source: Source): string | undefined {
  const provider = source.providerOf('auth');
  const isAlsoAsked = (rank: string): boolean =>
    source.properties.get(`hybridAuthProvider.${rank}Provider.className`)?.endsWith('.DefaultAuthProvider') ?? false;
  return provider === 'HybridAuthProvider' && ['primary', 'secondary', 'tertiary'].some(isAlsoAsked)
    ? undefined
    : provider;
}

function readCredentials({ collector, tables }: Source, account: BareJid, row: Row, decrypt?: Decrypt): void {
  const { username = '', plainpassword, encryptedpassword } = row;
  // Newer versions keep the keys in a table of their own.
  const moved = [...tables.rows('ofuserscram', { username })];
  const keys = (moved.length > 0 ? moved : [row]).flatMap(({ storedkey, serverkey = '', salt = '', iterations }) =>
    storedkey ? [{ storedKey: storedkey, serverKey: serverkey, salt, iterations: Number(iterations) }] : [],
  );
  const password = encryptedpassword ? decrypt?.(encryptedpassword.trim()) : plainpassword;
  // Openfire derives keys without SASLprep, so those of a password that it changes would never match here.
  const isUnprepared = password !== undefined && saslprep(password) !== password && keys.some(isKeyOf(password));
  if (keys.length > 0 && !isUnprepared) for (const each of keys) addKeys(collector, account, each);
  else if (password !== undefined) addPassword(collector, account, password);
  else if (encryptedpassword)
    collector.staging.put('locked', account, `the password can't be decrypted; ${securityAdvice}`);
}

/** Openfire's default is 4,096, and a higher count must not stall the import. */
const mostIterations = 100_000;

const isKeyOf =
  (password: string) =>
  ({ salt, iterations, storedKey }: ScramKeys): boolean => {
    if (!Number.isInteger(iterations) || iterations < 1 || iterations > mostIterations) return false;
    const salted = pbkdf2Sync(password, Buffer.from(salt, 'base64'), iterations, 20, 'sha1');
    const clientKey = createHmac('sha1', salted).update('Client Key').digest();
    return createHash('sha1').update(clientKey).digest('base64') === storedKey;
  };

/** An account is disabled without a time here. A lock-out that begins later holds at once, since it would otherwise
 *  never begin, and the operator is told its times. */
function readFlag({ collector }: Source, account: BareJid, { name = '', starttime, endtime }: Row): void {
  const { staging, tally, options } = collector;
  if (name !== 'lockout') return tally.skip('other record', 'a flag of a user that this server does not have', name);
  const [start = 0, end] = [timeOf(starttime), timeOf(endtime)];
  if (end !== undefined && end < options.now) return;
  const until = end === undefined ? '' : ` until ${minuteOf(end)}`;
  staging.put('disabled', account, true);
  if (start > options.now) {
    const advice = 'Openfire would lock these out only later. `waystate account enable` lets one in until then:';
    return tally.warn(advice, `${account} from ${minuteOf(start)}${until}`);
  }
  if (end !== undefined)
    tally.warn('These lock-outs would end by themselves. Run `waystate account enable` then:', account + until);
}

const minuteOf = (at: number): string => new Date(at).toISOString().replace(/T(\d+:\d+).*/, ' $1 UTC');
