/** The one storage of uploaded files: the primary has it, since a file is put through one worker and fetched through
 *  another, and a storage takes its directory or its memory to be nobody else's. Bytes travel piece by piece, each when
 *  the one before has been taken. @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { FileStorage, NewFile } from '../../runtime/files/storage.ts';
import type { Call } from './channel.ts';

/** What a worker asks of the primary's storage. */
export interface FileCalls {
  /** @param upload the number by which the primary asks for the content */
  writeFile(file: NewFile, upload: number): Promise<void>;
  sizeOfFile(id: string, day: number): Promise<number | undefined>;
  readFile(id: string, day: number, first: number, last: number): Promise<Uint8Array>;
  ownerOfFile(id: string, day: number): Promise<BareJid | undefined>;
  removeFile(id: string, day: number): Promise<void>;
  forgetFiles(account: BareJid): Promise<void>;
  tidyFiles(day: number): Promise<void>;
  roomForFiles(): Promise<number>;
}

/** What the primary asks of a worker that takes a file in. */
export interface UploadCalls {
  /** @returns undefined at the end */
  nextPiece(upload: number): Promise<Uint8Array | undefined>;
}

const pieceBytes = 262_144;

/** The storage in the primary. */
export class SharedFiles {
  readonly #storage: FileStorage;
  #tidied = Promise.resolve();

  constructor(storage: FileStorage) {
    this.#storage = storage;
  }

  /** Serves one worker. When the worker dies its uploads break off, and nothing is left of them. */
  serve(call: Call<UploadCalls>): FileCalls {
    const storage = this.#storage;
    return {
      writeFile: (file, upload) =>
        storage.write(
          file,
          piecesOf(() => call('nextPiece', upload)),
        ),
      sizeOfFile: async (id, day) => (await storage.find(id, day))?.size,
      async readFile(id, day, first, last) {
        const file = await storage.find(id, day);
        if (file === undefined) throw new Error('the file has been removed');
        const pieces = [];
        for await (const piece of file.read(first, last)) pieces.push(Buffer.from(piece));
        return Buffer.concat(pieces);
      },
      ownerOfFile: async (id, day) => storage.ownerOf?.(id, day),
      removeFile: async (id, day) => storage.remove?.(id, day),
      forgetFiles: (account) => storage.forget(account),
      // All workers ask at the same time, and each would miss what another has just removed.
      tidyFiles: (day) => (this.#tidied = this.#tidied.catch(() => {}).then(() => storage.tidy(day))),
      roomForFiles: async () => storage.room?.() ?? Infinity,
    };
  }
}

async function* piecesOf(next: () => Promise<Uint8Array | undefined>): AsyncGenerator<Uint8Array> {
  for (let piece = await next(); piece !== undefined; piece = await next()) yield piece;
}

interface Upload {
  readonly pieces: AsyncIterator<Uint8Array, undefined>;
  last?: Promise<IteratorResult<Uint8Array, undefined>>;
}

/** The storage in a worker. */
export function remoteFiles(call: Call<FileCalls>): FileStorage & UploadCalls {
  const uploads = new Map<number, Upload>();
  let count = 0;
  async function* partOf(id: string, day: number, first: number, last: number): AsyncGenerator<Uint8Array> {
    for (let at = first; at <= last; at += pieceBytes)
      yield await call('readFile', id, day, at, Math.min(last, at + pieceBytes - 1));
  }
  return {
    async write(file, content) {
      const upload: Upload = { pieces: content[Symbol.asyncIterator]() };
      const number = (count += 1);
      uploads.set(number, upload);
      try {
        await call('writeFile', file, number);
      } finally {
        uploads.delete(number);
        // Where the content has failed, the answer to the client depends on the error itself, which a copy from the
        // primary can't stand for.
        await upload.last;
        await upload.pieces.return?.();
      }
    },
    async nextPiece(number) {
      const upload = uploads.get(number);
      return upload && (await (upload.last = upload.pieces.next())).value;
    },
    async find(id, day) {
      const size = await call('sizeOfFile', id, day);
      return size === undefined ? undefined : { size, read: (first, last) => partOf(id, day, first, last) };
    },
    ownerOf: (id, day) => call('ownerOfFile', id, day),
    remove: (id, day) => call('removeFile', id, day),
    forget: (account) => call('forgetFiles', account),
    tidy: (day) => call('tidyFiles', day),
    room: () => call('roomForFiles'),
  };
}
