/** Why a message that is neither read nor returned may be so: the excuses of T3 and T15. Each looks only at the servers
 *  on the message's way, and only at the time for which the message can have been in their memory. @module */
import { bareOf } from '../../../src/judges/presence.ts';
import { messageIn } from '../../world/copies.ts';
import type { Message } from '../client/session.ts';
import { contents } from '../client/stanzas.ts';
import { LOSSES, citing, lostIn } from '../excuses.ts';
import type { Excuse } from '../excuses.ts';
import { RESTARTS, siteOf } from '../failures.ts';
import type { Failure } from '../failures.ts';
import type { World } from '../world.ts';
import { isArchived, partiesOf, readingsOf } from './messages.ts';

/** What {@link excuseOfLoss} can say. */
export const MESSAGE_LOSSES = ['dead-socket', ...LOSSES, 'error-not-kept', 'expired'] as const;

/** Whether a client of the recipient has read a message, or one of the sender its error; a carbon counts. */
export const isSettled = (world: World, message: Message): boolean =>
  world.bounces.has(message.id) || world.copiedBounces.has(message.id) || readingsOf(world, message).length > 0;

/** Whether the server owes nothing for a message: it has not accepted it, or one of the two users has given it up. */
export function isWaived({ blocks, conditions, reportedBounces }: World, message: Message): boolean {
  const { id, from, to, sentAt, acceptedAt } = message;
  const hasGivenUp = (account: string, other: string): boolean =>
    blocks.mayBlock(account, other, sentAt) || conditions.happened(['removal'], account, sentAt) !== undefined;
  return (
    acceptedAt === undefined
    || hasGivenUp(bareOf(to), from.account)
    || (reportedBounces.has(id) && hasGivenUp(from.account, bareOf(to)))
  );
}

/** The connection of a client without stream management whose socket had accepted a message when it died. Nobody can
 *  know whether such a message arrived. */
export function deadSocketOf(world: World, id: string): Failure | undefined {
  for (const { account, stream } of world.logins) {
    const { state, releasedAt, deafSince } = stream;
    if (state !== 'over' || releasedAt === undefined) continue;
    if (world.sessions.some(({ streams, counts }) => streams.includes(stream) && counts?.isEnabled)) continue;
    for (const element of stream.unread()) {
      // From here on the server counts (XEP-0198 §4).
      if (element.name !== 'message' && /<(enabled|resumed)\b/.test(element.toString())) break;
      const heard = messageIn(element, account);
      if (heard?.message.attrs.id === id && heard.how !== 'sent')
        return { kind: 'connection', at: account, from: deafSince ?? releasedAt, until: releasedAt };
    }
  }
  return undefined;
}

/** A request about a message that a store has refused, where the same server has ended before the message was safe. */
function refusalBeforeRestart(world: World, message: Message, until: number): Failure | undefined {
  const { failures } = world;
  for (const party of partiesOf(message)) {
    const refusal = failures.find(['store'], [party], message.sentAt, until);
    if (refusal && failures.find(RESTARTS, [party], refusal.from, until)) return refusal;
  }
  return undefined;
}

function excuseOnTheWay(world: World, message: Message): Excuse | undefined {
  const { failures } = world;
  const { from, to, content, sentAt, acceptedAt = sentAt } = message;
  const until = failures.settledAfter([siteOf(from.jid), to], acceptedAt);
  if (siteOf(from.jid) !== siteOf(to)) {
    const restart = failures.find(RESTARTS, [from.jid], sentAt, until);
    if (restart && !contents[content].isArchived) return citing('in-memory', restart);
  }
  // A message for an account without a session is stored before it is acknowledged.
  const hadSession = ({ from: crashedAt, concerns }: Failure): boolean =>
    concerns?.has(bareOf(to)) === true
    || world.logins.some(({ account, begunAt, stream: { releasedAt = Infinity } }) => {
      return account === bareOf(to) && begunAt <= crashedAt && releasedAt >= sentAt;
    });
  const crash = failures.all.find((each) => {
    return (
      each.kind === 'crash' && each.at === siteOf(to) && each.from >= sentAt && each.from < until && hadSession(each)
    );
  });
  if (crash && !isArchived(world, message)) return citing('in-memory', crash);
  // A crash leaves only the entry of the archive.
  const jump = crash && failures.find(['clock'], [to], sentAt, crash.until);
  return citing('expired', jump) ?? citing('store-refused', refusalBeforeRestart(world, message, until));
}

/** Why the error that a server says it has made has not come to the sender. */
function excuseOfError(world: World, message: Message, madeBy: string, madeAt: number): Excuse | undefined {
  const { failures, config, conditions } = world;
  const { from } = message;
  const until = failures.settledAfter([from.jid, madeBy], madeAt);
  const cut = failures.find(['link', 'limits', ...RESTARTS], [from.jid, madeBy], madeAt, until);
  if (cut && madeBy !== siteOf(from.jid)) return citing('link-down', cut);
  const goneAt = world.readUntil.get(from) ?? from.begunAt;
  if (goneAt >= until) return undefined;
  const isFull = config.offline.limit < 1_000 || conditions.flooded.has(from.account);
  if (isArchived(world, message) && !isFull) return lostIn(failures.find(['store'], [from.jid], madeAt, until));
  return citing('error-not-kept', { kind: 'connection', at: from.name, from: goneAt, until: Infinity });
}

export function excuseOfLoss(world: World, message: Message): Excuse | undefined {
  const bounce = world.reportedBounces.get(message.id);
  return (
    citing('dead-socket', deadSocketOf(world, message.id))
    ?? excuseOnTheWay(world, message)
    ?? (bounce && excuseOfError(world, message, bounce.domain, bounce.at))
  );
}
