/** How a core is made wrong: what it reads or does is tampered with. Not here: the wrong cores (wrong-*.ts, here and
 *  in checker/schedules). @module */
import type { Effect } from '../../src/core/effect.ts';
import type { Input, StreamId } from '../../src/core/input.ts';
import type { Core } from '../../src/core/server.ts';
import { realCore } from './world.ts';
import type { CoreMaker } from './world.ts';

export type Send = Extract<Effect, { type: 'send' }>;

/** Changes what a core does in a step. */
export type Tamper = (effects: readonly Effect[], input: Input, at: number) => readonly Effect[];

/** The real core with another step function. `makeStep` is called for each core, so the function may keep state. */
export function stepping(makeStep: (core: Core) => Core['step']): CoreMaker {
  return (wanted) => {
    const core = realCore(wanted);
    return { ...core, step: makeStep(core) };
  };
}

/** The real core with its effects tampered with. */
export const tampered = (makeTamper: () => Tamper): CoreMaker =>
  stepping((core) => {
    const tamper = makeTamper();
    return (input, at) => tamper(core.step(input, at), input, at);
  });

/** The real core that takes something else for what it is told, or nothing. */
export const reading = (change: (input: Input) => Input | undefined): CoreMaker =>
  stepping((core) => (input, at) => {
    const changed = change(input);
    return changed === undefined ? [] : core.step(changed, at);
  });

/** The real core with each of its effects replaced. */
export const replacing = (replace: (effect: Effect, at: number) => readonly Effect[]): CoreMaker =>
  tampered(() => (effects, _, at) => effects.flatMap((effect) => replace(effect, at)));

/** Whether something is sent that matches. */
export const isSend = (effect: Effect, pattern: RegExp): effect is Send =>
  effect.type === 'send' && pattern.test(effect.xml);

export const isOfClient = (stream: StreamId): boolean => /^s\d+$/.test(stream);

/** The real core that never sends what matches. */
export const without = (pattern: RegExp): CoreMaker => replacing((effect) => (isSend(effect, pattern) ? [] : [effect]));

/** The real core that sends twice what matches. */
export const doubling = (pattern: RegExp): CoreMaker =>
  replacing((effect) => (isSend(effect, pattern) ? [effect, effect] : [effect]));

/** The real core without the effects that a rule drops. The rule knows, by stream, whether the last broadcast presence
 *  of each client was available. */
export const droppingByPresence = (
  isDropped: (effect: Effect, isAvailable: ReadonlyMap<StreamId, boolean>) => boolean,
): CoreMaker =>
  tampered(() => {
    const isAvailable = new Map<StreamId, boolean>();
    return (effects, input) => {
      if (input.type === 'stream.element' && input.element.name === 'presence' && input.element.attrs.to === undefined)
        isAvailable.set(input.stream, input.element.attrs.type === undefined);
      return effects.filter((effect) => !isDropped(effect, isAvailable));
    };
  });
