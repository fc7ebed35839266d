/** Preloaded with `--import`: Node loads the mutant that `WAYSTATE_SOURCE_MUTANT` names in place of its machine's file.
 *  @module */
import { registerHooks } from 'node:module';
import { pathToFileURL } from 'node:url';
import { fileOf, mutatedMachines, sourceMutantsOf } from './generate.ts';

const name = process.env['WAYSTATE_SOURCE_MUTANT'];
const mutant = mutatedMachines.flatMap(sourceMutantsOf).find((each) => each.name === name);
if (mutant === undefined) throw new Error(`WAYSTATE_SOURCE_MUTANT names no mutant: ${name}`);
const target = pathToFileURL(fileOf(mutant.machine)).href;

registerHooks({
  load: (url, context, nextLoad) => ({ ...nextLoad(url, context), ...(url === target && { source: mutant.source }) }),
});
