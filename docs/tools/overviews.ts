/** The pictures of a machine in the manual and the API pages: the inspector's overview, laid out for a desktop and for
 *  a phone. Not here: the detailed drawing, and when the files are written (diagrams.ts). @module */
import { sheets } from '../../src/inspector/data/sheets.ts';
import { FONT_SIZE, PITCH } from '../../src/inspector/page/diagram/overview/graph.js';
import { shapeOfOverview } from '../../src/inspector/page/diagram/overview/shapes.js';
import type { Shape } from '../../src/inspector/page/diagram/overview/shapes.js';
import { overviewStyleOf } from '../../src/machine-formats/diagram/style.ts';
import { widthOf } from '../../src/machine-formats/diagram/text.ts';
import { escape } from './site/highlight.ts';

/** The pixels that the text of a page has: in a window of 1,280, and on a phone of 390. */
const widths = { wide: 640, narrow: 358 };
/** A layout takes more height only if its labels need it. */
const HEIGHT = 600;

/** The name of the picture for a phone, from the name or the address of the wide one. */
export const narrowOf = (file: string): string => file.replace(/\.svg$/, '-narrow.svg');

/** HTML that shows the overview which fits the window.
 *  @param file the address of the wide one */
export const pictureOf = (file: string, alt: string): string =>
  `<picture><source media="(max-width: 62rem)" srcset="${narrowOf(file)}">`
  + `<img src="${file}" alt="${escape(alt)}"></picture>`;

/** Both overviews of a machine of the catalogue, as SVG by file name. */
export const overviewsOf = (name: string): ReadonlyMap<string, string> =>
  new Map([
    [`${name}.svg`, overviewOf(name, widths.wide)],
    [narrowOf(`${name}.svg`), overviewOf(name, widths.narrow)],
  ]);

const measure = (text: string, weight = 'bold'): number =>
  widthOf(text, { size: FONT_SIZE, isBold: weight === 'bold' });

/** A layout can fail at one width and succeed at the next, so a picture without labels gets another try. */
function labelledShapeOf(name: string, width: number): Shape {
  const sheet = sheets.get(name);
  if (sheet === undefined) throw new Error(`There is no machine ${name}.`);
  const shapeAt = (pixels: number): Shape =>
    shapeOfOverview(sheet, { width: pixels, height: HEIGHT, mostHeight: Infinity }, measure);
  const first = shapeAt(width);
  return first.children.some(isLabel) ? first : shapeAt(width - PITCH);
}

const isLabel = (shape: Shape | string): boolean =>
  typeof shape !== 'string' && shape.attributes['class'] === 'labelled';

function overviewOf(name: string, width: number): string {
  const { attributes, children } = labelledShapeOf(name, width);
  const start = startTagOf('svg', { xmlns: 'http://www.w3.org/2000/svg', ...attributes });
  return [start, `<style>${overviewStyleOf(name)}</style>`, ...children.map(markupOf), '</svg>', ''].join('\n');
}

/** An image takes no clicks and shows no tooltips, so the parts for these are left out. */
function markupOf(shape: Shape | string): string {
  if (typeof shape === 'string') return escape(shape);
  const { name, attributes, children } = shape;
  if (name === 'title' || attributes['class'] === 'transition') return '';
  return `${startTagOf(name, attributes)}${children.map(markupOf).join('')}</${name}>`;
}

function startTagOf(name: string, attributes: Shape['attributes']): string {
  const shown = Object.entries(attributes).filter(([key]) => key !== 'data-names');
  return `<${name}${shown.map(([key, value]) => ` ${key}="${escape(String(value))}"`).join('')}>`;
}
