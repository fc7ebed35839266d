/** The names and values that most stanzas have, as one string each. A slice of the input would be allocated for each
 *  stanza, and hashed or compared by its characters wherever it is looked up. @module */
import { detached } from './detached.ts';
import { NS } from './namespaces.ts';

const SLOTS = 512;

const slotOf = (text: string, start: number, end: number): number =>
  (31 * text.charCodeAt(start) + 7 * text.charCodeAt(end - 1) + end - start) % SLOTS;

const elements = ['message', 'presence', 'iq', 'body', 'query', 'auth', 'response', 'bind', 'resource', 'active'];
const attributes = ['to', 'from', 'id', 'type', 'xmlns', 'version', 'mechanism'];
const values = ['chat', 'groupchat', 'get', 'set', 'result', NS.streamManagement, NS.sasl, NS.bind];
const ofHeaders = ['stream:stream', 'xmlns:stream', NS.client, NS.streams];

/** Of two words with one slot, the earlier is sliced like any other. */
const table = new Array<string>(SLOTS).fill('');
for (const word of [...ofHeaders, ...values, ...elements, ...attributes]) table[slotOf(word, 0, word.length)] = word;

/** The same as `text.slice(start, end)`, for a part of a start tag. */
export function interned(text: string, start: number, end: number): string {
  const word = table[slotOf(text, start, end)];
  return word?.length === end - start && text.startsWith(word, start) ? word : text.slice(start, end);
}

/** The same as {@link detached}, without a copy of a word that all streams can share. */
export function internedOrDetached(text: string): string {
  const word = table[slotOf(text, 0, text.length)];
  return word === text ? word : detached(text);
}
