/** Draws machines as SVG in a thread of its own. A large layout takes seconds, during which the process must go on
 *  serving; and a process that draws nothing never loads the layout library. @module */
import { once } from 'node:events';
import { extname } from 'node:path';
import { Worker } from 'node:worker_threads';
import type { MachineModel } from '../model.ts';

/** A machine can't be drawn; the message is for the user. */
export class DiagramError extends Error {}

/** The time limit of one layout, and how long the thread waits for another before it frees its memory. */
const times = { layoutMs: 60_000, idleMs: 30_000 };
/** ELK recurses along the longest path of a machine. */
const resourceLimits = { maxOldGenerationSizeMb: 1_024, stackSizeMb: 16 };

/** Draws one machine at a time. */
export class Renderer {
  #thread: Worker | undefined;
  #last: Promise<unknown> = Promise.resolve();
  #idle: NodeJS.Timeout | undefined;
  readonly #staysAlive: boolean;

  /** @param options `staysAlive`: an idle thread waits until `stop` */
  constructor({ staysAlive = false } = {}) {
    this.#staysAlive = staysAlive;
  }

  /** @returns a whole SVG file
   *  @throws (rejects) DiagramError if the layout fails or exceeds its limits */
  svgOf(model: MachineModel): Promise<string> {
    const drawn = this.#last.then(() => this.#draw(model));
    this.#last = drawn.catch(() => {});
    return drawn;
  }

  async #draw(model: MachineModel): Promise<string> {
    clearTimeout(this.#idle);
    const file = new URL(`./thread${extname(import.meta.url)}`, import.meta.url);
    // Without execArgv the thread would repeat the options of the process, such as --input-type or --import.
    const thread = (this.#thread ??= new Worker(file, { resourceLimits, execArgv: [] }));
    const signal = AbortSignal.timeout(times.layoutMs);
    thread.ref();
    try {
      thread.postMessage(model);
      const [svg] = (await once(thread, 'message', { signal })) as [string];
      if (!this.#staysAlive) this.#idle = setTimeout(() => this.stop(), times.idleMs).unref();
      return svg;
    } catch (error) {
      this.stop();
      const cause = signal.aborted ? `it took more than ${times.layoutMs / 1_000} s` : String(error).slice(0, 200);
      throw new DiagramError(`The layout of ${model.name} failed: ${cause}.`);
    } finally {
      thread.unref();
    }
  }

  /** Ends the thread. The next drawing starts another. */
  stop(): void {
    void this.#thread?.terminate();
    this.#thread = undefined;
  }
}
