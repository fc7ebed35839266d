/** Who is connected: streams, the connected resources that they have bound, and the accounts that
 *  these belong to. Data, and what a delivery decision may know of a route. Not here: what happens to
 *  them (the other modules of the core); what an account has stored (store.ts). @module */
import type { Element } from 'ltx';
import { stepDelivery } from '../../machines/delivery.ts';
import type { stepDirectedPresence } from '../../machines/directed-presence.ts';
import type { stepFarewell } from '../../machines/farewell.ts';
import type { stepIq } from '../../machines/iq.ts';
import { stepPresence } from '../../machines/presence.ts';
import { stepRoster } from '../../machines/roster.ts';
import { stepRoute } from '../../machines/route.ts';
import { stepSession } from '../../machines/session.ts';
import { stepStream } from '../../machines/stream.ts';
import { viewOf } from '../../machines/view.ts';
import type { BareJid, FullJid } from '../../machines/vocabulary.ts';
import type { Eligibility } from '../../machines/whether.ts';
import type { PresenceView } from '../../machines/which.ts';
import type { ArchiveIds } from './archive/ids.ts';
import type { RecentPrivateMessages } from './archive/private-messages.ts';
import type { DeferredStanzas } from './client-state.ts';
import type { SharedGroups } from './groups.ts';
import type { Channel, Input, LoginToken, StreamId } from './input.ts';
import type { Outbox, Receipt, WrittenMessages } from './outbox.ts';
import type { Privacy } from './privacy/list.ts';
import type { Collection, Node } from './pubsub/nodes.ts';
import type { Recent } from './recent.ts';
import type { ResourceView } from './resource-view.ts';
import type { Jid } from './stanzas/jid.ts';
import { StoreCursor } from './store-cursor.ts';
import type { RosterRecord } from './store.ts';

/** Inputs of one stream that are processed in order, each after the one before it is done with. */
export type Queued = Extract<Input, { type: 'stream.element' | 'stream.ended' | 'stream.broken' | 'stream.lost' }>;

/** A log-in by SASL2, from the client's request to the answer (XEP-0388 §2.3, §2.6). */
export interface Login {
  /** `<authenticate/>`, with all that the client asks for in one go. */
  readonly request: Element;
  /** What is still to be done, in order. */
  readonly steps: ('resume.requested' | 'bind.requested' | 'sasl2.completed')[];
  /** What has come of the rest, as it will be said. */
  readonly results: string[];
  /** Where the archive of the account begins and ends, as it is said. */
  archive?: string;
  /** What SASL has to say with its success, in base64. */
  data?: string | undefined;
  token?: LoginToken | undefined;
}

/** One client's stream: its channel, its machine's state, and what waits to be processed (RFC 6120 §4). */
export class Stream {
  readonly id: StreamId;
  readonly origin: string;
  channel: Channel;
  state = stepStream.initial;
  /** Where the machine is, for a quick look (it is the same as `state.value`). */
  isBound = false;
  /** The server's header has been sent since the stream began, or began anew. */
  isOpen = false;
  /** The server's closing tag has been sent. */
  isEnded = false;
  /** Once SASL has succeeded. */
  account: BareJid | undefined;
  /** Once a resource is bound. */
  resource: Resource | undefined;
  /** Accounts that this exchange of SASL opens no more: it began before they were removed, or had another password. */
  barred: Set<BareJid> | undefined;
  /** While the client logs in by SASL2. */
  login: Login | undefined;
  /** The installation of the client, as `authenticate` has called it; absent when it has not said. */
  client: string | undefined;
  /** The last request to bind, to be answered. */
  bindRequest: Element | undefined;
  /** The language of the peer's header (RFC 6120 §4.7.4). */
  lang: string | undefined;
  peer: string | undefined;
  /** What the version in the peer's header is answered with (RFC 6120 §4.7.5); given as the stream begins. */
  version: string | undefined;
  /** Unpredictable characters, of the connection and then of the last header. */
  entropy: string;
  /** Something of this stream waits for the store, or for SASL. */
  isBusy = false;
  /** The queue is being worked off. */
  isProceeding = false;
  /** What waits is nothing but messages on their way to the store; others may follow them there. */
  isStoring = false;
  /** In a cluster, none of these waits for an archive before it leaves this home. */
  isHandingOver = false;
  /** What is being processed, and waits for the store, is presence that will make the resource available. */
  isShowing = false;
  /** Stanzas of this stream that wait for the store. */
  tasks = 0;
  isPaused = false;
  /** The session that this stream has asked for, and does not have yet. */
  claims: Resource | undefined;
  /** The last request to resume one. */
  resumeRequest: Element | undefined;
  /** What was handled of the session that it has asked for and does not get, where it is known. */
  handledBefore: number | undefined;
  /** In a cluster, until when the client may be sending again what it had sent in that session; in milliseconds since the epoch. */
  repeatsUntil = 0;
  /** The client was asked for a sign of life, and has sent nothing since. */
  isSilent = false;
  queue: Queued[] = [];

  constructor(id: StreamId, channel: Channel, { origin = '', entropy = '' }: { readonly origin?: string; readonly entropy?: string }) {
    this.id = id;
    this.origin = origin;
    this.entropy = entropy;
    this.channel = channel;
  }
}

/** A roster in memory; the store has the same. */
export interface Roster {
  version: number;
  readonly records: Map<BareJid, RosterRecord>;
  /** By contact, while it is being written: what is written last, and what the store has until then. */
  readonly writing: Map<BareJid, { record: RosterRecord; written: RosterRecord | undefined }>;
  /** Contacts that are approved, and hear nothing yet: that waits until it is written and they have been told
   *  (RFC 6121 §3.1.5). With the record that approves them. */
  readonly unshown: Map<BareJid, RosterRecord>;
  /** What groups put into it (../groups.ts); `records` has it together with the user's own, which is kept here where there is any. */
  readonly shared: Map<BareJid, RosterRecord>;
  readonly own: Map<BareJid, RosterRecord>;
  groupsVersion: string;
  /** Its clients have not been told of all changes: they have to ask for it anew. */
  isBehind: boolean;
}

/** A stanza for one resource, behind what is stored. */
export interface HeldStanza {
  readonly resource: Resource;
  readonly length: number;
  readonly xml: string;
  /** Told what came of it, once its turn has come. */
  readonly done: Receipt | undefined;
}

/** A message that is decided about when its turn comes. */
export interface HeldMessage {
  /** A full JID, as it stands in `from`; for what is said in a room, that of the room, too. */
  readonly senders: readonly string[];
  readonly length: number;
  /** How many messages for the account must have arrived before. */
  readonly behind?: number | undefined;
  /** Decides, and delivers it; holds it back anew if it must go on waiting. */
  readonly decide: () => void;
  /** What another home needs to do that. */
  readonly to: Jid;
  readonly written: () => string;
}

/** What is held back for an account (RFC 6120 §10.1). */
export interface Backlog {
  /** In the order in which they came. */
  entries: (HeldMessage | HeldStanza)[];
  length: number;
  /** Of the messages among them. */
  senders: Set<string>;
  /** The `behind` of each message that is the first of its sender. */
  awaited: Set<number>;
  isResuming: boolean;
  /** Something has changed since it was last gone through. */
  isStale: boolean;
  /** Present while its messages are released in slices. */
  pace?: Pace;
}

/** How a long backlog is released over several steps. */
export interface Pace {
  /** The characters that made it long. */
  readonly length: number;
  /** How many more messages the slice at hand may have. */
  allowance: number;
  /** The request to the store is pending whose reply begins the next slice. */
  isWaiting: boolean;
}

/** A session that has ended while its client was away, and how many stanzas of the client were handled (XEP-0198 §5). */
export interface Ended {
  readonly id: string;
  readonly h: number;
  /** When, in milliseconds since the epoch. */
  readonly at: number;
}

/** An account while somebody needs it. */
export class Account {
  readonly jid: BareJid;
  /** By resourcepart; draining ones included, closed ones not. */
  readonly resources = new Map<string, Resource>();
  /** Whether the store knows it; undefined until the store has been asked. False for the account of
   *  an anonymous user, of which nothing is kept (XEP-0175). */
  exists: boolean | undefined;
  /** It is being removed: nobody gets in, and who writes to it is told that there is no such account. */
  isLeaving = false;
  /** Grows with each message that the store may have kept for it; 0 when it never had any. */
  kept = 0;
  /** Up to which of these the store has none any more. */
  forgotten = 0;
  /** Whether the store sets aside what only resources without available presence have had (decision 0022). */
  canSetAside = false;
  /** Characters of such messages on their way to the store. */
  copying = 0;
  /** Absent when there are no privacy lists: then nothing is asked of them. The roster is at hand where they are. */
  privacy: Privacy | undefined;
  /** The groups of the server, once the account is at hand. */
  groups: SharedGroups | undefined;
  /** Absent until the roster is needed. */
  roster: Roster | undefined;
  /** What it publishes, once somebody has asked. */
  nodes: Collection | undefined;
  /** The hash of the picture that it publishes, once it is known, and the node that has it; empty when there is none. */
  photo: { readonly id: string; readonly node: Node | undefined } | undefined;
  /** The identifiers of its archive, once they are needed. */
  archiveIds: ArchiveIds | undefined;
  /** Messages for it that were given to the archive, and how many of them are in there; and the last of those on their way, by who has said it. */
  accepted = 0;
  arrived = 0;
  readonly arriving = new Map<string, number>();
  /** The same of those that are decided about when the archive has them. */
  readonly undecided = new Map<string, number>();
  /** Messages that were copied of late, each with the other party: their errors concern all clients (XEP-0280 §6.1). */
  copied: Recent<true> | undefined;
  /** What occupants of rooms have said to it in private of late. */
  privateMessages: RecentPrivateMessages | undefined;
  /** What waits for what is stored; absent when nothing does. */
  backlog: Backlog | undefined;
  /** Sessions that have ended while their clients were away (sessions/ended.ts); absent until somebody asks. */
  ended: readonly Ended[] | undefined;
  /** Tasks that are at work on the account. */
  users = 0;

  constructor(jid: BareJid) {
    this.jid = jid;
  }

  /** The resources that are available to others (RFC 6121 §4.2). */
  *shown(): Generator<Resource> {
    for (const resource of this.resources.values()) if (resource.isShown) yield resource;
  }

  /** The resources that hear presence which is sent to the bare JID. */
  *listening(): Generator<Resource> {
    for (const resource of this.resources.values()) if (resource.hearsPresence) yield resource;
  }
}

/** What one room owes to one full JID. It may outlive the route (decision 0011). */
export interface Farewell {
  state: typeof stepFarewell.initial;
  /** The nick under which the room knows the resource, as far as anybody has said. */
  nick: string;
  /** The server has said the room's last word to a session that was replaced: up to its own, what the room says is for nobody. */
  isSaid?: boolean;
}

/** Presence for a resource that does not hear any yet, in its order. */
export interface AwaitedPresence {
  presence: { readonly from: string; readonly xml: string }[];
  /** Of all that has come. */
  length: number;
}

/** That somebody who was told of a resource has parted from it. */
export interface Parting {
  /** When, in milliseconds since the epoch. */
  readonly at: number;
  /** It knows that the resource is not there for it, and need not be told. */
  readonly isKnown: boolean;
}

/** Somebody who has asked for a session, and gets it when what has begun for the old stream is done. */
export interface Claim {
  readonly stream: Stream;
  /** What the client has handled. */
  readonly h: number;
}

/** A resource from resource binding until its route has closed (RFC 6120 §7.1, DESIGN D1). */
export class Resource implements Eligibility, PresenceView, ResourceView {
  readonly jid: FullJid;
  readonly account: Account;
  /** The present one, or the last (XEP-0198 §5). */
  stream: Stream;
  /** Once the client acknowledges what it gets. */
  outbox: Outbox | undefined;
  /** Until then, once it shares a message with another client. */
  written: WrittenMessages | undefined;
  /** The installation of the client, where it has named itself (`Stream.client`). */
  readonly client: string | undefined;
  claim: Claim | undefined;
  /** It wants copies of what its account sends and gets elsewhere (XEP-0280). */
  hasCarbons = false;
  /** What can wait, while nobody looks at the client (XEP-0352). */
  deferred: DeferredStanzas | undefined;
  /** Tells this binding of the full JID from an earlier one (DESIGN D1). */
  readonly generation: number;
  session = stepSession.initial;
  presence = stepPresence.initial;
  roster = stepRoster.initial;
  route = stepRoute.initial;
  delivery = stepDelivery.initial;
  readonly cursor = new StoreCursor();
  /** What the server has asked the client, by the request's `id`. */
  readonly requests = new Map<string, typeof stepIq.initial>();
  lastRequest = 0;
  /** What was told to whom by directed presence, by the address that was told. */
  directed: Map<string, typeof stepDirectedPresence.initial> | undefined;
  /** Of those, who has parted since, by address: a room that has put the resource out, somebody who is unavailable. The first to part first. */
  parted: Map<string, Parting> | undefined;
  /** In a cluster, the resources of other homes that have told this one of themselves, whatever its filter made of that; true where they named its full JID. */
  neighbours: Map<string, boolean> | undefined;
  /** While the resource is about to become available, and something waits for that: the presence that it is to get then
   *  (messages/coming.ts). */
  awaited: AwaitedPresence | undefined;
  /** Requests of others that it has neither answered nor acknowledged. */
  unanswered: Set<string> | undefined;
  /** The last presence without `to`, `from` stamped: what is shown of the resource. Undefined while it is not
   *  available, and while it is in invisible mode (XEP-0186). */
  lastPresence: Element | undefined;
  /** The name of the privacy list that the session has made active (XEP-0016 §2.2). */
  activeList: string | undefined;
  /** The session has asked for privacy lists, or for the block list: it is told of every change (XEP-0191 §3.3). */
  knowsLists = false;
  knowsBlocked = false;

  constructor(jid: FullJid, account: Account, stream: Stream, generation: number) {
    this.jid = jid;
    this.account = account;
    this.stream = stream;
    this.client = stream.client;
    this.generation = generation;
  }

  /** An `id` for a request of the server, unique within the stream as RFC 6120 §8.1.3 asks. It counts nothing
   *  else: a stranger must not learn from it who else connects (RFC 6121 §11). */
  nextRequestId(): string {
    this.lastRequest += 1;
    return `server-${this.lastRequest}`;
  }

  get resourcepart(): string {
    return this.jid.slice(this.account.jid.length + 1);
  }

  get isDraining(): boolean {
    return viewOf(this.route.value, this.presence.value).isDraining;
  }

  /** Stanzas for it are held back (messages/held.ts). */
  get isHeldBack(): boolean {
    const { value } = this.delivery;
    return value !== 'live' && value !== 'closed';
  }

  /** The state of `delivery` under the names that extensions and other cluster nodes know. */
  get flush(): ResourceView['flush'] {
    const { value } = this.delivery;
    return value === 'confirming' ? 'leaving' : value === 'reading' || value === 'congested' ? value : undefined;
  }

  /** Its stream is lost, and may be resumed. */
  get isDetached(): boolean {
    return this.outbox?.isDetached === true;
  }

  /** Something can be sent to it: its route is there, and its transport lives or will be replaced. */
  get isReachable(): boolean {
    return this.route.value !== 'closed' && (this.stream.state.value !== 'closed' || this.isDetached);
  }

  /** It has said that it is available, to whomever. */
  get isAvailable(): boolean {
    return viewOf(this.route.value, this.presence.value).isAvailable;
  }

  /** It hears presence that is sent to the bare JID: one in invisible mode also before it has sent any
   *  (RFC 6121 §8.5.2.1.2, XEP-0186 §3.1.1). */
  get hearsPresence(): boolean {
    return this.isAvailable || this.presence.value === 'hidden';
  }

  /** Whether it is available to others than itself. */
  get isShown(): boolean {
    return this.lastPresence !== undefined;
  }

  get hasOptedOut(): boolean {
    return viewOf(this.route.value, this.presence.value).hasOptedOut;
  }

  get isInterested(): boolean {
    return this.roster.value !== 'connected';
  }

  get priority(): number {
    return this.presence.context.priority;
  }
}
