/** Judges the custody of messages from acceptance to receipt, by what clients have heard after each act. It holds for
 *  any history of chat messages. Spec: RFC 6120 §10.1, RFC 6121 §8.5, XEP-0198, DESIGN D3, D6, D8, D10, D11, D17.
 *  Not here: presence, and the end of a session (ends.ts). @module */
import { Ledger } from '../../../src/judges/ledger.ts';
import { OrderJudge } from '../../../src/judges/order.ts';
import { bareOf } from '../../../src/judges/presence.ts';
import type { Session } from '../../random/world/run.ts';
import { isAway } from './client.ts';
import type { SessionState } from './client.ts';
import type { Moment, PlayedRun } from './play.ts';

/** A session's hearing of a message. */
interface Reading {
  /** The places of the moment in the run, of the session among the sessions, and of the message in `heard`. */
  readonly moment: number;
  readonly session: number;
  readonly item: number;
}

interface Message {
  readonly id: string;
  readonly by: string;
  readonly to: string;
  /** The place of the moment after its sending. */
  readonly sent: number;
  readonly readings: readonly Reading[];
  readonly bounces: readonly Reading[];
}

interface Facts {
  readonly moments: readonly Moment[];
  readonly messages: readonly Message[];
  /** The server stores messages, and has said how long they wait for presence. */
  readonly hasStore: boolean;
}

const isConnected = ({ state }: SessionState): boolean => state === 'connected';
const isWilling = (session: SessionState): boolean => isConnected(session) && (session.priority ?? 0) >= 0;
const isAvailable = (session: SessionState): boolean => isWilling(session) && session.priority !== undefined;
const sessionsOf = ({ to }: Message, moment: Moment | undefined): readonly SessionState[] =>
  (moment?.sessions ?? []).filter(({ jid }) => bareOf(jid) === bareOf(to));
const readerOf = ({ moments }: Facts, { moment, session }: Reading): SessionState =>
  moments[moment]?.sessions[session] as SessionState;

function factsOf({ moments, messages, sessions, offers }: PlayedRun): Facts {
  const hearingsOf = (id: string, isError: boolean): Reading[] =>
    sessions.flatMap(({ heard }: Session, session) =>
      heard.flatMap((stanza, item) => {
        if (stanza === 'closed' || stanza.name !== 'message' || stanza.attrs.id !== id) return [];
        const moment = moments.findIndex((each) => (each.sessions[session]?.heard.length ?? 0) > item);
        const isHeard = moment >= 0 && moments[moment]?.sessions[session]?.state !== 'cut';
        return isHeard && (stanza.attrs.type === 'error') === isError ? { moment, session, item } : [];
      }),
    );
  return {
    moments,
    hasStore: offers.offlineWaitMs !== undefined,
    messages: messages.map(({ by, to }, index) => {
      const [id, sent] = [String(index + 1), moments.findIndex((moment) => moment.sent > index)];
      return { id, by, to, sent, readings: hearingsOf(id, false), bounces: hearingsOf(id, true) };
    }),
  };
}

/** Only the recipient reads a message, each session once, and one with a negative priority only at its full JID. */
function misdelivered(message: Message, facts: Facts): string | undefined {
  const ledger = new Ledger();
  ledger.accepted(message.id);
  for (const reading of message.readings) {
    const { jid, priority = 0 } = readerOf(facts, reading);
    if (bareOf(jid) !== bareOf(message.to)) return `${jid} reads message ${message.id}, which is for ${message.to}`;
    if (priority < 0 && jid !== message.to)
      return `${jid} has a negative priority, and reads message ${message.id} to ${message.to}`;
    const fault = ledger.read(`${jid} (session ${reading.session + 1})`, message.id);
    if (fault !== undefined) return fault;
  }
  return undefined;
}

/** A message is returned only if no client can take it, and there is no store, or a burst may have filled it. */
function returned(message: Message, { moments, hasStore }: Facts): string | undefined {
  const hasSpace = hasStore && moments[message.sent]?.deed.do !== 'burst';
  const isWrong = ({ moment }: Reading): boolean => hasSpace || sessionsOf(message, moments[moment]).some(isWilling);
  return message.bounces.some(isWrong) ? `message ${message.id} is returned to its sender` : undefined;
}

/** Why the server owes a user all her unread messages at a moment; undefined if it may still hold them. */
function reasonToDeliver(message: Message, moment: Moment, { hasStore }: Facts): string | undefined {
  const sessions = sessionsOf(message, moment);
  // The message may wait in the queue of a session that can still resume.
  if (sessions.some(isAway)) return undefined;
  const [available, willing] = [sessions.find(isAvailable), sessions.find(isWilling)];
  if (available !== undefined) return `${available.jid} is available`;
  if (willing === undefined) return undefined;
  const { deed } = moment;
  if (deed.do === 'wait' && hasStore) return `${willing.jid} has waited without presence`;
  const isForUser = deed.do === 'message' && deed.to === bareOf(message.to);
  return isForUser ? `${willing.jid} is connected, and message ${moment.sent} is for its user` : undefined;
}

function withheld(message: Message, facts: Facts): string | undefined {
  const { id, to, sent, readings, bounces } = message;
  const addressee = facts.moments[sent]?.sessions.findIndex((each) => each.jid === to && isConnected(each)) ?? -1;
  if (addressee >= 0 && !readings.some(({ moment, session }) => moment === sent && session === addressee))
    return `${to} is connected, and does not hear message ${id}`;
  const settled = Math.min(facts.moments.length, ...[...readings, ...bounces].map(({ moment }) => moment));
  for (const moment of facts.moments.slice(sent, settled)) {
    const reason = reasonToDeliver(message, moment, facts);
    if (reason !== undefined) return `${reason}, but no client has heard message ${id}`;
  }
  return undefined;
}

/** D10: clients that have never been available take no message away from the first that is. */
function usedUp(message: Message, { moments, hasStore }: Facts): string | undefined {
  if (!hasStore || message.to !== bareOf(message.to)) return undefined;
  for (const [place, moment] of moments.entries()) {
    const readers = message.readings.flatMap((each) => (each.moment <= place && moment.sessions[each.session]) || []);
    const sessions = sessionsOf(message, moment);
    // A server may take a new session with a reader's full JID for the same client.
    const alike = sessions.filter(({ jid }) => readers.some((reader) => reader.jid === jid));
    if (alike.some((each) => each.hasBeenAvailable || each.isInvisible)) return undefined;
    const available = sessions.find(isAvailable);
    // The message may have gone to a session that has lost it with its connection.
    if (readers.length === 0 || available === undefined || sessions.some(isAway)) continue;
    const [first, reader] = [available.jid, readers[0]?.jid];
    return `${first} does not get message ${message.id}, which only ${reader} has had, without presence`;
  }
  return undefined;
}

/** The receipt of an available client settles a message: no later login gets it. */
function repeated(message: Message, facts: Facts): string | undefined {
  for (const receipt of message.readings.filter((reading) => isAvailable(readerOf(facts, reading)))) {
    const confirmed = facts.moments.find(({ sessions }) => (sessions[receipt.session]?.confirmed ?? 0) > receipt.item);
    const again = message.readings.find(({ session }) => session >= (confirmed?.sessions.length ?? Infinity));
    if (again !== undefined) {
      const [first, second] = [readerOf(facts, receipt).jid, readerOf(facts, again).jid];
      return `${second} logs in and gets message ${message.id}, which ${first} has received before`;
    }
  }
  return undefined;
}

/** Each session reads a sender's messages in order. One that takes messages over from other sessions, or has let them
 *  wait by a negative priority, may have had later ones; so these keep their order only among their like. */
function disordered(facts: Facts): string | undefined {
  const { moments, messages } = facts;
  for (const [session, { jid }] of (moments.at(-1)?.sessions ?? []).entries()) {
    const order = new OrderJudge();
    const own = messages.flatMap((message) => {
      const reading = message.readings.find((each) => each.session === session);
      return reading === undefined ? [] : { message, reading };
    });
    const hasOptedOut = moments.some(({ sessions }) => (sessions[session]?.priority ?? 0) < 0);
    for (const { message, reading } of own) {
      const readers = message.readings.filter(({ moment }) => moment < reading.moment).map((each) => each.session);
      const holders = moments
        .slice(message.sent, reading.moment)
        .flatMap(({ sessions }) => sessions.flatMap((each, place) => (isAway(each) && place !== session ? place : [])));
      const others = [...new Set([...readers, ...holders])].sort();
      // What others have had may be passed over until the session's first presence (DESIGN D19).
      const isAfterPresence = readers.length > 0 && readerOf(facts, reading).hasBeenAvailable;
      const address = hasOptedOut || others.length > 0 ? message.to : '';
      order.sent([message.by, address, isAfterPresence, ...others].join(' '), message.id);
    }
    for (const { message } of own.sort((one, other) => one.reading.item - other.reading.item)) {
      const fault = order.read(jid, message.id);
      if (fault !== undefined) return fault;
    }
  }
  return undefined;
}

/** What is wrong with the messages of a run; undefined when nothing is. */
export function custodyFault(run: PlayedRun): string | undefined {
  const facts = factsOf(run);
  const faults = [misdelivered, returned, withheld, usedUp, repeated].flatMap((rule) =>
    facts.messages.flatMap((message) => rule(message, facts) ?? []),
  );
  return faults[0] ?? disordered(facts);
}

/** D19: a resource name that has had no message yet gets, without presence, none that was read before its login. */
function repeatedUnderNewName({ id, readings }: Message, facts: Facts): string | undefined {
  const all = facts.messages.flatMap((message) => message.readings);
  for (const reading of readings) {
    const { jid, hasBeenAvailable } = readerOf(facts, reading);
    const isKnown = all.some((each) => each.session < reading.session && readerOf(facts, each).jid === jid);
    const earlier = readings.find(({ moment }) => facts.moments[moment]?.sessions[reading.session] === undefined);
    if (hasBeenAvailable || isKnown || earlier === undefined) continue;
    return `${jid} logs in without presence, and gets message ${id}, which ${readerOf(facts, earlier).jid} has had`;
  }
  return undefined;
}

/** D19: a client that has logged out in order doesn't get the same message at a later login without presence. */
export function repetitionFault(run: PlayedRun): string | undefined {
  const facts = factsOf(run);
  for (const { id, readings } of facts.messages) {
    const readers = readings.map((reading) => readerOf(facts, reading));
    const again = readers.find(
      ({ jid, hasBeenAvailable }, at) => !hasBeenAvailable && readers.slice(0, at).some((each) => each.jid === jid),
    );
    if (again !== undefined) return `${again.jid} logs in again without presence, and gets message ${id} once more`;
  }
  return facts.messages.flatMap((message) => repeatedUnderNewName(message, facts) ?? [])[0];
}

/** How many messages were heard only after the act that sent them. */
export const lateMessages = (run: PlayedRun): number =>
  factsOf(run).messages.filter(({ sent, readings }) => readings.some(({ moment }) => moment > sent)).length;
