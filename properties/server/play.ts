/** Plays a history on any server, and judges what became of each message by what its clients hear. What is heard in the act
 *  that sends it is delivered; what is heard later was stored, and so that nothing stays in store everybody logs in once more
 *  at the end. Not here: the same on a core, whose
 *  store can be slow and whose memory can be looked into (world/world.ts). @module */
import type { Element } from 'ltx';
import { deedOf, jidOf, NAMES } from '../arbitrary/history.ts';
import type { Act, AnyDeed, History } from '../arbitrary/history.ts';
import { turnsOf } from '../arbitrary/turns.ts';
import type { Turn } from '../arbitrary/turns.ts';
import type { MessageFate, Run, SentMessage, Shown } from '../world/run.ts';
import { stanzaOf } from '../world/stanza.ts';
import { Client, isAway } from './client.ts';
import type { SessionState } from './client.ts';
import { answersIn, isInside, isWayOut, joinOf } from './optional.ts';
import type { ServerOffers, TestedServer } from './tested-server.ts';

/** After this time everything that an act brings about has come. */
export const settleMs = 100;
/** How often that time may pass before a room has answered. */
const roomRounds = 100;
/** A longer time passes in parts of this length, between which clients answer the server's requests. */
const partMs = 1_000;
/** How long a silent room may hold a stream. */
const longestDrainMs = 10_000;
/** The resource of those who log in at the end to see what was stored. */
const collector = 'collector';
/** What every history ends with. */
export const ending =
  'each account connects as collector and sends presence; then every stream is closed, one after the other';

/** The rest after an act. */
export interface Moment {
  readonly deed: Turn['deed'];
  /** How many messages have been sent so far. */
  readonly sent: number;
  /** All sessions so far, each at its place in the run. */
  readonly sessions: readonly SessionState[];
}

/** A run, with what its clients knew after each act. */
export interface PlayedRun extends Run {
  readonly moments: readonly Moment[];
  readonly offers: ServerOffers;
}

/** The accounts that have a part in a history: they connect, or something is sent to them. At the end each logs in once more. */
export function partakersOf(history: History): readonly string[] {
  const accounts = turnsOf(history).flatMap(({ act, deed }) => [act.by.name, 'to' in deed && deed.to.split('@')[0]]);
  return NAMES.filter((name) => accounts.includes(name));
}

/** Plays a history to its end.
 *  @param server is stopped afterwards, whatever happens
 *  @param room directed presence goes to this room, and each act waits for its answer */
export async function playOn(server: TestedServer, history: History, room?: string): Promise<PlayedRun> {
  const play = new Play(server, room);
  try {
    return await play.run(history);
  } finally {
    await server.stop?.();
  }
}

class Play {
  readonly #server: TestedServer;
  readonly #offers: ServerOffers;
  readonly #room: string | undefined;
  readonly #isRoomSilent: boolean;
  readonly #sessions: Client[] = [];
  /** The sessions that are connected, or can resume. */
  readonly #live = new Map<string, Client>();
  readonly #moments: Moment[] = [];
  readonly #messages: SentMessage[] = [];
  readonly #steps: Shown[][] = [];
  #shown: Shown[] = [];
  /** By the id of a message. */
  readonly #fates = new Map<string, MessageFate['fate'][]>();
  /** The ids of the messages that an available resource has had. */
  readonly #seen = new Set<string>();
  /** How many messages had been sent before the act at hand. */
  #sentBefore = 0;

  constructor(server: TestedServer, room?: string) {
    this.#room = room;
    this.#server = server;
    this.#offers = server.offers ?? {};
    this.#isRoomSilent = room !== undefined && room === this.#offers.silentRoom?.toLowerCase();
  }

  async run(history: History): Promise<PlayedRun> {
    for (const act of history) await this.#step(() => this.#act(act));
    const endLabels: string[] = [];
    const end = (label: string, act: () => Promise<AnyDeed>): Promise<void> => (endLabels.push(label), this.#step(act));
    const close = (session: Client): Promise<void> =>
      end(`${session.jid.replace('@localhost', '')} closes its stream`, () => this.#close(session));
    if (this.#sessions.some(isAway)) await end('time passes, and nobody can come back any more', () => this.#wait());
    for (const name of partakersOf(history))
      await end(`${name}/${collector} connects, and becomes available`, () => this.#collect(name));
    const last = [...this.#live.values()].at(-1);
    for (const session of [...this.#live.values()]) if (session !== last) await close(session);
    const heardByLast = last && { jid: last.jid, heard: [...last.heard] };
    if (last !== undefined) await close(last);
    return {
      sessions: this.#sessions,
      last: heardByLast,
      fates: this.#messages.flatMap((message, index) => this.#fatesOf(message, String(index + 1))),
      messages: this.#messages,
      steps: this.#steps,
      endLabels,
      moments: this.#moments,
      offers: this.#offers,
    };
  }

  /** @param act returns what was really done */
  async #step(act: () => Promise<Turn['deed']>): Promise<void> {
    this.#sentBefore = this.#messages.length;
    const deed = await act();
    await this.#server.advance(settleMs);
    this.#steps.push(this.#shown);
    this.#shown = [];
    this.#moments.push({ deed, sent: this.#messages.length, sessions: this.#sessions.map((each) => each.snapshot()) });
  }

  async #act(act: Act): Promise<Turn['deed']> {
    const deed = deedOf(act);
    // The store of a server is its own affair: here it answers when it likes.
    if (deed.do === 'hold' || deed.do === 'answer') return deed;
    if (deed.do === 'wait') return this.#wait();
    const jid = jidOf(act.by);
    const session = this.#live.get(jid);
    if (session === undefined) await this.#connect(jid);
    else if (deed.do === 'replace') await this.#replace(session);
    else if (isAway(session)) await this.#resume(session);
    else {
      if (this.#room === undefined) await this.#do(session, deed, act.by.name);
      else await this.#visit(session, deed, act.by.name, this.#room);
      return deed;
    }
    return { do: 'connect' };
  }

  async #visit(session: Client, deed: AnyDeed, name: string, room: string): Promise<void> {
    const before = answersIn(session.heard, room);
    // Rooms differ in whether they answer a second join, or a leave of somebody who is not there.
    if (deed.do === 'directed' && deed.isAvailable === isInside(before)) return;
    const isJoin = deed.do === 'directed' && deed.isAvailable;
    await (isJoin ? session.send(joinOf(deed.to)) : this.#do(session, deed, name));
    if (deed.do === 'close' || !(isJoin || (isWayOut(deed) && isInside(before) && !this.#isRoomSilent))) return;
    await this.#advanceUntil(() => answersIn(session.heard, room).length > before.length);
  }

  async #advanceUntil(isDone: () => boolean): Promise<void> {
    const [rounds, ms] = this.#isRoomSilent ? [longestDrainMs / partMs, partMs] : [roomRounds, settleMs];
    if (this.#isRoomSilent && !isDone()) await this.#server.advance(settleMs);
    for (let round = 0; round < rounds && !isDone(); round += 1) await this.#server.advance(ms);
  }

  async #do(session: Client, deed: AnyDeed, name: string): Promise<void> {
    if (deed.do === 'close') return void (await this.#close(session));
    if (deed.do === 'stall' || deed.do === 'enable' || deed.do === 'acknowledge') return session[deed.do]();
    if (deed.do === 'cut') {
      await session.cut();
      return void (isAway(session) || this.#live.delete(session.jid));
    }
    if (deed.do === 'message') this.#messages.push({ by: session.jid, to: deed.to, type: deed.type });
    await session.perform(deed, stanzaOf(deed, this.#messages.length, name));
  }

  async #connect(jid: string): Promise<Client> {
    const session = new Client(this.#server, jid, (item, xml) => {
      this.#shown.push({ to: jid, what: xml });
      if (item !== 'closed' && item.name === 'message') this.#note(jid, item);
    });
    await session.connect();
    this.#sessions.push(session);
    this.#live.set(jid, session);
    return session;
  }

  async #collect(name: string): Promise<AnyDeed> {
    const deed = { do: 'available', priority: 0 } as const;
    await (await this.#connect(`${name}@localhost/${collector}`)).perform(deed, ['<presence/>']);
    return deed;
  }

  /** The old connection ends last, so that a server which takes its end for that of the new session is noticed. */
  async #replace(former: Client): Promise<void> {
    const isReading = !isAway(former);
    former.state = 'replaced';
    await this.#connect(former.jid);
    if (isReading) await this.#advanceUntil(() => former.heard.includes('closed'));
    await former.release();
  }

  async #resume(session: Client): Promise<void> {
    const former = await session.resume();
    await this.#server.advance(settleMs);
    await former?.cut();
  }

  /** Lets all sessions expire that could resume, and then the wait for stored messages. */
  async #wait(): Promise<AnyDeed> {
    const away = this.#sessions.filter(isAway);
    for (const session of away) {
      session.state = 'expired';
      this.#live.delete(session.jid);
      await session.release();
    }
    // The server's timers start only once it has noticed the end of these connections.
    await this.#server.advance(settleMs);
    const { offlineWaitMs = 0, resumptionMs = 0 } = this.#offers;
    for (let left = offlineWaitMs + (away.length > 0 ? resumptionMs : 0); left > 0; left -= partMs) {
      for (const session of this.#live.values()) await session.answerRequests();
      await this.#server.advance(partMs);
    }
    return { do: 'wait' };
  }

  async #close(session: Client): Promise<AnyDeed> {
    this.#live.delete(session.jid);
    await session.close();
    if (this.#room !== undefined) await this.#advanceUntil(() => session.heard.includes('closed'));
    return { do: 'close' };
  }

  #note(jid: string, { attrs: { id = '', type } }: Element): void {
    const isBack = type === 'error';
    if (isBack && this.#messages[Number(id) - 1]?.by !== jid) return;
    const fates = this.#fates.get(id) ?? [];
    this.#fates.set(id, fates);
    const fate = isBack ? 'bounced' : Number(id) > this.#sentBefore ? 'delivered' : 'stored';
    if (fate === 'delivered' && this.#live.get(jid)?.priority !== undefined) this.#seen.add(id);
    // A server may keep what only resources that had not shown themselves have had, for the first one that does.
    if (fate === 'stored' && fates.includes('delivered') && !this.#seen.has(id)) return;
    // It may be delivered to many, and goes back once.
    if (isBack || !fates.includes(fate)) fates.push(fate);
  }

  /** What became of a message, as far as anybody has heard. That a headline was dropped can't be told from its being
   *  lost, and it may be (RFC 6121 §8.5.2.2.1). */
  #fatesOf({ type }: SentMessage, id: string): readonly MessageFate[] {
    const fates = this.#fates.get(id) ?? (type === 'headline' ? ['dropped' as const] : []);
    return fates.map((fate) => ({ id, type, fate }));
  }
}
