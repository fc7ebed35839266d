/** Who owns a hub's tables in PostgreSQL. As a node of a cluster does, the owner renews a lease by the database's
 *  clock, which a process that hangs or is cut off loses. As a single server does, it also holds an advisory lock if it
 *  has a connection of its own, so that its death shows at once. Neither is needed for safety: that is the fence's job
 *  (postgres-schema.ts). @module */
import { hasLapsed, now, thisProcess } from '../postgres/ownership.ts';
import { reserved } from './keys.ts';
import type { Query } from './postgres-schema.ts';

const LEASE_MS = 10_000;
const RENEWAL_MS = 1_000;

/** The fields that a claim or a renewal writes. $2 is the epoch, and $3 whether the connection is to hold its lock. */
const RENEWED = `jsonb_build_object(
  'renewed', ${now},
  'isLocked', CASE WHEN $3 THEN pg_try_advisory_lock_shared(hashtextextended($2, 0)) ELSE false END)`;

/** A restart of the database ends all locks, and says nothing of their holders: it gives the owner a whole lease. */
const CLAIM = `
  INSERT INTO hub_states
  VALUES ($1, jsonb_build_object('epoch', $2::text, 'holder', $4::text, 'lease', ${LEASE_MS}) || ${RENEWED})
  ON CONFLICT (name) DO UPDATE SET state = excluded.state WHERE (
    SELECT epoch = $2 OR ${hasLapsed} OR (is_locked AND pg_try_advisory_xact_lock(hashtextextended(epoch, 0)))
    FROM (
      SELECT epoch, lease, greatest(renewed, started) AS renewed, "isLocked" AND renewed > started AS is_locked
      FROM jsonb_to_record(hub_states.state::jsonb)
          AS saved (epoch text, lease int, renewed bigint, "isLocked" boolean),
        (SELECT (extract(epoch FROM pg_postmaster_start_time()) * 1000)::bigint AS started) AS database
    ) AS owner
  ) RETURNING 1`;
const HOLDER = "SELECT state::jsonb->>'holder' AS holder FROM hub_states WHERE name = $1";
/** Only the owner's row is sure to be JSON that PostgreSQL can read, and CASE keeps the cast from any other. */
const IS_MINE = "name = $1 AND CASE WHEN name = $1 THEN state::jsonb->>'epoch' = $2 END";
const RENEW = `UPDATE hub_states SET state = state::jsonb || ${RENEWED} WHERE ${IS_MINE} RETURNING 1`;
const RELEASE = `DELETE FROM hub_states WHERE ${IS_MINE}`;

export class Lease {
  readonly #query: Query;
  readonly #takesLock: boolean;
  #epoch: string | undefined;
  #timer: NodeJS.Timeout | undefined;

  /** @param takesLock whether `query` uses one connection, which is the lease's alone */
  constructor(query: Query, takesLock: boolean) {
    this.#query = query;
    this.#takesLock = takesLock;
  }

  /** @returns the other owner, if there is one */
  async claim(epoch: string, onFenced: () => void): Promise<string | undefined> {
    this.#epoch = epoch;
    const taken = await this.#query(CLAIM, [reserved.owner, epoch, this.#takesLock, thisProcess()]);
    if (taken.length > 0) return void this.#renewLater(epoch, onFenced);
    const [owner] = await this.#query(HOLDER, [reserved.owner]);
    return (owner?.['holder'] as string | undefined) ?? 'another process';
  }

  /** Never rejects: a lease that can't be given back lapses. */
  async release(): Promise<void> {
    const epoch = this.#epoch;
    this.#epoch = undefined;
    clearTimeout(this.#timer);
    if (epoch !== undefined) await this.#query(RELEASE, [reserved.owner, epoch]).catch(() => {});
  }

  #renewLater(epoch: string, onFenced: () => void): void {
    if (epoch !== this.#epoch) return;
    const renew = async (): Promise<void> => {
      // During an outage the lease may still be this owner's.
      const rows = await this.#query(RENEW, [reserved.owner, epoch, this.#takesLock]).catch(() => undefined);
      if (rows?.length === 0) onFenced();
      else this.#renewLater(epoch, onFenced);
    };
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => void renew(), RENEWAL_MS).unref();
  }
}
