/** What a server does for its operator at the start does not keep it from serving. @module */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { parseConfig } from '../../../../src/config/config.ts';
import { startServer } from '../../../../src/server/start.ts';
import { markBuiltIn } from '../../../../src/core/store/contract.ts';
import { openStore } from '../../../../src/server/data/store.ts';

test('a node starts although its store refuses to name the domains, as it does between two leases', async () => {
  const data = mkdtempSync(join(tmpdir(), 'waystate-attendance-'));
  onTestFinished(() => rmSync(data, { recursive: true }));
  const log = { debug: vi.fn(), info: vi.fn(), warn: vi.fn(), error: vi.fn() };
  const nodes = { name: 'verona', nats: 'nats://nats.invalid', secret: 'x'.repeat(32) };
  const config = parseConfig(
    JSON.stringify({
      data,
      nodes,
      store: 'postgres://db.invalid/waystate',
      ports: { c2s: 0, c2sTls: false, http: false, https: false },
    }),
    'config.json',
  );
  const store = markBuiltIn({
    ...(await openStore(parseConfig('{ "memory": true }', 'config.json'), log)),
    domains: vi.fn().mockRejectedValue(new Error('no lease')),
  });
  await (await startServer(config, { log, store: Promise.resolve(store) })).stop();
  expect(store.domains).toHaveBeenCalled();
});
