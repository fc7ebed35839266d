/** The sessions of all accounts, or of one. @module */
import { h } from '/inspector/shared/dom.js';
import { actionButton } from '../shared/action.js';
import { call } from '../shared/api.js';
import { when } from '../shared/format.js';
import { address, badge, heading, linkTo } from '../shared/layout.js';
import { paged, table } from '../shared/list.js';
import { reloadButton } from '../shared/loaded.js';

/** @import { Output } from '../shared/api.js' */
/** @import { Column } from '../shared/list.js' */
/** @typedef {Output<'sessions.list'>['items'][number]} XmppSession */

const tones = /** @type {const} */ ({ available: 'good', connected: 'plain', sleeping: 'warn', ending: 'plain' });
const transports = { tcp: 'TCP', websocket: 'WebSocket', bosh: 'BOSH' };

/** @type {readonly Column<XmppSession>[]} */
const columns = [
  ['Session', ({ session, client }) => [linkTo('accounts', session), client && h('small', {}, client)]],
  ['State', ({ state }) => badge(state, tones[state])],
  ['Priority', ({ priority = 0 }) => priorityCell(priority)],
  ['Since', ({ since }) => when(since)],
  ['IP address', ({ ip }) => address(ip)],
  ['Connection', ({ transport, tls }) => transport && [`${transports[transport]}, `, tls ?? badge('no TLS', 'warn')]],
  ['', endButton],
];

/** @param {number} priority */
const priorityCell = (priority) =>
  priority < 0 ? [badge(String(priority), 'warn'), h('small', {}, 'Gets no waiting messages')] : String(priority);

export const sessionsView = () => [
  heading(
    'Sessions',
    'Who is connected. A sleeping session has lost its connection, and may be resumed.',
    reloadButton(),
  ),
  sessionList(),
];

/** @param {string} [account] */
export const sessionList = (account) =>
  paged({
    name: 'after',
    load: (page) => call('sessions.list', { account, ...page }),
    items: ({ items }) => table('Sessions', columns, items),
    empty: () => (account === undefined ? 'Nobody is connected.' : 'The account has no session.'),
  });

/** @param {XmppSession} item */
function endButton({ session }) {
  return actionButton('sessions.end', {
    label: 'End',
    of: session,
    given: { session },
    ask: {
      title: `End the session ${session}?`,
      text: 'Its messages are kept, and its client can log in again.',
      submit: 'End the session',
      isDestructive: true,
    },
    done: () => `Ended ${session}.`,
  });
}
