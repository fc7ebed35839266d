/** The archives of accounts and rooms, in PL/pgSQL. Not here: what numbers mean (../archive.ts), how this is written
 *  (procedure.ts). @module */
import type { ArchivedMessage } from '../../core/store/archive-operations.ts';
import { firstAt, messageTimeSql, numbersIn, partsOf, periodOf, rangeOf, timeOfSql, toleranceMs } from '../archive.ts';
import { fitting } from '../operations.ts';
import { removalBatchSize } from '../sqlite/sqlite-archive.ts';
import { eventLineSql } from './events.ts';
import { lockKeys } from './ownership.ts';
import { define, found, pagingBy, texts } from './procedure.ts';
import type { ProceduresOf, Use } from './procedure.ts';

/** The last number that was given, in a query of `retired`.
 *  @internal */
export const lastNumber = 'greatest(archive_id, (SELECT max(id) FROM archive))';

const unusedPeers =
  'FROM peer WHERE id = ANY (_peers) AND (SELECT 1 FROM archive WHERE archive.peer = peer.id LIMIT 1) IS NULL';

const message =
  "id, concat_ws('/', (SELECT jid FROM peer WHERE peer.id = archive.peer), resource) AS peer, sender, xml, "
  + `former_id AS "formerId", ${messageTimeSql} AS at`;

/** Reads a page and counts, both by one index. With `owner = _owner` the planner may walk through the messages of
 *  everybody, since they are in the right order too. With `= ANY` the column stays a part of the order, which only one
 *  index has. */
function reading(condition: string, ...order: readonly string[]): string {
  const range = `FROM archive WHERE ${condition} AND id BETWEEN (r->'range'->0)::bigint AND _last`;
  const inPeriod = `${messageTimeSql} BETWEEN _start AND _end`;
  const counting = (rows: string): string =>
    `SELECT count(*) INTO _count FROM (SELECT ${rows} ORDER BY ${order.join()} `
    + "LIMIT (r->'countTo')::bigint + 1) AS counted;";
  // A count without a period needs only the index.
  return `
    ${pagingBy(`SELECT ${message} ${range} AND (_start IS NULL OR ${inPeriod})`, ...order)}
    IF r ? 'countTo' AND _start IS NULL THEN ${counting(range)}
    ELSIF r ? 'countTo' THEN ${counting(`${range} AND ${inPeriod}`)}
    END IF;`;
}

/** SQL that is needed only where other nodes write to the database too. */
const ifShared = (use: Use, sql: string): string => (use === 'shared' ? sql : '');

/** Keeps others from removing a row that this transaction is about to refer to.
 *  @internal */
export const held = (use: Use): string => ifShared(use, 'FOR KEY SHARE');

/** Has the sequence of a cluster go on where the archive ends. Nodes ask nothing else: to look for the last number
 *  would mean to pass all that others are writing.
 *  @internal */
export const startNumbers = `SELECT setval('archive_number', greatest(${lastNumber}, 1)) FROM retired`;

/** Draws so many numbers: sets `_last` to the highest one so far, committed or not, and raises `_id` to the last of
 *  the new ones. A sequence can't jump and count in one step, so that takes a lock; the block is undone to let go of it
 *  at once, which leaves the sequence and the variables as they are.
 *  @internal */
export const drawNumbers = (count: string): string => `
  BEGIN
    PERFORM pg_advisory_xact_lock(${lockKeys.number});
    _last := (SELECT last_value FROM archive_number);
    _id := setval('archive_number', greatest(_id, _last + ${count}));
    RAISE SQLSTATE 'WS002';
  EXCEPTION WHEN SQLSTATE 'WS002' THEN NULL;
  END;`;

/** @internal */
export const archiveFunctions = (use: Use): readonly string[] => [
  define(
    'is_archived(_jid text, _id bigint) RETURNS boolean',
    `
    BEGIN RETURN coalesce((SELECT owner FROM archive WHERE id = _id) = (SELECT id FROM owner WHERE jid = _jid), false); END`,
  ),
  // Removes messages, and the peers of whom nothing is left; what waits for an account gets its text.
  define(
    'remove_messages(_ids bigint[]) RETURNS bigint',
    `
    DECLARE _peers bigint[];
    BEGIN
      IF cardinality(_ids) = 0 THEN RETURN 0; END IF;
      UPDATE retired SET archive_id = ${lastNumber};
      ${ifShared(use, 'PERFORM FROM archive WHERE id = ANY (_ids) FOR UPDATE;')}
      PERFORM keep_open(_ids);
      UPDATE offline SET xml = (SELECT archive.xml FROM archive WHERE id = archived), archived = NULL WHERE archived = ANY (_ids) AND archived IS NOT NULL;
      WITH gone AS (DELETE FROM archive WHERE id = ANY (_ids) RETURNING peer) SELECT array_agg(DISTINCT peer) INTO _peers FROM gone;
      -- A peer that another transaction holds is getting a message. One that has just got it is seen by the next statement.
      ${ifShared(use, `_peers := ARRAY(SELECT id ${unusedPeers} FOR UPDATE SKIP LOCKED);`)}
      DELETE ${unusedPeers};
      RETURN cardinality(_ids);
    END`,
  ),
  // Removes the archived messages of deleted accounts and rooms.
  define(
    'clear_archives(_limit bigint) RETURNS bigint',
    `
    DECLARE _owner bigint; _count bigint := 0;
    BEGIN
      FOR _owner IN SELECT id FROM owner WHERE jid IS NULL LOOP
        _count := _count + remove_messages(ARRAY(SELECT id FROM archive WHERE owner = ANY (ARRAY[_owner]) ORDER BY owner, id LIMIT _limit - _count));
        EXIT WHEN _count >= _limit;
        DELETE FROM owner WHERE id = _owner;
      END LOOP;
      RETURN _count;
    END`,
  ),
  // Takes the archive from an address that has lost its account or its room.
  define(
    'leave_archive(_jid text) RETURNS void',
    `
    BEGIN
      UPDATE owner SET jid = NULL WHERE jid = _jid AND NOT EXISTS (SELECT FROM account WHERE jid = _jid);
      IF FOUND THEN PERFORM clear_archives(${removalBatchSize}); END IF;
    END`,
  ),
  // Answers an `ArchiveOutcome`; `r` is an entry.
  define(
    'append_entry(r jsonb) RETURNS jsonb',
    `
    DECLARE _jid text := r->>'owner'; _owner bigint; _peer bigint; _id bigint; _last bigint; _queued text;
    BEGIN
      SELECT (SELECT id FROM owner WHERE jid = _jid ${held(use)}), (SELECT id FROM peer WHERE jid = r->'peer'->>0 ${held(use)}),
        greatest(${use === 'alone' ? lastNumber : 0} + 1, (r->'least')::bigint)
      INTO _owner, _peer, _id FROM retired;
      IF _owner IS NULL THEN
        INSERT INTO owner (jid) SELECT _jid WHERE EXISTS (SELECT FROM account WHERE jid = _jid ${held(use)}) OR EXISTS (SELECT FROM room WHERE jid = _jid ${held(use)})
        ON CONFLICT (jid) DO UPDATE SET jid = excluded.jid RETURNING id INTO _owner;
        IF NOT FOUND THEN RETURN '"no-owner"'; END IF;
      END IF;
      ${ifShared(use, drawNumbers('1'))}
      IF r ? 'offline' THEN _queued := enqueue(_jid, (r->'at')::bigint, '', _id, r->'offline'); END IF;
      IF _queued = 'guarded' THEN RETURN '"guarded"'; END IF;
      IF _queued = 'full' AND (r->'offline'->'required')::boolean THEN RETURN '{"id": 0, "waits": false}'; END IF;
      IF _peer IS NULL THEN INSERT INTO peer (jid) VALUES (r->'peer'->>0) ON CONFLICT (jid) DO UPDATE SET jid = excluded.jid RETURNING id INTO _peer; END IF;
      INSERT INTO archive (id, owner, peer, resource, sender, xml, former_id, position, accepted)
      VALUES (_id, _owner, _peer, r->'peer'->>1, r->>'sender', r->>'xml', r->>'formerId',
        (r->'log'->'position')::bigint,
        CASE WHEN ${timeOfSql('_id')} - (r->'at')::bigint > ${toleranceMs} THEN (r->'at')::bigint END);
      -- An invitation has a row too, by which its room finds it.
      IF r->'log' ? 'room' THEN
        PERFORM write_row(id, (r->'log') || jsonb_build_object('at', r->'at', 'isExempt', true), _id)
        FROM account WHERE jid = _jid;
      END IF;
      IF r->'peer'->>0 = _jid THEN PERFORM mark_stale(_jid); END IF;
      IF r ? 'eventJson' THEN
        INSERT INTO event (at, lines) VALUES ((r->'at')::bigint, ${eventLineSql('_jid', '_id', "r->>'eventJson'")});
      END IF;
      RETURN jsonb_strip_nulls(jsonb_build_object('id', _id, 'waits', _queued = 'stored'));
    END`,
  ),
  // While there are few messages to sort them looks cheap, and the plan stays when there are many.
  define(
    'read_archive(r jsonb) RETURNS jsonb SET enable_sort = off',
    `
    DECLARE
      _owner bigint := (SELECT id FROM owner WHERE jid = r->>'owner'); _peer bigint := (SELECT id FROM peer WHERE jid = r->'with'->>0);
      _resource text := r->'with'->>1; _page jsonb[] := '{}'; _count bigint;
      _start bigint := (r->'period'->0)::bigint; _end bigint := (r->'period'->1)::bigint;
      _last bigint := (r->'range'->1)::bigint;
    BEGIN
      IF EXISTS (SELECT FROM jsonb_array_elements(r->'numbers') WHERE NOT is_archived(r->>'owner', value::bigint)) THEN RETURN NULL; END IF;
      IF (r->'hasEnd')::boolean THEN
        _last := coalesce((
          SELECT id FROM archive WHERE owner = ANY (ARRAY[_owner]) AND accepted <= _end
            AND id > _last AND id < coalesce((r->'before')::bigint, ${Number.MAX_SAFE_INTEGER})
          ORDER BY owner DESC, id DESC LIMIT 1), _last);
      END IF;
      IF r ? 'formerId' THEN
        r := r || jsonb_build_object('ids', ARRAY(
          SELECT id FROM archive WHERE former_id = r->>'formerId' AND owner = _owner));
      END IF;
      IF r ? 'ids' THEN ${reading(`id = ANY (${texts('ids')}::bigint[]) ` + `AND (NOT r ? 'with' OR ` + 'peer = _peer) AND (_resource ' + 'IS NULL OR resource = _resource)', 'id')}
      ELSIF _resource IS NOT NULL THEN ${reading('peer = ANY (ARRAY[_peer]) AND owner ' + '= _owner AND resource = _resource', 'archive.peer', 'id')}
      ELSIF r ? 'with' THEN ${reading('peer = ANY (ARRAY[_peer]) AND owner = _owner', 'archive.peer', 'id')}
      ELSE ${reading('owner = ANY (ARRAY[_owner])', 'owner', 'id')}
      END IF;
      RETURN jsonb_build_object('rows', _page, 'count', _count);
    END`,
  ),
];

/** @internal */
export const archiveProcedures: ProceduresOf<'archive'> = {
  'archive.append': {
    send: ({ entries }) => ({
      entries: entries.map((entry) => ({ ...entry, peer: partsOf(entry.peer), least: firstAt(entry.at) })),
    }),
    sql: "BEGIN RETURN to_jsonb(ARRAY(SELECT append_entry(jsonb_array_elements(r->'entries')))); END",
  },
  'archive.read': {
    send: (query) => ({
      numbers: numbersIn(query),
      range: rangeOf(query),
      period: periodOf(query),
      hasEnd: query.end !== undefined,
      ...(query.with !== undefined && { with: partsOf(query.with) }),
    }),
    sql: 'BEGIN RETURN read_archive(r); END',
    reply: (page: { rows: ArchivedMessage[]; count: number | null } | null, query) => {
      if (page === null) return null;
      const [messages, more] = fitting(page.rows, query);
      return { messages, more, ...(page.count !== null && { count: page.count }) };
    },
  },
  'archive.replace': {
    sql: found("UPDATE archive SET xml = r->>'xml' WHERE id = (r->'id')::bigint AND is_archived(r->>'owner', id)"),
  },
  'archive.expire': {
    send: ({ before }) => ({
      before: firstAt(before),
      time: Math.min(Math.max(Math.ceil(before), 0), Number.MAX_SAFE_INTEGER),
    }),
    sql: `
      DECLARE _limit bigint := (r->'limit')::bigint; _count bigint;
      BEGIN
        -- Whoever removes messages has this row. Another node that is at it goes on until none is left, or else the next expiry does.
        PERFORM FROM retired FOR UPDATE SKIP LOCKED;
        IF NOT FOUND THEN RETURN '0'; END IF;
        _count := clear_archives(_limit);
        _count := _count + clear_nodes(_limit - _count);
        _count := _count + remove_messages(ARRAY(
          SELECT id FROM archive WHERE id < (r->'before')::bigint ORDER BY id LIMIT _limit - _count));
        _count := _count + remove_messages(ARRAY(
          SELECT id FROM archive WHERE accepted < (r->'time')::bigint ORDER BY accepted LIMIT _limit - _count));
        _count := _count + expire_texts((r->'time')::bigint, _limit - _count);
        RETURN to_jsonb(_count + expire_events((r->'time')::bigint, _limit - _count));
      END`,
  },
};
