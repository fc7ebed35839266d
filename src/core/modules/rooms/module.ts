/** Joins the rooms to the core: their service, and what becomes of the events for their subscribers. Not here: stanzas
 *  for a room (service.ts). @module */
import type { RoomsConfig } from '../../config/config.ts';
import type { Kernel } from '../../kernel/kernel.ts';
import type { Module } from '../../kernel/modules.ts';
import { publishedIn } from '../../stanzas/room-event.ts';
import { roomsService } from './service.ts';

export function roomsModule(kernel: Kernel, config: RoomsConfig): Module {
  const rooms = roomsService(kernel, config);
  kernel.services.set(config.domain, rooms);
  const { events } = rooms;
  return {
    on: {
      // The stored messages that are received may include the notice of an overflow.
      storedReceived: ({ jid }) => events.overflow.forget(jid),
      accountRemoved: (account) => events.overflow.forget(account),
    },
    answers: {
      authorOf: (event) => events.authorOf(event),
      afterExpiry: (account, since) => events.overflow.renew(account, since),
      afterRefusal(account, message, why) {
        if (why === 'no-account' || publishedIn(kernel.config, message) === undefined) return undefined;
        return why === 'full' ? events.overflow.tell(account, message) : void events.retry(account, message);
      },
    },
  };
}
