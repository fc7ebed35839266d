/** The thread that answers for one version of the machines. @module */
import { expect, onTestFinished, test } from 'vitest';
import { Revision } from '../../../../src/cli/checkout/revision.ts';

test('an exploration that takes too long fails alone: other questions are still answered', async () => {
  const revision = new Revision();
  onTestFinished(() => revision.stop());
  const [explored, table] = [revision.explore(1), revision.text({ for: 'matrix', name: 'route' })];
  await expect(explored).rejects.toThrow('The machines take more than 0.001 s to run.');
  expect(await table).toContain('draining');
  expect(await revision.text({ for: 'matrix', name: 'session' })).toContain('detached');
});
