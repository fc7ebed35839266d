/** The sizes of the core's batches, pages and buffers. Every theorem holds at any size from 1 on, so operators have no
 *  key for them. The simulation draws small ones, since three users would never fill these. @module */
import { DEFERRED_LENGTH } from '../../../machines/stanzas/deferred.ts';

export const defaultSizes = {
  /** Characters of one page of stored or archived messages. Read it with `pageLengthOf`, which knows the limits. */
  pageLength: 262_144,
  /** Expired messages that are removed at a time: SQLite needs some 30 ms for them, and others wait. */
  sweepBatch: 250,
  /** Archived messages that a recovery reads at a time. */
  recoveryPage: 250,
  /** Archived messages that are read at a time, in search of the one that another server returns. */
  searchPage: 100,
  /** Archived messages that are read at a time to fill the history of a room, after the first page. */
  historyPage: 500,
  /** Checks that go to another domain at a time. With the pause between two batches, that is 100 a second. */
  checkBatch: 50,
  /** Routine checks of another domain for each one that probes contacts: there are more of them than of rooms. */
  roundsPerProbe: 4,
  /** Unacknowledged stanzas at which a client is asked for an acknowledgement at once. */
  clientWindow: 10,
  /** The same for another server. */
  serverWindow: 100,
  /** Messages that gather in a socket that doesn't confirm by itself before the core asks for its count. */
  socketCopies: 64,
  /** Messages that a note names one by one. From the next on, a crash repeats also those that were received. */
  notedMessages: 1_000,
  /** Characters that are deferred for an inactive client; beyond it, all are sent. */
  deferredLength: DEFERRED_LENGTH,
  /** Members of groups that are pushed to one client at a time. It gets the rest with its next roster request. */
  groupPushes: 500,
  /** Members of a room whose devices are woken at a time. */
  wakeBatch: 25,
  /** Accounts that one request to the store writes for: SQLite needs tens of ms for them, and others wait. */
  requestAccounts: 1_000,
  /** Contacts or rooms that an account leaves at a time during its removal. A stop waits for one such batch. */
  removalBatch: 50,
  /** Rooms that are listed at a time, for the list of all. */
  roomPage: 500,
  /** Milliseconds for which an empty room stays in memory after its last use. */
  roomIdleMs: 60_000,
  /** Empty rooms that stay for that long; beyond it, the oldest leaves sooner. */
  idleRooms: 500,
};

export type Sizes = Readonly<typeof defaultSizes>;
