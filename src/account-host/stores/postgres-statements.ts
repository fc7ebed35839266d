/** The SQL of the store of `createAccounts` in PostgreSQL. Each change is one statement. What the store notes for
 *  itself has reserved keys in `saved`, so that the tables and a role's grants stay as they are. @module */

/** The keys of the accounts are JSON strings, so these can't be among them. */
const [OWNER, LAST_APPEND] = [`'["owner"]'`, `'["last append"]'`];
const NO_ACCOUNT = `'""'`;

/** Takes the store. The lock waits for the writes under way, and later ones see the new epoch.
 *  @param epoch only letters and digits, since DO takes no parameters */
export const claimOf = (prefix: string, epoch: string): string => `DO $$ BEGIN
  LOCK TABLE ${prefix}saved IN EXCLUSIVE MODE;
  INSERT INTO ${prefix}saved VALUES (${NO_ACCOUNT}, ${OWNER}, '"${epoch}"')
  ON CONFLICT (account, key) DO UPDATE SET text = excluded.text;
  END $$`;

/** Deletes the messages whose time is over.
 *  @param now in milliseconds since the epoch */
export const expiryOf = (prefix: string, now: number): string =>
  `DELETE FROM ${prefix}stored WHERE expires <= ${Number(now)}`;

export function statementsOf(prefix: string) {
  const [stored, saved] = [`${prefix}stored`, `${prefix}saved`];
  // Gives the note of her last append the nonce $4, which ends its count of what is set aside. Like `append`, it locks
  // the note before any message, so the two can't deadlock.
  const noted = `noted AS (INSERT INTO ${saved} AS present SELECT $1, ${LAST_APPEND}, '{' || $4::text || ',"ids":[]}'
    WHERE EXISTS (SELECT FROM ${stored} WHERE account = $1) ON CONFLICT (account, key)
    DO UPDATE SET text = regexp_replace(present.text, '"nonce":"[^"]*"', $4::text) RETURNING 1)`;
  const ranges = `noted, unnest($2::bigint[], $3::bigint[]) AS ranges (low, high)
    WHERE account = $1 AND sequence > low AND sequence <= high`;
  // $2 is the writer's epoch, or null if it has not asked to be the only one.
  const fence = `fence AS (SELECT $2::text IS NULL
    OR EXISTS (SELECT FROM ${saved} WHERE account = ${NO_ACCOUNT} AND key = ${OWNER} AND text = $2) AS allowed)`;
  return {
    // IF NOT EXISTS would need the right to create tables also where they exist.
    create: `DO $$ BEGIN IF to_regclass('${stored}') IS NULL THEN
      CREATE TABLE ${stored} (account text, sequence bigint GENERATED ALWAYS AS IDENTITY, message text NOT NULL,
        had text[], expires double precision, PRIMARY KEY (account, sequence));
      CREATE TABLE ${saved} (account text, key text, text text NOT NULL, PRIMARY KEY (account, key));
      END IF; END $$`,
    lastAppend: `SELECT text FROM ${saved} WHERE account = $1 AND key = ${LAST_APPEND}`,
    countWaiting: `SELECT count(*) AS count FROM ${stored} WHERE account = $1 AND had IS NULL`,
    // With a plain limit, the planner would read and sort all her rows wherever it believes that she has few.
    aside: `SELECT sequence FROM ${stored} WHERE account = $1 AND had IS NOT NULL AND sequence >= $2
      ORDER BY sequence LIMIT (SELECT $3::bigint)`,
    // It writes only if the user's last append is still $3, and so only one of two attempts does. The lock on that row
    // also commits her sequences in order, or a receipt for a range could cover a message that nobody has read.
    append: `WITH ${fence},
      swapped AS (INSERT INTO ${saved} AS present SELECT $1, ${LAST_APPEND}, $4 FROM fence WHERE allowed
        ON CONFLICT (account, key) DO UPDATE SET text = excluded.text WHERE present.text = $3 RETURNING 1),
      trimmed AS (DELETE FROM ${stored} USING swapped WHERE account = $1 AND sequence = ANY ($8::bigint[])),
      added AS (INSERT INTO ${stored} (account, message, had, expires)
        SELECT $1, message, string_to_array(had, chr(10)), CASE WHEN had IS NOT NULL THEN $7::double precision END
        FROM swapped, unnest($5::text[], $6::text[]) WITH ORDINALITY AS given (message, had, place) ORDER BY place)
      SELECT (SELECT count(*) FROM swapped) AS count FROM fence WHERE allowed`,
    forgetAppend: `DELETE FROM ${saved} WHERE account = $1 AND key = ${LAST_APPEND}`,
    forgetAppends: `DELETE FROM ${saved} WHERE key = ${LAST_APPEND}`,
    trim: `DELETE FROM ${stored} WHERE account = $1 AND sequence IN
      (SELECT sequence FROM ${stored} WHERE account = $1 AND had IS NOT NULL ORDER BY sequence DESC OFFSET $2)`,
    load: `SELECT sequence, message, had FROM ${stored}
      WHERE account = $1 AND sequence > $2 AND (expires IS NULL OR expires > $3) ORDER BY sequence LIMIT $4`,
    delete: `WITH ${noted} DELETE FROM ${stored} USING ${ranges}`,
    setAside: `WITH ${noted} UPDATE ${stored} SET had = array_append(had, $5::text) FROM ${ranges}
      AND array_position(had, $5::text) IS NULL`,
    save: `WITH ${fence},
      given AS (SELECT key, text FROM fence, unnest($3::text[], $4::text[]) AS given (key, text) WHERE allowed),
      gone AS (DELETE FROM ${saved} WHERE account = $1 AND key IN (SELECT key FROM given WHERE text IS NULL)),
      added AS (INSERT INTO ${saved} SELECT $1, key, text FROM given WHERE text IS NOT NULL
        ON CONFLICT (account, key) DO UPDATE SET text = excluded.text)
      SELECT allowed FROM fence WHERE allowed`,
    restore: `SELECT account, key, text FROM ${saved} WHERE key NOT IN (${OWNER}, ${LAST_APPEND})`,
  };
}
