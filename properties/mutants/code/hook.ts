/** Preloaded with `--import`: applies the fault that `WAYSTATE_CODE_FAULT` names to its module as Node loads it, in
 *  memory only. It says so on standard error, so that a run that never loads the module can be told apart. @module */
import { registerHooks } from 'node:module';
import { pathToFileURL } from 'node:url';
import { accountFaults } from './account-faults.ts';
import { deploymentFaults } from './deployment-faults.ts';
import { codeFaults, pathOf, withFault } from './fault.ts';

const name = process.env['WAYSTATE_CODE_FAULT'];
const fault = [...codeFaults, ...accountFaults, ...deploymentFaults].find((each) => each.name === name);
if (fault === undefined) throw new Error(`WAYSTATE_CODE_FAULT names no fault of this folder: ${name}`);
const target = pathToFileURL(pathOf(fault)).href;

registerHooks({
  load(url, context, nextLoad) {
    const loaded = nextLoad(url, context);
    if (url !== target) return loaded;
    const { source = '' } = loaded;
    process.stderr.write(`applied the fault ${fault.name}\n`);
    const text = typeof source === 'string' ? source : new TextDecoder().decode(source);
    return { ...loaded, source: withFault(text, fault) };
  },
});
