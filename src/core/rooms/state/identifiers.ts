/** Identifiers that a room gives: to its occupants (XEP-0421), to what is said in it (XEP-0359). @module */
import { hmac } from '@noble/hashes/hmac.js';
import { sha256 } from '@noble/hashes/sha2.js';
import { bytesToHex, concatBytes, utf8ToBytes } from '@noble/hashes/utils.js';
import { Element } from 'ltx';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { NS } from '../../xml/namespaces.ts';

/** The key of one room, so that a user's identifier in one says nothing of that in another (XEP-0421 §4.1). */
export function keyOf(secret: string, room: BareJid): Uint8Array {
  return hmac(sha256, utf8ToBytes(secret), utf8ToBytes(`occupants of ${room}`));
}

/** The identifier of a user in the room with this key: the same at each visit and under each nick.
 *  @param predecessors how many removed accounts have had the user's address; each was another user */
export function occupantIdOf(key: Uint8Array, user: BareJid, predecessors = 0): string {
  const identity = predecessors === 0 ? user : `${user} ${predecessors}`;
  return bytesToHex(hmac(sha256, key, utf8ToBytes(identity))).slice(0, 40);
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
  return timeOfId(at) + bytesToHex(sha256(concatBytes(key, utf8ToBytes(`${at} ${number}`)))).slice(0, 24);
}

/** The first eight digits of such an identifier. */
export const timeOfId = (at: number): string => (Math.floor(at) >>> 0).toString(16).padStart(8, '0');

/** Whether an id has the form of those that {@link stanzaIdOf} gives. */
export const isUnarchivedId = (id: string): boolean => /^[0-9a-f]{32}$/.test(id);

/** The element that carries the id of a message (XEP-0359 §2.1). */
export function stanzaIdElement(by: BareJid, id: string): Element {
  return new Element('stanza-id', { xmlns: NS.stanzaIds, by, id });
}
