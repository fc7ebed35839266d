/** T4, the order of one sender's messages, as the one statement that the judges of the simulation, of an account and of
 *  the two guarantees share. Each judge gathers the facts in its own way. Spec: RFC 6120 §10.1, XEP-0203, DESIGN D28.
 *  @module */

export const ORDER_STATEMENT =
  'A session reads the messages of one sender to its user in their order. One may be late, and then has a delay stamp, '
  + 'only after an opt-out, a failed login, a dead line or a failed store, or where a client without presence has '
  + 'passed it over. That another session has had it first is an excuse only if one of the two is never stored, or if '
  + 'they have different addresses.';

/** Why a message may be late. A run counts each case under its name. */
export const latenessReasons = {
  'late-after-opt-out': 'the message is late, since its reader, or a session that had it, has opted out',
  'late-after-login': 'the message is late, since a login has ended or lost its line without a receipt of it',
  'late-after-reopening': 'the message is late, since a line that had taken it has died after the later one went out',
  'late-after-failure': 'the message is late, since the store has failed or the server has crashed',
  'passed-over': 'the message is late, since its reader had no presence when another client had received it',
  'late-unstored': 'the message or the later one is never stored, and another session has had it first',
  'other-address': 'the message is behind one for another address, and another session has had it first',
} as const;

export type LatenessReason = keyof typeof latenessReasons;

/** What a judge knows of a message that a session reads behind a later one of its sender. */
export interface Lateness {
  /** It has a delay stamp. */
  readonly isDelayed: boolean;
  /** It and the later message are of kinds that are stored for an absent user. A headline goes to more sessions than a
   *  chat does, and doesn't wait for it. */
  readonly isStorable: boolean;
  /** The later message was sent to the same bare or full JID. */
  readonly hasSameAddress: boolean;
  /** Its reader, or a session that had it, has had a negative priority since it came. */
  readonly followsOptOut: boolean;
  /** It was written during a login that has failed (DESIGN D22). */
  readonly followsFailedLogin: boolean;
  /** A line that had taken it has died since the later one went out, and its receipt was taken back (DESIGN D33). */
  readonly followsReopening?: boolean;
  /** The store has failed, or the server has crashed, since it came. */
  readonly followsFailedStore: boolean;
  /** Another client had received it when its reader, without available presence, got the later one (DESIGN D19). */
  readonly isPassedOver: boolean;
  /** Another session has had it first, or was the one that it waited for. */
  readonly wasWithAnother: boolean;
}

/** Why a message may be late.
 *  @returns undefined if it may not, which breaks T4 */
export function reasonToBeLate(facts: Lateness): LatenessReason | undefined {
  if (!facts.isDelayed) return undefined;
  if (facts.isPassedOver) return 'passed-over';
  if (facts.followsFailedLogin) return 'late-after-login';
  if (facts.followsReopening) return 'late-after-reopening';
  if (facts.followsFailedStore) return 'late-after-failure';
  if (facts.followsOptOut) return 'late-after-opt-out';
  if (!facts.wasWithAnother) return undefined;
  if (!facts.isStorable) return 'late-unstored';
  return facts.hasSameAddress ? undefined : 'other-address';
}
