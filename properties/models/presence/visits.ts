/** T2 for rooms elsewhere that answer late or never. Spec: XEP-0045 §7, RFC 6121 §4.6.3, decisions 0011 and 0024.
 *  Not here: how such a room answers (room.ts), how many a session may visit (places.ts). @module */
import { NS } from '../../../src/core/xml/namespaces.ts';
import { bareOf } from '../../../src/judges/presence.ts';
import type { Presence } from '../../random/presence/people.ts';
import type { Session } from '../../simulator/client/session.ts';
import type { Random } from '../../random/world/random.ts';
import { DRAIN_MS, GATEWAY, patience } from '../cast.ts';
import { someHomes } from '../homes/single-node.ts';
import type { Model } from '../model.ts';
import { Stage } from '../stage.ts';
import { presencesIn, wordsOf } from '../stanzas.ts';
import { Room } from './room.ts';

const NICKS = ['jule', 'jule', 'capulet'];

const isWelcome = ({ type, codes }: Presence): boolean => type === 'available' && codes?.includes('110') === true;

class Visits {
  readonly rooms: readonly Room[];
  readonly #stage: Stage;
  #session: Session;
  /** The client's address in each room of which it has last read that it is in. */
  readonly #believed = new Map<Room, string>();

  constructor(stage: Stage, session: Session, names: readonly string[]) {
    this.#stage = stage;
    this.#session = session;
    this.rooms = names.map((name) => new Room(`${name}@${GATEWAY}`, session.jid));
  }

  /** The client joins, asks again or for another nick, or leaves. */
  async tell(room: Room, type: string, nick: string, isJoin = true): Promise<void> {
    const said = { from: this.#session.jid, to: `${room.jid}/${nick}`, type };
    await this.#stage.send(this.#session, said, isJoin && type === 'available' ? `<x xmlns="${NS.muc}"/>` : '');
    this.#stage.expect('elsewhere', [said]);
    this.#stage.expect(this.#session, []);
    room.read(said, this.#session);
  }

  async hear(words: readonly Presence[]): Promise<void> {
    for (const word of words) await this.#stage.send('elsewhere', word);
    const { run } = this.#stage;
    const read = presencesIn(run.take(this.#session));
    const room = this.rooms.find(({ jid }) => jid === bareOf(words[0]?.from ?? ''));
    // After crossed requests the server can't know whom a welcome is for.
    const isUnclear = room?.isInDoubt === true || room?.occupant?.isUnexpected === true;
    const isPassed = isUnclear && read.length === words.length;
    const isForFormer = room !== undefined && this.#isOfFormer(room);
    const owed = isPassed || !isForFormer ? words : words.filter((word) => !isWelcome(word));
    run.expect(`${this.#session.name} reads`, read.map(wordsOf), owed.map(wordsOf));
    this.#stage.expect('elsewhere', []);
    this.#believe(owed);
  }

  /** Whether a room has a former session in, and owes this one nothing: then its client reads no welcome. */
  #isOfFormer(room: Room): boolean {
    return room.occupant !== undefined && !room.owes(this.#session);
  }

  async hearAll(room: Room, random: Random): Promise<void> {
    while (room.queue.length > 0) await this.hear(room.answer(random));
  }

  async becomeUnavailable(): Promise<void> {
    const { jid, account } = this.#session;
    await this.#stage.send(this.#session, { type: 'unavailable' });
    this.#stage.expect(this.#session, [{ from: jid, to: account, type: 'unavailable' }]);
    this.#expectLeaves();
  }

  /** A room that has not answered an earlier session by then never will, and nothing is kept of it. */
  async wait(random: Random): Promise<void> {
    for (const room of this.rooms) {
      const isOfFormer = [room.occupant, ...room.queue].every((each) => each?.by !== this.#session);
      if (isOfFormer && !room.isInDoubt) Object.assign(room, { queue: [], occupant: undefined });
      await this.hearAll(room, random);
    }
    this.#stage.run.say('time passes');
    await this.#stage.run.rest(DRAIN_MS);
    this.#expectCount();
  }

  /** The route stays for as long as a room owes it a goodbye. If the room is too late, the server says it. */
  async close(random: Random, last: 'deadline' | 'login'): Promise<void> {
    const { run } = this.#stage;
    const session = this.#session;
    await this.#stage.act(`${session.name} closes its stream`, () => session.stream.close());
    this.#expectLeaves();
    // The route takes on no visit any more, so its client must not read that one has begun.
    const awaited = new Set(this.rooms.filter((room) => room.owes(session)));
    for (let answers = random.between(0, 8); ; answers -= 1) {
      for (const room of awaited) if (!room.owes(session)) awaited.delete(room);
      if (this.#isExact) run.expect('the route has closed', session.stream.hasClosingTag, awaited.size === 0);
      const ready = this.rooms.filter(({ queue }) => queue.length > 0);
      if (session.stream.hasClosingTag || answers === 0 || ready.length === 0) break;
      const room = random.pick(ready);
      // A request that has crossed the room's goodbye is answered behind the last one that is awaited.
      const isCrossed = room.occupant === undefined && room.queue[0]?.kind === 'again';
      const words = room.answer(random);
      const isOfFormer = this.#isOfFormer(room);
      room.isInDoubt ||= isCrossed;
      for (const word of words) await this.#stage.send('elsewhere', word);
      const read = presencesIn(run.take(session));
      if (this.#isExact) {
        const passed = words.filter(({ type }) => !isOfFormer || type !== 'available');
        this.#believe(passed);
        const owed = [...passed, ...(session.stream.hasClosingTag ? this.#goodbyesOf(session) : [])];
        run.expect(`${session.name} reads`, read.map(wordsOf), owed.map(wordsOf));
      }
      this.#believe(read);
    }
    if (last === 'login') return this.replace();
    if (!session.stream.hasClosingTag) await run.rest(DRAIN_MS);
    this.#expectGoodbyes(session);
    await run.rest(DRAIN_MS);
    this.#expectCount();
  }

  /** A session that is replaced waits for nobody. */
  async replace(): Promise<void> {
    const former = this.#session;
    const wasOpen = former.stream.state === 'open';
    const session = await this.#stage.logIn(0);
    if (wasOpen) this.#expectLeaves();
    this.#expectGoodbyes(former);
    this.#session = session;
    for (const room of this.rooms) room.isFirstVisit = true;
  }

  get isIdle(): boolean {
    return this.#isExact && this.rooms.every(({ queue, occupant }) => queue.length === 0 && occupant === undefined);
  }

  get #isExact(): boolean {
    return !this.rooms.some(({ isInDoubt }) => isInDoubt);
  }

  #believe(words: readonly Presence[]): void {
    for (const { type, from } of words) {
      const room = this.rooms.find(({ jid }) => jid === bareOf(from));
      if (room === undefined || type === 'error' || from.endsWith('mercutio')) continue;
      if (type === 'available') this.#believed.set(room, from);
      else this.#believed.delete(room);
    }
  }

  /** What the server says for the rooms when the route closes. A welcome may have been meant for a former session. */
  #goodbyesOf(session: Session): Presence[] {
    return this.rooms.flatMap((room) => {
      const from = room.owes(session) ? `${room.jid}/${room.nick}` : this.#believed.get(room);
      return from === undefined ? [] : { from, to: session.jid, type: 'unavailable', codes: ['110', '333'] };
    });
  }

  /** No room is left with a ghost. One that has answered everything is told at the nick that it knows. */
  #expectLeaves(): void {
    const { run } = this.#stage;
    const heard = presencesIn(this.#stage.takeElsewhere());
    for (const room of this.rooms) {
      const leaves = heard.filter(({ to }) => bareOf(to) === room.jid);
      if (room.occupant !== undefined && room.queue.length === 0 && !room.isInDoubt) {
        const owed = wordsOf({ from: this.#session.jid, to: `${room.jid}/${room.nick}`, type: 'unavailable' });
        const read = leaves.map(wordsOf).filter((words) => room.isFirstVisit || words === owed);
        run.expect(`${room.jid} reads`, read, [owed]);
      }
      for (const leave of leaves) room.read(leave, this.#session);
      run.check(room.mayKeep && `${room.jid} is not told that its visitor has gone`);
    }
  }

  #expectGoodbyes(session: Session): void {
    const { run } = this.#stage;
    const read = presencesIn(run.take(session));
    const owed = this.#goodbyesOf(session).map(wordsOf);
    if (this.#isExact) run.expect(`${session.name} reads`, read.map(wordsOf).sort(), owed.sort());
    const missed = [...this.#believed.keys()].find(({ jid }) => !read.some(({ from }) => bareOf(from) === jid));
    run.check(missed && `${session.name} still believes that it is in ${missed.jid}`);
    run.expect('the route has closed', session.stream.hasClosingTag, true);
    this.#believed.clear();
  }

  #expectCount(): void {
    const { run, site } = this.#stage;
    const isOpen = this.#session.stream.state === 'open';
    const count = isOpen && this.rooms.some(({ occupant }) => occupant !== undefined) ? 1 : 0;
    if (this.#isExact || !isOpen) run.expect('full JIDs with visits', site.server.core.census().farewells, count);
  }
}

export const lateRooms: Model = {
  number: 'T2',
  name: 'a route waits for the goodbye of each room elsewhere, and no longer',
  statement:
    'However a room grants, refuses, renames, kicks or delays, it is told when its visitor has gone, and the client '
    + 'reads that it is out before the closing tag. That comes with the last goodbye; at the deadline, or when the '
    + 'session is replaced, the server says exactly those that are missing. Where requests have crossed so that an '
    + 'answer may be for either, the server may wait longer.',
  spec: ['XEP-0045 §7.2', 'XEP-0045 §7.6', 'XEP-0045 §7.14', 'RFC 6121 §4.6.3'],
  histories: 120,
  async play(run) {
    const node = run.random.chance(0.15) ? someHomes(run) : undefined;
    const stage = await new Stage(run).start({ config: patience }, { node, hasGateway: true });
    const visits = new Visits(stage, await stage.logIn(0), run.random.pick([['hall'], ['hall', 'hall2']]));
    const ending = run.random.fork();
    for (const random of run.steps(run.random.between(3, 14))) {
      const [room, nick] = [random.pick(visits.rooms), random.pick(NICKS)];
      const isIn = room.occupant !== undefined;
      // The old way to join has no element. The server knows it for a join only by the welcome.
      const joinPlainly = async (): Promise<void> => {
        await visits.tell(room, 'available', nick, false);
        await visits.hear(room.answer(random, true));
      };
      const rejoin = async (): Promise<void> => {
        await visits.tell(room, 'unavailable', room.nick);
        await visits.tell(room, 'available', nick);
      };
      await random.weighted<() => Promise<void>>([
        [room.queue.length < 3 ? 8 : 1, () => visits.tell(room, 'available', nick)],
        [visits.isIdle ? 2 : 0, joinPlainly],
        [room.mayKeep ? 2 : 0, () => visits.tell(room, 'unavailable', room.nick)],
        [room.mayKeep ? 2 : 0, rejoin],
        [room.queue.length > 0 ? 8 : 0, () => visits.hear(room.answer(random))],
        [room.queue.length > 0 ? 6 : 0, () => visits.hearAll(room, random)],
        [isIn ? 3 : 0, () => visits.hear(room.putOut(random))],
        [isIn ? 1 : 0, () => visits.hear(room.chatter(random))],
        [0.5, () => visits.becomeUnavailable()],
        [0.5, () => visits.replace()],
        [0.5, () => visits.close(random, 'login')],
        [0.5, () => visits.wait(random)],
      ])();
    }
    // A kick may cross the last request, so that the room shows the client in anew while its route drains.
    for (const room of visits.rooms.filter(({ occupant }) => occupant !== undefined && ending.chance(0.3))) {
      await visits.tell(room, 'available', room.nick);
      await visits.hear(room.putOut(ending));
    }
    await visits.close(ending, 'deadline');
  },
};
