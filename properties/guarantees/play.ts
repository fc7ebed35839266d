/** Plays a history, and tells at each rest what the clients have sent and read. Nothing is judged here. @module */
import { bareOf } from '../../src/judges/presence.ts';
import type { Client, Stream, Trait } from './client.ts';
import { CLIENTS, SUBSCRIBERS, possibleFor } from './history.ts';
import type { History, MessageStep, Step } from './history.ts';
import { startServers } from './servers.ts';
import type { ServersOptions } from './servers.ts';
import { AT_LOGIN, ends, outcomesOf, statusOf } from './status.ts';
import type { Outcome, Status } from './status.ts';
import { perform, send } from './steps.ts';
import type { Sent } from './steps.ts';

/** One connected resource, from its login to its end. */
export interface Session extends Stream, Status {
  /** The client's name in the history. */
  readonly client: string;
  readonly traits: readonly Trait[];
  readonly user: string;
  /** No other session has it, so a room's late answer to a former session is told from one to this. */
  readonly nick: string;
  /** What its client has done in it, and the stops of servers meanwhile. */
  readonly steps: readonly Outcome[];
  /** `detached`: it has lost its connection, and has not resumed yet. `lost`: its server has stopped meanwhile. */
  readonly state: 'connected' | 'detached' | 'closed' | 'replaced' | 'stopped' | 'lost';
  readonly hasBeenAvailable: boolean;
  readonly hasEverOptedOut: boolean;
}

/** A message that a client has sent. */
export interface Message extends MessageStep, Sent {
  readonly user: string;
  /** The nick of the session that has sent it. */
  readonly sender: string;
  /** The user's clients that had one session throughout the message's round, and those of them without an opt-out. */
  readonly steady: readonly string[];
  readonly willing: readonly string[];
  /** The sessions of the willing clients, by their nicks. */
  readonly willingNicks: readonly string[];
  /** The other sessions of its sender and its recipient that had carbons throughout that round, by their nicks. */
  readonly withCarbons: readonly string[];
  /** In that round a session of the user began, ended or was detached, or changed its opt-out. */
  readonly hasRaced: boolean;
  /** The user's clients that were inactive, and those that were detached, at some time of that round. */
  readonly inactive: readonly string[];
  readonly cut: readonly string[];
}

/** What a client has said in a room. */
export interface Speech {
  readonly id: string;
  /** The nicks of the sessions that were surely in the room then; none unless the speaker was. */
  readonly listeners: readonly string[];
  /** The users who have subscribed to the room; none unless the speaker has, or was surely in it. */
  readonly subscribers: readonly string[];
  /** Their sessions that lasted throughout that round without an opt-out, by their nicks. */
  readonly willingNicks: readonly string[];
  /** Whether it waits for a subscriber who is away. */
  readonly isStored: boolean;
}

/** All that has happened before a rest. */
export interface Rest {
  readonly messages: readonly Message[];
  readonly speeches: readonly Speech[];
  readonly sessions: readonly Session[];
}

export const isOver = ({ state }: Session): boolean => state !== 'connected' && state !== 'detached';
const latestOf = ({ sessions }: Rest, jid: string) => sessions.findLast(({ client }) => client === jid) as Session;
const nickOf = (client: string, session: number): string => `${client.replace(/@.*\//, '-')}-${session}`;

/** The steps of a client, session by session. A replacement begins the next session at once. */
function stepsBySession(steps: readonly Step[], client: string): Outcome[][] {
  const sessions: Outcome[][] = [[]];
  for (const step of outcomesOf(steps, client)) {
    const isAway = sessions.at(-1)?.at(-1)?.isEnd === true;
    if (step.by !== client && (step.does !== 'stop' || isAway)) continue;
    if (isAway) sessions.push([]);
    sessions.at(-1)?.push(step);
    if (step.does === 'replace') sessions.push([]);
  }
  return sessions;
}

function stateAfter(steps: readonly Outcome[]): Session['state'] {
  const last = steps.findLast(({ does }) => does !== 'stop')?.does;
  if (last === 'close') return 'closed';
  if (last === 'replace') return 'replaced';
  if (steps.at(-1)?.isEnd === true) return last === 'disconnect' ? 'lost' : 'stopped';
  return last === 'disconnect' ? 'detached' : 'connected';
}

function sessionsOf(client: Client, done: readonly Step[]): Session[] {
  return stepsBySession(done, client.jid).map((steps, number) => {
    return {
      ...(client.streams[number] as Stream),
      client: client.jid,
      traits: client.traits,
      user: bareOf(client.jid),
      nick: nickOf(client.jid, number),
      steps,
      state: stateAfter(steps),
      ...statusOf(steps.at(-1) ?? AT_LOGIN),
      hasBeenAvailable: steps.some(({ does }) => does === 'available' || does === 'invisible'),
      hasEverOptedOut: steps.some((step) => step.hasOptedOut),
    };
  });
}

const CUTS: readonly Step['does'][] = ['disconnect', 'reconnect'];

/** What the sessions that a message concerns go through in its round. */
function circumstancesOf({ by, to }: Pick<MessageStep, 'by'> & { to: string }, before: Rest, round: readonly Step[]) {
  const all = CLIENTS.map((jid) => {
    const session = latestOf(before, jid);
    const outcomes = outcomesOf(round, jid, session);
    const isSteady = !isOver(session) && !outcomes.some(({ isEnd }) => isEnd);
    const isSame = isSteady && outcomes.every(({ hasOptedOut }) => hasOptedOut === session.hasOptedOut);
    const isAway = isOver(session) && round.every((step) => step.by !== jid);
    const isInactive = [session, ...outcomes].some((each) => each.isInactive);
    const isCut = session.state === 'detached' || round.some((step) => step.by === jid && CUTS.includes(step.does));
    return { ...session, isSteady, isSame, isAway, isInactive, isCut };
  });
  const own = all.filter(({ user }) => user === bareOf(to));
  const others = all.filter(({ client, user }) => client !== by && (user === bareOf(to) || user === bareOf(by)));
  const willing = own.filter(({ isSame, hasOptedOut }) => isSame && !hasOptedOut);
  return {
    steady: own.filter(({ isSteady }) => isSteady).map(({ client }) => client),
    willing: willing.map(({ client }) => client),
    willingNicks: willing.map(({ nick }) => nick),
    withCarbons: others
      .filter(({ isSteady, traits }) => isSteady && traits.includes('carbons'))
      .map(({ nick }) => nick),
    hasRaced: !own.every(({ isAway, isSame }) => isAway || isSame),
    inactive: own.filter(({ isInactive }) => isInactive).map(({ client }) => client),
    cut: own.filter(({ isCut }) => isCut).map(({ client }) => client),
  };
}

/** The clients that stay in a room while one speaks: the speaker from that step on, others for the whole round. */
function listenersOf(room: string, before: Rest, round: readonly Step[], index: number): string[] {
  const speaker = (round[index] as Step).by;
  const staysOf = (jid: string): boolean[] => {
    const session = latestOf(before, jid);
    return [session, ...outcomesOf(round, jid, session)].map(({ rooms }) => rooms.includes(room));
  };
  if (staysOf(speaker)[index] !== true) return [];
  return CLIENTS.filter((jid) => !staysOf(jid).includes(false, jid === speaker ? index : 0));
}

/** A stop ends a detached session, which may have had the only copy of a message. From then on that message is owed
 *  like one to a user who was away. */
function afterStop(message: Message, stop: Step, { sessions }: Rest): Message {
  const isLost = ({ user, client, state }: Session) =>
    user === message.user && state === 'detached' && ends(stop, client);
  return sessions.some(isLost) ? { ...message, steady: [], willing: [], hasRaced: true } : message;
}

/** Where a server can't be stopped, its clients log out instead. */
const withoutStop = (step: Step): Step[] =>
  step.does === 'stop' ? CLIENTS.filter((by) => ends(step, by)).map((by) => ({ by, does: 'close' })) : [step];

export interface PlayOptions extends ServersOptions {
  /** What a client does in a last round after those of the history, given its latest session. */
  readonly lastStep: (session: Session) => 'logIn' | 'replace' | 'close' | undefined;
  readonly atRest: (rest: Rest) => void;
}

/** @returns the last rest
 *  @throws (rejects) what `atRest` or `Servers.settle` throws */
export async function play(history: History, { lastStep, atRest, ...options }: PlayOptions): Promise<Rest> {
  const { traits, contacts = [], rounds } = history;
  const rooms = [...new Set(rounds.flat().flatMap((step) => ('room' in step ? step.room : [])))];
  // Another server need not have subscriptions.
  const subscribers = options.start === undefined ? SUBSCRIBERS : {};
  const start = options.start ?? startServers;
  await using servers = await start(CLIENTS, { ...options, traits, contacts, rooms, subscribers });
  const done: Step[] = [];
  let messages: Message[] = [];
  const speeches: Speech[] = [];
  const nickNow = (client: string): string => nickOf(client, stepsBySession(done, client).length - 1);
  const restOf = (): Rest => ({
    messages,
    speeches,
    sessions: servers.clients.flatMap((client) => sessionsOf(client, done)),
  });
  const lastRound = (rest: Rest): Step[] =>
    CLIENTS.flatMap((by) => {
      const does = lastStep(latestOf(rest, by));
      return does === undefined ? [] : possibleFor({ by, does }, traits[by]);
    });
  for (let number = 0; number <= rounds.length; number += 1) {
    const before = restOf();
    const round = (rounds[number] ?? lastRound(before)).flatMap((step) => (servers.stop ? step : withoutStop(step)));
    for (const [index, step] of round.entries()) {
      done.push(step);
      const [nick, id] = [nickNow(step.by), `s${speeches.length + 1}`];
      if (step.does === 'message') {
        const facts = { ...step, user: bareOf(step.to), sender: nick, ...circumstancesOf(step, before, round) };
        messages.push(...send(servers, step, messages.length).map((each) => ({ ...facts, ...each })));
      } else perform(servers, step, nick, id);
      if (step.does === 'speak') {
        const listeners = listenersOf(step.room, before, round, index).map(nickNow);
        const users = subscribers[step.room] ?? [];
        const owed = listeners.length > 0 || users.includes(bareOf(step.by)) ? users : [];
        const willingNicks = owed.flatMap((to) => circumstancesOf({ by: step.by, to }, before, round).willingNicks);
        speeches.push({ id, listeners, subscribers: owed, willingNicks, isStored: step.content !== 'marker' });
      }
      if (step.does === 'stop') messages = messages.map((message) => afterStop(message, step, before));
    }
    await servers.settle();
    const rest = restOf();
    for (const { stanza, sender } of messages)
      stanza.attrs.from = rest.sessions.find(({ nick }) => nick === sender)?.jid ?? '';
    atRest(rest);
  }
  return restOf();
}
