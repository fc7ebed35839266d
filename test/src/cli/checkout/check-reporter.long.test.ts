/** What the checks of a checkout learn of a failed test. @module */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { Job } from '../../../../src/cli/checkout/job.ts';
import { root } from '../../../../src/server/processes/built.ts';

test('a failed comparison comes with the lines that differ', async () => {
  const job = new Job(new AbortController().signal, () => {});
  onTestFinished(() => job.stop());
  const compared = "expect([{ to: 'route' }, { to: 'presence' }]).toEqual([{ to: 'route' }, { to: 'session' }])";
  writeFileSync(join(job.folder, 'wires.test.js'), `test('the wires', () => ${compared});`);
  const reporter = join(root, 'src/cli/checkout/check-reporter.ts');
  const messages: unknown[] = [];
  const args = ['run', '--globals', `--root=${job.folder}`, `--reporter=${reporter}`];
  await job.run('node_modules/vitest/vitest.mjs', args, { onMessage: (message) => void messages.push(message) });
  const message = expect.stringMatching(/to deeply equal[^]*\n- +"to": "session",\n\+ +"to": "presence",$/);
  expect(messages).toEqual([{ statement: 'the wires', isHolding: false, message }]);
});
