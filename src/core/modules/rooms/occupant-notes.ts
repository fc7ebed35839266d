/** Notes the occupants of a room that may outlive this core, so that none is left believing. Spec: XEP-0045 §7.14,
 *  THEOREMS T11, T17. Not here: what the next core does with the notes (homes/recovery.ts). @module */
import { hasForeign, isForeign } from '../../kernel/destination.ts';
import type { Kernel } from '../../kernel/kernel.ts';
import type { Room } from './state/room.ts';

/** Notes whom the next core must tell that they are out, should it not get the room, and whom this one must check. */
export function noteOccupants(kernel: Kernel, room: Room): void {
  const { notes, modules } = kernel;
  if (notes?.handsOver !== true && !hasForeign(kernel)) return;
  const gone = new Set(notes?.owedBy(room));
  let hasGuests = false;
  for (const { nick, sessions } of room.occupants.values()) {
    for (const [to, { jid }] of sessions) {
      const isGuest = isForeign(kernel, jid);
      if (isGuest) modules.peerAdded?.(room.jid.bare, jid);
      hasGuests ||= isGuest;
      const name = isGuest || notes?.handsOver === true ? `${to}\n${nick}` : undefined;
      if (name !== undefined && !gone.delete(name))
        notes?.owe(room, room.jid.bare, name, { type: 'occupant', nick, to });
    }
  }
  for (const name of gone) notes?.release(room, name);
  if (!hasGuests) modules.peersGone?.(room.jid.bare);
}
