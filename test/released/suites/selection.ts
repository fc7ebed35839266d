/** Which test files of each released commit run. One that several releases have runs once, as the oldest has it.
 *  All paths of tests are those in the releases. @module */
import { createHash } from 'node:crypto';
import { globSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { root } from '../history.ts';
import { ImportGraph } from './imports.ts';
import type { ReleasedTree } from './tree.ts';

/** From 0.7.0 on, most folders of tests are inside `src`, `src/server` or `system`. */
const of = (...paths: readonly string[]): RegExp =>
  new RegExp(`^test/(src/(server/(?=operations/))?|system/)?(${paths.join('|')})`);

/** What programs call: the machines, the hub, `createServer`, the operations, the stores and `checkChat`. */
const ofApi = of(
  'machines/',
  'hub/',
  'account-host/',
  'embedded/',
  'operations/',
  'backend/',
  'stores/',
  'properties/(conformance/)?chat/',
);

/** Here a file runs although some of its tests use internal names. Those are left out as they fail. */
const ofServer = of('embedded/', 'operations/', 'backend/');

/** What peers of `createCore`, `startServer` and the test server see. */
const ofProtocol = of('core/', 'runtime/', 'scenarios/in-process', 'properties/(.*/)?(intercept|web-socket)');

/** These play hundreds of histories, or wait for the locks of a file. */
const costly = of('properties/(conformance/)?chat/(check|hub|socket-io)', 'stores/sqlite');

/** The tests that run docs/examples. */
const ofExamples = of('examples/(inside|xmpp-server)', 'package/(agents|check-hub|examples|hub|plugins|presence)\\.');

/** Whether a test starts several processes, needs PostgreSQL or explores. Up to 0.6.0 only these were long tests. */
const isHeavy = (test: string, hasTiers: boolean): boolean =>
  hasTiers
    ? /\.full\.|(nodes|workers|processes|surroundings|postgres|kill|explorer|lint).*\.long\./.test(test)
    : test.includes('.long.');

/** What no installed package can pass: tests that replace a module, or that load a source file by its path. */
const needsSources = /\bvi\.(mock|doMock)\(|\/src\/(inspector\/page|runtime\/(tls\/)?authorities)|'\.\.\/inspector\//;

/** Imports follow the sources when those move, and don't change what a test asks. */
const withoutImports = (text: string): string => text.replace(/^import [^;]*;\n/gm, '');

const digestOf = (texts: readonly string[]): string => createHash('sha256').update(texts.join('\0')).digest('hex');

/** The examples that a test names, and those that these name. */
function examplesOf(graph: ImportGraph, test: string): readonly string[] {
  const all = globSync('docs/examples/*.*', { cwd: graph.folder }).filter((file) => !file.endsWith('.d.ts'));
  const named = new Set([test]);
  for (const file of named) for (const each of all) if (graph.textOf(file).includes(basename(each))) named.add(each);
  return [...named].slice(1);
}

/** What a test file asks of the package. */
function contentOf(graph: ImportGraph, test: string): readonly string[] {
  const scenarios = globSync(join(dirname(test), '*.txt'), { cwd: graph.folder }).sort();
  return [test, ...scenarios, ...examplesOf(graph, test)].map((file) => withoutImports(graph.textOf(file)));
}

/** Chooses the files of one release after the other, the oldest first. */
export class Selection {
  readonly #isWhole: boolean;
  readonly #today = new ImportGraph(root);
  readonly #chosen = new Set<string>();

  /** @param isWhole false leaves out the tests of the protocol, the costly ones, and those of today's examples */
  constructor(isWhole: boolean) {
    this.#isWhole = isWhole;
  }

  filesOf(tree: ReleasedTree): readonly string[] {
    const { graph } = tree;
    const tests = globSync('test/**/*.test.ts', { cwd: graph.folder }).sort();
    const hasTiers = tests.some((test) => test.includes('.full.'));
    const isWanted = (test: string): boolean =>
      ofExamples.test(test)
      || (!isHeavy(test, hasTiers) && (ofApi.test(test) || (this.#isWhole && ofProtocol.test(test))));
    return tests
      .filter((test) => isWanted(test) && (ofServer.test(test) || tree.usesPublicApi(test)))
      .filter((test) => !graph.reachedFrom(test).files.some((file) => needsSources.test(graph.textOf(file))))
      .filter((test) => this.#isWhole || !(costly.test(test) || this.#runsToday(graph, test)))
      .filter((test) => this.#isNew(digestOf(contentOf(graph, test))));
  }

  #runsToday(graph: ImportGraph, test: string): boolean {
    const isUnchanged = (file: string): boolean => graph.textOf(file) === this.#today.textOf(file);
    return ofExamples.test(test) && examplesOf(graph, test).every(isUnchanged);
  }

  #isNew(digest: string): boolean {
    const isNew = !this.#chosen.has(digest);
    this.#chosen.add(digest);
    return isNew;
  }
}
