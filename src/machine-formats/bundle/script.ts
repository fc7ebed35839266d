/** The script of the format `bundle`. The package has it ready, and a checkout makes it from its sources. Not here: the
 *  bundling (src/build/machines-script.ts). @module */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

export const scriptName = 'waystate-machines.js';

export function machinesScript(): string {
  if (!import.meta.filename.endsWith('.ts')) return readFileSync(join(import.meta.dirname, scriptName), 'utf8');
  const bundler = join(import.meta.dirname, '..', '..', 'build', 'machines-script.ts');
  return execFileSync(process.execPath, [bundler], { encoding: 'utf8' });
}
