/** The theorems of a profile whose cases random histories seldom or never reach. Each brings its own. @module */
import { bareOf, presenceOf } from '../../../src/judges/presence.ts';
import type { History } from '../../random/arbitrary/history.ts';
import { turnsOf } from '../../random/arbitrary/turns.ts';
import { isOwn } from '../../presence.property.ts';
import { itemOf } from '../../random/world/parse.ts';
import type { Session } from '../../random/world/run.ts';
import { afterClosing, lostPresence, noEcho, noRoomGoodbye, usedUp } from './discrepancy.ts';
import { stanzasOf } from './explained.ts';
import { readHistory } from './notation.ts';
import { collector } from './play.ts';
import { byCases } from './server-theorem.ts';
import type { ServerTheorem } from './server-theorem.ts';
import { courseOf } from './situation.ts';

/** T2.b, as far as RFC 6121 says "MUST": whoever says that it is unavailable hears it. */
export const echo: ServerTheorem = {
  key: 'echo',
  name: 'a client that becomes unavailable hears its own goodbye',
  statement:
    'A resource that was available and sends unavailable presence hears that presence, '
    + 'and nothing comes after the closing tag.',
  formula: '□ (available(r) ∧ in(r, unavailable) ⇒ ¬close(r) W out(r, Self(r)))',
  spec: ['RFC 6121 §4.5.2', 'RFC 6120 §4.4'],
  premise: 'A client sends available presence, then unavailable presence, and closes its stream.',
  counts: 'sessions with unavailable presence after available presence',
  trials: [readHistory('juliet/a connect, juliet/a available 0, juliet/a unavailable')],
  ...byCases(({ sessions }, history) =>
    sessions.flatMap((session, place) => {
      const { jid, heard } = session;
      if (heard.slice(0, -1).includes('closed'))
        return { fault: `${jid} reads something after the closing tag`, ...afterClosing };
      const sent = turnsOf(history).flatMap(({ session: of, deed }) =>
        of === place && (deed.do === 'available' || deed.do === 'unavailable') ? deed.do : [],
      );
      const due = sent.filter((each, at) => each === 'unavailable' && sent[at - 1] === 'available').length;
      if (due === 0 || !heard.includes('closed')) return [];
      const echoes = stanzasOf(session, 'presence').filter(
        (each) => isOwn(session, each) && each.attrs.type === 'unavailable',
      );
      if (echoes.length >= due) return 'holds';
      return { fault: `${jid} is closed without having heard its own goodbye`, ...noEcho(jid, 'becomes unavailable') };
    }),
  ),
};

const directs = 'juliet/a connect, juliet/a available 0, juliet/a available romeo/a, juliet/a unavailable romeo/a';

export const directedArrives: ServerTheorem = {
  key: 'directed',
  name: 'directed presence reaches a connected resource',
  statement: 'Presence to the full JID of a connected resource is delivered to it, whatever presence that has sent.',
  formula: '□ (in(p to r) ∧ connected(r) ⇒ ◇ out(r, p))',
  spec: ['RFC 6121 §8.5.3.1'],
  premise: 'Two clients are connected, and one sends presence to the full JID of the other.',
  counts: 'presence stanzas to the full JID of another connected client',
  trials: ['', 'romeo/a available 0,', 'romeo/a available 0, romeo/a unavailable,'].map((presence) =>
    readHistory(`romeo/a connect, ${presence} ${directs}`),
  ),
  ...byCases(({ steps }, history) =>
    turnsOf(history).flatMap(({ jid, deed, connected }, at) => {
      if (deed.do !== 'directed' || deed.to === jid || !connected.has(deed.to)) return [];
      const heard = steps
        .slice(at)
        .flat()
        .flatMap(({ to, what }) => (to === deed.to ? itemOf(what) : []));
      const type = deed.isAvailable ? undefined : 'unavailable';
      const read = stanzasOf({ jid: deed.to, heard }, 'presence');
      if (read.some(({ attrs }) => attrs.from === jid && attrs.type === type)) return 'holds';
      const fault = `${deed.to} is connected, and does not hear the directed presence of ${jid}`;
      return { fault, ...lostPresence(jid, deed.to, deed.isAvailable) };
    }),
  ),
};

/** Each chat message that a client has read, with the user's first available client and whether that has it too. */
function keptMessages(sessions: readonly Session[], history: History) {
  return courseOf(history).flatMap((message) => {
    const { id, to, type } = message;
    const readers = sessions.filter((each) => stanzasOf(each, 'message').some(({ attrs }) => attrs.id === `${id}`));
    const hasScript = turnsOf(history).some(({ jid }) => bareOf(jid) === to);
    if (type !== 'chat' || readers.length === 0 || !hasScript) return [];
    const phone = `${to}/${collector}`;
    return { message, phone, hasCome: readers.some(({ jid }) => jid === phone) };
  });
}

/** DESIGN D10 and D19. A server that gives a client without presence nothing keeps it too. */
export const keptForPresence: ServerTheorem = {
  key: 'kept',
  name: 'a client without presence uses up no message',
  statement:
    'A chat message to a bare JID reaches the first available client, even if one without presence has had it.',
  formula: '□ (in(m to u) ∧ ¬ ∃ r ∈ u : available(r) ⇒ ◇ out(firstAvailable(u), m))',
  spec: ['DESIGN D10', 'DESIGN D19'],
  premise: 'The server accepts a message for a user who has sent no presence.',
  counts: 'messages to a user who logs in first without presence, and then with it',
  isOfTrialsOnly: true,
  trials: [
    'romeo/a connect, juliet/a connect, juliet/a chat romeo, romeo/a close',
    'juliet/a connect, juliet/a chat romeo, romeo/a connect, romeo/a chat nurse, romeo/a close',
    'juliet/a connect, juliet/a chat romeo, romeo/a connect, juliet/a chat romeo',
  ].map((text) => readHistory(text)),
  speaksOf: (history) => history.every(({ deed }) => deed.do !== 'available'),
  hasAllCome: (sessions, history) => keptMessages(sessions, history).every(({ hasCome }) => hasCome),
  ...byCases(({ sessions }, history) =>
    keptMessages(sessions, history).map(({ message, phone, hasCome }) => {
      const fault = `only a client without presence hears message ${message.id}, and ${phone} does not`;
      return hasCome ? 'holds' : { fault, ...usedUp(message, phone) };
    }),
  ),
};

export const isResuming = (history: History): boolean => history.some((act) => act.deed.do === 'enable');

/** @param elsewhere whether there is another server, whose room is then visited too
 *  @param room the bare JID of a room of the server */
export const goodbyeAfterResumption = (elsewhere: boolean, room?: string): ServerTheorem => ({
  key: 'resumed',
  name: 'a resumed session hears its goodbyes',
  statement:
    "After a resumption, a client that becomes unavailable or closes its stream hears its own goodbye and its rooms'.",
  formula: '□ (resumed(r) ∧ closeIntent(r) ⇒ ¬close(r) W (out(r, Self(r)) ∧ out(r, Echo(r, room))))',
  spec: ['XEP-0198 §5', 'RFC 6121 §4.5.2', 'DESIGN D5'],
  premise: 'The server resumes sessions (XEP-0198).',
  counts: 'goodbyes that were due after a resumption',
  isOfTrialsOnly: true,
  trials: [[], ...(room === undefined ? [] : [['available room']]), ...(elsewhere ? [['enter answers']] : [])]
    .flatMap((visit) =>
      ['unavailable', 'close'].map((end) => ['connect', 'enable', 'available 0', ...visit, 'cut', 'connect', end]),
    )
    .map((steps) => readHistory(steps.map((step) => `juliet/a ${step}`).join(), room)),
  // A session that nobody resumes would stay on the server, and take the messages of later histories.
  speaksOf: (history) => isResuming(history) && history.at(-1)?.deed.do !== 'cut',
  ...byCases(({ sessions }, history) =>
    sessions.flatMap((session) => {
      const { jid, heard } = session;
      if (!heard.some((item) => item !== 'closed' && item.name === 'resumed')) return [];
      const way = turnsOf(history).at(-1)?.deed.do === 'unavailable' ? 'becomes unavailable' : 'closes its stream';
      const ofSelf = stanzasOf(session, 'presence')
        .map(presenceOf)
        .filter(({ from, codes }) => from === jid || codes?.includes('110'));
      return [...new Map(ofSelf.map(({ from, type }) => [from, type]))].map(([from, type]) => {
        if (type === 'unavailable') return 'holds';
        const lost = from === jid ? noEcho(jid, way) : noRoomGoodbye(jid, from, 'room', way);
        const fault = `${jid} resumes and ${way}, and does not hear the goodbye of ${from}`;
        return { ...lost, fault, title: `${lost.title} in a resumed session` };
      });
    }),
  ),
});
