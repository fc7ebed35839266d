/** Several nodes in this process, behind the surroundings of one core: sockets go to them in turn, and frames arrive at
 *  once unless they are held. @module */
import { Notes, isForNotes } from '../../../properties/random/world/notes.ts';
import { Node } from '../../../src/cluster/node/node.ts';
import type { NodeOrder } from '../../../src/cluster/node/node.ts';
import type { CoreConfig } from '../../../src/core/config/config.ts';
import type { Effect } from '../../../src/core/effect.ts';
import type { Feature } from '../../../src/core/kernel/feature.ts';
import { standardFeatures } from '../../../src/core/modules/features/all.ts';
import type { AnyOrder, Input, StreamId } from '../../../src/core/input.ts';
import { createCore, type Core } from '../../../src/core/server.ts';
import { PRE_AUTH, shardOf } from '../../../src/core/store/shards.ts';
import type { Store } from '../../../src/core/store/store.ts';
import { tell } from '../../../src/core/traces/recording.ts';
import { Monitors } from '../../../src/monitors/monitors.ts';
import { memoryStore } from '../../../src/stores/memory/memory.ts';
import { InProcess, worldConfig } from './in-process.ts';

export interface ClusterOptions {
  readonly nodes?: number;
  readonly shards?: number;
  readonly config?: Partial<CoreConfig>;
  readonly features?: readonly Feature[];
  /** What is driven in the place of each core; unless given, a home that breaks a theorem fails the test. */
  readonly around?: (core: Core, shard: number) => Core;
}

/** What the world feeds for that which it has no input for. */
const wake = { type: 'timer.fired', timer: 'cluster' } as const;

/** A memory store whose notes a test can read and change without waiting. */
function withNotes(store: Store, notes: Notes): Store {
  // Behind a request that means nothing, so that replies keep their order.
  const perform = (request: Parameters<Store['perform']>[0]): Promise<unknown> => {
    const reply = isForNotes(request) ? notes.perform(request) : undefined;
    return store
      .perform(reply === undefined ? request : { op: 'room.list', domain: '' })
      .then((other) => (reply === undefined ? other : reply));
  };
  return { perform: perform as Store['perform'], close: () => store.close() };
}

function monitored(inner: Core, shard: number): Core {
  if (shard === PRE_AUTH) return inner;
  const { core, violations } = new Monitors(inner);
  const step = (told: Input | AnyOrder, at: number): readonly Effect[] => [
    ...tell(core, told, at),
    ...violations.splice(0).map(({ sentence }): Effect => ({
      type: 'report',
      stream: undefined,
      error: new Error(`a theorem is broken: ${sentence}`),
    })),
  ];
  return { ...core, step, order: step };
}

export class Clustered extends InProcess {
  readonly nodes = new Map<string, Node>();
  /** The node of each shard. */
  readonly owners: string[] = [];
  readonly notes: Notes;
  /** Where the next sockets are; the nodes take turns unless it is set. */
  edge: string | undefined;
  /** Frames for which this holds are lost. */
  isLost: (from: string, to: string) => boolean = () => false;
  /** A socket that is disconnected goes on writing, until the test loses it. */
  isLingering = false;
  readonly #edges = new Map<StreamId, string>();
  readonly #requests: (readonly [string, number])[] = [];
  readonly #told: (readonly [string, Input | AnyOrder | NodeOrder])[] = [];
  #epoch = 0;

  constructor({
    nodes = 3,
    shards = 12,
    config = {},
    features = standardFeatures,
    around = monitored,
  }: ClusterOptions = {}) {
    const notes = new Notes();
    const step = (told: Input | AnyOrder): readonly Effect[] => this.#step(told);
    super({ config, store: withNotes(memoryStore(), notes), around: (core) => ({ ...core, step, order: step }) });
    this.notes = notes;
    const names = Array.from({ length: nodes }, (_, index) => `n${index}`);
    for (const name of names) {
      this.nodes.set(
        name,
        new Node({
          shards,
          coreOf: (home) => around(createCore({ ...worldConfig, ...config, home }, features), home.shard),
        }),
      );
      this.tell(name, { type: 'node.joined', name });
      this.tell(name, { type: 'nodes.met', names });
    }
    for (let shard = 0; shard < shards; shard += 1) this.give(shard, `n${shard % nodes}`);
  }

  shardOf(bare: string): number {
    return shardOf(bare, this.owners.length);
  }

  /** The node that has the home of an account or a room. */
  nodeOf(bare: string): string {
    return this.owners[this.shardOf(bare)] ?? '';
  }

  tell(node: string, told: Input | AnyOrder | NodeOrder): void {
    this.#told.push([node, told]);
    this.feed(wake);
  }

  /** A node dies, and the others take its shards. */
  async kill(node: string): Promise<void> {
    this.nodes.delete(node);
    for (const [stream, edge] of this.#edges) if (edge === node) this.lose(stream);
    const names = [...this.nodes.keys()];
    for (const name of names) this.tell(name, { type: 'nodes.met', names });
    for (const [shard, owner] of this.owners.entries())
      if (owner === node) this.give(shard, names[shard % names.length] ?? '');
    await this.settle();
  }

  /** A shard goes to another node in order.
   *  @param meanwhile what clients do while it drains */
  async move(shard: number, to: string, meanwhile: () => Promise<void> | void = () => {}): Promise<void> {
    const from = this.owners[shard] ?? '';
    this.tell(from, { type: 'shard.draining', shard, isMoving: true });
    await meanwhile();
    await this.settle();
    this.tell(from, { type: 'shard.closing', shard });
    await this.settle();
    if (this.nodes.get(from)?.stateOf(shard) !== 'closed') throw new Error(`shard ${shard} does not close`);
    this.give(shard, to);
    await this.settle();
  }

  /** Lets the timers run out whose names end so, several times over. */
  async fireAll(ending: string, times = 1): Promise<void> {
    for (let time = 0; time < times; time += 1) {
      for (const timer of [...this.timers.keys()]) if (timer.endsWith(ending)) this.fire(timer);
      await this.settle();
    }
  }

  /** A node takes a shard whose former home has closed, or is dead. */
  give(shard: number, node: string): void {
    this.owners[shard] = node;
    this.tell(node, { type: 'shard.taken', shard, epoch: (this.#epoch += 1) });
  }

  #step(told: Input | AnyOrder): readonly Effect[] {
    if (told !== wake) this.#told.push(...this.#addressed(told));
    const effects: Effect[] = [];
    for (const [name, next] of this.#told) {
      const node = this.nodes.get(name);
      for (const effect of node?.step(next, this.now) ?? []) effects.push(this.#named(name, effect));
      for (const { to, frame } of node?.frames() ?? [])
        if (!this.isLost(name, to)) this.#told.push([to, { type: 'frame.received', from: name, frame }]);
    }
    this.#told.length = 0;
    return effects;
  }

  #addressed(told: Input | AnyOrder): readonly (readonly [string, Input | AnyOrder])[] {
    const names = [...this.nodes.keys()];
    if ('stream' in told) {
      const edge = this.#edges.get(told.stream) ?? this.edge ?? names[this.#edges.size % names.length] ?? '';
      this.#edges.set(told.stream, edge);
      return [[edge, told]];
    }
    if ('request' in told) {
      const [name = '', request = 0] = this.#requests[told.request] ?? [];
      return [[name, { ...told, request }]];
    }
    if (told.type === 'timer.fired')
      return [[told.timer.replace(/ .*/s, ''), { ...told, timer: told.timer.replace(/^\S+ /, '') }]];
    const isForAll = told.type === 'groups.changed' || told.type === 'config.changed';
    return (isForAll ? names : names.slice(0, 1)).map((name) => [name, told]);
  }

  #named(node: string, effect: Effect): Effect {
    if (effect.type === 'connect') this.#edges.set(effect.stream, node);
    if (effect.type === 'disconnect' && !this.isLingering) {
      this.#told.push([node, { type: 'stream.lost', stream: effect.stream }]);
    }
    if ('request' in effect) return { ...effect, request: this.#requests.push([node, effect.request]) - 1 };
    return 'timer' in effect ? { ...effect, timer: `${node} ${effect.timer}` } : effect;
  }
}
