/** Finds the wires that have fired in a step, from what the machines of one resource did. @module */
import { isWithin } from '../shared/taken.js';

/** @import { MachineSheet, TransitionSheet } from '../../data/sheets.ts' */
/** One transition, with its states as paths.
 *  @typedef {{ readonly machine: string, readonly event: { readonly type: string }, readonly from: string,
 *    readonly to: string, readonly effects: readonly { readonly type: string }[], readonly ignored: boolean }} Move */
/** @typedef {{ readonly from: string, readonly effect: string, readonly to: string, readonly event: string }} Fired */

/** The wires of machines/wires.ts.
 *  @param {ReadonlyMap<string, MachineSheet>} sheets
 *  @returns {Fired[]} */
export const wiresOf = (sheets) =>
  [...sheets.values()].flatMap(({ name, wires }) => wires.map((wire) => ({ from: name, ...wire })));

/** @param {Fired} wire */
export const isTie = ({ from, to }) => from === 'presence' && to === 'route';

/** The wires whose effect and event are both among some moves.
 *  @param {readonly Move[]} moves
 *  @param {ReadonlyMap<string, MachineSheet>} sheets
 *  @param {readonly Fired[]} [wires] those that are running
 *  @returns {Fired[]} */
export function firedWires(moves, sheets, wires = wiresOf(sheets)) {
  const readings = moves.filter(({ ignored }) => !ignored).map((move) => readingOf(move, sheets.get(move.machine)));
  return readings.flatMap(({ machine, events }) => {
    const leading = wires.filter(({ to, event }) => to === machine && events.includes(event));
    const found = readings.flatMap(({ machine: sender, effects }) =>
      leading.filter(({ from, effect }) => from === sender && effects.includes(effect)),
    );
    // Where the states leave a choice of wires, none is claimed.
    return new Set(found.map(({ from, effect }) => `${from} ${effect}`)).size === 1 ? found.slice(0, 1) : [];
  });
}

/** The move in which a route has followed presence, which only a wrong server does.
 *  @param {readonly Move[]} moves
 *  @param {ReadonlyMap<string, MachineSheet>} sheets
 *  @param {readonly Fired[]} [wires] those that are running, if they are known */
export function routeMovedByPresence(moves, sheets, wires) {
  const changed = (/** @type {string} */ name) =>
    moves.find(({ machine, from, to }) => machine === name && from !== to);
  const route = changed('route');
  if (route === undefined) return undefined;
  if (firedWires(moves, sheets, wires).some(isTie)) return route;
  if (wires !== undefined) return undefined;
  if (isEventOf(route, sheets.get('route'))) {
    // A trace doesn't name its wires. Presence has closed the route if no other machine has ordered that.
    const isOrdered = moves.some(({ machine, effects }) =>
      sheets
        .get(machine)
        ?.wires.some(({ effect, event }) => event === route.event.type && effects.some(({ type }) => type === effect)),
    );
    return route.event.type === 'route.abandoned' && changed('presence') && !isOrdered ? route : undefined;
  }
  const isAlone = changed('presence') !== undefined && changed('session') === undefined;
  return isAlone || route.event.type.startsWith('presence.') ? route : undefined;
}

/** @type {(move: Move, sheet: MachineSheet | undefined) => boolean} */
const isEventOf = (move, sheet) => sheet?.transitions.some(({ event }) => event === move.event.type) === true;

/** The event and effects of a move. A trace of the explorer has only states, so it gets all that fit them.
 *  @param {Move} move
 *  @param {MachineSheet | undefined} sheet */
function readingOf(move, sheet) {
  /** @type {readonly Pick<TransitionSheet, 'event' | 'effects'>[]} */
  const fitting =
    isEventOf(move, sheet) || move.event.type.startsWith('presence.') || move.event.type === 'xstate.init'
      ? [{ event: move.event.type, effects: move.effects.map(({ type }) => type) }]
      : (sheet?.transitions.filter(
          ({ source, target = source }) => isWithin(move.from, source) && isWithin(move.to, target),
        ) ?? []);
  return {
    machine: move.machine,
    events: fitting.map(({ event }) => event),
    effects: fitting.flatMap(({ effects }) => effects),
  };
}
