/** The functions that a node calls: those of every store, and those for shards and locks. Their names end in a
 *  digest of them all, so that a node that joins sees whether they are there. @module */
import { hash } from 'node:crypto';
import type { Connection } from '../connection.ts';
import { fenceFunction } from '../fence.ts';
import { now } from '../ownership.ts';
import { found } from '../procedure.ts';
import { functionsOf } from '../procedures.ts';

/** `home.take` answers the epoch, or null where the shard is somebody's. `above` is the last epoch that the node has
 *  seen: a standby that has taken over may know neither that nor the time. `lock.take` answers whether the lock was
 *  free. Each is sent with the `life` that asks.
 *  @internal */
export type IncarnationRequest =
  | { readonly op: 'home.take'; readonly shard: number; readonly above: number }
  | { readonly op: 'home.release'; readonly shard: number }
  | { readonly op: 'lock.take' | 'lock.release'; readonly account: string };

const ofShard = "shard = (r->'shard')::integer";
const doing = (statement: string): { readonly sql: string } => ({ sql: `BEGIN ${statement}; RETURN NULL; END` });

const script =
  fenceFunction('_life text', 'fence', 'life = _life')
  + functionsOf('shared', {
    'lock.take': {
      sql: found("INSERT INTO account_lock (account, life) VALUES (r->>'account', r->>'life') ON CONFLICT DO NOTHING"),
    },
    'lock.release': doing("DELETE FROM account_lock WHERE account = r->>'account' AND life = r->>'life'"),
    'home.take': {
      sql: `
      DECLARE _epoch bigint;
      BEGIN
        UPDATE home SET life = r->>'life', epoch = greatest(epoch + 1, (r->'above')::bigint + 1, ${now}) WHERE ${ofShard} AND life IS NULL RETURNING epoch INTO _epoch;
        RETURN to_jsonb(_epoch);
      END`,
    },
    'home.release': doing(`UPDATE home SET life = NULL WHERE ${ofShard} AND life = r->>'life'`),
  });

/** @internal */
export const digest = hash('sha256', script).slice(0, 12);

/** The name of the function that carries out a group of requests.
 *  @internal */
export const fencedFunction = `fenced_${digest}`;

/** Makes the functions of this release, and drops those that no node uses any more.
 *  @internal */
export async function installFunctions(connection: Connection): Promise<void> {
  const unused = await connection.rows<{ name: string }>(
    `
    SELECT oid::regprocedure::text AS name FROM pg_proc
    WHERE pronamespace = 'waystate'::regnamespace AND substring(proname FROM '_([0-9a-f]{12})$') NOT IN (SELECT functions FROM life UNION SELECT $1)`,
    digest,
  );
  if (unused.length > 0) await connection.run(`DROP FUNCTION ${unused.map(({ name }) => name).join()}`);
  if ((await connection.rows('SELECT WHERE to_regproc($1) IS NOT NULL', fencedFunction)).length > 0) return;
  const names = new Set(script.match(/(?<=FUNCTION "?)[\w.]+/g));
  await connection.run(script.replaceAll(/[\w.]+(?="?\()/g, (name) => (names.has(name) ? `${name}_${digest}` : name)));
}
