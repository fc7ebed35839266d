/** Shows how far a long command is: in one line that is rewritten on a terminal, and otherwise in a line every few
 *  seconds. A short command shows nothing. It uses no timer, so it works during a synchronous read. @module */
import type { ProgressOutput } from '../backup/progress.ts';

export interface Progress {
  /** May be called often. */
  readonly show: (text: string) => void;
  /** Clears the line of a terminal. */
  readonly end: () => void;
}

/** @param clock milliseconds since any moment */
export function progressOn(stream: ProgressOutput, clock = (): number => performance.now()): Progress {
  const intervalMs = stream.isTTY ? 200 : 2_000;
  let last = clock();
  return {
    show(text) {
      if (clock() - last < intervalMs) return;
      last = clock();
      stream.write(stream.isTTY ? `\r${text}\x1b[K` : `${text}\n`);
    },
    end: () => void (stream.isTTY && stream.write('\r\x1b[K')),
  };
}
