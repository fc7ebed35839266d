/** Two domains on nodes, with PostgreSQL and NATS. @module */
import { expect, onTestFinished, test } from 'vitest';
import { canRun, runScript, timeout } from '../faults/script.ts';
import { Site } from '../faults/site.ts';

test.runIf(canRun)('nodes give each domain a secret of its own, and stop in order', { timeout }, async () => {
  const site = new Site({ form: 'node', siblings: true, leaseMs: 5_000, shards: 3 });
  onTestFinished(() => site.dispose());
  await site.start();
  const fingerprintIn = async (database: string): Promise<string | undefined> => {
    const rows = await site.database.primary.sql('SELECT terms::text FROM life', database);
    return /"fingerprint": ?"([^"]+)"/.exec(String(rows[0]?.['terms']))?.[1];
  };
  const fingerprints = [await fingerprintIn('waystate'), await fingerprintIn('sibling')];
  expect(fingerprints).not.toContain(undefined);
  expect(fingerprints[0]).not.toBe(fingerprints[1]);
  await site.nodes[0]?.stop('SIGTERM');
  expect(site.complaints).toEqual([]);
});

test.runIf(canRun)('siblings on three nodes lose nothing when nodes stop and die', { timeout }, async () => {
  const plan = ['--rounds', '4', '--seed', '3', '--lease-ms', '3000', '--kinds', 'kill', '--kinds', 'terminate'];
  const { code, output } = await runScript(new URL('../faults/run.ts', import.meta.url), '--siblings', ...plan);
  expect(code, output).toBe(0);
});
