/** The deeds that only the histories about presence have (presence-histories.ts). @module */

/** What a client or the operator does that changes who sees whom. */
export type DeedOfPresence =
  /** Sends a probe, a presence error, or a request for the last activity (XEP-0012). */
  | { readonly do: 'probe' | 'reject' | 'last'; readonly to: string }
  /** The operator makes these accounts the members of the one shared group. */
  | { readonly do: 'share'; readonly members: readonly string[] }
  /** The operator removes the account, and makes a new one of that name. */
  | { readonly do: 'renew' };
