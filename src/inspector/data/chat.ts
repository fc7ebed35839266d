/** What the page is told of the users of `waystate serve --demo`: the shape of `/chat.json`. @module */

/** Two users, and where they log in. */
export interface Chat {
  /** The address of the server's WebSocket (RFC 7395). */
  readonly service: string;
  readonly users: readonly [ChatUser, ChatUser];
  /** The bare JID of a room that both can join. */
  readonly room: string;
}

/** The login of one user. */
export interface ChatUser {
  readonly name: string;
  /** The bare JID. */
  readonly account: string;
  readonly resource: string;
  readonly password: string;
}
