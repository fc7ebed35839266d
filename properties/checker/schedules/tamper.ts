/** How a core is made wrong: what it hears or does is tampered with. Not here: the wrong cores (wrong-cores.ts,
 *  wrong-returns.ts). @module */
import type { Effect } from '../../../src/core/effect.ts';
import type { Input } from '../../../src/core/input.ts';
import type { Core } from '../../../src/core/server.ts';
import { realCore } from './core-maker.ts';
import type { CoreMaker } from './core-maker.ts';

/** A core that is wrong, and what shows it. */
export interface WrongCore {
  /** What it does. */
  readonly name: string;
  /** The theorems that refute it. */
  readonly refutes: readonly string[];
  /** The name of the programme in which they do. */
  readonly programme: string;
  readonly makeCore: CoreMaker;
}

/** Changes what a core does in a step. */
export type Tamper = (effects: readonly Effect[], input: Input) => readonly Effect[];

/** The real core with its effects tampered with. */
export const tampered =
  (makeTamper: () => Tamper): CoreMaker =>
  (wanted) => {
    const core = realCore(wanted);
    const tamper = makeTamper();
    return { ...core, step: (input, at) => tamper(core.step(input, at), input) };
  };

/** The real core that takes something else for what it is told, or nothing. */
export const reading =
  (change: (input: Input) => Input | undefined): CoreMaker =>
  (wanted) => {
    const core = realCore(wanted);
    const step: Core['step'] = (input, at) => {
      const changed = change(input);
      return changed === undefined ? [] : core.step(changed, at);
    };
    return { ...core, step };
  };

/** Whether something is sent that matches. */
export const isSend = (effect: Effect, pattern: RegExp): effect is Extract<Effect, { type: 'send' }> =>
  effect.type === 'send' && pattern.test(effect.xml);
/** The real core that never sends what matches. */
export const without = (pattern: RegExp): CoreMaker =>
  tampered(() => (effects) => effects.filter((effect) => !isSend(effect, pattern)));
