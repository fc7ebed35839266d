/** What a server is judged by where there is another one: its users go to rooms there, and write with somebody there.
 *  The other server is played by whoever checks. Not here: what holds between the users of one server (profile.ts).
 *  @module */
import type { Element } from 'ltx';
import { ELSEWHERE, jidOf, occupantOf, visits } from '../../random/arbitrary/history.ts';
import type { Act, Actor, Deed, History, RoomManner } from '../../random/arbitrary/history.ts';
import { turnsOf, withClosing } from '../../random/arbitrary/turns.ts';
import type { Run, Session } from '../../random/world/run.ts';
import { draw } from '../../support/fast-check.ts';
import { noRoomGoodbye, noWelcome, notClosed, notRouted, notTold, wayBy } from './discrepancy.ts';
import type { Way } from './discrepancy.ts';
import { readHistory } from './notation.ts';
import { byCases } from './server-theorem.ts';
import type { ProfileName, ServerTheorem } from './server-theorem.ts';

/** One stay in a room on the other server. */
interface Visit {
  readonly session: Session;
  readonly room: RoomManner;
  readonly occupant: string;
  readonly way: Way;
}

/** A history that goes to another server. */
export const isElsewhere = (history: History): boolean =>
  history.some(({ by }) => jidOf(by).includes(ELSEWHERE))
  || history.some((act) => 'room' in act.deed || ('to' in act.deed && act.deed.to.includes(ELSEWHERE)));

/** Follows who is in which room. What is open at the end is closed then (play.ts). */
function visitsOf(run: Run, history: History): readonly Visit[] {
  const entered = run.sessions.map(() => new Set<RoomManner>());
  return turnsOf(withClosing(history)).flatMap(({ act, deed, session: place }) => {
    const [session, rooms, way] = [run.sessions[place], entered[place], wayBy[deed.do]];
    if (deed.do === 'enter') rooms?.add(deed.room);
    if (session === undefined || rooms === undefined || way === undefined) return [];
    const left = (deed.do === 'leave' ? [deed.room] : [...rooms]).filter((room) => rooms.delete(room));
    return left.map((room) => ({ session, room, occupant: occupantOf(act.by.name, room), way }));
  });
}

const lastPresence = (reader: Session | undefined, from: string): Element | undefined =>
  reader?.heard
    .filter((item) => item !== 'closed')
    .findLast(({ name, attrs }) => name === 'presence' && attrs.from === from);
const wordsOf = ({ session, room }: Visit): string => `${session.jid} is in the room ${room}@${ELSEWHERE}`;

/** What a theorem on a room's goodbye counts. */
export const exitsOf = (isStrict: boolean): string =>
  `exits by leaving or by unavailable presence${isStrict ? ', or' : '; none'} by closing the stream`;

/** T2.c. */
const lastWord = (profile: ProfileName): ServerTheorem => {
  const judged = (visit: Visit): boolean =>
    visit.room === 'answers'
    && (visit.way === 'leaves the room'
      || visit.way === 'becomes unavailable'
      || (profile === 'strict' && visit.way === 'closes its stream'));
  return {
    key: 'remote-room',
    counts: exitsOf(profile === 'strict'),
    name:
      profile === 'strict'
        ? 'a room on another server has the last word'
        : "a client that stays connected hears a remote room's goodbye",
    statement:
      'A client in a room on another server that leaves the '
      + `room${profile === 'strict' ? ', becomes unavailable or closes its stream' : ' or becomes unavailable'} `
      + 'hears the room say so.',
    formula: '□ (in(r, room) ∧ closeIntent(r) ⇒ ¬close(r) W out(r, Echo(r, room)))',
    spec: ['XEP-0045 §7.14', 'RFC 6121 §8.5.3.1', ...(profile === 'strict' ? ['RFC 6120 §4.4'] : [])],
    ...byCases((run, history) =>
      visitsOf(run, history)
        .filter(judged)
        .map((visit) => {
          const { session, occupant, way } = visit;
          const last = lastPresence(session, occupant);
          if (last === undefined)
            return {
              fault: `${wordsOf(visit)}, and never hears from it`,
              ...noWelcome(session.jid, occupant, 'remote room'),
            };
          if (last.attrs.type === 'unavailable') return 'holds';
          const fault = `${wordsOf(visit)} and ${way}, and does not hear the room's last word`;
          return { fault, ...noRoomGoodbye(session.jid, occupant, 'remote room', way) };
        }),
    ),
    premise: 'A client enters a room on the other server, and leaves it.',
  };
};

const heldIn = (run: Run, history: History): Visit | undefined =>
  visitsOf(run, history).find(({ way, session }) => way === 'closes its stream' && session.heard.at(-1) !== 'closed');

/** T2.e. */
const bounded: ServerTheorem = {
  key: 'silent-room',
  counts: 'streams that were closed in such a room',
  name: 'a room that is silent or dead holds no stream',
  statement:
    'A client in a room on another server that closes its stream is closed within 10 seconds, '
    + 'although the room is silent or its server is dead.',
  formula: '□ (closeIntent(r) ⇒ ◇≤D close(r))',
  spec: ['RFC 6120 §4.4', 'DESIGN D5'],
  fault: (run, history) => {
    const held = heldIn(run, history);
    return held && `${wordsOf(held)} and closes its stream, and the server does not close it`;
  },
  explain: (run, history) => {
    const held = heldIn(run, history);
    return held && notClosed(held.session.jid);
  },
  premise: 'A client in a room on the other server closes its stream; the room is silent, or its server dies.',
  witness: (run, history) =>
    visitsOf(run, history).filter(({ way, room }) => way === 'closes its stream' && room !== 'answers').length,
};

/** T6, across servers. */
const told: ServerTheorem = {
  key: 'room-told',
  counts: 'exits from a room, of any kind',
  name: 'a room on another server is told that its user has gone',
  statement:
    'A room on another server hears unavailable presence from whoever was in it and leaves, '
    + 'becomes unavailable, closes its stream or is cut off.',
  formula: '□ (told(room, r, available) ∧ gone(r) ⇒ ◇ told(room, r, unavailable))',
  spec: ['RFC 6121 §4.6.3', 'RFC 6121 §4.5.2'],
  ...byCases((run, history) =>
    visitsOf(run, history).map((visit) => {
      const { session, occupant, way } = visit;
      const room = run.rooms?.find(({ jid }) => jid.startsWith(`${visit.room}@`));
      const last = lastPresence(room, session.jid);
      if (last === undefined)
        return { fault: `${wordsOf(visit)}, and the room never hears from it`, ...notRouted(session.jid, occupant) };
      if (last.attrs.type === 'unavailable') return 'holds';
      const fault = `${wordsOf(visit)} and ${way}, and the room is not told`;
      return { fault, ...notTold(session.jid, occupant, 'A remote room', true, way) };
    }),
  ),
  premise: 'A client enters a room on the other server, and goes.',
};

/** What is put to a server in the histories that go elsewhere.
 *  @param messages the theorems about messages that hold between any two users */
export const theoremsElsewhere = (
  profile: ProfileName,
  { oneFate, inOrder }: Readonly<Record<'oneFate' | 'inOrder', ServerTheorem>>,
): readonly ServerTheorem[] => [
  lastWord(profile),
  bounded,
  told,
  {
    ...oneFate,
    key: 'remote-once',
    name: 'a message between two servers has one fate',
    spec: ['RFC 6120 §10.4', ...oneFate.spec],
  },
  {
    ...inOrder,
    key: 'remote-order',
    name: 'messages between two servers arrive in order',
    premise: 'Two users of two servers write to each other.',
    trials: ['juliet/a chat friar/a', 'friar/a chat juliet/a'].map((writes) =>
      readHistory(`friar/a connect, juliet/a connect, ${writes}, ${writes}`),
    ),
  },
];

const juliet: Actor = { name: 'juliet', resource: 'a' };
const act = (deed: Deed): Act => ({ by: juliet, deed });
const stay = (room: RoomManner, wayOut: Deed): History => [
  act({ do: 'roster' }),
  act({ do: 'enter', room }),
  act(wayOut),
];

/** The histories that go there: each way out of a room once, a room that is silent and one that dies, then random
 *  ones. */
export const historiesElsewhere = (runs: number, seed: number): readonly History[] => [
  stay('answers', { do: 'leave', room: 'answers' }),
  stay('answers', { do: 'unavailable' }),
  stay('answers', { do: 'close' }),
  stay('answers', { do: 'cut' }),
  stay('silent', { do: 'close' }),
  stay('dies', { do: 'close' }),
  ...draw(visits({ steps: 8, rooms: ['answers'] }), { numRuns: runs, seed }),
];
