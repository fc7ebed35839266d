/** How directories mark an entry as disabled or expired. A lock after wrong passwords doesn't count, since anybody can
 *  cause one. Not here: a password that has expired (password-policy.ts). @module */

/** @param now in milliseconds since the epoch */
type Rule = (value: string, now: number) => boolean;

/** The bit ACCOUNTDISABLE of `userAccountControl`. */
const disabledFlag = 2;
/** Windows counts intervals of 100 nanoseconds from this time. */
const windowsEpoch = Date.UTC(1601, 0);
/** The time that stands for a lock by an administrator. */
const lockedForGood = '000001010000Z';
/** RFC 4517 §3.3.13. */
const generalizedTime = /^(\d{4})(\d\d)(\d\d)(\d\d)(\d\d)?(\d\d)?(?:[.,]\d+)?(?:Z|([+-]\d\d)(\d\d)?)$/;

const hasPassed: Rule = (value, now) => {
  const match = generalizedTime.exec(value);
  if (match === null) return false;
  const [, year, month, day, hour, minute = '00', second = '00', zoneHours = '+00', zoneMinutes = '00'] = match;
  return Date.parse(`${year}-${month}-${day}T${hour}:${minute}:${second}${zoneHours}:${zoneMinutes}`) <= now;
};

const rules: Readonly<Record<string, Rule>> = {
  // Active Directory.
  userAccountControl: (value) => (Number(value) & disabledFlag) !== 0,
  accountExpires: (value, now) => Number(value) > 0 && windowsEpoch + Number(value) / 10_000 <= now,
  // FreeIPA and 389 Directory Server.
  nsAccountLock: (value) => value.toLowerCase() === 'true',
  krbPrincipalExpiration: hasPassed,
  // OpenLDAP's password policy.
  pwdAccountLockedTime: (value) => value === lockedForGood,
  pwdEndTime: hasPassed,
  // Unix accounts count days; 0 and -1 mean never.
  shadowExpire: (value, now) => Number(value) > 0 && Number(value) * 86_400_000 <= now,
};

/** The attributes to ask for. A directory ignores those that it doesn't know (RFC 4511 §4.5.1.8). */
export const statusAttributes: readonly string[] = Object.keys(rules);

/** Whether an entry is disabled or has expired by now.
 *  @param values the entry's values, by attribute in lower case */
export function isDisabledEntry(values: ReadonlyMap<string, readonly string[]>): boolean {
  const now = Date.now();
  return Object.entries(rules).some(([name, rule]) => values.get(name.toLowerCase())?.some((each) => rule(each, now)));
}
