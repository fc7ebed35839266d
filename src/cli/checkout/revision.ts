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

interface Waiting extends PromiseWithResolvers<unknown> {
  readonly question: Question;
  readonly limitMs: number;
  late?: NodeJS.Timeout;
}

/** It reads no machine before `load`. */
export class Revision {
  #thread = this.#start();
  readonly #waiting = new Map<number, Waiting>();
  #asked = 0;
  #ended: LoadError | undefined;

  /** @throws (rejects) LoadError */
  load(): Promise<Loaded> {
    return this.#ask({ for: 'machines' }) as Promise<Loaded>;
  }

  /** Explores each machine alone.
   *  @throws (rejects) LoadError */
  explore(limitMs = ANSWER_MS): Promise<Explored> {
    return this.#ask({ for: 'exploration' }, limitMs) as Promise<Explored>;
  }

  /** @returns undefined for a name that is none
   *  @throws (rejects) LoadError */
  text(question: Question): Promise<string | undefined> {
    return this.#ask(question) as Promise<string | undefined>;
  }

  stop(): void {
    this.#ended ??= new LoadError({ message: 'The machines have changed again.' });
    for (const { reject } of this.#waiting.values()) reject(this.#ended);
    void this.#thread.terminate();
  }

  #start(): Worker {
    // Without execArgv the thread would repeat the options of the process.
    const thread = new Worker(new URL('./revision-thread.ts', import.meta.url), { execArgv: [] });
    thread.on('message', (reply: Reply) => {
      if ('fault' in reply) this.#waiting.get(reply.id)?.reject(new LoadError(reply.fault));
      else this.#waiting.get(reply.id)?.resolve(reply.value);
    });
    const fail = (message: string): void => void (thread === this.#thread && this.#giveUp(message));
    thread.on('error', (error) => fail(String(error)));
    thread.on('exit', (code) => fail(`A file ends the program while it loads (exit code ${code}).`));
    return thread;
  }

  /** The question that has stopped the thread fails alone, and a new thread answers the others.
   *  @param id of that question; the oldest unless it is known */
  #giveUp(message: string, id = this.#waiting.keys().next().value): void {
    if (this.#ended !== undefined) return;
    // A thread that ends without a question would do so again.
    if (id === undefined) return void (this.#ended = new LoadError({ message }));
    this.#waiting.get(id)?.reject(new LoadError({ message }));
    this.#waiting.delete(id);
    void this.#thread.terminate();
    this.#thread = this.#start();
    for (const [other, waiting] of this.#waiting) this.#send(other, waiting);
  }

  #send(id: number, waiting: Waiting): void {
    const { question, limitMs } = waiting;
    const message = `The machines take more than ${limitMs / 1_000} s to run.`;
    clearTimeout(waiting.late);
    waiting.late = setTimeout(() => this.#giveUp(message, id), limitMs);
    this.#thread.postMessage({ id, ...question });
  }

  async #ask(question: Question, limitMs = ANSWER_MS): Promise<unknown> {
    if (this.#ended !== undefined) throw this.#ended;
    const id = (this.#asked += 1);
    const waiting: Waiting = { ...Promise.withResolvers(), question, limitMs };
    this.#waiting.set(id, waiting);
    this.#send(id, waiting);
    return waiting.promise.finally(() => {
      clearTimeout(waiting.late);
      this.#waiting.delete(id);
    });
  }
}
