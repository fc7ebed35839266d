/** Marks the rows of conversations as stale, in PL/pgSQL. Not here: the reasons (../sqlite/sqlite-stale.ts), why
 *  conditions have `= ANY` (archive.ts). @module */
import { define } from './procedure.ts';

const unsorted = 'SET enable_sort = off';

/** Loops over the accounts that have a row for `_room`. */
const forRows = (condition: string, statements: string): string => `
  FOR _account IN
    SELECT account FROM conversation WHERE address = ANY (ARRAY[_room]) AND address LIKE '%@%' AND ${condition}
    ORDER BY address, is_current
  LOOP ${statements}; END LOOP`;

const row = 'account = _account AND address = _room';

/** @internal */
export const staleFunctions: readonly string[] = [
  define(
    `mark_stale(_room text) RETURNS void ${unsorted}`,
    `
    DECLARE _account bigint;
    BEGIN ${forRows('is_current = 1', `UPDATE conversation SET is_current = 0 WHERE ${row}`)}; END`,
  ),
  // The update that changes nothing locks a row, so that no list removes it before the new room can be seen.
  define(
    'add_conversations(_room text, _members text[]) RETURNS void',
    `
    BEGIN
      PERFORM mark_stale(_room);
      INSERT INTO conversation (account, address) SELECT id, _room FROM account WHERE jid = ANY (_members) FOR KEY SHARE
      ON CONFLICT (account, address) DO UPDATE SET is_current = 0 WHERE conversation.is_current = 1;
    END`,
  ),
  define(
    `remove_conversations(_room text) RETURNS void ${unsorted}`,
    `
    DECLARE _account bigint;
    BEGIN
      ${forRows(
        'true',
        `DELETE FROM conversation WHERE ${row} AND rank IS NULL;
        UPDATE conversation SET is_current = 0, summary = NULL, position = NULL WHERE ${row}`,
      )};
    END`,
  ),
  define(
    `set_position(_jid text, _address text, _xml text) RETURNS void ${unsorted}`,
    `
    BEGIN
      IF EXISTS (SELECT FROM room WHERE jid = _address) OR (
        SELECT true FROM archive WHERE peer = ANY (ARRAY[(SELECT id FROM peer WHERE jid = _address)])
        AND owner = (SELECT id FROM owner WHERE jid = _jid) ORDER BY peer, id LIMIT 1)
      THEN
        INSERT INTO conversation (account, address, position)
        SELECT id, _address, _xml FROM account WHERE jid = _jid FOR KEY SHARE
        ON CONFLICT (account, address) DO UPDATE SET position = excluded.position, is_current = 0;
      END IF;
    END`,
  ),
];
