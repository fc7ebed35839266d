/** The list of rooms. Not here: one room (room.js). @module */
import { h } from '/inspector/shared/dom.js';
import { actionButton } from '../shared/action.js';
import { addressOf } from '../shared/address.js';
import { call } from '../shared/api.js';
import { badge, heading, linkTo } from '../shared/layout.js';
import { paged, searched, searchField, searchInput, table } from '../shared/list.js';

/** @import { Output } from '../shared/api.js' */
/** @import { Column } from '../shared/list.js' */

/** @type {readonly Column<Output<'rooms.list'>['items'][number]>[]} */
const columns = [
  ['Room', ({ room }) => linkTo('rooms', room)],
  ['Name', ({ name }) => name !== '' && h('bdi', {}, name)],
  ['Visibility', (item) => (item.public ? badge('public', 'good') : badge('hidden'))],
];

export const roomsView = () => [
  heading('Rooms', 'The group chats of this server, temporary and hidden ones included.', createButton()),
  h('div.tools', { role: 'search' }, searchField('search', 'Search rooms')),
  paged({
    name: 'after',
    load: (page) => call('rooms.list', { ...searchInput('search'), ...page }),
    items: ({ items }) => table('Rooms', columns, items),
    empty: () => (searched('search') === '' ? 'There are no rooms yet.' : `No room matches “${searched('search')}”.`),
  }),
];

const createButton = () =>
  actionButton('rooms.create', {
    label: 'Create a room',
    isPrimary: true,
    ask: {
      title: 'Create a room',
      text: 'You can set its owner, its members and its other settings afterwards.',
      submit: 'Create',
      only: ['room', 'name', 'description', 'membersOnly', 'public', 'whois'],
      fields: {
        room: { label: 'Address' },
        public: { value: true },
        whois: {
          label: 'Show addresses to',
          value: 'moderators',
          // Clients encrypt only where members see each other's addresses (XEP-0384).
          propose: ({ membersOnly }) => (membersOnly ? 'anyone' : 'moderators'),
        },
      },
    },
    done: ({ room }) => `Created ${room}.`,
    next: ({ room }) => addressOf('rooms', room),
  });
