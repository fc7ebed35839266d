/** One user's side of the chat: what Strophe.js has read and sent, and the controls. Not here: the user's machines
 *  (session.js). @module */
import { h, setText } from '../../shared/dom.js';

/** @import { Chat, ChatUser } from '../../../data/chat.ts' */
/** @typedef {'connecting' | 'available' | 'unavailable' | 'silent' | 'cut' | 'leaving' | 'out'} State */

/** @type {Readonly<Record<State, string>>} */
const words = {
  connecting: 'logging in',
  available: 'available',
  unavailable: 'unavailable',
  silent: 'no presence',
  cut: 'cut off',
  leaving: 'logging out',
  out: 'logged out',
};

/** What stands below a stanza that a route tied to presence would have lost.
 *  @type {Readonly<Partial<Record<State, string>>>} */
const remarks = {
  unavailable: 'arrived while unavailable',
  silent: 'arrived without presence',
  leaving: 'arrived while logging out',
};

/** Makes the panel, and logs the user in.
 *  @param {typeof import('strophe.js')} library
 *  @param {Chat} chat
 *  @param {ChatUser} user
 *  @param {ChatUser} contact */
export function clientOf({ Strophe, $build, $msg, $pres }, { service, room }, user, contact) {
  /** @type {State} */
  let state = 'out';
  /** @type {InstanceType<typeof Strophe.Connection>} */
  let connection;
  /** Only the room's own word changes it, so a lost goodbye would show. */
  let isInRoom = false;
  /** The state that a login or a resumption leads to. @type {State} */
  let wanted = 'available';
  const status = h('small', { role: 'status' });
  const presence = h('button', { type: 'button', click: () => sendPresence(state !== 'available') });
  const visit = h('button', { type: 'button', click: joinOrLeave });
  const login = h('button', { type: 'button', click: () => (state === 'out' ? logIn('available') : logOut()) });
  const quiet = h('button', { type: 'button', click: () => logIn('silent') }, 'Log in without presence');
  const line = h('button', { type: 'button', click: () => (state === 'cut' ? connect() : cut()) });
  const log = h('div.chat-log', { role: 'log', tabindex: 0, 'aria-label': `Messages of ${user.name}` });
  const label = `Write to ${contact.name}`;
  const text = h('input', { 'aria-label': label, placeholder: label, maxlength: 2000, autocomplete: 'off' });
  const send = h('button', {}, 'Send');
  const speak = h('button', {}, 'Say in the room');
  const element = h(
    'div.chat-client',
    {},
    h('header', {}, h('h2', {}, user.name, ' ', status), visit, presence, line, login, quiet),
    log,
    h('form', { submit }, text, send, speak),
  );
  const showNewest = () => log.scrollTo(0, log.scrollHeight);
  logIn('available');
  return { element, showNewest };

  /** @param {'available' | 'silent'} first */
  function logIn(first) {
    wanted = first;
    // With a storage of its own, a login never resumes the session of an earlier one.
    const streamManagement = { storage: new Strophe.MemoryStorageBackend() };
    connection = new Strophe.Connection(service, { enableStreamManagement: true, streamManagement });
    connect();
  }

  function connect() {
    enter('connecting');
    connection.connect(`${user.account}/${user.resource}`, user.password, follow);
  }

  /** Drops the socket and leaves the stream open, as a lost network does. The session can be resumed (XEP-0198 §5). */
  function cut() {
    wanted = state;
    enter('cut');
    connection._doDisconnect();
  }

  /** Reads on until the server closes its stream (RFC 7395 §3.6). Strophe's `disconnect` hangs up at once, and would
   *  miss the room's goodbye. */
  function logOut() {
    connection.addHandler(() => (connection._doDisconnect(), false), Strophe.NS.FRAMING, 'close', '');
    // Without a last acknowledgement, the server would repeat the latest messages.
    connection.sm?.onGracefulClose();
    connection.send($build('close', { xmlns: Strophe.NS.FRAMING }));
    enter('leaving');
  }

  /** @param {number} news one of `Strophe.Status`
   *  @param {string | null} condition of the stream error, if there is one */
  function follow(news, condition) {
    const { CONNECTED, DISCONNECTED, AUTHFAIL, CONNFAIL, ERROR } = Strophe.Status;
    if (state === 'cut') return;
    if (news === CONNECTED) return begin();
    if (news === DISCONNECTED) return enter('out');
    if (condition === 'conflict') add('note', `${user.name} has logged in from another tab.`);
    else if (news === ERROR || news === CONNFAIL || news === AUTHFAIL)
      add('note.fault', 'The server has gone. If you restarted it, open the link that it printed last.');
    if (news === AUTHFAIL) connection.disconnect('');
  }

  function begin() {
    connection.addHandler(read, '', 'message', '');
    connection.addHandler((/** @type {Element} */ stanza) => (readRoom(stanza), true), '', 'presence', '');
    if (connection.hasResumed()) {
      add('note', 'The session is resumed.');
      return enter(wanted);
    }
    isInRoom = false;
    if (wanted === 'available') sendPresence(true);
    else enter('silent');
  }

  /** XEP-0045 §7.2, §7.14. The log keeps what was said at earlier visits, so the room's history is declined. */
  function joinOrLeave() {
    const to = `${room}/${user.name}`;
    if (isInRoom) connection.send($pres({ to, type: 'unavailable' }));
    else connection.send($pres({ to }).c('x', { xmlns: Strophe.NS.MUC }).c('history', { maxchars: '0' }));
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
    const [to, type] = event.submitter === speak ? [room, 'groupchat'] : [contact.account, 'chat'];
    connection.send($msg({ to, type, id: crypto.randomUUID() }).c('body').t(body));
    if (type === 'chat') add('sent', body);
    text.value = '';
  }

  /** @param {Element} message */
  function read(message) {
    const [body, error, delay] = ['body', 'error', 'delay'].map((name) => message.querySelector(name));
    const nick = nickOf(message);
    const remark = [delay && 'kept by the server', remarks[state]].filter(Boolean).join(', ');
    if (error) add('note.fault', `A message has come back: ${error.firstElementChild?.localName}.`);
    else if (body && nick)
      add(nick === user.name ? 'sent' : 'received', body.textContent, h('small', {}, 'in the room'));
    else if (body) add('received', body.textContent, remark && h('small', {}, remark));
    return true; // Strophe keeps a handler that returns true.
  }

  /** @param {Element} stanza a presence */
  function readRoom(stanza) {
    const [nick, error] = [nickOf(stanza), stanza.querySelector('error')];
    if (nick === undefined) return;
    if (error) return add('note.fault', `The room refuses: ${error.firstElementChild?.localName}.`);
    const isThere = stanza.getAttribute('type') !== 'unavailable';
    if (nick !== user.name) return add('note', `${nick} ${isThere ? 'is in' : 'has left'} the room.`);
    const remark = remarks[state];
    add('note', `You ${isThere ? 'are in' : 'have left'} the room.`, remark && h('small', {}, remark));
    isInRoom = isThere;
    enter(state);
  }

  /** The occupant that a stanza is from, if it is from one.
   *  @param {Element} stanza */
  function nickOf(stanza) {
    const [sender, nick] = stanza.getAttribute('from')?.split('/') ?? [];
    return sender === room ? nick : undefined;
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
    setText(presence, state === 'available' ? 'Become unavailable' : 'Become available');
    setText(login, state === 'out' ? 'Log in' : 'Log out');
    setText(visit, isInRoom ? 'Leave the room' : 'Join the room');
    speak.hidden = !isInRoom;
    setText(line, state === 'cut' ? 'Reconnect' : 'Cut the connection');
    quiet.hidden = state !== 'out';
    for (const control of [visit, presence, line]) control.hidden = state === 'out';
    line.disabled = state === 'connecting' || state === 'leaving';
    login.disabled = line.disabled || state === 'cut';
    for (const control of [visit, presence, text, send, speak]) control.disabled = login.disabled || state === 'out';
  }
}
