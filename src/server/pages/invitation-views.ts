/** What an invitee reads. Spec: XEP-0379 §3.3. Not here: what the form does (invitation-page.ts). @module */
import { renderSVG } from 'uqr';
import { uriOf } from '../../core/modules/features/invitations/link.ts';
import type { Invitation } from '../../core/modules/features/invitations/records.ts';
import { appList, isPhone, loginDetails } from './apps.ts';
import { Html, address, field, html, type Page } from './html.ts';
import type { Visit } from './link-page.ts';
import { passwordFields, type FormErrors } from './password-fields.ts';

/** An open invitation and its token. */
export interface InvitationLink {
  readonly token: string;
  readonly invitation: Invitation;
}

/** A form that was refused. */
interface Refused {
  readonly username: string;
  readonly errors: FormErrors;
}

const dates = new Intl.DateTimeFormat('en-GB', { dateStyle: 'long', timeStyle: 'short', timeZone: 'UTC' });

export function landingView({ server, userAgent }: Visit, link: InvitationLink, refused?: Refused): Page {
  const { domain } = server.config();
  const { contact, mayRegister, expires } = link.invitation;
  const uri = uriOf(domain, link.token, link.invitation);
  const inviter = contact === undefined ? undefined : address(`${contact}@${domain}`);
  const offer = mayRegister
    ? html`${inviter ? html`${inviter} invites you` : 'You are invited'} to get a chat account at ${domain}.`
    : html`${inviter} invites you to become a contact. You need a chat account (XMPP) for that, at any provider.`;
  const code = new Html(renderSVG(uri, { ecc: 'L', border: 4 }));
  return {
    status: refused === undefined ? 200 : 422,
    title: 'You are invited to chat',
    body: html`<p>${offer}</p>
<p class="hint">The invitation works once, until ${dates.format(expires)} UTC. Don't pass it on.</p>
<section><h2>1. Install a chat app</h2>${appList(userAgent)}</section>
<section><h2>2. Open the invitation</h2>
<p>When the app is installed, come back to this page and press the button.</p>
<p><a class="button primary" href="${uri}">Open in the app</a></p>
<details${!isPhone(userAgent) && html` open`}><summary>Is the app on another device?</summary>
<p>Scan this code with the app.</p>
<div class="code" role="img" aria-label="The invitation as a QR code">${code}</div>
</details></section>
${mayRegister && signUpForm(domain, link.invitation, refused)}`,
  };
}

function signUpForm(domain: string, { name }: Invitation, refused?: Refused): Html {
  const { username = '', errors = {} } = refused ?? {};
  const kind = html`autocomplete="username" autocapitalize="none" autocorrect="off" spellcheck="false" dir="auto"`;
  const nameField =
    name === undefined
      ? {
          label: 'Choose a user name',
          hint: html`One word. With “maria”, your chat address is ${address(`maria@${domain}`)}.`,
          attributes: html`value="${username}" ${kind}`,
        }
      : { label: 'Your chat address', attributes: html`value="${name}@${domain}" readonly ${kind}` };
  return html`<section><h2>Or create your account here</h2>
<p>Use this form if the button does nothing, or if you want to install the app later.</p>
<form method="post">
${field({ name: 'username', ...nameField, error: errors.username })}
${passwordFields('Choose a password', errors)}
<button>Create my account</button>
</form></section>`;
}

export function createdView({ userAgent }: Visit, account: string, inviter: string | undefined): Page {
  return {
    status: 200,
    title: 'Your account is ready',
    body: html`<p>Your chat address is ${address(account)}. Write it down, since you can't open this page again.</p>
${inviter !== undefined && html`<p>You will find ${address(inviter)} among your contacts.</p>`}
<section><h2>1. Install a chat app</h2>${appList(userAgent)}</section>
<section><h2>2. Log in</h2>
<p>Open the app, choose that you already have an account, and type:</p>
${loginDetails(account, 'The one that you have just chosen')}</section>`,
  };
}

/** @param account the one that a form has asked for, which may have been created by the same form a moment ago */
export function invalidView({ server, userAgent }: Visit, account?: string): Page {
  return {
    status: 404,
    title: 'This invitation no longer works',
    body: html`<p>It has been used, has expired, or was taken back. Or a part of the link is missing.</p>
<p>If you have no account yet, ask the person who invited you for a new invitation.</p>
<section><h2>Have you created your account already?</h2>
<p>Then it is ready. Open a chat app, choose that you already have an account, and type:</p>
${loginDetails(account ?? `your-user-name@${server.config().domain}`, 'The one that you chose')}</section>
<section><h2>Chat apps</h2>${appList(userAgent)}</section>`,
  };
}
