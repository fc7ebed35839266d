/** Histories of inputs that together show all that a step function can do within some bounds. The same build finds the
 *  same ones. Not here: the steps and their files (resource.ts, account.ts). @module */
import { numbers } from '../golden.ts';

/** A step function, as a search sees it. */
export interface System<State, Input> {
  readonly initial: State;
  /** Gives the next state, and names for what the step has shown; undefined if the input can't come in this state. */
  step(state: State, input: Input): { readonly state: State; readonly marks: readonly string[] } | undefined;
}

/** A part of a system that is small enough to be searched whole. */
export interface Scope<State, Input> {
  inputs(state: State): readonly Input[];
  /** The same for states that need not both be searched; undefined beyond the bounds. */
  keyOf(state: State): string | undefined;
}

/** Searches each scope breadth first. A step with a new mark ends a history, unless more such steps follow at once. */
export function coveringHistories<State, Input>(
  system: System<State, Input>,
  scopes: readonly Scope<State, Input>[],
): Input[][] {
  const covered = new Set<string>();
  const isNew = (marks: readonly string[] = []): boolean => marks.some((mark) => !covered.has(mark));

  function extended(scope: Scope<State, Input>, history: readonly Input[]): Input[] {
    const inputs: Input[] = [];
    let state = system.initial;
    const nextInput = (): Input | undefined =>
      history[inputs.length] ?? scope.inputs(state).find((input) => isNew(system.step(state, input)?.marks));
    for (let input = nextInput(); input !== undefined; input = nextInput()) {
      const step = system.step(state, input) ?? { state, marks: [] };
      for (const mark of step.marks) covered.add(mark);
      inputs.push(input);
      state = step.state;
    }
    return inputs;
  }

  return scopes.flatMap((scope) => {
    const histories: Input[][] = [];
    const reached = new Map([[scope.keyOf(system.initial), { state: system.initial, history: [] as Input[] }]]);
    for (const { state, history } of reached.values()) {
      for (const input of scope.inputs(state)) {
        const step = system.step(state, input);
        if (step === undefined) continue;
        if (isNew(step.marks)) histories.push(extended(scope, [...history, input]));
        const key = step.state === state ? undefined : scope.keyOf(step.state);
        if (key !== undefined && !reached.has(key)) reached.set(key, { ...step, history: [...history, input] });
      }
    }
    return histories;
  });
}

/** Of the random histories. */
export const SEED = 6120;

/** Longer histories, which go beyond the bounds of a search. An input that changes nothing is mostly left out. */
export function randomHistories<State, Input>(
  system: System<State, Input>,
  inputsOf: (state: State) => readonly Input[],
  { count, length, seed = SEED }: { readonly count: number; readonly length: number; readonly seed?: number },
): Input[][] {
  const draw = numbers(seed);
  return Array.from({ length: count }, () => {
    const history: Input[] = [];
    for (let state = system.initial; history.length < length;) {
      const inputs = inputsOf(state);
      const input = inputs[Math.floor(draw() * inputs.length)] as Input;
      const step = system.step(state, input);
      if (step === undefined || (step.state === state && draw() < 0.9)) continue;
      history.push(input);
      state = step.state;
    }
    return history;
  });
}

/** As a file: JSON lines, of which the first says what follows. */
export const vectorText = (header: object, traces: readonly object[]): string =>
  [{ format: 'waystate-vectors', version: 1, ...header, traces: traces.length }, ...traces]
    .map((line) => `${JSON.stringify(line)}\n`)
    .join('');
