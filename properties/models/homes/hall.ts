/** The room of these models. It is persistent, so that it outlives its home and nobody has to configure it. @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { World } from '../../simulator/world.ts';

export const HALL = 'hall@rooms.verona.test';

/** Stores a room for Juliet. Call it before anybody has addressed a room of its server. */
export async function createRoom(world: World, jid = HALL): Promise<void> {
  const [room, creator] = [jid as BareJid, world.accounts[0] as BareJid];
  const options = { 'muc#roomconfig_persistentroom': ['1'] };
  await world.siteOf(room)?.disk.direct.perform({
    op: 'room.write',
    record: { room, creator, options, affiliations: [{ jid: creator, affiliation: 'owner' }] },
    listing: { room, creator, name: '', isPublic: true },
  });
}
