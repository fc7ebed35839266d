/** The three diagrams of the resource that a trace is about at a step. @module */
import { resourceDiagrams, resourceMachines } from '../../resource/diagrams.js';
import { routeMovedByPresence } from '../../resource/fired.js';
import { h, setText } from '../../shared/dom.js';
import { moveOf } from './timeline.js';
import { storyIn } from './trace.js';

/** @import { MachineSheet } from '../../../data/sheets.ts' */
/** @import { Timeline } from './timeline.js' */

/** Among so many owners that have moved last, a resource is looked for. */
const MOST_OWNERS = 50;

/** @param {Timeline} timeline
 *  @param {ReadonlyMap<string, MachineSheet>} sheets */
export function resourceOf(timeline, sheets) {
  const diagrams = resourceDiagrams(sheets);
  const title = h('h2', {});
  const isResource = (/** @type {string} */ owner) =>
    resourceMachines.some((name) => timeline.owners.get(owner)?.has(name));
  const first = [...timeline.owners.keys()].find(isResource);
  const story = storyIn(timeline.header);
  const wronged = story?.clients.find(({ name }) => name === story.about)?.jid;
  /** The sessions of the client that was owed something, the latest first. @param {number} number */
  const wrongedAt = (number) =>
    [...timeline.owners.keys()]
      .filter((owner) => timeline.nameOf(owner) === wronged && timeline.placedAt(owner, number, () => false).length > 0)
      .reverse();
  return {
    element: h('section.trace-resource', { hidden: first === undefined }, title, diagrams.element),
    /** Shows the chosen owner if it is a resource. Otherwise the step at fault shows the client that was owed
     *  something, and another step the resource that has moved last.
     *  @param {number} number
     *  @param {string} chosen */
    show(number, chosen) {
      const owed = timeline.broken.includes(number) ? wrongedAt(number) : [];
      const owner = [chosen, ...owed, ...timeline.lastMovers(number, MOST_OWNERS)].find(isResource) ?? first;
      if (owner === undefined || number < 1) return;
      const placed = timeline.placedAt(owner, number, () => false);
      const movesIn = (/** @type {number} */ step) =>
        timeline
          .step(step)
          .transitions.filter((_, index) => timeline.moved[step - 1]?.[index] === owner)
          .map(moveOf);
      const states = Object.fromEntries(placed.map(({ line, state }) => [line.machine, state]));
      const since = placed.find(({ line }) => line.machine === 'route')?.since ?? number;
      // A trace may be of a wrong server, so it can show a tie, but never that there is none.
      const isTied = routeMovedByPresence(movesIn(since), sheets) === undefined ? undefined : true;
      setText(title, timeline.nameOf(owner));
      diagrams.show({ states, moves: movesIn(number), isTied });
    },
  };
}
