/** Draws the machines for the pages and for the inspector: `src/inspector/page/machines/NAME.svg`.
 *  `docs/tools/generate.ts` writes them. @module */
import { existsSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import elk from 'elkjs/package.json' with { type: 'json' };
import { catalogue } from '../../machines/catalogue.ts';
import { digestOf, models, recorded } from '../../src/inspector/data/drawn.ts';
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

/** The sources that decide how a model is drawn, and the version of the layout library. */
function drawingCode(): readonly string[] {
  const folder = join(directory, '..', '..', '..', 'machine-formats', 'diagram');
  const sources = readdirSync(folder).filter((name) => name.endsWith('.ts')).sort();
  return [elk.version, ...sources.map((name) => readFileSync(join(folder, name), 'utf8'))];
}

/** Writes those whose machine, file or drawing code has changed, since all together take many seconds. */
export async function writeDrawings(): Promise<void> {
  const code = drawingCode();
  const record = [];
  for (const name of keptDrawings()) if (!models.has(basename(name, '.svg'))) rmSync(join(directory, name));
  for (const [name, model] of models) {
    const path = join(directory, `${name}.svg`);
    const digests = () => ({ model: digestOf(model), file: digestOf([...code, readFileSync(path, 'utf8')]) });
    const isCurrent = existsSync(path) && isDeepStrictEqual(digests(), recorded[name]);
    if (!isCurrent) writeFileSync(path, draw(await layoutOf(model)));
    record.push([name, digests()]);
  }
  writeFileSync(digestFile, `${JSON.stringify(Object.fromEntries(record), null, 2)}\n`);
}
