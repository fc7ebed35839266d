/** What the servers say about each message is judged by what the history did and what clients read. @module */
import type { Fate, FollowUp, MessageName } from '../../../src/core/kernel/observer.ts';
import type { FateReason } from '../../../src/core/kernel/reason.ts';
import { conditionOf } from '../../../src/core/stanzas/error.ts';
import { parseJid } from '../../../src/core/stanzas/jid.ts';
import { bareOf } from '../../../src/judges/presence.ts';
import type { Context } from '../specification/context.ts';
import { OUTAGES } from '../specification/custody.ts';
import { mayBeReopened } from '../specification/reopening.ts';
import { endOf } from '../specification/sessions.ts';
import type { Message } from '../client/session.ts';
import { contents } from '../client/stanzas.ts';
import { citing, lostIn } from '../excuses.ts';
import { RESTARTS, siteOf } from '../failures.ts';
import type { Failure } from '../failures.ts';
import type { Obligations } from '../obligations.ts';
import type { Theorem } from '../theorem.ts';
import type { World } from '../world.ts';
import { asRouted, describe, isRemote, partiesOf, readingsOf } from './messages.ts';

const AT_LINK = new Set(['link', 'server-acknowledgement']);

/** Copies that a room makes, and errors, have the `id` of a message too. */
const isAbout = ({ type, from }: Message, report: MessageName): boolean =>
  report.type === type && bareOf(report.from ?? '') === from.account;

const reportsOf = (world: World, message: Message): (Fate | FollowUp)[] =>
  (world.reports.byId.get(message.id) ?? []).filter((report) => isAbout(message, report));

/** The fates that stand: not one that a dead socket has taken back, nor the handover to the other simulated server. */
function endsOf(world: World, message: Message): Fate[] {
  const ends: Fate[] = [];
  for (const report of reportsOf(world, message)) {
    if ('event' in report) {
      if (report.event.code === 'returned' && report.event.isFateWithdrawn) ends.pop();
    } else if (report.reason?.code !== 'to-server') ends.push(report);
  }
  return ends;
}

/** The failure for which a message may have been processed twice, or have vanished with the memory of a server. */
function doubtOf(world: World, message: Message): Failure | undefined {
  const { failures } = world;
  const { sentAt, acceptedAt = sentAt } = message;
  const parties = partiesOf(message);
  const until = failures.settledAfter(parties, acceptedAt);
  const refusal = failures.find(['store'], parties, sentAt, until);
  const handedOverBy = failures.settledAfter(parties.map(siteOf), acceptedAt);
  return (
    failures.find(isRemote(message) ? RESTARTS : ['crash'], parties, sentAt, until)
    ?? (isRemote(message) ? failures.find(OUTAGES, parties, sentAt, handedOverBy) : undefined)
    // A server that restarts does again what its store has not been able to forget.
    ?? (refusal && failures.find(RESTARTS, [refusal.at], refusal.from) && refusal)
  );
}

/** The crash in the turn in which a message that had waited was written: the socket gets it only at the turn's end. */
function crashAtWriting({ failures, reports }: World, { id, to }: Message, { reason }: Fate): Failure | undefined {
  const at = reason?.code === 'written' ? reports.endedAt.get(id) : undefined;
  return at === undefined ? undefined : failures.find(['crash'], [to], at, at + 1);
}

/** The refusal of a store for which a server has yet to take up what it has saved at its last stop. */
function failedRecoveryOf({ failures, loop }: World, { to, sentAt }: Message): Failure | undefined {
  const stop = failures.all.findLast(({ kind, at, until }) => kind === 'stop' && at === siteOf(to) && until > sentAt);
  const isRetrying = stop !== undefined && failures.settledAfter([stop.at], stop.until) >= loop.now;
  return isRetrying ? failures.find(['store'], [stop.at, to], stop.until) : undefined;
}

/** The failure after which a client that can't resume has sent again what it didn't know to have been handled. */
function resentAfter({ failures }: World, { from, sentAt }: Message): Failure | undefined {
  if (from.begunAt <= sentAt) return undefined;
  return failures.find([...RESTARTS, 'connection'], [from.jid], sentAt, from.begunAt + 1);
}

/** Whether the history has given cause for a reason. */
function hasCause(world: World, message: Message, reason: FateReason): boolean {
  const { blocks, conditions, config, failures } = world;
  const { from, to, type, target, content, sentAt } = message;
  const account = bareOf(to);
  const isAccount = world.accounts.includes(account);
  switch (reason.code) {
    case 'acknowledged':
    case 'written':
    case 'offline':
      return isAccount;
    case 'deferred':
      return !contents[content].isStored;
    case 'to-room':
    case 'no-such-room':
    case 'room-refused':
      return target !== 'account';
    case 'malformed-address':
      return parseJid(to) === undefined;
    case 'addressed-to-server':
      return to === siteOf(to);
    case 'no-such-account':
      return !isAccount || conditions.happened(['removal'], to, sentAt) !== undefined;
    case 'no-such-session':
      return to !== account && asRouted(message).type !== 'chat';
    case 'needs-full-jid':
      return to === account && (type === 'groupchat' || type === 'error');
    case 'not-storable':
      if (reason.kind === 'headline') return type === 'headline';
      return !contents[content].isStored && (reason.kind === 'no-store') === (content === 'no-store');
    case 'blocked-by-recipient':
      return reason.item.account === account && blocks.mayBlock(account, from.account, sentAt);
    case 'blocked-by-sender':
      return reason.item.account === from.account && blocks.mayBlock(from.account, account, sentAt);
    case 'offline-store-full':
      return (
        reason.limit === config.offline.limit
        && (world.messages.size >= reason.limit
          || (resentAfter(world, message) ?? doubtOf(world, message)) !== undefined)
      );
    case 'store-failed':
    case 'processing-failed':
      return (
        (failures.find(['store', 'stop'], partiesOf(message), sentAt) ?? conditions.happened(['removal'], to, sentAt))
        !== undefined
      );
    case 'session-ended':
    case 'session-queue-full':
      return (type !== 'chat' && type !== 'normal') || !contents[content].isStored;
    case 'extension':
      return reason.name === 'duplicates' && message.hasOriginId === true;
    case 'federation-off':
    case 'server-denied':
    case 'too-many-links':
    case 'link-queue-full':
    case 'link-failed':
    case 'link-lost':
      return siteOf(reason.domain) === siteOf(to) && siteOf(to) !== siteOf(from.jid);
    default:
      return false;
  }
}

const UNREAD = 'no session that it names has read it';

/** Judges a message that is reported as written, and that nobody has read, by what has become of its copies.
 *  @returns false if nothing in the log accounts for that */
function judgeUnread({ custodies, sessions, premises }: Context, ledger: Obligations, fate: Fate): boolean {
  const { message, account, itself } = custodies.get(fate.id ?? '');
  const lost = itself.copies.find(({ isCounted, isDestroyed }) => isDestroyed && !isCounted);
  if (lost !== undefined) {
    ledger.check(UNREAD, () => citing('dead-socket', endOf(lost.session)));
    return true;
  }
  const named = itself.copies.filter(({ session }) => fate.routes?.includes(session.jid));
  const paces = named.map(({ connection }) => sessions.paceOf(connection));
  return ledger.skipIf({
    // The socket of a removed account gives nothing back, or its successor would inherit that.
    removal: premises.wasRemoved(account, message.sentAt) && paces.some((pace) => pace !== 'prompt'),
    // A chat state that was deferred until its session ended is written without a count.
    inactive: message.isChatState && paces.includes('stopped'),
  });
}

/** What clients have read that contradicts a fate. */
function contradictionOf(world: World, { custodies, premises }: Context, message: Message, fate: Fate) {
  const conditions = (world.bounces.get(message.id) ?? []).map((error) => conditionOf(error.getChild('error')));
  const live = readingsOf(world, message).filter(({ how }) => how === 'live');
  // An occupant's client may refuse what a room has accepted.
  if (fate.fate === 'routed') return undefined;
  const other = conditions.find((condition) => fate.fate !== 'bounced' || condition !== fate.condition);
  if (other !== undefined) return `its sender has read the error ${other}`;
  const sessionsOf = (code: 'returned' | 'sent-from-store'): string[] =>
    reportsOf(world, message).flatMap((each) =>
      'event' in each && each.event.code === code ? each.event.session : [],
    );
  const isExpired = world.failures.find(['clock'], [message.to], message.sentAt) !== undefined;
  const renamed = live.find(({ archiveId }) => archiveId !== undefined && archiveId !== fate.archived);
  if (renamed !== undefined && message.target === 'account' && message.type !== 'error' && !isExpired)
    return `its identifier in the archive is not ${fate.archived}`;
  if (fate.reason?.code === 'deferred') return undefined;
  if (fate.fate === 'delivered') {
    // What a socket gives back goes to another client. So does a copy from the store that its client never confirms.
    const copied = sessionsOf('returned').length > 0 ? sessionsOf('sent-from-store') : [];
    const isReturned = [...sessionsOf('returned'), ...copied].some((jid) => fate.routes?.includes(jid));
    // A session that has read a message in the archive is not sent it again (XEP-0313 §6.3).
    const isRead = readingsOf(world, message).some(({ session }) => isReturned || fate.routes?.includes(session.jid));
    return isRead ? undefined : UNREAD;
  }
  // A client that acknowledges may read a message and go before it has said so. So may one whose line dies.
  const certain = custodies
    .get(message.id)
    .itself.readings.filter((copy) => !mayBeReopened(premises, copy))
    .filter(
      ({ item, session, isReturned }) =>
        item.form === 'itself' && !session.counting && !isReturned && message.target === 'account',
    )
    .map(({ session }) => session.jid);
  const fromStore = sessionsOf('sent-from-store');
  const reader = certain.find((jid) => fate.fate !== 'stored' || !fromStore.includes(jid));
  return reader && `${reader} has read it`;
}

export const explanations: Theorem = {
  number: 'T3',
  name: 'every message has one explanation',
  statement:
    'At rest each accepted message has one fate with a reason, or else is listed as waiting. The history has given '
    + 'cause for the reason, and the fate agrees with what clients have read, also in the condition of an error.',
  unless: 'it was written to a client that does not read, and it is a chat state or the account is removed',
  excuses: ['dead-socket', 'in-memory', 'link-down', 'store-refused', 'repeated'],
  spec: ['DESIGN D7', 'RFC 6121 §8.5'],
  judge: (world, ledger, specified) => {
    const open = new Set<Message>();
    /** The last rest at which each message was listed as waiting, and so was in the memory of a server. */
    const waitedAt = new Map<Message, number>();
    const check = (message: Message, fault: string | false | undefined, isMissing = false): void =>
      ledger.check(fault, () => {
        const since = isMissing ? waitedAt.get(message) : undefined;
        const crash = since === undefined ? undefined : world.failures.find(['crash'], partiesOf(message), since);
        const doubt = crash ?? doubtOf(world, message) ?? (isMissing ? failedRecoveryOf(world, message) : undefined);
        if (isMissing) return lostIn(doubt);
        return citing('repeated', resentAfter(world, message) ?? doubt);
      });
    return {
      sent: (message) => void open.add(message),
      rested(phase) {
        const waiting = open.size === 0 ? undefined : Map.groupBy(world.reports.waiting, ({ id }) => id);
        for (const message of open) {
          const waits = waiting?.get(message.id)?.filter((each) => isAbout(message, each)) ?? [];
          const isWaiting = waits.length > 0;
          if (isWaiting) waitedAt.set(message, world.loop.now);
          const hasEnded = endsOf(world, message).length > 0;
          // The sender's server learns only over a link that works that the other one has the message.
          const isAtLink = isWaiting && waits.every(({ wait: { code } }) => AT_LINK.has(code));
          const healing = hasEnded && isAtLink && !world.failures.isHealed(partiesOf(message), world.loop.now);
          if (ledger.skipIf({ healing })) continue;
          const isOwed = message.acceptedAt !== undefined;
          if (hasEnded || (isOwed && !isWaiting)) open.delete(message);
          const fault = isWaiting === hasEnded && (hasEnded ? 'has a fate and waits' : 'is nowhere');
          if (isOwed) check(message, fault && `${describe(message)} ${fault}`, !hasEnded);
        }
        for (const message of phase === 'last login' ? world.messages.values() : []) {
          const ends = endsOf(world, message);
          const [fate] = ends;
          if (fate === undefined) continue;
          const fates = ends.map((each) => `${each.fate} (${each.reason?.code})`);
          const said = `${describe(message)} is ${fates.join(', ')}`;
          ledger.check(
            ends.some(({ reason }) => !reason || !hasCause(world, message, reason)) && `${said} without cause`,
          );
          const contradiction = contradictionOf(world, specified, message, fate);
          const isWritten = ends.length === 1 && fate.reason?.code === 'written';
          if (isWritten && contradiction === UNREAD && judgeUnread(specified, ledger, fate)) continue;
          const fault = ends.length > 1 ? said : contradiction && `${said}, but ${contradiction}`;
          const isUnread = ends.length === 1 && readingsOf(world, message).length === 0;
          const crash = isUnread ? crashAtWriting(world, message, fate) : undefined;
          if (crash === undefined) check(message, fault);
          else ledger.check(fault, () => lostIn(crash));
        }
      },
    };
  },
};
