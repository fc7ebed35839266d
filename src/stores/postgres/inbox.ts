/** The requests for an account's log, in PL/pgSQL. Not here: what they mean (core/store/inbox-operations.ts), what
 *  other requests need too (logs.ts). @module */
import type { LogMessage } from '../../core/store/inbox-operations.ts';
import { messageTimeSql } from '../archive.ts';
import { rangesOf } from '../../../machines/inbox/ranges.ts';
import { ledgerIn, listedIn, loadedLedger, logPage, mayDeferBounds, mostChecked, rowOf } from '../ledger.ts';
import type { Found, LedgerRow } from '../ledger.ts';
import { held } from './archive.ts';
import { entriesInRange, forRanges, lastUncounted, openRanges, ownerId, within } from './logs.ts';
import { accountId, define, planning, type ProceduresOf, type Use } from './procedure.ts';

const listOf = (condition: string): string => `array_agg(sequence) FILTER (WHERE ${condition})`;
const surplusOf = (positions: string): string => `${positions}[:greatest(0, cardinality(${positions}) - _limit)]`;

/** @internal */
export const inboxFunctions = (use: Use): readonly string[] => [
  // Gives a position a row, unless it has one; `r` is an `UnsavedText`.
  define(
    'write_row(_account bigint, r jsonb, _archived bigint) RETURNS void',
    `
    DECLARE _position bigint := (r->'position')::bigint;
    BEGIN
      INSERT INTO offline (account, sequence, at, xml, archived, room, shared)
      VALUES (_account, _position, (r->'at')::bigint, coalesce(r->>'xml', ''), _archived, r->>'room',
        CASE WHEN r ? 'shared' THEN hold_text(r || (r->'shared')) END)
      ON CONFLICT DO NOTHING;
      IF FOUND AND r ? 'isExempt' THEN
        INSERT INTO offline_exempt VALUES (_account, _position, exempt_of(_account) + 1);
      END IF;
    END`,
  ),
  // Whether there is a row behind `agreedUpTo` (../ledger.ts) of a ledger and the saved one.
  define(
    `changes_rows(_ledger ledger) RETURNS boolean ${planning}`,
    `
    DECLARE _open bigint[] := bounds_of(${openRanges}); _aside bigint[] := bounds_of(_ledger.aside::jsonb);
      _agreed bigint;
    BEGIN
      _ledger := ledger_of(_ledger.account);
      SELECT min(least(own, saved)) INTO _agreed FROM (
        SELECT * FROM unnest(_open, bounds_of(${openRanges}))
        UNION ALL SELECT * FROM unnest(_aside, bounds_of(_ledger.aside::jsonb))) AS bound (own, saved)
      WHERE own IS DISTINCT FROM saved;
      RETURN (SELECT 1 FROM offline WHERE account = _ledger.account AND sequence > _agreed LIMIT 1) IS NOT NULL;
    END`,
  ),
  // As `rowSaver` (../sqlite/sqlite-inbox.ts).
  define(
    'save_rows(r jsonb, _ledger ledger, _owner bigint) RETURNS bigint SET enable_sort = off SET jit = off',
    `
    DECLARE
      _account bigint := _ledger.account; _limit bigint := (r->'aside'->'limit')::bigint; _text jsonb;
      _open bigint[] := bounds_of(${openRanges}); _aside bigint[] := bounds_of(_ledger.aside::jsonb);
      _received bigint[]; _reopened bigint[]; _expired bigint[]; _unnamed bigint[]; _direct bigint[]; _of_rooms bigint[];
      _position bigint; _archived bigint; _surplus bigint[]; _since bigint := ceil((r->'aside'->'since')::numeric);
      _stored bigint[] := positions_in(_account, _owner, r->'positions', ${Number.MAX_SAFE_INTEGER});
    BEGIN
      FOR _text IN
        SELECT value FROM jsonb_array_elements(r->'texts') WHERE (value->'position')::bigint <> ALL (_stored)
      LOOP PERFORM write_row(_account, _text, NULL); END LOOP;
      ${forRanges(
        "r->'lasting'",
        `INSERT INTO offline (account, sequence, at, xml, archived)
        SELECT _account, position, ${messageTimeSql}, '', id FROM archive WHERE ${entriesInRange}
        ORDER BY position ${held(use)} ON CONFLICT DO NOTHING;
        UPDATE offline SET aside_at = (r->'lastingAt')::bigint
        WHERE account = _account AND sequence > _after AND sequence <= _to;`,
      )}
      SELECT ${listOf('NOT is_open AND NOT is_aside')}, ${listOf('is_open AND shared IS NOT NULL AND room IS NOT NULL')},
        ${listOf('is_aside AND is_over')}, ${listOf('is_aside AND NOT is_over AND shared IS NOT NULL AND room IS NULL')},
        ${listOf('is_aside AND NOT is_over AND archived IS NULL AND room IS NULL AND shared IS NULL')},
        ${listOf('is_aside AND NOT is_over AND archived IS NULL AND (room IS NOT NULL OR shared IS NOT NULL)')}
      INTO _received, _reopened, _expired, _unnamed, _direct, _of_rooms FROM (
        SELECT sequence, archived, room, shared,
          ${within('sequence', '_open')} AS is_open, ${within('sequence', '_aside')} AS is_aside,
          coalesce(aside_at, at) < _since OR shared IS NOT NULL AND room IS NULL
            AND (SELECT expiry_at >= 0 FROM offline_text WHERE id = shared) IS NOT TRUE AS is_over
        FROM offline WHERE account = _account ORDER BY sequence OFFSET 0) AS own;
      IF _received IS NOT NULL THEN
        FOR _position, _archived IN
          SELECT sequence, archived FROM offline
          WHERE account = _account AND sequence = ANY (_received) AND archived + 0 IS NOT NULL ORDER BY sequence
        LOOP
          UPDATE archive SET position = _position WHERE id = _archived AND position IS NULL;
        END LOOP;
        PERFORM remove_rows(_account, _received);
      END IF;
      IF _reopened IS NOT NULL THEN
        UPDATE offline SET room = NULL WHERE account = _account AND sequence = ANY (_reopened);
      END IF;
      IF _unnamed IS NOT NULL THEN _expired := _expired || name_rooms(_account, _unnamed); END IF;
      _surplus := '{}'::bigint[] || ${surplusOf('_direct')} || ${surplusOf('_of_rooms')};
      PERFORM forget_positions(_account, _owner, _expired || _surplus) WHERE cardinality(_expired || _surplus) > 0;
      RETURN cardinality(_surplus);
    END`,
  ),
];

/** @internal */
export const inboxProcedures: ProceduresOf<'inbox'> = {
  'inbox.save': {
    send: (request) => ({
      ledger: rowOf(request.ledger),
      positions: rangesOf(request.texts.map(({ position }) => position)),
      mayDefer: mayDeferBounds(request.ledger),
      ...listedIn(request),
    }),
    sql: `
      DECLARE _ledger ledger := jsonb_populate_record(NULL::ledger, r->'ledger'); _last bigint; _owner bigint;
        _saves_rows boolean := r->'texts' <> '[]' OR r->'lasting' <> '[]'; _given_up bigint := 0;
      BEGIN
        UPDATE account SET offline_sequence = greatest(offline_sequence, _ledger.head), offline_waiting = 0
        WHERE jid = r->>'account' RETURNING id, offline_sequence INTO _ledger.account, _last;
        IF NOT FOUND THEN RETURN '0'; END IF;
        IF NOT _saves_rows AND (SELECT 1 FROM offline WHERE account = _ledger.account LIMIT 1) IS NOT NULL THEN
          _saves_rows := CASE WHEN r->'mayDefer' = 'true' THEN changes_rows(_ledger) ELSE true END;
        END IF;
        UPDATE ledger SET head = _ledger.head, open = _ledger.open, aside = _ledger.aside, had = _ledger.had
        WHERE account = _ledger.account;
        IF NOT FOUND THEN INSERT INTO ledger SELECT _ledger.*; END IF;
        -- Most saves of a chat end here.
        IF NOT _saves_rows AND _ledger.open = '[]' AND _last = _ledger.head THEN RETURN '0'; END IF;
        _owner := ${ownerId};
        IF _saves_rows THEN
          _given_up := save_rows(r, _ledger, _owner);
          PERFORM recount(_ledger, _owner);
        ELSE PERFORM count_open(_ledger, _owner);
        END IF;
        RETURN to_jsonb(_given_up);
      END`,
  },
  'inbox.load': {
    sql: `
      DECLARE _account bigint; _owner bigint := ${ownerId}; _last bigint; _ledger ledger; _rooms record;
      BEGIN
        SELECT id, coalesce(${lastUncounted}, offline_sequence) INTO _account, _last
        FROM account WHERE jid = r->>'account';
        IF NOT FOUND THEN RETURN NULL; END IF;
        _ledger := ledger_of(_account);
        _rooms := of_rooms(_account, bounds_of(${openRanges}));
        RETURN jsonb_build_object('ledger', _ledger, 'head', _last,
          'open', positions_in(_account, _owner, ${openRanges}, ${Number.MAX_SAFE_INTEGER}),
          'aside', positions_in(_account, _owner, _ledger.aside::jsonb, ${mostChecked}),
          'events', _rooms._events, 'invitations', _rooms._invitations);
      END`,
    reply: (found: (Found & { ledger: LedgerRow; head: number }) | null) =>
      found && loadedLedger(ledgerIn(found.ledger), found.head, found),
  },
  'inbox.read': {
    sql: `BEGIN RETURN to_jsonb(messages_in(r, ${accountId}, ${ownerId}, r->'positions')); END`,
    reply: (messages: LogMessage[], { positions, maxBytes }) => logPage(messages, positions, maxBytes),
  },
};
