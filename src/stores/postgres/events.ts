/** The outbox for webhooks, in PL/pgSQL. Not here: what it means (src/core/store/event-operations.ts), the events that
 *  come with archive entries (archive.ts, appends.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { all, define, one, texts } from './procedure.ts';
import type { ProceduresOf } from './procedure.ts';

type EventRow = readonly [number: number, owner: BareJid, at: number, archived: number | null, json: string];

/** @internal */
export const eventFunctions: readonly string[] = [
  define(
    'expire_events(_before bigint, _limit bigint) RETURNS bigint',
    `
    DECLARE _events bigint; _batches bigint;
    BEGIN
      DELETE FROM event WHERE at < _before AND number = ANY (ARRAY(SELECT number FROM event ORDER BY 1 LIMIT _limit));
      GET DIAGNOSTICS _events = ROW_COUNT;
      DELETE FROM event_batch
      WHERE id = ANY (ARRAY(SELECT id FROM event_batch WHERE at < _before LIMIT _limit - _events));
      GET DIAGNOSTICS _batches = ROW_COUNT;
      RETURN _events + _batches;
    END`,
  ),
];

/** @internal */
export const eventProcedures: ProceduresOf<'event' | 'batch'> = {
  'event.append': {
    sql: `
      BEGIN
        INSERT INTO event (owner, at, body) VALUES (r->>'owner', (r->'at')::bigint, r->>'json');
        RETURN NULL;
      END`,
  },
  'event.read': {
    sql: `
      DECLARE
        _row event; _page jsonb[] := '{}'; _left bigint := (r->'maxLength')::bigint;
      BEGIN
        FOR _row IN SELECT * FROM event ORDER BY number LIMIT (r->'limit')::bigint LOOP
          _page := array_append(_page, jsonb_build_array(_row.number, _row.owner, _row.at, _row.archived, _row.body));
          _left := _left - length(_row.body);
          EXIT WHEN _left <= 0;
        END LOOP;
        RETURN to_jsonb(_page);
      END`,
    reply: (rows: readonly EventRow[]) =>
      rows.map(([number, owner, at, archived, json]) => ({ number, owner, at, archived, json })),
  },
  'batch.replace': {
    sql: `
      BEGIN
        DELETE FROM event WHERE number = ANY (${texts('events')}::bigint[]);
        DELETE FROM event_batch WHERE id = ANY (${texts('batches')});
        INSERT INTO event_batch SELECT * FROM jsonb_populate_recordset(NULL::event_batch, r->'by')
        ON CONFLICT DO NOTHING;
        RETURN NULL;
      END`,
  },
  'batch.list': {
    sql: all(`
      SELECT jsonb_build_object('id', id, 'at', at, 'events', events, 'bytes', bytes) FROM event_batch ORDER BY at`),
  },
  'batch.read': { sql: one("SELECT body FROM event_batch WHERE id = r->>'id'") },
};
