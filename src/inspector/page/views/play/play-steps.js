/** What machines have done about an event, each in a line: the transition, the effects with their parameters, the
 *  section, and the context; and what followed from it in other machines below it. @module */
import { cites, h, hueOf } from '../../shared/dom.js';
import { eventName } from '../../shared/sheets.js';

/** @import { Ordered, Taken } from '../../../play/play.ts' */

/** The transitions that followed from one event.
 *  @param {number} number of the event
 *  @param {readonly Taken[]} taken */
export const stepItem = (number, taken) =>
  h('li.play-step', {}, h('span.number', {}, number), h('ol', {}, ...taken.map(takenItem)));

/** One transition.
 *  @param {Taken} taken */
export function takenItem(taken) {
  const { machine, of, event, from, to, effects, ignored, transition, context, refusedBy = [] } = taken;
  const { type, ...facts } = event;
  return h(
    'li',
    { class: `taken ${hueOf(machine)}${ignored ? ' ignored' : ''}` },
    h(
      'p',
      {},
      h('b', {}, machine),
      ' ',
      of !== undefined && h('span.jid', {}, of, ' '),
      h('code', {}, taken.label ?? eventName(type)),
      factsText(facts) !== '' && h('code.facts', {}, factsText(facts)),
      ' ',
      ignored
        ? h('small', {}, refusedBy.length > 0 ? `${refusalText(refusedBy)} in ${from}` : `means nothing in ${from}`)
        : from === to
          ? h('span', {}, 'stays ', h('code.state', {}, to))
          : h('span', {}, h('code', {}, from), ' → ', h('code.state', {}, to)),
      transition?.guard !== undefined && h('small', {}, ` because ${transition.guard}`),
      taken.failure !== undefined && h('span.fault', {}, ` The machine fails. ${taken.failure}`),
    ),
    effects.length > 0 && h('ul.ordered', { 'aria-label': 'Effects' }, ...effects.map(effectItem)),
    !ignored
      && h(
        'p.foot',
        {},
        cites(transition?.spec),
        contextText(context) !== '' && h('span.context-now', {}, ' context ', h('code', {}, contextText(context))),
      ),
  );
}

/** Names the guards that said no.
 *  @param {readonly string[]} guards */
export const refusalText = (guards) =>
  `refused by the ${guards.length === 1 ? 'guard' : 'guards'} ${guards.map((guard) => `[${guard}]`).join(', ')}`;

/** @param {Ordered} effect */
const effectItem = ({ type, params }) =>
  h('li', {}, h('code.effect', {}, type), factsText(params) !== '' && h('code.facts', {}, factsText(params)));

/** Parameters, as one reads them.
 *  @param {unknown} facts */
function factsText(facts) {
  if (typeof facts !== 'object' || facts === null) return '';
  return Object.entries(facts)
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => `${name}: ${name === 'timer' ? eventName(String(value)) : JSON.stringify(value)}`)
    .join(', ');
}

/** The context of a machine; empty where it keeps nothing.
 *  @param {unknown} context */
export const contextText = (context) => factsText(context);
