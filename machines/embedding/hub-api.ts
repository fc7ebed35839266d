/** The options and the interface of a hub. Not here: what it does (hub.ts). @module */
import type { InspectionEvent, Observer } from 'xstate';
import type { HubClock } from './platform.ts';
import type { HubAddress, HubErrorCode, HubLink, HubMessage, HubRequest, HubSender, HubSocket } from './protocol.ts';
import type { HubStore, HubStoredUser } from './store.ts';

/** How a hub behaves. An option that is `undefined` counts as left out. */
export interface HubOptions<Message, Status> {
  /** Where messages wait. Default: memory, whose contents are then part of each snapshot. */
  readonly store?: HubStore | undefined;
  /** The snapshot of the hub that this one replaces. */
  readonly restore?: HubSnapshot | undefined;
  /** The status of a user who has never chosen one. Default: none, so others don't see her come and go. */
  readonly defaultStatus?: Status | undefined;
  /** Milliseconds for which a connection outlives its socket; may be `Infinity`. Default: 30,000. */
  readonly resumptionTimeout?: number | undefined;
  /** Milliseconds between pings. A socket that is silent from one to the next is closed. `Infinity`: no pings.
   *  Default: 10,000. */
  readonly heartbeat?: number | undefined;
  /** How many unacknowledged messages a user may have. Default: 1,000. */
  readonly queueLimit?: number | undefined;
  /** The users who see this user's status, and whose status she sees; must be mutual. Default: everybody. */
  readonly contacts?: ((user: string) => Iterable<string>) | undefined;
  /** Decides about each request of a client. Its message or status is unchecked input. Default: all are allowed. */
  readonly allow?: ((request: HubRequest<unknown, unknown>, from: HubSender) => boolean | Promise<boolean>) | undefined;
  /** Handles a message that a client sends to `'server'`. The client's `send` resolves when this has. */
  readonly onMessage?: ((message: HubMessage<Message> & { readonly from: HubSender }) => unknown) | undefined;
  /** Gets the errors of sockets, callbacks and the store that no caller gets. Default: `console.error`. */
  readonly onError?: ((error: unknown) => void) | undefined;
  /** Default: real time. */
  readonly clock?: HubClock | undefined;
  /** Is told what the machines do, as XState actors named `USER CONNECTION/session` and so on. */
  readonly inspect?: Observer<InspectionEvent> | ((event: InspectionEvent) => void) | undefined;
}

/** The state of a hub as plain JSON. Only `createHub` reads it. It contains the messages that are under way. */
export interface HubSnapshot {
  readonly version: 1;
  readonly users: readonly unknown[];
  /** The contents of the default store; missing if the hub was given a store. */
  readonly store?: readonly (readonly [user: string, stored: HubStoredUser])[];
}

/** Users, their connections, their presence and their rooms. Promises reject with a {@link HubError}. */
export interface Hub<Message, Status> {
  /** Takes a new socket of a user whom you have authenticated. Report what happens on it to the link.
   *  @throws HubError `invalid` if `user` is not a string of 1 to 256 characters */
  accept(user: string, socket: HubSocket): HubLink;
  /** Sends a message, which must be JSON. Resolves when the store has it for each recipient. */
  send(to: HubAddress, message: Message): Promise<void>;
  /** Sets a user's status until she sets another, also over log-outs. `null` hides her; messages still arrive. */
  setStatus(user: string, status: Status | null): Promise<void>;
  /** Adds a connected user to a room, until she leaves or her last connection ends. */
  join(user: string, room: string): Promise<void>;
  /** Takes a user out of a room. */
  leave(user: string, room: string): Promise<void>;
  /** Ends one connection of a user, or all. A client that has a socket is told first, and doesn't reconnect. */
  end(user: string, connection?: string): void;
  /** The status that others see; null if the user is offline or hidden. */
  statusOf(user: string): Status | null;
  /** The ids of a user's connections, with or without a socket. */
  connectionsOf(user: string): string[];
  /** The members of a room, hidden ones included. */
  membersOf(room: string): string[];
  /** Resolves when no request, store call or write is pending. Don't await it inside `allow` or `onMessage`. */
  settled(): Promise<void>;
  /** The state at this moment, with the remaining time of each timer. For a deploy, use `stop`. */
  snapshot(): HubSnapshot;
  /** Closes all sockets, finishes pending work, cancels all timers, and returns the last snapshot. Nobody is said to
   *  have left. Don't await it inside `allow` or `onMessage`. */
  stop(): Promise<HubSnapshot>;
}

/** A request that a hub has refused, or that has failed.
 *  @example
 *  const hub = createHub<string>({ queueLimit: 1 });
 *  await hub.send({ user: 'romeo' }, 'one');
 *  await hub.send({ user: 'romeo' }, 'two').catch((error: HubError) => error.code); // 'full' */
export class HubError extends Error {
  override readonly name = 'HubError';
  readonly code: HubErrorCode;

  constructor(code: HubErrorCode, message: string, options?: { readonly cause: unknown }) {
    super(message, options);
    this.code = code;
  }
}
