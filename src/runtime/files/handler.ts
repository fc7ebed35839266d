/** The HTTP handler for files: it routes requests to uploads and downloads, and removes old files. Spec: XEP-0363 §7,
 *  §8. Not here: uploads (uploads.ts), downloads (download.ts), where files are kept (storage.ts). @module */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { filesOf } from '../../core/config/config.ts';
import type { FilesConfig } from '../../core/config/config.ts';
import { dayMs, dayOf, SlotTokens } from '../../core/modules/features/upload/upload-token.ts';
import { lastGoneDay } from '../../core/modules/features/upload/upload-usage.ts';
import type { Allowance } from '../../core/modules/features/upload/upload-usage.ts';
import type { Store } from '../../core/store/store.ts';
import type { Log } from '../log.ts';
import type { Metrics } from '../driver/metrics.ts';
import { preflightHeaders, refuse } from './answers.ts';
import { sendFile } from './download.ts';
import type { FileStorage } from './storage.ts';
import { Uploads } from './uploads.ts';
import type { FileKey } from './uploads.ts';

/** How files are served: with the limits that the core has in `files`, and the `secret` that it has.
 *  @public */
export interface FilesOptions extends Pick<FilesConfig, 'maxBytes' | 'accountBytes' | 'time'> {
  readonly storage: FileStorage;
  readonly secret: string;
  /** Where addresses of files begin; `/files` unless given. */
  readonly path?: string;
  /** A second path of the same files, so that their addresses outlast a domain's move from one server to another.
   *  @internal */
  readonly formerPath?: string | undefined;
}

/** The dependencies of the handler. */
interface Dependencies {
  readonly store: Store;
  readonly log: Log;
  readonly metrics?: Metrics;
  readonly clock?: () => number;
  /** The time by which files expire; `clock` unless given. */
  readonly expiryTime?: () => number;
}

/** The interval between two removals of old files. */
const tidyMs = 3_600_000;

/** Handles HTTP requests for files.
 *  @example
 *  const handler = new FileHandler({ storage: memoryFiles(), secret }, { store, log });
 *  createServer((request, response) => handler.answer(request, response) || response.writeHead(404).end()); */
export class FileHandler {
  readonly #storage: FileStorage;
  readonly #allowance: Allowance;
  readonly #paths: readonly string[];
  readonly #dependencies: Dependencies;
  readonly #clock: () => number;
  readonly #uploads: Uploads;
  readonly #forgetting = new Set<Promise<void>>();
  readonly #timer: NodeJS.Timeout;
  readonly #stop = new AbortController();

  constructor(options: FilesOptions, dependencies: Dependencies) {
    const { storage, secret, path = '/files', formerPath, ...limits } = options;
    this.#storage = storage;
    this.#allowance = filesOf(limits);
    this.#paths = formerPath === undefined ? [path] : [path, formerPath];
    this.#dependencies = dependencies;
    this.#clock = dependencies.clock ?? Date.now;
    this.#uploads = new Uploads({
      ...dependencies,
      storage,
      tokens: new SlotTokens(secret),
      allowance: this.#allowance,
      clock: this.#clock,
    });
    this.#timer = setInterval(() => void this.tidy(), tidyMs).unref();
    void this.tidy();
  }

  /** Answers a request for a file.
   *  @param path of the request
   *  @param proceed tells a client that waits for it to send the body (RFC 9110 §10.1.1)
   *  @returns false, with nothing done, when the request is for something else */
  answer(request: IncomingMessage, response: ServerResponse, path: string, proceed?: () => void): boolean {
    const file = this.#fileAt(path);
    if (file === undefined) return false;
    this.#answer(request, response, file, proceed).catch((error: unknown) => {
      if (response.headersSent || response.destroyed) return void response.destroy();
      this.#dependencies.log.error({ err: error }, 'a file could not be served');
      refuse(request, response, 500, 'The server has failed. Try again later.', true);
    });
    return true;
  }

  /** Whether a path is the address of a file. */
  serves(path: string): boolean {
    return this.#fileAt(path) !== undefined;
  }

  /** Whether a request is for a file of this handler: an upload to one of its slots, or a file that it has. */
  async owns(request: IncomingMessage, path: string): Promise<boolean> {
    const file = this.#fileAt(path);
    if (file === undefined) return false;
    if (request.method === 'PUT') return this.#uploads.slotOf(request) !== undefined;
    return (await this.#storage.find(file.id, file.day)) !== undefined;
  }

  #fileAt(path: string): { readonly id: string; readonly day: number } | undefined {
    const start = this.#paths.find((each) => path.startsWith(`${each}/`));
    const [id = '', name, ...more] = start === undefined ? [] : path.slice(start.length + 1).split('/');
    const day = dayOf(id);
    return day === undefined || name === undefined || more.length > 0 ? undefined : { id, day };
  }

  /** See `deleteFile` of a server. */
  async delete(id: string, owner?: BareJid): Promise<boolean> {
    const day = dayOf(id);
    return day !== undefined && this.#uploads.delete({ id, day }, owner);
  }

  /** Removes the files of an account, and its uploads in progress. A stop waits until nobody can find them. */
  forget(account: BareJid): Promise<void> {
    const work = this.#forget(account).finally(() => this.#forgetting.delete(work));
    this.#forgetting.add(work);
    return work;
  }

  async #forget(account: BareJid): Promise<void> {
    await this.#uploads.breakOff(account);
    await this.#attempt(
      () => this.#storage.forget(account, this.#stop.signal),
      'the files of a removed account could not be removed',
    );
  }

  /** Removes the files that have expired. */
  tidy(): Promise<void> {
    const { expiryTime = this.#clock } = this.#dependencies;
    return this.#attempt(
      () => this.#storage.tidy(lastGoneDay(expiryTime(), this.#allowance.time), this.#stop.signal),
      'old files could not be removed',
    );
  }

  /** Aborts the transfers in progress, and accepts no more. */
  async stop(): Promise<void> {
    this.#stop.abort();
    clearInterval(this.#timer);
    await Promise.all([this.#uploads.breakOff(), ...this.#forgetting]);
  }

  async #answer(
    request: IncomingMessage,
    response: ServerResponse,
    file: FileKey,
    proceed?: () => void,
  ): Promise<void> {
    if (this.#stop.signal.aborted)
      return refuse(request, response, 503, 'The server is stopping. Try again later.', proceed === undefined);
    switch (request.method) {
      case 'OPTIONS':
        return void response.writeHead(204, preflightHeaders).end();
      case 'GET':
      case 'HEAD':
        return this.#sendFile(request, response, file);
      case 'PUT':
        return this.#uploads.take(request, response, file, proceed);
      default:
        return refuse(request, response, 405, 'This is the address of a file.', proceed === undefined, {
          Allow: preflightHeaders['Access-Control-Allow-Methods'],
        });
    }
  }

  async #sendFile(request: IncomingMessage, response: ServerResponse, { id, day }: FileKey): Promise<void> {
    const file = await this.#storage.find(id, day);
    if (file === undefined) return refuse(request, response, 404, 'There is no such file, or it was removed.');
    const leftMs = (day + 1) * dayMs + this.#allowance.time - this.#clock();
    return sendFile(request, response, file, {
      id,
      leftMs,
      moved: (bytes) => this.#dependencies.metrics?.moved('sent', bytes),
    });
  }

  async #attempt(work: () => Promise<unknown>, sentence: string): Promise<void> {
    try {
      await work();
    } catch (error) {
      this.#dependencies.log.error({ err: error }, sentence);
    }
  }
}
