/** The source of a chosen state or transition, with its guard's expression and a link that opens an editor. @module */
import { h } from '../../shared/dom.js';
import { coloured, load } from './source.js';

/** @import { SourceIndex } from '../../../data/checkout.ts' */
/** @import { MachineSheet } from '../../../data/sheets.ts' */

/** The browser opens the editor, so the inspector's server starts no program.
 *  @type {Readonly<Record<string, (path: string, line: number) => string>>} */
const editors = {
  'VS Code': (path, line) => `vscode://file${path}:${line}`,
  Cursor: (path, line) => `cursor://file${path}:${line}`,
  Zed: (path, line) => `zed://file${path}:${line}`,
  WebStorm: (path, line) => `webstorm://open?file=${path}&line=${line}`,
};
const EDITOR_KEY = 'waystate-editor';

/** Gives nothing where the page has no sources, as in a shared trace.
 *  @param {MachineSheet} sheet
 *  @param {string} id
 *  @param {string} guard its name, or empty */
export async function excerptOf({ name, file = '' }, id, guard) {
  const [index, text] = await Promise.all([load('/source-index.json'), load(`/machines/${name}.ts`)]);
  if (index === undefined || text === undefined) return [];
  const { folder, machines } = /** @type {SourceIndex} */ (JSON.parse(index));
  const { lines = {}, guards = {} } = machines[name] ?? {};
  const [own, ofGuard] = [lines[id], lines[`guard ${guard}`]];
  if (own === undefined) return [];
  const link = folder === undefined ? [] : editorLink(`${folder}/${file}`, own[0]);
  const items = [...(ofGuard ? itemsOf(text, ofGuard) : []), ...itemsOf(text, own)];
  return [
    guard && h('p', {}, 'The guard holds if ', h('code', {}, guards[guard])),
    h('p', {}, h('code', {}, `${file}:${own[0]}`), ' ', h('span', {}, ...link)),
    h('ol', { tabindex: 0, 'aria-label': 'Lines of source' }, ...items),
  ];
}

/** @type {(text: string, span: readonly [number, number]) => HTMLElement[]} */
function itemsOf(text, [first, last]) {
  const lines = text.split(/\r?\n/).slice(first - 1, last);
  const indent = Math.min(...lines.map((line) => line.search(/\S/)).filter((column) => column >= 0));
  return lines.map((line, index) => h('li', { value: first + index }, ...coloured(line.slice(indent))));
}

/** @type {(path: string, line: number) => (HTMLElement | string)[]} */
function editorLink(path, line) {
  const link = h('a', {}, 'Open in editor');
  const chosen = localStorage.getItem(EDITOR_KEY);
  const options = Object.keys(editors).map((name) => h('option', { selected: name === chosen }, name));
  const choice = h('select', { 'aria-label': 'Editor', change: update }, ...options);
  update();
  return [link, ' ', choice];

  function update() {
    localStorage.setItem(EDITOR_KEY, choice.value);
    link.href = editors[choice.value]?.(path, line) ?? '';
  }
}
