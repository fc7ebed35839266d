/** Whoever has used what the released package exported can go on using it: every export is there, takes what it took,
 *  and gives what it gave. The compiler judges it by the declarations of the installed package, and compiles the
 *  programs of then. README.md says what to do about a fault. @module */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import packageFile from '../../package.json' with { type: 'json' };
import type { Project } from '../system/package/installed.ts';
import { releaseOf } from './declarations.ts';
import { judge } from './judge.ts';
import { addExamples, projectOfThen } from './project.ts';
import { commits, withHistory } from './history.ts';

/** What the release had wrong and is right today: the fault as it is found, and a reason. */
const corrected: Readonly<Record<string, string>> = {};

/** Where two releases contradict each other: a `Record` over the names of theorems has eight keys with 0.3.0, and
 *  twelve with 741f7705. No type fits both, and eight names would hide failures (docs/reference/compatibility.md). */
const brokenSinceThird =
  'properties/ChatFailure, properties/ChatTheoremName, properties/ChatVerdict, properties/checkChat: '
  + "Type 'ChatTheoremName' is not assignable to type 'ChatTheoremName'. "
  + `Type '"only addressees"' is not assignable to type 'ChatTheoremName'.`;

/** Changes that would break somebody's program: what is written instead of what, and where it is noticed. */
const breaks: readonly (readonly [what: string, before: string, after: string, where: string])[] = [
  ['an export that is gone', 'function systemResolver(', 'function anotherResolver(', 'server/systemResolver'],
  ['an argument that has to be given', 'function register(limit?: ', 'function register(limit: ', 'core/register'],
  [
    'an option that has to be given',
    'readonly anonymous?: boolean;',
    'readonly anonymous: boolean;',
    'server/saslAuthenticator',
  ],
  [
    'an option that takes less',
    "readonly synchronous?: 'full' | 'normal';",
    "readonly synchronous?: 'full';",
    'server/sqliteStore',
  ],
  ['an input that is not taken', "readonly type: 'connect.failed';", "readonly type: 'connect.refused';", 'core/Core'],
  [
    'an effect more, for a loop that has to know all',
    "    readonly type: 'abort';",
    "    readonly type: 'sing';\n} | {\n    readonly type: 'abort';",
    'core/Effect',
  ],
  [
    'an operation more, for a store that has to know all',
    "    'room.list': {",
    "    'song.read': { request: {}; reply: null };\n    'room.list': {",
    'core/StoreOperations',
  ],
  ['a result that lacks something', '    readonly farewells: number;\n', '', 'core/Census'],
  [
    'a machine that does not know an event',
    "readonly type: 'route.abandoned';",
    "readonly type: 'route.left';",
    'machines/RouteEvent',
  ],
  [
    'a state that is gone',
    '"closed" | "open" | "draining" | "detached"',
    '"closed" | "open" | "detached"',
    'machines/routeMachine',
  ],
];

/** Changes that break nobody's: this is how the package may grow. */
const growth: readonly (readonly [before: string, after: string])[] = [
  [
    '    census(): Census;\n}',
    '    census(): Census;\n    sing?(stream: StreamId, at: '
      + 'number): readonly (Effect | { readonly type: "sing" })[];\n}',
  ],
  [
    '    close(): Promise<void>;\n}',
    '    close(): Promise<void>;\n    sing?(song: { readonly title: string }): Promise<null>;\n}',
  ],
  ['    readonly drainingLimit: number;\n', '    readonly drainingLimit: number;\n    readonly songLimit?: number;\n'],
  ['    submit(stanza: Element): void;\n', '    submit(stanza: Element): void;\n    sing?(): void;\n'],
  [
    'createCore(config: CoreConfig, features: readonly Feature[])',
    'createCore(config: CoreConfig, features: readonly Feature[], songs?: number)',
  ],
  ["readonly synchronous?: 'full' | 'normal';", "readonly synchronous?: 'full' | 'normal' | 'off';"],
  ['    renew(pair: KeyAndCertificate', '    sing(): void;\n    renew(pair: KeyAndCertificate'],
  ["readonly type: 'route.abandoned';", "readonly type: 'song.begun';\n} | {\n    readonly type: 'route.abandoned';"],
  ['"closed" | "open" | "draining" | "detached"', '"closed" | "open" | "draining" | "singing" | "detached"'],
];

function changed(changes: readonly (readonly [before: string, after: string])[]): string {
  return changes.reduce((text, [before, after]) => {
    if (!text.includes(before)) throw new Error(`there is no ${before}`);
    return text.replaceAll(before, after);
  }, releaseOf('d809cb6').module);
}

let project: Project;
let programs: readonly string[];
let faults: ReadonlyMap<string, readonly string[]>;
beforeAll(() => {
  project = projectOfThen();
  addExamples(project);
  const released = releaseOf('d809cb6').exports;
  programs = readdirSync(join(project.folder, 'programs'), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.ts'))
    .map((name) => join(project.folder, 'programs', name));
  faults = judge(
    project.folder,
    [
      { name: 'today', exports: released },
      ...commits.slice(1).map((commit) => {
        const { exports, module } = releaseOf(commit);
        return { name: commit, exports, against: module };
      }),
      { name: 'broken', exports: released, module: changed(breaks.map(([, before, after]) => [before, after])) },
      { name: 'grown', exports: released, module: changed(growth) },
    ],
    programs,
  );
}, 300_000);
afterAll(() => project.remove());

withHistory('api', () => {
  test('the package has the entry points and the command of the release', () => {
    expect(Object.keys(packageFile.exports)).toEqual(
      expect.arrayContaining([
        '.',
        './machines',
        './core',
        './server',
        './inspector',
        './properties',
        './client',
        './reporter',
        './package.json',
      ]),
    );
    expect(Object.keys(packageFile.bin)).toContain('waystate');
  });

  test('every export of the release is there, and can stand where it stood', () => {
    expect(faults.get('the release')).toEqual([]);
    const found = faults.get('today') ?? [];
    expect(found.filter((fault) => !(fault in corrected))).toEqual([]);
    expect(Object.keys(corrected).filter((fault) => !found.includes(fault))).toEqual([]);
  });

  test('every export of 0.2.0 is there, and can stand where it stood', () => {
    expect(releaseOf('86051ed').exports).toHaveLength(371);
    expect(faults.get('86051ed')?.filter((fault) => !(fault in corrected))).toEqual([]);
  });

  test('every export of 0.3.0 is there, and can stand where it stood, but for the names of theorems', () => {
    expect(releaseOf('46862e80').exports).toHaveLength(495);
    expect(faults.get('46862e80')?.filter((fault) => !(fault in corrected))).toEqual([brokenSinceThird]);
  });

  test.each(commits.slice(3))('every export of %s is there, and can stand where it stood', (commit) => {
    const before = releaseOf(commits[commits.indexOf(commit) - 1]!);
    expect(releaseOf(commit).exports.length).toBeGreaterThan(before.exports.length);
    expect(faults.get(commit)).toEqual([]);
  });

  test('the examples of the releases are among the programs', () => {
    expect(programs.filter((file) => file.endsWith('/in-process.ts'))).toHaveLength(commits.length);
  });

  test('every program of then compiles under strict options', () => {
    expect(
      programs.flatMap((file) =>
        (faults.get(file) ?? []).map((fault) => `${file.slice(project.folder.length + 1)}, ${fault}`),
      ),
    ).toEqual([]);
    expect(programs.length).toBeGreaterThan(40);
  });

  test.each(breaks)('%s is found', (_what, _before, _after, where) => {
    expect(
      faults.get('broken')?.some((fault) => fault.split(': ')[0]?.split(', ').includes(where)),
      faults.get('broken')?.join('\n'),
    ).toBe(true);
  });

  test('what README.md says of new things holds: they break nothing', () => {
    expect(faults.get('grown')).toEqual([]);
  });
});
