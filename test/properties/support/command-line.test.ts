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
