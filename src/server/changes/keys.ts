/** Which accounts lack SCRAM keys, for `waystate status` and `waystate account list --missing-keys`. @module */
import { setTimeout as sleep } from 'node:timers/promises';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Status } from '../../cluster/node/status.ts';
import { readEach } from '../../core/store/account-pages.ts';
import { isLocked, keysIn } from '../../core/store/keys.ts';
import type { KeyGroup, ScramFamily } from '../../core/store/keys.ts';
import type { Store } from '../../core/store/store.ts';
import { familiesFor } from '../../runtime/sasl/credentials.ts';
import type { Config } from '../../config/config.ts';

/** A status is wanted most when the store doesn't answer, so it waits no longer for the survey. */
const surveyMs = 3_000;

/** The part of a status that counts accounts without keys; empty if there are none, or the store doesn't tell. */
export async function keyStatus(store: Store, { domain, auth, ldap, jwt }: Config): Promise<Pick<Status, 'keys'>> {
  if (ldap !== undefined) return {};
  const survey = store.perform({ op: 'credentials.survey', domain }).catch(() => undefined);
  const groups = (await Promise.race([survey, sleep(surveyMs, undefined, { ref: false })])) ?? [];
  const count = (isMeant: (group: KeyGroup) => boolean): number =>
    groups.filter(isMeant).reduce((sum, { accounts }) => sum + accounts, 0);
  const missing = familiesFor(auth.mechanisms)
    .map((family) => [family, count((group) => !isLocked(group) && !(family in group.shapes))] as const)
    .filter(([, accounts]) => accounts > 0);
  // An account without keys is not locked for a JWT.
  const locked = jwt === undefined ? count(isLocked) : 0;
  return missing.length === 0 && locked === 0 ? {} : { keys: { missing: Object.fromEntries(missing), locked } };
}

/** An account, and the hashes that it has keys for. */
export type AccountKeys = readonly [account: BareJid, families: readonly string[]];

/** The accounts of a domain that lack the keys of one of these hashes. */
export async function lackingKeys(
  store: Store,
  domain: string,
  wanted: readonly ScramFamily[],
): Promise<readonly AccountKeys[]> {
  const accounts = await store.perform({ op: 'account.list', domain });
  const keysOf = async (account: BareJid): Promise<AccountKeys> => [
    account,
    Object.keys(keysIn(await store.perform({ op: 'credentials.read', account }))),
  ];
  const all = await readEach(accounts, keysOf);
  return all.filter(([, families]) => wanted.some((family) => !families.includes(family)));
}
