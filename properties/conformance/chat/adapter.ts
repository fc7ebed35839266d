/** The adapter by which `checkChat` drives a server of any protocol (docs/guides/check-with-adapter.md). @module */
import type { Awaitable } from '../server/tested-server.ts';

/** A status that a user chooses. Others must see a `hidden` user as offline. */
export type ChatStatus = 'online' | 'away' | 'hidden';

/** A server together with its clients, as `checkChat` drives it. It starts without any stored data, and lets the users
 *  `juliet`, `romeo` and `nurse` in, each of whom sees the status of the others. */
export interface TestedChat {
  /** Starts a new client, such as a browser tab, and logs it in with the status `online`.
   *  @param saved what `save` of an earlier client has returned, if this one continues it */
  connect(user: string, screen: ChatScreen, carry: ChatNetwork, saved?: unknown): Awaitable<ChatClient>;
  /** Lets `ms` milliseconds pass, and then waits until nothing is on its way. Mostly called with 0. */
  advance(ms: number): unknown;
  /** Stops the server and starts it from what it has saved. Each client is cut before, and resumed afterwards. */
  restart?(): unknown;
  /** Returns what a running server saves from time to time, for `crash`. */
  snapshot?(): unknown;
  /** Starts a server in the place of one that has died, with its store. Its {@link ChatProcess} has ended.
   *  @param snapshot an earlier result of `snapshot`, or undefined */
  crash?(snapshot: unknown): unknown;
  /** Starts the next process on the same store, while the old one goes on serving, as a rolling deploy does. */
  overlap?(): Awaitable<ChatOverlap>;
  /** No message is refused because the store is away for a fortieth of `timeoutMs`. */
  readonly waitsForStore?: boolean;
  /** The program sends a message to a user. */
  send?(to: string, text: string): unknown;
  /** The program sends a message to a room; also many at once. */
  sendToRoom?(room: string, text: string): unknown;
  /** The program takes a user out of a room. `isAllowed` of the {@link ChatHost} refuses her there already. */
  kick?(user: string, room: string): unknown;
  /** The program ends all sessions of a user. `isAllowed` of the {@link ChatHost} refuses her already. */
  ban?(user: string): unknown;
  /** A client also takes messages for its room while it is cut, and they arrive even if it can't resume. */
  readonly resendsToRooms?: boolean;
  /** Releases sockets and timers at the end of a history. */
  stop?(): unknown;
}

/** The end of a rolling deploy. The new process then has a hundredth of `timeoutMs` to take over. */
export interface ChatOverlap {
  /** From now on, new sockets and the program's calls go to the new process. */
  route(): unknown;
  /** Stops the old process in order, or does what follows its death: its {@link ChatProcess} has then ended. */
  retire(isDead: boolean): unknown;
}

/** What a user and the network do to one client. The check does not use an optional method that is left out.
 *  It awaits only `cut` and `resume`, so the other methods may return a promise that waits for the server's answer. If
 *  the promise of a message rejects, the message counts as refused, and if it resolves later than at once, as
 *  confirmed. Any other rejection is an error. */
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
  /** Asks for something whose handler on the server awaits `wait('handler')` of the {@link ChatProcess}. */
  sendToServer?(text: string): unknown;
  /** The page is left: the client stops, and returns what the next page is given. A copied tab gets the same. */
  save?(): unknown;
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

/** The simulated clock, and what else a program has around its server. An adapter needs more than the clock only for
 *  the optional methods of {@link TestedChat}. */
export interface ChatHost extends ChatClock {
  /** Call this at each start of the server. */
  readonly spawn: () => ChatProcess;
  /** Whether a user may log in, or join a room. Ask it where your program would ask its database. */
  readonly isAllowed: (user: string, room?: string) => boolean;
}

/** One run of the server. After a crash its timers never fire, and its waits never end. */
export interface ChatProcess {
  readonly clock: ChatClock;
  /** Await this in each call of the `store`, and in each `callback` that decides about a request: it may take 20 ms on
   *  the simulated clock, or reject. In the `handler` of `sendToServer` it lasts for many acts; await it once
   *  there, since the check counts the handler's runs by it. */
  readonly wait: (kind: 'store' | 'callback' | 'handler') => Promise<void>;
}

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
