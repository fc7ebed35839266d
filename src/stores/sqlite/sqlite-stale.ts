/** Marks the rows of conversations as stale, for the operations that change what they follow from. A chat needs none of
 *  this: a list finds its new messages in the account's own archive. Not here: the lists (sqlite-conversations.ts).
 *  @module */
import type { DatabaseSync } from 'node:sqlite';
import type { NodeOperations } from '../../core/store/node-operations.ts';
import type { RoomRecord } from '../../core/store/store.ts';
import { positionAddressOf } from '../conversations.ts';

/** @internal */
export interface StaleRows {
  /** Writes only the rows that a list has renewed since the room's last message. */
  messageArchived(room: string): void;
  /** @param record has at least the affiliations that are new */
  roomWritten(record: RoomRecord): void;
  roomRemoved(room: string): void;
  itemWritten(request: NodeOperations['item.write']['request']): void;
}

/** @internal */
export function staleRows(database: DatabaseSync): StaleRows {
  const mark = database.prepare('UPDATE conversation SET is_current = 0 WHERE address = ? AND is_current = 1');
  const add = database.prepare(
    'INSERT INTO conversation (account, address) SELECT id, ? FROM account WHERE jid = ? ON CONFLICT DO NOTHING',
  );
  // A row with a rank is left to the next list, which corrects its total.
  const remove = database.prepare('DELETE FROM conversation WHERE address = ? AND rank IS NULL');
  const blank = database.prepare(
    'UPDATE conversation SET is_current = 0, summary = NULL, position = NULL WHERE address = ?',
  );
  // A client can name any address, so only a conversation that exists gets a row.
  const setPosition = database.prepare(`
    INSERT INTO conversation (account, address, position) SELECT id, :address, :xml FROM account WHERE jid = :owner AND (
      EXISTS (SELECT 1 FROM room WHERE jid = :address) OR EXISTS (
        SELECT 1 FROM archive INDEXED BY archive_peer
        WHERE peer = (SELECT id FROM peer WHERE jid = :address) AND owner = (SELECT id FROM owner WHERE jid = :owner)))
    ON CONFLICT DO UPDATE SET position = excluded.position, is_current = 0`);
  return {
    messageArchived: (room) => void mark.run(room),
    roomWritten({ room, affiliations }) {
      mark.run(room);
      for (const { jid } of affiliations) add.run(room, jid);
    },
    roomRemoved(room) {
      remove.run(room);
      blank.run(room);
    },
    itemWritten(request) {
      const address = positionAddressOf(request);
      if (address !== undefined) setPosition.run({ owner: request.owner, address, xml: request.item.xml });
    },
  };
}
