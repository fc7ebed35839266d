/** The released commits, as the repository's history has them. Only long and full tests may read it, since `npm test`
 *  has to pass in an unpacked archive. @module */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, test } from 'vitest';
import { updateTypes } from '../../src/build/generated.js';

export const root = join(import.meta.dirname, '../..');

/** The oldest comes first. */
export const commits = [
  'd809cb6',
  '86051ed',
  '46862e80',
  '741f7705',
  'b6b4fd04',
  'bb8e8f81',
  'fe710d23',
  '57bea4d0',
  '1eae53bf',
  '6b3d75a9',
] as const;

export type Commit = (typeof commits)[number];

export const lastCommit = commits.at(-1)!;

/** False in a shallow clone, in an unpacked archive, and without Git. */
const hasHistory = (): boolean =>
  commits.every((commit) => spawnSync('git', ['cat-file', '-e', `${commit}^{commit}`], { cwd: root }).status === 0);

/** Declares tests that read the history. Without it they are skipped, or with WAYSTATE_REQUIRE_ALL they fail. */
export function withHistory(title: string, tests: () => void): void {
  const reason = 'this checkout lacks the released commits; run git fetch --unshallow';
  if (hasHistory()) describe(title, tests);
  else test.runIf(process.env['WAYSTATE_REQUIRE_ALL'])(`${title} (not tested: ${reason})`, () => expect.fail(reason));
}

/** The text of a file in a commit. */
export const textAt = (commit: Commit, file: string): string =>
  execFileSync('git', ['cat-file', 'blob', `${commit}:${file}`], { cwd: root, encoding: 'utf8', maxBuffer: Infinity });

/** Writes files of a commit into a folder.
 *  @param paths Git's pathspecs */
export function extract(commit: Commit, paths: readonly string[], folder: string): void {
  mkdirSync(folder, { recursive: true });
  const input = execFileSync('git', ['archive', commit, '--', ...paths], { cwd: root, maxBuffer: Infinity });
  execFileSync('tar', ['-x', '-C', folder], { input });
}

/** The sources of a release from 0.5.0 on, in a temporary folder with today's dependencies. */
export class ReleasedSources {
  readonly #folder = mkdtempSync(join(tmpdir(), 'waystate-sources-'));

  constructor(commit: Commit) {
    extract(commit, ['package.json', 'src', 'machines', 'properties'], this.#folder);
    symlinkSync(join(root, 'node_modules'), join(this.#folder, 'node_modules'));
    // The releases use internals of this version, which later ones lack.
    const scope = join(this.#folder, 'src/node_modules/@noble');
    mkdirSync(scope, { recursive: true });
    symlinkSync(join(root, 'node_modules/noble-hashes-2.4'), join(scope, 'hashes'));
    updateTypes(this.#folder);
  }

  load<Module>(file: string): Promise<Module> {
    return import(pathToFileURL(join(this.#folder, file)).href) as Promise<Module>;
  }

  remove(): void {
    rmSync(this.#folder, { recursive: true });
  }
}
