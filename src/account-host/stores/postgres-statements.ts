/** The SQL of the store of `createAccounts` in PostgreSQL. Each change is one statement. The ledgers have a reserved
 *  key in `saved`, so that the tables and a role's grants are those of the first release. @module */

/** The keys of the accounts are JSON strings, so these can't be among them. */
const [OWNER, LEDGER] = [`'["owner"]'`, `'["ledger"]'`];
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
  // Releases up to 0.10.0 have the bare name in `stored`, and may still be running. A log's rows have it in brackets.
  const ofLog = `'[' || $1 || ']'`;
  const within = (lows: string, highs: string): string => `unnest(${lows}::bigint[], ${highs}::bigint[])
    AS ranges (low, high) WHERE account = ${ofLog} AND sequence > low AND sequence <= high`;
  // $2 is the writer's epoch, or null if it has not asked to be the only one.
  const fence = `fence AS (SELECT $2::text IS NULL
    OR EXISTS (SELECT FROM ${saved} WHERE account = ${NO_ACCOUNT} AND key = ${OWNER} AND text = $2) AS allowed)`;
  // Has a row if the ledger $4 has replaced one that begins with $3. Either is null for no ledger. Only one of two
  // writers can do so, and the other changes no message.
  const present = `allowed AND account = $1 AND key = ${LEDGER} AND starts_with(text, $3::text)`;
  const swapped = `${fence},
    inserted AS (INSERT INTO ${saved} SELECT $1, ${LEDGER}, $4::text FROM fence
      WHERE allowed AND $3::text IS NULL AND $4::text IS NOT NULL ON CONFLICT DO NOTHING RETURNING 1),
    updated AS (UPDATE ${saved} SET text = $4 FROM fence WHERE ${present} AND $4::text IS NOT NULL RETURNING 1),
    deleted AS (DELETE FROM ${saved} USING fence WHERE ${present} AND $4::text IS NULL RETURNING 1),
    swapped AS (TABLE inserted UNION ALL TABLE updated UNION ALL TABLE deleted)`;
  const insert = `INSERT INTO ${stored} (account, sequence, message, expires) OVERRIDING SYSTEM VALUE`;
  const answer = 'SELECT (SELECT count(*) FROM swapped) AS count FROM fence WHERE allowed';
  return {
    // IF NOT EXISTS would need the right to create tables also where they exist.
    create: `DO $$ BEGIN IF to_regclass('${stored}') IS NULL THEN
      CREATE TABLE ${stored} (account text, sequence bigint GENERATED ALWAYS AS IDENTITY, message text NOT NULL,
        had text[], expires double precision, PRIMARY KEY (account, sequence));
      CREATE TABLE ${saved} (account text, key text, text text NOT NULL, PRIMARY KEY (account, key));
      END IF; END $$`,
    loadLedger: `SELECT text FROM ${saved} WHERE account = $1 AND key = ${LEDGER}`,
    readTexts: `SELECT sequence, message FROM ${stored}, ${within('$2', '$3')} AND (expires IS NULL OR expires > $4)`,
    saveLedger: `WITH ${swapped},
      added AS (${insert} SELECT ${ofLog}, sequence, message, expires
        FROM swapped, unnest($5::bigint[], $6::text[], $7::double precision[]) AS given (sequence, message, expires)
        ON CONFLICT (account, sequence) DO UPDATE SET message = excluded.message, expires = excluded.expires),
      removed AS (DELETE FROM ${stored} USING swapped, ${within('$8', '$9')}),
      expiring AS (UPDATE ${stored} SET expires = $12 FROM swapped, ${within('$10', '$11')})
      ${answer}`,
    releasedUsers: `SELECT DISTINCT account FROM ${stored} WHERE account NOT LIKE '[%'`,
    releasedRows: `SELECT sequence, had FROM ${stored} WHERE account = $1 ORDER BY sequence`,
    migrate: `WITH ${swapped},
      taken AS (DELETE FROM ${stored} USING swapped WHERE account = $1 AND sequence = ANY ($5::bigint[])
        RETURNING sequence, message, expires),
      added AS (${insert} SELECT ${ofLog}, sequence + $6, message, expires FROM taken)
      ${answer}`,
    // The note of a release up to 0.10.0 has a user's name, which `removeUser` would leave.
    forgetAppends: `DELETE FROM ${saved} WHERE key = '["last append"]'`,
    save: `WITH ${fence},
      given AS (SELECT key, text FROM fence, unnest($3::text[], $4::text[]) AS given (key, text) WHERE allowed),
      gone AS (DELETE FROM ${saved} WHERE account = $1 AND key IN (SELECT key FROM given WHERE text IS NULL)),
      added AS (INSERT INTO ${saved} SELECT $1, key, text FROM given WHERE text IS NOT NULL
        ON CONFLICT (account, key) DO UPDATE SET text = excluded.text)
      SELECT allowed FROM fence WHERE allowed`,
    restore: `SELECT account, key, text FROM ${saved} WHERE key NOT LIKE '[%'`,
  };
}
