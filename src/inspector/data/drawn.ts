/** Whether the committed drawing and the reference page of a machine still show it. `docs/tools/generate.ts` writes
 *  them, and records in drawn.json what it has drawn. @module */
import { createHash } from 'node:crypto';
import { catalogue } from '../../../machines/catalogue.ts';
import { modelOf } from '../../machine-formats/model.ts';
import type { MachineModel } from '../../machine-formats/model.ts';
import drawn from './drawn.json' with { type: 'json' };

/** Of a model, it changes with anything that a drawing shows. */
export const digestOf = (value: MachineModel | readonly string[]): string =>
  createHash('sha256').update(JSON.stringify(value)).digest('hex').slice(0, 16);

/** The machines that this thread runs, by name. */
export const models: ReadonlyMap<string, MachineModel> = new Map(catalogue.map((each) => [each.name, modelOf(each)]));

/** For each machine, the digest of what was drawn, and that of its files together with the code that drew them. */
export const recorded: Readonly<Record<string, { readonly model: string; readonly file: string }>> = drawn;

/** The names of the machines that have changed since they were drawn. */
export const changedMachines = (): readonly string[] =>
  [...models].flatMap(([name, model]) => (recorded[name]?.model === digestOf(model) ? [] : name));
