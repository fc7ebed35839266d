/** The expressions of all machines, from the files of this checkout. The build replaces this module by its result, so
 *  a package parses nothing. Spec: DESIGN D21. @module */
import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { catalogue, machineFile } from '../../../machines/catalogue.ts';
import type { CatalogueEntry } from '../../../machines/catalogue.ts';
import type { MachineExpressions } from '../expression.ts';
import { differencesOf } from './agreement.ts';
import { readLines } from './lines.ts';
import type { SourceLines } from './lines.ts';
import { placeIn, readExpressions } from './machine.ts';
import { parseSource } from './parse.ts';
import { refuse } from './refusal.ts';
import { violationsOf } from './supported.ts';
import type { Violation } from './supported.ts';

type Derived = MachineExpressions & { readonly lines: SourceLines };
type ByMachine = Readonly<Record<string, Derived>>;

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
  const translator = digestOf(
    [...own, '../expression.ts', '../../../machines/engine/guards.ts'].map((name) => read(`${folder}/${name}`)),
  );
  return (checked = Object.fromEntries(catalogue.map((entry) => [entry.name, checkMachine(entry, translator)])));
}

const digestOf = (texts: readonly string[]): string => createHash('sha256').update(texts.join('\0')).digest('hex');

interface Cached {
  /** The machine's file and those from which it has taken something, and the digest of their texts. */
  readonly files: readonly string[];
  readonly digest: string;
  readonly expressions: Derived;
}

function cachedAt(path: string): Derived | undefined {
  try {
    const { files, digest, expressions } = JSON.parse(readFileSync(path, 'utf8')) as Cached;
    return digestOf(files.map(read)) === digest ? expressions : undefined;
  } catch {
    // An entry that is missing or half written is derived again.
    return undefined;
  }
}

/** Parsing and comparing would delay each start of a server, so their result is kept until its sources change. */
function checkMachine(entry: CatalogueEntry, translator: string): Derived {
  const file = machineFile(entry.name);
  const refuseAny = ([first]: Iterable<Violation>) => first && refuse(placeIn(file, read, first[0]), first[1]);
  const path = join(root, 'node_modules/.cache/waystate/expressions', `${digestOf([translator, read(file)])}.json`);
  const known = cachedAt(path);
  const texts = new Map<string, string>();
  const noting = (each: string) => texts.set(each, read(each)).get(each) as string;
  const expressions = known ?? readExpressions(file, noting, entry.step.machine);
  refuseAny(violationsOf(entry, expressions));
  if (known !== undefined) return known;
  refuseAny(differencesOf(entry, expressions, parseSource(file, read(file))));
  const derived = { ...expressions, lines: readLines(file, noting, entry.step.machine) };
  const cached: Cached = { files: [...texts.keys()], digest: digestOf([...texts.values()]), expressions: derived };
  try {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, JSON.stringify(cached));
  } catch {
    // A checkout that can't be written works without the cache.
  }
  return derived;
}
