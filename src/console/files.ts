/** The files of the console's page, with the inspector's styles and modules that the page shares. @module */
import { join } from 'node:path';
import { filesIn, type PageFile } from '../inspector/http/files.ts';

const isShared = (name: string): boolean => /\.(css|js)$/.test(name) || name === 'icon.svg';

/** Reads the files.
 *  @returns by the path under which each is served, such as `/app.js` or `/inspector/style.css` */
export function consoleFiles(): ReadonlyMap<string, PageFile> {
  const shared = filesIn(join(import.meta.dirname, '..', 'inspector', 'page'), isShared);
  return new Map([
    ...filesIn(join(import.meta.dirname, 'page')),
    ...shared.map(([path, file]) => [`/inspector${path}`, file] as const),
  ]);
}
