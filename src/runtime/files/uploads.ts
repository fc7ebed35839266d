/** Uploads: takes a file in where a slot says so, as long as there is room for it. Spec: XEP-0363 §7, RFC 9110 §10.1.1.
 *  Not here: slots (src/core/modules/features/upload/upload.ts), where files are kept (storage.ts). @module */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Slot, SlotTokens } from '../../core/modules/features/upload/upload-token.ts';
import type { Allowance } from '../../core/modules/features/upload/upload-usage.ts';
import type { Store } from '../../core/store/store.ts';
import type { Log } from '../log.ts';
import type { Metrics } from '../driver/metrics.ts';
import { corsHeaders, refuse } from './answers.ts';
import { Pace } from './pace.ts';
import type { FileStorage } from './storage.ts';
import { mostUploads, reservationMs, Usage } from './usage.ts';

/** The period in which an upload must make progress (pace.ts). */
const paceMs = 60_000;

/** The dependencies of uploads. */
export interface UploadDependencies {
  readonly storage: FileStorage;
  readonly tokens: SlotTokens;
  readonly allowance: Allowance;
  readonly store: Store;
  readonly log: Log;
  readonly metrics?: Metrics;
  readonly clock: () => number;
}

/** The key of a stored file. */
export interface FileKey {
  readonly id: string;
  readonly day: number;
}

/** Why a file isn't taken. */
interface Fault {
  readonly status: number;
  readonly sentence: string;
  readonly fields?: Readonly<Record<string, string>>;
  /** The upload had begun. */
  readonly isBroken?: boolean;
}

const stranger: Fault = {
  status: 401,
  sentence: 'An upload needs the header field that came with its address.',
  fields: { 'WWW-Authenticate': 'Bearer' },
};
const noRoom: Fault = { status: 507, sentence: 'The server has no room for the file.' };

/** An upload that is under way. */
interface Running {
  readonly slot: Slot;
  readonly day: number;
  readonly request: IncomingMessage;
  /** Bytes that are yet to come. */
  left: number;
  /** Settles when the upload has ended and is cleaned up. */
  ended: Promise<void>;
}

/** The uploads that are under way. */
export class Uploads {
  readonly #dependencies: UploadDependencies;
  readonly #usage: Usage;
  readonly #running = new Map<string, Running>();

  constructor(dependencies: UploadDependencies) {
    this.#dependencies = dependencies;
    this.#usage = new Usage(dependencies.store, dependencies.allowance, dependencies.clock);
  }

  /** Aborts the uploads of an account, or all, and waits until they are cleaned up. */
  async breakOff(account?: BareJid): Promise<void> {
    const running = [...this.#running.values()].filter(({ slot }) => account === undefined || slot.account === account);
    for (const { request } of running) request.destroy();
    await Promise.all(running.map(({ ended }) => ended));
  }

  /** Deletes a file, and gives its bytes back to its account. The file goes last, so a repetition finishes the work. */
  async delete({ id, day }: FileKey, owner?: BareJid): Promise<boolean> {
    const { storage } = this.#dependencies;
    if (!storage.ownerOf || !storage.remove) throw new TypeError('the storage of files lacks ownerOf or remove');
    const file = await storage.find(id, day);
    if (file === undefined) return false;
    const account = await storage.ownerOf(id, day);
    if (owner !== undefined && account !== owner) return false;
    if (account !== undefined) await this.#usage.remove({ id, account, size: file.size, day });
    await storage.remove(id, day);
    return true;
  }

  /** The slot whose token a request carries; undefined unless this server has signed it. */
  slotOf({ headers }: IncomingMessage): Slot | undefined {
    return this.#dependencies.tokens.read(/^Bearer +([^ ]+) *$/i.exec(headers.authorization ?? '')?.[1] ?? '');
  }

  /** Takes a file, and answers.
   *  @param proceed tells a client that waits for it to send the body */
  async take(
    request: IncomingMessage,
    response: ServerResponse,
    { id, day }: FileKey,
    proceed?: () => void,
  ): Promise<void> {
    const slot = this.slotOf(request);
    const outcome =
      slot?.id === id
        ? this.#begin({ slot, day, request, left: slot.size, ended: Promise.resolve() }, proceed)
        : stranger;
    const fault = await outcome;
    if (fault === undefined) {
      this.#dependencies.metrics?.upload('kept');
      return void response.writeHead(201, { ...corsHeaders, 'Content-Length': 0 }).end();
    }
    const { status, sentence, isBroken = false, fields } = fault;
    this.#dependencies.metrics?.upload(isBroken ? 'broken' : 'refused');
    if (!response.destroyed) refuse(request, response, status, sentence, isBroken || proceed === undefined, fields);
  }

  /** Goes on with an upload whose client may make it. */
  #begin(running: Running, proceed?: () => void): Promise<Fault | undefined> {
    const { id } = running.slot;
    const before = this.#running.get(id);
    this.#running.set(id, running);
    const work = async (): Promise<Fault | undefined> => {
      // The client has given up that attempt, or it wouldn't make another.
      before?.request.destroy();
      await before?.ended;
      const refusal = this.#refusalOf(running) ?? (await this.#lack(running));
      if (refusal !== undefined) return refusal;
      proceed?.();
      return this.#keep(running);
    };
    const outcome = work().finally(() => {
      if (this.#running.get(id) === running) this.#running.delete(id);
    });
    running.ended = outcome.then(
      () => {},
      () => {},
    );
    return outcome;
  }

  /** The fault of a request, if it has one. Its content type may be another than was announced: what is told to
   *  browsers is decided already, and some clients encrypt a file between the two. */
  #refusalOf({ slot: { size, until }, request }: Running): Fault | undefined {
    if (this.#dependencies.clock() > until)
      return { status: 403, sentence: 'The address for the upload has expired. Send the file again.' };
    const length = lengthOf(request);
    if (length === undefined || length === size) return undefined;
    return {
      status: length > size ? 413 : 400,
      sentence: `The file was announced with ${size} bytes, and has ${length}.`,
    };
  }

  /** Checks the free space and the account's quota. If both suffice, the file is counted. */
  async #lack({ slot: { id, size, account, generation }, day, request }: Running): Promise<Fault | undefined> {
    if ((await this.#dependencies.storage.find(id, day)) !== undefined)
      return { status: 409, sentence: 'The file is there already.' };
    const others = [...this.#running.values()].filter((running) => running.request !== request);
    const room = (await this.#dependencies.storage.room?.()) ?? Infinity;
    if (size > others.reduce((rest, { left }) => rest - left, room)) {
      this.#dependencies.log.warn({ bytes: size }, 'a file was refused because there is too little room for it');
      return noRoom;
    }
    const refusal = await this.#usage.reserve({ id, account, size, day }, generation);
    if (refusal === 'no account') return { status: 403, sentence: 'There is no such account.' };
    if (refusal === 'disabled') return { status: 403, sentence: 'The account is disabled.' };
    if (refusal === 'deleted') return { status: 403, sentence: 'The file has been deleted.' };
    if (refusal === 'busy')
      return { status: 429, sentence: `You have ${mostUploads} uploads under way. Try again later.` };
    return (
      refusal && {
        status: 507,
        sentence:
          'Your files take up all the space that you have. '
          + `The maximum is ${this.#dependencies.allowance.accountBytes} bytes.`,
      }
    );
  }

  /** Writes a file to the storage. */
  async #keep(running: Running): Promise<Fault | undefined> {
    const {
      slot: { id, account, size, name, type },
      day,
      request,
    } = running;
    const { log, metrics, storage, clock } = this.#dependencies;
    const file = { id, account, size, day };
    const logFailure = (err: unknown): void => log.error({ err }, 'the bytes of an upload could not be counted');
    let renewedAt = clock();
    const pace = new Pace(paceMs, () => request.destroy());
    const content = exactly(request, size, (bytes) => {
      running.left -= bytes;
      pace.moved(bytes);
      metrics?.moved('received', bytes);
      if (clock() - renewedAt < reservationMs / 2) return;
      renewedAt = clock();
      this.#usage.renew(file).catch(logFailure);
    });
    try {
      await storage.write({ ...file, name, type }, content);
      await this.#usage.settle(file, 'kept').catch(logFailure);
      log.debug({ account, bytes: size }, 'a file was uploaded');
      return undefined;
    } catch (error) {
      await this.#usage.settle(file, 'failed').catch(logFailure);
      return this.#faultOf(error, request);
    } finally {
      pace.stop();
    }
  }

  #faultOf(error: unknown, request: IncomingMessage): Fault {
    const { log } = this.#dependencies;
    if (error instanceof WrongSize)
      return { status: error.isMore ? 413 : 400, sentence: error.message, isBroken: true };
    if (['ENOSPC', 'EDQUOT'].includes((error as NodeJS.ErrnoException).code ?? '')) {
      log.warn({ err: error }, 'a file could not be written because there is no room for it');
      return { ...noRoom, isBroken: true };
    }
    if (request.destroyed && !request.complete) log.debug({ err: error }, 'an upload broke off');
    else log.error({ err: error }, 'a file could not be written');
    return { status: 500, sentence: 'The server could not keep the file. Try again later.', isBroken: true };
  }
}

/** The length of a body; undefined when only its end will tell. */
function lengthOf({ headers }: IncomingMessage): number | undefined {
  return headers['transfer-encoding'] === undefined ? Number(headers['content-length'] ?? 0) : undefined;
}

/** The body was longer or shorter than announced. */
class WrongSize extends Error {
  readonly isMore: boolean;

  constructor(size: number, isMore: boolean) {
    super(`The file was announced with ${size} bytes, and has ${isMore ? 'more' : 'fewer'}.`);
    this.isMore = isMore;
  }
}

/** The body of a request, as long as it has the length that it may have. What is left of it can still be read, and the
 *  request be answered. */
async function* exactly(
  request: IncomingMessage,
  size: number,
  moved: (bytes: number) => void,
): AsyncGenerator<Uint8Array> {
  let left = size;
  for await (const piece of request.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
    left -= piece.length;
    if (left < 0) break;
    moved(piece.length);
    yield piece;
  }
  if (left !== 0) throw new WrongSize(size, left < 0);
}
