/** The events that a server reports to an application, by webhooks and to listeners: data only. Not here: who makes
 *  them (kernel/events.ts), who sends them (src/server/webhooks). @module */

/** A message that the server has accepted. Addresses are bare JIDs. */
export interface MessageEventData {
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
  /** The text. Webhooks have it only with `webhooks.text`. */
  readonly body?: string | undefined;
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

export const chatEventTypes: readonly ChatEventType[] = [
  'message.sent',
  'session.started',
  'session.ended',
  'room.joined',
  'room.left',
];
