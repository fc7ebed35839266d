/** The messages that wait for an account, and those that are set aside, in PL/pgSQL. Not here: how that is written
 *  (procedure.ts), setting them aside (aside.ts). @module */
import { exemptSql } from '../conversations.ts';
import type { OfflinePage, StoreReply } from '../../core/store/store.ts';
import { ledgerIn, offlinePage, type LedgerRow } from '../ledger.ts';
import { notArchived, pageOf } from '../operations.ts';
import { lastUncounted, openRanges, ownerId } from './logs.ts';
import { accountId, define, found, paging, planning, refuse } from './procedure.ts';
import type { ProceduresOf } from './procedure.ts';

/** @param order that of the index which is to be used */
const finding = (scope: string, order: string): string => `
  RETURN to_jsonb(ARRAY(
    SELECT jsonb_build_object('account', (SELECT jid FROM account WHERE id = offline.account), 'sequence', sequence)
    FROM offline WHERE ${scope} AND shared IS NULL
      AND strpos(coalesce((SELECT archive.xml FROM archive WHERE id = archived), xml), r->>'part') > 0
    ORDER BY ${order}));`;

/** @internal */
export const offlineFunctions = [
  define(`exempt_of(_account bigint) RETURNS bigint ${planning}`, `BEGIN RETURN ${exemptSql('_account')}; END`),
  // Takes the messages that wait no longer out of the count of those that are exempt.
  define(
    'release_exempt(_account bigint, _from bigint, _to bigint) RETURNS void SET enable_sort = off',
    `
    DECLARE _total bigint := exempt_of(_account); _count bigint;
    BEGIN
      IF _total = 0 THEN RETURN; END IF;
      DELETE FROM offline_exempt WHERE account = _account AND sequence BETWEEN _from AND _to;
      GET DIAGNOSTICS _count = ROW_COUNT;
      UPDATE offline_exempt SET total = _total - _count WHERE account = _account AND sequence = (
        SELECT sequence FROM offline_exempt WHERE account = _account ORDER BY sequence DESC LIMIT 1);
    END`,
  ),
  // archive.ts says why a condition has `= ANY`.
  define(
    `find_offline(r jsonb) RETURNS jsonb ${planning}`,
    `
    DECLARE _account bigint := ${accountId}; _room text := r->>'room';
    BEGIN
      IF _room IS NULL THEN ${finding('account = _account AND archived IS NULL AND room IS NULL', 'sequence')}
      ELSIF r ? 'account' THEN ${finding('room = ANY (ARRAY[_room]) AND account = _account', 'room, sequence')}
      ELSE ${finding('room = ANY (ARRAY[_room])', 'room, account, sequence')}
      END IF;
    END`,
  ),
  // Answers as `offline.append` does; `r` has its `limit`, `screened` and `aside`, and the number of a `shared` text.
  define(
    'enqueue(_jid text, _at bigint, _xml text, _archived bigint, r jsonb) RETURNS text',
    `
    DECLARE _account bigint; _sequence bigint; _screened integer := coalesce((r->'screened')::boolean, false)::integer; _aside boolean := r ? 'aside';
    BEGIN
      UPDATE account SET offline_sequence = offline_sequence + 1,
        offline_waiting = offline_waiting + (NOT _aside)::integer,
        offline_shared = offline_shared + (r ? 'shared' AND NOT _aside)::integer
      WHERE jid = _jid AND guarded <= _screened AND (_aside OR offline_waiting < (r->'limit')::bigint
        OR NOT r ? 'countsExempt' AND offline_waiting - offline_shared - exempt_of(id) < (r->'limit')::bigint)
        AND ${lastUncounted} IS NULL
      RETURNING id, offline_sequence INTO _account, _sequence;
      IF NOT FOUND THEN
        IF catch_up(_jid) THEN RETURN enqueue(_jid, _at, _xml, _archived, r); END IF;
        RETURN coalesce((SELECT CASE WHEN guarded > _screened THEN 'guarded' ELSE 'full' END FROM account WHERE jid = _jid), 'no-account');
      END IF;
      INSERT INTO offline (account, sequence, at, xml, archived, room, shared)
      VALUES (_account, _sequence, _at, _xml, _archived, r->>'room', (r->'shared')::bigint);
      IF r ? 'isExempt' THEN INSERT INTO offline_exempt VALUES (_account, _sequence, exempt_of(_account) + 1); END IF;
      IF _aside THEN
        IF r ? 'shared' THEN PERFORM set_aside_shared(_account, _sequence, _sequence); END IF;
        PERFORM set_aside(_account, _sequence, _sequence, r->'aside');
        PERFORM expire_aside(_account, r->'aside');
      END IF;
      RETURN 'stored';
    END`,
  ),
];

const itsText = `coalesce(
  (SELECT archive.xml FROM archive WHERE id = archived),
  (SELECT addressed(offline_text.xml, r->>'account') FROM offline_text WHERE id = shared), xml)`;

const itsAside =
  "(SELECT jsonb_build_object('had', had::jsonb, 'at', "
  + 'aside.at) FROM aside WHERE aside.account = offline.account AND aside.sequence = offline.sequence)';

/** @internal */
export const offlineProcedures: ProceduresOf<'offline'> = {
  'offline.append': {
    sql: `
      BEGIN
        -- Or an expiry on another node could take the text away, unaware of this message.
        IF r ? 'archived' THEN PERFORM FROM archive WHERE id = (r->'archived')::bigint FOR KEY SHARE; END IF;
        IF r ? 'archived' AND NOT is_archived(r->>'account', (r->'archived')::bigint) THEN RETURN NULL; END IF;
        RETURN to_jsonb(enqueue(r->>'account', (r->'at')::bigint, r->>'xml', (r->'archived')::bigint, r));
      END`,
    reply: (outcome: StoreReply<'offline.append'> | null, { account, archived = 0 }) =>
      outcome ?? refuse(notArchived(account, archived)),
  },
  'offline.share': {
    sql: `
      DECLARE _terms jsonb := r - 'accounts' - 'xml' - 'room' || '{"countsExempt": true}'; _text bigint; _jid text;
        _outcomes text[] := '{}'; _at bigint := (r->'at')::bigint;
      BEGIN
        FOR _jid IN SELECT jsonb_array_elements_text(r->'accounts') LOOP
          -- A message that is set aside may be forgotten at once, and its text with it.
          IF _text IS NULL OR r ? 'aside' THEN
            _text := hold_text(r);
            _terms := _terms || jsonb_build_object('shared', _text);
          END IF;
          _outcomes := array_append(_outcomes, enqueue(_jid, _at, '', NULL, _terms));
        END LOOP;
        IF _outcomes[cardinality(_outcomes)] IS DISTINCT FROM 'stored' THEN PERFORM release_texts(ARRAY[_text]); END IF;
        RETURN to_jsonb(_outcomes);
      END`,
  },
  'offline.read': {
    send: ({ maxBytes }) => ({ limit: Infinity, maxLength: maxBytes }),
    sql: `
      DECLARE _page jsonb[] := '{}'; _account bigint := ${accountId};
        _after bigint := coalesce((r->'after')::bigint, 0); _had bigint; _waiting bigint; _start bigint;
        _ledger ledger;
      BEGIN
        PERFORM FROM account WHERE id = _account
          AND coalesce((SELECT head FROM ledger WHERE account = _account), ${lastUncounted}) IS NOT NULL;
        IF FOUND THEN
          _ledger := ledger_of(_account);
          RETURN jsonb_build_object('ledger', _ledger, 'messages', messages_in(r, _account, ${ownerId},
            ${openRanges} || CASE WHEN r ? 'after' THEN _ledger.aside::jsonb ELSE '[]' END));
        END IF;
        IF r ? 'resource' AND r ? 'after' THEN
          -- The search in the text is the quick one, and may also match across two names.
          SELECT sequence INTO _had FROM aside WHERE account = _account AND sequence > _after
            AND CASE WHEN strpos(had, (r->'resource')::text) > 0 THEN had::jsonb @> (r->'resource') END
          ORDER BY sequence DESC LIMIT 1;
          SELECT min(sequence) INTO _waiting FROM (
            SELECT sequence FROM offline WHERE account = _account AND sequence > _after
            EXCEPT SELECT sequence FROM aside WHERE account = _account AND sequence > _after) AS waiting;
          SELECT max(sequence) INTO _start FROM aside WHERE account = _account AND sequence > _after
            AND sequence <= least(_had, _waiting, ${Number.MAX_SAFE_INTEGER});
        END IF;
        ${paging(`
          SELECT sequence, at, ${itsText} AS xml, archived,
            (SELECT former_id FROM archive WHERE id = archived) AS "formerId", ${itsAside} AS aside FROM offline
          WHERE account = _account AND sequence > coalesce(_start, _after)
            AND (shared IS NULL OR room IS NULL OR (SELECT expiry_at >= 0 FROM offline_text WHERE id = shared))
            AND (r ? 'after' OR ${itsAside} IS NULL) ORDER BY sequence`)}
        RETURN jsonb_build_object('messages', to_jsonb(_page))
          || jsonb_strip_nulls(jsonb_build_object('start', _start, 'lastHad', _had));
      END`,
    reply: ({ ledger, ...page }: Omit<OfflinePage, 'more'> & { ledger?: LedgerRow }, { maxBytes }) =>
      ledger ? offlinePage(page.messages, ledgerIn(ledger), maxBytes) : { ...page, ...pageOf(page.messages, maxBytes) },
  },
  'offline.remove': {
    sql: `
      DECLARE _account bigint; _from bigint; _to bigint; _waited bigint := 0; _shared bigint; _released bigint := 0;
        _texts bigint[];
      BEGIN
        PERFORM catch_up(r->>'account');
        SELECT id, offline_shared INTO _account, _shared FROM account WHERE jid = r->>'account';
        PERFORM remove_positions(r, _account) FROM ledger WHERE account = _account AND NOT r ? 'aside';
        IF FOUND THEN RETURN NULL; END IF;
        FOR _from, _to IN
          SELECT (value->'after')::bigint + 1, (value->'upTo')::bigint FROM jsonb_array_elements(r->'ranges')
        LOOP
          PERFORM release_exempt(_account, _from, _to);
          IF _shared > 0 THEN
            SELECT _released + count(shared) INTO _released FROM offline
            WHERE account = _account AND sequence BETWEEN _from AND _to AND room IS NULL;
            IF r ? 'aside' THEN _waited := _waited + set_aside_shared(_account, _from, _to); END IF;
          END IF;
          IF r ? 'aside' THEN _waited := _waited + set_aside(_account, _from, _to, r->'aside');
          ELSE
            WITH gone AS (
              DELETE FROM offline WHERE account = _account AND sequence BETWEEN _from AND _to
              RETURNING sequence, shared)
            SELECT _waited + count(*) FILTER (
                WHERE (SELECT 1 FROM aside WHERE account = _account AND sequence = gone.sequence) IS NULL),
              _texts || array_agg(shared) FILTER (WHERE shared IS NOT NULL)
            INTO _waited, _texts FROM gone;
          END IF;
        END LOOP;
        IF r ? 'aside' THEN PERFORM expire_aside(_account, r->'aside'); END IF;
        IF _texts IS NOT NULL THEN PERFORM release_texts(_texts); END IF;
        UPDATE account SET offline_waiting = offline_waiting - _waited, offline_shared = offline_shared - _released
        WHERE id = _account AND _waited > 0;
        RETURN NULL;
      END`,
  },
  'offline.find': { sql: 'BEGIN RETURN find_offline(r); END' },
  'offline.replace': {
    sql: found(`
      UPDATE offline SET xml = r->>'xml'
      WHERE account = ${accountId} AND sequence = (r->'sequence')::bigint AND archived IS NULL AND shared IS NULL`),
  },
};
