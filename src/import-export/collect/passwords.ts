/** Stages passwords and SCRAM keys. Spec: XEP-0227 §4.2, §4.3. Not here: deriving keys (../load/credentials.ts).
 *  @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { ScramFamily } from '../../core/store/keys.ts';
import type { ScramKeys } from '../../core/store/store.ts';
import { preparePassword } from '../../runtime/sasl/password.ts';
import type { Collector } from './collector.ts';

/** Prosody takes the name of the mechanism from a setting, so only the length of a key tells its hash. */
const familyByLength = new Map<number, ScramFamily>([
  [20, 'SCRAM-SHA-1'],
  [32, 'SCRAM-SHA-256'],
  [64, 'SCRAM-SHA-512'],
]);

/** Each login with PLAIN costs the server this many hashes. */
const mostIterations = 10_000_000;

/** Stages keys that are in base64 once, or twice as in ejabberd's export. */
export function addKeys({ staging, tally }: Collector, account: BareJid, keys: ScramKeys): void {
  const once = [keys.storedKey, keys.serverKey, keys.salt].map((text) => Buffer.from(text, 'base64'));
  const isTwice = !familyByLength.has(once[0]?.length ?? 0);
  const decoded = isTwice ? once.map((bytes) => Buffer.from(bytes.toString('latin1'), 'base64')) : once;
  const [storedKey, serverKey, salt] = decoded as [Buffer, Buffer, Buffer];
  const family = familyByLength.get(storedKey.length);
  const { iterations } = keys;
  const isValid =
    serverKey.length === storedKey.length
    && salt.length > 0
    && salt.length <= 1_024
    && Number.isInteger(iterations)
    && iterations > 0
    && iterations <= mostIterations;
  if (family === undefined || !isValid) {
    staging.put('locked', account, 'the SCRAM keys in the export are not valid');
    return tally.skip('key set', 'not valid SCRAM keys', account);
  }
  const staged = {
    salt: salt.toString('base64'),
    iterations,
    storedKey: storedKey.toString('base64'),
    serverKey: serverKey.toString('base64'),
  };
  staging.put('keys', account, staged, { key: family });
}

/** Older releases of ejabberd ban an account by giving it a password that begins with this. */
const banPrefix = 'BANNED_ACCOUNT--';

/** Stages a password in plain text. */
export function addPassword({ staging }: Collector, account: BareJid, password: string): void {
  if (password.startsWith(banPrefix)) {
    staging.put('disabled', account, true);
    staging.put('locked', account, 'a ban has replaced the password');
  } else if (preparePassword(password).ok) staging.put('password', account, password);
  else staging.put('locked', account, 'the password is empty, too long, or has control characters');
}

/** Stages a password from a file that Openfire may have written. Where Openfire can't read a password back it writes
 *  the user name, without a mark, and anybody could log in with that. */
export function addExportedPassword(collector: Collector, account: BareJid, name: string, password: string): void {
  collector.tally.warn(
    "Openfire's export doesn't say who is locked out. If this is one, disable those accounts with "
      + '`waystate account disable`.',
  );
  if (password.trim().toLowerCase() !== name.toLowerCase()) return addPassword(collector, account, password);
  collector.staging.put(
    'locked',
    account,
    'the password in the export is the user name, which Openfire writes if it has none',
  );
}
