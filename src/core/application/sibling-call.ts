/** What one domain asks of a sibling when an account begins or ends. It goes through the process and not over a link,
 *  so that no denial or block keeps it out, and no peer can forge it. Spec: DESIGN D27. Not here: who asks
 *  (../accounts/sibling-requests.ts), who answers (../sessions/sibling-accounts.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';

/** Where the next batch of rooms begins: at a service of a home, by its domain, or at another home, by its shard. */
export type RoomCursor = readonly [place: string | number, after: string];

/** The request and the reply of each step. A step may be repeated, and must be short, since it has a deadline. */
export interface SiblingSteps {
  /** Lists what a new account of this name would inherit at the sibling. */
  find: { request: object; reply: readonly string[] };
  /** Lists the sibling's domains at which a stanza of the account may give it a right. Each of them answers a ping. */
  list: { request: object; reply: readonly string[] };
  /** Keeps the account from gaining further rights. The reply is true if a home had no such fence yet. */
  fence: { request: object; reply: boolean };
  /** Lists the sibling's accounts whose rosters have the account. */
  holders: { request: object; reply: readonly BareJid[] };
  /** Clears the rosters of `holders` of all that a later account of this name would inherit. */
  disown: { request: { readonly holders: readonly BareJid[] }; reply: null };
  /** One batch of rooms at each home forgets the account, and with the first batch the services do. The reply has the
   *  `cursors` of the next batch, and is empty after the last. */
  leave: { request: { readonly cursors: readonly RoomCursor[] | null }; reply: readonly RoomCursor[] };
  /** Removes the account from other accounts' nodes, and records its removal. `removedAt` is in milliseconds since the
   *  epoch. For an anonymous user this is the only step, and removes her from services and rooms. */
  forget: { request: { readonly isAnonymous: true } | { readonly removedAt: number }; reply: null };
  /** The removal has ended. */
  release: { request: object; reply: null };
  /** Asks the account's own domain whether its removal goes on. */
  check: { request: object; reply: boolean };
}

/** The request of one step, with the step's name. */
export type SiblingStep<S extends keyof SiblingSteps = keyof SiblingSteps> = {
  [K in S]: { readonly step: K } & SiblingSteps[K]['request'];
}[S];

/** A call for the core of the domain `address`. */
export type SiblingCall = SiblingStep & {
  readonly type: 'sibling.step';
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
