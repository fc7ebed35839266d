/** A machine compiled to a table: for each state and event the branches in the order in which they are tried, each with
 *  its guard, what it does in order, and the next state. It is the flattened machine (machines/engine/flat.ts), with
 *  `always` folded into the branches that lead to it. docs/reference/export.md describes the format. @module */
import type { CatalogueEntry } from '../../machines/catalogue.ts';
import { delaysIn } from '../../machines/engine/delays.ts';
import { ALWAYS, flatten } from '../../machines/engine/flat.ts';
import type { FlatMachine } from '../../machines/engine/flat.ts';
import { pathOf, snapshotAt, valueOf } from '../../machines/engine/states.ts';
import { fixedTimers } from '../../machines/resource/timers.ts';
import { machineDelays } from '../../machines/server/delays.ts';
import { evaluate, operation, pathsOf, substitute } from './expression.ts';
import type { Expression, MachineExpressions, Named } from './expression.ts';
import { modelOf } from './model.ts';
import { definitionOf, expressionsOf, plainMachine } from './plain.ts';

/** One thing that a branch does: the context is changed, or an effect is ordered. */
export type Deed =
  | { readonly update: string }
  | { readonly effect: string; readonly params?: Named };

/** What happens to an event, if the guard holds. */
export interface Branch {
  readonly guard?: string;
  readonly do: readonly Deed[];
  readonly next: string;
}

/** A state of the table. */
export interface TableState {
  readonly description: string;
  readonly final?: true;
  /** Its own and those of the states around it. */
  readonly tags?: readonly string[];
}

/** A machine as a table. */
export interface Table {
  readonly format: 'waystate-table';
  readonly version: 1;
  readonly machine: string;
  readonly about: string;
  readonly spec: string;
  readonly states: Readonly<Record<string, TableState>>;
  readonly events: readonly string[];
  readonly context: object;
  /** By the name that `startTimer` gives, in milliseconds, as the core has them by default. */
  readonly delays: Readonly<Record<string, number>>;
  readonly initial: string;
  readonly initialEffects: readonly Deed[];
  readonly guards: Named;
  readonly updates: Readonly<Record<string, Named>>;
  /** By state and event. What has no cell is ignored, and so is what no branch takes. */
  readonly cells: Readonly<Record<string, Readonly<Record<string, readonly Branch[]>>>>;
}

/** Compiles a machine.
 *  @example
 *  tableOf(route).cells.open['drain.begun']; // [{ guard: 'isOwed', do: [], next: 'draining' }, …] */
export function tableOf(entry: CatalogueEntry, expressions = expressionsOf(entry)): Table {
  const { name, about, spec, step } = entry;
  const flat = flatten(plainMachine(entry, expressions));
  const events = step.machine.events.filter((event) => event !== '').sort();
  const guards = new Map(Object.entries(expressions.guards).filter(([, each]) => !pathsOf(each).includes('state')));

  function branchFor({ conditions, deeds, state }: Macrostep): Branch {
    if (conditions.length === 0) return { do: deeds, next: state };
    const guard = conditions.map(([label]) => label).join(' and ');
    guards.set(guard, operation('and', ...conditions.map(([, expression]) => expression)));
    return { guard, do: deeds, next: state };
  }

  const reached = new Set([pathOf(step.initial.value)]);
  const cells: Record<string, Record<string, readonly Branch[]>> = {};
  for (const state of reached) {
    const row = (cells[state] ??= {});
    for (const event of events) {
      const branches = [...macrosteps(flat, expressions, event, { conditions: [], deeds: [], state })].map(branchFor);
      if (branches.length > 0) row[event] = branches;
      for (const { next } of branches) reached.add(next);
    }
  }
  const states = modelOf(entry).states.filter(({ id }) => reached.has(id)).map(({ id, description, kind }) => {
    const tags = [...snapshotAt(step.machine, id).tags];
    return [id, { description, ...(kind === 'final' && { final: true }), ...(tags.length > 0 && { tags }) }];
  });
  return {
    format: 'waystate-table', version: 1, machine: name, about, spec, states: Object.fromEntries(states),
    events, context: step.initial.context as object, delays: delaysOf(entry),
    initial: pathOf(step.initial.value), initialEffects: step.initialEffects.map(deedOf),
    guards: Object.fromEntries(guards), updates: expressions.updates, cells,
  };
}

/** A transition and the `always` transitions behind it. */
interface Macrostep {
  /** Each guard that has held, over the context before the step. Those that have failed belong to earlier branches. */
  readonly conditions: readonly (readonly [label: string, Expression])[];
  readonly deeds: readonly Deed[];
  readonly state: string;
}

/** The ways in which a step can go on, in the order in which they are tried. */
function* macrosteps(flat: FlatMachine, all: MachineExpressions, event: string, from: Macrostep): Generator<Macrostep> {
  for (const { guard, actions, next } of flat(valueOf(from.state), event)) {
    const [label, condition] = guard === undefined ? ['', true] : conditionOf(guard, all, from);
    if (!condition) continue;
    const isCertain = typeof condition !== 'object';
    yield* macrosteps(flat, all, ALWAYS, {
      conditions: isCertain ? from.conditions : [...from.conditions, [label, condition]],
      deeds: [...from.deeds, ...actions.map(deedOf)],
      state: pathOf(next),
    });
    if (isCertain) return;
  }
  if (event === ALWAYS) yield from;
}

/** What a guard asks in the middle of a step, with a name that says where. */
function conditionOf(guard: string, all: MachineExpressions, { state, deeds }: Macrostep): [string, Expression] {
  const updates = deeds.flatMap((deed) => ('update' in deed ? deed.update : []));
  const written = definitionOf(all.guards, guard);
  const condition = updates.reduceRight(
    (later, update) => substitute(later, state, definitionOf(all.updates, update)),
    substitute(written, state, {}),
  );
  const where = pathsOf(written).includes('state') ? ` in ${state}` : '';
  return [`${guard}${where}${updates.length > 0 ? ` after ${updates.join(', ')}` : ''}`, condition];
}

function deedOf(effect: unknown): Deed {
  const { type, params } = effect as { readonly type: string; readonly params?: Named };
  return type.startsWith('note') ? { update: type } : { effect: type, ...(params !== undefined && { params }) };
}

/** How long a machine's timers run, by name. */
export function delaysOf({ step }: CatalogueEntry): Readonly<Record<string, number>> {
  return Object.fromEntries(
    delaysIn(step.machine).map(({ name, event }) => [
      name,
      fixedTimers.get(event.type)?.delayMs ?? definitionOf(machineDelays, name),
    ]),
  );
}

/** The first branch of a cell whose guard holds. */
export function branchOf(
  { cells, guards }: Table,
  from: { readonly event: { readonly type: string }; readonly context: object; readonly state: string },
): Branch | undefined {
  const holds = ({ guard }: Branch) => guard === undefined || Boolean(evaluate(definitionOf(guards, guard), from));
  return cells[from.state]?.[from.event.type]?.find(holds);
}
