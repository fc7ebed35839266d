/** Deletes uploaded files: one by its address, or those of a message. Not here: the storage and the quota
 *  (src/runtime/files). @module */
import type { Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { dayOf } from '../../core/modules/features/upload/upload-token.ts';
import { BackendError } from '../calls/backend-error.ts';
import { boolean, object, text } from '../calls/schema.ts';
import { operation, type Context } from './operation.ts';

/** An id is secret and unique, so scheme and host don't matter: a server has several, and `aesgcm:` is one (XEP-0454).
 *  JSON may escape a slash. */
const idsIn = (addresses: string): readonly string[] =>
  (addresses.match(/(?<=\/)\w+(?=\\?\/)/g) ?? []).filter((segment) => dayOf(segment) !== undefined);

/** The ids of the files that a message links to anywhere, but in a quotation of another (XEP-0393 §6.1.3). */
export const filesIn = (node: Element | string): readonly string[] =>
  typeof node === 'string'
    ? idsIn(node.replace(/^>.*/gm, ''))
    : [...Object.values(node.attrs).map(String), ...node.children].flatMap(filesIn);

/** Asks all nodes, since each may have a disk of its own.
 *  @param owner if given, the files of others stay
 *  @returns how many files were deleted
 *  @throws (rejects) BackendError if a node that may have one has not answered */
export async function deleteFiles({ askNodes }: Context, ids: ReadonlySet<string>, owner?: BareJid): Promise<number> {
  if (ids.size === 0) return 0;
  const { answers, silent } = await askNodes('files.delete', { ids: [...ids], owner });
  const deleted = new Set([...answers.values()].flat()).size;
  if (deleted === ids.size || silent.length === 0) return deleted;
  throw new BackendError('service-unavailable', `A file may be left on ${silent.join(', ')}. Repeat the request.`);
}

export const fileOperations = {
  delete: operation({
    title: 'Delete a file',
    description:
      "Deletes an uploaded file, whoever has uploaded it, and frees its part of that account's quota. Messages keep "
      + 'their links to it. It can be repeated.',
    scope: 'files:delete',
    writes: true,
    isDestructive: true,
    input: object({ url: text('The address of the file.', { minLength: 1 }) }),
    output: object({ isDeleted: boolean('False if this server had no such file.') }),
    async run(context, { url }) {
      if (context.config().files?.enabled !== true)
        throw new BackendError('feature-not-implemented', 'Files are off (files.enabled).');
      const id = idsIn(URL.parse(url)?.pathname ?? '').at(-1);
      if (id === undefined) throw new BackendError('bad-request', '"url" is not the address of an uploaded file.');
      return { isDeleted: (await deleteFiles(context, new Set([id]))) > 0 };
    },
  }),
};
