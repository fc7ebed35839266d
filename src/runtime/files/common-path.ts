/** The files of several domains below one path. An address names no domain there, and `Host` can't tell: a proxy may
 *  give all domains one host, and a domain may have had the path before it came to this server. @module */
import type { IncomingMessage } from 'node:http';
import type { FileHandler } from './handler.ts';

/** Answers requests for files. */
export type FileRoutes = Pick<FileHandler, 'serves' | 'answer'>;

/** Passes each request to the handler that has its slot or its file.
 *  @param first is asked first, and answers for a file that none has */
export const commonPathOf = (first: FileHandler, others: readonly FileHandler[]): FileRoutes => ({
  serves: (path) => first.serves(path),
  answer(request, response, path, proceed) {
    if (!first.serves(path)) return false;
    void ownerOf([first, ...others], request, path).then((owner = first) =>
      owner.answer(request, response, path, proceed),
    );
    return true;
  },
});

/** A handler whose storage fails may have the file, so it answers unless another has it. */
async function ownerOf(
  handlers: readonly FileHandler[],
  request: IncomingMessage,
  path: string,
): Promise<FileHandler | undefined> {
  let failed: FileHandler | undefined;
  for (const handler of handlers) {
    try {
      if (await handler.owns(request, path)) return handler;
    } catch {
      failed ??= handler;
    }
  }
  return failed;
}
