/** The caller of an operation as the issuer of a link. Not here: when such a link ends
 *  (src/core/accounts/issuer.ts). @module */
import { grantFor, type Grant } from '../../core/accounts/grant.ts';
import { registerAdmin, type Issuer } from '../../core/accounts/issuer.ts';
import { runTask } from '../../core/store/run-task.ts';
import type { Context } from './operation.ts';

/** The grant of the administrator who calls, or whose token does; undefined for the operator. */
export async function grantOf({ store, account, grant }: Context): Promise<Grant | undefined> {
  return grant ?? (account && runTask(store, grantFor(account, Date.now())));
}

/** The issuer to store with a new link; undefined for the operator. */
export async function issuerOf(context: Context): Promise<Issuer | undefined> {
  const { store, tokenId } = context;
  const grant = await grantOf(context);
  if (tokenId !== undefined) return { type: 'token', id: tokenId, grant };
  if (grant === undefined) return undefined;
  return runTask(store, registerAdmin(context.config().domain, grant, Date.now()));
}
