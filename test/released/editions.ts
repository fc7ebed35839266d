/** The examples as they are and as they were when they were released: both run as long as they differ. @module */
import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

/** A folder of examples. */
export interface Edition {
  readonly name: 'today' | 'the release';
  readonly folder: string;
}

const today: Edition = { name: 'today', folder: join(import.meta.dirname, '../../docs/examples') };
const release: Edition = { name: 'the release', folder: join(import.meta.dirname, 'programs/examples') };

/** Whether a released example is the same today, byte for byte. */
export function isUnchanged(name: string): boolean {
  const file = join(today.folder, name);
  return existsSync(file) && readFileSync(file).equals(readFileSync(join(release.folder, name)));
}

// Declarations don't run, and the folder 0.3.0 has nothing else.
const isSame = readdirSync(release.folder)
  .filter((name) => !name.endsWith('.d.ts') && name !== '0.3.0')
  .every(isUnchanged);

/** Today's, and those of the release where they are others. */
export const editions: readonly Edition[] = isSame ? [today] : [today, release];
