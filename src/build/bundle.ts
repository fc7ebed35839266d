/** The built code in a few files instead of hundreds, which Node loads in half the time. There are two bundles:
 *  - `dist/bundle/` has the entry points and the commands as one graph, so a program and its plugins have one copy of
 *    each class. Other packages stay outside, where the program shares and updates them.
 *  - `dist/serve/` is for `waystate serve` without plugins. It has packages inside, which saves 40 ms and 8 MB more.
 *
 *  Part of `npm run build`, in a process of its own, since the bundler answers later. Not here: who runs them
 *  (node-entries.ts, src/server/processes/built.ts). @module */
import { realpathSync } from 'node:fs';
import { dirname, join, normalize, relative, sep } from 'node:path';
import { build } from 'vite';
import type { BuildOptions, Plugin, Rolldown } from 'vite';
import { onlyLines } from './line-maps.ts';
import { nodeEntries } from './node-entries.ts';
import { inStages } from './stages.ts';

const dist = realpathSync(process.argv[2] ?? '');

/** The thread of the store is begun beside the file that begins it, so that it is bundled too; other modules find their
 *  files where they were. */
const beginsThread = /stores[\\/]sqlite[\\/]sqlite\.js$/;

/** A path as it can stand in code: with `/` on every system. */
const pathOf = (file: string): string => relative(dist, file).replaceAll(sep, '/');

/** Gives modules of the bundle the place that they had. This and the other plugins move no code to another line, so
 *  they need no source map of their own. */
const places: Plugin = {
  name: 'places',
  transform: (code, file) => ({
    code: beginsThread.test(file)
      ? code
      : code
          .replaceAll('import.meta.dirname', `(import.meta.dirname + '/../${pathOf(dirname(file))}')`)
          .replaceAll('import.meta.url', `new URL('../${pathOf(file)}', import.meta.url).href`),
    map: null,
  }),
};

/** The packages that each start loads, in a hundred files. Those that speak a protocol to the network stay outside,
 *  where an operator can replace them. */
const inside = /^(@noble\/hashes|commander|jsonc-parser|ltx|pino|tr46|xstate)(\/|$)/;

/** Takes packages from this checkout: the built folder may have none beside it. */
const packages: Plugin = {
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
};

/** Leaves the other commands where they are: `serve` never loads them, and copies would make the package larger. */
const otherCommands: Plugin = {
  name: 'other-commands',
  enforce: 'pre',
  resolveId(id, importer, { kind }) {
    if (kind !== 'dynamic-import' || importer === undefined || !id.startsWith('.')) return undefined;
    const file = pathOf(join(dirname(importer), id));
    return file.startsWith('src/cli/commands/') ? { id: `../${file}`, external: true } : undefined;
  },
};

/** No file: a module that sets up the tables of `tr46` at the first domain name that needs them. */
const lateTr46 = join(import.meta.dirname, 'late-tr46.js');

/** Leaves all packages outside. Every module that is imported runs, as it does without a bundle, whatever `sideEffects`
 *  in package.json says. */
const onlyOwnModules: Plugin = {
  name: 'only-own-modules',
  enforce: 'pre',
  resolveId: (id, importer) => (importer !== undefined && !id.startsWith('.') ? false : undefined),
  transform: () => ({ moduleSideEffects: true }),
};

/** An `import` of Node's modules reads all their exports, and so loads what Node has put off: Web Crypto, the root
 *  certificates, and more. The modules that put off little stay imports, since a program's tests may replace their
 *  exports, such as the resolver or the timers. */
const builtIns: Plugin = {
  name: 'built-ins',
  renderChunk: (code) => ({
    code: code.replaceAll(
      /^import (\{[^}]*\}) from ("node:(?:crypto|tls|https?|util|process|buffer|stream)");$/gm,
      (_, names: string, id: string) => `const ${names.replaceAll(' as ', ': ')} = process.getBuiltinModule(${id});`,
    ),
    map: null,
  }),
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

const lineMaps: Plugin = {
  name: 'line-maps',
  generateBundle(_, files) {
    for (const file of Object.values(files)) {
      if (file.type !== 'asset' || !file.fileName.endsWith('.map')) continue;
      const map = JSON.parse(String(file.source)) as { readonly mappings: string };
      file.source = JSON.stringify({ ...map, names: [], mappings: onlyLines(map.mappings) });
    }
  },
};

interface Bundle extends Pick<BuildOptions, 'license'> {
  readonly folder: string;
  readonly plugins: readonly Plugin[];
  /** Paths in `dist`, by the names of their files in the bundle. */
  readonly entries: Readonly<Record<string, string>>;
  readonly output?: Rolldown.OutputOptions;
}

async function bundle({ folder, plugins, entries, output, ...options }: Bundle): Promise<void> {
  await build({
    root: dist,
    configFile: false,
    logLevel: 'warn',
    plugins: [places, ...plugins, builtIns, ascii, lineMaps],
    ssr: { noExternal: true },
    build: {
      ssr: true,
      target: 'esnext',
      minify: false,
      sourcemap: true,
      outDir: join(dist, folder),
      emptyOutDir: false,
      copyPublicDir: false,
      ...options,
      rolldownOptions: {
        input: Object.fromEntries(Object.entries(entries).map(([name, file]) => [name, join(dist, file)])),
        // On a busy machine it would warn that the plugins are slow.
        checks: { bundlerTimings: false },
        preserveEntrySignatures: 'allow-extension',
        output: { entryFileNames: '[name].js', comments: false, sourcemapExcludeSources: true, ...output },
      },
    },
  });
}

const [main, program, serving] = ['src/cli/main.js', 'src/cli/program.js', 'src/server/start.js'];
const thread = { 'sqlite-worker': 'src/stores/sqlite/sqlite-worker.js' };
// `waystate` itself only joins three of the others, so it comes last and gives its name to no shared file.
const { index = '', ...parts } = Object.fromEntries(nodeEntries.map(({ name, portable }) => [name, portable]));

const shared = { folder: 'bundle', plugins: [onlyOwnModules] };
const stages = { ...parts, program, serving, embedded: 'src/embedded/start.js', index };
const alone = { folder: 'serve', plugins: [packages, otherCommands] };
const output = inStages(dist, { beginning: main, program, serving });
await Promise.all([
  bundle({ ...shared, entries: { ...parts, index, program }, output: inStages(dist, stages) }),
  bundle({ ...shared, entries: thread }),
  bundle({ ...alone, entries: { main }, output, license: { fileName: 'LICENSES.txt' } }),
  bundle({ ...alone, entries: thread }),
]);
