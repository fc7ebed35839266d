/** The notes of homes, in the memory of a process that outlives them. @module */
import type { Note, NoteRequest } from '../../core/shards.ts';

/** @internal */
export const isForNotes = (request: { readonly op: string }): request is NoteRequest => request.op.startsWith('note.');

/** @internal */
export class MemoryNotes {
  readonly #shards = new Map<number, Map<string, Note>>();

  perform(request: NoteRequest): readonly Note[] | null {
    const notes = this.#shards.get(request.shard) ?? new Map<string, Note>();
    this.#shards.set(request.shard, notes);
    if (request.op === 'note.list') return [...notes.values()];
    const { owner, key } = request;
    if (request.op === 'note.write') notes.set(`${owner} ${key}`, { owner, key, text: request.text });
    else notes.delete(`${owner} ${key}`);
    return null;
  }
}
