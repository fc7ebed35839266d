/** What `createStanzaHost` takes and gives. @module */
import type { InspectionEvent, Observer } from 'xstate';
import type { XmlElement } from '../../../machines/stanzas/element.ts';
import type { HubClock } from '../../hub/platform.ts';
import type { AccountsOptions } from '../api.ts';

/** A message as the store of a stanza host keeps it. */
export interface StoredStanza {
  readonly xml: string;
  /** In milliseconds since the epoch. */
  readonly acceptedAt: number;
}

/** One entry of a user's roster, as `rosterOf` gives it. */
export interface StanzaHostContact {
  /** A bare JID. */
  readonly jid: string;
  readonly subscription: 'none' | 'to' | 'from' | 'both';
  /** The contact has asked for the user's presence, and waits for her answer. */
  readonly isAsking?: boolean | undefined;
  /** The XML of that request, if you have kept it, since it may have a nickname or a text. */
  readonly request?: string | undefined;
}

/** What a stanza host takes. Lengths count characters of XML. */
export interface StanzaHostLimits {
  /** A longer stanza ends a client's stream: 262,144. */
  readonly stanzaLength: number;
  /** So does one whose elements are nested more deeply: 64. */
  readonly depth: number;
  /** The sessions of one user: 20. */
  readonly sessions: number;
  /** The rooms of one session: 100. */
  readonly rooms: number;
  /** The others to whom one session has sent presence: 1,000. */
  readonly directed: number;
  /** How long a stanza waits for your callbacks, in milliseconds, with its wait behind earlier ones: 10,000. */
  readonly waitMs: number;
  /** What may wait for callbacks from one sender, and as much again for the store: 4,194,304. A stanza counts for 512
   *  more than its length. Further ones are returned with `resource-constraint`. */
  readonly waitingLength: number;
  /** What may wait from all senders together: 67,108,864. */
  readonly totalWaitingLength: number;
}

/** The parts that are yours. A user is a bare JID in lower case. Each of the four callbacks may return a promise, for
 *  which the same sender's later stanzas wait. If one throws, rejects or is late, `onError` is told, and the stanza
 *  goes back to its sender. */
export interface StanzaHostOptions<Element extends XmlElement> extends Omit<
  AccountsOptions<StoredStanza>,
  'perform' | 'clock' | 'observerOf'
> {
  readonly domain: string;
  /** The `parse` of your ltx. It makes the elements that you get. */
  parse(xml: string): Element;
  /** Whether a user exists; only `true` means yes. It is asked for each message to a user without a session. */
  hasUser(user: string): boolean | PromiseLike<boolean>;
  /** A user's contacts. It is asked at each change of her presence, and for each probe. Without it nobody has any. */
  rosterOf?(user: string): readonly StanzaHostContact[] | PromiseLike<readonly StanzaHostContact[]>;
  /** Takes a stanza for another domain, such as a room's. `false` returns it with `remote-server-not-found`. */
  route?(stanza: Element): unknown;
  /** Takes a stanza for the domain, an iq for a bare JID or without an address, or a client's presence about a
   *  subscription. Answer with `deliver`. `false` returns it with `service-unavailable`. */
  handle?(stanza: Element): unknown;
  readonly limits?: Partial<StanzaHostLimits> | undefined;
  /** XState's option of that name, which is shown the machines of each login. Use it in development. */
  readonly inspect?: Observer<InspectionEvent> | ((event: InspectionEvent) => void) | undefined;
  /** Timers and the time; the platform's unless given. */
  readonly clock?: HubClock | undefined;
}

/** Your end of a client's connection. */
export interface StanzaConnection {
  /** Writes one first-level element. */
  send(xml: string): unknown;
  /** Writes the closing tag, and closes the socket once all is sent. */
  close(): unknown;
  /** Cuts a socket that is dead. */
  destroy(): unknown;
}

/** What you tell a stanza host of one connection. None of these throws for what a client has sent. */
export interface StanzaClient<Element extends XmlElement> {
  /** A first-level element has come. */
  receive(element: Element): void;
  /** The client's closing tag has come. With a `condition` of RFC 6120 §4.9.3, you end the stream. Keep the socket
   *  open until `close`, since the client has its goodbyes to read. */
  end(condition?: string, text?: string): void;
  /** The socket has closed, also after `close` or `destroy`. */
  lost(): void;
}

/** The clients of one domain, from their login on. */
export interface StanzaHost<Element extends XmlElement> {
  /** Put this XML among the stream features that follow the login. */
  readonly features: string;
  /** Takes over what the last process has left: contacts and rooms get its goodbyes, and its messages go to the store.
   *  Call it once, before all else. It rejects with what the store's `restore` throws, and may then be called again. */
  start(): Promise<void>;
  /** Takes over a connection whose user has logged in. Call it when you send those features. From then on, write
   *  nothing to the connection yourself: stream management counts each stanza.
   *  @throws TypeError if `user` is no bare JID of the domain, or the connection lacks a function
   *  @throws Error before `start` */
  attach(user: string, connection: StanzaConnection): StanzaClient<Element>;
  /** Routes a stanza of a room, of another server or of your own. Its `from` is trusted, and is the domain if missing.
   *  @param onSafe called once no crash can lose the stanza, and you may acknowledge it
   *  @returns false if it is not a well-formed stanza with a `to`, or is beyond the limits; `onError` is told why
   *  @throws Error before `start` */
  deliver(stanza: Element, onSafe?: () => void): boolean;
  /** A user's sessions. One that `isInterested` has asked for the roster, and is owed its pushes. `presence` is what
   *  her subscribers see of it, which you send to a new one. */
  sessionsOf(
    user: string,
  ): readonly { readonly jid: string; readonly isInterested: boolean; readonly presence: Element | undefined }[];
  /** Ends a user's sessions with their goodbyes, and deletes her stored messages. Refuse her logins first, and have
   *  `hasUser` deny her. It rejects if the store fails, and may be called again. */
  removeUser(user: string): Promise<void>;
  /** Says every goodbye, stores what no client has received, and resolves when the sockets have closed. Those that
   *  take over two seconds are destroyed. Go on delivering the answers of rooms meanwhile. Afterwards those are
   *  ignored, and a message is returned. */
  stop(): Promise<void>;
}
