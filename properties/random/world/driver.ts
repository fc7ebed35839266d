/** Drives one core synchronously, so that the same inputs give the same run: it keeps the core's timers, and carries
 *  text between the core and its clients. Not here: the store, and when a timer fires. A history (world.ts) or a
 *  schedule (checker/schedules/site.ts) decides those. @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Effect } from '../../../src/core/effect.ts';
import { isOrder } from '../../../src/core/input.ts';
import type { AnyOrder, Channel, Input, StreamId } from '../../../src/core/input.ts';
import type { Core } from '../../../src/core/server.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { closingTag, parse } from './parse.ts';

/** TLS is up from the beginning. */
export const secureChannel: Channel = {
  secure: true,
  startTls: false,
  tlsRequired: true,
  mechanisms: ['PLAIN'],
  channelBindings: [],
};

/** Counts the steps of all cores of a world, which orders what happens in it. */
export interface StepClock {
  now: number;
}

/** The part of a world that a driver leaves to its owner. */
export interface Environment {
  /** Carries out the effects of one step, and passes those of timers and clients to {@link Driver.perform}. */
  carryOut(effects: readonly Effect[]): void;
  /** Called after each input from outside, for a store that answers before the next one. */
  settle?(): void;
}

export class Driver {
  readonly core: Core;
  readonly clock: StepClock;
  /** The delays of the running timers, in milliseconds. */
  readonly timers = new Map<string, number>();
  /** Each reader takes the first-level elements of a client's stream, and its closing tag. */
  readonly readers = new Map<StreamId, (xml: string) => void>();
  /** Streams whose transports have died, which the core does not know. */
  readonly dead = new Set<StreamId>();
  /** The core's own steps are its time, so that the steps of another core commute with them. */
  steps = 0;
  readonly #environment: Environment;
  readonly #reactions: (() => void)[] = [];
  #streams = 0;

  constructor(core: Core, environment: Environment, clock: StepClock = { now: 0 }) {
    this.core = core;
    this.#environment = environment;
    this.clock = clock;
  }

  /** Takes one step, and lets the clients react to it. */
  step(input: Input | AnyOrder): void {
    const { core } = this;
    const at = (this.steps += 1);
    this.clock.now += 1;
    this.#environment.carryOut(isOrder(input) ? core.order(input, at) : core.step(input, at));
    while (this.#reactions.length > 0) this.#reactions.shift()?.();
  }

  /** Takes an input that is not from the store. */
  feed(input: Input | AnyOrder): void {
    this.step(input);
    this.#environment.settle?.();
  }

  /** @returns false for an effect that concerns neither a timer nor a client */
  perform(effect: Effect): boolean {
    // These clients hear from their binding on. The simulation and the account's exploration vary that wait.
    if (effect.type === 'startTimer' && effect.timer.startsWith('loginWait'))
      this.afterStep(() => this.timers.delete(effect.timer) && this.step({ type: 'timer.fired', timer: effect.timer }));
    if (effect.type === 'startTimer') this.timers.set(effect.timer, effect.delayMs);
    else if (effect.type === 'cancelTimer') this.timers.delete(effect.timer);
    else if ((effect.type === 'send' || effect.type === 'close') && this.readers.has(effect.stream))
      this.readers.get(effect.stream)?.(effect.type === 'send' ? effect.xml : closingTag);
    else return false;
    return true;
  }

  /** Defers a client's reaction until all effects of the step are carried out. */
  afterStep(reaction: () => void): void {
    this.#reactions.push(reaction);
  }

  /** The running timers that end resumption windows, drains or a wait, or that have a ledger saved. */
  timersOf(kind: 'session' | 'route' | 'departed' | 'wait' | 'saveDelay'): string[] {
    return [...this.timers.keys()].filter((timer) => timer.startsWith(kind));
  }

  /** Fires a timer, if it runs. */
  expire(timer: string): void {
    if (this.timers.delete(timer)) this.feed({ type: 'timer.fired', timer });
  }

  nextStream(): StreamId {
    this.#streams += 1;
    return `s${this.#streams - 1}`;
  }

  /** Opens a client's stream, and authenticates it without a password. */
  logIn(stream: StreamId, account: BareJid): void {
    const header = { wellNamed: true, xmlns: NS.client, to: account.slice(account.indexOf('@') + 1), version: '1.0' };
    const entropy = stream.padEnd(32, '-');
    this.feed({ type: 'stream.opened', stream, channel: secureChannel });
    this.feed({ type: 'stream.header', stream, header, entropy });
    this.write(stream, `<auth xmlns="${NS.sasl}" mechanism="PLAIN"/>`);
    this.feed({ type: 'sasl.succeeded', stream, account });
    this.feed({ type: 'stream.header', stream, header, entropy });
  }

  write(stream: StreamId, xml: string): void {
    this.feed({ type: 'stream.element', stream, element: parse(xml) });
  }
}
