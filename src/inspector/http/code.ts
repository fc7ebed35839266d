/** The code that the view Play runs in the browser: machines and core, bundled into a few modules. The package has the
 *  bundle; a checkout makes it when a page first asks. Not here: the bundling (src/build/play.ts). @module */
import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { PageFile } from './files.ts';

const type = 'text/javascript; charset=utf-8';
let loading: Promise<ReadonlyMap<string, PageFile>> | undefined;

/** The modules by the path under which each is served, such as `/code/src/inspector/play/machines.js`. */
export function playCode(): Promise<ReadonlyMap<string, PageFile>> {
  loading ??= packed().then((bytes) => codeFiles(JSON.parse(bytes.toString()) as Readonly<Record<string, string>>));
  loading.catch(() => (loading = undefined));
  return loading;
}

/** The same of a bundle's texts, by their names. */
export const codeFiles = (modules: Readonly<Record<string, string>>): ReadonlyMap<string, PageFile> =>
  new Map(Object.entries(modules).map(([name, text]) => [`/code/${name}`, { type, body: Buffer.from(text) }]));

async function packed(): Promise<Buffer> {
  if (!import.meta.filename.endsWith('.ts')) return readFile(join(import.meta.dirname, '..', 'play', 'bundle.json'));
  const script = join(import.meta.dirname, '..', '..', 'build', 'play.ts');
  return (await promisify(execFile)(process.execPath, [script], { encoding: 'buffer', maxBuffer: 2 ** 24 })).stdout;
}
