/** Keys for a name that has none. A challenge shows the salt and the iteration count, and these differ between accounts
 *  of different origin; so each name gets the shapes of some real accounts, as often as they occur, and keeps them.
 *  Spec: RFC 6120 §6.5.10. @module */
import type { KeyObject } from 'node:crypto';
import { scramFamilies } from '../../core/store/keys.ts';
import type { KeyGroup, KeyShape, ScramFamily } from '../../core/store/keys.ts';
import type { ScramKeys } from '../../core/store/store.ts';
import { uuid } from './anonymous.ts';
import { encodeBase64 } from './base64.ts';
import { hashOf } from './credentials.ts';
import { HMAC } from './hash.ts';

/** Chooses the shapes of a name, one hash after the other: when accounts get keys for a further hash, no name changes
 *  the shape that it has for the earlier ones. Undefined if there are no groups. */
export function shapesOf(name: string, groups: readonly KeyGroup[], secret: KeyObject): KeyGroup['shapes'] | undefined {
  if (groups.length <= 1) return groups[0]?.shapes;
  let candidates = groups;
  for (const family of scramFamilies) {
    const labelOf = ({ shapes }: KeyGroup): string => `${family} ${shapes[family]?.salt} ${shapes[family]?.iterations}`;
    const weights = new Map<string, number>();
    for (const group of candidates) weights.set(labelOf(group), (weights.get(labelOf(group)) ?? 0) + group.accounts);
    const chosen = rendezvous(name, weights, secret);
    candidates = candidates.filter((group) => labelOf(group) === chosen);
  }
  return candidates[0]?.shapes;
}

/** Weighted rendezvous hashing: a change of the weights moves only as many names as it must. */
function rendezvous(name: string, weights: ReadonlyMap<string, number>, secret: KeyObject): string {
  let best = { label: '', score: -1 };
  for (const [label, weight] of weights) {
    const uniform = (HMAC('sha256', secret, `shape ${label} ${name}`).readUIntBE(0, 6) + 0.5) / 2 ** 48;
    const score = weight / -Math.log(uniform);
    if (score > best.score) best = { label, score };
  }
  return best.label;
}

/** Keys of this shape. The salt stays the same for a name, as a genuine one does. */
export function decoyOf(name: string, family: ScramFamily, shape: KeyShape, secret: KeyObject): ScramKeys {
  const digest = HMAC(hashOf[family], secret, name);
  const key = encodeBase64(digest);
  const salt = shape.salt === 'uuid' ? uuid(digest.subarray(0, 16)) : stretched(digest, shape.salt, secret);
  return { salt: encodeBase64(salt), iterations: shape.iterations, storedKey: key, serverKey: key };
}

function stretched(digest: Buffer, length: number, secret: KeyObject): Buffer {
  let bytes = digest;
  while (bytes.length < length) bytes = Buffer.concat([bytes, HMAC('sha256', secret, bytes)]);
  return bytes.subarray(0, length);
}
