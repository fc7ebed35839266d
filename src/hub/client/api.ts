/** The types of the hub's client as a program sees them: its options, methods, events and errors. @module */
import type { HubClock } from '../platform.ts';
import type {
  HubAddress,
  HubChange,
  HubErrorCode,
  HubLink,
  HubMessage,
  HubRequest,
  HubSender,
  HubSocket,
} from '../protocol.ts';

/** What a client tells its program. `connected` with `resumed: false` begins a new connection: the user may have left
 *  her rooms meanwhile. `disconnected` with a `refusal` says why the client is not let in; it then waits for
 *  `reconnect`. `closed` is the last event. */
export type HubEvent<Message, Status> =
  | HubMessage<Message>
  | HubChange<Status>
  | ({ readonly type: 'connected'; readonly resumed: boolean } & HubSender)
  | { readonly type: 'disconnected' | 'closed'; readonly refusal?: string };

/** The error with which a request rejects. */
export interface HubClientError extends Error {
  /** `timeout` and `aborted` come only with the options of a send. */
  readonly code: HubErrorCode | 'timeout' | 'aborted';
  /** The request was written, and the client has stopped waiting for its answer: the hub may have carried it out. */
  readonly uncertain: boolean;
  /** The `data` of the `HubError` that the server's program has thrown. */
  readonly data?: unknown;
  /** For `onError`: the request of an earlier page, whose promise has gone with that page. */
  readonly request?: HubRequest<unknown, unknown>;
}

/** How a message is sent. One that times out or is aborted is not sent again. */
export interface HubSendOptions {
  /** Milliseconds after which the promise rejects with `timeout`. Default: none. */
  readonly timeout?: number | undefined;
  /** Makes the promise reject with `aborted`. */
  readonly signal?: AbortSignal | undefined;
  /** Writes it once if the client is connected, and resolves at once. Only those who have a socket get it. */
  readonly volatile?: boolean | undefined;
}

/** How a client behaves. */
export interface HubClientOptions<Message, Status> {
  /** The URL of a WebSocket, or a function that is called for each attempt and may be asynchronous. It returns a URL,
   *  or opens a socket of any other kind that reports to the link. If it throws, the client tries again; an error with
   *  the `code` `forbidden` is a refusal. */
  readonly connect:
    string | ((link: HubLink & { readonly opened: () => void }) => HubSocket | string | Promise<HubSocket | string>);
  /** Gets each event. A message counts as received when this returns. It may call the client. */
  readonly onEvent?: ((event: HubEvent<Message, Status>) => void) | undefined;
  /** Gets the errors of `onEvent`, `connect` and sockets, and a {@link HubClientError} for each request of an earlier
   *  page that fails. Default: `console.error`. */
  readonly onError?: ((error: unknown) => void) | undefined;
  /** Pass `sessionStorage`, and the next page of the tab continues this one's connection. For one client on a page.
   *  The requests of a page that never connected end with it, because their user is unknown; the next page's
   *  `onError` gets `closed` for each, without the request. */
  readonly storage?:
    | { getItem(key: string): string | null; setItem(key: string, text: string): void; removeItem(key: string): void }
    | undefined;
  /** What `stop` of an earlier client returned. If that client has requests and never connected, use it only for
   *  the same user. */
  readonly restore?: string | undefined;
  /** Milliseconds until the next attempt to connect; `Infinity`: only on `reconnect`. Default: doubles from 100 to
   *  5,000, less up to half at random. `failures` counts the sockets since one that has lasted for three seconds. */
  readonly retryDelay?: ((failures: number) => number) | undefined;
  /** Default: real time. */
  readonly clock?: Omit<HubClock, 'now'> | undefined;
}

/** The client of a hub. Requests are carried out once and in order, whatever happens to sockets. Each promise resolves
 *  when the hub has done so, or rejects with a {@link HubClientError}. */
export interface HubClient<Message, Status, Reply = void> {
  /** The status of each user who shows one. */
  readonly presence: ReadonlyMap<string, Status>;
  /** The rooms of this user, each with its members who are connected and not hidden. */
  readonly rooms: ReadonlyMap<string, ReadonlySet<string>>;
  /** Sends a message, which must be JSON, to the server's `onMessage`. Resolves with its reply, if any. */
  send(to: 'server', message: Message, options?: HubSendOptions): Promise<Reply>;
  /** Sends a message, which must be JSON. Resolves when the hub has stored it. */
  send(to: HubAddress | 'server', message: Message, options?: HubSendOptions): Promise<void>;
  /** Sets the user's status, for all her clients. `null` hides her; messages still arrive. */
  setStatus(status: Status | null): Promise<void>;
  /** Joins a room, for all clients of the user. */
  join(room: string): Promise<void>;
  /** Leaves a room, for all clients of the user. */
  leave(room: string): Promise<void>;
  /** Ends the connection once the earlier requests are answered. Resolves after the event `closed`. A client that
   *  is not connected at that moment takes no more messages. */
  close(): Promise<void>;
  /** Drops the socket, if there is one, and connects now. */
  reconnect(): void;
  /** Stops without ending the connection, and returns the text for `restore`. Unanswered requests pass to the client
   *  that is restored, and their promises never settle. */
  stop(): string;
}
