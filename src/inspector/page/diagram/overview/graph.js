/** What an overview shows of a machine: a tree of named boxes, and one arrow for all transitions between two of them.
 *  @module */

/** @import { MachineSheet, StateSheet, TransitionSheet } from '../../../data/sheets.ts' */

/** @typedef {{ x: number, y: number, width: number, height: number }} Rectangle */
/** A text broken into lines, with its size in pixels.
 *  @typedef {{ lines: string[], width: number, height: number }} Text */
/** A state. `name` is set for a box without others inside, and `title` for one with them. The root has no `state`
 *  unless the machine itself is drawn as one.
 *  @typedef {{
 *    id: string, state: StateSheet | undefined, parent: Box | undefined, children: Box[], isOpen: boolean,
 *    name: Text, title: Text,
 *  }} Box */
/** @typedef {{ source: Box, target: Box, transitions: TransitionSheet[] }} Arrow */
/** Gives the width of a text in pixels, by default in bold.
 *  @typedef {(text: string, weight?: 'normal' | 'bold') => number} Measure */

export const FONT_SIZE = 12;
export const LINE_HEIGHT = 13;
/** Borders and arrows lie on a grid with this many pixels between its lines. */
export const PITCH = 6;
const ROOT = '(root)';
/** In characters. */
const LONGEST_NAME = 60;
/** In pixels: a wider word is broken anywhere, and a wider title between its words. */
const LONGEST_WORD = 160;
const TITLE_WIDTH = 220;

/** Rounds to the grid, and never to -0, which would slow all arithmetic on places. @param {number} pixels */
export const snap = (pixels) => (Math.round(pixels / PITCH + 1e-6) * PITCH) | 0;

/** Makes the boxes, all open.
 *  @param {Pick<MachineSheet, 'name' | 'states'>} sheet
 *  @param {Measure} measure
 *  @param {number} nameWidth longer names are broken between their words
 *  @returns {Box} the root */
export function treeOf({ name, states }, measure, nameWidth) {
  /** @type {(state: StateSheet | undefined, text: string, parent?: Box) => Box} */
  const boxOf = (state, text, parent) => ({
    id: state?.path ?? ROOT,
    state,
    parent,
    children: [],
    isOpen: false,
    name: wrap(text, nameWidth, measure),
    title: wrap(text, TITLE_WIDTH, measure),
  });
  const root = boxOf(
    states.find(({ path }) => path === ROOT),
    name.replace(/^own\//, ''),
  );
  /** @type {Map<string | undefined, Box>} */
  const boxes = new Map();
  for (const state of states.filter(({ path }) => path !== ROOT)) {
    const [, outer, key = ''] = /^(?:((?:\\.|[^\\])*)\.)?(.*)$/s.exec(state.path) ?? [];
    const parent = boxes.get(outer) ?? root;
    const box = boxOf(state, key.replaceAll(/\\(.)/gs, '$1'), parent);
    boxes.set(box.id, box);
    parent.children.push(box);
    parent.isOpen = true;
  }
  return root;
}

/** @param {string} name
 *  @param {number} most
 *  @param {Measure} measure
 *  @returns {Text} */
function wrap(name, most, measure) {
  const letters = [...name.replaceAll(/\s+/g, ' ')];
  const text = letters.slice(0, LONGEST_NAME).join('') + (letters.length > LONGEST_NAME ? '…' : '');
  const words = text.split(/(?<=[ _.:/-])|(?<=\p{Ll})(?=\p{Lu})|(?<=\p{Lu})(?=\p{Lu}\p{Ll})/u);
  const lines = [''];
  for (const word of words.flatMap((each) => (measure(each) > LONGEST_WORD ? [...each] : each))) {
    const last = lines.pop() ?? '';
    lines.push(...(last !== '' && measure(last + word) > most ? [last, word] : [last + word]));
  }
  return { lines, width: Math.max(...lines.map((line) => measure(line))), height: lines.length * LINE_HEIGHT };
}

/** A box and all inside it, hidden or not. @type {(box: Box) => Box[]} */
export const allIn = (box) => [box, ...box.children.flatMap(allIn)];

/** A box and those that are shown inside it. @type {(box: Box) => Box[]} */
export const shownIn = (box) => [box, ...(box.isOpen ? box.children.flatMap(shownIn) : [])];

/** A box and those around it, from the inside outwards. @type {(box: Box | undefined) => Box[]} */
export const lineageOf = (box) => (box === undefined ? [] : [box, ...lineageOf(box.parent)]);

/** Whether a transition's target is wrong or not known, so that it is only named among the effects.
 *  @param {{ target?: string | undefined, effects: readonly string[] }} transition */
export const leadsNowhere = ({ target, effects }) => target === undefined && effects[0]?.startsWith('→ ') === true;

/** The arrows between the boxes that are shown. Those of a hidden state begin or end at the box that hides it, and
 *  transitions that stay in a state make an arrow from its box to itself.
 *  @param {Box} root
 *  @param {readonly TransitionSheet[]} transitions */
export function arrowsOf(root, transitions) {
  const shown = new Map(allIn(root).map((box) => [box.id, lineageOf(box).findLast(({ isOpen }) => !isOpen) ?? box]));
  /** @type {Map<string, Arrow>} */
  const arrows = new Map();
  for (const transition of transitions.filter((each) => !leadsNowhere(each))) {
    const source = shown.get(transition.source);
    const ids = [transition.target ?? transition.source, ...(transition.moreTargets ?? [])];
    for (const target of new Set(ids.map((id) => shown.get(id)))) {
      if (!source || !target || (source === target && source.id !== transition.source)) continue;
      const key = JSON.stringify([source.id, target.id]);
      if (!arrows.has(key)) arrows.set(key, { source, target, transitions: [] });
      arrows.get(key)?.transitions.push(transition);
    }
  }
  return [...arrows.values()];
}
