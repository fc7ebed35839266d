/** What a monitor is: one theorem, held against what a running core does, in bounded memory. It sees inputs, effects
 *  and what observers see, and changes nothing. Not here: the theorems (theorems.ts), who is told of a violation
 *  (monitors.ts). @module */
import type { Effect } from '../core/effect.ts';
import type { AnyOrder, Input } from '../core/input.ts';
import type { Decision, Fate, Transition } from '../core/kernel/observer.ts';
import type { Core } from '../core/server.ts';

/** A theorem that can be watched.
 *  @public */
export interface Monitor {
  /** Its name, the same as in the tables of theorems. */
  readonly name: string;
  readonly statement: string;
  readonly spec: readonly string[];
  /** Begins to watch one core. */
  readonly begin: (core: Pick<Core, 'standing' | 'census' | 'offlineWait'>) => Watch;
}

/** What is wrong, and whom it concerns: a stream, a full JID or an account.
 *  @public */
export interface Fault {
  readonly sentence: string;
  readonly of: string;
}

/** One theorem under watch. Each answer is what is wrong, or undefined.
 *  @public */
export interface Watch {
  /** How often the theorem was put to the test. */
  readonly premises: number;
  moved?(transition: Transition): void;
  decision?(decision: Decision): Fault | undefined;
  fate?(fate: Fate): Fault | undefined;
  /** On a busy server, whoever is told of decisions and fates, or has this, hears nothing more for up to a second, of
   *  steps neither: what depends on having seen all is to be forgotten. */
  paused?(): void;
  /** One step of the core is over.
   *  @param at its time, in milliseconds since the epoch */
  stepped?(input: Input | AnyOrder, effects: readonly Effect[], at?: number): Fault | undefined;
}
