/** When one connection is read from. Reading waits while earlier input waits for its turn, the core has paused it, the
 *  peer is ahead of its rate, or has left too much unread. Nothing is lost: TCP makes the peer wait. Spec: RFC 6120
 *  §13.12, XEP-0205 §4.7. Not here: what waits (intake.ts), the limits (throttle.ts, pressure.ts). @module */
import type { Clock } from '../clock.ts';
import type { Regime } from '../limits.ts';
import type { Intake } from './intake.ts';
import type { Lifecycle } from './lifecycle.ts';
import type { Pressure } from './pressure.ts';
import { Throttle } from './throttle.ts';

/** The socket that is read from. */
export interface Source {
  suspendReading(): void;
  resumeReading(): void;
  /** Has the socket emit what Node has buffered while reading was suspended. */
  readBuffered(): void;
}

export class FlowControl {
  readonly #source: Source;
  readonly #intake: Intake;
  readonly #lifecycle: Lifecycle;
  readonly #pressure: Pressure;
  readonly #throttle: Throttle;
  #isPaused = false;

  constructor(source: Source, parts: { intake: Intake; lifecycle: Lifecycle; pressure: Pressure }, clock: Clock) {
    this.#source = source;
    this.#intake = parts.intake;
    this.#lifecycle = parts.lifecycle;
    this.#pressure = parts.pressure;
    this.#throttle = new Throttle(clock);
  }

  /** Whether the core has paused the connection. */
  get isPaused(): boolean {
    return this.#isPaused;
  }

  /** Whether reading may be held back: not while input is discarded, nor once the socket is gone. */
  get #mayHold(): boolean {
    return !this.#lifecycle.isDiscarding && !this.#lifecycle.isGone;
  }

  get #mayGoOn(): boolean {
    return !this.#mayHold || (!this.#isPaused && !this.#throttle.isWaiting && !this.#pressure.isWaiting);
  }

  /** Works on what was read, as far as the turn has time for it; nothing more is read before all of it is done.
   *  @param isWhole it is parsed at once */
  push(bytes: Buffer, isWhole: boolean): void {
    this.#intake.push(bytes, isWhole);
    if (this.#intake.isBusy) this.#source.suspendReading();
  }

  /** All that was read is done. */
  idle(): void {
    if (this.#mayGoOn) this.#source.resumeReading();
  }

  /** Counts what one read brought. A peer that is ahead of its rate is read from again when the rate has caught up. */
  spend(bytes: number, stanzas: number, rates: Regime): void {
    const waitMs = this.#throttle.spend(bytes, stanzas, rates);
    if (waitMs <= 0 || !this.#mayHold) return;
    this.hold();
    this.#throttle.wait(waitMs, () => this.goOn());
  }

  setPaused(isPaused: boolean): void {
    this.#isPaused = isPaused;
    if (isPaused) this.hold();
    else this.goOn();
  }

  hold(): void {
    if (!this.#mayHold) return;
    this.#intake.hold();
    this.#source.suspendReading();
  }

  /** Works on what comes in, unless something is against it. */
  goOn(): void {
    if (this.#mayGoOn) this.#intake.go();
  }

  /** Works at once on all that has reached the process. */
  flush(): void {
    this.#source.readBuffered();
    this.#intake.flush();
    if (!this.#mayGoOn) this.hold();
  }

  /** Forgets what waits, and reads on so that the peer's hang-up is seen. */
  discard(): void {
    this.#throttle.cancel();
    this.#intake.clear();
    this.#source.resumeReading();
  }

  /** Does what is left of a socket that has gone, whatever its rate. */
  finish(): void {
    this.#throttle.cancel();
    this.#intake.finish(() => this.#lifecycle.advance({ type: 'input.finished' }));
  }
}
