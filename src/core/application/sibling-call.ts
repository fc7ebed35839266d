/** What one domain asks of a sibling when an account ends. It goes through the process and not over a link, so that no
 *  denial or block keeps it out, and no peer can forge it. Spec: DESIGN D27. Not here: who asks
 *  (../accounts/sibling-requests.ts), who answers (../sessions/sibling-accounts.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';

/** For each step, what it takes and what it answers. Each may be repeated. */
export interface SiblingSteps {
  /** The names at which the account's stanzas may give it a right. Each of them answers a ping. */
  list: { request: object; reply: readonly string[] };
  /** The account gains no right from now on; true if a home didn't know that yet. */
  fence: { request: object; reply: boolean };
  /** Rosters, nodes, services and rooms forget the account. `removedAt` is in milliseconds since the epoch. */
  forget: { request: { readonly isAnonymous: true } | { readonly removedAt: number }; reply: null };
  /** Its name is free. */
  release: { request: object; reply: null };
  /** Asks the account's own domain whether its removal goes on. */
  check: { request: object; reply: boolean };
}

export type SiblingStep<S extends keyof SiblingSteps = keyof SiblingSteps> = {
  [K in S]: { readonly step: K } & SiblingSteps[K]['request'];
}[S];

/** A call for the core of the domain `address`. */
export type SiblingCall = SiblingStep & {
  readonly type: 'account.ending';
  readonly address: string;
  readonly account: BareJid;
};

/** Asks the driver to make such a call. It travels as a `store` effect, as an `OperationRequest` does. */
export interface SiblingRequest {
  readonly op: 'sibling.ask';
  readonly call: SiblingCall;
}

/** Null if the sibling has failed, or is not running. */
export type SiblingReply = { readonly value: unknown } | null;

export const isSiblingRequest = (request: { readonly op: string }): request is SiblingRequest =>
  request.op === 'sibling.ask';
