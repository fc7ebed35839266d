/** The page on which a user sets a new password. Not here: the link in the store (password-links.ts). @module */
import { externalPasswordsOf, lockOut } from '../control/accounts.ts';
import { loginDetails } from './apps.ts';
import { field, html, type Page } from './html.ts';
import type { LinkPage } from './link-page.ts';
import { passwordFields, passwordIn, type FormErrors } from './password-fields.ts';
import { findPasswordLink, type PasswordLink } from './password-links.ts';

export const passwordPage: LinkPage<PasswordLink> = {
  async find({ server, path }) {
    const config = server.config();
    return externalPasswordsOf(config) === undefined ? findPasswordLink(server.store, config, path) : undefined;
  },

  show: (_visit, { account }) => formPage(account),

  async submit(visit, { account, previous }, form) {
    const { store, runtime, log, deriveCredentials } = visit.server;
    const password = passwordIn(form);
    if (typeof password !== 'string') return formPage(account, password);
    const credentials = await deriveCredentials(password);
    // The link may have ended while the keys were derived.
    if ((await this.find(visit)) === undefined) return this.invalid(visit, form);
    if (!(await store.perform({ op: 'credentials.write', account, credentials, previous })))
      return this.invalid(visit, form);
    log.info({ address: visit.client, account }, 'password set by a link');
    // The password is set by now, so the user must be told so, and the open sessions must end.
    await lockOut(store, account).catch((error: unknown) =>
      log.error({ err: error, account }, 'the push notifications of an account could not be ended'),
    );
    runtime.endSessions(account);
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
