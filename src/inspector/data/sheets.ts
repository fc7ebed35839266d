/** The machines as data for a page: states, transitions, descriptions and sections, read from the definitions that
 *  run. Not here: their diagrams, which are files of the page. @module */
import type { AnyStateMachine, AnyStateNode, AnyTransitionDefinition } from 'xstate';
import { catalogue } from '../../../machines/catalogue.ts';
import type { CatalogueEntry } from '../../../machines/catalogue.ts';
import { wires } from '../../../machines/wires.ts';
import { placesOf } from '../../machine-formats/diagram/places.ts';
import type { Cell } from '../../machine-formats/diagram/places.ts';
import { definedIn, embeddingOf, escapeKey, guardOf, pathOf, transitionId } from '../../machine-formats/model.ts';
import { takenOf as takenIn } from '../page/shared/taken.js';
import { wiresFrom } from './wiring.ts';

/** One state of a machine. */
export interface StateSheet {
  /** Its path inside the machine, such as `negotiating.opened`. */
  readonly path: string;
  readonly description: string;
  readonly spec: readonly string[];
  readonly isFinal: boolean;
  readonly isInitial: boolean;
  /** Its tags, and those of the states around it. */
  readonly tags?: readonly string[];
  /** Its place among its siblings, in one of Waystate's machines. */
  readonly cell?: Cell | undefined;
  /** Classes that a drawing gives a state of a user's machine, such as `region` or `unreachable`. */
  readonly marks?: readonly string[];
  /** `FILE:LINE`, of a user's machine. */
  readonly place?: string;
}

/** One transition of a state. */
export interface TransitionSheet {
  /** Its state, its event, and which of the answers to it: a diagram names it so too. */
  readonly id: string;
  readonly source: string;
  /** Empty for `always`. */
  readonly event: string;
  /** Absent when the machine stays where it is. */
  readonly target?: string;
  /** The targets after the first, in other parallel regions. */
  readonly moreTargets?: readonly string[];
  readonly guard?: string;
  readonly effects: readonly string[];
  readonly spec: readonly string[];
  /** The server never takes it. */
  readonly isForEmbedding?: true;
  /** These three only of a user's machine: see `MachineTransition`. */
  readonly place?: string;
  readonly branch?: string;
  readonly isReentering?: true;
}

/** One machine. */
export interface MachineSheet {
  readonly name: string;
  readonly about: string;
  readonly spec: string;
  /** The title under which one of Waystate's machines is listed. */
  readonly group?: string;
  /** The path of its source in the project. Only a page has it. */
  readonly file?: string;
  /** What the events of a lifecycle mean, by type. Only a page has these (`sheetsText`). */
  readonly meanings?: Readonly<Record<string, string>>;
  readonly states: readonly StateSheet[];
  readonly transitions: readonly TransitionSheet[];
  /** Its effects that are events of other machines. */
  readonly wires: readonly WireSheet[];
}

/** An effect of a machine that is the event of another. */
export interface WireSheet {
  readonly effect: string;
  readonly to: string;
  readonly event: string;
}

type Named = string | { readonly type: string };
const nameOf = (named: Named): string => (typeof named === 'string' ? named : named.type);
const sectionsOf = (meta: unknown): readonly string[] => [(meta as { readonly spec: string | readonly string[] } | undefined)?.spec ?? []].flat();

/** Every machine of the house, in the order of the catalogue. */
export const sheets: ReadonlyMap<string, MachineSheet> = new Map(catalogue.map((entry) => [entry.name, sheetOf(entry)]));

function sheetOf({ name, about, spec, step }: CatalogueEntry): MachineSheet {
  const { machine } = step;
  const transitions = below(machine.root as AnyStateNode).flatMap(definedIn).map(transitionOf);
  const cells = placesOf(name, statesOf(machine));
  const states = statesOf(machine).map((state) => ({ ...state, cell: cells.get(state.path) }));
  return { name, about, spec, states, transitions, wires: wiresOf(name) };
}

/** The states of any machine. */
export function statesOf(machine: AnyStateMachine): StateSheet[] {
  return below(machine.root as AnyStateNode).map(stateOf);
}

function below(node: AnyStateNode): AnyStateNode[] {
  return Object.values(node.states as Record<string, AnyStateNode>).flatMap((child) => [child, ...below(child)]);
}

function wiresOf(machine: string): WireSheet[] {
  return wiresFrom(wires, machine).map(({ effect, to, event }) => ({ effect, to, event: event.type }));
}

function stateOf(node: AnyStateNode): StateSheet {
  const isInitial = node.parent?.initial?.target?.[0] === node;
  const tags = tagsOf(node);
  return {
    path: pathOf(node), description: node.description ?? '', spec: sectionsOf(node.meta),
    isFinal: node.type === 'final', isInitial, ...(tags.length > 0 && { tags }),
  };
}

function tagsOf(node: AnyStateNode | undefined): string[] {
  return node === undefined ? [] : [...tagsOf(node.parent), ...node.tags];
}

function transitionOf(transition: AnyTransitionDefinition): TransitionSheet {
  const { source, eventType, target, actions, meta } = transition;
  const guard = guardOf(transition);
  return {
    id: transitionId(transition),
    source: pathOf(source),
    event: eventType,
    ...(target?.[0] !== undefined && { target: pathOf(target[0]) }),
    ...(guard !== undefined && { guard }),
    // What only keeps something in the context orders nothing (machines/engine/step.ts).
    effects: (actions as readonly Named[]).map(nameOf).filter((name) => !name.startsWith('note')),
    spec: sectionsOf(meta),
    ...embeddingOf(meta),
  };
}

/** A state's value as its path, or as several where it has regions: none of ours has.
 *  @example
 *  statePath({ negotiating: 'opened' }); // 'negotiating.opened'
 *  statePath({ lamp: 'on', door: 'shut' }); // 'lamp.on & door.shut' */
export function statePath(value: unknown): string {
  return typeof value === 'object' && value !== null ? pathsOf(value).join(between) : escapeKey(String(value));
}

const between = ' & ';

function pathsOf(value: object): string[] {
  return Object.entries(value).flatMap(([name, inner]: [string, unknown]) => {
    const key = escapeKey(name);
    if (typeof inner !== 'object' || inner === null) return `${key}.${escapeKey(String(inner))}`;
    const within = pathsOf(inner);
    return within.length === 0 ? key : within.map((path) => `${key}.${path}`);
  });
}

/** The value of which it is the path. */
export function stateValue(path: string): unknown {
  const keysOf = (each: string): string[] =>
    (each.match(/(?:\\.|[^.\\])+/gs) ?? []).map((key) => key.replaceAll(/\\(.)/gs, '$1'));
  const all = path.split(between).map(keysOf);
  if (all.flat().length <= 1) return all[0]?.[0] ?? '';
  const value: Record<string, unknown> = {};
  for (const keys of all) {
    const last = keys.length > 1 ? keys.pop() : undefined;
    const key = keys.pop() ?? '';
    let at = value;
    for (const outer of keys) at = (at[outer] ??= {}) as Record<string, unknown>;
    at[key] = last ?? {};
  }
  return value;
}

/** The transition that was taken.
 *  @returns undefined when the definition has none such
 *  @param from, to the paths of the states before and after
 *  @param effects what was ordered: of two transitions to the same state it tells which */
export function takenOf(machine: string, event: string, from: string, to: string, effects: readonly string[] = []): TransitionSheet | undefined {
  return takenIn(sheets.get(machine), { event, from, to, effects });
}

/** Whether a state of a machine, or one around it, has a tag. */
export const hasTag = (machine: string, path: string | undefined, tag: string): boolean =>
  sheets.get(machine)?.states.some((state) => state.path === path && state.tags?.includes(tag)) ?? false;

/** Whether a machine has come to its end. */
export const isFinal = (machine: string, path: string): boolean => sheets.get(machine)?.states.some((state) => state.path === path && state.isFinal) ?? false;
