/** The shared groups, and the members of one. @module */
import { h } from '/inspector/shared/dom.js';
import { actionButton } from '../shared/action.js';
import { addressOf } from '../shared/address.js';
import { call } from '../shared/api.js';
import { count, noAnswerFrom } from '../shared/format.js';
import { badge, callout, fact, facts, heading, linkTo, section } from '../shared/layout.js';
import { paged, table } from '../shared/list.js';
import { loaded } from '../shared/loaded.js';
import { inviteButton } from './invitations.js';

/** @import { Output } from '../shared/api.js' */
/** @import { Column } from '../shared/list.js' */
/** @typedef {Output<'groups.describe'>} Group */

/** @param {Group['sources'][number]} source */
const sourceBadge = (source) => (source === 'administrator' ? badge(source, 'good') : badge(`${source}, read-only`));

/** @param {Group} group */
const sizeOf = ({ members, hasEverybody }) => (hasEverybody ? 'Everybody' : count(members));

/** @type {readonly Column<Group>[]} */
const columns = [
  ['Group', ({ group }) => h('a', { href: addressOf('groups', group) }, h('bdi', {}, group))],
  ['Members', sizeOf],
  ['Room', ({ room }) => room && linkTo('rooms', room)],
  ['From', ({ sources }) => sources.map(sourceBadge)],
];

/** @param {string} [account] all groups unless given */
export const groupList = (account) =>
  paged({
    name: 'groups',
    load: (page) => call('groups.list', { account, ...page }),
    items: ({ items }) => table('Groups', columns, items),
    empty: () => (account === undefined ? 'There are no groups yet.' : 'The account is in no group.'),
  });

export const groupsView = () => [
  heading('Groups', 'Members of a group have each other as contacts.', createButton()),
  groupList(),
];

/** @param {string} group */
export const groupView = (group) => [
  heading(group, h('a', { href: addressOf('groups') }, 'All groups')),
  loaded(() => call('groups.describe', { group }), summaryOf),
  section(
    'Members',
    paged({
      name: 'after',
      load: (page) => call('groups.members', { group, ...page }),
      items: ({ items }) => table('Members', memberColumns(group), items),
      empty: () => 'The group lists nobody by name.',
    }),
  ),
];

/** @param {Group} described */
function summaryOf(described) {
  const { group, room, sources } = described;
  return [
    facts(fact('Members', sizeOf(described)), fact('Room', room === undefined ? 'None' : linkTo('rooms', room))),
    sources.includes('administrator')
      ? h('p.buttons', {}, inviteButton(group), addButton(group), roomButton(described), removeButton(group))
      : callout(`This group is read-only. Change it in the ${sources.join(' or the ')}.`, 'plain'),
  ];
}

const createButton = () =>
  actionButton('groups.create', {
    label: 'Create a group',
    isPrimary: true,
    ask: { title: 'Create a group', submit: 'Create', fields: { group: { label: 'Name' } } },
    done: ({ group, silent }) => `Created ${group}. ${noAnswerFrom(silent)}`,
    next: ({ group }) => addressOf('groups', group),
  });

/** @param {string} group */
const addButton = (group) =>
  actionButton('groups.addMember', {
    label: 'Add a member',
    given: { group },
    ask: { title: `Add a member to ${group}`, submit: 'Add' },
    done: ({ account, silent }) => `Added ${account}. ${noAnswerFrom(silent)}`,
  });

/** @param {Group} described */
const roomButton = ({ group, room }) =>
  actionButton('groups.setRoom', {
    label: 'Set the room',
    given: { group },
    ask: {
      title: `Room of ${group}`,
      text: 'The members of the group become members of the room. A former room keeps its members.',
      submit: 'Save',
      fields: { room: { value: room } },
    },
    done: ({ silent }) => `Saved the room. ${noAnswerFrom(silent)}`,
  });

/** @param {string} group */
const removeButton = (group) =>
  actionButton('groups.remove', {
    label: 'Remove the group',
    given: { group },
    ask: {
      title: `Remove ${group}?`,
      text: 'Its members lose each other as contacts, and its invitations end. Its room stays, with its members.',
      submit: 'Remove',
      isDestructive: true,
    },
    done: ({ silent }) => `Removed ${group}. ${noAnswerFrom(silent)}`,
    next: () => addressOf('groups'),
  });

/** @param {string} group
 *  @returns {readonly Column<Output<'groups.members'>['items'][number]>[]} */
const memberColumns = (group) => [
  ['Account', ({ account }) => linkTo('accounts', account)],
  ['Name', ({ name }) => name && h('bdi', {}, name)],
  ['From', ({ source }) => sourceBadge(source)],
  [
    '',
    ({ account, source }) =>
      source === 'administrator'
      && actionButton('groups.removeMember', {
        label: 'Remove',
        of: account,
        given: { group, account },
        ask: {
          title: `Remove ${account} from ${group}?`,
          text: 'The user also leaves the group’s room.',
          submit: 'Remove',
          isDestructive: true,
        },
        done: ({ silent }) => `Removed ${account} from the group. ${noAnswerFrom(silent)}`,
      }),
  ],
];
