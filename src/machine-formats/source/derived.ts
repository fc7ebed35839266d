/** The expressions of all machines, from the files of this checkout. The build replaces this module by its result, so
 *  a package parses nothing. Spec: DESIGN D21. @module */
import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { catalogue, machineFile } from '../../../machines/catalogue.ts';
import type { MachineExpressions } from '../expression.ts';
import { placeIn, readExpressions } from './machine.ts';
import { refuse } from './refusal.ts';
import { violationsOf } from './supported.ts';

type ByMachine = Readonly<Record<string, MachineExpressions>>;

const root = join(import.meta.dirname, '../../..');
const read = (file: string): string => readFileSync(join(root, file), 'utf8');

let checked: ByMachine | undefined;

/** Checks that the server, the proofs, the exports and the pictures can all follow each machine of the catalogue.
 *  @returns their expressions, by name
 *  @throws UnsupportedMachineError with file, line and what to write instead */
export function checkMachines(): ByMachine {
  if (checked !== undefined) return checked;
  const folder = 'src/machine-formats/source';
  const own = readdirSync(join(root, folder)).filter((name) => /^[\w-]+\.ts$/.test(name));
  const translator = digestOf([...own, '../expression.ts'].map((name) => read(`${folder}/${name}`)));
  const all = Object.fromEntries(catalogue.map(({ name }) => [name, cachedExpressions(machineFile(name), translator)]));
  for (const entry of catalogue) {
    for (const [path, reason] of violationsOf(entry, all[entry.name] as MachineExpressions))
      refuse(placeIn(machineFile(entry.name), read, path), reason);
  }
  return (checked = all);
}

const digestOf = (texts: readonly string[]): string => createHash('sha256').update(texts.join('\0')).digest('hex');

interface Cached {
  /** The machine's file and those from which it has taken something, and the digest of their texts. */
  readonly files: readonly string[];
  readonly digest: string;
  readonly expressions: MachineExpressions;
}

/** Parsing would delay each start of a server, so its result is kept until something that it depends on changes. */
function cachedExpressions(file: string, translator: string): MachineExpressions {
  const path = join(root, 'node_modules/.cache/waystate/expressions', `${digestOf([translator, read(file)])}.json`);
  try {
    const { files, digest, expressions } = JSON.parse(readFileSync(path, 'utf8')) as Cached;
    if (digestOf(files.map(read)) === digest) return expressions;
  } catch {
    // An entry that is missing or half written is derived again.
  }
  const texts = new Map<string, string>();
  const expressions = readExpressions(file, (each) => texts.set(each, read(each)).get(each) as string);
  const cached: Cached = { files: [...texts.keys()], digest: digestOf([...texts.values()]), expressions };
  try {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, JSON.stringify(cached));
  } catch {
    // A checkout that can't be written works without the cache.
  }
  return expressions;
}
