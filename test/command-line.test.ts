/** The commands of package.json explain themselves, and refuse wrong arguments before they begin. @module */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import packageFile from '../package.json' with { type: 'json' };
import { readCommandLine } from '../properties/command-line.ts';

type Script = keyof typeof packageFile.scripts;

/** Each command, and further arguments that it must refuse. */
const commands: [Script, string[]][] = [
  ['properties', ['--only nothing', '--core nothing', '--judge nobody', '--runs many']],
  ['simulate', ['--servers 3', '--cluster --ticks 5', '--history nothing.jsonl']],
  ['explore', ['--only nothing']],
  [
    'mutants',
    [
      '--scope nothing',
      '--jobs 2',
      '--code --jobs 0',
      '--code --judge nobody',
      '--code --sample 5',
      '--code --only nothing-like-it',
    ],
  ],
  ['spin', ['--limit many']],
  ['prove', ['--wrong nothing']],
  ['report', []],
  ['faults', ['--settings {']],
  ['bench', ['--only nothing', '--only soak --minutes']],
  ['demo', ['4']],
  ['cluster-demo', []],
];

function run(script: Script, args: string) {
  const [, ...words] = `${packageFile.scripts[script]} ${args}`.split(' ');
  const options = { cwd: join(import.meta.dirname, '..'), encoding: 'utf8', timeout: 60_000 } as const;
  const { status, stdout, stderr } = spawnSync(process.execPath, words, options);
  return { status, stdout, stderr };
}

describe.each(commands)('npm run %s', (script, wrong) => {
  test('--help', () => {
    const usage = new RegExp(`^Usage: npm run ${script} -- [^]*\\nOptions:\\n[^]*--help +show this text\\n`);
    expect(run(script, '--help')).toEqual({ status: 0, stdout: expect.stringMatching(usage), stderr: '' });
  });

  test.each(['--nonsense', ...wrong])('%s', (args) => {
    expect(run(script, args)).toEqual({ status: 2, stdout: '', stderr: expect.stringMatching(/^.+\n$/) });
  });
});

describe('readCommandLine', () => {
  const options = {
    seed: { type: 'integer', about: '' },
    minutes: { type: 'number', min: 0.5, default: 1, about: '' },
    json: { type: 'string', about: '' },
    tls: { type: 'boolean', default: true, about: '' },
    kinds: { type: 'list', choices: ['a', 'b'], default: ['b'], about: '' },
  } as const;
  const read = (args: string) => readCommandLine({ name: 'x', about: '', options }, args.split(' ')).values;

  test('gives values their types and defaults', () => {
    expect(read('--seed -5 --kinds a b --no-tls')).toEqual({ seed: -5, minutes: 1, kinds: ['a', 'b'], tls: false });
    expect(read('--json=--a --minutes 0.5')).toEqual({ json: '--a', minutes: 0.5, kinds: ['b'], tls: true });
  });

  test.each([
    ['--json', '--json needs a value.'],
    ['--json --tls', '--json needs a value.'],
    ['--tls=1', '--tls takes no value.'],
    ['--seed=', '--seed must be a whole number, not "".'],
    ['--seed 1.5', '--seed must be a whole number, not "1.5".'],
    ['--minutes 0', '--minutes must be a number of at least 0.5, not "0".'],
    ['--kinds a c', '--kinds must be one of a, b, not "c".'],
    ['--no-seed', 'There is no option --no-seed; see "npm run x -- --help".'],
    ['--kinds a --tls b', 'The argument "b" is not expected; see "npm run x -- --help".'],
  ])('refuses %s', (args, sentence) => {
    onTestFinished(() => void vi.restoreAllMocks());
    const said = vi.spyOn(console, 'error').mockReturnValue();
    vi.spyOn(process, 'exit').mockImplementation((code) => {
      throw new Error(`exit ${code}`);
    });
    expect(() => read(args)).toThrow('exit 2');
    expect(said.mock.calls).toEqual([[sentence]]);
  });
});
