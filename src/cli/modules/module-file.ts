/** The machines that a user's module exports, read again when it or a file that it imports changes. Each reading runs
 *  in a new process: Node can't forget a module, and the module may start anything. @module */
import { fork } from 'node:child_process';
import { unwatchFile, watchFile } from 'node:fs';
import { extname, resolve } from 'node:path';
import { machineName } from '../../inspector/own/registry.ts';
import { ownMachine } from '../../inspector/own/shown.ts';
import type { MachineSource, OwnMachine } from '../../inspector/own/listing.ts';
import type { ModuleReport } from './read-module.ts';

const importMs = 30_000;
/** Polling also sees editors that save by renaming, and files on network drives. */
const pollMs = 250;

/** Whether a file is named like a module of JavaScript or TypeScript. */
export const isModuleFile = (file: string): boolean => /\.[cm]?[jt]sx?$/.test(file);

export class ModuleFile implements MachineSource {
  readonly #file: string;
  #machines: ReadonlyMap<string, OwnMachine> = new Map();
  /** Why the last reading failed. */
  #error: string | undefined;
  #files: readonly string[] = [];
  #onRead: (() => void) | undefined;
  #reading: AbortController | undefined;

  constructor(file: string) {
    this.#file = file;
  }

  /** The machines of the last reading that succeeded. */
  machines(): ReadonlyMap<string, OwnMachine> {
    return this.#machines;
  }

  /** Why the last reading failed, if it did. */
  get error(): string | undefined {
    return this.#error === undefined ? undefined : `${this.#file}: ${this.#error}`;
  }

  notices(): readonly string[] {
    return this.error === undefined ? [] : [`${this.error}\nThe page shows the last version that could be read.`];
  }

  /** Imports the module. A reading that is still under way is given up. */
  async read(): Promise<void> {
    this.#reading?.abort();
    const { signal } = (this.#reading = new AbortController());
    const { machines, error, files } = await importedElsewhere(resolve(this.#file), signal);
    if (signal.aborted) return;
    const isEmpty = machines?.length === 0;
    this.#error = isEmpty ? 'it exports no XState 5 machine. Export the result of createMachine.' : error;
    if (machines !== undefined && !isEmpty) {
      this.#machines = new Map(machines.map(([name, outline]) => [machineName(name), ownMachine(name, outline)]));
    }
    // A failed reading may have stopped before it came to the file that is being mended.
    this.#setFiles([...new Set([resolve(this.#file), ...files, ...(error === undefined ? [] : this.#files)])]);
    this.#onRead?.();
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
    const added = this.#onRead === undefined ? [] : files.filter((file) => !this.#files.includes(file));
    for (const file of this.#files) if (!files.includes(file)) unwatchFile(file, this.#changed);
    for (const file of added) watchFile(file, { interval: pollMs }, this.#changed);
    this.#files = files;
  }
}

function importedElsewhere(file: string, signal: AbortSignal): Promise<ModuleReport> {
  // With this option Node also runs enums and namespaces, and version 22 runs TypeScript at all.
  const typeScript = ['--experimental-transform-types'].filter((flag) => process.allowedNodeEnvironmentFlags.has(flag));
  const child = fork(new URL(`./read-module${extname(import.meta.url)}`, import.meta.url), [file], {
    execArgv: [...typeScript, '--no-warnings'],
    stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
    killSignal: 'SIGKILL',
    timeout: importMs,
    signal,
  });
  return new Promise<ModuleReport>((done) => {
    child.once('message', (report) => done(report as ModuleReport));
    child.on('error', ({ message }) => done({ error: message, files: [] }));
    child.once('close', (code) => {
      const late = `its import took more than ${importMs / 1_000} s.`;
      done({
        error: code === null ? late : `it ended the process while it was imported (exit code ${code}).`,
        files: [],
      });
    });
  }).finally(() => child.kill('SIGKILL'));
}
