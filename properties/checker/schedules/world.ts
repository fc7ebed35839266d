/** The servers of a programme in the hands of a schedule: at each moment there are some moves, somebody chooses one,
 *  and a core takes a step. A single server is the case in which the network stays empty. Not here: who chooses
 *  (schedules.ts), what a move is (moves.ts), what is between two servers (network.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Effect } from '../../../src/core/effect.ts';
import type { Phase } from '../../simulator/specification/log.ts';
import type { Contents } from '../../random/world/contents.ts';
import type { Driver, StepClock } from '../../random/world/driver.ts';
import { heardIn } from '../../random/world/transcript.ts';
import type { Heard } from '../../random/world/transcript.ts';
import { realCore } from '../../random/world/world.ts';
import { RoomComponent } from './component.ts';
import { Log } from './log.ts';
import type { Move } from './moves.ts';
import { Network } from './network.ts';
import { available, connect, hasNetwork, roomsOf, siteOf } from './programme.ts';
import type { Deed, Erasure, Programme, Script } from './programme.ts';
import type { Mishap, Run, Waiting } from './run.ts';
import { Site } from './site.ts';
import type { SiteMaker, Surroundings } from './site.ts';

const timeout = 'remote-server-timeout';

/** One run under way. */
export class World {
  readonly #programme: Programme;
  readonly #isErased: Erasure;
  readonly #sites: readonly Site[];
  readonly #next: number[];
  readonly #network: Network;
  /** The model of the rooms, where it is played with. */
  readonly #component: RoomComponent | undefined;
  readonly #arrived: Heard[] = [];
  readonly #mishaps: Mishap[] = [];
  readonly #waiting: Waiting[] = [];
  readonly #restedAt: number[] = [];
  readonly #ranOutAt: number[] = [];
  readonly #clock: StepClock = { now: 0 };
  readonly #log: Log;
  #ids = 0;
  #hasBegun = false;
  #isLinkUp = false;

  /** Begins with what has happened before, while everything is quick. */
  constructor(programme: Programme, makeCore: SiteMaker = realCore, isErased: Erasure = () => false) {
    this.#programme = programme;
    this.#isErased = isErased;
    this.#next = programme.clients.map(() => 0);
    const domains = hasNetwork(programme) ? ['verona.test', 'mantua.test'] : ['localhost'];
    this.#log = new Log(programme, this.#clock);
    const surroundings: Surroundings = {
      clock: this.#clock,
      log: this.#log,
      perform: (site, effect) => this.#perform(site, effect),
    };
    this.#sites = domains.map((domain) => new Site(domain, programme, makeCore, surroundings));
    this.#network = new Network(this.#sites, programme.isUncertified !== true);
    const rooms = roomsOf(programme);
    if (rooms !== undefined && programme.roomsAre !== 'real')
      this.#component = new RoomComponent(this.#site(rooms.slice('rooms.'.length)), rooms);
    for (const client of programme.before) this.#play(client);
    this.#hasBegun = true;
  }

  /** What may happen next, in a fixed order. */
  moves(): Move[] {
    const moves = [...this.#usualMoves(), ...this.#clientMoves()];
    const windows = this.#programme.mayRunOut ? this.#resumptionWindows() : [];
    return [...moves, ...(moves.length > 0 ? this.#mishapsToCome() : []), ...this.#stops(), ...windows];
  }

  /** Makes a move; one that means nothing at this moment is left out. */
  make(move: Move): void {
    switch (move.turn) {
      case 'client':
        return this.#makeClient(move.client, move.deed);
      case 'read':
        return this.#read(move.line, move.site ?? '');
      case 'connect':
        return this.#network.connect(this.#site(move.site), move.stream);
      case 'refuse':
        if (this.#network.take(this.#site(move.site), move.stream) === undefined) return undefined;
        this.#note('refused', move.site);
        return this.#site(move.site).driver.step({ type: 'connect.failed', stream: move.stream, condition: timeout });
      case 'cut':
        if (this.#network.cut(move.line)) this.#note('cut');
        return undefined;
      case 'expire':
        return this.#expire(this.#site(move.site), move.timer);
      case 'room':
        return this.#component && this.#answerAs(this.#component);
      case 'silence':
        this.#note('silent', move.site);
        if (this.#component !== undefined) this.#component.rooms.isSilent = true;
        return undefined;
      case 'stop':
        this.#note('stop', move.site);
        return this.#site(move.site).driver.step({ type: 'server.stopping' });
      default: {
        const input = this.#site(move.site).store.make({ turn: move.turn, request: move.request });
        if (input !== undefined) this.#site(move.site).driver.step(input);
      }
    }
  }

  /** Comes to an end: everything that is under way arrives, whoever is away does not come back, and the other sessions
   *  close one after the other. A last client fetches what is still stored. */
  finish(): Run {
    this.#settle();
    const accepted = this.#noteAccepted();
    for (const { driver } of this.#sites)
      for (const stream of driver.dead) driver.step({ type: 'stream.lost', stream });
    for (const move of [...this.#resumptionWindows(), ...this.#waits()]) {
      this.make(move);
      this.#settle();
    }
    this.#log.endWaits();
    this.#settle();
    this.#closeAll();
    this.#retrySaves();
    this.#logInLast();
    this.#closeAll();
    // Links and drains end by their timers. A server without a network must have no timer left (T8).
    if (hasNetwork(this.#programme)) this.#runOut();
    this.#disconnect();
    return this.#run(accepted);
  }

  #hasStopped({ domain }: Site): boolean {
    return this.#mishaps.some(({ what, site }) => what === 'stop' && site === domain);
  }

  /** No server starts again here, so nobody can read what a stopped one has stored. */
  #noteAccepted(): ReadonlySet<string> {
    const stopped = this.#sites.filter((site) => this.#hasStopped(site));
    const stored = stopped.flatMap((site) => site.accounts.flatMap((account) => site.storedFor(account)));
    const ids = this.#sites.flatMap(({ sessions, fates }) => [
      ...sessions.accepted(),
      ...fates.map(({ id = '' }) => id),
    ]);
    for (const id of ids) if (!stored.includes(id)) this.#log.accepted(id);
    return new Set(ids);
  }

  #closeAll(): void {
    for (const { sessions } of this.#sites) {
      for (const session of sessions.unended()) {
        sessions.say(session, { do: 'close' }, '');
        this.#settle();
      }
    }
  }

  #retrySaves(): void {
    for (const move of this.#expiries((driver) => driver.timersOf('saveDelay'))) {
      this.make(move);
      this.#settle();
    }
  }

  #logInLast(): void {
    for (const site of this.#sites.filter((each) => !this.#hasStopped(each))) {
      for (const account of site.accounts.filter((each) => site.storedFor(each).length > 0))
        this.#play({ jid: `${account}/last`, does: [connect, available()] });
    }
    this.#settle('last login');
  }

  /** Plays a script without any race. */
  #play(client: Script): void {
    for (const deed of client.does) {
      this.#do(client, deed, `before-${(this.#ids += 1)}`);
      this.#settle();
    }
  }

  /** What must happen sooner or later, in a fixed order. */
  #usualMoves(): Move[] {
    const ofStores = this.#sites.flatMap(({ domain, store }) =>
      store.moves().map((move) => ({ site: domain, ...move })),
    );
    return [...ofStores, ...this.#network.moves(), ...this.#roomMoves('room')];
  }

  /** While the model of the rooms has something to answer, it may do so, or fall silent. */
  #roomMoves(turn: 'room' | 'silence'): Move[] {
    return this.#component?.rooms.mayAnswer === true ? [{ site: this.#component.site.domain, turn }] : [];
  }

  #clientMoves(): Move[] {
    const moves: Move[] = [];
    this.#programme.clients.forEach((client, index) => {
      const place = this.#next[index] ?? 0;
      const deed = client.does[place];
      const site = siteOf(client.jid);
      if (deed !== undefined && this.#site(site).sessions.mayDo(client, deed))
        moves.push({ site, turn: 'client', client: index, deed: place });
    });
    return moves;
  }

  /** What may happen, once, and only while something else is to happen: at the end it would be no different. */
  #mishapsToCome(): Move[] {
    const { mayCut, mayExpire, mayFallSilent, mayRefuse } = this.#programme;
    const has = (what: Mishap['what']): boolean => this.#mishaps.some((mishap) => mishap.what === what);
    const moves: Move[] = [];
    if (mayRefuse && !has('refused')) moves.push(...this.#network.refusals());
    if (mayCut && !has('cut')) moves.push(...this.#network.cuts());
    if (mayFallSilent && !has('silent')) moves.push(...this.#roomMoves('silence'));
    moves.push(...this.#waits());
    if (mayExpire !== undefined && mayExpire !== 'wait' && !has(mayExpire)) {
      const isMeant = (timer: string): boolean =>
        mayExpire === 'drain' ? timer.startsWith('route') : timer.endsWith('linkTimeout');
      moves.push(...this.#expiries(({ timers }) => [...timers.keys()].filter(isMeant)));
    }
    return moves;
  }

  #resumptionWindows(): Move[] {
    return this.#expiries((driver) => driver.timersOf('session'));
  }

  #waits(): Move[] {
    return this.#programme.mayExpire === 'wait' ? this.#expiries((driver) => driver.timersOf('wait')) : [];
  }

  #expiries(timersOf: (driver: Driver) => readonly string[]): Move[] {
    return this.#sites.flatMap(({ domain, driver }) =>
      timersOf(driver).map((timer): Move => ({ site: domain, turn: 'expire', timer })),
    );
  }

  #expire({ domain, driver }: Site, timer: string): void {
    if (!driver.timers.has(timer)) return;
    if (timer.startsWith('session')) this.#ranOutAt.push(this.#clock.now + 1);
    else if (!/^(wait|saveDelay)/.test(timer)) this.#note(timer.startsWith('route') ? 'drain' : 'link', domain);
    driver.expire(timer);
  }

  #stops(): Move[] {
    const { mayStop } = this.#programme;
    return mayStop === undefined || this.#mishaps.some(({ what }) => what === 'stop')
      ? []
      : [{ site: mayStop, turn: 'stop' }];
  }

  #makeClient(index: number, place: number): void {
    const client = this.#programme.clients[index];
    const deed = client?.does[place];
    if (client === undefined || deed === undefined) return;
    this.#next[index] = place + 1;
    this.#do(client, deed, `${index}-${place}`);
  }

  #do(client: Script, deed: Deed, id: string): void {
    if (!this.#isErased(client, deed)) this.#site(siteOf(client.jid)).sessions.do(client, deed, id);
    this.#hurry();
  }

  #read(name: string, site: string): void {
    const item = this.#network.read(name, site);
    if (item === undefined) return;
    if (item.xml !== '') this.#noteArrival(item.xml);
    this.#isLinkUp ||= item.inputs.some((input) => 'element' in input && input.element.name === 'enabled');
    for (const input of item.inputs) this.#site(site).driver.step(input);
    this.#hurry();
  }

  #noteArrival(xml: string): void {
    this.#arrived.push(heardIn(xml, this.#clock.now + 1));
  }

  #answerAs(component: RoomComponent): void {
    for (const xml of component.rooms.answer()) {
      if (heardIn(xml, 0).to.includes(`@${component.site.domain}/`)) this.#noteArrival(xml);
      component.say(xml);
    }
    this.#hurry();
  }

  #perform(site: Site, effect: Effect): void {
    if (this.#component?.hear(effect) !== true) this.#network.perform(site, effect);
  }

  /** Where the store is quick, it answers before anything else happens. */
  #hurry(): void {
    if (this.#programme.isStoreQuick !== true || !this.#hasBegun) return;
    for (const site of this.#sites) {
      for (let [move] = site.store.moves(); move !== undefined; [move] = site.store.moves())
        this.make({ site: site.domain, ...move });
    }
  }

  #settle(phase: Phase = 'acts'): void {
    for (let [move] = this.#usualMoves(); move !== undefined; [move] = this.#usualMoves()) this.make(move);
    this.#restedAt.push(this.#clock.now);
    this.#log.rest(
      phase,
      this.#sites.flatMap(({ sessions }) => sessions.all),
    );
    for (const site of this.#sites) this.#waiting.push(site.waiting());
  }

  /** Ends the clients' connections: only then does a server know that nothing comes back from their streams. */
  #disconnect(): void {
    for (const { driver, sessions } of this.#sites) {
      if (driver.core.census().accounts === 0) continue;
      for (const { stream } of sessions.all) driver.step({ type: 'stream.lost', stream });
    }
    this.#settle();
  }

  /** All timers run out, the shortest first. Nothing is under way: a deadline of a drain that is still needed is one
   *  too many, unless something has gone wrong before. */
  #runOut(): void {
    for (let left = 100; left > 0; left -= 1) {
      const [next] = this.#sites
        .flatMap(({ driver }) => [...driver.timers].map(([timer, delay]) => ({ driver, timer, delay })))
        .sort((a, b) => a.delay - b.delay);
      if (next === undefined) return;
      next.driver.expire(next.timer);
      this.#settle();
    }
  }

  #note(what: Mishap['what'], site = ''): void {
    const isStep = what !== 'cut' && what !== 'silent';
    const mishap = { at: this.#clock.now + (isStep ? 1 : 0), what, site };
    this.#mishaps.push(mishap);
    this.#log.failed(mishap, this.#isLinkUp);
  }

  #site(domain: string | undefined): Site {
    const site = this.#sites.find((each) => each.domain === domain);
    if (site === undefined) throw new Error(`no server of ${domain}`);
    return site;
  }

  #run(accepted: Run['accepted']): Run {
    const sites = this.#sites;
    const fates = sites.flatMap((site) => site.fates);
    const census = sumOf(sites.map(({ driver }) => driver.core.census()));
    const byAccount = <T>(read: (contents: Contents, account: BareJid) => T): Map<string, T> =>
      new Map(sites.flatMap(({ accounts, store }) => accounts.map((each) => [each, read(store.contents, each)])));
    return {
      sessions: sites.flatMap(({ sessions }) => sessions.all),
      fates: fates.filter(({ fate }) => fate !== 'routed'),
      accepted,
      verdicts: this.#log.verdicts,
      arrived: this.#arrived,
      mishaps: this.#mishaps,
      waiting: this.#waiting,
      ranOutAt: this.#ranOutAt,
      restedAt: this.#restedAt,
      archived: byAccount((contents, account) =>
        contents.archive(account).map(({ id, xml }) => ({ id: heardIn(xml, 0).id, number: id })),
      ),
      reports: sites.flatMap(({ reports }) => reports),
      // The component that the model of the rooms is stays as long as its server.
      census: { ...census, peers: census.peers - (this.#component?.isConnected === true ? 1 : 0) },
      steps: this.#clock.now,
    };
  }
}

/** Adds up records of counts, key by key. */
function sumOf<Counts extends object>(records: readonly Counts[]): Counts {
  const sums: Record<string, number> = {};
  for (const counts of records) for (const [key, count] of Object.entries(counts)) sums[key] = (sums[key] ?? 0) + count;
  return sums as Counts;
}
