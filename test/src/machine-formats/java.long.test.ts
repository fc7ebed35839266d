/** The example in Java runs the exported resource, and has no rule of its own. docs/guides/port.md. @module */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { hasJdk } from './jdk.ts';
import { compositionOf } from '../../../src/machine-formats/joined/composition.ts';
import { cases } from '../../../src/inspector/play/guarantees/cases.ts';

type Composition = ReturnType<typeof compositionOf>;

const root = join(import.meta.dirname, '../../..');
const program = join(root, 'docs/examples/Port.java');

test.runIf(process.env['WAYSTATE_REQUIRE_ALL'])('a JDK is installed (WAYSTATE_REQUIRE_ALL)', () => {
  expect(hasJdk).toBe(true);
});

test('export: outside the article, the Java names no state, event, effect, guard or update, and no library', () => {
  const source = readFileSync(program, 'utf8');
  const { machines, entries, expansions, wires } = compositionOf();
  const names = [
    ...Object.values(machines).flatMap(({ states, guards, updates, events }) => [
      ...Object.keys({ ...states, ...guards, ...updates }),
      ...events,
    ]),
    ...[entries, expansions.any, expansions.route, ...Object.values(wires)].flatMap((table) => Object.keys(table)),
  ];
  const namedIn = (text = ''): string[] => names.filter((name) => text.includes(`"${name}"`));
  const [interpreter, article] = source.split('\nclass Article ');
  expect(namedIn(interpreter)).toEqual([]);
  expect(namedIn(article)).toContain('deliverAnswer');
  expect(source.match(/^import (?!java\.).*/gm)).toBeNull();
});

describe.skipIf(!hasJdk)(`export: an interpreter in Java${hasJdk ? '' : ' (skipped: no JDK installed)'}`, () => {
  const folder = mkdtempSync(join(tmpdir(), 'waystate-java-'));
  afterAll(() => rmSync(folder, { recursive: true }));
  // Runs this short spend half of their time optimizing.
  const env = { ...process.env, JAVA_TOOL_OPTIONS: '-XX:TieredStopAtLevel=1 -XX:+UseSerialGC' };
  const run = (command: string, ...args: string[]) => spawnSync(command, args, { cwd: root, env, encoding: 'utf8' });
  let first: ReturnType<typeof run>;

  beforeAll(() => {
    first = run('npm', 'run', '--silent', 'java');
    cpSync(join(root, 'node_modules/.cache/waystate/export'), folder, { recursive: true });
    expect(run('javac', '-d', folder, program).status).toBe(0);
  });

  test('one command exports the resource, passes all its vectors, and plays the cases of the article', () => {
    const { status, stdout } = first;
    expect([status, stdout.match(/^FAIL.*/gm)]).toEqual([0, null]);
    expect(stdout).toMatch(/^pass {2}resource: [1-9]\d+ traces.*\npass {2}recipients: [1-9]\d+ traces/m);
    for (const { title } of cases) expect(stdout).toMatch(new RegExp(`^${title}\n(  .*\n)+pass `, 'm'));
  });

  test('the guide shows what it prints', () => {
    const [, shown] = /```text\n(.*?)```/s.exec(readFileSync(join(root, 'docs/guides/port.md'), 'utf8')) ?? [];
    expect(first.stdout).toContain(shown);
  });

  test.each<[string, (composition: Composition) => void, string]>([
    [
      'a machine: the route waits for nobody',
      ({ machines }) => Object.assign(machines.route.guards, { isOwed: false }),
      "the room's goodbye precedes the end of the stream",
    ],
    [
      "a wire: unavailable presence closes the route, as in the article's server",
      ({ wires }) => Object.assign(wires, { presence: { endDirected: wires.session.closeRoute } }),
      'Juliet is told that she has left',
    ],
    [
      'a view: a resource without presence gets no messages',
      ({ recipients }) => Object.assign(recipients.views['open']?.['connected'] ?? {}, { hasOptedOut: true }),
      'both get their messages',
    ],
  ])('the same Java behaves otherwise, and fails the old vectors, after a change of %s', (_what, change, claim) => {
    const composition = structuredClone(compositionOf());
    change(composition);
    writeFileSync(join(folder, 'resource.composition.json'), JSON.stringify(composition));
    const { status, stdout } = run('java', '-cp', folder, 'Port', folder);
    expect(first.stdout).toContain(`\npass  ${claim}\n`);
    expect([status, stdout]).toEqual([1, expect.stringContaining(`\nFAIL  ${claim}\n`)]);
    expect(stdout).toMatch(/^FAIL {2}(resource|recipients): .*, step \d+\n +recorded .*\n +here /m);
  });

  test('without an export it says what is missing', () => {
    const { status, stderr } = run('java', '-cp', folder, 'Port', join(folder, 'nothing'));
    expect([status, stderr]).toEqual([2, expect.stringContaining('resource.composition.json is missing')]);
  });
});
