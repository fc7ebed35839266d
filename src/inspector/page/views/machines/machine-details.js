/** What is chosen of a machine, explained: a state with what it answers, a transition with its guard, its effects and
 *  where it leads, and the sections that it cites. @module */
import { h, hueOf } from '../../shared/dom.js';
import { citationsOf } from '../../shared/citation.js';
import { citedSection } from '../../shared/sections.js';
import { leadsNowhere } from '../../diagram/overview/graph.js';
import { addressOf, eventName } from '../../shared/sheets.js';

/** @import { MachineSheet, StateSheet, TransitionSheet } from '../../../data/sheets.ts' */

/** @param {string} guard */
export const guardText = (guard) => (guard === 'else' ? ' else' : ` if ${guard}`);

/** @param {string | undefined} place */
const placeOf = (place) => place !== undefined && h('code.source-line', { title: 'File and line' }, place);

/** Makes the place for it.
 *  @param {MachineSheet} sheet */
export function detailsView(sheet) {
  const element = h('aside.details', { 'aria-label': 'Selected', 'aria-live': 'polite' });
  return {
    element,
    /** @param {string} id of a state or a transition; of neither is the machine itself
     *  @param {readonly string[]} merged the transitions that share an arrow with it */
    show(id, merged) {
      const state = sheet.states.find(({ path }) => path === id);
      const transition = sheet.transitions.find((each) => each.id === id);
      element.replaceChildren(...(state !== undefined ? stateDetails(sheet, state) : transition !== undefined ? transitionDetails(sheet, transition) : machineDetails(sheet)));
      const others = sheet.transitions.filter((each) => each.id !== id && merged.includes(each.id));
      const list = others.length === 0 ? [] : [h('p.hint', {}, 'Also on this arrow:'), answersOf(sheet.name, others)];
      element.querySelector('.particulars')?.after(...list);
      element.classList.toggle('has-chosen', state !== undefined || transition !== undefined);
      element.scrollTop = 0;
    },
  };
}

/** @param {MachineSheet} sheet */
function machineDetails({ name, spec, states, transitions }) {
  if (name.startsWith('own/')) return [h('p.hint', {}, 'Choose a state or a transition in the diagram to read about it.')];
  return [
    h('p.hint', {}, `${states.length} states, ${transitions.length} transitions. Choose one in the diagram to read its meaning and its section, and at a transition what would go wrong without it. Keyboard: Tab, arrow keys, Enter.`),
    ...sectionsOf([spec], false),
  ];
}

/** @param {MachineSheet} sheet
 *  @param {StateSheet} state */
function stateDetails(sheet, { path, description, spec, isInitial, isFinal, place, tags }) {
  const { name, transitions } = sheet;
  const answers = transitions.filter(({ source }) => source === path);
  return [
    h('h2', {}, h('code.state', {}, path), isInitial && h('small', {}, ' initial'), isFinal && h('small', {}, ' final'), placeOf(place)),
    h('p', {}, description),
    tags !== undefined && h('p', {}, 'Tags: ', h('code', {}, tags.join(', '))),
    answers.length > 0 && answersOf(name, answers),
    !name.startsWith('own/') && excerpt(sheet, path),
    ...sectionsOf(spec, true),
  ].filter((part) => part !== false);
}

/** @param {string} machine
 *  @param {readonly TransitionSheet[]} transitions */
function answersOf(machine, transitions) {
  const items = transitions.map(({ id, event, guard, target, moreTargets = [], effects }) => h('li', {},
    h('a', { href: addressOf(machine, id) }, h('code', {}, eventName(event))),
    guard && h('small', {}, guardText(guard)), ' ',
    target === undefined
      ? !leadsNowhere({ effects }) && h('small', {}, 'stays')
      : h('span', {}, '→ ', h('code.state', {}, target),
        ...moreTargets.flatMap((path) => [' and ', h('code.state', {}, path)])),
    effects.length > 0 && h('small', {}, ` / ${effects.join(', ')}`)));
  return h('ul.answers', { 'aria-label': 'Transitions' }, ...items);
}

/** @param {MachineSheet} sheet
 *  @param {TransitionSheet} transition */
function transitionDetails(sheet, transition) {
  const { name, states, wires } = sheet;
  const { source, event, guard, target, effects, spec, isForEmbedding, place, branch, isReentering } = transition;
  const link = (/** @type {string} */ path) => h('a', { href: addressOf(name, path) }, h('code.state', {}, path));
  const without = leadsNowhere(transition) ? 'no known state' : 'the same state';
  const after = states.find(({ path }) => path === (target ?? source));
  return [
    h('h2', {}, h('code', {}, eventName(event)), branch && h('small', {}, ` branch ${branch}`), placeOf(place)),
    ...(isReentering ? [h('p', {}, 'It reenters: exit and entry actions run, and timers and actors start anew.')] : []),
    ...(isForEmbedding ? [h('p', {}, 'Only for programs that embed the machine: the server never takes it.')] : []),
    h('dl.particulars', {},
      h('dt', {}, 'in'), h('dd', {}, link(source)),
      ...(guard === undefined ? [] : [h('dt', {}, 'if'), h('dd', {}, guard === 'else' ? 'no earlier branch is taken' : h('code', {}, guard))]),
      h('dt', {}, 'leads to'), h('dd', {}, target === undefined ? without : link(target),
        target !== undefined && after !== undefined && h('small', {}, ` ${after.description}`),
        ...(transition.moreTargets ?? []).flatMap((path) => [' and ', link(path)])),
      ...(after?.tags ? [h('dt', {}, 'with tags'), h('dd', {}, h('code', {}, after.tags.join(', ')))] : []),
      h('dt', {}, 'effects'), h('dd', {}, effects.length === 0 ? 'none' : h('ul', {}, ...effects.map((effect) => effectItem(effect, wires))))),
    ...(name.startsWith('own/') ? [] : [excerpt(sheet, transition.id, guard), whatIf(sheet, transition)]),
    ...sectionsOf(spec, true),
  ];
}

/** An effect, and which event of another machine it is.
 *  @param {string} effect
 *  @param {MachineSheet['wires']} wires */
function effectItem(effect, wires) {
  const led = wires.filter((wire) => wire.effect === effect);
  const [first] = led;
  if (first === undefined) return h('li', {}, h('code.effect', {}, effect));
  const events = led.map(({ event }) => h('code', {}, event));
  return h('li', {}, h('code.effect', {}, effect), ' ', h('small', {}, 'sends ', ...events.flatMap((event, index) => (index === 0 ? [event] : [' or ', event])), ' to the ', h('a', { class: hueOf(first.to), href: `#/machines/${first.to}` }, first.to)));
}

/** The cited sections. A design rule is open if it comes first.
 *  @param {readonly string[]} spec
 *  @param {boolean} isFirstOpen */
function sectionsOf(spec, isFirstOpen) {
  return spec.flatMap(citationsOf).filter((part) => typeof part !== 'string')
    .map((citation, index) => citedSection(citation, isFirstOpen && index === 0));
}

/** @type {(sheet: MachineSheet, id: string, guard?: string) => HTMLElement} */
function excerpt(sheet, id, guard = '') {
  const element = h('div.excerpt', {});
  import('./excerpt.js').then(async ({ excerptOf }) => element.append(...(await excerptOf(sheet, id, guard))));
  return element;
}

/** A page that is one file has no server to search, so it gets no link. The code is loaded late, to keep the first
 *  load small.
 *  @param {MachineSheet} sheet
 *  @param {TransitionSheet} transition */
function whatIf(sheet, transition) {
  const element = h('p.what-if', {});
  if (document.documentElement.dataset['shared'] === undefined)
    import('./what-if.js').then(({ whatIfLink }) => element.append(whatIfLink(sheet, transition)));
  return element;
}
