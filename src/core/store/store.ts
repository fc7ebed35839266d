/** What the core asks of a store, and what a store answers: data only, so that a request can cross
 *  a thread or a network. A store carries out the requests of one account, or of one room, in the order in which
 *  they were made, and answers a write only when it is durable. @module */
import type { SequenceRange } from '../../../machines/messages/ranges.ts';
import type { Affiliation, BareJid, SubscriptionState } from '../../../machines/vocabulary.ts';

/** The salted keys of one SCRAM mechanism (RFC 5802 §3); `salt` and keys are base64. */
export interface ScramKeys {
  readonly salt: string;
  readonly iterations: number;
  readonly storedKey: string;
  readonly serverKey: string;
}

/** What is kept of a password: no more than SCRAM needs to check it. An imported account may lack the keys of a hash;
 *  then that member is a placeholder whose `storedKey` is `!`. `keysIn` returns the keys that there are. */
export interface Credentials {
  readonly 'SCRAM-SHA-1': ScramKeys;
  readonly 'SCRAM-SHA-256': ScramKeys;
  readonly 'SCRAM-SHA-512'?: ScramKeys;
}

/** One contact as the roster keeps it (RFC 6121 §2.1.2, §A.1). */
export interface RosterRecord {
  readonly jid: BareJid;
  readonly name?: string;
  readonly groups: readonly string[];
  readonly subscription: SubscriptionState;
  /** Pre-approved (RFC 6121 §3.4). */
  readonly approved: boolean;
  /** False for a contact that is known only by its pending request (RFC 6121 §3.1.3). */
  readonly listed: boolean;
  /** The pending request, as it came (RFC 6121 §3.1.3 rule 4). */
  readonly request?: string;
}

/** A roster and its version (RFC 6121 §2.6); the version grows with each write. */
export interface RosterSnapshot {
  readonly version: number;
  readonly records: readonly RosterRecord[];
}

/** One message kept for later (XEP-0160). `at` is milliseconds since the epoch. `sequence` grows with each message of
 *  the account, and no number comes twice, also when all were removed: a resource is sent none up to the last it had. */
export interface OfflineMessage {
  readonly sequence: number;
  readonly at: number;
  readonly xml: string;
  /** Only of a message that is set aside: who has had it, and since when. */
  readonly aside?: Pick<Aside, 'had' | 'at'>;
  /** Its number in the archive, where it is in there too. */
  readonly archived?: number;
  /** The former id of that archived message, if it was imported. */
  readonly formerId?: string;
}

/** Messages are set aside that only resources without available presence have had: the first resource with it is to have them too. They don't count against
 *  the limit of those that wait; they have a limit, and an age, of their own. */
export interface Aside {
  /** The resourceparts of those who have had them. A store keeps the last twenty or more of each message. */
  readonly had: readonly string[];
  /** The time, in milliseconds since the epoch. A message that is set aside already keeps the time that it has. */
  readonly at: number;
  /** What was set aside before this time is forgotten, */
  readonly since: number;
  /** and the oldest of what is set aside for the account, when there are more than so many. */
  readonly limit: number;
}

/** The oldest messages, and whether there are others. */
export interface OfflinePage {
  readonly messages: readonly OfflineMessage[];
  readonly more: boolean;
  /** For a read with `resource`: the last message behind `after` that is set aside, and that this resource has had. */
  readonly lastHad?: number;
  /** For such a read: the store has left out the messages up to this one. All of them are set aside, and none is
   *  behind `lastHad`. */
  readonly start?: number;
}

/** What lasts between a user and a room (XEP-0045 §5.2, §7.10). */
export interface AffiliationRecord {
  /** A bare JID, or a domain. */
  readonly jid: BareJid;
  readonly affiliation: Affiliation;
  /** The registered nick. */
  readonly nick?: string;
  readonly reason?: string;
  /** The member has left a members-only room on purpose, or was kicked, and has not entered it since. Or it has
   *  never entered since another user has made it a member. */
  readonly exit?: 'left' | 'kicked' | 'never-entered';
  /** The user who has made it a member unasked, until it enters. Rooms of 0.6.0 and earlier lack this. */
  readonly grantedBy?: BareJid;
  /** Whether a member has got the membership by registering a nick, or from such a member. Only the others can inherit
   *  the room. It may be left out for a member without a nick, and is missing in rooms of earlier releases. */
  readonly isSelfAppointed?: boolean;
  /** With its nick, a member of another server has asked for the room's messages while it is not in the room. */
  readonly wantsOffline?: boolean;
  /** The user has subscribed to the room (MUC/Sub). Only then can `affiliation` be `none`. */
  readonly subscription?: {
    readonly nick: string;
    /** Any of `messages`, `subject`, `subscribers`, `affiliations` and `config`. */
    readonly nodes: readonly string[];
    /** The role that a moderator has given her, where entering would give her another. */
    readonly role?: 'visitor' | 'participant' | 'moderator';
    /** How many removed accounts have had her address, if any have. Her occupant id depends on it. */
    readonly predecessors?: number;
  };
}

/** The subject of a room, one text for each language. */
export interface SubjectRecord {
  readonly texts: readonly { readonly lang?: string; readonly subject: string }[];
  /** Under which nick it was set, by whom, and when. */
  readonly nick: string;
  readonly by: BareJid;
  readonly at: number;
  /** How many removed accounts had had the address `by`, if any had. The occupant id depends on it. */
  readonly predecessors?: number;
  /** The stanza id of its message, if that was not archived; a retraction names it (XEP-0424). */
  readonly stanzaId?: string;
}

/** What is kept of a persistent room (XEP-0045 §4.2). */
export interface RoomRecord {
  readonly room: BareJid;
  readonly creator: BareJid;
  /** The options of the room's form, by their names (XEP-0045 §16.5.3), each with its values. */
  readonly options: Readonly<Record<string, readonly string[]>>;
  readonly affiliations: readonly AffiliationRecord[];
  readonly subject?: SubjectRecord;
  /** The vCard of the room (XEP-0486), as it was written. */
  readonly vcard?: string;
  /** Subscriptions that have ended lately. If a store drops them, a crash loses the events that waited for them. */
  readonly formerSubscribers?: readonly {
    /** A hash of the addresses of the room and the user. */
    readonly digest: string;
    readonly nodes: readonly string[];
    /** When it ended, in milliseconds since the epoch. */
    readonly at: number;
    /** The number of the last archived message before that, unless the room had sent none since it was loaded. */
    readonly last?: number;
  }[];
}

/** What a list of rooms says of one. */
export interface RoomListing {
  readonly room: BareJid;
  readonly creator: BareJid;
  readonly name: string;
  /** Whether it is shown to everybody. */
  readonly isPublic: boolean;
  /** Set for a room that its owner has destroyed, while its address stays reserved (XEP-0045 §10.9). */
  readonly destroyed?: {
    /** In milliseconds since the epoch. */
    readonly at: number;
    /** The room that replaces it. */
    readonly venue?: BareJid;
    readonly reason?: string;
  };
}

/** Every request, and the reply that belongs to it. What an account has goes with it; to write a roster, a document or lists for one that
 *  does not exist is refused: the promise rejects. Versions of a roster and sequences of messages grow, and none comes again for the same
 *  address, also when its account was removed and made anew (RFC 6121 §2.6): remember the highest, or count for all accounts together. */
export interface StoreOperations {
  /** The accounts of a domain. With `contact` those alone are wanted whose rosters have it, listed or not; others may be there as well.
   *  The same holds with `beyondAscii` for those whose addresses have a character beyond ASCII, with `among` for
   *  those that it names, and with `naming` for those that have this address in their rosters, at their nodes, or in
   *  privacy lists that allow something. */
  'account.list': {
    request: {
      readonly domain: string;
      readonly contact?: BareJid;
      readonly naming?: BareJid;
      readonly beyondAscii?: true;
      readonly among?: readonly string[];
    };
    reply: readonly BareJid[];
  };
  /** Creates an account; answers false when there is one already. */
  'account.create': { request: { readonly account: BareJid; readonly credentials: Credentials }; reply: boolean };
  /** Removes an account and everything that is kept for it; answers false when there was none. */
  'account.remove': {
    request: {
      readonly account: BareJid;
      /** It is an account of a sibling: only the nodes of others forget it, and the answer is false. Siblings have the
       *  package's own stores.
       *  @internal */
      readonly onlyFromNodes?: true;
    };
    reply: boolean;
  };
  /** Whether the account exists, how many messages wait for it, how many are set aside, and whether it is guarded by privacy lists. A store that doesn't
   *  say how many are set aside is never given `aside` or `after`: what a resource without presence has had is forgotten there. */
  'account.read': {
    request: { readonly account: BareJid };
    reply: {
      readonly exists: boolean; readonly offline: number; readonly aside?: number; readonly guarded?: true;
      /** How many of those that wait were appended with `isExempt`, if any were. */
      readonly exempt?: number;
    };
  };
  'credentials.read': { request: { readonly account: BareJid }; reply: Credentials | null };
  /** Replaces the credentials; answers false when there is no such account. With `previous`, which is a reply of
   *  `credentials.read`, a store should write nothing and answer false if the account has other credentials by now. */
  'credentials.write': {
    request: { readonly account: BareJid; readonly credentials: Credentials; readonly previous?: Credentials };
    reply: boolean;
  };
  'roster.read': { request: { readonly account: BareJid }; reply: RosterSnapshot };
  /** Writes one record; answers the new version. `at` is the time, in milliseconds since the epoch: a version that is at least that never names
   *  two rosters, also when the store is put back to what it was some time ago. One that only counts will do where that can't happen. */
  'roster.write': { request: { readonly account: BareJid; readonly record: RosterRecord; readonly at?: number }; reply: number };
  /** Removes one record; answers the new version, as `roster.write` does. */
  'roster.remove': { request: { readonly account: BareJid; readonly jid: BareJid; readonly at?: number }; reply: number };
  /** Keeps a message unless `limit` of them wait already, or the account does not exist. For an account that has
   *  privacy lists the asker must say that it has asked them (`screened`); it is answered `guarded` otherwise. With `aside` the message is set aside
   *  from the beginning, and never refused for the limit. With `archived` the account's archive has it under this number, and `xml` is empty:
   *  its text is there. A number that this archive does not have is refused: the promise rejects. */
  'offline.append': {
    request: {
      readonly account: BareJid; readonly at: number; readonly xml: string; readonly limit: number;
      readonly screened?: boolean; readonly aside?: Aside; readonly archived?: number;
      /** Exempt messages count against this `limit` too. Only a store with `indexesOffline` is given this. */
      readonly countsExempt?: true;
      /** The message doesn't count against the `limit` of later ones. Only a store with `indexesConversations` is
       *  given this, and never with `aside`. */
      readonly isExempt?: true;
      /** The room that has sent it, as the server's invitation or as an event. Such messages are counted apart from the
       *  others for the `limit` of {@link Aside}. Only a store with `indexesOffline` is given this. */
      readonly room?: BareJid;
    };
    reply: 'stored' | 'full' | 'no-account' | 'guarded';
  };
  /** The messages that wait, oldest first: as many as have `maxBytes` together (UTF-16 code units will
   *  do for bytes), and at least one if there is one. With `after` those behind this number, and what is set aside
   *  among them. Only a store with `offlineRanges` is given `resource`, and may ignore it; see {@link OfflinePage}. */
  'offline.read': {
    request: {
      readonly account: BareJid; readonly maxBytes: number; readonly after?: number; readonly resource?: string;
    };
    reply: OfflinePage;
  };
  /** Forgets the messages up to and including this one, also what is set aside; with `aside` it sets them aside
   *  instead. Only a store with `offlineRanges` is given `ranges`; then only the messages within them are meant. */
  'offline.remove': {
    request: {
      readonly account: BareJid; readonly upTo: number; readonly ranges?: readonly SequenceRange[];
      readonly aside?: Aside;
    };
    reply: null;
  };
  /** A document that is kept for the account; `space` and `key` name it: `vcard-temp` and an empty key its vCard (XEP-0054),
   *  `jabber:iq:private` and the element's namespace and name, with a blank between, a private one (XEP-0049). Null when there is none. */
  'document.read': { request: { readonly account: BareJid; readonly space: string; readonly key: string }; reply: string | null };
  /** The rooms of a domain. `beyondAscii` is as for `account.list`. */
  'room.list': { request: { readonly domain: string; readonly beyondAscii?: true }; reply: readonly RoomListing[] };
  'room.read': { request: { readonly room: BareJid }; reply: RoomRecord | null };
  /** Keeps a room, in the place of what is kept of it already. */
  'room.write': { request: { readonly record: RoomRecord; readonly listing: RoomListing }; reply: null };
  'room.remove': { request: { readonly room: BareJid }; reply: null };
  /** Keeps a document, in the place of what is kept under its name. */
  'document.write': { request: { readonly account: BareJid; readonly space: string; readonly key: string; readonly xml: string }; reply: null };
  /** The privacy lists of the account (XEP-0016); null when it has none. */
  'privacy.read': { request: { readonly account: BareJid }; reply: string | null };
  /** Replaces them; null: the account is not guarded any more. */
  'privacy.write': { request: { readonly account: BareJid; readonly xml: string | null }; reply: null };
}

/** The name of an operation. */
export type StoreOperation = keyof StoreOperations;

/** A request: its operation's name beside its parameters. */
export type StoreRequest = { [O in StoreOperation]: { readonly op: O } & StoreOperations[O]['request'] }[StoreOperation];

/** The reply to an operation. */
export type StoreReply<O extends StoreOperation = StoreOperation> = StoreOperations[O]['reply'];

/** A place where accounts live.
 *  @example
 *  const store: Store = memoryStore();
 *  const account = parseBare('juliet@capulet.lit')!;
 *  (await store.perform({ op: 'account.read', account })).exists; // false
 *  await store.close(); */
export interface Store {
  /** Carries out one request. Rejects when the store fails; then nothing of the request was kept. */
  perform<O extends StoreOperation>(request: { readonly op: O } & StoreOperations[O]['request']): Promise<StoreReply<O>>;
  /** Finishes what was asked for, then lets go of files and threads. */
  close(): Promise<void>;
}
