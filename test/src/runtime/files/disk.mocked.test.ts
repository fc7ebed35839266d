/** How much room a disk has for uploads. @module */
import { rmSync } from 'node:fs';
import { statfs } from 'node:fs/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { diskFiles } from '../../../../src/runtime/files/disk.ts';
import { temporaryDirectory } from '../../stores/fixtures.ts';

vi.mock('node:fs/promises', async (original) => ({ ...(await original<object>()), statfs: vi.fn() }));

test.each([
  ['frsize, as on virtiofs', { bsize: 1_048_576, frsize: 4096 }],
  ['bsize, where Node has no frsize', { bsize: 4096 }],
])('disk: blocks are counted in %s', async (_title, sizes) => {
  const directory = temporaryDirectory();
  onTestFinished(() => rmSync(directory, { recursive: true }));
  vi.mocked(statfs).mockResolvedValue({ blocks: 2000, bavail: 1000, ...sizes } as never);
  expect(await diskFiles({ directory }).room?.()).toBe(900 * 4096);
});
