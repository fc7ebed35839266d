/** What would happen if a transition were missing, or led elsewhere: the theorems that notice it, and the shortest way
 *  to what goes wrong. The mutants of the machine answer. Not here: all mutants of a machine (mutants.js). @module */
import { h } from '../../shared/dom.js';
import { titled } from '../../shared/names.js';
import { olderNote } from '../../shared/older-reports.js';
import { fateOf, opening, othersOf } from '../theorems/mutants.js';
import { addressOf, mutants, plural, proofs } from '../../shared/proofs.js';
import { eventName } from '../../shared/sheets.js';

/** @import { MachineSheet, TransitionSheet } from '../../../data/sheets.ts' */
/** @import { TheoremsSheet } from '../../../data/theorems.ts' */
/** @import { Mutant } from '../../shared/proofs.js' */

/** Fills the section; it stays empty where the page has no mutants. A transition that is newer than their report
 *  has only a note.
 *  @param {HTMLElement} element
 *  @param {MachineSheet} sheet
 *  @param {TransitionSheet} transition */
export function fillWhatIf(element, { name, transitions }, transition) {
  Promise.all([mutants(), proofs()]).then(
    ([all, theorems]) => {
      const places = placesOf(transition, transitions);
      const own = all.filter(({ machine, where }) => machine === name && places.includes(where));
      if (own.length > 0) element.append(...answerOf(own, transition, theorems));
      else element.append(olderNote(theorems, ['mutants']) ?? '');
    },
    () => {},
  ); // A page that is one file has none.
}

/** The places under which the mutants of a transition are listed: a timer that is missing stands beside those that do
 *  something else.
 *  @param {TransitionSheet} transition
 *  @param {readonly TransitionSheet[]} all */
function placesOf({ id, source, event }, all) {
  const candidates = all.filter((each) => each.source === source && each.event === event);
  const number = candidates.length > 1 ? ` #${candidates.findIndex((each) => each.id === id) + 1}` : '';
  const name = eventName(event);
  return [
    `${source} on ${name.replace(/^after /, '')}${number}`,
    ...(name.startsWith('after ') ? [`${source} ${name}`] : []),
  ];
}

/** @param {readonly Mutant[]} own
 *  @param {TransitionSheet} transition
 *  @param {TheoremsSheet} theorems */
function answerOf(own, { source }, theorems) {
  const missing = own.filter(({ operator }) => /^drop the (transition|timer)$/.test(operator));
  const elsewhere = own.filter(({ operator }) => /^(retarget|remove the target)/.test(operator));
  const others = own.length - missing.length - elsewhere.length;
  const row = (/** @type {Mutant} */ mutant) => mutantItem(mutant, source, theorems);
  return [
    h('h3', {}, 'What if this transition were wrong?'),
    olderNote(theorems, ['mutants']) ?? false,
    h('ul', {}, ...missing.map(row)),
    elsewhere.length > 0
      && h(
        'details',
        { open: missing.length === 0 },
        h('summary', {}, `If it led elsewhere (${elsewhere.length})`),
        h('ul', {}, ...elsewhere.map(row)),
      ),
    others > 0
      && h(
        'p.hint',
        {},
        h('a', { href: addressOf(`mutants/${own[0]?.machine}/${own[0]?.where}`) }, plural(others, 'other mistake')),
        ' in its guard, its effects or its order.',
      ),
  ].filter((part) => typeof part !== 'boolean');
}

/** @param {Mutant} mutant
 *  @param {string} source
 *  @param {TheoremsSheet} theorems */
function mutantItem(mutant, source, theorems) {
  const { name, operator, killer, others, steps } = mutant;
  return h(
    'li',
    {},
    h('b', {}, mistakeOf(operator, source)),
    ' ',
    ...(killer === undefined || steps === undefined
      ? [h('span', {}, 'No theorem notices it: ', fateOf(mutant, theorems.survivors))]
      : [
          h(
            'span',
            {},
            h('a', { href: addressOf(killer) }, titled(killer.slice(killer.indexOf(': ') + 2))),
            ' fails: ',
            statementOf(killer, theorems),
          ),
          opening(`mutant:${name}`, steps, name),
          othersOf(others),
        ]),
  );
}

/** @param {string} operator
 *  @param {string} source */
function mistakeOf(operator, source) {
  if (operator.startsWith('drop')) return 'Missing';
  return operator === 'remove the target' ? `Stays in ${source}` : `Leads to ${operator.slice('retarget to '.length)}`;
}

/** @param {string} killer
 *  @param {TheoremsSheet} theorems */
function statementOf(killer, { groups }) {
  const group = groups.find(({ name }) => killer.startsWith(`${name}: `));
  return group?.theorems.find(({ name }) => killer === `${group.name}: ${name}`)?.statement ?? '';
}
