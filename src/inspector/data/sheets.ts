/** The machines as data for a page: states, transitions, descriptions and sections, read from the definitions that
 *  run. Not here: their diagrams, which are files of the page. @module */
import type { AnyStateMachine, AnyStateNode } from 'xstate';
import { catalogue } from '../../../machines/catalogue.ts';
import type { CatalogueEntry } from '../../../machines/catalogue.ts';
import { wires } from '../../../machines/wires.ts';
import { embeddingOf, escapeKey, pathOf } from '../../machine-formats/model.ts';
import { wiresFrom } from './wiring.ts';

/** One state of a machine. */
export interface StateSheet {
  /** Its path inside the machine, such as `negotiating.opened`. */
  readonly path: string;
  readonly description: string;
  readonly spec: readonly string[];
  readonly isFinal: boolean;
  readonly isInitial: boolean;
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

/** A timer is named for its delay and its state: the delay says enough. */
const eventName = (type: string): string => (type.startsWith('xstate.after.') ? `after ${type.split('.')[2]}` : type);

/** Every machine of the house, in the order of the catalogue. */
export const sheets: ReadonlyMap<string, MachineSheet> = new Map(catalogue.map((entry) => [entry.name, sheetOf(entry)]));

function sheetOf({ name, about, spec, step }: CatalogueEntry): MachineSheet {
  const { machine } = step;
  return { name, about, spec, states: statesOf(machine), transitions: below(machine.root as AnyStateNode).flatMap(transitionsOf), wires: wiresOf(name) };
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
  return { path: pathOf(node), description: node.description ?? '', spec: sectionsOf(node.meta), isFinal: node.type === 'final', isInitial };
}

function transitionsOf(node: AnyStateNode): TransitionSheet[] {
  return [...node.transitions.values()].flatMap((answers) => answers.map(({ eventType, target, guard, actions, meta }, index) => ({
    id: `${pathOf(node)}/${eventName(eventType)}/${index}`,
    source: pathOf(node),
    event: eventType,
    ...(target?.[0] !== undefined && { target: pathOf(target[0]) }),
    ...(guard !== undefined && { guard: nameOf(guard as Named) }),
    // What only keeps something in the context orders nothing (machines/step.ts).
    effects: (actions as readonly Named[]).map(nameOf).filter((name) => !name.startsWith('note')),
    spec: sectionsOf(meta),
    ...embeddingOf(meta),
  })));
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
  const candidates = sheets.get(machine)?.transitions.filter((each) => each.event === event && isWithin(from, each.source)) ?? [];
  // The innermost state that knows the event answers it; of several answers, the one that leads to where the machine is.
  const innermost = Math.max(...candidates.map(({ source }) => source.length));
  const own = candidates.filter(({ source }) => source.length === innermost);
  const there = own.filter(({ target }) => target === undefined ? from === to : isWithin(to, target));
  const ordered = there.filter((each) => each.effects.every((effect) => effects.includes(effect))).sort((a, b) => b.effects.length - a.effects.length);
  return ordered[0] ?? there[0] ?? own[0];
}

const isWithin = (path: string, outer: string): boolean => path === outer || path.startsWith(`${outer}.`);

/** Whether a machine has come to its end. */
export const isFinal = (machine: string, path: string): boolean => sheets.get(machine)?.states.some((state) => state.path === path && state.isFinal) ?? false;
