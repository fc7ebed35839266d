/** A run in the page's address, as JSON: `#/play/route?run=["answer.owed"]`. It can be shared, and it is played again
 *  when a save has changed the machines. @module */
import { decoded } from '../../shared/address.js';

const MARK = '?run=';
/** Bounds the work that somebody else's link can ask for. */
const MOST_STEPS = 1_000;

/** @param {string} board
 *  @param {readonly unknown[] | undefined} steps */
export function rememberRun(board, steps) {
  const run = steps === undefined ? '' : MARK + encodeURIComponent(JSON.stringify(steps));
  history.replaceState(null, '', `#/play/${encodeURI(board)}${run}`);
}

/** @param {(step: any) => boolean} isStep
 *  @returns {any[] | undefined} undefined if the address has no run
 *  @throws Error if the run is malformed or too long */
export function rememberedRun(isStep) {
  const [, text] = location.hash.split(MARK);
  if (text === undefined) return undefined;
  try {
    const steps = JSON.parse(decoded(text));
    if (steps.length <= MOST_STEPS && steps.every(isStep)) return steps;
  } catch {
    // A link that was cut short gets the same answer as one with a wrong step.
  }
  throw new Error(`The run in this address is damaged, or has more than ${MOST_STEPS} steps.`);
}
