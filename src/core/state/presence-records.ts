/** What the core remembers about presence between a user and others: data. Not here: who changes it (accounts/,
 *  presence/, messages/coming.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { RosterRecord } from '../store/store.ts';

/** A roster in memory; the store has the same. */
export interface Roster {
  version: number;
  readonly records: Map<BareJid, RosterRecord>;
  /** By contact, while it is being written: what is written last, and what the store has until then. */
  readonly writing: Map<BareJid, { record: RosterRecord; written: RosterRecord | undefined }>;
  /** Contacts that are approved, and hear nothing yet: that waits until it is written and they have been told
   *  (RFC 6121 §3.1.5). With the record that approves them. */
  readonly unshown: Map<BareJid, RosterRecord>;
  /** What groups put into it (../groups.ts); `records` has it together with the user's own, which is kept here where
   *  there is any. */
  readonly shared: Map<BareJid, RosterRecord>;
  readonly own: Map<BareJid, RosterRecord>;
  groupsVersion: string;
  /** Its clients have not been told of all changes: they have to ask for it anew. */
  isBehind: boolean;
  /** The most contacts that it has had at a push, since it was loaded. */
  mostContacts?: number;
}

/** That an account's clients believe a resource of a contact in another domain to be available. */
export interface Belief {
  /** It has sent presence since the last check began. */
  isConfirmed: boolean;
  /** Its server shows it in answer to a probe, which it doesn't for one that has only sent directed presence. */
  isBroadcast: boolean;
}

/** A question about a contact in another domain, which its server answers with presence. */
export type OpenProbe =
  /** A client has caused it, by its first presence or a subscription. `at` is in milliseconds since the epoch. */
  | { readonly kind: 'client'; readonly at: number }
  /** A check asks for the contact, or for single resources. */
  | { readonly kind: 'contact' | 'resource' };

/** Presence for a resource that does not hear any yet, in its order. */
export interface AwaitedPresence {
  presence: { readonly from: string; readonly xml: string }[];
  /** Each answers a probe that has waited. */
  readonly probes: (() => void)[];
  /** Of all that has come. */
  length: number;
}
