/** The consent of an operation's caller. Not here: the refusal (src/core/stanzas/consent.ts). @module */
import { needsConsent } from '../../core/stanzas/consent.ts';
import { boolean } from '../calls/schema.ts';
import { backendErrorOf } from '../changes/change-host.ts';

/** The optional member `confirm` of an input.
 *  @param what the changes that need it, in the infinitive */
export const confirmTo = (what: string) => boolean(`Set it to ${what}. Such a change is refused otherwise.`);

/** @param consequence what a change would do besides; undefined if it does nothing else
 *  @throws BackendError `unexpected-request` with the consequence */
export function refuseUnconfirmed(consequence: string | undefined): void {
  if (consequence !== undefined) throw backendErrorOf(needsConsent(consequence));
}
