/** The view Chat of `waystate serve --demo`: two users who write to each other, each above their live machines.
 *  @module */
import { ask } from '../../shared/answers.js';
import { h } from '../../shared/dom.js';
import { machines } from '../../shared/sheets.js';
import { clientOf } from './client.js';
import { sessionOf } from './session.js';

/** @import { Chat } from '../../../data/chat.ts' */
/** @import { Shown, Tell } from '../../shared/view.js' */

/** The users stay logged in and watched while other views are shown, so that Live has all their steps.
 *  @type {ReturnType<typeof loadUsers> | undefined} */
let loading;

/** Shows the chat.
 *  @param {HTMLElement} main
 *  @param {string} _part
 *  @param {Tell} tell
 *  @returns {Shown} */
export function showChat(main, _part, tell) {
  document.title = 'Chat · Waystate inspector';
  const place = h('div.chat-users', {});
  main.append(h('div.chat', {}, h('h1', {}, 'Chat over the real server'), introduction(), place));
  if (!hasChat) return {};
  (loading ??= loadUsers(tell)).then((users) => {
    if (!place.isConnected) return;
    place.append(...users.map(({ element }) => element));
    for (const { client } of users) client.showNewest();
  });
  return {};
}

const hasChat = document.documentElement.dataset['chat'] !== undefined;

function introduction() {
  if (!hasChat) return h('p.lead', {}, 'There is no chat here. Start ', h('code', {}, 'waystate serve --demo'), '.');
  return h(
    'p.lead',
    {},
    'Write to Romeo. Then let him ',
    h('b', {}, 'become unavailable'),
    ', and write again: his presence changes, but his route stays open, so the message arrives. Or let both ',
    h('b', {}, 'join the room'),
    ' first: becoming unavailable takes him out of it, and he still reads its goodbye.',
  );
}

/** @param {Tell} tell */
async function loadUsers(tell) {
  const [library, chat, sheets] = await Promise.all([
    import(new URL('strophe.js', location.href).href),
    ask('/chat.json').then((answer) => /** @type {Promise<Chat>} */ (answer.json())),
    machines(),
  ]);
  const { users } = chat;
  return users.map((user) => {
    const client = clientOf(library, chat, user, user === users[0] ? users[1] : users[0]);
    const session = sessionOf(user, sheets, tell);
    return { client, element: h('section', { 'aria-label': user.name }, client.element, session) };
  });
}
