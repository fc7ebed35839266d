/** The links to other servers, and the servers that are blocked. @module */
import { h } from '/inspector/shared/dom.js';
import { actionButton } from '../shared/action.js';
import { call } from '../shared/api.js';
import { count, noAnswerFrom, when } from '../shared/format.js';
import { address, badge, callout, heading, section } from '../shared/layout.js';
import { paged, table } from '../shared/list.js';
import { reloadButton } from '../shared/loaded.js';

/** @import { Output } from '../shared/api.js' */
/** @import { Column } from '../shared/list.js' */

const tones = /** @type {const} */ ({
  up: 'good',
  connecting: 'warn',
  suspended: 'warn',
  closing: 'plain',
  down: 'bad',
});

/** @type {readonly Column<Output<'links.list'>['items'][number]>[]} */
const linkColumns = [
  [
    'Server',
    ({ domain, local, direction }) => [
      address(domain),
      h('small', {}, direction === 'outgoing' ? `outgoing, from ${local}` : `incoming, to ${local}`),
    ],
  ],
  ['State', ({ state, waiting }) => [badge(state, tones[state]), waiting > 0 && badge(`${count(waiting)} waiting`)]],
  ['Last failure', ({ lastFailure: last }) => last && [last.message, h('small', {}, when(last.time))]],
  ['', ({ domain }) => [testButton(domain), blockButton(domain)]],
];

/** @type {readonly Column<Output<'links.blocked'>['items'][number]>[]} */
const blockColumns = [
  ['Server', ({ domain }) => address(domain)],
  ['Blocked', ({ since }) => (since === undefined ? ['by the key ', h('code', {}, 's2s.deny')] : when(since))],
  ['', ({ domain, source }) => source === 'administrator' && unblockButton(domain)],
];

export const linksView = () => [
  heading('Other servers', 'The links to and from other servers, and their failures.', testButton(), reloadButton()),
  paged({
    name: 'after',
    load: (page) => call('links.list', page),
    items: ({ items }) => table('Links', linkColumns, items),
    empty: () => 'There is no link. One opens when somebody writes to or from another server.',
  }),
  section(
    'Blocked servers',
    paged({
      name: 'blocked',
      load: (page) => call('links.blocked', page),
      items: ({ items }) => table('Blocked servers', blockColumns, items),
      empty: () => 'No server is blocked.',
    }),
    blockButton(),
  ),
];

/** @param {string} [domain] the dialog asks for it unless it is given */
function testButton(domain) {
  return actionButton('links.test', {
    ...(domain === undefined
      ? { label: 'Test a server', isPrimary: true }
      : { label: 'Test', of: domain, given: { domain } }),
    ask: {
      title: `Test ${domain ?? 'a server'}`,
      text: 'This sends a ping over the link that messages take. It may take a minute.',
      submit: 'Test',
    },
    done: ({ isReachable, message }, input) => ({
      title: `${input.domain} ${isReachable ? 'can' : 'can’t'} be reached`,
      content: [callout(message, isReachable ? 'good' : 'bad')],
    }),
  });
}

/** @param {string} [domain] the dialog asks for it unless it is given */
function blockButton(domain) {
  return actionButton('links.block', {
    ...(domain === undefined ? { label: 'Block a server' } : { label: 'Block', of: domain, given: { domain } }),
    ask: {
      title: domain === undefined ? 'Block a server' : `Block ${domain}?`,
      text: 'This also blocks its subdomains. Its links end, waiting messages bounce, and users leave its rooms.',
      submit: 'Block',
      isDestructive: true,
    },
    done: ({ silent }, input) => `Blocked ${input.domain}. ${noAnswerFrom(silent)}`,
  });
}

/** @param {string} domain */
function unblockButton(domain) {
  return actionButton('links.unblock', {
    label: 'Unblock',
    of: domain,
    given: { domain },
    done: ({ silent }) => `Unblocked ${domain}. ${noAnswerFrom(silent)}`,
  });
}
