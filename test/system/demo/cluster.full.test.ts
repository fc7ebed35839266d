/** The demonstration of a cluster, run as `npm run cluster-demo` runs it. @module */
import { expect, test } from 'vitest';
import { canRun, runScript, timeout } from '../faults/script.ts';

test.runIf(canRun)('cluster demo: a node is killed under a chat, and nothing is lost', { timeout }, async () => {
  const { code, output } = await runScript(new URL('cluster.ts', import.meta.url));
  expect(code, output).toBe(0);
  expect(output).toMatch(/SIGKILL for (\w+),.*has its home at (?!\1)\w+ now/s);
  expect(output).toContain('loses the connection');
  expect(output).toMatch(/^(\d{3,}) messages written, \1 acknowledged, \1 arrived, 0 lost\.$/m);
});
