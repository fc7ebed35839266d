/** The records that a store keeps of accounts and rooms: data only. Not here: the requests for them (store.ts).
 *  @module */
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

/** One message kept for later (XEP-0160). `at` is milliseconds since the epoch. `sequence` is its position in the
 *  account's log. No position comes twice, also when all messages were removed. */
export interface OfflineMessage {
  readonly sequence: number;
  readonly at: number;
  readonly xml: string;
  /** Only of a message that is set aside: the resourceparts that have received it, and the time from which it ages. */
  readonly aside?: { readonly had: readonly string[]; readonly at: number };
  /** Its number in the archive, where it is in there too. */
  readonly archived?: number;
  /** The former id of that archived message, if it was imported. */
  readonly formerId?: string;
}

/** The oldest messages, and whether there are others. */
export interface OfflinePage {
  readonly messages: readonly OfflineMessage[];
  readonly more: boolean;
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
  /** The user who has added this member without her asking, until she first enters. A stored room may lack it. */
  readonly grantedBy?: BareJid;
  /** Whether a member has got the membership by registering a nick, or from such a member. Only the others can inherit
   *  the room. It may be left out for a member without a nick, and a stored room may lack it for any member. */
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

/** What became of a message that was to wait. */
export type AppendOutcome = 'stored' | 'full' | 'no-account' | 'guarded';

/** Which accounts are wanted: the first `limit` behind the address `after` whose localparts contain `search`. */
export interface AccountRange {
  readonly domain: string;
  readonly search: string;
  readonly after: string;
  readonly limit: number;
  /** Only those for which offline messages wait. A store may give others too. */
  readonly hasOffline?: boolean;
}

/** The accounts in the order in which the store sorts texts, and how many match the search on all pages. */
export interface AccountPage {
  readonly accounts: readonly BareJid[];
  readonly total: number;
}
