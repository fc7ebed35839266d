/** Revokes the tokens and links of accounts that have left `admins`. They are refused in any case, but would work again
 *  if the account returned. Not here: their console sessions (start-console.ts). @module */
import { ApiTokens, type ApiToken } from '../../console/api-tokens.ts';
import { grantFor } from '../../core/accounts/grant.ts';
import { revokeAdminsExcept } from '../../core/accounts/issuer.ts';
import { runTask } from '../../core/store/run-task.ts';
import type { OperatedServer } from '../operations/operation.ts';

/** @param by the occasion, for the log
 *  @throws (rejects) when the store fails */
export async function revokeFormerAdmins({ store, config, audit }: OperatedServer, by: string): Promise<void> {
  const { domain, admins = [], ldap } = config();
  const tokens = new ApiTokens(store, domain);
  const revoke = async ({ id, name }: ApiToken): Promise<void> => {
    if (await tokens.revoke(id)) audit.record({ by }, { action: 'revoke-token', targets: [name], details: { id } });
  };
  await runTask(store, revokeAdminsExcept(domain, admins));
  for (const token of await tokens.list()) {
    const { grant } = token;
    if (grant === undefined) continue;
    if (!admins.includes(grant.account)) await revoke(token);
    else if (grant.password === '' && grant.generation === undefined) {
      // A stored token that lacks the generation would outlast the removal of its account.
      const { generation } = await runTask(store, grantFor(grant.account, Date.now()));
      if (generation !== undefined) await tokens.write({ ...token, grant: { ...grant, generation } });
      else if (ldap !== undefined) await revoke(token);
    }
  }
}
