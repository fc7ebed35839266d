/** T3: a message has one end, and comes to it once. @module */
import { batchLength } from '../../../src/runtime/connection/output.ts';
import { lingerOf } from '../../../src/runtime/limits.ts';
import type { Message, Session } from '../client/session.ts';
import { citing } from '../excuses.ts';
import type { Excuse } from '../excuses.ts';
import { RESTARTS, siteOf } from '../failures.ts';
import type { Failure } from '../failures.ts';
import type { Obligations } from '../obligations.ts';
import type { Theorem } from '../theorem.ts';
import type { Reading, World } from '../world.ts';
import { describe, partiesOf } from './messages.ts';

/** The failure for which one server may have sent a stanza to the other once more. A server that stops or crashes sends
 *  again what its store has not been able to forget.
 *  @param at when the stanza was known to have arrived */
export function resendingOf(world: World, parties: readonly string[], since: number, at: number): Failure | undefined {
  const { failures } = world;
  if (new Set(parties.map(siteOf)).size === 1) return undefined;
  const until = failures.settledAfter(parties.map(siteOf), at);
  const refusal = failures.find(['store'], parties, since, until);
  return (
    failures.find(['link', 'limits', ...RESTARTS], parties, since, until)
    ?? (refusal && failures.find(RESTARTS, [refusal.at], refusal.from) && refusal)
  );
}

/** The connection that has ended in the middle of the write with which a client has read a message, or that was in
 *  this write when a stop saved the sessions. The server can't tell how much of it has left, and takes all back. */
export function brokenWriteOf(
  { config }: World,
  { session, at, offset }: Pick<Reading, 'session' | 'at' | 'offset'>,
): Failure | undefined {
  const { hasClosingTag, releasedAt, bytesRead, wasDeaf, wasSlow, error, bosh } = session.stream;
  const isSaved = config.resumption?.acrossRestarts === true && error === 'system-shutdown';
  // A BOSH session that the server has given up before the reading still answers with the end of its stream.
  const isGivenUp = bosh !== undefined && (releasedAt ?? Infinity) <= at;
  const isBroken = (!hasClosingTag || isSaved || isGivenUp) && releasedAt !== undefined && (wasDeaf || wasSlow);
  if (!isBroken || session.counts !== undefined || bytesRead - offset > batchLength) return undefined;
  return { kind: 'connection', at: session.name, from: Math.min(at, releasedAt), until: releasedAt };
}

/** The rest by which a client that reads has told its server that it has a message. */
function confirmedAt({ config, failures }: World, { session, at }: Reading): number {
  // A slow reader may be reading the rest of a stream that the server has ended, where no acknowledgement is heard.
  const heardUntil = ({ wasSlow, hasClosingTag, error, releasedAt = Infinity }: Session['stream']): number => {
    const isEnded = session.counts !== undefined && wasSlow && (!hasClosingTag || error === 'resource-constraint');
    return isEnded ? releasedAt - lingerOf(config.limits) - config.limits.closeTimeoutMs : releasedAt;
  };
  const isConnectedAt = (rest: number): boolean =>
    session.streams.some((stream) => {
      return stream.openedAt < rest && heardUntil(stream) > rest && !stream.wasDeafAt(rest);
    });
  return failures.rests.find((rest) => rest > at && isConnectedAt(rest)) ?? Infinity;
}

/** Whether a stop has waited for the acknowledgement of a reading, as it does for a session that could be resumed. */
function isAwaited({ conditions, config, failures }: World, { session, at }: Reading): boolean {
  const { stream, streams, counts, jid, unaccepted } = session;
  const isSuspended = counts?.id !== undefined && stream.closedAt === undefined && stream.error === undefined;
  const isPrompt = conditions.isWithinLimits && conditions.diskStalledUntil < stream.openedAt && !unaccepted.length;
  // A session that is saved keeps what it has not acknowledged.
  if (!isSuspended || !isPrompt || config.resumption?.acrossRestarts === true) return false;
  if (streams.some(({ wasDeaf, wasSlow }) => wasDeaf || wasSlow)) return false;
  return failures.find(['stop'], [jid], at, (stream.releasedAt ?? -Infinity) + 1) !== undefined;
}

/** Whether a second reading is a repetition. Several clients may get one message; but one that logs in later doesn't,
 *  once an available one has confirmed it. */
function isRepetition(world: World, { target }: Message, first: Reading, again: Reading): boolean {
  if (first.session === again.session) return true;
  // What came before its presence was set aside, and a client that withdraws at once doesn't get to take it over.
  if (!first.wasEchoed && (first.session.hasOptedOutEver || first.session.hasWithdrawnAtOnce)) return false;
  const isLater = again.session.stream.server !== first.session.stream.server;
  // A stopping server doesn't read presence any more. Without an echo the client may never have become available.
  const wasAvailable = first.wasAvailable && first.session.wasEverEchoed;
  if (target === 'account' && wasAvailable && isLater && isAwaited(world, first)) return true;
  const restedAt = confirmedAt(world, first);
  const isConfirmed = first.wasAvailable && (world.readUntil.get(first.session) ?? 0) >= restedAt;
  return target === 'account' && isConfirmed && again.session.begunAt >= restedAt;
}

function excuseOfRepetition(world: World, message: Message, first: Reading, again: Reading): Excuse | undefined {
  const { failures } = world;
  const { to, sentAt, target } = message;
  const resent =
    resendingOf(world, partiesOf(message), sentAt, first.at)
    ?? resendingOf(world, [to, again.session.jid], sentAt, first.at);
  if (resent !== undefined || target !== 'account') return citing('repeated', resent);
  const until = failures.settledAfter([to], first.at);
  const forgotten =
    brokenWriteOf(world, first)
    ?? failures.find(['store'], [to], sentAt, until)
    ?? failures.find(['crash'], [to], sentAt, failures.settledAfter([siteOf(to)], first.at));
  return citing('repeated', forgotten);
}

function judgeErrors(world: World, ledger: Obligations, message: Message, live: readonly Reading[]): void {
  const { failures } = world;
  const { id, from, sentAt } = message;
  const bounces = world.bounces.get(id) ?? [];
  const [first] = bounces;
  if (first === undefined) return;
  const excuse = (): Excuse | undefined => {
    const until = failures.settledAfter(partiesOf(message), first.at);
    const forgotten = failures.find(['crash', 'store'], partiesOf(message), sentAt, until);
    return citing('repeated', forgotten ?? resendingOf(world, partiesOf(message), sentAt, first.at));
  };
  // An error that its reader has not acknowledged is kept for the account, like a message.
  const sessions = bounces.map(({ session }) => session);
  const isReadTwice = new Set(sessions).size < sessions.length;
  const received = bounces.slice(0, -1).find(({ session }) => session === from && session.counts === undefined);
  ledger.check(
    (isReadTwice || received !== undefined) && `${describe(message)} is bounced twice`,
    () => excuse() ?? citing('repeated', isReadTwice ? undefined : received && brokenWriteOf(world, received)),
  );
  // A client that acknowledges may read a message and go before it has said so.
  const reading = live.find(({ session }) => session.counts === undefined);
  ledger.check(
    reading && `${describe(message)} is bounced, and read by ${reading.session.name}`,
    () => excuse() ?? citing('repeated', reading && brokenWriteOf(world, reading)),
  );
}

export const once: Theorem = {
  number: 'T3',
  name: 'no message is read twice, or read and bounced',
  statement:
    'No session reads a message or its error twice, also across a resumption. A message that an available client has '
    + 'confirmed does not come to a later session. A message that is bounced is not read. A stop waits for the '
    + 'confirmation of a client that could resume its session.',
  unless: 'a slow reader confirms it in the last `limits.lingerMs` of a stream that the server has broken off',
  excuses: ['repeated'],
  spec: ['DESIGN D7', 'DESIGN D11', 'XEP-0198 §5'],
  judge: (world, ledger) => ({
    rested(phase) {
      for (const message of phase === 'last login' ? world.messages.values() : []) {
        const live = (world.readings.get(message.id) ?? []).filter(({ how }) => how === 'live');
        for (const [index, again] of live.entries()) {
          const first = live.slice(0, index).findLast((each) => isRepetition(world, message, each, again));
          ledger.check(
            first && `${describe(message)} is read by ${first.session.name}, and again by ${again.session.name}`,
            () => first && excuseOfRepetition(world, message, first, again),
          );
        }
        if (message.target === 'account') judgeErrors(world, ledger, message, live);
      }
    },
  }),
};
