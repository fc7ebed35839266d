/** The built server in a few files instead of three hundred, in `dist/serve/`: it starts in half the time, and needs 12
 *  MB less. It is for `waystate serve` alone. Part of `npm run build`, in a process of its own, since the bundler
 *  answers later. Not here: who runs it (src/server/processes/built.ts). @module */
import { realpathSync } from 'node:fs';
import { dirname, join, normalize, relative, sep } from 'node:path';
import { build } from 'vite';
import type { BuildOptions, Plugin } from 'vite';

/** The thread of the store is begun beside the file that begins it, so that it is bundled too; other modules find their
 *  files where they were. */
const beginsThread = /stores[\\/]sqlite[\\/]sqlite\.js$/;

/** A path as it can stand in code: with `/` on every system. */
const pathIn = (dist: string, file: string): string => relative(dist, file).replaceAll(sep, '/');

/** Gives modules of the bundle the place that they had. */
const places = (dist: string) => ({
  name: 'places',
  transform: (code: string, file: string) =>
    beginsThread.test(file)
      ? code
      : code
          .replaceAll('import.meta.dirname', `(import.meta.dirname + '/../${pathIn(dist, dirname(file))}')`)
          .replaceAll('import.meta.url', `new URL('../${pathIn(dist, file)}', import.meta.url).href`),
});

/** The packages that each start loads, in a hundred files. Those that speak a protocol to the network stay outside,
 *  where an operator can replace them. */
const inside = /^(@noble\/hashes|commander|jsonc-parser|ltx|pino|tr46|xstate)(\/|$)/;

/** Takes packages from this checkout: the built folder may have none beside it. */
const packages = (dist: string): Plugin => ({
  name: 'packages',
  enforce: 'pre',
  resolveId(id, importer) {
    if (!normalize(importer ?? '').startsWith(dist) || !/^[a-z@]/i.test(id)) return undefined;
    if (id === 'tr46') return lateTr46;
    return inside.test(id) ? this.resolve(id, import.meta.filename) : false;
  },
  load: (id) =>
    id === lateTr46
      ? "export const toUnicode = (name, options) => require('tr46').toUnicode(name, options);"
      : undefined,
});

/** Leaves the other commands where they are: `serve` never loads them, and copies would make the package larger. */
const otherCommands = (dist: string): Plugin => ({
  name: 'other-commands',
  enforce: 'pre',
  resolveId(id, importer, { kind }) {
    if (kind !== 'dynamic-import' || importer === undefined || !id.startsWith('.')) return undefined;
    const file = pathIn(dist, join(dirname(importer), id));
    return file.startsWith('src/cli/commands/') ? { id: `../${file}`, external: true } : undefined;
  },
});

/** No file: a module that sets up the tables of `tr46` at the first domain name that needs them. */
const lateTr46 = join(import.meta.dirname, 'late-tr46.js');

/** An `import` of Node's modules reads all their exports, and so loads what Node has put off: Web Crypto, the root
 *  certificates, and more. */
const builtIns: Plugin = {
  name: 'built-ins',
  renderChunk: (code) =>
    code.replaceAll(
      /^import (\{[^}]*\}) from ("node:[\w/]+");$/gm,
      (_, names: string, id: string) => `const ${names.replaceAll(' as ', ': ')} = process.getBuiltinModule(${id});`,
    ),
};

/** One letter beyond Latin-1 doubles what V8 keeps of a file. An escape means the same in strings, names and regular
 *  expressions; in a raw string it doesn't. */
const ascii: Plugin = {
  name: 'ascii',
  generateBundle(_, files) {
    for (const file of Object.values(files)) {
      if (file.type === 'chunk' && !file.code.includes('String.raw'))
        file.code = file.code.replaceAll(
          /[\u0080-\uffff]/g,
          (letter) => `\\u${letter.charCodeAt(0).toString(16).padStart(4, '0')}`,
        );
    }
  },
};

/** The stages of a start. Each is one file, with all that it imports and the stages before it don't. */
const groups = [
  {
    name: 'beginning',
    test: /src[\\/](support[\\/]node-version|server[\\/]processes[\\/](built|young-generation))\.js$/,
    priority: 3,
  },
  { name: 'commands', test: /src[\\/]cli[\\/]program\.js$/, priority: 2 },
  { name: 'serving', test: /src[\\/]server[\\/]start\.js$/, priority: 1 },
];

/** @param dist the built package
 *  @param entry where a thread begins */
async function bundle(dist: string, entry: string, options: BuildOptions): Promise<void> {
  await build({
    root: dist,
    configFile: false,
    logLevel: 'warn',
    plugins: [places(dist), packages(dist), otherCommands(dist), builtIns, ascii],
    ssr: { noExternal: true },
    build: {
      ssr: true,
      target: 'esnext',
      minify: false,
      outDir: join(dist, 'serve'),
      copyPublicDir: false,
      ...options,
      rolldownOptions: {
        input: join(dist, entry),
        output: {
          entryFileNames: '[name].js',
          chunkFileNames: '[name]-[hash].js',
          comments: false,
          codeSplitting: { groups },
        },
      },
    },
  });
}

const dist = realpathSync(process.argv[2] ?? '');
await bundle(dist, 'src/cli/main.js', { license: { fileName: 'LICENSES.txt' } });
await bundle(dist, 'src/stores/sqlite/sqlite-worker.js', { emptyOutDir: false });
