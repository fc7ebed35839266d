/** The sequence diagram of a user's actors: each event runs from the actor that has sent it to the one that takes it.
 *  @module */
import { mostLifelines, stepArrow } from './arrows.js';

/** @import { CitedEntry } from '../../views/view.ts' */
/** @import { Diagram, Lifeline } from './arrows.js' */

/** @param {readonly CitedEntry[]} entries
 *  @returns {Diagram} */
export function arrowsOfActors(entries) {
  /** @type {Map<string, Lifeline>} */
  const lifelines = new Map([[' program', { id: ' program', name: 'program' }]]);
  /** @param {string} slot a machine, and after a space which of several */
  const enter = (slot) => {
    const [machine = '', ...part] = slot.split(' ');
    const id = lifelines.has(slot) || lifelines.size < mostLifelines ? slot : ' others';
    const named = part.length === 0 ? { name: machine } : { name: part.join(' '), of: machine };
    lifelines.set(id, id === slot ? { id, machine, ...named } : { id, name: 'others' });
    return id;
  };
  const arrows = entries.flatMap((entry) => {
    if (!('machine' in entry)) return [];
    const { n, turn, at, machine, part, sender } = entry;
    const from = sender === undefined ? ' program' : enter(sender);
    return { n, turn, at, from, to: enter(part === '' ? machine : `${machine} ${part}`), ...stepArrow(entry, '') };
  });
  return { lifelines: [...lifelines.values()], arrows };
}
