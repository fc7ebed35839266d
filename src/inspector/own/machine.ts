/** Makes an XState machine of a definition, to be drawn or played. Runs in browsers too. @module */
import { and, cancel, createMachine, fromCallback, not, or, raise, stateIn } from 'xstate';
import type { AnyStateMachine } from 'xstate';
import { nodesOf } from '../../../machines/engine/interpreter.ts';
import { definedIn } from '../../machine-formats/model.ts';
import type { Definition } from './definition.ts';
import type { BuiltInAction, GuardExpression } from './names.ts';

/** Guards that keep their answers can make `always` transitions go round for ever; XState then throws. */
const maxIterations = 2_000;

/** A machine whose actions do nothing and whose invoked actors never answer.
 *  @param answer answers for each of the user's guards
 *  @throws Error of XState if the definition is no machine */
export function machineOf(definition: Definition, answer: (guard: string) => boolean = () => false): AnyStateMachine {
  const bare = createMachine({ ...definition.config, options: { maxIterations } } as never) as AnyStateMachine;
  const nodes = nodesOf(bare.root);
  const actions = Object.entries(definition.actions ?? {});
  // XState doesn't wait for a named delay that has no value. Nothing measures the time here, so any value will do.
  const delays = [
    ...nodes.flatMap(({ after }) => after.map(({ delay }) => delay)),
    ...actions.map(([, action]) => ('raise' in action ? action.delay : undefined)),
  ];
  const guardOf = (expression: GuardExpression): unknown => {
    if (typeof expression === 'string') return () => answer(expression);
    if (expression.operator === 'in') return stateIn(expression.state as never);
    const operands = expression.operands.map(guardOf) as never[];
    return expression.operator === 'not' ? not(operands[0] as never) : { and, or }[expression.operator](operands);
  };
  const idle = fromCallback(() => {});
  return bare.provide({
    guards: Object.fromEntries([...guardsIn(bare, definition)].map(([name, each]) => [name, guardOf(each)])),
    actions: Object.fromEntries(actions.map(([name, action]) => [name, actionOf(action)])),
    delays: Object.fromEntries(delays.filter((delay) => typeof delay === 'string').map((delay) => [delay, 0])),
    actors: Object.fromEntries(nodes.flatMap(({ invoke }) => invoke.map(({ src }) => [src, idle]))),
  } as never);
}

/** The guards that only the user's code can answer, also those inside `and`, `or` and `not`. */
export function questionsOf(machine: AnyStateMachine, definition: Definition): readonly string[] {
  const inside = (expression: GuardExpression): readonly string[] =>
    typeof expression === 'string'
      ? [expression]
      : expression.operator === 'in'
        ? []
        : expression.operands.flatMap(inside);
  return [...new Set([...guardsIn(machine, definition).values()].flatMap(inside))];
}

function guardsIn(machine: AnyStateMachine, { guards = {} }: Definition): ReadonlyMap<string, GuardExpression> {
  const expressions = new Map(Object.entries(guards));
  const names = nodesOf(machine.root)
    .flatMap(definedIn)
    .flatMap(({ guard }) => (typeof guard === 'string' ? [guard] : []));
  return new Map(names.map((name) => [name, expressions.get(name) ?? name]));
}

function actionOf(action: BuiltInAction): unknown {
  if ('cancel' in action) return cancel(action.cancel);
  const { raise: type, ...options } = action;
  return raise({ type }, options as never);
}
