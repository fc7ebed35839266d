/** Whoever starts a server passes the counterexamples to its inspector. Not here: `waystate serve` as one process
 *  (test/system/package/serving.long.test.ts). @module */
import { expect, onTestFinished, test, vi } from 'vitest';
import { decodeTrace } from '../../../src/core/traces/trace.ts';
import { spawnServer } from '../cli/server-process.ts';
import { embedded, temporaryFolder } from '../embedded/embedded.ts';
import { ask, cookieOf } from '../inspector/looking.ts';

async function refutedAt(address: string): Promise<string | undefined> {
  const headers = { cookie: await cookieOf(address) };
  const { text } = await ask(address, { path: '/traces/control:no-deadline', headers });
  return decodeTrace(text).header.theorem?.name;
}

test('the inspector of an embedded server has counterexamples', async () => {
  const { server } = await embedded({ inspector: { port: 0 } });
  expect(await refutedAt(server.inspector ?? '')).toBe('T2.e');
});

test('the inspector of a server with workers has counterexamples', async () => {
  const ports = ['--c2s-port', '0', '--c2s-tls-port', 'off', '--http-port', 'off', '--https-port', 'off'];
  const server = spawnServer(['--data', temporaryFolder(), '--workers', '2', '--inspector-port', '0', ...ports]);
  onTestFinished(async () => void (await server.stop()));
  await server.addresses;
  const address = await vi.waitUntil(() => /Inspector +(\S+)\s/.exec(server.output())?.[1], { timeout: 25_000 });
  expect(await refutedAt(address)).toBe('T2.e');
});
