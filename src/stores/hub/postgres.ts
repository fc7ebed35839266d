/** `waystate/hub-postgres`: the store of a hub in PostgreSQL.
 *  @module waystate/hub-postgres */
import pg from 'pg';
import type { HubStore } from '../../../machines/hub/store.ts';
import { keyOf, textOf } from './keys.ts';

/** What the store uses of a `Pool` of the package `pg`.
 *  @public */
export interface PostgresPool {
  query(text: string, values?: unknown[]): Promise<{ readonly rows: readonly Record<string, unknown>[] }>;
}

/** The store of a hub in PostgreSQL.
 *  @public */
export interface PostgresHubStore extends Required<HubStore> {
  /** Ends the connections that the store has made; a pool of yours stays open. Call it after the hub has stopped. */
  close(): Promise<void>;
}

const SCHEMA = `
  CREATE TABLE IF NOT EXISTS hub_states (name text PRIMARY KEY, state text NOT NULL);
  CREATE TABLE IF NOT EXISTS hub_messages (
    position bigint GENERATED ALWAYS AS IDENTITY, name text, id text, json text NOT NULL, PRIMARY KEY (name, id)
  );
  CREATE TABLE IF NOT EXISTS hub_members (name text, room text, PRIMARY KEY (name, room))`;

const ADD = `
  WITH added AS (
    INSERT INTO hub_messages (name, id, json)
    SELECT $1, $2, $3 WHERE (SELECT count(*) FROM hub_messages WHERE name = $1) < $4
    ON CONFLICT DO NOTHING RETURNING 1
  )
  SELECT 1 FROM added UNION ALL SELECT 1 FROM hub_messages WHERE name = $1 AND id = $2`;
const SAVE = 'INSERT INTO hub_states VALUES ($1, $2) ON CONFLICT (name) DO UPDATE SET state = excluded.state';
const JOIN = 'INSERT INTO hub_members VALUES ($1, $2) ON CONFLICT DO NOTHING';
const LEAVE = 'DELETE FROM hub_members WHERE name = $1 AND room = $2';

/** How long a call waits for a connection or an answer, in milliseconds: a user's later calls wait behind it. */
const PATIENCE_MS = 30_000;

function poolFor(connectionString: string): pg.Pool {
  const pool = new pg.Pool({ connectionString, connectionTimeoutMillis: PATIENCE_MS, query_timeout: PATIENCE_MS });
  // The pool replaces an idle connection that breaks. Without a listener the process would end.
  return pool.on('error', () => {});
}

/** Opens a store for `createHub`, and creates the tables `hub_states`, `hub_messages` and `hub_members` if need be.
 *  Each change is committed when its promise resolves. Two hubs need two databases or schemas.
 *  @param database a URL such as `postgres://chat@localhost/chat`, or a pool of yours
 *  @throws (rejects) what the database answers, or why it can't be reached
 *  @public
 *  @example
 *  // With a database: await postgresHubStore('postgres://chat@localhost/chat')
 *  const store = await postgresHubStore({ query: async () => ({ rows: [] }) });
 *  await store.members(); // [] */
export async function postgresHubStore(database: string | PostgresPool): Promise<PostgresHubStore> {
  const own = typeof database === 'string' ? poolFor(database) : undefined;
  const pool: PostgresPool = own ?? (database as PostgresPool);
  const ask = async (text: string, ...values: unknown[]) => (await pool.query(text, values)).rows;
  const change = async (text: string, ...values: unknown[]): Promise<void> => void (await ask(text, ...values));
  try {
    await pool.query(SCHEMA);
  } catch (error) {
    await own?.end();
    throw error;
  }
  return {
    add: async (user, { id, json }, limit) => (await ask(ADD, keyOf(user), keyOf(id), json, limit)).length > 0,
    remove: (user, ids) =>
      change('DELETE FROM hub_messages WHERE name = $1 AND id = ANY ($2)', keyOf(user), ids.map(keyOf)),
    save: (user, state) => change(SAVE, keyOf(user), state),
    async load(user) {
      const [[saved], messages] = await Promise.all([
        ask('SELECT state FROM hub_states WHERE name = $1', keyOf(user)),
        ask('SELECT id, json FROM hub_messages WHERE name = $1 ORDER BY position', keyOf(user)),
      ]);
      return {
        state: saved?.['state'] as string | undefined,
        messages: messages.map(({ id, json }) => ({ id: textOf(id), json: String(json) })),
      };
    },
    deleteState: (user) => change('DELETE FROM hub_states WHERE name = $1', keyOf(user)),
    setMember: (user, room, isMember) => change(isMember ? JOIN : LEAVE, keyOf(user), keyOf(room)),
    members: async () =>
      (await ask('SELECT name, room FROM hub_members')).map(({ name, room }) => [textOf(name), textOf(room)] as const),
    close: async () => own?.end(),
  };
}
