/** The tests of the public API and the examples of released commits run against today's package, and fail exactly
 *  where corrected.ts and unpromised.ts say so. ../README.md says which of them run when. @module */
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Project } from '../../system/package/installed.ts';
import type { Commit } from '../history.ts';
import { corrected } from './corrected.ts';
import type { Difference } from './difference.ts';
import { runTests, type Outcome } from './run.ts';
import { Selection } from './selection.ts';
import { notPublic, ReleasedTree } from './tree.ts';
import { timed, unpromised } from './unpromised.ts';

type Entry = Pick<Outcome, 'file' | 'title'>;

const entriesOf = (differences: readonly Difference[], commit: Commit): readonly Entry[] =>
  differences
    .filter((difference) => difference.commits.includes(commit))
    .flatMap(({ tests }) =>
      Object.entries(tests).flatMap(([file, titles]) => titles.map((title) => ({ file, title }))),
    );

const matches = (entry: Entry, { file, title }: Outcome): boolean =>
  file.endsWith(`/${entry.file}.test.ts`) && title.includes(entry.title);

const nameOf = ({ file, title }: Entry): string => `${file} > ${title}`;

/** Declares a test for each commit.
 *  @param isWhole as for {@link Selection} */
export function testSuites(commits: readonly Commit[], isWhole: boolean): void {
  let project: Project;
  const chosen = new Map<Commit, { readonly tree: ReleasedTree; readonly files: readonly string[] }>();
  beforeAll(() => {
    project = new Project();
    const selection = new Selection(isWhole);
    for (const commit of commits) {
      const tree = new ReleasedTree(commit, join(project.folder, commit));
      chosen.set(commit, { tree, files: selection.filesOf(tree) });
    }
  }, 300_000);
  afterAll(() => project.remove());

  test.for(commits)('%s differs from today only as listed', { timeout: 1_200_000 }, async (commit, { annotate }) => {
    const { tree, files } = chosen.get(commit)!;
    tree.install(join(project.folder, 'node_modules/waystate'));
    const all = await runTests(tree.graph.folder, files);
    const outcomes = all
      .filter(({ status, message }) => ['passed', 'failed'].includes(status) && !message.includes(notPublic))
      .filter((outcome) => !entriesOf(timed, commit).some((entry) => matches(entry, outcome)));
    await annotate(`${outcomes.length} tests of ${files.length} files; ${all.length - outcomes.length} left out`);
    expect([...new Set(all.map(({ file }) => file))].sort()).toEqual(files);
    expect(outcomes.length).toBeGreaterThan(files.length);

    const own = entriesOf([...corrected, ...unpromised], commit);
    const isListed = (outcome: Outcome): boolean => own.some((entry) => matches(entry, outcome));
    const unlisted = outcomes.filter((outcome) => outcome.status === 'failed' && !isListed(outcome));
    const passing = outcomes.filter((outcome) => outcome.status === 'passed' && isListed(outcome));
    const unmatched = own.filter((entry) => isWhole && !outcomes.some((outcome) => matches(entry, outcome)));
    expect({
      unlisted: unlisted.map((outcome) => `${nameOf(outcome)}: ${outcome.message.split('\n    at ')[0]}`),
      noLongerDifferent: [...passing, ...unmatched].map(nameOf),
    }).toEqual({ unlisted: [], noLongerDifferent: [] });
  });
}
