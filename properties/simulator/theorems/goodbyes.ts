/** T2: what a client reads when it becomes unavailable, leaves a room, or its stream ends. @module */
import { GoodbyeJudge } from '../../../src/judges/goodbye.ts';
import { lingerOf } from '../../../src/runtime/limits.ts';
import { bounds } from '../bounds.ts';
import type { Session } from '../client/session.ts';
import { citing } from '../excuses.ts';
import type { Excuse } from '../excuses.ts';
import type { Theorem } from '../theorem.ts';
import type { World } from '../world.ts';
import { VISIT_LOSSES, excuseOfVisit } from './visits.ts';

/** One judge for each session, which reads what the session reads. */
function judgesOf(): (session: Session) => GoodbyeJudge {
  const judges = new Map<Session, GoodbyeJudge>();
  return (session) =>
    judges.get(session) ?? (judges.set(session, new GoodbyeJudge(session.jid)).get(session) as GoodbyeJudge);
}

/** Why a connection whose client keeps reading has ended before its goodbyes. */
function excuseOfBreak(world: World, { account, counts, name, jid, stream, streams }: Session): Excuse | undefined {
  const { conditions, config, failures, loop, sessions } = world;
  // A rest waits for a slow reader, so the server began to end this stream after the last one.
  const { restedAt, flooded } = conditions;
  const { wasSlow, bytesRead, releasedAt = loop.now } = stream;
  // All that is unacknowledged goes out in one step, at a resumption or at a login beside a detached session. No client
  // is fast enough for that.
  const isDetached = (other: Session): boolean =>
    other.account === account
    && other.stream !== stream
    && other.counts?.id !== undefined
    && other.stream.releasedAt !== undefined
    && !world.hasEnded(other);
  const isCatchingUp = (streams.length > 1 || sessions.some(isDetached)) && stream.openedAt >= restedAt;
  // A flood can come faster than a small socket buffer lets a prompt client read.
  const isFlooded = (flooded.get(account) ?? -Infinity) >= restedAt && counts?.id !== undefined;
  const isOverrun = (isCatchingUp || isFlooded) && bytesRead > (config.limits.maxQueuedBytes ?? 0);
  if (isOverrun || (wasSlow && (flooded.has(account) || releasedAt - restedAt >= lingerOf(config.limits))))
    return citing('slow-reader', { kind: 'connection', at: name, from: restedAt, until: releasedAt });
  return citing('in-memory', failures.find(['crash'], [jid], stream.openedAt, releasedAt + 1));
}

export const goodbye: Theorem = {
  number: 'T2',
  name: 'nobody’s route closes before they have been told that they left',
  statement:
    'However its stream ends in order, a client that keeps reading reads its own unavailable presence, the goodbye of '
    + 'each of its rooms, local or remote, and then the closing tag. At a stop, a client that may resume reads the '
    + 'goodbyes but no closing tag, at which it would forget its session.',
  unless: 'the client has stopped reading; its session goes on without its stream',
  excuses: ['slow-reader', 'in-memory', 'link-down'],
  spec: ['RFC 6121 §4.5.2', 'XEP-0045 §7.14', 'RFC 6120 §4.4', 'DESIGN D5'],
  judge: (world, ledger) => {
    const judgeOf = judgesOf();
    /** By session and room: when it last read a goodbye. */
    const toldAt = new Map<string, number>();
    /** A room on another server that has missed the end of a visit may show the full JID in again, unasked. */
    const excuseOfGhost = (session: Session): Excuse | undefined => {
      const { isAvailable, rooms } = judgeOf(session);
      const found = rooms.map((room) => {
        const isOver = (toldAt.get(`${session.name} ${room}`) ?? -1) >= (session.enteredAt.get(room) ?? -1);
        const excuse = isOver && !session.rooms.has(room) ? excuseOfVisit(world, session, room) : undefined;
        return excuse?.name === 'store-refused' ? undefined : excuse;
      });
      return isAvailable || found.includes(undefined) ? undefined : found[0];
    };
    return {
      heard(session, heard) {
        const { stream, counts, jid, name } = session;
        const judge = judgeOf(session);
        if (heard === 'closing tag')
          return ledger.check(judge.closed()?.replace(jid, name), () => excuseOfGhost(session));
        if (heard !== 'disconnected') {
          const { rooms } = judge;
          const fault = judge.read(heard);
          for (const room of rooms) if (!judge.rooms.includes(room)) toldAt.set(`${name} ${room}`, world.loop.now);
          return fault === undefined ? undefined : ledger.check(fault.replace(jid, name));
        }
        const isStopped = world.failures.find(['stop'], [jid], stream.openedAt) !== undefined;
        if (stream.hasClosingTag || stream.wasDeaf || (isStopped && world.mayBeSaved(session))) return;
        const isResumable = counts?.id !== undefined;
        const excuse = (): Excuse | undefined => excuseOfBreak(world, session);
        if (isResumable && isStopped)
          ledger.check(judge.closed()?.replace(jid, name), () => excuse() ?? excuseOfGhost(session));
        else if (!isResumable || stream.closedAt !== undefined)
          ledger.check(`${name} keeps reading, and its connection ends without the closing tag`, excuse);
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
  unless: 'the client has been invisible, and gets no echo',
  excuses: VISIT_LOSSES,
  spec: ['RFC 6121 §4.2.2', 'RFC 6121 §4.5.2', 'XEP-0045 §7.14'],
  judge: (world, ledger) => {
    const judgeOf = judgesOf();
    return {
      heard: (session, heard) => void (typeof heard === 'string' || judgeOf(session).read(heard)),
      rested() {
        for (const session of world.connected) {
          const { jid, name, priority, wasInvisible, presenceAt, enteredAt } = session;
          const { isAvailable, rooms } = judgeOf(session);
          const state = priority === undefined ? 'unavailable' : 'available';
          if (!wasInvisible && presenceAt !== undefined) {
            ledger.expect({
              key: name,
              parties: [jid],
              fault: isAvailable !== (priority !== undefined) && `${name} is not told that it is ${state}`,
              excuse: () => citing('store-refused', world.refusalOf(session)),
            });
          }
          for (const room of [...enteredAt.keys()].filter((each) => !session.rooms.has(each))) {
            ledger.expect({
              key: `${name} ${room}`,
              parties: [jid, room],
              fault: rooms.includes(room) && `${name} is not told that it has left ${room}`,
              excuse: () => excuseOfVisit(world, session, room),
            });
          }
        }
      },
    };
  },
};

export const boundedDrain: Theorem = {
  number: 'T2.e',
  name: 'a route drains for a bounded time',
  statement:
    'A client that closes its stream reads the closing tag within `drainTimeoutMs` and `drainSlackMs`, whatever its '
    + 'rooms do. The time counts from the end of a stall of the store.',
  unless: 'the client reads slowly or not at all; a flood or a lowered rate holds up what it sends',
  excuses: [],
  spec: ['RFC 6120 §4.4', 'DESIGN D5'],
  judge: (world, ledger) => {
    const judged = new Set<Session>();
    const judge = (session: Session): void => {
      const { closedAt, wasDeaf, wasSlow, hasClosingTag, state } = session.stream;
      if (closedAt === undefined || wasDeaf || wasSlow || judged.has(session) || !world.conditions.isPrompt) return;
      const waitedMs = world.loop.now - Math.max(closedAt, world.conditions.diskStalledUntil);
      const isLate = state !== 'over' && waitedMs > world.config.drainTimeoutMs + bounds.drainSlackMs.value;
      if (hasClosingTag || isLate) {
        judged.add(session);
        ledger.check(isLate && `${session.name} has waited ${waitedMs} ms for the closing tag`);
      }
    };
    return {
      heard: (session, heard) => void (heard === 'closing tag' && judge(session)),
      rested: () => world.sessions.forEach(judge),
    };
  },
};
