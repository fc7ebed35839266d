/** The limit of directed presence, for rooms and others elsewhere. Spec: RFC 6121 §4.6, decision 0024. Not here: what
 *  is owed (../../random/presence/), rooms that answer late (visits.ts). @module */
import { bareOf } from '../../../src/judges/presence.ts';
import { becomeAvailable, becomeUnavailable, direct } from '../../random/presence/availability.ts';
import { probe } from '../../random/presence/contacts.ts';
import { People } from '../../random/presence/people.ts';
import type { Presence, Session as SessionState } from '../../random/presence/people.ts';
import { block } from '../../random/presence/privacy.ts';
import type { Session } from '../../simulator/client/session.ts';
import type { Random } from '../../random/world/random.ts';
import { DRAIN_MS, GATEWAY, JULIET, patience } from '../cast.ts';
import type { Model } from '../model.ts';
import { Stage } from '../stage.ts';
import { joinXml } from '../stanzas.ts';

const rooms = ['hall', 'hall2', 'tomb', 'cell'].map((name) => `${name}@${GATEWAY}/jule`);
const people = [`friar@${GATEWAY}`, `friar@${GATEWAY}/cell`, `paris@${GATEWAY}/home`, `tybalt@${GATEWAY}`];

class Places {
  readonly state: SessionState;
  readonly #people: People;
  readonly #stage: Stage;
  readonly #session: Session;

  constructor(stage: Stage, session: Session, limit: number) {
    this.#stage = stage;
    this.#session = session;
    this.#people = new People([JULIET], limit);
    this.state = this.#people.begin(session.jid);
  }

  /** A room that has been left never says its goodbye. */
  isSilent(room: string): boolean {
    return this.state.visits.has(room) && !this.state.told.has(room);
  }

  async tell(to: string, random: Random): Promise<void> {
    const { jid, told, parted, visits, owed } = this.state;
    await this.#stage.send(this.#session, rooms.includes(to) ? joinXml(to) : { to });
    direct(this.#people, this.state, to, true);
    if (!told.has(to) || parted.has(to) || !rooms.includes(to) || visits.has(to)) return;
    const silent = [...visits].find((room) => this.isSilent(room));
    if (silent !== undefined && visits.size >= this.#people.directedLimit) {
      visits.delete(silent);
      owed.push({ from: silent, to: jid, type: 'unavailable', codes: ['110', '333'] });
    }
    const condition = random.pick(['', '', '', '', 'forbidden', 'remote-server-timeout']);
    await this.#hear({
      from: to,
      ...(condition ? { type: 'error', condition } : { type: 'available', codes: ['110'] }),
    });
    if (condition === 'forbidden') parted.set(to, 'out');
    // The request may have reached the room, so the server withdraws it.
    else if (condition) direct(this.#people, this.state, to, false);
    else visits.add(to);
  }

  async withdraw(to: string): Promise<void> {
    await this.#stage.send(this.#session, { to, type: 'unavailable' });
    direct(this.#people, this.state, to, false);
  }

  async kick(room: string): Promise<void> {
    await this.#hear({ from: room, type: 'unavailable', codes: ['110', '307'] });
    this.state.visits.delete(room);
    if (this.state.told.has(room)) this.state.parted.set(room, 'out');
  }

  async blockBriefly(jid: string): Promise<void> {
    for (const isOn of [true, false]) {
      await this.#stage.block(this.#session, jid, isOn);
      block(this.#people, this.state.user, jid, isOn);
    }
  }

  /** Somebody says what it likes, to this session, to the user, or to another resource. */
  async speak(from: string, random: Random): Promise<void> {
    const type = random.pick(['unavailable', 'unavailable', 'error', 'available']);
    const to = random.pick([this.#session.jid, this.#session.jid, JULIET, `${JULIET}/other`]);
    await this.#hear({ from, type, to, ...(type === 'error' && { condition: 'gone' }) });
    if (type === 'available' || to.endsWith('other')) return;
    for (const address of [from, bareOf(from)])
      if (this.state.told.has(address)) this.state.parted.set(address, 'gone');
  }

  async probe(from: string): Promise<void> {
    const stanza = { from, to: this.#session.jid, type: 'probe', id: 'p' };
    await this.#stage.send('elsewhere', stanza);
    probe(this.#people, stanza);
  }

  /** The session ends all that it has told, or only changes its status; then it is available again. */
  async broadcast(types: readonly string[]): Promise<void> {
    for (const type of types) {
      await this.#stage.send(this.#session, { type });
      (type === 'available' ? becomeAvailable : becomeUnavailable)(this.#people, this.state);
    }
  }

  async wait(): Promise<void> {
    this.#stage.run.say('time passes');
    await this.#stage.run.rest(DRAIN_MS);
    for (const [address, state] of this.state.parted) if (state === 'out') this.state.parted.set(address, 'long out');
  }

  judge(): void {
    this.#stage.expect(this.#session, this.state.owed.splice(0));
    this.#stage.expect('elsewhere', this.#people.elsewhere.splice(0));
    this.#stage.run.expect('addresses kept', this.#stage.census.directed, this.state.told.size);
  }

  async #hear(word: Omit<Presence, 'to'> & { readonly to?: string }): Promise<void> {
    const said = { to: this.#session.jid, ...word };
    await this.#stage.send('elsewhere', said);
    this.#people.deliver(said);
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
  histories: 60,
  async play(run) {
    const limit = run.random.between(1, 3);
    const stage = await new Stage(run).start(
      { config: { ...patience, 'accounts.directedLimit': limit } },
      { hasGateway: true },
    );
    const places = new Places(stage, await stage.logIn(0), limit);
    const { told, visits } = places.state;
    const cast = run.random.pick([rooms, people, [...rooms, ...people]]);
    if (run.has('initial presence')) await places.broadcast(['available']);
    for (const random of run.steps(18)) {
      const anybody = random.pick(cast);
      const known = random.chance(0.8) && told.size > 0 ? random.pick([...told]) : anybody;
      await random.weighted<() => Promise<void>>([
        [places.isSilent(anybody) ? 0 : 10, () => places.tell(anybody, random)],
        [2, () => places.withdraw(known)],
        [visits.has(known) ? 4 : 0, () => places.kick(known)],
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
