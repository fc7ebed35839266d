/** What a core keeps of an account's removal. Not here: its steps (../sessions/removal.ts). @module */
import { stepRemoval } from '../../../machines/account/removal.ts';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { RoomCursor } from '../application/sibling-call.ts';
import type { Note } from '../store/shards.ts';

/** What the store has of a removal. */
export interface RemovalRecord {
  /** When the removal began, in milliseconds since the epoch. */
  readonly since: number;
  /** Whether the account's own user has asked for it. */
  readonly isOwn: boolean;
  /** The last state within `running` of the machine. */
  stage: string;
  /** How many rooms have forgotten the account. A crash loses the count of one batch. */
  rooms: number;
}

/** A removal as `waystate status` shows it. */
export interface RemovalStatus extends Omit<RemovalRecord, 'isOwn'> {
  readonly account: BareJid;
  readonly isSuspended: boolean;
}

/** What one batch of rooms has done. */
export interface RoomBatch {
  /** How many rooms have forgotten the account. */
  readonly count: number;
  /** The next batch begins behind this room; absent after the last batch. */
  readonly after?: string | undefined;
}

/** What is left of a removal at a sibling. Each member is absent until its work has begun. */
export interface SiblingPass {
  holders?: BareJid[];
  cursors?: readonly RoomCursor[];
}

/** How far one visit of all contacts and rooms has come. */
export interface RemovalPass {
  /** The accounts that have the removed one in their rosters, and are still to be visited. */
  holders?: BareJid[];
  cursors?: readonly RoomCursor[];
  /** The siblings that have not forgotten the account yet. */
  siblings?: Map<string, SiblingPass>;
}

/** A request that waits until a removal has ended, or only until it is stored. */
export interface RemovalWaiter {
  readonly until: 'stored' | 'removed';
  readonly done: () => void;
  readonly failed: () => void;
}

export class AccountRemoval<Session> {
  state = stepRemoval.initial;
  record: RemovalRecord;
  isStored = false;
  /** The notes by which the next core would find the removal. */
  readonly notes: Note[] = [];
  pass: RemovalPass = {};
  waiting: RemovalWaiter[] = [];
  /** The account's session that has asked for the removal, until it is answered. */
  requester: Session | undefined;
  /** The attempts that the core has begun by itself since the last request. */
  retries = 0;
  /** The time that is recorded for the next owner of the name. Each attempt records the same. */
  removedAt: number | undefined;

  constructor(record: RemovalRecord) {
    this.record = record;
  }
}
