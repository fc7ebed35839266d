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
  /** A client that was written to and stays silent for so many milliseconds is asked for a sign of life: 30,000. */
  readonly silenceMs: number;
  /** Its connection is destroyed if it doesn't answer within so many: 60,000. */
  readonly answerMs: number;
  /** A connection is closed that has no session after so many: 30,000. */
  readonly bindMs: number;
}

/** Who has given the host a stanza: a client, your call of `deliver`, another server by `receive`, or the host itself.
 *  That makes the copies of a user's presence, her goodbyes, and probes and their answers. */
export type StanzaSource = 'client' | 'deliver' | 'server' | 'host';

/** A message for one user's archive. */
export interface StanzaArchiveEntry<Element extends XmlElement> {
  readonly user: string;
  /** The address of the other party, as the message names it. For a note to herself it is her own. */
  readonly peer: string;
  /** With its `from`. */
  readonly stanza: Element;
}

/** A message for which devices are to be woken. */
export interface StanzaWake<Element extends XmlElement> {
  readonly user: string;
  readonly stanza: Element;
  /** Whether to wake the device that binds this resourcepart. It is true at most once for a message and a device, and
   *  may be asked later, such as after you have read her registrations. */
  wakes(resource: string): boolean;
}

/** A session that has begun or ended. */
export interface StanzaSessionEvent {
  readonly user: string;
  /** Its full JID. */
  readonly jid: string;
}

/** What has become of a message for a user of this domain. */
export interface StanzaFate<Element extends XmlElement> {
  /** `routed`: sessions were chosen for it, which is told again for one that takes it later. Exactly one of the
   *  others is its last: a client has it, the store has it, its sender gets an error, or a rule says to drop it.
   *  Nothing is told when a stored message goes out. */
  readonly fate: 'routed' | 'delivered' | 'stored' | 'returned' | 'dropped';
  readonly stanza: Element;
  /** Its recipient. */
  readonly user: string;
  /** For `routed`, the full JIDs of those sessions. Otherwise it is empty. */
  readonly sessions: readonly string[];
}

/** The parts that are yours. A user is a bare JID in lower case. A callback may return a promise, for which the same
 *  sender's later stanzas wait; for `route`, only those to the same domain. If one throws, rejects or is late,
 *  `onError` is told, and the stanza goes back to its sender. Presence that waits for `rosterOf`, or that the host
 *  itself has given to `admit`, is tried again instead. */
export interface StanzaHostOptions<Element extends XmlElement> extends Omit<
  AccountsOptions<StoredStanza>,
  'perform' | 'clock' | 'observerOf'
> {
  readonly domain: string;
  /** The `parse` of your ltx. It makes the elements that you get. */
  parse(xml: string): Element;
  /** Whether a user exists; only `true` means yes. It is asked for each message to a user without a session. */
  hasUser(user: string): boolean | PromiseLike<boolean>;
  /** A user's contacts. It is asked at each change of her presence, and for each probe. Those who need a roster
   *  while its promise is open share the next call. Without it nobody has any. */
  rosterOf?(user: string): readonly StanzaHostContact[] | PromiseLike<readonly StanzaHostContact[]>;
  /** Whether `rosterOf` is asked only once while a user has sessions. You must then call `rosterChanged` after each
   *  change, or a subscriber who was removed goes on seeing her. False unless given. */
  readonly cachesRosters?: boolean | undefined;
  /** Takes a stanza for another domain, such as a room's. `false` returns it with `remote-server-not-found`. A goodbye
   *  at which it fails is given to it again for about an hour, also after a restart. */
  route?(stanza: Element): unknown;
  /** Takes a stanza for the domain, an iq for a bare JID or without an address, or presence about a subscription that a
   *  client or another server has sent. Answer with `deliver`. `false` returns it with `service-unavailable`. */
  handle?(stanza: Element, source: StanzaSource): unknown;
  /** Decides whether a stanza may go from one account to another, before it is routed or handled. The host also calls
   *  it for every stanza that you pass to `receive`. It doesn't for other stanzas from or to your domain itself, for
   *  its own errors, or when a stored message goes out.
   *  @param stanza a copy, which you may change and return
   *  @returns `true` to admit the stanza as it was; a stanza with the same `from`, `to`, `type` and `id` to admit that;
   *  an `<error/>` to return it with that. `false` refuses it as if the recipient didn't exist: with
   *  `service-unavailable`, or for presence and headlines in silence. So does any other value, and `onError` is told */
  admit?(stanza: Element, source: StanzaSource): boolean | Element | PromiseLike<boolean | Element>;
  /** Keeps a message in one user's archive (XEP-0313): in its sender's if a client has sent it, and then in its
   *  recipient's. It is called after all checks, and before the message is safe or anybody reads it.
   *  @returns the id, which each copy for that user then has as its `<stanza-id/>`; undefined if you don't keep it */
  archive?(entry: StanzaArchiveEntry<Element>): string | undefined | PromiseLike<string | undefined>;
  /** A message is worth a push notification (XEP-0357). That is told at once for the devices without a session and
   *  those that wait to be resumed, and later for one that doesn't acknowledge the message within 15 seconds. */
  onWake?(event: StanzaWake<Element>): unknown;
  /** A client has bound a resource. A resumption begins no session. The host waits for none of the four listeners, and
   *  tells `onError` what they throw or reject with. */
  onBound?(session: StanzaSessionEvent): unknown;
  /** A session's route has closed. One that is replaced ends before its successor is bound. */
  onEnded?(session: StanzaSessionEvent): unknown;
  /** A message for a user has been routed, or has met its fate. After a crash it may be told again. */
  onFate?(event: StanzaFate<Element>): unknown;
  /** Whether `deliver` removes a `<stanza-id/>` in the recipient's name, as is always done for a client's message and
   *  by `receive`. Turn it off if you add these before `deliver`, and remove forged ones. True unless given. */
  readonly screensStanzaIds?: boolean | undefined;
  readonly limits?: { readonly [Name in keyof StanzaHostLimits]?: number | undefined } | undefined;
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
  /** Stops reading the socket. With this and `resume`, a client is slowed that sends faster than your callbacks, your
   *  store or its recipient can take. Go on passing what was read already. */
  pause?(): unknown;
  resume?(): unknown;
  /** How many bytes the socket holds that it has not sent, as `bufferedAmount` or `writableLength` say. With it, a
   *  message for a client without stream management is delivered only once it has left the process, and the socket of
   *  a client that doesn't read is destroyed. */
  unsent?(): number;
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
  /** The full JID of its session; undefined until the client has bound a resource, or has resumed a session. */
  readonly jid: string | undefined;
}

/** The clients of one domain, from their login on. */
export interface StanzaHost<Element extends XmlElement> {
  /** Put this XML among the stream features that follow the login. */
  readonly features: string;
  /** Takes over what the last process has left: contacts and rooms get its goodbyes.
   *  Call it once, before all else. It rejects with what the store's `restore` throws, and may then be called again. */
  start(): Promise<void>;
  /** Takes over a connection whose user has logged in. Call it when you send those features. From then on, write
   *  nothing to the connection yourself: stream management counts each stanza.
   *  @throws TypeError if `user` is no bare JID of the domain, or the connection lacks a function
   *  @throws Error before `start` */
  attach(user: string, connection: StanzaConnection): StanzaClient<Element>;
  /** Routes a stanza of your rooms or modules. Its `from` is trusted, and is the domain if missing.
   *  A malformed iq or presence goes back with `bad-request`. An iq result of this domain may be longer than
   *  other stanzas: up to 4,194,304 characters. Unavailable presence in a session's name is left out if its client has
   *  already sent that to the same bare JID.
   *  @param onSafe called once no crash can lose the stanza, and you may acknowledge it
   *  @returns false if it is not a well-formed stanza with a `to`, or is beyond the limits; `onError` is told why
   *  @throws Error before `start` */
  deliver(stanza: Element, onSafe?: () => void): boolean;
  /** Takes a stanza that a link has brought, as `deliver` does. But `admit` is asked about each, and presence about a
   *  subscription goes to `handle`. Check before that the other server may speak for its `from`.
   *  @returns false as `deliver` does
   *  @throws Error before `start` */
  receive(stanza: Element, onSafe?: () => void): boolean;
  /** A user's sessions. */
  sessionsOf(user: string): readonly StanzaSession<Element>[];
  /** Writes a stanza to the one session that its `to` names, as a roster push needs it. `admit` is not asked. It
   *  waits for a resumption, but is never stored, and never goes to another session.
   *  @returns false if that session doesn't exist or is ending, or if `deliver` would refuse the stanza
   *  @throws Error before `start` */
  sendToSession(stanza: Element): boolean;
  /** With `cachesRosters`, has `rosterOf` asked again for a user. */
  rosterChanged(user: string): void;
  /** Ends a user's sessions with their goodbyes, and deletes her stored messages. Refuse her logins first, and have
   *  `hasUser` deny her. It rejects if the store fails, and may be called again. */
  removeUser(user: string): Promise<void>;
  /** Says every goodbye, stores what no client has received, and resolves when the sockets have closed. Those that
   *  take over two seconds are destroyed. Go on delivering the answers of rooms meanwhile. Afterwards those are
   *  ignored, and a message is returned. */
  stop(): Promise<void>;
}

/** One session, as `sessionsOf` gives it. */
export interface StanzaSession<Element extends XmlElement> {
  readonly jid: string;
  /** Whether it has asked for the roster, and is owed its pushes. */
  readonly isInterested: boolean;
  /** Whether its connection is lost, and it waits to be resumed. */
  readonly isWaiting: boolean;
  /** What the user's subscribers see of it, which you send to a new one. */
  readonly presence: Element | undefined;
  /** The subscribers and the other addresses that were sent its presence, and are owed its goodbye. */
  readonly seenBy: readonly string[];
}
