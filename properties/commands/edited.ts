/** Finds the machine that a failure of a checkout's checks is likely to come from. @module */
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { catalogue, machineFile } from '../../machines/catalogue.ts';

export interface EditedMachine {
  /** In the catalogue. */
  readonly name: string;
  /** Its path within the checkout. */
  readonly file: string;
}

/** The machine whose file was saved later than every other source in `machines/`, if there is one. */
export function editedMachine(root = join(import.meta.dirname, '..', '..')): EditedMachine | undefined {
  const [last, before] = readdirSync(join(root, 'machines'), { recursive: true, encoding: 'utf8' })
    .filter((file) => /(^|[\\/])\w[^\\/]*\.ts$/.test(file))
    .map((file) => join(root, 'machines', file))
    .map((path) => ({ path, savedAt: statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0 }))
    .sort((a, b) => b.savedAt - a.savedAt);
  if (last?.savedAt === before?.savedAt) return undefined;
  return catalogue
    .map(({ name }) => ({ name, file: machineFile(name) }))
    .find(({ file }) => join(root, file) === last?.path);
}
