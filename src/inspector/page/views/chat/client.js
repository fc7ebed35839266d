/** One user's side of the chat: what Strophe.js has read and sent, and the controls. Not here: the user's machines
 *  (session.js). @module */
import { h, setText } from '../../shared/dom.js';

/** @import { ChatUser } from '../../../data/chat.ts' */
/** @typedef {'connecting' | 'available' | 'unavailable' | 'out'} State */

/** @type {Readonly<Record<State, string>>} */
const words = { connecting: 'logging in', available: 'available', unavailable: 'unavailable', out: 'logged out' };

/** Makes the panel, and logs the user in.
 *  @param {typeof import('strophe.js')} library
 *  @param {string} service the address of the WebSocket
 *  @param {ChatUser} user
 *  @param {ChatUser} contact */
export function clientOf({ Strophe, $msg, $pres }, service, user, contact) {
  /** @type {State} */
  let state = 'out';
  /** @type {InstanceType<typeof Strophe.Connection>} */
  let connection;
  const status = h('small', { role: 'status' });
  const presence = h('button', { type: 'button', click: () => sendPresence(state !== 'available') });
  const login = h('button', { type: 'button', click: () => (state === 'out' ? logIn() : connection.disconnect('')) });
  const log = h('div.chat-log', { role: 'log', tabindex: 0, 'aria-label': `Messages of ${user.name}` });
  const label = `Write to ${contact.name}`;
  const text = h('input', { 'aria-label': label, placeholder: label, maxlength: 2000, autocomplete: 'off' });
  const send = h('button', {}, 'Send');
  const element = h(
    'div.chat-client',
    {},
    h('header', {}, h('h2', {}, user.name, ' ', status), presence, login),
    log,
    h('form', { submit }, text, send),
  );
  const showNewest = () => log.scrollTo(0, log.scrollHeight);
  logIn();
  return { element, showNewest };

  function logIn() {
    enter('connecting');
    connection = new Strophe.Connection(service);
    connection.connect(`${user.account}/${user.resource}`, user.password, follow);
  }

  /** @param {number} news one of `Strophe.Status`
   *  @param {string | null} condition of the stream error, if there is one */
  function follow(news, condition) {
    const { CONNECTED, DISCONNECTED, AUTHFAIL, CONNFAIL, ERROR } = Strophe.Status;
    if (news === CONNECTED) return begin();
    if (news === DISCONNECTED) return enter('out');
    if (condition === 'conflict') add('note', `${user.name} has logged in from another tab.`);
    else if (news === ERROR || news === CONNFAIL || news === AUTHFAIL)
      add('note.fault', 'The server has gone. If you restarted it, open the link that it printed last.');
    if (news === AUTHFAIL) connection.disconnect('');
  }

  function begin() {
    connection.addHandler(read, '', 'message', '');
    sendPresence(true);
  }

  /** @param {boolean} isAvailable */
  function sendPresence(isAvailable) {
    connection.send($pres(isAvailable ? {} : { type: 'unavailable' }));
    enter(isAvailable ? 'available' : 'unavailable');
  }

  /** @param {SubmitEvent} event */
  function submit(event) {
    event.preventDefault();
    // XML can't carry control characters or half a surrogate pair, and the server would end the stream.
    const body = text.value
      .toWellFormed()
      .replaceAll(/[\p{Cc}\ufffe\uffff]/gu, ' ')
      .trim();
    if (body === '') return;
    connection.send($msg({ to: contact.account, type: 'chat', id: crypto.randomUUID() }).c('body').t(body));
    add('sent', body);
    text.value = '';
  }

  /** @param {Element} message */
  function read(message) {
    const [body, error, delay] = ['body', 'error', 'delay'].map((name) => message.querySelector(name));
    const remark = delay ? 'stored earlier' : state === 'unavailable' && 'arrived while unavailable';
    if (error) add('note.fault', `A message has come back: ${error.firstElementChild?.localName}.`);
    else if (body) add('received', body.textContent, remark && h('small', {}, remark));
    return true; // Strophe keeps a handler that returns true.
  }

  /** @param {string} kind
   *  @param {...import('../../shared/dom.js').Child} content */
  function add(kind, ...content) {
    log.append(h(`p.${kind}`, {}, ...content));
    showNewest();
  }

  /** @param {State} next */
  function enter(next) {
    state = next;
    setText(status, words[state]);
    setText(presence, state === 'unavailable' ? 'Become available' : 'Become unavailable');
    setText(login, state === 'out' ? 'Log in' : 'Log out');
    login.disabled = state === 'connecting';
    presence.disabled = text.disabled = send.disabled = state === 'connecting' || state === 'out';
  }
}
