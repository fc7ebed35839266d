/** How the commands of package.json read their arguments. Not here: each command as a process
 *  (test/system/command-line.full.test.ts). @module */
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { readCommandLine } from '../../../properties/support/command-line.ts';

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
    expect(read('--json=a --minutes 0.5')).toEqual({ json: 'a', minutes: 0.5, kinds: ['b'], tls: true });
    expect(read('--no-tls --tls').tls).toBe(true);
  });

  test.each([
    ['--json', "option '--json <TEXT>' argument missing"],
    ['--json --no-tls', 'It must be a value, and not an option.'],
    ['--no-tls=1', "unknown option '--no-tls=1'"],
    ['--seed=', "option '--seed <N>' argument '' is invalid. It must be a whole number."],
    ['--seed 1.5', "argument '1.5' is invalid. It must be a whole number."],
    ['--minutes 0', 'It must be a number of at least 0.5.'],
    ['--kinds a c', "argument 'c' is invalid. Allowed choices are a, b."],
    ['--no-seed', "unknown option '--no-seed'"],
    ['--kinds a --no-tls b', 'too many arguments'],
  ])('refuses %s', (args, sentence) => {
    onTestFinished(() => void vi.restoreAllMocks());
    const said = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
    vi.spyOn(process, 'exit').mockImplementation((code) => {
      throw new Error(`exit ${code}`);
    });
    expect(() => read(args)).toThrow('exit 2');
    expect(said.mock.calls).toEqual([[expect.stringContaining(sentence)]]);
  });
});
