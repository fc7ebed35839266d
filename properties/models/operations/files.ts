/** The step of the operation that deletes a file. Not here: the other steps (operations.ts). @module */
import type { Random } from '../../random/world/random.ts';
import { ROMEO } from '../cast.ts';
import { slotFor, statusOf } from '../uploads.ts';
import type { State } from './state.ts';

/** Romeo uploads two files. The one that is deleted is gone for good, and the other stays. */
export async function deleteFile(state: State, name: string, random: Random): Promise<void> {
  const session = await state.logIn(`${ROMEO}/camera`);
  const [deleted, kept] = [await slotFor(state, session), await slotFor(state, session)];
  await state.leave(session);
  const expect = async (words: string, request: string, status: string): Promise<void> =>
    state.run.expect('the status', await statusOf(state, words, request, random), status);
  for (const { put } of [deleted, kept]) await expect('Romeo uploads a file', put, '201');
  for (const isDeleted of [true, false])
    state.run.expect<unknown>('deleted', (await state.operate(name, { url: deleted.url }))?.['isDeleted'], isDeleted);
  await expect('Romeo uploads the deleted file again', deleted.put, '403');
  await expect('somebody asks for the deleted file', deleted.get, '404');
  await expect('somebody asks for the other file', kept.get, '200');
}
