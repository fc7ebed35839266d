/** Making a directory, and keeping its entries. @module */
import { chownSync, closeSync, fsyncSync, mkdirSync, openSync, statSync } from 'node:fs';
import { dirname } from 'node:path';

/** Makes a directory, and those above it, where they are missing. Node's own `recursive` goes on for ever where a directory is there
 *  and takes no other, as under `/proc`.
 *  @param mode of those that are made, such as `0o700`
 *  @throws the system's error when one can't be made
 *  @example
 *  makeDirectory('data', 0o700); */
export function makeDirectory(directory: string, mode: number): void {
  try {
    mkdirSync(directory, { mode });
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'EEXIST') return;
    const above = dirname(directory);
    if (code !== 'ENOENT' || above === directory) throw error;
    makeDirectory(above, mode);
    try {
      mkdirSync(directory, { mode });
    } catch (again) {
      // The stores of several domains open at once, and another thread may have been quicker.
      if ((again as NodeJS.ErrnoException).code !== 'EEXIST') throw again;
    }
  }
}

/** Gives what root has made to the owner of its directory, or the server could not open it.
 *  @internal */
export function giveToOwnerOfParent(path: string): void {
  if (process.getuid?.() !== 0) return;
  const { uid, gid } = statSync(dirname(path));
  const had = statSync(path);
  // A file system without owners gives all files the same one, and refuses the call.
  if (had.uid !== uid || had.gid !== gid) chownSync(path, uid, gid);
}

/** Waits until the disk has the names in a directory. Windows and some network drives have no such call.
 *  @internal */
export function syncDirectory(directory: string): void {
  if (process.platform === 'win32') return;
  const descriptor = openSync(directory, 'r');
  try {
    fsyncSync(descriptor);
  } catch (error) {
    if (!['EINVAL', 'ENOTSUP'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
  } finally {
    closeSync(descriptor);
  }
}
