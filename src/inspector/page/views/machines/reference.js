/** The page of a machine from the documentation, as text to read: headings, paragraphs, tables and blocks of code,
 *  which is all of Markdown that docs/tools/generate.ts writes there. Links to files lead to where the inspector shows
 *  them. @module */
import { diagramFigure } from '../../diagram/figure.js';
import { ask } from '../../shared/answers.js';
import { cites, h } from '../../shared/dom.js';

/** @import { Child } from '../../shared/dom.js' */

/** Makes the page.
 *  @param {string} machine */
export function referencePage(machine) {
  /** @type {(page: string, text: string) => HTMLElement} */
  const link = (page, text) => h('a', { href: `#/machines/${machine}/${page}` }, text);
  const links = h(
    'p',
    {},
    'See also its ',
    link('source', 'source'),
    ' and its ',
    link('matrix', 'golden matrix'),
    '.',
  );
  const place = h('div.reference', { 'data-grows': true }, links, diagramFigure(machine).element);
  load(machine).then((text) =>
    place.append(
      ...(text === undefined ? [h('p.hint', {}, 'The documentation is not installed here.')] : blocksOf(text, machine)),
    ),
  );
  return place;
}

/** @param {string} machine */
async function load(machine) {
  const answer = await ask(`/machines/${machine}.md`);
  return answer.ok ? answer.text() : undefined;
}

/** @param {string} text
 *  @param {string} machine */
function blocksOf(text, machine) {
  // The title and the summary are shown above already, and a comment is for whoever edits the file.
  const blocks = text
    .split(/^(```[^]*?^```)$|\n{2,}/m)
    .filter((block) => block !== undefined && block.trim() !== '' && !/^\s*(# |<!--)|\. Specification: /.test(block));
  return blocks.map((block) => blockOf(block.trim(), machine));
}

/** @param {string} block
 *  @param {string} machine
 *  @returns {HTMLElement} */
function blockOf(block, machine) {
  if (block.startsWith('```')) return h('pre.code', { tabindex: 0 }, block.split('\n').slice(1, -1).join('\n'));
  if (block.startsWith('## ')) return h('h2', {}, block.slice(3));
  if (block.startsWith('|')) return table(block.split('\n').map(cellsOf), machine);
  return h('p', {}, ...inline(block.replaceAll('\n', ' '), machine));
}

/** The cells of a row; a bar within one is written `\|`.
 *  @param {string} row */
const cellsOf = (row) =>
  row
    .slice(1, -1)
    .split(/(?<!\\)\|/)
    .map((cell) => cell.trim().replaceAll('\\|', '|'));

/** @param {readonly (readonly string[])[]} rows the second only draws a line
 *  @param {string} machine */
function table([head = [], , ...rows], machine) {
  const cell = (/** @type {string} */ text, /** @type {number} */ index) =>
    h('td', {}, ...(head[index] === 'Section' ? [cites(text)] : inline(text, machine)));
  return h(
    'div.wide',
    { tabindex: 0 },
    h(
      'table',
      {},
      h('thead', {}, h('tr', {}, ...head.map((text) => h('th', { scope: 'col' }, text)))),
      h('tbody', {}, ...rows.map((row) => h('tr', {}, ...row.map(cell)))),
    ),
  );
}

/** @param {string} text
 *  @param {string} machine
 *  @returns {Child[]} */
function inline(text, machine) {
  return text.split(/(`[^`]+`|\[[^\]]*\]\([^)]*\))/).map((part) => {
    if (part.startsWith('`')) return h('code', {}, part.slice(1, -1));
    const [, label, address = ''] = /^\[([^\]]*)\]\(([^)]*)\)$/.exec(part) ?? [];
    return label === undefined
      ? part
      : h('a', { href: `#/machines/${machine}/${address.endsWith('.ts') ? 'source' : 'matrix'}` }, label);
  });
}
