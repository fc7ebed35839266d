/** The texts that the subscribers of a room share, in PL/pgSQL. Nodes add and remove the messages of one text at the
 *  same time, so whoever adds one holds the text's row, and whoever removes a text must get that row first. Not here:
 *  the messages (offline.ts), the table (schema-offline.ts). @module */
import { NO_RECIPIENT } from '../../core/store/shared-operations.ts';
import { all, define, found, type ProceduresOf } from './procedure.ts';

/** The first message of a text. The order keeps a plan that was made for an empty table on the index. */
const firstOf = (id: string): string => `SELECT 1 FROM offline WHERE shared = ${id} ORDER BY shared, room LIMIT 1`;

/** @internal */
export const textFunctions: readonly string[] = [
  // As `addressed` (core/store/shared-operations.ts).
  define(
    'addressed(_xml text, _jid text) RETURNS text IMMUTABLE',
    `
    DECLARE _at integer;
    BEGIN
      FOR _ IN 1 .. 2 LOOP
        _at := strpos(_xml, '${NO_RECIPIENT}');
        EXIT WHEN _at = 0;
        _xml := overlay(_xml PLACING _jid FROM _at + ${NO_RECIPIENT.length - 1} FOR 0);
      END LOOP;
      RETURN _xml;
    END`,
  ),
  // Answers the number of a text, which stays until the commit. One that is being removed is written anew.
  define(
    'hold_text(r jsonb) RETURNS bigint',
    `
    DECLARE _id bigint;
    BEGIN
      SELECT id INTO _id FROM offline_text WHERE room = r->>'room' AND name = r->>'name'
      LIMIT 1 FOR KEY SHARE SKIP LOCKED;
      IF FOUND THEN RETURN _id; END IF;
      -- Or the removal of the room could pass this text by.
      PERFORM FROM room WHERE jid = r->>'room' AND NOT room_json(listing) ? 'destroyed' AND NOT r ? 'hasEnded'
      FOR KEY SHARE;
      INSERT INTO offline_text (room, name, at, expiry_at, xml)
      VALUES (r->>'room', r->>'name', (r->'at')::bigint, CASE WHEN FOUND THEN (r->'at')::bigint END, r->>'xml')
      RETURNING id INTO _id;
      RETURN _id;
    END`,
  ),
  // Removes those of some texts that have no message. Two nodes that remove the last two messages each see the other's.
  // Such a text goes when it ends, and from then on they take turns. One that has ended, and is held by a transaction
  // that may add no message after all, is left to the next expiry.
  define(
    'release_texts(_ids bigint[]) RETURNS void SET enable_sort = off SET jit = off',
    `
    DECLARE _id bigint;
    BEGIN
      FOR _id IN SELECT DISTINCT id FROM unnest(_ids) AS id WHERE id IS NOT NULL ORDER BY id LOOP
        PERFORM FROM offline_text WHERE id = _id AND expiry_at IS NULL FOR NO KEY UPDATE;
        CONTINUE WHEN (${firstOf('_id')}) IS NOT NULL;
        PERFORM FROM offline_text WHERE id = _id FOR UPDATE SKIP LOCKED;
        -- A message that was added before the lock is seen by the next statement.
        IF FOUND THEN DELETE FROM offline_text WHERE id = _id AND (${firstOf('_id')}) IS NULL;
        ELSE UPDATE offline_text SET expiry_at = -1 WHERE id = _id AND expiry_at IS NULL;
        END IF;
      END LOOP;
    END`,
  ),
  // Gives events that are being set aside their room, and answers those whose texts have ended meanwhile.
  define(
    'name_rooms(_account bigint, _positions bigint[]) RETURNS bigint[]',
    `
    DECLARE _message record; _room text; _ended bigint[] := '{}';
    BEGIN
      FOR _message IN SELECT sequence, shared FROM offline WHERE account = _account AND sequence = ANY (_positions) LOOP
        -- Or the end of the text could pass this message by.
        SELECT room INTO _room FROM offline_text WHERE id = _message.shared AND expiry_at + 0 >= 0 FOR SHARE;
        IF FOUND THEN UPDATE offline SET room = _room WHERE account = _account AND sequence = _message.sequence;
        ELSE _ended := _ended || _message.sequence;
        END IF;
      END LOOP;
      RETURN _ended;
    END`,
  ),
  // As `textExpiry` (../sqlite/sqlite-texts.ts).
  define(
    'expire_texts(_before bigint, _limit bigint) RETURNS bigint SET enable_sort = off SET jit = off',
    `
    DECLARE _id bigint; _count bigint := 0; _removed bigint; _passed bigint[] := '{}';
    BEGIN
      WHILE _count < _limit LOOP
        SELECT id INTO _id FROM offline_text WHERE expiry_at < _before AND id <> ALL (_passed)
        ORDER BY expiry_at LIMIT 1 FOR NO KEY UPDATE;
        EXIT WHEN NOT FOUND;
        _passed := _passed || _id;
        DELETE FROM offline WHERE ctid = ANY (ARRAY(
          SELECT ctid FROM offline WHERE shared = _id AND room IS NOT NULL
          ORDER BY shared, room LIMIT _limit - _count));
        GET DIAGNOSTICS _removed = ROW_COUNT;
        _count := _count + _removed;
        EXIT WHEN _count >= _limit;
        UPDATE offline_text SET expiry_at = NULL WHERE id = _id;
        -- This waits for whoever is removing its last message, and has taken the text for one that goes on.
        PERFORM FROM offline WHERE shared = _id ORDER BY shared, room LIMIT 1 FOR KEY SHARE;
        IF NOT FOUND THEN PERFORM release_texts(ARRAY[_id]); END IF;
        _count := _count + 1;
      END LOOP;
      RETURN _count;
    END`,
  ),
];

/** @internal */
export const textProcedures: ProceduresOf<'text'> = {
  'text.find': {
    sql: all(`
      SELECT jsonb_build_object('name', name, 'at', at, 'xml', xml) FROM offline_text
      WHERE room = r->>'room' AND strpos(xml, r->>'part') > 0 ORDER BY +id`),
  },
  'text.replace': {
    sql: found("UPDATE offline_text SET xml = r->>'xml' WHERE room = r->>'room' AND name = r->>'name'"),
  },
};
