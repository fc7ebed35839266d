/** One client of the server that is played: its machines, its buttons and fields, and what it has said and heard. Not
 *  here: which buttons there are, and what they do (src/inspector/play/buttons.ts). @module */
import { chip, h, keyed } from '../../shared/dom.js';

/** @import { Act, Client, Line } from '../../../play/acts.ts' */
/** @import { ClientButton } from '../../../play/buttons.ts' */

const makeFields = () => ({
  priority: h('input', { type: 'number', value: 0, min: -128, max: 127, 'aria-label': 'Priority', title: 'Priority' }),
  to: h('select', { 'aria-label': 'To whom' }),
  text: h('input', { value: 'Ay me!', 'aria-label': 'Text' }),
  xml: h('textarea', {
    rows: 2,
    spellcheck: 'false',
    'aria-label': 'Any stanza as XML',
    placeholder: '<iq type="get" id="1"><ping xmlns="urn:xmpp:ping"/></iq>',
  }),
});

/** Makes the card.
 *  @param {string} who
 *  @param {typeof import('../../../play/server.ts')} code
 *  @param {(act: Act) => void} act */
export function clientView(who, code, act) {
  const states = h('p.chips', {});
  const fields = makeFields();
  const fault = h('p.fault', { role: 'alert' });
  /** @type {Map<ClientButton, HTMLElement>} */
  const buttons = new Map();
  const rows = code.cardRows.map((row) =>
    h(
      'form',
      { novalidate: true, submit: (/** @type {SubmitEvent} */ event) => event.preventDefault() },
      ...row.map((part) => (typeof part === 'string' ? fields[part] : buttonOf(part))),
    ),
  );
  const acts = h('fieldset.play-acts', { 'aria-label': `What ${who} can do` }, ...rows, fault);
  const log = h('ol.play-log', { 'aria-label': `What ${who} has said and heard`, tabindex: 0 });
  const element = h('section.play-client', { 'aria-label': who }, h('h2', {}, who), states, acts, log);

  return {
    element,
    /** @param {Client} client
     *  @param {readonly string[]} everybody
     *  @param {number} turn the last one */
    update(client, everybody, turn) {
      for (const [button, shown] of buttons) shown.hidden = !code.isOffered(button, client);
      for (const row of rows) row.hidden = row.querySelector('button:not([hidden])') === null;
      states.replaceChildren(
        ...Object.entries(client.states).map(([machine, state]) => chip(machine, state)),
        ...(client.isHere ? [] : [h('span.hint', {}, 'not connected')]),
      );
      keyed(fields.to, code.recipientsOf(who, everybody), String, (each) => h('option', {}, each));
      log.replaceChildren(...client.lines.map((line) => lineItem(line, turn)));
      log.scrollTop = log.scrollHeight;
    },
  };

  /** @param {ClientButton} button */
  function buttonOf(button) {
    const made = h('button', { title: button.hint, click: () => press(button) }, button.title);
    buttons.set(button, made);
    return made;
  }

  /** The server would refuse malformed XML too, but the card says so beside the field.
   *  @param {ClientButton} button */
  function press(button) {
    const { priority, to, text, xml } = fields;
    const wanted = button.act(who, { priority: priority.value, to: to.value, text: text.value, xml: xml.value });
    try {
      if (wanted.do === 'send') code.elementsIn(wanted.xml);
      fault.textContent = '';
      act(wanted);
    } catch (error) {
      fault.textContent = /** @type {Error} */ (error).message;
    }
  }
}

/** @param {Line} line
 *  @param {number} last */
const lineItem = ({ turn, way, xml }, last) =>
  h(
    'li',
    { class: `${way}${turn === last ? ' is-new' : ''}` },
    h('span', { role: 'img', 'aria-label': way }, way === 'said' ? '→' : '←'),
    h('code.xml', {}, xml),
  );
