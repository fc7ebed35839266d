/** What an exchange checks a client against: the keys of the account or, when there is no such account,
 *  decoys that look and cost the same, so that nobody learns which accounts exist.
 *  Spec: RFC 6120 §6.5.10, §13.8. @module */
import { createSecretKey } from 'node:crypto';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { keysIn, scramFamilies } from '../../core/store/keys.ts';
import type { KeyShape, ScramFamily } from '../../core/store/keys.ts';
import type { ScramKeys, Store } from '../../core/store/store.ts';
import { decoyOf, shapesOf } from './decoys.ts';
import type { KeyMix } from './key-mix.ts';

/** Keys to check against; nobody may pass with those that are not genuine. */
export interface Verifier {
  readonly family: ScramFamily;
  readonly keys: ScramKeys;
  readonly genuine: boolean;
  /** The hashes that a new password would get keys for, and this account lacks. */
  readonly missing: readonly ScramFamily[];
}

/** Finds the verifier of an account: for one hash, or else for the best that it has. Rejects when the store fails. */
export type FindVerifier = (account: BareJid, family?: ScramFamily) => Promise<Verifier>;

/** What the look-up is made with. */
export interface VerifierOptions {
  readonly store: Store;
  readonly mix: KeyMix;
  /** Unpredictable bytes, the same as long as decoys shall keep their salts. */
  readonly secret: Uint8Array;
  /** The hashes and the shape of the keys of a new password. */
  readonly families: readonly ScramFamily[];
  readonly shape: KeyShape;
}

/** Makes the look-up on a store. */
export function verifiersOf({ store, mix, secret, families, shape }: VerifierOptions): FindVerifier {
  const key = createSecretKey(secret);
  return async (account, wanted) => {
    const [credentials, groups] = await Promise.all([
      store.perform({ op: 'credentials.read', account }),
      mix.current(account.slice(account.indexOf('@') + 1)),
    ]);
    // Made also for an account that exists: both cases do the same work.
    const shapes = shapesOf(account, groups, key) ?? {};
    const pretended = wanted ?? bestOf(shapes);
    const decoy = decoyOf(account, pretended, shapes[pretended] ?? shape, key);
    const own = keysIn(credentials);
    const family = wanted ?? bestOf(own);
    const keys = own[family];
    return keys === undefined
      ? { family: pretended, keys: decoy, genuine: false, missing: [] }
      : { family, keys, genuine: true, missing: families.filter((each) => !(each in own)) };
  };
}

const bestOf = (present: object): ScramFamily => scramFamilies.findLast((each) => each in present) ?? 'SCRAM-SHA-256';
