/** `npm run generate`: writes all committed files that follow from the machines, except the long reports. @module */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import '../../src/build/load-machines.ts';
import { UnsupportedMachineError } from '../../src/machine-formats/source/refusal.ts';

/** Each has a process of its own, since it imports what those before it write. */
const commands = [
  ['properties/commands/explore.ts', '--update', '--machines'],
  ['docs/tools/theorems.ts'],
  ['docs/tools/generate.ts'],
  ['docs/tools/api-report.ts'],
];

try {
  (await import('../../src/machine-formats/source/derived.ts')).checkMachines();
  (await import('./matrices.ts')).writeMatrices();
  // The pages are written for a machine that breaks a statement too, since they help to see why.
  for (const command of commands) {
    console.log(`node ${command.join(' ')}`);
    const cwd = join(import.meta.dirname, '../..');
    const { status, stdout, stderr } = spawnSync(process.execPath, command, { cwd, encoding: 'utf8' });
    if (status === 0) continue;
    console.error(stdout + stderr);
    process.exitCode = 1;
  }
} catch (error) {
  if (!(error instanceof UnsupportedMachineError)) throw error;
  console.error(error.message);
  process.exitCode = 2;
}
