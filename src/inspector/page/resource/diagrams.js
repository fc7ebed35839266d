/** The session, presence and route of one resource as three compact diagrams side by side, with the wires between
 *  them. Not here: one of them (lifecycle.js), a machine's full diagram (diagram/figure.js). @module */
import { h } from '../shared/dom.js';
import { firedWires, isTie, routeMovedByPresence, wiresOf } from './fired.js';
import { lifecycleFigure } from './lifecycle.js';
import { questions } from './questions.js';

/** @import { MachineSheet } from '../../data/sheets.ts' */
/** @import { Fired, Move } from './fired.js' */
/** @import { ResourceStep } from './lifecycle.js' */

export const resourceMachines = Object.keys(questions);

/** Makes the diagrams.
 *  @param {ReadonlyMap<string, MachineSheet>} sheets */
export function resourceDiagrams(sheets) {
  const figures = resourceMachines.map((name) => lifecycleFigure(/** @type {MachineSheet} */ (sheets.get(name))));
  const wires = h('div.resource-wires', {});
  const element = h(
    'div.resource',
    { role: 'group', 'aria-label': 'Session, presence and route' },
    ...figures.map((each) => each.element),
    wires,
  );
  let shown = '';
  return {
    element,
    /** The wires of a running server. */
    serverWires: wiresOf(sheets),
    /** @param {ResourceStep} step */
    show(step) {
      // A live page is told the same many times a second.
      if (JSON.stringify(step) === shown) return;
      shown = JSON.stringify(step);
      const fired = firedWires(step.moves, sheets, step.wires);
      for (const figure of figures) figure.show(step);
      const tie = tieOf(routeMovedByPresence(step.moves, sheets, step.wires), step.wires?.some(isTie) ?? step.isTied);
      wires.replaceChildren(sessionWire('route', fired), sessionWire('presence', fired), tie);
    },
  };
}

/** @param {string} target
 *  @param {readonly Fired[]} fired */
function sessionWire(target, fired) {
  const effects = fired.filter(({ from, to }) => from === 'session' && to === target).map(({ effect }) => effect);
  const idle = target === 'route' ? 'ends the route' : 'ends presence';
  const words = effects.map((effect) => effect.replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`)).join(', ');
  const label = h('span', { title: effects.join(', ') }, words || idle);
  return h('p', { class: `wire to-${target}${effects.length > 0 ? ' has-fired' : ''}` }, label);
}

/** The place of a wire from presence to the route, which a right server doesn't have.
 *  @param {Move | undefined} move
 *  @param {boolean | undefined} isTied */
function tieOf(move, isTied) {
  if (move === undefined && isTied === undefined) return '';
  if (move === undefined && !isTied) return h('p.wire.tie.is-absent', {}, h('span', {}, 'no influence'));
  if (move === undefined) return h('p.wire.tie', {}, h('span', {}, 'the bug'));
  return h('p.wire.tie.has-fired', {}, h('span', {}, move.to === 'closed' ? 'closes it' : 'opens it'));
}
