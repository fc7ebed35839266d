/** Draws the overview of a machine in a page. Not here: what it consists of (shapes.js). @module */
import { svgPart } from '../../shared/dom.js';
import { FONT_SIZE } from './graph.js';
import { shapeOfLayout, shapeOfOverview } from './shapes.js';

/** @import { MachineSheet } from '../../../data/sheets.ts' */
/** @import { Measure } from './graph.js' */
/** @import { Shape } from './shapes.js' */

/** That of an overview's text in machines.css. */
const font = `${FONT_SIZE}px "Helvetica Neue",Helvetica,Arial,"Liberation Sans",Arimo,"Nimbus Sans",sans-serif`;

/** Gives a function that measures text as this browser sets it. @returns {Measure} */
export function textMeasure() {
  const context = /** @type {CanvasRenderingContext2D} */ (document.createElement('canvas').getContext('2d'));
  return (text, weight = 'bold') => {
    context.font = `${weight} ${font}`;
    return context.measureText(text).width;
  };
}

/** Draws a machine with its events, or without them where they have no room.
 *  @param {MachineSheet} sheet
 *  @param {Parameters<typeof shapeOfOverview>[1]} frame
 *  @param {ReadonlyMap<string, boolean>} choices as for `layOut` */
export const drawOverview = (sheet, frame, choices) => elementOf(shapeOfOverview(sheet, frame, textMeasure(), choices));

/** @type {(...given: Parameters<typeof shapeOfLayout>) => SVGElement} */
export const drawLayout = (sheet, layout) => elementOf(shapeOfLayout(sheet, layout));

/** @type {(shape: Shape) => SVGElement} */
const elementOf = ({ name, attributes, children }) =>
  svgPart(name, attributes, ...children.map((child) => (typeof child === 'string' ? child : elementOf(child))));
