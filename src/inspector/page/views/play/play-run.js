/** Keeps the run of one machine in the address. A step there is an event, or its type if it has no data. In a user's
 *  machine, a list names the guards that say yes from then on. @module */
import { rememberedRun, rememberRun } from './play-address.js';

/** @import { Play, Sent } from '../../../play/play.ts' */

/** @param {Play} play
 *  @param {string} board
 *  @param {{ readonly name: string, readonly answers?: Map<string, boolean> }} machine */
export function runOf(play, board, { name, answers = new Map() }) {
  /** What each step was given, also those that were taken back. @type {{ event: Sent, yes: string[] }[]} */
  const given = [];
  return { send, restore, remember };

  /** @param {Sent} event */
  function send(event) {
    play.send(name, event);
    given[play.way.length - 1] = { event, yes: [...answers.keys()].filter((guard) => answers.get(guard)) };
  }

  /** @returns {string} why the run has not been played to its end; empty if it has */
  function restore() {
    try {
      for (const step of rememberedRun((each) => Array.isArray(each) || typeof (each.type ?? each) === 'string')
        ?? []) {
        if (Array.isArray(step)) answer(step);
        else send(typeof step === 'string' ? { type: step } : step);
      }
      return '';
    } catch (error) {
      return /** @type {Error} */ (error).message;
    }
  }

  /** @param {readonly string[]} yes */
  function answer(yes) {
    for (const guard of answers.keys()) answers.set(guard, yes.includes(guard));
    if (play.way.length === 0) play.restart();
  }

  function remember() {
    const steps = given
      .slice(0, play.way.length)
      .flatMap(({ event, yes }, index) => [
        ...(String(yes) === String(given[index - 1]?.yes ?? []) ? [] : [yes]),
        Object.keys(event).length === 1 ? event.type : event,
      ]);
    rememberRun(board, steps.length === 0 ? undefined : steps);
  }
}
