/** What a machine does with every event in every state, as a table: events down, states across. Where something kept
 *  decides, a cell has each answer with its guard. @module */
import { ask } from '../../shared/answers.js';
import { h } from '../../shared/dom.js';
import { addressOf, eventName } from '../../shared/sheets.js';

/** @import { Answer, Matrix } from '../../../data/matrix.ts' */
/** @import { MachineSheet } from '../../../data/sheets.ts' */

const words = { ignored: '·', refused: 'refused', stay: 'stays', move: '' };

/** Makes the page.
 *  @param {MachineSheet} sheet */
export function matrixPage(sheet) {
  const place = h('div.wide.matrix', { tabindex: 0, role: 'region', 'aria-label': 'Transition table' });
  load(sheet.name).then((matrix) => place.append(matrix === undefined ? h('p.hint', {}, 'The table is not available here.') : tableOf(sheet, matrix)));
  return h('div', {}, h('p.hint', {}, 'Each cell shows the next state and the effects of an event (row) in a state (column). A dot: the machine ignores the event.'), place);
}

/** @param {string} name
 *  @returns {Promise<Matrix | undefined>} */
async function load(name) {
  const answer = await ask(`/machines/${encodeURIComponent(name)}.json`);
  return answer.ok ? answer.json() : undefined;
}

/** @param {MachineSheet} sheet
 *  @param {Matrix} matrix */
function tableOf({ name, states: described }, { states, rows }) {
  const about = new Map(described.map(({ path, description }) => [path, description]));
  return h('table', {},
    h('thead', {}, h('tr', {}, h('th', { scope: 'col' }, 'Event'), ...states.map((path) => h('th', { scope: 'col', title: about.get(path) }, h('a', { href: addressOf(name, path) }, h('code.state', {}, ...broken(path))))))),
    h('tbody', {}, ...rows.map(({ event, cells }) => h('tr', {}, h('th', { scope: 'row' }, ...eventLabel(event)), ...cells.map((answers, column) => cellOf(name, event, states[column] ?? '', answers))))));
}

/** Parts of a name, where it may be broken.
 *  @param {string} text */
const broken = (text) => text.split(/(?<=\.)/).flatMap((part, index) => (index > 0 ? [h('wbr', {}), part] : [part]));

/** The type in one line, the facts below it.
 *  @param {string} event */
function eventLabel(event) {
  const [, type = event, facts = ''] = /^(\S+|after \S+)(?: (\{.*\}))?$/.exec(event) ?? [];
  const entries = facts === '' ? [] : Object.entries(JSON.parse(facts));
  return [h('code', {}, ...broken(eventName(type))), entries.length > 0 && h('small', {}, entries.map(([key, value]) => (value === true ? key : value === false ? `not ${key}` : `${key}: ${value}`)).join(', '))];
}

/** @param {string} machine
 *  @param {string} event
 *  @param {string} state
 *  @param {readonly Answer[]} answers */
function cellOf(machine, event, state, answers) {
  const [first] = answers;
  if (answers.length === 1 && first?.outcome === 'ignored') return h('td.ignored', { title: `${state} ignores ${event}` }, h('span', { 'aria-label': 'ignored' }, words.ignored));
  return h('td', {}, ...answers.map((answer) => answerOf(machine, answer)));
}

/** @param {string} machine
 *  @param {Answer} answer */
function answerOf(machine, { outcome, target, effects, transition, guard }) {
  const what = target === undefined ? h('span', { class: outcome }, words[outcome] || 'stays') : h('span', {}, '→ ', h('code.state', {}, ...broken(target)));
  return h('div.answer', {},
    transition === undefined ? what : h('a', { href: addressOf(machine, transition) }, what),
    guard !== undefined && h('small', {}, ` if ${guard}`),
    ...effects.map((effect) => h('code.effect', {}, effect)));
}
