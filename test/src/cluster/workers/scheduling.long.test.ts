/** The primary hands out the connections, also where Node by default leaves that to the system, as on Windows.
 *  @module */
import { expect, onTestFinished, test, vi } from 'vitest';
import { RawClient } from '../../runtime/bosh/client.ts';
import { Served } from './serving.ts';

test('the workers take turns, whatever the scheduling policy of Node is', async () => {
  vi.stubEnv('NODE_CLUSTER_SCHED_POLICY', 'none');
  onTestFinished(() => void vi.unstubAllEnvs());
  const server = new Served({ memory: true, bosh: { enabled: true }, limits: { lingerMs: 300, closeTimeoutMs: 100 } });
  onTestFinished(() => server.remove());
  const client = new RawClient(`http://${String((await server.addresses)['http'])}/http-bind`);
  // The id of a BOSH session begins with the number of its worker.
  let workers = '';
  while (workers.length < 60) workers += (await client.create()).attrs['sid']?.[0] ?? '?';
  // A worker whose receipt for a connection is late misses a turn.
  expect(workers).toContain('01'.repeat(8));
});
