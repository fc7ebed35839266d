/** Draws an event that ends a machine in each of its many states as one arrow from "any state". Otherwise its arrows
 *  would cross all others. @module */

/** @import { MachineSheet } from '../../../data/sheets.ts' */

export const ANY_STATE = '(any state)';
/** Fewer arrows do no harm. */
const LEAST_SOURCES = 5;

/** The sheet with that state, if it has such an event. The transitions keep their ids.
 *  @param {MachineSheet} sheet
 *  @returns {MachineSheet} */
export function withAnyState(sheet) {
  const outermost = sheet.states.filter(({ path }) => !path.includes('.'));
  const isPassed = (/** @type {string} */ path) =>
    sheet.transitions.some(({ source, event, guard }) => source === path && event === '' && guard === undefined);
  const sources = outermost.filter(({ path, isFinal }) => !isFinal && !isPassed(path)).map(({ path }) => path);
  const ends = outermost.filter(({ isFinal }) => isFinal).map(({ path }) => path);
  const isUniversal = (/** @type {MachineSheet['transitions']} */ all) =>
    ends.some((end) => all.every(({ target }) => target === end))
    && sources.every((path) => all.some(({ source, guard }) => source === path && guard === undefined));
  const merged = new Set([...Map.groupBy(sheet.transitions, ({ event }) => event).values()].filter(isUniversal).flat());
  if (sources.length < LEAST_SOURCES || merged.size === 0) return sheet;
  const last = outermost.flatMap(({ cell }) => cell ?? []).sort((a, b) => b.row - a.row || b.column - a.column)[0];
  const cell = last && { row: last.row, column: last.column + 1 };
  return {
    ...sheet,
    states: [...sheet.states, { path: ANY_STATE, description: '', spec: [], isFinal: false, isInitial: false, cell }],
    transitions: sheet.transitions.map((each) => (merged.has(each) ? { ...each, source: ANY_STATE } : each)),
  };
}
