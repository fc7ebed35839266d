/** Tests of the commands that start a cluster. They run where PostgreSQL and NATS are installed; with
 *  WAYSTATE_REQUIRE_ALL they have to be. @module */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { missingPrograms } from './needs.ts';

export const requiresAll = Boolean(process.env['WAYSTATE_REQUIRE_ALL']);

const missing = missingPrograms();
if (missing !== undefined) console.warn(`Not tested. ${missing}`);

export const canRun = missing === undefined || requiresAll;

/** Of such a test. Its command is ended before, and cleans up. */
export const timeout = 420_000;

export function runScript(
  file: URL,
  ...args: readonly string[]
): Promise<{ readonly code: unknown; readonly output: string }> {
  return new Promise((resolve) =>
    execFile(
      process.execPath,
      [fileURLToPath(file), ...args],
      { timeout: timeout - 20_000 },
      (error, stdout, stderr) => {
        resolve({ code: error === null ? 0 : error.code, output: stdout + stderr });
      },
    ),
  );
}
