/** Starts the process that reads a user's files (read-module.ts). Each reading has a new one: Node can't forget a
 *  module, and the module may start anything. @module */
import { fork } from 'node:child_process';
import { extname } from 'node:path';
import type { FoundMachine } from './find-machines.ts';
import type { ModuleReport, ModuleRequest } from './read-module.ts';

/** How long the process may take for one file. */
const READ_MS = 30_000;

/** @returns the last report for each file. One that the process has not come to, or not survived, has an error. */
export async function readElsewhere(request: ModuleRequest, signal: AbortSignal): Promise<readonly ModuleReport[]> {
  const child = fork(new URL(`./read-module${extname(import.meta.url)}`, import.meta.url), [], {
    execArgv: ['--no-warnings'],
    stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
    killSignal: 'SIGKILL',
    signal,
  });
  const reports = new Map<string, ModuleReport>();
  const { promise, resolve } = Promise.withResolvers<string | undefined>();
  const timer = setTimeout(resolve, READ_MS, `it takes more than ${READ_MS / 1_000} s`);
  child.on('message', (message) => {
    // The module may send messages too.
    const report = message as ModuleReport | null;
    if (!Array.isArray(report?.machines) || !request.files.includes(report.file)) return;
    reports.set(report.file, report);
    timer.refresh();
    if (report.isLast) resolve(undefined);
  });
  child.on('error', ({ message }) => resolve(message));
  child.once('close', (code) => resolve(`it ends the process (exit code ${code})`));
  child.send(request);
  const failure = await promise;
  clearTimeout(timer);
  child.kill('SIGKILL');
  return request.files.map((file) => {
    const report = reports.get(file);
    if (report === undefined) return { file, machines: [], error: failure ?? '', files: [], isLast: true };
    if (!request.isRun || failure === undefined) return report;
    return { ...report, error: failure, machines: report.machines.map((each) => failedRun(each, failure)) };
  });
}

const failedRun = (machine: FoundMachine, failure: string): FoundMachine => ({
  ...machine,
  provenance: { ...machine.provenance, why: `running the file fails: ${failure}` },
});
