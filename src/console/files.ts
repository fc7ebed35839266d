/** The files of the console's page, with the inspector's styles and modules that the page shares, and the
 *  library that draws its QR codes. @module */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { filesIn, type PageFile } from '../inspector/http/files.ts';

const isShared = (name: string): boolean => /\.(css|js)$/.test(name) || name === 'icon.svg';

/** Reads the files.
 *  @returns by the path under which each is served, such as `/app.js` or `/inspector/style.css` */
export function consoleFiles(): ReadonlyMap<string, PageFile> {
  const shared = filesIn(join(import.meta.dirname, '..', 'inspector', 'page'), isShared);
  const uqr = { type: 'text/javascript; charset=utf-8', body: readFileSync(new URL(import.meta.resolve('uqr'))) };
  return new Map<string, PageFile>([
    ['/uqr.js', uqr],
    ...filesIn(join(import.meta.dirname, 'page')),
    ...shared.map(([path, file]) => [`/inspector${path}`, file] as const),
  ]);
}
