/** Idempotency keys, and the peers and rooms of an account, as SQL statements. Not here: what the operations mean
 *  (core/store/backend-operations.ts). @module */
import type { DatabaseSync } from 'node:sqlite';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Claim } from '../../core/store/backend-operations.ts';
import { expiredPerClaim, type PeerFinder } from '../backend.ts';
import type { OperationsOf } from '../operations.ts';
import { isAffiliationSql } from '../rooms.ts';
import type { IdCache } from './sqlite-known.ts';

/** @internal */
export function idempotencyOperations(database: DatabaseSync): OperationsOf<'idempotency'> {
  const ofKey = 'account = (SELECT id FROM account WHERE jid = ?) AND key = ?';
  const expire = database.prepare(`
    DELETE FROM idempotency WHERE rowid IN (SELECT rowid FROM idempotency WHERE at < ? LIMIT ${expiredPerClaim})`);
  const insert = database.prepare(`
    INSERT INTO idempotency (account, key, digest, id, at) SELECT id, ?, ?, ?, ? FROM account WHERE jid = ?
    ON CONFLICT DO UPDATE SET digest = excluded.digest, id = excluded.id, at = excluded.at, archived = NULL
    WHERE at < ?`);
  const read = database.prepare(`SELECT digest, id, at, archived FROM idempotency WHERE ${ofKey}`);
  const complete = database.prepare(`UPDATE idempotency SET archived = ? WHERE ${ofKey}`);
  return {
    'idempotency.claim': ({ account, key, digest, id, at, since }) => {
      const isNew = insert.run(key, digest, id, at, account, since).changes > 0;
      const kept = read.get(account, key) as (Claim & { readonly digest: string }) | undefined;
      if (kept === undefined) return 'no-account';
      expire.run(since);
      return kept.digest === digest ? { id: kept.id, at: kept.at, archived: kept.archived, isNew } : 'conflict';
    },
    'idempotency.complete': ({ account, key, archived }) => {
      complete.run(archived, account, key);
      return null;
    },
  };
}

/** The rows of `room_affiliation` for `:account` and its domain, in a query of `room`. Most rooms have none, and are
 *  spared the temporary table that `IN` takes.
 *  @internal */
export const ownAffiliationsSql = `iif(EXISTS (SELECT 1 FROM room_affiliation WHERE room = room.jid), (
  SELECT group_concat(record) FROM room_affiliation
  WHERE room = room.jid AND jid IN (:account, substr(:account, instr(:account, '@') + 1))), NULL)`;

/** The rooms in which `:account` has an affiliation.
 *  @internal */
export const roomsOfAccountSql = `
  SELECT room FROM room_member INDEXED BY room_member_user WHERE jid = :account AND ${isAffiliationSql}
  UNION ALL SELECT room FROM room_affiliation WHERE jid = :account`;

/** No index leads from an owner to its peers, since every message would pay for one. So either the owner's new messages
 *  are read, or each peer of the store is looked up, whichever are fewer.
 *  @internal */
export function peerFinder(database: DatabaseSync, known: IdCache): PeerFinder {
  const ofOwner = 'FROM archive INDEXED BY archive_owner WHERE owner';
  const hasMany = database.prepare(
    `SELECT 1 ${ofOwner} = ? AND id > ? LIMIT 1 OFFSET (SELECT ifnull(max(id), 0) FROM peer)`,
  );
  const byMessages = database.prepare(`
    SELECT (SELECT jid FROM peer WHERE id = archive.peer) AS jid, max(id) AS last
    ${ofOwner} = ? AND id > ? GROUP BY peer`);
  const byPeers = database.prepare(`
    SELECT jid, (SELECT max(id) FROM archive INDEXED BY archive_peer WHERE peer = peer.id AND owner = ?) AS last
    FROM peer WHERE last > ?`);
  return (address, after) => {
    const owner = known.owner(address) ?? 0;
    const rows = (hasMany.get(owner, after) === undefined ? byMessages : byPeers).all(owner, after);
    return rows.map(({ jid, last }) => ({ peer: jid as BareJid, last: last as number }));
  };
}
