/** A process on a machine, from its start to its death: a real `Node`, and a model of what is around it, the driver and
 *  the membership. Spec: src/cluster/node/cluster.ts, src/cluster/node/member.ts. @module */
import type { BareJid } from '../../machines/vocabulary.ts';
import type { Node, NodeOrder } from '../../src/cluster/node/node.ts';
import type { Effect } from '../../src/core/effect.ts';
import type { AnyOrder, Input, StreamId } from '../../src/core/input.ts';
import type { StoreReply } from '../../src/core/store/store.ts';
import type { Network } from './network.ts';
import { leaseMs } from './database.ts';
import type { Database, Incarnation } from './database.ts';
import { Lane } from './simulation.ts';
import type { Simulation } from './simulation.ts';
import type { Tap } from './tap.ts';

const beginning = Date.UTC(2026, 0, 1);

/** In milliseconds: between two renewals of a lease, and the deadlines of a move. */
const renewalMs = 1_000;
const deadlines = { drain: 8_000, close: 3_000, parting: 1_000 };

/** The client's end of a connection. */
export interface Socket {
  readonly account: BareJid;
  /** How long the check of its password takes, in milliseconds. */
  readonly checkMs?: number | undefined;
  write(xml: string): void;
  /** The closing tag. */
  close(): void;
  disconnect(): void;
}

interface Surroundings {
  readonly simulation: Simulation;
  readonly database: Database;
  readonly network: Network;
  readonly tap: Tap;
}

export class Machine {
  readonly node: Node;
  readonly sockets = new Map<StreamId, Socket>();
  incarnation: Incarnation | undefined;
  isDead = false;
  readonly #name: string;
  readonly #clock: number;
  readonly #around: Surroundings;
  readonly #loop: Lane;
  readonly #requests: Lane;
  readonly #replies: Lane;
  readonly #timers = new Map<string, Effect>();
  readonly #waiting = new Set<() => void>();
  readonly #moving = new Set<number>();
  /** When the process will find that its lease is over. */
  #leaseEnd = Infinity;

  constructor(name: string, clock: number, node: Node, around: Surroundings) {
    [this.#name, this.#clock, this.node, this.#around] = [name, clock, node, around];
    [this.#loop, this.#requests, this.#replies] = [
      new Lane(around.simulation),
      new Lane(around.simulation),
      new Lane(around.simulation),
    ];
    this.#join();
  }

  feed(told: Input | AnyOrder): void {
    this.#run(() => this.#step(told));
  }

  /** Kills the process. What it has sent to the database may still be committed. */
  die(): void {
    this.isDead = true;
    for (const socket of this.sockets.values()) socket.disconnect();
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
      this.#requests.carry('database', () => row?.owner === incarnation && database.give(shard, to));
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
      this.#until(() => node.stateOf(shard) !== 'draining', deadlines.drain, close);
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
    this.feed({ type: 'server.stopping' });
    this.#until(
      () => this.sockets.size === 0,
      deadlines.drain,
      () => {
        this.#requests.carry('database', () => database.expire(incarnation));
        this.die();
      },
    );
  }

  #join(): void {
    const { database, network } = this.#around;
    const name = database.nameFor(this.#name);
    const tell = (order: NodeOrder): void => this.#run(() => this.incarnation === incarnation && this.#step(order));
    const incarnation: Incarnation = {
      name,
      clock: this.#clock,
      isLeaving: false,
      tell: (order) => this.#replies.carry('database', () => tell(order)),
    };
    this.incarnation = incarnation;
    network.listeners.set(name, {
      machine: this.#name,
      receive: (from, frame) => tell({ type: 'frame.received', from, frame }),
    });
    this.#requests.carry('database', () => {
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
      for (const look of this.#waiting) look();
    });
  }

  #until(isDone: () => boolean, mostMs: number, then: () => void): void {
    const end = (): void => void (this.#waiting.delete(look) && then());
    const look = (): void => void (isDone() && end());
    this.#waiting.add(look);
    this.#around.simulation.after(mostMs, () => this.#run(end));
  }

  #step(told: Input | AnyOrder | NodeOrder): void {
    const { simulation, network } = this.#around;
    simulation.steps += 1;
    if (told.type === 'stream.lost') this.sockets.delete(told.stream);
    for (const effect of this.node.step(told, beginning + simulation.now + this.#clock)) this.#perform(effect);
    for (const { to, frame } of this.node.frames()) network.send(this.incarnation?.name ?? '', to, frame);
  }

  #perform(effect: Effect): void {
    const { simulation } = this.#around;
    switch (effect.type) {
      case 'store':
        return this.#ask(effect);
      case 'report':
        return simulation.tell({ type: 'reported', error: effect.error });
      case 'cancelTimer':
        return void this.#timers.delete(effect.timer);
      case 'startTimer':
        this.#timers.set(effect.timer, effect);
        return simulation.after(effect.delayMs, () =>
          this.#run(
            () => this.#timers.get(effect.timer) === effect && this.#step({ type: 'timer.fired', timer: effect.timer }),
          ),
        );
      case 'send':
        return this.sockets.get(effect.stream)?.write(effect.xml);
      case 'close':
        return this.sockets.get(effect.stream)?.close();
      case 'disconnect':
        this.sockets.get(effect.stream)?.disconnect();
        return simulation.after(0, () => this.feed({ type: 'stream.lost', stream: effect.stream }));
      case 'authenticate': {
        const { stream } = effect;
        const { account, checkMs = 1 } = this.sockets.get(stream) ?? {};
        return account && simulation.after(checkMs, () => this.feed({ type: 'sasl.succeeded', stream, account }));
      }
    }
  }

  /** A member that the fence refuses knows that its lease is over, before any home hears of a failure. */
  #ask({ request, operation, after }: Extract<Effect, { type: 'store' }>): void {
    const { incarnation } = this;
    const { simulation, database, tap } = this.#around;
    if (incarnation === undefined || (after !== undefined && !this.sockets.has(after)))
      return simulation.after(0, () => this.feed({ type: 'store.failed', request }));
    this.#requests.carry('database', () => {
      simulation.steps += 1;
      if (!database.admits(incarnation))
        return this.#replies.carry('database', () =>
          this.#run(() => this.incarnation === incarnation && this.#depose()),
        );
      const reply = database.perform(operation) as StoreReply;
      const home = tap.homeOf.get(operation);
      if (home !== undefined && /\.(write|append|remove|replace)$/.test(operation.op))
        simulation.tell({ type: 'committed', home, request: operation });
      this.#replies.carry('database', () => this.feed({ type: 'store.replied', request, reply }));
    });
  }
}
