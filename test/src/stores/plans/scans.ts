/** Which statements of the stores may read a growing table without a key, and why. A scan is any access whose index
 *  doesn't begin with a column that the statement fixes, so a range or an ordered walk with a limit is one too.
 *  @module */

export type Engine = 'sqlite' | 'postgres';

/** An access without a key in the plan of a statement. */
export interface Scan {
  readonly table: string;
  readonly statement: string;
  /** Whether an inequality bounds it in an index. */
  readonly isRange: boolean;
}

/** The tables that don't grow with the accounts, rooms or messages: they have one row, or one for each shard, cluster
 *  node or domain. Any other table counts as growing. */
const bounded = ['origin', 'retired', 'waystate_version', 'shard', 'life', 'account_count'];

/** A scan that is allowed. Each engine's entry is a part of the statement's text. */
interface Allowed extends Partial<Record<Engine, string | string[]>> {
  readonly table: string;
  /** The reason holds only for a range, so the same statement is rejected when it has lost its index. */
  readonly isRange?: true;
  readonly reason: string;
}

const both = (...parts: string[]) => ({ sqlite: parts, postgres: parts });

const highest = 'The highest number is the last entry of the index.';
const batch = 'A batch of the oldest rows, which are the first entries of the index.';

const allowed: readonly Allowed[] = [
  { table: 'archive', ...both('(SELECT max(id) FROM archive)'), reason: highest },
  { table: 'archive', ...both('SELECT min(at) AS at'), reason: 'The lowest values are the first of their indexes.' },
  { table: 'event', sqlite: '(SELECT max(number) FROM event)', reason: highest },
  { table: 'peer', sqlite: 'ifnull(max(id), 0) FROM peer', postgres: '(SELECT max(id) FROM peer)', reason: highest },
  {
    table: 'archive',
    ...both('FROM archive WHERE id < ', 'FROM archive WHERE accepted < '),
    isRange: true,
    reason: batch,
  },
  { table: 'offline_text', ...both('FROM offline_text WHERE expiry_at < '), isRange: true, reason: batch },
  { table: 'event', ...both('SELECT number FROM event ORDER BY'), reason: batch },
  { table: 'event_batch', ...both('SELECT id FROM event_batch WHERE at < '), isRange: true, reason: batch },
  { table: 'idempotency', ...both('FROM idempotency WHERE at < '), isRange: true, reason: batch },
  {
    table: 'event',
    sqlite: 'SELECT number, at, lines FROM event ORDER BY number',
    postgres: 'SELECT * FROM event ORDER BY number',
    reason: 'The reader stops when its page is full.',
  },
  {
    table: 'event_batch',
    ...both('FROM event_batch ORDER BY at'),
    reason: 'The sender of webhooks reads its backlog when it begins.',
  },
  {
    table: 'note',
    ...both('SELECT DISTINCT shard FROM note'),
    reason: 'A start recovers from all notes. They are about the sessions and messages that were under way.',
  },
  {
    table: 'account',
    sqlite: "FROM account WHERE substr(jid, instr(jid, '@') + 1) = ? ORDER BY jid",
    postgres: "FROM account WHERE substr(jid, strpos(jid, '@') + 1) = r->>'domain' ORDER BY jid",
    reason: 'account.list asks for all accounts.',
  },
  {
    table: 'account',
    sqlite: 'AND jid > :after ORDER BY jid LIMIT :limit',
    postgres: 'AND jid > _after ORDER BY jid LIMIT _limit',
    isRange: true,
    reason: 'A page of accounts ends at its limit. Only a search passes others: no index finds a part of a name.',
  },
  {
    table: 'account',
    sqlite: 'SELECT count(*) AS total FROM account WHERE',
    postgres: 'SELECT count(*) FROM account WHERE jid LIKE',
    reason: 'The total of a search, if it has several pages.',
  },
  {
    table: 'peer',
    sqlite: 'FROM peer WHERE last > ?',
    postgres: 'FROM peer AS known, LATERAL',
    reason: 'It is taken only where the store has fewer peers than the owner has new messages.',
  },
  {
    table: 'room',
    ...both('SELECT listing FROM room WHERE substr('),
    reason: 'room.list asks for all rooms.',
  },
  {
    table: 'room',
    sqlite: 'FROM room WHERE jid > :after AND jid <= :last',
    postgres: "FROM room WHERE jid > r->>'after' AND jid <= _last",
    isRange: true,
    reason: 'A search reads the rooms of one page, whose last address the index of listings has given.',
  },
  {
    table: 'members',
    sqlite: 'SELECT user AS key, room AS value FROM members',
    reason: 'A hub keeps all memberships in memory, and reads them when it starts.',
  },
  {
    table: 'states',
    sqlite: 'WHERE user >= prefix AND user <',
    isRange: true,
    reason: "A hub's start reads the heads of its logs.",
  },
  {
    table: 'hub_states',
    postgres: 'WHERE starts_with(name, _name)',
    reason: 'As for states in SQLite. Only the collation C makes it a range.',
  },
  { table: 'hub_members', postgres: 'FROM hub_members', reason: 'As for members in SQLite.' },
];

const oneLine = (text: string): string => text.replaceAll(/\s+/g, ' ').trim();
const partsOf = (entry: Allowed, engine: Engine): string[] => [entry[engine] ?? []].flat();

const covers = (entry: Allowed, part: string, { table, statement, isRange }: Scan): boolean =>
  entry.table === table && (isRange || entry.isRange === undefined) && oneLine(statement).includes(part);

/** The scans of growing tables that have no reason, each once. */
export function unlisted(engine: Engine, scans: readonly Scan[]): string[] {
  const isListed = (scan: Scan): boolean =>
    bounded.includes(scan.table)
    || allowed.some((entry) => partsOf(entry, engine).some((part) => covers(entry, part, scan)));
  const found = scans.filter((scan) => !isListed(scan));
  return [...new Set(found.map(({ table, statement }) => `${table}: ${oneLine(statement)}`))];
}

/** The entries that match no scan any more, and so would only hide a later one. */
export const outdated = (engine: Engine, scans: readonly Scan[]): string[] =>
  allowed.flatMap((entry) =>
    partsOf(entry, engine)
      .filter((part) => !scans.some((scan) => covers(entry, part, scan)))
      .map((part) => `${entry.table}: ${part}`),
  );
