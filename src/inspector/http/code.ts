/** The code that the view Play runs in the browser: machines, core and what they need of packages, as modules that a
 *  browser loads. From a checkout types are taken out; the names of packages become addresses, since the page's policy
 *  allows no import map. Only what the entries import is there, and no path is ever made of what a browser asks for.
 *  Not here: the files of the page (files.ts). @module */
import { readFileSync } from 'node:fs';
import * as nodeModule from 'node:module';
import { dirname, join, posix, relative, sep } from 'node:path';
import type { PageFile } from './files.ts';

const root = join(import.meta.dirname, '..', '..', '..');
/** The sources are TypeScript in a checkout, and JavaScript in the package. */
const extension = import.meta.filename.endsWith('.ts') ? '.ts' : '.js';
const sourceFile = (name: string): string => join(root, `${name}${extension}`);

/** The modules that the page loads by name; all others are served because these import them. */
const entries = ['src/inspector/play/machines', 'src/inspector/play/server', 'src/stores/memory/memory'].map(
  sourceFile,
);
/** Of Node's own modules ltx needs one, and little of it. */
const builtIn: Readonly<Record<string, string>> = { events: sourceFile('src/inspector/play/emitter') };

const importing = /^((?:import|export)\s+(?:[\w$*{},\s]+?\s+from\s+)?)(['"])([^'"]+)\2/gm;
const requiring = /\brequire\((['"])([^'"]+)\1\)/g;
const documentation = /^[ \t]*\/\*\*[\s\S]*?\*\/[ \t]*$/gm;
/** Comments, and what is left of a type. */
const linesWithoutCode = /^[ \t]*(?:\/\/.*)?\n/gm;
const type = 'text/javascript; charset=utf-8';

/** Finds the modules by the path under which each is served, such as `/code/machines/route.js`. */
export class Code {
  /** The file of each path that a module has named. */
  readonly #named = new Map(entries.map((file) => [pathOf(file), file]));
  readonly #made = new Map<string, PageFile>();

  /** @returns undefined for a path that no module has named */
  find(path: string): PageFile | undefined {
    const file = this.#named.get(path);
    const made =
      this.#made.get(path) ?? (file === undefined ? undefined : { type, body: Buffer.from(this.#moduleOf(file)) });
    if (made !== undefined) this.#made.set(path, made);
    return made;
  }

  /** Every module, by its path: for a site without a server of ours. */
  all(): ReadonlyMap<string, PageFile> {
    // The map grows while it is gone through: each module names its neighbours.
    for (const path of this.#named.keys()) this.find(path);
    return this.#made;
  }

  #moduleOf(file: string): string {
    const text = textOf(file);
    if (file.endsWith('.json')) return `export default ${text};`;
    if (isModule(text))
      return text.replaceAll(
        importing,
        (_, before: string, quote: string, name: string) => `${before}${quote}${this.#addressOf(name, file)}${quote}`,
      );
    return this.#wrapped(text, file);
  }

  /** A CommonJS module as one that a browser knows. */
  #wrapped(text: string, file: string): string {
    const needed = [...new Set([...text.matchAll(requiring)].map(([, , name = '']) => name))];
    const names = Object.keys(nodeModule.createRequire(file)(file) as object).filter(
      (name) => /^[A-Za-z_$][\w$]*$/.test(name) && name !== 'default',
    );
    return [
      ...needed.map((name, index) => `import * as needed${index} from '${this.#addressOf(name, file)}';`),
      'const needed = { '
        + `${needed.map((name, index) => `'${name}': needed${index}.default ?? needed${index}`).join(', ')} };`,
      'const module = { exports: {} };',
      `(function (module, exports, require) {${text}\n})(module, module.exports, (name) => needed[name]);`,
      'export default module.exports;',
      ...names.map((name, index) => `const export${index} = module.exports.${name};`),
      `export { ${names.map((name, index) => `export${index} as ${name}`).join(', ')} };`,
    ].join('\n');
  }

  /** The address of a module, as its neighbour names it. */
  #addressOf(name: string, from: string): string {
    const file =
      builtIn[name]
      ?? (name.startsWith('.') && isOurs(from)
        ? join(dirname(from), name)
        : nodeModule.createRequire(from).resolve(name));
    const path = pathOf(file);
    this.#named.set(path, file);
    const address = posix.relative(posix.dirname(pathOf(from)), path);
    return address.startsWith('.') ? address : `./${address}`;
  }
}

/** Packages are under the names that they have where they are installed. */
function pathOf(file: string): string {
  const path = (
    isOurs(file)
      ? relative(root, file)
      : `packages/${file.slice(file.indexOf(`node_modules${sep}`) + 'node_modules/'.length)}`
  )
    .split(sep)
    .join('/');
  return `/code/${isOurs(file) ? path.replace(/\.ts$/, '.js') : path.endsWith('.js') ? path : `${path}.js`}`;
}

const isOurs = (file: string): boolean =>
  !relative(root, file).startsWith('..') && !relative(root, file).includes('node_modules');
const isModule = (text: string): boolean => /^(import|export)\b/m.test(text);

function textOf(file: string): string {
  const text = readFileSync(file, 'utf8');
  const script = file.endsWith('.ts')
    ? nodeModule.stripTypeScriptTypes(text)
    : text.replace(/^\/\/# sourceMappingURL=.*$/m, '');
  // A browser reads no documentation: it is a fifth of what would be sent.
  return isOurs(file) ? script.replace(documentation, '').replace(linesWithoutCode, '') : script;
}
