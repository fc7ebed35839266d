/** Runs the transport machine of one connection: keeps its state and its timers, and hands on its other effects.
 *  Not here: the rules (machines/transport.ts), what the effects do (connection.ts). @module */
import type { CancelTimer, EffectOf, StartTimer, TimerEvent } from '../../../machines/step.ts';
import { stepTransport } from '../../../machines/transport.ts';
import type { TransportEvent } from '../../../machines/transport.ts';
import type { Transition } from '../../core/kernel/observer.ts';
import type { Clock, Timeout } from '../clock.ts';

export type TransportEffect = Exclude<EffectOf<typeof stepTransport.machine>, StartTimer | CancelTimer>;

/** The connection for which the machine decides. */
export interface Governed {
  perform(effect: TransportEffect): void;
  /** The length of one of the machine's delays if it begins now, in milliseconds. */
  delayOf(delay: string): number;
  stepped(transition: Omit<Transition, 'of'>): void;
}

export class Lifecycle {
  readonly #connection: Governed;
  readonly #clock: Clock;
  #state = stepTransport.initial;
  #timers: Map<string, Timeout> | undefined;

  constructor(connection: Governed, clock: Clock) {
    this.#connection = connection;
    this.#clock = clock;
  }

  /** The innermost state. */
  get state(): 'open' | 'halfClosed' | 'closing' | 'closed' | 'leaving' | 'lingering' | 'gone' | 'lost' {
    const { value } = this.#state;
    return typeof value === 'string' ? value : value.ending;
  }

  get isListening(): boolean {
    return this.#state.context.isListening;
  }

  /** @returns false when the event means nothing in this state */
  advance(event: TransportEvent | TimerEvent): boolean {
    const { state, effects, ignored } = stepTransport(this.#state, event);
    const from = this.#state.value;
    this.#state = state;
    this.#connection.stepped({ machine: 'transport', event, from, to: state.value, effects, ignored });
    // Timers first: the core may answer another effect with the next event at once.
    for (const effect of effects) {
      if (effect.type === 'startTimer') this.#start(effect.params);
      else if (effect.type === 'cancelTimer') this.#cancel(effect.params);
    }
    for (const effect of effects) {
      if (effect.type !== 'startTimer' && effect.type !== 'cancelTimer') this.#connection.perform(effect);
    }
    return !ignored;
  }

  #start({ timer, delay }: StartTimer['params']): void {
    const timers = (this.#timers ??= new Map<string, Timeout>());
    // In a process that was held up the time can be over before the sockets were looked at, so they are heard first.
    const expire = (): void => void (timers.get(timer) === timeout && this.advance({ type: timer }));
    const timeout = this.#clock.setTimeout(() => this.#clock.afterReading(expire), this.#connection.delayOf(delay));
    timers.set(timer, timeout);
  }

  #cancel({ timer }: CancelTimer['params']): void {
    this.#clock.clearTimeout(this.#timers?.get(timer));
    this.#timers?.delete(timer);
  }
}
