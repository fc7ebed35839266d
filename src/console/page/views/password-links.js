/** The list of open password links. Not here: the making of one (account.js). @module */
import { h } from '/inspector/shared/dom.js';
import { actionButton } from '../shared/action.js';
import { call } from '../shared/api.js';
import { when } from '../shared/format.js';
import { linkTo } from '../shared/layout.js';
import { paged, table } from '../shared/list.js';

/** @import { Output } from '../shared/api.js' */
/** @import { Column } from '../shared/list.js' */

/** @type {readonly Column<Output<'accounts.passwordLinks'>['items'][number]>[]} */
const columns = [
  ['Account', ({ account }) => linkTo('accounts', account)],
  ['Made by', ({ by }) => h('bdi', {}, by)],
  ['Expires', ({ expires }) => when(expires)],
  ['', ({ account }) => revokeButton(account)],
];

/** @param {string} [account] all accounts unless given */
export const passwordLinkList = (account) =>
  paged({
    name: 'links',
    load: (page) => call('accounts.passwordLinks', { account, ...page }),
    items: ({ items }) => table('Open password links', columns, items),
    empty: () => 'No password link is open.',
  });

/** @param {string} account */
const revokeButton = (account) =>
  actionButton('accounts.revokePasswordLink', {
    label: 'Revoke',
    of: account,
    given: { account },
    ask: {
      title: `Revoke the password link of ${account}?`,
      text: 'The link stops working. The password stays.',
      submit: 'Revoke',
      isDestructive: true,
    },
    done: () => 'Revoked the password link.',
  });
