/** Operations on invitations. Not here: how they are stored (src/core/modules/features/invitations), the landing page
 *  (../pages). @module */
import { landingUrlOf, uriOf } from '../../core/modules/features/invitations/link.ts';
import { isAuthorized, listOpen, shortIdOf, type Invitation } from '../../core/modules/features/invitations/records.ts';
import { runTask } from '../../core/store/run-task.ts';
import { NS } from '../../core/xml/namespaces.ts';
import { BackendError } from '../calls/backend-error.ts';
import { draftInvitation, invitationsOf } from '../changes/invitations.ts';
import { pagesOriginOf } from '../network/pages-origin.ts';
import { confirmTo } from './consent.ts';
import { issuerOf } from './issuer.ts';
import { operation, type OperatedServer } from './operation.ts';
import { cutPage, pageOf, paging } from '../calls/page.ts';
import { boolean, integer, object, text, time } from '../calls/schema.ts';

const id = text('Names the invitation in lists. Nobody can accept it with this.');
const expires = time('When the invitation expires.');

/** While invitations are off, none is open. */
async function openInvitations(server: OperatedServer): Promise<readonly Invitation[]> {
  const { domain, invitations } = server.config();
  return invitations?.enabled === true ? runTask(server.store, listOpen(domain, Date.now())) : [];
}

export const invitationOperations = {
  /** Makes a link with which one person can create an account. Rejects with `conflict` when `name` exists. */
  create: operation({
    title: 'Invite somebody',
    description: 'Makes a link with which one person can create an account, also while registration is closed.',
    input: object(
      {},
      {
        name: text('The name of the new account. Without it, the invitee chooses one.'),
        contact: text('An account that the invitee gets as a contact, and that the landing page names as the inviter.'),
        group: text('A group that the invitee joins, with its room.'),
        days: integer('For how many days the link is valid; invitations.days by default.', {
          minimum: 1,
          maximum: 365,
        }),
        confirm: confirmTo('replace an open invitation for the same name'),
      },
    ),
    output: object(
      { id, uri: text('The xmpp: link, for an app.'), expires },
      {
        url: text('The landing page, for a person without an app. It is missing if browsers can reach none.'),
        warning: text('What the account of this name will inherit.'),
      },
    ),
    node: `${NS.invite}#create-account`,
    audit: { action: 'create-invitation' },
    async run(server, terms) {
      const config = server.config();
      const draft = draftInvitation(config, terms);
      if (typeof draft === 'string')
        throw new BackendError(config.invitations?.enabled === true ? 'bad-request' : 'not-allowed', draft);
      const { token, invitation } = draft;
      const invited = await invitationsOf(server, server).invite(config.domain, {
        ...invitation,
        issuer: await issuerOf(server),
        mayReplace: terms.confirm,
      });
      const uri = uriOf(config.domain, token, invitation);
      const origin = pagesOriginOf(config, server.runtime.addresses);
      const url = landingUrlOf({ ...config.invitations, origin }, token, uri);
      return {
        id: shortIdOf(invitation.id),
        uri,
        ...(url !== undefined && { url }),
        expires: new Date(invitation.expires).toISOString(),
        ...invited,
      };
    },
  }),

  /** Lists the open invitations, oldest first, without their links. */
  list: operation({
    title: 'List invitations',
    description: "Lists the unused invitations, oldest first. Their links can't be shown again: only a hash is stored.",
    input: object({}, paging),
    output: pageOf(
      object(
        {
          id,
          created: time('When the invitation was made.'),
          expires,
          createsAccount: boolean('False if the invitation only makes an existing account a contact.'),
        },
        {
          name: text('The name that is reserved for the invitee.'),
          contact: text("The invitee's first contact."),
          group: text('The group that the invitee joins.'),
          isSuspended: boolean("Set while its link doesn't work, as when its contact is disabled."),
        },
      ),
    ),
    async run(server, page) {
      const keyOf = (each: Invitation): string => `${new Date(each.at).toISOString()} ${shortIdOf(each.id)}`;
      const open = cutPage(await openInvitations(server), keyOf, page);
      const items = open.items.map(async (each) => ({
        id: shortIdOf(each.id),
        created: new Date(each.at).toISOString(),
        expires: new Date(each.expires).toISOString(),
        createsAccount: each.mayRegister,
        ...(each.name !== undefined && { name: each.name }),
        ...(each.group !== undefined && { group: each.group }),
        ...(each.contact !== undefined && { contact: `${each.contact}@${server.config().domain}` }),
        ...(!(await runTask(server.store, isAuthorized(server.config(), each))) && { isSuspended: true }),
      }));
      return { ...open, items: await Promise.all(items) };
    },
  }),

  /** Makes the link of an invitation useless. Rejects with `item-not-found` when it is not open. */
  revoke: operation({
    title: 'Revoke an invitation',
    description: 'Makes the link of an invitation useless, and frees its name.',
    input: object({ id }),
    output: object({}),
    audit: { action: 'revoke-invitation' },
    async run(server, input) {
      const found = (await openInvitations(server)).find((each) => shortIdOf(each.id) === input.id);
      if (found !== undefined && (await invitationsOf(server, server).revoke(server.config().domain, found.id)))
        return {};
      throw new BackendError('item-not-found', 'There is no such invitation. It may have been used, or have expired.');
    },
  }),
};
