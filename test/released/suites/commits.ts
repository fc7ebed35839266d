/** The released commits, as the repository's history has them. @module */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';

export const root = join(import.meta.dirname, '../../..');

/** The oldest comes first. */
export const commits = ['d809cb6', '86051ed', '46862e80', '741f7705', 'b6b4fd04', 'bb8e8f81'] as const;

export type Commit = (typeof commits)[number];

/** False in a shallow clone, in an unpacked archive, and without Git. */
export const hasHistory = commits.every(
  (commit) => spawnSync('git', ['cat-file', '-e', `${commit}^{commit}`], { cwd: root }).status === 0,
);

/** For the title of a test that is skipped without the history. */
export const historyNote = hasHistory ? '' : ' (skipped: this checkout lacks the history; run git fetch --unshallow)';

/** Writes files of a commit into a folder.
 *  @param paths Git's pathspecs */
export function extract(commit: Commit, paths: readonly string[], folder: string): void {
  mkdirSync(folder, { recursive: true });
  const input = execFileSync('git', ['archive', commit, '--', ...paths], { cwd: root, maxBuffer: Infinity });
  execFileSync('tar', ['-x', '-C', folder], { input });
}
