/** Tells the rooms of other homes when a session is detached or resumed, because their events name absent members.
 *  Not here: rooms of the session's own home, which look at the session (rooms/events.ts). @module */
import { owingRooms } from '../../../machines/resource/record.ts';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Kernel } from '../kernel/kernel.ts';
import type { Resource } from '../state/resources.ts';

/** A home that stops sends nothing: its successor reports the sessions that it takes over. */
export function reportConnection(kernel: Kernel, resource: Resource, isDetached: boolean): void {
  const { home, events, config, shutdown } = kernel;
  if (home === undefined || !events.wants('message.sent') || !shutdown.hasTag('serving')) return;
  for (const to of owingRooms(resource) as BareJid[]) {
    if (!to.endsWith(`@${config.rooms?.domain}`) || home.owns(to)) continue;
    kernel.run(home.askAt(to, { type: 'visit.connection', to, session: resource.jid, isDetached }));
  }
}
