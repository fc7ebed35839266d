/** What a server is judged by where there is another one: its users go to rooms there, and write with somebody there.
 *  The other server is played by whoever checks. Not here: what holds between the users of one server (profile.ts).
 *  @module */
import fc from 'fast-check';
import type { Element } from 'ltx';
import { deedOf, ELSEWHERE, jidOf, occupantOf, visits } from '../arbitrary/history.ts';
import type { Act, Actor, Deed, History, RoomManner } from '../arbitrary/history.ts';
import type { Run, Session } from '../world/run.ts';
import type { ProfileName, ServerTheorem } from './server-theorem.ts';

/** How somebody got out of a room. */
type Way = 'leaves the room' | 'becomes unavailable' | 'closes its stream' | 'is cut off';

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
  const waiting = [...run.sessions];
  const connected = new Map<
    string,
    { readonly by: Actor; readonly session: Session | undefined; readonly rooms: Set<RoomManner> }
  >();
  const found: Visit[] = [];
  const end = (jid: string, way: Way, rooms?: readonly RoomManner[]): void => {
    const client = connected.get(jid);
    for (const room of rooms ?? client?.rooms ?? []) {
      if (client?.session !== undefined && client.rooms.delete(room))
        found.push({ session: client.session, room, occupant: occupantOf(client.by.name, room), way });
    }
  };
  for (const act of history) {
    const deed = deedOf(act);
    const jid = jidOf(act.by);
    const client = connected.get(jid);
    if (client === undefined) connected.set(jid, { by: act.by, session: waiting.shift(), rooms: new Set() });
    else if (deed.do === 'enter') client.rooms.add(deed.room);
    else if (deed.do === 'leave') end(jid, 'leaves the room', [deed.room]);
    else if (deed.do === 'unavailable') end(jid, 'becomes unavailable');
    else if (deed.do === 'close' || deed.do === 'cut') {
      end(jid, deed.do === 'close' ? 'closes its stream' : 'is cut off');
      connected.delete(jid);
    }
  }
  for (const jid of connected.keys()) end(jid, 'closes its stream');
  return found;
}

const isPresence = (item: Element | 'closed'): item is Element => item !== 'closed' && item.name === 'presence';
const wordsOf = ({ session, room }: Visit): string => `${session.jid} is in the room ${room}@${ELSEWHERE}`;
const given = visits({ steps: 8, rooms: ['answers'] });
const bounds = '2 users, 2 resources each, a user and three rooms on another server, 8 acts';

/** T2.c. */
const lastWord = (profile: ProfileName): ServerTheorem => {
  const judged = (visit: Visit): boolean =>
    visit.room === 'answers'
    && (visit.way === 'leaves the room'
      || visit.way === 'becomes unavailable'
      || (profile === 'strict' && visit.way === 'closes its stream'));
  return {
    name: 'a room on another server has the last word',
    given,
    bounds,
    speaksOf: isElsewhere,
    statement:
      'A client in a room on another server that leaves the '
      + `room${profile === 'strict' ? ', becomes unavailable or closes its stream' : ' or becomes unavailable'} `
      + 'hears the room say so.',
    formula: '□ (in(r, room) ∧ closeIntent(r) ⇒ ¬close(r) W out(r, Echo(r, room)))',
    spec: ['XEP-0045 §7.14', 'RFC 6121 §8.5.3.1', ...(profile === 'strict' ? ['RFC 6120 §4.4'] : [])],
    fault: (run, history) => {
      for (const visit of visitsOf(run, history).filter(judged)) {
        const heard = visit.session.heard.filter(
          (item) => isPresence(item) && item.attrs.from === visit.occupant,
        ) as Element[];
        if (heard.length === 0) return `${wordsOf(visit)}, and never hears from it`;
        if (heard.at(-1)?.attrs.type !== 'unavailable')
          return `${wordsOf(visit)} and ${visit.way}, and does not hear the room's last word`;
      }
      return undefined;
    },
    premise: 'A client enters a room on the other server, and leaves it.',
    witness: (run, history) => visitsOf(run, history).filter(judged).length,
  };
};

/** T2.e. */
const bounded: ServerTheorem = {
  name: 'a room that is silent or dead holds no stream',
  given,
  bounds,
  speaksOf: isElsewhere,
  statement:
    'A client in a room on another server that closes its stream is closed within 10 seconds, '
    + 'although the room is silent or its server is dead.',
  formula: '□ (closeIntent(r) ⇒ ◇≤D close(r))',
  spec: ['RFC 6120 §4.4', 'DESIGN D5'],
  fault: (run, history) => {
    const held = visitsOf(run, history).find(
      ({ way, session }) => way === 'closes its stream' && session.heard.at(-1) !== 'closed',
    );
    return held && `${wordsOf(held)} and closes its stream, and the server does not close it`;
  },
  premise: 'A client in a room on the other server closes its stream; the room is silent, or its server dies.',
  witness: (run, history) =>
    visitsOf(run, history).filter(({ way, room }) => way === 'closes its stream' && room !== 'answers').length,
};

/** T6, across servers. */
const told: ServerTheorem = {
  name: 'a room on another server is told that its user has gone',
  given,
  bounds,
  speaksOf: isElsewhere,
  statement:
    'A room on another server hears unavailable presence from whoever was in it and leaves, '
    + 'becomes unavailable, closes its stream or is cut off.',
  formula: '□ (told(room, r, available) ∧ gone(r) ⇒ ◇ told(room, r, unavailable))',
  spec: ['RFC 6121 §4.6.3', 'RFC 6121 §4.5.2'],
  fault: (run, history) => {
    for (const visit of visitsOf(run, history)) {
      const heard = run.rooms
        ?.find(({ jid }) => jid.startsWith(`${visit.room}@`))
        ?.heard.filter((item) => isPresence(item) && item.attrs.from === visit.session.jid) as Element[] | undefined;
      if (heard?.length === 0) return `${wordsOf(visit)}, and the room never hears from it`;
      if (heard?.at(-1)?.attrs.type !== 'unavailable')
        return `${wordsOf(visit)} and ${visit.way}, and the room is not told`;
    }
    return undefined;
  },
  premise: 'A client enters a room on the other server, and goes.',
  witness: (run, history) => visitsOf(run, history).length,
};

/** What is put to a server beside the rest.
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
    name: 'a message between two servers has one fate',
    spec: ['RFC 6120 §10.4', ...oneFate.spec],
    given,
    bounds,
    speaksOf: isElsewhere,
  },
  {
    ...inOrder,
    name: 'messages between two servers arrive in order',
    given,
    bounds,
    speaksOf: isElsewhere,
    premise: 'Two users of two servers write to each other.',
    witness: ({ messages }) => messages.length,
  },
];

const juliet: Actor = { name: 'juliet', resource: 'a' };
const act = (deed: ReturnType<typeof deedOf>): Act => ({ by: juliet, deed: deed as Deed });
const ways = [
  act({ do: 'leave', room: 'answers' }),
  act({ do: 'unavailable' }),
  act({ do: 'close' }),
  act({ do: 'cut' }),
];

/** The histories that go there: each way out of a room once, a room that is silent and one that dies, then random
 *  ones. */
export const historiesElsewhere = ({
  runs,
  seed,
}: {
  readonly runs: number;
  readonly seed: number;
}): readonly History[] => [
  ...ways.map((way) => [act({ do: 'roster' }), act({ do: 'enter', room: 'answers' }), way]),
  ...(['silent', 'dies'] as const).map((room) => [
    act({ do: 'roster' }),
    act({ do: 'enter', room }),
    act({ do: 'close' }),
  ]),
  ...fc.sample(given, { numRuns: runs, seed }),
];
