/** T2: what a client reads when it becomes unavailable, leaves a room, or its stream ends. @module */
import { GoodbyeJudge } from '../../../src/judges/goodbye.ts';
import type { Session } from '../client/session.ts';
import { siteOf } from '../conditions.ts';
import type { Theorem } from '../theorem.ts';
import type { World } from '../world.ts';

/** One judge for each session, which reads what the session reads. */
function judgesOf(): (session: Session) => GoodbyeJudge {
  const judges = new Map<Session, GoodbyeJudge>();
  return (session) =>
    judges.get(session) ?? (judges.set(session, new GoodbyeJudge(session.jid)).get(session) as GoodbyeJudge);
}

/** A room owes nothing where what it said may have been lost, or where the user doesn't want to hear it. */
const isUnreliable = ({ conditions }: World, session: Session, room: string): boolean =>
  !conditions.isKnown(session)
  || (siteOf(room) !== siteOf(session.jid) && conditions.linksFailedUntil >= session.begunAt);

export const goodbye: Theorem = {
  number: 'T2',
  name: 'nobody’s route closes before they have been told that they left',
  statement:
    'However its stream ends in order, a client that keeps reading reads its own unavailable presence, the goodbye of '
    + 'each of its rooms, local or remote, and then the closing tag.',
  exempt:
    'a client that has stopped reading, or needs longer than `limits.lingerMs`; '
    + 'a crash; a session that goes on without its stream. At a stop, a client that '
    + 'may resume reads the goodbyes but no closing tag, at which it would forget its session; with '
    + '`resumption.acrossRestarts` its session goes on',
  spec: ['RFC 6121 §4.5.2', 'XEP-0045 §7.14', 'RFC 6120 §4.4', 'DESIGN D5'],
  judge: (world, check) => {
    const judgeOf = judgesOf();
    return {
      heard(session, heard) {
        const { stream, counts, jid, begunAt } = session;
        const judge = judgeOf(session);
        if (heard === 'closing tag') return check(judge.closed());
        if (heard !== 'disconnected') {
          const fault = judge.read(heard);
          return fault === undefined ? undefined : check(fault);
        }
        const isTooSlow = stream.wasSlow && (world.conditions.isFlooded || 'limits.lingerMs' in world.settings.config);
        if (stream.hasClosingTag || stream.wasDeaf || isTooSlow || world.conditions.happened(['crash'], jid, begunAt))
          return;
        if (world.isSaved(session) && world.conditions.happened(['stop'], jid, stream.openedAt)) return;
        const isResumable = counts?.id !== undefined;
        if (isResumable && world.conditions.happened(['stop'], jid, begunAt)) check(judge.closed());
        else if (!isResumable || stream.closedAt !== undefined)
          check(`${jid} keeps reading, and its connection ends without the closing tag`);
      },
    };
  },
};

export const echo: Theorem = {
  number: 'T2.b',
  name: 'unavailable presence is echoed, and rooms say goodbye',
  statement:
    'A client whose stream stays open reads each change of its own availability, and the goodbye of each room that '
    + 'it has left by directed or broadcast presence.',
  exempt: 'after a failure of the store or of a link; an invisible client',
  spec: ['RFC 6121 §4.2.2', 'RFC 6121 §4.5.2', 'XEP-0045 §7.14'],
  judge: (world, check) => {
    const judgeOf = judgesOf();
    return {
      heard: (session, heard) => void (typeof heard === 'string' || judgeOf(session).read(heard)),
      rested() {
        for (const session of world.connected.filter((each) => world.conditions.isKnown(each))) {
          const { jid, priority, wasInvisible } = session;
          const { isAvailable, rooms } = judgeOf(session);
          const state = priority === undefined ? 'unavailable' : 'available';
          check(!wasInvisible && isAvailable !== (priority !== undefined) && `${jid} is not told that it is ${state}`);
          const left = rooms.find((room) => !session.rooms.has(room) && !isUnreliable(world, session, room));
          check(left !== undefined && `${jid} is not told that it has left ${left}`);
        }
      },
    };
  },
};

export const boundedDrain: Theorem = {
  number: 'T2.e',
  name: 'a route drains for a bounded time',
  statement: 'A client that closes its stream reads the closing tag within `drainTimeoutMs`, whatever its rooms do.',
  exempt: 'a client that reads slowly or not at all; the time for which the store stalls',
  spec: ['RFC 6120 §4.4', 'DESIGN D5'],
  judge: (world, check) => {
    const judged = new Set<Session>();
    const judge = (session: Session): void => {
      const { closedAt, wasDeaf, wasSlow, hasClosingTag, state } = session.stream;
      if (closedAt === undefined || wasDeaf || wasSlow || judged.has(session) || !world.conditions.isPrompt) return;
      const waitedMs = world.loop.now - Math.max(closedAt, world.conditions.diskStalledUntil);
      const isLate = state !== 'over' && waitedMs > world.config.drainTimeoutMs + 3_000;
      if (hasClosingTag || isLate) {
        judged.add(session);
        check(isLate && `${session.jid} has waited ${waitedMs} ms for the closing tag`);
      }
    };
    return {
      heard: (session, heard) => void (heard === 'closing tag' && judge(session)),
      rested: () => world.sessions.forEach(judge),
    };
  },
};
