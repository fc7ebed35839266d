/** Whoever answers for a domain of this server that has no accounts: rooms, a component.
 *  Not here: how a stanza gets there (destination.ts). @module */
import type { Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Jid } from '../stanzas/jid.ts';
import type { Place } from './observer.ts';
import type { WaitingMessage } from './wait.ts';
import type { RoomBatch } from '../state/removal.ts';
import type { Task } from '../store/task.ts';

/** A domain that is served beside the accounts'. */
export interface Service {
  readonly domain: string;
  /** How service discovery lists it (XEP-0030 §4); not at all when left out. */
  readonly name?: string;
  /** It reports the fate of each message that it receives. Otherwise a message counts as routed.
   *  @internal */
  readonly reportsFates?: boolean;
  /** Takes a stanza, and owns the element from now on.
   *  @param stanza stamped with `from`, which its sender may use, and with `to`
   *  @param to an address of the domain */
  receive(stanza: Element, from: Jid, to: Jid): void;
  /** The same, with a task where the stanza waits for the store, so that its sender's next ones don't overtake it.
   *  @internal */
  receiveInOrder?(stanza: Element, from: Jid, to: Jid): Task | undefined;
  /** Where its machines stand, for whoever begins to watch.
   *  @param most so many of each that it has of one room and no more */
  places?(most: number): Iterable<Place>;
  /** The messages that it has received and not yet processed.
   *  @internal */
  waitingMessages?(): Iterable<WaitingMessage>;
  /** An account of this server, or of another of its `domains`, is being removed: whoever takes its name is a stranger.
   *  Its sessions have ended. */
  forget?(account: BareJid): Task;
  /** The same for one batch of rooms, which the store has when the task ends.
   *  @param after where the batch begins; empty for the first
   *  @param isAnonymous it is an anonymous user, whose own rooms end
   *  @internal */
  forgetBatch?(account: BareJid, after: string, isAnonymous?: boolean): Task<RoomBatch>;
  /** What the service has in memory that a new account of this address would inherit, as phrases for an operator.
   *  @internal */
  mentionsOf?(account: BareJid): readonly string[];
  /** The server is about to stop. */
  stop?(): void;
}
