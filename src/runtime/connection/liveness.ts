/** Looks at the pulses of all connections, by one timer. Spec: RFC 6120 §4.6.1, RFC 7395 §3.8. Not here: when a peer is
 *  asked or given up (machines/streams/pulse.ts), what is asked (tcp.ts, websocket.ts, `stream.silent`). @module */
import { Pulse } from '../../../machines/streams/pulse.ts';
import type { LivenessTimes, Watched } from '../../../machines/streams/pulse.ts';
import type { Clock, Timeout } from '../clock.ts';
import { timeLimits } from '../limits.ts';
import type { Limits } from '../limits.ts';

/** The times of these limits, with a default for each that is missing. */
export function livenessTimesOf(limits: Limits): LivenessTimes {
  const { silenceMs = timeLimits.silenceMs, answerMs = timeLimits.answerMs } = limits;
  return { silenceMs, answerMs, keepOpenMs: limits.webSocketPingMs ?? timeLimits.webSocketPingMs };
}

/** Watches connections, all by one timer, which runs while there are any. */
export class Liveness {
  readonly #times: LivenessTimes;
  readonly #pulses = new Set<Pulse>();
  readonly #clock: Clock;
  #timer: Timeout | undefined;

  constructor(limits: Limits, clock: Clock) {
    this.#clock = clock;
    this.#times = livenessTimesOf(limits);
  }

  watch(watched: Watched): Pulse {
    const pulse = new Pulse(watched, this.#clock.now());
    this.#pulses.add(pulse);
    if (this.#timer === undefined) this.#lookLater();
    return pulse;
  }

  forget(pulse: Pulse): void {
    this.#pulses.delete(pulse);
    if (this.#pulses.size > 0) return;
    this.#clock.clearTimeout(this.#timer);
    this.#timer = undefined;
  }

  #lookLater(): void {
    const periodMs = Math.min(5_000, ...Object.values(this.#times).map((ms) => ms / 6));
    this.#timer = this.#clock.setTimeout(() => this.#look(), periodMs);
    this.#timer.unref();
  }

  #look(): void {
    this.#lookLater();
    const now = this.#clock.now();
    for (const pulse of [...this.#pulses]) pulse.look(now, this.#times);
  }
}
