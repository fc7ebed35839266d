/** The landing page of an invitation, whose form creates the account by the rules of a client's registration. Not here:
 *  those rules (src/core/modules/features/invitations/sign-up.ts), the texts (invitation-views.ts). @module */
import { setTimeout as sleep } from 'node:timers/promises';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { tokenIn } from '../../core/modules/features/invitations/link.ts';
import { accountAt, find, type Invitation } from '../../core/modules/features/invitations/records.ts';
import { signUp, type SignUpHost, type SignUpRefusal } from '../../core/modules/features/invitations/sign-up.ts';
import { runTask, type TaskPerformer } from '../../core/store/run-task.ts';
import { performCommand } from '../operations/ad-hoc.ts';
import { changeHostOf } from '../changes/change-host.ts';
import { nameIn } from '../changes/invitations.ts';
import type { OperatedServer } from '../operations/operation.ts';
import { coreConfigWith } from '../engine/start-core.ts';
import { storedSpellingOf } from '../engine/start-nodeprep.ts';
import { createdView, invalidView, landingView, type InvitationLink } from './invitation-views.ts';
import type { LinkPage, Visit } from './link-page.ts';
import { passwordIn, unconfirmedPassword, unusablePassword, type FormErrors } from './password-fields.ts';

/** How long the invitee waits for the inviter's node, which may be down. */
const introductionMs = 5_000;

const taken = { username: 'This name is taken. Please choose another one.' };
const errorsByRefusal: Readonly<Record<Exclude<SignUpRefusal, 'spent'>, FormErrors>> = {
  taken,
  reserved: taken,
  'other-name': { username: 'The invitation is only for this address.' },
  'unusable-password': { password: unusablePassword },
  'unconfirmed-password': { password: unconfirmedPassword },
  'in-use': { username: 'The invitation has just been tried with another name. Please try again in a minute.' },
};

export const invitationPage: LinkPage<InvitationLink> = {
  async find({ server, path }) {
    const config = server.config();
    const token = tokenIn(path);
    if (token === undefined || config.invitations?.enabled !== true) return undefined;
    const invitation = await runTask(server.store, find(config, token, Date.now()));
    return invitation && { token, invitation };
  },

  show: landingView,

  async submit(visit, link, form) {
    const { server } = visit;
    const { invitation } = link;
    if (!invitation.mayRegister) return { ...landingView(visit, link), status: 403 };
    const typed = form.get('username')?.trim() ?? '';
    const refused = (errors: FormErrors) => landingView(visit, link, { username: typed, errors });
    const username = usernameIn(server, form);
    if (username === undefined) return refused({ username: complaintAbout(typed) });
    const password = passwordIn(form);
    if (typeof password !== 'string') return refused(password);

    const outcome = await createAccount(visit, invitation, { username, password });
    if (outcome !== 'created') {
      // The name may have been taken by this very invitation, after a double click.
      const isSpent = outcome === 'spent' || (await this.find(visit)) === undefined;
      if (isSpent) return this.invalid(visit, form);
      const isFixed = outcome === 'taken' && invitation.name !== undefined;
      return refused(isFixed ? { username: 'This account exists already.' } : errorsByRefusal[outcome]);
    }
    const { domain } = server.config();
    const account = accountAt(domain, username);
    const inviter = invitation.contact === undefined ? undefined : accountAt(domain, invitation.contact);
    server.log.info({ address: visit.client, account, contact: inviter }, 'account created by an invitation');
    const isContact = inviter !== undefined && (await introduce(server, inviter, account));
    return createdView(visit, account, isContact ? inviter : undefined);
  },

  invalid(visit, form) {
    const username = form && usernameIn(visit.server, form);
    return invalidView(visit, username && accountAt(visit.server.config().domain, username));
  },
};

/** The localpart under which the account is stored; undefined if the form has no usable name. */
function usernameIn(server: OperatedServer, form: URLSearchParams): string | undefined {
  const config = server.config();
  const name = nameIn(form.get('username')?.trim() ?? '', config.domain);
  return name && storedSpellingOf(config, `${name}@${config.domain}`).slice(0, -`@${config.domain}`.length);
}

function complaintAbout(name: string): string {
  if (name === '') return 'Please choose a user name.';
  if (name.includes('@')) return 'Type only a name, without @. This is not your email address.';
  if (/\s/.test(name)) return "A user name can't have spaces. Use a dot instead, as in maria.smith.";
  return "This name can't be used. Please use a short one of letters, digits, dots and hyphens.";
}

function createAccount(
  { server, client: address }: Visit,
  invitation: Invitation,
  wanted: Parameters<typeof signUp>[2],
): Promise<'created' | SignUpRefusal> {
  const performer: TaskPerformer = {
    perform(request) {
      if (request.op === 'credentials.derive') return server.deriveCredentials(request.password);
      return request.op === 'operation.perform' ? performCommand(server, request) : server.store.perform(request);
    },
  };
  const host: SignUpHost = {
    config: coreConfigWith(server.config(), {}),
    changes: changeHostOf(server, undefined),
    audit: (by, change) => server.audit.record({ by, address }, change),
  };
  return runTask(performer, signUp(host, invitation, wanted));
}

/** Makes the two contacts. The account exists by now, so a failure is only logged.
 *  @returns whether it is done; after the deadline it goes on by itself */
function introduce({ calls, log }: OperatedServer, inviter: BareJid, invitee: BareJid): Promise<boolean> {
  const befriend = async (address: BareJid, contact: BareJid): Promise<void> => {
    for (const kind of ['subscribed', 'subscribe'] as const)
      await calls.make({ type: 'subscription.send', address, contact, kind });
  };
  const done = befriend(inviter, invitee)
    .then(() => befriend(invitee, inviter))
    .then(
      () => true,
      (error: unknown) => {
        log.warn({ err: error, account: invitee, contact: inviter }, 'an invitee could not be made a contact');
        return false;
      },
    );
  return Promise.race([done, sleep(introductionMs, false, { ref: false })]);
}
