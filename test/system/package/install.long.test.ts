/** The package from where people get it, a tarball and a git address, installed by npm into an empty folder, and its
 *  whole job there. What it depends on comes from the registry, so this needs the network. @module */
import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { isLarge, matrixText } from '../../../docs/tools/matrices.ts';
import { catalogue } from '../../../machines/catalogue.ts';
import { sampleOf } from '../../support/effort.ts';
import { entryPoints, programNamed } from './installed.ts';
import { doJob, wellDone } from './job.ts';
import { expectOneXState, xstates } from './xstate.ts';

const root = join(import.meta.dirname, '../../..');
const quietly = ['--prefer-offline', '--no-audit', '--no-fund'];

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'waystate-install-'));
});
afterAll(() => rmSync(folder, { recursive: true }));

/** Runs a program to its end.
 *  @throws (rejects) with what it said when it fails */
const run = (program: string, args: readonly string[], cwd: string): Promise<string> =>
  new Promise((resolve, reject) => {
    execFile(program, args, { cwd, maxBuffer: 1 << 26 }, (error, stdout, stderr) =>
      error === null ? resolve(stdout) : reject(new Error(`${program} ${args.join(' ')}: ${stdout}${stderr}`)),
    );
  });

let packed: Promise<string> | undefined;

/** The path of the packed checkout. */
const tarball = (): Promise<string> =>
  (packed ??= run('npm', ['pack', '--pack-destination', folder], root).then(() =>
    join(folder, `waystate-${version}.tgz`),
  ));

/** Where it can be had from: the checkout as it is, changes that are not committed included. */
// Each is installed beside another end of the range of XState.
const sources: readonly {
  readonly from: string;
  readonly lacks?: string | undefined;
  make(): Promise<readonly string[]>;
}[] = [
  {
    from: 'a tarball',
    async make() {
      return [await tarball(), xstates.oldest];
    },
  },
  {
    from: 'a git address',
    lacks: programNamed('git') === undefined ? 'git' : undefined,
    async make() {
      const repository = join(folder, 'waystate.git');
      const git = (...args: readonly string[]): Promise<string> =>
        run(
          'git',
          [
            `--git-dir=${repository}`,
            `--work-tree=${root}`,
            '-c',
            'user.name=test',
            '-c',
            'user.email=test@localhost',
            ...args,
          ],
          root,
        );
      await run('git', ['init', '--quiet', '--bare', repository], folder);
      await git('add', '--all');
      await git('commit', '--quiet', '--message', 'as it is');
      // npm 12 takes from git what it is told to take.
      return ['--allow-git=root', `git+file://${repository}`, xstates.newest];
    },
  },
];

const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { readonly version: string };

for (const [index, { from, lacks, make }] of sampleOf(sources).entries()) {
  test.skipIf(lacks)(
    `install: from ${from} come a command that serves, every entry point, and one XState${lacks === undefined ? '' : ` (skipped: ${lacks} is not installed)`}`,
    { timeout: 600_000 },
    async () => {
      const project = join(folder, `project-${index}`);
      mkdirSync(project);
      writeFileSync(join(project, 'package.json'), '{ "type": "module" }');
      await run('npm', ['install', ...quietly, ...(await make())], project);
      writeFileSync(
        join(project, 'import.js'),
        entryPoints
          .map((name) => `console.log('${name}', Object.keys(await import('${name}')).length > 0);\n`)
          .join(''),
      );
      expect(await run(process.execPath, ['import.js'], project)).toBe(
        entryPoints.map((name) => `${name} true\n`).join(''),
      );
      expect(
        await doJob({ words: [join(project, 'node_modules/.bin/waystate')], folder: project, node: process.execPath }),
      ).toEqual(wellDone);
      await expectOneXState(project, run);
      for (const entry of catalogue.filter(isLarge)) {
        const file = join(project, 'node_modules/waystate/test/machines/golden', `${entry.name}.txt`);
        expect(readFileSync(file, 'utf8') === matrixText(entry), file).toBe(true);
      }
    },
  );
}

const attw = programNamed('attw');
test.runIf(attw !== undefined || process.env['WAYSTATE_REQUIRE_ALL'])(
  `are-the-types-wrong finds nothing wrong for ES modules${attw === undefined ? ' (skipped: attw is not installed)' : ''}`,
  async () => {
    // No types of DefinitelyTyped beside it: for those it would ask the network.
    const options = ['--profile', 'esm-only', '--no-definitely-typed', '--format', 'json'];
    const said = await run(attw ?? 'attw', [await tarball(), ...options], folder);
    const { analysis } = JSON.parse(said) as { readonly analysis: { readonly entrypoints: object } };
    const names = entryPoints.map((name) => name.replace('waystate', '.'));
    expect(Object.keys(analysis.entrypoints)).toEqual(expect.arrayContaining(names));
  },
);
