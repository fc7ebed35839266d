/** The logs of accounts, in PL/pgSQL: what the requests for stored messages and archives need of them, as in
 *  ../sqlite/sqlite-logs.ts. Whoever counts holds the account's row, since another node may expire its archive
 *  meanwhile. Not here: the requests for a log (inbox.ts), the counters' rule (../ledger-sql.ts). @module */
import { messageTimeSql } from '../archive.ts';
import { uncountedSql } from '../ledger-sql.ts';
import { define, planning } from './procedure.ts';

const most = Number.MAX_SAFE_INTEGER;

/** The last position of a row of `account`, if its counters lack that; otherwise NULL.
 *  @internal */
export const lastUncounted = `(SELECT position ${uncountedSql} ORDER BY position DESC LIMIT 1)`;

/** The number of the archive of the account that a request names.
 *  @internal */
export const ownerId = "(SELECT id FROM owner WHERE jid = r->>'account')";

/** The ranges of `_ledger` that no client has received.
 *  @internal */
export const openRanges = `(_ledger.open::jsonb || jsonb_build_object('after', _ledger.head, 'upTo', ${most}))`;

/** Whether a position is within the result of `bounds_of`; a binary search.
 *  @internal */
export const within = (position: string, bounds: string): string => `width_bucket(${position} - 1, ${bounds}) % 2 = 1`;

/** Runs statements with `_after` and `_to` for each of some ranges, in their order.
 *  @internal */
export const forRanges = (ranges: string, statements: string): string => `
  DECLARE _after bigint; _to bigint;
  BEGIN
    FOR _after, _to IN
      SELECT (value->'after')::bigint, (value->'upTo')::bigint FROM jsonb_array_elements(${ranges}) ORDER BY 1
    LOOP ${statements} END LOOP;
  END;`;

/** The archived messages of `_owner` in such a range.
 *  @internal */
export const entriesInRange = 'owner = _owner AND position > _after AND position <= _to';
const rowsInRange = 'account = _account AND sequence > _after AND sequence <= _to';

/** The settings that keep a plan on the index of positions. Sorting is cheap while the archive is empty. */
const byIndex = 'SET enable_sort = off SET jit = off';

/** @internal */
export const logFunctions: readonly string[] = [
  define(
    'bounds_of(_ranges jsonb) RETURNS bigint[] IMMUTABLE',
    `
    BEGIN
      RETURN ARRAY(SELECT bound.value::bigint FROM jsonb_array_elements(_ranges) AS one, jsonb_each(one.value) AS bound
        ORDER BY 1);
    END`,
  ),
  // The saved ledger, or else `emptyLedger` (../ledger.ts).
  define(
    'ledger_of(_account bigint) RETURNS ledger STABLE',
    `
    DECLARE _ledger ledger;
    BEGIN
      SELECT * INTO _ledger FROM ledger WHERE account = _account;
      IF FOUND THEN RETURN _ledger; END IF;
      RETURN ROW(_account, 0::bigint, '[]'::text, '[]'::text, '[]'::text);
    END`,
  ),
  // The positions with a text, in their order.
  define(
    `positions_in(_account bigint, _owner bigint, _ranges jsonb, _limit bigint) RETURNS bigint[] ${planning}`,
    `
    DECLARE _found bigint[] := '{}';
    BEGIN
      ${forRanges(
        '_ranges',
        `_found := _found || ARRAY(
          (SELECT sequence FROM offline WHERE ${rowsInRange} ORDER BY sequence LIMIT _limit)
          UNION (SELECT position FROM archive WHERE ${entriesInRange} ORDER BY position LIMIT _limit) ORDER BY 1);
        IF cardinality(_found) >= _limit THEN RETURN _found[:_limit]; END IF;`,
      )}
      RETURN _found;
    END`,
  ),
  // Reads messages until there is one more than `maxBytes` has room for, as `paging` does.
  define(
    `messages_in(r jsonb, _account bigint, _owner bigint, _ranges jsonb) RETURNS jsonb[] ${planning}`,
    `
    DECLARE _page jsonb[] := '{}'; _length bigint := 0; _row record; _from bigint := coalesce((r->'after')::bigint, 0);
    BEGIN
      ${forRanges(
        '_ranges',
        `_after := greatest(_after, _from);
        LOOP
          _after := least(
            (SELECT sequence FROM offline WHERE ${rowsInRange} ORDER BY sequence LIMIT 1),
            (SELECT position FROM archive WHERE ${entriesInRange} ORDER BY position LIMIT 1));
          EXIT WHEN _after IS NULL;
          SELECT sequence, offline.at, archived, entry.former_id AS "formerId",
            coalesce(entry.xml, addressed(event.xml, r->>'account'), offline.xml) AS xml, aside_at AS "asideAt",
            coalesce(offline.room, event.room) AS room, shared IS NULL OR offline.room IS NULL OR expiry_at >= 0 AS lasts
          INTO _row FROM offline
          LEFT JOIN LATERAL (SELECT * FROM archive WHERE id = archived LIMIT 1) AS entry ON true
          LEFT JOIN LATERAL (SELECT * FROM offline_text WHERE id = shared LIMIT 1) AS event ON true
          WHERE account = _account AND sequence = _after;
          IF NOT FOUND THEN
            SELECT position, ${messageTimeSql}, id, former_id, xml, NULL, NULL, true
            INTO _row.sequence, _row.at, _row.archived, _row."formerId", _row.xml, _row."asideAt", _row.room, _row.lasts
            FROM archive WHERE owner = _owner AND position >= _after ORDER BY position LIMIT 1;
          END IF;
          CONTINUE WHEN _row.lasts IS NOT TRUE;
          _page := _page || jsonb_strip_nulls(to_jsonb(_row) - 'lasts');
          _length := _length + length(_row.xml);
          IF cardinality(_page) > 1 AND _length > (r->'maxBytes')::numeric THEN RETURN _page; END IF;
        END LOOP;`,
      )}
      RETURN _page;
    END`,
  ),
  // Which of some open positions are rooms' events, and which are exempt otherwise.
  define(
    `of_rooms(_account bigint, _open bigint[], OUT _events bigint[], OUT _invitations bigint[]) ${planning}`,
    `
    BEGIN
      _events := '{}';
      FOR _n IN 1 .. cardinality(_open) BY 2 LOOP
        _events := _events || ARRAY(
          SELECT sequence FROM offline WHERE account = _account AND sequence > _open[_n] AND sequence <= _open[_n + 1]
            AND shared + 0 IS NOT NULL);
      END LOOP;
      _invitations := ARRAY(
        SELECT sequence FROM offline_exempt WHERE account = _account AND ${within('sequence', '_open')});
    END`,
  ),
  // Counts the archived positions beyond the counters, and answers whether there were any.
  define(
    `catch_up(_jid text) RETURNS boolean ${byIndex}`,
    `
    DECLARE _account bigint;
    BEGIN
      SELECT id INTO _account FROM account WHERE jid = _jid AND ${lastUncounted} IS NOT NULL FOR NO KEY UPDATE;
      IF NOT FOUND THEN RETURN false; END IF;
      UPDATE account SET offline_sequence = coalesce(${lastUncounted}, offline_sequence),
        offline_waiting = offline_waiting + (SELECT count(*) ${uncountedSql})
      WHERE id = _account;
      RETURN true;
    END`,
  ),
  // Counts the open messages anew, if no row has changed.
  define(
    `count_open(_ledger ledger, _owner bigint) RETURNS void ${byIndex}`,
    `
    BEGIN
      UPDATE account SET offline_sequence = coalesce(${lastUncounted}, offline_sequence),
        offline_waiting = cardinality(positions_in(id, _owner, ${openRanges}, ${most}))
      WHERE id = _ledger.account;
    END`,
  ),
  // The same after a change of rows, some of which may be exempt.
  define(
    `recount(_ledger ledger, _owner bigint) RETURNS void ${byIndex}`,
    `
    DECLARE _account bigint := _ledger.account; _rooms record;
    BEGIN
      DELETE FROM offline_exempt WHERE account = _account
        AND (SELECT 1 FROM offline WHERE account = _account AND sequence = offline_exempt.sequence) IS NULL;
      _rooms := of_rooms(_account, bounds_of(${openRanges}));
      UPDATE offline_exempt SET total = cardinality(_rooms._invitations) WHERE account = _account AND sequence = (
        SELECT sequence FROM offline_exempt WHERE account = _account ORDER BY sequence DESC LIMIT 1);
      UPDATE account SET offline_shared = cardinality(_rooms._events)
      WHERE id = _account AND offline_shared <> cardinality(_rooms._events);
      PERFORM count_open(_ledger, _owner);
    END`,
  ),
  define(
    'remove_rows(_account bigint, _positions bigint[]) RETURNS void',
    `
    DECLARE _texts bigint[];
    BEGIN
      WITH gone AS (DELETE FROM offline WHERE account = _account AND sequence = ANY (_positions) RETURNING shared)
      SELECT array_agg(shared) INTO _texts FROM gone WHERE shared IS NOT NULL;
      IF _texts IS NOT NULL THEN PERFORM release_texts(_texts); END IF;
    END`,
  ),
  // Takes positions out for good. The counters stay.
  define(
    `forget_positions(_account bigint, _owner bigint, _positions bigint[]) RETURNS void ${byIndex}`,
    `
    BEGIN
      -- This comes first, since it waits for an expiry that is copying one of the texts into a row.
      UPDATE archive SET position = NULL WHERE id = ANY (ARRAY(
        SELECT id FROM unnest(_positions) AS meant, LATERAL (
          SELECT id FROM archive WHERE owner = _owner AND position BETWEEN meant AND meant ORDER BY position
        ) AS entry));
      PERFORM remove_rows(_account, _positions);
    END`,
  ),
  // Copies the texts of those among some archived messages that are open.
  define(
    'keep_open(_ids bigint[]) RETURNS void',
    `
    DECLARE _row record;
    BEGIN
      FOR _row IN
        SELECT archive.id, own.id AS account, own.jid FROM archive, LATERAL (
          SELECT id, jid FROM account WHERE jid = (SELECT jid FROM owner WHERE id = archive.owner) LIMIT 1) AS own
        WHERE archive.id = ANY (_ids) AND position + 0 IS NOT NULL AND coalesce((
          SELECT position > head OR open <> '[]' AND ${within('position', 'bounds_of(open::jsonb)')}
          FROM ledger WHERE account = own.id), true)
      LOOP
        PERFORM catch_up(_row.jid);
        INSERT INTO offline (account, sequence, at, xml)
        SELECT _row.account, position, ${messageTimeSql}, xml FROM archive WHERE id = _row.id ON CONFLICT DO NOTHING;
      END LOOP;
    END`,
  ),
];
