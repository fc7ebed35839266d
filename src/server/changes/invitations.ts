/** An operator's operations on invitations, carried out on a store. Not here: the command (src/cli/commands/invite.ts),
 *  how invitations are stored (src/core/modules/features/invitations/records.ts). @module */
import { randomBytes } from 'node:crypto';
import type { Config } from '../../config/config.ts';
import type { Caller } from '../../console/host.ts';
import { inheritanceOf, type Changed } from '../../core/accounts/changes.ts';
import { accountAt, creationOf, idOf, issue, revoke } from '../../core/modules/features/invitations/records.ts';
import type { Invitation } from '../../core/modules/features/invitations/records.ts';
import { parseOwnBare, prepareLocalpart } from '../../core/stanzas/jid.ts';
import { runTask } from '../../core/store/run-task.ts';
import { BackendError } from '../calls/backend-error.ts';
import { StoredGroups } from '../shared-groups/stored.ts';
import { storedSpellingOf } from '../engine/start-nodeprep.ts';
import { backendErrorOf, changeHostOf, type ChangedServer } from './change-host.ts';

/** The invitations of a data directory. */
export interface Invitations {
  /** @returns a warning if the invitation is for a name that inherits something
   *  @throws (rejects) with one sentence when the invitation is refused */
  invite(domain: string, invitation: Invitation): Promise<Changed>;
  /** @returns false when there is no such invitation */
  revoke(domain: string, id: string): Promise<boolean>;
}

const invitationsOff = 'The running server accepts no invitations: see its keys invitations.enabled, jwt and ldap.';

export function invitationsOf(server: ChangedServer, caller: Caller): Invitations {
  const { store, audit, config } = server;
  return {
    async invite(domain, invitation) {
      // The command that has drafted it may have read another configuration than the server's.
      if (config().invitations?.enabled !== true) throw new BackendError('not-allowed', invitationsOff);
      const { group, name } = invitation;
      if (group !== undefined && (await new StoredGroups(store, domain).readGroup(group)) === undefined)
        throw new BackendError('item-not-found', `There is no group ${group} that an administrator has created.`);
      // Without a running server nobody has checked the clock, so nothing is deleted for its age.
      const refusal = await runTask(store, issue(domain, invitation, Infinity, server.runtime.expiryTime?.() ?? 0));
      if (refusal !== undefined) throw backendErrorOf(refusal);
      audit.record(caller, creationOf(invitation));
      if (name === undefined) return {};
      return runTask(store, inheritanceOf(changeHostOf(server, caller), accountAt(domain, name)));
    },
    async revoke(domain, id) {
      const revocation = await runTask(store, revoke(domain, id));
      if (revocation !== undefined) audit.record(caller, revocation);
      return revocation !== undefined;
    },
  };
}

/** What an operator asks for. Accounts are names or addresses, as they were typed. */
interface Terms {
  readonly name?: string | undefined;
  readonly contact?: string | undefined;
  readonly group?: string | undefined;
  readonly days?: number | undefined;
}

/** Makes a token and its invitation, which is not stored yet.
 *  @returns a sentence instead, if the terms are wrong or invitations are off */
export function draftInvitation(config: Config, terms: Terms): { token: string; invitation: Invitation } | string {
  const { domain, invitations, ldap, jwt } = config;
  if (invitations?.enabled !== true)
    return `Invitations are off: see the key ${ldap ? 'ldap' : jwt ? 'jwt' : 'invitations.enabled'}.`;
  const wrong = [terms.name, terms.contact].find((text) => text !== undefined && nameIn(text, domain) === undefined);
  if (wrong !== undefined) return `${JSON.stringify(wrong)} is not the name of an account at ${domain}.`;
  const [name, contact] = [terms.name, terms.contact].map((text) => text && nameIn(text, domain));
  const folded = name && storedSpellingOf(config, `${name}@${domain}`);
  if (folded && folded !== `${name}@${domain}`)
    return `With the key nodeprep, ${name}@${domain} means ${folded}. Invite that name instead.`;
  const token = randomBytes(16).toString('hex');
  const at = Date.now();
  const expires = at + (terms.days ?? invitations.days) * 86_400_000;
  const group = terms.group?.normalize();
  return { token, invitation: { id: idOf(token), at, expires, mayRegister: true, name, contact, group } };
}

/** The localpart of a name or of an address at the domain. */
export function nameIn(text: string, domain: string): string | undefined {
  if (!text.includes('@')) return prepareLocalpart(text);
  const account = parseOwnBare(text);
  return account?.endsWith(`@${domain}`) === true ? account.slice(0, account.indexOf('@')) : undefined;
}
