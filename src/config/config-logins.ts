/** The keys `ldap` and `invitations`. Not here: what they switch on (src/runtime/ldap,
 *  src/core/modules/features/invitations). @module */
import type { ChangeHost } from '../core/accounts/changes.ts';
import { conflict, sourceOf } from './config-check.ts';
import type { ConfigSource, JsonObject } from './config-source.ts';
import type { InvitationSettings, LdapSettings } from './settings.ts';

/** The keys that have a say in whether a directory can be used. */
interface Beside {
  readonly registration: boolean;
  readonly openRegistration: boolean;
  readonly auth: { readonly mechanisms: readonly string[]; readonly anonymous: boolean };
  readonly invitations?: InvitationSettings;
}

/** The checked key `ldap`, which turns invitations off; nothing where no source sets it.
 *  @param ldap merged with the defaults
 *  @throws ConfigError `config-conflict` */
export function ldapOf(
  ldap: LdapSettings,
  { registration, openRegistration, auth, invitations }: Beside,
  sources: readonly ConfigSource[],
): { readonly ldap?: LdapSettings; readonly invitations?: InvitationSettings } {
  const source = sources.findLast(({ value }) => value['ldap'] !== undefined);
  if (source === undefined) return {};
  const refuse = (problem: string, hint: string, ...key: string[]): never =>
    conflict(sourceOf(sources, ['ldap', ...key]) ?? source, ['ldap', ...key], problem, hint);
  if (!/^ldaps?:\/\/[^/@?#]+\/?$/.test(ldap.url) || !URL.canParse(ldap.url))
    refuse('is not the address of a directory', 'Write ldaps://host or ldap://host, with a port if need be.', 'url');
  if (registration || openRegistration) refuse('contradicts registration', 'Add users to the directory instead.');
  if (auth.anonymous) refuse('contradicts auth.anonymous', 'Keep one of them.');
  if (!auth.mechanisms.includes('PLAIN')) refuse('needs the mechanism PLAIN', 'Add it to auth.mechanisms.');
  if (sources.some(({ value }) => (value['invitations'] as JsonObject | undefined)?.['enabled'] === true))
    refuse('contradicts invitations.enabled', 'Add users to the directory instead.');
  return { ldap, ...(invitations && { invitations: { ...invitations, enabled: false } }) };
}

/** Checks the key `invitations.landingPage`.
 *  @throws ConfigError `config-conflict` */
export function checkLandingPage({ invitations }: Beside, sources: readonly ConfigSource[]): void {
  const page = invitations?.landingPage;
  const source = sources.findLast(({ value }) => value['invitations'] !== undefined);
  if (page === undefined || source === undefined || (/^https:\/\/[^\s#]+$/.test(page) && URL.canParse(page))) return;
  conflict(source, ['invitations', 'landingPage'], 'is not an https URL without a fragment', 'Correct it.');
}

/** What a server adds to its configuration once it has the authenticator of a plugin or a program.
 *  @internal */
export type WithOwnLogins = Pick<ChangeHost['policy'], 'ownLogins' | 'tryPassword'>;

/** What the keys `ldap` and `jwt`, and such an authenticator, mean for the passwords in the store.
 *  @internal */
export const passwordPolicyOf = ({
  ldap,
  jwt,
  ownLogins,
  tryPassword,
}: { ldap?: object; jwt?: object } & WithOwnLogins): ChangeHost['policy'] => ({
  ...(ownLogins && { ownLogins }),
  ...(tryPassword && { tryPassword }),
  ...(ldap && { hasExternalPasswords: true }),
  ...(jwt && { hasJwtLogins: true }),
});
