/** The events that a machine knows, to be sent by a click: pale where it would not take them, each with its
 *  parameters to be edited, and first the timers that run. @module */
import { h, hueOf, setText } from '../../shared/dom.js';
import { eventName } from '../../shared/sheets.js';
import { refusalText } from './play-steps.js';

/** @import { Play, Sent } from '../../../play/play.ts' */

/** One parameter: its name, and what it is set to.
 *  @typedef {{ readonly name: string, readonly element: HTMLElement, readonly value: () => unknown }} Field */

/** Makes the list.
 *  @param {Play} play
 *  @param {string} machine
 *  @param {(event: Sent) => void} send */
export function eventList(play, machine, send) {
  const { alphabet = [], labels } = play.machines.get(machine) ?? {};
  const types = Map.groupBy(alphabet, ({ type }) => type);
  const rows = [...types].map(([type, variants]) => eventRow(type, variants));
  const isTimer = (/** @type {string} */ type) => type.startsWith('xstate.after.');
  const timers = rows.filter(({ type }) => isTimer(type));
  const element = h(
    'div',
    { class: `play-events ${hueOf(machine)}` },
    h(
      'ul',
      { 'aria-label': `Events of ${machine}` },
      ...rows.filter(({ type }) => !isTimer(type)).map(({ item }) => item),
    ),
    timers.length > 0 && h('p.hint', {}, 'Timers'),
    h('ul', { 'aria-label': `Timers of ${machine}` }, ...timers.map(({ item }) => item)),
  );
  return {
    element,
    /** Shows which events mean something now. */
    update: () => rows.forEach(({ update }) => update()),
    /** The events that can be sent now, as their parameters are, and as others have them. */
    events: () => [...rows.map(({ event }) => event()), ...alphabet],
  };

  /** @param {string} type
   *  @param {readonly Sent[]} variants */
  function eventRow(type, variants) {
    const names = [...new Set(variants.flatMap((each) => Object.keys(each)))].filter((name) => name !== 'type');
    const fields = names.map((name) =>
      fieldOf(name, [...new Set(variants.map((each) => each[name]).filter((value) => value !== undefined))], update),
    );
    const event = () =>
      /** @type {Sent} */ ({ type, ...Object.fromEntries(fields.map(({ name, value }) => [name, value()])) });
    const button = h('button', { type: 'button', click: () => send(event()) }, labels?.get(type) ?? eventName(type));
    const refusal = h('small', {});
    const item = h('li', {}, button, ...fields.map((field) => field.element), refusal);
    return { type, item, event, update };

    function update() {
      const isPale = play.isIgnored(machine, event());
      item.classList.toggle('pale', isPale);
      const guards = isPale ? play.refusedBy(machine, event()) : [];
      setText(refusal, guards.length === 0 ? '' : refusalText(guards));
      if (guards.length > 0) button.title = '';
      else if (isTimer(type))
        button.title = isPale ? 'This timer does not run.' : 'This timer runs: let its time be over.';
      else button.title = isPale ? 'This means nothing in this state.' : '';
    }
  }
}

/** A field for a parameter, by what the values of it are.
 *  @param {string} name
 *  @param {readonly unknown[]} values the first is what it is set to
 *  @param {() => void} changed
 *  @returns {Field} */
function fieldOf(name, values, changed) {
  const [first] = values;
  if (typeof first === 'boolean') {
    const box = h('input', { type: 'checkbox', checked: first, change: changed });
    return { name, element: h('label', {}, box, name), value: () => box.checked };
  }
  const isNumber = typeof first === 'number';
  const input = h('input', {
    type: isNumber ? 'number' : 'text',
    value: String(first),
    spellcheck: 'false',
    autocomplete: 'off',
    input: changed,
  });
  if (isNumber || values.length === 1)
    return { name, element: h('label', {}, name, input), value: () => (isNumber ? Number(input.value) : input.value) };
  const choice = h('select', { change: changed }, ...values.map((value) => h('option', {}, String(value))));
  return { name, element: h('label', {}, name, choice), value: () => choice.value };
}
