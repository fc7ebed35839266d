/** Buttons that run an operation. Most open a dialog first, which asks for the input or for a confirmation, and may
 *  then show the result. @module */
import { h } from '/inspector/shared/dom.js';
import { call, consequenceIn, inputSchemaOf } from './api.js';
import { form, schemaField } from './form.js';
import { callout } from './layout.js';
import { messageOf, reload } from './loaded.js';
import { notify } from './notice.js';

/** @import { Child } from '/inspector/shared/dom.js' */
/** @import { Schema } from '../../../server/calls/schema.ts' */
/** @import { Input, Name, Output } from './api.js' */
/** @import { FieldOptions } from './form.js' */

/** @template {Name} N
 *  @typedef {object} Action
 *  @property {string} label the text of the button
 *  @property {string} [of] what the button acts on, for screen readers where each row has one
 *  @property {boolean} [isPrimary] the main action of its view
 *  @property {Partial<Input<N>>} [given] the members of the input that the dialog does not ask for
 *  @property {Question<N>} [ask] without it, the operation runs at once
 *  @property {(input: Input<N>) => Consent | Promise<Consent>} [consent] the question where the server wants `confirm`
 *  @property {(output: Output<N>, input: Input<N>) => string | Result} done a notice, or the dialog's next content
 *  @property {(output: Output<N>, input: Input<N>) => string | undefined} [next] the address to go to afterwards */

/** @template {Name} N
 *  @typedef {object} Question
 *  @property {string} title
 *  @property {string} submit the text of the button that runs the operation
 *  @property {string} [text] what will happen
 *  @property {boolean} [isDestructive] it can't be undone, or it cuts somebody off
 *  @property {{ [K in keyof Input<N>]?: FieldOptions }} [fields]
 *  @property {readonly string[]} [only] the members to ask for; by default, all that are not given
 *  @property {Readonly<Record<string, unknown>>} [current] the values that the dialog edits; only changes are sent */

/** The server gives the text of this question.
 *  @typedef {{ title: string, submit: string }} Consent */

/** @typedef {{ title: string, content: readonly Child[] }} Result */

/** @template {Name} N
 *  @param {N} name
 *  @param {Action<N>} action */
export function actionButton(name, action) {
  const { label, of, isPrimary, given, ask } = action;
  const click = async () => {
    if (button.ariaBusy === 'true') return;
    button.ariaBusy = 'true';
    try {
      await (ask === undefined ? run(name, action, given ?? {}) : openQuestion(name, action, ask));
    } catch (error) {
      notify(messageOf(error), 'bad');
    }
    button.ariaBusy = 'false';
  };
  const style = isPrimary ? 'primary' : ask?.isDestructive && 'destructive';
  const props = { type: 'button', class: style, 'aria-label': of && `${label}: ${of}`, click };
  const button = h('button', { ...props, 'aria-haspopup': ask && 'dialog' }, label);
  return button;
}

/** @template {Name} N
 *  @param {N} name
 *  @param {Action<N>} action
 *  @param {object} members
 *  @param {HTMLDialogElement} [question] */
async function run(name, { consent, done, next }, members, question) {
  const input = /** @type {Input<N>} */ (members);
  const output = await call(name, input).catch(async (error) => {
    const consequence = consequenceIn(error);
    if (consequence === undefined || consent === undefined) throw error;
    const isConfirmed = await confirmed(await consent(input), consequence);
    return isConfirmed ? call(name, /** @type {Input<N>} */ ({ ...members, confirm: true })) : undefined;
  });
  if (output === undefined) return;
  const result = withWarning(done(output, input), output);
  question?.close();
  if (typeof result === 'string') notify(result);
  const dialog = typeof result === 'string' ? undefined : openResult(result);
  const address = next?.(output, input);
  if (address === undefined) return reload();
  // Another view would close the dialog before it is read.
  if (dialog !== undefined) await new Promise((resolve) => dialog.addEventListener('close', resolve));
  location.hash = address;
}

/** Asks above the first dialog, which keeps what was entered if the answer is no.
 *  @param {Consent} consent
 *  @param {string} consequence
 *  @returns {Promise<boolean>} */
function confirmed({ title, submit }, consequence) {
  const buttons = [
    h('button', { type: 'button', class: 'primary destructive', click: () => dialog.close('yes') }, submit),
    h('button', { type: 'button', autofocus: true, click: () => dialog.close() }, 'Cancel'),
  ];
  const content = [h('p', { id: 'consequence' }, consequence), h('footer', {}, h('p.buttons', {}, ...buttons))];
  const dialog = openDialog(title, content, 'consequence');
  return new Promise((resolve) => dialog.addEventListener('close', () => resolve(dialog.returnValue === 'yes')));
}

/** A notice disappears by itself, so the warning of an operation gets a dialog.
 *  @param {string | Result} result
 *  @param {unknown} output */
function withWarning(result, output) {
  const { warning } = /** @type {{ warning?: string }} */ (output);
  if (typeof result !== 'string' || warning === undefined || result.includes(warning)) return result;
  return { title: result.trim().replace(/\.$/, ''), content: [callout(warning, 'warn')] };
}

/** @template {Name} N
 *  @param {N} name
 *  @param {Action<N>} action
 *  @param {Question<N>} question */
async function openQuestion(name, action, question) {
  const { title, submit, text, isDestructive } = question;
  const { elements, entered, check } = fieldsOf(await inputSchemaOf(name), question, action.given ?? {});
  // Without fields, a second press of Enter must not confirm.
  const autofocus = isDestructive && elements.length === 0;
  const buttons = [
    h('button', { class: isDestructive ? 'primary destructive' : 'primary' }, submit),
    h('button', { type: 'button', autofocus, click: () => dialog.close() }, 'Cancel'),
  ];
  /** @param {unknown} error */
  const report = (error) => (dialog.open ? Promise.reject(error) : notify(messageOf(error), 'bad'));
  async function send() {
    check();
    await run(name, action, { ...entered(), ...action.given }, dialog).catch(report);
  }
  const dialog = openDialog(title, [text && h('p', { id: 'dialog-text' }, text), form(elements, buttons, send)]);
}

/** @template {Name} N
 *  @param {Schema<unknown>} schema
 *  @param {Question<N>} question
 *  @param {object} given */
function fieldsOf({ properties = {}, required = [] }, { fields: options, only, current }, given) {
  /** @type {Readonly<Record<string, FieldOptions | undefined>>} */
  const optionsOf = options ?? {};
  const fields = Object.entries(properties)
    .filter(([name]) => !(name in given) && name !== 'confirm' && (only?.includes(name) ?? true))
    .map(([name, schema]) =>
      schemaField(name, schema, required.includes(name), { value: current?.[name], ...optionsOf[name] }),
    );
  /** An empty field leaves the server's default, and an untouched setting what somebody else has set meanwhile.
   *  @param {(typeof fields)[number]} field */
  const isSent = ({ name, read }) => required.includes(name) || read() !== (current?.[name] ?? '');
  const entered = () => Object.fromEntries(fields.filter(isSent).map(({ name, read }) => [name, read()]));
  for (const { element } of fields)
    element.addEventListener('change', () => fields.forEach(({ follow }) => follow(entered())));
  const check = () => fields.forEach((field) => field.check());
  return { elements: fields.map(({ element }) => element), entered, check };
}

/** @param {Result} result */
function openResult({ title, content }) {
  const close = h('button', { type: 'button', click: () => dialog.close() }, 'Close');
  const dialog = openDialog(title, [...content, h('footer', {}, h('p.buttons', {}, close))]);
  return dialog;
}

/** The browser keeps the focus in a modal dialog, closes it on Escape, and then returns the focus.
 *  @param {string} title
 *  @param {readonly Child[]} content
 *  @param {string} textId the id of the element that describes it */
function openDialog(title, content, textId = 'dialog-text') {
  function close() {
    dialog.remove();
    // The button that opened the dialog may have gone with its row.
    if (document.activeElement === document.body) document.querySelector('main')?.focus({ preventScroll: true });
  }
  const props = { 'aria-label': title, 'aria-describedby': textId, close };
  const dialog = h('dialog', props, h('h2', {}, title), ...content);
  document.body.append(dialog);
  dialog.showModal();
  return dialog;
}
