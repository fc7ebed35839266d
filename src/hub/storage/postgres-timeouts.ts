/** The timeouts that an operator can set for a role or a database of PostgreSQL. They are meant for other programs,
 *  and would end a backup, a migration or a start. The stores of the server and of accounts use this too, so it
 *  imports nothing. @module */

/** Gives the `name` of each timeout that the server has: `transaction_timeout` came with PostgreSQL 17. */
export const TIMEOUTS = `
  SELECT name FROM unnest(ARRAY['statement_timeout', 'lock_timeout', 'transaction_timeout',
    'idle_in_transaction_session_timeout', 'idle_session_timeout']) AS name
  WHERE current_setting(name, true) IS NOT NULL`;

/** A script that runs statements without parameters in one transaction, with no timeout. The session keeps its
 *  settings, so it may be a pooler's or the embedder's. */
export const withoutTimeouts = (sql: string): string =>
  `SELECT set_config(name, '0', true) FROM (${TIMEOUTS}) AS timeouts; ${sql}`;

/** The rows of a query's last statement. For a script, `pg` gives an array of results. */
export const lastRowsOf = <Row>(result: { readonly rows: readonly Row[] }): readonly Row[] =>
  [result].flat().at(-1)?.rows ?? [];
