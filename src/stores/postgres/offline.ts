/** The messages that wait for an account, and those that are set aside, in PL/pgSQL. Not here: how that is written
 *  (procedure.ts). @module */
import type { OfflineMessage } from '../../core/store/store.ts';
import { notArchived, pageOf } from '../operations.ts';
import type { Reply } from '../operations.ts';
import { accountId, define, paging, refuse } from './procedure.ts';
import type { ProceduresOf } from './procedure.ts';

/** @internal */
export const offlineFunctions = [
  // As `namesOf` (../operations.ts).
  define(
    'names_of(_before jsonb, _more jsonb) RETURNS text',
    `
    DECLARE _names text[] := ARRAY(SELECT jsonb_array_elements_text((_before - ARRAY(SELECT jsonb_array_elements_text(_more))) || _more));
    BEGIN
      RETURN to_json(_names[cardinality(_names) - greatest(20, jsonb_array_length(_more)) + 1:])::text;
    END`,
  ),
  // Sets messages aside, and forgets what is too old or too much of it; answers how many of them had waited.
  define(
    'set_aside(_account bigint, _from bigint, _to bigint, r jsonb) RETURNS bigint',
    `
    DECLARE _count bigint;
    BEGIN
      UPDATE aside SET had = names_of(had::jsonb, r->'had') WHERE account = _account AND sequence BETWEEN _from AND _to AND NOT had::jsonb @> (r->'had');
      INSERT INTO aside (account, sequence, at, had)
      SELECT account, sequence, (r->'at')::bigint, r->>'had' FROM offline WHERE account = _account AND sequence BETWEEN _from AND _to ON CONFLICT DO NOTHING;
      GET DIAGNOSTICS _count = ROW_COUNT;
      DELETE FROM offline WHERE account = _account AND sequence = ANY (ARRAY(
        SELECT sequence FROM aside WHERE account = _account AND at < (r->'since')::bigint
        UNION ALL (SELECT sequence FROM aside WHERE account = _account AND at >= (r->'since')::bigint ORDER BY sequence DESC OFFSET (r->'limit')::bigint)));
      RETURN _count;
    END`,
  ),
  // Answers as `offline.append` does; `r` has its `limit`, `screened` and `aside`.
  define(
    'enqueue(_jid text, _at bigint, _xml text, _archived bigint, r jsonb) RETURNS text',
    `
    DECLARE _account bigint; _sequence bigint; _screened integer := coalesce((r->'screened')::boolean, false)::integer; _aside boolean := r ? 'aside';
    BEGIN
      UPDATE account SET offline_sequence = offline_sequence + 1, offline_waiting = offline_waiting + (NOT _aside)::integer
      WHERE jid = _jid AND (_aside OR offline_waiting < (r->'limit')::bigint) AND guarded <= _screened RETURNING id, offline_sequence INTO _account, _sequence;
      IF NOT FOUND THEN
        RETURN coalesce((SELECT CASE WHEN guarded > _screened THEN 'guarded' ELSE 'full' END FROM account WHERE jid = _jid), 'no-account');
      END IF;
      INSERT INTO offline (account, sequence, at, xml, archived) VALUES (_account, _sequence, _at, _xml, _archived);
      IF _aside THEN PERFORM set_aside(_account, _sequence, _sequence, r->'aside'); END IF;
      RETURN 'stored';
    END`,
  ),
];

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
    reply: (outcome: Reply<'offline.append'> | null, { account, archived = 0 }) =>
      outcome ?? refuse(notArchived(account, archived)),
  },
  'offline.read': {
    send: ({ maxBytes }) => ({ limit: Infinity, maxLength: maxBytes }),
    sql: `
      DECLARE _page jsonb[] := '{}';
      BEGIN
        ${paging(`
          SELECT sequence, at, coalesce((SELECT archive.xml FROM archive WHERE id = archived), xml) AS xml, archived,
            (SELECT former_id FROM archive WHERE id = archived) AS "formerId", ${itsAside} AS aside FROM offline
          WHERE account = ${accountId} AND sequence > coalesce((r->'after')::bigint, 0) AND (r ? 'after' OR ${itsAside} IS NULL) ORDER BY sequence`)}
        RETURN to_jsonb(_page);
      END`,
    reply: (messages: OfflineMessage[], { maxBytes }) => pageOf(messages, maxBytes),
  },
  'offline.remove': {
    sql: `
      DECLARE _account bigint := ${accountId}; _to bigint := (r->'upTo')::bigint; _waited bigint;
      BEGIN
        IF r ? 'aside' THEN _waited := set_aside(_account, 0, _to, r->'aside');
        ELSE
          WITH gone AS (DELETE FROM offline WHERE account = _account AND sequence <= _to RETURNING 1)
          SELECT count(*) - (SELECT count(*) FROM aside WHERE account = _account AND sequence <= _to) INTO _waited FROM gone;
        END IF;
        UPDATE account SET offline_waiting = offline_waiting - _waited WHERE id = _account AND _waited > 0;
        RETURN NULL;
      END`,
  },
};
