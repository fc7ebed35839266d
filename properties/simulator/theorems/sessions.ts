/** T8 and T9 as clients see them: logins and resumptions succeed, sessions end when they must and at no other time,
 *  and requests are answered. @module */
import { bareOf } from '../../../src/judges/presence.ts';
import type { Session } from '../client/session.ts';
import type { ClientStream } from '../client/stream.ts';
import type { Incident } from '../conditions.ts';
import type { Theorem } from '../theorem.ts';
import type { World } from '../world.ts';

/** How long a removal or a stop that was begun earlier can still end a session. */
export const AFTERMATH_MS = 30_000;

/** Whether the operator, the user or a failure has given the server a reason to end a session. */
export const hasCause = (
  { conditions }: World,
  jid: string,
  since: number,
  kinds: readonly Incident['kind'][] = ['crash', 'stop', 'password', 'removal'],
): boolean => conditions.happened(kinds, jid, since - AFTERMATH_MS) !== undefined;

export const resumption: Theorem = {
  number: 'T9',
  name: 'a client that comes back goes on where it was',
  statement:
    'A client that asks for its session in time gets it, with `resumption.acrossRestarts` also after a stop, and the '
    + 'server’s counts of stanzas are right.',
  exempt: 'a session that something else has ended; limits below the defaults',
  spec: ['XEP-0198 §4', 'XEP-0198 §5', 'DESIGN D6'],
  judge: (world, check) => ({
    loggedIn({ resuming }, session) {
      if (resuming === undefined || session === undefined || !world.conditions.isWithinLimits) return;
      if (world.conditions.isInDoubt(resuming.account)) return;
      const { jid, stream, begunAt } = resuming;
      const awayMs = world.loop.now - Math.min(stream.deafSince ?? Infinity, stream.releasedAt ?? Infinity);
      const causes = world.isSaved(resuming) ? (['crash', 'password', 'removal'] as const) : undefined;
      const isDue =
        awayMs < world.resumptionMs - 1_000 && !hasCause(world, jid, begunAt, causes) && !stream.hasClosingTag;
      if (isDue) check(session !== resuming && `${jid} can't resume its session after ${awayMs} ms`);
    },
    rested: () => check(world.errors.find(({ source }) => source === 'count')?.sentence),
  }),
};

export const continuity: Theorem = {
  number: 'T8',
  name: 'a session ends when it must, and at no other time',
  statement:
    'A login succeeds, and a client that reads and answers stays connected. A second login with the same resource, a '
    + 'new password from the operator and a removal end the sessions that they concern.',
  exempt: 'a failing store; limits below the defaults',
  spec: ['RFC 6120 §4.9.3', 'RFC 6120 §7.7.2.2', 'XEP-0077 §3.2', 'DESIGN D1'],
  judge: (world, check) => ({
    loggedIn({ account, begunAt, stream }, session) {
      const isDue =
        !stream.wasDeaf
        && world.conditions.isWithinLimits
        && world.conditions.diskFailedUntil < begunAt
        && !hasCause(world, account, begunAt);
      if (isDue) check(session === undefined && `${account} can't log in`);
    },
    heard(session, heard) {
      const { jid, begunAt, streams, stream } = session;
      if (heard !== 'closing tag' || stream.closedAt !== undefined || !world.conditions.isWithinLimits) return;
      const isExempt =
        streams.some(({ wasDeaf }) => wasDeaf) || hasCause(world, jid, begunAt) || stream.error === 'conflict';
      check(!isExempt && `the server ends the stream of ${jid} without a cause: ${stream.error ?? 'no error'}`);
    },
    rested() {
      const { conditions, connected } = world;
      for (const session of connected.filter((each) => conditions.isKnown(each))) {
        const { jid, begunAt } = session;
        const isReplaced = connected.findLast((other) => other.jid === jid) !== session;
        const incident = conditions.incidents.find(({ kind, of, at, isByOperator }) => {
          return (kind === 'password' || kind === 'removal') && isByOperator && of === bareOf(jid) && at > begunAt;
        });
        check(
          (isReplaced || incident !== undefined) && `${jid} is still connected after a ${incident?.kind ?? 'conflict'}`,
        );
      }
    },
  }),
};

export const liveness: Theorem = {
  number: 'T8',
  name: 'a silent client is given up',
  statement:
    'The server closes a connection whose client has been written to, and has not read or said anything since.',
  exempt: 'the time of `limits.silenceMs` and `limits.answerMs`, and the intervals at which they are looked at',
  spec: ['RFC 6120 §4.6.1', 'THEOREMS A2'],
  judge: (world, check) => {
    const judged = new Set<ClientStream>();
    return {
      rested() {
        const { silenceMs = 0, answerMs = 0 } = world.config.limits;
        for (const { jid, streams } of world.sessions) {
          for (const stream of streams.filter(({ line }) => line.state === 'silent')) {
            const silentMs =
              world.loop.now - Math.max(stream.line.acceptor.output.unreadSince ?? Infinity, stream.deafSince ?? 0);
            if (judged.has(stream) || silentMs < silenceMs + answerMs + 20_000) continue;
            judged.add(stream);
            check(
              stream.releasedAt === undefined && `${jid} has been silent for ${silentMs} ms, and is still connected`,
            );
          }
        }
      },
    };
  },
};

/** Whether all that could answer a request is there, and reads. */
function isAnswerable(world: World, session: Session, to: string | undefined, sentAt: number): boolean {
  const { conditions } = world;
  if (to === undefined) return true;
  const isOfClient = to !== bareOf(to) && !(conditions.isSteady(bareOf(to)) && sentAt >= conditions.restedAt);
  const isBlocked =
    conditions.mayBlock(session.account, bareOf(to), sentAt)
    || conditions.mayBlock(bareOf(to), session.account, sentAt);
  const isLinked =
    world.siteOf(to) === world.siteOf(session.jid)
    || (conditions.linksFailedUntil < sentAt && world.conditions.areLinksSound);
  return !isOfClient && !isBlocked && isLinked;
}

export const answers: Theorem = {
  number: 'T3',
  name: 'every request is answered once',
  statement: 'A client that stays connected reads one answer to each of its requests.',
  exempt: 'a request to a client that changes or doesn’t read, over a link that fails, or across a block',
  spec: ['RFC 6120 §8.2.3', 'RFC 6120 §10.3'],
  judge: (world, check) => ({
    rested() {
      for (const session of world.connected) {
        for (const [id, { to, sentAt, answers: count }] of session.requests) {
          if (isAnswerable(world, session, to, sentAt))
            check(count !== 1 && `${session.jid} has ${count} answers to its request ${id} to ${to ?? 'its server'}`);
          if (count > 0) session.requests.delete(id);
        }
      }
    },
  }),
};
