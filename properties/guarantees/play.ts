/** Plays a history, and tells at each rest what the clients have sent and read. Nothing is judged here. @module */
import { bareOf } from '../../src/judges/presence.ts';
import type { Client, Stream, Trait } from './client.ts';
import { isIncident } from './deployments/incidents.ts';
import { lowestLimitsOf } from './deployments/limits.ts';
import type { Deployment } from './deployments/parts.ts';
import { takesSubscribers } from './deployments/room-options.ts';
import { CELL, CLIENTS, SUBSCRIBERS, domainOf, possibleFor } from './history.ts';
import type { History, MessageStep, Step } from './history.ts';
import { startServers } from './servers.ts';
import type { ServersOptions } from './servers.ts';
import { onStanzaHosts } from './stanza-host/hosts.ts';
import { AT_LOGIN, ends, outcomesOf, stateAfter, statusOf, stepsBySession } from './status.ts';
import type { Outcome, State, Status } from './status.ts';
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
  /** What its client has done in it, and the incidents meanwhile. */
  readonly steps: readonly Outcome[];
  readonly state: State;
  /** It was detached, and has ended before it could read all that had waited for it. */
  readonly isCutShort: boolean;
  /** It has ended along with another session of its server, and only one route may drain there. */
  readonly mayBeDisplaced: boolean;
  readonly hasBeenAvailable: boolean;
  readonly hasEverOptedOut: boolean;
}

/** A message that a client has sent. */
export interface Message extends MessageStep, Sent {
  readonly user: string;
  /** The nick of the session that has sent it, or the address of a backend. */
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
  /** The session that it names has since ended without a connection, or without one that takes messages. */
  readonly isAddresseeLost?: boolean;
  /** The user's clients that logged out over BOSH in that round. */
  readonly terminating?: readonly string[];
  /** The user's clients that were inactive, and those that were detached, at some time of that round. */
  readonly inactive: readonly string[];
  readonly cut: readonly string[];
}

/** What a client has said in a room, to all or to one, or what an administrator has announced. */
export interface Speech {
  readonly id: string;
  readonly isAnnouncement?: boolean;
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
  readonly deployment: Deployment;
  readonly hasPlugins: boolean;
  readonly messages: readonly Message[];
  readonly speeches: readonly Speech[];
  readonly sessions: readonly Session[];
}

export const isOver = ({ state }: Session): boolean => state !== 'connected' && state !== 'detached';
const latestOf = ({ sessions }: Rest, jid: string) => sessions.findLast(({ client }) => client === jid) as Session;
const nickOf = (client: string, session: number): string => `${client.replace(/@.*\//, '-')}-${session}`;

/** The nicks of the sessions that have ended in these two ways. */
type Ends = Readonly<Record<'cutShort' | 'crowded', Set<string>>>;

function sessionsOf(client: Client, done: readonly Step[], { cutShort, crowded }: Ends): Session[] {
  return stepsBySession(done, client.jid).map((steps, number) => {
    const stream = client.streams[number];
    if (stream === undefined) throw new Error(`${client.jid} still has a session that should have ended`);
    return {
      ...stream,
      client: client.jid,
      traits: client.traits,
      user: bareOf(client.jid),
      nick: nickOf(client.jid, number),
      steps,
      state: stateAfter(steps),
      mayBeDisplaced: crowded.has(nickOf(client.jid, number)),
      isCutShort: cutShort.has(nickOf(client.jid, number)),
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

/** The detached sessions that a step ends before they have read what waits for them. Their own steps do so only if
 *  that takes several pages. */
const endedUnread = (step: Step, { sessions, deployment }: Rest): Session[] =>
  isIncident(step) || deployment.includes('pages')
    ? sessions.filter(({ client, state }) => state === 'detached' && ends(step, client))
    : [];

/** Such a session may have had the only copy of a message. That is then owed like one to a user who was away. */
const afterEndOf = ({ user, client }: Session, message: Message): Message =>
  user === message.user
    ? { ...message, steady: [], willing: [], hasRaced: true, ...(client === message.to && { isAddresseeLost: true }) }
    : message;

/** Whether a client logs out over BOSH in a round. The last answers have no messages, since no later request could
 *  confirm them (XEP-0124 §13). */
const terminatesIn = (round: readonly Step[], client: string, traits: History['traits']): boolean =>
  traits[client]?.includes('bosh') === true && round.some(({ by, does }) => by === client && does === 'close');

/** Whether a client logs out in a round in which another session of its server ends. */
const endsAmidOthers = (step: Step, round: readonly Step[]): boolean =>
  step.does === 'close'
  && round.some((other) => other !== step && ends(other, other.by) && domainOf(other.by) === domainOf(step.by));

/** Where a server can't be stopped, its clients log out instead. */
const withoutStop = (step: Step): Step[] =>
  step.does === 'stop' ? CLIENTS.filter((by) => ends(step, by)).map((by) => ({ by, does: 'close' })) : [step];

export interface PlayOptions extends ServersOptions {
  /** What a client does in a last round after those of the history, given its latest session. */
  readonly lastStep: (session: Session) => 'logIn' | 'replace' | 'close' | undefined;
  readonly atRest: (rest: Rest) => void;
}

/** After this last step each client can take messages, and after the other none has a session. */
export const comeBack: PlayOptions['lastStep'] = ({ hasOptedOut }) => (hasOptedOut ? 'replace' : 'logIn');
export const logOut: PlayOptions['lastStep'] = (session) => (isOver(session) ? undefined : 'close');

/** What a history needs of its servers. */
function setupOf(history: History, options: ServersOptions) {
  const { traits, contacts = [], deployment = [], rooms: roomSetup } = history;
  const steps = history.rounds.flat();
  const start = options.start ?? (deployment.includes('stanzaHost') ? onStanzaHosts() : startServers);
  const rooms = [...new Set(steps.flatMap((step) => ('room' in step && step.room !== CELL ? step.room : [])))];
  const backends = [
    ...new Set(steps.flatMap(({ by, does }) => (does === 'message' && !CLIENTS.includes(by) ? by : []))),
  ];
  // Another server need not have subscriptions.
  const subscribers = start === startServers && takesSubscribers(roomSetup) ? SUBSCRIBERS : {};
  const config = { ...(deployment.includes('lowest') && lowestLimitsOf(history)), ...options.config };
  return { ...options, start, traits, contacts, deployment, rooms, roomSetup, backends, subscribers, config };
}

/** @returns the last rest
 *  @throws (rejects) what `atRest` or `Servers.settle` throws */
export async function play(history: History, { lastStep, atRest, ...options }: PlayOptions): Promise<Rest> {
  const setup = setupOf(history, options);
  const [{ rounds }, { traits, deployment, subscribers }] = [history, setup];
  await using servers = await setup.start(CLIENTS, setup);
  const done: Step[] = [];
  let messages: Message[] = [];
  const speeches: Speech[] = [];
  const ended: Ends = { cutShort: new Set(), crowded: new Set() };
  const nickNow = (by: string, ...next: Step[]): string =>
    CLIENTS.includes(by) ? nickOf(by, stepsBySession([...done, ...next], by).length - 1) : by;
  const restOf = (): Rest => ({
    deployment,
    hasPlugins: Boolean(options.plugins?.length),
    messages,
    speeches,
    sessions: servers.clients.flatMap((client) => sessionsOf(client, done, ended)),
  });
  const lastRound = (rest: Rest): Step[] =>
    CLIENTS.flatMap((by) => {
      const does = lastStep(latestOf(rest, by));
      return does === undefined ? [] : possibleFor({ by, does }, traits[by]);
    });
  for (let number = 0; number <= rounds.length; number += 1) {
    const before = restOf();
    const round = (rounds[number] ?? lastRound(before)).flatMap((step) => (servers.stop ? step : withoutStop(step)));
    // A round of the sweep has hundreds of messages with the same two addresses.
    const known = new Map<string, ReturnType<typeof circumstancesOf>>();
    let nick = '';
    for (const [index, step] of round.entries()) {
      if (deployment.includes('draining') && endsAmidOthers(step, round)) ended.crowded.add(nickNow(step.by, step));
      done.push(step);
      const isSameWriter = [step, round[index - 1]].every((each) => each?.does === 'message' && each.by === step.by);
      if (!isSameWriter) nick = nickNow(step.by);
      const id = `s${speeches.length + 1}`;
      if (step.does === 'message') {
        const amid = known.getOrInsertComputed(`${step.by} ${step.to}`, () => circumstancesOf(step, before, round));
        const facts = { ...step, user: bareOf(step.to), sender: nick, ...amid };
        const terminating = CLIENTS.filter((each) => bareOf(each) === facts.user && terminatesIn(round, each, traits));
        const lost = { terminating, ...(terminatesIn(round, step.to, traits) && { isAddresseeLost: true }) };
        messages.push(...send(servers, step, messages.length).map((each) => ({ ...facts, ...lost, ...each })));
      } else perform(servers, step, nickNow, id);
      if (step.does === 'speak') {
        const listeners = listenersOf(step.room, before, round, index).map((each) => nickNow(each));
        const users = subscribers[step.room] ?? [];
        const owed = listeners.length > 0 || users.includes(bareOf(step.by)) ? users : [];
        const willingNicks = owed.flatMap((to) => circumstancesOf({ by: step.by, to }, before, round).willingNicks);
        speeches.push({ id, listeners, subscribers: owed, willingNicks, isStored: step.content !== 'marker' });
      }
      const unsubscribed = { id, subscribers: [], willingNicks: [], isStored: false };
      if (step.does === 'whisper') {
        const stays = listenersOf(step.room, before, round, index).includes(step.to);
        speeches.push({ ...unsubscribed, listeners: stays ? [nickNow(step.to)] : [] });
      }
      if (step.does === 'announce') {
        const open = before.sessions.filter((each) => !isOver(each) && domainOf(each.user) === step.by);
        speeches.push({ ...unsubscribed, listeners: open.map((each) => each.nick), isAnnouncement: true });
      }
    }
    for (const session of round.flatMap((step) => endedUnread(step, before))) {
      ended.cutShort.add(session.nick);
      messages = messages.map((message) => afterEndOf(session, message));
    }
    await servers.settle();
    const rest = restOf();
    for (const { stanza, sender } of messages)
      stanza.attrs.from = rest.sessions.find(({ nick }) => nick === sender)?.jid ?? sender;
    atRest(rest);
  }
  return restOf();
}
