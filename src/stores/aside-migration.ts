/** The migration, for both databases, that moves what the table `aside` says into ledgers. No message changes its
 *  number, which is its position. Once released it is never edited. @module */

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

/** Selects the ledger of each row of `account`. */
function ledgersSql(engine: Engine): string {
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

/** An account with nothing set aside needs no ledger, since all that it has is unreceived.
 *  @internal */
export const asideMigration = (engine: Engine): string => `
  INSERT INTO ledger (account, head, open, aside, had) ${ledgersSql(engine)}
  WHERE id IN (SELECT account FROM aside) ON CONFLICT DO NOTHING;
  UPDATE offline SET aside_at = aside.at FROM aside
  WHERE aside.account = offline.account AND aside.sequence = offline.sequence;
  DROP TABLE aside;`;
