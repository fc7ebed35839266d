/** Draws the machines for the pages and for the inspector: `src/inspector/page/machines/NAME.svg`.
 *  `docs/tools/generate.ts` writes them. @module */
import { readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { catalogue } from '../../machines/catalogue.ts';
import { digests } from '../../src/inspector/data/drawn.ts';
import { draw } from '../../src/machine-formats/diagram/draw.ts';
import { layoutOf } from '../../src/machine-formats/diagram/layout.ts';
import { modelOf } from '../../src/machine-formats/model.ts';

const directory = join(import.meta.dirname, '..', '..', 'src', 'inspector', 'page', 'machines');
const digestFile = join(directory, '..', '..', 'data', 'drawn.json');

/** Every drawing, by file name. */
export async function drawings(): Promise<ReadonlyMap<string, string>> {
  const files = new Map<string, string>();
  for (const entry of catalogue) {
    files.set(`${entry.name}.svg`, draw(await layoutOf(modelOf(entry))));
  }
  return files;
}

const keptDrawings = (): readonly string[] => readdirSync(directory).filter((name) => name.endsWith('.svg'));

/** The names of the drawings that are missing, out of date, or left over; none when all is in order. */
export async function staleDrawings(): Promise<readonly string[]> {
  const fresh = await drawings();
  const kept = new Set(keptDrawings());
  const changed = [...fresh].filter(([name, text]) => !kept.has(name) || readFileSync(join(directory, name), 'utf8') !== text);
  return [...changed.map(([name]) => name), ...[...kept].filter((name) => !fresh.has(name))];
}

/** Writes them all. */
export async function writeDrawings(): Promise<void> {
  const fresh = await drawings();
  for (const name of keptDrawings()) rmSync(join(directory, name));
  for (const [name, text] of fresh) writeFileSync(join(directory, name), text);
  writeFileSync(digestFile, `${JSON.stringify(digests(), null, 2)}\n`);
}
