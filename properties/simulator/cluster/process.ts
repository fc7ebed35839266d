/** One process of a cluster: the simulator's server, with an event loop that can stand still. Not here: its membership
 *  and its way to the database (machine.ts). @module */
import type { Timeout } from '../../../src/runtime/clock.ts';
import { ClientStream } from '../client/stream.ts';
import type { ProcessClock } from '../environment/event-loop.ts';
import { attach } from '../environment/line.ts';
import type { Line } from '../environment/line.ts';
import { Server } from '../environment/server.ts';
import type { ProcessLoop, ServerParts } from '../environment/server.ts';
import { configOf } from '../environment/site.ts';
import { credentials } from '../world.ts';
import { DOMAIN } from './plan.ts';
import type { Simulation } from './simulation.ts';

/** The monitors of a server need all of its homes in one process. Lost sessions end before a history comes to rest,
 *  and no ping falls into one. */
const config = configOf({ domain: DOMAIN, monitors: false, 'resumption.seconds': 20, 'limits.silenceMs': 3_600_000 });

type Parts = Pick<ServerParts, 'disk' | 'wrapCore' | 'clockSkewMs' | 'beforeStep'>;

export class Process implements ProcessLoop {
  readonly server: Server;
  /** How long the check of a password takes, in milliseconds. */
  hashingMs = 0;
  readonly #simulation: Simulation;
  readonly #run: (task: () => void) => void;
  readonly #lines: Line[] = [];
  readonly #report = (error: string): void => this.#simulation.tell({ type: 'reported', error });

  /** @param run is given each task of the process, and may hold it back */
  constructor(simulation: Simulation, run: (task: () => void) => void, parts: Parts) {
    [this.#simulation, this.#run] = [simulation, run];
    this.server = new Server({
      ...parts,
      loop: this,
      random: simulation.random.fork(),
      config,
      credentials,
      connect: async () => 'remote-server-not-found',
      timerLatenessMs: 0,
      observer: {},
      onRunning: () => {},
      onError: (_source, sentence) => this.#report(sentence),
    });
  }

  get now(): number {
    return this.#simulation.now;
  }

  clock(latenessMs: () => number): ProcessClock {
    const clock = this.#simulation.clock(latenessMs);
    // A timeout can still be cleared while its task is held back.
    const pending = new Set<Timeout | undefined>();
    return {
      ...clock,
      afterReading: (task) => clock.afterReading(() => this.#run(task)),
      setTimeout: (task, delayMs) => {
        const timeout: Timeout = clock.setTimeout(() => this.#run(() => pending.delete(timeout) && task()), delayMs);
        pending.add(timeout);
        return timeout;
      },
      clearTimeout: (timeout) => void (pending.delete(timeout) && clock.clearTimeout(timeout)),
    };
  }

  async thread<T>(work: Promise<T>): Promise<T> {
    const result = await this.#simulation.thread(work);
    await new Promise<void>((resolve) => this.#simulation.after(this.hashingMs, () => this.#run(resolve)));
    return result;
  }

  /** Opens the connection of a client. */
  connect(): ClientStream {
    const line = this.#simulation.line();
    const stream = new ClientStream(line, this.server, { kind: 'client', transport: 'tls' }, this.#report);
    const socket = line.acceptor.input.reader;
    attach(line.acceptor, {
      data: (bytes) => this.#run(() => socket?.data(bytes)),
      end: () => this.#run(() => socket?.end()),
      reset: () => this.#run(() => socket?.reset()),
    });
    this.#lines.push(line);
    return stream;
  }

  /** The machine dies with its kernel, so what is on its way to clients is lost. */
  kill(): void {
    for (const line of this.#lines) line.reset();
    this.server.kill();
  }
}
