/** Compiles the C++ programs of the table, once for each version of their sources and libraries. @module */
import { execFile, spawnSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { mkdir, rename } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { installed } from '../../../bench/server.ts';

export interface Compiled {
  readonly command: readonly string[];
  readonly build?: () => Promise<void>;
  readonly lacks?: string;
}

const run = promisify(execFile);
const cache = join(import.meta.dirname, '../../../../node_modules/.cache/waystate/libraries');

/** @param packages the libraries to link, by their names in pkg-config */
export function compiled(source: string, packages: readonly string[]): Compiled {
  const versions = spawnSync('pkg-config', ['--modversion', ...packages], { encoding: 'utf8' });
  if (versions.status !== 0 || !installed('g++'))
    return { command: [], lacks: `one of g++, pkg-config, ${packages.join(', ')}` };
  const texts = [source, join(dirname(source), 'obey.h')].map((file) => readFileSync(file, 'utf8'));
  const program = join(cache, hash('sha1', [versions.stdout, ...texts].join('')));
  const build = async (): Promise<void> => {
    if (existsSync(program)) return;
    await mkdir(cache, { recursive: true });
    const { stdout: flags } = await run('pkg-config', ['--cflags', '--libs', ...packages]);
    // Another run must not find a program that is half written.
    const draft = `${program}.${process.pid}`;
    await run('g++', ['-std=c++23', '-fPIC', '-o', draft, source, ...flags.trim().split(/\s+/)]);
    await rename(draft, program);
  };
  return { command: [program], build };
}
