/** Finds the transitions that a machine has taken, from the event and the states before and after. @module */

/** What is needed of a sheet (data/sheets.ts).
 *  @typedef {{ readonly source: string, readonly event: string, readonly target?: string,
 *    readonly effects: readonly string[] }} Transition */
/** @template T
 *  @typedef {{ readonly states: readonly { readonly path: string, readonly isInitial: boolean }[],
 *    readonly transitions: readonly T[] }} Sheet */
/** The states are paths. Of two transitions to the same state, `effects` tell which was taken.
 *  @typedef {{ readonly event: string, readonly from: string, readonly to: string,
 *    readonly effects?: readonly string[] }} Step */

/** Whether a state is another, or inside it. @type {(path: string | undefined, outer: string) => boolean} */
export const isWithin = (path, outer) => path === outer || path?.startsWith(`${outer}.`) === true;

/** The transition of the event, and then each `always` that has followed it; none if the definition has none such.
 *  @template {Transition} T
 *  @param {Sheet<T> | undefined} sheet
 *  @param {Step} step
 *  @returns {T[]} */
export function allTakenOf(sheet, { event, from, to, effects = [] }) {
  const { states = [], transitions = [] } = sheet ?? {};
  const fitOf = (/** @type {T} */ each) =>
    each.effects.every((effect) => effects.includes(effect)) ? each.effects.length : -1;
  /** The innermost state answers first. @type {(path: string, type: string) => T[]} */
  const answersOf = (path, type) =>
    transitions
      .filter((each) => each.event === type && isWithin(path, each.source))
      .sort((a, b) => b.source.length - a.source.length || fitOf(b) - fitOf(a));
  const entered = (/** @type {string} */ target) =>
    states.reduce((at, { path, isInitial }) => (isInitial && path.replace(/\.[^.]*$/, '') === at ? path : at), target);
  /** The shortest way to each state. @type {Map<string, T[]>} */
  const ways = new Map();
  /** @type {(path: string, type: string, before: T[]) => void} */
  const follow = (path, type, before) => {
    for (const each of answersOf(path, type)) {
      const next = entered(each.target ?? path);
      if (!ways.has(next)) ways.set(next, [...before, each]);
    }
  };
  follow(from, event, []);
  for (const [path, way] of ways) follow(path, '', way);
  // A trace of the explorer names moves, not events; then the states have to tell.
  if (ways.size === 0 && from !== to) {
    return transitions
      .filter(({ source, target }) => target && isWithin(from, source) && isWithin(to, target))
      .slice(0, 1);
  }
  return ways.get(to) ?? answersOf(from, event).slice(0, 1);
}

/** The transition of the event.
 *  @type {<T extends Transition>(sheet: Sheet<T> | undefined, step: Step) => T | undefined} */
export const takenOf = (sheet, step) => allTakenOf(sheet, step)[0];
