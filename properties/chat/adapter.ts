/** The adapter by which `checkChat` drives a server of any protocol (docs/guides/check-your-server.md). @module */
import type { Awaitable } from '../server/tested-server.ts';

/** A status that a user chooses. Others must see a `hidden` user as offline. */
export type ChatStatus = 'online' | 'away' | 'hidden';

/** A server together with its clients, as `checkChat` drives it. It starts without any stored data, and lets the users
 *  `juliet`, `romeo` and `nurse` in, each of whom sees the status of the others. */
export interface TestedChat {
  /** Starts a new client, such as a browser tab, and logs it in with the status `online`. */
  connect(user: string, screen: ChatScreen, carry: ChatNetwork): Awaitable<ChatClient>;
  /** Lets `ms` milliseconds pass, and then waits until nothing is on its way. Mostly called with 0. */
  advance(ms: number): unknown;
  /** Stops the server and starts it from what it has saved. Each client is cut before, and resumed afterwards. */
  restart?(): unknown;
  /** Releases sockets and timers at the end of a history. */
  stop?(): unknown;
}

/** What a user and the network do to one client. The check does not use an optional method that is left out.
 *  It awaits only `cut` and `resume`, so the other methods may return a promise that waits for the server's answer. If
 *  the promise of a message rejects, the message counts as refused; any other rejection is an error. */
export interface ChatClient {
  /** Sends a message to a user. Also called while the client is cut; the message is then due once it has resumed. */
  send(to: string, text: string): unknown;
  /** Sets the status. Without this method, presence is not judged. */
  setStatus?(status: ChatStatus): unknown;
  /** Joins a room. */
  join?(room: string): unknown;
  /** Leaves a room. */
  leave?(room: string): unknown;
  /** Sends a message to a room that the client has joined. */
  sendToRoom?(room: string, text: string): unknown;
  /** The network fails: what is on its way is lost, and the client stays offline until `resume`, or for ever.
   *  May be left out if the client's sockets use the simulated network, which the check cuts itself. */
  cut?(): unknown;
  /** The network is back: the client reconnects, and logs in again if its session has expired. */
  resume(): unknown;
  /** The user logs out. */
  close(): unknown;
}

/** What one client shows to its user. The adapter calls these functions; the check judges nothing else. */
export interface ChatScreen {
  /** A message is shown, from a user or a room. */
  readonly message: (text: string) => void;
  /** The user is told that one of their own messages was not delivered, so that it does not count as lost. */
  readonly refused: (text: string) => void;
  /** The status of a user is shown; `undefined` means offline. */
  readonly presence: (user: string, status: string | undefined) => void;
  /** The statuses of all users are replaced; a user who is not listed is offline. */
  readonly people: (statuses: Readonly<Record<string, string | undefined>>) => void;
  /** The server has told the client that it has left a room. */
  readonly left: (room: string) => void;
  /** The client could not resume and has begun a new session, so it can't count on being in a room. */
  readonly reset: () => void;
  /** The connection has ended for good. */
  readonly closed: () => void;
}

/** The simulated network of one client. Wrap each receiving function of a new socket with it: a call then arrives a
 *  moment later on the simulated clock. After a cut, nothing arrives on the sockets made so far, and neither side is
 *  told. A socket that is made before `resume` is dead too. */
export type ChatNetwork = <Args extends unknown[]>(arrive: (...args: Args) => unknown) => (...args: Args) => void;

/** A simulated clock, new for each history. It can serve as the `clock` of a hub, a connection or an XState actor. */
export interface ChatClock {
  /** Milliseconds since the history began. */
  readonly now: () => number;
  /** Calls a function when `ms` milliseconds have passed, and returns the id of the timer. */
  readonly setTimeout: (callback: () => void, ms?: number) => number;
  /** Cancels a timer. */
  readonly clearTimeout: (id: unknown) => void;
  /** Fires the timers that fall due within `ms` milliseconds, in order, and lets promises settle after each. */
  readonly advance: (ms: number) => Promise<void>;
}
