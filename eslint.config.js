/** What `npm run lint` asks of sources and tests: the recommended rules, and 120 columns. Types are checked by `tsc`, which also knows the globals of
 *  each `.ts` file. @module */
import { existsSync, readFileSync } from 'node:fs';
import js from '@eslint/js';
import { defineConfig, globalIgnores } from 'eslint/config';
import globals from 'globals';
import tseslint from 'typescript-eslint';
import { lineLength } from './src/build/line-length.js';

/** These are older than the rules, and what is found in them is not reported. The list only gets shorter: a new file is never added, and
 *  `npm run lint` fails when a file here is gone, or has nothing left to report. */
const exceptions = [
  'machines/streams/component.ts',
  'machines/streams/link.ts',
  'machines/rooms/occupant.ts',
  'machines/streams/peer.ts',
  'machines/engine/step.ts',
  'machines/streams/stream.ts',
  'properties/blocking.property.ts',
  'properties/checker/schedules/compare.ts',
  'properties/commands/mutants.ts',
  'properties/mutants/mutations.ts',
  'src/config/config.ts',
  'src/server/logging/log.ts',
  'src/support/printable.ts',
  'src/server/engine/start-core.ts',
  'src/core/modules/features/roster.ts',
  'src/core/modules/rooms/state/configuration.ts',
  'src/core/modules/rooms/state/occupants.ts',
  'src/core/modules/rooms/use-cases/private.ts',
  'src/core/stanzas/precis-classes.ts',
  'src/inspector/page/views/why.js',
  'src/runtime/sasl/password.ts',
  'src/runtime/connection/tcp.ts',
  'test/src/server/logging/log.test.ts',
  'test/src/cli/commands/replay.long.test.ts',
  'test/src/server/data/secret.long.test.ts',
  'test/src/cli/commands/serve.test.ts',
  'test/system/demo/transcript.ts',
  'test/src/machine-formats/scion.ts',
  'test/src/machine-formats/scxml.long.test.ts',
  'test/system/hostile/flood.long.test.ts',
  'test/src/inspector/record/actors.long.test.ts',
  'test/properties/checker/counterexample.long.test.ts',
  'test/src/runtime/driver/driver.test.ts',
  'test/src/runtime/connection/tcp.long.test.ts',
];

const gone = exceptions.filter((file) => !existsSync(new URL(file, import.meta.url)));
if (gone.length > 0) throw new Error(`Take off the list of exceptions in eslint.config.js what is not there: ${gone.join(', ')}`);

const needless = { ruleId: null, severity: 2, line: 1, column: 1, message: 'Nothing is found here: take the file off the list of exceptions in eslint.config.js' };
const excepted = { preprocess: (text) => [text], postprocess: ([found]) => (found.length > 0 ? [] : [needless]) };

/** The files that the formatter leaves alone are not held to its width. A line that ends with `/` is a folder. */
const unformatted = readFileSync(new URL('.prettierignore', import.meta.url), 'utf8')
  .split('\n')
  .filter((line) => line.startsWith('/'))
  .map((line) => line.slice(1));
const missing = unformatted.filter((file) => !existsSync(new URL(file, import.meta.url)));
if (missing.length > 0) throw new Error(`Remove from .prettierignore what does not exist: ${missing.join(', ')}`);

const generated = ['dist', 'dist-site', 'docs/reference/api', 'src/config/settings.ts', 'src/embedded/admin-type.ts'];
const pages = ['docs/tools/site/**/*.js', 'src/inspector/page/**/*.js', 'src/console/page/**/*.js'];

const message = 'Only machines/account/ steps the machines of a resource; call `kernel.advance` (DESIGN D18).';
/** The core joins no machines by hand. */
const oneHost = {
  'no-restricted-imports': ['error', {
    patterns: [
      { regex: '/machines/(index|wires|openfire-wires|catalogue|resource/(step|run|saved))\\.ts$', allowTypeImports: true, message },
      { regex: '/machines/', importNamePattern: '^(step(Session|Presence|Route|Visit)|(session|presence|route|visit)Machine|dispatch)$', allowTypeImports: true, message },
    ],
  }],
  'no-restricted-syntax': ['error', {
    selector: 'AssignmentExpression > MemberExpression.left[object.name="resource"][property.name=/^(session|presence|route)$/]',
    message,
  }],
};

export default defineConfig(
  globalIgnores(generated),
  js.configs.recommended,
  tseslint.configs.recommended,
  { files: ['**/*.js'], ignores: pages, languageOptions: { globals: globals.node } },
  { files: pages, languageOptions: { globals: globals.browser } },
  {
    ignores: unformatted.map((file) => file.replace(/\/$/, '/**')),
    plugins: { house: { rules: { 'line-length': lineLength } } },
    rules: { 'house/line-length': 'error' },
  },
  { files: ['src/core/**/*.ts'], ignores: ['src/core/host/**'], rules: oneHost },
  { files: exceptions, processor: excepted },
);
