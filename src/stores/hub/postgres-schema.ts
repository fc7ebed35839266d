/** The tables of a hub in PostgreSQL, and the function that carries out its transactions. A transaction is one
 *  statement, so it works through any pool, and a process that hangs holds no row. @module */
import { withoutTimeouts } from '../../hub/storage/postgres-timeouts.ts';
import { stateOf } from '../postgres/failure.ts';
import { lockKeys } from '../postgres/ownership.ts';
import { checkVersion, SCHEMA_VERSION } from './database.ts';
import { reserved } from './keys.ts';

export type Query = (text: string, values?: unknown[]) => Promise<readonly Record<string, unknown>[]>;

export const FENCED_OUT = 'WS001';
const [NO_TABLE, NO_PRIVILEGE] = ['42P01', '42501'];

/** As with the server's fence, a write holds the owner's row until it commits: a new owner waits for it, and after that
 *  no write of the old one finds its epoch. Writes are numbered, so that one which was given up can't follow a later
 *  one. Each statement is planned once, perhaps while its table is empty, and must take its index all the same.
 *  @param number the SQL for the number of a log's entry */
const functionOf = (name: string, number: string): string => `
  CREATE OR REPLACE FUNCTION ${name}(_epoch text, _write bigint, _statements jsonb)
  RETURNS TABLE (statement int, key text, value text, number bigint, place bigint)
  LANGUAGE plpgsql SET enable_seqscan = off SET jit = off AS $$
  #variable_conflict use_column
  DECLARE _owner jsonb; _args jsonb; _name text;
  BEGIN
    IF _epoch IS NOT NULL THEN
      IF _write IS NULL THEN SELECT state INTO _owner FROM hub_states WHERE name = '${reserved.owner}';
      ELSE SELECT state INTO _owner FROM hub_states WHERE name = '${reserved.owner}' FOR UPDATE;
      END IF;
      IF _owner->>'epoch' IS DISTINCT FROM _epoch THEN
        RAISE 'the epoch is over' USING ERRCODE = '${FENCED_OUT}';
      END IF;
      IF (_owner->>'write')::bigint > _write THEN RAISE 'a later write has overtaken this one'; END IF;
      IF _write IS NOT NULL THEN
        UPDATE hub_states SET state = _owner || jsonb_build_object('write', _write) WHERE name = '${reserved.owner}';
      END IF;
    END IF;
    FOR _index IN 0 .. jsonb_array_length(_statements) - 1 LOOP
      _args := _statements->_index;
      _name := _args->>1;
      CASE _args->>0
      WHEN 'add' THEN
        INSERT INTO hub_messages (name, id, json) SELECT _name, _args->>2, _args->>3
        WHERE (SELECT count(*) FROM hub_messages WHERE name = _name) < (_args->>4)::bigint ON CONFLICT DO NOTHING;
      WHEN 'append' THEN
        INSERT INTO hub_messages (name, id, json, number) VALUES (_name, _args->>2, _args->>3, (_args->>4)::bigint)
        ON CONFLICT DO NOTHING;
      WHEN 'find' THEN
        RETURN QUERY SELECT _index, id, '', ${number}, position FROM hub_messages
        WHERE name = _name AND id = _args->>2;
      WHEN 'remove' THEN
        DELETE FROM hub_messages
        WHERE name = _name AND id = ANY (ARRAY(SELECT jsonb_array_elements_text((_args->>2)::jsonb)));
      WHEN 'trim' THEN
        DELETE FROM hub_messages WHERE name = _name AND ${number} BETWEEN (_args->>2)::bigint AND (_args->>3)::bigint;
      WHEN 'entries' THEN
        RETURN QUERY SELECT _index, id, hub_messages.json, ${number}, position FROM hub_messages
        WHERE name = _name AND ${number} BETWEEN (_args->>2)::bigint AND (_args->>3)::bigint;
      WHEN 'messages' THEN
        RETURN QUERY SELECT _index, id, hub_messages.json, ${number}, position FROM hub_messages WHERE name = _name;
      WHEN 'save' THEN
        INSERT INTO hub_states VALUES (_name, _args->>2) ON CONFLICT (name) DO UPDATE SET state = excluded.state;
      WHEN 'state' THEN
        RETURN QUERY SELECT _index, name, state, 0::bigint, 0::bigint FROM hub_states WHERE name = _name;
      WHEN 'deleteState' THEN DELETE FROM hub_states WHERE name = _name;
      WHEN 'join' THEN INSERT INTO hub_members VALUES (_name, _args->>2) ON CONFLICT DO NOTHING;
      WHEN 'leave' THEN DELETE FROM hub_members WHERE name = _name AND room = _args->>2;
      WHEN 'members' THEN RETURN QUERY SELECT _index, name, room, 0::bigint, 0::bigint FROM hub_members;
      WHEN 'heads' THEN
        RETURN QUERY SELECT _index, name, state,
          (SELECT max(${number}) FROM hub_messages WHERE name = hub_states.name), 0::bigint
        FROM hub_states WHERE starts_with(name, _name);
      END CASE;
    END LOOP;
  END $$`;

/** The functions that carry out a transaction. The second does without the column `number`, which only the owner of the
 *  tables can add. It can't append to a log, but reads those that a hub with more rights may write later. */
export const TRANSACT = { migrated: 'hub_transact', unmigrated: 'hub_transact_1' } as const;

/** One transaction. The lock makes a second first start wait, and the script then changes nothing for it. */
const MIGRATION = `
  SELECT pg_advisory_xact_lock(${lockKeys.hubSchema});
  CREATE TABLE IF NOT EXISTS hub_states (name text PRIMARY KEY, state text NOT NULL);
  CREATE TABLE IF NOT EXISTS hub_messages (
    position bigint GENERATED ALWAYS AS IDENTITY, name text, id text, json text NOT NULL, PRIMARY KEY (name, id)
  );
  CREATE TABLE IF NOT EXISTS hub_members (name text, room text, PRIMARY KEY (name, room));
  ALTER TABLE hub_messages ADD COLUMN IF NOT EXISTS number bigint;
  CREATE INDEX IF NOT EXISTS hub_log_entries ON hub_messages (name, number) WHERE number IS NOT NULL;
  ${functionOf(TRANSACT.migrated, 'number')};
  INSERT INTO hub_states VALUES ('${reserved.version}', '${SCHEMA_VERSION}') ON CONFLICT DO NOTHING`;

/** Fails unless the tables are there, and the role may read them. */
const WITHOUT_MIGRATION = `
  SELECT pg_advisory_xact_lock(${lockKeys.hubSchema});
  SELECT FROM hub_states, hub_messages, hub_members LIMIT 0;
  DO $do$ BEGIN
    IF to_regproc('${TRANSACT.unmigrated}') IS NULL THEN
      ${functionOf(TRANSACT.unmigrated, "(to_jsonb(hub_messages)->>'number')::bigint")};
    END IF;
  END $do$`;

/** The tables of a later schema on the search path are those of another hub. */
const VERSION = `
  SELECT state FROM hub_states
  WHERE name = $1 AND tableoid = to_regclass(quote_ident(current_schema) || '.hub_states')`;

/** Brings the schema up to date. If it is, this only reads.
 *  @returns the function to call; `unmigrated` for a role that may create objects, but doesn't own the tables
 *  @throws (rejects) Error if the schema is newer, or is older and the role may create nothing */
export async function migrate(query: Query): Promise<keyof typeof TRANSACT> {
  const [row] = await query(VERSION, [reserved.version]).catch((error: unknown) => {
    if (stateOf(error) === NO_TABLE || stateOf(error) === NO_PRIVILEGE) return [];
    throw error;
  });
  const version = Number(row?.['state'] ?? 0);
  checkVersion(version);
  if (version === SCHEMA_VERSION) return 'migrated';
  const refusalOf = (script: string): Promise<unknown> =>
    query(withoutTimeouts(script)).then(
      () => undefined,
      (error: unknown) => error,
    );
  const cause = await refusalOf(MIGRATION);
  if (cause === undefined) return 'migrated';
  if (stateOf(cause) !== NO_PRIVILEGE) throw cause as Error;
  if ((await refusalOf(WITHOUT_MIGRATION)) === undefined) return 'unmigrated';
  throw new Error(
    `This role can neither find nor create the tables of the hub (schema ${SCHEMA_VERSION}). Open the store once as `
      + "the database's owner, and grant the role access to hub_states, hub_messages and hub_members.",
    { cause },
  );
}
