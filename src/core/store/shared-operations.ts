/** The requests that store a room's event once for all its subscribers: data only. Spec: DESIGN D25. Not here: who asks
 *  (../rooms/subscriptions, ../messages/offline.ts, ../erasure). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { ConversationOperations } from './conversation-operations.ts';
import type { AppendOutcome } from './records.ts';

/** The text of an event, without its recipient. */
export interface SharedText {
  readonly room: BareJid;
  /** What tells it from the room's other events. */
  readonly name: string;
  /** The first two `to` attributes are empty, and get the recipient's bare JID when the text is read. */
  readonly xml: string;
}

/** The operations for many subscribers at once. */
export interface SharedOperations {
  /** Appends an event to the queue of each account, as `offline.append` does with `isExempt`, `countsExempt` and
   *  `room`, and answers for each. If the store has a text of this name, that one stays: it may have been erased.
   *
   *  A text goes with its last message. A message that is set aside goes when its room is removed, or when
   *  `archive.expire` reaches `at`; from then on, a message is forgotten instead of being set aside. */
  'offline.share': {
    request: SharedText & {
      /** None comes twice. */
      readonly accounts: readonly BareJid[];
      readonly at: number;
      readonly limit: number;
      readonly screened?: boolean;
      /** The room of the event has gone, though another may have its address by now. */
      readonly hasEnded?: true;
    };
    reply: readonly AppendOutcome[];
  };
  /** The texts of a room whose XML contains `part`, oldest first. `offline.find` doesn't find their messages. */
  'text.find': {
    request: { readonly room: BareJid; readonly part: string };
    reply: readonly (Omit<SharedText, 'room'> & { readonly at: number })[];
  };
  /** Rewrites a text for all its messages; false if it is gone. */
  'text.replace': { request: SharedText; reply: boolean };
  /** `missed.write` for many accounts. */
  'missed.writeAll': {
    request: { readonly writes: readonly ConversationOperations['missed.write']['request'][] };
    reply: boolean;
  };
}

type Request<O extends keyof SharedOperations> = { readonly op: O } & SharedOperations[O]['request'];

/** The request, if it appends an event for many accounts. */
export const sharingIn = (request: { readonly op: string }): Request<'offline.share'> | undefined =>
  request.op === 'offline.share' ? (request as Request<'offline.share'>) : undefined;

/** The accounts that a request writes for; undefined unless it is one for many. */
export function accountsIn(request: { readonly op: string }): readonly BareJid[] | undefined {
  if (request.op !== 'missed.writeAll') return sharingIn(request)?.accounts;
  return (request as Request<'missed.writeAll'>).writes.map(({ account }) => account);
}

/** What stands for the recipient in a shared text. */
export const NO_RECIPIENT = ' to=""';

/** Makes the function that puts a recipient into a shared text. The first two `to` of an event come before anything
 *  that a user has written outside an attribute, and within one a quote is escaped. An account's address has
 *  no character that XML escapes (RFC 7622 §3.3.1). */
export function addressed(xml: string): (account: string) => string {
  const [head = '', middle, ...rest] = xml.split(NO_RECIPIENT);
  const tail = rest.join(NO_RECIPIENT);
  return (account) => {
    const to = ` to="${account}"`;
    if (middle === undefined) return head;
    return rest.length === 0 ? head + to + middle : head + to + middle + to + tail;
  };
}
