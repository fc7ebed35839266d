/** One incarnation of a node, from joining the cluster to losing or leaving it: it renews its lease, reads the
 *  membership table, and informs its member. It never resumes once it has ended. Not here: how it begins
 *  (admission.ts), the next one (membership.ts), its shards (owned-shards.ts). @module */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Member } from '../node/cluster.ts';
import type { IncarnationRequest } from '../../stores/postgres/cluster/functions.ts';
import { LeaseKeeper } from '../../stores/postgres/cluster/membership-table.ts';
import type { IncarnationState, MembershipTable } from '../../stores/postgres/cluster/membership-table.ts';
import type { GroupedStore } from '../../stores/postgres/store.ts';
import type { Admitted } from './admission.ts';
import type { NatsTransport } from './nats-transport.ts';
import type { DatabaseClock } from './clock.ts';
import { OwnedShards } from './owned-shards.ts';
import type { NodeOptions } from './options.ts';
import { PeerChannel } from './peer-channel.ts';
import { isMember, recentlyRenewed, Reachability } from './reachability.ts';

/** The part of a lease that a member uses, counted from before it has asked: clocks don't run at quite the same rate,
 *  and a step takes time. */
const usable = 0.9;
/** The least pause between two reads of the table, however many change notifications come; and after a failure. */
const leastPauseMs = 2;
const retryMs = 100;

/** The resources that a node keeps across its incarnations.
 *  @internal */
export interface NodeResources {
  readonly options: NodeOptions;
  readonly transport: NatsTransport;
  readonly clock: DatabaseClock;
  /** The highest epoch seen, by shard. */
  readonly epochs: number[];
  /** The member; set once the ports are open. */
  member?: Member;
  joined(): void;
}

/** @internal */
export class Incarnation {
  readonly id: string;
  readonly store: GroupedStore;
  /** Settles when the incarnation has ended, and has told the database so if it could. */
  readonly ended: Promise<void>;
  readonly #resources: NodeResources;
  readonly #keeper: LeaseKeeper;
  readonly #reachability: Reachability;
  readonly #channel: PeerChannel;
  #state: IncarnationState = 'starting';
  #table: MembershipTable = { now: 0, incarnations: [], homes: [] };
  /** The owned shards; set once the member has joined. */
  #shards: OwnedShards | undefined;
  #leaseEnd = 0;
  #lapse: NodeJS.Timeout | undefined;
  #isOver = false;
  #woken = Promise.withResolvers<void>();
  /** The result of the next read of the table; undefined where it fails. */
  #next = Promise.withResolvers<MembershipTable | undefined>();

  constructor({ id, store }: Admitted, resources: NodeResources) {
    const { options, transport } = resources;
    this.id = id;
    this.store = store;
    this.#resources = resources;
    this.#keeper = new LeaseKeeper(options.database, id, options.leaseMs);
    this.#reachability = new Reachability(id, options.leaseMs);
    this.#channel = new PeerChannel(id, transport, options, {
      echoed: (from, askedAt) => this.#echoed(from, askedAt),
      tableChanged: () => this.wake(),
    });
    void store.failure.then(({ message }) => this.#resign(message));
    this.ended = this.#run();
  }

  /** Whether the lease holds. Once it has lapsed, no late renewal restores it. */
  hasLease(): boolean {
    return !this.#isOver && performance.now() < this.#leaseEnd;
  }

  hears(incarnation: string): boolean {
    return this.#reachability.hears(incarnation, performance.now());
  }

  send(to: string, frame: string): void {
    if (this.hasLease()) this.#channel.send(to, 'frame', frame);
  }

  /** Repeats a request until it succeeds or the incarnation ends: a store that is overloaded refuses requests. */
  async requestWithRetry(request: IncarnationRequest): Promise<unknown> {
    for (;;) {
      try {
        return await this.store.ask(JSON.stringify({ ...request, life: this.id }), true);
      } catch (error) {
        if (this.#isOver) throw error;
        await sleep(retryMs);
      }
    }
  }

  /** Reads the membership table without waiting for the next heartbeat. */
  wake(): void {
    this.#woken.resolve();
  }

  announce(): void {
    for (const { id } of this.#table.incarnations) if (id !== this.id) this.#channel.send(id, 'change');
    this.wake();
  }

  async leave(awaitSiblings?: () => Promise<void>): Promise<void> {
    const shards = this.#shards;
    this.#state = 'leaving';
    if (shards === undefined) return;
    this.wake();
    await shards.settle();
    let table = await this.#readTable();
    while (table !== undefined && (await shards.shed(table))) table = await this.#readTable();
    await shards.shut(async () => {
      // First, so that the other nodes keep this domain's homes for the clients of siblings here.
      await awaitSiblings?.();
      this.#state = 'drained';
      // Homes that still drain have goodbyes for this node's homes.
      const isDraining = (seen: MembershipTable): boolean =>
        recentlyRenewed(seen).some(
          ({ id, state }) => state === 'leaving' && seen.homes.some(({ life: incarnation }) => incarnation === id),
        );
      for (let seen = await this.#readTable(); seen !== undefined && isDraining(seen);) seen = await this.#next.promise;
    });
  }

  /** Ends the incarnation after the store's pending requests. */
  async end(): Promise<void> {
    await Promise.race([this.store.close(), this.ended]);
    this.#stop();
    await this.ended;
  }

  /** Reads the table now. It tries twice, since the first read may only find out that the connection has ended. */
  async #readTable(): Promise<MembershipTable | undefined> {
    this.wake();
    return (await this.#next.promise) ?? this.#next.promise;
  }

  async #run(): Promise<void> {
    const heartbeat = setInterval(
      () => {
        for (const { id } of this.#table.incarnations) this.#ping(id);
        this.wake();
      },
      Math.min(1_000, this.#resources.options.leaseMs / 10),
    );
    while (!this.#isOver) {
      const asked = this.#next;
      [this.#next, this.#woken] = [Promise.withResolvers(), Promise.withResolvers()];
      const table = await this.#renew();
      asked.resolve(table);
      if (table?.incarnations.some(({ renewed, lease }) => renewed + lease < table.now))
        await this.#keeper.endLapsed().then(
          () => this.announce(),
          () => {},
        );
      await (table === undefined ? sleep(retryMs) : Promise.all([sleep(leastPauseMs), this.#woken.promise]));
    }
    clearInterval(heartbeat);
    // Where this request fails the lease lapses, or the next incarnation ends this one.
    await this.#keeper.end().then(
      () => this.announce(),
      () => {},
    );
  }

  async #renew(): Promise<MembershipTable | undefined> {
    const { member, clock, epochs } = this.#resources;
    const [askedAt, before] = [performance.now(), this.#table];
    if (this.#state === 'starting' && member !== undefined && this.#reachability.hearsAll(before, askedAt))
      this.#state = 'serving';
    // A failure is not logged here: the store logs an unreachable database.
    const table = await this.#keeper
      .renew(this.#state, this.#reachability.count(before, askedAt))
      .catch(() => undefined);
    if (table === undefined || this.#isOver) return undefined;
    const [was, own] = [before, table].map(({ incarnations }) => incarnations.find(({ id }) => id === this.id));
    if (own === undefined) return void this.#resign('The other nodes have taken this one for dead.');
    this.#table = table;
    clock.note(table.now, askedAt);
    table.homes.forEach(({ epoch }, shard) => (epochs[shard] = Math.max(epoch, epochs[shard] ?? 0)));
    for (const { id } of table.incarnations) if (!before.incarnations.some((known) => known.id === id)) this.#ping(id);
    if (own.state !== was?.state) this.announce();
    if (member !== undefined && (this.#shards !== undefined || this.#state === 'serving'))
      this.#serve(member, table, askedAt);
    return this.#isOver ? undefined : table;
  }

  #serve(member: Member, table: MembershipTable, askedAt: number): void {
    const {
      options: { leaseMs, log },
      epochs,
    } = this.#resources;
    const lapse = (): void =>
      this.#resign(
        `The lease was not renewed within ${leaseMs} ms (nodes.leaseMs): `
          + 'the database was away, or this process was held up.',
      );
    if (this.#shards !== undefined && !this.hasLease()) return lapse();
    if (this.#reachability.mustYield(table, performance.now()))
      return this.#resign("This node can't reach the others through NATS.");
    this.#leaseEnd = askedAt + usable * leaseMs;
    if (!this.hasLease()) return lapse();
    clearTimeout(this.#lapse);
    this.#lapse = setTimeout(lapse, Math.max(1, this.#leaseEnd - performance.now()));
    if (this.#shards === undefined) {
      this.#shards = new OwnedShards(this, member, epochs, log);
      member.join(this.id);
      log.info({ life: this.id }, 'this node has joined the cluster');
      this.#resources.joined();
    }
    this.#channel.setMembers(
      member,
      table.incarnations.filter(isMember).map(({ id }) => id),
      askedAt,
    );
    if (this.#state === 'serving') this.#shards.consider(table);
  }

  #ping(incarnation: string): void {
    this.#channel.send(incarnation, 'ping', String(performance.now()));
  }

  #echoed(from: string, askedAt: number): void {
    const wasHeard = this.hears(from);
    this.#reachability.noteEcho(from, askedAt);
    if (!wasHeard && this.hears(from)) this.wake();
  }

  /** Ends the incarnation at once. The member is deposed before it learns of any refused request: a refusal would say
   *  that nothing was kept, which is not known of a commit under way. */
  #resign(reason: string): void {
    if (this.#isOver) return;
    this.#stop();
    if (this.#shards === undefined) return;
    this.#resources.options.log.error(
      { life: this.id, reason },
      'this node has lost its place in the cluster; it disconnects its clients, and joins again when it can',
    );
    this.#resources.member?.depose();
  }

  #stop(): void {
    this.#isOver = true;
    clearTimeout(this.#lapse);
    this.#channel.stopReceiving();
    this.store.abandon(new Error('this node is not a member of its cluster at the moment'));
    this.#next.resolve(undefined);
    this.wake();
  }
}
