/** The machines of a user's file or folder, read again when a file changes. Not here: how a file is read
 *  (read-module.ts). @module */
import { realpathSync, statSync, unwatchFile, watchFile } from 'node:fs';
import { parse, relative, resolve } from 'node:path';
import type { MachineSource, OwnMachine } from '../../inspector/own/listing.ts';
import { machineName } from '../../inspector/own/registry.ts';
import { ownMachine } from '../../inspector/own/shown.ts';
import type { FoundMachine } from './find-machines.ts';
import type { ModuleReport } from './read-module.ts';
import { readElsewhere } from './reader-process.ts';
import { isNeverRun, sourcesIn } from './source-files.ts';

/** Polling also sees editors that save by renaming, and files on network drives. */
const pollMs = 250;
/** Of a larger tree, only so many folders are watched for new files. */
const MOST_WATCHED_FOLDERS = 1_000;

interface Reading {
  readonly reports: readonly ModuleReport[];
  readonly watched: readonly string[];
  readonly notices: readonly string[];
}

export class ModuleFile implements MachineSource {
  readonly #path: string;
  readonly #mayRun: boolean;
  #machines: ReadonlyMap<string, OwnMachine> = new Map();
  /** Why the last reading failed. */
  #error: string | undefined;
  #notices: readonly string[] = [];
  #files: readonly string[] = [];
  #onRead: (() => void) | undefined;
  #reading: AbortController | undefined;

  /** @param path of a file or a folder
   *  @param options `run: false` only reads sources */
  constructor(path: string, { run = true }: { readonly run?: boolean | undefined } = {}) {
    this.#path = path;
    this.#mayRun = run;
  }

  /** The machines of the last reading that succeeded. */
  machines(): ReadonlyMap<string, OwnMachine> {
    return this.#machines;
  }

  /** Why the last reading failed, if it did. */
  get error(): string | undefined {
    return this.#error === undefined ? undefined : `${this.#path}: ${this.#error}`;
  }

  notices(): readonly string[] {
    const { error } = this;
    return error === undefined ? this.#notices : [`${error}\nThe page shows the last version that could be read.`];
  }

  /** Reads the machines. A reading that is still under way is given up. */
  async read(): Promise<void> {
    this.#reading?.abort();
    const { signal } = (this.#reading = new AbortController());
    const stats = statSync(this.#path, { throwIfNoEntry: false });
    // Stack traces and resolved imports have real paths.
    const path = stats === undefined ? resolve(this.#path) : realpathSync(this.#path);
    const reading = stats?.isDirectory() === true ? this.#readFolder(path, signal) : this.#readFile(path, signal);
    const { reports, watched, notices } = await reading;
    if (signal.aborted) return;
    const machines = named(reports.flatMap((report) => report.machines));
    const failure = reports.find(({ error }) => error !== undefined)?.error;
    const isUseless = [...machines.values()].every(({ model }) => model === undefined);
    const none = machines.size === 0 ? 'it has no XState machine: nothing calls createMachine or Machine.' : undefined;
    this.#error = isUseless ? (failure ?? none) : undefined;
    this.#notices = notices;
    if (this.#error === undefined) this.#machines = machines;
    // A failed reading may have stopped before it came to the file that is being mended.
    const before = failure === undefined ? [] : this.#files;
    this.#setFiles([...new Set([...watched, ...reports.flatMap(({ files }) => files), ...before])]);
    this.#onRead?.();
  }

  async #readFile(file: string, signal: AbortSignal): Promise<Reading> {
    const isRun = this.#mayRun && !isNeverRun(file);
    const why = this.#mayRun ? 'tests and components of Vue and Svelte are never run' : '--no-run is given';
    return { reports: await readElsewhere({ files: [file], isRun, why }, signal), watched: [file], notices: [] };
  }

  /** A project has files that nobody would want to run, so only those run whose sources leave a machine in doubt. */
  async #readFolder(folder: string, signal: AbortSignal): Promise<Reading> {
    const { files, folders, notices } = sourcesIn(folder);
    const why = this.#mayRun ? 'a file of a folder runs only where that is needed' : '--no-run is given';
    const reports: ModuleReport[] = [];
    for (const report of files.length === 0 ? [] : await readElsewhere({ files, isRun: false, why }, signal)) {
      const isInDoubt = report.machines.some(({ provenance }) => provenance.unknown.length > 0);
      const isRun = isInDoubt && this.#mayRun && !isNeverRun(report.file) && !signal.aborted;
      reports.push(...(isRun ? (await this.#readFile(report.file, signal)).reports : [report]));
    }
    const failed = reports.filter(({ machines, error }) => machines.length === 0 && error !== undefined);
    return {
      reports,
      watched: [...files, ...folders.slice(0, MOST_WATCHED_FOLDERS)],
      notices: [...notices, ...failed.map(({ file, error }) => `${relative('.', file)}: ${error}`)],
    };
  }

  /** Reads again after each change, until `stop`.
   *  @param onRead is called after each reading */
  watch(onRead: () => void): void {
    this.#onRead = onRead;
    for (const file of this.#files) watchFile(file, { interval: pollMs }, this.#changed);
  }

  stop(): void {
    this.#reading?.abort();
    this.#setFiles([]);
  }

  readonly #changed = (): void => void this.read();

  #setFiles(files: readonly string[]): void {
    const [before, after] = [new Set(this.#files), new Set(files)];
    for (const file of before) if (!after.has(file)) unwatchFile(file, this.#changed);
    const added = this.#onRead === undefined ? [] : files.filter((file) => !before.has(file));
    for (const file of added) watchFile(file, { interval: pollMs }, this.#changed);
    this.#files = files;
  }
}

/** Names each machine, by its id if it has one. One that several files lead to is kept once, from a run if there is
 *  one. */
function named(all: readonly FoundMachine[]): ReadonlyMap<string, OwnMachine> {
  const machines = new Map<string, OwnMachine>();
  const children = new Set(all.flatMap(({ isChild, provenance }) => (isChild ? (provenance.place ?? []) : [])));
  for (const group of Map.groupBy(all, ({ name, provenance }) => `${provenance.place} ${name}`).values()) {
    const ran = group.filter(({ provenance }) => provenance.how === 'run');
    const distinct = new Map((ran.length > 0 ? ran : group).map((each) => [JSON.stringify(each.outline), each]));
    for (const { id, name, outline, provenance, isChild } of distinct.values()) {
      const wanted = machineName(id ?? name);
      const hints = [name, parse(provenance.place ?? name).name].map(machineName).filter((hint) => hint !== wanted);
      let free = [wanted, ...hints.map((hint) => `${wanted}(${hint})`)].find((each) => !machines.has(each)) ?? wanted;
      for (let number = 2; machines.has(free); number += 1) free = `${wanted}(${number})`;
      const options = { isChild: isChild || children.has(provenance.place ?? '') };
      machines.set(free, { ...ownMachine(free, outline, options), provenance });
    }
  }
  return machines;
}
