/** The theorems as data, loaded when somebody first wants them. @module */
import { ask } from './answers.js';

/** @import { TheoremsSheet } from '../../data/theorems.ts' */

/** @type {Promise<TheoremsSheet> | undefined} */
let theoremsLoading;

/** The theorems, their checks, and the wrong servers. */
export function proofs() {
  theoremsLoading ??= loaded('/theorems.json');
  return theoremsLoading;
}

/** The theorems whose checks run a machine: how each is named, and where it is.
 *  @param {string} machine
 *  @returns {Promise<readonly { readonly name: string, readonly href: string }[]>} */
export async function theoremsOf(machine) {
  return ((await proofs()).machines[machine] ?? []).map((name) => ({ name, href: addressOf(name) }));
}

/** The address of a theorem, or of something else that this view shows.
 *  @param {string} part */
export const addressOf = (part) => `#/theorems/${part.split('/').map(encodeURIComponent).join('/')}`;

/** The address of a trace.
 *  @param {string} id */
export const traceAddress = (id) => `#/traces/${encodeURIComponent(id)}`;

/** @param {string} path */
async function loaded(path) {
  const answer = await ask(path);
  if (!answer.ok) throw new Error(`${path} can't be had.`);
  return answer.json();
}

/** Which of the items have all words of a text somewhere.
 *  @template T
 *  @param {readonly T[]} items
 *  @param {string} text
 *  @param {(item: T) => readonly (string | undefined)[]} textsOf
 *  @returns {readonly T[]} */
export function found(items, text, textsOf) {
  const words = text.toLowerCase().split(/\s+/).filter((word) => word !== '');
  if (words.length === 0) return items;
  return items.filter((item) => {
    const all = textsOf(item).join('\n').toLowerCase();
    return words.every((word) => all.includes(word));
  });
}

/** @param {number} value */
export const counted = (value) => value.toLocaleString('en-US');

/** `1 step`, `3 steps`.
 *  @param {number} count
 *  @param {string} one
 *  @param {string} [many] */
export const plural = (count, one, many = `${one}s`) => `${counted(count)} ${count === 1 ? one : many}`;
