/** The messages of one account that have had carbons, since an error for one has carbons too. Spec: XEP-0280 §6.1.
 *  Not here: the keys (carbons.ts). @module */

/** How many messages are remembered. */
const MOST = 400;

/** FNV-1a, 32 bits. */
export function hashOfKey(key: string): number {
  let hash = 0x811c9dc5;
  for (let index = 0; index < key.length; index += 1) hash = Math.imul(hash ^ key.charCodeAt(index), 0x01000193);
  return hash;
}

/** Keeps hashes in place of the keys: as strings they would be most of what a busy account leaves for the garbage
 *  collector to mark. A collision only gives the user's other clients a carbon of an error that is meant for her. */
export class CopiedKeys {
  /** The oldest first. */
  readonly hashes: number[];

  constructor(hashes: number[] = []) {
    this.hashes = hashes;
  }

  has(key: string): boolean {
    return this.hashes.includes(hashOfKey(key));
  }

  add(key: string): void {
    if (this.hashes.push(hashOfKey(key)) > MOST) this.hashes.shift();
  }
}
