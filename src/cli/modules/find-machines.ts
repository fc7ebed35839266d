/** The machines of one file: those that it exports or creates, and their children. They are taken from a run where
 *  there is one, and else from the source. @module */
import { basename, dirname } from 'node:path';
import { definitionOf, fieldsOf, isMachine, outlineOf } from '../../inspector/own/definition.ts';
import type { Outline } from '../../inspector/own/definition.ts';
import type { Provenance } from '../../inspector/own/listing.ts';
import { SourceMachine } from './libraries.ts';
import { usesVersion4 } from './project.ts';
import type { Run } from './run-module.ts';
import { copyMeta, placeText, SourceConfig } from './source-config.ts';
import type { Site, SourceModules } from './source-modules.ts';
import type { Place } from './values.ts';
import { upgradeAction } from './version4.ts';

export interface FoundMachine {
  readonly id: string | undefined;
  /** That of its export, variable, function or class; or else its id, or that of its file. */
  readonly name: string;
  readonly outline: Outline;
  readonly provenance: Provenance;
  /** Another machine invokes or spawns it. */
  readonly isChild: boolean;
}

type Table = Readonly<Record<string, unknown>>;

/** What a machine of a run and one of a source have in common. */
interface Machine {
  readonly config: unknown;
  readonly implementations?: { readonly actions?: Table; readonly actors?: object };
  /** The implementations in XState 4. */
  readonly options?: object;
}

const isOfVersion4 = (value: unknown): boolean => fieldsOf(value)['__xstatenode'] === true && !isMachine(value);
const isAnyMachine = (value: unknown): value is Machine =>
  value instanceof SourceMachine || isMachine(value) || isOfVersion4(value);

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
function childrenOf({ config, implementations, options }: Machine): [Machine, string | undefined][] {
  const states = new Set([config]);
  for (const state of states) for (const child of Object.values(fieldsOf(fieldsOf(state)['states']))) states.add(child);
  const invoked = [...states].flatMap((state) =>
    [fieldsOf(state)['invoke']].flat().map((each) => fieldsOf(each)['src'] ?? each),
  );
  const actors = implementations?.actors ?? fieldsOf(fieldsOf(options)['services']);
  const all = [...Object.entries(actors), ...invoked.map((each) => [undefined, each] as const)];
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
  find(file: string, why: string, attempt?: Run): readonly FoundMachine[] {
    const run = attempt?.failure === undefined ? attempt : undefined;
    const placeOf = (machine: Machine): Place | undefined =>
      machine instanceof SourceMachine ? machine.place : attempt?.places.get(machine.config);
    // The calls of a factory are different machines; a source is read anew wherever it is needed.
    const keyOf = (machine: Machine): unknown =>
      machine instanceof SourceMachine ? this.#siteAt(machine.place) : machine.config;
    const names = exportedBy(run === undefined ? this.#modules.exportsOf(file) : run.exports);
    const exported = new Map(names);
    const keys = new Set([...names.keys()].map(keyOf));
    const add = (machine: Machine, name?: string): void => {
      if (!keys.has(keyOf(machine))) names.set(machine, this.#siteAt(placeOf(machine))?.name ?? name);
      keys.add(keyOf(machine));
    };
    for (const machine of run?.machines ?? []) if (placeOf(machine)?.file === file) add(machine);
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
      const place = placeOf(machine);
      const site = this.#siteAt(place);
      const describeAs = (each: Machine) => describe(each, why, file, site?.machine.place ?? place, site?.machine);
      const described = describeAs(machine);
      // A run that has failed, perhaps at a wrong target, may still have built what the source leaves open.
      const isOpen = run === undefined && site !== undefined && described.provenance.unknown.length > 0;
      const built = isOpen ? attempt?.machines.find((each) => this.#siteAt(placeOf(each)) === site) : undefined;
      const { outline, provenance } = built === undefined ? described : describeAs(built);
      const written = fieldsOf((built ?? machine).config)['id'];
      const id = typeof written === 'string' && written !== '' ? written : undefined;
      const exportName = exported.get(machine);
      return {
        id,
        name: name ?? id ?? basename(file).replace(/\.\w+$/, ''),
        isChild: children.has(keyOf(machine)),
        outline,
        provenance: { ...provenance, ...(exportName !== undefined && { exportName }) },
      };
    });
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

/** @param source the call that has made a machine of a run, which gives it its lines */
function describe(machine: Machine, why: string, file: string, place?: Place, source?: SourceMachine): Described {
  const isRead = machine instanceof SourceMachine;
  const circumstances = {
    place: place ?? { file, line: 1 },
    version: isRead ? machine.version : isOfVersion4(machine) ? (4 as const) : source?.version,
    isProjectOfVersion4: !isMachine(machine) && usesVersion4(dirname(place?.file ?? file)),
    assumptions: isRead ? machine.assumptions : [],
  };
  let provenance: Provenance = {
    ...(isRead ? { how: 'source', why } : { how: 'run' }),
    place: place && placeText(place),
    unknown: [],
  };
  const outline = outlineOf(() => {
    const { config, unknown, mistakes, whyVersion4 } = new SourceConfig(machine.config, circumstances);
    const written = isRead ? undefined : source && new SourceConfig(source.config, circumstances);
    provenance = {
      ...provenance,
      unknown: [...new Set(unknown.map((each) => `${each.text} (${placeText(each.place)})`))],
      assumptions: circumstances.assumptions,
      // Only the source knows the line of each.
      mistakes: written?.mistakes.length === mistakes.length ? written.mistakes : mistakes,
      ...(whyVersion4 !== undefined && { whyVersion4 }),
    };
    const actions = fieldsOf(fieldsOf(machine.implementations ?? machine.options)['actions']);
    const upgraded = () => Object.fromEntries(Object.entries(actions).map(([key, each]) => [key, upgradeAction(each)]));
    const definition = definitionOf(config, { actions: whyVersion4 === undefined ? actions : upgraded() });
    copyMeta(definition.config, config, ['unknown', 'assumptions', 'mistakes']);
    if (place !== undefined) copyMeta(definition.config, written?.config ?? config, ['place']);
    return definition;
  });
  return { outline, provenance };
}
