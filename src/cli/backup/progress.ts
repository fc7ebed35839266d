/** Shows how far a backup or a restore has come. @module */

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

  /** @param output undefined shows nothing */
  constructor(output: ProgressOutput | undefined) {
    this.#output = output;
  }

  /** Shows a step while its work runs. A step without a gauge shows how long it has taken. */
  async step<T>(title: string, work: () => Promise<T>, gauge?: Gauge): Promise<T> {
    const output = this.#output;
    if (output === undefined) return work();
    const since = performance.now();
    const show = (text: string): void => void output.write(output.isTTY ? `\r${text}\x1b[K` : `${text}\n`);
    const amount = (): string =>
      gauge === undefined
        ? `${Math.round((performance.now() - since) / 1000)} s`
        : `${sizeText(gauge.done())}${gauge.total === undefined ? '' : ` of ${sizeText(gauge.total)}`}`;
    show(title);
    const timer = setInterval(() => show(`${title}: ${amount()}`), output.isTTY ? 200 : 5_000);
    try {
      return await work();
    } finally {
      clearInterval(timer);
      if (output.isTTY) show('');
    }
  }
}
