/** The cases in which a judge of the two guarantees demands nothing, or less than usual. Each run counts them by these
 *  names. Spec: DESIGN D23. Not here: the simulation's obligations that get no verdict (simulator/skips.ts), and what a
 *  failure excuses (simulator/excuses.ts). @module */
import { latenessReasons } from './lateness.ts';

/** The README's exceptions. The simulation counts a client's filters as the skips `block` and `inactive`. */
const exceptions = {
  'negative-priority': 'the clients that could get the message have opted out',
  'connection-lost': 'the client that is owed something has lost its connection, or has stopped reading',
  deferred: 'a chat state waits for an inactive client, or a newer one replaces it at an inactive or detached one',
  fetching: 'a connected client has chosen to fetch the stored messages (XEP-0013)',
} as const;

/** In none of these does presence decide whether the user gets a message. */
const others = {
  'no-recipient': 'no session can take the message, given its address and type (RFC 6121 §8.5)',
  'named-session': 'the message waits for the detached session that it names, or ends with it',
  'later-login': 'the message is never stored, and the client has logged in or opted in since it came',
  raced: 'the message crosses a login, a logout, a stop or an opt-out, so timing decides',
  'login-wait': 'the wait for stored messages is not over',
  'under-way': 'the message is not accepted yet, or a failure on its way has yet to heal',
  'store-failed': 'the store has refused a request',
  'sender-away': 'the message may have been returned, and its sender cannot read the error yet',
  'not-kept': 'a client has read the message, which was for a full JID or from the same account',
  'kept-for-presence': 'the user has read the message, and a session that becomes available may get it again',
  'behind-an-error': 'the message is read after a later error of its sender, since errors are outside the order',
  requeued: 'a login has ended without its receipt of a message, so that comes once more',
  reopened: 'the message comes again, since its client had no acknowledgements and lost its line soon after it',
  mute: 'the message comes again, since its client had no acknowledgements and was given up as silent',
  flood: 'the message is bounced, since twice `offline.limit` earlier ones wait for a client that has no room',
  'left-aside': 'a message was set aside during a login, whose client has gone or opted out before it read the store',
  withheld: 'a client withholds its count of a message, so another may read it again under a new name',
  'of-plugin': 'a plugin has sent the message, so the history does not say what it is, or how often it comes',
  'any-session': 'the message must reach its user, but the choice of the session is not judged',
  'may-resume': 'the stream ends without a closing tag, since its client may resume',
  replaced: 'a session is replaced, so it ends before its successor begins, and waits for no room',
  displaced: 'more routes drain than may, so the oldest waits for no room',
} as const;

export const allowances = { ...exceptions, ...others, ...latenessReasons };

export type Allowance = keyof typeof allowances;

export const allowanceNames = Object.keys(allowances) as Allowance[];

/** The allowances that have occurred, as in `3 raced, 1 replaced`. */
export const listAllowances = (counts: ReadonlyMap<string, number>): string =>
  [...new Set([...allowanceNames, ...counts.keys()])]
    .flatMap((name) => (counts.has(name) ? `${counts.get(name)} ${name}` : []))
    .join(', ') || 'none';
