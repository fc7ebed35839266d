/** The page of a machine with its diagram: whatever is chosen, in the diagram or in the tables below it, is lit in both and
 *  explained beside it. @module */
import { cites, h } from '../../shared/dom.js';
import { detailsView, guardText } from './machine-details.js';
import { diagramFigure } from '../../diagram/figure.js';
import { leadsNowhere } from '../../diagram/overview/graph.js';
import { addressOf, eventName } from '../../shared/sheets.js';

/** @import { MachineSheet, StateSheet } from '../../../data/sheets.ts' */

/** One page of a machine: what it is, and how something is chosen in it.
 *  @typedef {{ readonly element: HTMLElement, readonly choose?: (id: string) => void }} MachinePage */

/** Makes the page.
 *  @param {MachineSheet} sheet
 *  @returns {MachinePage} */
export function diagramPage(sheet) {
  const details = detailsView(sheet);
  const tables = tablesOf(sheet);
  let chosen = '';
  /** What is chosen by a click in the diagram is in sight already. */
  let isInSight = false;
  /** The transitions of the arrow that was clicked last. @type {readonly string[]} */
  let merged = [];
  const diagram = diagramFigure(sheet.name, (id, ids) => {
    merged = ids;
    isInSight = true;
    if (id === chosen) choose(id);
    else location.hash = addressOf(sheet.name, id);
  }, { isMain: true });
  const split = h('div.split', { 'data-grows': !sheet.name.startsWith('own/') }, diagram.element, details.element);
  const element = h('div', {}, split, tables);

  /** @param {string} id */
  function choose(id) {
    chosen = id;
    details.show(id, merged.includes(id) ? merged : []);
    diagram.showChosen(id, !isInSight);
    // On a narrow screen the details are below the diagram, and both fit once they are scrolled to.
    const isNarrow = matchMedia('(max-width: 69.99rem)').matches;
    if (id !== '' && (!isInSight || isNarrow)) element.firstElementChild?.scrollIntoView({ block: 'nearest' });
    isInSight = false;
    for (const row of tables.querySelectorAll('tr[data-id]')) row.classList.toggle('chosen', row.getAttribute('data-id') === id);
  }
  return { element, choose };
}

/** @param {MachineSheet} sheet */
function tablesOf(sheet) {
  return h('div', {},
    h('h2', {}, 'States'),
    h('div.wide', {}, h('table.states', {},
      h('thead', {}, h('tr', {}, ...['State', 'Meaning', 'Section'].map((text) => h('th', { scope: 'col' }, text)))),
      h('tbody', {}, ...sheet.states.map((state) => stateRow(sheet.name, state))))),
    h('h2', {}, 'Transitions'),
    h('p.hint', {}, 'A state ignores every event that neither its list nor that of a state around it has.'),
    ...sheet.states.map((state) => eventsOf(sheet, state)));
}

/** @param {string} machine
 *  @param {StateSheet} state */
function stateRow(machine, { path, description, spec, isInitial, isFinal }) {
  return h('tr', { 'data-id': path },
    h('th', { scope: 'row' }, h('a', { href: addressOf(machine, path) }, h('code.state', {}, path)), isInitial && h('small', {}, ' initial'), isFinal && h('small', {}, ' final')),
    h('td', {}, description), h('td', {}, cites(spec)));
}

/** @param {MachineSheet} sheet
 *  @param {StateSheet} state */
function eventsOf({ name, transitions }, state) {
  const own = transitions.filter(({ source }) => source === state.path);
  if (own.length === 0) return undefined;
  return h('section.events', {}, h('h3', {}, h('code.state', {}, state.path)),
    h('div.wide', {}, h('table', {},
      h('thead', {}, h('tr', {}, ...['Event', 'Leads to', 'Effects', 'Section'].map((text) => h('th', { scope: 'col' }, text)))),
      h('tbody', {}, ...own.map(({ id, event, guard, target, moreTargets, effects, spec }) => h('tr', { 'data-id': id },
        h('td', {}, h('a', { href: addressOf(name, id) }, h('code', {}, eventName(event))), guard && h('small', {}, guardText(guard))),
        h('td', {}, target === undefined
          ? h('small', {}, leadsNowhere({ effects }) ? 'no known state' : 'stays')
          : h('code.state', {}, target),
        ...(moreTargets ?? []).flatMap((path) => [' and ', h('code.state', {}, path)])),
        h('td', {}, ...effects.map((effect) => h('code.effect', {}, effect))),
        h('td', {}, cites(spec))))))));
}
