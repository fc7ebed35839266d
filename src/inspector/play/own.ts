/** A machine of the embedding program that is played without its code: the visitor answers for each guard, and actions
 *  only say that it was their turn. Not here: how it came to the page (src/inspector/data/own.ts). @module */
import { createMachine } from 'xstate';
import type { AnyStateMachine } from 'xstate';
import { nodesOf } from '../../../machines/interpreter.ts';
import { interpreted } from '../../../machines/step.ts';
import type { OwnMachine } from '../data/own.ts';
import { statesOf } from '../data/sheets.ts';
import type { Playable } from './play.ts';

/** A playable machine of the embedding program, with the answers of its guards. */
export interface OwnPlayable extends Playable {
  /** The guards' answers by name; all are false at first. */
  readonly answers: Map<string, boolean>;
}

/** Makes a machine of the embedding program playable. */
export function playableOf({ name, config }: OwnMachine): OwnPlayable {
  const answers = new Map(guardsIn(config).map((guard) => [guard, false]));
  const guards = Object.fromEntries([...answers.keys()].map((guard) => [guard, () => answers.get(guard)]));
  // XState would skip a state whose delay has no value. The visitor fires each timer, so any value will do.
  const { root } = createMachine(config as never) as unknown as AnyStateMachine;
  const delays = Object.fromEntries(nodesOf(root).flatMap(({ after }) => after.map(({ delay }) => [delay, 0])));
  const machine = createMachine(config as never, { guards, delays } as never) as unknown as AnyStateMachine;
  const alphabet = [...new Set(machine.events as readonly string[])]
    .filter((type) => !type.includes('*'))
    .map((type) => ({ type }));
  return { name, step: interpreted(machine), alphabet, answers, states: statesOf(machine) };
}

function guardsIn(part: unknown): readonly string[] {
  if (typeof part !== 'object' || part === null) return [];
  return [
    ...new Set(
      Object.entries(part).flatMap(([key, inner]: [string, unknown]) => {
        if (key !== 'guard') return guardsIn(inner);
        return [typeof inner === 'string' ? inner : (inner as { readonly type: string }).type];
      }),
    ),
  ];
}
