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
  const { overflow } = events;
  return {
    on: {
      // The stored messages that are removed may include the notice of an overflow.
      storedRemoving: (account) => overflow.forget(account),
      accountRemoved: (account) => overflow.forget(account),
    },
    answers: {
      authorOf: (event) => events.authorOf(event),
      afterExpiry: (account, since) => overflow.renew(account, since),
      afterRefusal(account, message, entry, why) {
        if (why === 'no-account' || publishedIn(kernel.config, message) === undefined) return undefined;
        if (why !== 'full') return void events.retry(account, message);
        // She has missed it all the same, and finds it in the room's archive.
        kernel.modules.messageMissed?.(account, message, entry);
        kernel.modules.noticeOf?.(account, message, { routes: [], isForAll: true });
        return overflow.tell(account, message);
      },
    },
  };
}
