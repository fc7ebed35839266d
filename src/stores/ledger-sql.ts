/** The SQL that both databases use for an account's log. An account without a ledger has the table `aside` in its
 *  place. The counters of `account` and `offline_exempt` count the open messages either way. An entry with `log` leaves
 *  them alone, since it must be cheap: they *catch up* at the next save, or before any other write. @module */

/** The archived messages that the counters of a row of `account` have yet to catch up with.
 *  @internal */
export const uncountedSql = `
  FROM archive WHERE archive.owner = (SELECT owner.id FROM owner WHERE owner.jid = account.jid)
    AND position > account.offline_sequence`;

const dialects = {
  sqlite: {
    list: 'json_group_array',
    range: 'json_object',
    had: 'json_array(name, json(ranges))',
    names: 'json_each(had)',
  },
  postgres: {
    list: 'jsonb_agg',
    range: 'jsonb_build_object',
    had: 'jsonb_build_array(name, ranges)',
    names: 'jsonb_array_elements_text(had::jsonb)',
  },
};

type Engine = keyof typeof dialects;

/** Selects the row of `ledger` that says the same as the tables `offline` and `aside`. Add a condition on `account`.
 *  @internal */
export function derivedLedgerSql(engine: Engine): string {
  const { list, range, had, names } = dialects[engine];
  // Neighbouring positions have the same distance from their ranks.
  const rangesByName = (rows: string): string => `(
    SELECT name, max(high) AS newest, ${list}(${range}('after', low - 1, 'upTo', high) ORDER BY low) AS ranges FROM (
      SELECT name, min(sequence) AS low, max(sequence) AS high FROM (
        SELECT name, sequence, sequence - row_number() OVER (PARTITION BY name ORDER BY sequence) AS run
        FROM (SELECT DISTINCT ${rows}) AS named) AS ranked
      GROUP BY name, run) AS runs
    GROUP BY name) AS sets`;
  const column = (value: string, rows: string): string =>
    `coalesce((SELECT CAST(${value} AS text) FROM ${rangesByName(rows)}), '[]')`;
  const waiting = `
    0 AS name, sequence FROM offline WHERE offline.account = account.id AND sequence <= offline_sequence
      AND (SELECT 1 FROM aside WHERE aside.account = offline.account AND aside.sequence = offline.sequence) IS NULL`;
  const own = 'WHERE aside.account = account.id';
  return `
    SELECT id AS account, offline_sequence AS head, ${column('ranges', waiting)} AS open,
      ${column('ranges', `0 AS name, sequence FROM aside ${own}`)} AS aside,
      ${column(`${list}(${had} ORDER BY newest, name)`, `value AS name, sequence FROM aside, ${names} ${own}`)} AS had
    FROM account`;
}

/** The statements that move what `aside` says of some accounts into ledgers.
 *  @param accounts a condition on the number of an account, without its left side
 *  @internal */
export const conversionSql = (engine: Engine, accounts: string): readonly string[] => [
  `INSERT INTO ledger (account, head, open, aside, had) ${derivedLedgerSql(engine)}
  WHERE id ${accounts} ON CONFLICT DO NOTHING`,
  `UPDATE offline SET aside_at = (
    SELECT at FROM aside WHERE aside.account = offline.account AND aside.sequence = offline.sequence)
  WHERE account ${accounts}
    AND (SELECT 1 FROM aside WHERE aside.account = offline.account AND aside.sequence = offline.sequence) = 1`,
  `DELETE FROM aside WHERE account ${accounts}`,
];

/** A migration that leaves the table `aside` empty. An account with nothing set aside needs no ledger, since all that
 *  it has is unreceived.
 *  @internal */
export const conversionOfAll = (engine: Engine): string =>
  `${conversionSql(engine, 'IN (SELECT account FROM aside)').join(';\n')};`;
