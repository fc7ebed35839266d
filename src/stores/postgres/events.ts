/** The outbox for webhooks, in PL/pgSQL. Not here: what it means (src/core/store/event-operations.ts), the events that
 *  come with archive entries (archive.ts, appends.ts). @module */
import { all, define, one, texts } from './procedure.ts';
import type { ProceduresOf } from './procedure.ts';

/** `eventLine` in SQL.
 *  @internal */
export const eventLineSql = (owner: string, archived: string, json: string): string =>
  `concat(${owner}, chr(9), ${archived}, chr(9), ${json}, chr(10))`;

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
        INSERT INTO event (at, lines) VALUES ((r->'at')::bigint, ${eventLineSql("r->>'owner'", '0', "r->>'json'")});
        RETURN NULL;
      END`,
  },
  'event.read': {
    sql: `
      DECLARE _row event; _rows jsonb[] := '{}'; _left bigint := (r->'maxLength')::bigint;
      BEGIN
        FOR _row IN SELECT * FROM event ORDER BY number LOOP
          IF _left <= 0 THEN RETURN jsonb_build_object('rows', _rows, 'more', true); END IF;
          _rows := array_append(_rows, to_jsonb(_row));
          _left := _left - octet_length(_row.lines);
        END LOOP;
        RETURN jsonb_build_object('rows', _rows, 'more', false);
      END`,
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
