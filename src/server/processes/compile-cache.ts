/** Keeps V8's compiled code of a built server on disk, which saves a quarter of each later start. Node's variables
 *  `NODE_COMPILE_CACHE` and `NODE_DISABLE_COMPILE_CACHE` overrule the folder. @module */
import { lstatSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';

/** Makes a folder in `parent` that only this user can write to. Whoever could would choose the code that the server
 *  runs, and Node doesn't check who owns its own default folder.
 *  @returns undefined if it can't be made, or if something else has its name */
export function privateFolderIn(parent: string): string | undefined {
  const user = process.geteuid?.();
  const folder = join(parent, `waystate-code-${user ?? 'cache'}`);
  try {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    // Windows has no such ids, and gives each user a temporary folder.
    if (user === undefined) return folder;
    const [own, above] = [lstatSync(folder), lstatSync(`${parent}/.`)];
    const isSticky = (above.mode & 0o1000) !== 0;
    const isReplaceable = ![0, user].includes(above.uid) || ((above.mode & 0o022) !== 0 && !isSticky);
    return own.isDirectory() && own.uid === user && (own.mode & 0o077) === 0 && !isReplaceable ? folder : undefined;
  } catch {
    return undefined;
  }
}

/** Reads the cache for the modules that are loaded from now on. */
export function useCompileCache(): void {
  const { enableCompileCache, getCompileCacheDir } = process.getBuiltinModule('node:module');
  if (getCompileCacheDir() !== undefined || process.env['NODE_DISABLE_COMPILE_CACHE'] !== undefined) return;
  const folder = privateFolderIn(process.getBuiltinModule('node:os').tmpdir());
  if (folder !== undefined) enableCompileCache(folder);
}

/** Writes what the cache lacks. Node would do so only at the exit, which a server that is killed never reaches. */
export const saveCompileCache = (): void => process.getBuiltinModule('node:module').flushCompileCache();
