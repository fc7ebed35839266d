/** T1.a and T13 for messages that are sent while nothing else happens: exactly who reads them, and who has copies.
 *  Not here: all other messages (conservation.ts), T1.b, which compares two runs (../independence.ts). @module */
import { bareOf } from '../../../src/judges/presence.ts';
import { dueTo, reachFault } from '../../../src/judges/reach.ts';
import type { Message, Session } from '../client/session.ts';
import { contents } from '../client/stanzas.ts';
import { ENDINGS } from '../conditions.ts';
import { DISTURBING } from '../failures.ts';
import type { Judge } from '../judge.ts';
import type { Obligations } from '../obligations.ts';
import type { Theorem } from '../theorem.ts';
import type { World } from '../world.ts';
import { asRouted, describe, isSteady, readersOf, readingsOf } from './messages.ts';

/** Judges each steady message at the rest that follows it. */
function eachSteady(world: World, judge: (message: Message) => void): Judge {
  const sent: Message[] = [];
  return {
    sent: (message) => void sent.push(message),
    rested: () => sent.splice(0).forEach((message) => isSteady(world, message) && judge(message)),
  };
}

/** A chat state waits for a client that nobody looks at (XEP-0352 §5). */
const mayWait = ({ connected }: World, { content, to }: Message): boolean =>
  content.endsWith('chat state') && connected.some(({ account, isActive }) => account === bareOf(to) && !isActive);

export const reach: Theorem = {
  number: 'T1.a',
  name: 'presence never decides whether a message is delivered',
  statement:
    'A message to a user with a connected resource that has not opted out is read at once by a client of that user; '
    + 'one to a connected full JID by that client.',
  unless: 'it races with a change or a failure, so that T3 judges it; it is a chat state for an inactive client',
  excuses: [],
  spec: ['RFC 6121 §8.5.2.1.1', 'RFC 6121 §8.5.3.1', 'DESIGN D3'],
  judge: (world, ledger) =>
    eachSteady(world, (message) => {
      if (mayWait(world, message)) return;
      const readers = readersOf(world, message).map(({ jid }) => jid);
      const fault = reachFault(asRouted(message), world.connected, readers);
      if (fault !== undefined || dueTo(asRouted(message), world.connected).length > 0) ledger.check(fault);
    }),
};

/** Available resources before connected ones, and of those the highest priority. */
function chosenFor(message: Message, connected: readonly Session[]): Session[] {
  const due = dueTo(asRouted(message), connected);
  const eligible = connected.filter(({ jid }) => due.includes(jid));
  const rankOf = ({ priority }: Session): number =>
    priority === undefined ? -200 : message.type === 'headline' ? 0 : priority;
  return eligible.filter((session) => eligible.every((other) => rankOf(other) <= rankOf(session)));
}

const namesOf = (sessions: readonly Session[]): string =>
  sessions
    .map(({ jid }) => jid)
    .sort()
    .join(', ') || 'nobody';

export const choice: Theorem = {
  number: 'T1',
  name: 'presence chooses which resources get a message',
  statement:
    'A message to a bare JID is read by the available resources with the highest priority, or by all connected ones '
    + 'where none is available, and by no others.',
  unless: 'as for T1.a',
  excuses: [],
  spec: ['RFC 6121 §8.5.2.1.1', 'DESIGN D3'],
  judge: (world, ledger) =>
    eachSteady(world, (message) => {
      if (mayWait(world, message)) return;
      const [chosen, readers] = [namesOf(chosenFor(message, world.connected)), namesOf(readersOf(world, message))];
      ledger.check(chosen !== readers && `${describe(message)} is for ${chosen}, and is read by ${readers}`);
    }),
};

/** Bytes of a request and a presence, and a little more: a server may stop reading behind many stanzas. */
const FEW_BYTES = 400;

/** Whether nothing but the presence of one session has changed for the recipient of a message since the last rest. */
function isOnlyChange(world: World, comer: Session, { from, sentAt }: Message): boolean {
  const { blocks, conditions, connected, failures } = world;
  const { restedAt } = conditions;
  const { account, stream, presenceAt = Infinity } = comer;
  const isRival = (other: Session): boolean =>
    other !== comer
    && other.account === account
    && ((other.presenceAt ?? 0) >= restedAt
      || ((other.priority ?? 0) > 0 && (world.readUntil.get(other) ?? 0) >= restedAt));
  if (presenceAt > sentAt || comer.hasOptedOutEver || comer.wasInvisible || world.sessions.some(isRival)) return false;
  if (!connected.includes(comer) || stream.wasDeaf || stream.wasSlow || !conditions.isWithinLimits) return false;
  return (
    conditions.isResponsive(account, restedAt)
    && world.logins.every((login) => login.account !== account || login.begunAt < restedAt)
    && connected.every((session) => session.account !== account || !world.refusalOf(session))
    && [account, from.account].every((each) => !conditions.happened(ENDINGS, each, restedAt))
    && !failures.find([...DISTURBING, 'clock'], [from.jid, account], restedAt)
    && !blocks.mayPart(account, from.account, restedAt)
  );
}

export const coming: Theorem = {
  number: 'T1',
  name: 'a first presence counts from when it is read',
  statement:
    'A chat message to a bare JID is read by a client whose first available presence the server had read before, '
    + 'also while that presence waits for the store.',
  unless: 'another resource has a priority above 0; it races with another change or a failure; it is a chat state',
  excuses: [],
  spec: ['RFC 6121 §4.2.2', 'RFC 6121 §8.5.2.1.1'],
  judge: (world, ledger) => {
    /** The sessions that were not available at the last rest, and how many bytes they had sent. */
    let unavailable = new Map<Session, number>();
    const due: (readonly [Session, Message, number | undefined])[] = [];
    return {
      sent(message) {
        const { to, type, content, from } = message;
        if (type !== 'chat' || content.endsWith('chat state') || from.account === to) return;
        for (const [session, before] of unavailable) {
          const { written } = session.stream.line.initiator.output;
          const isRead = session.stream.bytesTaken === written && written - before < FEW_BYTES;
          if (session.account === to && session.priority !== undefined && isRead)
            due.push([session, message, session.presenceAt]);
        }
      },
      rested() {
        for (const [session, message, presenceAt] of due.splice(0)) {
          const isSame = session.presenceAt === presenceAt && session.priority !== undefined;
          if (!isSame || message.acceptedAt === undefined || world.bounces.has(message.id)) continue;
          if (!isOnlyChange(world, session, message)) continue;
          // What a client has fetched from its archive is not sent to it again.
          const isRead = readingsOf(world, message).some((each) => each.session === session && each.how !== 'received');
          ledger.check(!isRead && `${describe(message)} passes by ${session.name}, whose presence had come`);
        }
        const sessions = world.connected.filter(({ priority }) => priority === undefined);
        unavailable = new Map(sessions.map((each) => [each, each.stream.line.initiator.output.written]));
      },
    };
  },
};

function judgeCopies(world: World, ledger: Obligations, message: Message): void {
  const { from, to, type, content, id } = message;
  const readings = world.readings.get(id) ?? [];
  const isSelf = from.account === bareOf(to);
  // What is neither chat nor text is copied if it belongs to a conversation (§6.1).
  const isCopied = contents[content].isCopied && (type === 'chat' || (type === 'normal' && content !== 'event'));
  // For a subject alone, §6.1 leaves the choice to the server.
  if (type === 'normal' && content === 'subject') return;
  if (type !== 'chat' && (type === 'error' || readersOf(world, message).length === 0)) return;
  if (isSelf || world.bounces.has(id) || !world.conditions.isSteady(from.account)) return;
  for (const session of world.connected) {
    const isConcerned = session !== from && (session.account === from.account || session.account === bareOf(to));
    const isSure = !world.blocks.hasActiveList(session.account, world.conditions.restedAt);
    if (!isConcerned || !isSure || (!contents[content].isStored && readersOf(world, message).length === 0)) continue;
    const own = readings.filter((reading) => reading.session === session);
    const isDue = session.hasCarbons && isCopied && !own.some(({ how }) => how === 'live');
    const copies = own.filter(({ how }) => how === 'sent' || how === 'received').length;
    ledger.check(
      copies !== Number(isDue)
        && !mayWait(world, message)
        && `${session.name} has ${copies} copies of ${describe(message)}`,
    );
  }
}

export const copies: Theorem = {
  number: 'T13',
  name: 'each device that wants copies has one',
  statement:
    'A client with carbons that neither sends nor gets a chat or normal message of its user reads one copy. '
    + 'Nobody reads one of a headline, or of a notification of a node.',
  unless: 'as for T1.a',
  excuses: [],
  spec: ['XEP-0280 §6'],
  judge: (world, ledger) => eachSteady(world, (message) => judgeCopies(world, ledger, message)),
};
