/** T3 for every message, whatever has happened on its way: it arrives or returns, and soon. Not here: that it does so
 *  once (repetitions.ts), and in order (order.ts). @module */
import { bareOf } from '../../../src/judges/presence.ts';
import { messageIn } from '../../world/copies.ts';
import type { Message, Session } from '../client/session.ts';
import { contents } from '../client/stanzas.ts';
import { LOSSES, citing, lostIn } from '../excuses.ts';
import { LOSSY, siteOf } from '../failures.ts';
import type { Failure } from '../failures.ts';
import type { Theorem } from '../theorem.ts';
import type { Reading, World } from '../world.ts';
import { MESSAGE_LOSSES, deadSocketOf, excuseOfLoss, isSettled, isWaived } from './losses.ts';
import { asRouted, describe, isArchived, isDurable, partiesOf, readingsOf } from './messages.ts';
import { loginsOf } from './push-causes.ts';

export const conservation: Theorem = {
  number: 'T3',
  name: 'every accepted message is read or bounced',
  statement:
    'After healing and a last available login, a client of the recipient has read each accepted chat or normal '
    + 'message, without asking the archive, or a client of its sender has read an error. A message is accepted when '
    + 'the server has acknowledged it, has answered a later request, or has read it and then closed the stream '
    + 'in order.',
  unless: 'whoever should read it blocks the other, or is removed',
  excuses: MESSAGE_LOSSES,
  spec: ['RFC 6121 §8.5', 'RFC 6120 §4.4', 'DESIGN D7', 'DESIGN D15'],
  judge: (world, ledger) => ({
    sent(message) {
      if (!isDurable(message)) return;
      ledger.owe({
        parties: partiesOf(message),
        fault: () => !isSettled(world, message) && `${describe(message)} is neither read nor bounced`,
        isDue: () => false,
        isWaived: () => isWaived(world, message),
        excuse: () => excuseOfLoss(world, message),
      });
    },
  }),
};

/** The connected session that should have a message, or its error, by now. */
function awaiterOf(world: World, { id, from, to, sentAt, acceptedAt }: Message): Session | undefined {
  if (acceptedAt === undefined) return undefined;
  if (world.reportedBounces.has(id)) return world.connected.find((session) => session === from);
  return world.connected.find(({ account, priority = -1, echoedPriority = -1, begunAt, hasOptedOutEver }) => {
    return (
      account === bareOf(to) && (Math.min(priority, echoedPriority) >= 0 || (begunAt < sentAt && !hasOptedOutEver))
    );
  });
}

/** The sessions to which a server says it has written a message. A carbon counts only where it stands in for a copy
 *  that a dead socket has given back: until then it may as well be held. */
function writtenTo({ reports }: World, { id, to }: Message): string[] {
  const all = reports.byId.get(id) ?? [];
  const fates = all.filter((report) => 'fate' in report);
  const isReplaced = all.some(
    (each) => 'event' in each && each.event.code === 'returned' && !each.event.isFateWithdrawn,
  );
  const carbons = isReplaced ? fates.flatMap(({ copies = [] }) => copies) : [];
  return [...fates.flatMap(({ routes = [] }) => routes), ...carbons.filter((jid) => bareOf(jid) === bareOf(to))];
}

/** Whether a full JID belongs to a login without stream management that its client gave up before it read the outcome,
 *  and whose connection the server still has. Over BOSH, the server learns of that only by a timeout. */
function isAbortedLogin(world: World, jid: string): boolean {
  const device = world.devices.find(({ account, name }) => jid.startsWith(`${account}/${name}`));
  if (device === undefined) return false;
  const { login, management } = device.profile;
  if (management !== 'none' && (login === 'sasl2' || login === 'token')) return false;
  return loginsOf(world, device).some(({ stream }) => {
    const isKnown = world.sessions.some(({ streams }) => streams.includes(stream));
    return !isKnown && stream.state === 'over' && stream.releasedAt === undefined;
  });
}

/** Whether a message was written, without stream management, to a client that doesn't read and whose socket is open. */
function isInSocket(world: World, message: Message): boolean {
  const { id } = message;
  const written = writtenTo(world, message);
  if (written.some((jid) => isAbortedLogin(world, jid))) return true;
  return world.sessions.some(({ jid, counts, stream }) => {
    const isOpen = stream.state !== 'over' || stream.releasedAt === undefined;
    // A message from the store has no fate that names the route.
    const isEarly = (): boolean => written.includes(jid) || stream.isPending(`id="${id}"`, '<enabled');
    const isUncounted = counts === undefined || (!counts.isEnabled && isEarly());
    // A BOSH client that has ended its stream has one answer left, which comes when its route has drained.
    const isEnding = stream.bosh !== undefined && stream.state === 'closing';
    const isPaused = isUncounted && (stream.deafSince !== undefined || isEnding) && isOpen;
    return isPaused && (stream.isPending(`id="${id}"`) || (written.includes(jid) && !stream.releasedAt));
  });
}

/** Whether a client that doesn't read still has its connection, and comes before another for a message: by its
 *  priority, since this or an earlier message of the sender names it and is unread, or since the other has later
 *  ones. */
function isKeptByConnection(world: World, message: Message, other: Session): boolean {
  const all = [...world.messages.values()];
  const isOfOther = ({ session }: Reading): boolean => session === other;
  const unread = all.slice(0, all.indexOf(message) + 1).filter((each) => {
    return each.from.jid === message.from.jid && !isSettled(world, each);
  });
  const hasLater = all.slice(all.indexOf(message)).some((each) => readingsOf(world, each).some(isOfOther));
  return world.sessions.some(({ account, jid, streams, priority = -1, echoedPriority = -1 }) => {
    const isStuck = streams.some(({ wasDeaf, wasSlow, releasedAt }) => (wasDeaf || wasSlow) && !releasedAt);
    const isChosen = Math.max(priority, echoedPriority) > (other.priority ?? -1) || unread.some(({ to }) => to === jid);
    return account === other.account && isStuck && (isChosen || hasLater);
  });
}

/** Whether a message is of a kind that is archived, and the store has refused nothing while it arrived. */
function isInArchive(world: World, message: Message): boolean {
  const { to, sentAt, acceptedAt = sentAt } = message;
  const until = world.failures.settledAfter(partiesOf(message).map(siteOf), acceptedAt);
  return isArchived(world, message) && world.failures.find(['store'], [to], sentAt, until) === undefined;
}

export const promptness: Theorem = {
  number: 'T3',
  name: 'no message waits while a client is there',
  statement:
    'An accepted chat or normal message is read or bounced by the first rest at which the failures on its way have '
    + 'healed, and its recipient has a client that is available, or that was connected when it was sent and has not '
    + 'opted out. That holds for stored messages too. A client that does not read may hold it until its session ends; '
    + 'from a client that logs in later, only while the server has its connection, and then only if it would be chosen '
    + 'for this message or an earlier one of the sender, or if the later client has newer messages already.',
  unless: 'as above',
  excuses: MESSAGE_LOSSES,
  spec: ['RFC 6121 §8.5', 'XEP-0160 §2', 'DESIGN D3'],
  judge: (world, ledger) => ({
    sent(message) {
      if (!isDurable(message)) return;
      const { to, sentAt } = message;
      const silence = (): Failure | undefined => world.failures.find(['connection'], [to], world.loop.now);
      // A message for one session goes only to clients that have come after it, and only if it would not be bounced.
      const isForAny = (): boolean =>
        to === bareOf(to) || asRouted(message).type === 'chat' || isInArchive(world, message);
      const isNew = ({ begunAt }: Session, { acceptedAt = sentAt, from } = message): boolean =>
        begunAt
        > (to === bareOf(to) ? acceptedAt : world.failures.settledAfter([from.jid, to].map(siteOf), acceptedAt));
      ledger.owe({
        parties: partiesOf(message),
        fault: () => !isSettled(world, message) && `${describe(message)} waits, though a client is there for it`,
        isDue() {
          const awaiter = awaiterOf(world, message);
          if (awaiter === undefined || isInSocket(world, message)) return false;
          return (
            silence() === undefined || (isForAny() && isNew(awaiter) && !isKeptByConnection(world, message, awaiter))
          );
        },
        isWaived: () => isWaived(world, message) || awaiterOf(world, message) === undefined,
        excuse: () => excuseOfLoss(world, message),
      });
    },
  }),
};

export const setAside: Theorem = {
  number: 'T3',
  name: 'a client without presence takes nothing away',
  statement:
    'A message to a bare JID that only clients without available presence have read waits for one with it, or for one '
    + 'of them under the same name.',
  unless: 'the store keeps less than by default, or is flooded; the recipient blocks the sender, or is removed',
  excuses: [...LOSSES, 'dead-socket', 'expired'],
  spec: ['DESIGN D10'],
  judge: (world, ledger) => ({
    rested(phase) {
      const { conditions, config, failures } = world;
      if (phase !== 'last login' || config.offline.limit < 1_000 || config.offline.asideDays < 30) return;
      for (const message of [...world.messages.values()].filter(isDurable)) {
        const { id, to, from, sentAt } = message;
        const readings = readingsOf(world, message);
        const [first] = readings;
        if (to !== bareOf(to) || from.account === to || first === undefined || first.session.wasEverAvailable) continue;
        if (conditions.flooded.has(to)) continue;
        const isRead = world.sessions.some(
          ({ jid, wasEverAvailable }) => wasEverAvailable && readings.some(({ session }) => session.jid === jid),
        );
        if (!isRead && isWaived(world, message)) continue;
        ledger.check(
          !isRead && `${describe(message)} is read only by ${first.session.name}, which has sent no presence`,
          () =>
            citing('dead-socket', deadSocketOf(world, id))
            ?? citing('expired', failures.find(['clock'], [to], sentAt))
            ?? lostIn(failures.find(['crash', 'store'], [to], sentAt, failures.settledAfter([to], first.at))),
        );
      }
    },
  }),
};

export const programs: Theorem = {
  number: 'T3',
  name: 'what a program sends arrives',
  statement:
    'A chat message that the embedding program sends to a user, in the name of the server or of another user, is read '
    + 'by the last login if it is of a kind that is stored, itself, as a carbon or from the archive. No '
    + 'session reads one twice.',
  unless: 'the store keeps less than by default, or is flooded; one of the two blocks the other, or is removed',
  excuses: [...LOSSES, 'dead-socket', 'repeated'],
  spec: ['RFC 6121 §8.5', 'DESIGN D7'],
  judge: (world, ledger) => {
    const { blocks, conditions, config, failures } = world;
    /** By `id`, the sessions that have read a message, and when each last did. */
    const readers = new Map<string, Map<Session, number>>();
    /** The ids of those that a client of the recipient has read as a carbon, or from its archive. */
    const copied = new Set<string | undefined>();
    return {
      submitted({ id, from, to, type, content, sentAt }) {
        const own = new Map<Session, number>();
        readers.set(id, own);
        if (type !== 'chat' || !contents[content].isStored) return;
        ledger.owe({
          parties: [to],
          fault: () =>
            own.size === 0 && !copied.has(id) && `message ${id} (${content}) of a program to ${to} is not read`,
          isDue: () => false,
          isWaived: () =>
            config.offline.limit < 1_000
            || conditions.flooded.has(bareOf(to))
            || blocks.mayPart(from, bareOf(to), sentAt)
            || [from, to].some((jid) => conditions.happened(['removal'], jid, sentAt)),
          excuse: () =>
            citing('dead-socket', deadSocketOf(world, id)) ?? lostIn(failures.during(LOSSY, [from, to], sentAt)),
        });
      },
      heard(session, heard) {
        const copy = readers.size === 0 || typeof heard === 'string' ? undefined : messageIn(heard, session.account);
        const isOwn = bareOf(copy?.message.attrs.to ?? '') === session.account;
        if (isOwn && (copy?.how === 'received' || copy?.how === 'archive')) copied.add(copy.message.attrs.id);
        const message = world.submittedIn(session, heard);
        const own = readers.get(message?.id ?? '');
        if (message === undefined || own === undefined) return;
        const readAt = own.get(session);
        ledger.check(readAt !== undefined && `${session.name} reads message ${message.id} of a program twice`, () => {
          const until = failures.settledAfter([session.jid], readAt ?? 0);
          return citing('repeated', failures.find([...LOSSY, 'connection'], [session.jid], message.sentAt, until));
        });
        own.set(session, world.loop.now);
      },
    };
  },
};
