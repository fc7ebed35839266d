/** Presence between rooms and the resources of this server. The rooms may be anywhere. Spec: XEP-0045 §7.14, DESIGN D5.
 *  Not here: what it means for a visit (machines/visit.ts), the rooms of this server (rooms/). @module */
import type { Element } from 'ltx';
import { put } from '../../../machines/messages/held.ts';
import type { Home } from '../kernel/home.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { write } from '../kernel/write.ts';
import { releasePresence } from '../messages/held.ts';
import { admits } from '../privacy/filter.ts';
import { answerOf } from '../resource/answers.ts';
import type { Speaking } from '../resource/ports.ts';
import { parseJid } from '../stanzas/jid.ts';
import type { Jid } from '../stanzas/jid.ts';
import { parcelOf } from '../state/parcel.ts';
import type { Resource } from '../state/resources.ts';
import { serialize } from '../xml/writer.ts';
import { part } from './told.ts';

/** Takes presence that is not a broadcast of this server's users: a room's, or that of somebody who may have parted.
 *  @param deliver passes it to the client */
export function hearPresence(kernel: Kernel, to: Jid, presence: Element, deliver: () => void): void {
  const from = parseJid(presence.attrs.from ?? '');
  if (from === undefined) deliver();
  else if (!kernel.resources.hear(to, from, presence, deliver)) hearParting(kernel, to, from, presence);
}

/** Whoever says that it is unavailable, or can't be reached, has parted from those who have told it of themselves. */
function hearParting(kernel: Kernel, to: Jid, from: Jid, presence: Element): void {
  const { type } = presence.attrs;
  if (type !== 'unavailable' && type !== 'error') return;
  for (const resource of kernel.accounts.get(to.bare)?.resources.values() ?? []) {
    if (resource.directed === undefined || (to.full !== undefined && resource.jid !== to.full)) continue;
    part(kernel, resource, from.full ?? from.bare, answerOf(presence, from)?.type === 'room.left');
    if (from.full !== undefined) part(kernel, resource, from.bare, false);
  }
}

/** Sends a client a goodbye in a room's name. */
export function speakForRoom(kernel: Kernel, resource: Resource, goodbye: Element, manner: Speaking): void {
  const { stream } = resource;
  if (manner === 'queued') return put(kernel, resource, parcelOf(goodbye));
  if (manner === 'now') {
    releasePresence(kernel, resource);
    return write(kernel, resource, parcelOf(goodbye));
  }
  if (stream.state.hasTag('closed') || (manner === 'unrequested' && !admits(kernel, resource, goodbye))) return;
  kernel.send(stream, serialize(goodbye));
}

/** A session is about to be replaced, and waits for nobody. A room of this server says goodbye before that, so one of
 *  another home is spoken for. */
export function speakForOtherHomes(kernel: Kernel, home: Home, resource: Resource): void {
  for (const [room] of kernel.resources.visits.owing(resource.jid)) {
    if (parseJid(room)?.domain === kernel.config.rooms?.domain && !home.owns(room))
      kernel.resources.visit(resource, room, { type: 'session.replacing' });
  }
}
