/** The compact diagram of a lifecycle: every state, and without labels the arrows that change the state. @module */
import { withAnyState } from '../diagram/overview/any-state.js';
import { drawLayout, textMeasure } from '../diagram/overview/drawing.js';
import { layOut } from '../diagram/overview/layout.js';

/** @import { MachineSheet } from '../../data/sheets.ts' */

/** In pixels. A machine that needs more takes it. */
const HEIGHT = 246;
/** The empty margin of a drawing may reach beyond its figure by so many pixels, as in diagrams.css. */
const OVERHANG = 10;

/** @param {MachineSheet} sheet
 *  @param {number} width in pixels */
export function drawCompact(sheet, width) {
  const transitions = sheet.transitions.filter(({ source, target = source }) => target !== source);
  const allOpen = new Map(sheet.states.map(({ path }) => [path, true]));
  const frame = { width: width + OVERHANG, height: HEIGHT };
  const layout = layOut(withAnyState({ ...sheet, transitions }), frame, textMeasure(), allOpen);
  return drawLayout(sheet, layout);
}
