/** Runs the command of a check as a process. @module */
import { execFile } from 'node:child_process';
import { constants, getPriority, setPriority } from 'node:os';
import { join } from 'node:path';

const root = join(import.meta.dirname, '..', '..', '..');

/** Checks make much that is short-lived, and run much code a few thousand times: with V8's defaults they spend a
 *  seventh more time on collecting and optimizing. */
const flags = [
  '--min-semi-space-size=64',
  '--initial-old-space-size=512',
  '--single-threaded-gc',
  '--invocation-count-for-turbofan=30000',
  '--no-flush-bytecode',
];

/** The end of what a command has said, if it has failed. */
export function failureOf(command: string, args: readonly string[]): Promise<string | undefined> {
  const words = [...flags, join(root, 'properties/commands', `${command}.ts`), ...args];
  return new Promise((resolve) => {
    const { pid } = execFile(process.execPath, words, { cwd: root, maxBuffer: 1 << 28 }, (error, stdout, stderr) => {
      resolve(error === null ? undefined : `${stdout}${stderr}`.split('\n').slice(-60).join('\n'));
    });
    // They wait for nobody, so they take the time that the other tests leave.
    const priority = constants.priority.PRIORITY_BELOW_NORMAL;
    if (pid !== undefined) setPriority(pid, Math.max(getPriority(), priority));
  });
}
