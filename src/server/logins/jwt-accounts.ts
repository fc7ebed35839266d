/** The account of a valid JWT. Spec: RFC 7519 §4.1.6. Not here: whether a token is valid (src/runtime/jwt). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { readRemovals } from '../../core/accounts/predecessors.ts';
import { runTask } from '../../core/store/run-task.ts';
import { failure, type Failure } from '../../runtime/sasl/exchange.ts';
import { ensureAccount, type ChangedServer } from '../changes/change-host.ts';

const outdated: Failure = {
  ...failure('credentials-expired', 'The account was removed. A token needs a claim "iat" that is later than that.'),
  isAuthentic: true,
};

/** Creates the account unless it exists. A token from before a removal was made for the former account of the name, so
 *  it neither creates nor opens another.
 *  @param issuedAt in milliseconds since the epoch; undefined if the token doesn't say
 *  @throws (rejects) when the store fails */
export async function admitByJwt(
  server: ChangedServer,
  account: BareJid,
  issuedAt: number | undefined,
): Promise<Failure | undefined> {
  const { store } = server;
  // A removal is recorded before its account is deleted, so in this order no removal passes between the two reads.
  const { exists } = await store.perform({ op: 'account.read', account });
  const removals = await runTask(store, readRemovals(account));
  if (removals.some((at) => issuedAt === undefined || issuedAt < at)) return outdated;
  if (!exists) await ensureAccount(server, account);
  return undefined;
}
