/** Files in memory, for a server that keeps nothing, and for tests. @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { FileStorage, KeptFile, NewFile } from './storage.ts';

interface Held extends Pick<NewFile, 'account' | 'day'> {
  readonly content: Buffer;
}

/** Keeps files until the process ends.
 *  @param maxBytes of all files together
 *  @example
 *  const storage = memoryFiles(1_000_000);
 *  await storage.room?.(); // 1_000_000
 *  @public */
export function memoryFiles(maxBytes = 67_108_864): FileStorage {
  const files = new Map<string, Held>();
  /** The bytes received of unfinished uploads. */
  let arrived = 0;
  const room = (): number =>
    [...files.values()].reduce((left, { content }) => left - content.length, maxBytes - arrived);
  const removeWhere = (isGone: (file: Held) => boolean): void => {
    for (const [id, file] of files) if (isGone(file)) files.delete(id);
  };
  return {
    async write({ id, account, day, size }, content) {
      if (size > room()) throw Object.assign(new Error('there is no room in memory'), { code: 'ENOSPC' });
      const pieces: Uint8Array[] = [];
      let bytes = 0;
      try {
        for await (const piece of content) {
          pieces.push(piece);
          bytes += piece.length;
          arrived += piece.length;
        }
        files.set(id, { account, day, content: Buffer.concat(pieces) });
      } finally {
        arrived -= bytes;
      }
    },
    async find(id): Promise<KeptFile | undefined> {
      const content = files.get(id)?.content;
      return content && { size: content.length, read: (first, last) => only(content.subarray(first, last + 1)) };
    },
    ownerOf: async (id) => files.get(id)?.account,
    remove: async (id) => void files.delete(id),
    async forget(account: BareJid) {
      removeWhere((file) => file.account === account);
    },
    async tidy(day) {
      removeWhere((file) => file.day <= day);
    },
    room: async () => room(),
  };
}

async function* only(piece: Uint8Array): AsyncGenerator<Uint8Array> {
  if (piece.length > 0) yield piece;
}
