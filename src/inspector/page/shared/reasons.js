/** The steps of an answer, each with its section, and a mark where a step is met or not. @module */
import { cites, h, moment } from './dom.js';

/** @import { Reason } from '../../views/reason.ts' */

/** What a screen reader says of a verdict; the mark itself is drawn. */
const verdicts = { yes: 'holds', no: 'does not hold', unknown: 'not known' };

/** Makes the list.
 *  @param {readonly Reason[]} steps
 *  @param {(spec: string) => Node} [citesOf] shows the sections of a step; as buttons that open them unless given */
export function reasonList(steps, citesOf = cites) {
  return h('ol.reasons', {}, ...steps.map(({ step, text, spec, verdict, time }) => h('li',
    { class: `reason${verdict === undefined ? '' : ` is-${verdict}`}` },
    h('b', {}, verdict !== undefined && h('i.mark', { role: 'img', 'aria-label': verdicts[verdict] }), titleOf(step)),
    h('span', {}, text, time && h('small.when', {}, ` ${titleOf(time.label)} `, h('time', {}, moment(time.at)), '.')),
    citesOf(spec))));
}

/** @param {string} step */
const titleOf = (step) => step.charAt(0).toUpperCase() + step.slice(1);
