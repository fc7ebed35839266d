/** Counts what has happened in all histories: the inputs of the cores, the transitions of their machines, and the
 *  obligations of the theorems. Whatever there is and has not happened is known, too. @module */
import type { AnyStateNode } from 'xstate';
import { pathOf } from '../../../machines/engine/states.ts';
import { catalogue } from '../../../machines/catalogue.ts';
import type { AnyOrder, Input } from '../../../src/core/input.ts';
import type { Transition } from '../../../src/core/kernel/observer.ts';
import { inputTypes, tell } from '../../../src/core/traces/recording.ts';
import { EMBEDDING_ONLY, embeddingOf } from '../../../src/machine-formats/model.ts';
import type { CoreWrapper } from '../environment/server.ts';
import { interruptions } from '../environment/unconfirmed.ts';
import type { Interruption } from '../environment/unconfirmed.ts';
import type { Allowance } from '../../support/allowances.ts';
import type { Outcome } from '../obligations.ts';
import type { Statement } from '../theorem.ts';

/** How often each thing has happened, by its name; 0 for what never has. */
export type Tally = Map<string, number>;

const bump = (tally: Tally, key: string, by = 1): void => void tally.set(key, (tally.get(key) ?? 0) + by);

const nodesOf = (node: AnyStateNode): AnyStateNode[] => [node, ...Object.values(node.states).flatMap(nodesOf)];
const isWithin = (path: string, ancestor: string): boolean => ancestor === '' || `${path}.`.startsWith(`${ancestor}.`);

/** The names of some effects or actions, without timers and notes. */
const ordersOf = (effects: readonly unknown[]): string =>
  effects
    .map((effect) => (typeof effect === 'string' ? effect : (effect as { readonly type: string }).type))
    .filter((name) => !/^note|Timer$/.test(name))
    .join();

/** Every transition of the catalogue, the innermost source first. Guarded alternatives with one target count as one,
 *  unless one is for embedding programs. */
const defined = catalogue.flatMap(({ name: machine, step, isForEmbedding: isUnused = false }) =>
  nodesOf(step.machine.root as AnyStateNode)
    .reverse()
    .flatMap((node) =>
      [...node.transitions.values()].flat().map(({ eventType: event, target, actions, meta }) => {
        const [source, to] = [node.path.join('.'), target?.[0]?.path.join('.')];
        const label = event.replace(/^xstate\.after\.(\w+)\..*/, 'after $1');
        const { isForEmbedding = isUnused } = embeddingOf(meta);
        const mark = isForEmbedding ? ` (${EMBEDDING_ONLY})` : '';
        const name = `${machine}: ${source || '*'} / ${label}${to ? ` → ${to}` : ''}${mark}`;
        return { machine, event, source, to, orders: ordersOf(actions), isForEmbedding, name };
      }),
    ),
);

/** The names of the transitions that are for embedding programs, singly or with their whole machine. */
export const embeddingOnly: readonly string[] = defined.flatMap((each) => (each.isForEmbedding ? each.name : []));

/** The names of the transitions of one machine. */
export const transitionsIn = (machine: string): readonly string[] =>
  defined.flatMap((each) => (each.machine === machine ? each.name : []));

/** All counts, as data that a thread can send. */
export interface Tallies {
  readonly inputs: Tally;
  /** The failures between a write and its confirmation. */
  readonly interruptions: Tally;
  /** By theorem of the simulation, and outcome or allowance. */
  readonly outcomes: Tally;
  /** By theorem of the core or of a cluster. */
  readonly premises: Tally;
  /** By machine, state, event, next state and effects; and the same by the number of histories that have it. */
  readonly steps: Tally;
  readonly histories: Tally;
}

export class Counts {
  readonly tallies: Tallies = {
    inputs: new Map(inputTypes.map((type) => [type, 0])),
    interruptions: new Map(interruptions.map((name) => [name, 0])),
    outcomes: new Map(),
    premises: new Map(),
    steps: new Map(),
    histories: new Map(),
  };
  /** The steps of the present history. */
  readonly #present = new Set<string>();

  readonly onOutcome = ({ name }: Pick<Statement, 'name'>, outcome: Outcome | Allowance): void =>
    bump(this.tallies.outcomes, `${name}: ${outcome}`);

  readonly onPremises = (name: string, times: number): void => bump(this.tallies.premises, name, times);

  readonly onInterruption = (name: Interruption): void => bump(this.tallies.interruptions, name);

  readonly onTransition = ({ machine, from, event, to, effects, ignored }: Transition): void => {
    if (ignored) return;
    const key = `${machine} ${pathOf(from)} ${event.type} ${pathOf(to)} ${ordersOf(effects)}`;
    bump(this.tallies.steps, key);
    this.#present.add(key);
  };

  readonly wrapCore: CoreWrapper = (core) => {
    const take = (told: Input | AnyOrder, at: number): ReturnType<typeof tell> => {
      bump(this.tallies.inputs, told.type);
      return tell(core, told, at);
    };
    return { ...core, step: take, order: take };
  };

  endHistory(): void {
    for (const key of this.#present) bump(this.tallies.histories, key);
    this.#present.clear();
  }

  add(other: Tallies): void {
    for (const [name, tally] of Object.entries(other) as [keyof Tallies, Tally][])
      for (const [key, count] of tally) bump(this.tallies[name], key, count);
  }

  outcomesOf({ name }: Pick<Statement, 'name'>, outcome: Outcome | Allowance): number {
    return this.tallies.outcomes.get(`${name}: ${outcome}`) ?? 0;
  }

  premisesOf(name: string): number {
    return this.tallies.premises.get(name) ?? 0;
  }

  get transitions(): Tally {
    return transitionsOf(this.tallies.steps);
  }

  /** In how many histories each transition was taken. */
  get historiesByTransition(): Tally {
    return transitionsOf(this.tallies.histories);
  }
}

function transitionsOf(steps: Tally): Tally {
  const tally: Tally = new Map(defined.toReversed().map(({ name }) => [name, 0]));
  for (const [key, count] of steps) {
    const [machine, from = '', event, to = '', orders] = key.split(' ');
    const enabled = defined.filter(
      (each) => each.machine === machine && each.event === event && isWithin(from, each.source),
    );
    const there = enabled.filter((each) => (each.to === undefined ? from === to : isWithin(to, each.to)));
    const taken = there.find((each) => each.orders === orders) ?? there[0];
    if (taken !== undefined) bump(tally, taken.name, count);
  }
  return tally;
}
