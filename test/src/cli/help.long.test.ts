/** The reference of the command line says what the program says. `npm run reference` rewrites it. @module */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { pathOf, regenerated } from '../../../docs/tools/declared.ts';
import packageFile from '../../../package.json' with { type: 'json' };
import { configOptions } from '../../../src/config/options.ts';
import { waystate } from './command-line.ts';

describe('command line: what it says of itself', () => {
  test('docs/reference/cli.md is the help of every command', async () => {
    const fresh = await regenerated('cli.md');
    expect(fresh.match(/^Usage: /gm)).toHaveLength(fresh.match(/^#{2,3} waystate\b/gm)?.length ?? NaN);
    for (const { flags } of configOptions) expect(fresh).toContain(flags);
    expect(readFileSync(pathOf('cli.md'), 'utf8'), 'Run: npm run reference').toBe(fresh);
  });

  test('--version is that of the package', async () => {
    expect(await waystate(['--version'])).toEqual({ code: 0, stdout: `${packageFile.version}\n`, stderr: '' });
  });

  test.each([
    ['an unknown command', ['serv'], 'waystate: unknown command \'serv\'\n(Did you mean serve?)\n'],
    ['an option of the future', ['serve', '--s3s-port', '5269'], 'waystate: unknown option \'--s3s-port\'\n(Did you mean --s2s-port?)\n'],
    ['rooms under a name that is none', ['serve', '--muc', 'a b'], 'waystate: --muc is "a b"; it must be a domain name such as example.org, or off. See docs/reference/cli.md\n'],
    ['a bad value', ['serve', '--c2s-port', '70000'], 'waystate: --c2s-port is 70000; it must be a whole number from 0 to 65535, or off. See docs/reference/cli.md\n'],
    ['two options that exclude each other', ['serve', '--memory', '--data', 'd'], 'waystate: --memory contradicts --data. Keep one of them. See docs/reference/cli.md\n'],
    ['a file that is not there', ['serve', '--config', '/no/such.json'], 'waystate: /no/such.json cannot be read (ENOENT). Check the path. See docs/reference/config.md\n'],
    ['PLAIN without TLS off loopback', ['serve', '--insecure-plain', '--host', '127.0.0.1', '--host', '0.0.0.0'], 'waystate: --insecure-plain would allow unencrypted passwords on 0.0.0.0, which is not a loopback address. Set host to 127.0.0.1, or remove insecurePlain. See docs/reference/cli.md\n'],
  ])('%s ends with 2 and one line', async (_title, args, stderr) => {
    expect(await waystate(args)).toEqual({ code: 2, stdout: '', stderr });
  });
});
