/** The servers that are wrong on purpose, and the way to the counterexample of each. @module */
import { h } from '../../shared/dom.js';
import { titled } from '../../shared/names.js';
import { addressOf, plural, traceAddress } from '../../shared/proofs.js';

/** @import { ControlSheet, TheoremsSheet } from '../../../data/theorems.ts' */

/** Makes the page.
 *  @param {TheoremsSheet} sheet */
export function controlsPage({ controls }) {
  const lead =
    'Each server has one mistake, and the checker must find every one. Two of the mistakes are from Openfire.';
  return h('article', {}, h('h1', {}, 'Wrong servers'), h('p.lead', {}, lead), h('ul', {}, ...controls.map(rowOf)));
}

/** @param {ControlSheet} control */
function rowOf({ name, about, refutes, steps }) {
  const link = { href: traceAddress(`control:${name}`), 'aria-label': `Open the counterexample of ${name}` };
  return h(
    'li.mutant',
    {},
    h('span', {}, h('code', {}, name), h('small', {}, about)),
    h('span', {}, h('a', { href: addressOf(`composed system: ${refutes}`) }, titled(refutes))),
    h('span.opening', {}, h('a', link, 'Counterexample'), h('small', {}, ` ${plural(steps, 'step')}`)),
  );
}
