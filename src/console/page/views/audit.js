/** The audit records: who has changed what. @module */
import { h } from '/inspector/shared/dom.js';
import { call } from '../shared/api.js';
import { dateOf } from '../shared/format.js';
import { address, heading } from '../shared/layout.js';
import { paged, searched, searchField, searchInput, table } from '../shared/list.js';
import { reloadButton } from '../shared/loaded.js';

/** @import { Output } from '../shared/api.js' */
/** @import { Column } from '../shared/list.js' */

/** @type {readonly Column<Output<'server.audit'>['items'][number]>[]} */
const columns = [
  ['Action', ({ action }) => h('code', {}, action)],
  [
    'Of',
    ({ targets, details }) => [
      address(targets.join(', ')),
      h('small', {}, details.map(({ name, value }) => `${name}: ${value}`).join(', ')),
    ],
  ],
  ['By', ({ by, ip }) => [h('bdi', {}, by), h('small', {}, ip)]],
  ['When', ({ at }) => h('time.when', { datetime: at, title: at }, dateOf(at))],
];

export const auditView = () => [
  heading('Audit', 'The latest administrative actions, through any interface.', reloadButton()),
  h('div.tools', { role: 'search' }, searchField('search', 'Search records')),
  paged({
    name: 'after',
    load: (page) => call('server.audit', { ...searchInput('search'), ...page }),
    items: ({ items }) => table('Audit records', columns, items),
    empty: () =>
      searched('search') === '' ? 'There are no records yet.' : `No record matches “${searched('search')}”.`,
  }),
];
