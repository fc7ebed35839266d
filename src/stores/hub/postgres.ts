/** `waystate/hub-postgres`: the store of a hub in PostgreSQL.
 *  @module waystate/hub-postgres */
import pg from 'pg';
import { systemClock } from '../../hub/platform.ts';
import type { HubOwnership, HubRoomLogs } from '../../hub/storage/capabilities.ts';
import type { HubStore } from '../../hub/store.ts';
import { isDoneWithin } from '../../support/deadline.ts';
import { lastRowsOf, withoutTimeouts } from '../../hub/storage/postgres-timeouts.ts';
import { stateOf } from '../postgres/failure.ts';
import { FencedOut, isWrite } from './database.ts';
import type { Database, Row } from './database.ts';
import { Lease } from './postgres-lease.ts';
import { FENCED_OUT, migrate, TRANSACT } from './postgres-schema.ts';
import type { Query } from './postgres-schema.ts';
import { sqlStore } from './sql-store.ts';

/** What the store uses of a `Pool` of the package `pg`.
 *  @public */
export interface PostgresPool {
  query(text: string, values?: unknown[]): Promise<{ readonly rows: readonly Record<string, unknown>[] }>;
}

/** The store of a hub in PostgreSQL.
 *  @public */
export interface PostgresHubStore extends Required<HubStore>, HubOwnership, HubRoomLogs {
  /** Ends the connections that the store has made; a pool of yours stays open. Call it after the hub has stopped. */
  close(): Promise<void>;
}

/** How long a call waits for a connection or an answer, in milliseconds: all later calls wait behind it. */
const PATIENCE_MS = 15_000;
/** The classes of SQLSTATE that one statement's data can cause: a bad value, a constraint, a limit, a trigger. */
const REFUSALS = /^(22|23|54|P0)/;

/** One connection, which is replaced when it breaks, and doesn't keep the process alive. */
function connectionTo(connectionString: string): pg.Pool {
  const patience = { connectionTimeoutMillis: PATIENCE_MS, query_timeout: PATIENCE_MS };
  const pool = new pg.Pool({ connectionString, max: 1, allowExitOnIdle: true, ...patience });
  // Without a listener, an idle connection that breaks would end the process.
  return pool.on('error', () => {});
}

async function announcedPidOf(pool: pg.Pool | undefined): Promise<number | null> {
  const client = await pool?.connect();
  client?.release();
  return (client as { readonly processID?: number } | undefined)?.processID ?? null;
}

/** A pool of the program may have no time limit of its own. */
const queryOf =
  (pool: PostgresPool): Query =>
  async (text, values) => {
    const answer = pool.query(text, values);
    if (await isDoneWithin(systemClock, PATIENCE_MS, answer)) return lastRowsOf(await answer);
    throw new Error(`PostgreSQL has not answered in ${PATIENCE_MS / 1_000} s`);
  };

/** A hub can't start without these reads, which grow with the store. Any other call is short, and is tried again. */
const LONG_READS: ReadonlySet<string> = new Set(['members', 'heads']);

const literalOf = (value: string | number | null): string => (value === null ? 'NULL' : pg.escapeLiteral(`${value}`));

function databaseOf(query: Query, lease: Lease, schema: keyof typeof TRANSACT): Database {
  let writes = 0;
  return {
    takesLogEntries: schema === 'migrated',
    async transact(statements, epoch) {
      const values = [epoch ?? null, statements.some(isWrite) ? ++writes : null, JSON.stringify(statements)];
      const call = `SELECT * FROM ${TRANSACT[schema]}`;
      const answer = statements.some(([name]) => LONG_READS.has(name))
        ? query(withoutTimeouts(`${call}(${values.map(literalOf).join()})`))
        : query(`${call}($1, $2, $3::text::jsonb)`, values);
      const rows = await answer.catch((error: unknown) => {
        throw stateOf(error) === FENCED_OUT ? new FencedOut() : error;
      });
      const answers = statements.map((): Row[] => []);
      for (const row of rows) answers[Number(row['statement'])]?.push(row);
      return answers;
    },
    isRefusal: (error) => REFUSALS.test(stateOf(error) ?? ''),
    claim: (epoch, onFenced) => lease.claim(epoch, onFenced),
    release: () => lease.release(),
  };
}

/** Opens a store for `createHub`, and creates or updates the tables `hub_states`, `hub_messages` and `hub_members` if
 *  need be. Otherwise the role needs only to read and write them. Each change is committed when its promise resolves.
 *  Of several hubs on these tables one is active, and the others wait. The URL may be that of a pooler in any mode.
 *  @param database a URL such as `postgres://chat@localhost/chat`, or a pool of yours
 *  @throws (rejects) what the database answers, why it can't be reached, or that its schema is newer
 *  @public
 *  @example
 *  // With a database: await postgresHubStore('postgres://chat@localhost/chat')
 *  const store = await postgresHubStore({ query: async () => ({ rows: [] }) });
 *  await store.members(); // [] */
export async function postgresHubStore(database: string | PostgresPool): Promise<PostgresHubStore> {
  const own = typeof database === 'string' ? [connectionTo(database), connectionTo(database)] : [];
  const [forCalls = database as PostgresPool, forLease = forCalls] = own;
  const disconnect = async (): Promise<void> => void (await Promise.all(own.map((pool) => pool.end())));
  const schema = await migrate(queryOf(forCalls)).catch(async (error: unknown) => {
    await disconnect();
    throw error;
  });
  const lease = new Lease(queryOf(forLease), () => announcedPidOf(own[1]));
  return sqlStore(databaseOf(queryOf(forCalls), lease, schema), async (flush) => {
    await flush();
    await lease.release();
    await disconnect();
  });
}
