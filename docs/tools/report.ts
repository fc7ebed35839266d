/** `npm run report`: runs the long checks, keeps their reports in docs/reference/reports, and writes the page of the
 *  theorems anew. With `--show` it prints the details of the theorems instead. @module */
import { spawnSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { join } from 'node:path';
import { readCommandLine, refuse } from '../../properties/support/command-line.ts';
import type { ReportName } from '../../src/inspector/data/theorems.ts';

const root = join(import.meta.dirname, '..', '..');
const mutantList = join('docs', 'reference', 'reports', 'mutant-list.json');

/** What makes each report, if it is given `--json`. */
const commands: Readonly<Record<ReportName, readonly string[]>> = {
  campaign: ['properties/commands/simulate.ts', '--runs', '600'],
  explore: ['properties/commands/explore.ts', '--scope', 'full'],
  spin: ['properties/commands/spin.ts'],
  mutants: ['properties/commands/mutants.ts', '--every-killer', '--list', mutantList],
  'generated-mutants': [
    'properties/commands/mutants.ts', '--code', '--generated', '--seed', String(randomInt(2 ** 30)),
  ],
  'code-mutants': ['properties/commands/mutants.ts', '--code', '--judge', 'properties'],
};

const { values, positionals: topics } = readCommandLine({
  name: 'report',
  about:
    'Runs the long checks, and writes docs/reference/reports and the page of the theorems. That takes two hours or '
    + 'more. With --show it prints the details of the theorems, and runs nothing.',
  options: {
    show: { type: 'boolean', about: 'prints each TOPIC, such as T2, T2.a, models or reports; without one, everything' },
    check: { type: 'boolean', about: 'runs nothing, and fails if one of the reports is older than the machines' },
    only: {
      type: 'list',
      value: 'REPORT',
      choices: Object.keys(commands) as ReportName[],
      default: ['campaign', 'explore', 'spin', 'mutants'],
      about: 'the reports to make',
    },
  },
  positionals: { value: 'TOPIC' },
});

async function show(): Promise<void> {
  // Only this needs the checks themselves, which take seconds to load.
  const [{ theoremsData }, { detailsOf }] = await Promise.all([
    import('./theorems-data.ts'),
    import('./theorems/show.ts'),
  ]);
  const sheet = theoremsData();
  const texts = topics.map(
    (topic) => detailsOf(sheet, topic) || refuse(`There is no theorem or section "${topic}"; --show alone prints all.`),
  );
  console.log(topics.length === 0 ? detailsOf(sheet) : texts.join('\n\n'));
}

async function check(): Promise<void> {
  const { isOlder, readReport } = await import('./theorems/reports.ts');
  const older = values.only.filter((name) => isOlder(readReport(name)));
  for (const name of older) console.error(`${name}.json is older than the machines: npm run report -- --only ${name}`);
  process.exitCode = older.length === 0 ? 0 : 1;
}

/** A failure does not stop the others: a report also states what has failed. */
function run(command: readonly string[]): void {
  console.log(`\n> node ${command.join(' ')}`);
  const args = ['--max-old-space-size=4096', ...command];
  if (spawnSync(process.execPath, args, { cwd: root, stdio: 'inherit' }).status !== 0) process.exitCode = 1;
}

if (values.show) await show();
else if (topics.length > 0) refuse(`The topic "${topics[0]}" needs --show.`);
else if (values.check) await check();
else {
  for (const name of values.only) run([...commands[name], '--json', join('docs', 'reference', 'reports', `${name}.json`)]);
  run(['docs/tools/theorems.ts']);
}
