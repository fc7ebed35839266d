/** What a server has done wrong in one case, in the words of the RFCs, and who demands otherwise. That depends on the
 *  case: a lost message breaks a "MUST" in one, and only a rule of Waystate in another. Not here: the bug report
 *  (../verify/bug-report.ts). @module */
import { NS } from '../../../src/core/xml/namespaces.ts';
import { bareOf } from '../../../src/judges/presence.ts';
import { closingTag } from '../../random/world/parse.ts';
import type { Run } from '../../random/world/run.ts';
import type { Addressed, Situation } from './situation.ts';

export interface Rule {
  /** `own`: only Waystate demands it, and the section is the nearest one. */
  readonly level: 'MUST' | 'SHOULD' | 'own';
  readonly section: `RFC ${number} §${string}` | `XEP-${string} §${string}`;
  readonly says: string;
}

export interface Discrepancy {
  /** Names the case, without addresses. */
  readonly title: string;
  readonly rule: Rule;
  /** With the addresses and ids of the history. */
  readonly stanza?: {
    readonly is: 'missing' | 'late' | 'unexpected';
    readonly reader: string;
    readonly xml: string;
  };
}

const ruleOf =
  (level: Rule['level']) =>
  (section: Rule['section'], says: string): Rule => ({ level, section, says });
const [must, should, own] = [ruleOf('MUST'), ruleOf('SHOULD'), ruleOf('own')];
const missing = (reader: string, xml: string) => ({ is: 'missing', reader, xml }) as const;
const unexpected = (reader: string, xml: string) => ({ is: 'unexpected', reader, xml }) as const;

const toResource = (what: string): Rule =>
  must('RFC 6121 §8.5.3.1', `${what} to the full JID of a connected resource is delivered to it, available or not.`);
const onlyOnce = own('RFC 6121 §8.5', 'A message is delivered, stored or returned: one of these, and once.');

export const withoutPresence = own(
  'RFC 6121 §8.5.2.1.1',
  'A connected client gets the messages to its bare JID, whether or not it has sent presence.',
);
export const sameEachTime = own(
  'RFC 6121 §8.5.2',
  'Where a server may deliver, store or return a message, it does the same each time.',
);

const situations: Readonly<Record<Situation, string>> = {
  available: 'the account has an available resource',
  silent: 'the recipient is connected and has sent no presence',
  unavailable: 'the recipient is connected and has sent unavailable presence',
  absent: 'the recipient is offline',
  negative: 'a resource of the recipient has a negative priority',
};

const xmlOf = ({ by, to, type, id }: Addressed): string =>
  `<message from="${by}" to="${to}" type="${type}" id="${id}"><body>x</body></message>`;

/** What RFC 6121 demands for a message that was not delivered at once, if anything. */
function demandFor({ type, isDirect, isMatched, situation }: Addressed, isLost: boolean): Rule | undefined {
  if (isMatched) return toResource('A message');
  if (isDirect && type !== 'chat') return undefined;
  const section = `RFC 6121 §${isDirect ? '8.5.3.2.1' : situation === 'absent' ? '8.5.2.2.1' : '8.5.2.1.1'}` as const;
  if (type === 'groupchat') return must(section, 'A groupchat message to a bare JID is answered with an error.');
  if (situation === 'available')
    return must(section, 'The message is delivered if the account has an available resource of non-negative priority.');
  if (!isLost || (situation !== 'absent' && situation !== 'negative')) return undefined;
  const demand = isDirect && situation === 'absent' ? must : should;
  return demand(section, 'A message that no resource can take is stored, or answered with an error.');
}

const outcomes = { delivered: 'delivered', stored: 'held back until later', bounced: 'returned with an error' };

/** A message with a wrong outcome, with none, or with several.
 *  @param otherwise the rule where RFC 6121 has none */
export function wrongOutcome({ fates }: Run, message: Addressed, otherwise = onlyOnce): Discrepancy {
  const { id, by, to, type, isDirect, isMatched, situation } = message;
  const had = fates.flatMap(({ id: of, fate }) =>
    of !== `${id}` || fate === 'dropped' || fate === 'routed' ? [] : fate,
  );
  const whose = to === by || to === bareOf(by) ? "the sender's own" : isMatched ? 'a connected' : 'a';
  const address = `${whose} ${isDirect ? 'full' : 'bare'} JID${isDirect && !isMatched ? ' that is not connected' : ''}`;
  const outcome = had.map((each) => outcomes[each]).join(' and also ') || 'lost';
  const title = `A ${type} message to ${address} is ${outcome} when ${situations[situation]}`;
  if (had.length > 1) return { title, rule: onlyOnce, stanza: unexpected(to, xmlOf(message)) };
  if (had[0] === 'delivered') return { title, rule: otherwise, stanza: unexpected(to, xmlOf(message)) };
  const rule = demandFor(message, had.length === 0) ?? otherwise;
  if (had[0] === 'stored') return { title, rule, stanza: { is: 'late', reader: to, xml: xmlOf(message) } };
  const isReturned = !isMatched && (type === 'groupchat' || (isDirect && type !== 'chat'));
  const condition = `<error type="cancel"><service-unavailable xmlns="${NS.stanzas}"/></error>`;
  const error = `<message from="${to}" to="${by}" type="error" id="${id}">${condition}</message>`;
  return { title, rule, stanza: isReturned ? missing(by, error) : missing(to, xmlOf(message)) };
}

export const usedUp = (message: Addressed, reader: string): Discrepancy => ({
  title: "A message that a client without presence has read never reaches the user's first available client",
  rule: own(
    'RFC 6121 §8.5.2.1.1',
    'A client that sends no presence, such as a script, takes no message away from one that will, such as a phone.',
  ),
  stanza: missing(reader, xmlOf(message)),
});

export const repeated = (reader: string, xml: string): Discrepancy => ({
  title: 'A client receives the same message twice',
  rule: onlyOnce,
  stanza: unexpected(reader, xml),
});

/** @param isByLive a message that was delivered at once has overtaken a stored one */
export const overtaken = (reader: string, xml: string, isByLive: boolean): Discrepancy => ({
  title: isByLive
    ? 'A new message overtakes a stored one of the same sender'
    : 'Two messages of one sender arrive in the wrong order',
  rule: isByLive
    ? own('RFC 6120 §10.1', 'Stored messages are delivered before later ones of the same sender.')
    : must('RFC 6120 §10.1', 'The stanzas of one stream are processed and delivered in order.'),
  stanza: { is: 'late', reader, xml },
});

const attributeRules = {
  from: must('RFC 6120 §8.1.2.1', "The server stamps a client's message with that client's full JID."),
  to: must('RFC 6121 §8.5.2.1.1', 'The bare JID to which a message was sent is not rewritten.'),
  id: own('RFC 6120 §8.1.3', 'A message keeps its id.'),
};

export const rewritten = (attribute: keyof typeof attributeRules, reader: string, xml: string): Discrepancy => ({
  title: `A message arrives with a wrong '${attribute}' attribute`,
  rule: attributeRules[attribute],
  stanza: unexpected(reader, xml),
});

/** How a client has left a room, or ended its presence. */
export type Way = 'leaves the room' | 'becomes unavailable' | 'closes its stream' | 'is cut off';

export const wayBy: Readonly<Record<string, Way>> = {
  leave: 'leaves the room',
  unavailable: 'becomes unavailable',
  close: 'closes its stream',
  cut: 'is cut off',
};

const unavailable = (from: string): string => `<presence from="${from}" type="unavailable"/>`;
const beforeClosing = (what: string): Rule =>
  own('RFC 6120 §4.4', `A client that closes its stream receives ${what} before the server's closing tag.`);

export const noEcho = (jid: string, way: Way): Discrepancy => ({
  title: `A client that ${way} does not receive its own unavailable presence`,
  rule:
    way === 'becomes unavailable'
      ? must('RFC 6121 §4.5.2', 'Unavailable presence is also sent to the resource that has generated it.')
      : beforeClosing('its own unavailable presence'),
  stanza: missing(jid, unavailable(jid)),
});

const selfPresence = (occupant: string, type = ''): string =>
  `<presence from="${occupant}"${type}><x xmlns="${NS.mucUser}"><status code="110"/></x></presence>`;

type Room = 'room' | 'remote room';

export const noWelcome = (jid: string, occupant: string, room: Room): Discrepancy => ({
  title: `A client that joins a ${room} does not receive its self-presence`,
  rule: must('XEP-0045 §7.2.2', 'A new occupant is sent its own presence in the room, with the status code 110.'),
  stanza: missing(jid, selfPresence(occupant)),
});

export const noRoomGoodbye = (jid: string, occupant: string, room: Room, way: Way): Discrepancy => ({
  title: `An occupant of a ${room} that ${way} does not receive its unavailable self-presence`,
  rule:
    way === 'closes its stream'
      ? beforeClosing('the unavailable self-presence of each of its rooms')
      : must(
          'XEP-0045 §7.14',
          'A departing occupant is sent its own unavailable presence. '
            + 'By RFC 6121 §8.5.3.1, that reaches any connected resource.',
        ),
  stanza: missing(jid, selfPresence(occupant, ' type="unavailable"')),
});

export const wrongRoomGoodbye = (
  jid: string,
  occupant: string,
  how: 'twice' | 'with the status code 333',
): Discrepancy => ({
  title: `A departing occupant receives its unavailable self-presence ${how}`,
  rule: own('XEP-0045 §7.14', "An occupant that leaves in order receives the room's own answer, once."),
  stanza: unexpected(jid, selfPresence(occupant, ' type="unavailable"')),
});

export const notRouted = (from: string, room: string): Discrepancy => ({
  title: 'Directed presence is not routed to a remote room',
  rule: must('RFC 6121 §4.6.3', 'Directed presence is delivered or routed to its addressee.'),
  stanza: missing(room, `<presence from="${from}"/>`),
});

/** @param who the reader, as the title calls it */
export const notTold = (from: string, reader: string, who: string, isDirected: boolean, way?: Way): Discrepancy => ({
  title: `${who} receives no unavailable presence from a resource that ${way ?? 'has gone'}`,
  rule: isDirected
    ? must('RFC 6121 §4.6.3', 'Whoever was sent directed presence is also sent the unavailable presence.')
    : must('RFC 6121 §4.5.2', "Unavailable presence goes to subscribers and to the user's available resources."),
  stanza: missing(reader, unavailable(from)),
});

export const lostPresence = (from: string, to: string, isAvailable: boolean): Discrepancy => ({
  title: `Directed ${isAvailable ? '' : 'unavailable '}presence to a connected full JID is lost`,
  rule: toResource('Presence'),
  stanza: missing(to, isAvailable ? `<presence from="${from}"/>` : unavailable(from)),
});

export const leaked = (reader: string, xml: string): Discrepancy => ({
  title: 'Presence reaches a user who has no subscription and was sent no directed presence',
  rule: must('RFC 6121 §11', "A user's presence is kept from entities that are not authorized to know it."),
  stanza: unexpected(reader, xml),
});

export const notClosed = (jid: string): Discrepancy => ({
  title: "The closing tag of a room's occupant is not answered",
  rule: own('RFC 6120 §4.4', 'A closing tag is answered within 10 seconds, whatever a room does.'),
  stanza: missing(jid, closingTag),
});

export const afterClosing: Discrepancy = {
  title: 'The server sends data after its closing tag',
  rule: must('RFC 6120 §4.4', 'Nothing is sent on a stream after its closing tag.'),
};

/** @param from undefined for the server's own answer */
export const lostResult = (id: string, from: string | undefined, to: string): Discrepancy => ({
  title: from === undefined ? 'A ping to the server is not answered' : 'An IQ result to a connected full JID is lost',
  rule:
    from === undefined
      ? must('RFC 6120 §8.2.3', 'An IQ request is answered with a result or an error.')
      : toResource('An IQ result'),
  stanza: missing(to, `<iq type="result" id="${id}"${from === undefined ? '' : ` from="${from}"`}/>`),
});

export const notServed: Discrepancy = {
  title: 'A login or a request fails during the test',
  rule: own('RFC 6120 §13.12', 'Test accounts can log in at any time. A limit on connections can be the cause.'),
};
