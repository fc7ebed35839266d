/** docs/examples/jvm: the machines cure Apache Vysper, and their Java class passes the vectors. WAYSTATE_JVM names a
 *  folder with the project's libraries, as `.ci/run` makes it. @module */
import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { machinesScript } from '../../../src/machine-formats/bundle/script.ts';
import { accountVectors } from '../../../src/machine-formats/joined/account.ts';
import type { AccountTrace } from '../../../src/machine-formats/joined/account.ts';

const root = join(import.meta.dirname, '../../..');
const libraries = process.env['WAYSTATE_JVM'];
const path = [`${libraries}/*`, 'node_modules/.cache/waystate/jvm/classes'].join(delimiter);
const guide = readFileSync(join(root, 'docs/guides/port.md'), 'utf8');
// Runs this short spend half of their time optimizing.
const env = { ...process.env, JDK_JAVA_OPTIONS: '-XX:TieredStopAtLevel=1 -XX:+UseSerialGC' };
const run = async (command: string, ...args: string[]): Promise<string> =>
  (await promisify(execFile)(command, args, { cwd: root, env, maxBuffer: 2 ** 26 })).stdout;

test.runIf(process.env['WAYSTATE_REQUIRE_ALL'])('GraalJS and Vysper are installed (WAYSTATE_REQUIRE_ALL)', () => {
  expect(libraries).toBeDefined();
});

describe.skipIf(!libraries)(`the machines on the JVM${libraries ? '' : ' (skipped: WAYSTATE_JVM is not set)'}`, () => {
  let [folder, printed] = ['', ''];
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'waystate-jvm-'));
    printed = await run('npm', 'run', '--silent', 'vysper');
  }, 600_000);
  afterAll(() => rmSync(folder, { recursive: true }));

  test("the guide's theorems fail on Vysper without the machines, and all hold with them", () => {
    const [, without, withThem] = printed.split(/^== .*/m);
    const cured = [...guide.matchAll(/^\| (.*?) \| fails: .* \| holds \|$/gm)].map(([, name]) => name);
    expect(cured).toHaveLength(3);
    for (const name of cured) {
      expect(without).toContain(`fails     ${name} (`);
      expect(withThem).toContain(`holds     ${name} (`);
    }
    // The example has no stream management.
    expect(withThem).toMatch(/^not seen {2}a resumed session [^]* 0 fail, 1 not seen/m);
  });

  test("the guide's Java compiles", async () => {
    const [file, code] = [join(folder, 'Guide.java'), /```java\n(.*?)```/s.exec(guide)?.[1]];
    const imports = 'import java.nio.file.*; import java.util.*; import waystate.*;';
    writeFileSync(file, `${imports} class Guide { void run() throws Exception { ${code} } }`);
    await expect(run('javac', '-cp', path, file)).resolves.toBe('');
  });

  test('the class passes the vectors in several threads, and passes on what it does not know', async () => {
    const asMessage = (key: string, value: unknown) => (key === 'message' ? { xml: value, acceptedAt: 1 } : value);
    const lines = accountVectors().trim().split('\n');
    const [{ settings }, ...traces] = lines.map((line) => JSON.parse(line, asMessage) as unknown) as [
      { settings: unknown },
      ...AccountTrace[],
    ];
    const each = (part: 'event' | 'effects') => traces.map(({ steps }) => steps.map((step) => step[part]));
    const [script, input] = [join(folder, 'script.js'), join(folder, 'input.json')];
    writeFileSync(script, machinesScript());
    writeFileSync(input, JSON.stringify({ settings, traces: each('event') }));
    const seen = JSON.parse(
      await run('java', '-cp', path, 'test/system/examples/jvm/MachinesCheck.java', script, input),
    );
    expect(seen).toEqual({
      effects: each('effects'),
      unknown: { type: 'novel', count: 3 },
      errors: [/Argument.*session/, /Argument.*pageSize/, /Argument.*not the script/, /IllegalState/].map((error) =>
        expect.stringMatching(error),
      ),
    });
  });
});
