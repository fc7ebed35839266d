/** Plays a history on any server, and judges what became of each message by what its clients hear. What is heard in the act
 *  that sends it is delivered; what is heard later was stored, and so that nothing stays in store everybody logs in once more
 *  at the end. Not here: the same on a core, whose
 *  store can be slow and whose memory can be looked into (random/world/world.ts). @module */
import type { Element } from 'ltx';
import { bareOf } from '../../../src/judges/presence.ts';
import { isRacing, jidOf, NAMES } from '../../random/arbitrary/history.ts';
import type { Act, Deed, History } from '../../random/arbitrary/history.ts';
import { turnsOf } from '../../random/arbitrary/turns.ts';
import type { Turn } from '../../random/arbitrary/turns.ts';
import type { MessageFate, Run, SentMessage, Shown } from '../../random/world/run.ts';
import { stanzaOf } from '../../random/world/stanza.ts';
import { Client, isAway, rosterGet } from './client.ts';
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
/** How long a server may take to read a burst. */
const longestBurstMs = 60_000;
/** So many messages of a burst go between two waits for a server behind sockets. */
const burstPart = 15;
/** The resource of those who log in at the end to see what was stored. */
export const collector = 'collector';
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

/** How to wait for a server whose `advance` may return while messages still wait for its store. */
export interface Patience {
  /** The ids of the messages that are due in the act that sends them. */
  readonly due: ReadonlySet<number>;
  /** An account that still lacks a message at the end logs in a second time. */
  readonly looksTwice: boolean;
  /** Whether the clients have all that they wait for, before they close their streams at the end. */
  hasAllCome(sessions: Run['sessions']): boolean;
  /** Waits for a condition, up to a limit. */
  until(hasCome: () => boolean): Promise<void>;
}

/** The kinds of message that a server stores or returns, and never drops (RFC 6121 §8.5). */
export const isStorable = ({ to, type }: { readonly to: string; readonly type: string }): boolean =>
  type === 'chat' || (type === 'normal' && to === bareOf(to));

/** The accounts that have a part in a history: they connect, or something is sent to them. At the end each logs in once more. */
export function partakersOf(history: History): readonly string[] {
  const accounts = turnsOf(history).flatMap(({ act, deed }) => [act.by.name, 'to' in deed && deed.to.split('@')[0]]);
  return NAMES.filter((name) => accounts.includes(name));
}

/** Plays a history to its end.
 *  @param server is stopped afterwards, whatever happens
 *  @param room directed presence goes to this room, and each act waits for its answer */
export async function playOn(
  server: TestedServer,
  history: History,
  room?: string,
  patience?: Patience,
): Promise<PlayedRun> {
  const play = new Play(server, room, patience);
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
  readonly #patience: Patience | undefined;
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
  /** By the id of a message: the sessions that were available at its sending, and have not heard it. */
  readonly #candidates = new Map<string, Set<Client>>();
  /** How many messages had been sent before the act at hand. */
  #sentBefore = 0;

  constructor(server: TestedServer, room?: string, patience?: Patience) {
    this.#patience = patience;
    this.#room = room;
    this.#server = server;
    this.#offers = server.offers ?? {};
    this.#isRoomSilent = room !== undefined && room === this.#offers.silentRoom?.toLowerCase();
  }

  async run(history: History): Promise<PlayedRun> {
    for (const act of history) await this.#step(() => this.#act(act), isRacing(act));
    const endLabels: string[] = [];
    const end = (label: string, act: () => Promise<Deed>): Promise<void> => (endLabels.push(label), this.#step(act));
    const close = (session: Client): Promise<void> =>
      end(`${session.jid.replace('@localhost', '')} closes its stream`, () => this.#close(session));
    if (this.#sessions.some(isAway)) await end('time passes, and nobody can come back any more', () => this.#wait());
    for (const name of partakersOf(history)) {
      const jid = `${name}@localhost/${collector}`;
      const collect = () => end(`${name}/${collector} connects, and becomes available`, () => this.#collect(jid));
      await collect();
      if (this.#patience?.looksTwice !== true || this.#missingAt(jid) === 0) continue;
      await close(this.#live.get(jid) as Client);
      await collect();
    }
    await this.#patience?.until(() => this.#patience?.hasAllCome(this.#sessions) !== false);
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

  /** @param act returns what was really done
   *  @param races the next act follows at once, so there is no rest to judge */
  async #step(act: () => Promise<Turn['deed']>, races = false): Promise<void> {
    this.#sentBefore = this.#messages.length;
    const deed = await act();
    if (!races) await this.#server.advance(settleMs);
    const id = this.#messages.length;
    if (deed.do === 'message' && this.#patience?.due.has(id))
      await this.#patience.until(() => this.#fates.has(String(id)));
    this.#steps.push(this.#shown);
    this.#shown = [];
    if (races) return;
    this.#moments.push({ deed, sent: this.#messages.length, sessions: this.#sessions.map((each) => each.snapshot()) });
  }

  async #act(act: Act): Promise<Turn['deed']> {
    const deed = act.deed;
    // The store of a server is its own affair: here it answers when it likes.
    if (deed.do === 'hold' || deed.do === 'answer') return deed;
    if (deed.do === 'wait') return this.#wait();
    if (deed.do === 'restart') return this.#restart();
    const jid = jidOf(act.by);
    const session = this.#live.get(jid);
    if (deed.do === 'late' || deed.do === 'resumeAndStall') {
      if (session === undefined || !isAway(session)) return deed;
      await (deed.do === 'late' ? session.sendLate(deed.what) : this.#resume(session, true));
      return deed;
    }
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

  async #visit(session: Client, deed: Deed, name: string, room: string): Promise<void> {
    const before = answersIn(session.heard, room);
    // Rooms differ in whether they answer a second join, or a leave of somebody who is not there.
    if (deed.do === 'directed' && deed.isAvailable === isInside(before)) return;
    const isJoin = deed.do === 'directed' && deed.isAvailable;
    await (isJoin ? session.send(joinOf(deed.to)) : this.#do(session, deed, name));
    if (deed.do === 'close' || !(isJoin || (isWayOut(deed) && isInside(before) && !this.#isRoomSilent))) return;
    await this.#advanceUntil(() => answersIn(session.heard, room).length > before.length);
  }

  async #advanceUntil(isDone: () => boolean): Promise<void> {
    if (this.#patience !== undefined) {
      await this.#server.advance(settleMs);
      return this.#patience.until(isDone);
    }
    const [rounds, ms] = this.#isRoomSilent ? [longestDrainMs / partMs, partMs] : [roomRounds, settleMs];
    if (this.#isRoomSilent && !isDone()) await this.#server.advance(settleMs);
    for (let round = 0; round < rounds && !isDone(); round += 1) await this.#server.advance(ms);
  }

  async #do(session: Client, deed: Deed, name: string): Promise<void> {
    if (deed.do === 'close') return void (await this.#close(session));
    if (deed.do === 'stall' || deed.do === 'enable' || deed.do === 'acknowledge') return session[deed.do]();
    if (deed.do === 'cut') {
      await session.cut();
      return void (isAway(session) || this.#live.delete(session.jid));
    }
    if (deed.do === 'burst') return this.#burst(session, deed, name);
    if (deed.do === 'message') {
      const id = this.#messages.push({ by: session.jid, to: deed.to, type: deed.type });
      this.#candidates.set(String(id), new Set([...this.#live.values()].filter(({ priority = -1 }) => priority >= 0)));
    }
    await session.perform(deed, stanzaOf(deed, this.#messages.length, name), this.#messages.length);
    if (deed.do === 'available' && deed.priority >= 0) await this.#awaitStored(session.jid);
  }

  /** A server may limit the rate of a client, so the burst lasts until a request behind it is answered. */
  async #burst(session: Client, { to, count }: { to: string; count: number }, name: string): Promise<void> {
    for (let sent = 1; sent <= count; sent += 1) {
      await this.#do(session, { do: 'message', to, type: 'chat' }, name);
      // There `advance` is such a request, which would time out behind the whole burst.
      if (this.#patience !== undefined && sent % burstPart === 0) await this.#server.advance(settleMs);
    }
    if (this.#patience !== undefined) return;
    const id = `after-${this.#messages.length}`;
    await session.send(rosterGet(id));
    const isAnswered = (): boolean => session.heard.some((item) => item !== 'closed' && item.attrs.id === id);
    await this.#server.advance(settleMs);
    for (let ms = 0; ms < longestBurstMs && !isAnswered(); ms += partMs) await this.#server.advance(partMs);
  }

  /** How many messages for an account nobody has heard, although they are due or can be stored. */
  #missingAt(jid: string): number {
    return this.#messages.filter((message, index) => {
      const isOwed = isStorable(message) || this.#patience?.due.has(index + 1);
      return isOwed && bareOf(message.to) === bareOf(jid) && !this.#fates.has(String(index + 1));
    }).length;
  }

  /** Waits for an account's stored messages as long as they keep coming, where one `advance` may not bring them all. */
  async #awaitStored(jid: string): Promise<void> {
    if (this.#patience === undefined && !this.#moments.some(({ deed }) => deed.do === 'burst')) return;
    for (let before = Infinity, now = this.#missingAt(jid); now > 0 && now < before; now = this.#missingAt(jid)) {
      before = now;
      await this.#advanceUntil(() => this.#missingAt(jid) < before);
    }
  }

  /** The server may have restored sessions, so their time to resume passes too. */
  async #restart(): Promise<Deed> {
    await this.#server.restart?.();
    // What the server has written before its end may still be on its way.
    await this.#server.advance(settleMs);
    for (const session of this.#live.values()) session.abandon();
    this.#live.clear();
    for (let left = this.#offers.resumptionMs ?? 0; left > 0; left -= partMs) await this.#server.advance(partMs);
    return { do: 'restart' };
  }

  async #connect(jid: string): Promise<Client> {
    const session: Client = new Client(this.#server, jid, (item, xml) => {
      this.#shown.push({ to: jid, what: xml });
      if (item !== 'closed' && item.name === 'message') this.#note(session, item);
    });
    await session.connect();
    this.#sessions.push(session);
    this.#live.set(jid, session);
    return session;
  }

  async #collect(jid: string): Promise<Deed> {
    const deed = { do: 'available', priority: 0 } as const;
    await (await this.#connect(jid)).perform(deed, ['<presence/>']);
    await this.#awaitStored(jid);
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

  async #resume(session: Client, stalls = false): Promise<void> {
    const former = await session.resume(stalls);
    await this.#server.advance(settleMs);
    await former?.cut();
  }

  /** Lets all sessions expire that could resume, and then the wait for stored messages. */
  async #wait(): Promise<Deed> {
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
    for (const { jid, priority = 0 } of this.#live.values()) if (priority >= 0) await this.#awaitStored(jid);
    return { do: 'wait' };
  }

  async #close(session: Client): Promise<Deed> {
    this.#live.delete(session.jid);
    await session.close();
    if (this.#room !== undefined) await this.#advanceUntil(() => session.heard.includes('closed'));
    return { do: 'close' };
  }

  #note(session: Client, { attrs: { id = '', type } }: Element): void {
    const { jid } = session;
    const isBack = type === 'error';
    if (isBack && this.#messages[Number(id) - 1]?.by !== jid) return;
    const fates = this.#fates.getOrInsert(id, []);
    const fate = isBack ? 'bounced' : Number(id) > this.#sentBefore ? 'delivered' : 'stored';
    if (fate === 'delivered' && this.#live.get(jid)?.priority !== undefined) this.#seen.add(id);
    // A server may keep what only resources that had not shown themselves have had, for the first one that does.
    if (fate === 'stored' && fates.includes('delivered') && !this.#seen.has(id)) return;
    // The wait for a message ends with its first copy, and that for another session may still be behind the store.
    const isCopy = this.#patience !== undefined && !isBack && this.#candidates.get(id)?.delete(session) === true;
    if (isCopy && fates.includes('delivered')) return;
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
