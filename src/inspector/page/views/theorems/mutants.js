/** Machines and servers that are wrong on purpose, what becomes of each, and the way to its counterexample. @module */
import { empty, h, hueOf } from '../../shared/dom.js';
import { titled, titledInGroup } from '../../shared/names.js';
import { olderNote } from '../../shared/older-reports.js';
import { addressOf, counted, found, mutants, plural, traceAddress } from '../../shared/proofs.js';

/** @import { TallySheet, TheoremsSheet } from '../../../data/theorems.ts' */
/** @import { Mutant } from '../../shared/proofs.js' */

const pageSize = 100;
/** Each fate: how it is counted, and what it means. @type {Readonly<Record<string, readonly [keyof TallySheet, string]>>} */
const fates = {
  killed: ['killed', 'a theorem fails'],
  'same table': ['sameTable', 'the mistake changes nothing: the machine orders and keeps the same'],
  'equivalent in scope': ['equivalentInScope', 'within the scopes that were tried nobody can see a difference'],
  survivor: ['survivors', 'it behaves differently, and no theorem forbids it'],
};

/** The servers that are wrong on purpose.
 *  @param {TheoremsSheet} sheet */
export function controlsPage({ controls }) {
  return h('article', {}, h('h1', {}, 'Wrong servers'),
    h('p.lead', {}, 'Each server has one mistake, and the checker must find every one. Two of the mistakes are from Openfire.'),
    h('ul.mutants', {}, ...controls.map(({ name, about, refutes, steps }) => h('li.mutant', {},
      h('span', {}, h('code', {}, name), h('small', {}, about)),
      h('span.refuter', {}, h('a', { href: addressOf(`composed system: ${refutes}`) }, titled(refutes))),
      opening(`control:${name}`, steps, name)))));
}

/** The mutants of a machine, or of all.
 *  @param {TheoremsSheet} sheet
 *  @param {string} machine the name of one, or ''
 *  @param {string} text what is searched for at first */
export function mutantsPage({ tallies, survivors, reports }, machine, text) {
  const tally = tallies[machine] ?? sumOf(Object.values(tallies));
  const list = h('ul.mutants', {});
  const note = h('p.hint', { role: 'status' }, 'Loading the list …');
  const more = h('button', { type: 'button', hidden: true, click: () => append() }, 'More');
  const search = h('input', { type: 'search', 'aria-label': 'Search mutants', placeholder: 'Search: a state, an event, a theorem', maxlength: 200, spellcheck: 'false', input: () => list.isConnected && refill() });
  search.value = text;
  const fate = h('select', { 'aria-label': 'Fate', change: () => refill() }, h('option', { value: '' }, 'every fate'), ...Object.keys(fates).map((name) => h('option', { value: name }, name)));
  /** @type {readonly Mutant[]} */
  let all = [];
  /** @type {readonly Mutant[]} */
  let matching = [];
  let shown = 0;
  const refill = () => {
    const [wanted, query] = [fate.value, search.value.trim()];
    const exact = all.some(({ killer, others }) => killer === query || others.includes(query));
    matching = (exact ? all.filter(({ killer, others }) => killer === query || others.includes(query)) : found(all, query, (mutant) => [mutant.name, mutant.fate, mutant.killer, ...mutant.others]))
      .filter((mutant) => wanted === '' || mutant.fate === wanted);
    shown = 0;
    empty(list);
    append();
  };
  const append = () => {
    const next = matching.slice(shown, shown + pageSize);
    list.append(...next.map((mutant, index) => mutantRow(mutant, survivors, (index === 0 ? matching[shown - 1] : next[index - 1]), machine === '')));
    shown += next.length;
    more.hidden = shown >= matching.length;
    note.textContent = matching.length === 0 ? 'No matches.' : `${counted(shown)} of ${plural(matching.length, 'mutant')}${matching.length === all.length ? '' : `, of ${counted(all.length)}`}`;
  };
  mutants().then((every) => {
    all = machine === '' ? every : every.filter((mutant) => mutant.machine === machine);
    refill();
  });
  return h('article', { class: hueOf(machine) },
    h('h1', {}, machine === '' ? 'Wrong machines' : `Wrong versions of ${machine}`),
    h('p.lead', {}, 'Each line is the machine with one mistake: a transition, guard, action, timer or initial state that is missing, weaker, doubled, swapped or leads elsewhere. The theorem beside it finds the mistake.'),
    olderNote({ reports }, ['mutants']),
    h('ul.tally', {}, ...Object.entries(fates).map(([name, [field, meaning]]) => h('li', { title: meaning }, h('b', {}, counted(tally[field])), name, h('small', {}, meaning)))),
    machine === '' && tallyTable(tallies),
    h('div.tools', {}, search, fate), note, list, h('p', {}, more));
}

/** @param {Mutant} mutant
 *  @param {TheoremsSheet['survivors']} survivors
 *  @param {Mutant | undefined} before the one above it
 *  @param {boolean} isOfAll whether other machines' are in the list */
function mutantRow(mutant, survivors, before, isOfAll) {
  const { machine, where, operator, name, fate, steps, killer, others } = mutant;
  const isSamePlace = before?.machine === machine && before.where === where;
  return h('li.mutant', { class: `mutant ${hueOf(machine)}${isSamePlace ? '' : ' first'}` },
    h('span', {}, !isSamePlace && h('code.place', {}, isOfAll ? `${machine}: ${where}` : where), h('span.operator', {}, operator)),
    killer === undefined
      ? h('span.refuter', {}, h('em', {}, fate), h('small', {}, ` ${fateOf(mutant, survivors)}`))
      : h('span.refuter', {}, h('a', { href: addressOf(killer) }, titled(killer.slice(killer.indexOf(': ') + 2))),
        h('small', {}, ` ${killer.split(': ', 1)[0]}`), othersOf(others)),
    steps === undefined ? h('span', {}) : opening(`mutant:${name}`, steps, name));
}

/** Why no theorem notices a mutant.
 *  @param {Mutant} mutant
 *  @param {TheoremsSheet['survivors']} survivors */
export const fateOf = ({ name, fate }, survivors) => survivors[name] ?? fates[fate]?.[1] ?? '';

/** Who else notices it.
 *  @param {readonly string[]} others */
export function othersOf(others) {
  if (others.length === 0) return undefined;
  return h('details.others', {}, h('summary', {}, `and ${plural(others.length, 'other')}`), h('ul', {},
    ...others.map((other) => h('li', {}, h('a', { href: addressOf(other) }, titledInGroup(other))))));
}

/** The way to a counterexample.
 *  @param {string} id
 *  @param {number} steps
 *  @param {string} name */
export function opening(id, steps, name) {
  return h('span.opening', {}, h('a', { href: traceAddress(id), 'aria-label': `Open the counterexample of ${name}` }, 'Counterexample'), h('small', {}, ` ${plural(steps, 'step')}`));
}

/** @param {TheoremsSheet['tallies']} tallies */
function tallyTable(tallies) {
  const columns = /** @type {const} */ (['mutants', 'killed', 'sameTable', 'equivalentInScope', 'survivors']);
  const heads = ['Machine', 'Mutants', 'Killed', 'Same table', 'Equivalent', 'Survive'];
  return h('div.wide', {}, h('table.scopes', {},
    h('thead', {}, h('tr', {}, ...heads.map((text, index) => h('th', { scope: 'col', class: index === 0 ? '' : 'number' }, text)))),
    h('tbody', {}, ...Object.entries(tallies).map(([name, tally]) => h('tr', {},
      h('th', { scope: 'row' }, h('a', { class: `machine ${hueOf(name)}`, href: addressOf(`mutants/${name}`) }, name)), ...columns.map((column) => h('td.number', {}, counted(tally[column]))))))));
}

/** @param {readonly TallySheet[]} tallies
 *  @returns {TallySheet} */
export function sumOf(tallies) {
  const sum = (/** @type {keyof TallySheet} */ field) => tallies.reduce((all, tally) => all + tally[field], 0);
  return { mutants: sum('mutants'), killed: sum('killed'), sameTable: sum('sameTable'), equivalentInScope: sum('equivalentInScope'), survivors: sum('survivors') };
}
