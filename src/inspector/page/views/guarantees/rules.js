/** The switch between the two rules. Each side says what the current step comes to under its rule, in sentences that
 *  are made from the machines' states and from what the clients have read. @module */
import { h } from '../../shared/dom.js';
import { hasTag } from '../../shared/sheets.js';
import { journeyPicture } from './journey.js';

/** @import { MachineSheet } from '../../../data/sheets.ts' */
/** @import { User } from '../../../play/guarantees/cases.ts' */
/** @import { Comparison, Frame, Rule, UserFrame } from '../../../play/guarantees/compare.ts' */
/** @typedef {typeof import('../../../play/guarantees/compare.ts')} Code */

const rules = /** @type {const} */ ([
  ['waystate', 'Waystate', 'the cure'],
  ['openfire', 'Openfire’s rule', 'the bug'],
]);

const guarantees = /** @type {const} */ ([
  ['delivery', 'Presence may choose which of your clients gets a message. It never decides whether you get it.'],
  ['goodbye', 'A route closes only after the user has been told that they left.'],
]);

/** @param {Code} code
 *  @param {ReadonlyMap<string, MachineSheet>} sheets
 *  @param {(rule: Rule) => void} choose */
export function rulesPanel(code, sheets, choose) {
  const sides = rules.map(([rule, title, about]) => {
    const input = h('input', { type: 'radio', name: 'rule', change: () => choose(rule) });
    const result = h('div', {});
    // A click leaves the focus where it is, so that the arrow keys go on stepping.
    const click = (/** @type {MouseEvent} */ event) => {
      if (event.target === input) return;
      event.preventDefault();
      choose(rule);
    };
    const wires = code.wiresUnder(rule);
    const isUncured = rule === 'waystate' && wires.isTied;
    const claim = isUncured ? 'Not cured: the route follows presence.' : about;
    const label = h('label', { click }, input, h('b', {}, title), ' ', h('small', {}, claim));
    return {
      rule,
      input,
      result,
      element: h('section', { 'aria-label': title }, label, wiresLine(wires, isUncured), result),
    };
  });
  const rows = h('tbody', {});
  const heads = [rules[0][1], 'In this story', rules[1][1]].map((text) => h('th', { scope: 'col' }, text));
  return {
    verdicts: h('table.guarantees-verdicts', {}, h('thead', {}, h('tr', {}, ...heads)), rows),
    element: h(
      'div.guarantees-rules',
      { role: 'radiogroup', 'aria-label': 'Rule' },
      ...sides.map(({ element }) => element),
    ),
    /** Whether the step that is shown has broken a guarantee under Waystate's rule. */
    showsFault: () => rows.querySelector('.is-broken:first-child') !== null,
    /** @param {Comparison} comparison
     *  @param {{ readonly rule: Rule, readonly at: number, readonly whose: User }} view */
    show(comparison, { rule: chosen, at, whose }) {
      for (const { rule, input, result } of sides) {
        const frames = comparison[rule].slice(0, at + 1);
        input.checked = rule === chosen;
        result.setAttribute('aria-live', rule === chosen ? 'polite' : 'off');
        const sentences = [
          routeSentence(sheets, whose, /** @type {Frame} */ (frames[at])[whose]),
          ...newsOf(code, frames, whose),
        ];
        const route = frames[at]?.Juliet.states['route'];
        const hasRoute = ['open', 'draining'].some((tag) => hasTag(sheets.get('route'), route, tag));
        result.replaceChildren(journeyPicture(code, frames, hasRoute), h('p', {}, ...sentences));
      }
      rows.replaceChildren(...verdictRows(comparison, at));
    },
  };
}

/** @param {ReturnType<Code['wiresUnder']>} wires
 *  @param {boolean} isUncured an edit has put the bug into Waystate's wires */
function wiresLine({ isTied, notable }, isUncured) {
  const phrases = isTied ? notable : ['none leads from presence to the route', ...notable];
  return h('p.guarantees-wires', { 'data-by-hand': !isUncured }, h('b', {}, 'Wires:'), ` ${phrases.join('; ')}.`);
}

/** @param {ReadonlyMap<string, MachineSheet>} sheets
 *  @param {User} user
 *  @param {UserFrame} frame */
function routeSentence(sheets, user, { states, isShownInRoom }) {
  /** @type {(machine: string, tag: string) => boolean} */
  const is = (machine, tag) => hasTag(sheets.get(machine), states[machine], tag);
  const isOpen = is('route', 'takesMessages');
  if (states['session'] === undefined) return `${user} is not logged in.`;
  if (is('route', 'draining')) return `${user}’s session is over, but the route waits for the room’s answer.`;
  if (is('session', 'ended')) return `${user}’s route ${isShownInRoom ? 'has not waited for the room' : 'is closed'}.`;
  if (is('presence', 'available')) return `${user} is available, ${isOpen ? 'and has a' : 'but has no'} route.`;
  return `${user} is not available, ${isOpen ? 'but the route is open' : 'so there is no route'}.`;
}

/** What a user has read or missed in the last frame, or else what a loss has left behind.
 *  @param {Code} code
 *  @param {readonly Frame[]} frames
 *  @param {User} user */
function newsOf({ meaningOf }, frames, user) {
  const own = frames.slice(1).map((frame) => frame[user]);
  const { read = [], missed = [] } = own.at(-1) ?? {};
  const quoted = (/** @type {readonly string[]} */ stanzas) =>
    stanzas
      .map(meaningOf)
      .filter(Boolean)
      .slice(-2)
      .map((text) => `“${text}”`)
      .join(', then ');
  const loss = missed.findLast(({ xml }) => meaningOf(xml) !== '');
  if (loss !== undefined) {
    const fate = loss.fate === 'lost' ? 'is lost' : `is held back until ${user} sends presence`;
    return [h('strong.fault', {}, ` ${quoted([loss.xml])} ${fate}.`)];
  }
  const untold = own.findLastIndex(({ broken }) => broken.includes('goodbye'));
  const isMisled =
    untold >= 0
    && own.slice(untold).every(({ isShownInRoom, possible }) => isShownInRoom && !possible.includes('leave'));
  if (isMisled) return [h('strong.fault', {}, ` ${user} has left the room, and is never told.`)];
  return quoted(read) === '' ? [] : [h('strong', {}, ` ${user} reads ${quoted(read)}.`)];
}

/** Each guarantee, between its verdicts under the two rules.
 *  @type {(comparison: Comparison, at: number) => HTMLElement[]} */
const verdictRows = (comparison, at) =>
  guarantees.map(([name, statement]) => {
    const [left, right] = rules.map(([rule]) => {
      const step = comparison[rule].findIndex(({ Juliet, Romeo }) =>
        [...Juliet.broken, ...Romeo.broken].includes(name),
      );
      return step < 0 || step > at
        ? h('td', {}, 'Kept', h('span', {}, ' in this story'))
        : h('td.is-broken', {}, `Broken in step ${step}`);
    });
    return h('tr', {}, left, h('th', { scope: 'row' }, statement), right);
  });
