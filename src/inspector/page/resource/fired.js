/** Finds the wires that have fired in a step, from what the machines of one resource did. @module */

/** @import { MachineSheet, TransitionSheet } from '../../data/sheets.ts' */
/** One transition, with its states as paths.
 *  @typedef {{ readonly machine: string, readonly event: { readonly type: string }, readonly from: string,
 *    readonly to: string, readonly effects: readonly { readonly type: string }[], readonly ignored: boolean }} Move */
/** @typedef {{ readonly from: string, readonly effect: string, readonly to: string, readonly event: string }} Fired */

/** The wires of machines/wires.ts whose effect and event are both among some moves.
 *  @param {readonly Move[]} moves
 *  @param {ReadonlyMap<string, MachineSheet>} sheets
 *  @returns {Fired[]} */
export function firedWires(moves, sheets) {
  const readings = moves.filter(({ ignored }) => !ignored).map((move) => readingOf(move, sheets.get(move.machine)));
  return readings.flatMap(({ machine, events }) => {
    const found = readings.flatMap(({ machine: from, effects }) =>
      (sheets.get(from)?.wires ?? [])
        .filter(({ effect, to, event }) => to === machine && events.includes(event) && effects.includes(effect))
        .map((wire) => ({ from, ...wire })),
    );
    // Where the states leave a choice of wires, none is claimed.
    return new Set(found.map(({ from, effect }) => `${from} ${effect}`)).size === 1 ? found.slice(0, 1) : [];
  });
}

/** The move in which a route has followed presence, which only a wrong server does.
 *  @param {readonly Move[]} moves
 *  @param {ReadonlyMap<string, MachineSheet>} sheets */
export function routeMovedByPresence(moves, sheets) {
  const changed = (/** @type {string} */ name) =>
    moves.find(({ machine, from, to }) => machine === name && from !== to);
  const route = changed('route');
  if (route === undefined || isEventOf(route, sheets.get('route'))) return undefined;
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
    isEventOf(move, sheet) || move.event.type.startsWith('presence.')
      ? [{ event: move.event.type, effects: move.effects.map(({ type }) => type) }]
      : (sheet?.transitions.filter(({ source, target = source }) => source === move.from && target === move.to) ?? []);
  return {
    machine: move.machine,
    events: fitting.map(({ event }) => event),
    effects: fitting.flatMap(({ effects }) => effects),
  };
}
