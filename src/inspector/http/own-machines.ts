/** What the page asks about the user's machines, and for drawings that are made while the inspector runs. @module */
import type { AnyStateMachine } from 'xstate';
import { collapse } from '../../machine-formats/diagram/collapse.ts';
import { DiagramError, Renderer } from '../../machine-formats/diagram/renderer.ts';
import { rootId } from '../../machine-formats/model.ts';
import type { MachineModel } from '../../machine-formats/model.ts';
import { digestOf } from '../data/drawn.ts';
import { definitionOf, outlineOf } from '../own/definition.ts';
import { machineName } from '../own/registry.ts';
import { ownMachine, sheetOf } from '../own/shown.ts';
import type { MachineSource, OwnDetails, OwnList, OwnMachine } from '../own/listing.ts';

/** So many drawings are kept, so that many cards of one machine cost one layout. */
const keptDrawings = 50;

/** The machines that a program has handed to the inspector. */
export function givenMachines(given: Readonly<Record<string, AnyStateMachine>>): MachineSource {
  const children = Object.values(given).flatMap(({ implementations }) => Object.values(implementations.actors));
  const machines = new Map(
    Object.entries(given).map(([key, machine]) => {
      const { config, implementations } = machine;
      const outline = outlineOf(() => definitionOf(config, implementations));
      return [machineName(key), ownMachine(key, outline, { isChild: children.includes(machine) })];
    }),
  );
  return { machines: () => machines };
}

export class OwnMachines {
  readonly #sources: readonly MachineSource[];
  readonly #renderer: Renderer;
  readonly #drawings = new Map<string, Promise<string>>();

  /** @param sources of two different machines with one name, that of the earlier source keeps it */
  constructor(sources: readonly MachineSource[], renderer = new Renderer()) {
    this.#sources = sources;
    this.#renderer = renderer;
  }

  list(): OwnList {
    return {
      machines: [...this.#all()].map(([name, { version, ...rest }]) => ({ name, version, summary: summaryOf(rest) })),
      notices: this.#sources.flatMap((source) => source.notices?.() ?? []),
    };
  }

  details(name: string): OwnDetails | undefined {
    const machine = this.#all().get(name);
    if (machine === undefined) return undefined;
    const { outline, model, findings, provenance } = machine;
    return {
      outline,
      findings,
      ...(provenance && { provenance }),
      ...(model && { sheet: sheetOf(`own/${name}`, model) }),
    };
  }

  /** Draws a machine.
   *  @param address the name of a machine of Waystate, or `own/` and that of the user's
   *  @param params `collapse`: ids of states
   *  @param house the machine of Waystate at this address, if it is one
   *  @throws (rejects) DiagramError if there is no such machine, or it can't be drawn */
  async drawing(address: string, params: URLSearchParams, house?: MachineModel): Promise<string> {
    const [model, version] = house === undefined ? this.#modelAt(address) : [house, digestOf(house)];
    const collapsed = params.getAll('collapse').sort();
    const key = JSON.stringify([address, version, collapsed]);
    const drawing = this.#drawings.get(key) ?? this.#renderer.svgOf(collapse(model, new Set(collapsed)));
    // A layout that has timed out on a busy computer may succeed the next time.
    drawing.catch(() => this.#drawings.delete(key));
    this.#drawings.delete(key);
    this.#drawings.set(key, drawing);
    if (this.#drawings.size > keptDrawings) this.#drawings.delete(this.#drawings.keys().next().value ?? '');
    return drawing;
  }

  #modelAt(address: string): readonly [MachineModel, string] {
    const { model, outline, version = '' } = this.#all().get(address.replace(/^own\//, '')) ?? {};
    if (model !== undefined) return [model, version];
    throw new DiagramError(outline && 'problem' in outline ? outline.problem : 'The inspector has no such machine.');
  }

  #all(): ReadonlyMap<string, OwnMachine> {
    const all = new Map<string, OwnMachine>();
    for (const [wanted, machine] of this.#sources.flatMap((source) => [...(source.machines?.() ?? [])])) {
      let name = wanted;
      while (all.has(name) && all.get(name)?.version !== machine.version) name += "'";
      if (!all.has(name)) all.set(name, machine);
    }
    return all;
  }
}

function summaryOf({ model, findings, provenance }: Omit<OwnMachine, 'version'>): string {
  if (model === undefined) return "can't be shown";
  const counted = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`;
  const place = [provenance?.place ?? []].flat();
  const warnings = findings.length === 0 ? [] : [counted(findings.length, 'warning')];
  return [counted(model.states.filter(({ id }) => id !== rootId).length, 'state'), ...warnings, ...place].join(', ');
}
