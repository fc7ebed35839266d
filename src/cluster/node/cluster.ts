/** The interface between a process and its cluster, whether that is the workers of one machine or nodes on many. The
 *  cluster says who is there and who has which shard, and carries frames; the member does the rest. @module */

/** A process as its cluster sees it. */
export interface Member {
  /** Begins an incarnation without shards, under a name that no member has had or will have: letters, digits, `-`, `_`.
   *  What is left of a former incarnation ends as by `depose`. Operators see the part before the last `-`. */
  join(name: string): void;
  /** The lease is over: every home is dropped without a word, and every client is disconnected. */
  depose(): void;
  /** Names the present members, this one included. A member that is no longer named is dead, and never comes back under
   *  that name. */
  setMembers(names: readonly string[]): void;
  /** Becomes the home of a shard. No former home can write any more, and all that one has written can be read. The
   *  member tells the others itself. */
  take(shard: number, epoch: number): void;
  /** Sends the clients of a shard away in order. The home still serves other homes. Settles within a deadline, and
   *  never rejects.
   *  @param isMoving another home will have the shard at once; false where the whole server stops */
  drain(shard: number, isMoving: boolean): Promise<void>;
  /** Ends a home that has drained. The home asks the store nothing afterwards, so the shard may be given up once its
   *  requests are done. Settles as `drain` does. */
  close(shard: number): Promise<void>;
  /** Takes a frame that is known to come from this member. It may be late, doubled or out of order. */
  receive(from: string, frame: string): void;
}

/** The cluster as a process sees it. Its store takes `NoteOperations`, too, and carries out all requests of the process
 *  in their order. */
export interface Cluster {
  readonly shards: number;
  /** The `CoreConfig.secret` of all members. */
  readonly secret: string;
  /** Whether the lease holds at this moment, by a monotonic clock. Asked before every step: a member that finds it over
   *  deposes itself, and waits for `join`. */
  hasLease(): boolean;
  /** By how many milliseconds the clock of this process is ahead of the time that the store gives to messages; 0 unless
   *  given. */
  readonly aheadMs?: number;
  /** Carries a frame to another member, at most once. A frame has at most 100,000 UTF-16 code units, and no half of a
   *  surrogate pair or line feed. */
  send(to: string, frame: string): void;
  /** Joins the cluster, once the ports are open. Settles once the member has joined. */
  begin(member: Member): Promise<void>;
  /** Drains, closes and gives up the shards of a process that stops. Frames are still carried.
   *  @param awaitSiblings called when the clients have left, where the whole server stops and has several domains; the
   *  homes close when it has settled */
  leave(awaitSiblings?: () => Promise<void>): Promise<void>;
  /** Ends the membership and the transport, once no client is left. The store is closed afterwards. */
  end(): Promise<void>;
}
