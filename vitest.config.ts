import { globSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { defineConfig } from 'vitest/config';
import { BaseSequencer } from 'vitest/node';
import type { TestSpecification } from 'vitest/node';

/** Files that take minutes. They begin first, or one worker is left alone with one of them at the end. */
const longest = ['properties/checks.long.test.ts', 'verify/servers.long.test.ts', 'properties/prove.long.test.ts', 'package/install.long.test.ts', 'test/types.test.ts'];

class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const isLong = ({ moduleId }: TestSpecification): boolean => longest.some((name) => moduleId.endsWith(name));
    const sorted = await super.sort(files);
    return [...sorted.filter(isLong), ...sorted.filter((file) => !isLong(file))];
  }
}

/** Files that do the same in each mode: they ask neither how much is to be done, nor which programs there are. Those of clients ask through files beside them. */
const alwaysWhole = (): string[] => globSync('test/**/*.test.ts').filter((file) => !/\.long\.|clients/.test(file) && !/effort\.ts|installed\.ts|browsing\.ts|WAYSTATE_/.test(readFileSync(file, 'utf8')));

/** `npm test` runs every `*.test.ts`; `npm run test:full` (mode `full`) also what takes longer or needs programs that not everybody has
 *  (`*.long.test.ts`), and then, one after the other, what can't share the machine (`*.alone.test.ts`). Mode `rest` is `full` without the
 *  files that `npm test` runs whole. */
export default defineConfig(({ mode }) => {
  const isFull = mode === 'full' || mode === 'rest';
  const leftOut = mode === 'rest' ? alwaysWhole() : isFull ? [] : ['test/**/*.long.test.ts'];
  const common = {
    // These end what hangs, and say nothing of speed: a slow machine that is busy must not reach them.
    testTimeout: isFull ? 180_000 : 90_000,
    hookTimeout: 180_000,
    expect: { poll: { timeout: 25_000 } },
    pool: 'forks' as const,
    // Without the cache each process and thread that a test starts strips the same sources of their types again.
    env: { WAYSTATE_TESTS: isFull ? 'full' : 'short', NODE_COMPILE_CACHE: join(import.meta.dirname, 'node_modules/.cache/waystate/compiled') },
  };
  // One worker only waits for the checks, which give way to all others (checks.long.test.ts).
  const maxWorkers = availableParallelism() + (isFull ? 1 : 0);
  const alone = 'test/**/*.alone.test.ts';
  return {
    test: {
      sequence: { sequencer: LongestFirst },
      projects: [
        // A worker keeps what it has loaded from file to file: loading took a third of the time.
        { test: { ...common, name: 'tests', include: ['test/**/*.test.ts'], exclude: [alone, ...leftOut], isolate: false, maxWorkers, globalSetup: ['test/package/built.ts'] } },
        ...(isFull ? [{ test: { ...common, name: 'alone', include: [alone], maxWorkers: 1, sequence: { groupOrder: 1 } } }] : []),
      ],
    },
  };
});
