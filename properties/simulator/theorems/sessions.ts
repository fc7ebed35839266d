/** T8 and T9 as clients see them: logins and resumptions succeed, sessions end when they must and at no other time,
 *  and requests are answered. @module */
import { bareOf } from '../../../src/judges/presence.ts';
import { lingerOf } from '../../../src/runtime/limits.ts';
import type { Context } from '../specification/context.ts';
import { bounds } from '../bounds.ts';
import type { Session } from '../client/session.ts';
import type { ClientStream } from '../client/stream.ts';
import { ENDINGS } from '../conditions.ts';
import { citing, lostIn } from '../excuses.ts';
import type { Excuse } from '../excuses.ts';
import { RESTARTS } from '../failures.ts';
import type { SkipReasons } from '../skips.ts';
import type { Theorem } from '../theorem.ts';
import type { World } from '../world.ts';
import { isSteady } from './messages.ts';

/** The stream errors with which a limit ends a stream (RFC 6120 §4.9.3). */
const LIMIT_ERRORS = new Set<string | undefined>(['connection-timeout', 'policy-violation', 'resource-constraint']);

/** Whether the operator or the user has given the server a reason to end a session. */
export const hasCause = ({ conditions }: World, jid: string, since: number): boolean =>
  conditions.happened(ENDINGS, jid, since) !== undefined;

/** The restart that has ended a session, or the refusal for which a stop could not save it. */
export function excuseOfEnd(world: World, session: Session): Excuse | undefined {
  const { failures } = world;
  const { jid, stream } = session;
  const restart = failures.find(world.mayBeSaved(session) ? ['crash'] : RESTARTS, [jid], stream.openedAt);
  const stops = failures.all.filter(({ kind, until }) => kind === 'stop' && until > stream.openedAt);
  const [refusal] = stops.flatMap(({ at, from, until }) => failures.find(['store'], [at, jid], from, until + 1) ?? []);
  return lostIn(restart ?? refusal);
}

export const resumption: Theorem = {
  number: 'T9',
  name: 'a client that comes back goes on where it was',
  statement:
    'A client that asks for its session in time gets it, with `resumption.acrossRestarts` also after a stop, and the '
    + 'server’s counts of stanzas are right. The server announces the time for which it keeps the session.',
  unless:
    'a new password, a removal, the operator or a closing tag has ended it; a login was cut off; a limit on sessions, '
    + 'queues or rates is lowered; the account has a part in a flood',
  excuses: ['in-memory', 'store-refused', 'expired'],
  spec: ['XEP-0198 §4', 'XEP-0198 §5', 'DESIGN D6'],
  judge: (world, ledger) => ({
    loggedIn({ resuming }, session) {
      if (resuming === undefined || session === undefined) return;
      const limit = world.conditions.mayReachLimit('resumption', resuming.account);
      if (session !== resuming && ledger.skipIf({ race: world.conditions.isInDoubt(resuming.account), limit })) return;
      const { jid, name, stream } = resuming;
      const leftAt = Math.min(stream.deafSince ?? Infinity, stream.releasedAt ?? Infinity);
      const awayMs = world.loop.now - leftAt;
      const isInTime = awayMs < world.resumptionMs - bounds.timerSlackMs.value;
      if (!isInTime || stream.hasClosingTag || ledger.skipIf({ removal: hasCause(world, jid, stream.openedAt) }))
        return;
      ledger.check(session !== resuming && `${name} can't resume its session after ${awayMs} ms`, () => {
        // The time of day decides when a saved session ends.
        const { failures } = world;
        const savedAt = failures.find(['stop'], [jid], stream.openedAt)?.from ?? Infinity;
        const jump = failures.find(['clock'], [jid], savedAt - 1);
        return excuseOfEnd(world, resuming) ?? citing('expired', jump);
      });
    },
    heard({ name }, heard) {
      if (typeof heard === 'string' || heard.name !== 'enabled' || heard.attrs.id === undefined) return;
      const { max } = heard.attrs;
      const isKept = [world.resumptionMs, world.pushResumptionMs].includes(Number(max) * 1_000);
      ledger.check(!isKept && `${name} is told that its session is kept for ${max} s`);
    },
    rested: () => world.errors.count.splice(0).forEach((sentence) => ledger.check(sentence)),
  }),
};

export const continuity: Theorem = {
  number: 'T8',
  name: 'a session ends when it must, and at no other time',
  statement:
    'A login succeeds, and a client that reads and answers stays connected. A second login with the same resource, a '
    + 'new password from the operator and a removal end the sessions that they concern. A wrong password and a '
    + 'malformed request to bind begin no session, and no server proves a domain by confirming its own key.',
  unless:
    'the operator ends a session of the account; a limit is lowered, or the account has a part in a flood: a login '
    + 'may then be refused, and a stream may end with the error of a limit',
  excuses: ['in-memory', 'store-refused'],
  spec: ['RFC 6120 §4.9.3', 'RFC 6120 §7.7.2.2', 'XEP-0077 §3.2', 'XEP-0077 §3.3', 'DESIGN D1'],
  judge: (world, ledger) => ({
    loggedIn({ account, begunAt, stream }, session) {
      const [limit, removal] = [world.conditions.mayReachLimit('login', account), hasCause(world, account, begunAt)];
      if (session === undefined && ledger.skipIf({ 'not-reading': stream.wasDeaf, limit, removal })) return;
      ledger.check(session === undefined && `${account} can't log in`, () =>
        lostIn(world.failures.find([...RESTARTS, 'store'], [account], begunAt)),
      );
    },
    heard(session, heard) {
      const { account, jid, name, streams, stream } = session;
      if (heard !== 'closing tag' || stream.closedAt !== undefined) return;
      if (LIMIT_ERRORS.has(stream.error) && world.conditions.mayReachLimit('anything', account))
        return ledger.skip('limit');
      const isStopped = world.failures.find(['stop'], [jid], stream.openedAt) !== undefined;
      const isCaused = isStopped || hasCause(world, jid, stream.openedAt) || stream.error === 'conflict';
      if (streams.some(({ wasDeaf }) => wasDeaf)) return ledger.skip('not-reading');
      ledger.check(!isCaused && `the server ends the stream of ${name} without a cause: ${stream.error ?? 'no error'}`);
    },
    rested() {
      const { conditions, connected, errors } = world;
      for (const what of errors.granted.splice(0)) ledger.check(`the server grants ${what}`);
      for (const session of connected) {
        const { jid, name, begunAt } = session;
        const isReplaced = connected.findLast((other) => other.jid === jid) !== session;
        const incident = conditions.incidents.find(
          ({ kind, account, at, isByOperator }) =>
            isByOperator && kind !== 'dismissal' && account === bareOf(jid) && at > begunAt,
        );
        ledger.check(
          (isReplaced || incident !== undefined)
            && `${name} is still connected after a ${incident?.kind ?? 'conflict'}`,
          () => incident && lostIn(world.failures.during([...RESTARTS, 'store'], [jid], incident.at)),
        );
      }
    },
  }),
};

/** Whether the server has had a reason to end the stream of a session since a time: a conflict, a limit, or a cause. */
function mayBeEnding(world: World, session: Session, since: number): boolean {
  const { jid, account } = session;
  const name = world.devices.find(({ sessions }) => sessions.includes(session))?.name;
  return (
    hasCause(world, jid, since)
    || world.conditions.mayReachLimit('anything', account)
    || world.logins.some((login) => login.account === account && login.device === name && login.begunAt >= since)
  );
}

export const liveness: Theorem = {
  number: 'T8',
  name: 'a silent client is given up',
  statement:
    'The server closes a connection whose client has been written to, and has not read or said anything since, '
    + 'within `limits.silenceMs`, `limits.answerMs` and `livenessSlackMs`. One whose stream has to end meanwhile '
    + 'has `limits.lingerMs` more.',
  excuses: [],
  spec: ['RFC 6120 §4.6.1'], // It assumes THEOREMS A2.
  judge: (world, ledger) => {
    const judged = new Set<ClientStream>();
    return {
      rested() {
        const { silenceMs = 0, answerMs = 0 } = world.config.limits;
        for (const session of world.sessions) {
          const { jid, streams } = session;
          for (const stream of streams.filter(({ line }) => line.state === 'silent')) {
            const { unansweredSince = Infinity, silentSince } = stream.line;
            const isUnread = stream.line.acceptor.output.unreadSince !== undefined;
            const silentMs = isUnread ? world.loop.now - Math.max(unansweredSince, silentSince) : 0;
            const lingerMs = mayBeEnding(world, session, silentSince) ? lingerOf(world.config.limits) : 0;
            if (judged.has(stream) || silentMs < silenceMs + answerMs + bounds.livenessSlackMs.value + lingerMs)
              continue;
            judged.add(stream);
            ledger.check(
              stream.releasedAt === undefined && `${jid} has been silent for ${silentMs} ms, and is still connected`,
            );
          }
        }
      },
    };
  },
};

/** Why what could answer a request may not be there, or may not read. */
function obstaclesOf(world: World, specified: Context, session: Session, to: string, sentAt: number): SkipReasons {
  const race = to !== bareOf(to) && !(isSteady(world, specified, bareOf(to)) && sentAt >= world.conditions.restedAt);
  return { race, block: world.blocks.mayPart(session.account, bareOf(to), sentAt) };
}

/** Whether an address is of a service that is switched off: its server takes that domain for another server's. */
const isUnserved = ({ config }: World, to = ''): boolean =>
  (to.startsWith('upload.') && config.files?.enabled !== true)
  || (to.startsWith('pubsub.') && config.pubsub?.enabled === false);

export const answers: Theorem = {
  number: 'T3',
  name: 'every request is answered once',
  statement: 'A client that stays connected reads one answer to each of its requests.',
  unless: 'it goes to a client that changes or doesn’t read, or across a block',
  excuses: ['in-memory', 'link-down', 'repeated'],
  spec: ['RFC 6120 §8.2.3', 'RFC 6120 §10.3'],
  judge: (world, ledger, specified) => ({
    rested() {
      const { failures, loop } = world;
      for (const session of world.connected) {
        for (const [id, { to, sentAt, answers: count }] of session.requests) {
          const parties = [session.jid, isUnserved(world, to) ? 'nowhere.test' : (to ?? session.jid)] as const;
          if (count === 0 && !failures.isHealed(parties, loop.now)) continue;
          session.requests.delete(id);
          if (count === 0 && to && ledger.skipIf(obstaclesOf(world, specified, session, to, sentAt))) continue;
          ledger.check(
            count !== 1 && `${session.name} has ${count} answers to its request ${id} to ${to ?? 'its server'}`,
            () => {
              const isRemote = world.siteOf(parties[1]) !== world.siteOf(session.jid);
              const failure = isRemote ? failures.during(['link', 'limits', ...RESTARTS], parties, sentAt) : undefined;
              return count === 0 ? lostIn(failure) : citing('repeated', failure);
            },
          );
        }
      }
    },
  }),
};
