/** Turns the end of a stream and the presence of rooms into events of an account. The rooms may be anywhere. Spec:
 *  XEP-0045 §7.14, DESIGN D5. Not here: which machine hears each event (machines/resource/rules.ts). @module */
import type { Element } from 'ltx';
import type { EventObject } from 'xstate';
import type { Ordered } from '../../../machines/engine/interpreter.ts';
import { followAnswer, partFrom } from '../../../machines/resource/addresses.ts';
import { wireOf } from '../../../machines/resource/composition.ts';
import type { LifecycleEvent } from '../../../machines/resource/rules.ts';
import { isOwing } from '../../../machines/resource/visit.ts';
import { wires } from '../../../machines/wires.ts';
import type { Wire } from '../../../machines/wires.ts';
import { answerOf, meaningOf } from '../../../machines/stanzas/presence.ts';
import type { Answer } from '../../../machines/stanzas/presence.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { admits } from '../privacy/filter.ts';
import { parseJid } from '../stanzas/jid.ts';
import type { Jid } from '../stanzas/jid.ts';
import { readdressed } from '../stanzas/stanza.ts';
import type { Resource } from '../state/resources.ts';
import { serialize } from '../xml/writer.ts';

/** Takes an effect of a resource's stream. Of a replacement it is the account that has told the stream. */
export function hearStream(kernel: Kernel, session: Resource, cause: EventObject, effect: Ordered): void {
  const wire = wireOf(kernel.table.wiring ?? wires, 'stream', effect) as Wire | undefined;
  if (wire !== undefined && cause.type !== 'resource.replaced') kernel.advance(session, wire.event as LifecycleEvent);
}

/** Takes presence that is not a broadcast of this server's users: a room's, or that of somebody who may have parted.
 *  @param deliver passes it to the client; it is not called for what the visit withholds */
export function hearPresence(kernel: Kernel, to: Jid, presence: Element, deliver: () => void): void {
  const from = parseJid(presence.attrs.from ?? '');
  if (from === undefined) return deliver();
  const session = from.resource === undefined ? undefined : kernel.latestAt(to);
  const visit = session?.visits?.get(from.bare);
  const wasOwing = visit !== undefined && isOwing(visit.state);
  const answer = meaningOf(presence, from, visit);
  if (session === undefined || typeof answer === 'string') {
    if (answer !== 'withheld') deliver();
  } else if (!kernel.former.has(session.jid)) hearAnswer(kernel, session, from, answer, deliver);
  else if (visit !== undefined) {
    // A replaced session waits for nobody, but a room of this server answers before the stream has ended.
    if (session.stream.state.hasTag('closing') && answer.type === 'room.left' && admits(kernel, session, presence))
      kernel.send(session.stream, serialize(readdressed(presence, { to: session.jid })));
    kernel.advance(session, { ...answer, room: from.bare, nick: from.resource ?? '' });
  }
  if (!wasOwing) hearParting(kernel, to, from, presence);
}

function hearAnswer(kernel: Kernel, session: Resource, from: Jid, answer: Answer, deliver: () => void): void {
  const { bare: room, resource: nick = '' } = from;
  const before = { ...session.visits?.get(room) };
  kernel.advance(session, { ...answer, room, nick }, { deliver });
  if (followAnswer(kernel, session, { type: answer.type, from }, before))
    kernel.modules.peerAdded?.(session.account.jid, from);
}

/** Whoever says that it is unavailable, or can't be reached, has parted from those who have told it of themselves. */
function hearParting(kernel: Kernel, to: Jid, from: Jid, presence: Element): void {
  const { type } = presence.attrs;
  if (type !== 'unavailable' && type !== 'error') return;
  for (const session of kernel.accounts.get(to.bare)?.resources.values() ?? []) {
    if (session.directed === undefined || (to.full !== undefined && session.jid !== to.full)) continue;
    partFrom(session, from, { at: kernel.at, isKnown: answerOf(presence, from)?.type === 'room.left' });
  }
}
