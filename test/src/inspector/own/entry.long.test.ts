/** History states and transitions with several targets: what the inspector finds and draws is what XState does.
 *  @module */
import { describe, expect, test } from 'vitest';
import { createMachine } from 'xstate';
import type { AnyStateMachine, AnyStateNode } from 'xstate';
import { begin, macrostep, nodesOf } from '../../../../machines/engine/interpreter.ts';
import { definitionOf } from '../../../../src/inspector/own/definition.ts';
import { ownMachine } from '../../../../src/inspector/own/shown.ts';
import { draw } from '../../../../src/machine-formats/diagram/draw.ts';
import { layoutOf } from '../../../../src/machine-formats/diagram/layout.ts';
import { mermaid } from '../../../../src/machine-formats/mermaid.ts';
import { pathOf } from '../../../../src/machine-formats/model.ts';
import type { MachineModel } from '../../../../src/machine-formats/model.ts';
import { randomOf } from './generated.ts';

const read = (config: object) => ownMachine('m', { definition: definitionOf(config) });
const modelOf = (config: object) => read(config).model as MachineModel;

/** The outermost states that XState never enters, whatever events come; and those that it can leave. */
function explored(config: object): { unreachable: string[]; left: Set<string> } {
  const machine = createMachine(config) as AnyStateMachine;
  const [visited, left] = [new Set<AnyStateNode>(), new Set<string>()];
  const snapshots = new Map([['', begin(machine).state]]);
  for (const snapshot of snapshots.values()) {
    const active = snapshot._nodes as AnyStateNode[];
    for (const node of active) visited.add(node);
    for (const type of active.flatMap(({ ownEvents }) => ownEvents as string[])) {
      const { state } = macrostep(machine, snapshot, { type });
      for (const node of active) if (!state._nodes.includes(node)) left.add(pathOf(node));
      const remembered = Object.entries(state.historyValue as Record<string, AnyStateNode[]>);
      const key = [['', state._nodes as AnyStateNode[]] as const, ...remembered]
        .map(([id, nodes]) => `${id}:${nodes.map(pathOf).sort().join()}`)
        .sort()
        .join(' ');
      if (!snapshots.has(key)) snapshots.set(key, state);
    }
  }
  const isMissed = (node: AnyStateNode) => node.type !== 'history' && !visited.has(node);
  const missed = nodesOf(machine.root).filter((node) => isMissed(node) && node.parent && visited.has(node.parent));
  return { unreachable: missed.map(pathOf), left };
}

const found = (config: object, wanted = 'unreachable'): string[] =>
  read(config).findings.flatMap(({ kind, state }) => (kind === wanted ? [state] : []));

const side = (bright = {}) => ({ initial: 'dim', states: { dim: {}, bright } });
const both = ['left.bright', 'right.bright'];
const dims = ['on.left.dim', 'on.right.dim'];
/** A machine that enters the state `on` by some targets inside it, and can leave it again. */
const entering = (targets: readonly string[], on: object) => ({
  initial: 'off',
  states: { off: { on: { GO: { target: targets.map((each) => `on.${each}`) } } }, on: { on: { OFF: 'off' }, ...on } },
});
const regions = (more = {}) => ({ type: 'parallel', states: { left: side(), right: side(), ...more } });
const history = (kind: string, target?: string | string[]) => ({ type: 'history', history: kind, target });
const levels = (last: object, initial = 'slow') => ({ initial, states: { slow: {}, fast: side(), last } });

describe('unreachable states are those that XState never enters', () => {
  test.each<[string, object, string[]]>([
    ['a target in each region', entering(both, regions()), dims],
    ['a region without a target', entering(both, regions({ top: side() })), [...dims, 'on.top.bright']],
    ['a step inside one region', entering(both, regions({ left: side({ on: { A: 'dim' } }) })), ['on.right.dim']],
    ['a step to another region', entering(both, regions({ left: side({ on: { A: '#(machine).on.right' } }) })), []],
    ['a step of the parallel state', entering(both, { ...regions(), on: { A: '.left.bright' } }), ['on.left.dim']],
    ['a default', entering(['last'], levels(history('shallow', 'fast'))), ['on.slow', 'on.fast.bright']],
    ['no default', entering(['last'], levels(history('deep'))), ['on.fast']],
    ['a default with a dot', entering(['last'], levels(history('deep', '.fast'))), ['on.fast']],
    ['deep history', entering(['last'], levels(history('deep', 'fast.bright'))), ['on.slow', 'on.fast.dim']],
    ['shallow history', entering(['last'], levels(history('shallow', 'fast.bright'))), ['on.slow']],
    ['deep history of regions', entering(['last'], regions({ last: history('deep', both) })), dims],
    ['shallow history of regions', entering(['last'], regions({ last: history('shallow', both) })), []],
    ['history as the initial state', levels(history('deep', 'fast.bright'), 'last'), ['slow', 'fast.dim']],
  ])('%s', (_, config, unreachable) => {
    expect(explored(config).unreachable).toEqual(unreachable);
    expect(found(config)).toEqual(unreachable);
  });

  test('random machines: all are found without history, and no finding is wrong with it', () => {
    const seen = { unreachable: 0, deadEnds: 0, forks: 0, defaults: 0 };
    for (let seed = 1; seed <= 150; seed += 1) {
      const config = randomMachine(seed, seed % 2 === 0);
      const [{ unreachable, left }, { findings, model }] = [explored(config), read(config)];
      const reported = found(config).filter((state) => !state.endsWith('last'));
      const isMissed = (state: string) => unreachable.some((each) => `${state}.`.startsWith(`${each}.`));
      expect(reported, `seed ${seed}`).toEqual(seed % 2 === 0 ? reported.filter(isMissed) : unreachable);
      const deadEnds = findings.filter(({ kind }) => kind === 'dead end');
      expect(
        deadEnds.filter(({ state }) => left.has(state)),
        `seed ${seed}`,
      ).toEqual([]);
      seen.unreachable += reported.length;
      seen.deadEnds += deadEnds.length;
      seen.forks += model?.transitions.filter(({ moreTargets }) => moreTargets).length ?? 0;
      seen.defaults += model?.transitions.filter(({ event }) => event === 'default').length ?? 0;
    }
    expect(Object.entries(seen).filter(([, count]) => count < 20)).toEqual([]);
  });
});

interface Shape {
  readonly id: string;
  readonly type?: string;
  readonly states?: Record<string, Shape>;
  [field: string]: unknown;
}

/** A machine without guards in which each transition has an event of its own, so that any can be taken. */
function randomMachine(seed: number, hasHistory: boolean): Shape {
  const random = randomOf(seed);
  const all: Shape[] = [];
  const shape = (id: string, depth: number, isRegion = false): Shape => {
    const isLeaf = depth === 3 || (depth > 0 && !isRegion && random(2) === 0);
    const isParallel = !isLeaf && !isRegion && depth < 2 && random(2) === 0;
    const children = (isLeaf ? [] : ['a', 'b']).map((key) => [key, shape(id + key, depth + 1, isParallel)] as const);
    const kind = isParallel ? { type: 'parallel' } : { initial: 'a' };
    const node: Shape = { id, ...(!isLeaf && { ...kind, states: Object.fromEntries(children) }) };
    all.push(node);
    return node;
  };
  /** Some states inside a state that can be active together. */
  const targetsIn = ({ type, states = {} }: Shape): string[] => {
    const keys = Object.keys(states);
    const key = keys[random(keys.length)] ?? '';
    const chosen = type === 'parallel' && key !== 'last' && random(4) > 0 ? ['a', 'b'] : [key];
    return chosen.flatMap((each) => {
      const child = states[each] as Shape;
      return child.states === undefined || random(4) === 0 ? [`#${child.id}`] : targetsIn(child);
    });
  };
  const root = shape('n', 0);
  const outer = all.filter(({ states }) => states !== undefined);
  // From the outside in, so that no default is a history state: XState then overflows its stack.
  for (const node of outer.toReversed().filter(() => hasHistory && random(2) === 0)) {
    const last = history(random(2) === 0 ? 'deep' : 'shallow', random(4) === 0 ? undefined : targetsIn(node));
    Object.assign(node.states ?? {}, { last: { id: `${node.id}h`, ...last } });
  }
  for (const node of all.filter(() => random(2) === 0)) {
    const target = targetsIn(outer[random(outer.length)] as Shape);
    node['on'] = { [node.id]: { target, reenter: node !== root && random(5) === 0 } };
  }
  return root;
}

describe('drawings', () => {
  test('Mermaid has an arrow to the default of a history state', () => {
    expect(mermaid(modelOf(entering(['last'], levels(history('shallow', 'fast')))))).toContain(
      '\n    last --> fast : default\n',
    );
  });

  test('the drawing has an arrow to each default and each target, and names them all', async () => {
    const config = entering(both, regions({ last: history('deep', ['left.dim', '#(machine).on.right.dim']) }));
    const layout = await layoutOf(modelOf(config));
    expect(layout.edges.map(({ source, target }) => `${source} → ${target}`)).toEqual([
      'off → on.left.bright',
      'off → on.right.bright',
      'on → off',
      'on.last → on.left.dim',
      'on.last → on.right.dim',
    ]);
    expect(draw(layout)).toContain('off on GO: to on.left.bright and on.right.bright.');
  });
});
