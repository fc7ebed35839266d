/** The machines, as the server describes them, and their diagrams where it has them. @module */

import { ask } from './answers.js';

/** @import { MachineSheet } from '../../data/sheets.ts' */

/** @type {Promise<ReadonlyMap<string, MachineSheet>> | undefined} */
let loading;

/** Every machine, by name. */
export function machines() {
  loading ??= loadMachines();
  return loading;
}

async function loadMachines() {
  const list = /** @type {readonly MachineSheet[]} */ (await (await ask('/machines.json')).json());
  for (const transition of list.flatMap(({ transitions }) => transitions))
    Object.assign(transition, { source: transition.id.split('/')[0] });
  return new Map(list.map((sheet) => [sheet.name, sheet]));
}

/** The drawings of Waystate's machines. @type {Map<string, Promise<string>>} */
const drawings = new Map();

// In a checkout, a save changes the machines (checkout.js). Tests load this module without a window.
globalThis.addEventListener?.('machineschange', () => {
  loading = undefined;
  drawings.clear();
});

/** The drawing of a machine, as the text of an SVG file.
 *  @param {string} machine the name of one of Waystate's, or `own/` and that of the user's
 *  @param {readonly string[]} [collapsed] the states that are drawn without their inner states
 *  @returns {Promise<string>} rejects with the server's reason if there is none */
export function drawingText(machine, collapsed = []) {
  if (machine.startsWith('own/') || collapsed.length > 0) {
    const params = new URLSearchParams([['machine', machine], ...collapsed.map((id) => ['collapse', id])]);
    return textAt(`/diagram.svg?${params}`);
  }
  const known = drawings.get(machine) ?? textAt(`/machines/${encodeURIComponent(machine)}.svg`);
  drawings.set(machine, known);
  known.catch(() => drawings.delete(machine));
  return known;
}

/** @param {string} path */
async function textAt(path) {
  const answer = await ask(path);
  const text = await answer.text();
  if (!answer.ok) throw new Error(answer.status === 422 ? text : 'This diagram is not available here.');
  return text;
}

/** Whether one of Waystate's machines has a diagram.
 *  @param {string} name */
export const isDrawn = (name) => drawingText(name).then(() => true, () => false);

/** @type {Promise<CSSStyleSheet | null> | undefined} */
let style;

/** Adds the style sheet of drawings to the page, and gives it when it has loaded. */
export function drawingStyle() {
  return (style ??= new Promise((resolve) => {
    const present = document.querySelector('[href="machines/machines.css"], [data-of="/machines/machines.css"]');
    if (present !== null) return resolve(/** @type {HTMLStyleElement} */ (present).sheet);
    const link = Object.assign(document.createElement('link'), { rel: 'stylesheet', href: 'machines/machines.css' });
    for (const end of ['load', 'error']) link.addEventListener(end, () => resolve(link.sheet));
    document.head.append(link);
  }));
}

/** A drawing as an element of the page.
 *  @param {string} text */
export function svgOf(text) {
  // What is inline is forbidden here, even unread; the same rules are in a file beside the diagrams.
  const plain = text.replace(/<style>[^<]*<\/style>/g, '');
  const root = new DOMParser().parseFromString(plain, 'image/svg+xml').documentElement;
  drawingStyle();
  return /** @type {SVGElement} */ (/** @type {Element} */ (document.importNode(root, true)));
}

/** A timer is named for its delay and its state: the delay says enough.
 *  @param {string} type
 *  @param {string} [machine] that has taken the event; under wrong wires a route begins anew */
export function eventName(type, machine) {
  if (type === 'xstate.init' && machine === 'route') return 'a new route';
  if (type === '') return 'always';
  return type.startsWith('xstate.after.') ? `after ${type.split('.')[2]}` : type;
}

/** Whether a machine takes a transition by itself: `after` or `always`. @param {{ event: string }} transition */
export const isAutomatic = ({ event }) => /^(always$|after )/.test(eventName(event));

/** @type {(sheet: MachineSheet | undefined, path: string | undefined, tag: string) => boolean} */
export const hasTag = (sheet, path, tag) =>
  sheet?.states.some((state) => state.path === path && state.tags?.includes(tag)) ?? false;

/** The address of a state or a transition.
 *  @param {string} machine
 *  @param {string} id */
export const addressOf = (machine, id) => `#/machines/${encodeURI(`${machine}/${id}`.toWellFormed())}`;

/** Lights one state of a diagram, or several where its machine has regions, and those that it is inside of.
 *  @param {Element} diagram
 *  @param {string} path */
export function light(diagram, path) {
  const paths = path.split(' & ');
  for (const state of diagram.querySelectorAll('[data-state]')) {
    const own = state.getAttribute('data-state') ?? '';
    state.classList.toggle('lit', paths.includes(own));
    state.classList.toggle('around', !paths.includes(own) && paths.some((each) => each.startsWith(`${own}.`)));
  }
}
