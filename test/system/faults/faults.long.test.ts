/** Each kind of fault once, as `npm run faults` does it. A lease that runs out on a loaded machine is one more fault,
 *  and no reason to fail. @module */
import { expect, test } from 'vitest';
import { kinds, needsNetwork } from './faults.ts';
import { canRun, requiresAll, runScript, timeout } from './script.ts';

test.runIf(canRun)('faults: no acknowledged message is lost, and no ghost stays', { timeout }, async () => {
  const { code, output } = await runScript(new URL('run.ts', import.meta.url), '--rounds', '5', '--lease-ms', '2000');
  expect(code, output).toBe(0);
  const [skipped] = /^No node is parted.*/m.exec(output) ?? [];
  if (skipped !== undefined) console.warn(skipped);
  for (const kind of kinds)
    if (requiresAll || skipped === undefined || !needsNetwork(kind)) expect(output).toContain(`, ${kind}`);
  expect(output).toMatch(
    /^round 5.* ([1-9]\d*) acknowledged, \1 heard, .* [1-9]\d* sent again, .* [1-9]\d* new sessions$/m,
  );
});
