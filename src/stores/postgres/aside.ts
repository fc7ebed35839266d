/** The writes to the messages that are set aside, in PL/pgSQL. Not here: the requests for stored messages (offline.ts),
 *  shared texts (texts.ts). @module */
import { held } from './archive.ts';
import { define, type Use } from './procedure.ts';

/** The set-aside messages of rooms, by the index that has only the messages of rooms. */
const ofRooms = `
  SELECT sequence FROM offline WHERE account = _account AND room LIKE '%@%'
  INTERSECT SELECT sequence FROM aside WHERE account = _account`;

/** @internal */
export const asideFunctions = (use: Use): readonly string[] => [
  // As `namesOf` (../operations.ts).
  define(
    'names_of(_before jsonb, _more jsonb) RETURNS text',
    `
    DECLARE _names text[] := ARRAY(SELECT jsonb_array_elements_text((_before - ARRAY(SELECT jsonb_array_elements_text(_more))) || _more));
    BEGIN
      RETURN to_json(_names[cardinality(_names) - greatest(20, jsonb_array_length(_more)) + 1:])::text;
    END`,
  ),
  // Sets messages aside; answers how many of them had waited.
  define(
    'set_aside(_account bigint, _from bigint, _to bigint, r jsonb) RETURNS bigint',
    `
    DECLARE _count bigint;
    BEGIN
      UPDATE aside SET had = names_of(had::jsonb, r->'had') WHERE account = _account AND sequence BETWEEN _from AND _to AND NOT had::jsonb @> (r->'had');
      INSERT INTO aside (account, sequence, at, had)
      SELECT account, sequence, (r->'at')::bigint, r->>'had' FROM offline WHERE account = _account AND sequence BETWEEN _from AND _to ON CONFLICT DO NOTHING;
      GET DIAGNOSTICS _count = ROW_COUNT;
      RETURN _count;
    END`,
  ),
  // Forgets what is too old or too much of them. Other nodes remove them too, so each call counts anew.
  define(
    'expire_aside(_account bigint, r jsonb) RETURNS void',
    `
    DECLARE
      _since bigint := (r->'since')::bigint; _limit bigint := (r->'limit')::bigint;
      _count bigint; _oldest bigint; _of_rooms bigint[] := '{}'; _excess bigint[];
    BEGIN
      SELECT count(*), min(at) INTO _count, _oldest FROM aside WHERE account = _account;
      IF _oldest < _since THEN
        _count := _count
          - forget_aside(_account, ARRAY(SELECT sequence FROM aside WHERE account = _account AND at < _since));
      END IF;
      IF _count <= _limit THEN RETURN; END IF;
      PERFORM FROM offline WHERE account = _account AND room LIKE '%@%' LIMIT 1;
      IF FOUND THEN _of_rooms := ARRAY(${ofRooms} ORDER BY 1); END IF;
      _count := _count - cardinality(_of_rooms);
      _excess := _of_rooms[:greatest(0, cardinality(_of_rooms) - _limit)];
      IF _count > _limit THEN
        _excess := _excess || ARRAY(
          SELECT sequence FROM aside WHERE account = _account AND sequence NOT IN (SELECT unnest(_of_rooms))
          ORDER BY sequence LIMIT _count - _limit);
      END IF;
      PERFORM forget_aside(_account, _excess);
    END`,
  ),
  // Removes some of them; answers how many there were.
  define(
    'forget_aside(_account bigint, _sequences bigint[]) RETURNS bigint',
    `
    DECLARE _texts bigint[];
    BEGIN
      WITH gone AS (DELETE FROM offline WHERE account = _account AND sequence = ANY (_sequences) RETURNING shared)
      SELECT array_agg(shared) INTO _texts FROM gone WHERE shared IS NOT NULL;
      IF _texts IS NOT NULL THEN PERFORM release_texts(_texts); END IF;
      RETURN cardinality(_sequences);
    END`,
  ),
  // Carries out a run (../aside-runs.ts) of archived messages, whose rows have the number, the time, the text and the
  // room. Answers for each as `offline.append` does.
  define(
    'append_aside(r jsonb) RETURNS jsonb',
    `
    DECLARE
      _jid text := r->>'account'; _owner bigint := (SELECT id FROM owner WHERE jid = _jid);
      _ids bigint[]; _count bigint; _account bigint; _last bigint; _outcome text := 'stored';
    BEGIN
      -- Without the lock, an expiry on another node could take a text away, unaware of its message.
      _ids := ARRAY(
        SELECT (SELECT id FROM archive WHERE id = (value->0)::bigint AND owner + 0 = _owner ${held(use)})
        FROM jsonb_array_elements(r->'rows'));
      _count := cardinality(array_remove(_ids, NULL));
      IF _count = 0 THEN RETURN to_jsonb(_ids); END IF;
      UPDATE account SET offline_sequence = offline_sequence + _count
      WHERE jid = _jid AND guarded <= coalesce((r->'screened')::boolean, false)::integer
      RETURNING id, offline_sequence - _count INTO _account, _last;
      IF FOUND THEN
        WITH added AS (
          INSERT INTO offline (account, sequence, at, xml, archived, room)
          SELECT _account, _last + row_number() OVER (), (value->1)::bigint, value->>2, id, value->>3
          FROM ROWS FROM (jsonb_array_elements(r->'rows'), unnest(_ids)) AS entry (value, id) WHERE id IS NOT NULL
          RETURNING sequence)
        INSERT INTO aside (account, sequence, at, had)
        SELECT _account, sequence, (r->'aside'->'at')::bigint, r->'aside'->>'had' FROM added;
        PERFORM expire_aside(_account, r->'aside');
      ELSE _outcome := coalesce((SELECT 'guarded' FROM account WHERE jid = _jid), 'no-account');
      END IF;
      RETURN to_jsonb(ARRAY(SELECT CASE WHEN id IS NOT NULL THEN _outcome END FROM unnest(_ids) AS id));
    END`,
  ),
];
