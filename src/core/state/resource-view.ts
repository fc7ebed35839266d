/** What an extension may read of a session: its addresses, account, stream, presence, machine states and flags.
 *  Not here: what the core keeps for itself, and changes (resources.ts). @module */
import type { Element } from 'ltx';
import type { stepAcknowledged } from '../../../machines/resource/acknowledged.ts';
import type { stepDirectedPresence } from '../../../machines/resource/directed-presence.ts';
import type { stepIq } from '../../../machines/resource/iq.ts';
import type { stepPresence } from '../../../machines/presence.ts';
import type { stepRoster } from '../../../machines/resource/roster.ts';
import type { stepRoute } from '../../../machines/route.ts';
import type { stepSession } from '../../../machines/session.ts';
import type { stepStream } from '../../../machines/streams/stream.ts';
import type { BareJid, FullJid } from '../../../machines/vocabulary.ts';
import type { Channel, StreamId } from '../input.ts';
import type { RosterRecord } from '../store/store.ts';

/** A connected resource, from resource binding until its route has closed (RFC 6120 §7.1). The view is live: it is one
 *  object for the whole session, so it can be the key of a `WeakMap`, and its fields follow the session.
 *  @example
 *  const othersOf = (resource: ResourceView): string[] =>
 *    [...resource.account.resources.values()].filter((other) => other !== resource).map(({ jid }) => jid); */
export interface ResourceView {
  readonly jid: FullJid;
  readonly resourcepart: string;
  readonly account: AccountView;
  /** The present stream, or the last one while the session is detached. */
  readonly stream: StreamView;
  /** The installation of the client, where it has named itself (XEP-0388 §2.3). */
  readonly client: string | undefined;
  /** Tells this binding of the full JID from an earlier one. */
  readonly generation: number;
  /** The state of the session machine. */
  readonly session: typeof stepSession.initial;
  /** The state of the presence machine. */
  readonly presence: typeof stepPresence.initial;
  /** The state of the roster machine. */
  readonly roster: typeof stepRoster.initial;
  /** The state of the route machine. */
  readonly route: typeof stepRoute.initial;
  /** Why stanzas for the resource are held back; undefined when they are not. `reading`: the store is being read.
   *  `leaving`: a page of stored messages is not confirmed yet. `congested`: its socket is full. */
  readonly flush: 'reading' | 'leaving' | 'congested' | undefined;
  /** The server's unanswered requests to the client, by `id`. */
  readonly requests: ReadonlyMap<string, typeof stepIq.initial>;
  /** What the resource has told by directed presence, by the address that was told. */
  readonly directed: ReadonlyMap<string, typeof stepDirectedPresence.initial> | undefined;
  /** Present once the client acknowledges what it receives (XEP-0198). */
  readonly outbox: AcknowledgementsView | undefined;
  /** Present while the client is inactive or detached (XEP-0352); `size` stanzas wait for it. */
  readonly deferred: { readonly size: number } | undefined;
  /** The last broadcast presence, with `from`; undefined while the resource is unavailable or invisible. The core sends
   *  this very element to others, so don't change it. */
  readonly lastPresence: Element | undefined;
  /** The priority of the last available presence. */
  readonly priority: number;
  /** The name of the session's active privacy list (XEP-0016 §2.2). */
  readonly activeList: string | undefined;
  /** The client has sent available presence; it may be invisible. */
  readonly isAvailable: boolean;
  /** The resource is available, and not invisible. */
  readonly isShown: boolean;
  /** The resource receives presence that is sent to the bare JID. */
  readonly hearsPresence: boolean;
  /** Its priority is negative: it receives no messages to the bare JID. */
  readonly hasOptedOut: boolean;
  /** The client has asked for the roster. */
  readonly isInterested: boolean;
  /** The session has ended: the route takes no new messages. */
  readonly isDraining: boolean;
  /** The stream is lost, and the session may be resumed. */
  readonly isDetached: boolean;
  /** The route exists, and its transport lives or may be replaced. */
  readonly isReachable: boolean;
  /** The client has enabled carbons (XEP-0280). */
  readonly hasCarbons: boolean;
  /** The client has asked for its privacy lists. */
  readonly knowsLists: boolean;
  /** The client has asked for its block list. */
  readonly knowsBlocked: boolean;
}

/** The account of a connected resource. */
export interface AccountView {
  readonly jid: BareJid;
  /** By resourcepart; draining and detached resources are included. */
  readonly resources: ReadonlyMap<string, ResourceView>;
  /** Whether the store knows the account; false for an anonymous user (XEP-0175). */
  readonly exists: boolean | undefined;
  /** The account is being removed. */
  readonly isLeaving: boolean;
  /** The roster, once the core has loaded it. */
  readonly roster: { readonly version: number; readonly records: ReadonlyMap<BareJid, RosterRecord> } | undefined;
  /** The names of the privacy lists and of the default one; undefined when the account has none. */
  readonly privacy: { readonly default: string | undefined; readonly lists: ReadonlyMap<string, unknown> } | undefined;
  /** The resources that are available to others. */
  shown(): Generator<ResourceView>;
  /** The resources that receive presence which is sent to the bare JID. */
  listening(): Generator<ResourceView>;
}

/** The stream of a connected resource. */
export interface StreamView {
  readonly id: StreamId;
  /** Where the connection comes from, as `stream.opened` said. */
  readonly origin: string;
  readonly channel: Channel;
  /** The state of the stream machine. */
  readonly state: typeof stepStream.initial;
  readonly account: BareJid | undefined;
  readonly resource: ResourceView | undefined;
  /** The installation of the client, where it has named itself. */
  readonly client: string | undefined;
  /** `xml:lang` of the client's stream header. */
  readonly lang: string | undefined;
  /** `from` of the client's stream header. */
  readonly peer: string | undefined;
  /** `version` of the server's stream header. */
  readonly version: string | undefined;
  /** The stream machine is in the state `bound`. */
  readonly isBound: boolean;
  /** The server has sent its stream header. */
  readonly isOpen: boolean;
  /** The server has sent its closing tag. */
  readonly isEnded: boolean;
  /** A stanza of this stream waits for the store. */
  readonly isBusy: boolean;
  /** The core has stopped reading from the stream, because too many of its stanzas wait. */
  readonly isPaused: boolean;
  /** The client was asked for a sign of life, and has sent nothing since. */
  readonly isSilent: boolean;
}

/** Stream management of a connected resource (XEP-0198). */
export interface AcknowledgementsView {
  /** The state of the machine `acknowledged`. */
  readonly state: typeof stepAcknowledged.initial;
  /** Characters that the client has not acknowledged. */
  readonly length: number;
  /** How many stanzas of the client were handled. */
  readonly handled: number;
  /** The id by which the session can be resumed, which is a secret, and for how many milliseconds. */
  readonly resumption: { readonly id: string; readonly time: number } | undefined;
  /** While the session is detached: when it ends, in milliseconds since the epoch. */
  readonly expiresAt: number;
  /** The stream is lost, and the session may be resumed. */
  readonly isDetached: boolean;
}
