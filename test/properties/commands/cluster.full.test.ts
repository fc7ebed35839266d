/** T11 by its own commands. Not here: the first 60 seeds and every place of a fault, which are part of
 *  `npm run check` and `npm run explore` (checks.long.test.ts). @module */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runs, sampleOf } from '../../support/effort.ts';

const root = join(import.meta.dirname, '..', '..', '..');

const commands = [
  {
    what: 'C1 to C8 hold in clusters that fail',
    args: ['properties/commands/simulate.ts', '--cluster', '--seed', '61', '--runs', '2', '--jobs', '1'],
  },
  {
    what: 'C9: the other theorems hold with homes apart',
    args: ['properties/commands/run.ts', '--core', 'cluster', '--seed', '1', '--runs', String(runs(25))],
  },
];

test.each(sampleOf(commands))('$what', { timeout: 600_000 }, async ({ args }) => {
  const said = await new Promise<string>((resolve) =>
    execFile(process.execPath, args, { cwd: root, maxBuffer: 1 << 26 }, (_, stdout, stderr) =>
      resolve(stdout + stderr),
    ),
  );
  expect(said).toContain('All theorems hold');
});
