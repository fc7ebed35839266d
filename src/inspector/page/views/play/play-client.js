/** One client of the server that is played: its machines, buttons for the stanzas that one sends most, a field for any
 *  other, and what it has said and heard. @module */
import { chip, h } from '../../shared/dom.js';

/** @import { Act, Client, Line } from '../../../play/acts.ts' */

/** Makes the card.
 *  @param {string} who
 *  @param {{ readonly act: (act: Act) => void, readonly room: string, readonly parse: (xml: string) => unknown }}
 *  options */
export function clientView(who, { act, room, parse }) {
  const [name = ''] = who.split('/');
  const send = (/** @type {string} */ xml) => act({ do: 'send', who, xml });
  const button = (/** @type {string} */ title, /** @type {() => void} */ click) =>
    h('button', { type: 'button', click }, title);
  const states = h('p.chips', {});
  const priority = h('input', {
    type: 'number',
    value: 0,
    min: -128,
    max: 127,
    'aria-label': 'Priority',
    title: 'Priority',
  });
  const to = h('select', { 'aria-label': 'To whom' });
  const body = h('input', { value: 'Ay me!', 'aria-label': 'Text' });
  const xml = h('textarea', {
    rows: 2,
    spellcheck: 'false',
    'aria-label': 'Any stanza as XML',
    placeholder: '<iq type="get" id="1"><ping xmlns="urn:xmpp:ping"/></iq>',
  });
  const fault = h('p.fault', { role: 'alert' });
  const resumable = button('Make it resumable', () => send('<enable xmlns="urn:xmpp:sm:3" resume="true"/>'));
  resumable.title = 'Then its session waits while its line is gone (XEP-0198 §5).';
  const again = button('', () => act({ do: 'return', who }));
  const here = h(
    'fieldset.play-acts',
    { 'aria-label': `What ${who} can do` },
    h(
      'p',
      {},
      button('Available', () =>
        send(
          priority.value === '0'
            ? '<presence/>'
            : `<presence><priority>${Number(priority.value)}</priority></presence>`,
        ),
      ),
      priority,
      button('Unavailable', () => send('<presence type="unavailable"/>')),
    ),
    h('form', { submit: sendMessage }, to, body, h('button', {}, 'Send')),
    h(
      'p',
      {},
      button('Enter the room', () => act({ do: 'enter', who })),
      button('Leave it', () => send(`<presence to="${room}/${name}" type="unavailable"/>`)),
    ),
    h(
      'p',
      {},
      button('Close the stream', () => act({ do: 'close', who })),
      button('Cut the line', () => act({ do: 'cut', who })),
      resumable,
    ),
    h('form', { submit: sendXml }, xml, h('button', {}, 'Send XML')),
    fault,
  );
  const away = h('p.play-acts', {}, again);
  const log = h('ol.play-log', { 'aria-label': `What ${who} has said and heard`, tabindex: 0 });
  const element = h('section.play-client', { 'aria-label': who }, h('h2', {}, who), states, here, away, log);
  let recipients = '';

  return {
    element,
    /** @param {Client} client
     *  @param {readonly string[]} everybody
     *  @param {number} turn the last one */
    update({ isHere, isResumable, states: now, lines }, everybody, turn) {
      here.hidden = !isHere;
      away.hidden = isHere;
      resumable.hidden = isResumable;
      again.textContent = isResumable ? 'Let it come back' : 'Connect again';
      states.replaceChildren(
        ...Object.entries(now).map(([machine, state]) => chip(machine, state)),
        ...(isHere ? [] : [h('span.hint', {}, 'not connected')]),
      );
      const addresses = [
        ...everybody
          .filter((each) => each !== who)
          .flatMap((each) => [each.replace(/\/.*/, '@localhost'), each.replace('/', '@localhost/')]),
        room,
        `${name}@localhost`,
      ];
      if (recipients !== addresses.join(' '))
        to.replaceChildren(...[...new Set(addresses)].map((each) => h('option', {}, each)));
      recipients = addresses.join(' ');
      log.replaceChildren(...lines.map((line) => lineItem(line, turn)));
      log.scrollTop = log.scrollHeight;
    },
  };

  /** @param {SubmitEvent} event */
  function sendMessage(event) {
    event.preventDefault();
    const message = new DOMParser().parseFromString('<message><body/></message>', 'text/xml').documentElement;
    message.setAttribute('to', to.value);
    message.setAttribute('type', to.value === room ? 'groupchat' : 'chat');
    /** @type {Element} */ (message.firstElementChild).textContent = body.value;
    send(new XMLSerializer().serializeToString(message));
  }

  /** What is not well-formed would end the stream: it is not sent.
   *  @param {SubmitEvent} event */
  function sendXml(event) {
    event.preventDefault();
    try {
      if (parse(xml.value.trim()) === null) throw new Error('There is no element in it.');
      fault.textContent = '';
      send(xml.value.trim());
    } catch (error) {
      fault.textContent = `This is not well-formed: ${/** @type {Error} */ (error).message}`;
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
