/** `npm run check`: one verdict on all theorems, which is the same in each run. Not here: its parts
 *  (verdict/parts.ts), the search with fresh seeds (run.ts), the larger scopes (explore.ts). @module */
import { editedMachine } from './edited.ts';
import { readCommandLine } from '../support/command-line.ts';
import { requireSupportedMachines } from '../support/supported.ts';
import { SEED, partsOf } from './verdict/parts.ts';
import { runParts } from './verdict/verdict.ts';

const { values } = readCommandLine({
  name: 'check',
  about: 'Explores, proves and samples all theorems with a fixed seed, and stops at the first failure.',
  options: {
    strict: {
      type: 'boolean',
      about: 'also fails for a gap in coverage, as CI does',
    },
    jobs: { type: 'integer', min: 1, about: 'how many threads; one for each core unless it is given' },
    traces: { type: 'string', value: 'DIR', default: 'traces', about: 'where a failure is saved' },
  },
});
requireSupportedMachines();

const options = { isStrict: values.strict === true, threads: values.jobs, traces: values.traces };
console.log(`Checking all theorems with seed ${SEED}. This takes a few minutes.\n`);
const hasPassed = await runParts(partsOf(options), options.isStrict, console.log);
const edited = hasPassed ? undefined : editedMachine();
if (edited !== undefined) console.log(`Last saved: ${edited.file}`);
process.exitCode = hasPassed ? 0 : 1;
