/** Upload slots as the HTTP side sees them: the file's id in the URL, and a token that authorises the upload. Both are
 *  self-contained, so neither side stores slots. Spec: XEP-0363 §4, §9.1. Not here: who gets a slot (upload.ts), what
 *  is done with one (src/runtime/files).
 *  @module */
import { hmac } from '@noble/hashes/hmac.js';
import { sha256 } from '@noble/hashes/sha2.js';
import { utf8ToBytes } from '@noble/hashes/utils.js';
import type { BareJid } from '../../../../../machines/vocabulary.ts';
import { parseBare } from '../../../stanzas/jid.ts';

/** A file that may be put somewhere. */
export interface Slot {
  /** The name of the file in addresses and in storage: 36 letters and digits. */
  readonly id: string;
  /** The file name that the client gave. */
  readonly name: string;
  /** The exact size in bytes. */
  readonly size: number;
  /** The media type that was announced; empty when none was. */
  readonly type: string;
  readonly account: BareJid;
  /** Until when the upload may begin, in milliseconds since the epoch. */
  readonly until: number;
  /** Distinguishes the account from a later account of the same name. Some slots have none, such as a component's. */
  readonly generation?: string | undefined;
}

/** The media types that browsers may display: nothing executable (XEP-0363 §9.1). A type's index is part of file ids,
 *  so new types go at the end. */
const shownTypes: readonly string[] = [
  'application/octet-stream',
  'image/jpeg',
  'image/png',
  'image/gif',
  'image/webp',
  'image/avif',
  'image/heic',
  'image/heif',
  'image/bmp',
  'image/jxl',
  'text/plain',
  'audio/mpeg',
  'audio/mp4',
  'audio/x-m4a',
  'audio/aac',
  'audio/ogg',
  'audio/opus',
  'audio/webm',
  'audio/wav',
  'audio/x-wav',
  'audio/flac',
  'audio/x-flac',
  'audio/amr',
  'audio/3gpp',
  'video/mp4',
  'video/webm',
  'video/ogg',
  'video/quicktime',
  'video/3gpp',
  'video/x-matroska',
  'video/mpeg',
  'video/x-m4v',
];

export const dayMs = 86_400_000;
/** How long an upload may take to begin (XEP-0363 §8). */
export const slotMs = 300_000;

/** A media type without its parameters. */
export const essenceOf = (type: string): string => (type.split(';', 1)[0] ?? '').trim().toLowerCase();

/** The day of a name, counted from the epoch; undefined when it is none.
 *  @example
 *  dayOf(new SlotTokens('known to nobody else').nameFor('image/png', 0, 'the first')); // 0 */
export const dayOf = (id: string): number | undefined =>
  /^[\da-z]{4}[\da-f]{32}$/.test(id) ? Number.parseInt(id.slice(0, 3), 36) : undefined;

/** The type under which browsers get a file. */
export const shownTypeOf = (id: string): string => shownTypes[Number.parseInt(id.charAt(3), 36)] ?? shownTypes[0]!;

/** Makes names and tokens, and knows its own tokens again.
 *  @example
 *  const tokens = new SlotTokens('known to nobody else');
 *  const slot = {
 *    id: tokens.nameFor('image/png', 0, 'the first'),
 *    name: 'rose.png',
 *    size: 7,
 *    type: 'image/png',
 *    account: parseBare('juliet@capulet.lit')!,
 *    until: 300_000,
 *  };
 *  tokens.read(tokens.tokenFor(slot))?.size; // 7
 *  tokens.read('another'); // undefined */
export class SlotTokens {
  readonly #key: Uint8Array;

  constructor(secret: string) {
    this.#key = hmac(sha256, utf8ToBytes(secret), utf8ToBytes('files'));
  }

  /** A name that nobody can guess: it is all that is needed to read the file.
   *  @param seed the same for no two slots */
  nameFor(type: string, at: number, seed: string): string {
    const day = Math.floor(at / dayMs)
      .toString(36)
      .padStart(3, '0');
    const shown = Math.max(0, shownTypes.indexOf(essenceOf(type)));
    return `${day}${shown.toString(36)}${this.#mac(`name ${at} ${seed}`).slice(0, 32)}`;
  }

  tokenFor({ id, name, size, type, account, until, generation }: Slot): string {
    const fields = [id, name, size, type, account, until, ...(generation === undefined ? [] : [generation])];
    const text = utf8ToBytes(JSON.stringify(fields)).toBase64();
    return `${text}.${this.#mac(`token ${text}`)}`;
  }

  /** The slot of a token; undefined for a token that this key has not signed. */
  read(token: string): Slot | undefined {
    const [text = '', mac = ''] = token.split('.');
    if (!isSame(mac, this.#mac(`token ${text}`))) return undefined;
    const bytes = Uint8Array.fromBase64(text);
    const [id, name, size, type, jid, until, generation] = JSON.parse(new TextDecoder().decode(bytes)) as [
      string,
      string,
      number,
      string,
      string,
      number,
      string?,
    ];
    const account = parseBare(jid);
    return account && { id, name, size, type, account, until, ...(generation !== undefined && { generation }) };
  }

  #mac(text: string): string {
    return hmac(sha256, this.#key, utf8ToBytes(text)).toHex();
  }
}

/** Compares two texts in constant time. */
function isSame(given: string, wanted: string): boolean {
  let difference = given.length ^ wanted.length;
  for (let at = 0; at < wanted.length; at += 1) difference |= given.charCodeAt(at) ^ wanted.charCodeAt(at);
  return difference === 0;
}
