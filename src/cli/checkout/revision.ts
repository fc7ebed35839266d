/** One version of the machines, in a thread of its own (revision-thread.ts). @module */
import { Worker } from 'node:worker_threads';
import type { LoadFault } from '../../inspector/data/checkout.ts';
import type { Explored } from './exploration.ts';
import { faultText } from './load-fault.ts';
import type { Loaded, Question, Reply } from './revision-thread.ts';

/** Ends a file that loops while it loads. */
const ANSWER_MS = 60_000;

/** The sources don't load. */
export class LoadError extends Error {
  readonly fault: LoadFault;

  constructor(fault: LoadFault) {
    super(faultText(fault));
    this.fault = fault;
  }
}

/** It reads no machine before `load`. */
export class Revision {
  // Without execArgv the thread would repeat the options of the process.
  readonly #thread = new Worker(new URL('./revision-thread.ts', import.meta.url), { execArgv: [] });
  readonly #waiting = new Map<number, PromiseWithResolvers<unknown>>();
  #asked = 0;
  #ended: LoadError | undefined;

  constructor() {
    this.#thread.on('message', (reply: Reply) => {
      if ('fault' in reply) this.#waiting.get(reply.id)?.reject(new LoadError(reply.fault));
      else this.#waiting.get(reply.id)?.resolve(reply.value);
    });
    this.#thread.on('error', (error) => this.stop(String(error)));
    this.#thread.on('exit', (code) => this.stop(`A file ends the program while it loads (exit code ${code}).`));
  }

  /** @throws (rejects) LoadError */
  load(): Promise<Loaded> {
    return this.#ask({ for: 'machines' }) as Promise<Loaded>;
  }

  /** Explores each machine alone.
   *  @throws (rejects) LoadError */
  explore(): Promise<Explored> {
    return this.#ask({ for: 'exploration' }) as Promise<Explored>;
  }

  /** @returns undefined for a name that is none
   *  @throws (rejects) LoadError */
  text(question: Question): Promise<string | undefined> {
    return this.#ask(question) as Promise<string | undefined>;
  }

  /** @param message for those who still wait */
  stop(message = 'The machines have changed again.'): void {
    this.#ended ??= new LoadError({ message });
    for (const { reject } of this.#waiting.values()) reject(this.#ended);
    void this.#thread.terminate();
  }

  async #ask(question: Question): Promise<unknown> {
    if (this.#ended !== undefined) throw this.#ended;
    const [id, answer] = [(this.#asked += 1), Promise.withResolvers()];
    const late = setTimeout(() => this.stop(`The machines take more than ${ANSWER_MS / 1_000} s to run.`), ANSWER_MS);
    this.#waiting.set(id, answer);
    this.#thread.postMessage({ id, ...question });
    return answer.promise.finally(() => {
      clearTimeout(late);
      this.#waiting.delete(id);
    });
  }
}
