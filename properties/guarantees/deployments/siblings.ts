/** Siblings whose first domain may have workers, and which are stopped by the steps of a history. Spec: DESIGN D27.
 *  @module */
import { Barriers } from '../../../src/runtime/siblings/barriers.ts';
import type { Server } from '../../simulator/environment/server.ts';
import { SharedProcess } from '../../simulator/siblings.ts';
import { DOMAINS } from '../../simulator/world.ts';
import { WorldWithWorkers } from './workers.ts';

export class SimulatedSiblings extends SharedProcess {
  /** The servers of the processes that have been told to stop. */
  readonly #stopped = new WeakSet<Server>();
  #barriers = new Barriers(DOMAINS.length);

  override drained(domain: string): Promise<void> {
    return this.#barriers.reach('drained', domain);
  }

  /** Stops both domains in order, and starts them again. */
  restart(): void {
    const world = this.worldOf();
    const hasWorkers = world instanceof WorldWithWorkers;
    this.#barriers = new Barriers(DOMAINS.length);
    for (const { server } of hasWorkers ? world.processes : world.sites) this.#stopped.add(server);
    if (hasWorkers) world.restart(() => void this.drained(DOMAINS[0]));
    for (const site of world.sites.slice(hasWorkers ? 1 : 0)) site.restart('SIGTERM', () => {});
  }

  protected override areJoined(near: Server, far: Server): boolean {
    const world = this.worldOf();
    if (this.#stopped.has(near)) return this.#stopped.has(far) && far.state !== 'ended';
    const isUp = [near, far].every((server) => server.state === 'running' && !this.#stopped.has(server));
    return isUp && (!(world instanceof WorldWithWorkers) || world.isJoined);
  }
}
