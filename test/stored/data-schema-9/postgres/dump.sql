--
-- PostgreSQL database dump
--

\restrict puxpXozNYUq0Q5XhI0CdWst2gyYccdVUSmyzxt2pYH1AdDpV5ebW88i7yjrJMUU

-- Dumped from database version 15.18 (Debian 15.18-0+deb12u1)
-- Dumped by pg_dump version 15.18 (Debian 15.18-0+deb12u1)

SET statement_timeout = 0;
SET lock_timeout = 0;
SET idle_in_transaction_session_timeout = 0;
SET client_encoding = 'UTF8';
SET standard_conforming_strings = on;
SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;
SET xmloption = content;
SET client_min_messages = warning;
SET row_security = off;

--
-- Name: waystate; Type: SCHEMA; Schema: -; Owner: waystate
--

CREATE SCHEMA waystate;


ALTER SCHEMA waystate OWNER TO waystate;

--
-- Name: account.create(jsonb); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate."account.create"(r jsonb) RETURNS jsonb
    LANGUAGE plpgsql
    AS $$ 
      DECLARE _account bigint;
      BEGIN
        INSERT INTO account (jid, roster_version, offline_sequence) VALUES (r->>'account', 0, 0) ON CONFLICT (jid) DO NOTHING RETURNING id INTO _account;
        IF NOT FOUND THEN RETURN 'false'; END IF;
        -- Only now: the insert may have waited for another node that has removed an account of this name.
        UPDATE account SET roster_version = retired.roster_version, offline_sequence = retired.offline_sequence FROM retired WHERE id = _account;
        INSERT INTO credentials (account, keys) VALUES (_account, r->>'credentials');
        RETURN 'true';
      END $$;


ALTER FUNCTION waystate."account.create"(r jsonb) OWNER TO waystate;

--
-- Name: account.list(jsonb); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate."account.list"(r jsonb) RETURNS jsonb
    LANGUAGE plpgsql
    AS $$ BEGIN RETURN to_jsonb(ARRAY(
      SELECT jid FROM account WHERE substr(jid, strpos(jid, '@') + 1) = r->>'domain'
        AND (NOT r ? 'contact' OR EXISTS (SELECT FROM roster WHERE roster.account = account.id AND roster.jid = r->>'contact')) ORDER BY jid)); END $$;


ALTER FUNCTION waystate."account.list"(r jsonb) OWNER TO waystate;

--
-- Name: account.read(jsonb); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate."account.read"(r jsonb) RETURNS jsonb
    LANGUAGE plpgsql
    AS $$ BEGIN RETURN to_jsonb((
      SELECT ARRAY[offline_waiting, (SELECT count(*) FROM aside WHERE aside.account = account.id), guarded] FROM account WHERE jid = r->>'account')); END $$;


ALTER FUNCTION waystate."account.read"(r jsonb) OWNER TO waystate;

--
-- Name: account.remove(jsonb); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate."account.remove"(r jsonb) RETURNS jsonb
    LANGUAGE plpgsql
    AS $$ 
      DECLARE _gone account;
      BEGIN
        DELETE FROM account WHERE jid = r->>'account' RETURNING * INTO _gone;
        IF NOT FOUND THEN RETURN 'false'; END IF;
        -- An empty roster is another than the last one of the same name.
        UPDATE retired SET roster_version = greatest(roster_version, _gone.roster_version + 1), offline_sequence = greatest(offline_sequence, _gone.offline_sequence);
        PERFORM leave_archive(r->>'account'), leave_nodes(r->>'account');
        RETURN 'true';
      END $$;


ALTER FUNCTION waystate."account.remove"(r jsonb) OWNER TO waystate;

--
-- Name: append_entry(jsonb); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate.append_entry(r jsonb) RETURNS jsonb
    LANGUAGE plpgsql
    AS $$ 
    DECLARE _jid text := r->>'owner'; _owner bigint; _peer bigint; _id bigint; _last bigint; _queued text;
    BEGIN
      SELECT (SELECT id FROM owner WHERE jid = _jid ), (SELECT id FROM peer WHERE jid = r->'peer'->>0 ),
        greatest(greatest(archive_id, (SELECT max(id) FROM archive)) + 1, (r->'least')::bigint)
      INTO _owner, _peer, _id FROM retired;
      IF _owner IS NULL THEN
        INSERT INTO owner (jid) SELECT _jid WHERE EXISTS (SELECT FROM account WHERE jid = _jid ) OR EXISTS (SELECT FROM room WHERE jid = _jid )
        ON CONFLICT (jid) DO UPDATE SET jid = excluded.jid RETURNING id INTO _owner;
        IF NOT FOUND THEN RETURN '"no-owner"'; END IF;
      END IF;
      
      IF r ? 'offline' THEN _queued := enqueue(_jid, (r->'at')::bigint, '', _id, r->'offline'); END IF;
      IF _queued = 'guarded' THEN RETURN '"guarded"'; END IF;
      IF _queued = 'full' AND (r->'offline'->'required')::boolean THEN RETURN '{"id": 0, "waits": false}'; END IF;
      IF _peer IS NULL THEN INSERT INTO peer (jid) VALUES (r->'peer'->>0) ON CONFLICT (jid) DO UPDATE SET jid = excluded.jid RETURNING id INTO _peer; END IF;
      INSERT INTO archive (id, owner, peer, resource, sender, xml, former_id, accepted)
      VALUES (_id, _owner, _peer, r->'peer'->>1, r->>'sender', r->>'xml', r->>'formerId',
        CASE WHEN _id / 1024 - (r->'at')::bigint > 5000 THEN (r->'at')::bigint END);
      RETURN jsonb_strip_nulls(jsonb_build_object('id', _id, 'waits', _queued = 'stored'));
    END $$;


ALTER FUNCTION waystate.append_entry(r jsonb) OWNER TO waystate;

--
-- Name: append_rows(jsonb); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate.append_rows(_rows jsonb) RETURNS jsonb
    LANGUAGE plpgsql
    AS $$ 
    DECLARE
      _owner_jids text[]; _peer_jids text[]; _texts text[]; _leasts bigint[]; _owners bigint[]; _peers bigint[];
      _ids bigint[]; _count bigint; _id bigint; _last bigint;
    BEGIN
      SELECT array_agg(value->>0), array_agg(value->>1), array_agg(value->>4), array_agg((value->7)::bigint)
      INTO _owner_jids, _peer_jids, _texts, _leasts FROM jsonb_array_elements(_rows);
      _owners := ARRAY(SELECT (SELECT id FROM owner WHERE jid = wanted ) FROM unnest(_owner_jids) AS wanted);
      IF array_position(_owners, NULL) IS NOT NULL THEN
        INSERT INTO owner (jid) SELECT DISTINCT wanted FROM unnest(_owner_jids, _owners) AS entry (wanted, known)
        WHERE known IS NULL AND coalesce(
          (SELECT true FROM account WHERE jid = wanted ),
          (SELECT true FROM room WHERE jid = wanted ))
        ORDER BY wanted ON CONFLICT (jid) DO UPDATE SET jid = excluded.jid;
        _owners := ARRAY(SELECT (SELECT id FROM owner WHERE jid = wanted ) FROM unnest(_owner_jids) AS wanted);
      END IF;
      _peers := ARRAY(SELECT (SELECT id FROM peer WHERE jid = wanted ) FROM unnest(_peer_jids) AS wanted);
      IF array_position(_peers, NULL) IS NOT NULL THEN
        INSERT INTO peer (jid) SELECT DISTINCT wanted
        FROM unnest(_peer_jids, _peers, _owners) AS entry (wanted, known, owner)
        WHERE known IS NULL AND owner IS NOT NULL ORDER BY wanted ON CONFLICT (jid) DO UPDATE SET jid = excluded.jid;
        _peers := ARRAY(SELECT (SELECT id FROM peer WHERE jid = wanted ) FROM unnest(_peer_jids) AS wanted);
      END IF;
      -- First the numbers as if there were none before, then above the last one.
      _id := 0; _count := 0; _ids := array_fill(NULL::bigint, ARRAY[cardinality(_owners)]);
      FOR _n IN 1 .. cardinality(_owners) LOOP
        IF _texts[_n] IS NULL THEN _texts[_n] := _texts[_n - 1]; END IF;
        CONTINUE WHEN _owners[_n] IS NULL;
        _id := greatest(_id + 1, _leasts[_n]); _ids[_n] := _id; _count := _count + 1;
      END LOOP;
      IF _count = 0 THEN RETURN to_jsonb(_ids); END IF;
      SELECT greatest(archive_id, (SELECT max(id) FROM archive)) INTO _last FROM retired;
      FOR _n IN 1 .. cardinality(_owners) LOOP
        CONTINUE WHEN _owners[_n] IS NULL;
        _last := greatest(_last + 1, _ids[_n]); _ids[_n] := _last;
      END LOOP;
      INSERT INTO archive (id, owner, peer, resource, sender, xml, former_id, accepted)
      SELECT id, owner, peer, value->>2, value->>3, xml, value->>5,
        CASE WHEN id / 1024 - (value->6)::bigint > 5000 THEN (value->6)::bigint END
      FROM ROWS FROM (jsonb_array_elements(_rows), unnest(_ids), unnest(_owners), unnest(_peers), unnest(_texts))
        AS entry (value, id, owner, peer, xml)
      WHERE id IS NOT NULL;
      RETURN to_jsonb(_ids);
    END $$;


ALTER FUNCTION waystate.append_rows(_rows jsonb) OWNER TO waystate;

--
-- Name: archive.append(jsonb); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate."archive.append"(r jsonb) RETURNS jsonb
    LANGUAGE plpgsql
    AS $$ BEGIN RETURN to_jsonb(ARRAY(SELECT append_entry(jsonb_array_elements(r->'entries')))); END $$;


ALTER FUNCTION waystate."archive.append"(r jsonb) OWNER TO waystate;

--
-- Name: archive.expire(jsonb); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate."archive.expire"(r jsonb) RETURNS jsonb
    LANGUAGE plpgsql
    AS $$ 
      DECLARE _limit bigint := (r->'limit')::bigint; _count bigint;
      BEGIN
        -- Whoever removes messages has this row. Another node that is at it goes on until none is left, or else the next expiry does.
        PERFORM FROM retired FOR UPDATE SKIP LOCKED;
        IF NOT FOUND THEN RETURN '0'; END IF;
        _count := clear_archives(_limit);
        _count := _count + clear_nodes(_limit - _count);
        _count := _count + remove_messages(ARRAY(
          SELECT id FROM archive WHERE id < (r->'before')::bigint ORDER BY id LIMIT _limit - _count));
        RETURN to_jsonb(_count + remove_messages(ARRAY(
          SELECT id FROM archive WHERE accepted < (r->'time')::bigint ORDER BY accepted LIMIT _limit - _count)));
      END $$;


ALTER FUNCTION waystate."archive.expire"(r jsonb) OWNER TO waystate;

--
-- Name: archive.read(jsonb); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate."archive.read"(r jsonb) RETURNS jsonb
    LANGUAGE plpgsql
    AS $$ BEGIN RETURN read_archive(r); END $$;


ALTER FUNCTION waystate."archive.read"(r jsonb) OWNER TO waystate;

--
-- Name: archive.replace(jsonb); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate."archive.replace"(r jsonb) RETURNS jsonb
    LANGUAGE plpgsql
    AS $$ BEGIN UPDATE archive SET xml = r->>'xml' WHERE id = (r->'id')::bigint AND is_archived(r->>'owner', id); RETURN to_jsonb(FOUND); END $$;


ALTER FUNCTION waystate."archive.replace"(r jsonb) OWNER TO waystate;

--
-- Name: archive.rows(jsonb); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate."archive.rows"(r jsonb) RETURNS jsonb
    LANGUAGE plpgsql
    AS $$ BEGIN RETURN append_rows(r->'rows'); END $$;


ALTER FUNCTION waystate."archive.rows"(r jsonb) OWNER TO waystate;

--
-- Name: carry_out(jsonb); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate.carry_out(r jsonb) RETURNS jsonb
    LANGUAGE plpgsql
    AS $$ BEGIN CASE r->>'op' WHEN 'archive.rows' THEN RETURN "archive.rows"(r);
WHEN 'archive.append' THEN RETURN "archive.append"(r);
WHEN 'archive.read' THEN RETURN "archive.read"(r);
WHEN 'archive.replace' THEN RETURN "archive.replace"(r);
WHEN 'archive.expire' THEN RETURN "archive.expire"(r);
WHEN 'note.write' THEN RETURN "note.write"(r);
WHEN 'note.remove' THEN RETURN "note.remove"(r);
WHEN 'note.list' THEN RETURN "note.list"(r);
WHEN 'note.shards' THEN RETURN "note.shards"(r);
WHEN 'offline.append' THEN RETURN "offline.append"(r);
WHEN 'offline.read' THEN RETURN "offline.read"(r);
WHEN 'offline.remove' THEN RETURN "offline.remove"(r);
WHEN 'account.read' THEN RETURN "account.read"(r);
WHEN 'account.list' THEN RETURN "account.list"(r);
WHEN 'account.create' THEN RETURN "account.create"(r);
WHEN 'account.remove' THEN RETURN "account.remove"(r);
WHEN 'credentials.read' THEN RETURN "credentials.read"(r);
WHEN 'credentials.write' THEN RETURN "credentials.write"(r);
WHEN 'credentials.survey' THEN RETURN "credentials.survey"(r);
WHEN 'roster.read' THEN RETURN "roster.read"(r);
WHEN 'roster.write' THEN RETURN "roster.write"(r);
WHEN 'roster.remove' THEN RETURN "roster.remove"(r);
WHEN 'document.read' THEN RETURN "document.read"(r);
WHEN 'document.write' THEN RETURN "document.write"(r);
WHEN 'privacy.read' THEN RETURN "privacy.read"(r);
WHEN 'privacy.write' THEN RETURN "privacy.write"(r);
WHEN 'node.list' THEN RETURN "node.list"(r);
WHEN 'node.write' THEN RETURN "node.write"(r);
WHEN 'node.remove' THEN RETURN "node.remove"(r);
WHEN 'item.write' THEN RETURN "item.write"(r);
WHEN 'item.read' THEN RETURN "item.read"(r);
WHEN 'item.last' THEN RETURN "item.last"(r);
WHEN 'item.remove' THEN RETURN "item.remove"(r);
WHEN 'room.list' THEN RETURN "room.list"(r);
WHEN 'room.read' THEN RETURN "room.read"(r);
WHEN 'room.write' THEN RETURN "room.write"(r);
WHEN 'room.remove' THEN RETURN "room.remove"(r);
WHEN 'domains' THEN RETURN "domains"(r);
WHEN 'leftovers' THEN RETURN "leftovers"(r); END CASE; END $$;


ALTER FUNCTION waystate.carry_out(r jsonb) OWNER TO waystate;

--
-- Name: clear_archives(bigint); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate.clear_archives(_limit bigint) RETURNS bigint
    LANGUAGE plpgsql
    AS $$ 
    DECLARE _owner bigint; _count bigint := 0;
    BEGIN
      FOR _owner IN SELECT id FROM owner WHERE jid IS NULL LOOP
        _count := _count + remove_messages(ARRAY(SELECT id FROM archive WHERE owner = ANY (ARRAY[_owner]) ORDER BY owner, id LIMIT _limit - _count));
        EXIT WHEN _count >= _limit;
        DELETE FROM owner WHERE id = _owner;
      END LOOP;
      RETURN _count;
    END $$;


ALTER FUNCTION waystate.clear_archives(_limit bigint) OWNER TO waystate;

--
-- Name: clear_nodes(bigint); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate.clear_nodes(_limit bigint) RETURNS bigint
    LANGUAGE plpgsql
    AS $$ 
    DECLARE _node bigint; _removed bigint; _count bigint := 0;
    BEGIN
      FOR _node IN SELECT id FROM node WHERE owner = '' LOOP
        DELETE FROM item WHERE node = _node AND number = ANY (ARRAY(SELECT number FROM item WHERE node = _node ORDER BY number LIMIT _limit - _count));
        GET DIAGNOSTICS _removed = ROW_COUNT;
        _count := _count + _removed;
        EXIT WHEN _count >= _limit;
        DELETE FROM node WHERE id = _node;
      END LOOP;
      RETURN _count;
    END $$;


ALTER FUNCTION waystate.clear_nodes(_limit bigint) OWNER TO waystate;

--
-- Name: credentials.read(jsonb); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate."credentials.read"(r jsonb) RETURNS jsonb
    LANGUAGE plpgsql
    AS $$ BEGIN RETURN to_jsonb((SELECT keys FROM credentials WHERE account = (SELECT id FROM account WHERE jid = r->>'account'))); END $$;


ALTER FUNCTION waystate."credentials.read"(r jsonb) OWNER TO waystate;

--
-- Name: credentials.survey(jsonb); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate."credentials.survey"(r jsonb) RETURNS jsonb
    LANGUAGE plpgsql
    AS $_$ BEGIN RETURN to_jsonb(ARRAY(
      SELECT jsonb_build_object('shapes', shapes, 'accounts', count(*))
      FROM credentials JOIN account ON account.id = credentials.account, LATERAL (
        SELECT coalesce(jsonb_object_agg(key, jsonb_build_object('iterations', value->'iterations', 'salt', CASE
  WHEN CASE WHEN value->>'salt' ~ '^[A-Za-z0-9+/]{48}$'
    THEN encode(decode(value->>'salt', 'base64'), 'escape') ~ '^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$' END THEN '"uuid"'
  ELSE to_jsonb(length(replace(value->>'salt', '=', '')) * 3 / 4) END)), '{}') AS shapes
        FROM jsonb_each(keys::jsonb) WHERE value->>'storedKey' <> '!') AS own
      WHERE substr(jid, strpos(jid, '@') + 1) = r->>'domain' GROUP BY shapes)); END $_$;


ALTER FUNCTION waystate."credentials.survey"(r jsonb) OWNER TO waystate;

--
-- Name: credentials.write(jsonb); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate."credentials.write"(r jsonb) RETURNS jsonb
    LANGUAGE plpgsql
    AS $$ BEGIN 
      UPDATE credentials SET keys = r->>'credentials'
      WHERE account = (SELECT id FROM account WHERE jid = r->>'account') AND keys = coalesce(r->>'previous', keys); RETURN to_jsonb(FOUND); END $$;


ALTER FUNCTION waystate."credentials.write"(r jsonb) OWNER TO waystate;

--
-- Name: document.read(jsonb); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate."document.read"(r jsonb) RETURNS jsonb
    LANGUAGE plpgsql
    AS $$ BEGIN RETURN to_jsonb((SELECT xml FROM document WHERE account = (SELECT id FROM account WHERE jid = r->>'account') AND hashed(space) = hashed(r->>'space') AND hashed(key) = hashed(r->>'key'))); END $$;


ALTER FUNCTION waystate."document.read"(r jsonb) OWNER TO waystate;

--
-- Name: document.write(jsonb); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate."document.write"(r jsonb) RETURNS jsonb
    LANGUAGE plpgsql
    AS $$ BEGIN 
      INSERT INTO document (account, space, key, xml) SELECT id, r->>'space', r->>'key', r->>'xml' FROM account WHERE jid = r->>'account'
      ON CONFLICT (account, hashed(space), hashed(key)) DO UPDATE SET xml = excluded.xml; RETURN to_jsonb(FOUND); END $$;


ALTER FUNCTION waystate."document.write"(r jsonb) OWNER TO waystate;

--
-- Name: domains(jsonb); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate.domains(r jsonb) RETURNS jsonb
    LANGUAGE plpgsql
    AS $$ BEGIN RETURN to_jsonb(ARRAY(
      SELECT jsonb_build_object('domain', domain, 'accounts', sum(accounts), 'rooms', sum(rooms))
      FROM (SELECT jid, 1, 0 FROM account UNION ALL SELECT jid, 0, 1 FROM room) AS kept (jid, accounts, rooms), substr(jid, strpos(jid, '@') + 1) AS domain
      GROUP BY domain ORDER BY domain)); END $$;


ALTER FUNCTION waystate.domains(r jsonb) OWNER TO waystate;

--
-- Name: enqueue(text, bigint, text, bigint, jsonb); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate.enqueue(_jid text, _at bigint, _xml text, _archived bigint, r jsonb) RETURNS text
    LANGUAGE plpgsql
    AS $$ 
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
    END $$;


ALTER FUNCTION waystate.enqueue(_jid text, _at bigint, _xml text, _archived bigint, r jsonb) OWNER TO waystate;

--
-- Name: fenced(bigint, boolean, jsonb); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate.fenced(_epoch bigint, _writes boolean, _requests jsonb) RETURNS SETOF jsonb
    LANGUAGE plpgsql
    AS $$ 
  BEGIN
    IF _writes THEN UPDATE shard SET commits = commits + 1 WHERE id = 0 AND epoch = _epoch;
    ELSE PERFORM FROM shard WHERE id = 0 AND epoch = _epoch;
    END IF;
    IF NOT FOUND THEN RAISE 'the epoch is over' USING ERRCODE = 'WS001'; END IF;
    FOR _index IN 0 .. jsonb_array_length(_requests) - 1 LOOP RETURN NEXT carry_out(_requests->_index); END LOOP;
  END $$;


ALTER FUNCTION waystate.fenced(_epoch bigint, _writes boolean, _requests jsonb) OWNER TO waystate;

--
-- Name: hashed(text); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate.hashed(text) RETURNS bytea
    LANGUAGE sql IMMUTABLE
    AS $_$ SELECT sha256(decode(replace($1, E'\\', E'\\\\'), 'escape')) $_$;


ALTER FUNCTION waystate.hashed(text) OWNER TO waystate;

--
-- Name: is_archived(text, bigint); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate.is_archived(_jid text, _id bigint) RETURNS boolean
    LANGUAGE plpgsql
    AS $$ 
    BEGIN RETURN coalesce((SELECT owner FROM archive WHERE id = _id) = (SELECT id FROM owner WHERE jid = _jid), false); END $$;


ALTER FUNCTION waystate.is_archived(_jid text, _id bigint) OWNER TO waystate;

--
-- Name: item.last(jsonb); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate."item.last"(r jsonb) RETURNS jsonb
    LANGUAGE plpgsql
    AS $$ BEGIN RETURN to_jsonb(ARRAY(
      SELECT jsonb_build_array(owner, name, record, newest, (
        SELECT jsonb_build_array(guarded, (SELECT roster.record FROM roster WHERE roster.account = account.id AND roster.jid = r->>'reader'))
        FROM account WHERE jid = owner AND r ? 'reader'))
      FROM node, LATERAL (SELECT item.id, publisher, at, xml FROM item WHERE item.node = node.id ORDER BY number DESC LIMIT 1) AS newest
      WHERE owner = ANY (ARRAY(SELECT jsonb_array_elements_text(r->'owners'))) AND name = ANY (ARRAY(SELECT jsonb_array_elements_text(r->'nodes'))) ORDER BY owner, name)); END $$;


ALTER FUNCTION waystate."item.last"(r jsonb) OWNER TO waystate;

--
-- Name: item.read(jsonb); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate."item.read"(r jsonb) RETURNS jsonb
    LANGUAGE plpgsql
    AS $$ 
      DECLARE _node bigint := (SELECT id FROM node WHERE owner = r->>'owner' AND hashed(name) = hashed(r->>'node')); _after bigint := 0; _before bigint := 9007199254740991; _page jsonb[] := '{}'; _numbers bigint[];
      BEGIN
        IF r ? 'after' THEN _after := (SELECT number FROM item WHERE node = _node AND hashed(id) = hashed(r->>'after')); END IF;
        IF r ? 'before' THEN _before := (SELECT number FROM item WHERE node = _node AND hashed(id) = hashed(r->>'before')); END IF;
        IF num_nulls(_node, _after, _before) > 0 THEN RETURN NULL; END IF;
        IF r ? 'ids' THEN 
  IF (r->'isLast')::boolean THEN 
  DECLARE _row record; _length bigint := 0;
  BEGIN
    FOR _row IN SELECT number, id, publisher, at, xml FROM item WHERE node = _node AND number > _after AND number < _before AND number = ANY (ARRAY(SELECT (SELECT number FROM item WHERE node = _node AND hashed(id) = hashed(value)) FROM jsonb_array_elements_text(r->'ids'))) ORDER BY number DESC LIMIT (r->'limit')::bigint + 1 LOOP
      _page := array_append(_page, jsonb_strip_nulls(to_jsonb(_row)));
      _length := _length + length(_row.xml);
      EXIT WHEN cardinality(_page) > (r->'limit')::bigint OR (cardinality(_page) > 1 AND _length > (r->'maxLength')::bigint);
    END LOOP;
  END;
  ELSE 
  DECLARE _row record; _length bigint := 0;
  BEGIN
    FOR _row IN SELECT number, id, publisher, at, xml FROM item WHERE node = _node AND number > _after AND number < _before AND number = ANY (ARRAY(SELECT (SELECT number FROM item WHERE node = _node AND hashed(id) = hashed(value)) FROM jsonb_array_elements_text(r->'ids'))) ORDER BY number LIMIT (r->'limit')::bigint + 1 LOOP
      _page := array_append(_page, jsonb_strip_nulls(to_jsonb(_row)));
      _length := _length + length(_row.xml);
      EXIT WHEN cardinality(_page) > (r->'limit')::bigint OR (cardinality(_page) > 1 AND _length > (r->'maxLength')::bigint);
    END LOOP;
  END;
  END IF; ELSE 
  IF (r->'isLast')::boolean THEN 
  DECLARE _row record; _length bigint := 0;
  BEGIN
    FOR _row IN SELECT number, id, publisher, at, xml FROM item WHERE node = _node AND number > _after AND number < _before ORDER BY number DESC LIMIT (r->'limit')::bigint + 1 LOOP
      _page := array_append(_page, jsonb_strip_nulls(to_jsonb(_row)));
      _length := _length + length(_row.xml);
      EXIT WHEN cardinality(_page) > (r->'limit')::bigint OR (cardinality(_page) > 1 AND _length > (r->'maxLength')::bigint);
    END LOOP;
  END;
  ELSE 
  DECLARE _row record; _length bigint := 0;
  BEGIN
    FOR _row IN SELECT number, id, publisher, at, xml FROM item WHERE node = _node AND number > _after AND number < _before ORDER BY number LIMIT (r->'limit')::bigint + 1 LOOP
      _page := array_append(_page, jsonb_strip_nulls(to_jsonb(_row)));
      _length := _length + length(_row.xml);
      EXIT WHEN cardinality(_page) > (r->'limit')::bigint OR (cardinality(_page) > 1 AND _length > (r->'maxLength')::bigint);
    END LOOP;
  END;
  END IF; END IF;
        -- Which row is the first of the page is not known before the cut, so each is given its place, by a binary search.
        _numbers := ARRAY(SELECT number FROM item WHERE node = _node ORDER BY number);
        RETURN jsonb_build_object('count', cardinality(_numbers), 'rows', ARRAY(
          SELECT entry || jsonb_build_object('index', width_bucket((entry->'number')::bigint, _numbers) - 1) FROM unnest(_page) AS entry));
      END $$;


ALTER FUNCTION waystate."item.read"(r jsonb) OWNER TO waystate;

--
-- Name: item.remove(jsonb); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate."item.remove"(r jsonb) RETURNS jsonb
    LANGUAGE plpgsql
    AS $$ 
      DECLARE _node bigint := (SELECT id FROM node WHERE owner = r->>'owner' AND hashed(name) = hashed(r->>'node')); _count bigint;
      BEGIN
        IF r ? 'ids' THEN DELETE FROM item WHERE node = _node AND number = ANY (ARRAY(SELECT (SELECT number FROM item WHERE node = _node AND hashed(id) = hashed(value)) FROM jsonb_array_elements_text(r->'ids'))); ELSE DELETE FROM item WHERE node = _node; END IF;
        GET DIAGNOSTICS _count = ROW_COUNT;
        RETURN to_jsonb(_count);
      END $$;


ALTER FUNCTION waystate."item.remove"(r jsonb) OWNER TO waystate;

--
-- Name: item.write(jsonb); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate."item.write"(r jsonb) RETURNS jsonb
    LANGUAGE plpgsql
    AS $$ 
      DECLARE _node bigint := (SELECT id FROM node WHERE owner = r->>'owner' AND hashed(name) = hashed(r->>'node')); _item jsonb := r->'item';
      BEGIN
        IF _node IS NULL THEN RETURN 'false'; END IF;
        INSERT INTO item (node, id, publisher, at, xml) VALUES (_node, _item->>'id', _item->>'publisher', (_item->'at')::bigint, _item->>'xml')
        ON CONFLICT (hashed(id), node) DO UPDATE SET number = excluded.number, publisher = excluded.publisher, at = excluded.at, xml = excluded.xml;
        DELETE FROM item WHERE node = _node AND number <= (SELECT number FROM item WHERE node = _node ORDER BY number DESC LIMIT 1 OFFSET (r->'most')::bigint);
        RETURN 'true';
      END $$;


ALTER FUNCTION waystate."item.write"(r jsonb) OWNER TO waystate;

--
-- Name: leave_archive(text); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate.leave_archive(_jid text) RETURNS void
    LANGUAGE plpgsql
    AS $$ 
    BEGIN
      UPDATE owner SET jid = NULL WHERE jid = _jid AND NOT EXISTS (SELECT FROM account WHERE jid = _jid);
      IF FOUND THEN PERFORM clear_archives(250); END IF;
    END $$;


ALTER FUNCTION waystate.leave_archive(_jid text) OWNER TO waystate;

--
-- Name: leave_nodes(text); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate.leave_nodes(_jid text) RETURNS void
    LANGUAGE plpgsql
    AS $$ 
    BEGIN
      UPDATE node SET record = without_person(record::json, _jid) WHERE people = 1 AND strpos(record, btrim(to_json(_jid)::text, '"')) > 0;
      UPDATE node SET owner = '', name = id WHERE owner = _jid;
      IF FOUND THEN PERFORM clear_nodes(250); END IF;
    END $$;


ALTER FUNCTION waystate.leave_nodes(_jid text) OWNER TO waystate;

--
-- Name: leftovers(jsonb); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate.leftovers(r jsonb) RETURNS jsonb
    LANGUAGE plpgsql
    AS $$ BEGIN RETURN to_jsonb((EXISTS (SELECT FROM owner WHERE jid IS NULL) OR EXISTS (SELECT FROM node WHERE owner = ''))); END $$;


ALTER FUNCTION waystate.leftovers(r jsonb) OWNER TO waystate;

--
-- Name: names_of(jsonb, jsonb); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate.names_of(_before jsonb, _more jsonb) RETURNS text
    LANGUAGE plpgsql
    AS $$ 
    DECLARE _names text[] := ARRAY(SELECT jsonb_array_elements_text((_before - ARRAY(SELECT jsonb_array_elements_text(_more))) || _more));
    BEGIN
      RETURN to_json(_names[cardinality(_names) - greatest(20, jsonb_array_length(_more)) + 1:])::text;
    END $$;


ALTER FUNCTION waystate.names_of(_before jsonb, _more jsonb) OWNER TO waystate;

--
-- Name: node.list(jsonb); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate."node.list"(r jsonb) RETURNS jsonb
    LANGUAGE plpgsql
    AS $$ BEGIN RETURN to_jsonb(ARRAY(SELECT jsonb_build_array(name, record) FROM node WHERE owner = r->>'owner' ORDER BY name)); END $$;


ALTER FUNCTION waystate."node.list"(r jsonb) OWNER TO waystate;

--
-- Name: node.remove(jsonb); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate."node.remove"(r jsonb) RETURNS jsonb
    LANGUAGE plpgsql
    AS $$ BEGIN DELETE FROM node WHERE id = (SELECT id FROM node WHERE owner = r->>'owner' AND hashed(name) = hashed(r->>'node')); RETURN to_jsonb(FOUND); END $$;


ALTER FUNCTION waystate."node.remove"(r jsonb) OWNER TO waystate;

--
-- Name: node.write(jsonb); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate."node.write"(r jsonb) RETURNS jsonb
    LANGUAGE plpgsql
    AS $$ 
      DECLARE _node bigint;
      BEGIN
        INSERT INTO node (owner, name, record, people) SELECT r->>'owner', r->>'node', r->>'record', (r->'people')::integer
        WHERE (r->'isService')::boolean OR EXISTS (SELECT FROM account WHERE jid = r->>'owner')
        ON CONFLICT (owner, hashed(name)) DO UPDATE SET record = excluded.record, people = excluded.people RETURNING id INTO _node;
        IF NOT FOUND THEN RETURN 'false'; END IF;
        DELETE FROM item WHERE node = _node AND number <= (SELECT number FROM item WHERE node = _node ORDER BY number DESC LIMIT 1 OFFSET (r->'most')::bigint);
        RETURN 'true';
      END $$;


ALTER FUNCTION waystate."node.write"(r jsonb) OWNER TO waystate;

--
-- Name: note.list(jsonb); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate."note.list"(r jsonb) RETURNS jsonb
    LANGUAGE plpgsql
    AS $$ BEGIN RETURN to_jsonb(ARRAY(SELECT jsonb_build_object('owner', owner, 'key', key, 'text', text) FROM note WHERE shard = (r->'shard')::integer)); END $$;


ALTER FUNCTION waystate."note.list"(r jsonb) OWNER TO waystate;

--
-- Name: note.remove(jsonb); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate."note.remove"(r jsonb) RETURNS jsonb
    LANGUAGE plpgsql
    AS $$ BEGIN DELETE FROM note WHERE shard = (r->'shard')::integer AND owner = r->>'owner' AND key = r->>'key'; RETURN NULL; END $$;


ALTER FUNCTION waystate."note.remove"(r jsonb) OWNER TO waystate;

--
-- Name: note.shards(jsonb); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate."note.shards"(r jsonb) RETURNS jsonb
    LANGUAGE plpgsql
    AS $$ BEGIN RETURN to_jsonb(ARRAY(SELECT DISTINCT shard FROM note)); END $$;


ALTER FUNCTION waystate."note.shards"(r jsonb) OWNER TO waystate;

--
-- Name: note.write(jsonb); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate."note.write"(r jsonb) RETURNS jsonb
    LANGUAGE plpgsql
    AS $$ 
      BEGIN
        INSERT INTO note (shard, owner, key, text) VALUES ((r->'shard')::integer, r->>'owner', r->>'key', r->>'text')
        ON CONFLICT (shard, owner, key) DO UPDATE SET text = excluded.text;
        RETURN NULL;
      END $$;


ALTER FUNCTION waystate."note.write"(r jsonb) OWNER TO waystate;

--
-- Name: offline.append(jsonb); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate."offline.append"(r jsonb) RETURNS jsonb
    LANGUAGE plpgsql
    AS $$ 
      BEGIN
        -- Or an expiry on another node could take the text away, unaware of this message.
        IF r ? 'archived' THEN PERFORM FROM archive WHERE id = (r->'archived')::bigint FOR KEY SHARE; END IF;
        IF r ? 'archived' AND NOT is_archived(r->>'account', (r->'archived')::bigint) THEN RETURN NULL; END IF;
        RETURN to_jsonb(enqueue(r->>'account', (r->'at')::bigint, r->>'xml', (r->'archived')::bigint, r));
      END $$;


ALTER FUNCTION waystate."offline.append"(r jsonb) OWNER TO waystate;

--
-- Name: offline.read(jsonb); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate."offline.read"(r jsonb) RETURNS jsonb
    LANGUAGE plpgsql
    AS $$ 
      DECLARE _page jsonb[] := '{}';
      BEGIN
        
  DECLARE _row record; _length bigint := 0;
  BEGIN
    FOR _row IN 
          SELECT sequence, at, coalesce((SELECT archive.xml FROM archive WHERE id = archived), xml) AS xml, archived,
            (SELECT former_id FROM archive WHERE id = archived) AS "formerId", (SELECT jsonb_build_object('had', had::jsonb, 'at', aside.at) FROM aside WHERE aside.account = offline.account AND aside.sequence = offline.sequence) AS aside FROM offline
          WHERE account = (SELECT id FROM account WHERE jid = r->>'account') AND sequence > coalesce((r->'after')::bigint, 0) AND (r ? 'after' OR (SELECT jsonb_build_object('had', had::jsonb, 'at', aside.at) FROM aside WHERE aside.account = offline.account AND aside.sequence = offline.sequence) IS NULL) ORDER BY sequence LOOP
      _page := array_append(_page, jsonb_strip_nulls(to_jsonb(_row)));
      _length := _length + length(_row.xml);
      EXIT WHEN cardinality(_page) > (r->'limit')::bigint OR (cardinality(_page) > 1 AND _length > (r->'maxLength')::bigint);
    END LOOP;
  END;
        RETURN to_jsonb(_page);
      END $$;


ALTER FUNCTION waystate."offline.read"(r jsonb) OWNER TO waystate;

--
-- Name: offline.remove(jsonb); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate."offline.remove"(r jsonb) RETURNS jsonb
    LANGUAGE plpgsql
    AS $$ 
      DECLARE _account bigint := (SELECT id FROM account WHERE jid = r->>'account'); _to bigint := (r->'upTo')::bigint; _waited bigint;
      BEGIN
        IF r ? 'aside' THEN _waited := set_aside(_account, 0, _to, r->'aside');
        ELSE
          WITH gone AS (DELETE FROM offline WHERE account = _account AND sequence <= _to RETURNING 1)
          SELECT count(*) - (SELECT count(*) FROM aside WHERE account = _account AND sequence <= _to) INTO _waited FROM gone;
        END IF;
        UPDATE account SET offline_waiting = offline_waiting - _waited WHERE id = _account AND _waited > 0;
        RETURN NULL;
      END $$;


ALTER FUNCTION waystate."offline.remove"(r jsonb) OWNER TO waystate;

--
-- Name: privacy.read(jsonb); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate."privacy.read"(r jsonb) RETURNS jsonb
    LANGUAGE plpgsql
    AS $$ BEGIN RETURN to_jsonb((SELECT lists FROM privacy WHERE account = (SELECT id FROM account WHERE jid = r->>'account'))); END $$;


ALTER FUNCTION waystate."privacy.read"(r jsonb) OWNER TO waystate;

--
-- Name: privacy.write(jsonb); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate."privacy.write"(r jsonb) RETURNS jsonb
    LANGUAGE plpgsql
    AS $$ 
      DECLARE _account bigint;
      BEGIN
        UPDATE account SET guarded = (r->>'xml' IS NOT NULL)::integer WHERE jid = r->>'account' RETURNING id INTO _account;
        IF NOT FOUND THEN RETURN 'false'; END IF;
        DELETE FROM privacy WHERE account = _account;
        INSERT INTO privacy (account, lists) SELECT _account, r->>'xml' WHERE r->>'xml' IS NOT NULL;
        RETURN 'true';
      END $$;


ALTER FUNCTION waystate."privacy.write"(r jsonb) OWNER TO waystate;

--
-- Name: read_archive(jsonb); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate.read_archive(r jsonb) RETURNS jsonb
    LANGUAGE plpgsql
    SET enable_sort TO 'off'
    AS $$ 
    DECLARE
      _owner bigint := (SELECT id FROM owner WHERE jid = r->>'owner'); _peer bigint := (SELECT id FROM peer WHERE jid = r->'with'->>0);
      _resource text := r->'with'->>1; _page jsonb[] := '{}'; _count bigint;
      _start bigint := (r->'period'->0)::bigint; _end bigint := (r->'period'->1)::bigint;
      _last bigint := (r->'range'->1)::bigint;
    BEGIN
      IF EXISTS (SELECT FROM jsonb_array_elements(r->'numbers') WHERE NOT is_archived(r->>'owner', value::bigint)) THEN RETURN NULL; END IF;
      IF (r->'hasEnd')::boolean THEN
        _last := coalesce((
          SELECT id FROM archive WHERE owner = ANY (ARRAY[_owner]) AND accepted <= _end
            AND id > _last AND id < coalesce((r->'before')::bigint, 9007199254740991)
          ORDER BY owner DESC, id DESC LIMIT 1), _last);
      END IF;
      IF r ? 'formerId' THEN
        r := r || jsonb_build_object('ids', ARRAY(
          SELECT id FROM archive WHERE former_id = r->>'formerId' AND owner = _owner));
      END IF;
      IF r ? 'ids' THEN 
    
  IF (r->'isLast')::boolean THEN 
  DECLARE _row record; _length bigint := 0;
  BEGIN
    FOR _row IN SELECT id, concat_ws('/', (SELECT jid FROM peer WHERE peer.id = archive.peer), resource) AS peer, sender, xml, former_id AS "formerId", coalesce(accepted, id / 1024) AS at FROM archive WHERE id = ANY (ARRAY(SELECT jsonb_array_elements_text(r->'ids'))::bigint[]) AND (NOT r ? 'with' OR peer = _peer) AND (_resource IS NULL OR resource = _resource) AND id BETWEEN (r->'range'->0)::bigint AND _last AND (_start IS NULL OR coalesce(accepted, id / 1024) BETWEEN _start AND _end) ORDER BY id DESC LIMIT (r->'limit')::bigint + 1 LOOP
      _page := array_append(_page, jsonb_strip_nulls(to_jsonb(_row)));
      _length := _length + length(_row.xml);
      EXIT WHEN cardinality(_page) > (r->'limit')::bigint OR (cardinality(_page) > 1 AND _length > (r->'maxLength')::bigint);
    END LOOP;
  END;
  ELSE 
  DECLARE _row record; _length bigint := 0;
  BEGIN
    FOR _row IN SELECT id, concat_ws('/', (SELECT jid FROM peer WHERE peer.id = archive.peer), resource) AS peer, sender, xml, former_id AS "formerId", coalesce(accepted, id / 1024) AS at FROM archive WHERE id = ANY (ARRAY(SELECT jsonb_array_elements_text(r->'ids'))::bigint[]) AND (NOT r ? 'with' OR peer = _peer) AND (_resource IS NULL OR resource = _resource) AND id BETWEEN (r->'range'->0)::bigint AND _last AND (_start IS NULL OR coalesce(accepted, id / 1024) BETWEEN _start AND _end) ORDER BY id LIMIT (r->'limit')::bigint + 1 LOOP
      _page := array_append(_page, jsonb_strip_nulls(to_jsonb(_row)));
      _length := _length + length(_row.xml);
      EXIT WHEN cardinality(_page) > (r->'limit')::bigint OR (cardinality(_page) > 1 AND _length > (r->'maxLength')::bigint);
    END LOOP;
  END;
  END IF;
    IF r ? 'countTo' AND _start IS NULL THEN SELECT count(*) INTO _count FROM (SELECT FROM archive WHERE id = ANY (ARRAY(SELECT jsonb_array_elements_text(r->'ids'))::bigint[]) AND (NOT r ? 'with' OR peer = _peer) AND (_resource IS NULL OR resource = _resource) AND id BETWEEN (r->'range'->0)::bigint AND _last ORDER BY id LIMIT (r->'countTo')::bigint + 1) AS counted;
    ELSIF r ? 'countTo' THEN SELECT count(*) INTO _count FROM (SELECT FROM archive WHERE id = ANY (ARRAY(SELECT jsonb_array_elements_text(r->'ids'))::bigint[]) AND (NOT r ? 'with' OR peer = _peer) AND (_resource IS NULL OR resource = _resource) AND id BETWEEN (r->'range'->0)::bigint AND _last AND coalesce(accepted, id / 1024) BETWEEN _start AND _end ORDER BY id LIMIT (r->'countTo')::bigint + 1) AS counted;
    END IF;
      ELSIF _resource IS NOT NULL THEN 
    
  IF (r->'isLast')::boolean THEN 
  DECLARE _row record; _length bigint := 0;
  BEGIN
    FOR _row IN SELECT id, concat_ws('/', (SELECT jid FROM peer WHERE peer.id = archive.peer), resource) AS peer, sender, xml, former_id AS "formerId", coalesce(accepted, id / 1024) AS at FROM archive WHERE peer = ANY (ARRAY[_peer]) AND owner = _owner AND resource = _resource AND id BETWEEN (r->'range'->0)::bigint AND _last AND (_start IS NULL OR coalesce(accepted, id / 1024) BETWEEN _start AND _end) ORDER BY archive.peer DESC,id DESC LIMIT (r->'limit')::bigint + 1 LOOP
      _page := array_append(_page, jsonb_strip_nulls(to_jsonb(_row)));
      _length := _length + length(_row.xml);
      EXIT WHEN cardinality(_page) > (r->'limit')::bigint OR (cardinality(_page) > 1 AND _length > (r->'maxLength')::bigint);
    END LOOP;
  END;
  ELSE 
  DECLARE _row record; _length bigint := 0;
  BEGIN
    FOR _row IN SELECT id, concat_ws('/', (SELECT jid FROM peer WHERE peer.id = archive.peer), resource) AS peer, sender, xml, former_id AS "formerId", coalesce(accepted, id / 1024) AS at FROM archive WHERE peer = ANY (ARRAY[_peer]) AND owner = _owner AND resource = _resource AND id BETWEEN (r->'range'->0)::bigint AND _last AND (_start IS NULL OR coalesce(accepted, id / 1024) BETWEEN _start AND _end) ORDER BY archive.peer,id LIMIT (r->'limit')::bigint + 1 LOOP
      _page := array_append(_page, jsonb_strip_nulls(to_jsonb(_row)));
      _length := _length + length(_row.xml);
      EXIT WHEN cardinality(_page) > (r->'limit')::bigint OR (cardinality(_page) > 1 AND _length > (r->'maxLength')::bigint);
    END LOOP;
  END;
  END IF;
    IF r ? 'countTo' AND _start IS NULL THEN SELECT count(*) INTO _count FROM (SELECT FROM archive WHERE peer = ANY (ARRAY[_peer]) AND owner = _owner AND resource = _resource AND id BETWEEN (r->'range'->0)::bigint AND _last ORDER BY archive.peer,id LIMIT (r->'countTo')::bigint + 1) AS counted;
    ELSIF r ? 'countTo' THEN SELECT count(*) INTO _count FROM (SELECT FROM archive WHERE peer = ANY (ARRAY[_peer]) AND owner = _owner AND resource = _resource AND id BETWEEN (r->'range'->0)::bigint AND _last AND coalesce(accepted, id / 1024) BETWEEN _start AND _end ORDER BY archive.peer,id LIMIT (r->'countTo')::bigint + 1) AS counted;
    END IF;
      ELSIF r ? 'with' THEN 
    
  IF (r->'isLast')::boolean THEN 
  DECLARE _row record; _length bigint := 0;
  BEGIN
    FOR _row IN SELECT id, concat_ws('/', (SELECT jid FROM peer WHERE peer.id = archive.peer), resource) AS peer, sender, xml, former_id AS "formerId", coalesce(accepted, id / 1024) AS at FROM archive WHERE peer = ANY (ARRAY[_peer]) AND owner = _owner AND id BETWEEN (r->'range'->0)::bigint AND _last AND (_start IS NULL OR coalesce(accepted, id / 1024) BETWEEN _start AND _end) ORDER BY archive.peer DESC,id DESC LIMIT (r->'limit')::bigint + 1 LOOP
      _page := array_append(_page, jsonb_strip_nulls(to_jsonb(_row)));
      _length := _length + length(_row.xml);
      EXIT WHEN cardinality(_page) > (r->'limit')::bigint OR (cardinality(_page) > 1 AND _length > (r->'maxLength')::bigint);
    END LOOP;
  END;
  ELSE 
  DECLARE _row record; _length bigint := 0;
  BEGIN
    FOR _row IN SELECT id, concat_ws('/', (SELECT jid FROM peer WHERE peer.id = archive.peer), resource) AS peer, sender, xml, former_id AS "formerId", coalesce(accepted, id / 1024) AS at FROM archive WHERE peer = ANY (ARRAY[_peer]) AND owner = _owner AND id BETWEEN (r->'range'->0)::bigint AND _last AND (_start IS NULL OR coalesce(accepted, id / 1024) BETWEEN _start AND _end) ORDER BY archive.peer,id LIMIT (r->'limit')::bigint + 1 LOOP
      _page := array_append(_page, jsonb_strip_nulls(to_jsonb(_row)));
      _length := _length + length(_row.xml);
      EXIT WHEN cardinality(_page) > (r->'limit')::bigint OR (cardinality(_page) > 1 AND _length > (r->'maxLength')::bigint);
    END LOOP;
  END;
  END IF;
    IF r ? 'countTo' AND _start IS NULL THEN SELECT count(*) INTO _count FROM (SELECT FROM archive WHERE peer = ANY (ARRAY[_peer]) AND owner = _owner AND id BETWEEN (r->'range'->0)::bigint AND _last ORDER BY archive.peer,id LIMIT (r->'countTo')::bigint + 1) AS counted;
    ELSIF r ? 'countTo' THEN SELECT count(*) INTO _count FROM (SELECT FROM archive WHERE peer = ANY (ARRAY[_peer]) AND owner = _owner AND id BETWEEN (r->'range'->0)::bigint AND _last AND coalesce(accepted, id / 1024) BETWEEN _start AND _end ORDER BY archive.peer,id LIMIT (r->'countTo')::bigint + 1) AS counted;
    END IF;
      ELSE 
    
  IF (r->'isLast')::boolean THEN 
  DECLARE _row record; _length bigint := 0;
  BEGIN
    FOR _row IN SELECT id, concat_ws('/', (SELECT jid FROM peer WHERE peer.id = archive.peer), resource) AS peer, sender, xml, former_id AS "formerId", coalesce(accepted, id / 1024) AS at FROM archive WHERE owner = ANY (ARRAY[_owner]) AND id BETWEEN (r->'range'->0)::bigint AND _last AND (_start IS NULL OR coalesce(accepted, id / 1024) BETWEEN _start AND _end) ORDER BY owner DESC,id DESC LIMIT (r->'limit')::bigint + 1 LOOP
      _page := array_append(_page, jsonb_strip_nulls(to_jsonb(_row)));
      _length := _length + length(_row.xml);
      EXIT WHEN cardinality(_page) > (r->'limit')::bigint OR (cardinality(_page) > 1 AND _length > (r->'maxLength')::bigint);
    END LOOP;
  END;
  ELSE 
  DECLARE _row record; _length bigint := 0;
  BEGIN
    FOR _row IN SELECT id, concat_ws('/', (SELECT jid FROM peer WHERE peer.id = archive.peer), resource) AS peer, sender, xml, former_id AS "formerId", coalesce(accepted, id / 1024) AS at FROM archive WHERE owner = ANY (ARRAY[_owner]) AND id BETWEEN (r->'range'->0)::bigint AND _last AND (_start IS NULL OR coalesce(accepted, id / 1024) BETWEEN _start AND _end) ORDER BY owner,id LIMIT (r->'limit')::bigint + 1 LOOP
      _page := array_append(_page, jsonb_strip_nulls(to_jsonb(_row)));
      _length := _length + length(_row.xml);
      EXIT WHEN cardinality(_page) > (r->'limit')::bigint OR (cardinality(_page) > 1 AND _length > (r->'maxLength')::bigint);
    END LOOP;
  END;
  END IF;
    IF r ? 'countTo' AND _start IS NULL THEN SELECT count(*) INTO _count FROM (SELECT FROM archive WHERE owner = ANY (ARRAY[_owner]) AND id BETWEEN (r->'range'->0)::bigint AND _last ORDER BY owner,id LIMIT (r->'countTo')::bigint + 1) AS counted;
    ELSIF r ? 'countTo' THEN SELECT count(*) INTO _count FROM (SELECT FROM archive WHERE owner = ANY (ARRAY[_owner]) AND id BETWEEN (r->'range'->0)::bigint AND _last AND coalesce(accepted, id / 1024) BETWEEN _start AND _end ORDER BY owner,id LIMIT (r->'countTo')::bigint + 1) AS counted;
    END IF;
      END IF;
      RETURN jsonb_build_object('rows', _page, 'count', _count);
    END $$;


ALTER FUNCTION waystate.read_archive(r jsonb) OWNER TO waystate;

--
-- Name: remove_messages(bigint[]); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate.remove_messages(_ids bigint[]) RETURNS bigint
    LANGUAGE plpgsql
    AS $$ 
    DECLARE _peers bigint[];
    BEGIN
      IF cardinality(_ids) = 0 THEN RETURN 0; END IF;
      UPDATE retired SET archive_id = greatest(archive_id, (SELECT max(id) FROM archive));
      
      UPDATE offline SET xml = (SELECT archive.xml FROM archive WHERE id = archived), archived = NULL WHERE archived = ANY (_ids) AND archived IS NOT NULL;
      WITH gone AS (DELETE FROM archive WHERE id = ANY (_ids) RETURNING peer) SELECT array_agg(DISTINCT peer) INTO _peers FROM gone;
      -- A peer that another transaction holds is getting a message. One that has just got it is seen by the next statement.
      
      DELETE FROM peer WHERE id = ANY (_peers) AND (SELECT 1 FROM archive WHERE archive.peer = peer.id LIMIT 1) IS NULL;
      RETURN cardinality(_ids);
    END $$;


ALTER FUNCTION waystate.remove_messages(_ids bigint[]) OWNER TO waystate;

--
-- Name: room.list(jsonb); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate."room.list"(r jsonb) RETURNS jsonb
    LANGUAGE plpgsql
    AS $$ BEGIN RETURN to_jsonb(ARRAY(SELECT listing FROM room WHERE substr(jid, strpos(jid, '@') + 1) = r->>'domain' ORDER BY jid)); END $$;


ALTER FUNCTION waystate."room.list"(r jsonb) OWNER TO waystate;

--
-- Name: room.read(jsonb); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate."room.read"(r jsonb) RETURNS jsonb
    LANGUAGE plpgsql
    AS $$ BEGIN RETURN to_jsonb((SELECT record FROM room WHERE jid = r->>'room')); END $$;


ALTER FUNCTION waystate."room.read"(r jsonb) OWNER TO waystate;

--
-- Name: room.remove(jsonb); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate."room.remove"(r jsonb) RETURNS jsonb
    LANGUAGE plpgsql
    AS $$ 
      BEGIN
        DELETE FROM room WHERE jid = r->>'room';
        IF FOUND THEN PERFORM leave_archive(r->>'room'); END IF;
        RETURN NULL;
      END $$;


ALTER FUNCTION waystate."room.remove"(r jsonb) OWNER TO waystate;

--
-- Name: room.write(jsonb); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate."room.write"(r jsonb) RETURNS jsonb
    LANGUAGE plpgsql
    AS $$ 
      BEGIN
        INSERT INTO room (jid, record, listing) VALUES (r->>'room', r->>'record', r->>'listing')
        ON CONFLICT (jid) DO UPDATE SET record = excluded.record, listing = excluded.listing;
        RETURN NULL;
      END $$;


ALTER FUNCTION waystate."room.write"(r jsonb) OWNER TO waystate;

--
-- Name: roster.read(jsonb); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate."roster.read"(r jsonb) RETURNS jsonb
    LANGUAGE plpgsql
    AS $$ BEGIN RETURN to_jsonb((
      SELECT jsonb_build_object('version', roster_version, 'records', ARRAY(SELECT record FROM roster WHERE roster.account = account.id ORDER BY roster.jid))
      FROM account WHERE jid = r->>'account')); END $$;


ALTER FUNCTION waystate."roster.read"(r jsonb) OWNER TO waystate;

--
-- Name: roster.remove(jsonb); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate."roster.remove"(r jsonb) RETURNS jsonb
    LANGUAGE plpgsql
    AS $$ 
    DECLARE _account bigint; _version bigint;
    BEGIN
      UPDATE account SET roster_version = greatest(roster_version + 1, (r->'at')::bigint) WHERE jid = r->>'account' RETURNING id, roster_version INTO _account, _version;
      IF FOUND THEN DELETE FROM roster WHERE account = _account AND jid = r->>'jid'; END IF;
      RETURN to_jsonb(_version);
    END $$;


ALTER FUNCTION waystate."roster.remove"(r jsonb) OWNER TO waystate;

--
-- Name: roster.write(jsonb); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate."roster.write"(r jsonb) RETURNS jsonb
    LANGUAGE plpgsql
    AS $$ 
    DECLARE _account bigint; _version bigint;
    BEGIN
      UPDATE account SET roster_version = greatest(roster_version + 1, (r->'at')::bigint) WHERE jid = r->>'account' RETURNING id, roster_version INTO _account, _version;
      IF FOUND THEN INSERT INTO roster (account, jid, record) VALUES (_account, r->>'jid', r->>'record') ON CONFLICT (account, jid) DO UPDATE SET record = excluded.record; END IF;
      RETURN to_jsonb(_version);
    END $$;


ALTER FUNCTION waystate."roster.write"(r jsonb) OWNER TO waystate;

--
-- Name: set_aside(bigint, bigint, bigint, jsonb); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate.set_aside(_account bigint, _from bigint, _to bigint, r jsonb) RETURNS bigint
    LANGUAGE plpgsql
    AS $$ 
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
    END $$;


ALTER FUNCTION waystate.set_aside(_account bigint, _from bigint, _to bigint, r jsonb) OWNER TO waystate;

--
-- Name: without_person(json, text); Type: FUNCTION; Schema: waystate; Owner: waystate
--

CREATE FUNCTION waystate.without_person(_record json, _jid text) RETURNS text
    LANGUAGE plpgsql
    AS $$ 
    BEGIN
      RETURN (SELECT json_object_agg(key, CASE key
        WHEN 'affiliations' THEN to_json(ARRAY(SELECT person FROM json_array_elements(part.value) AS person WHERE person->>'jid' <> _jid))
        WHEN 'subscriptions' THEN to_json(ARRAY(SELECT address FROM json_array_elements_text(part.value) AS address WHERE split_part(address, '/', 1) <> _jid))
        ELSE part.value END) FROM json_each(_record) AS part)::text;
    END $$;


ALTER FUNCTION waystate.without_person(_record json, _jid text) OWNER TO waystate;

SET default_tablespace = '';

SET default_table_access_method = heap;

--
-- Name: account; Type: TABLE; Schema: waystate; Owner: waystate
--

CREATE TABLE waystate.account (
    id bigint NOT NULL,
    jid text NOT NULL COLLATE pg_catalog."C",
    roster_version bigint NOT NULL,
    offline_sequence bigint NOT NULL,
    offline_waiting bigint DEFAULT 0 NOT NULL,
    guarded integer DEFAULT 0 NOT NULL
)
WITH (fillfactor='70');


ALTER TABLE waystate.account OWNER TO waystate;

--
-- Name: account_id_seq; Type: SEQUENCE; Schema: waystate; Owner: waystate
--

ALTER TABLE waystate.account ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME waystate.account_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);


--
-- Name: account_lock; Type: TABLE; Schema: waystate; Owner: waystate
--

CREATE TABLE waystate.account_lock (
    account text NOT NULL COLLATE pg_catalog."C",
    life text NOT NULL COLLATE pg_catalog."C"
);


ALTER TABLE waystate.account_lock OWNER TO waystate;

--
-- Name: archive; Type: TABLE; Schema: waystate; Owner: waystate
--

CREATE TABLE waystate.archive (
    id bigint NOT NULL,
    owner bigint NOT NULL,
    peer bigint NOT NULL,
    resource text COLLATE pg_catalog."C",
    sender text,
    xml text NOT NULL,
    accepted bigint,
    former_id text
);


ALTER TABLE waystate.archive OWNER TO waystate;

--
-- Name: archive_number; Type: SEQUENCE; Schema: waystate; Owner: waystate
--

CREATE SEQUENCE waystate.archive_number
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;


ALTER TABLE waystate.archive_number OWNER TO waystate;

--
-- Name: aside; Type: TABLE; Schema: waystate; Owner: waystate
--

CREATE TABLE waystate.aside (
    account bigint NOT NULL,
    sequence bigint NOT NULL,
    at bigint NOT NULL,
    had text NOT NULL
);


ALTER TABLE waystate.aside OWNER TO waystate;

--
-- Name: credentials; Type: TABLE; Schema: waystate; Owner: waystate
--

CREATE TABLE waystate.credentials (
    account bigint NOT NULL,
    keys text NOT NULL
);


ALTER TABLE waystate.credentials OWNER TO waystate;

--
-- Name: document; Type: TABLE; Schema: waystate; Owner: waystate
--

CREATE TABLE waystate.document (
    account bigint NOT NULL,
    space text NOT NULL,
    key text NOT NULL,
    xml text NOT NULL
);

ALTER TABLE ONLY waystate.document REPLICA IDENTITY FULL;


ALTER TABLE waystate.document OWNER TO waystate;

--
-- Name: fence; Type: TABLE; Schema: waystate; Owner: waystate
--

CREATE TABLE waystate.fence (
    life text NOT NULL COLLATE pg_catalog."C",
    commits bigint NOT NULL
);


ALTER TABLE waystate.fence OWNER TO waystate;

--
-- Name: home; Type: TABLE; Schema: waystate; Owner: waystate
--

CREATE TABLE waystate.home (
    shard integer NOT NULL,
    epoch bigint NOT NULL,
    life text COLLATE pg_catalog."C"
);


ALTER TABLE waystate.home OWNER TO waystate;

--
-- Name: item; Type: TABLE; Schema: waystate; Owner: waystate
--

CREATE TABLE waystate.item (
    number bigint NOT NULL,
    node bigint NOT NULL,
    id text NOT NULL,
    publisher text NOT NULL,
    at bigint NOT NULL,
    xml text NOT NULL
);


ALTER TABLE waystate.item OWNER TO waystate;

--
-- Name: item_number_seq; Type: SEQUENCE; Schema: waystate; Owner: waystate
--

ALTER TABLE waystate.item ALTER COLUMN number ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME waystate.item_number_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);


--
-- Name: life; Type: TABLE; Schema: waystate; Owner: waystate
--

CREATE TABLE waystate.life (
    id text NOT NULL COLLATE pg_catalog."C",
    node text NOT NULL COLLATE pg_catalog."C",
    run text NOT NULL,
    holder text NOT NULL,
    terms jsonb NOT NULL,
    functions text NOT NULL,
    state text DEFAULT 'starting'::text NOT NULL,
    reach integer DEFAULT 0 NOT NULL,
    born bigint NOT NULL,
    renewed bigint NOT NULL,
    lease integer NOT NULL
);


ALTER TABLE waystate.life OWNER TO waystate;

--
-- Name: node; Type: TABLE; Schema: waystate; Owner: waystate
--

CREATE TABLE waystate.node (
    id bigint NOT NULL,
    owner text NOT NULL COLLATE pg_catalog."C",
    name text NOT NULL COLLATE pg_catalog."C",
    record text NOT NULL,
    people integer NOT NULL
);


ALTER TABLE waystate.node OWNER TO waystate;

--
-- Name: node_id_seq; Type: SEQUENCE; Schema: waystate; Owner: waystate
--

ALTER TABLE waystate.node ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME waystate.node_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);


--
-- Name: note; Type: TABLE; Schema: waystate; Owner: waystate
--

CREATE TABLE waystate.note (
    shard integer NOT NULL,
    owner text NOT NULL COLLATE pg_catalog."C",
    key text NOT NULL COLLATE pg_catalog."C",
    text text NOT NULL
);


ALTER TABLE waystate.note OWNER TO waystate;

--
-- Name: offline; Type: TABLE; Schema: waystate; Owner: waystate
--

CREATE TABLE waystate.offline (
    account bigint NOT NULL,
    sequence bigint NOT NULL,
    at bigint NOT NULL,
    xml text NOT NULL,
    archived bigint
);


ALTER TABLE waystate.offline OWNER TO waystate;

--
-- Name: owner; Type: TABLE; Schema: waystate; Owner: waystate
--

CREATE TABLE waystate.owner (
    id bigint NOT NULL,
    jid text COLLATE pg_catalog."C"
);


ALTER TABLE waystate.owner OWNER TO waystate;

--
-- Name: owner_id_seq; Type: SEQUENCE; Schema: waystate; Owner: waystate
--

ALTER TABLE waystate.owner ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME waystate.owner_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);


--
-- Name: peer; Type: TABLE; Schema: waystate; Owner: waystate
--

CREATE TABLE waystate.peer (
    id bigint NOT NULL,
    jid text NOT NULL COLLATE pg_catalog."C"
);


ALTER TABLE waystate.peer OWNER TO waystate;

--
-- Name: peer_id_seq; Type: SEQUENCE; Schema: waystate; Owner: waystate
--

ALTER TABLE waystate.peer ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME waystate.peer_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);


--
-- Name: privacy; Type: TABLE; Schema: waystate; Owner: waystate
--

CREATE TABLE waystate.privacy (
    account bigint NOT NULL,
    lists text NOT NULL
);


ALTER TABLE waystate.privacy OWNER TO waystate;

--
-- Name: retired; Type: TABLE; Schema: waystate; Owner: waystate
--

CREATE TABLE waystate.retired (
    roster_version bigint NOT NULL,
    offline_sequence bigint NOT NULL,
    archive_id bigint NOT NULL
);

ALTER TABLE ONLY waystate.retired REPLICA IDENTITY FULL;


ALTER TABLE waystate.retired OWNER TO waystate;

--
-- Name: room; Type: TABLE; Schema: waystate; Owner: waystate
--

CREATE TABLE waystate.room (
    jid text NOT NULL COLLATE pg_catalog."C",
    record text NOT NULL,
    listing text NOT NULL
);


ALTER TABLE waystate.room OWNER TO waystate;

--
-- Name: roster; Type: TABLE; Schema: waystate; Owner: waystate
--

CREATE TABLE waystate.roster (
    account bigint NOT NULL,
    jid text NOT NULL COLLATE pg_catalog."C",
    record text NOT NULL
);


ALTER TABLE waystate.roster OWNER TO waystate;

--
-- Name: shard; Type: TABLE; Schema: waystate; Owner: waystate
--

CREATE TABLE waystate.shard (
    id integer NOT NULL,
    epoch bigint NOT NULL,
    commits bigint NOT NULL,
    holder text NOT NULL
);


ALTER TABLE waystate.shard OWNER TO waystate;

--
-- Name: waystate_version; Type: TABLE; Schema: waystate; Owner: waystate
--

CREATE TABLE waystate.waystate_version (
    migrations integer NOT NULL,
    functions text NOT NULL
);

ALTER TABLE ONLY waystate.waystate_version REPLICA IDENTITY FULL;


ALTER TABLE waystate.waystate_version OWNER TO waystate;

--
-- Data for Name: account; Type: TABLE DATA; Schema: waystate; Owner: waystate
--

COPY waystate.account (id, jid, roster_version, offline_sequence, offline_waiting, guarded) FROM stdin;
1	juliet@localhost	22	0	0	1
2	romeo@localhost	5	0	0	1
3	nurse@localhost	2	1	1	1
4	mércutio@localhost	3	0	0	0
5	татьяна@localhost	2	3	3	0
6	ليلى@localhost	1	12	12	0
7	林黛玉@localhost	2	1	1	0
8	शकुंतला@localhost	3	0	0	0
9	tybalt@localhost	2	1	1	0
10	benvolio@localhost	0	1	0	0
11	laurence@localhost	40	0	0	0
12	rosaline@localhost	40	0	0	0
\.


--
-- Data for Name: account_lock; Type: TABLE DATA; Schema: waystate; Owner: waystate
--

COPY waystate.account_lock (account, life) FROM stdin;
\.


--
-- Data for Name: archive; Type: TABLE DATA; Schema: waystate; Owner: waystate
--

COPY waystate.archive (id, owner, peer, resource, sender, xml, accepted, former_id) FROM stdin;
1841508912119808	1	1	juliet 🌹	\N	<message to="juliet@localhost/juliet 🌹" id="the end" from="juliet@localhost/juliet 🌹"/>	\N	\N
1841508912168960	2	2	romeo 🌹	\N	<message to="romeo@localhost/romeo 🌹" id="the end" from="romeo@localhost/romeo 🌹"/>	\N	\N
1841508912179200	1	2	\N	\N	<message to="romeo@localhost" id="a1" type="chat" from="juliet@localhost/juliet 🌹"><body>Wilt thou be gone? It is not yet near day &amp; 🌙</body></message>	\N	\N
1841508912179201	2	1	juliet 🌹	\N	<message to="romeo@localhost" id="a1" type="chat" from="juliet@localhost/juliet 🌹"><body>Wilt thou be gone? It is not yet near day &amp; 🌙</body></message>	\N	\N
1841508912239616	2	1	juliet 🌹	\N	<message to="juliet@localhost/juliet 🌹" id="a2" type="chat" from="romeo@localhost/romeo 🌹"><body xml:lang="ru">То жаворонок был</body><thread>t2</thread></message>	\N	\N
1841508912239617	1	2	romeo 🌹	\N	<message to="juliet@localhost/juliet 🌹" id="a2" type="chat" from="romeo@localhost/romeo 🌹"><body xml:lang="ru">То жаворонок был</body><thread>t2</thread></message>	\N	\N
1841508912345088	1	2	\N	\N	<message to="romeo@localhost" id="a3" type="chat" from="juliet@localhost/juliet 🌹"><body>A letter</body><x xmlns="jabber:x:oob"><url>http://localhost:46811/files/g26a14d8b05cb834aa3e90c6c9fbbd094556/%D0%BF%D0%B8%D1%81%D1%8C%D0%BC%D0%BE%201.txt</url></x></message>	\N	\N
1841508912345089	2	1	juliet 🌹	\N	<message to="romeo@localhost" id="a3" type="chat" from="juliet@localhost/juliet 🌹"><body>A letter</body><x xmlns="jabber:x:oob"><url>http://localhost:46811/files/g26a14d8b05cb834aa3e90c6c9fbbd094556/%D0%BF%D0%B8%D1%81%D1%8C%D0%BC%D0%BE%201.txt</url></x></message>	\N	\N
1841508912443392	3	3	Juliet	juliet@localhost	<message from="verona@rooms.localhost/Juliet" id="g1" type="groupchat"><body>第 1 行</body><occupant-id xmlns="urn:xmpp:occupant-id:0" id="c4b26c6afc2df0dff7d5437ba402a32112a80eee"/></message>	\N	\N
1841508912459776	3	3	Juliet	juliet@localhost	<message from="verona@rooms.localhost/Juliet" id="g2" type="groupchat"><body>第 2 行</body><occupant-id xmlns="urn:xmpp:occupant-id:0" id="c4b26c6afc2df0dff7d5437ba402a32112a80eee"/></message>	\N	\N
1841508912466944	3	3	Juliet	juliet@localhost	<message from="verona@rooms.localhost/Juliet" id="g3" type="groupchat"><body>第 3 行</body><occupant-id xmlns="urn:xmpp:occupant-id:0" id="c4b26c6afc2df0dff7d5437ba402a32112a80eee"/></message>	\N	\N
1841508912475136	1	4	\N	\N	<message to="tybalt@localhost" id="w1" type="chat" from="juliet@localhost/juliet 🌹"><body>Cousin, put up thy sword.</body></message>	\N	\N
1841508912475137	4	1	juliet 🌹	\N	<message to="tybalt@localhost" id="w1" type="chat" from="juliet@localhost/juliet 🌹"><body>Cousin, put up thy sword.</body></message>	\N	\N
1841508912519168	1	5	\N	\N	<message to="benvolio@localhost" id="s1" type="chat" from="juliet@localhost/juliet 🌹"><body>Where is he?</body></message>	\N	\N
1841508912519169	5	1	juliet 🌹	\N	<message to="benvolio@localhost" id="s1" type="chat" from="juliet@localhost/juliet 🌹"><body>Where is he?</body></message>	\N	\N
1841508912519170	6	6	cell	\N	<message from="john@mantua.example/cell" to="laurence@localhost" type="chat">\n              <body>I could not send it.</body>\n            </message>	1594706400000	of-the-former-server
1841508917565440	6	7	visit	\N	<message to="laurence@localhost/visit" id="the end" from="laurence@localhost/visit"/>	\N	\N
1841508917675008	7	8	visit	\N	<message to="rosaline@localhost/visit" id="the end" from="rosaline@localhost/visit"/>	\N	\N
1841508917695488	6	8	visit	\N	<message to="rosaline@localhost/visit" id="handled" type="chat" from="laurence@localhost/visit"><body>Holy Saint Francis!</body></message>	\N	\N
1841508917695489	7	7	visit	\N	<message to="rosaline@localhost/visit" id="handled" type="chat" from="laurence@localhost/visit"><body>Holy Saint Francis!</body></message>	\N	\N
1841508917744640	6	8	visit	\N	<message to="rosaline@localhost/visit" id="on its way" type="chat" from="laurence@localhost/visit"><body>What a change is here &amp; 🌿</body></message>	\N	\N
1841508917744641	7	7	visit	\N	<message to="rosaline@localhost/visit" id="on its way" type="chat" from="laurence@localhost/visit"><body>What a change is here &amp; 🌿</body></message>	\N	\N
\.


--
-- Data for Name: aside; Type: TABLE DATA; Schema: waystate; Owner: waystate
--

COPY waystate.aside (account, sequence, at, had) FROM stdin;
10	1	1798348547391	["benvolio 🌹"]
\.


--
-- Data for Name: credentials; Type: TABLE DATA; Schema: waystate; Owner: waystate
--

COPY waystate.credentials (account, keys) FROM stdin;
1	{"SCRAM-SHA-1":{"salt":"DFcWGIrrgPAyZMoYjV8KNQ==","iterations":10000,"storedKey":"fsj0p4bsV8E2WKJpuUPIRzF/W7Q=","serverKey":"sPrT2dApk+onDN/wnSlWGzp7tso="},"SCRAM-SHA-256":{"salt":"4rSug7Azs5gKzuXcszq9Cg==","iterations":10000,"storedKey":"JfxjAHLwRmawYutu4GiCYVz1HBh9ZZmVg1vagVJFVHw=","serverKey":"Rb6aHcYEeF8BIbQh3RY7b/WQFg2+Z2F655+btB5brHQ="}}
2	{"SCRAM-SHA-1":{"salt":"IqSfTt3P0SQkDuQwglPFQQ==","iterations":10000,"storedKey":"q7zS1Tw+igeRambc5zgJX6IBObg=","serverKey":"/rpdyn9iq0n4fTl+/FHeD0j9Lbs="},"SCRAM-SHA-256":{"salt":"YoztKF7Pgs9LSmwJmle3Jw==","iterations":10000,"storedKey":"+PywLn5JB8mb24rcGQGbetzbhlAPVeXCPEnpiTGn4LE=","serverKey":"4xpQqsad22yHQgZeM+mvQrQd3qJxmt7LJz+tkBJFrPA="}}
3	{"SCRAM-SHA-1":{"salt":"w9HfV0NJ+m40lyE07GKuYQ==","iterations":10000,"storedKey":"gH8pEzW1AoLerACiHt4ll1iRm1k=","serverKey":"wv33MYgtPlLMnSnv15MH5iawxrw="},"SCRAM-SHA-256":{"salt":"a1a51lCvyZpeXTZfDxq8zA==","iterations":10000,"storedKey":"z2IzotpjxUM8pIWVW2ohfhkjEsj2O3TQLag0LeKGYl4=","serverKey":"51x1crh4vn3w2ssPF7SoGijdWXwpBpZAZ6vvRycbJLc="}}
4	{"SCRAM-SHA-1":{"salt":"SNWMMi0A2cMyLVZ7B8gJWw==","iterations":10000,"storedKey":"DbQSFVsq1tkn5dOsYEh0dNmxhVk=","serverKey":"OpKNkvkKp+4iRA/yJEZslfkeLpE="},"SCRAM-SHA-256":{"salt":"5HEmCLeumvbDCc3yXyifsA==","iterations":10000,"storedKey":"VjyUMq3K49HuUfoszIJacUTh7pKTdF7HnyUtcUHO5WE=","serverKey":"nmEiSeCs19Xv+YLqqXt7ZbNH23tDKTWEkOnoVR0apzg="}}
5	{"SCRAM-SHA-1":{"salt":"CUqgOobWQ70W6kZI7Srrsg==","iterations":10000,"storedKey":"sIpENKAa6rwoVdSK+WVmy/eK38c=","serverKey":"uFp3hvDYf6z1GNqwlnXKpIES46w="},"SCRAM-SHA-256":{"salt":"t06kuQ0DGsOtgJbxDXHbdg==","iterations":10000,"storedKey":"qKw3IBzJPheTZdo3E2JgXBQRhD1wDrTxy+1b7PU6JPA=","serverKey":"r3GBQvq0Jy4vbDmfYWsNv5KIrqsnkZHt+cUp+CTGaq4="}}
6	{"SCRAM-SHA-1":{"salt":"eGl9x4uMACpeFcRAuj9Sjg==","iterations":10000,"storedKey":"rzGuFICdAEom4C79k47a4vjVDhc=","serverKey":"ujmsA5e5DAhoqHe+7tJPuKxDkgA="},"SCRAM-SHA-256":{"salt":"MfGhAfR7fmA4uHBNjA7VtQ==","iterations":10000,"storedKey":"Vxfg47K1gL/sKc8UZxUpTO5exwMNzHaabiRvAjsvD10=","serverKey":"pYHHKwgDbPM4+nkgApaR5BC4/wBFXBcC91hwOlZI1w4="}}
7	{"SCRAM-SHA-1":{"salt":"5i8LuKX+5oI+hYXWyMweWw==","iterations":10000,"storedKey":"6fb1kaoFfvmaagmKEUgvPktafxI=","serverKey":"B3M6dsUh/NXdnFdmOadOKA/M21s="},"SCRAM-SHA-256":{"salt":"ZdqqPnf/pVq7ABWw1dIE+Q==","iterations":10000,"storedKey":"Vc/VKXD3l0ui1OBXFsHkRWtZmaMlV2YRAf4feYgGdJ4=","serverKey":"ByEB3Xq6GdfW0drmmdd9G84laYfBAey7EUVMr84xHnY="}}
8	{"SCRAM-SHA-1":{"salt":"23clwVDHYgA9w4/317ovGQ==","iterations":10000,"storedKey":"U4jPIE52rZlKveB45F9lRiN2XDE=","serverKey":"W76Q/MHOACAJ7GdpB9hrwlj/6Nw="},"SCRAM-SHA-256":{"salt":"1QnESodBgQc0Q6rUBNQY4A==","iterations":10000,"storedKey":"N8JpEm/0RLkujHj+zV6uGZ5Be2RdHobkPEF7OJHMXC8=","serverKey":"26GblPtmkKy0oYvHtYlO/3p40iISIsTRBtFVPqysA3Q="}}
9	{"SCRAM-SHA-1":{"salt":"ZdXUqKspfozjmm0yxlixzg==","iterations":10000,"storedKey":"aYzkl+9tW+OrTZ/FS9BT/LH0wGI=","serverKey":"gIM6h/sbF0Kba7h7/e1M1McLW0k="},"SCRAM-SHA-256":{"salt":"6QwbRyI/MrTX5CDd4Cr1pw==","iterations":10000,"storedKey":"jnf+wCGWlvEXOLhdyhkNbW55bv3rOF3iyiCnwj49vM0=","serverKey":"Vio64oirAncvax2FPyQnJiafUw7pRweYUtZvbUUTjF8="}}
10	{"SCRAM-SHA-1":{"salt":"4RV8KZ63dE4FsRyq7HRGyA==","iterations":10000,"storedKey":"dYfxgXfn5yDNZbV4VDe9/EyienM=","serverKey":"hVYwovjkXHRotUelO6V64vdM4H8="},"SCRAM-SHA-256":{"salt":"9YImc0CvzucUYLaki0v/xQ==","iterations":10000,"storedKey":"7IOfM9aKzktgwdacfe2e/bDkn38Sbokb9zvi3QT5ESM=","serverKey":"Jx8CEvJPOyKBaECITKfKBc4kYWc0G89t6PNdaRR1xgI="}}
11	{"SCRAM-SHA-1":{"salt":"aF7AamzbhLr14qRh8ISRyQ==","iterations":10000,"storedKey":"HS8YztquDW9vYeCiDKavK/hrKqE=","serverKey":"ulq4gHeUtE2eHznz9OXMlLQLiu8="},"SCRAM-SHA-256":{"salt":"SJeOZhFTCtxuwsKHnoYHBQ==","iterations":10000,"storedKey":"+unQbq6rQi61xMNZ7sR8kxGpQZKeT3+p5Vrg72UzNLQ=","serverKey":"p0+DHByVUJTfkQza3Qv+h9UhtjbG/3Z/oAwcezAUVQ4="}}
12	{"SCRAM-SHA-1":{"salt":"qZIBFdeIpE8FAoY8PPdIDQ==","iterations":10000,"storedKey":"dDVjt1/gKgOaRCy0+A/jxE6pcuo=","serverKey":"a8VQgcT3i6DhvKlNgGPqvoktvWg="},"SCRAM-SHA-256":{"salt":"4xAom2eo5R60+FPwt9MK8Q==","iterations":10000,"storedKey":"ExbUjbH52nD9Jit5WIPw9bYlO5DolI0AYjLSP84jx2w=","serverKey":"qL8nUQWXs6EYTT9aJtu0CwUgyJjLErTRoIN9iZEv6I0="}}
\.


--
-- Data for Name: document; Type: TABLE DATA; Schema: waystate; Owner: waystate
--

COPY waystate.document (account, space, key, xml) FROM stdin;
1	vcard-temp		<vCard xmlns="vcard-temp"><FN>Juliet Capulet</FN><NICKNAME>Jul 🌹</NICKNAME><PHOTO><TYPE>image/png</TYPE><BINVAL>iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==</BINVAL></PHOTO></vCard>
5	vcard-temp		<vCard xmlns="vcard-temp"><FN>Татьяна Ларина</FN><NICKNAME>Тат 🌹</NICKNAME><PHOTO><TYPE>image/png</TYPE><BINVAL>iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==</BINVAL></PHOTO></vCard>
7	vcard-temp		<vCard xmlns="vcard-temp"><FN>林黛玉</FN><NICKNAME>林黛玉 🌹</NICKNAME><PHOTO><TYPE>image/png</TYPE><BINVAL>iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==</BINVAL></PHOTO></vCard>
6	vcard-temp		<vCard xmlns="vcard-temp"><FN>ليلى العامرية</FN><NICKNAME>ليل 🌹</NICKNAME><PHOTO><TYPE>image/png</TYPE><BINVAL>iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==</BINVAL></PHOTO></vCard>
1	jabber:iq:private	storage:bookmarks storage	<storage xmlns="storage:bookmarks"><conference jid="verona@rooms.localhost" name="Verona" autojoin="true"><nick>Juliet</nick></conference></storage>
1	jabber:iq:private	urn:example:notes notes	<notes xmlns="urn:example:notes"><note lang="it">Addio! &amp; <b>buona notte</b></note></notes>
8	jabber:iq:private	urn:example:notes notes	<notes xmlns="urn:example:notes"><note>अँगूठी</note></notes>
1	urn:waystate:known-networks		<networks xmlns="urn:waystate:known-networks">F48u3N7O8LaAUTHD</networks>
2	urn:waystate:known-networks		<networks xmlns="urn:waystate:known-networks">d5786KpeQ5u4Q_gj</networks>
10	urn:waystate:known-networks		<networks xmlns="urn:waystate:known-networks">FGO8IdbZI8iPvhJf</networks>
1	urn:xmpp:http:upload:0		<used xmlns="urn:xmpp:http:upload:0"><day n="20814" bytes="33"/></used>
11	urn:waystate:known-networks		<networks xmlns="urn:waystate:known-networks">EZV5FUgyFGM7b9ko</networks>
12	urn:waystate:known-networks		<networks xmlns="urn:waystate:known-networks">hNkfrx0mjm5gR-Dt</networks>
\.


--
-- Data for Name: fence; Type: TABLE DATA; Schema: waystate; Owner: waystate
--

COPY waystate.fence (life, commits) FROM stdin;
\.


--
-- Data for Name: home; Type: TABLE DATA; Schema: waystate; Owner: waystate
--

COPY waystate.home (shard, epoch, life) FROM stdin;
\.


--
-- Data for Name: item; Type: TABLE DATA; Schema: waystate; Owner: waystate
--

COPY waystate.item (number, node, id, publisher, at, xml) FROM stdin;
1	1	current	romeo@localhost	1798348547431	<nick xmlns="http://jabber.org/protocol/nick">Ромео</nick>
2	2	crypt@rooms.localhost	romeo@localhost	1798348547449	<conference xmlns="urn:xmpp:bookmarks:1" name="Crypt" autojoin="true"><nick>R</nick></conference>
3	3	lunedì	juliet@localhost	1798348547474	<entry xmlns="urn:example:diary">lunedì &lt;3</entry>
4	3	martedì	juliet@localhost	1798348547485	<entry xmlns="urn:example:diary">martedì &lt;3</entry>
\.


--
-- Data for Name: life; Type: TABLE DATA; Schema: waystate; Owner: waystate
--

COPY waystate.life (id, node, run, holder, terms, functions, state, reach, born, renewed, lease) FROM stdin;
\.


--
-- Data for Name: node; Type: TABLE DATA; Schema: waystate; Owner: waystate
--

COPY waystate.node (id, owner, name, record, people) FROM stdin;
1	romeo@localhost	http://jabber.org/protocol/nick	{"options":{"title":[],"description":[],"type":[],"access_model":["presence"],"roster_groups_allowed":[],"publish_model":["publishers"],"persist_items":["1"],"max_items":["1"],"item_expire":["max"],"purge_offline":["0"],"itemreply":["none"],"max_payload_size":["max"],"deliver_notifications":["1"],"deliver_payloads":["1"],"notify_config":["0"],"notify_delete":["1"],"notify_retract":["1"],"notify_sub":["0"],"notification_type":["headline"],"send_last_published_item":["on_sub_and_presence"]}}	0
2	romeo@localhost	urn:xmpp:bookmarks:1	{"options":{"title":[],"description":[],"type":[],"access_model":["whitelist"],"roster_groups_allowed":[],"publish_model":["publishers"],"persist_items":["1"],"max_items":["max"],"item_expire":["max"],"purge_offline":["0"],"itemreply":["none"],"max_payload_size":["max"],"deliver_notifications":["1"],"deliver_payloads":["1"],"notify_config":["0"],"notify_delete":["1"],"notify_retract":["1"],"notify_sub":["0"],"notification_type":["headline"],"send_last_published_item":["never"]}}	0
3	juliet@localhost	urn:example:diary	{"options":{"title":[],"description":[],"type":[],"access_model":["whitelist"],"roster_groups_allowed":[],"publish_model":["publishers"],"persist_items":["1"],"max_items":["max"],"item_expire":["max"],"purge_offline":["0"],"itemreply":["none"],"max_payload_size":["max"],"deliver_notifications":["1"],"deliver_payloads":["1"],"notify_config":["0"],"notify_delete":["1"],"notify_retract":["1"],"notify_sub":["0"],"notification_type":["headline"],"send_last_published_item":["on_sub_and_presence"]},"affiliations":[{"jid":"nurse@localhost","affiliation":"member"}]}	1
\.


--
-- Data for Name: note; Type: TABLE DATA; Schema: waystate; Owner: waystate
--

COPY waystate.note (shard, owner, key, text) FROM stdin;
0	laurence@localhost	1798348552011 0 1	{"type":"shown","from":"laurence@localhost/visit"}
0	laurence@localhost	1798348552011 0 2	{"type":"unreceived","since":1798348552310,"after":0}
0	laurence@localhost	1798348552011 0 3	{"type":"directed","from":"laurence@localhost/visit","to":"cell@rooms.localhost/laurence"}
0	cell@rooms.localhost	1798348552011 0 4	{"type":"occupant","nick":"laurence","to":"laurence@localhost/visit"}
0	rosaline@localhost	1798348552011 0 5	{"type":"shown","from":"rosaline@localhost/visit"}
0	rosaline@localhost	1798348552011 0 6	{"type":"unreceived","since":1798348552417,"after":0}
0	rosaline@localhost	1798348552011 0 7	{"type":"directed","from":"rosaline@localhost/visit","to":"cell@rooms.localhost/rosaline"}
0	cell@rooms.localhost	1798348552011 0 8	{"type":"occupant","nick":"rosaline","to":"rosaline@localhost/visit"}
0	localhost	luggage	{"version":1,"shards":1,"at":1798348552554,"shard":{"lastUnavailable":[["juliet@localhost",1798348547498],["romeo@localhost",1798348547518]],"lastLogin":[],"departures":[],"audience":{"interests":[],"wishes":[],"asked":[]}}}
0	laurence@localhost	luggage	{"version":1,"shards":1,"at":1798348552554,"account":{"resources":[{"hasCarbons":false,"knowsLists":false,"knowsBlocked":false,"lastRequest":0,"resourcepart":"visit","stream":{"origin":"127.0.0.1","repeatsUntil":0},"session":{"value":"detached","context":{}},"presence":{"value":"available","context":{"priority":0}},"roster":{"value":"connected","context":{"owed":0}},"route":{"value":"detached","context":{"owed":1}},"outbox":{"state":{"value":"waiting","context":{"range":{"modulus":4294967296,"window":10},"sent":4,"acked":0,"asked":0,"handled":6}},"written":[{"xml":"<iq type=\\"result\\" id=\\"asked-2\\" to=\\"laurence@localhost/visit\\"/>"},{"xml":"<iq type=\\"result\\" id=\\"asked-3\\" to=\\"laurence@localhost/visit\\"/>"},{"xml":"<message to=\\"laurence@localhost/visit\\" from=\\"cell@rooms.localhost/laurence\\" id=\\"afterwards\\" type=\\"groupchat\\"><body>So soon forsaken?</body><occupant-id xmlns=\\"urn:xmpp:occupant-id:0\\" id=\\"84d30f35963ff11e2a1d0a1f6139a1d54e58d872\\"/><stanza-id xmlns=\\"urn:xmpp:sid:0\\" by=\\"cell@rooms.localhost\\" id=\\"b5ed3952f95f5a961462e068c9fe2f3e\\"/></message>"},{"xml":"<iq type=\\"result\\" id=\\"asked-4\\" to=\\"laurence@localhost/visit\\"/>"}],"waiting":[],"resumption":{"id":"lOOZl1kum6q0VS--jSncUNhzJ82prKBeDJe4ec7d7v5dsTGF","time":600000},"expiresAt":1798349152547,"detachedAt":1798348552547},"deferred":[],"requests":[],"lastPresence":["presence",{"from":"laurence@localhost/visit"},[]],"directed":[["cell@rooms.localhost/laurence",{"value":"told","context":{}}]],"farewells":[["cell@rooms.localhost",{"state":{"value":"present","context":{"visits":1,"former":0,"isLeaving":false,"requests":0}},"nick":"laurence"}]],"seen":0}],"backlog":[],"messages":[],"roster":{"isBehind":false}}}
0	rosaline@localhost	luggage	{"version":1,"shards":1,"at":1798348552554,"account":{"resources":[{"hasCarbons":false,"knowsLists":false,"knowsBlocked":false,"lastRequest":0,"resourcepart":"visit","stream":{"origin":"127.0.0.1","repeatsUntil":0},"session":{"value":"detached","context":{}},"presence":{"value":"available","context":{"priority":0}},"roster":{"value":"connected","context":{"owed":0}},"route":{"value":"detached","context":{"owed":1}},"outbox":{"state":{"value":"waiting","context":{"range":{"modulus":4294967296,"window":10},"sent":2,"acked":0,"asked":0,"handled":0}},"written":[{"xml":"<message to=\\"rosaline@localhost/visit\\" id=\\"handled\\" type=\\"chat\\" from=\\"laurence@localhost/visit\\"><stanza-id xmlns=\\"urn:xmpp:sid:0\\" by=\\"rosaline@localhost\\" id=\\"i4rdin8t1d-e6674f80ee63690d\\"/><body>Holy Saint Francis!</body></message>","message":0},{"xml":"<message to=\\"rosaline@localhost/visit\\" id=\\"on its way\\" type=\\"chat\\" from=\\"laurence@localhost/visit\\"><stanza-id xmlns=\\"urn:xmpp:sid:0\\" by=\\"rosaline@localhost\\" id=\\"i4rdin9uyp-4beb850d612b7c2d\\"/><body>What a change is here &amp; 🌿</body></message>","message":1}],"waiting":[{"xml":"<message to=\\"rosaline@localhost/visit\\" from=\\"cell@rooms.localhost/laurence\\" id=\\"afterwards\\" type=\\"groupchat\\"><body>So soon forsaken?</body><occupant-id xmlns=\\"urn:xmpp:occupant-id:0\\" id=\\"84d30f35963ff11e2a1d0a1f6139a1d54e58d872\\"/><stanza-id xmlns=\\"urn:xmpp:sid:0\\" by=\\"cell@rooms.localhost\\" id=\\"b5ed3952f95f5a961462e068c9fe2f3e\\"/></message>"}],"resumption":{"id":"xVlVZgrJU_qFHYu1ZGgllW-EFIULz-1-TYZ_VyL765gZiEGK","time":600000},"expiresAt":1798349152530,"detachedAt":1798348552530},"deferred":[],"requests":[],"lastPresence":["presence",{"from":"rosaline@localhost/visit"},[]],"directed":[["cell@rooms.localhost/rosaline",{"value":"told","context":{}}]],"farewells":[["cell@rooms.localhost",{"state":{"value":"present","context":{"visits":1,"former":0,"isLeaving":false,"requests":0}},"nick":"rosaline"}]],"seen":0}],"backlog":[],"messages":[{"xml":"<message to=\\"rosaline@localhost/visit\\" id=\\"handled\\" type=\\"chat\\" from=\\"laurence@localhost/visit\\"><stanza-id xmlns=\\"urn:xmpp:sid:0\\" by=\\"rosaline@localhost\\" id=\\"i4rdin8t1d-e6674f80ee63690d\\"/><body>Holy Saint Francis!</body></message>","to":"rosaline@localhost/visit","at":1798348552444,"isForAside":false},{"xml":"<message to=\\"rosaline@localhost/visit\\" id=\\"on its way\\" type=\\"chat\\" from=\\"laurence@localhost/visit\\"><stanza-id xmlns=\\"urn:xmpp:sid:0\\" by=\\"rosaline@localhost\\" id=\\"i4rdin9uyp-4beb850d612b7c2d\\"/><body>What a change is here &amp; 🌿</body></message>","to":"rosaline@localhost/visit","at":1798348552492,"isForAside":false}],"roster":{"isBehind":false}}}
0	verona@rooms.localhost	luggage	{"version":1,"shards":1,"at":1798348552554,"room":{"record":{"room":"verona@rooms.localhost","creator":"juliet@localhost","options":{"muc#roomconfig_roomname":["Verona, где живём"],"muc#roomconfig_roomdesc":["Two households, both alike in dignity"],"muc#roomconfig_lang":["it"],"muc#roomconfig_persistentroom":["1"],"muc#roomconfig_publicroom":["1"],"muc#roomconfig_moderatedroom":["1"],"muc#roomconfig_membersonly":["0"],"muc#roomconfig_allowinvites":["1"],"muc#roomconfig_passwordprotectedroom":["0"],"muc#roomconfig_roomsecret":[],"muc#roomconfig_whois":["anyone"],"muc#roomconfig_changesubject":["1"],"muc#roomconfig_allowpm":["participants"],"muc#roomconfig_presencebroadcast":["moderator","participant"],"muc#roomconfig_getmemberlist":["moderator"],"muc#roomconfig_maxusers":["50"],"muc#maxhistoryfetch":["7"],"muc#roomconfig_enablearchiving":["1"],"muc#roomconfig_enablelogging":["1"],"muc#roomconfig_pubsub":["xmpp:pubsub.localhost?;node=verona"]},"affiliations":[{"jid":"juliet@localhost","affiliation":"owner"},{"jid":"林黛玉@localhost","affiliation":"owner"},{"jid":"nurse@localhost","affiliation":"admin","reason":"She knows everybody."},{"jid":"татьяна@localhost","affiliation":"member","nick":"Таня 🌹"},{"jid":"tybalt@localhost","affiliation":"outcast","reason":"Thou art <a villain> & more"},{"jid":"mantua.example","affiliation":"outcast"},{"jid":"romeo@localhost","affiliation":"member","nick":"Montague"}],"subject":{"texts":[{"subject":"Ancient grudge"},{"lang":"ru","subject":"Старая вражда"},{"lang":"ar","subject":"ضغينة قديمة"}],"nick":"juliet","by":"juliet@localhost","at":1797568532965}},"state":{"value":"persistent","context":{}},"waiting":{"since":0,"isAsked":false},"identified":3,"occupants":[],"history":[{"at":1798348547308,"id":"i4rdik48hs-a73a2e9d3d43382b","xml":"<message from=\\"verona@rooms.localhost/Juliet\\" id=\\"g1\\" type=\\"groupchat\\"><body>第 1 行</body><occupant-id xmlns=\\"urn:xmpp:occupant-id:0\\" id=\\"c4b26c6afc2df0dff7d5437ba402a32112a80eee\\"/><stanza-id xmlns=\\"urn:xmpp:sid:0\\" by=\\"verona@rooms.localhost\\" id=\\"i4rdik48hs-a73a2e9d3d43382b\\"/><delay xmlns=\\"urn:xmpp:delay\\" from=\\"verona@rooms.localhost\\" stamp=\\"2026-12-27T05:15:47.308Z\\"/></message>"},{"at":1798348547324,"id":"i4rdik4l4w-9d1d523893f930a3","xml":"<message from=\\"verona@rooms.localhost/Juliet\\" id=\\"g2\\" type=\\"groupchat\\"><body>第 2 行</body><occupant-id xmlns=\\"urn:xmpp:occupant-id:0\\" id=\\"c4b26c6afc2df0dff7d5437ba402a32112a80eee\\"/><stanza-id xmlns=\\"urn:xmpp:sid:0\\" by=\\"verona@rooms.localhost\\" id=\\"i4rdik4l4w-9d1d523893f930a3\\"/><delay xmlns=\\"urn:xmpp:delay\\" from=\\"verona@rooms.localhost\\" stamp=\\"2026-12-27T05:15:47.324Z\\"/></message>"},{"at":1798348547331,"id":"i4rdik4qo0-67ee52b46bd23759","xml":"<message from=\\"verona@rooms.localhost/Juliet\\" id=\\"g3\\" type=\\"groupchat\\"><body>第 3 行</body><occupant-id xmlns=\\"urn:xmpp:occupant-id:0\\" id=\\"c4b26c6afc2df0dff7d5437ba402a32112a80eee\\"/><stanza-id xmlns=\\"urn:xmpp:sid:0\\" by=\\"verona@rooms.localhost\\" id=\\"i4rdik4qo0-67ee52b46bd23759\\"/><delay xmlns=\\"urn:xmpp:delay\\" from=\\"verona@rooms.localhost\\" stamp=\\"2026-12-27T05:15:47.331Z\\"/></message>"}],"privates":[],"invitations":[],"underWay":[]}}
0	cell@rooms.localhost	luggage	{"version":1,"shards":1,"at":1798348552554,"room":{"record":{"room":"cell@rooms.localhost","creator":"laurence@localhost","options":{"muc#roomconfig_roomname":[],"muc#roomconfig_roomdesc":[],"muc#roomconfig_lang":[],"muc#roomconfig_persistentroom":["0"],"muc#roomconfig_publicroom":["1"],"muc#roomconfig_moderatedroom":["0"],"muc#roomconfig_membersonly":["0"],"muc#roomconfig_allowinvites":["0"],"muc#roomconfig_passwordprotectedroom":["0"],"muc#roomconfig_roomsecret":[],"muc#roomconfig_whois":["moderators"],"muc#roomconfig_changesubject":["0"],"muc#roomconfig_allowpm":["anyone"],"muc#roomconfig_presencebroadcast":["moderator","participant","visitor"],"muc#roomconfig_getmemberlist":["moderator"],"muc#roomconfig_maxusers":["500"],"muc#maxhistoryfetch":["50"],"muc#roomconfig_enablearchiving":["1"],"muc#roomconfig_enablelogging":["0"],"muc#roomconfig_pubsub":[]},"affiliations":[{"jid":"laurence@localhost","affiliation":"owner"}]},"state":{"value":"temporary","context":{}},"waiting":{"since":1798348552336,"isAsked":false},"identified":1,"occupants":[["laurence",{"nick":"laurence","user":"laurence@localhost","isShown":true,"state":{"value":{"present":"moderator"},"context":{}},"sessions":[["laurence@localhost/visit",[]]],"requests":[]}],["rosaline",{"nick":"rosaline","user":"rosaline@localhost","isShown":true,"state":{"value":{"present":"participant"},"context":{}},"sessions":[["rosaline@localhost/visit",[]]],"requests":[]}]],"history":[{"at":1798348552530,"id":"b5ed3952f95f5a961462e068c9fe2f3e","xml":"<message from=\\"cell@rooms.localhost/laurence\\" id=\\"afterwards\\" type=\\"groupchat\\"><body>So soon forsaken?</body><occupant-id xmlns=\\"urn:xmpp:occupant-id:0\\" id=\\"84d30f35963ff11e2a1d0a1f6139a1d54e58d872\\"/><stanza-id xmlns=\\"urn:xmpp:sid:0\\" by=\\"cell@rooms.localhost\\" id=\\"b5ed3952f95f5a961462e068c9fe2f3e\\"/><delay xmlns=\\"urn:xmpp:delay\\" from=\\"cell@rooms.localhost\\" stamp=\\"2026-12-27T05:15:52.530Z\\"/></message>"}],"privates":[],"invitations":[],"underWay":[]}}
\.


--
-- Data for Name: offline; Type: TABLE DATA; Schema: waystate; Owner: waystate
--

COPY waystate.offline (account, sequence, at, xml, archived) FROM stdin;
5	1	1797568533345	<message to="татьяна@localhost" id="m1" type="chat" from="juliet@localhost/juliet 🌹"><body>Another letter &amp; no answer? 💌</body><delay xmlns="urn:xmpp:delay" from="localhost" stamp="2026-12-18T04:35:33.345Z">Offline Storage</delay></message>	\N
5	2	1797568533387	<message to="татьяна@localhost" id="m2" type="normal" xml:lang="ru" from="romeo@localhost/romeo 🌹"><subject>Онегин</subject><body>Он не стоит &lt;того&gt;</body><thread>t1</thread><delay xmlns="urn:xmpp:delay" from="localhost" stamp="2026-12-18T04:35:33.387Z">Offline Storage</delay></message>	\N
5	3	1797568533431	<message to="татьяна@localhost" id="m3" type="chat" from="juliet@localhost/juliet 🌹"><body>Tanya!</body><active xmlns="http://jabber.org/protocol/chatstates"/><request xmlns="urn:xmpp:receipts"/><delay xmlns="urn:xmpp:delay" from="localhost" stamp="2026-12-18T04:35:33.431Z">Offline Storage</delay></message>	\N
3	1	1797568533479	<message to="nurse@localhost" id="m4" from="juliet@localhost/juliet 🌹"><body>What says he of our marriage? What of that?</body><delay xmlns="urn:xmpp:delay" from="localhost" stamp="2026-12-18T04:35:33.479Z">Offline Storage</delay></message>	\N
7	1	1797568533524	<message to="林黛玉@localhost" id="m6" type="chat" from="शकुंतला@localhost/शकुंतला 🌹"><body>नमस्ते 林妹妹</body><delay xmlns="urn:xmpp:delay" from="localhost" stamp="2026-12-18T04:35:33.524Z">Offline Storage</delay></message>	\N
6	1	1797568533590	<message to="ليلى@localhost" id="line-1" type="chat" from="romeo@localhost/romeo 🌹"><body>سطر 1</body><delay xmlns="urn:xmpp:delay" from="localhost" stamp="2026-12-18T04:35:33.590Z">Offline Storage</delay></message>	\N
6	2	1797568533643	<message to="ليلى@localhost" id="line-2" type="chat" from="romeo@localhost/romeo 🌹"><body>سطر 2</body><delay xmlns="urn:xmpp:delay" from="localhost" stamp="2026-12-18T04:35:33.643Z">Offline Storage</delay></message>	\N
6	3	1797568533691	<message to="ليلى@localhost" id="line-3" type="chat" from="romeo@localhost/romeo 🌹"><body>سطر 3</body><delay xmlns="urn:xmpp:delay" from="localhost" stamp="2026-12-18T04:35:33.691Z">Offline Storage</delay></message>	\N
6	4	1797568533735	<message to="ليلى@localhost" id="line-4" type="chat" from="romeo@localhost/romeo 🌹"><body>سطر 4</body><delay xmlns="urn:xmpp:delay" from="localhost" stamp="2026-12-18T04:35:33.735Z">Offline Storage</delay></message>	\N
6	5	1797568533780	<message to="ليلى@localhost" id="line-5" type="chat" from="romeo@localhost/romeo 🌹"><body>سطر 5</body><delay xmlns="urn:xmpp:delay" from="localhost" stamp="2026-12-18T04:35:33.780Z">Offline Storage</delay></message>	\N
6	6	1797568533827	<message to="ليلى@localhost" id="line-6" type="chat" from="romeo@localhost/romeo 🌹"><body>سطر 6</body><delay xmlns="urn:xmpp:delay" from="localhost" stamp="2026-12-18T04:35:33.827Z">Offline Storage</delay></message>	\N
6	7	1797568533871	<message to="ليلى@localhost" id="line-7" type="chat" from="romeo@localhost/romeo 🌹"><body>سطر 7</body><delay xmlns="urn:xmpp:delay" from="localhost" stamp="2026-12-18T04:35:33.871Z">Offline Storage</delay></message>	\N
6	8	1797568533915	<message to="ليلى@localhost" id="line-8" type="chat" from="romeo@localhost/romeo 🌹"><body>سطر 8</body><delay xmlns="urn:xmpp:delay" from="localhost" stamp="2026-12-18T04:35:33.915Z">Offline Storage</delay></message>	\N
6	9	1797568533959	<message to="ليلى@localhost" id="line-9" type="chat" from="romeo@localhost/romeo 🌹"><body>سطر 9</body><delay xmlns="urn:xmpp:delay" from="localhost" stamp="2026-12-18T04:35:33.959Z">Offline Storage</delay></message>	\N
6	10	1797568534003	<message to="ليلى@localhost" id="line-10" type="chat" from="romeo@localhost/romeo 🌹"><body>سطر 10</body><delay xmlns="urn:xmpp:delay" from="localhost" stamp="2026-12-18T04:35:34.003Z">Offline Storage</delay></message>	\N
6	11	1797568534051	<message to="ليلى@localhost" id="line-11" type="chat" from="romeo@localhost/romeo 🌹"><body>سطر 11</body><delay xmlns="urn:xmpp:delay" from="localhost" stamp="2026-12-18T04:35:34.051Z">Offline Storage</delay></message>	\N
6	12	1797568534095	<message to="ليلى@localhost" id="line-12" type="chat" from="romeo@localhost/romeo 🌹"><body>سطر 12</body><delay xmlns="urn:xmpp:delay" from="localhost" stamp="2026-12-18T04:35:34.095Z">Offline Storage</delay></message>	\N
9	1	1798348547339		1841508912475137
10	1	1798348547391		1841508912519169
\.


--
-- Data for Name: owner; Type: TABLE DATA; Schema: waystate; Owner: waystate
--

COPY waystate.owner (id, jid) FROM stdin;
1	juliet@localhost
2	romeo@localhost
3	verona@rooms.localhost
4	tybalt@localhost
5	benvolio@localhost
6	laurence@localhost
7	rosaline@localhost
\.


--
-- Data for Name: peer; Type: TABLE DATA; Schema: waystate; Owner: waystate
--

COPY waystate.peer (id, jid) FROM stdin;
1	juliet@localhost
2	romeo@localhost
3	verona@rooms.localhost
4	tybalt@localhost
5	benvolio@localhost
6	john@mantua.example
7	laurence@localhost
8	rosaline@localhost
\.


--
-- Data for Name: privacy; Type: TABLE DATA; Schema: waystate; Owner: waystate
--

COPY waystate.privacy (account, lists) FROM stdin;
1	<query xmlns="jabber:iq:privacy"><list name="night"><item type="group" value="Household" action="allow" order="1"><message/></item><item type="subscription" value="both" action="allow" order="5"/><item action="deny" order="9"><presence-out/></item></list><list name="ночь 🌙"><item type="jid" value="tybalt@localhost" action="deny" order="3"><iq/><presence-in/></item></list></query>
2	<query xmlns="jabber:iq:privacy"><default name="blocked"/><list name="blocked"><item type="jid" value="tybalt@localhost" action="deny" order="1"/><item type="jid" value="spam.example" action="deny" order="2"/><item type="jid" value="nurse@localhost/old phone" action="deny" order="3"/></list></query>
3	<query xmlns="jabber:iq:privacy"><default name="public"/><list name="public"><item type="jid" value="mércutio@localhost" action="deny" order="1"/><item type="jid" value="mantua.example" action="deny" order="2"/></list></query>
\.


--
-- Data for Name: retired; Type: TABLE DATA; Schema: waystate; Owner: waystate
--

COPY waystate.retired (roster_version, offline_sequence, archive_id) FROM stdin;
40	0	0
\.


--
-- Data for Name: room; Type: TABLE DATA; Schema: waystate; Owner: waystate
--

COPY waystate.room (jid, record, listing) FROM stdin;
verona@rooms.localhost	{"room":"verona@rooms.localhost","creator":"juliet@localhost","options":{"muc#roomconfig_roomname":["Verona, где живём"],"muc#roomconfig_roomdesc":["Two households, both alike in dignity"],"muc#roomconfig_lang":["it"],"muc#roomconfig_persistentroom":["1"],"muc#roomconfig_publicroom":["1"],"muc#roomconfig_moderatedroom":["1"],"muc#roomconfig_membersonly":["0"],"muc#roomconfig_allowinvites":["1"],"muc#roomconfig_passwordprotectedroom":["0"],"muc#roomconfig_roomsecret":[],"muc#roomconfig_whois":["anyone"],"muc#roomconfig_changesubject":["1"],"muc#roomconfig_allowpm":["participants"],"muc#roomconfig_presencebroadcast":["moderator","participant"],"muc#roomconfig_getmemberlist":["moderator"],"muc#roomconfig_maxusers":["50"],"muc#maxhistoryfetch":["7"],"muc#roomconfig_enablelogging":["1"],"muc#roomconfig_pubsub":["xmpp:pubsub.localhost?;node=verona"]},"affiliations":[{"jid":"juliet@localhost","affiliation":"owner"},{"jid":"林黛玉@localhost","affiliation":"owner"},{"jid":"nurse@localhost","affiliation":"admin","reason":"She knows everybody."},{"jid":"татьяна@localhost","affiliation":"member","nick":"Таня 🌹"},{"jid":"tybalt@localhost","affiliation":"outcast","reason":"Thou art <a villain> & more"},{"jid":"mantua.example","affiliation":"outcast"},{"jid":"romeo@localhost","affiliation":"member","nick":"Montague"}],"subject":{"texts":[{"subject":"Ancient grudge"},{"lang":"ru","subject":"Старая вражда"},{"lang":"ar","subject":"ضغينة قديمة"}],"nick":"juliet","by":"juliet@localhost","at":1797568532965}}	{"room":"verona@rooms.localhost","creator":"juliet@localhost","name":"Verona, где живём","isPublic":true}
сад@rooms.localhost	{"room":"сад@rooms.localhost","creator":"татьяна@localhost","options":{"muc#roomconfig_roomname":["Сад 🌳"],"muc#roomconfig_roomdesc":[],"muc#roomconfig_lang":[],"muc#roomconfig_persistentroom":["1"],"muc#roomconfig_publicroom":["0"],"muc#roomconfig_moderatedroom":["0"],"muc#roomconfig_membersonly":["1"],"muc#roomconfig_allowinvites":["0"],"muc#roomconfig_passwordprotectedroom":["0"],"muc#roomconfig_roomsecret":[],"muc#roomconfig_whois":["moderators"],"muc#roomconfig_changesubject":["0"],"muc#roomconfig_allowpm":["anyone"],"muc#roomconfig_presencebroadcast":["moderator","participant","visitor"],"muc#roomconfig_getmemberlist":["moderator"],"muc#roomconfig_maxusers":["500"],"muc#maxhistoryfetch":["50"],"muc#roomconfig_enablelogging":["0"],"muc#roomconfig_pubsub":[]},"affiliations":[{"jid":"татьяна@localhost","affiliation":"owner"}],"subject":{"texts":[{"subject":"Скамейка"}],"nick":"татьяна","by":"татьяна@localhost","at":1797568532973}}	{"room":"сад@rooms.localhost","creator":"татьяна@localhost","name":"Сад 🌳","isPublic":false}
crypt@rooms.localhost	{"room":"crypt@rooms.localhost","creator":"romeo@localhost","options":{"muc#roomconfig_roomname":[],"muc#roomconfig_roomdesc":[],"muc#roomconfig_lang":[],"muc#roomconfig_persistentroom":["1"],"muc#roomconfig_publicroom":["1"],"muc#roomconfig_moderatedroom":["0"],"muc#roomconfig_membersonly":["0"],"muc#roomconfig_allowinvites":["0"],"muc#roomconfig_passwordprotectedroom":["1"],"muc#roomconfig_roomsecret":["the apothecary’s"],"muc#roomconfig_whois":["moderators"],"muc#roomconfig_changesubject":["0"],"muc#roomconfig_allowpm":["anyone"],"muc#roomconfig_presencebroadcast":["moderator","participant","visitor"],"muc#roomconfig_getmemberlist":["moderator"],"muc#roomconfig_maxusers":["500"],"muc#maxhistoryfetch":["50"],"muc#roomconfig_enablelogging":["0"],"muc#roomconfig_pubsub":[]},"affiliations":[{"jid":"romeo@localhost","affiliation":"owner"}]}	{"room":"crypt@rooms.localhost","creator":"romeo@localhost","name":"","isPublic":true}
\.


--
-- Data for Name: roster; Type: TABLE DATA; Schema: waystate; Owner: waystate
--

COPY waystate.roster (account, jid, record) FROM stdin;
1	romeo@localhost	{"jid":"romeo@localhost","groups":["Montagues","друзья","أصدقاء"],"listed":true,"subscription":"both","approved":false,"name":"Romeo ❤️ & only"}
2	juliet@localhost	{"jid":"juliet@localhost","groups":[],"listed":true,"subscription":"both","approved":false,"name":"Джульетта"}
1	nurse@localhost	{"jid":"nurse@localhost","groups":["Household"],"listed":true,"subscription":"to","approved":false}
3	juliet@localhost	{"jid":"juliet@localhost","groups":[],"listed":true,"subscription":"from","approved":false}
5	juliet@localhost	{"jid":"juliet@localhost","groups":[],"listed":true,"subscription":"to","approved":false}
1	татьяна@localhost	{"jid":"татьяна@localhost","groups":[],"listed":true,"subscription":"from","approved":false}
1	mércutio@localhost	{"jid":"mércutio@localhost","groups":[],"listed":true,"subscription":"toPendingIn","approved":false,"request":"<presence type=\\"subscribe\\" to=\\"juliet@localhost\\" from=\\"mércutio@localhost\\"><status>Ask for me to-morrow, and you shall find me a grave man.</status></presence>"}
4	juliet@localhost	{"jid":"juliet@localhost","groups":[],"listed":true,"subscription":"fromPendingOut","approved":false}
8	juliet@localhost	{"jid":"juliet@localhost","groups":[],"listed":true,"subscription":"toPendingIn","approved":false,"request":"<presence type=\\"subscribe\\" to=\\"शकुंतला@localhost\\" from=\\"juliet@localhost\\"><status>Are you &amp; yours &lt;well&gt;?</status></presence>"}
1	शकुंतला@localhost	{"jid":"शकुंतला@localhost","groups":[],"listed":true,"subscription":"fromPendingOut","approved":false}
6	juliet@localhost	{"jid":"juliet@localhost","groups":[],"listed":true,"subscription":"nonePendingOut","approved":false}
9	juliet@localhost	{"jid":"juliet@localhost","groups":[],"listed":true,"subscription":"nonePendingOutIn","approved":false,"request":"<presence type=\\"subscribe\\" to=\\"tybalt@localhost\\" from=\\"juliet@localhost\\"><status>cousin?</status></presence>"}
1	ليلى@localhost	{"jid":"ليلى@localhost","groups":[],"listed":false,"subscription":"nonePendingIn","approved":false,"request":"<presence type=\\"subscribe\\" to=\\"juliet@localhost\\" from=\\"ليلى@localhost\\"><status>أنا ليلى 🌙</status></presence>"}
1	tybalt@localhost	{"jid":"tybalt@localhost","groups":[],"listed":true,"subscription":"nonePendingOutIn","approved":false,"request":"<presence type=\\"subscribe\\" to=\\"juliet@localhost\\" from=\\"tybalt@localhost\\"/>"}
1	林黛玉@localhost	{"jid":"林黛玉@localhost","groups":[],"listed":true,"subscription":"nonePendingOut","approved":false}
7	juliet@localhost	{"jid":"juliet@localhost","groups":["友"],"listed":true,"subscription":"nonePendingIn","approved":false,"request":"<presence type=\\"subscribe\\" to=\\"林黛玉@localhost\\" from=\\"juliet@localhost\\"><status>可以嗎？</status></presence>","name":"茱麗葉"}
1	benvolio@localhost	{"jid":"benvolio@localhost","groups":[],"listed":true,"subscription":"none","approved":true}
1	friar@mantua.example	{"jid":"friar@mantua.example","subscription":"none","approved":false,"name":"Friar \\"Laurence\\" <ghostly father>","groups":["Household","教會"],"listed":true}
\.


--
-- Data for Name: shard; Type: TABLE DATA; Schema: waystate; Owner: waystate
--

COPY waystate.shard (id, epoch, commits, holder) FROM stdin;
0	1798348551991	12	process 4481 on vm, since 2026-12-27 05:15 UTC
\.


--
-- Data for Name: waystate_version; Type: TABLE DATA; Schema: waystate; Owner: waystate
--

COPY waystate.waystate_version (migrations, functions) FROM stdin;
5	b9b10e496b90d541f7adae7bf0db7a7b301bb9ba8f60d8960ee8d17412c9f736
\.


--
-- Name: account_id_seq; Type: SEQUENCE SET; Schema: waystate; Owner: waystate
--

SELECT pg_catalog.setval('waystate.account_id_seq', 12, true);


--
-- Name: archive_number; Type: SEQUENCE SET; Schema: waystate; Owner: waystate
--

SELECT pg_catalog.setval('waystate.archive_number', 1, false);


--
-- Name: item_number_seq; Type: SEQUENCE SET; Schema: waystate; Owner: waystate
--

SELECT pg_catalog.setval('waystate.item_number_seq', 4, true);


--
-- Name: node_id_seq; Type: SEQUENCE SET; Schema: waystate; Owner: waystate
--

SELECT pg_catalog.setval('waystate.node_id_seq', 4, true);


--
-- Name: owner_id_seq; Type: SEQUENCE SET; Schema: waystate; Owner: waystate
--

SELECT pg_catalog.setval('waystate.owner_id_seq', 7, true);


--
-- Name: peer_id_seq; Type: SEQUENCE SET; Schema: waystate; Owner: waystate
--

SELECT pg_catalog.setval('waystate.peer_id_seq', 8, true);


--
-- Name: account account_jid_key; Type: CONSTRAINT; Schema: waystate; Owner: waystate
--

ALTER TABLE ONLY waystate.account
    ADD CONSTRAINT account_jid_key UNIQUE (jid);


--
-- Name: account_lock account_lock_pkey; Type: CONSTRAINT; Schema: waystate; Owner: waystate
--

ALTER TABLE ONLY waystate.account_lock
    ADD CONSTRAINT account_lock_pkey PRIMARY KEY (account);


--
-- Name: account account_pkey; Type: CONSTRAINT; Schema: waystate; Owner: waystate
--

ALTER TABLE ONLY waystate.account
    ADD CONSTRAINT account_pkey PRIMARY KEY (id);


--
-- Name: archive archive_pkey; Type: CONSTRAINT; Schema: waystate; Owner: waystate
--

ALTER TABLE ONLY waystate.archive
    ADD CONSTRAINT archive_pkey PRIMARY KEY (id);


--
-- Name: aside aside_pkey; Type: CONSTRAINT; Schema: waystate; Owner: waystate
--

ALTER TABLE ONLY waystate.aside
    ADD CONSTRAINT aside_pkey PRIMARY KEY (account, sequence);


--
-- Name: credentials credentials_pkey; Type: CONSTRAINT; Schema: waystate; Owner: waystate
--

ALTER TABLE ONLY waystate.credentials
    ADD CONSTRAINT credentials_pkey PRIMARY KEY (account);


--
-- Name: fence fence_pkey; Type: CONSTRAINT; Schema: waystate; Owner: waystate
--

ALTER TABLE ONLY waystate.fence
    ADD CONSTRAINT fence_pkey PRIMARY KEY (life);


--
-- Name: home home_pkey; Type: CONSTRAINT; Schema: waystate; Owner: waystate
--

ALTER TABLE ONLY waystate.home
    ADD CONSTRAINT home_pkey PRIMARY KEY (shard);


--
-- Name: item item_pkey; Type: CONSTRAINT; Schema: waystate; Owner: waystate
--

ALTER TABLE ONLY waystate.item
    ADD CONSTRAINT item_pkey PRIMARY KEY (node, number);


--
-- Name: life life_node_key; Type: CONSTRAINT; Schema: waystate; Owner: waystate
--

ALTER TABLE ONLY waystate.life
    ADD CONSTRAINT life_node_key UNIQUE (node);


--
-- Name: life life_pkey; Type: CONSTRAINT; Schema: waystate; Owner: waystate
--

ALTER TABLE ONLY waystate.life
    ADD CONSTRAINT life_pkey PRIMARY KEY (id);


--
-- Name: node node_pkey; Type: CONSTRAINT; Schema: waystate; Owner: waystate
--

ALTER TABLE ONLY waystate.node
    ADD CONSTRAINT node_pkey PRIMARY KEY (id);


--
-- Name: note note_pkey; Type: CONSTRAINT; Schema: waystate; Owner: waystate
--

ALTER TABLE ONLY waystate.note
    ADD CONSTRAINT note_pkey PRIMARY KEY (shard, owner, key);


--
-- Name: offline offline_pkey; Type: CONSTRAINT; Schema: waystate; Owner: waystate
--

ALTER TABLE ONLY waystate.offline
    ADD CONSTRAINT offline_pkey PRIMARY KEY (account, sequence);


--
-- Name: owner owner_jid_key; Type: CONSTRAINT; Schema: waystate; Owner: waystate
--

ALTER TABLE ONLY waystate.owner
    ADD CONSTRAINT owner_jid_key UNIQUE (jid);


--
-- Name: owner owner_pkey; Type: CONSTRAINT; Schema: waystate; Owner: waystate
--

ALTER TABLE ONLY waystate.owner
    ADD CONSTRAINT owner_pkey PRIMARY KEY (id);


--
-- Name: peer peer_jid_key; Type: CONSTRAINT; Schema: waystate; Owner: waystate
--

ALTER TABLE ONLY waystate.peer
    ADD CONSTRAINT peer_jid_key UNIQUE (jid);


--
-- Name: peer peer_pkey; Type: CONSTRAINT; Schema: waystate; Owner: waystate
--

ALTER TABLE ONLY waystate.peer
    ADD CONSTRAINT peer_pkey PRIMARY KEY (id);


--
-- Name: privacy privacy_pkey; Type: CONSTRAINT; Schema: waystate; Owner: waystate
--

ALTER TABLE ONLY waystate.privacy
    ADD CONSTRAINT privacy_pkey PRIMARY KEY (account);


--
-- Name: room room_pkey; Type: CONSTRAINT; Schema: waystate; Owner: waystate
--

ALTER TABLE ONLY waystate.room
    ADD CONSTRAINT room_pkey PRIMARY KEY (jid);


--
-- Name: roster roster_pkey; Type: CONSTRAINT; Schema: waystate; Owner: waystate
--

ALTER TABLE ONLY waystate.roster
    ADD CONSTRAINT roster_pkey PRIMARY KEY (account, jid);


--
-- Name: shard shard_pkey; Type: CONSTRAINT; Schema: waystate; Owner: waystate
--

ALTER TABLE ONLY waystate.shard
    ADD CONSTRAINT shard_pkey PRIMARY KEY (id);


--
-- Name: archive_accepted; Type: INDEX; Schema: waystate; Owner: waystate
--

CREATE INDEX archive_accepted ON waystate.archive USING btree (accepted) WHERE (accepted IS NOT NULL);


--
-- Name: archive_former_id; Type: INDEX; Schema: waystate; Owner: waystate
--

CREATE UNIQUE INDEX archive_former_id ON waystate.archive USING btree (former_id, owner) WHERE (former_id IS NOT NULL);


--
-- Name: archive_owner; Type: INDEX; Schema: waystate; Owner: waystate
--

CREATE INDEX archive_owner ON waystate.archive USING btree (owner, id);


--
-- Name: archive_owner_accepted; Type: INDEX; Schema: waystate; Owner: waystate
--

CREATE INDEX archive_owner_accepted ON waystate.archive USING btree (owner, id, accepted) WHERE (accepted IS NOT NULL);


--
-- Name: archive_peer; Type: INDEX; Schema: waystate; Owner: waystate
--

CREATE INDEX archive_peer ON waystate.archive USING btree (peer, owner, id, resource);


--
-- Name: document_name; Type: INDEX; Schema: waystate; Owner: waystate
--

CREATE UNIQUE INDEX document_name ON waystate.document USING btree (account, waystate.hashed(space), waystate.hashed(key));


--
-- Name: item_name; Type: INDEX; Schema: waystate; Owner: waystate
--

CREATE UNIQUE INDEX item_name ON waystate.item USING btree (waystate.hashed(id), node);


--
-- Name: node_name; Type: INDEX; Schema: waystate; Owner: waystate
--

CREATE UNIQUE INDEX node_name ON waystate.node USING btree (owner, waystate.hashed(name));


--
-- Name: node_people; Type: INDEX; Schema: waystate; Owner: waystate
--

CREATE INDEX node_people ON waystate.node USING btree (people) WHERE (people = 1);


--
-- Name: offline_archived; Type: INDEX; Schema: waystate; Owner: waystate
--

CREATE INDEX offline_archived ON waystate.offline USING btree (archived) WHERE (archived IS NOT NULL);


--
-- Name: account_lock account_lock_life_fkey; Type: FK CONSTRAINT; Schema: waystate; Owner: waystate
--

ALTER TABLE ONLY waystate.account_lock
    ADD CONSTRAINT account_lock_life_fkey FOREIGN KEY (life) REFERENCES waystate.life(id) ON DELETE CASCADE;


--
-- Name: aside aside_account_sequence_fkey; Type: FK CONSTRAINT; Schema: waystate; Owner: waystate
--

ALTER TABLE ONLY waystate.aside
    ADD CONSTRAINT aside_account_sequence_fkey FOREIGN KEY (account, sequence) REFERENCES waystate.offline(account, sequence) ON DELETE CASCADE;


--
-- Name: credentials credentials_account_fkey; Type: FK CONSTRAINT; Schema: waystate; Owner: waystate
--

ALTER TABLE ONLY waystate.credentials
    ADD CONSTRAINT credentials_account_fkey FOREIGN KEY (account) REFERENCES waystate.account(id) ON DELETE CASCADE;


--
-- Name: document document_account_fkey; Type: FK CONSTRAINT; Schema: waystate; Owner: waystate
--

ALTER TABLE ONLY waystate.document
    ADD CONSTRAINT document_account_fkey FOREIGN KEY (account) REFERENCES waystate.account(id) ON DELETE CASCADE;


--
-- Name: fence fence_life_fkey; Type: FK CONSTRAINT; Schema: waystate; Owner: waystate
--

ALTER TABLE ONLY waystate.fence
    ADD CONSTRAINT fence_life_fkey FOREIGN KEY (life) REFERENCES waystate.life(id) ON DELETE CASCADE;


--
-- Name: home home_life_fkey; Type: FK CONSTRAINT; Schema: waystate; Owner: waystate
--

ALTER TABLE ONLY waystate.home
    ADD CONSTRAINT home_life_fkey FOREIGN KEY (life) REFERENCES waystate.life(id) ON DELETE SET NULL;


--
-- Name: item item_node_fkey; Type: FK CONSTRAINT; Schema: waystate; Owner: waystate
--

ALTER TABLE ONLY waystate.item
    ADD CONSTRAINT item_node_fkey FOREIGN KEY (node) REFERENCES waystate.node(id) ON DELETE CASCADE;


--
-- Name: offline offline_account_fkey; Type: FK CONSTRAINT; Schema: waystate; Owner: waystate
--

ALTER TABLE ONLY waystate.offline
    ADD CONSTRAINT offline_account_fkey FOREIGN KEY (account) REFERENCES waystate.account(id) ON DELETE CASCADE;


--
-- Name: privacy privacy_account_fkey; Type: FK CONSTRAINT; Schema: waystate; Owner: waystate
--

ALTER TABLE ONLY waystate.privacy
    ADD CONSTRAINT privacy_account_fkey FOREIGN KEY (account) REFERENCES waystate.account(id) ON DELETE CASCADE;


--
-- Name: roster roster_account_fkey; Type: FK CONSTRAINT; Schema: waystate; Owner: waystate
--

ALTER TABLE ONLY waystate.roster
    ADD CONSTRAINT roster_account_fkey FOREIGN KEY (account) REFERENCES waystate.account(id) ON DELETE CASCADE;


--
-- PostgreSQL database dump complete
--

\unrestrict puxpXozNYUq0Q5XhI0CdWst2gyYccdVUSmyzxt2pYH1AdDpV5ebW88i7yjrJMUU

