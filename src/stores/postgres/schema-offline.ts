/** The migration that lets a room find the stored messages that it has sent; ../sqlite/schema-offline.ts says what the
 *  column means. A node of an earlier release leaves it NULL. @module */

/** @internal */
export const offlineRooms = `
  -- The weaker lock waits for a vacuum, and holds up nobody meanwhile.
  LOCK offline IN SHARE UPDATE EXCLUSIVE MODE;
  ALTER TABLE offline ADD COLUMN room text COLLATE "C";
  CREATE INDEX offline_room ON offline (room, account, sequence) WHERE room IS NOT NULL;
  -- No query by room implies this condition, so none can choose this index while the table is empty.
  CREATE INDEX offline_of_rooms ON offline (account, sequence) WHERE room LIKE '%@%';
  UPDATE offline
  SET room = substring(coalesce((SELECT archive.xml FROM archive WHERE id = archived), xml) FROM ' from="([^"]*)"')
  WHERE (account, sequence) IN (SELECT account, sequence FROM offline_exempt);
  `;
