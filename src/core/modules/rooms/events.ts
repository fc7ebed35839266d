/** The events of rooms, for applications. Not here: where they go (kernel/events.ts). @module */
import type { ChatEvent } from '../../application/chat-event.ts';
import type { Kernel } from '../../kernel/kernel.ts';
import { hasEvent, isConnected as hasConnectedClient, messageEvent } from '../../messages/events.ts';
import { absentMembers } from './state/absence.ts';
import type { Room, Sent, Session } from './state/room.ts';
import { getsEvents } from './state/subscribers.ts';

const isConnected = ({ accounts }: Kernel, { jid, isDetached }: Session): boolean =>
  !(accounts.get(jid.bare)?.resources.get(jid.resource ?? '')?.isDetached ?? isDetached);

/** The event of what a room sends, if that is a message for everybody. */
export function roomMessageEvent(kernel: Kernel, room: Room, sent: Sent): ChatEvent<'message.sent'> | undefined {
  const { stanza, author } = sent;
  if (author === undefined || !hasEvent(kernel, stanza)) return undefined;
  const nick = stanza.attrs.from?.slice(room.jid.bare.length + 1) || undefined;
  // Backend code can post in the name of a member who is not there.
  const absent = absentMembers(room, (session) => isConnected(kernel, session)).filter(
    (bare) => bare !== author && !(getsEvents(room, bare) && hasConnectedClient(kernel, { bare })),
  );
  return messageEvent(kernel, stanza, { from: author, to: room.jid.bare, nick, absent });
}
