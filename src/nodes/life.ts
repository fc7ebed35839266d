/** One life of a node: it renews its lease, reads the roll, and tells its member. Once it is over it stays so. Not here: how it begins (admission.ts), the
 *  next one (membership.ts), its shards (holdings.ts). @module */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Member } from '../cluster/cluster.ts';
import type { LifeRequest } from '../stores/postgres/cluster/functions.ts';
import { RollKeeper } from '../stores/postgres/cluster/roll.ts';
import type { LifeState, Roll } from '../stores/postgres/cluster/roll.ts';
import type { GroupedStore } from '../stores/postgres/store.ts';
import type { Admitted } from './admission.ts';
import type { Carrier } from './carrier.ts';
import type { DatabaseClock } from './clock.ts';
import { Holdings } from './holdings.ts';
import type { NodeOptions } from './options.ts';
import { Post } from './post.ts';
import { isMember, lively, Reach } from './reach.ts';

/** The part of a lease that a member uses, counted from before it has asked: clocks don't run at quite the same rate, and a step takes time. */
const usable = 0.9;
/** Between two rolls at least, however many nudges come; and after a failure. */
const leastPauseMs = 2;
const retryMs = 100;

/** What outlasts a life.
 *  @internal */
export interface Lasting {
  readonly options: NodeOptions;
  readonly carrier: Carrier;
  readonly clock: DatabaseClock;
  /** The highest that were seen, by shard. */
  readonly epochs: number[];
  /** There once the ports are open. */
  member?: Member;
  joined(): void;
}

/** @internal */
export class Life {
  readonly id: string;
  readonly store: GroupedStore;
  /** Settles when it is over, and has told the database so if it could. */
  readonly ended: Promise<void>;
  readonly #lasting: Lasting;
  readonly #keeper: RollKeeper;
  readonly #reach: Reach;
  readonly #post: Post;
  #state: LifeState = 'starting';
  #roll: Roll = { now: 0, lives: [], homes: [] };
  /** There once the member has joined. */
  #holdings: Holdings | undefined;
  #leaseEnd = 0;
  #lapse: NodeJS.Timeout | undefined;
  #isOver = false;
  #woken = Promise.withResolvers<void>();
  /** The next roll that is asked for; undefined where that fails. */
  #next = Promise.withResolvers<Roll | undefined>();

  constructor({ id, store }: Admitted, lasting: Lasting) {
    const { options, carrier } = lasting;
    this.id = id;
    this.store = store;
    this.#lasting = lasting;
    this.#keeper = new RollKeeper(options.database, id, options.leaseMs);
    this.#reach = new Reach(id, options.leaseMs);
    this.#post = new Post(id, carrier, options, { echoed: (from, askedAt) => this.#echoed(from, askedAt), nudged: () => this.wake() });
    void store.failure.then(({ message }) => this.#resign(message));
    this.ended = this.#run();
  }

  /** False for good once it has been true and is not any more: no late renewal brings it back. */
  hasLease(): boolean {
    return !this.#isOver && performance.now() < this.#leaseEnd;
  }

  hears(life: string): boolean {
    return this.#reach.hears(life, performance.now());
  }

  send(to: string, frame: string): void {
    if (this.hasLease()) this.#post.send(to, 'frame', frame);
  }

  /** Asks until it is done, or the life is over: a store that is overloaded refuses requests. */
  async insist(request: LifeRequest): Promise<unknown> {
    for (;;) {
      try {
        return await this.store.ask(JSON.stringify({ ...request, life: this.id }), true);
      } catch (error) {
        if (this.#isOver) throw error;
        await sleep(retryMs);
      }
    }
  }

  /** Reads the roll without waiting for the next beat. */
  wake(): void {
    this.#woken.resolve();
  }

  announce(): void {
    for (const { id } of this.#roll.lives) if (id !== this.id) this.#post.send(id, 'nudge');
    this.wake();
  }

  async leave(): Promise<void> {
    const holdings = this.#holdings;
    this.#state = 'leaving';
    if (holdings === undefined) return;
    this.wake();
    await holdings.settle();
    let roll = await this.#look();
    while (roll !== undefined && await holdings.shed(roll)) roll = await this.#look();
    await holdings.shut(async () => {
      this.#state = 'drained';
      // Homes that still drain have goodbyes for these.
      const isDraining = (seen: Roll): boolean => lively(seen).some(({ id, state }) => state === 'leaving' && seen.homes.some(({ life }) => life === id));
      for (let seen = await this.#look(); seen !== undefined && isDraining(seen);) seen = await this.#next.promise;
    });
  }

  /** Ends it behind what the store has been asked. */
  async end(): Promise<void> {
    await Promise.race([this.store.close(), this.ended]);
    this.#stop();
    await this.ended;
  }

  /** Twice, since the first may only find out that the connection has ended. */
  async #look(): Promise<Roll | undefined> {
    this.wake();
    return await this.#next.promise ?? this.#next.promise;
  }

  async #run(): Promise<void> {
    const beat = setInterval(() => {
      for (const { id } of this.#roll.lives) this.#call(id);
      this.wake();
    }, Math.min(1_000, this.#lasting.options.leaseMs / 10));
    while (!this.#isOver) {
      const asked = this.#next;
      [this.#next, this.#woken] = [Promise.withResolvers(), Promise.withResolvers()];
      const roll = await this.#renew();
      asked.resolve(roll);
      if (roll?.lives.some(({ renewed, lease }) => renewed + lease < roll.now)) await this.#keeper.endLapsed().then(() => this.announce(), () => {});
      await (roll === undefined ? sleep(retryMs) : Promise.all([sleep(leastPauseMs), this.#woken.promise]));
    }
    clearInterval(beat);
    // Where this fails the lease lapses, or the next life ends this one.
    await this.#keeper.end().then(() => this.announce(), () => {});
  }

  async #renew(): Promise<Roll | undefined> {
    const { member, clock, epochs } = this.#lasting;
    const [askedAt, before] = [performance.now(), this.#roll];
    if (this.#state === 'starting' && member !== undefined && this.#reach.hearsAll(before, askedAt)) this.#state = 'serving';
    // The store tells the log of a database that is away.
    const roll = await this.#keeper.renew(this.#state, this.#reach.count(before, askedAt)).catch(() => undefined);
    if (roll === undefined || this.#isOver) return undefined;
    const [was, own] = [before, roll].map(({ lives }) => lives.find(({ id }) => id === this.id));
    if (own === undefined) return void this.#resign('The other nodes have taken this one for dead.');
    this.#roll = roll;
    clock.note(roll.now, askedAt);
    roll.homes.forEach(({ epoch }, shard) => (epochs[shard] = Math.max(epoch, epochs[shard] ?? 0)));
    for (const { id } of roll.lives) if (!before.lives.some((known) => known.id === id)) this.#call(id);
    if (own.state !== was?.state) this.announce();
    if (member !== undefined && (this.#holdings !== undefined || this.#state === 'serving')) this.#serve(member, roll, askedAt);
    return this.#isOver ? undefined : roll;
  }

  #serve(member: Member, roll: Roll, askedAt: number): void {
    const { options: { leaseMs, log }, epochs } = this.#lasting;
    const lapse = (): void => this.#resign(`The lease was not renewed within ${leaseMs} ms (nodes.leaseMs): the database was away, or this process was held up.`);
    if (this.#holdings !== undefined && !this.hasLease()) return lapse();
    if (this.#reach.mustGiveWay(roll, performance.now())) return this.#resign('This node can\'t reach the others through NATS.');
    this.#leaseEnd = askedAt + usable * leaseMs;
    if (!this.hasLease()) return lapse();
    clearTimeout(this.#lapse);
    this.#lapse = setTimeout(lapse, Math.max(1, this.#leaseEnd - performance.now()));
    if (this.#holdings === undefined) {
      this.#holdings = new Holdings(this, member, epochs, log);
      member.join(this.id);
      log.info({ life: this.id }, 'this node has joined the cluster');
      this.#lasting.joined();
    }
    this.#post.introduce(member, roll.lives.filter(isMember).map(({ id }) => id), askedAt);
    if (this.#state === 'serving') this.#holdings.consider(roll);
  }

  #call(life: string): void {
    this.#post.send(life, 'call', String(performance.now()));
  }

  #echoed(from: string, askedAt: number): void {
    const wasHeard = this.hears(from);
    this.#reach.noteEcho(from, askedAt);
    if (!wasHeard && this.hears(from)) this.wake();
  }

  /** The member is deposed before it learns of any refusal: that would say that nothing was kept, which is not known of a commit under way. */
  #resign(reason: string): void {
    if (this.#isOver) return;
    this.#stop();
    if (this.#holdings === undefined) return;
    this.#lasting.options.log.error({ life: this.id, reason }, 'this node has lost its place in the cluster; it disconnects its clients, and joins again when it can');
    this.#lasting.member?.depose();
  }

  #stop(): void {
    this.#isOver = true;
    clearTimeout(this.#lapse);
    this.#post.stopHearing();
    this.store.abandon(new Error('this node is not a member of its cluster at the moment'));
    this.#next.resolve(undefined);
    this.wake();
  }
}
