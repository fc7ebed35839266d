/** Where the log goes: written behind the server's back, so that a disk that is full, a terminal that is gone, or a reader who has stopped
 *  reading costs lines of the log and nothing else. Not here: what a line says (log.ts). @module */
import { write, writeSync } from 'node:fs';

/** What may wait; then lines are lost. */
const maxWaitingBytes = 1 << 20;
/** After which it is tried again. */
const retryMs = 1_000;

/** A file descriptor that is written to in order.
 *  @example
 *  new LogFile(2).write('{"level":"info","msg":"listening"}\n'); */
export class LogFile {
  readonly #fd: number;
  /** What isn't written yet. */
  #waiting: Buffer[] = [];
  #waitingBytes = 0;
  /** Since when the first of it is with the system. */
  #writingSince: number | undefined;
  #retry: NodeJS.Timeout | undefined;

  constructor(fd: number) {
    this.#fd = fd;
    process.once('exit', () => this.#finish());
  }

  write(line: string): void {
    const bytes = Buffer.from(line);
    if (this.#waitingBytes + bytes.length > maxWaitingBytes) return;
    this.#waiting.push(bytes);
    this.#waitingBytes += bytes.length;
    if (this.#writingSince === undefined && this.#retry === undefined) this.#next();
  }

  #next(): void {
    this.#retry = undefined;
    if (this.#waitingBytes === 0) return;
    const all = Buffer.concat(this.#waiting);
    this.#waiting = [all];
    this.#writingSince = performance.now();
    write(this.#fd, all, (error, written) => {
      this.#writingSince = undefined;
      if (error !== null) {
        this.#retry = setTimeout(() => this.#next(), retryMs).unref();
        return;
      }
      this.#waiting[0] = all.subarray(written);
      this.#waitingBytes -= written;
      this.#next();
    });
  }

  /** A process that ends at once says its last lines, unless it would wait for whoever doesn't read them. */
  #finish(): void {
    if (this.#writingSince !== undefined && performance.now() - this.#writingSince > retryMs) return;
    try {
      writeSync(this.#fd, Buffer.concat(this.#writingSince === undefined ? this.#waiting : this.#waiting.slice(1)));
    } catch {
      // There is nobody left to tell.
    }
  }
}
