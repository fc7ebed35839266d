/** Why a message had its fate, as data. The code that decides names the reason, so that no observer has to infer it.
 *  Not here: the fates (observer.ts), the reasons in words (src/inspector/views/reason-text.ts). @module */
import type { LinkCause } from './link-cause.ts';

/** The item of a privacy list that denies a stanza (XEP-0016 §2.1). */
export interface DenyingItem {
  /** The account that has the list. */
  readonly account: string;
  /** The name of the list. */
  readonly list: string;
  /** The `order` of the item. */
  readonly order: number;
  /** What the item matches: a `jid`, a roster `group`, a `subscription` state, or `all`. */
  readonly type: 'jid' | 'group' | 'subscription' | 'all';
  readonly value?: string;
  /** The item is on the block list (XEP-0191). */
  readonly isBlock: boolean;
}

/** Why a message was delivered, stored, routed, bounced or dropped, or an IQ request refused. Later releases may add
 *  codes, so a `switch` needs a `default`.
 *  @example
 *  const core = createCore({ domain: 'capulet.lit', ...defaultConfig }, standardFeatures);
 *  const misspelt: string[] = [];
 *  core.observe({ onFate: ({ to, reason }) => void (reason?.code === 'no-such-account' && misspelt.push(to)) });
 *  misspelt; // [] */
export type FateReason =
  /** Delivered: a client has acknowledged it (XEP-0198). */
  | { readonly code: 'acknowledged' }
  /** Delivered: it was handed to a session whose client doesn't acknowledge. */
  | { readonly code: 'written' }
  /** Delivered: a chat state for an inactive client, which gets only the latest of each sender (XEP-0352). */
  | { readonly code: 'deferred' }
  /** Stored: no session takes it. `optedOut` lists the connected sessions with a negative priority. */
  | { readonly code: 'offline'; readonly optedOut: readonly string[] }
  /** Routed: a room of this server has accepted it. */
  | { readonly code: 'to-room' }
  /** Routed: it was written to a component, or handed to a service of an extension. */
  | { readonly code: 'to-service'; readonly domain: string }
  /** Routed: another server has acknowledged it. */
  | { readonly code: 'to-server'; readonly domain: string }
  | { readonly code: 'malformed-address' }
  /** It was sent to the server's own domain, which reads no messages. */
  | { readonly code: 'addressed-to-server' }
  | { readonly code: 'no-such-account' }
  /** It was sent to a full JID that is not connected, and its type goes to no other session. */
  | { readonly code: 'no-such-session' }
  /** A message of type `groupchat` or `error` was sent to a bare JID. */
  | { readonly code: 'needs-full-jid' }
  /** No session takes it, and it is not stored: a headline, one with `<no-store/>`, or a chat state or the like. */
  | { readonly code: 'not-storable'; readonly kind: 'headline' | 'no-store' | 'transient' }
  /** The recipient's list denies the sender, or the user whose words a room relays. */
  | { readonly code: 'blocked-by-recipient'; readonly item: DenyingItem }
  | { readonly code: 'blocked-by-sender'; readonly item: DenyingItem }
  /** `limit` messages are stored for the account already. */
  | { readonly code: 'offline-store-full'; readonly limit: number }
  | { readonly code: 'store-failed' }
  /** Its processing was given up, because a request to the store or to another node failed. */
  | { readonly code: 'processing-failed' }
  /** Its session ended before the client had received it, and its kind goes to no other session. */
  | { readonly code: 'session-ended' }
  /** The queue of a detached session with push has overflowed, and keeps no messages of rooms and no headlines. */
  | { readonly code: 'session-queue-full' }
  /** An extension has refused it, perhaps with a `text`, or has taken it. */
  | { readonly code: 'extension'; readonly name: string; readonly text?: string }
  | { readonly code: 'no-such-room' }
  /** A room has refused it, by a `rule` that starts with its section, or with a `text` for the sender. */
  | { readonly code: 'room-refused'; readonly rule?: string; readonly text?: string }
  | { readonly code: 'component-offline'; readonly domain: string }
  /** This server doesn't federate at all. */
  | { readonly code: 'federation-off'; readonly domain: string }
  /** The domain is on the list of denied servers, or missing from the list of allowed ones. With `isAnonymous`,
   *  it is denied only to the sender, an anonymous user. With `unreadable`, only this stanza is kept from that server:
   *  it is beyond these limits, or has too many elements or attributes; or the server has ended its streams at it. */
  | {
      readonly code: 'server-denied';
      readonly domain: string;
      readonly isAnonymous?: true;
      readonly unreadable?: { readonly bytes: number; readonly depth: number } | 'refused';
    }
  | { readonly code: 'too-many-links'; readonly domain: string; readonly limit: number }
  | { readonly code: 'link-queue-full'; readonly domain: string; readonly limit: number }
  /** The link could not be brought up: its machine got `event` in `state`. */
  | {
      readonly code: 'link-failed';
      readonly domain: string;
      readonly state: string;
      readonly event: string;
      readonly cause: LinkCause;
    }
  /** The link broke twice before the other server had acknowledged it, so it may have arrived. */
  | { readonly code: 'link-lost'; readonly domain: string }
  /** An IQ request to a session that shares no presence with the sender. The setting allows such requests. */
  | { readonly code: 'no-shared-presence'; readonly setting: 'strangersMayAsk' };
