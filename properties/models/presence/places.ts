/** The limit of directed presence, for rooms and others elsewhere. Spec: RFC 6121 §4.6, decision 0024. Not here: users
 *  of this server (../../presence/), rooms that answer late (visits.ts). @module */
import { NS } from '../../../src/core/xml/namespaces.ts';
import { bareOf } from '../../../src/judges/presence.ts';
import type { Session } from '../../simulator/client/session.ts';
import type { Random } from '../../world/random.ts';
import { DRAIN_MS, GATEWAY, JULIET, patience } from '../cast.ts';
import type { Model } from '../model.ts';
import { Stage } from '../stage.ts';
import type { Presence } from '../stanzas.ts';

const rooms = ['hall', 'hall2', 'tomb', 'cell'].map((name) => `${name}@${GATEWAY}/jule`);
const people = [`friar@${GATEWAY}`, `friar@${GATEWAY}/cell`, `paris@${GATEWAY}/home`, `tybalt@${GATEWAY}`];

class Places {
  /** Who will be told when the session goes, the first told first. */
  readonly told = new Set<string>();
  /** Those of them that take no place. `out`: a room knows that the session is not in it; `long out`: all that may
   *  have crossed its word has been answered. `gone`: it may still believe in the session. */
  readonly parted = new Map<string, 'out' | 'long out' | 'gone'>();
  /** The rooms that owe a goodbye, the first joined first. Those that are left never say it. */
  readonly visits = new Map<string, 'in' | 'left'>();
  readonly #stage: Stage;
  readonly #session: Session;
  readonly #limit: number;
  #forClient: Presence[] = [];
  #forOthers: Presence[] = [];

  constructor(stage: Stage, session: Session, limit: number) {
    this.#stage = stage;
    this.#session = session;
    this.#limit = limit;
  }

  async tell(to: string, random: Random): Promise<void> {
    const isRoom = rooms.includes(to);
    const from = this.#session.jid;
    await this.#stage.send(this.#session, { to }, isRoom ? `<x xmlns="${NS.muc}"/>` : '');
    this.#tidy();
    const places = [...this.told].filter((address) => !this.parted.has(address));
    if (!places.includes(to) && places.length >= this.#limit)
      return void this.#forClient.push({ from: to, to: from, type: 'error', condition: 'resource-constraint' });
    this.told.add(to);
    this.parted.delete(to);
    this.#forOthers.push({ from, to, type: 'available' });
    if (!isRoom || this.visits.has(to)) return;
    const [silent] = [...this.visits].find(([, state]) => state === 'left') ?? [];
    if (silent !== undefined && this.visits.size >= this.#limit) {
      this.visits.delete(silent);
      this.#forClient.push({ from: silent, to: from, type: 'unavailable', codes: ['110', '333'] });
    }
    const condition = random.pick(['', '', '', '', 'forbidden', 'remote-server-timeout']);
    await this.#hear({
      from: to,
      ...(condition ? { type: 'error', condition } : { type: 'available', codes: ['110'] }),
    });
    if (condition) this.parted.set(to, condition === 'forbidden' ? 'out' : 'gone');
    else this.visits.set(to, 'in');
  }

  async withdraw(to: string): Promise<void> {
    await this.#stage.send(this.#session, { to, type: 'unavailable' });
    this.#end(to);
  }

  async kick(room: string): Promise<void> {
    await this.#hear({ from: room, type: 'unavailable', codes: ['110', '307'] });
    this.visits.delete(room);
    if (this.told.has(room)) this.parted.set(room, 'out');
  }

  /** A block ends what was told, and the client hears no more: the server speaks for the other (XEP-0191 §3.3). */
  async blockBriefly(jid: string): Promise<void> {
    for (const isOn of [true, false]) await this.#stage.block(this.#session, jid, isOn);
    for (const from of new Set([...this.told, ...this.visits.keys()].filter((each) => bareOf(each) === jid))) {
      this.#end(from, this.told.has(from));
      this.visits.delete(from);
      this.#forClient.push({ from, to: this.#session.jid, type: 'unavailable' });
    }
  }

  /** Somebody says what it likes, to this session, to the user, or to another resource. */
  async speak(from: string, random: Random): Promise<void> {
    const type = random.pick(['unavailable', 'unavailable', 'error', 'available']);
    const to = random.pick([this.#session.jid, this.#session.jid, JULIET, `${JULIET}/other`]);
    await this.#hear({ from, type, to, ...(type === 'error' && { condition: 'gone' }) });
    if (type === 'available' || to.endsWith('other')) return;
    for (const address of [from, bareOf(from)]) if (this.told.has(address)) this.parted.set(address, 'gone');
  }

  /** RFC 6121 §4.6.6. A room has the session in it until it has said otherwise. */
  async probe(from: string): Promise<void> {
    const { jid } = this.#session;
    await this.#stage.send('elsewhere', { from, to: jid, type: 'probe', id: 'p' });
    const believes = (address: string): boolean => this.told.has(address) && !this.parted.get(address)?.endsWith('out');
    if (believes(from) || believes(bareOf(from)) || this.visits.has(from))
      this.#forOthers.push({ from: jid, to: from, type: 'available' });
    else this.#forOthers.push({ from: JULIET, to: bareOf(from), type: 'unsubscribed', id: 'p' });
  }

  /** The session ends all that it has told, or only changes its status; then it is available again. */
  async broadcast(types: readonly string[]): Promise<void> {
    for (const type of types) {
      await this.#stage.send(this.#session, { type });
      this.#forClient.push({ from: this.#session.jid, to: JULIET, type });
      this.#tidy();
      if (type === 'unavailable') for (const address of this.told) this.#end(address);
    }
  }

  async wait(): Promise<void> {
    this.#stage.run.say('time passes');
    await this.#stage.run.rest(DRAIN_MS);
    for (const [address, state] of this.parted) if (state === 'out') this.parted.set(address, 'long out');
  }

  judge(): void {
    this.#stage.expect(this.#session, this.#forClient.splice(0));
    this.#stage.expect('elsewhere', this.#forOthers.splice(0));
    this.#stage.run.expect('addresses kept', this.#stage.census.directed, this.told.size);
  }

  /** No more have parted than there are places. Only those are told who don't know. */
  #tidy(): void {
    for (const [address, state] of this.parted)
      if (state === 'long out' || this.parted.size > this.#limit) this.#end(address, state === 'gone');
  }

  #end(to: string, isSaid = true): void {
    this.told.delete(to);
    this.parted.delete(to);
    if (this.visits.has(to)) this.visits.set(to, 'left');
    if (isSaid) this.#forOthers.push({ from: this.#session.jid, to, type: 'unavailable' });
  }

  async #hear(word: Omit<Presence, 'to'> & { readonly to?: string }): Promise<void> {
    const said = { to: this.#session.jid, ...word };
    await this.#stage.send('elsewhere', said);
    if (!said.to.endsWith('other')) this.#forClient.push(said);
  }
}

export const limitedPlaces: Model = {
  number: 'T6',
  name: 'only those count against the limit of directed presence who are still there',
  statement:
    'Directed presence is refused exactly when as many have it as the limit allows, without those that have parted '
    + 'since. Whoever may believe in the session is told once that it has gone, and its probe is answered until then. '
    + 'The server keeps no more of those who have parted, or of rooms that are silent, than there are places.',
  spec: ['RFC 6121 §4.6.1', 'RFC 6121 §4.6.3', 'RFC 6121 §4.6.6', 'XEP-0045 §7.14'],
  histories: 140,
  async play(run) {
    const limit = run.random.between(1, 3);
    const stage = await new Stage(run).start(
      { config: { ...patience, 'accounts.directedLimit': limit } },
      { hasGateway: true },
    );
    const places = new Places(stage, await stage.logIn(0), limit);
    const cast = run.random.pick([rooms, people, [...rooms, ...people]]);
    await places.broadcast(['available']);
    for (const random of run.steps(18)) {
      const anybody = random.pick(cast);
      const known = random.chance(0.8) && places.told.size > 0 ? random.pick([...places.told]) : anybody;
      await random.weighted<() => Promise<void>>([
        [places.visits.get(anybody) === 'left' ? 0 : 10, () => places.tell(anybody, random)],
        [2, () => places.withdraw(known)],
        [places.visits.has(known) ? 4 : 0, () => places.kick(known)],
        [people.includes(known) ? 6 : 0, () => places.speak(known, random)],
        [3, () => places.probe(random.chance(0.3) && known === bareOf(known) ? `${known}/cell` : known)],
        [1, () => places.broadcast(random.pick([['available'], ['unavailable', 'available']]))],
        [1, () => places.blockBriefly(bareOf(random.pick([known, anybody])))],
        [1, () => places.wait()],
      ])();
      places.judge();
    }
    await places.broadcast(['unavailable']);
    places.judge();
  },
};
