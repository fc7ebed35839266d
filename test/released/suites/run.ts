/** Runs test files of a released tree in a vitest of their own. @module */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { text } from 'node:stream/consumers';
import type { JsonTestResults } from 'vitest/node';
import { root } from '../history.ts';

export interface Outcome {
  readonly file: string;
  /** With the titles of its groups. Empty for a file that fails as a whole. */
  readonly title: string;
  readonly status: string;
  readonly message: string;
}

/** @throws (rejects) if vitest breaks off, or if it fails and no test does, as after an unhandled error */
export async function runTests(folder: string, files: readonly string[]): Promise<readonly Outcome[]> {
  const report = join(folder, 'report.json');
  const common = {
    setupFiles: ['causes.js'],
    // From 0.6.0 on, tests make their projects in this folder.
    provide: { built: `${folder}-projects` },
    maxWorkers: 1,
    experimental: { viteModuleRunner: false, nodeLoader: false },
    execArgv: process.execArgv.filter((flag) => /^--(invocation-count|.*-space-size|single-threaded)/.test(flag)),
    testTimeout: 120_000,
    hookTimeout: 180_000,
    expect: { poll: { timeout: 25_000 } },
    env: { WAYSTATE_TESTS: 'short', WAYSTATE_MODE: 'test' },
  };
  const countsHandles = (file: string): boolean =>
    readFileSync(join(folder, file), 'utf8').includes('process.getActiveResourcesInfo(');
  // One worker loads the package once.
  const shared = { ...common, name: 'shared', include: files.filter((file) => !countsHandles(file)), isolate: false };
  // In that worker, a count would include the sockets and timers that earlier files have left.
  const isolated = {
    ...common,
    name: 'isolated',
    include: files.filter(countsHandles),
    setupFiles: [...common.setupFiles, join(root, 'test/support/runner-timers.ts')],
  };
  const test = {
    projects: [{ test: shared }, { test: isolated }],
    reporters: ['minimal', ['json', { outputFile: report }]],
  };
  writeFileSync(join(folder, 'vitest.config.js'), `export default ${JSON.stringify({ cacheDir: 'cache', test })};`);
  // The report leaves out an error's cause, which is where fast-check puts what a property has thrown.
  writeFileSync(
    join(folder, 'causes.js'),
    `import { afterEach } from 'vitest';
    afterEach(({ task }) => {
      for (const error of task.result.errors ?? []) if (error.cause) error.stack += ' Cause: ' + error.cause.message;
    });`,
  );
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith('VITEST')));
  const command = [join(root, 'node_modules/vitest/vitest.mjs'), 'run', '--configLoader=native'];
  const child = spawn(process.execPath, command, { cwd: folder, env, stdio: ['ignore', 'ignore', 'pipe'] });
  const [errors] = await Promise.all([text(child.stderr), once(child, 'exit')]);
  if (!existsSync(report) || /Unhandled Errors?/.test(errors)) throw new Error(errors);

  const { testResults } = JSON.parse(readFileSync(report, 'utf8')) as JsonTestResults;
  return testResults.flatMap(({ name, status, message, assertionResults }) => {
    const file = relative(folder, name);
    const outcomes = assertionResults.map(({ ancestorTitles, title, status, failureMessages }) => ({
      file,
      title: [...ancestorTitles, title].join(' > '),
      status,
      message: failureMessages?.join('\n') ?? '',
    }));
    const isBroken = status === 'failed' && (message !== '' || outcomes.every((each) => each.status !== 'failed'));
    return isBroken ? [...outcomes, { file, title: '', status, message }] : outcomes;
  });
}
