/** Every source has its types, also the scripts of the inspector's and the console's page. @module */
import { globSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { compileProject } from '../../src/build/compiler.ts';

test('types: tsc -p . has nothing to say', { timeout: 360_000 }, async () => {
  expect(await compileProject('.')).toBe('');
});

test('types: tsc -p src/inspector/page has nothing to say', { timeout: 360_000 }, async () => {
  expect(await compileProject('src/inspector/page')).toBe('');
});

test("types: the console's page agrees with the operations that it calls", { timeout: 360_000 }, async () => {
  // The operations bring in the server's sources, which are checked above, and not meant for the types of the DOM.
  const ofServer = /^\S+\.ts\(\d+,\d+\): .*\n(?: .*\n)*/gm;
  expect((await compileProject('src/console/page')).replaceAll(ofServer, '')).toBe('');
});

const root = join(import.meta.dirname, '../..');

test.for([
  {
    claim: 'the hub, the core and the properties use nothing of Node',
    paths: ['machines/index.ts', 'src/core/index.ts', 'properties/index.ts', 'src/ltx.d.ts', 'src/tr46.d.ts'],
    lib: ['es2025', 'esnext.collection', 'esnext.typedarrays'],
  },
  {
    claim: "the machines and the hub's client use only ES2023, for embedded engines and any browser",
    paths: [...globSync('machines/**/*.ts', { cwd: root, exclude: ['machines/index.ts'] }), 'src/hub/client.ts'],
    lib: ['es2023'],
  },
])('types: $claim', async ({ paths, lib }) => {
  const files = paths.map((file) => join(root, file));
  const compilerOptions = {
    strict: true,
    exactOptionalPropertyTypes: true,
    noEmit: true,
    skipLibCheck: true,
    allowImportingTsExtensions: true,
    resolveJsonModule: true,
    types: [],
    // Whatever runs it has TextEncoder and URL, as a worker of a browser does.
    module: 'nodenext',
    lib: [...lib, 'webworker'],
  };
  const folder = mkdtempSync(join(tmpdir(), 'waystate-types-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify({ compilerOptions, files }));
  expect(await compileProject(folder)).toBe('');
});
