/** The files that are being removed from a directory. A list of them is written first, so that none can be found any
 *  more, and a later process can remove the rest. Not here: which files go (disk.ts). @module */
import { randomUUID } from 'node:crypto';
import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

/** The folder of the lists, each with a path on each line. No day has this name. */
const listsFolder = 'removals';

/** Lets a missing file or folder count as an empty one. */
export const unlessMissing = <T>(reading: Promise<T>, empty: T): Promise<T> =>
  reading.catch((error: unknown) => {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return empty;
    throw error;
  });

export class Removals {
  readonly #directory: string;
  readonly #folder: string;
  /** The paths within the directory, by the name of their list. */
  #lists: Promise<Map<string, ReadonlySet<string>>> | undefined;

  constructor(directory: string) {
    this.#directory = directory;
    this.#folder = join(directory, listsFolder);
  }

  /** @param path within the directory, as `DAY/ID` */
  async has(path: string): Promise<boolean> {
    return [...(await this.#read()).values()].some((paths) => paths.has(path));
  }

  async remove(paths: readonly string[], stop?: AbortSignal): Promise<void> {
    if (paths.length === 0) return;
    const name = randomUUID();
    (await this.#read()).set(name, new Set(paths));
    // A disk that is too full for the list needs the removal most, which then has to be finished now.
    const isListed = await this.#write(name, paths).then(
      () => true,
      () => false,
    );
    await this.#finish(name, isListed ? stop : undefined);
  }

  /** Removes what a stop, a crash or a failure has left. */
  async resume(stop?: AbortSignal): Promise<void> {
    for (const name of [...(await this.#read()).keys()]) await this.#finish(name, stop);
  }

  async #write(name: string, paths: readonly string[]): Promise<void> {
    await mkdir(this.#folder, { recursive: true, mode: 0o700 });
    await writeFile(join(this.#folder, name), paths.map((path) => `${path}\n`).join(''), { mode: 0o600, flush: true });
  }

  async #finish(name: string, stop: AbortSignal | undefined): Promise<void> {
    const lists = await this.#read();
    for (const path of lists.get(name) ?? []) {
      if (stop?.aborted === true) return;
      await rm(join(this.#directory, path), { force: true });
    }
    await rm(join(this.#folder, name), { force: true });
    lists.delete(name);
  }

  #read(): Promise<Map<string, ReadonlySet<string>>> {
    this.#lists ??= this.#load().catch((error: unknown) => {
      // The disk may be back later.
      this.#lists = undefined;
      throw error;
    });
    return this.#lists;
  }

  async #load(): Promise<Map<string, ReadonlySet<string>>> {
    const lists = new Map<string, ReadonlySet<string>>();
    for (const name of await unlessMissing(readdir(this.#folder), [])) {
      const text = await unlessMissing(readFile(join(this.#folder, name), 'utf8'), '');
      // A last line without its end was cut short by a crash.
      lists.set(name, new Set(text.split('\n').slice(0, -1)));
    }
    return lists;
  }
}
