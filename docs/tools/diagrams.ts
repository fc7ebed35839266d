/** Draws the machines: in detail as `src/inspector/page/machines/NAME.svg`, and the overviews of the manual in
 *  `docs/pictures/machines`. `docs/tools/generate.ts` writes them. @module */
import { existsSync, mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import elk from 'elkjs/package.json' with { type: 'json' };
import { digestOf, models, recorded } from '../../src/inspector/data/drawn.ts';
import { draw } from '../../src/machine-formats/diagram/draw.ts';
import { layoutOf } from '../../src/machine-formats/diagram/layout.ts';
import type { MachineModel } from '../../src/machine-formats/model.ts';
import { narrowOf, overviewsOf } from './overviews.ts';

const root = join(import.meta.dirname, '..', '..');
const directory = join(root, 'src', 'inspector', 'page', 'machines');
const digestFile = join(root, 'src', 'inspector', 'data', 'drawn.json');
/** Where the committed overviews are. */
export const overviewDirectory = join(root, 'docs', 'pictures', 'machines');

/** Every detailed drawing, by file name. */
export async function drawings(): Promise<ReadonlyMap<string, string>> {
  const files = new Map<string, string>();
  for (const [name, model] of models) files.set(`${name}.svg`, draw(await layoutOf(model)));
  return files;
}

const pathsOf = (name: string): readonly string[] => [
  join(directory, `${name}.svg`),
  join(overviewDirectory, `${name}.svg`),
  join(overviewDirectory, narrowOf(`${name}.svg`)),
];

const read = (path: string): string => readFileSync(path, 'utf8');
const pathsIn = (folder: string): readonly string[] => readdirSync(folder).sort().map((name) => join(folder, name));

/** The drawings of one machine, by path. */
async function filesOf(name: string, model: MachineModel): Promise<readonly (readonly [string, string])[]> {
  const overviews = [...overviewsOf(name)].map(([file, text]) => [join(overviewDirectory, file), text] as const);
  return [[join(directory, `${name}.svg`), draw(await layoutOf(model))], ...overviews];
}

/** The paths of the drawings that belong to no machine. */
function leftOver(): readonly string[] {
  const wanted = new Set([...models.keys()].flatMap(pathsOf));
  return [directory, overviewDirectory].flatMap(pathsIn).filter((path) => path.endsWith('.svg') && !wanted.has(path));
}

/** The names of the drawings that are missing, out of date, or left over; none when all is in order. */
export async function staleDrawings(): Promise<readonly string[]> {
  const stale = [...leftOver()];
  for (const [name, model] of models) {
    for (const [path, text] of await filesOf(name, model)) {
      if (!existsSync(path) || read(path) !== text) stale.push(path);
    }
  }
  return [...new Set(stale.map((path) => basename(path)))];
}

/** The sources that decide how a model is drawn, and the version of the layout library. */
function drawingCode(): readonly string[] {
  const folders = ['src/machine-formats/diagram', 'src/inspector/page/diagram/overview'];
  const sources = folders.flatMap((folder) => pathsIn(join(root, folder))).filter((path) => /\.[jt]s$/.test(path));
  return [elk.version, ...sources.map(read), read(join(import.meta.dirname, 'overviews.ts'))];
}

/** Writes those whose machine, file or drawing code has changed, since all together take many seconds. */
export async function writeDrawings(): Promise<void> {
  const code = drawingCode();
  const record = [];
  mkdirSync(overviewDirectory, { recursive: true });
  for (const path of leftOver()) rmSync(path);
  for (const [name, model] of models) {
    const paths = pathsOf(name);
    const digests = () => ({ model: digestOf(model), file: digestOf([...code, ...paths.map(read)]) });
    const isCurrent = paths.every(existsSync) && isDeepStrictEqual(digests(), recorded[name]);
    if (!isCurrent) for (const [path, text] of await filesOf(name, model)) writeFileSync(path, text);
    record.push([name, digests()]);
  }
  writeFileSync(digestFile, `${JSON.stringify(Object.fromEntries(record), null, 2)}\n`);
}
