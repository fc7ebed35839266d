/** The page on which a user sets a new password. Not here: the link in the store (password-links.ts). @module */
import { ignoredPassword, passwordRefusal, setPassword, type ChangeHost } from '../../core/accounts/changes.ts';
import { unanswered } from '../../core/kernel/hooks.ts';
import { runTask } from '../../core/store/run-task.ts';
import type { Credentials } from '../../core/store/store.ts';
import { passwordPolicyOf } from '../../config/config-logins.ts';
import { changeHostOf } from '../changes/change-host.ts';
import { loginDetails } from './apps.ts';
import { field, html, type Page } from './html.ts';
import type { LinkPage, Visit } from './link-page.ts';
import { passwordFields, passwordIn, unconfirmedPassword, type FormErrors } from './password-fields.ts';
import { findPasswordLink, type PasswordLink } from '../changes/password-links.ts';

export const passwordPage: LinkPage<PasswordLink> = {
  async find({ server, path }) {
    const config = server.config();
    return passwordRefusal(passwordPolicyOf(config)) === undefined
      ? findPasswordLink(server.store, config, path)
      : undefined;
  },

  show: (_visit, { account }) => formPage(account),

  async submit(visit, link, form) {
    const { account } = link;
    const password = passwordIn(form);
    if (typeof password !== 'string') return formPage(account, password);
    const credentials = await visit.server.deriveCredentials(password);
    // The link may have ended while the keys were derived.
    if ((await this.find(visit)) === undefined) return this.invalid(visit, form);
    const outcome = await redeem(visit, link, credentials, password);
    if (outcome === 'unusable') return formPage(account, { password: unconfirmedPassword });
    if (outcome === 'used') return this.invalid(visit, form);
    return {
      status: 200,
      title: 'Your new password is set',
      body: html`<p>Your chat apps have been logged out. Open each of them, and log in again.</p>
<section><h2>Type this into the app</h2>${loginDetails(account, 'The one that you have just chosen')}</section>`,
    };
  },

  invalid: (_visit, form) => ({
    status: 404,
    title: 'This link no longer works',
    body: html`<p>A link for a new password works only once, and only for a short time.</p>
${form !== undefined && html`<p>If you pressed the button twice, your password is set. Try it in your chat app.</p>`}
<p>If you need a new link, ask the person who sent you this one.</p>`,
  }),
};

/** @returns `used` if the link has been used meanwhile; `unusable` if the password would not log her in */
async function redeem(
  { server, client }: Visit,
  { account, previous }: PasswordLink,
  credentials: Credentials,
  chosen: string,
): Promise<'set' | 'used' | 'unusable'> {
  let isSet = false;
  const audit: ChangeHost['audit'] = (change) => {
    isSet = true;
    server.log.info({ address: client, account }, 'password set by a link');
    server.audit.record({ by: 'password link', address: client }, change);
  };
  try {
    const outcome = await runTask(
      server.store,
      setPassword({ ...changeHostOf(server, undefined), audit }, account, credentials, { previous, chosen }),
    );
    if (outcome === ignoredPassword || outcome === unanswered) return 'unusable';
  } catch (error) {
    // Once the password is set, the user must be told so.
    if (!isSet) throw error;
    server.log.error({ err: error, account }, 'the push notifications of an account could not be ended');
  }
  return isSet ? 'set' : 'used';
}

function formPage(account: string, errors?: FormErrors): Page {
  // A password manager needs this field to know which entry to change.
  const attributes = html`value="${account}" readonly autocomplete="username"`;
  return {
    status: errors === undefined ? 200 : 422,
    title: 'Choose a new password',
    body: html`<p>Afterwards, your chat apps will ask you for the new password. Your messages and contacts stay.</p>
<section><form method="post">
${field({ name: 'username', label: 'Your chat address', attributes })}
${passwordFields('New password', errors ?? {})}
<button>Set the password</button>
</form></section>`,
  };
}
