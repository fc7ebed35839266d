/** One account: its state, its waiting messages, its sessions and its devices. @module */
import { h } from '/inspector/shared/dom.js';
import { actionButton } from '../shared/action.js';
import { addressOf } from '../shared/address.js';
import { call } from '../shared/api.js';
import { passwordOptions } from '../shared/form.js';
import { count, dateOf, fromNow, noAnswerFrom, when } from '../shared/format.js';
import { copyField, qrCode } from '../shared/handover.js';
import { address, callout, fact, facts, heading, section } from '../shared/layout.js';
import { paged, table } from '../shared/list.js';
import { loaded, reloadButton } from '../shared/loaded.js';
import { groupList } from './groups.js';
import { passwordLinkList } from './password-links.js';
import { sessionList } from './sessions.js';

/** @import { Output } from '../shared/api.js' */
/** @import { Tone } from '../shared/layout.js' */
/** @import { Column } from '../shared/list.js' */

/** @param {string} account */
export const accountView = (account) => [
  heading(account, h('a', { href: addressOf('accounts') }, 'All accounts'), reloadButton()),
  loaded(() => call('accounts.describe', { account }), summaryOf),
  section(
    'Waiting messages',
    loaded(() => call('accounts.waiting', { account }), waitingOf),
  ),
  section('Groups', groupList(account)),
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
  section('Password link', passwordLinkList(account)),
];

/** Whether an account can log in.
 *  @param {Output<'accounts.describe'>} described
 *  @returns {{ word: string, detail: string, tone: Tone }} */
export function stateOf({ isDisabled, directory }) {
  if (directory === 'absent')
    return { word: 'Not in the directory', detail: 'Remove it before its name is given away', tone: 'bad' };
  if (isDisabled) return { word: 'Disabled', detail: 'Its logins are refused', tone: 'bad' };
  if (directory === 'unknown') return { word: 'Unknown', detail: 'The directory does not answer', tone: 'warn' };
  return { word: 'Enabled', detail: directory === undefined ? '' : 'The directory has its password', tone: 'good' };
}

/** @param {Output<'accounts.describe'>} described */
function summaryOf(described) {
  const { account, isDisabled, isAdmin, lastLogin, name = '', nameSource, directory } = described;
  const { word, detail, tone } = stateOf(described);
  /** @param {'from' | 'to'} end */
  const messages = (end) => h('a', { href: addressOf('messages', '', { [end]: account }) }, `${end} this account`);
  return [
    facts(
      fact('State', word, detail, tone),
      fact('Display name', h('bdi', {}, name || 'None'), nameSource === 'directory' && 'From the directory, read-only'),
      fact('Role', isAdmin ? 'Administrator' : 'User', isAdmin && 'From the configuration, read-only'),
      lastLogin ? fact('Last login', fromNow(lastLogin), dateOf(lastLogin)) : fact('Last login', 'None known'),
    ),
    h(
      'p.buttons',
      {},
      nameSource !== 'directory' && nameButton(account, name),
      ...(directory === undefined ? [passwordLinkButton(account), setPasswordButton(account)] : []),
      subscriptionsButton(account),
      isDisabled ? enableButton(account) : disableButton(account),
      removeButton(account),
    ),
    h('p.hint', {}, 'Is a message missing? See those ', messages('to'), ' or ', messages('from'), '.'),
  ];
}

/** @param {Output<'accounts.waiting'>} waiting */
function waitingOf({ count: unread, setAside, hasMore, oldest }) {
  const kept = `${hasMore ? 'Over ' : ''}${count(setAside)}`;
  return [
    facts(
      fact('In the store', count(unread), 'No client has received these'),
      oldest !== undefined && fact('The oldest', fromNow(oldest), dateOf(oldest)),
      (setAside > 0 || hasMore) && fact('Set aside', kept, 'Only clients without presence have received these'),
    ),
  ];
}

/** @param {string} account
 *  @param {string} name */
const nameButton = (account, name) =>
  actionButton('accounts.setName', {
    label: 'Set the display name',
    given: { account },
    ask: {
      title: `Display name of ${account}`,
      submit: 'Save',
      fields: { name: { value: name, hint: 'The members of its groups see it in their contact lists.' } },
    },
    done: ({ silent }) => `Saved the display name. ${noAnswerFrom(silent)}`,
  });

/** @param {string} account */
const passwordLinkButton = (account) =>
  actionButton('accounts.passwordLink', {
    label: 'Make a password link',
    given: { account },
    ask: {
      title: `Make a password link for ${account}`,
      text: 'With it, the user sets a new password. The old one works until then. An earlier link stops working.',
      submit: 'Create the link',
      fields: { hours: { label: 'Hours valid' } },
    },
    done: ({ url, expires, warning }) => ({
      title: `The password link for ${account} is ready`,
      content: [
        h('p', {}, `It works once, until ${dateOf(expires)}. Whoever has it can take the account.`),
        warning !== undefined && callout(warning, 'warn'),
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
    ask: {
      title: `Set the password of ${account}`,
      text: 'This ends its sessions.',
      submit: 'Set the password',
      fields: { password: passwordOptions },
    },
    done: () => `Set the password of ${account}.`,
  });

/** The list may read each room of the account, so it is loaded only on request.
 *  @param {string} account */
const subscriptionsButton = (account) =>
  actionButton('rooms.subscriptions', {
    label: 'Show subscriptions',
    given: { account, limit: 200 },
    done: ({ items, next }) => ({
      title: `Subscriptions of ${account}`,
      content: [
        items.length > 0 ? table('Subscriptions', subscriptionColumns, items) : h('p.empty', {}, 'There are none.'),
        next !== undefined && h('p.hint', {}, 'There are more. The command line lists them all.'),
      ],
    }),
  });

/** @type {readonly Column<Output<'rooms.subscriptions'>['items'][number]>[]} */
const subscriptionColumns = [
  ['Room', ({ room }) => h('a', { href: addressOf('rooms', room) }, address(room))],
  ['Nick', ({ nick }) => h('bdi', {}, nick)],
];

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
    done: () => `Removed ${account}.`,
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
