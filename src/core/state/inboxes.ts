/** What the inboxes of a core share: the work that is due, and the totals for their limits. Data. Not here: who does
 *  the work (messages/inbox.ts). @module */
import type { StreamId } from '../input.ts';
import type { Account, Resource } from './resources.ts';

export class Inboxes {
  /** The accounts in whose backlogs something may be able to go on. */
  readonly due = new Set<Account>();
  /** The sessions whose transports are to be asked for their counts. */
  readonly toAsk = new Set<Resource>();
  /** The sessions whose wait for earlier messages is over. */
  readonly toCatchUp = new Set<Resource>();
  /** `releasing`: a backlog is being gone through. `paused`: that has to wait until some work is done. */
  phase: 'idle' | 'releasing' | 'paused' = 'idle';
  /** The resource that each connection has bound, until `stream.lost`. A connection outlives its stream and its route
   *  while it writes. */
  readonly sockets = new Map<StreamId, Resource>();
  /** How many messages and stanzas are held back for all accounts together, and their characters. */
  heldCount = 0;
  heldLength = 0;
  /** How many messages the store was asked to keep for users who are away. */
  kept = 0;
}
