/** One room: its settings, its members and its occupants. @module */
import { h } from '/inspector/shared/dom.js';
import { actionButton } from '../shared/action.js';
import { addressOf } from '../shared/address.js';
import { call } from '../shared/api.js';
import { count } from '../shared/format.js';
import { address, badge, fact, facts, heading, section } from '../shared/layout.js';
import { paged, table } from '../shared/list.js';
import { loaded, reloadButton } from '../shared/loaded.js';

/** @import { Input, Output } from '../shared/api.js' */
/** @import { Column } from '../shared/list.js' */
/** @typedef {Output<'rooms.describe'>} Room */

/** @param {string} room */
export const roomView = (room) => [
  heading(room, h('a', { href: addressOf('rooms') }, 'All rooms'), reloadButton()),
  loaded(() => call('rooms.describe', { room }), settingsOf),
  section(
    'Members',
    paged({
      name: 'after',
      load: (page) => call('rooms.members', { room, ...page }),
      items: ({ items }) => table('Members', columnsOf(room), items),
      empty: () => 'The room has no owner and no members.',
    }),
    actionButton('rooms.setMember', {
      label: 'Add a member',
      given: { room },
      ask: {
        title: 'Add a member',
        submit: 'Add',
        only: ['account', 'affiliation'],
        fields: { affiliation: { value: 'member' } },
      },
      consent: affiliationConsent,
      done: ({ account }) => `Set the affiliation of ${account}.`,
    }),
  ),
  section(
    'Occupants',
    paged({
      name: 'occupants',
      load: (page) => call('rooms.occupants', { room, ...page }),
      items: ({ items }) => table('Occupants', occupantColumns, items),
      empty: () => 'Nobody is in the room.',
    }),
  ),
  section(
    'Subscribers',
    paged({
      name: 'subscribers',
      load: (page) => call('rooms.subscribers', { room, ...page }),
      items: ({ items }) => table('Subscribers', subscriberColumnsOf(room), items),
      empty: () => 'Nobody is subscribed.',
    }),
  ),
];

/** @param {Input<'rooms.setMember'>} input */
const affiliationConsent = ({ account, affiliation }) => ({
  title: `Change the affiliation of ${account}?`,
  submit: `Change it to ${affiliation}`,
});

/** @param {string} room
 *  @returns {readonly Column<Output<'rooms.subscribers'>['items'][number]>[]} */
const subscriberColumnsOf = (room) => [
  ['Nick', ({ nick }) => h('bdi', {}, nick)],
  ['User', ({ account }) => address(account)],
  ['Role', ({ role }) => role],
  [
    '',
    ({ account }) =>
      actionButton('rooms.unsubscribe', {
        label: 'Unsubscribe',
        of: account,
        given: { room, account },
        ask: { title: `Unsubscribe ${account}?`, submit: 'Unsubscribe', isDestructive: true },
        done: () => `Unsubscribed ${account}.`,
      }),
  ],
];

/** @type {readonly Column<Output<'rooms.occupants'>['items'][number]>[]} */
const occupantColumns = [
  ['Nick', ({ nick }) => h('bdi', {}, nick)],
  ['User', ({ account }) => address(account)],
  ['Role', ({ role }) => role],
  ['Affiliation', ({ affiliation }) => badge(affiliation)],
];

/** @param {Room} room */
const settingsOf = (room) => [
  facts(
    fact('Name', room.name || 'None', room.description),
    fact('Who may join', room.membersOnly ? 'Members' : 'Anyone', room.hasPassword && 'With the password'),
    fact('Visibility', room.public ? 'Public' : 'Hidden', `For up to ${count(room.maxUsers)} occupants`),
    fact('Messages', room.archived && room.persistent ? 'Archived' : 'Not archived', room.moderated && 'Moderated'),
    room.membersOnly && room.whois === 'anyone'
      ? fact('Encryption', 'Possible')
      : fact('Encryption', 'Not possible', 'Needs members only, and addresses shown to anyone'),
    fact('When empty', room.persistent ? 'Stays' : 'Ends'),
  ),
  h('p.buttons', {}, configureButton(room), room.hasPassword && removePasswordButton(room), destroyButton(room)),
];

/** @param {Room} current */
const configureButton = (current) =>
  actionButton('rooms.configure', {
    label: 'Change settings',
    isPrimary: true,
    given: { room: current.room },
    ask: {
      title: `Settings of ${current.room}`,
      submit: 'Save',
      current,
      fields: {
        whois: { label: 'Show addresses to' },
        maxUsers: {
          label: 'Occupant limit',
          hint: `From 1 to ${current.maxUsersLimit}.`,
          maximum: current.maxUsersLimit,
        },
        password: { label: 'New password', hint: 'The password for joining. Leave it empty to change nothing.' },
      },
    },
    consent: async ({ room }) =>
      (await call('rooms.occupants', { room, limit: 1 })).total === 0
        ? destruction(room)
        : { title: `Delete the archive of ${room}?`, submit: 'Make the room temporary' },
    done: ({ room, isDestroyed }) => (isDestroyed ? `Destroyed ${room}.` : 'Saved the settings.'),
    next: ({ isDestroyed }) => (isDestroyed ? addressOf('rooms') : undefined),
  });

/** @param {Room} room */
const removePasswordButton = ({ room }) =>
  actionButton('rooms.configure', {
    label: 'Remove the password',
    given: { room, password: '' },
    ask: {
      title: `Remove the password of ${room}?`,
      text: 'Whoever may join can then read the whole archive without it.',
      submit: 'Remove',
      only: [],
      isDestructive: true,
    },
    done: () => 'Removed the password.',
  });

/** @param {string} room */
const destruction = (room) => ({ title: `Destroy ${room}?`, submit: 'Destroy the room' });

/** @param {Room} room */
const destroyButton = ({ room }) =>
  actionButton('rooms.destroy', {
    label: 'Destroy',
    given: { room },
    ask: {
      ...destruction(room),
      text: 'Its occupants are removed. Its archive, its members and its bans are deleted. This can’t be undone.',
      isDestructive: true,
    },
    done: () => `Destroyed ${room}.`,
    next: () => addressOf('rooms'),
  });

/** @param {string} room
 *  @returns {readonly Column<Output<'rooms.members'>['items'][number]>[]} */
const columnsOf = (room) => [
  ['User', ({ account }) => [address(account), !account.includes('@') && h('small', {}, 'All users of this domain')]],
  [
    'Affiliation',
    ({ affiliation, isMissing }) => [
      badge(affiliation, affiliation === 'outcast' ? 'bad' : 'plain'),
      isMissing && badge('no such account', 'warn'),
    ],
  ],
  [
    '',
    ({ account, affiliation }) =>
      actionButton('rooms.setMember', {
        label: 'Change',
        of: account,
        given: { room, account: account.includes('@') ? account : `@${account}` },
        ask: { title: `${account} in this room`, submit: 'Save', only: ['affiliation'], current: { affiliation } },
        consent: affiliationConsent,
        done: () => `Set the affiliation of ${account}.`,
      }),
  ],
];
