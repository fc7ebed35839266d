/** The rows of an account's conversations, in PL/pgSQL. Not here: what the operations mean
 *  (core/store/conversation-operations.ts), what makes a row stale (stale.ts), why conditions have `= ANY`
 *  (archive.ts). @module */
import { missedDocument, type ConversationFacts } from '../../core/store/conversation-operations.ts';
import { recordFor } from '../backend.ts';
import { oldestTimeSql } from '../conversations.ts';
import { recordWith } from '../rooms.ts';
import { endOf, ownAffiliationsSql, roomsOfAccountSql } from './backend.ts';
import { accountId, all, define, one, planning, texts, type ProceduresOf } from './procedure.ts';

const ofAccount = 'FROM conversation WHERE account = ANY (ARRAY[_account])';
const ofRow = 'FROM conversation WHERE account = _account AND address = _address';
const document = `
  FROM document WHERE account = _account AND hashed(space) = hashed('${missedDocument.space}')
  AND hashed(key) = hashed('')`;

/** @internal */
export const conversationFunctions: readonly string[] = [
  define(
    `conversation_facts(_account bigint, _jid text, _address text) RETURNS jsonb ${planning}`,
    `
    DECLARE _record text; _own text; _owner bigint; _last bigint; _position text; _summary text; _facts jsonb;
    BEGIN
      SELECT record, ${ownAffiliationsSql('_jid')} INTO _record, _own FROM room WHERE jid = _address;
      _owner := (SELECT id FROM owner WHERE jid = CASE WHEN _record IS NULL THEN _jid ELSE _address END);
      IF _record IS NOT NULL THEN _last := ${endOf('_owner', 'DESC')};
      ELSE _last := (
        SELECT id FROM archive WHERE peer = ANY (ARRAY[(SELECT id FROM peer WHERE jid = _address)]) AND owner = _owner
        ORDER BY peer DESC, id DESC LIMIT 1);
      END IF;
      SELECT position, summary INTO _position, _summary ${ofRow};
      _facts := jsonb_build_object(
        'record', _record, 'own', _own, 'first', ${endOf('_owner', 'ASC')}, 'last', _last, 'position', _position);
      RETURN _facts || jsonb_build_object('address', _address, 'summary', _summary, 'version', hashed(_facts::text));
    END`,
  ),
  // A stable function sees one moment, so the total fits the rows while another node saves.
  define(
    `page_of_conversations(r jsonb) RETURNS jsonb ${planning}`,
    `
    DECLARE
      _account bigint := ${accountId}; _list conversation_list; _is_first boolean; _up_to bigint; _due text[];
      _oldest bigint := (${oldestTimeSql});
    BEGIN
      IF _account IS NULL THEN RETURN NULL; END IF;
      SELECT * INTO _list FROM conversation_list WHERE account = _account AND terms = r->>'terms';
      _is_first := NOT FOUND;
      SELECT array_agg(value->>'peer'), greatest(max((value->'last')::bigint), _list.up_to, 0) INTO _due, _up_to
      FROM jsonb_array_elements(
        peers_of((SELECT id FROM owner WHERE jid = r->>'account'), coalesce(_list.up_to, 0))->'peers');
      IF _is_first THEN _due := _due || ARRAY(SELECT address ${ofAccount}) || ${roomsOfAccountSql("r->>'account'")};
      ELSE _due := _due || ARRAY(SELECT address ${ofAccount} AND is_current < 1 ORDER BY account, is_current)
        || ARRAY(SELECT address ${ofAccount} AND since < _oldest ORDER BY account, since);
      END IF;
      _due := ARRAY(
        SELECT unnest(_due)
        UNION SELECT _address FROM unnest(${texts('also')}) AS _address WHERE (SELECT rank ${ofRow}) IS NULL);
      RETURN jsonb_build_object('isFirst', _is_first, 'upTo', _up_to, 'due', _due, 'rows', ARRAY(
        SELECT jsonb_build_object('address', address, 'rank', rank, 'summary', summary) ${ofAccount}
        AND rank > r->>'after' AND address NOT IN (SELECT unnest(_due))
        ORDER BY account, rank LIMIT (r->'limit')::bigint),
        'total', CASE WHEN _is_first THEN 0
          ELSE _list.total - (SELECT count((SELECT rank ${ofRow})) FROM unnest(_due) AS _address) END);
    END`,
  ),
  // Answers by how much the total changes; null if the row is locked. Whoever changes a room or its archive holds one
  // of the two rows that are locked here, and would not yet see that this row has become current.
  define(
    'save_conversation(_account bigint, _jid text, r jsonb) RETURNS integer',
    `
    DECLARE _address text := r->>'address'; _state text := r->>'state'; _rank text;
    BEGIN
      IF (SELECT 1 ${ofRow}) IS NULL THEN
        INSERT INTO conversation (account, address) VALUES (_account, _address) ON CONFLICT DO NOTHING;
      END IF;
      SELECT rank INTO _rank ${ofRow} FOR UPDATE SKIP LOCKED;
      IF NOT FOUND THEN RETURN NULL; END IF;
      IF _state <> 'stale' AND EXISTS (SELECT FROM room WHERE jid = _address) THEN
        PERFORM FROM room WHERE jid = _address FOR UPDATE SKIP LOCKED;
        IF FOUND AND EXISTS (SELECT FROM owner WHERE jid = _address) THEN
          PERFORM FROM owner WHERE jid = _address FOR UPDATE SKIP LOCKED;
        END IF;
        IF NOT FOUND THEN _state := 'stale'; END IF;
      END IF;
      IF conversation_facts(_account, _jid, _address)->'version' <> r->'version' THEN
        _state := 'stale';
        r := r - 'position';
      END IF;
      IF _state = 'gone' THEN DELETE ${ofRow};
      ELSE
        UPDATE conversation SET is_current = (_state = 'current')::integer, rank = r->>'rank',
          since = (r->>'since')::bigint, summary = r->>'summary', position = coalesce(r->>'position', position)
        WHERE account = _account AND address = _address;
      END IF;
      RETURN (r->>'rank' IS NOT NULL)::integer - (_rank IS NOT NULL)::integer;
    END`,
  ),
];

type Facts = Omit<ConversationFacts, 'record'> & { readonly record: string | null; readonly own: string | null };

/** @internal */
export const conversationProcedures: ProceduresOf<'conversation' | 'missed'> = {
  'conversation.page': { sql: 'BEGIN RETURN page_of_conversations(r); END' },
  'conversation.find': {
    sql: all(`SELECT conversation_facts(${accountId}, r->>'account', unnest(${texts('addresses')}))`),
    reply: (found: readonly Facts[], { account }) =>
      found.map(({ record, own, ...facts }) => ({
        ...facts,
        record: record === null ? null : recordFor(account, recordWith(record, own)),
      })),
  },
  'conversation.position': {
    sql: one(`SELECT position FROM conversation WHERE account = ${accountId} AND address = r->>'address'`),
  },
  'conversation.save': {
    sql: `
      DECLARE _account bigint; _added bigint; _is_whole boolean;
      BEGIN
        SELECT id INTO _account FROM account WHERE jid = r->>'account' FOR KEY SHARE;
        IF NOT FOUND THEN RETURN 'false'; END IF;
        IF NOT EXISTS (SELECT FROM conversation_list WHERE account = _account) THEN
          INSERT INTO conversation_list (account) VALUES (_account) ON CONFLICT DO NOTHING;
        END IF;
        PERFORM FROM conversation_list WHERE account = _account FOR UPDATE SKIP LOCKED;
        IF NOT FOUND THEN RETURN 'false'; END IF;
        SELECT coalesce(sum(added), 0), count(added) = count(*) INTO _added, _is_whole
        FROM jsonb_array_elements(r->'rows'), save_conversation(_account, r->>'account', value) AS added;
        IF NOT _is_whole THEN r := r - 'list'; END IF;
        UPDATE conversation_list SET total = total + _added, terms = coalesce(r->'list'->>'terms', terms),
          up_to = coalesce((r->'list'->'upTo')::bigint, up_to) WHERE account = _account;
        RETURN to_jsonb(_is_whole);
      END`,
  },
  'missed.read': {
    sql: `
      DECLARE _account bigint := ${accountId}; _after bytea := coalesce(hashed(r->>'after'), '');
      BEGIN
        RETURN jsonb_build_object('document', (SELECT xml ${document}), 'rows', ARRAY(
          SELECT jsonb_build_array(key, state) FROM missed WHERE account = _account AND hashed(key) > _after
          ORDER BY hashed(key) LIMIT (r->'limit')::bigint));
      END`,
  },
  'missed.writeAll': {
    sql: one(`SELECT coalesce(bool_and("missed.write"(value)::boolean), true) FROM jsonb_array_elements(r->'writes')`),
  },
  'missed.write': {
    sql: `
      DECLARE _account bigint; _key text; _state text;
      BEGIN
        SELECT id INTO _account FROM account WHERE jid = r->>'account' FOR KEY SHARE;
        IF NOT FOUND THEN RETURN 'true'; END IF;
        FOR _key, _state IN SELECT value->>0, value->>1 FROM jsonb_array_elements(r->'rows') LOOP
          IF _state IS NULL THEN DELETE FROM missed WHERE account = _account AND hashed(key) = hashed(_key);
          ELSE
            INSERT INTO missed (account, key, state) VALUES (_account, _key, _state)
            ON CONFLICT (account, hashed(key)) DO UPDATE SET state = excluded.state;
          END IF;
        END LOOP;
        DELETE ${document};
        RETURN 'true';
      END`,
  },
};
