/** Refuses the logins of disabled accounts, whatever the authenticator. Spec: RFC 6120 §6.5.2. Not here: the mark
 *  (src/core/accounts/disabled.ts). @module */
import { isAccountDisabled } from '../../core/accounts/disabled.ts';
import type { Store } from '../../core/store/store.ts';
import type { SaslExchange, SaslOutcome } from '../authenticator.ts';

/** The outcome, or a failure in place of the success of a disabled account.
 *  @throws (rejects) when the store fails */
export async function unlessDisabled(store: Store, outcome: SaslOutcome): Promise<SaslOutcome> {
  const isDisabled = outcome.type === 'success' && (await isAccountDisabled(store, outcome.account));
  return isDisabled ? { type: 'failure', condition: 'account-disabled' } : outcome;
}

/** Wraps an exchange that has no guard (guard.ts). */
export const refusingDisabled = (store: Store, exchange: SaslExchange): SaslExchange => ({
  respond: async (data) => unlessDisabled(store, await exchange.respond(data)),
});
