/** Bundles the script of `waystate export --format bundle`, and writes it to standard output. Not here: what it offers
 *  (src/machine-formats/bundle/entry.ts). @module */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'vite';
import packageFile from '../../package.json' with { type: 'json' };

const root = join(import.meta.dirname, '..', '..');

// Otherwise the script would have XState's development build when a test asks for it.
process.env['NODE_ENV'] = 'production';
const built = await build({
  root,
  configFile: false,
  logLevel: 'error',
  build: {
    write: false,
    // Embedded engines lag behind in syntax.
    target: 'es2020',
    copyPublicDir: false,
    lib: { entry: 'src/machine-formats/bundle/entry.ts', name: 'waystate', formats: ['iife'] },
    // XState reads `console.log` as it loads, and a bare engine has none. No machine logs.
    rolldownOptions: { output: { intro: 'const console = { log() {} };' } },
  },
});
const [script] = [built].flat().flatMap((result) => ('output' in result ? result.output[0].code : []));
const [own, xstate] = ['LICENSE', 'node_modules/xstate/LICENSE'].map((file) => readFileSync(join(root, file), 'utf8'));
process.stdout.write(`/*! Waystate ${packageFile.version}\n\n${own}\nXState\n\n${xstate}*/\n${script}`);
