/** The tokens with which programs use the HTTP API. @module */
import { h } from '/inspector/shared/dom.js';
import { actionButton } from '../shared/action.js';
import { call } from '../shared/api.js';
import { when } from '../shared/format.js';
import { copyField } from '../shared/handover.js';
import { badge, heading } from '../shared/layout.js';
import { paged, table } from '../shared/list.js';

/** @import { Output } from '../shared/api.js' */
/** @import { Column } from '../shared/list.js' */
/** @typedef {Output<'tokens.list'>['items'][number]} Token */

/** @type {readonly Column<Token>[]} */
const columns = [
  ['Name', ({ name }) => h('bdi', {}, name)],
  ['Scopes', ({ scopes }) => scopes.join(', ')],
  ['Created', ({ created }) => when(created)],
  ['By', ({ by }) => h('bdi', {}, by)],
  ['State', ({ isValid }) => (isValid ? badge('valid', 'good') : badge('no longer valid', 'bad'))],
  ['', revokeButton],
];

export function tokensView() {
  const description = h('a', { href: '/api/v1/openapi.json' }, 'OpenAPI description');
  return [
    heading('Tokens', h('span', {}, 'Programs use them for the HTTP API: see its ', description, '.'), createButton()),
    paged({
      name: 'after',
      load: (page) => call('tokens.list', page),
      items: ({ items }) => table('Tokens', columns, items),
      empty: () => 'There are no tokens.',
    }),
  ];
}

const createButton = () =>
  actionButton('tokens.create', {
    label: 'Create a token',
    isPrimary: true,
    ask: {
      title: 'Create a token',
      text: 'Whoever has it can administer this server.',
      submit: 'Create',
      only: ['name'],
    },
    done: ({ token }, { name }) => ({
      title: `The token for ${name} is ready`,
      content: [
        h('p', {}, 'You can’t see it again, so copy it now.'),
        copyField('Token', token),
        h('p.hint', {}, 'A program sends it in the header ', h('code', {}, 'Authorization: Bearer TOKEN'), '.'),
      ],
    }),
  });

/** @param {Token} token */
function revokeButton({ id, name }) {
  return actionButton('tokens.revoke', {
    label: 'Revoke',
    of: name,
    given: { id },
    ask: {
      title: `Revoke the token ${name}?`,
      text: 'Programs that use it stop working at once. This can’t be undone.',
      submit: 'Revoke',
      isDestructive: true,
    },
    done: () => `Revoked the token ${name}.`,
  });
}
