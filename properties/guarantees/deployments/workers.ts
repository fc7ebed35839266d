/** A world whose first domain has two workers. Each is a simulated process with a real node and one home, and the two
 *  share their store and exchange frames. Simulated are the primary and the sockets between them.
 *  Spec: src/cluster/workers. @module */
import { Node } from '../../../src/cluster/node/node.ts';
import type { CoreExtension } from '../../../src/core/kernel/async-extension.ts';
import { createCore } from '../../../src/core/server.ts';
import type { Core } from '../../../src/core/server.ts';
import type { HomeConfig } from '../../../src/core/store/shards.ts';
import { featuresOf } from '../../../src/server/engine/start-core.ts';
import { stopTimeoutOf } from '../../../src/server/network/start-runtime.ts';
import { Random } from '../../random/world/random.ts';
import { ClientStream } from '../../simulator/client/stream.ts';
import { tellNode } from '../../simulator/cluster/node.ts';
import { Line } from '../../simulator/environment/line.ts';
import { Network } from '../../simulator/environment/network.ts';
import type { CoreWrapper, Peer } from '../../simulator/environment/server.ts';
import { Site } from '../../simulator/environment/site.ts';
import type { Settings } from '../../simulator/generator/settings.ts';
import { DOMAINS, World, credentials } from '../../simulator/world.ts';
import type { Wrappers } from '../../simulator/world.ts';

const SHARDS = 2;

/** The name of the second worker's process. The first has that of its domain. */
export const SECOND_WORKER = 'second worker';

/** How long a home may take to close, in milliseconds (src/cluster/node/member.ts). */
const CLOSE_MS = 3_000;

/** The node of one worker. */
interface Worker {
  readonly process: string;
  node?: Node;
  /** Told after each of its steps. */
  onStep?: () => void;
}

interface WorkerWrappers extends Wrappers {
  /** Put around the core of each home, as `wrapCore` is around a whole node. */
  readonly wrapHome?: CoreWrapper | undefined;
}

/** Puts a node in place of the first domain's core. */
function asWorker(worker: Worker, wrappers: WorkerWrappers): CoreWrapper {
  const { wrapCore = (core) => core, wrapHome = (core) => core, extensions = [] } = wrappers;
  return (core, config, settings) => {
    if (config.domain !== DOMAINS[0]) return wrapCore(core, config, settings);
    const own: readonly CoreExtension[] = typeof extensions === 'function' ? extensions(worker.process) : extensions;
    const features = [...featuresOf(settings), ...own];
    const coreOf = (home: HomeConfig): Core =>
      wrapHome(createCore({ ...config, home }, features), { ...config, home }, settings);
    const node = new Node({ shards: SHARDS, coreOf });
    const step: Node['step'] = (told, at) => (worker.onStep?.(), node.step(told, at));
    worker.node = node;
    const bound = (['observe', 'standing', 'places', 'waiting', 'sight', 'census'] as const).map((name) => [
      name,
      node[name].bind(node),
    ]);
    return wrapCore({ ...Object.fromEntries(bound), step, order: step } as Core, config, settings);
  };
}

export class WorldWithWorkers extends World {
  /** Whether the newest workers have their homes. */
  isJoined = false;
  readonly #workers: readonly (readonly [Worker, Site])[];
  readonly #second: Site;
  readonly #onRunning: Wrappers['onRunning'];
  readonly #random = new Random(2);
  #epoch = 0;

  constructor(settings: Settings, wrappers: WorkerWrappers) {
    const [one, other]: [Worker, Worker] = [{ process: DOMAINS[0] }, { process: SECOND_WORKER }];
    // A worker takes calls only when it has its home.
    const onRunning: Wrappers['onRunning'] = (name, server) =>
      name === DOMAINS[0] || wrappers.onRunning?.(name, server);
    super(settings, { ...wrappers, onRunning, wrapCore: asWorker(one, wrappers) });
    this.#onRunning = wrappers.onRunning;
    const first = this.sites[0] as Site;
    const siteOf = (domain: string) => (this.siteOf(domain) === first ? this.#second : this.siteOf(domain));
    const network = new Network(this.loop, this.#random.fork(), settings, this.failures, siteOf);
    this.#second = new Site({
      loop: this.loop,
      credentials,
      random: this.#random.fork(),
      config: first.config,
      sizes: settings.sizes,
      disk: first.disk,
      connect: network.connectorOf(first.domain),
      siblings: wrappers.siblings,
      timerLatenessMs: 0,
      observer: {},
      wrapCore: asWorker(other, wrappers),
      onRunning: () => {},
      onExit: () => {},
      onError: (source, sentence) => void this.errors[source].push(sentence),
    });
    this.#workers = [
      [one, first],
      [other, this.#second],
    ];
    this.#joinWhenRunning();
  }

  get processes(): readonly Site[] {
    return [...this.sites, this.#second];
  }

  /** A client reaches either worker, whichever has its home. */
  override connect(domain: string, peer: Peer): ClientStream | undefined {
    if (domain !== DOMAINS[0] || this.#random.chance(0.5)) return super.connect(domain, peer);
    const options = peer.transport === 'bosh' ? { ...this.settings, bufferBytes: Infinity } : this.settings;
    const line = new Line(this.loop, this.#random, options, true);
    return new ClientStream(line, this.#second.server, peer, (sentence) => this.errors.log.push(sentence));
  }

  /** Stops both workers in order, and starts others. Their homes drain before the first one closes.
   *  @param onDrained called between the two */
  restart(onDrained?: () => void): void {
    this.isJoined = false;
    const savesSessions = this.config.resumption?.acrossRestarts === true;
    const tellAll = (order: (shard: number) => Parameters<typeof tellNode>[1]): void =>
      this.#workers.forEach(([, site], shard) => tellNode(site.server, order(shard)));
    const after = (ms: number, next: () => void): void => this.loop.io(ms, next, true);
    tellAll((shard) => ({ type: 'shard.draining', shard, isMoving: savesSessions, isLast: savesSessions }));
    after(stopTimeoutOf(this.config), () => {
      onDrained?.();
      tellAll((shard) => ({ type: 'shard.closing', shard }));
      after(CLOSE_MS, () => {
        tellAll((shard) => ({ type: 'shard.dropped', shard }));
        for (const [, site] of this.#workers) site.restart('SIGTERM', () => {});
        this.#joinWhenRunning();
      });
    });
  }

  override end(): Promise<void> {
    this.#second.server.kill();
    return super.end();
  }

  #joinWhenRunning(): void {
    const areRunning = (): boolean => this.#workers.every(([, { server }]) => server.state === 'running');
    this.loop.io(100, () => (areRunning() ? this.#join() : this.#joinWhenRunning()), true);
  }

  #join(): void {
    this.isJoined = true;
    const epoch = (this.#epoch += 1);
    const names = this.#workers.map((_, shard) => `worker${shard}-${epoch}`);
    for (const [shard, [worker, { server }]] of this.#workers.entries()) {
      const [name, node] = [names[shard] as string, worker.node as Node];
      const [, { server: peer }] = this.#workers[1 - shard] as [Worker, Site];
      const frames: string[] = [];
      const deliver = (): void => tellNode(peer, { type: 'frame.received', from: name, frame: frames.shift() ?? '' });
      let isFlushDue = false;
      const flush = (): void => {
        isFlushDue = false;
        for (const { frame } of node.frames()) this.loop.io(1, (frames.push(frame), deliver));
      };
      worker.onStep = () => {
        if (!isFlushDue) process.nextTick(flush);
        isFlushDue = true;
      };
      tellNode(server, { type: 'node.joined', name });
      tellNode(server, { type: 'nodes.met', names });
      tellNode(server, { type: 'shard.taken', shard, epoch });
    }
    for (const [{ process }, { server }] of this.#workers) this.#onRunning?.(process, server);
  }
}
