/** Runs one machine of a connection: keeps its state and its timers, and hands on its other effects. Not here: the
 *  rules (machines/streams/transport.ts, machines/streams/bosh.ts), what the effects do. @module */
import type { AnyStateMachine, EventFrom, SnapshotFrom } from 'xstate';
import type { CancelTimer, EffectOf, StartTimer, Stepper, TimerEvent } from '../../../machines/engine/step.ts';
import type { Transition } from '../../core/kernel/observer.ts';
import type { Clock, Timeout } from '../clock.ts';

/** The effects of a machine, without those of its timers. */
export type OwnEffect<M> = Exclude<EffectOf<M>, StartTimer | CancelTimer>;

/** What the machine decides for. */
export interface Governed<M> {
  perform(effect: OwnEffect<M>): void;
  /** The length of one of the machine's delays if it begins now, in milliseconds. */
  delayOf(delay: string): number;
  stepped(transition: Omit<Transition, 'of'>): void;
}

export class MachineRunner<M extends AnyStateMachine> {
  protected snapshot: SnapshotFrom<M>;
  readonly #step: Stepper<M>;
  readonly #governed: Governed<M>;
  readonly #clock: Clock;
  #timers: Map<string, Timeout> | undefined;

  /** A timer of the initial state is not started. */
  constructor(step: Stepper<M>, governed: Governed<M>, clock: Clock) {
    this.snapshot = step.initial;
    this.#step = step;
    this.#governed = governed;
    this.#clock = clock;
  }

  get state(): SnapshotFrom<M> {
    return this.snapshot;
  }

  /** @returns false when the event means nothing in this state */
  advance(event: EventFrom<M> | TimerEvent): boolean {
    const { state, effects: ordered, ignored } = this.#step(this.snapshot, event);
    const effects = ordered as unknown as readonly { readonly type: string }[];
    const [from, to] = [valueOf(this.snapshot), valueOf(state)];
    this.snapshot = state;
    this.#governed.stepped({ machine: this.#step.machine.id, event, from, to, effects, ignored });
    // Timers first: the core may answer another effect with the next event at once.
    for (const effect of effects) {
      if (effect.type === 'startTimer') this.#start((effect as StartTimer).params);
      else if (effect.type === 'cancelTimer') this.#cancel((effect as CancelTimer).params);
    }
    for (const effect of effects) {
      if (effect.type !== 'startTimer' && effect.type !== 'cancelTimer') this.#governed.perform(effect as OwnEffect<M>);
    }
    return !ignored;
  }

  #start({ timer, delay }: StartTimer['params']): void {
    const timers = (this.#timers ??= new Map<string, Timeout>());
    // In a process that was held up the time can be over before the sockets were looked at, so they are heard first.
    const expire = (): void => void (timers.get(timer) === timeout && this.advance({ type: timer }));
    const timeout = this.#clock.setTimeout(() => this.#clock.afterReading(expire), this.#governed.delayOf(delay));
    timers.set(timer, timeout);
  }

  #cancel({ timer }: CancelTimer['params']): void {
    this.#clock.clearTimeout(this.#timers?.get(timer));
    this.#timers?.delete(timer);
  }
}

const valueOf = (snapshot: unknown): Transition['to'] => (snapshot as { value: Transition['to'] }).value;
