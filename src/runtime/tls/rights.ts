/** Rights on files that hold a secret. @module */
import { chmod } from 'node:fs/promises';

/** What a file system answers that has no rights, such as FAT, exFAT and many shared folders, or where the file is another user's. */
const impossible: ReadonlySet<string | undefined> = new Set(['EPERM', 'ENOTSUP', 'EOPNOTSUPP', 'ENOSYS', 'EINVAL']);

/** Gives a file these rights, as far as there are any where it is: a server has to start there, too.
 *  @throws (rejects) the system's error when the file is not there */
export async function restrict(file: string, mode: number): Promise<void> {
  await chmod(file, mode).catch((error: NodeJS.ErrnoException) => {
    if (!impossible.has(error.code)) throw error;
  });
}
