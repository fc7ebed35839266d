/** Numbers, sizes and times as people read them. @module */
import { h } from '/inspector/shared/dom.js';

/** @param {number} number */
export const count = (number) => number.toLocaleString('en');

/** @param {string} text */
export const sentenceCase = (text) => text.charAt(0).toUpperCase() + text.slice(1);

/** A sentence about the workers or nodes that have not answered; empty where all have.
 *  @param {readonly string[]} [silent] */
export const noAnswerFrom = (silent = []) => (silent.length === 0 ? '' : `No answer came from ${silent.join(', ')}.`);

/** @param {number} bytes */
export function size(bytes) {
  const power = Math.min(4, Math.floor(Math.log10(Math.max(1, bytes)) / 3));
  const number = (bytes / 1_000 ** power).toLocaleString('en', { maximumSignificantDigits: 3 });
  return `${number} ${['bytes', 'kB', 'MB', 'GB', 'TB'][power]}`;
}

const dayMs = 86_400_000;
const relative = new Intl.RelativeTimeFormat('en');

/** @param {string} time RFC 3339 */
export const dateOf = (time) => new Date(time).toLocaleString(undefined, { dateStyle: 'medium', timeStyle: 'short' });

/** Such as `3 hours ago` or `in 7 days`.
 *  @param {string} time RFC 3339 */
export function fromNow(time) {
  const ms = Date.parse(time) - Date.now();
  const minutes = Math.abs(ms) / 60_000;
  if (minutes < 1) return 'just now';
  if (minutes < 90) return relative.format(Math.round(ms / 60_000), 'minute');
  if (minutes < 36 * 60) return relative.format(Math.round(ms / 3_600_000), 'hour');
  return relative.format(Math.round(ms / dayMs), 'day');
}

/** A time from now, with the date as its tooltip.
 *  @param {string} time RFC 3339 */
export const when = (time) => h('time.when', { datetime: time, title: dateOf(time) }, fromNow(time));
