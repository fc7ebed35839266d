/** The requests for an account's stored messages, in PL/pgSQL. Not here: how that is written (procedure.ts), its ledger
 *  (inbox.ts). @module */
import { exemptSql } from '../conversations.ts';
import type { LogMessage } from '../../core/store/inbox-operations.ts';
import type { StoreReply } from '../../core/store/store.ts';
import { ledgerIn, offlinePage, type LedgerRow } from '../ledger.ts';
import { notArchived } from '../operations.ts';
import { lastUncounted, openRanges, ownerId } from './logs.ts';
import { accountId, define, found, planning, refuse } from './procedure.ts';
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
  // Answers as `offline.append` does; `r` has its `limit` and `screened`, and the number of a `shared` text.
  define(
    'enqueue(_jid text, _at bigint, _xml text, _archived bigint, r jsonb) RETURNS text',
    `
    DECLARE _account bigint; _sequence bigint; _screened integer := coalesce((r->'screened')::boolean, false)::integer;
    BEGIN
      UPDATE account SET offline_sequence = offline_sequence + 1,
        offline_waiting = offline_waiting + 1,
        offline_shared = offline_shared + (r ? 'shared')::integer
      WHERE jid = _jid AND guarded <= _screened AND (offline_waiting < (r->'limit')::bigint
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
      RETURN 'stored';
    END`,
  ),
];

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
      DECLARE _text bigint := hold_text(r); _jid text; _outcomes text[] := '{}'; _at bigint := (r->'at')::bigint;
        _terms jsonb := r - 'accounts' - 'xml' - 'room' || jsonb_build_object('countsExempt', true, 'shared', _text);
      BEGIN
        FOR _jid IN SELECT jsonb_array_elements_text(r->'accounts') LOOP
          _outcomes := array_append(_outcomes, enqueue(_jid, _at, '', NULL, _terms));
        END LOOP;
        IF _outcomes[cardinality(_outcomes)] IS DISTINCT FROM 'stored' THEN PERFORM release_texts(ARRAY[_text]); END IF;
        RETURN to_jsonb(_outcomes);
      END`,
  },
  'offline.read': {
    sql: `
      DECLARE _ledger ledger := ledger_of(${accountId});
      BEGIN
        RETURN jsonb_build_object('ledger', _ledger, 'messages', messages_in(r, _ledger.account, ${ownerId},
          ${openRanges} || CASE WHEN r ? 'after' THEN _ledger.aside::jsonb ELSE '[]' END));
      END`,
    reply: ({ ledger, messages }: { ledger: LedgerRow; messages: LogMessage[] }, { maxBytes }) =>
      offlinePage(messages, ledgerIn(ledger), maxBytes),
  },
  'offline.remove': {
    sql: `
      DECLARE _account bigint; _owner bigint := ${ownerId}; _ledger ledger; _needed jsonb;
      BEGIN
        SELECT id INTO _account FROM account WHERE jid = r->>'account' FOR NO KEY UPDATE;
        IF NOT FOUND THEN RETURN NULL; END IF;
        PERFORM catch_up(r->>'account');
        _ledger := ledger_of(_account);
        _needed := to_jsonb(ARRAY(
          SELECT jsonb_build_object(
            'after', greatest(meant->'after', own->'after'), 'upTo', least(meant->'upTo', own->'upTo'))
          FROM jsonb_array_elements(r->'ranges') AS meant,
            jsonb_array_elements(${openRanges} || _ledger.aside::jsonb) AS own
          WHERE meant->'after' < own->'upTo' AND own->'after' < meant->'upTo'));
        PERFORM forget_positions(_account, _owner, positions_in(_account, _owner, _needed, ${Number.MAX_SAFE_INTEGER}));
        PERFORM recount(_ledger, _owner);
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
