/** One process of a cluster, without I/O: its pre-authentication core, its homes, its edge and its links. To a driver
 *  it is one core; the same inputs at the same times give the same effects and frames. Not here: who is there and has
 *  which shard (cluster.ts), promises and clocks (member.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { ReloadableConfig } from '../../core/config/config.ts';
import type { Effect } from '../../core/effect.ts';
import type { LinkStatus } from '../../core/modules/federation/link-status.ts';
import { applyEdit, type WantedGroups } from '../../core/state/groups.ts';
import type { AnyOrder, Input, StreamId } from '../../core/input.ts';
import type { Observer, Place } from '../../core/kernel/observer.ts';
import type { WaitingMessage } from '../../core/kernel/wait.ts';
import type { Census, Core, Usage } from '../../core/server.ts';
import { PRE_AUTH, shardOf } from '../../core/store/shards.ts';
import type { HomeConfig } from '../../core/store/shards.ts';
import { parseJid } from '../../core/stanzas/jid.ts';
import type { SessionStatus } from '../../core/watching/sessions.ts';
import { Edge } from './edge.ts';
import type { HomeState } from '../../../machines/server/home.ts';
import { Link } from './link.ts';
import type { Address, AdminQuery, Envelope } from './envelope.ts';
import { Dispatcher } from './dispatcher.ts';
import { HostedCore } from './hosted-core.ts';

/** The cluster's orders to a node; `Member` says what each means. */
export type NodeOrder =
  | { readonly type: 'node.joined'; readonly name: string }
  | { readonly type: 'node.deposed' }
  | { readonly type: 'nodes.met'; readonly names: readonly string[] }
  | { readonly type: 'shard.taken'; readonly shard: number; readonly epoch: number }
  /** `isLast`: the whole server stops, so the home moves to the next start. */
  | { readonly type: 'shard.draining'; readonly shard: number; readonly isMoving: boolean; readonly isLast?: boolean }
  | { readonly type: 'shard.closing'; readonly shard: number }
  /** The home has not closed in time, and ends as if it had died. */
  | { readonly type: 'shard.dropped'; readonly shard: number }
  | { readonly type: 'query.sent'; readonly to: string; readonly query: AdminQuery }
  | { readonly type: 'frame.received'; readonly from: string; readonly frame: string };

export interface NodeOptions {
  readonly shards: number;
  /** Makes a core that has this for `home` in its configuration. */
  readonly coreOf: (home: HomeConfig) => Core;
  /** Receives an admin query or its answer, in the middle of a step. */
  readonly onAdminQuery?: (from: string, query: AdminQuery) => void;
}

/** A node's homes and backlogs, for its operator. */
export interface NodeSnapshot {
  readonly name: string;
  readonly others: readonly string[];
  readonly cores: readonly Pick<HostedCore, 'address' | 'state' | 'core' | 'sender'>[];
  /** The number of unanswered store requests; below, of unacknowledged frames. */
  readonly requests: number;
  readonly frames: number;
}

/** The interval between two ticks of the links. */
const tickMs = 100;

export class Node implements Core {
  readonly #options: NodeOptions;
  readonly #dispatcher = new Dispatcher();
  readonly #edge: Edge;
  readonly #hosted = new Map<number, HostedCore>();
  readonly #leaving = new Set<HostedCore>();
  /** Each observer, with the function that detaches it from each core. */
  readonly #observers = new Map<Observer, WeakMap<Core, () => void>>();
  /** The last order that named groups, which new homes are given. */
  #groups: WantedGroups | undefined;
  /** The last order that blocked domains; likewise. */
  #blocked: AnyOrder | undefined;
  #clockChecked: AnyOrder | undefined;
  /** The keys that have changed since the start, which new homes are given too. */
  #config: ReloadableConfig | undefined;

  constructor(options: NodeOptions) {
    this.#options = options;
    this.#edge = new Edge(this.#dispatcher, options.shards);
  }

  /** Whether the node is a member of the cluster. */
  get hasJoined(): boolean {
    return this.#hosted.has(PRE_AUTH);
  }

  /** @returns a function that tells whether the other nodes have all that was sent until this call */
  sentSoFar(): () => boolean {
    const { links } = this.#dispatcher;
    const all = [...links].map(([name, link]) => ({ name, hasArrived: link.sentSoFar() }));
    return () => all.every(({ name, hasArrived }) => !links.has(name) || hasArrived());
  }

  snapshot(): NodeSnapshot {
    const { name, links, requests } = this.#dispatcher;
    return {
      name,
      requests,
      others: [...links.keys()],
      cores: [...this.#hosted.values()],
      frames: [...links.values()].reduce((sum, link) => sum + link.waiting, 0),
    };
  }

  stateOf(shard: number): HomeState {
    return this.#hosted.get(shard)?.state ?? 'closed';
  }

  isDraining(shard: number): boolean {
    return this.#hosted.get(shard)?.hasTag('draining') === true;
  }

  step(told: Input | AnyOrder | NodeOrder, at: number): readonly Effect[] {
    const dispatcher = this.#dispatcher;
    dispatcher.at = at;
    dispatcher.effects = [];
    try {
      this.#dispatch(told);
    } catch (error) {
      dispatcher.perform({ type: 'report', stream: undefined, error });
    }
    do {
      this.#deliverOwn();
      for (const hosted of this.#leaving) {
        hosted.proceed();
        if (hosted.hasTag('closed')) this.#drop(hosted.address.shard);
      }
    } while (dispatcher.own.length > 0);
    if (!dispatcher.hasTimer('links') && [...dispatcher.links.values()].some((link) => !link.isIdle))
      dispatcher.startTimer('links', tickMs, () => dispatcher.links.forEach((link) => link.tick()));
    return dispatcher.effects;
  }

  order(order: AnyOrder, at: number): readonly Effect[] {
    return this.step(order, at);
  }

  /** The frames that the steps since the last call have made. The later it is called, the fewer they are. */
  frames(): readonly { readonly to: string; readonly frame: string }[] {
    return [...this.#dispatcher.links].flatMap(([to, link]) => link.flush().map((frame) => ({ to, frame })));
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

  *waitingMessages(): Generator<WaitingMessage> {
    for (const core of this.#cores) yield* core.waitingMessages();
  }

  *sessions(account?: BareJid): Generator<SessionStatus> {
    for (const core of this.#cores) yield* core.sessions(account);
  }

  *links(): Generator<LinkStatus> {
    for (const core of this.#cores) yield* core.links();
  }

  /** Each core has these limits for itself, so the fullest counts.
   *  @internal */
  usage(): Usage {
    const most = (key: keyof Usage): number => Math.max(0, ...this.#cores.map((core) => core.usage?.()[key] ?? 0));
    return { links: most('links'), waitingLength: most('waitingLength'), draining: most('draining') };
  }

  sight(watcher: string, contact: string): ReturnType<Core['sight']> {
    const homeOf = (address: string): HostedCore | undefined =>
      this.#hosted.get(shardOf(parseJid(address)?.bare ?? '', this.#options.shards));
    return (homeOf(contact) ?? homeOf(watcher) ?? this.#hosted.get(PRE_AUTH))?.core.sight(watcher, contact);
  }

  census(): Census {
    const sum = {
      streams: 0,
      accounts: 0,
      resources: 0,
      timers: 0,
      requests: 0,
      peers: 0,
      links: 0,
      farewells: 0,
      directed: 0,
      held: 0,
    };
    for (const census of this.#cores.map((core) => core.census()))
      for (const key of Object.keys(sum) as (keyof Census)[]) sum[key] += census[key] ?? 0;
    return sum;
  }

  get #cores(): readonly Core[] {
    return [...this.#hosted.values()].map(({ core }) => core);
  }

  #dispatch(told: Input | AnyOrder | NodeOrder): void {
    const dispatcher = this.#dispatcher;
    if ('stream' in told)
      return this.hasJoined || told.type !== 'stream.opened'
        ? this.#edge.take(told)
        : dispatcher.perform({ type: 'disconnect', stream: told.stream });
    if ('request' in told) return dispatcher.settle(told);
    switch (told.type) {
      case 'timer.fired':
        return dispatcher.fire(told.timer);
      case 'frame.received':
        return this.#receive(told.from, told.frame);
      case 'query.sent':
        return dispatcher.send(told.to, ['inquiry', told.query]);
      case 'node.deposed':
        return this.#depose();
      case 'node.joined':
        this.#depose();
        dispatcher.name = told.name;
        return this.#take({ node: told.name, shard: PRE_AUTH, epoch: 0 });
      case 'nodes.met':
        return void (this.hasJoined && this.#setMembers(told.names));
      case 'shard.taken':
        return void (this.hasJoined && this.#take({ node: dispatcher.name, shard: told.shard, epoch: told.epoch }));
      case 'shard.draining':
      case 'shard.closing': {
        const hosted = this.#hosted.get(told.shard);
        if (hosted !== undefined) this.#leaving.add(hosted);
        if (told.type === 'shard.closing') return hosted?.leave({ type: 'close.requested' });
        return hosted?.leave(
          told.isMoving ? { type: 'move.requested', isLast: told.isLast === true } : { type: 'drain.requested' },
        );
      }
      case 'shard.dropped':
        return this.#drop(told.shard);
      case 'server.stopping':
        return this.#edge.evict();
      case 'groups.changed':
        if (told.edit !== undefined) applyEdit((this.#groups ??= { wanted: {}, wantedNames: undefined }), told.edit);
        else if (told.groups) this.#groups = { wanted: told.groups, wantedNames: told.names && { ...told.names } };
        return this.#hosted.forEach((hosted) => hosted.feed(told));
      case 'domains.blocked':
        this.#blocked = told;
        return this.#hosted.forEach((hosted) => hosted.feed(told));
      case 'clock.checked':
        this.#clockChecked = told;
        return this.#hosted.forEach((hosted) => hosted.feed(told));
      case 'config.changed':
        this.#config = { ...this.#config, ...told.config };
        return this.#hosted.forEach((hosted) => hosted.feed(told));
      default:
        return this.#hosted.get(PRE_AUTH)?.feed(told);
    }
  }

  #receive(from: string, frame: string): void {
    for (const envelope of this.#dispatcher.links.get(from)?.receive(frame) ?? []) {
      this.#deliver(from, envelope);
      this.#deliverOwn();
    }
    this.#edge.relieve();
  }

  #deliverOwn(): void {
    const { own, name } = this.#dispatcher;
    for (const envelope of own) this.#deliver(name, envelope);
    own.length = 0;
  }

  #deliver(from: string, envelope: Envelope): void {
    try {
      switch (envelope[0]) {
        case 'home': {
          const hosted = this.#hosted.get(envelope[1]);
          return void (hosted?.address.epoch === envelope[2] && hosted.receive(from, envelope[3]));
        }
        case 'edge':
          return this.#edge.receive(envelope[1], envelope[2], envelope[3]);
        case 'inquiry':
          return this.#options.onAdminQuery?.(from, envelope[1]);
        case 'taken':
          return this.#learn({ node: from, shard: envelope[1], epoch: envelope[2] });
        case 'barred':
          this.#edge.bar(envelope[1]);
          return this.#hosted
            .get(PRE_AUTH)
            ?.run({ type: 'account.bar', account: envelope[1], outcome: envelope[2] ?? undefined });
      }
    } catch (error) {
      this.#dispatcher.perform({ type: 'report', stream: undefined, error });
    }
  }

  /** Records a shard's new home. Only its own node announces a home, so nothing is sent to one that is not there yet,
   *  and its requests arrive after the announcement. */
  #learn(home: Address): void {
    const { homes } = this.#dispatcher;
    if (home.epoch <= (homes.get(home.shard)?.epoch ?? -1)) return;
    homes.set(home.shard, home);
    this.#drop(home.shard);
    this.#edge.follow(home);
    for (const { sender } of this.#hosted.values()) sender.sendAgain(home.shard);
  }

  #take(address: Address): void {
    const { shard, epoch } = address;
    const { shards, coreOf } = this.#options;
    this.#learn(address);
    if (this.#dispatcher.homes.get(shard) !== address) return;
    const hosted = new HostedCore(this.#dispatcher, this.#edge, address, coreOf({ shards, shard, epoch }));
    this.#hosted.set(shard, hosted);
    for (const [observer, stops] of this.#observers) stops.set(hosted.core, hosted.core.observe(observer));
    if (shard !== PRE_AUTH) this.#dispatcher.sendToAll(['taken', shard, epoch]);
    if (this.#config !== undefined) hosted.feed({ type: 'config.changed', config: this.#config });
    if (this.#groups !== undefined) {
      const { wanted: groups, wantedNames: names } = this.#groups;
      hosted.feed({ type: 'groups.changed', groups, ...(names && { names: { ...names } }) });
    }
    if (this.#blocked !== undefined) hosted.feed(this.#blocked);
    if (this.#clockChecked !== undefined) hosted.feed(this.#clockChecked);
    hosted.open();
  }

  #drop(shard: number): void {
    const hosted = this.#hosted.get(shard);
    if (hosted === undefined) return;
    hosted.drop();
    this.#hosted.delete(shard);
    this.#leaving.delete(hosted);
    this.#edge.abandon((home) => home.shard === shard);
  }

  #setMembers(names: readonly string[]): void {
    const { links, name: own } = this.#dispatcher;
    for (const name of names.filter((each) => each !== own && !links.has(each))) {
      links.set(name, new Link());
      for (const {
        address: { shard, epoch },
      } of this.#hosted.values())
        if (shard !== PRE_AUTH) this.#dispatcher.send(name, ['taken', shard, epoch]);
    }
    for (const name of [...links.keys()].filter((each) => !names.includes(each))) {
      const unsent = links.get(name)?.unacknowledged() ?? [];
      links.delete(name);
      this.#edge.abandon(({ node }) => node === name);
      for (const hosted of this.#hosted.values()) hosted.loseNode(name, unsent);
    }
    this.#edge.relieve();
  }

  #depose(): void {
    const dispatcher = this.#dispatcher;
    for (const shard of this.#hosted.keys()) this.#drop(shard);
    this.#edge.end();
    dispatcher.links.clear();
    dispatcher.homes.clear();
    dispatcher.own.length = 0;
  }
}
