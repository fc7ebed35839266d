/** What the specification says, in words. @module */
import { ORDER_STATEMENT } from '../../support/lateness.ts';
import type { ExcuseName } from '../excuses.ts';

/** What is always true, in words. */
export interface Statement {
  /** As in docs/reference/theorems.md. */
  readonly number: string;
  readonly name: string;
  readonly statement: string;
  /** What clients or the operator can choose so that nothing is owed. A failure is no such choice. */
  readonly unless?: string;
  /** The excuses that its judge may cite. */
  readonly excuses: readonly ExcuseName[];
  readonly spec: readonly string[];
}

const LOSSES = ['dead-socket', 'in-memory', 'store-refused', 'link-down'] as const;
const GIVEN_UP = 'whoever should read it blocks the other, or is removed';
const HINDERED = 'the client reads no more; there is a block; it is a chat state for an inactive client';

export const statements = {
  reach: {
    number: 'T1.a',
    name: 'presence never decides whether a message is delivered',
    statement:
      'A message to a user with a connected resource that has not opted out is read by a client of that user; one to '
      + 'a connected full JID by that client. It is stored, bounced or dropped only if it can have found no such '
      + 'resource, at some step between its arrival and that decision.',
    unless:
      'one of the two blocks the other, or is removed; it is a chat state for an inactive client; it is not of a kind '
      + 'that is stored, and its session ends while no other that may get it stays; twice `offline.limit` '
      + 'messages wait for the user',
    excuses: LOSSES,
    spec: ['RFC 6121 §8.5.2.1.1', 'RFC 6121 §8.5.3.1', 'DESIGN D3', 'DESIGN D20'],
  },
  stored: {
    number: 'T1.e',
    name: 'stored messages need no presence',
    statement:
      'A chat or normal message that no client has received is read or bounced once a client of its recipient has been '
      + 'connected, and has not opted out, for `offline.waitMs` since the failures on its way have healed. That client '
      + 'need not send presence, and nobody need write to it. Its requests other than pings start that time anew, '
      + 'up to ten times its length in all.',
    unless:
      'the wait is switched off; a connected client fetches the stored messages (XEP-0013); '
      + `another session may hold the message, as T3 says; ${GIVEN_UP}`,
    excuses: [...LOSSES, 'error-not-kept', 'expired'],
    spec: ['RFC 6121 §1.3', 'XEP-0160 §2', 'DESIGN D17', 'DESIGN D19'],
  },
  laterLogins: {
    number: 'T1.f',
    name: 'a client without presence gets each message once',
    statement:
      'Until it becomes available, a session reads no message that a session of its name has confirmed before its '
      + 'login. Under a new name, it reads none that any client has confirmed by then, except behind an older '
      + 'message that it has had.',
    excuses: ['repeated'],
    spec: ['DESIGN D19'],
  },
  firstPresence: {
    number: 'T1',
    name: 'a first presence counts from when it is read',
    statement:
      'A message to a bare JID is read by a client whose first available presence the server has consumed before, '
      + 'while that presence still waits for the store.',
    unless:
      'another resource has a higher priority; the session changes again; the message is not of a kind that is stored',
    excuses: [],
    spec: ['RFC 6121 §4.2.2', 'RFC 6121 §8.5.2.1.1'],
  },
  choice: {
    number: 'T1',
    name: 'presence chooses which resources get a message',
    statement:
      'A message to a bare JID is read by the available resources with the highest priority, or by all connected ones '
      + 'where none is available. Others read it only if these are away, or once the sessions have changed.',
    unless: HINDERED,
    excuses: [],
    spec: ['RFC 6121 §8.5.2.1.1', 'DESIGN D3'],
  },
  goodbye: {
    number: 'T2',
    name: 'nobody’s route closes before they have been told that they left',
    statement:
      'However its stream ends in order, a client that keeps reading reads its own unavailable presence, the goodbye '
      + 'of each of its rooms, local or remote, and then the closing tag. At a stop, a client that may resume reads '
      + 'the goodbyes but no closing tag, at which it would forget its session.',
    unless: 'the client has stopped reading; its session goes on without its stream',
    excuses: ['slow-reader', 'in-memory', 'link-down'],
    spec: ['RFC 6121 §4.5.2', 'XEP-0045 §7.14', 'RFC 6120 §4.4', 'DESIGN D5'],
  },
  echo: {
    number: 'T2.b',
    name: 'unavailable presence is echoed, and rooms say goodbye',
    statement:
      'A client whose stream stays open reads each change of its own availability, and the goodbye of each room that '
      + 'it has left by directed or broadcast presence.',
    unless: 'the client has been invisible, and gets no echo',
    excuses: ['store-refused', 'link-down'],
    spec: ['RFC 6121 §4.2.2', 'RFC 6121 §4.5.2', 'XEP-0045 §7.14'],
  },
  drain: {
    number: 'T2.e',
    name: 'a route drains for a bounded time',
    statement:
      'A server that has consumed a closing tag writes its own within `drainTimeoutMs` of the next rest, whatever the '
      + 'rooms do. So does one that ends a session of its own accord.',
    excuses: [],
    spec: ['RFC 6120 §4.4', 'DESIGN D5'],
  },
  conservation: {
    number: 'T3',
    name: 'every accepted message is read or bounced',
    statement:
      'After healing and a last available login, a client of the recipient has read each accepted chat or normal '
      + 'message, without asking the archive, or a client of its sender has read an error. A message is accepted when '
      + 'the server has acknowledged it, has answered a later request, or has read it and then closed the stream '
      + 'in order.',
    unless: GIVEN_UP,
    excuses: [...LOSSES, 'error-not-kept', 'expired'],
    spec: ['RFC 6121 §8.5', 'RFC 6120 §4.4', 'DESIGN D7', 'DESIGN D15'],
  },
  promptness: {
    number: 'T3',
    name: 'no message waits while a client is there',
    statement:
      'An accepted chat or normal message is read or bounced by the first rest at which the failures on its way have '
      + 'healed, and its recipient has a client that is available, or that was connected when it arrived and has not '
      + 'opted out; any other client has T1.e. That holds for stored messages too. '
      + 'A detached session holds only what names it. A client that does not read may hold it until its session '
      + 'ends; from a client that logs in later, only while the server has its connection, and then only if it would '
      + 'be chosen for this message or an earlier one of the sender, or if the later client has newer messages. '
      + 'Without acknowledgements, it holds no message for the bare JID that was written before that login and is '
      + 'still in the process.',
    unless: GIVEN_UP,
    excuses: [...LOSSES, 'error-not-kept', 'expired'],
    spec: ['RFC 6121 §8.5', 'XEP-0160 §2', 'DESIGN D3'],
  },
  once: {
    number: 'T3',
    name: 'no message is read twice, or read and bounced',
    statement:
      'No session reads a message or its error twice, also across a resumption. A message that an available client '
      + 'has confirmed does not come to a later session. A message that is bounced is not read. A stop waits for the '
      + 'confirmation of a client that could resume its session.',
    excuses: ['repeated'],
    spec: ['DESIGN D7', 'DESIGN D11', 'XEP-0198 §5'],
  },
  aside: {
    number: 'T3',
    name: 'a client without presence takes nothing away',
    statement:
      'A message to a bare JID that only clients without available presence have read waits for one with it, or for '
      + 'one of them under the same name.',
    unless: 'the store keeps less than by default, or is flooded; the recipient blocks the sender, or is removed',
    excuses: [...LOSSES, 'expired'],
    spec: ['DESIGN D10'],
  },
  programs: {
    number: 'T3',
    name: 'what a program sends arrives',
    statement:
      'A chat message that the embedding program sends to a user, in the name of the server or of another user, is '
      + 'read by the last login if it is of a kind that is stored, itself, as a carbon or from the archive. No session '
      + 'reads one twice.',
    unless: 'the store is full; one of the two blocks the other, or is removed',
    excuses: [...LOSSES, 'expired', 'repeated'],
    spec: ['RFC 6121 §8.5', 'DESIGN D7'],
  },
  order: {
    number: 'T4',
    name: 'what one sends to another arrives in order',
    statement:
      `${ORDER_STATEMENT} That holds whatever links fail, and late messages come in at most four groups that keep `
      + 'their order.',
    unless: 'the message is of type `error`',
    excuses: ['late', 'repeated'],
    spec: ['RFC 6120 §10.1', 'DESIGN D8'],
  },
  causes: {
    number: 'T12',
    name: 'what an account knows has its cause',
    statement:
      'An account has exactly the sessions, connections, priorities and wishes for carbons that follow from the input '
      + 'of its server. It lags behind only while that server waits for its store.',
    excuses: [],
    spec: ['DESIGN D21'],
  },
  carbons: {
    number: 'T13',
    name: 'each device that wants copies has one',
    statement:
      'A client with carbons that neither sends nor gets a chat or normal message of its user reads one copy. '
      + 'One that asks for carbons later may read one while no available client has the message. '
      + 'Nobody reads one of a headline, or of a notification of a node.',
    unless: HINDERED,
    excuses: [],
    spec: ['XEP-0280 §6'],
  },
  survival: {
    number: 'T15',
    name: 'an acknowledged message survives a restart',
    statement:
      'After any stops, crashes and starts, a client of the recipient has read each accepted message of a kind that '
      + 'is archived, without asking the archive, or a client of its sender has read an error, also if the sender had '
      + 'left. Every copy has the same stanza id.',
    unless: `the archive is off; ${GIVEN_UP}`,
    excuses: ['dead-socket', 'store-refused', 'link-down', 'error-not-kept', 'repeated', 'expired'],
    spec: ['XEP-0198 §4', 'XEP-0359 §3', 'RFC 6120 §10.4.3'],
  },
  names: {
    number: 'T18',
    name: 'nobody acts in another’s name',
    statement:
      'No client reads what a client, a component or another server has sent under a name that it has not proved. No '
      + 'other server proves a domain that is served here, whatever its certificate names. A command of an '
      + 'administrator needs her session, and a request of the server itself its program.',
    excuses: [],
    spec: ['RFC 6120 §8.1.2', 'RFC 6120 §13.7.2', 'XEP-0220 §2.2', 'XEP-0114 §3', 'XEP-0133 §5'],
  },
  rights: {
    number: 'T18',
    name: 'a right ends with its account, login or token',
    statement:
      'No login succeeds with a JWT or a login token that has expired or was revoked. Once a login has expired, its '
      + 'stream gets no new message, and its push registration no sender or text. A new account of a removed one’s '
      + 'name has none of its tokens, sessions, or memberships in the rooms of its server, whatever restarts come '
      + 'between.',
    excuses: [],
    spec: ['XEP-0077 §3.2', 'XEP-0484 §3.6', 'XEP-0357 §9', 'RFC 6120 §4.9.3.16'],
  },
} as const satisfies Record<string, Statement>;
