/** A test file's name gives its tier, and how it is run (docs/contributing.md#tests). @module */
import { globSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { basename, join, sep } from 'node:path';
import { defineConfig } from 'vitest/config';

const tierOf = (file: string): string => /\.(long|full)\.test\.ts$/.exec(file)?.[1] ?? 'test';
const projectOf = (file: string): string => /\.(mocked|isolated|alone)\./.exec(file)?.[1] ?? 'tests';
const isNamed = (file: string): boolean => process.argv.some((word) => basename(word) === basename(file));

/** Under V8's defaults a worker spends a quarter of its time on optimizing and on collecting a small heap. */
const compilerFlags = ['--invocation-count-for-turbofan=30000', '--no-flush-bytecode'];
const heapFlags = ['--min-semi-space-size=64', '--initial-old-space-size=512', '--single-threaded-gc'];
/** `createServer` sets these. A process that changed them midway could no longer use the cache of compiled code. */
const serverFlags = ['--heap-growing-percent=100', '--no-allocation-site-pretenuring'];
/** Node loads modules faster than Vite's runner, but only the runner can mock them. */
const native = { experimental: { viteModuleRunner: false, nodeLoader: false } };

export default defineConfig(({ mode }) => {
  const files = globSync('test/**/*.test.ts')
    .map((file) => file.replaceAll(sep, '/'))
    .filter((file) => mode === 'full' || mode === tierOf(file) || isNamed(file));
  const common = {
    // The timeouts end what hangs, and say nothing of speed: a slow machine that is busy must not reach them.
    testTimeout: 180_000,
    hookTimeout: 180_000,
    expect: { poll: { timeout: 25_000 } },
    // More than there are cores, since tests also wait.
    maxWorkers: availableParallelism() + 1,
    execArgv: [...compilerFlags, ...heapFlags, ...serverFlags],
    setupFiles: ['test/support/setup.ts'],
    env: {
      WAYSTATE_MODE: mode,
      // Without the cache each process that a test starts strips the same sources of their types again.
      NODE_COMPILE_CACHE: join(import.meta.dirname, 'node_modules/.cache/waystate/compiled'),
      // The temporary directory of macOS is behind a symbolic link, and too long for sockets in its folders.
      ...(process.platform === 'darwin' && { TMPDIR: '/private/tmp' }),
    },
  };
  const project = (name: string, options = {}) => ({
    test: { ...common, name, include: files.filter((file) => projectOf(file) === name), ...options },
  });
  // Unless a command names them, the two properties run in test/properties/guarantees/guarantees.test.ts.
  const guarantees = process.argv.join().includes('guarantees') ? ['properties/guarantees/tests.ts'] : [];
  // `npm run check` and the inspector run these before their long checks, since they find most edits in seconds.
  const early = process.argv.includes('--project=early')
    ? ['test/machines/tags.test.ts', 'test/scenarios/in-process.test.ts', 'test/src/core/host/wires.test.ts']
    : [];
  // The tests of the core's centre, once more without any module.
  const centre = process.argv.includes('--project=centre')
    ? files.filter(
        (file) => /^test\/src\/core\/(?!modules|homes|traces)\w+\//.test(file) && projectOf(file) === 'tests',
      )
    : [];
  const projects = [
    project('tests', { ...native, globalSetup: 'test/support/built.ts', isolate: false }),
    project('isolated', {
      ...native,
      globalSetup: 'test/support/built.ts',
      setupFiles: [...common.setupFiles, 'test/support/runner-timers.ts'],
    }),
    project('mocked'),
    project('alone', { maxWorkers: 1, sequence: { groupOrder: 1 } }),
    project('early', { ...native, include: early, isolate: false, maxWorkers: 1 }),
    project('centre', {
      ...native,
      include: centre,
      isolate: false,
      setupFiles: [...common.setupFiles, 'test/support/without-modules.ts'],
    }),
    project('guarantees', { ...native, include: guarantees, testTimeout: 0 }),
  ];
  return { test: { projects, reporters: ['default'], slowTestThreshold: 10_000 } };
});
