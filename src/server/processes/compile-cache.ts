/** Keeps V8's compiled code of a built server on disk, which saves a quarter of each later start. Node's variables
 *  `NODE_COMPILE_CACHE` and `NODE_DISABLE_COMPILE_CACHE` overrule the folder. @module */
import { existsSync, lstatSync, mkdirSync, realpathSync } from 'node:fs';
import { dirname, isAbsolute, join } from 'node:path';

/** Whether no other user can change a folder, or any above it. The sticky bit of `/tmp` is not enough: once a cleaner
 *  has removed a folder there, anybody can take its name, and Node looks at it again for each module.
 *  @param folder has no symbolic links in its path */
function isProtected(folder: string, user: number): boolean {
  const { uid, mode } = lstatSync(folder);
  if (![0, user].includes(uid) || (mode & 0o022) !== 0) return false;
  return dirname(folder) === folder || isProtected(dirname(folder), user);
}

/** Makes a folder in `parent` that only this user can write to or replace. Whoever could would choose the code that the
 *  server runs, and Node doesn't check who owns its own default folder.
 *  @returns undefined if it can't be made, or if something else has its name */
export function privateFolderIn(parent: string): string | undefined {
  const user = process.geteuid?.();
  try {
    if (!existsSync(parent) && (user === undefined || isProtected(realpathSync(dirname(parent)), user)))
      mkdirSync(parent, 0o700);
    const folder = join(realpathSync(parent), `waystate-code-${user ?? 'cache'}`);
    // Windows has no such ids, and gives each user a temporary folder.
    if (user !== undefined && !isProtected(dirname(folder), user)) return undefined;
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    const own = lstatSync(folder);
    return user === undefined || (own.isDirectory() && own.uid === user && (own.mode & 0o077) === 0)
      ? folder
      : undefined;
  } catch {
    return undefined;
  }
}

/** Reads the cache for the modules that are loaded from now on. */
export function useCompileCache(): void {
  const { enableCompileCache, getCompileCacheDir } = process.getBuiltinModule('node:module');
  const { NODE_DISABLE_COMPILE_CACHE, CACHE_DIRECTORY = '', XDG_CACHE_HOME = '', HOME = '' } = process.env;
  if (getCompileCacheDir() !== undefined || NODE_DISABLE_COMPILE_CACHE !== undefined) return;
  const temporary = process.getBuiltinModule('node:os').tmpdir();
  for (const parent of [CACHE_DIRECTORY, temporary, XDG_CACHE_HOME || join(HOME, '.cache')]) {
    const folder = isAbsolute(parent) ? privateFolderIn(parent) : undefined;
    if (folder !== undefined) return void enableCompileCache(folder);
  }
}

/** Writes what the cache lacks. Node would do so only at the exit, which a server that is killed never reaches. */
export const saveCompileCache = (): void => process.getBuiltinModule('node:module').flushCompileCache();
