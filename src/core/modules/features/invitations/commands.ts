/** The ad-hoc commands that make invitations. Spec: XEP-0401. Not here: `waystate invite`
 *  (src/cli/commands/invite.ts). @module */
import { hmac } from '@noble/hashes/hmac.js';
import { sha256 } from '@noble/hashes/sha2.js';
import { utf8ToBytes } from '@noble/hashes/utils.js';
import { inheritanceOf } from '../../../accounts/changes.ts';
import { grantFor } from '../../../accounts/grant.ts';
import { registerAdmin, type Issuer } from '../../../accounts/issuer.ts';
import type { CoreConfig } from '../../../config/config.ts';
import { audit } from '../../../kernel/audit.ts';
import { isAdmin, isLocalUser } from '../../../kernel/authority.ts';
import { expiryTime } from '../../../kernel/expiry-time.ts';
import type { Command, CommandCall, CommandResult, Host } from '../../../kernel/feature.ts';
import { CoreChangeHost } from '../../../sessions/change-host.ts';
import { StanzaError } from '../../../stanzas/error.ts';
import { booleanOf } from '../../../stanzas/forms.ts';
import { prepareLocalpart } from '../../../stanzas/jid.ts';
import type { Task } from '../../../store/task.ts';
import { NS } from '../../../xml/namespaces.ts';
import { onlyAdmins } from '../commands/commands.ts';
import { kernelOf } from '../kernel-of.ts';
import { landingUrlOf, uriOf } from './link.ts';
import { accountAt, creationOf, idOf, invitationLimits, issue } from './records.ts';
import type { Invitation } from './records.ts';

const formType = `${NS.invite}#invitation`;

/** The two commands; none where nobody could run them. Tokens are derived from the server's secret, since the core has
 *  no entropy of its own. */
export function invitationCommands({ invitations, secret = '', admins = [] }: CoreConfig): readonly Command[] {
  if (invitations === undefined || (invitations.users === 'none' && admins.length === 0)) return [];
  const { time, users, ...pages } = invitations;
  let made = 0;

  function* invite(
    host: Host,
    { from, source }: CommandCall,
    terms: Pick<Invitation, 'mayRegister' | 'name' | 'contact' | 'mayReplace'>,
  ): Task<CommandResult | StanzaError> {
    const { config, at } = host;
    const unique = `invitation ${from.bare} ${at} ${(made += 1)}`;
    const token = hmac(sha256, utf8ToBytes(secret), utf8ToBytes(unique)).toHex().slice(0, 32);
    const asAdmin = isAdmin(config, from, source);
    const grant = yield* grantFor(from.bare, at);
    const issuer: Issuer = asAdmin ? yield* registerAdmin(config.domain, grant, at) : { type: 'user', grant };
    const invitation = { ...terms, issuer, id: idOf(token), at, expires: at + time };
    const limit = asAdmin ? Infinity : invitationLimits.perUser;
    const refusal = yield* issue(config.domain, invitation, limit, expiryTime(kernelOf(host)));
    if (refusal !== undefined) return refusal;
    if (asAdmin) audit(kernelOf(host), from, creationOf(invitation));
    const uri = uriOf(config.domain, token, invitation);
    const url = landingUrlOf(pages, token, uri);
    const fields = [
      { var: 'uri', label: 'Link', values: [uri] },
      ...(url === undefined ? [] : [{ var: 'landing-url', label: 'Web page', values: [url] }]),
      { var: 'expire', label: 'Valid until', values: [new Date(invitation.expires).toISOString()] },
    ];
    const { name } = terms;
    const changes = new CoreChangeHost(kernelOf(host));
    const { warning } = name === undefined ? {} : yield* inheritanceOf(changes, accountAt(config.domain, name));
    return {
      fields: fields.map((field) => ({ ...field, type: 'text-single' })),
      ...(warning !== undefined && { note: warning, isWarning: true }),
    };
  }

  return [
    {
      node: `${NS.invite}#invite`,
      name: 'Invite a contact',
      formType,
      mayRun: ({ config }, from, source) => (users === 'none' ? isAdmin : isLocalUser)(config, from, source),
      run(host, call) {
        const mayRegister = users === 'accounts' || isAdmin(host.config, call.from, call.source);
        return invite(host, call, { contact: call.from.local, mayRegister });
      },
    },
    {
      node: `${NS.invite}#create-account`,
      name: 'Invite a new user',
      formType,
      mayRun: onlyAdmins,
      form: () => ({
        fields: [
          { var: 'username', type: 'text-single', label: 'User name (leave it empty to let the user choose)' },
          { var: 'roster-subscription', type: 'boolean', label: 'Add the user to my contacts' },
          { var: 'confirm', type: 'boolean', label: 'Confirm that an open invitation for this name stops working' },
        ],
      }),
      run(host, call) {
        const { from, values } = call;
        const written = values.get('username')?.[0]?.trim() ?? '';
        const name = written === '' ? undefined : prepareLocalpart(written);
        if (written !== '' && name === undefined) return new StanzaError('not-acceptable', "The name can't be used.");
        const contact = booleanOf(values.get('roster-subscription')?.[0]) === true ? from.local : undefined;
        const mayReplace = booleanOf(values.get('confirm')?.[0]);
        return invite(host, call, { name, contact, mayRegister: true, mayReplace });
      },
    },
  ];
}
