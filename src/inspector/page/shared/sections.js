/** The titles of the cited sections, each document loaded when it is first asked for, and the panel at the side that
 *  shows one of them: where to read it, which machines keep to it, and its requirements. @module */
import { ask } from './answers.js';
import { h } from './dom.js';
import { ruleTitle } from './names.js';
import { addressOf, eventName, machines } from './sheets.js';
import { fileOf, publishedAt } from './citation.js';
import { requirementItem, requirements, sectionOf } from './requirements.js';

/** @import { Citation, Place } from './citation.js' */
/** @import { Block, Section, SectionFile } from '../../data/section.ts' */

/** @type {Map<string, Promise<SectionFile | undefined>>} */
const files = new Map();

/** The file of a document; undefined where there is none.
 *  @param {string} document */
function fileFor(document) {
  const known = files.get(document) ?? load(document);
  files.set(document, known);
  return known;
}

/** @param {string} document
 *  @returns {Promise<SectionFile | undefined>} */
async function load(document) {
  try {
    const answer = await ask(`/sections/${encodeURIComponent(fileOf(document))}.json`);
    if (answer.ok) return await answer.json();
  } catch { /* what does not come now may come when it is asked for again */ }
  files.delete(document);
  return undefined;
}

/** The entry of a section, or the title of a whole document.
 *  @param {Place} place
 *  @returns {Promise<Section | undefined>} */
async function sectionAt({ document, number }) {
  const file = await fileFor(document);
  return number === '' && file !== undefined ? { title: file.title } : file?.sections[number];
}

/** A section for a place beside what cites it: a link to its publisher, or a design rule that unfolds.
 *  @param {Citation} citation
 *  @param {boolean} isOpen whether a design rule begins unfolded */
export function citedSection(citation, isOpen) {
  const isRule = citation.document === 'DESIGN';
  const element = isRule ? h('details.section', { open: isOpen }) : h('p.section', {});
  sectionAt(citation).then((section) => {
    const name = h('b', {}, titleOf(citation));
    if (isRule) element.append(h('summary', {}, name), bodyOf(citation, section));
    else element.append(linkTo(citation, section, name, ' ', section?.title ?? ''));
  });
  return element;
}

/** @param {Place} place */
const nameOf = ({ document, number }) => (number === '' ? document : document === 'DESIGN' ? `DESIGN ${number}` : `${document} §${number}`);

/** The same for a reader.
 *  @param {Place} place */
const titleOf = (place) => (place.document === 'DESIGN' ? ruleTitle(place.number) : nameOf(place));

/** @param {Place} place
 *  @param {Section | undefined} section
 *  @param {(Node | string)[]} content */
const linkTo = (place, section, ...content) =>
  h('a', { href: publishedAt(place, section?.anchor), rel: 'noreferrer', target: '_blank' }, ...content);

/** The text of a design rule, or the link to a section of a specification.
 *  @param {Place} place
 *  @param {Section | undefined} section */
function bodyOf(place, section) {
  if (place.document !== 'DESIGN')
    return h('p.source', {}, 'Read it at ', linkTo(place, section, publishedAt(place, section?.anchor)));
  const source = h('p.source', {}, 'The design rules are in ', h('code', {}, 'docs/explanation/design.md'), '.');
  return h('div.prose', {}, ...(section?.text ?? []).map(blockOf), source);
}

/** @param {Block} block */
function blockOf(block) {
  if ('p' in block) return h('p', {}, block.p);
  const [head = [], ...rows] = block.table;
  return h('div.wide', { tabindex: 0 }, h('table', {},
    h('thead', {}, h('tr', {}, ...head.map((cell) => h('th', { scope: 'col' }, cell)))),
    h('tbody', {}, ...rows.map((row) => h('tr', {}, ...row.map((cell) => h('td', {}, cell)))))));
}

/** Where machines cite it.
 *  @param {Place} place */
async function citersOf({ document, number }) {
  const name = nameOf({ document, number });
  const found = [...(await machines()).values()].flatMap(({ name: machine, states, transitions }) => [
    ...states.filter(({ spec }) => spec.includes(name)).map(({ path }) => ({ machine, id: path, text: path })),
    ...transitions.filter(({ spec }) => spec.includes(name)).map(({ id, source, event }) => ({ machine, id, text: `${source} on ${eventName(event)}` })),
  ]);
  return found.length === 0 ? [] : [h('section.citers', {}, h('h3', {}, 'In the machines'), h('ul', {}, ...found.map(({ machine, id, text }) => h('li', {}, h('a', { href: addressOf(machine, id), click: close }, h('b', {}, machine), ` ${text}`)))))];
}

/** What is required in it, and where that is done.
 *  @param {Place} place */
async function requiredIn(place) {
  const found = (await requirements()).filter((each) => sectionOf(each) === nameOf(place));
  return found.length === 0 ? [] : [h('details.required', {}, h('summary', {}, `Requirements (${found.length})`), h('ul.requirements', { click: (event) => event.target instanceof HTMLAnchorElement && close() }, ...found.map((each) => requirementItem(each, false))))];
}

const label = h('p.hint', { id: 'panel-label' });
const title = h('h2', { tabindex: '-1' });
const content = h('div', {});
/** Keys that are pressed in the panel are its own: Escape closes it, and nothing behind it.
 *  @type {HTMLDialogElement} */
const panel = h('dialog.panel', {
  'aria-labelledby': 'panel-label', keydown: (event) => event.stopPropagation(), click: (event) => event.target === panel && close(),
}, h('div.sheet', {}, h('header', {}, h('div', {}, label, title), h('button', { type: 'button', click: close, title: 'Escape' }, 'Close')), content));

function close() {
  panel.close();
}

/** Opens a section at the side. What had the focus has it again when the panel is closed.
 *  @param {Place} place */
export async function openSection(place) {
  if (!panel.isConnected) document.body.append(panel);
  label.textContent = titleOf(place);
  title.textContent = '';
  content.replaceChildren();
  if (!panel.open) panel.showModal();
  panel.scrollTop = 0;
  title.focus();
  const [section, citers, required] = await Promise.all([sectionAt(place), citersOf(place), requiredIn(place)]);
  if (label.textContent !== titleOf(place)) return; // another has been asked for
  title.textContent = section?.title ?? '';
  content.replaceChildren(bodyOf(place, section), ...citers, ...required);
}
