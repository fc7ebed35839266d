/** Runs any script with one written fault, for tests that show a fault with a history of their own. @module */
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { CodeFault } from './fault.ts';

/** What came of one run. A run that crashes or hangs has named no theorem. */
interface Outcome {
  readonly result: 'found' | 'missed' | 'not loaded' | 'crashed' | 'timed out';
  /** The line that begins with `FAILED`, or the last line of a crash. */
  readonly line?: string;
}

/** Runs a script with a fault, or without one, in a directory of its own, so that its traces stay out of the checkout.
 *  @param args the script and its arguments */
export function runWith(fault: CodeFault | undefined, args: readonly string[], timeoutMs: number): Promise<Outcome> {
  const cwd = mkdtempSync(join(tmpdir(), 'waystate-mutant-'));
  // In NODE_OPTIONS the hook reaches the threads and processes that the script starts, too.
  const NODE_OPTIONS = `${process.env['NODE_OPTIONS'] ?? ''} --import=${new URL('hook.ts', import.meta.url).href}`;
  const env = { ...process.env, NO_COLOR: '1', ...(fault && { NODE_OPTIONS, WAYSTATE_CODE_FAULT: fault.name }) };
  const options = { cwd, env, timeout: timeoutMs, killSignal: 'SIGKILL', maxBuffer: 2 ** 28 } as const;
  return new Promise((resolve) => {
    execFile(process.execPath, args, options, (error, stdout, stderr) => {
      rmSync(cwd, { recursive: true, force: true });
      const line = /^\s*(FAILED.*)/m.exec(`${stdout}\n${stderr}`)?.[1];
      const isApplied = fault === undefined || stderr.includes(`applied the fault ${fault.name}\n`);
      if (error === null) resolve({ result: isApplied ? 'missed' : 'not loaded' });
      else if (line !== undefined) resolve({ result: 'found', line });
      else if (error.killed === true) resolve({ result: 'timed out' });
      else resolve({ result: 'crashed', line: /^\w*Error.*/m.exec(stderr)?.[0] ?? `exit code ${error.code}` });
    });
  });
}
