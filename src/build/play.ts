/** Bundles the code that the inspector's view Play runs in the browser, and writes it to standard output: JSON with the
 *  text of each module by its name. As a fork, it answers each message with a new bundle instead.
 *  Not here: who serves it (src/inspector/http/code.ts). @module */
import { join } from 'node:path';
import { build } from 'vite';
import type { InlineConfig } from 'vite';

const root = join(import.meta.dirname, '..', '..');
/** The modules that the page loads by name. */
const entries = ['src/inspector/play/machines', 'src/inspector/play/server', 'src/inspector/play/guarantees/compare'];

// Otherwise the bundle would have XState's development build when a test asks for it.
process.env['NODE_ENV'] = 'production';
const options: InlineConfig = {
  root,
  configFile: false,
  logLevel: 'error',
  // Of Node's own modules ltx needs one, and little of it.
  resolve: { alias: { events: join(root, 'src/inspector/play/emitter.ts') } },
  build: {
    write: false,
    target: 'esnext',
    // A page that follows a checkout waits for each bundle, and gets it over loopback.
    minify: process.send === undefined,
    modulePreload: false,
    copyPublicDir: false,
    reportCompressedSize: false,
    rolldownOptions: {
      input: Object.fromEntries(entries.map((name) => [name, join(root, `${name}.ts`)])),
      preserveEntrySignatures: 'strict',
      output: { entryFileNames: '[name].js', chunkFileNames: '[name].js', keepNames: true },
    },
  },
};

async function bundle(): Promise<Readonly<Record<string, string>>> {
  const files = [await build(options)].flat().flatMap((result) => ('output' in result ? result.output : []));
  return Object.fromEntries(files.flatMap((file) => (file.type === 'chunk' ? [[file.fileName, file.code]] : [])));
}

if (process.send === undefined) process.stdout.write(JSON.stringify(await bundle()));
else
  process.on('message', () => {
    bundle().then(
      (modules) => process.send?.({ modules }),
      ({ message }: Error) => process.send?.({ error: message }),
    );
  });
