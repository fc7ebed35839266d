/** How wide a text is, and where it breaks: by a table of the widths of DejaVu Sans, the widest of the fonts that a browser
 *  commonly has for sans-serif, so that a text stays in its box with each of them, no font has to be at hand and every machine
 *  computes the same. @module */

/** Advance widths in thousandths of the font's size, from the space to the tilde. */
const widths = {
  regular: [
    318, 401, 460, 838, 636, 950, 780, 275, 390, 390, 500, 838, 318, 361, 318, 337, 636, 636, 636, 636, 636, 636, 636, 636, 636, 636, 337, 337, 838, 838, 838, 531,
    1000, 684, 686, 698, 770, 632, 575, 775, 752, 295, 295, 656, 557, 863, 748, 787, 603, 787, 695, 635, 611, 732, 684, 989, 685, 611, 685, 390, 337, 390, 838, 500,
    500, 613, 635, 550, 635, 615, 352, 635, 634, 278, 278, 579, 278, 974, 634, 612, 635, 635, 411, 521, 392, 634, 592, 818, 592, 592, 525, 636, 337, 636, 838,
  ],
  bold: [
    348, 456, 521, 838, 696, 1002, 872, 306, 457, 457, 523, 838, 380, 415, 380, 365, 696, 696, 696, 696, 696, 696, 696, 696, 696, 696, 400, 400, 838, 838, 838, 580,
    1000, 774, 762, 734, 830, 683, 683, 821, 837, 372, 372, 775, 637, 995, 837, 850, 733, 850, 770, 720, 682, 812, 774, 1103, 771, 724, 725, 457, 365, 457, 838, 500,
    500, 675, 716, 593, 716, 678, 435, 716, 712, 343, 343, 665, 343, 1042, 712, 687, 716, 716, 493, 595, 478, 712, 652, 924, 645, 652, 582, 712, 365, 712, 838,
  ],
} as const;

/** A size, and whether it is bold; one for each class of text in the drawing. */
export interface Face {
  readonly size: number;
  readonly isBold?: boolean;
}

/** What is not in the table is taken for a wide letter. */
const UNKNOWN = 850;
/** From U+2000 on there are arrows, ideographs and emoji, which are wider than any letter. */
const WIDE = 1300;
const unknown = (letter: string): number => (letter >= '\u2000' ? WIDE : letter > '\u00ff' ? 1100 : UNKNOWN);

/** The most characters of one name in a drawing; its title has the whole. */
const LONGEST = 60;

/** A name on one line, cut if it is very long. */
export function shortened(name: string): string {
  const letters = [...name.replaceAll(/\s+/g, ' ')];
  return letters.length > LONGEST ? `${letters.slice(0, LONGEST - 1).join('')}…` : letters.join('');
}

/** The width of a text, in pixels. */
export function widthOf(text: string, { size, isBold = false }: Face): number {
  const table: readonly number[] = isBold ? widths.bold : widths.regular;
  const units = [...text].reduce((sum, letter) => sum + (table[letter.charCodeAt(0) - 32] ?? unknown(letter)), 0);
  return (units / 1000) * size;
}

/** Joins words into lines no wider than `most`; a word that is wider has a line of its own. */
export function wrap(words: readonly string[], face: Face, most: number): readonly string[] {
  const lines: string[] = [];
  for (const word of words) {
    const last = lines.at(-1);
    const longer = last === undefined ? word : `${last} ${word}`;
    if (last === undefined || widthOf(longer, face) > most) lines.push(word);
    else lines[lines.length - 1] = longer;
  }
  return lines;
}
