/** The tests of the public API and the examples of each released commit run against today's package, and fail exactly
 *  where suites/corrected.ts and suites/unpromised.ts say so.
 *  README.md says which of them run when. @module */
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { isWhole } from '../effort.ts';
import { Project } from '../package/installed.ts';
import { commits, hasHistory, historyNote, type Commit } from './suites/commits.ts';
import { corrected } from './suites/corrected.ts';
import type { Difference } from './suites/difference.ts';
import { runTests, type Outcome } from './suites/run.ts';
import { Selection } from './suites/selection.ts';
import { notPublic, ReleasedTree } from './suites/tree.ts';
import { timed, unpromised } from './suites/unpromised.ts';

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

test.runIf(process.env['WAYSTATE_REQUIRE_ALL'])('the checkout has the released commits (WAYSTATE_REQUIRE_ALL)', () => {
  expect(hasHistory, historyNote).toBe(true);
});

describe.skipIf(!hasHistory)(`the tests and examples of the releases${historyNote}`, () => {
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
});
