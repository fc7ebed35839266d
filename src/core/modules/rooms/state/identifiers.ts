/** Identifiers that a room gives: to its occupants (XEP-0421), to what is said in it (XEP-0359). @module */
import { hmac } from '@noble/hashes/hmac.js';
import { sha256 } from '@noble/hashes/sha2.js';
import { utf8ToBytes } from '@noble/hashes/utils.js';
import { Element } from 'ltx';
import type { BareJid } from '../../../../../machines/vocabulary.ts';
import { shortHash } from '../../../archive/short-hash.ts';
import { NS } from '../../../xml/namespaces.ts';

/** The key of one room, so that a user's identifier in one says nothing of that in another (XEP-0421 §4.1). */
export function keyOf(secret: string, room: BareJid): Uint8Array {
  return hmac(sha256, utf8ToBytes(secret), utf8ToBytes(`occupants of ${room}`));
}

/** The identifier of a user in the room with this key: the same at each visit and under each nick.
 *  @param predecessors how many removed accounts have had the user's address; each was another user */
export function occupantIdOf(key: Uint8Array, user: BareJid, predecessors = 0): string {
  const identity = predecessors === 0 ? user : `${user} ${predecessors}`;
  return hmac(sha256, key, utf8ToBytes(identity)).toHex().slice(0, 40);
}

/** The element that carries one. */
export function occupantIdElement(id: string): Element {
  return new Element('occupant-id', { xmlns: NS.occupantIds, id });
}

/** The `id` of a message whose sender has given it none: it comes once only, and is no secret (XEP-0045 §7.4). */
export const messageIdOf = (at: number, number: number): string => `${at.toString(36)}-${number.toString(36)}`;

/** An identifier that comes once only, and that nobody can guess (XEP-0359 §3). It begins with the time, which is all
 *  that a trace keeps of it, so that a retraction still finds its message when the trace is replayed.
 *  @param number how many the room has given */
export function stanzaIdOf(key: Uint8Array, at: number, number: number): string {
  const count = eightDigits(number);
  return timeOfId(at) + count + shortHash(key, Math.floor(at).toString(36) + count);
}

const eightDigits = (number: number): string => (number >>> 0).toString(16).padStart(8, '0');
/** After so many milliseconds, about 50 days, the digits of a time repeat. */
const PERIOD_MS = 2 ** 32;
const MOST_PERIODS = 32;

/** When a room gave an identifier of {@link stanzaIdOf}, in milliseconds since the epoch; undefined for any other id.
 *  @param make is {@link stanzaIdOf} with the room's key. Its hash has the whole time, and so tells the period. */
export function whenGiven(id: string, now: number, make: (at: number, number: number) => string): number | undefined {
  if (!isUnarchivedId(id)) return undefined;
  const [digits, number] = [Number.parseInt(id.slice(0, 8), 16), Number.parseInt(id.slice(8, 16), 16)];
  // The next period counts too, since the clock may have gone back.
  const latest = (Math.floor(now / PERIOD_MS) + 1) * PERIOD_MS + digits;
  const times = Array.from({ length: MOST_PERIODS }, (_, period) => latest - period * PERIOD_MS);
  // In a replay every period fits, and the present one is the likeliest.
  return times.sort((a, b) => Math.abs(a - now) - Math.abs(b - now)).find((at) => at >= 0 && make(at, number) === id);
}

/** The first eight digits of such an identifier. */
export const timeOfId = (at: number): string => eightDigits(Math.floor(at));

/** Whether an id has the form of those that {@link stanzaIdOf} gives. */
export const isUnarchivedId = (id: string): boolean => /^[0-9a-f]{32}$/.test(id);

/** The element that carries the id of a message (XEP-0359 §2.1). */
export function stanzaIdElement(by: BareJid, id: string): Element {
  return new Element('stanza-id', { xmlns: NS.stanzaIds, by, id });
}
