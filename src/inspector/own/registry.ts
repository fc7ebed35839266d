/** Names the machines of running actors. Equal machines share a name; different ones with the same id get a number;
 *  and one that equals a machine of Waystate is that machine. @module */
import { catalogue } from '../../../machines/catalogue.ts';
import { rootId } from '../../machine-formats/model.ts';
import type { MachineModel } from '../../machine-formats/model.ts';
import { shortName } from '../data/bounded.ts';
import { sheets } from '../data/sheets.ts';
import type { MachineSheet } from '../data/sheets.ts';
import { definitionOf, outlineOf } from './definition.ts';
import type { Outline } from './definition.ts';
import { ownMachine, stateSheetOf, versionOf } from './shown.ts';
import type { OwnMachine } from './listing.ts';

/** So many machines are kept; the oldest that no actor runs leaves first. */
const mostMachines = 500;

/** The notice for a registry that `hasDropped`. */
export const tooManyMachines = `There were more than ${mostMachines} different machines. The oldest have no diagram.`;

/** A name that can be a segment of the page's address, and one word of a slot. */
export const machineName = (id: unknown): string => shortName(id).toWellFormed().replaceAll('/', '_');

export class Registry {
  readonly #machines = new Map<string, OwnMachine>();
  /** The name of each version. */
  readonly #names = new Map<string, string>();
  readonly #isRunning: (name: string) => boolean;
  /** Whether a machine was dropped because there were too many. */
  hasDropped = false;

  /** @param isRunning whether an actor runs the machine of a name. If none does, a changed machine takes the name. */
  constructor(isRunning: (name: string) => boolean) {
    this.#isRunning = isRunning;
  }

  get machines(): ReadonlyMap<string, OwnMachine> {
    return this.#machines;
  }

  /** Keeps a machine, unless it is known.
   *  @param id the machine's own
   *  @param options `isChild`: its first actor has a parent
   *  @returns its name */
  add(id: unknown, outline: Outline, { version = versionOf(outline), isChild = false } = {}): string {
    const wanted = machineName(id);
    const key = `${version} ${wanted}`;
    const known = this.#names.get(key);
    if (known !== undefined && (sheets.has(known) || this.#machines.get(known)?.version === version)) return known;
    const isOurs = sheets.has(wanted) && isSame(ownMachine(wanted, outline).model, wanted);
    const name = isOurs ? wanted : this.#freeName(this.nameOfOther(wanted));
    if (!isOurs) this.#keep(name, ownMachine(name, outline, { isChild }));
    if (this.#names.size >= 2 * mostMachines) this.#forgetOldNames();
    this.#names.set(key, name);
    return name;
  }

  /** The name of an actor that runs no machine. It must not be taken for one of Waystate's machines. */
  nameOfOther(name: string): string {
    return sheets.has(name) ? `yours:${name}` : name;
  }

  /** The states of those among some names that are machines of the user, each once. */
  described(names: readonly string[]): readonly Pick<MachineSheet, 'name' | 'about' | 'states'>[] {
    return [...new Set(names)].flatMap((name) => {
      const machine = this.#machines.get(name);
      if (machine === undefined) return [];
      const { about = '', states = [] } = machine.model ?? {};
      return { name, about, states: states.filter(({ id }) => id !== rootId).map(stateSheetOf) };
    });
  }

  #freeName(wanted: string): string {
    for (let number = 1; ; number += 1) {
      const name = number === 1 ? wanted : `${wanted}(${number})`;
      if (!this.#machines.has(name) || !this.#isRunning(name)) return name;
    }
  }

  #keep(name: string, machine: OwnMachine): void {
    this.#machines.delete(name);
    if (this.#machines.size >= mostMachines) {
      const names = [...this.#machines.keys()];
      this.#machines.delete(names.find((each) => !this.#isRunning(each)) ?? names[0] ?? '');
      this.hasDropped = true;
    }
    this.#machines.set(name, machine);
  }

  #forgetOldNames(): void {
    for (const [key, name] of this.#names) {
      if (!key.startsWith(`${this.#machines.get(name)?.version} `)) this.#names.delete(key);
    }
  }
}

/** Whether a model is that of a machine of the catalogue. */
function isSame(model: MachineModel | undefined, name: string): boolean {
  const config = catalogue.find((entry) => entry.name === name)?.step.machine.config;
  const ours = ownMachine(
    name,
    outlineOf(() => definitionOf(config)),
  ).model;
  return model !== undefined && ours !== undefined && structureOf(model) === structureOf(ours);
}

/** States and transitions without order and parameters, because `@statelyai/inspect` sorts keys and cuts deep data. */
function structureOf({ states, transitions }: MachineModel): string {
  const lines = [
    ...states.map(({ id, kind, isInitial, notes }) => JSON.stringify([id, kind, isInitial, notes])),
    ...transitions.map(({ id, target, guard, effects }) => JSON.stringify([id, target, guard, effects])),
  ];
  return lines
    .map((line) => line.replaceAll(/\([^"]*\)"/g, '"'))
    .sort()
    .join('\n');
}
