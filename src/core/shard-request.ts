/** What a home is asked by other homes and by its node, and what it asks of its node: data only, and JSON. An errand is kept until it is answered, and goes to the
 *  shard's next home if it is not; so each kind bears being done twice. A release may add kinds and fields, and changes none. Not here: how one is
 *  asked (home.ts), how it is carried out (homes/request-handlers.ts). @module */
import type { BareJid } from '../../machines/vocabulary.ts';
import type { Channel, Input, StreamId } from './input.ts';
import type { NoteOperations } from './shards.ts';
import type { Packed } from './xml/packed.ts';
import type { Credentials, RoomListing } from './store.ts';
import type { Removal } from './observer.ts';

/** A stream at the moment when SASL has found out whose it is. */
export interface AuthenticatedStream {
  readonly channel: Channel;
  readonly origin: string;
  readonly entropy: string;
  readonly lang: string | undefined;
  readonly peer: string | undefined;
  readonly version: string | undefined;
  /** What it has asked for with its log-in, without its proof (XEP-0388 §2.3). */
  readonly login: Packed | undefined;
  readonly success: Omit<Extract<Input, { type: 'sasl.succeeded' }>, 'stream'>;
}

/** How presence is delivered. `shared`: by a subscription. `directed`: a resource that is about to be available gets it then. `parting`: the end of directed
 *  presence, which a resource may have heard as a subscriber already. */
export type Manner = 'shared' | 'directed' | 'parting';

/** The rooms of some shards. */
export interface Survey {
  readonly rooms: number;
  /** Of these, the ones of the creator who was named. */
  readonly created: number;
  /** Where none was named, those that anybody may know of. */
  readonly listings: readonly RoomListing[];
}

/** One stanza for several addresses of the shard. */
interface Copies {
  readonly stanza: Packed;
  readonly recipients: readonly string[];
}

/** What administrators are told of an account. */
export interface Profile {
  /** In milliseconds since the epoch. */
  readonly lastLogin: number | undefined;
  readonly resources: readonly string[];
  /** Items of its roster, where they were asked for. */
  readonly contacts: readonly Packed[];
}

/** A message of the day. */
export interface Motd {
  /** Grows with each message, in milliseconds since the epoch. */
  readonly number: number;
  /** When it was written or edited. */
  readonly at: number;
  /** Empty once it was deleted. */
  readonly text: string;
}

/** What homes ask each other when accounts come and go. */
interface AccountRequests {
  /** `from` is being removed, and ends a subscription whatever privacy lists say. */
  'contact.leave': { request: { readonly to: BareJid; readonly from: BareJid; readonly kind: 'unsubscribe' | 'unsubscribed' }; reply: null };
  /** The roster of `to` keeps nothing that would hold for a successor of `from`. */
  'contact.disown': { request: { readonly to: BareJid; readonly from: BareJid }; reply: null };
  /** An account of another home is being removed: groups, rooms and services forget it. */
  'account.forget': { request: { readonly account: BareJid }; reply: null };
  /** The store has it no more. */
  'account.gone': { request: { readonly account: BareJid }; reply: null };
  /** The same, for its own home. */
  'account.expel': { request: { readonly account: BareJid }; reply: null };
  /** Gives it another password, and ends its sessions; false when there is no such account. */
  'account.rekey': { request: { readonly account: BareJid; readonly credentials: Credentials }; reply: boolean };
  /** There are other accounts than before. */
  'groups.fill': { request: object; reply: null };
  /** Counts a registration from a place, for all doors; false when it is one too many. */
  'registration.count': { request: { readonly origin: string; readonly accounts: number; readonly perMs: number }; reply: boolean };
}

/** What they ask for extensions. */
interface FeatureRequests {
  /** A question of the server for a client; false when that is not there. */
  'question.put': { request: { readonly to: string; readonly stanza: Packed }; reply: boolean };
  /** The answer to a question of this home has come to another. */
  'question.answer': { request: { readonly stanza: Packed }; reply: null };
  /** An event, for the clients of the recipients that ask for the node, and for addresses that have `subscribed`. `verdicts`: who may hear it; a full JID that
   *  is not named counts as its bare JID. */
  'node.tell': { request: Copies & { readonly node: string; readonly subscribed: readonly string[]; readonly verdicts: Readonly<Record<string, boolean>> }; reply: null };
  /** Tells a client the newest items of accounts of the shard. */
  'node.greet': { request: { readonly reader: string; readonly owners: readonly BareJid[]; readonly nodes: readonly string[] }; reply: null };
  /** `to` sees an account that it did not see before. */
  'node.meet': { request: { readonly to: BareJid; readonly seen: BareJid }; reply: null };
  /** A headline that is written already. `stanza` has its attributes only. */
  'headline.deliver': { request: { readonly to: string; readonly stanza: Packed; readonly xml: string }; reply: null };
  'admin.online': { request: object; reply: readonly BareJid[] };
  /** Null when there is no such account. */
  'admin.profile': { request: { readonly account: BareJid; readonly withContacts: boolean }; reply: Profile | null };
  /** Ends the sessions of an address; false when it has none. */
  'admin.dismiss': { request: { readonly address: string }; reply: boolean };
  'admin.announce': { request: { readonly text: string }; reply: null };
  'motd.keep': { request: { readonly message: Motd }; reply: null };
  /** Tells the message of the day to all who are there and have not had it. */
  'motd.tell': { request: object; reply: null };
}

/** Every errand, and the reply that belongs to it. */
export interface ShardRequests extends AccountRequests, FeatureRequests {
  /** Takes a stanza for an address of the shard; answered once that is durable or on a route. */
  'stanza.route': { request: { readonly stanza: Packed; readonly to: string }; reply: null };
  /** Sends a stanza of the program's own, in the name of an address of the shard. */
  'stanza.submit': { request: { readonly stanza: Packed }; reply: null };
  /** What a room or a service says to many. */
  'stanza.copy': { request: Copies; reply: null };
  /** What a resource says of itself. */
  'presence.copy': { request: Copies & { readonly manner: Manner }; reply: null };
  /** A resource wants to be shown what it may see of these accounts or resources. */
  'presence.probe': { request: { readonly from: string; readonly contacts: readonly string[] }; reply: null };
  /** What comes of that. It is no reply, which could overtake presence that is older. */
  'presence.show': { request: { readonly to: string; readonly stanzas: readonly Packed[] }; reply: null };
  /** Whether a resource has yet to hear that `from` is unavailable. */
  'presence.believed': { request: { readonly to: string; readonly from: string }; reply: boolean };
  /** Which of these users were there and are not any more. */
  'presence.gone': { request: { readonly addresses: readonly string[] }; reply: readonly string[] };
  'rooms.survey': { request: { readonly creator: BareJid | undefined }; reply: Survey };
  /** Answered behind the stanzas for the account that came before. */
  'account.exists': { request: { readonly to: BareJid }; reply: boolean };
  'account.remove': { request: { readonly account: BareJid }; reply: boolean };
  /** Ends the sessions of an account that has another password; at a door, the log-ins that may have seen the old one.
   *  `outcome`: of its removal, for whoever watches the door's node. */
  'account.bar': { request: { readonly account: BareJid; readonly outcome?: Removal['outcome'] | undefined }; reply: null };
  /** From its node, before all else: settles what the former home has left. */
  'home.open': { request: object; reply: null };
  /** From its node, after all else. */
  'home.close': { request: object; reply: null };
  /** From its node, in the place of a stop, when the shard moves: lets go of clients; of other servers and components; of rooms' last words; of everything. */
  'home.part': { request: object; reply: null };
  'home.settle': { request: object; reply: null };
  'home.hurry': { request: object; reply: null };
  'home.pack': { request: object; reply: null };
  'stream.admit': { request: { readonly stream: StreamId; readonly newcomer: AuthenticatedStream }; reply: null };
  /** The process with the socket stops, and the home goes on. */
  'stream.evict': { request: { readonly stream: StreamId }; reply: null };
}

/** An errand: its kind beside its parameters. `doubtedSince`: it may have been done already, and not before this time, in milliseconds since the epoch. */
export type ShardRequest<K extends keyof ShardRequests = keyof ShardRequests> = { [T in K]: { readonly type: T; readonly doubtedSince?: number } & ShardRequests[T]['request'] }[K];

/** What a home tells its node. It travels as a request to the store that has no reply, since programs know a closed list of effects. */
export type HomeNotice =
  /** Without `reply` the errand has failed. */
  | { readonly op: 'home.answer'; readonly errand: number; readonly reply?: unknown }
  /** A door has let go of a stream. `queue`: what the client has sent meanwhile. */
  | { readonly op: 'home.pass'; readonly stream: StreamId; readonly newcomer: AuthenticatedStream; readonly queue: readonly Extract<Input, { stream: StreamId }>[] }
  /** Every door is to get `account.bar`. */
  | { readonly op: 'home.bar'; readonly account: BareJid; readonly outcome?: Removal['outcome'] | undefined };

/** What a home asks and waits for, beside what every core does. */
export interface HomeOperations extends NoteOperations {
  'home.ask': { request: { readonly shard: number; readonly errand: ShardRequest }; reply: unknown };
}

/** A request: its operation's name beside its parameters. */
export type HomeRequest<O extends keyof HomeOperations = keyof HomeOperations> = { [T in O]: { readonly op: T } & HomeOperations[T]['request'] }[O];
