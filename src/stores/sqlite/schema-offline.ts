/** The migration that lets a room find the stored messages that it has sent. @module */

/** @internal */
export const offlineRooms = `
  -- The room of the server's invitation, or of an event for a subscriber; NULL for any other message.
  ALTER TABLE offline ADD COLUMN room TEXT;
  -- The exempt messages so far are invitations, whose first "from" is their room.
  UPDATE offline SET room = (
    SELECT substr(rest, 1, instr(rest, '"') - 1) FROM (
      SELECT substr(text, instr(text, ' from="') + 7) AS rest FROM (
        SELECT coalesce((SELECT xml FROM archive WHERE id = offline.archived), offline.xml) AS text)))
  WHERE (account, sequence) IN (SELECT account, sequence FROM offline_exempt);
  CREATE INDEX offline_room ON offline (room, account, sequence) WHERE room IS NOT NULL;
  CREATE INDEX offline_of_rooms ON offline (account, sequence) WHERE room IS NOT NULL;
  `;
