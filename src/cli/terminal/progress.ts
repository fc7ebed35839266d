/** Shows how far a long command has come. @module */

/** Where progress is shown: a terminal gets one line that changes, anything else a line now and then. */
export interface ProgressOutput {
  readonly isTTY?: boolean;
  write(text: string): unknown;
}

/** A number of bytes in decimal units, such as `312 MB`. */
export function sizeText(bytes: number): string {
  const unit = Math.min(3, Math.max(0, Math.floor(Math.log10(Math.max(1, bytes)) / 3) - 1));
  const amount = bytes / 1000 ** (unit + 1);
  return `${amount.toFixed(amount < 10 && unit > 0 ? 1 : 0)} ${['kB', 'MB', 'GB', 'TB'][unit]}`;
}

/** How much of a step is done, in bytes. */
export interface Gauge {
  readonly done: () => number;
  readonly total?: number;
}

export class Progress {
  readonly #output: ProgressOutput | undefined;
  readonly #clock: () => number;
  #shownAt: number;

  /** @param output undefined shows nothing
   *  @param clock milliseconds since any moment */
  constructor(output: ProgressOutput | undefined, clock = (): number => performance.now()) {
    this.#output = output;
    this.#clock = clock;
    this.#shownAt = clock();
  }

  /** Shows a text unless the last one is recent, so it may be called often, and a short command shows nothing. It uses
   *  no timer, so it works during a synchronous read. */
  show(text: string): void {
    if (this.#clock() - this.#shownAt < (this.#output?.isTTY ? 200 : 2_000)) return;
    this.#shownAt = this.#clock();
    this.#write(text);
  }

  /** Clears the line of a terminal. */
  end(): void {
    if (this.#output?.isTTY) this.#write('');
  }

  /** Shows a step while its work runs. A step without a gauge shows how long it has taken. */
  async step<T>(title: string, work: () => Promise<T>, gauge?: Gauge): Promise<T> {
    if (this.#output === undefined) return work();
    const since = this.#clock();
    const amount = (): string =>
      gauge === undefined
        ? `${Math.round((this.#clock() - since) / 1000)} s`
        : `${sizeText(gauge.done())}${gauge.total === undefined ? '' : ` of ${sizeText(gauge.total)}`}`;
    this.#write(title);
    const timer = setInterval(() => this.#write(`${title}: ${amount()}`), this.#output.isTTY ? 200 : 5_000);
    try {
      return await work();
    } finally {
      clearInterval(timer);
      this.end();
    }
  }

  #write(text: string): void {
    this.#output?.write(this.#output.isTTY ? `\r${text}\x1b[K` : `${text}\n`);
  }
}
