/** The frames that a hub and its clients exchange, each one JSON text, and the types that both offer to programs.
 *  Only types: the client must stay one file that a browser can load as it is. @module */

/** Who a message is for: all connections of a user, one of them, or all members of a room. A message for a connection
 *  that has ended goes to its user. */
export type HubAddress = { readonly user: string; readonly connection?: string } | { readonly room: string };

/** The connection that a message or a request comes from. It is an address, so you can answer to it. */
export interface HubSender {
  readonly user: string;
  readonly connection: string;
}

/** A message as its recipient gets it. */
export interface HubMessage<Message> {
  readonly type: 'message';
  /** The same each time that this message is sent again. */
  readonly id: string;
  /** Missing if the server sent it. */
  readonly from?: HubSender;
  readonly to: HubAddress | 'server';
  readonly message: Message;
  /** It was sent once, and only to those who had a socket. */
  readonly volatile?: true;
}

/** What a client asks of a hub. */
export type HubRequest<Message, Status> =
  | { readonly type: 'send'; readonly to: HubAddress | 'server'; readonly message: Message; readonly volatile?: true }
  | { readonly type: 'status'; readonly status: Status | null }
  | { readonly type: 'join'; readonly room: string }
  | { readonly type: 'leave'; readonly room: string };

/** A value as it arrives after JSON: a `Date` is a string there. */
export type HubJson<Value> = Value extends { toJSON(): infer Json }
  ? Json
  : Value extends object
    ? { [Key in keyof Value]: HubJson<Value[Key]> }
    : Value;

/** What a call takes, given its signature. */
export type HubInput<Call> = Call extends (...args: infer Args) => unknown ? Args[0] : never;

/** What a call answers, given its signature. */
export type HubReply<Call> = Call extends (...args: never) => infer Reply ? Awaited<Reply> : never;

/** Why a request failed: the `code` of its error.
 *  - `invalid`: a malformed address or name, or a message that is too long or no JSON.
 *  - `forbidden`: `allow` refused it, or the sender is not in the room.
 *  - `full`: the recipient's queue, or the user's list of rooms, is at its limit.
 *  - `failed`: a callback threw, or the store refused it or was away for too long.
 *  - `closed`: the hub has stopped, or the connection has ended. */
export type HubErrorCode = 'invalid' | 'forbidden' | 'full' | 'failed' | 'closed';

/** A change in what a client sees of users and rooms. `status` is null for a user who is offline or hidden.
 *  `missed` marks a `joined` of the client's own user, who has had no space for some messages of a persistent room. */
export type HubChange<Status> =
  | { readonly type: 'presence'; readonly user: string; readonly status: Status | null }
  | { readonly type: 'joined' | 'left'; readonly room: string; readonly user: string; readonly missed?: true };

/** One end of a transport that carries texts in order, such as a WebSocket. */
export interface HubSocket {
  send(text: string): void;
  /** Closes it after what was sent. */
  close(): void;
  /** The bytes that it has not sent yet, if it knows. A hub then need not believe a client about what it has read. */
  readonly bufferedAmount?: number;
}

/** How you report what happens on a socket. Both functions work unbound, and do nothing once the socket is replaced. */
export interface HubLink {
  readonly receive: (text: string) => void;
  readonly closed: () => void;
}

/** What a client asks in order, each with a number that is higher than the last. */
export type Command<Message, Status> = HubRequest<Message, Status> | { readonly type: 'close' };

/** A request as it travels. */
export type RequestFrame = HubRequest<unknown, unknown> & {
  readonly seq: number;
  /** The earlier client that has made it, if this one continues that. */
  readonly client?: string;
  /** For a message to a room in which the client believed to be: the `attempt` of its socket then, or 0 without one. */
  readonly since?: number;
};

/** The first frame on each socket. */
export interface Hello {
  readonly type: 'hello';
  /** The client's own id, which outlives its connections. */
  readonly client: string;
  /** Numbers the client's sockets, so that a late hello of an old one is recognised. */
  readonly attempt: number;
  /** The connection to resume, and how many of its messages the client has handled. */
  readonly connection: string | null;
  readonly received: number;
  /** The clients that it continues, and that may have had that connection. */
  readonly earlier: readonly string[];
  /** The client reads a {@link Batch}, and `ackWithin`. A hub refuses a hello without this, or without `earlier`. */
  readonly batches: true;
}

/** What a client has got. */
export interface Receipt {
  /** The messages of its connection, and the characters of its socket. */
  readonly received: number;
  readonly read?: number;
  /** The number of its first request that has no answer yet. */
  readonly oldest?: number;
}

export type ClientFrame<Message, Status> =
  | Hello
  | (Command<Message, Status> & { readonly seq: number })
  /** `end` answers the hub's `end`, and is the client's last frame. */
  | ({ readonly type: 'ack' | 'end' } & Receipt)
  | { readonly type: 'volatile'; readonly to: HubAddress | 'server'; readonly message: Message };

/** The hub's answer to a hello. Messages that have waited follow it, and then `state`. */
export interface Welcome extends HubSender {
  readonly type: 'welcome';
  /** Milliseconds between pings; null if there are none. */
  readonly heartbeat: number | null;
  readonly queueLimit: number;
  /** How many commands may be unanswered, and how many characters a frame may have. */
  readonly window: number;
  readonly maxLength: number;
  /** The persistent rooms of which the user has missed messages. */
  readonly missed?: readonly string[];
}

/** All that a client sees of users and rooms. It replaces the changes that the client has missed. */
export interface Overview<Status> {
  readonly type: 'state';
  readonly presence: readonly (readonly [user: string, status: Status])[];
  readonly rooms: readonly (readonly [room: string, members: readonly string[]])[];
}

/** The latest changes of many users. The client's own user is told hers one by one, and skips them here. */
export type Batch<Status> =
  | {
      readonly type: 'members';
      readonly room: string;
      readonly joined: readonly string[];
      readonly left: readonly string[];
    }
  | { readonly type: 'statuses'; readonly presence: readonly (readonly [user: string, status: Status | null])[] };

export type ServerFrame<Message, Status> =
  | Welcome
  | Overview<Status>
  | Batch<Status>
  /** The hub has had no hello, which may have come before the program listened. */
  | { readonly type: 'prompt' }
  /** `ackWithin`: milliseconds for which the client may delay its acknowledgement. */
  | (HubMessage<Message> & { ackWithin?: number })
  | HubChange<Status>
  | { readonly type: 'done'; readonly seq: number; readonly error?: HubErrorCode; readonly value?: unknown }
  | ({ readonly type: 'volatile' } & Omit<HubMessage<Message>, 'type'>)
  /** `refusal`: the program doesn't let the client in, and says why. */
  | { readonly type: 'ping' | 'end'; readonly refusal?: string };
