/** The events that a server reports to an application, by webhooks and to listeners: data only. Not here: who makes
 *  them (kernel/events.ts), who sends them (src/server/webhooks). @module */

/** A file that a message links to. The sender has stated all of it, and the server has not fetched the file. */
export interface Attachment {
  /** An `http` or `https` address. */
  readonly url: string;
  readonly name?: string | undefined;
  /** Such as `image/jpeg`. */
  readonly mediaType?: string | undefined;
  /** In bytes. */
  readonly size?: number | undefined;
  readonly description?: string | undefined;
}

/** What a message says. Webhooks have all of it only with `webhooks.text`, and `replyTo` always. */
export interface ChatContent {
  /** The text. */
  readonly body?: string | undefined;
  readonly attachments?: readonly Attachment[] | undefined;
  /** The application's own JSON object. */
  readonly data?: Readonly<Record<string, unknown>> | undefined;
  /** The application's name for the kind of its `data`. */
  readonly dataType?: string | undefined;
  /** The `id` of the message that it answers; in a room, its `archiveId`. */
  readonly replyTo?: string | undefined;
}

/** How a correction or a retraction names its message. Only the author's has these, and a moderator's retraction. */
export interface ChatEdit {
  /** The `id` of the message that it corrects. */
  readonly replaces?: string | undefined;
  /** The `id` of the message that it takes back; in a room, its `archiveId`. */
  readonly retracts?: string | undefined;
  /** The `archiveId` of the first version of that message. Unlike an `id`, no other message has it. */
  readonly original?: string | undefined;
}

/** A message that the server has accepted. Addresses are bare JIDs. */
export interface MessageEventData extends ChatContent, ChatEdit {
  /** The sender; in a room, the user behind the nick. */
  readonly from: string;
  /** The recipient, or the room. */
  readonly to: string;
  /** The stanza's type: `chat`, `groupchat`, `normal` or `headline`. */
  readonly type: string;
  /** The `id` that the sender has given the stanza. */
  readonly id?: string | undefined;
  /** The sender's nick, in a room of this server. */
  readonly nick?: string | undefined;
  /** The local recipients without a connected client; in a room, the members without one in it. */
  readonly absent: readonly string[];
  /** Whether there is something to read, encrypted or not. A reaction or an invitation may have nothing. */
  readonly hasText: boolean;
  /** Set if it has `attachments`, also where webhooks leave them out. */
  readonly hasAttachments?: true | undefined;
  /** Set if the event has lost its content, because the message was erased while the event waited for a webhook. */
  readonly isErased?: true | undefined;
  /** In place of `replaces`, where no archive has confirmed the author: the id may be that of another's message. */
  readonly claimsToReplace?: string | undefined;
  /** The same in place of `retracts`. */
  readonly claimsToRetract?: string | undefined;
  /** Its id in the archive of the recipient or the room; for a recipient elsewhere, in that of the sender. */
  readonly archiveId?: string;
}

/** A session that has started or ended. */
export interface SessionEventData {
  /** The bare JID. */
  readonly user: string;
  /** The full JID. */
  readonly session: string;
  /** Set for an end that was found after a crash; the event has the time of the recovery. */
  readonly recovered?: true;
  /** The user, if the session has ended with messages that no client of hers has received or is connected to get, and
   *  whose own events have not named her as absent. */
  readonly absent?: readonly string[];
  /** With `absent`: the senders and the groups of those messages. */
  readonly missed?: readonly string[];
}

/** A user has missed a message, and no earlier event stands for its conversation. */
export interface MissedEventData {
  /** The bare JID. */
  readonly user: string;
  /** The same user, as the events of messages name her. */
  readonly absent: readonly string[];
  /** The sender's bare JID, the room, or the occupant who has written a private message. */
  readonly conversation: string;
  readonly type: 'chat' | 'groupchat';
  /** The message's author, its `id` and its id in the archive, as far as they are known. */
  readonly from?: string | undefined;
  readonly id?: string | undefined;
  readonly archiveId?: string | undefined;
}

/** A session that has joined or left a room of this server. */
export interface RoomEventData extends SessionEventData {
  readonly room: string;
  readonly nick: string;
}

/** The types of events, each with its data. */
export interface ChatEventData {
  readonly 'message.sent': MessageEventData;
  readonly 'session.started': SessionEventData;
  readonly 'session.ended': SessionEventData;
  readonly 'room.joined': RoomEventData;
  readonly 'room.left': RoomEventData;
}

/** The type of an event. Later releases may add types. */
export type ChatEventType = keyof ChatEventData;

/** One event. `id` is unique and stays the same in each repetition; `timestamp` is in ISO 8601. */
export type ChatEvent<T extends ChatEventType = ChatEventType> = {
  [K in T]: { readonly id: string; readonly type: K; readonly timestamp: string; readonly data: ChatEventData[K] };
}[T];

/** The event that only webhooks get, and only with `webhooks.missed`. */
export interface MissedEvent extends Pick<ChatEvent, 'id' | 'timestamp'> {
  readonly type: 'message.missed';
  readonly data: MissedEventData;
}

export const chatEventTypes: readonly ChatEventType[] = [
  'message.sent',
  'session.started',
  'session.ended',
  'room.joined',
  'room.left',
];
