/** T4 for messages from one session to one account, room or occupant. Not here: that all occupants read a room in the
 *  same order (views.ts). @module */
import { NS } from '../../../src/core/xml/namespaces.ts';
import { OrderJudge } from '../../../src/judges/order.ts';
import { bareOf } from '../../../src/judges/presence.ts';
import { bounds } from '../bounds.ts';
import type { Message, Session } from '../client/session.ts';
import { citing } from '../excuses.ts';
import type { Excuse } from '../excuses.ts';
import type { Failure } from '../failures.ts';
import type { Obligations } from '../obligations.ts';
import type { Theorem } from '../theorem.ts';
import type { World } from '../world.ts';
import { isDurable, partiesOf, readingsOf } from './messages.ts';
import { resendingOf } from './repetitions.ts';

/** The refusal of the store during which a reader got the last of the messages that have overtaken a stored one. A
 *  server that can't read its store goes on delivering. */
function refusalAtOvertaking(world: World, message: Message, reader: Session): Failure | undefined {
  const all = [...world.messages.values()];
  for (const later of all.slice(all.indexOf(message) + 1).reverse()) {
    const reading = world.readings.get(later.id)?.find(({ session, how }) => session === reader && how === 'live');
    if (reading !== undefined && later.from === message.from && later.target === 'account')
      return world.failures.find(['store'], [reader.jid], later.sentAt, reading.at + 1);
  }
  return undefined;
}

/** Whether a session has read a message, or has left since it was sent. */
function mayHaveHad(world: World, session: Session, message: Message): boolean {
  const hasLeft = !world.connected.includes(session) && (session.stream.releasedAt ?? Infinity) >= message.sentAt;
  return hasLeft || readingsOf(world, message).some((reading) => reading.session === session);
}

/** The connection of the first of these sessions that has had a message, or has left it. */
function holderOf(world: World, message: Message, sessions: readonly Session[]): Failure | undefined {
  const holder = sessions.find((each) => mayHaveHad(world, each, message));
  const until = holder?.stream.releasedAt ?? world.loop.now;
  return holder && { kind: 'connection', at: holder.name, from: message.sentAt, until };
}

/** Judges a message that says since when it has waited, and comes after a later one: another session has had it or has
 *  left it, a server has had to recover it, or the store could not be read. */
function judgeDelay(world: World, ledger: Obligations, fault: string, message: Message, reader: Session): void {
  const others = world.sessions.filter((each) => each !== reader && each.account === reader.account);
  const failure =
    world.failures.during(['connection', 'crash', 'store'], partiesOf(message), message.sentAt)
    ?? holderOf(world, message, others)
    ?? refusalAtOvertaking(world, message, reader);
  const excuse = excuseOfResending(world, message, reader) ?? citing('late', failure);
  if (excuse !== undefined) return ledger.check(fault, () => excuse);
  // The first copy may still be on its way to the other session, which has read it by the next rest.
  ledger.owe({ parties: [], fault: () => fault, excuse: () => citing('late', holderOf(world, message, others)) });
}

/** Why a link may bring a message behind later ones. It is sent again, and another session of the reader's account has
 *  read the first copy or may have left it unread; or it was returned after its second link had failed, and arrives all
 *  the same. */
function excuseOfResending(world: World, message: Message, reader: Session): Excuse | undefined {
  const { id, sentAt } = message;
  const isBehind = ({ streams }: Session): boolean =>
    streams.some(({ wasDeaf, wasSlow, releasedAt = Infinity }) => (wasDeaf || wasSlow) && releasedAt >= sentAt);
  const isRival = (other: Session): boolean =>
    other !== reader && other.account === reader.account && (isBehind(other) || mayHaveHad(world, other, message));
  // What a room has made of the first copy may be lost with the link, and it passes on the repetition too.
  const mayBeNew = message.target !== 'account' || world.reportedBounces.has(id);
  // The first copy of what is never stored may have found nobody, and nothing shows that the second is one.
  const isUnrecognized = message.hasOriginId !== true && !isDurable(message);
  if (!mayBeNew && !isUnrecognized && !world.sessions.some(isRival)) return undefined;
  return citing('repeated', resendingOf(world, partiesOf(message), sentAt, sentAt));
}

export const order: Theorem = {
  number: 'T4',
  name: 'what one sends to another arrives in order',
  statement:
    'A session first reads the messages of another session in the order in which they were sent, stored or not, and '
    + 'whatever links fail. One that is late says so (XEP-0203), and those that are late come in groups that keep '
    + 'their order.',
  unless: 'the reader has opted out, and reads stored messages when it opts in',
  excuses: ['late', 'repeated'],
  spec: ['RFC 6120 §10.1', 'DESIGN D8'],
  judge: (world, ledger) => {
    const judge = new OrderJudge();
    const numbers = new Map<Message, number>();
    /** By reader, the messages of one sender that it has just read, each sent before the one before it. */
    const reversed = new Map<Session, readonly Message[]>();
    return {
      sent(message) {
        const { id, from, to, target } = message;
        numbers.set(message, numbers.size);
        judge.sent(`${from.name} ${target} ${bareOf(to)}`, id);
      },
      heard(session, heard) {
        const message = typeof heard === 'string' ? undefined : world.messages.get(heard.attrs.id ?? '');
        if (typeof heard === 'string' || message === undefined || heard.attrs.type === 'error') return;
        // T3 judges repetitions.
        const readings = world.readings.get(message.id) ?? [];
        if (readings.filter((each) => each.session === session && each.how === 'live').length > 1) return;
        const isDelayed = heard.getChild('delay', NS.delay) !== undefined;
        const fault = judge.read(session.name, message.id);
        if (fault === undefined || !isDelayed) ledger.check(fault, () => excuseOfResending(world, message, session));
        else if (!session.hasOptedOutEver) judgeDelay(world, ledger, fault, message, session);
        const run = reversed.get(session) ?? [];
        const last = run.at(-1);
        const isEarlier = last?.from === message.from && (numbers.get(message) ?? 0) < (numbers.get(last) ?? 0);
        reversed.set(session, isEarlier ? [...run, message] : [message]);
        if (isEarlier && run.length >= bounds.reversedMessages.value)
          ledger.check(`${session.name} reads ${[...run, message].map(({ id }) => id).join(', ')}: in reverse order`);
      },
    };
  },
};
