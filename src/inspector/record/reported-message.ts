/** Reads the messages in which other programs report their actors: those of `@statelyai/inspect` 0.7, and the further
 *  fields that `waystate/reporter` adds. Nothing in them is trusted. @module */
import { rootId } from '../../machine-formats/model.ts';
import type { MachineModel } from '../../machine-formats/model.ts';
import { shortName } from '../data/bounded.ts';
import { statePath } from '../data/sheets.ts';
import { definitionLimits, definitionOf, DefinitionError, fieldsOf, outlineOf } from '../own/definition.ts';
import type { Definition, Outline } from '../own/definition.ts';
import { versionOf } from '../own/shown.ts';
import { longestPath } from './source.ts';

/** The fields that a message may have. */
export interface Said {
  readonly type?: unknown;
  readonly sessionId?: unknown;
  readonly parentId?: unknown;
  readonly name?: unknown;
  readonly createdAt?: unknown;
  /** From `@statelyai/inspect`: the machine's config, as JSON text. */
  readonly definition?: unknown;
  readonly event?: unknown;
  /** The session id of the actor that has sent the event. */
  readonly sourceId?: unknown;
  readonly snapshot?: unknown;
  /** The rest comes from `waystate/reporter` only. The machine's `id` and its `Outline`, as JSON text. */
  readonly outline?: unknown;
  /** The place of the event among all that the program has sent. */
  readonly order?: unknown;
  readonly isStarted?: unknown;
  /** The ids of the transitions that a step took. */
  readonly transitions?: unknown;
  /** How many messages the reporter has dropped. */
  readonly dropped?: unknown;
}

/** A machine that was reported. */
export interface ReportedMachine {
  readonly id: unknown;
  readonly outline: Outline;
  readonly version: string;
}

/** Parses a message; undefined if it is no JSON object. */
export function read(text: string): Said | undefined {
  try {
    const said: unknown = JSON.parse(text);
    return typeof said === 'object' && said !== null ? said : undefined;
  } catch {
    return undefined;
  }
}

/** The machine that an actor runs; undefined if it runs other logic. */
export function machineIn({ definition, outline }: Said): ReportedMachine | undefined {
  const given = outline ?? definition;
  const fields = fieldsOf(typeof given === 'string' ? read(given) : given);
  // For logic that is no machine, @statelyai/inspect sends a definition with only an id.
  if (outline === undefined && Object.keys(fields).every((key) => key === 'id')) return undefined;
  const made = outlineOf(() => (outline === undefined ? definitionOf(fields) : checked(fields)));
  return { id: fields['id'], outline: made, version: versionOf(made) };
}

function checked({ definition, problem }: Readonly<Record<string, unknown>>): Definition {
  if (typeof problem === 'string') throw new DefinitionError(problem.slice(0, 500));
  if (JSON.stringify(definition ?? null).length > definitionLimits.characters) {
    throw new DefinitionError('The definition of the machine is too large.');
  }
  const { config, guards, actions } = fieldsOf(definition);
  return { ...definitionOf(config), guards: fieldsOf(guards), actions: fieldsOf(actions) } as Definition;
}

/** A machine's state; an actor that is no machine is only running or not. */
export function pathIn(snapshot: unknown): string {
  const { status, value } = fieldsOf(snapshot);
  const path = value === undefined || status === 'error' ? '' : statePath(value);
  return path === '' ? shortName(status ?? 'active') : path.slice(0, longestPath);
}

/** Whether a snapshot is an actor's last. */
export const isLast = (snapshot: unknown): boolean =>
  ['done', 'error', 'stopped'].includes(String(fieldsOf(snapshot)['status']));

/** The transitions of a step that was reported without them, as far as its event and its states leave no doubt. */
export function transitionsBetween(model: MachineModel, type: string, from: string, to: string): readonly string[] {
  const parents = new Map(model.states.map(({ id, parent, kind }) => [id, kind === 'history' ? parent : id]));
  const isActive = (path: string, id = ''): boolean =>
    id === rootId || id === '' || path.split(' & ').some((each) => each === id || each.startsWith(`${id}.`));
  const known = model.transitions.filter((each) => each.type === type && isActive(from, each.source));
  const bySource = [...Map.groupBy(known, ({ source }) => source).values()];
  const possible = bySource
    .map((all) =>
      all[0]?.guard === undefined
        ? all.slice(0, 1)
        : all.filter(({ target }) => target !== undefined && isActive(to, parents.get(target))),
    )
    .filter((all) => all.length > 0);
  // The innermost state that takes an event keeps it from those around it.
  const sources = possible.map(([first]) => first?.source ?? '');
  const isInnermost = (source: string): boolean =>
    !sources.some((other) => other !== source && isActive(other, source));
  return possible.flatMap(([only, ...others]) =>
    only !== undefined && others.length === 0 && isInnermost(only.source) ? [only.id] : [],
  );
}
