/** What the core tells the part that brings rooms' events to the subscribers of its accounts. Not here: that part
 *  (../rooms/subscriptions). @module */
import type { Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Entry } from '../state/resources.ts';
import type { Task } from '../store/task.ts';

export interface RoomEvents {
  /** The notes about the events in memory (unreceived.ts). */
  readonly unreceived: {
    entered(entry: Entry): void;
    left(entry: Entry): void;
    update(): void;
  };
  /** The notices for events beyond the limit (overflow.ts). */
  readonly overflow: {
    tell(account: BareJid, event: Element): Task;
    /** Stored messages of an account are being removed, perhaps a notice among them. */
    forget(account: BareJid): void;
    /** The stored messages of an account from before a time, in milliseconds since the epoch, have expired. */
    renew(account: BareJid, since: number): Task;
  };
  /** The store has failed to take an event, which is to be read from its room's archive later. */
  retry(account: BareJid, event: Element): void;
  /** Who has written the message of a recent event. A room may hide that, so the event doesn't say. */
  authorOf(event: Element): BareJid | undefined;
}
