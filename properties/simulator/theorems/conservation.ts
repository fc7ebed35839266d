/** T3, T4 and T13 for every message, whatever has happened on its way. @module */
import { NS } from '../../../src/core/xml/namespaces.ts';
import { Ledger } from '../../../src/judges/ledger.ts';
import { OrderJudge } from '../../../src/judges/order.ts';
import { bareOf } from '../../../src/judges/presence.ts';
import type { Message, Session } from '../client/session.ts';
import { contents } from '../client/stanzas.ts';
import { siteOf } from '../conditions.ts';
import type { Theorem } from '../theorem.ts';
import type { Reading, World } from '../world.ts';
import { describe, isDurable, lossOf, lostInSockets, readingsOf } from './messages.ts';

/** An error for a sender who has gone is dropped (RFC 6121 §8.5.3.2.1), so only the server can say that it made one. */
function isErrorOwed(world: World, { id, from, to, sentAt }: Message): boolean {
  const isSenderThere = world.connected.includes(from) && !from.streams.some(({ wasDeaf }) => wasDeaf);
  const mayMiss = !isSenderThere || world.conditions.mayBlock(from.account, bareOf(to), sentAt);
  return world.reportedBounces.has(id) && !mayMiss && world.conditions.isReliable(from.jid, to, sentAt);
}

/** The accepted messages that no client has read, and whose senders have read no error. */
export function unaccounted(world: World, messages: readonly Message[]): Set<string> {
  const ledger = new Ledger();
  const lost = lostInSockets(world);
  for (const message of messages) {
    const { id } = message;
    ledger.accepted(id);
    for (const { session } of readingsOf(world, message)) ledger.read(session.jid, id);
    if (world.bounces.has(id)) ledger.bounced(id);
    if (lost.has(id) || lossOf(world, message) !== undefined) ledger.excuse(id);
  }
  return new Set(ledger.open);
}

export const conservation: Theorem = {
  number: 'T3',
  name: 'every accepted message is read or bounced',
  statement:
    'After healing and a last available login, a client of the recipient has read each accepted chat or normal '
    + 'message, without asking the archive, or its sender has read an error.',
  exempt:
    'what a dead socket without stream management had accepted; an error whose sender has gone; a blocked sender; a '
    + 'removed recipient; what is not archived, if a crash finds it in memory or a stop on its way to another server',
  spec: ['RFC 6121 §8.5', 'DESIGN D7', 'DESIGN D15'],
  judge: (world, check) => {
    // The senders leave before the last login, so whether one was there is noted before that.
    const owedErrors = new Set<Message>();
    const isExcused = (message: Message): boolean => world.reportedBounces.has(message.id) && !owedErrors.has(message);
    const accepted = (): Message[] => [...world.messages.values()].filter((each) => each.isAccepted && isDurable(each));
    return {
      rested(phase) {
        if (phase === 'healed') for (const each of accepted()) if (isErrorOwed(world, each)) owedErrors.add(each);
        if (phase !== 'last login') return;
        const open = unaccounted(world, accepted());
        for (const message of accepted()) {
          check(open.has(message.id) && !isExcused(message) && `${describe(message)} is neither read nor bounced`);
        }
      },
    };
  },
};

/** Whether a server had reason to doubt that a client has got a message, or to forget that it has. */
function mayRepeat(world: World, message: Message, first: Reading, again: Reading): boolean {
  const { conditions } = world;
  const { from, to, sentAt } = message;
  if (!conditions.isReliable(from.jid, to, sentAt) || conditions.happened(['crash'], to, sentAt)) return true;
  if (first.session === again.session) {
    // A copy that was set aside and the original from a dead socket are known as one only by their archive id.
    const hasId = world.config.archive?.accounts === true && contents[message.content].isArchived;
    const isSetAside = world.sessions.some(
      ({ account, wasEverAvailable }) => account === bareOf(to) && !wasEverAvailable,
    );
    return !hasId && isSetAside && !conditions.isResponsive(bareOf(to), sentAt);
  }
  // Several clients may get one message; but one that logs in later doesn't, once an available one has confirmed it.
  const restedAt = world.rests.find((at) => at > first.at) ?? Infinity;
  const isConfirmed = first.wasAvailable && (world.readUntil.get(first.session) ?? 0) >= restedAt;
  return !isConfirmed || again.session.begunAt < restedAt || !conditions.isResponsive(bareOf(to), sentAt);
}

export const once: Theorem = {
  number: 'T3',
  name: 'no message is read twice, or read and bounced',
  statement:
    'No session reads a message or its error twice, also across a resumption. A message that an available client has '
    + 'confirmed does not come to a later session. A message that is bounced is not read.',
  exempt:
    'after a crash, or a failure of the store or of a link, a message is repeated rather than lost; '
    + 'so is one without an archive id that the dead socket of a client without presence gives back',
  spec: ['DESIGN D7', 'DESIGN D11', 'XEP-0198 §5'],
  judge: (world, check) => ({
    rested(phase) {
      if (phase !== 'last login') return;
      for (const message of world.messages.values()) {
        const { id, from, to, sentAt, target } = message;
        const live = (world.readings.get(id) ?? []).filter(({ how }) => how === 'live');
        for (const [index, again] of live.entries()) {
          const isRepeat = (first: Reading): boolean =>
            target === 'account'
              ? !mayRepeat(world, message, first, again)
              : first.session === again.session
                && world.conditions.isReliable(to, again.session.jid, sentAt)
                && world.conditions.isReliable(to, from.jid, sentAt);
          const first = live.slice(0, index).find(isRepeat);
          check(first && `${describe(message)} is read by ${first.session.jid}, and again by ${again.session.jid}`);
        }
        const bounces = (world.bounces.get(id) ?? []).map(({ session }) => session);
        if (bounces.length === 0 || target !== 'account' || !world.conditions.isReliable(from.jid, to, sentAt))
          continue;
        // An error that its reader has not acknowledged is kept for the account, like a message.
        const isTwice =
          new Set(bounces).size < bounces.length
          || bounces.slice(0, -1).some((each) => each === from && each.counts === undefined);
        const hasCrashed = world.conditions.happened(['crash'], from.jid, sentAt) !== undefined;
        check(isTwice && !hasCrashed && `${describe(message)} is bounced twice`);
        const isSure = world.conditions.isResponsive(bareOf(to), sentAt);
        const reader = live.find(({ session }) => session.counts === undefined)?.session;
        check(isSure && reader !== undefined && `${describe(message)} is bounced, and read by ${reader.jid}`);
      }
    },
  }),
};

export const setAside: Theorem = {
  number: 'T3',
  name: 'a client without presence takes nothing away',
  statement: 'A message to a bare JID that only clients without available presence have read waits for one with it.',
  exempt:
    'a client that comes again under its name has had it; '
    + 'where something has failed; where the store keeps less than by default',
  spec: ['DESIGN D10'],
  judge: (world, check) => ({
    rested(phase) {
      const { conditions, config } = world;
      if (phase !== 'last login' || config.offline.limit < 1_000 || config.offline.asideDays < 30) return;
      if (conditions.isFlooded) return;
      for (const message of [...world.messages.values()].filter(isDurable)) {
        const { to, from, sentAt } = message;
        const readers = readingsOf(world, message).map(({ session }) => session);
        const isFaultless = conditions.isReliable(from.jid, to, sentAt) && conditions.isResponsive(to, sentAt);
        const isUntouched = !conditions.happened(['crash', 'stop', 'clock', 'password'], to, sentAt);
        if (to !== bareOf(to) || from.account === to || !isFaultless || !isUntouched || lossOf(world, message))
          continue;
        if (readers.length === 0 || readers[0]?.wasEverAvailable) continue;
        const isRead = world.sessions.some(
          ({ jid, wasEverAvailable }) => wasEverAvailable && readers.some((each) => each.jid === jid),
        );
        check(!isRead && `${describe(message)} is read only by ${readers[0]?.jid}, which has sent no presence`);
      }
    },
  }),
};

/** Whether a message may come after a later one: it says since when it has waited, and had a reason to. */
function mayBeLate(world: World, message: Message, reader: Session, isDelayed: boolean): boolean {
  const { conditions } = world;
  const { from, to, sentAt } = message;
  if (!conditions.isReliable(from.jid, to, sentAt) || !conditions.isReliable(reader.jid, to, sentAt)) return true;
  const others = world.sessions.filter((other) => other !== reader && other.account === reader.account);
  const wasElsewhere = others.some(
    (other) => (world.readUntil.get(other) ?? other.begunAt) >= sentAt - 1 || !world.hasEnded(other),
  );
  return isDelayed && (reader.hasOptedOutEver || wasElsewhere || !conditions.isResponsive(reader.account, sentAt));
}

export const order: Theorem = {
  number: 'T4',
  name: 'what one sends to another arrives in order',
  statement:
    'A session reads the messages of another session in the order in which they were sent, stored or not. Those that '
    + 'may be late come in groups that keep their order, so five never come in reverse.',
  exempt:
    'a message that says that it is late (XEP-0203), because the reader had opted out or another client was to have '
    + 'it; after a failure of the store or of a link',
  spec: ['RFC 6120 §10.1', 'DESIGN D8'],
  judge: (world, check) => {
    const judge = new OrderJudge();
    const nameOf = (session: Session): string => `${session.jid}#${world.sessions.indexOf(session)}`;
    const numbers = new Map<Message, number>();
    /** By reader, the messages of one sender that it has just read, each sent before the one before it. */
    const reversed = new Map<Session, readonly Message[]>();
    return {
      sent(message) {
        const { id, from, to, target } = message;
        numbers.set(message, numbers.size);
        judge.sent(`${nameOf(from)} ${target} ${bareOf(to)}`, id);
      },
      heard(session, heard) {
        const message = typeof heard === 'string' ? undefined : world.messages.get(heard.attrs.id ?? '');
        if (typeof heard === 'string' || message === undefined || heard.attrs.type === 'error') return;
        const isDelayed = heard.getChild('delay', NS.delay) !== undefined;
        const fault = judge.read(nameOf(session), message.id);
        check(fault !== undefined && !mayBeLate(world, message, session, isDelayed) && fault);
        const run = reversed.get(session) ?? [];
        const last = run.at(-1);
        const isEarlier = last?.from === message.from && (numbers.get(message) ?? 0) < (numbers.get(last) ?? 0);
        reversed.set(session, isEarlier ? [...run, message] : [message]);
        if (isEarlier && run.length >= 4 && world.conditions.isReliable(message.from.jid, message.to, message.sentAt))
          check(`${nameOf(session)} reads ${[...run, message].map(({ id }) => id).join(', ')}: in reverse order`);
      },
    };
  },
};

export const archives: Theorem = {
  number: 'T13',
  name: 'every device has every message',
  statement:
    'A lasting message that a client has read is in the archives of its recipient and its sender, once, and under the '
    + 'identifier that it came with. One that is bounced, or is not to be archived, is not in that of the recipient.',
  exempt: 'after a failure of the store or of a link; a removed account; what has expired',
  spec: ['XEP-0313 §3.5', 'XEP-0313 §6.1', 'XEP-0359 §3', 'DESIGN D15'],
  judge: (world, check) => ({
    rested(phase) {
      const { conditions } = world;
      if (phase !== 'archives' || world.config.archive?.accounts !== true) return;
      for (const message of world.messages.values()) {
        const { id, from, to, sentAt, content } = message;
        const isKept = [from.jid, to].every((jid) => !conditions.happened(['removal', 'clock'], jid, 0));
        if (message.target !== 'account' || !isKept || !conditions.isReliable(from.jid, to, sentAt)) continue;
        const archived = (account: string): Reading[] =>
          (world.readings.get(id) ?? []).filter(
            ({ how, session }) => how === 'archive' && session.jid === `${account}/last`,
          );
        const read = readingsOf(world, message).filter(({ how }) => how !== 'archive');
        const isLasting = isDurable(message) && contents[content].isArchived;
        const entries = archived(bareOf(to));
        const isSelf = from.account === bareOf(to);
        if (!isLasting || (world.bounces.has(id) && !isSelf && read.length === 0)) {
          check(entries.length > 0 && `${describe(message)} is in the archive of its recipient`);
        } else if (read.length > 0) {
          check(
            entries.length !== 1 && `${describe(message)} is ${entries.length} times in the archive of its recipient`,
          );
          const other = read.find(({ archiveId }) => archiveId !== entries[0]?.archiveId);
          check(other && `${other.session.jid} reads ${describe(message)} under another identifier than the archive's`);
          const isOwnSure = siteOf(from.jid) === siteOf(to) || conditions.diskFailedUntil < 0;
          check(
            isOwnSure
              && archived(from.account).length !== 1
              && `${describe(message)} is not once in its sender's archive`,
          );
        }
      }
    },
  }),
};
