/** The one list of the places from which a text is cleared when it is taken back: by a retraction or a moderation in a
 *  room, or by a backend's erasure. docs/guides/stored-data.md states what stays. Spec: XEP-0424 §4, XEP-0425 §4. Not
 *  here: which messages are meant (chat.ts, room-events.ts, versions.ts); the archives of a chat and the events for
 *  webhooks, which only a backend's erasure changes (src/server/operations/erase.ts). @module */
import type { Kernel } from '../../kernel/kernel.ts';
import type { OfflineScope } from '../../store/offline-operations.ts';
import type { Task } from '../../store/task.ts';
import { notifierOf } from '../features/push/module.ts';
import type { MessageName } from '../features/push/taken-back.ts';
import { visitInInboxes, visitInQueues, visitInStore, type Search } from './waiting.ts';

/** What a room keeps of a message itself (../rooms/use-cases/own-copies.ts). */
export interface OwnCopies {
  clearArchive(): Task;
  clearHistory(): void;
  clearSubject(): void;
}

/** What is taken back, as one home sees it. Its search makes a tombstone of each stanza with the text. A place that
 *  needs a missing member has nothing of it. */
export interface Erasure extends Search {
  /** The ids of the message and its corrections, by which waiting push notifications are found. */
  readonly names?: readonly MessageName[];
  /** Takes the message out of what its recipients have missed. */
  readonly uncount?: () => void;
  /** Has the other homes go through this list. */
  readonly tellHomes?: () => Task | undefined;
  /** The stored messages among which it is. Only one home searches them. */
  readonly scope?: OfflineScope;
  /** What its room keeps of it. */
  readonly own?: OwnCopies;
}

type Place = (kernel: Kernel, erasure: Erasure) => Task | undefined | void;

/** In this order. A message that leaves memory for the store is written before the store is searched, and the archive
 *  tells a repeated request whether anything is left to do. */
const places: Readonly<Record<string, Place>> = {
  inboxes: visitInInboxes,
  queuesOfSessions: visitInQueues,
  notifications: (kernel, { names = [] }) => notifierOf(kernel)?.takeBack(names),
  unreadCounts: (_, { uncount }) => uncount?.(),
  otherHomes: (_, { tellHomes }) => tellHomes?.(),
  storedMessages: (kernel, { scope, ...search }) => scope && visitInStore(kernel, scope, search),
  archive: (_, { own }) => own?.clearArchive(),
  history: (_, { own }) => own?.clearHistory(),
  subject: (_, { own }) => own?.clearSubject(),
};

/** Clears a text from all places. It can be repeated.
 *  @throws StoreFailure */
export function* clear(kernel: Kernel, erasure: Erasure): Task {
  for (const place of Object.values(places)) yield* place(kernel, erasure) ?? [];
}
