/** The list of accounts. Not here: one account (account.js). @module */
import { h } from '/inspector/shared/dom.js';
import { actionButton } from '../shared/action.js';
import { addressOf } from '../shared/address.js';
import { call } from '../shared/api.js';
import { passwordOptions } from '../shared/form.js';
import { when } from '../shared/format.js';
import { badge, heading, linkTo } from '../shared/layout.js';
import { paged, searched, searchField, searchInput, table } from '../shared/list.js';
import { stateOf } from './account.js';
import { inviteButton } from './invitations.js';

/** @import { Output, Session } from '../shared/api.js' */
/** @import { Column } from '../shared/list.js' */

/** @type {readonly Column<Output<'accounts.list'>['items'][number]>[]} */
const columns = [
  ['Account', ({ account }) => linkTo('accounts', account)],
  ['Name', ({ name }) => name && h('bdi', {}, name)],
  ['Last login', ({ lastLogin }) => (lastLogin === undefined ? 'none known' : when(lastLogin))],
  ['State', (item) => [badge(stateOf(item).word.toLowerCase(), stateOf(item).tone), item.isAdmin && badge('admin')]],
];

/** @param {Session} session */
export const accountsView = ({ domain }) => [
  heading('Accounts', `The users of ${domain}.`, inviteButton(), addButton(domain)),
  h('div.tools', { role: 'search' }, searchField('search', 'Search accounts')),
  paged({
    name: 'after',
    load: (page) => call('accounts.list', { ...searchInput('search'), ...page }),
    items: ({ items }) => table('Accounts', columns, items),
    empty: () =>
      searched('search') === ''
        ? 'There are no accounts yet. Invite somebody, or add one.'
        : `No account matches “${searched('search')}”.`,
  }),
];

/** @param {string} domain */
const addButton = (domain) =>
  actionButton('accounts.add', {
    label: 'Add an account',
    ask: {
      title: 'Add an account',
      text: 'An open invitation for this name stops working.',
      submit: 'Add',
      fields: {
        account: { label: 'Name', hint: `The name juliet gives the address juliet@${domain}.` },
        password: { ...passwordOptions, hint: `${passwordOptions.hint} Leave it empty to send a password link later.` },
      },
    },
    done: ({ account, warning = '' }) => `Added ${account}. ${warning}`,
    next: ({ account }) => addressOf('accounts', account),
  });
