/** The picture in a vCard. Spec: XEP-0054, XEP-0153 §4.1. Not here: whose it is (rooms/use-cases/card.ts,
 *  features/pep/avatars.ts). @module */
import { sha1 } from '@noble/hashes/legacy.js';
import type { Element } from 'ltx';
import { ownChildren, ownText } from './stanza.ts';

/** A picture. */
export interface Photo {
  /** Its bytes in base64, without white space. */
  readonly binary: string;
  /** How many bytes it has. */
  readonly size: number;
  /** Its SHA-1, as clients compare it. */
  readonly hash: string;
  /** Its media type. */
  readonly type: string;
}

/** Reads the picture of a vCard.
 *  @returns null when there is none; undefined when it can't be read */
export function photoIn(vcard: Element): Photo | null | undefined {
  const [photo] = ownChildren(vcard, 'PHOTO');
  const binary = photo === undefined ? '' : ownText(photo, 'BINVAL').replace(/\s/g, '');
  if (photo === undefined || binary === '') return null;
  try {
    const bytes = Uint8Array.fromBase64(binary);
    return { binary, size: bytes.length, hash: sha1(bytes).toHex(), type: ownText(photo, 'TYPE') || 'image/png' };
  } catch {
    return undefined;
  }
}
