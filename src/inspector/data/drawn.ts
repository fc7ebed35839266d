/** Whether the committed drawing and the reference page of a machine still show it. `docs/tools/generate.ts` writes
 *  them, and records in drawn.json what it has drawn. @module */
import { createHash } from 'node:crypto';
import { catalogue } from '../../../machines/catalogue.ts';
import { modelOf } from '../../machine-formats/model.ts';
import type { MachineModel } from '../../machine-formats/model.ts';
import drawn from './drawn.json' with { type: 'json' };

/** Changes with anything that a drawing shows. */
export const digestOf = (model: MachineModel): string =>
  createHash('sha256').update(JSON.stringify(model)).digest('hex').slice(0, 16);

/** The machines that this thread runs, by name. */
export const models: ReadonlyMap<string, MachineModel> = new Map(catalogue.map((each) => [each.name, modelOf(each)]));

/** The digest of each, by name. */
export const digests = (): Readonly<Record<string, string>> =>
  Object.fromEntries([...models].map(([name, model]) => [name, digestOf(model)]));

/** The names of the machines that have changed since they were drawn. */
export const changedMachines = (): readonly string[] =>
  Object.entries(digests()).flatMap(([name, now]) => ((drawn as Record<string, string>)[name] === now ? [] : name));
