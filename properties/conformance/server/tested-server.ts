/** Any server, as it is checked: what its clients do. Whoever has another implementation writes this, and
 *  has the theorems (docs/guides/check-with-adapter.md). @module */

/** What may be had at once, or later. */
export type Awaitable<T> = T | Promise<T>;

/** A server that is checked. It serves `localhost`, lets `juliet`, `romeo` and `nurse` in without a password, and knows
 *  nothing of any earlier run.
 *  @public */
export interface TestedServer {
  /** Opens a stream, authenticates it, and binds its resource (RFC 6120 §7). No presence is sent.
   *  @param jid the full JID
   *  @param hear to be told of everything that the server sends from then on: a whole stanza as text, and at the end
   *  `</stream:stream>` */
  connect(jid: string, hear: (xml: string) => void): Awaitable<TestedClient>;
  /** Lets time pass, and everything happen that is due by then. */
  advance(ms: number): Awaitable<void>;
  /** Ends the run: nothing of it may be left in the next. */
  stop?(): Awaitable<void>;
  /** What else can be checked. The report names each part that is left out. */
  readonly offers?: ServerOffers;
  /** Opens a stream and authenticates it, but binds no resource, so that the check can resume a session on it.
   *  @param account the bare JID
   *  @param hear as for `connect` */
  connectUnbound?(account: string, hear: (xml: string) => void): Awaitable<TestedClient>;
  /** Ends the server as a crash does, and starts it from what it has saved. Its connections, timers and open requests
   *  to the store are lost. With this function the part `restarts` is checked. */
  restart?(): Awaitable<void>;
}

/** What a server and its adapter can do beyond the plainest ones. With any of these, `hear` must get every first-level
 *  element, also stream errors and those of stream management, and `advance` must let all of its time pass.
 *  @public */
export interface ServerOffers {
  /** The server stores messages. A client without presence gets them at most this many milliseconds after its login. */
  readonly offlineWaitMs?: number;
  /** The server remembers which resources have had a stored message, as `createAccounts` does, so a client without
   *  presence gets each once, also under a new resource name. It needs `offlineWaitMs`. */
  readonly setsAside?: boolean;
  /** `connect` may be called for a full JID that is connected, and the server ends the older session. */
  readonly replacement?: boolean;
  /** The server resumes sessions (XEP-0198), and ends one this many milliseconds after it has lost its connection. No
   *  history may take that long, so allow 5,000 or more. It needs `connectUnbound`. */
  readonly resumptionMs?: number;
  /** The bare JID of a room that the three users can join, preferably one that answers late. */
  readonly room?: string;
  /** The bare JID of a room that welcomes whoever joins, and never answers a leave. */
  readonly silentRoom?: string;
}

/** One client's stream.
 *  @public */
export interface TestedClient {
  /** Sends a stanza, or the closing tag. */
  send(xml: string): Awaitable<void>;
  /** Ends the connection without a word. */
  cut(): Awaitable<void>;
}
