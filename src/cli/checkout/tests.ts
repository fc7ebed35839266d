/** The checks of a checkout that vitest runs. Not here: which files a project has (vitest.config.ts). @module */
import { join } from 'node:path';
import type { TestStatus, Verdict } from '../../inspector/data/checkout.ts';
import type { Reported } from './check-reporter.ts';
import type { Job } from './job.ts';

/** @param take gets the result of each test as soon as it is known
 *  @returns the exit code */
export async function runVitest(
  job: Job,
  project: string,
  take: (reported: Reported) => void,
  env: Readonly<Record<string, string>> = {},
): Promise<number | null> {
  const args = ['run', `--project=${project}`, `--reporter=${join(import.meta.dirname, 'check-reporter.ts')}`];
  const onMessage = (message: unknown): void => take(message as Reported);
  return (await job.run('node_modules/vitest/vitest.mjs', args, { env: { ...env, WAYSTATE_PROGRESS: '1' }, onMessage }))
    .code;
}

/** Runs the scenarios, and the tests of tags and wires.
 *  @throws (rejects) Error if they end badly although none has failed */
export async function runEarlyTests(job: Job): Promise<TestStatus> {
  const verdicts: Verdict[] = [];
  let passed = 0;
  let fault: string | undefined;
  const code = await runVitest(job, 'early', (reported) => {
    if ('fault' in reported) fault = reported.fault;
    else if (reported.isHolding) passed += 1;
    else verdicts.push({ statement: reported.statement, isHolding: false, reason: reported.message });
  });
  if (code !== 0 && verdicts.length === 0)
    throw new Error(fault ?? `vitest has ended with code ${code}. Try npm test.`);
  return { passed, verdicts };
}
