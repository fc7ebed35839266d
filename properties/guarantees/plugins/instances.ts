/** The plugins of one world. As on a real server, each process loads, starts and stops its own instances. Not here:
 *  what their `start` gets (server.ts). @module */
import type { CoreExtension } from '../../../src/core/kernel/async-extension.ts';
import type { Log } from '../../../src/runtime/log.ts';
import type { Plugins } from '../../../src/server/plugins/plugins.ts';
import { logTo } from '../../simulator/environment/server.ts';
import type { Server } from '../../simulator/environment/server.ts';
import type { World } from '../../simulator/world.ts';
import { SECOND_WORKER } from '../deployments/workers.ts';
import { NotChecked } from '../not-checked.ts';
import { loadFreshPlugins } from './fresh.ts';
import type { RealWork } from './real-work.ts';
import { simulatedServerOf } from './server.ts';

/** A process is named by its domain, or is {@link SECOND_WORKER}. */
export class PluginInstances {
  readonly #files: readonly string[];
  readonly #work: RealWork;
  readonly #worldOf: () => World;
  readonly #log: Log;
  readonly #byProcess = new Map<string, Plugins>();
  #fault: NotChecked | undefined;

  constructor(files: readonly string[], work: RealWork, worldOf: () => World) {
    this.#files = files;
    this.#work = work;
    this.#worldOf = worldOf;
    this.#log = logTo((_, sentence) => worldOf().errors.log.push(sentence), { removed: new Set() });
  }

  /** Loads the instances for the next start of some processes.
   *  @throws (rejects) NotChecked */
  async load(processes: readonly string[]): Promise<void> {
    // The first call of `server.admin` loads this, and simulated time would run meanwhile.
    await import('../../../src/server/operations/perform.ts');
    for (const process of processes) this.#byProcess.set(process, await loadFreshPlugins(this.#files, this.#log));
  }

  extensionsOf(process: string): readonly CoreExtension[] {
    return this.#byProcess.get(process)?.extensions ?? [];
  }

  /** Calls each `start` of a process that has begun to run. */
  start(process: string, { operated }: Server): void {
    const own = { operated, isLeader: process !== SECOND_WORKER, hasWorkers: this.#byProcess.has(SECOND_WORKER) };
    const refuse = (call: string): Error =>
      (this.#fault ??= new NotChecked(`A plugin calls server.${call}, which the simulation lacks.`));
    const plugins = this.#byProcess.get(process) as Plugins;
    this.#hold(plugins.start(operated.runtime, (log) => simulatedServerOf(own, log, this.#work, refuse)));
  }

  /** Stops the instances of some processes and loads their successors, while the servers settle.
   *  @param restart restarts the processes */
  restart(processes: readonly string[], restart: () => void): void {
    const renewed = this.#stop(processes).then(() => this.load(processes));
    this.#hold(renewed, () => {
      this.#work.forgetCalls();
      restart();
    });
  }

  /** @throws NotChecked if a plugin could not be run */
  requireRunning(): void {
    if (this.#fault !== undefined) throw this.#fault;
  }

  /** Stops all instances, before the end of their world. */
  async end(): Promise<void> {
    let isStopped = false;
    const stopped = this.#stop([...this.#byProcess.keys()]);
    this.#hold(stopped, () => (isStopped = true));
    try {
      while (!isStopped) await this.#worldOf().loop.pass(1_000, () => isStopped);
    } finally {
      await stopped;
    }
  }

  async #stop(processes: readonly string[]): Promise<void> {
    for (const process of processes) await this.#byProcess.get(process)?.stop();
  }

  #hold(work: Promise<void>, then?: () => void): void {
    this.#work.hold(work).then(then, (error: Error) => (this.#fault ??= new NotChecked(error.message)));
  }
}
