/** Plays a history, and tells at each rest what the clients have sent and read. Nothing is judged here. @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import { addressOf, roomOf } from '../../src/core/traces/stanza-words.ts';
import { NS } from '../../src/core/xml/namespaces.ts';
import { bareOf } from '../../src/judges/presence.ts';
import type { Client, Stream } from './client.ts';
import { CLIENTS, optsOut } from './history.ts';
import type { History, MessageStep, Step } from './history.ts';
import { startServers } from './servers.ts';
import type { Servers, ServersOptions } from './servers.ts';

const BURST = { messages: 5, characters: 20_000 };

/** Hides presence from all but rooms (XEP-0126). */
const INVISIBLE = ['rooms.verona.test', 'rooms.mantua.test', 'gateway.mantua.test']
  .map((domain, order) => `<item type="jid" value="${domain}" action="allow" order="${order}"/>`)
  .concat('<item action="deny" order="9"><presence-out/></item>')
  .join('');

/** One connected resource, from its login to its end. */
export interface Session extends Stream {
  /** The client's name in the history, and the full JID that the server has bound. */
  readonly client: string;
  readonly jid: string;
  readonly user: string;
  /** No other session has it, so a room's late answer to a former session is told from one to this. */
  readonly nick: string;
  /** What its client has done in it. The last may be `close` or `replace`. */
  readonly steps: readonly Step[];
  /** `detached`: it has lost its connection, and has not resumed yet. */
  readonly state: 'connected' | 'detached' | 'closed' | 'replaced';
  /** Whether it has a negative priority now, and whether it has had one at any time. */
  readonly hasOptedOut: boolean;
  readonly hasEverOptedOut: boolean;
}

/** A message that a client has sent. */
export interface Message extends MessageStep {
  /** Messages are counted from 1; the id of the first is `m1`. */
  readonly number: number;
  readonly id: string;
  readonly user: string;
  /** The nick of the session that has sent it. */
  readonly sender: string;
  /** As its recipient must read it, with `from`. */
  readonly stanza: Element;
  /** The user's clients that had one session throughout the message's round, and those of them without an opt-out. */
  readonly steady: readonly string[];
  readonly willing: readonly string[];
  /** In that round a session of the user began, ended or was detached, or changed its opt-out. */
  readonly hasRaced: boolean;
}

/** All that has happened before a rest. */
export interface Rest {
  readonly messages: readonly Message[];
  readonly sessions: readonly Session[];
}

const isEnd = (step: Step | undefined): boolean => step?.does === 'close' || step?.does === 'replace';
const nickOf = (client: string, session: number): string => `${client.replace(/@.*\//, '-')}-${session}`;

/** The steps of a client, session by session. A replacement begins the next session at once. */
function stepsBySession(steps: readonly Step[], client: string): Step[][] {
  const sessions: Step[][] = [[]];
  for (const step of steps.filter(({ by }) => by === client)) {
    if (isEnd(sessions.at(-1)?.at(-1))) sessions.push([]);
    sessions.at(-1)?.push(step);
    if (step.does === 'replace') sessions.push([]);
  }
  return sessions;
}

function sessionsOf(client: Client, done: readonly Step[]): Session[] {
  const states = { close: 'closed', replace: 'replaced', disconnect: 'detached' } as const;
  return stepsBySession(done, client.jid).map((steps, number) => ({
    ...(client.streams[number] as Stream),
    client: client.jid,
    jid: client.address,
    user: bareOf(client.jid),
    nick: nickOf(client.jid, number),
    steps,
    state: (states as Partial<Record<string, Session['state']>>)[steps.at(-1)?.does ?? ''] ?? 'connected',
    hasOptedOut: steps.reduce(optsOut, false),
    hasEverOptedOut: steps.some((step) => optsOut(false, step)),
  }));
}

/** What the sessions of a user go through in a round. */
function circumstancesOf(user: string, before: Rest, round: readonly Step[]) {
  const clients = CLIENTS.filter((jid) => bareOf(jid) === user).map((jid) => {
    const { state, hasOptedOut } = before.sessions.findLast(({ client }) => client === jid) as Session;
    const steps = round.filter(({ by }) => by === jid);
    const isSteady = state !== 'closed' && !steps.some(isEnd);
    const changesOptOut = steps.some((step) => optsOut(hasOptedOut, step) !== hasOptedOut);
    const isAway = state === 'closed' && steps.length === 0;
    return {
      jid,
      isSteady,
      isWilling: isSteady && !hasOptedOut && !changesOptOut,
      isCalm: isAway || (isSteady && !changesOptOut),
    };
  });
  return {
    steady: clients.filter(({ isSteady }) => isSteady).map(({ jid }) => jid),
    willing: clients.filter(({ isWilling }) => isWilling).map(({ jid }) => jid),
    hasRaced: !clients.every(({ isCalm }) => isCalm),
  };
}

function xmlOf({ type, content }: MessageStep, id: string, to: string): string {
  const body = `<body>${id} &lt;è&gt; 🌹${content === 'burst' ? 'x'.repeat(BURST.characters) : ''}</body>`;
  const hint = content === 'no-store' ? `<no-store xmlns="${NS.hints}"/>` : '';
  const error = type === 'error' ? `<error type="cancel"><gone xmlns="${NS.stanzas}"/></error>` : '';
  const extension = '<seal xmlns="urn:example:seal" wax="red"/>';
  return `<message to="${to}" type="${type}" id="${id}">${body}${extension}${hint}${error}</message>`;
}

function perform(client: Client, step: Exclude<Step, MessageStep>, nick: string): void {
  const privacy = (id: string, xml: string): void =>
    client.send(`<iq type="set" id="${id}"><query xmlns="${NS.privacy}">${xml}</query></iq>`, '');
  switch (step.does) {
    case 'available':
      return client.send(`<presence><priority>${step.priority}</priority></presence>`);
    case 'unavailable':
      return client.send('<presence type="unavailable"/>');
    case 'invisible':
      client.send('<presence type="unavailable"/>', 'goes invisible');
      privacy('list', `<list name="invisible">${INVISIBLE}</list>`);
      privacy('activate', '<active name="invisible"/>');
      return client.send('<presence/>', '');
    case 'join':
      return client.send(`<presence to="${step.room}/${nick}"><x xmlns="${NS.muc}"/></presence>`);
    case 'leave':
      return client.send(`<presence to="${step.room}/${nick}" type="unavailable"/>`, `leaves ${roomOf(step.room)}`);
    case 'active':
    case 'inactive':
      return client.indicate(step.does);
    default:
      return client[step.does]();
  }
}

function wordsOf({ to, type, content }: MessageStep, number: number): string {
  const what = content === 'burst' ? `the long messages m${number} to m${number + BURST.messages - 1}` : `m${number}`;
  const details = [...(type === 'chat' ? [] : [`type ${type}`]), ...(content === 'no-store' ? [content] : [])];
  return `writes ${what} to ${addressOf(to)}${details.length > 0 ? ` (${details.join(', ')})` : ''}`;
}

/** Sends the messages of a step, whose ids go on from a number. */
function send(servers: Servers, step: MessageStep, count: number): Pick<Message, 'number' | 'id' | 'stanza'>[] {
  const client = servers.client(step.by);
  const to = CLIENTS.includes(step.to) ? servers.client(step.to).address : step.to;
  return Array.from({ length: step.content === 'burst' ? BURST.messages : 1 }, (_, index) => {
    const number = count + index + 1;
    const id = `m${number}`;
    const xml = xmlOf(step, id, to);
    client.send(xml, index === 0 ? wordsOf(step, number) : '');
    const stanza = parse(xml);
    stanza.attrs.from = client.address;
    return { number, id, stanza };
  });
}

export interface PlayOptions extends ServersOptions {
  /** What a client does in a last round after those of the history, given its latest session. */
  readonly lastStep: (session: Session) => 'logIn' | 'replace' | 'close' | undefined;
  readonly atRest: (rest: Rest) => void;
}

/** @returns the last rest
 *  @throws (rejects) what `atRest` or `Servers.settle` throws */
export async function play({ traits, rounds }: History, { lastStep, atRest, ...options }: PlayOptions): Promise<Rest> {
  const rooms = [...new Set(rounds.flat().flatMap((step) => ('room' in step ? step.room : [])))];
  await using servers = await (options.start ?? startServers)(CLIENTS, { ...options, traits, rooms });
  const done: Step[] = [];
  const messages: Message[] = [];
  const restOf = (): Rest => ({ messages, sessions: servers.clients.flatMap((client) => sessionsOf(client, done)) });
  const lastRound = ({ sessions }: Rest): Step[] =>
    CLIENTS.flatMap((by) => {
      const does = lastStep(sessions.findLast(({ client }) => client === by) as Session);
      return does === undefined ? [] : { by, does };
    });
  for (let number = 0; number <= rounds.length; number += 1) {
    const before = restOf();
    const round = rounds[number] ?? lastRound(before);
    for (const step of round) {
      done.push(step);
      const nick = nickOf(step.by, stepsBySession(done, step.by).length - 1);
      if (step.does !== 'message') perform(servers.client(step.by), step, nick);
      else {
        const user = bareOf(step.to);
        const facts = { ...step, user, sender: nick, ...circumstancesOf(user, before, round) };
        messages.push(...send(servers, step, messages.length).map((each) => ({ ...facts, ...each })));
      }
    }
    await servers.settle();
    atRest(restOf());
  }
  return restOf();
}
