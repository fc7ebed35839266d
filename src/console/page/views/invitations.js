/** The open invitations, and the making of one. @module */
import { h } from '/inspector/shared/dom.js';
import { actionButton } from '../shared/action.js';
import { call } from '../shared/api.js';
import { dateOf, when } from '../shared/format.js';
import { copyField, qrCode, shareButton } from '../shared/handover.js';
import { address, badge, callout, heading, linkTo, section } from '../shared/layout.js';
import { paged, table } from '../shared/list.js';
import { passwordLinkList } from './password-links.js';

/** @import { Output } from '../shared/api.js' */
/** @import { Column } from '../shared/list.js' */
/** @typedef {Output<'invitations.list'>['items'][number]} Invitation */

/** @type {readonly Column<Invitation>[]} */
const columns = [
  ['Invitation', (each) => [inviteeOf(each), each.isSuspended && badge('suspended', 'warn'), h('small', {}, each.id)]],
  ['Contact', ({ contact }) => contact && linkTo('accounts', contact)],
  ['Group', ({ group }) => group && h('bdi', {}, group)],
  ['Created', ({ created }) => when(created)],
  ['Expires', ({ expires }) => when(expires)],
  ['', revokeButton],
];

export const invitationsView = () => [
  heading('Invitations', 'Each link lets one person create an account. It is shown only once.', inviteButton()),
  paged({
    name: 'after',
    load: (page) => call('invitations.list', page),
    items: ({ items }) => table('Open invitations', columns, items),
    empty: () => 'No invitation is open.',
  }),
  section('Password links', passwordLinkList()),
];

/** @param {Invitation} invitation */
function inviteeOf({ name, createsAccount }) {
  if (name !== undefined) return address(name);
  return createsAccount ? 'Any name' : 'Only as a contact';
}

/** @param {string} [group] the group that the invitee joins; the dialog asks for one unless given */
export const inviteButton = (group) =>
  actionButton('invitations.create', {
    label: 'Invite somebody',
    isPrimary: true,
    given: group === undefined ? {} : { group },
    ask: {
      title: group === undefined ? 'Invite somebody' : `Invite somebody to ${group}`,
      text: 'You get a link to send, and a QR code to show.',
      submit: 'Create the link',
      fields: { days: { label: 'Days valid', hint: 'Without it, the server’s default applies.' } },
    },
    consent: ({ name }) => ({ title: `Replace the invitation for ${name}?`, submit: 'Replace the link' }),
    done: ({ id, url, uri, expires, warning }, { name }) => ({
      title: name === undefined ? 'The invitation is ready' : `The invitation for ${name} is ready`,
      content: [
        h('p', {}, `It works once, until ${dateOf(expires)}. You can’t see it again, so pass it on now.`),
        warning !== undefined && callout(warning, 'warn'),
        qrCode(url ?? uri),
        shareButton(url ?? uri),
        url !== undefined && copyField('Link', url),
        copyField('Link for an installed app', uri),
        h('p.hint', {}, `Its ID in the list of invitations is ${id}.`),
      ],
    }),
  });

/** @param {Invitation} invitation */
function revokeButton({ id, name = id }) {
  return actionButton('invitations.revoke', {
    label: 'Revoke',
    of: name,
    given: { id },
    ask: {
      title: `Revoke the invitation ${name}?`,
      text: 'Its link stops working. This can’t be undone.',
      submit: 'Revoke',
      isDestructive: true,
    },
    done: () => 'Revoked the invitation.',
  });
}
