/** Random XState machines with every feature that Play and the diagrams know, from a seed. @module */
import { and, cancel, createMachine, not, or, raise, stateIn } from 'xstate';
import type { AnyActorLogic, AnyStateMachine } from 'xstate';

export const guardNames = ['p', 'q', 'r'];
export const eventNames = ['A', 'B', 'C', 'mouse.down', 'mouse.up'];
const keys = ['v1', 'v1.2', 'a & b', 'back\\slash', 'idle', 'v1.2.3'];

/** Whole numbers below a bound. */
export function randomOf(seed: number): (bound: number) => number {
  let state = seed * 2_654_435_761;
  return (bound) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((state / 2 ** 32) * bound);
  };
}

/** An invoked actor that ends when it is told to. */
const worker = {
  getInitialSnapshot: () => ({ status: 'active' }),
  transition: (snapshot: object, { type }: { type: string }) =>
    type === 'done' ? { status: 'done' } : type === 'error' ? { status: 'error', error: 'failed' } : snapshot,
  getPersistedSnapshot: (snapshot: object) => snapshot,
} as unknown as AnyActorLogic;

interface Shape {
  id: string;
  type?: string;
  history?: string;
  initial?: string;
  states?: Record<string, Shape>;
  [field: string]: unknown;
}

/** @param answers are read by the guards
 *  @param done gets the name of each action that is executed */
export function generated(seed: number, answers = new Map<string, boolean>(), done: string[] = []): AnyStateMachine {
  const random = randomOf(seed);
  const pick = <T>(items: readonly T[]): T => items[random(items.length)] as T;
  const all: Shape[] = [];

  function shape(depth: number, isRegion = false): Shape {
    const node: Shape = { id: `n${all.length}` };
    all.push(node);
    if (depth === 3 || (depth > 0 && random(isRegion ? 8 : 3) < (isRegion ? 1 : 2))) return node;
    const isParallel = !isRegion && depth < 2 && random(4) === 0;
    const first = random(3);
    const names = keys.slice(first, first + 2 + random(2));
    node.states = Object.fromEntries(names.map((name) => [name, shape(depth + 1, isParallel)]));
    if (isParallel) return Object.assign(node, { type: 'parallel' });
    node.initial = pick(names);
    for (const type of ['final', 'history'].filter(() => random(3) === 0 && depth > 0)) {
      node.states[type] = {
        id: `n${all.length}`,
        type,
        ...(type === 'history' && { history: pick(['deep', 'shallow']) }),
      };
      all.push(node.states[type]);
    }
    return node;
  }

  const guard = (depth = 0): unknown => {
    const kind = depth === 2 ? 0 : random(7);
    if (kind < 3) return pick(guardNames);
    if (kind === 3) return stateIn(`#${pick(all).id}`);
    return kind === 4 ? not(guard(depth + 1) as never) : pick([and, or])([guard(depth + 1), guard(depth + 1)] as never);
  };
  const action = (): unknown =>
    pick([
      () => pick(['log', 'save']),
      () => pick(['log', 'save']),
      () => pick(['log', 'raiseInner', cancel('none')]),
      () => raise({ type: 'INNER' }),
    ])();
  const transition = (isGuarded = random(2) === 0) => ({
    ...(random(6) > 0 && { target: `#${pick(all.slice(1)).id}` }),
    ...(isGuarded && { guard: guard() }),
    ...(random(3) === 0 && { actions: action() }),
    ...(random(5) === 0 && { reenter: true }),
  });
  const transitions = () => Array.from({ length: 1 + random(2) }, () => transition());

  const root = shape(0);
  for (const node of all.filter(({ type }) => type !== 'history' && type !== 'final')) {
    const events = Array.from({ length: random(3) }, () =>
      pick([...eventNames, ...eventNames, 'INNER', 'mouse.*', '*']),
    );
    node['on'] = Object.fromEntries(events.map((type) => [type, random(12) === 0 ? undefined : transitions()]));
    if (random(4) === 0) node['after'] = { [pick(['slow', 'very.slow', 100])]: transitions() };
    if (random(5) === 0) node['entry'] = action();
    if (random(6) === 0) node['exit'] = action();
    if (random(12) === 0) node['always'] = { ...transition(true), actions: [] };
    if (node.states !== undefined && node !== root && random(2) === 0) node['onDone'] = transitions();
    if (random(6) === 0) {
      const id = random(2) === 0 && { id: `job ${node.id}` };
      node['invoke'] = {
        ...id,
        src: 'worker',
        onDone: transitions(),
        ...(random(3) > 0 && { onError: transitions() }),
      };
    }
  }
  return createMachine(
    { ...root, options: { maxIterations: 100 } } as never,
    {
      guards: Object.fromEntries(guardNames.map((name) => [name, () => answers.get(name) ?? false])),
      actions: { log: () => done.push('log'), save: () => done.push('save'), raiseInner: raise({ type: 'INNER' }) },
      delays: { slow: 500, 'very.slow': () => 900 },
      actors: { worker },
    } as never,
  );
}
