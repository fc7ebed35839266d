/** What the files of a tree import from each other, and which of those names its package exports. All paths are
 *  relative to the tree. Imports of types are left out, since nothing of them runs. @module */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** A name that one file takes from another. `*` is the whole module, and `default` its default export. */
export interface Import {
  readonly file: string;
  readonly name: string;
  /** The name under which it is exported again; undefined for an `import`. */
  readonly exportedAs?: string;
}

/** Where a program gets a name. */
export interface PublicName {
  /** Such as `waystate/core`. */
  readonly entryPoint: string;
  readonly name: string;
}

/** An entry of `exports` in package.json. */
type Conditions = Partial<Record<'default' | 'waystate-source', string>>;

const statement = /^(import|export) (?:(\{[^}]*\}|\*(?: as \w+)?|\w+) from )?'(\.[^']*)'/gm;

/** The files that belong to the tests, and not to the product. */
export const isOfTests = (file: string): boolean => /^(test|docs\/examples)\//.test(file);

export class ImportGraph {
  readonly folder: string;
  readonly #imports = new Map<string, readonly Import[]>();

  constructor(folder: string) {
    this.folder = folder;
  }

  /** The files of the tests that a test file loads, itself included, and what these take from the product. */
  reachedFrom(test: string): { readonly files: readonly string[]; readonly taken: readonly Import[] } {
    const files = new Set([test]);
    const taken: Import[] = [];
    for (const file of files) {
      for (const each of this.importsOf(file)) {
        if (isOfTests(each.file)) files.add(each.file);
        else taken.push(each);
      }
    }
    return { files: [...files], taken };
  }

  /** The exports of the package, by `file#name` for each file that they pass through. */
  publicNames(): ReadonlyMap<string, PublicName> {
    const { exports } = JSON.parse(this.textOf('package.json')) as { exports: Record<string, Conditions> };
    const names = new Map<string, PublicName>();
    const follow = (file: string, name: string, found: PublicName): void => {
      names.set(`${file}#${name}`, found);
      for (const each of this.importsOf(file))
        if ((each.exportedAs ?? each.name) === name) follow(each.file, each.name, found);
    };
    for (const [path, { default: built, 'waystate-source': source }] of Object.entries(exports)) {
      if (built === undefined) continue;
      const entryPoint = `waystate${path.slice(1)}`;
      const entry = source?.slice('./'.length) ?? built.replace(/^\.\/dist\/(.*)\.js$/, '$1.ts');
      names.set(`${entry}#*`, { entryPoint, name: '*' });
      for (const name of this.#exportsOf(entry)) follow(entry, name, { entryPoint, name });
    }
    return names;
  }

  importsOf(file: string): readonly Import[] {
    const imports = this.#imports.get(file) ?? this.#read(file);
    this.#imports.set(file, imports);
    return imports;
  }

  /** Empty if there is no such file. */
  textOf(file: string): string {
    const path = join(this.folder, file);
    return existsSync(path) ? readFileSync(path, 'utf8') : '';
  }

  #exportsOf(file: string): readonly string[] {
    const text = this.textOf(file);
    const declared = [...text.matchAll(/^export (?:async )?(?:function|const|class) (\w+)/gm)];
    const listed = [...text.matchAll(/^export (\{[^}]*\})/gm)].flatMap(([, clause = '']) => namesIn(clause));
    const whole = this.importsOf(file).filter(({ exportedAs }) => exportedAs === '*');
    return [
      ...[...declared, ...listed].map((names) => names.at(-1) ?? ''),
      ...whole.flatMap((each) => this.#exportsOf(each.file)),
    ];
  }

  #read(file: string): readonly Import[] {
    if (!/\.[jt]s$/.test(file)) return [];
    return [...this.textOf(file).matchAll(statement)].flatMap(([, keyword, clause = '*', specifier = '']) =>
      namesIn(clause).map(([name = '', alias = name]) => ({
        file: join(dirname(file), specifier),
        name,
        ...(keyword === 'export' && { exportedAs: alias }),
      })),
    );
  }
}

/** Each name of a clause, with its alias if it has one. */
function namesIn(clause: string): readonly (readonly string[])[] {
  if (!clause.startsWith('{')) return [[clause.startsWith('*') ? '*' : 'default']];
  const names = clause.slice(1, -1).split(',');
  return names.map((each) => each.trim().split(' as ')).filter(([name = '']) => /^\w+$/.test(name));
}
