/** The machines of one file: those that it exports or creates, and their children. They are taken from a run where
 *  there is one, and else from the source. @module */
import { basename } from 'node:path';
import { definitionOf, fieldsOf, isMachine, outlineOf } from '../../inspector/own/definition.ts';
import type { Outline } from '../../inspector/own/definition.ts';
import type { Provenance } from '../../inspector/own/listing.ts';
import { SourceMachine } from './libraries.ts';
import type { Run } from './run-module.ts';
import { copyMeta, placeText, SourceConfig } from './source-config.ts';
import type { Site, SourceModules } from './source-modules.ts';
import type { Place } from './values.ts';

export interface FoundMachine {
  readonly name: string;
  readonly outline: Outline;
  readonly provenance: Provenance;
  /** Another machine invokes or spawns it. */
  readonly isChild: boolean;
}

/** What a machine of a run and one of a source have in common. */
interface Machine {
  readonly config: unknown;
  readonly implementations: { readonly actions?: Readonly<Record<string, unknown>>; readonly actors?: object };
}

const isAnyMachine = (value: unknown): value is Machine => value instanceof SourceMachine || isMachine(value);

/** A machine itself, that of a step function, or that of an actor. */
function machineIn(value: unknown): Machine | undefined {
  const { machine, logic } = Object(value) as { readonly machine?: unknown; readonly logic?: unknown };
  return [value, machine, logic].find(isAnyMachine);
}

/** The exported machines with their names; the default export has none. */
function exportedBy(exports: unknown): Map<Machine, string | undefined> {
  const { default: main, ...named } = fieldsOf(exports);
  // The default export of CommonJS is the object of all exports.
  const rest = machineIn(main) ? [[undefined, main] as const] : Object.entries(fieldsOf(main));
  const names = new Map<Machine, string | undefined>();
  const all = [...Object.entries(named).filter(([name]) => name !== 'module.exports'), ...rest];
  for (const [name, value] of all.toSorted(([, a], [, b]) => Number(isAnyMachine(b)) - Number(isAnyMachine(a)))) {
    const machine = machineIn(value);
    if (machine !== undefined && !names.has(machine)) names.set(machine, name);
  }
  return names;
}

/** The machines that one invokes or spawns, with the names that it has for them. */
function childrenOf({ config, implementations }: Machine): [Machine, string | undefined][] {
  const states = new Set([config]);
  for (const state of states) for (const child of Object.values(fieldsOf(fieldsOf(state)['states']))) states.add(child);
  const invoked = [...states].flatMap((state) =>
    [fieldsOf(state)['invoke']].flat().map((each) => fieldsOf(each)['src']),
  );
  const all = [...Object.entries(implementations.actors ?? {}), ...invoked.map((each) => [undefined, each] as const)];
  return all.flatMap(([name, logic]) => (isAnyMachine(logic) ? [[logic, name]] : []));
}

export class MachineFinder {
  readonly #modules: SourceModules;
  readonly #sites = new Map<string, readonly Site[]>();

  constructor(modules: SourceModules) {
    this.#modules = modules;
  }

  /** @param why the reason for reading the source, for the machines that a run has not created
   *  @throws if the file has no run, and can't be parsed */
  find(file: string, why: string, run?: Run): readonly FoundMachine[] {
    const placeOf = (machine: Machine): Place | undefined =>
      machine instanceof SourceMachine ? machine.place : run?.places.get(machine.config);
    // The calls of a factory are different machines; a source is read anew wherever it is needed.
    const keyOf = (machine: Machine): unknown =>
      machine instanceof SourceMachine ? this.#siteAt(machine.place) : machine.config;
    const names = exportedBy(run === undefined ? this.#modules.exportsOf(file) : run.exports);
    const keys = new Set([...names.keys()].map(keyOf));
    const add = (machine: Machine, name?: string): void => {
      if (!keys.has(keyOf(machine))) names.set(machine, this.#siteAt(placeOf(machine))?.name ?? name);
      keys.add(keyOf(machine));
    };
    // A machine whose constructor has thrown has no root.
    for (const machine of run?.machines ?? []) if (machine.root && placeOf(machine)?.file === file) add(machine);
    for (const machine of names.keys()) keys.add(this.#siteAt(placeOf(machine)));
    for (const { machine } of this.#sitesIn(file)) add(machine);
    const children = new Set<unknown>();
    for (const parent of names.keys()) {
      for (const [child, name] of childrenOf(parent)) {
        add(child, name);
        children.add(keyOf(child)).add(this.#siteAt(placeOf(child)) ?? child);
      }
    }
    return [...names].map(([machine, name]) => {
      const { id } = fieldsOf(machine.config);
      const fallback = typeof id === 'string' ? id : basename(file).replace(/\.\w+$/, '');
      const described =
        machine instanceof SourceMachine ? fromSource(machine, why) : this.#fromRun(machine, placeOf(machine));
      return { name: name ?? fallback, isChild: children.has(keyOf(machine)), ...described };
    });
  }

  #fromRun({ config, implementations }: Machine, place: Place | undefined): Described {
    const source = this.#siteAt(place)?.machine;
    const outline = outlineOf(() => {
      const definition = definitionOf(config, implementations);
      if (source) copyMeta(definition.config, new SourceConfig(source.config, source.place).config, ['place']);
      return definition;
    });
    const where = source?.place ?? place;
    return { outline, provenance: { how: 'run', place: where && placeText(where), unknown: [] } };
  }

  #sitesIn(file: string): readonly Site[] {
    try {
      return this.#sites.get(file) ?? this.#sites.set(file, this.#modules.sitesIn(file)).get(file) ?? [];
    } catch {
      // A file that has run and can't be parsed only has no places.
      return [];
    }
  }

  /** The innermost call around a place, since a compiler may move a call by a line. */
  #siteAt(place: Place | undefined): Site | undefined {
    const sites = place === undefined ? [] : this.#sitesIn(place.file);
    const line = place?.line ?? 0;
    const exact = sites.find(({ machine }) => machine.place.line === line);
    return exact ?? sites.findLast(({ lines: [first, last] }) => first <= line && line <= last);
  }
}

type Described = Pick<FoundMachine, 'outline' | 'provenance'>;

function fromSource({ config, implementations, place }: SourceMachine, why: string): Described {
  const unknown = new Set<string>();
  const outline = outlineOf(() => {
    const source = new SourceConfig(config, place);
    for (const each of source.unknown) unknown.add(`${each.text} (${placeText(each.place)})`);
    const definition = definitionOf(source.config, implementations);
    copyMeta(definition.config, source.config, ['place', 'unknown']);
    return definition;
  });
  return { outline, provenance: { how: 'source', why, place: placeText(place), unknown: [...unknown] } };
}
