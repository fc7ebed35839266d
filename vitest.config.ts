import { globSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { basename, join, sep } from 'node:path';
import { defineConfig } from 'vitest/config';
import { BaseSequencer } from 'vitest/node';
import type { TestSpecification } from 'vitest/node';

/** Files that take minutes. They begin first, or one worker is left alone with one of them at the end. */
const longest = ['properties/checks.long.test.ts', 'verify/servers.long.test.ts', 'properties/prove.long.test.ts', 'package/install.long.test.ts'];

/** Files that mostly wait for timers and other programs. They come next, while the checks use the idle time. */
const waiting = [
  'network/slow-readers.long.test.ts',
  'data/full-disk.long.test.ts',
  'import-export/servers.long.test.ts',
  'hostile/slow.long.test.ts',
  'data/readiness.long.test.ts',
  'clients/archive.long.test.ts',
  'clients/libraries.long.test.ts',
  'faults/faults.long.test.ts',
  'peers/told.long.test.ts',
  'clients/returning.long.test.ts',
  'faults/restarts.long.test.ts',
  'peers/in-doubt.test.ts',
  'package/hub.long.test.ts',
  'operations/changes.long.test.ts',
  'peers/waystate.long.test.ts',
  'clients/family.long.test.ts',
  'browser/browser-arrival.long.test.ts',
];

/** Files that compute for half a minute or more. They follow, since vitest begins small files last. */
const computing = [
  'properties/simulate.test.ts',
  'package/package.long.test.ts',
  'released/data.long.test.ts',
  'properties/campaign.test.ts',
  'released/suites.long.test.ts',
  'test/command-line.long.test.ts',
  'package/node.long.test.ts',
  'machines/edits.long.test.ts',
  'properties/prove-faults.long.test.ts',
  'properties/ways.long.test.ts',
  'properties/guarantees.long.test.ts',
  'properties/wrong-cores.test.ts',
  'examples/jvm.long.test.ts',
];

/** The files of `npm test` that take longest. Without recorded times, vitest would order them by their size. */
const longestOfShort = [
  'test/types.test.ts',
  'properties/theorems.test.ts',
  'clients/javascript.test.ts',
];

function rankOf({ moduleId, project }: TestSpecification): number {
  const isIn = (names: readonly string[]): boolean => names.some((name) => moduleId.endsWith(name));
  // A worker that is shared ends when the next file is isolated, so those go before the files of `npm test`.
  const early = [longest, waiting, computing].map(isIn);
  return [...early, project.config.isolate, isIn(longestOfShort), true].indexOf(true);
}

class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return (await super.sort(files)).toSorted((a, b) => rankOf(a) - rankOf(b));
  }
}

/** Files that take over two seconds of processor time each, in areas that have shorter tests too. `npm test`
 *  leaves them to the long tests, unless it is given their names. */
const slow = [
  'test/cli/commands/account.test.ts',
  'test/cli/commands/restore.test.ts',
  'test/clients/devices.test.ts',
  'test/cluster/node/moving.test.ts',
  'test/core/pubsub/outsiders.test.ts',
  'test/core/rooms/outsiders.test.ts',
  'test/docs/code.test.ts',
  'test/hostile/flood.test.ts',
  'test/inspector/play/against-actors.test.ts',
  'test/logins/invitations.test.ts',
  'test/logins/ldap-leavers.test.ts',
  'test/operations/interfaces.test.ts',
  'test/peers/in-doubt.test.ts',
  'test/properties/acts.test.ts',
  'test/properties/campaign.test.ts',
  'test/properties/chat/check.test.ts',
  'test/properties/chat/hub.test.ts',
  'test/properties/cluster.test.ts',
  'test/properties/code-mutants.test.ts',
  'test/properties/counterexample.test.ts',
  'test/properties/excuses.test.ts',
  'test/properties/explore.test.ts',
  'test/properties/false-alarms.test.ts',
  'test/properties/federated-schedules.test.ts',
  'test/properties/machines.test.ts',
  'test/properties/models/authority.test.ts',
  'test/properties/models/beliefs.test.ts',
  'test/properties/models/stored.test.ts',
  'test/properties/operators.test.ts',
  'test/properties/prove.test.ts',
  'test/properties/regressions-losses.test.ts',
  'test/properties/regressions-messages.test.ts',
  'test/properties/regressions-repetitions.test.ts',
  'test/properties/regressions-sessions.test.ts',
  'test/properties/restarts.test.ts',
  'test/properties/schedules.test.ts',
  'test/properties/servers.test.ts',
  'test/properties/simulate.test.ts',
  'test/properties/specification-histories.test.ts',
  'test/properties/store-scheduling.test.ts',
  'test/properties/told.test.ts',
  'test/properties/ways.test.ts',
  'test/properties/web-socket.test.ts',
  'test/properties/wrong-cores.test.ts',
  'test/runtime/kill.test.ts',
  'test/stores/model.test.ts',
  'test/stores/sqlite/owner.test.ts',
  'test/stores/sqlite/sqlite.test.ts',
  'test/verify/verify.test.ts',
];

/** Under V8's defaults a worker spends a quarter of its time optimizing code that is soon done, and collecting a small
 *  heap. A test that measures memory starts a process of its own. */
const compilerFlags = ['--invocation-count-for-turbofan=30000', '--no-flush-bytecode'];
const heapFlags = ['--min-semi-space-size=64', '--initial-old-space-size=512', '--single-threaded-gc'];

const testFiles = globSync('test/**/*.test.ts').map((file) => file.replaceAll(sep, '/'));

const filesWith = (pattern: RegExp): string[] =>
  testFiles.filter((file) => pattern.test(readFileSync(file, 'utf8')));

/** Files that do the same in each mode: they ask neither how much is to be done, nor which programs there are. Those of clients ask through files beside them. */
function alwaysWhole(): string[] {
  const others = [...slow, ...filesWith(/effort\.ts|installed\.ts|browsing\.ts|WAYSTATE_(?!PASSWORD|OPENFIRE)/)];
  return testFiles.filter((file) => !/\.long\.|clients/.test(file) && !others.includes(file));
}

/** `npm test` runs every `*.test.ts` that is not slow; `npm run test:full` (mode `full`) also what takes longer or needs programs that not everybody has
 *  (`*.long.test.ts`), and then, one after the other, what can't share the machine (`*.alone.test.ts`). Mode `rest` is `full` without the
 *  files that `npm test` runs whole. */
export default defineConfig(({ mode }) => {
  const isFull = mode === 'full' || mode === 'rest';
  const unnamed = slow.filter((file) => !process.argv.some((argument) => argument.endsWith(basename(file))));
  const leftOut = mode === 'rest' ? alwaysWhole() : isFull ? [] : ['test/**/*.long.test.ts', ...unnamed];
  // Only Vite's module runner can replace a module. Node loads all other files itself, which saves a fifth of the time.
  const mocking = filesWith(/\bvi\.(mock|doMock|hoisted|resetModules)\(/);
  // Files that count the handles of their process get one of their own, as those with mocks do.
  const isolated = filesWith(/\bprocess\.getActiveResourcesInfo\(/).filter((file) => !mocking.includes(file));
  const native = { experimental: { viteModuleRunner: false, nodeLoader: false } };
  const common = {
    // These end what hangs, and say nothing of speed: a slow machine that is busy must not reach them.
    testTimeout: isFull ? 180_000 : 90_000,
    hookTimeout: 180_000,
    expect: { poll: { timeout: 25_000 } },
    pool: 'forks' as const,
    execArgv: [...compilerFlags, ...heapFlags],
    setupFiles: ['test/setup.ts'],
    // Without the cache each process and thread that a test starts strips the same sources of their types again.
    env: {
      WAYSTATE_TESTS: isFull ? 'full' : 'short',
      WAYSTATE_MODE: mode,
      NODE_COMPILE_CACHE: join(import.meta.dirname, 'node_modules/.cache/waystate/compiled'),
      // The temporary directory of macOS is behind a symbolic link, and too long for sockets in its folders.
      ...(process.platform === 'darwin' && { TMPDIR: '/private/tmp' }),
    },
  };
  // More than there are cores, since tests also wait. The long tests start many processes of their own.
  const maxWorkers = availableParallelism() + (isFull ? 1 : 2);
  const globalSetup = ['test/package/built.ts'];
  const alone = 'test/**/*.alone.test.ts';
  return {
    test: {
      sequence: { sequencer: LongestFirst },
      // The long tests list each file, and say which tests they skip for want of a program.
      reporters: [isFull ? 'default' : 'minimal'],
      projects: [
        // A worker keeps what it has loaded from file to file: loading took a third of the time.
        {
          test: {
            ...common, ...native, name: 'tests', isolate: false, maxWorkers, globalSetup,
            include: ['test/**/*.test.ts'], exclude: [alone, ...leftOut, ...mocking, ...isolated],
          },
        },
        { test: { ...common, name: 'mocking', maxWorkers, include: mocking, exclude: [alone, ...leftOut] } },
        {
          test: {
            ...common, ...native, name: 'isolated', maxWorkers, globalSetup,
            include: isolated, exclude: [alone, ...leftOut],
          },
        },
        {
          test: {
            ...common, ...native, name: 'guarantees', maxWorkers, testTimeout: 0,
            // Unless a command names them, the two properties run in test/properties/guarantees.test.ts.
            include: process.argv.some((word) => word.includes('guarantees'))
              ? ['properties/guarantees.property.ts']
              : [],
          },
        },
        ...(isFull ? [{ test: { ...common, name: 'alone', include: [alone], maxWorkers: 1, sequence: { groupOrder: 1 } } }] : []),
      ],
    },
  };
});
