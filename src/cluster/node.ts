/** One process of a cluster, without I/O: its door, its homes, its edge and its links. To a driver it is one core; the same inputs at the same times give the
 *  same effects and frames. Not here: who is there and has which shard (cluster.ts), promises and clocks (member.ts). @module */
import type { Effect } from '../core/effect.ts';
import type { Input, Order, StreamId } from '../core/input.ts';
import type { Observer, Place } from '../core/observer.ts';
import type { Census, Core } from '../core/server.ts';
import { DOOR, shardOf } from '../core/shards.ts';
import type { HomeConfig } from '../core/shards.ts';
import { parseJid } from '../core/stanzas/jid.ts';
import { Edge } from './edge.ts';
import type { HomeState } from '../../machines/home.ts';
import { Link } from './link.ts';
import type { Address, Inquiry, Parcel } from './parcel.ts';
import { Switchboard } from './switchboard.ts';
import { Tenant } from './tenant.ts';

/** What the cluster tells a node; `Member` says what each means. */
export type NodeOrder =
  | { readonly type: 'node.joined'; readonly name: string }
  | { readonly type: 'node.deposed' }
  | { readonly type: 'nodes.met'; readonly names: readonly string[] }
  | { readonly type: 'shard.taken'; readonly shard: number; readonly epoch: number }
  | { readonly type: 'shard.draining'; readonly shard: number; readonly isMoving: boolean }
  | { readonly type: 'shard.closing'; readonly shard: number }
  /** It has not closed in time, and ends as if it had died. */
  | { readonly type: 'shard.dropped'; readonly shard: number }
  | { readonly type: 'inquiry.sent'; readonly to: string; readonly inquiry: Inquiry }
  | { readonly type: 'frame.received'; readonly from: string; readonly frame: string };

export interface NodeOptions {
  readonly shards: number;
  /** Makes a core that has this for `home` in its configuration. */
  readonly coreOf: (home: HomeConfig) => Core;
  /** Called in the middle of a step. */
  readonly onInquiry?: (from: string, inquiry: Inquiry) => void;
}

/** What a node has, for its operator. */
export interface Survey {
  readonly name: string;
  readonly others: readonly string[];
  readonly tenants: readonly Pick<Tenant, 'address' | 'state' | 'core' | 'courier'>[];
  /** How many have no answer yet. */
  readonly requests: number;
  readonly frames: number;
}

/** Between two ticks of the links. */
const tickMs = 100;

export class Node implements Core {
  readonly #options: NodeOptions;
  readonly #board = new Switchboard();
  readonly #edge: Edge;
  readonly #tenants = new Map<number, Tenant>();
  readonly #leaving = new Set<Tenant>();
  /** Who watches, and how it stops doing so at each core. */
  readonly #observers = new Map<Observer, WeakMap<Core, () => void>>();
  /** The last that named any, for homes to come. */
  #groups: Order | undefined;

  constructor(options: NodeOptions) {
    this.#options = options;
    this.#edge = new Edge(this.#board, options.shards);
  }

  /** Whether it is a member. */
  get hasJoined(): boolean {
    return this.#tenants.has(DOOR);
  }

  /** @returns tells whether the other nodes have all that was sent until this call */
  sentSoFar(): () => boolean {
    const { links } = this.#board;
    const all = [...links].map(([name, link]) => ({ name, hasArrived: link.sentSoFar() }));
    return () => all.every(({ name, hasArrived }) => !links.has(name) || hasArrived());
  }

  survey(): Survey {
    const { name, links, requests } = this.#board;
    return { name, requests, others: [...links.keys()], tenants: [...this.#tenants.values()], frames: [...links.values()].reduce((sum, link) => sum + link.waiting, 0) };
  }

  stateOf(shard: number): HomeState {
    return this.#tenants.get(shard)?.state ?? 'closed';
  }

  step(told: Input | Order | NodeOrder, at: number): readonly Effect[] {
    const board = this.#board;
    board.at = at;
    board.effects = [];
    try {
      this.#dispatch(told);
    } catch (error) {
      board.perform({ type: 'report', stream: undefined, error });
    }
    do {
      this.#openOwn();
      for (const tenant of this.#leaving) {
        tenant.proceed();
        if (tenant.state === 'closed') this.#drop(tenant.address.shard);
      }
    } while (board.own.length > 0);
    if (!board.hasTimer('links') && [...board.links.values()].some((link) => !link.isIdle)) board.startTimer('links', tickMs, () => board.links.forEach((link) => link.tick()));
    return board.effects;
  }

  order(order: Order, at: number): readonly Effect[] {
    return this.step(order, at);
  }

  /** The frames that the steps since the last call have made. The later it is called, the fewer they are. */
  frames(): readonly { readonly to: string; readonly frame: string }[] {
    return [...this.#board.links].flatMap(([to, link]) => link.flush().map((frame) => ({ to, frame })));
  }

  observe(observer: Observer): () => void {
    const stops = new WeakMap(this.#cores.map((core) => [core, core.observe(observer)]));
    this.#observers.set(observer, stops);
    return () => {
      this.#observers.delete(observer);
      for (const core of this.#cores) stops.get(core)?.();
    };
  }

  standing(stream?: StreamId): ReturnType<Core['standing']> {
    return this.#cores.flatMap((core) => core.standing(stream));
  }

  *places(): Generator<Place> {
    for (const core of this.#cores) yield* core.places();
  }

  *waiting(): Generator<Place> {
    for (const core of this.#cores) yield* core.waiting();
  }

  sight(watcher: string, contact: string): ReturnType<Core['sight']> {
    const homeOf = (address: string): Tenant | undefined => this.#tenants.get(shardOf(parseJid(address)?.bare ?? '', this.#options.shards));
    return (homeOf(contact) ?? homeOf(watcher) ?? this.#tenants.get(DOOR))?.core.sight(watcher, contact);
  }

  census(): Census {
    const sum = {
      streams: 0, accounts: 0, resources: 0, timers: 0, requests: 0, peers: 0, links: 0, farewells: 0, directed: 0,
      held: 0,
    };
    for (const census of this.#cores.map((core) => core.census())) for (const key of Object.keys(sum) as (keyof Census)[]) sum[key] += census[key] ?? 0;
    return sum;
  }

  get #cores(): readonly Core[] {
    return [...this.#tenants.values()].map(({ core }) => core);
  }

  #dispatch(told: Input | Order | NodeOrder): void {
    const board = this.#board;
    if ('stream' in told) return this.hasJoined || told.type !== 'stream.opened' ? this.#edge.take(told) : board.perform({ type: 'disconnect', stream: told.stream });
    if ('request' in told) return board.settle(told);
    switch (told.type) {
      case 'timer.fired': return board.fire(told.timer);
      case 'frame.received': return this.#receive(told.from, told.frame);
      case 'inquiry.sent': return board.send(told.to, ['inquiry', told.inquiry]);
      case 'node.deposed': return this.#depose();
      case 'node.joined':
        this.#depose();
        board.name = told.name;
        return this.#take({ node: told.name, shard: DOOR, epoch: 0 });
      case 'nodes.met': return void (this.hasJoined && this.#meet(told.names));
      case 'shard.taken': return void (this.hasJoined && this.#take({ node: board.name, shard: told.shard, epoch: told.epoch }));
      case 'shard.draining': case 'shard.closing': {
        const tenant = this.#tenants.get(told.shard);
        if (tenant !== undefined) this.#leaving.add(tenant);
        return tenant?.leave({ type: told.type === 'shard.closing' ? 'close.requested' : told.isMoving ? 'move.requested' : 'drain.requested' });
      }
      case 'shard.dropped': return this.#drop(told.shard);
      case 'server.stopping': return this.#edge.evict();
      case 'groups.changed':
        if (told.groups !== undefined) this.#groups = told;
        return this.#tenants.forEach((tenant) => tenant.feed(told));
      default: return this.#tenants.get(DOOR)?.feed(told);
    }
  }

  #receive(from: string, frame: string): void {
    for (const parcel of this.#board.links.get(from)?.receive(frame) ?? []) {
      this.#open(from, parcel);
      this.#openOwn();
    }
    this.#edge.relieve();
  }

  #openOwn(): void {
    const { own, name } = this.#board;
    for (const parcel of own) this.#open(name, parcel);
    own.length = 0;
  }

  #open(from: string, parcel: Parcel): void {
    try {
      switch (parcel[0]) {
        case 'home': {
          const tenant = this.#tenants.get(parcel[1]);
          return void (tenant?.address.epoch === parcel[2] && tenant.hear(from, parcel[3]));
        }
        case 'edge': return this.#edge.hear(parcel[1], parcel[2], parcel[3]);
        case 'inquiry': return this.#options.onInquiry?.(from, parcel[1]);
        case 'taken': return this.#learn({ node: from, shard: parcel[1], epoch: parcel[2] });
        case 'barred':
          this.#edge.bar(parcel[1]);
          return this.#tenants.get(DOOR)?.run({ type: 'account.bar', account: parcel[1], outcome: parcel[2] ?? undefined });
      }
    } catch (error) {
      this.#board.perform({ type: 'report', stream: undefined, error });
    }
  }

  /** Only its own node says where a home is. So nothing is sent to one that is not there yet, and its errands come behind the news of it. */
  #learn(home: Address): void {
    const { homes } = this.#board;
    if (home.epoch <= (homes.get(home.shard)?.epoch ?? -1)) return;
    homes.set(home.shard, home);
    this.#drop(home.shard);
    this.#edge.follow(home);
    for (const { courier } of this.#tenants.values()) courier.sendAgain(home.shard);
  }

  #take(address: Address): void {
    const { shard, epoch } = address;
    const { shards, coreOf } = this.#options;
    this.#learn(address);
    if (this.#board.homes.get(shard) !== address) return;
    const tenant = new Tenant(this.#board, this.#edge, address, coreOf({ shards, shard, epoch }));
    this.#tenants.set(shard, tenant);
    for (const [observer, stops] of this.#observers) stops.set(tenant.core, tenant.core.observe(observer));
    if (shard !== DOOR) this.#board.sendToAll(['taken', shard, epoch]);
    if (this.#groups !== undefined) tenant.feed(this.#groups);
    tenant.open();
  }

  #drop(shard: number): void {
    const tenant = this.#tenants.get(shard);
    if (tenant === undefined) return;
    tenant.drop();
    this.#tenants.delete(shard);
    this.#leaving.delete(tenant);
    this.#edge.abandon((home) => home.shard === shard);
  }

  #meet(names: readonly string[]): void {
    const { links, name: own } = this.#board;
    for (const name of names.filter((each) => each !== own && !links.has(each))) {
      links.set(name, new Link());
      for (const { address: { shard, epoch } } of this.#tenants.values()) if (shard !== DOOR) this.#board.send(name, ['taken', shard, epoch]);
    }
    for (const name of [...links.keys()].filter((each) => !names.includes(each))) {
      const unsent = links.get(name)?.unacknowledged() ?? [];
      links.delete(name);
      this.#edge.abandon(({ node }) => node === name);
      for (const tenant of this.#tenants.values()) tenant.mourn(name, unsent);
    }
    this.#edge.relieve();
  }

  #depose(): void {
    const board = this.#board;
    for (const shard of this.#tenants.keys()) this.#drop(shard);
    this.#edge.end();
    board.links.clear();
    board.homes.clear();
    board.own.length = 0;
  }
}
