/** `npm run mutants`: wrong versions of every machine, each of which a theorem must refute, or which can't
 *  be told from the machine. With `--code`, wrong versions of the server's source (mutants/code/campaign.ts); with
 *  `--source`, of the guards and updates (mutants/source/campaign.ts). @module */
import { writeFileSync } from 'node:fs';
import { catalogue } from '../../machines/catalogue.ts';
import { checks } from '../checker/checks.ts';
import { readCommandLine, refuse } from '../support/command-line.ts';
import { measuredAt } from '../support/fingerprint.ts';
import { listOf } from '../mutants/list.ts';
import { mutantsOf } from '../mutants/operators.ts';
import type { Mutant } from '../mutants/operators.ts';
import { reportOf } from '../mutants/report.ts';
import { Trial, summaryOf } from '../mutants/run.ts';
import type { Extent, Verdict } from '../mutants/run.ts';
import survivors from '../mutants/survivors.json' with { type: 'json' };
import { requireSupportedMachines } from '../support/supported.ts';

const { values } = readCommandLine({
  name: 'mutants',
  about: 'Applies small faults to every machine, or to the code of the server, and counts those that a theorem finds.',
  options: {
    scope: { type: 'string', value: 'NAME', choices: ['test', 'pull-request'], default: 'pull-request', about: 'the largest scopes' },
    machine: { type: 'list', value: 'NAME', about: 'only these machines' },
    name: { type: 'string', about: 'only the mutants of machines whose name contains the text' },
    list: { type: 'string', value: 'FILE', about: 'keeps each mutant of a machine with its result' },
    'every-killer': { type: 'boolean', about: 'counts every statement that finds a mutant, not only the first' },
    json: { type: 'string', value: 'FILE', about: 'where the report goes' },
    source: { type: 'boolean', about: 'changes the text of guards and updates instead, and tries the proofs' },
    guarantees: { type: 'boolean', about: 'with --source, also runs the two guarantees on real servers' },
    code: { type: 'boolean', about: "applies the written faults to the server's code; the options below need it" },
    generated: { type: 'boolean', about: 'takes a sample of mechanical mutants instead of the written faults' },
    sample: { type: 'integer', min: 1, about: 'how many mechanical mutants; 150 unless it is given' },
    only: { type: 'string', about: 'only the faults whose name contains the text' },
    judge: { type: 'string', value: 'WHO', choices: ['properties', 'monitors'], about: 'only one of the two scores' },
    seed: { type: 'integer', min: 0, about: 'of the sample and of the histories; 1 unless it is given' },
    runs: { type: 'integer', min: 1, about: 'fewer histories, as in "npm run properties"' },
    jobs: { type: 'integer', min: 1, about: 'how many threads; one for each core unless it is given' },
    timeout: { type: 'integer', value: 'SECONDS', min: 1, about: 'for one unit of histories; 60 unless it is given' },
    resume: { type: 'boolean', about: 'finishes the run of the report, and prints its score' },
    survivors: { type: 'boolean', about: 'tries the survivors of the report again, and updates it' },
    without: { type: 'list', value: 'CHECK', about: "asks whether other checks share the report's finds of these" },
  },
});
requireSupportedMachines();

const isAsked = (name: string): boolean =>
  (values.machine?.some((machine) => name.startsWith(`${machine}: `)) ?? true) && name.includes(values.name ?? '');
const show = (line: string): void => {
  if (process.stdout.isTTY) process.stdout.write(`\r\x1b[K${line.slice(0, process.stdout.columns - 1)}`);
};

function run(taken: Extent): void {
  const began = performance.now();
  const verdicts = new Map<Omit<Mutant, 'step'>, Verdict>();
  const trial = new Trial(checks, taken, values['every-killer']);
  for (const entry of catalogue) {
    if (values.machine?.includes(entry.name) === false) continue;
    show(`${entry.name}: making its mutants`);
    for (const mutant of mutantsOf(entry).filter(({ name }) => isAsked(name))) {
      show(mutant.name);
      // Its machine is not kept: there are thousands.
      const { step: _step, ...kept } = mutant;
      verdicts.set(kept, trial.verdictOf(mutant));
    }
  }
  show('');
  const summary = summaryOf(verdicts, survivors.filter(({ name }: { name: string }) => isAsked(name)), taken);
  console.log(reportOf(summary));
  console.log(`\n${verdicts.size} mutants in ${Math.round((performance.now() - began) / 1000)} s, up to the scopes of a ${taken}`);
  const report = { ...measuredAt, ...summary };
  if (values.json !== undefined) writeFileSync(values.json, `${JSON.stringify(report, undefined, 2)}\n`);
  if (values.list !== undefined) writeFileSync(values.list, `${JSON.stringify(listOf(verdicts))}\n`);
  process.exitCode = verdicts.size > 0 && summary.faults.length === 0 ? 0 : 1;
}

const ofCode = [
  'generated', 'sample', 'only', 'judge', 'seed', 'runs', 'jobs', 'timeout', 'resume', 'survivors', 'without',
] as const;
const misplaced = ofCode.find((name) => values[name] !== undefined && values[name] !== false);

if (values.guarantees && !values.source) refuse('--guarantees needs --source.');
if (values.code) {
  // Only this needs the TypeScript compiler and the simulation, which take seconds to load.
  const { campaign } = await import('../mutants/code/campaign.ts');
  process.exitCode = (await campaign(values).catch((error: Error) => refuse(error.message))) ? 0 : 1;
} else if (misplaced !== undefined) refuse(`--${misplaced} needs --code.`);
else if (values.source) {
  if (values.json !== undefined || values.list !== undefined) refuse('--source prints its report, and writes no file.');
  const { campaign } = await import('../mutants/source/campaign.ts');
  process.exitCode = (await campaign(isAsked, values.guarantees === true)) ? 0 : 1;
} else run(values.scope === 'test' ? 'test' : 'pull request');
