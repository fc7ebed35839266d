/** The text on the arrows of an overview. Arrows that lead to one state on the same events share a label. @module */
import { eventName } from '../../shared/sheets.js';
import { LINE_HEIGHT } from './graph.js';

/** @import { TransitionSheet } from '../../../data/sheets.ts' */
/** @import { Arrow, Measure } from './graph.js' */

/** One line of text, with the ids of the transitions that it names.
 *  @typedef {{ text: string, kind: 'event' | 'guard', ids: string[] }} Row */
/** @typedef {{ rows: Row[], arrows: Arrow[] }} Label */

/** In characters; the tooltip has the whole. */
const LONGEST_ROW = 32;

const shortened = (/** @type {string} */ text) =>
  [...text].length > LONGEST_ROW ? `${[...text].slice(0, LONGEST_ROW - 1).join('')}…` : text;

/** Names each event once. Its guards follow, unless one of its transitions needs none.
 *  @param {readonly TransitionSheet[]} transitions
 *  @param {boolean} hasGuards
 *  @returns {Row[]} */
export function rowsOf(transitions, hasGuards) {
  return [...Map.groupBy(transitions, ({ event }) => eventName(event))].flatMap(([event, own]) => {
    const ids = own.map(({ id }) => id);
    const guards = hasGuards && own.every(({ guard }) => guard) ? new Set(own.map(({ guard = '' }) => guard)) : [];
    /** @type {Row[]} */
    const below = [...guards].map((guard, index) => ({
      text: `${index > 0 ? 'or ' : ''}[${shortened(guard)}]`,
      kind: 'guard',
      ids,
    }));
    return [{ text: shortened(event), kind: 'event', ids }, ...below];
  });
}

/** @param {readonly Arrow[]} arrows
 *  @param {boolean} hasGuards
 *  @returns {Label[]} */
export function labelsOf(arrows, hasGuards) {
  const keyOf = (/** @type {Arrow} */ { target, transitions }) => {
    const sorted = transitions.toSorted((a, b) => a.event.localeCompare(b.event));
    return JSON.stringify([target.id, ...rowsOf(sorted, hasGuards).map(({ text }) => text)]);
  };
  return [...Map.groupBy(arrows, keyOf).values()].map((sharing) => {
    const transitions = sharing.flatMap((arrow) => arrow.transitions);
    return { arrows: sharing, rows: rowsOf(transitions, hasGuards) };
  });
}

/** In pixels. @type {(rows: readonly Row[], measure: Measure) => { width: number, height: number }} */
export const sizeOfRows = (rows, measure) => ({
  width: Math.max(0, ...rows.map(({ text }) => measure(text, 'normal'))),
  height: rows.length * LINE_HEIGHT,
});
