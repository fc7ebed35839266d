/** The commands of package.json explain themselves, and refuse wrong arguments before they begin. Not here: unknown
 *  options and values of the wrong type, which one function refuses for all (../properties/command-line.test.ts).
 *  @module */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import packageFile from '../../package.json' with { type: 'json' };

type Script = keyof typeof packageFile.scripts;

/** Each command, and arguments that it refuses by rules of its own. */
const commands: [Script, string[]][] = [
  ['properties', ['--only nothing', '--core nothing']],
  ['simulate', ['--servers 3', '--cluster --ticks 5', '--history nothing.jsonl']],
  ['check', []],
  ['explore', []],
  ['mutants', ['--jobs 2', '--code --sample 5', '--code --only nothing-like-it']],
  ['spin', []],
  ['prove', ['--wrong nothing']],
  ['report', ['T2', '--only nothing']],
  ['faults', ['--settings {']],
  ['bench', ['--only nothing']],
  ['demo', ['4']],
  ['cluster-demo', ['--nonsense']],
];

/** Shortens the loading of a command's modules by a third. */
const resolver = `--import=${new URL('../support/resolver.ts', import.meta.url).href}`;

function run(script: Script, args: string) {
  const [, ...words] = `${packageFile.scripts[script]} ${args}`.split(' ');
  const options = { cwd: join(import.meta.dirname, '../..'), encoding: 'utf8', timeout: 60_000 } as const;
  const { status, stdout, stderr } = spawnSync(process.execPath, [resolver, ...words], options);
  return { status, stdout, stderr };
}

describe.each(commands)('npm run %s', (script, wrong) => {
  test('--help', () => {
    const usage = new RegExp(`^Usage: npm run ${script} -- [^]*\\nOptions:\\n[^]*--help +show this text\\n`);
    expect(run(script, '--help')).toEqual({ status: 0, stdout: expect.stringMatching(usage), stderr: '' });
  });

  test.each(wrong)('%s', (args) => {
    expect(run(script, args)).toEqual({ status: 2, stdout: '', stderr: expect.stringMatching(/^.+\n$/) });
  });
});
