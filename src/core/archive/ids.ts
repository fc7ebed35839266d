/** The ids of archived messages: the store's number and a MAC keyed for this archive. So an id can't be guessed, an id
 *  of another archive is recognised, and none has to be stored. Spec: XEP-0313 §3, XEP-0359 §3. @module */
import { hmac } from '@noble/hashes/hmac.js';
import { sha256 } from '@noble/hashes/sha2.js';
import { utf8ToBytes } from '@noble/hashes/utils.js';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { shortHash } from './short-hash.ts';

const fiveDigits = 36 ** 5;

/** The same as `toString(36)`, which takes a floating-point division for each digit of a number beyond 32 bits. */
function base36(number: number): string {
  const high = Math.floor(number / fiveDigits);
  const low = (number - high * fiveDigits).toString(36);
  return high === 0 ? low : high.toString(36) + low.padStart(5, '0');
}

/** The number that an id names, whoever has made the id; undefined if it has another form. */
export function claimedNumberOf(id: string): number | undefined {
  const text = /^([0-9a-z]{1,11})-[0-9a-z]+$/.exec(id)?.[1];
  return text === undefined ? undefined : Number.parseInt(text, 36);
}

/** The identifiers of one archive.
 *  @example
 *  const ids = new ArchiveIds('known to nobody else', 'juliet@capulet.lit');
 *  ids.numberOf(ids.idOf(1_000)); // 1000 */
export class ArchiveIds {
  readonly #derive: () => Uint8Array;
  /** Derived at the first id: a list of conversations needs none for most archives. */
  #key: Uint8Array | undefined;

  constructor(secret: string, owner: BareJid) {
    this.#derive = () => hmac(sha256, utf8ToBytes(secret), utf8ToBytes(`archive of ${owner}`));
  }

  idOf(number: number): string {
    const text = base36(number);
    return `${text}-${shortHash((this.#key ??= this.#derive()), text)}`;
  }

  /** The id by which clients know an archived message: an imported one keeps that of its former server. */
  idOfMessage({ id, formerId }: { readonly id: number; readonly formerId?: string | undefined }): string {
    return formerId ?? this.idOf(id);
  }

  /** The number in an id; undefined for an id that this archive has not issued. */
  numberOf(id: string): number | undefined {
    const number = claimedNumberOf(id);
    return number !== undefined && id === this.idOf(number) ? number : undefined;
  }
}
