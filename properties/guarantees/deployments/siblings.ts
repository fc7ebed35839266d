/** The two domains of a world as siblings in one process. They talk over the real pipes, and stop together.
 *  Spec: DESIGN D27. Not here: their shared ports, which only tests over sockets have (test/system/domains). @module */
import { servedNamesOf } from '../../../src/config/config-domains.ts';
import type { Site as Ports } from '../../../src/runtime/listeners/site.ts';
import { Barriers } from '../../../src/runtime/siblings/barriers.ts';
import { openPipe } from '../../../src/runtime/siblings/pipe.ts';
import type { Server, Siblings } from '../../simulator/environment/server.ts';
import type { Site } from '../../simulator/environment/site.ts';
import { DOMAINS } from '../../simulator/world.ts';
import type { World } from '../../simulator/world.ts';
import { WorldWithWorkers } from './workers.ts';

/** How often a link looks whether its sibling has started, in milliseconds. */
const POLL_MS = 100;

/** A pipe takes nothing else from a domain's ports. */
const portsOf = ({ surroundings }: Server): Ports => ({ surroundings }) as unknown as Ports;

export class SimulatedSiblings implements Siblings {
  readonly #worldOf: () => World;
  /** The servers of the processes that have been told to stop. */
  readonly #stopped = new WeakSet<Server>();
  #barriers = new Barriers(DOMAINS.length);

  constructor(worldOf: () => World) {
    this.#worldOf = worldOf;
  }

  /** Both domains have the same services. */
  readonly namesBeside: Siblings['namesBeside'] = (config) => {
    const other = DOMAINS.find((domain) => domain !== config.domain) as string;
    return Object.fromEntries(servedNamesOf(config).map((name) => [name.replace(config.domain, other), other]));
  };

  readonly drained: Siblings['drained'] = (domain) => this.#barriers.reach('drained', domain);

  readonly connect: Siblings['connect'] = async (near, request, signal) => {
    const world = this.#worldOf;
    const isWanted = (): boolean => !signal.aborted && near.state !== 'ended';
    const farOf = (): Server => (world().siteOf(request.domain) as Site).server;
    do
      await new Promise<void>((resolve) =>
        world().loop.io(this.#areJoined(near, farOf()) ? 1 : POLL_MS, resolve, true),
      );
    while (isWanted() && !this.#areJoined(near, farOf()));
    if (isWanted()) openPipe(request, portsOf(near), portsOf(farOf()));
    return undefined;
  };

  /** Stops both domains in order, and starts them again. */
  restart(): void {
    const world = this.#worldOf();
    const hasWorkers = world instanceof WorldWithWorkers;
    this.#barriers = new Barriers(DOMAINS.length);
    for (const { server } of hasWorkers ? world.processes : world.sites) this.#stopped.add(server);
    if (hasWorkers) world.restart(() => void this.drained(DOMAINS[0]));
    for (const site of world.sites.slice(hasWorkers ? 1 : 0)) site.restart('SIGTERM', () => {});
  }

  /** Whether two servers are of one process, in which every domain has started. */
  #areJoined(near: Server, far: Server): boolean {
    const world = this.#worldOf();
    if (this.#stopped.has(near)) return this.#stopped.has(far) && far.state !== 'ended';
    const isUp = [near, far].every((server) => server.state === 'running' && !this.#stopped.has(server));
    return isUp && (!(world instanceof WorldWithWorkers) || world.isJoined);
  }
}
