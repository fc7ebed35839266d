/** Who owns a hub's tables in PostgreSQL. As a node of a cluster does, the owner renews a lease by the database's
 *  clock, which a process that hangs or is cut off loses. Each statement stands alone, so a pooler may give it to any
 *  session. An owner with a server process of its own also names that, so that its death shows at once. Safety is the
 *  fence's job (postgres-schema.ts). @module */
import { hasLapsed, now, thisProcess } from '../postgres/ownership.ts';
import { FencedOut } from './database.ts';
import { reserved } from './keys.ts';
import type { Query } from './postgres-schema.ts';

const LEASE_MS = 10_000;
const RENEWAL_MS = 1_000;

/** The fields that a claim or a renewal writes. $3 is the process id that the connection was told at its login. A
 *  pooler tells one of its own making, and its server processes say nothing of its clients. */
const RENEWED = `jsonb_build_object('renewed', ${now}, 'backend', CASE WHEN pg_backend_pid() = $3 THEN $3 END)`;

/** A restart of the database ends all processes, and says nothing of their clients: it gives the owner a whole
 *  lease. */
const CLAIM = `
  INSERT INTO hub_states
  VALUES ($1, jsonb_build_object('epoch', $2::text, 'holder', $4::text, 'lease', ${LEASE_MS}) || ${RENEWED})
  ON CONFLICT (name) DO UPDATE SET state = excluded.state WHERE (
    SELECT epoch = $2 OR ${hasLapsed} OR (has_backend AND NOT EXISTS (SELECT FROM pg_stat_get_activity(backend)))
    FROM (
      SELECT epoch, lease, backend, greatest(renewed, started) AS renewed,
        backend IS NOT NULL AND renewed > started AS has_backend
      FROM jsonb_to_record(hub_states.state::jsonb) AS saved (epoch text, lease int, renewed bigint, backend int),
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
  readonly #announcedPid: () => Promise<number | null>;
  #epoch: string | undefined;
  #timer: NodeJS.Timeout | undefined;

  /** @param announcedPid gives the process id that the connection of `query` was told; null if it is not the lease's
   *  alone */
  constructor(query: Query, announcedPid: () => Promise<number | null>) {
    this.#query = query;
    this.#announcedPid = announcedPid;
  }

  /** @returns the other owner, if there is one */
  async claim(epoch: string, onFenced: () => void): Promise<string | undefined> {
    this.#epoch = epoch;
    const pid = await this.#announcedPid();
    if (epoch !== this.#epoch) throw new FencedOut();
    const taken = await this.#query(CLAIM, [reserved.owner, epoch, pid, thisProcess()]);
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
      const renewal = this.#announcedPid().then((pid) => this.#query(RENEW, [reserved.owner, epoch, pid]));
      // During an outage the lease may still be this owner's.
      const rows = await renewal.catch(() => undefined);
      if (rows?.length === 0) onFenced();
      else this.#renewLater(epoch, onFenced);
    };
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => void renew(), RENEWAL_MS).unref();
  }
}
