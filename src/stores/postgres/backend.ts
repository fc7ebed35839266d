/** Idempotency keys, and the peers and rooms of an account, in PL/pgSQL. Not here: the two ways to find peers
 *  (../sqlite/sqlite-backend.ts), why conditions have `= ANY` (archive.ts). @module */
import { expiredPerClaim } from '../backend.ts';
import { isAffiliationSql } from '../rooms.ts';
import { accountId, define, planning, type ProceduresOf } from './procedure.ts';
import { affiliationsOf, ofUser } from './rooms.ts';

/** The number of an archive's oldest or newest entry.
 *  @internal */
export const endOf = (owner: string, direction: 'ASC' | 'DESC'): string => `(
  SELECT archive.id FROM archive WHERE archive.owner = ANY (ARRAY[${owner}])
  ORDER BY archive.owner ${direction}, archive.id ${direction} LIMIT 1)`;

/** The rows of `room_affiliation` for an account and its domain, in a query of `room`.
 *  @internal */
export const ownAffiliationsSql = (account: string): string => `(
  SELECT string_agg((SELECT record FROM room_affiliation WHERE room = room.jid AND hashed(jid) = hashed(wanted)), ',')
  FROM unnest(ARRAY[${account}, split_part(${account}, '@', 2)]) AS wanted)`;

/** An array of the rooms in which an account has an affiliation.
 *  @internal */
export const roomsOfAccountSql = (account: string): string => `
  ARRAY(SELECT room ${ofUser(account)} AND ${isAffiliationSql} ORDER BY key, room)
  || ARRAY(SELECT room ${affiliationsOf(account)} ORDER BY hashed(jid), room)`;

const newMessages = 'FROM archive WHERE owner = ANY (ARRAY[_owner]) AND id > _after ORDER BY owner, id';

/** @internal */
export const backendFunctions: readonly string[] = [
  define(
    `peers_of(_owner bigint, _after bigint) RETURNS jsonb ${planning}`,
    `
    DECLARE _most bigint := (SELECT max(id) FROM peer); _peers jsonb[];
    BEGIN
      IF (SELECT id ${newMessages} OFFSET _most LIMIT 1) IS NULL THEN
        _peers := ARRAY(
          SELECT jsonb_build_object('peer', (SELECT jid FROM peer WHERE peer.id = message.peer), 'last', max(id))
          FROM (SELECT peer, id ${newMessages} LIMIT _most) AS message GROUP BY message.peer);
      ELSE
        _peers := ARRAY(
          SELECT jsonb_build_object('peer', jid, 'last', newest.id) FROM peer AS known, LATERAL (
            SELECT id FROM archive WHERE peer = ANY (ARRAY[known.id]) AND owner = _owner AND id > _after
            ORDER BY peer DESC, id DESC LIMIT 1) AS newest);
      END IF;
      RETURN jsonb_build_object('peers', _peers);
    END`,
  ),
];

/** @internal */
export const idempotencyProcedures: ProceduresOf<'idempotency'> = {
  'idempotency.claim': {
    sql: `
      DECLARE _account bigint; _since bigint := (r->'since')::bigint; _kept idempotency; _is_new boolean;
      BEGIN
        SELECT id INTO _account FROM account WHERE jid = r->>'account' FOR KEY SHARE;
        IF NOT FOUND THEN RETURN '"no-account"'; END IF;
        INSERT INTO idempotency (account, key, digest, id, at)
        VALUES (_account, r->>'key', r->>'digest', r->>'id', (r->'at')::bigint)
        ON CONFLICT (account, key)
        DO UPDATE SET digest = excluded.digest, id = excluded.id, at = excluded.at, archived = NULL
        WHERE idempotency.at < _since;
        _is_new := FOUND;
        SELECT * INTO _kept FROM idempotency WHERE account = _account AND key = r->>'key';
        DELETE FROM idempotency WHERE ctid = ANY (ARRAY(
          SELECT ctid FROM idempotency WHERE at < _since ORDER BY at LIMIT ${expiredPerClaim} FOR UPDATE SKIP LOCKED));
        IF _kept.digest <> r->>'digest' THEN RETURN '"conflict"'; END IF;
        RETURN jsonb_build_object('id', _kept.id, 'at', _kept.at, 'archived', _kept.archived, 'isNew', _is_new);
      END`,
  },
  'idempotency.complete': {
    sql: `
      BEGIN
        UPDATE idempotency SET archived = (r->'archived')::bigint WHERE account = ${accountId} AND key = r->>'key';
        RETURN NULL;
      END`,
  },
};
