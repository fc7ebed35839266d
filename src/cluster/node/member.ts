/** Binds a node to its cluster and to the event loop: no step without a lease, one frame a turn for each other node,
 *  and deadlines for what the cluster waits for. @module */
import type { Effect } from '../../core/effect.ts';
import type { AnyOrder, Input } from '../../core/input.ts';
import type { Observer } from '../../core/kernel/observer.ts';
import type { Cluster, Member } from './cluster.ts';
import { AdminQueries } from './admin-queries.ts';
import { Node } from './node.ts';
import type { NodeOptions, NodeOrder } from './node.ts';

/** A driver takes inputs only: this input makes the node take the cluster's next order. */
const wake = { type: 'timer.fired', timer: 'cluster' } as const;

/** How long a home may take to close, and other nodes to acknowledge the last frames. */
const closeMs = 3_000;
const lastFramesMs = 1_000;

export class RunningMember implements Member {
  readonly node: Node;
  readonly adminQueries = new AdminQueries({
    snapshot: () => this.node.snapshot(),
    send: (to, query) => this.#tell({ type: 'query.sent', to, query }),
  });
  /** Feeds the driver that steps this member; set before the cluster begins. */
  feed: (input: Input) => void = () => {};
  readonly #cluster: Cluster;
  readonly #drainMs: number;
  readonly #savesSessions: boolean;
  readonly #told: NodeOrder[] = [];
  readonly #waiting = new Set<() => void>();
  #isFlushDue = false;

  /** @param drainMs how long clients may take to leave
   *  @param savesSessions a home that stops leaves its sessions and rooms to the next start, as if it moved */
  constructor(cluster: Cluster, coreOf: NodeOptions['coreOf'], drainMs: number, savesSessions = false) {
    this.#savesSessions = savesSessions;
    this.#cluster = cluster;
    this.#drainMs = drainMs;
    this.node = new Node({
      shards: cluster.shards,
      coreOf,
      onAdminQuery: (from, query) => queueMicrotask(() => this.adminQueries.receive(from, query)),
    });
  }

  step(input: Input | AnyOrder, now: number): readonly Effect[] {
    // Where the clocks differ nobody knows which is right. The earlier time does no lasting harm to archives and notes.
    const at = now - (this.#cluster.aheadMs ?? 0);
    if (!this.#isFlushDue) setImmediate(() => this.#flush());
    this.#isFlushDue = true;
    const told = input === wake ? (this.#told.shift() ?? input) : input;
    if (!this.node.hasJoined || this.#cluster.hasLease()) return this.node.step(told, at);
    return [...this.node.step({ type: 'node.deposed' }, at), ...this.node.step(told, at)];
  }

  order(order: AnyOrder, at: number): readonly Effect[] {
    return this.step(order, at);
  }

  observe(observer: Observer): () => void {
    return this.node.observe(observer);
  }

  join(name: string): void {
    this.#tell({ type: 'node.joined', name });
  }

  depose(): void {
    this.#tell({ type: 'node.deposed' });
  }

  setMembers(names: readonly string[]): void {
    this.#tell({ type: 'nodes.met', names });
  }

  take(shard: number, epoch: number): void {
    this.#tell({ type: 'shard.taken', shard, epoch });
  }

  receive(from: string, frame: string): void {
    this.#tell({ type: 'frame.received', from, frame });
  }

  drain(shard: number, isMoving: boolean): Promise<void> {
    const isLast = !isMoving && this.#savesSessions;
    this.#tell({ type: 'shard.draining', shard, isMoving: isMoving || isLast, isLast });
    return this.#until(() => !this.node.isDraining(shard), this.#drainMs);
  }

  async close(shard: number): Promise<void> {
    this.#tell({ type: 'shard.closing', shard });
    await this.#until(() => this.node.stateOf(shard) === 'closed', closeMs);
    this.#tell({ type: 'shard.dropped', shard });
    // The home's last frames must arrive before any of the next home.
    await this.#until(this.node.sentSoFar(), lastFramesMs);
  }

  #tell(order: NodeOrder): void {
    this.#told.push(order);
    this.feed(wake);
  }

  #flush(): void {
    this.#isFlushDue = false;
    for (const { to, frame } of this.node.frames()) this.#cluster.send(to, frame);
    for (const look of this.#waiting) look();
  }

  /** Waits for a condition, which is checked at the end of each turn in which the node was stepped. */
  #until(isDone: () => boolean, mostMs: number): Promise<void> {
    return new Promise((resolve) => {
      const end = (): void => {
        clearTimeout(deadline);
        this.#waiting.delete(look);
        resolve();
      };
      const look = (): void => void (isDone() && end());
      const deadline = setTimeout(end, mostMs);
      this.#waiting.add(look);
    });
  }
}
