/** One account: its state, its sessions and its devices. @module */
import { h } from '/inspector/shared/dom.js';
import { actionButton } from '../shared/action.js';
import { addressOf } from '../shared/address.js';
import { call } from '../shared/api.js';
import { dateOf, fromNow, when } from '../shared/format.js';
import { copyField, qrCode } from '../shared/handover.js';
import { address, fact, facts, heading, section } from '../shared/layout.js';
import { paged, table } from '../shared/list.js';
import { loaded, reloadButton } from '../shared/loaded.js';
import { sessionList } from './sessions.js';

/** @import { Output } from '../shared/api.js' */
/** @import { Column } from '../shared/list.js' */

/** @param {string} account */
export const accountView = (account) => [
  heading(account, h('a', { href: addressOf('accounts') }, 'All accounts'), reloadButton()),
  loaded(() => call('accounts.describe', { account }), stateOf),
  section('Sessions', sessionList(account)),
  section(
    'Devices',
    paged({
      name: 'devices',
      load: (page) => call('devices.list', { account, ...page }),
      items: ({ items }) => table('Devices', deviceColumns(account), items),
      empty: () => 'No device has a token with which it logs in without the password.',
    }),
  ),
];

/** @param {Output<'accounts.describe'>} described */
function stateOf({ account, isDisabled, isAdmin, lastLogin }) {
  /** @param {'from' | 'to'} end */
  const messages = (end) => h('a', { href: addressOf('messages', '', { [end]: account }) }, `${end} this account`);
  return [
    facts(
      isDisabled ? fact('State', 'Disabled', 'Its logins are refused', 'bad') : fact('State', 'Enabled', '', 'good'),
      fact('Role', isAdmin ? 'Administrator' : 'User'),
      lastLogin ? fact('Last login', fromNow(lastLogin), dateOf(lastLogin)) : fact('Last login', 'None known'),
    ),
    h(
      'p.buttons',
      {},
      passwordLinkButton(account),
      setPasswordButton(account),
      isDisabled ? enableButton(account) : disableButton(account),
      removeButton(account),
    ),
    h('p.hint', {}, 'Is a message missing? See those ', messages('to'), ' or ', messages('from'), '.'),
  ];
}

/** @param {string} account */
const passwordLinkButton = (account) =>
  actionButton('accounts.passwordLink', {
    label: 'Make a password link',
    given: { account },
    ask: {
      title: `Make a password link for ${account}`,
      text: 'With it, the user sets a new password. The old one works until then.',
      submit: 'Create the link',
      fields: { hours: { label: 'Hours valid' } },
    },
    done: ({ url, expires }) => ({
      title: `The password link for ${account} is ready`,
      content: [
        h('p', {}, `It works once, until ${dateOf(expires)}. Whoever has it can take the account.`),
        qrCode(url),
        copyField('Link', url),
      ],
    }),
  });

/** @param {string} account */
const setPasswordButton = (account) =>
  actionButton('accounts.setPassword', {
    label: 'Set the password',
    given: { account },
    ask: { title: `Set the password of ${account}`, text: 'This ends its sessions.', submit: 'Set the password' },
    done: () => `Set the password of ${account}.`,
  });

/** @param {string} account */
const enableButton = (account) =>
  actionButton('accounts.enable', { label: 'Enable', given: { account }, done: () => `Enabled ${account}.` });

/** @param {string} account */
const disableButton = (account) =>
  actionButton('accounts.disable', {
    label: 'Disable',
    given: { account },
    ask: {
      title: `Disable ${account}?`,
      text: 'Its sessions end, and its logins are refused. Its data stays, and you can enable it again.',
      submit: 'Disable the account',
      isDestructive: true,
    },
    done: () => `Disabled ${account}.`,
  });

/** @param {string} account */
const removeButton = (account) =>
  actionButton('accounts.remove', {
    label: 'Remove',
    given: { account },
    ask: {
      title: `Remove ${account}?`,
      text: 'Its contacts, messages and all its other data are deleted. This can’t be undone.',
      submit: 'Remove the account',
      isDestructive: true,
    },
    done: ({ warning }) =>
      warning === undefined ? `Removed ${account}.` : { title: `Removed ${account}`, content: [h('p', {}, warning)] },
    next: () => addressOf('accounts'),
  });

/** @param {string} account
 *  @returns {readonly Column<Output<'devices.list'>['items'][number]>[]} */
const deviceColumns = (account) => [
  ['Device', ({ device, client = 'Unnamed' }) => [h('bdi', {}, client), h('small', {}, device)]],
  ['Session', ({ session }) => (session === undefined ? 'none' : address(session))],
  ['Token issued', ({ issued }) => when(issued)],
  ['Expires', ({ expires }) => when(expires)],
  [
    '',
    ({ device, client = device }) =>
      actionButton('devices.revoke', {
        label: 'Revoke',
        of: client,
        given: { account, device },
        ask: {
          title: `Revoke the token of ${client}?`,
          text: 'Its session and its push notifications end. If it knows the password, it can log in again.',
          submit: 'Revoke',
          isDestructive: true,
        },
        done: () => 'Revoked the token.',
      }),
  ],
];
