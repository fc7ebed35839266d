/** Operations on the links with which users set new passwords. Not here: the link
 *  (../changes/password-links.ts), its page (../pages). @module */
import { passwordRefusal, passwordWarning } from '../../core/accounts/changes.ts';
import { isDisabledMark, readDisabled } from '../../core/accounts/disabled.ts';
import { BackendError } from '../calls/backend-error.ts';
import { passwordPolicyOf } from '../../config/config-logins.ts';
import { backendErrorOf } from '../changes/change-host.ts';
import { pagesOriginOf } from '../network/pages-origin.ts';
import { issuePasswordLink, openPasswordLinks, revokePasswordLink } from '../changes/password-links.ts';
import { accountIn, accountName, noAccount } from './addresses.ts';
import { issuerOf } from './issuer.ts';
import { timeText } from './nodes.ts';
import { operation } from './operation.ts';
import { cutPage, pageOf, paging } from '../calls/page.ts';
import { integer, object, text, time } from '../calls/schema.ts';

const defaultHours = 24;
const noPages = "Browsers can't reach this server. Set ports.https or, behind a proxy, ports.http and webSocket.url.";

export const passwordLinkOperations = {
  /** Makes a link with which the user sets a new password, once. Rejects with `not-allowed` where logins ignore
   *  stored passwords, as under the key `ldap`. */
  passwordLink: operation({
    title: 'Make a link for a new password',
    description:
      'Makes a link with which the user sets a new password, once. It replaces an earlier link. '
      + 'The old password works until the link is used.',
    input: object(
      { account: accountName },
      { hours: integer('For how many hours the link is valid.', { minimum: 1, maximum: 168, default: defaultHours }) },
    ),
    output: object(
      {
        account: text('The address of the account.'),
        url: text('The link. Whoever has it can take the account.'),
        expires: time('When the link expires.'),
      },
      { warning: text('Why the new password may have no effect.') },
    ),
    audit: {
      action: 'create-password-link',
      targets: (_input, { account }) => [account],
      details: (_input, { expires }) => ({ expires }),
    },
    async run(server, { account: given, hours = defaultHours }) {
      const { store, runtime } = server;
      const config = server.config();
      const policy = passwordPolicyOf(config);
      const refusal = passwordRefusal(policy);
      if (refusal !== undefined) throw backendErrorOf(refusal);
      const origin = pagesOriginOf(config, runtime.addresses);
      if (origin === undefined) throw new BackendError('not-allowed', noPages);
      const account = accountIn(server, given);
      if (isDisabledMark(await store.perform(readDisabled(account))))
        throw new BackendError('not-allowed', `The account ${account} is disabled. Enable it first.`);
      const expires = Date.now() + hours * 3_600_000;
      const path = await issuePasswordLink(store, account, expires, { issuer: await issuerOf(server), by: server.by });
      if (path === undefined) throw noAccount(account);
      return { account, url: `${origin}${path}`, expires: new Date(expires).toISOString(), ...passwordWarning(policy) };
    },
  }),
  passwordLinks: operation({
    title: 'List password links',
    description: "Lists the unused password links. They can't be shown again: only a hash is stored.",
    input: object({}, { account: accountName, ...paging }),
    output: pageOf(
      object({
        account: text('The address of the account.'),
        by: text('Who has made the link.'),
        expires: time('When the link expires.'),
      }),
    ),
    async run(server, { account: name, ...page }) {
      const links = await openPasswordLinks(
        server.store,
        server.config(),
        server.runtime.expiryTime(),
        name === undefined ? name : accountIn(server, name),
      );
      return cutPage(
        links.map((link) => ({ ...link, expires: timeText(link.expires) })),
        ({ account }) => account,
        page,
      );
    },
  }),
  revokePasswordLink: operation({
    title: 'Revoke a password link',
    description: 'Makes the password link of an account useless. The password stays.',
    input: object({ account: accountName }),
    output: object({ account: text('The address of the account.') }),
    audit: { action: 'revoke-password-link', targets: (_input, { account }) => [account] },
    async run(server, input) {
      const account = accountIn(server, input.account);
      if (await revokePasswordLink(server.store, server.config(), account)) return { account };
      throw new BackendError('item-not-found', `${account} has no open password link.`);
    },
  }),
};
