/** The expressions of all machines, from the files of this checkout. The build replaces this module by its result, so
 *  a package parses nothing. Spec: DESIGN D21. @module */
import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { catalogue } from '../../../machines/catalogue.ts';
import type { MachineExpressions } from '../expression.ts';
import { placeIn, readExpressions } from './machine.ts';
import { refuse } from './refusal.ts';
import { violationsOf } from './supported.ts';

type ByMachine = Readonly<Record<string, MachineExpressions>>;

const root = join(import.meta.dirname, '../../..');
const read = (file: string): string => readFileSync(join(root, file), 'utf8');
const fileOf = (machine: string): string => `machines/${machine}.ts`;

let checked: ByMachine | undefined;

/** Checks that the server, the proofs, the exports and the pictures can all follow each machine of the catalogue.
 *  @returns their expressions, by name
 *  @throws UnsupportedMachineError with file, line and what to write instead */
export function checkMachines(): ByMachine {
  if (checked !== undefined) return checked;
  const all = cached(() =>
    Object.fromEntries(catalogue.map(({ name }) => [name, readExpressions(fileOf(name), read)])),
  );
  for (const entry of catalogue) {
    for (const [path, reason] of violationsOf(entry, all[entry.name] as MachineExpressions))
      refuse(placeIn(fileOf(entry.name), read, path), reason);
  }
  return (checked = all);
}

/** Parsing would delay each start of a server, so its result is kept under the digest of all that it depends on. */
function cached(derive: () => ByMachine): ByMachine {
  const hash = createHash('sha256');
  for (const folder of ['machines', 'src/machine-formats']) {
    const names = readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' }).sort();
    // An editor's lock files begin with a dot.
    for (const name of names) if (/(^|[\\/])[\w-]+\.ts$/.test(name)) hash.update(name).update(read(join(folder, name)));
  }
  const file = join(root, 'node_modules/.cache/waystate/expressions', `${hash.digest('hex')}.json`);
  try {
    return JSON.parse(readFileSync(file, 'utf8')) as ByMachine;
  } catch {
    const all = derive();
    try {
      mkdirSync(dirname(file), { recursive: true });
      writeFileSync(file, JSON.stringify(all));
    } catch {
      // A checkout that can't be written works without the cache.
    }
    return all;
  }
}
