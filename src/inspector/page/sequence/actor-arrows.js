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
  const arrows = inCausalOrder(entries).flatMap((entry) => {
    if (!('machine' in entry)) return [];
    const { n, turn, at, machine, part, sender } = entry;
    const from = sender === undefined ? ' program' : enter(sender);
    return { n, turn, at, from, to: enter(part === '' ? machine : `${machine} ${part}`), ...stepArrow(entry, '') };
  });
  return { lifelines: [...lifelines.values()], arrows };
}

/** Sorts the steps of actors by when their events were sent. The steps of one actor keep their order, and a step
 *  without an order stays behind all that were reported before it.
 *  @param {readonly CitedEntry[]} entries as they were reported, each cause after its effects */
export function inCausalOrder(entries) {
  /** By machine and part. @type {Map<string, number>} */
  const lastOrders = new Map();
  let highest = 0;
  const ranked = entries.map((entry) => {
    if (!('machine' in entry)) return { entry, order: highest };
    const slot = `${entry.machine} ${entry.part}`;
    const order = Math.max(entry.order ?? highest, lastOrders.get(slot) ?? 0);
    lastOrders.set(slot, order);
    highest = Math.max(highest, order);
    return { entry, order };
  });
  return ranked.sort((a, b) => a.order - b.order).map(({ entry }) => entry);
}
