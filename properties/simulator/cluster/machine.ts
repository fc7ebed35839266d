/** A member of a cluster, from its start to its death: a real `Node` in a simulated process, and a model of its lease,
 *  its moves and its way to the database. Spec: src/cluster/node/cluster.ts, src/cluster/node/member.ts. @module */
import type { Node, NodeOrder } from '../../../src/cluster/node/node.ts';
import type { Store } from '../../../src/core/store/store.ts';
import { DiskFailure } from '../environment/disk.ts';
import type { CoreWrapper } from '../environment/server.ts';
import type { Network } from './network.ts';
import { leaseMs } from './database.ts';
import type { Database, Incarnation } from './database.ts';
import type { Request } from './event.ts';
import { tellNode } from './node.ts';
import { Process } from './process.ts';
import { Lane, oncePerTask } from './simulation.ts';
import type { Simulation } from './simulation.ts';
import type { Tap } from './tap.ts';

/** In milliseconds: between two renewals of a lease, and the deadlines of a move. */
const renewalMs = 1_000;
const deadlines = { drain: 8_000, close: 3_000, parting: 1_000 };

interface Surroundings {
  readonly simulation: Simulation;
  readonly database: Database;
  readonly network: Network;
  readonly tap: Tap;
}

export class Machine {
  readonly node: Node;
  readonly process: Process;
  incarnation: Incarnation | undefined;
  readonly #name: string;
  readonly #clock: number;
  readonly #around: Surroundings;
  readonly #loop: Lane;
  readonly #requests: Lane;
  readonly #replies: Lane;
  readonly #waiting = new Set<() => void>();
  readonly #moving = new Set<number>();
  /** When the process will find that its lease is over. */
  #leaseEnd = Infinity;

  constructor(name: string, clock: number, wrapCore: CoreWrapper, around: Surroundings) {
    [this.#name, this.#clock, this.#around] = [name, clock, around];
    [this.#loop, this.#requests, this.#replies] = [
      new Lane(around.simulation),
      new Lane(around.simulation),
      new Lane(around.simulation),
    ];
    const store = { perform: (request: Request) => this.#ask(request), close: async () => {} } as Store;
    this.process = new Process(around.simulation, (task) => this.#run(task), {
      wrapCore,
      disk: { open: () => store, removed: new Set() },
      clockSkewMs: () => clock,
      beforeStep: oncePerTask(() => this.#flush()),
    });
    this.node = this.process.server.core as Node;
    this.#join();
  }

  get isDead(): boolean {
    return this.process.server.state === 'ended';
  }

  /** Kills the process. What it has sent to the database may still be committed. */
  die(): void {
    this.process.kill();
    this.#missRenewals(Infinity);
  }

  /** @param isUnnoticed its monotonic clock stands still meanwhile */
  pause(ms: number, isUnnoticed: boolean): void {
    this.#loop.hold(ms);
    this.#missRenewals(ms, isUnnoticed ? ms + renewalMs : undefined);
  }

  waitForDatabase(ms: number): void {
    this.#requests.hold(ms);
    this.#replies.hold(ms);
    this.#missRenewals(ms);
  }

  /** Gives up a shard in order, if this machine has it. */
  move(shard: number, to: Incarnation | undefined): void {
    const { incarnation, node } = this;
    const { database } = this.#around;
    const giveUp = (isInTime: boolean): void => {
      const row = database.shards[shard];
      if (row !== undefined && !isInTime) row.deaths += 1;
      this.#moving.delete(shard);
      this.#requests.carry(() => row?.owner === incarnation && database.give(shard, to));
    };
    const close = (): void => {
      this.#step({ type: 'shard.closing', shard });
      this.#until(
        () => node.stateOf(shard) === 'closed',
        deadlines.close,
        () => {
          const hasClosed = node.stateOf(shard) === 'closed';
          this.#step({ type: 'shard.dropped', shard });
          const isHeard = node.sentSoFar();
          this.#until(isHeard, deadlines.parting, () => giveUp(hasClosed && isHeard()));
        },
      );
    };
    this.#run(() => {
      if (this.#moving.has(shard) || node.stateOf(shard) === 'closed') return;
      this.#moving.add(shard);
      this.#step({ type: 'shard.draining', shard, isMoving: true });
      this.#until(() => !node.isDraining(shard), deadlines.drain, close);
    });
  }

  /** Gives up its shards one after the other, sends its clients to other machines, and ends. */
  stop(): void {
    const { incarnation } = this;
    const { database, simulation } = this.#around;
    if (incarnation === undefined) return;
    incarnation.isLeaving = true;
    const shard = database.shards.findIndex(({ owner }) => owner === incarnation);
    if (shard >= 0) {
      this.move(shard, undefined);
      return simulation.after(50, () => this.#run(() => this.incarnation === incarnation && this.stop()));
    }
    const { server } = this.process;
    const leave = async (): Promise<void> => {
      if (!(await server.stop())) return;
      // The member may have joined again meanwhile.
      this.#requests.carry(() => database.expire(this.incarnation ?? incarnation));
    };
    this.#run(() => server.state === 'running' && leave());
  }

  #join(): void {
    const { database, network } = this.#around;
    const name = database.nameFor(this.#name);
    const tell = (order: NodeOrder): void => this.#run(() => this.incarnation === incarnation && this.#step(order));
    const incarnation: Incarnation = {
      name,
      clock: this.#clock,
      isLeaving: this.process.server.state === 'stopping',
      tell: (order) => this.#replies.carry(() => tell(order)),
    };
    this.incarnation = incarnation;
    network.listeners.set(name, {
      machine: this.#name,
      receive: (from, frame) => tell({ type: 'frame.received', from, frame }),
    });
    this.#requests.carry(() => {
      if (this.isDead || this.incarnation !== incarnation) return;
      incarnation.tell({ type: 'node.joined', name });
      database.join(incarnation);
    });
  }

  #missRenewals(ms: number, noticedMs = leaseMs - renewalMs): void {
    const { incarnation } = this;
    const { simulation, database } = this.#around;
    if (ms < leaseMs - renewalMs || incarnation === undefined) return;
    this.#leaseEnd = Math.min(this.#leaseEnd, simulation.now + noticedMs);
    simulation.after(noticedMs, () => this.#run(() => {}));
    simulation.after(leaseMs, () => database.expire(incarnation));
  }

  #depose(): void {
    const { incarnation } = this;
    const { simulation, database } = this.#around;
    simulation.remark(`${incarnation?.name} finds that its lease is over`);
    simulation.after(leaseMs, () => incarnation && database.expire(incarnation));
    this.#leaseEnd = Infinity;
    this.#waiting.clear();
    this.#moving.clear();
    this.#step({ type: 'node.deposed' });
    this.#join();
  }

  /** One turn of the machine's event loop. */
  #run(task: () => void): void {
    this.#loop.pass(() => {
      if (this.isDead) return;
      if (this.#around.simulation.now >= this.#leaseEnd) this.#depose();
      task();
    });
  }

  #until(isDone: () => boolean, mostMs: number, then: () => void): void {
    const end = (): void => void (this.#waiting.delete(look) && then());
    const look = (): void => void (isDone() && end());
    this.#waiting.add(look);
    this.#around.simulation.after(mostMs, () => this.#run(end));
  }

  #step(order: NodeOrder): void {
    tellNode(this.process.server, order);
  }

  /** Ends a task in which the node was stepped. */
  #flush(): void {
    const { simulation, network } = this.#around;
    if (this.isDead) return;
    for (const { to, frame } of this.node.frames()) network.send(this.incarnation?.name ?? '', to, frame);
    for (const look of this.#waiting) look();
    simulation.step();
  }

  /** A member that the fence refuses knows that its lease is over, before any home hears of a failure. */
  #ask(request: Request): Promise<unknown> {
    const { incarnation } = this;
    const { simulation, database, tap } = this.#around;
    const answer = (task: () => void): void => this.#replies.carry(() => this.#run(task));
    return new Promise((resolve, reject) => {
      const refuse = (): void => {
        if (this.incarnation === incarnation) this.#depose();
        reject(new DiskFailure('the fence refuses the request'));
      };
      this.#requests.carry(() => {
        simulation.step();
        if (incarnation === undefined || !database.admits(incarnation)) return answer(refuse);
        const reply = database.perform(request);
        const home = tap.homeOf.get(request);
        if (home !== undefined && /\.(write|append|remove|replace)$/.test(request.op))
          simulation.tell({ type: 'committed', home, request });
        answer(() => resolve(reply));
      });
    });
  }
}
