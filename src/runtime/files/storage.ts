/** The interface of a storage for the files that people send each other. Yours may keep them on another disk, or
 *  elsewhere. Not here: the two that there are (disk.ts, memory.ts), who may put and get what (handler.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';

/** A file on its way in.
 *  @public */
export interface NewFile {
  /** The file's id: 36 letters and digits, and a secret: whoever knows them can read the file. */
  readonly id: string;
  /** The day that the file belongs to, counted from 1970-01-01 (UTC). */
  readonly day: number;
  readonly account: BareJid;
  /** The file's size in bytes; exactly so many arrive. */
  readonly size: number;
  /** The file's name and media type, as the client has said them; the type may be empty. */
  readonly name: string;
  readonly type: string;
}

/** A file that is there.
 *  @public */
export interface KeptFile {
  readonly size: number;
  /** Reads a part of the file. Each piece is done with when the next one is asked for: it may be the same memory.
   *  @param first the first byte, from 0
   *  @param last the last one, which is included; less than `first` for nothing */
  read(first: number, last: number): AsyncIterable<Uint8Array>;
}

/** Keeps files. {@link diskFiles} and {@link memoryFiles} make one.
 *  @example
 *  const storage: FileStorage = memoryFiles();
 *  await storage.find('none of this name', 0); // undefined
 *  @public */
export interface FileStorage {
  /** Takes a file in: it can be found when this resolves, and nothing is left of it when this rejects. An error with
   *  the `code` `ENOSPC` says that it has no room for it. Of one `id` several attempts may be under way, when a client
   *  has lost one of them.
   *  @param content in pieces, which belong to the storage; it rejects when the upload breaks off */
  write(file: NewFile, content: AsyncIterable<Uint8Array>): Promise<void>;
  /** @returns undefined when there is no such file */
  find(id: string, day: number): Promise<KeptFile | undefined>;
  /** The account that has uploaded a file which `find` has found; undefined if it is gone. */
  ownerOf?(id: string, day: number): Promise<BareJid | undefined>;
  /** Removes one file, if it is there. `deleteFile` of a server needs this and `ownerOf`. */
  remove?(id: string, day: number): Promise<void>;
  /** Removes all files of an account.
   *  @param stop once it is aborted, the storage may leave files that nobody can find to its next `tidy` */
  forget(account: BareJid, stop?: AbortSignal): Promise<void>;
  /** Removes the files of a day and of those before it, without keeping others from their work.
   *  @param stop once it is aborted, the storage should leave the rest to the next call */
  tidy(day: number, stop?: AbortSignal): Promise<void>;
  /** The free space in bytes. Without this method, space is not checked before an upload. */
  room?(): Promise<number>;
}
