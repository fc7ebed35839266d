/** Shard requests: what other homes and its node ask of a home, and what a home asks of its node. All of it is JSON. A
 *  request is kept until it is answered, and otherwise goes to the shard's next home, so each kind must be safe to
 *  carry out twice. In frames and orders a request is under the key `errand`. Not here: how a request is sent
 *  (home.ts), how it is carried out (homes/request-handlers.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Call, CallResult, WaitingCall, WaitingVersion } from '../application/call.ts';
import type { Channel, Input, StreamId } from '../input.ts';
import type { NoteOperations } from '../store/shards.ts';
import type { Packed } from '../xml/packed.ts';
import type { RoomListing } from '../store/store.ts';
import type { Source } from './authority.ts';
import type { FilterRefusal } from './filter-refusal.ts';
import type { Position } from '../state/parcel.ts';
import type { RoomBatch } from '../state/removal.ts';
import type { AuditEntry, Removal } from './observer.ts';

/** A stream at the moment when SASL has identified its account. */
export interface AuthenticatedStream {
  readonly confirms: boolean;
  readonly channel: Channel;
  readonly origin: string;
  readonly entropy: string;
  readonly lang: string | undefined;
  readonly peer: string | undefined;
  readonly version: string | undefined;
  /** The client's SASL2 request, without its credentials (XEP-0388 §2.3). */
  readonly login: Packed | undefined;
  /** The mechanism was ANONYMOUS. */
  readonly isAnonymous?: boolean;
  readonly success: Omit<Extract<Input, { type: 'sasl.succeeded' }>, 'stream'>;
}

/** How presence is delivered. `shared`: by a subscription. `directed`: a resource that is about to be available gets it
 *  then. `parting`: the end of directed presence, which a resource may have heard as a subscriber already. */
export type Manner = 'shared' | 'directed' | 'parting';

/** Counts and listings of the rooms of some shards. */
export interface Survey {
  readonly rooms: number;
  /** The number of rooms of the creator whom the request names. */
  readonly created: number;
  /** The number of rooms that users of other servers have created. */
  readonly remote: number;
  /** The public rooms, where the request names no creator; all rooms with `isWhole`. */
  readonly listings: readonly RoomListing[];
  /** With the listings: the rooms whose latest change the store has not confirmed. */
  readonly unconfirmed?: readonly BareJid[];
}

/** What a home wants to know of the rooms of another. The asker reads the stored rooms from the store's index. */
export interface SurveyQuery {
  /** Who is about to make a room; without one the rooms are listed. */
  readonly creator: BareJid | undefined;
  readonly isWhole?: boolean;
}

/** One stanza for several addresses of the shard. */
interface Copies {
  readonly stanza: Packed;
  readonly recipients: readonly string[];
}

/** A member of a group, as the room knows it. */
export interface GroupMember {
  readonly account: BareJid;
  /** Its last visit has ended with a leave of its own. */
  readonly hasLeft: boolean;
  /** Another user has made it a member, and it has not entered since. */
  readonly isNew: boolean;
  /** The full JIDs of its sessions that have not missed the message. */
  readonly readers: readonly string[];
  /** How many messages it may have missed since it was last asked about; one unless given. */
  readonly count?: number;
}

/** A group's message that devices of these members may have missed. */
export interface MissedMessage {
  readonly room: BareJid;
  /** The room itself, where the author is not known. */
  readonly author: BareJid;
  /** As much of the message as a notification may show. */
  readonly stanza: Packed;
  /** Its ids, in the stanza and in the room's archive. */
  readonly id?: string | undefined;
  readonly archiveId?: string | undefined;
  readonly members: readonly GroupMember[];
}

/** The message that a retraction or a moderation names. */
export interface WantedMessage {
  readonly room: BareJid;
  readonly id: string;
  /** For a retraction, who must have written it. */
  readonly author: Pick<Version, 'sender' | 'occupant'> | undefined;
  /** What the XML of that message contains. */
  readonly part: string;
}

/** What links a room's message to its other versions. */
export interface Version {
  /** The room's stanza id. */
  readonly id: string;
  /** In milliseconds since the epoch. */
  readonly at: number;
  /** Its number, and its author's real address, if it was read from the archive. */
  readonly number?: number;
  readonly sender: BareJid | undefined;
  /** Its author's occupant id, and address in the room. */
  readonly occupant: string | undefined;
  readonly from: string | undefined;
  /** Its `id`; that with its origin id; and the `id` that it corrects. */
  readonly name: string | undefined;
  readonly names: readonly string[];
  readonly corrects: string | undefined;
  readonly mayBeUnread: boolean;
}

/** A message that a room has erased. */
export interface RoomErasure {
  readonly room: BareJid;
  /** As XML: the `<stanza-id/>` of each version, and what takes the place of their content. */
  readonly stanzaIds: readonly string[];
  readonly marks: readonly string[];
  /** The versions that may count as unread. */
  readonly unread: readonly Position[];
}

/** Subscribers may lack the events of a room's archived messages. */
export interface RoomEventsNote {
  readonly type: 'room-events';
  readonly room: BareJid;
  /** The lowest number of such a message. */
  readonly first: number;
  /** Their earliest time, in milliseconds since the epoch; that of the message `first` unless given. */
  readonly since?: number;
  /** For whom the store or another home has failed. Otherwise a room's note is about all its subscribers, and an
   *  account's about the events in its inbox. */
  readonly users?: readonly string[];
}

/** An account's details, for administrators. */
export interface Profile {
  /** The time of the last login, in milliseconds since the epoch. */
  readonly lastLogin: number | undefined;
  readonly resources: readonly string[];
  /** The account's roster items, where they were asked for. */
  readonly contacts: readonly Packed[];
  /** The rooms that its sessions are in. */
  readonly rooms: readonly string[];
  /** The account is being removed. */
  readonly isLeaving?: true;
}

/** A message of the day. */
export interface Motd {
  /** The message's number: a time in milliseconds since the epoch, greater for each new message. */
  readonly number: number;
  /** When the message was written or edited. */
  readonly at: number;
  /** The text; empty once the message is deleted. */
  readonly text: string;
}

/** Requests about creating and removing accounts. */
interface AccountRequests {
  /** `from` is being removed, and ends a subscription whatever privacy lists say. */
  'contact.leave': {
    request: { readonly to: BareJid; readonly from: BareJid; readonly kind: 'unsubscribe' | 'unsubscribed' };
    reply: null;
  };
  /** `account` approves `contact` and asks for its presence, because one has invited the other. */
  'contact.befriend': { request: { readonly account: BareJid; readonly contact: BareJid }; reply: null };
  /** The roster of `to` keeps nothing that would hold for a successor of `from`. */
  'contact.disown': { request: { readonly to: BareJid; readonly from: BareJid }; reply: null };
  /** An account of another home is being removed, and gains no right; false when the home knew that already. */
  'account.fence': { request: { readonly account: BareJid }; reply: boolean };
  /** Its removal has failed. */
  'account.unfence': { request: { readonly account: BareJid }; reply: null };
  /** Whether the account's own home is removing it. */
  'account.leaving': { request: { readonly account: BareJid }; reply: boolean };
  /** An account of another home is being removed: groups, rooms and services forget it. With `removedAt`, the domain's
   *  home records that time instead. With `after`, only one batch of rooms is meant. With `isAnonymous`, the session of
   *  an anonymous user has ended. */
  'account.forget': {
    request: {
      readonly account: BareJid;
      readonly removedAt?: number;
      readonly after?: string;
      readonly isAnonymous?: true;
    };
    reply: RoomBatch | null;
  };
  /** What the home has in memory that a new account of this address would inherit. */
  'name.find': { request: { readonly account: BareJid }; reply: readonly string[] };
  /** The account has been removed from the store. */
  'account.gone': { request: { readonly account: BareJid }; reply: null };
  /** The account has been removed from the store: its own home ends its sessions. */
  'account.expel': { request: { readonly account: BareJid }; reply: null };
  /** An account was added or removed, so the shared groups are computed again. */
  'groups.fill': { request: object; reply: null };
  /** Counts a registration from an origin, for all nodes together; false when it exceeds the limit. */
  'registration.count': {
    request: { readonly origin: string; readonly accounts: number; readonly perMs: number };
    reply: boolean;
  };
}

/** Requests that extensions make. */
interface FeatureRequests {
  /** An IQ request of the server for a client; false when the client is not connected. */
  'question.put': { request: { readonly to: string; readonly stanza: Packed }; reply: boolean };
  /** The answer to an IQ request of this home has arrived at another home. */
  'question.answer': { request: { readonly stanza: Packed }; reply: null };
  /** An event, for the clients of the recipients that ask for the node, and for addresses that have `subscribed`.
   *  `verdicts`: who may hear it; a full JID that is not named counts as its bare JID. */
  'node.tell': {
    request: Copies & {
      readonly node: string;
      readonly subscribed: readonly string[];
      readonly verdicts: Readonly<Record<string, boolean>>;
    };
    reply: null;
  };
  /** Tells a client the newest items of accounts of the shard. */
  'node.greet': {
    request: { readonly reader: string; readonly owners: readonly BareJid[]; readonly nodes: readonly string[] };
    reply: null;
  };
  /** `to` sees an account that it did not see before. */
  'node.meet': { request: { readonly to: BareJid; readonly seen: BareJid }; reply: null };
  /** A headline that is written already. `stanza` has its attributes only. */
  'headline.deliver': { request: { readonly to: string; readonly stanza: Packed; readonly xml: string }; reply: null };
  'admin.online': { request: object; reply: readonly BareJid[] };
  /** An account's details; null when there is no such account. */
  'admin.profile': { request: { readonly account: BareJid; readonly withContacts: boolean }; reply: Profile | null };
  /** Ends the sessions of an address; false when it has none. */
  'admin.dismiss': { request: { readonly address: string }; reply: boolean };
  'admin.announce': { request: { readonly text: string }; reply: null };
  /** An action of a session of this home, for the observers. */
  'admin.audit': {
    request: Omit<AuditEntry, 'origin'>;
    reply: null;
  };
  /** Whether an account takes a message from a sender who may be a stranger to it. */
  'stranger.admit': {
    request: { readonly account: BareJid; readonly sender: string; readonly inviter?: string };
    reply: boolean;
  };
  /** Carries out a component's stanza that asks for a privilege, at the home of the account that it acts for. */
  'privilege.use': { request: { readonly stanza: Packed }; reply: null };
  /** A roster push or presence for a privileged component, if that is connected. */
  'privilege.report': { request: { readonly stanza: Packed }; reply: null };
  /** A privileged component has connected, and is to be shown the available sessions. */
  'privilege.show': { request: { readonly component: string }; reply: null };
  'motd.keep': { request: { readonly message: Motd }; reply: null };
  /** Tells the message of the day to all who are there and have not had it. */
  'motd.tell': { request: object; reply: null };
}

/** Every kind of shard request, with its reply. */
export interface ShardRequests extends AccountRequests, FeatureRequests {
  /** Takes a stanza for an address of the shard; answered once that is durable or on a route. Without a
   *  `source`, it has no administrative rights. */
  'stanza.route': {
    request: {
      readonly stanza: Packed;
      readonly to: string;
      readonly source?: Source;
      readonly predecessors?: number;
      readonly refusal?: FilterRefusal;
    };
    reply: null;
  };
  /** Sends a stanza of the program's own, in the name of an address of the shard. */
  'stanza.submit': { request: { readonly stanza: Packed }; reply: null };
  /** A call of backend code about an address of the shard. */
  'call.run': { request: { readonly call: Call }; reply: CallResult };
  /** A stanza of a room or a service, for several recipients. */
  'stanza.copy': { request: Copies; reply: null };
  /** A room's message for subscribers. Each one's bare JID is followed by her sessions in the room. */
  'event.copy': {
    request: Copies & { readonly room: BareJid; readonly id: string; readonly author: BareJid | undefined };
    reply: null;
  };
  /** Makes a subscriber's events anew from the room's archive. */
  'events.recover': { request: { readonly to: BareJid; readonly note: RoomEventsNote }; reply: null };
  /** Finds or erases a room's events in all inboxes of a home. `occupantIds` are those that the author may have had. */
  'events.search': {
    request: { readonly call: WaitingCall; readonly occupantIds: readonly string[] };
    reply: readonly WaitingVersion[];
  };
  /** A resource's presence, for several recipients. */
  'presence.copy': { request: Copies & { readonly manner: Manner }; reply: null };
  /** A resource probes the presence of these accounts or resources. */
  'presence.probe': { request: { readonly from: string; readonly contacts: readonly string[] }; reply: null };
  /** The presence that a probe has found. As a reply it could overtake older presence, so it is a request. */
  'presence.show': { request: { readonly to: string; readonly stanzas: readonly Packed[] }; reply: null };
  /** Whether a resource has yet to hear that `from` is unavailable. */
  'presence.believed': { request: { readonly to: string; readonly from: string }; reply: boolean };
  /** Which of these addresses were connected and no longer are. */
  'presence.gone': { request: { readonly addresses: readonly string[] }; reply: readonly string[] };
  /** Stanzas to or from another domain may have been lost; without `domain`, those of any. */
  'domain.lost': { request: { readonly domain?: string }; reply: null };
  /** The outage of another domain is over. `isConnected`: stanzas can go to it. */
  'domain.back': { request: { readonly domain: string; readonly isConnected: boolean }; reply: null };
  /** Whether an error returns what a user has said in a room of another server (room-messages.ts). */
  'room.returned': { request: { readonly key: string }; reply: boolean };
  /** Wakes the devices that have missed a group's message; answered once their notifications have notes. */
  'members.wake': { request: MissedMessage; reply: null };
  /** The accounts drop what they keep of a room's message; answered once the store has their earlier events. */
  'room.erased': { request: RoomErasure & Pick<Copies, 'recipients'>; reply: null };
  /** A home looks for further versions of that message in all its memory, erases them too, and answers with all. */
  'versions.erase': {
    request: { readonly wanted: WantedMessage; readonly versions: readonly Version[] } & Pick<RoomErasure, 'marks'>;
    reply: readonly Version[];
  };
  /** A room has left the store, so its events are no longer set aside. */
  'room.ended': { request: { readonly room: BareJid }; reply: null };
  /** The accounts are no longer members of a room. */
  'membership.ended': { request: { readonly room: BareJid } & Pick<Copies, 'recipients'>; reply: null };
  /** A session in the room `to` has been detached or resumed. It takes its turn among the stanzas for that room. */
  'visit.connection': {
    request: { readonly to: BareJid; readonly session: string; readonly isDetached: boolean };
    reply: null;
  };
  'rooms.survey': { request: SurveyQuery; reply: Survey };
  /** Whether an account exists. Answered after the earlier stanzas for that account. */
  'account.exists': { request: { readonly to: BareJid }; reply: boolean };
  /** With `until`, the answer comes once the removal is stored; `home.bar` tells the outcome. */
  'account.remove': { request: { readonly account: BareJid; readonly until?: 'stored' }; reply: boolean };
  /** Ends the sessions of an account whose password has changed; at a pre-authentication core, the logins that may have
   *  used the old password. `outcome`: the result of the account's removal, for the observers of that node. */
  'account.bar': {
    request: {
      readonly account: BareJid;
      readonly outcome?: Removal['outcome'] | undefined;
      /** The sessions end because the account has been disabled. */
      readonly isDisabled?: boolean;
    };
    reply: null;
  };
  /** The node's first request: recovers what the former home has left. */
  'home.open': { request: object; reply: null };
  /** The node's last request to a home that stops. */
  'home.close': { request: object; reply: null };
  /** The node's requests to a home that moves, in this order: detach the clients; close the streams of other servers
   *  and components; stop waiting for rooms' goodbyes; write the handoff state. */
  'home.part': { request: object; reply: null };
  'home.settle': { request: object; reply: null };
  'home.hurry': { request: object; reply: null };
  'home.pack': { request: object; reply: null };
  'stream.admit': { request: { readonly stream: StreamId; readonly newcomer: AuthenticatedStream }; reply: null };
  /** The process with the socket stops, and the home goes on. */
  'stream.evict': { request: { readonly stream: StreamId }; reply: null };
  /** These stanzas never left the socket of a client that a former home of the account had. */
  'messages.unsent': { request: { readonly account: BareJid; readonly stanzas: readonly string[] }; reply: null };
}

/** A shard request: its kind and its parameters. With `doubtedSince` it may have been carried out already, at this time
 *  or later, in milliseconds since the epoch. */
export type ShardRequest<K extends keyof ShardRequests = keyof ShardRequests> = {
  [T in K]: { readonly type: T; readonly doubtedSince?: number } & ShardRequests[T]['request'];
}[K];

/** A notice from a home to its node. It travels as a store request without a reply, since programs know a closed list
 *  of effects. */
export type HomeNotice =
  /** Without `reply` the request has failed. */
  | { readonly op: 'home.answer'; readonly errand: number; readonly reply?: unknown }
  /** A pre-authentication core passes a stream on. `queue`: what the client has sent meanwhile. */
  | {
      readonly op: 'home.pass';
      readonly stream: StreamId;
      readonly newcomer: AuthenticatedStream;
      readonly queue: readonly Extract<Input, { stream: StreamId }>[];
    }
  /** Every pre-authentication core is to get `account.bar`. */
  | { readonly op: 'home.bar'; readonly account: BareJid; readonly outcome?: Removal['outcome'] | undefined };

/** The operations that a home asks of its node, beside those of every store. */
export interface HomeOperations extends NoteOperations {
  'home.ask': { request: { readonly shard: number; readonly errand: ShardRequest }; reply: unknown };
}

/** A request: its operation's name beside its parameters. */
export type HomeRequest<O extends keyof HomeOperations = keyof HomeOperations> = {
  [T in O]: { readonly op: T } & HomeOperations[T]['request'];
}[O];
