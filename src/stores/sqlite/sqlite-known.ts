/** The store thread's cache of archive ids: those of owners and peers, and the last message number. With it a message
 *  costs one statement instead of four. It is cleared when another process has written, and after a rollback
 *  (sqlite-batch.ts). @module */
import type { DatabaseSync } from 'node:sqlite';

/** The most addresses that are cached. */
const limit = 20_000;

/** The last number that was given, in the archive or before what had it was removed.
 *  @internal */
export const lastNumber = 'SELECT max(archive_id, coalesce((SELECT max(id) FROM archive), 0)) AS last FROM retired';

/** The cached ids.
 *  @internal */
export class IdCache {
  readonly #owners: Names;
  readonly #peers: Names;
  readonly #readLast: () => number;
  #last: number | undefined;

  constructor(database: DatabaseSync) {
    const findOwner = database.prepare('SELECT id FROM owner WHERE jid = ?');
    const makeOwner = database.prepare(`
      INSERT INTO owner (jid) SELECT :jid WHERE EXISTS (SELECT 1 FROM account WHERE jid = :jid) OR EXISTS (SELECT 1 FROM room WHERE jid = :jid) RETURNING id`);
    const findPeer = database.prepare('SELECT id FROM peer WHERE jid = ?');
    const makePeer = database.prepare('INSERT INTO peer (jid) VALUES (?) RETURNING id');
    const readLast = database.prepare(lastNumber);
    this.#owners = new Names(
      (jid) => findOwner.get(jid),
      (jid) => makeOwner.get({ jid }),
    );
    this.#peers = new Names(
      (jid) => findPeer.get(jid),
      (jid) => makePeer.get(jid),
    );
    this.#readLast = () => readLast.get()?.['last'] as number;
  }

  /** The number of the highest message that there ever was. */
  get last(): number {
    return (this.#last ??= this.#readLast());
  }

  set last(id: number) {
    this.#last = id;
  }

  /** The number of an account or a room, if it has an archive. */
  owner(jid: string): number | undefined {
    return this.#owners.find(jid);
  }

  /** The id of an account or a room, created if it has none; undefined when neither exists. */
  ensureOwner(jid: string): number | undefined {
    return this.#owners.findOrMake(jid);
  }

  /** The number of a bare address, if anybody has written with it. */
  peer(jid: string): number | undefined {
    return this.#peers.find(jid);
  }

  /** The id of a bare address, created if it has none. */
  ensurePeer(jid: string): number {
    return this.#peers.findOrMake(jid) as number;
  }

  forget(): void {
    this.#owners.known.clear();
    this.#peers.known.clear();
    this.#last = undefined;
  }
}

type Row = Record<string, unknown> | undefined;

class Names {
  readonly known = new Map<string, number>();
  readonly #read: (jid: string) => Row;
  readonly #make: (jid: string) => Row;

  constructor(read: (jid: string) => Row, make: (jid: string) => Row) {
    this.#read = read;
    this.#make = make;
  }

  find(jid: string): number | undefined {
    return this.known.get(jid) ?? this.#keep(jid, this.#read(jid));
  }

  findOrMake(jid: string): number | undefined {
    return this.find(jid) ?? this.#keep(jid, this.#make(jid));
  }

  #keep(jid: string, row: Row): number | undefined {
    if (row === undefined) return undefined;
    if (this.known.size >= limit) this.known.clear();
    const id = row['id'] as number;
    this.known.set(jid, id);
    return id;
  }
}
