/** Forms, and their fields as the schema of an operation's input describes them. @module */
import { h } from '/inspector/shared/dom.js';
import { sentenceCase } from './format.js';
import { messageOf } from './loaded.js';

/** @import { Child } from '/inspector/shared/dom.js' */
/** @import { Schema } from '../../../server/calls/schema.ts' */
/** @typedef {HTMLInputElement | HTMLSelectElement | HTMLTextAreaElement} Control */

let lastId = 0;

/** A control with its label, and a hint below.
 *  @param {string} label
 *  @param {Control} control
 *  @param {{ hint?: string | undefined, isOptional?: boolean }} [more] */
export function field(label, control, { hint, isOptional = false } = {}) {
  control.id = `field-${(lastId += 1)}`;
  const hintId = `${control.id}-hint`;
  if (hint) control.setAttribute('aria-describedby', hintId);
  return h(
    control.type === 'checkbox' ? 'div.field.is-checkbox' : 'div.field',
    {},
    h('label', { for: control.id }, label, isOptional && h('small', {}, ' (optional)')),
    control,
    hint && h('small', { id: hintId }, hint),
  );
}

/** A form that is sent once at a time, and says why it has failed.
 *  @param {readonly Child[]} fields
 *  @param {readonly Child[]} buttons
 *  @param {() => Promise<void>} send */
export function form(fields, buttons, send) {
  const fault = h('p.fault', { role: 'alert' });
  /** @param {SubmitEvent} event */
  async function submit(event) {
    event.preventDefault();
    if (element.ariaBusy === 'true') return;
    element.ariaBusy = 'true';
    fault.textContent = '';
    await send().catch((error) => (fault.textContent = messageOf(error)));
    element.ariaBusy = 'false';
  }
  const element = h('form', { submit }, ...fields, h('footer', {}, fault, h('p.buttons', {}, ...buttons)));
  return element;
}

/** How a field differs from what its schema says.
 *  @typedef {object} FieldOptions
 *  @property {string} [label]
 *  @property {string} [hint]
 *  @property {unknown} [value]
 *  @property {boolean} [isLong]
 *  @property {number} [minLength]
 *  @property {number} [maximum] of a number whose limit the configuration sets
 *  @property {(entered: Readonly<Record<string, unknown>>) => string} [propose] the value that goes with those of the
 *    other fields; the field follows it until the user changes the field */

/** The password of an account is as long as the pages of invitations ask. */
export const passwordOptions = { minLength: 8, hint: 'At least 8 characters.' };

/** The field for one member of an input. `read` gives its value, which is undefined for an empty number.
 *  `check` throws an error that names the field and its range.
 *  @param {string} name
 *  @param {Schema<unknown>} schema
 *  @param {boolean} isRequired
 *  @param {FieldOptions} options */
export function schemaField(name, schema, isRequired, options) {
  const { label = labelOf(name), hint = hintOf(schema), value = schema.default } = options;
  const control = controlOf(schema, isRequired, value, options.isLong === true);
  if (options.minLength !== undefined) control.setAttribute('minlength', String(options.minLength));
  const isOptional = !isRequired && value === undefined && schema.type !== 'boolean';
  let { propose } = options;
  control.addEventListener('change', () => (propose = undefined));
  /** @param {Readonly<Record<string, unknown>>} entered */
  function follow(entered) {
    if (propose !== undefined) control.value = propose(entered);
  }
  const read = () => valueOf(control, schema);
  function check() {
    const { minimum = 0, maximum = Infinity } = { ...schema, ...options };
    const number = read();
    const isInRange = Number.isInteger(number) && Number(number) >= minimum && Number(number) <= maximum;
    // An emptied field would be left out of the request, and its former value would stay.
    if (schema.type !== 'integer' || isInRange || (number === undefined && isOptional)) return;
    control.focus();
    throw new RangeError(`${label} must be an integer from ${minimum}${maximum === Infinity ? '' : ` to ${maximum}`}.`);
  }
  return { name, read, check, follow, element: field(label, control, { hint, isOptional }) };
}

/** `isMembersOnly` becomes `Members only`.
 *  @param {string} name */
const labelOf = (name) =>
  sentenceCase(name.replace(/^is(?=[A-Z])/, '').replaceAll(/(?<=.)[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`));

/** Beside a checkbox, `Whether it stays.` becomes `It stays.`
 *  @param {Schema<unknown>} schema */
const hintOf = ({ description = '' }) => sentenceCase(description.replace(/^Whether /, ''));

/** @param {Schema<unknown>} schema
 *  @param {boolean} required
 *  @param {unknown} value
 *  @param {boolean} isLong
 *  @returns {Control} */
function controlOf({ type, enum: choices, writeOnly }, required, value, isLong) {
  const text = String(value ?? '');
  if (type === 'boolean') return h('input', { type: 'checkbox', checked: value === true });
  if (type === 'integer') return h('input', { type: 'number', required, step: 'any', value: text });
  if (choices !== undefined) {
    const options = choices.map(String).map((each) => h('option', { value: each, selected: each === text }, each));
    return h('select', { required }, value === undefined && h('option', { value: '' }), ...options);
  }
  if (isLong || text.includes('\n')) return h('textarea', { required, rows: 4 }, text);
  if (writeOnly) return h('input', { type: 'password', required, autocomplete: 'new-password' });
  return h('input', { required, value: text, autocomplete: 'off', autocapitalize: 'off', spellcheck: 'false' });
}

/** @param {Control} control
 *  @param {Schema<unknown>} schema */
function valueOf(control, { type, writeOnly }) {
  if (control instanceof HTMLInputElement && type === 'boolean') return control.checked;
  if (type === 'integer') return control.value === '' ? undefined : Number(control.value);
  return writeOnly ? control.value : control.value.trim();
}
