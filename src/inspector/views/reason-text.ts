/** The reasons that the core reports, in words: one entry for each code, so that a new code doesn't compile without
 *  its sentence. Not here: the order of the steps (why.ts). @module */
import type { FollowUpEvent } from '../../core/kernel/observer.ts';
import { linkFailureText, unreadableText } from '../../core/kernel/link-cause.ts';
import type { LinkCause } from '../../core/kernel/link-cause.ts';
import type { DenyingItem, FateReason } from '../../core/kernel/reason.ts';
import type { Wait } from '../../core/kernel/wait.ts';

/** A few words for a list, the whole explanation, and its sections. */
export type Wording = readonly [summary: string, text: string, spec: string];

type Table<Union extends { code: string }, Context> = {
  readonly [Code in Union['code']]: (value: Extract<Union, { code: Code }>, context: Context) => Wording;
};

const bareOf = (jid: string): string => jid.split('/', 1)[0] ?? jid;

/** The list and the item that deny a stanza. */
export function itemText({ account, list, order, type, value, isBlock }: DenyingItem): string {
  const whom = {
    jid: value,
    group: `the group "${value}"`,
    subscription: `the subscription "${value}"`,
    all: 'everybody',
  };
  const item = `item ${order} of the privacy list "${list}" of ${account} denies ${whom[type]}`;
  return isBlock ? `${item} (an entry of the block list)` : item;
}

const itemSpec = ({ isBlock }: DenyingItem): string => (isBlock ? 'XEP-0191 §3.3' : 'XEP-0016 §2.14');

const unstorable = {
  headline: 'a headline is never stored',
  'no-store': 'its sender has marked it with <no-store/>',
  transient: 'it has only a chat state or the like, which is not stored',
};

/** The keys that decide, which the sender's error doesn't name. */
const linkKeys: Partial<Record<LinkCause['code'], string>> = {
  'no-tls': ' See the key s2s.requireTls.',
  'certificate-self-signed': ' See the keys s2s.dialback and s2s.ca.',
  'certificate-untrusted': ' See the keys s2s.dialback and s2s.ca.',
};

/** The context is the address of the recipient. */
const reasons: Table<FateReason, string> = {
  acknowledged: () => ['', 'The client has acknowledged it.', 'XEP-0198 §4'],
  written: () => ['', 'It was written to the connection. The server waits for no acknowledgement.', ''],
  deferred: () => ['', 'The client is inactive, and gets only the latest chat state of each sender.', 'XEP-0352 §5'],
  offline: ({ optedOut }, to) => [
    optedOut.length === 0 ? 'recipient is offline' : 'negative priority',
    optedOut.length === 0
      ? `${bareOf(to)} had no session that could take it.`
      : `A negative priority opts out of messages to the bare JID: ${optedOut.join(', ')}.`,
    'RFC 6121 §8.5.2.2.1',
  ],
  'to-room': (_, to) => ['', `The room ${bareOf(to)} has accepted it. Each copy has its own fate.`, 'XEP-0045 §7.4'],
  'to-service': ({ domain }) => ['', `It was handed to the service ${domain}.`, 'RFC 6120 §10'],
  'to-server': ({ domain }) => [
    '',
    `${domain} has acknowledged it. Only that server knows whether a client got it.`,
    'RFC 6120 §10.4',
  ],
  'malformed-address': () => ['malformed address', 'An address of it is not a valid JID.', 'RFC 6120 §8.3.3.8'],
  'addressed-to-server': (_, to) => [
    'addressed to the server',
    `${to} is the server itself, which reads no messages.`,
    'RFC 6120 §10.5.1',
  ],
  'no-such-account': (_, to) => ['no such account', `There is no account ${bareOf(to)}.`, 'RFC 6121 §8.5.1'],
  'no-such-session': (_, to) => [
    'no such session',
    `No session is connected as ${to}. Only a chat message would go to another session instead.`,
    'RFC 6121 §8.5.3.2',
  ],
  'needs-full-jid': () => [
    'needs a full JID',
    'A message of type groupchat or error is never delivered to a bare JID.',
    'RFC 6121 §8.5.2.1.1',
  ],
  'not-storable': ({ kind }, to) => [
    'no session, and not stored',
    `${bareOf(to)} had no session that could take it, and ${unstorable[kind]}.`,
    { headline: 'RFC 6121 §8.5.2.2.1', 'no-store': 'XEP-0334 §4.2', transient: 'XEP-0160 §3' }[kind],
  ],
  'blocked-by-recipient': ({ item }) => [
    'blocked by the recipient',
    `The recipient blocks it: ${itemText(item)}.`,
    itemSpec(item),
  ],
  'blocked-by-sender': ({ item }) => [
    'the sender blocks the recipient',
    `The sender blocks the recipient: ${itemText(item)}.`,
    itemSpec(item),
  ],
  'offline-store-full': ({ limit }, to) => [
    'offline store is full',
    `${bareOf(to)} is offline, and has as many stored messages as the key offline.limit allows: ${limit}.`,
    'XEP-0160 §2',
  ],
  'store-failed': () => ['the store failed', 'It needed the store, which failed. The log has the error.', ''],
  'processing-failed': () => [
    'processing failed',
    'A request to the store or to another node failed while it was processed. The log has the error.',
    '',
  ],
  'session-ended': () => [
    'its session ended',
    'Its session ended before the client had confirmed it, and its kind goes to no other session.',
    'XEP-0198 §5',
  ],
  'session-queue-full': () => [
    'queue of a sleeping device is full',
    'The queue of its detached session has overflowed, and keeps no messages of rooms and no headlines.',
    'XEP-0198 §5',
  ],
  extension: ({ name, text }, to) => {
    if (name === 'duplicates') {
      const sentence = 'The other server has sent it again. The first copy, with the same unique id, has arrived.';
      return ['has arrived before', sentence, 'XEP-0359 §2'];
    }
    if (name === 'strangers') {
      const sentence =
        `${bareOf(to)} has had as many messages from strangers in this hour as the key `
        + 'accounts.strangerMessagesPerHour allows.';
      return ['limit on strangers', sentence, ''];
    }
    return [`extension ${name}`, `The extension ${name} has stopped it${text === undefined ? '.' : `: "${text}"`}`, ''];
  },
  'no-such-room': (_, to) => ['no such room', `There is no room ${bareOf(to)}.`, 'XEP-0045 §7.4'],
  'room-refused': ({ rule = '', text }, to) => {
    const [spec = '', why] = rule.split(': ');
    const said = text === undefined ? '' : ` It says: "${text}"`;
    return ['refused by the room', `${bareOf(to)} has refused it${why === undefined ? '' : `: ${why}`}.${said}`, spec];
  },
  'component-offline': ({ domain }) => ['component is offline', `The component ${domain} is not connected.`, ''],
  'federation-off': ({ domain }) => [
    'federation is off',
    `${domain} is not a domain of this server, and federation is off (the key s2s.enabled).`,
    'RFC 6120 §10.4.3',
  ],
  'server-denied': ({ domain, isAnonymous, unreadable }) => {
    if (unreadable !== undefined)
      return ["other server can't read it", unreadableText(domain, unreadable), 'XEP-0478 §4'];
    return [
      'server is not allowed',
      isAnonymous === true
        ? `An anonymous user may not write to ${domain} without the key s2s.allowAnonymous.`
        : `The key s2s.allow or s2s.deny excludes ${domain}.`,
      isAnonymous === true ? 'XEP-0175 §3' : 'RFC 6120 §10.4.3',
    ];
  },
  'too-many-links': ({ domain, limit }) => [
    'too many links',
    `It needs a new link to ${domain}, and there are as many as the key s2s.linkLimit allows: ${limit}.`,
    '',
  ],
  'link-queue-full': ({ domain, limit }) => [
    'queue of the link is full',
    `As much waits for the link to ${domain} as the key s2s.queueLimit or s2s.unacknowledgedLimit allows: ${limit}.`,
    '',
  ],
  'link-failed': ({ domain, cause }) => [
    `no link: ${cause.code.replaceAll('-', ' ')}`,
    linkFailureText(domain, cause) + (linkKeys[cause.code] ?? ''),
    'RFC 6120 §10.4.3',
  ],
  'link-lost': ({ domain }) => [
    'link was lost',
    `The link broke before ${domain} had acknowledged it, and it is not sent again. It may have arrived.`,
    'RFC 6120 §10.4.3',
  ],
  'no-shared-presence': ({ setting }, to) => [
    'no shared presence',
    `${to} shares no presence with the sender, and a session answers only those who may see it. `
      + `Set the key ${setting} to true to allow requests from strangers.`,
    'RFC 6121 §8.5.3.1',
  ],
};

/** Where a room's event for a subscriber ends by other rules than a message does. */
const eventReasons: Partial<Table<FateReason, string>> = {
  'offline-store-full': ({ limit }, to) => [
    'too many messages wait',
    `${to} is offline, and ${Math.ceil(limit / 2)} or more messages wait. A room's event is stored only below half of `
      + 'the key offline.limit. A notice tells the subscriber to read the archive.',
    'XEP-0160 §2',
  ],
  'not-storable': (_, to) => [
    'no session, and not stored',
    `${to} had no session that could take it. A chat state, a marker, a receipt or a message with <no-store/> `
      + 'reaches only connected subscribers.',
    'XEP-0160 §3',
  ],
  'store-failed': () => [
    'the store failed',
    "The store failed to take it. The server makes the event again if the room's archive has the message.",
    '',
  ],
};

const waits: Table<Wait, undefined> = {
  'sender-queue': () => [
    'behind earlier stanzas',
    'Earlier stanzas of its sender are processed first.',
    'RFC 6120 §10.1',
  ],
  store: () => ['for the store', 'The store has not finished writing it.', ''],
  'other-home': () => ['for another node', 'The node or worker of its recipient has not answered for it yet.', ''],
  room: () => ['for the room', 'Its room waits for the store.', ''],
  link: ({ domain, state }) => [
    `for the link to ${domain}`,
    `The link to ${domain} is not up: its state is ${state}. If the attempt fails, the sender gets an error.`,
    'RFC 6120 §10.4',
  ],
  'server-acknowledgement': ({ domain }) => [
    `for ${domain} to acknowledge`,
    `It was written to ${domain}, which has not acknowledged it. If the link breaks, it is sent once more.`,
    'XEP-0198 §4',
  ],
  'earlier-message': () => [
    'behind an earlier message',
    'An earlier message of its sender to this account goes first.',
    'RFC 6120 §10.1',
  ],
  'stored-first': ({ session }) => [
    'behind stored messages',
    `${session} gets its stored messages first.`,
    'RFC 6120 §10.1',
  ],
  'offline-wait': ({ session }) => [
    'for a new session',
    `${session} has come after it, and takes earlier messages once the time of the key offline.waitMs has passed. `
      + 'Its presence or a new message ends that wait early.',
    'DESIGN D17',
  ],
  'slow-reader': ({ session }) => [
    `for ${session} to read`,
    `The socket of ${session} is full. If the session ends before it drains, it is decided about again.`,
    '',
  ],
  'first-presence': ({ session, isLoggingIn }) =>
    isLoggingIn
      ? [
          'for the end of a login',
          `${session} has just been bound, and its client may not listen before it sends its next element.`,
          'DESIGN D22',
        ]
      : [
          'for a first presence',
          `The first presence of ${session} has arrived, and is processed before it.`,
          'RFC 6121 §8.5.2.1.1',
        ],
  'inactive-client': ({ session }) => [
    'for an inactive client',
    `${session} is inactive, and gets chat states when it becomes active.`,
    'XEP-0352 §5',
  ],
  acknowledgement: ({ session }) => [
    'for an acknowledgement',
    `It was written to ${session}, which has not acknowledged it. If it never does, it is decided about again.`,
    'XEP-0198 §4',
  ],
  resumption: ({ session }) => [
    `for ${session} to resume`,
    `It is queued for ${session}, which has lost its connection.`,
    'XEP-0198 §5',
  ],
};

const unpushed = {
  off: 'push is switched off (the key push)',
  'no-device': 'no absent device of the account has registered for push',
  'not-worthwhile': 'only text, calls and invitations from others wake a device',
};

const followUps: Table<FollowUpEvent, undefined> = {
  'push-sent': ({ service }) => ['push', `A push notification was sent to ${service}.`, 'XEP-0357 §7'],
  'push-refused': ({ service, condition }) => [
    'push',
    `The push notification to ${service} failed with ${condition}.`,
    'XEP-0357 §7',
  ],
  'push-skipped': ({ why }) => ['push', `No push notification was sent: ${unpushed[why]}.`, 'XEP-0357 §7'],
  'sent-from-store': ({ session }) => ['later', `Sent from the store to ${session}.`, 'XEP-0160 §2'],
  'blocked-in-store': ({ session, item }) => ['later', `Kept from ${session}: ${itemText(item)}.`, itemSpec(item)],
  returned: ({ session, isFateWithdrawn }) => [
    isFateWithdrawn ? 'earlier' : 'later',
    `The connection of ${session} broke before it had left the server, or during its login.`,
    '',
  ],
};

function lookUp<Union extends { code: string }, Context>(table: Table<Union, Context>, value: Union, context: Context) {
  const word = table[value.code as Union['code']] as ((value: Union, context: Context) => Wording) | undefined;
  // Somebody else's core may have codes of its own.
  return word?.(value, context) ?? ([value.code, `${value.code}.`, ''] as const);
}

/** @param to the address of the recipient */
export const reasonWording = (reason: FateReason, to: string): Wording => lookUp(reasons, reason, to);
export const eventWording = (reason: FateReason, to: string): Wording =>
  lookUp({ ...reasons, ...eventReasons }, reason, to);
export const waitWording = (wait: Wait): Wording => lookUp(waits, wait, undefined);
/** The summary is the name of the step. */
export const followUpWording = (event: FollowUpEvent): Wording => lookUp(followUps, event, undefined);

/** The codes that have words. */
export const codes: readonly string[] = [reasons, followUps, waits].flatMap((table) => Object.keys(table));
