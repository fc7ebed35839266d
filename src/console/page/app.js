/** Chooses what the console shows: the login form, or the view that the address names behind `#`. @module */
import { h } from '/inspector/shared/dom.js';
import { onListKey } from '/inspector/shared/keys.js';
import { loginView } from './login.js';
import { currentAddress } from './shared/address.js';
import { ApiError, request } from './shared/api.js';
import { heading } from './shared/layout.js';
import { failure, messageOf } from './shared/loaded.js';
import { notify } from './shared/notice.js';
import { accountView } from './views/account.js';
import { accountsView } from './views/accounts.js';
import { auditView } from './views/audit.js';
import { groupView, groupsView } from './views/groups.js';
import { invitationsView } from './views/invitations.js';
import { linksView } from './views/links.js';
import { messagesView } from './views/messages.js';
import { overviewView } from './views/overview.js';
import { roomView } from './views/room.js';
import { roomsView } from './views/rooms.js';
import { sessionsView } from './views/sessions.js';
import { tokensView } from './views/tokens.js';

/** @import { Session } from './shared/api.js' */
/** @typedef {object} Subject
 *  @property {string} label
 *  @property {(session: Session) => Node[]} view
 *  @property {(item: string) => Node[]} [itemView] */

/** By the first part of the address, in the order of the menu. @type {ReadonlyMap<string, Subject>} */
const subjects = new Map([
  ['', { label: 'Overview', view: overviewView }],
  ['accounts', { label: 'Accounts', view: accountsView, itemView: accountView }],
  ['groups', { label: 'Groups', view: groupsView, itemView: groupView }],
  ['invitations', { label: 'Invitations', view: invitationsView }],
  ['sessions', { label: 'Sessions', view: sessionsView }],
  ['rooms', { label: 'Rooms', view: roomsView, itemView: roomView }],
  ['servers', { label: 'Other servers', view: linksView }],
  ['messages', { label: 'Messages', view: messagesView }],
  ['tokens', { label: 'Tokens', view: tokensView }],
  ['audit', { label: 'Audit', view: auditView }],
]);

/** @param {string} id */
const byId = (id) => /** @type {HTMLElement} */ (document.getElementById(id));
const [main, menu, user] = [byId('main'), byId('views'), byId('user')];
/** @type {Session | undefined} */
let session;

/** Replaces the content, and names the window after its heading.
 *  @param {Node[]} content */
function show(content) {
  for (const dialog of document.querySelectorAll('dialog')) dialog.close();
  main.replaceChildren(...content);
  document.title = `${main.querySelector('h1')?.textContent ?? 'Error'} · Waystate console`;
}

function showView() {
  if (session === undefined) return;
  const { subject, item } = currentAddress();
  const { view, itemView } = subjects.get(subject) ?? {};
  menu.replaceChildren(
    ...[...subjects].map(([name, { label }]) =>
      h('a', { href: `#/${name}`, 'aria-current': name === subject && 'page' }, label),
    ),
  );
  main.classList.toggle('item', item !== '');
  const content = item === '' ? view?.(session) : itemView?.(item);
  show(content ?? [h('h1', {}, 'There is no such page'), h('p', {}, h('a', { href: '#/' }, 'Go to the overview'))]);
}

/** @param {string} [reason] why the form is shown to somebody who was logged in */
function showLogin(reason) {
  session = undefined;
  menu.hidden = true;
  user.replaceChildren();
  notify('');
  show(loginView(reason, () => start().then(() => main.focus())));
  main.querySelector('input')?.focus();
}

async function logOut() {
  try {
    await request('DELETE', '/session');
    showLogin();
  } catch (error) {
    notify(messageOf(error), 'bad');
  }
}

async function start() {
  try {
    session = /** @type {Session} */ (await request('GET', '/session'));
  } catch (error) {
    if (error instanceof ApiError && error.status === 401) return showLogin();
    return show([heading('The console is not available', ''), failure(error, start)]);
  }
  menu.hidden = false;
  user.replaceChildren(h('bdi', {}, session.by), h('button', { type: 'button', click: logOut }, 'Log out'));
  showView();
}

addEventListener('hashchange', () => {
  showView();
  // As after a page load, a screen reader and the Tab key begin with the new content.
  main.focus({ preventScroll: true });
  scrollTo(0, 0);
});
addEventListener('unauthorized', () => session && showLogin('Your session has ended. Log in again to go on.'));
addEventListener('keydown', (event) => document.querySelector('dialog') ?? onListKey(event, main));
// The link's own target would replace the address of the view.
byId('skip').addEventListener('click', (event) => {
  event.preventDefault();
  main.focus();
});
await start();
