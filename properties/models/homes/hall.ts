/** The rooms of these models. @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { firstConfigurations } from '../../simulator/client/stanzas.ts';
import type { Judge } from '../../simulator/judge.ts';
import type { World } from '../../simulator/world.ts';
import { ROOM } from '../cast.ts';

/** A client that creates a room gives it the default configuration, so the room is temporary. */
export function defaultRooms(world: World): Judge {
  return {
    heard(_session, heard) {
      const statuses = typeof heard === 'string' ? [] : (heard.getChild('x')?.getChildren('status') ?? []);
      // A session chooses the configuration by the world's next number, and the first ones are the default.
      if (statuses.some(({ attrs }) => attrs['code'] === '201'))
        while (world.nextNumber() % firstConfigurations.length !== 0);
    },
  };
}

/** Stores a persistent room for Juliet. Call it before anybody has addressed a room of its server. */
export async function createRoom(world: World, jid = ROOM): Promise<void> {
  const [room, creator] = [jid as BareJid, world.accounts[0] as BareJid];
  const options = { 'muc#roomconfig_persistentroom': ['1'] };
  await world.siteOf(room)?.disk.direct.perform({
    op: 'room.write',
    record: { room, creator, options, affiliations: [{ jid: creator, affiliation: 'owner' }] },
    listing: { room, creator, name: '', isPublic: true },
  });
}
