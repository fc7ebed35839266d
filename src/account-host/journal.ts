/** What a restart needs of one user beside her log: each session that others know of, the counts of ended ones, and
 *  each returned message whose error is not safe yet. A later release reads these records too. @module */
import type { AccountEvent } from '../../machines/account/api.ts';
import type { SessionRecord } from '../../machines/account/records.ts';
import { isOwedGoodbye } from '../../machines/resource/addresses.ts';
import type { EndedCount } from '../../machines/resource/counts.ts';
import type { AccountsRecord, AccountsStore } from './api.ts';
import { nickOf } from './nicks.ts';
import type { StoreQueue } from './store-queue.ts';

const VERSION = 1;

export type Acceptance = Extract<AccountEvent, { type: 'message.accepted' }>;

/** A session that a room or another address sees; without a `room`, one that contacts see. */
export interface Seen {
  readonly session: string;
  readonly resource: string;
  readonly room?: string;
  readonly nick?: string | undefined;
  /** The stanza host has failed to pass on the goodbye to `room`, which is all that is owed. */
  readonly isGone?: true;
}

/** Up to 0.10.0, each message that a session held had such a record, with its place in `order` or else in `number`. */
export interface SavedMessage {
  readonly number?: number;
  readonly order?: number;
  readonly event: Acceptance;
}

export interface SavedCount {
  readonly ended: EndedCount;
}

export type Saved = SavedMessage | Seen | SavedCount;

export const textOf = (saved: Saved): string => JSON.stringify({ version: VERSION, ...saved });

export const keyOf = ({ session, room }: Seen): string => `session ${JSON.stringify([session, room])}`;

/** @throws Error for a text that this release has not written */
export function savedIn({ text }: AccountsRecord): Saved {
  const { version, ...saved } = JSON.parse(text) as Saved & { readonly version: number };
  if (version !== VERSION) throw new Error(`It has format ${version}, and this release reads ${VERSION}.`);
  return saved;
}

interface Change {
  /** The record as it is now. Asked when the store's turn has come, so that many changes take one text. */
  readonly text: () => string | undefined;
}

export class Journal {
  /** The keys that the store has, is about to have, or may have after a failure. */
  readonly keys = new Set<string>();
  readonly #queue: StoreQueue;
  readonly #save: (records: Parameters<AccountsStore<unknown>['save']>[1]) => unknown;
  /** Those for the call that has not begun. */
  #changes: Map<string, Change> | undefined;
  /** Those whose call has failed. Each is tried alone, so that one that the store rejects holds up no other. */
  readonly #failed = new Map<string, Change>();
  #isRetrying = false;

  constructor(user: string, store: AccountsStore<unknown>, queue: StoreQueue) {
    this.#queue = queue;
    this.#save = (records) => store.save(user, records);
  }

  /** Has the store follow whether contacts see a session, or else whether one room does.
   *  @param isRenamed its nick in that room has changed */
  noteSession(record: SessionRecord, room?: string, isRenamed = false): void {
    const saved = { session: record.id, resource: record.resourcepart, ...(room !== undefined && { room }) };
    const isSeen = (): boolean =>
      room === undefined ? record.isAvailable && !record.presence.hasTag('invisible') : isOwedGoodbye(record, room);
    const text = (): string | undefined =>
      isSeen() ? textOf({ ...saved, nick: room === undefined ? undefined : nickOf(record, room) }) : undefined;
    const key = keyOf(saved);
    if (this.keys.has(key) !== isSeen() || (isRenamed && isSeen())) this.set(key, { text });
  }

  delete(key: string): void {
    if (this.keys.has(key)) this.set(key, { text: () => undefined });
    else this.#changes?.delete(key);
  }

  /** Deletes a record that may be older than this journal. */
  forget(key: string): void {
    this.keys.add(key);
    this.delete(key);
  }

  set(key: string, change: Change): void {
    this.#failed.delete(key);
    if (this.#changes === undefined) {
      const changes = (this.#changes = new Map());
      this.#enqueue(() => {
        this.#changes = undefined;
        return [...changes];
      });
    }
    this.#changes.set(key, change);
  }

  /** Tries the oldest failed change, and goes on while that works. */
  retry(): void {
    if (this.#isRetrying || this.#failed.size === 0) return;
    this.#isRetrying = true;
    this.#enqueue(
      () => {
        const [oldest] = this.#failed;
        this.#isRetrying = false;
        return oldest !== undefined && this.#failed.delete(oldest[0]) ? [oldest] : [];
      },
      () => this.retry(),
    );
  }

  /** @param take gives the changes when the call begins */
  #enqueue(take: () => readonly [string, Change][], onDone?: () => void): void {
    let changes: readonly [string, Change][] = [];
    let texts: readonly (string | undefined)[] = [];
    this.#queue.add({
      method: 'save',
      begin: () => {
        changes = take();
        texts = changes.map(([, { text }]) => text());
        const records = changes
          .map(([key], index) => ({ key, text: texts[index] }))
          .filter(({ key, text }) => (text === undefined ? this.keys.delete(key) : this.keys.add(key)));
        return records.length === 0 ? undefined : this.#save(records);
      },
      done: () => onDone?.(),
      failed: () => {
        for (const [key, change] of changes) {
          this.keys.add(key);
          if (this.#changes?.has(key) !== true) this.#failed.set(key, change);
        }
        this.#queue.retryLater(this);
      },
      // The late call may have undone a later change, so each record that has changed since is written again.
      endedLate: () => {
        for (const [key, change] of changes.filter(([, { text }], index) => text() !== texts[index])) {
          this.keys.add(key);
          this.set(key, change);
        }
      },
    });
  }
}
