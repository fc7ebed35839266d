/** The notes of a simulated store. Spec: src/core/store/shards.ts. @module */
import type { Note, NoteOperations } from '../../../src/core/store/shards.ts';
import type { StoreRequest } from '../../../src/core/store/store.ts';

type NoteRequest = StoreRequest<keyof NoteOperations>;

export const isForNotes = (request: { readonly op: string }): request is NoteRequest => request.op.startsWith('note.');

export class Notes {
  /** The notes, the newest first: a store may list them in any order. */
  all: readonly (Note & { readonly shard: number })[] = [];

  perform(request: NoteRequest): readonly Note[] | null {
    if (request.op === 'note.shards') throw new Error('no core asks for the shards');
    if (request.op === 'note.list') return this.all.filter(({ shard }) => shard === request.shard);
    const others = this.all.filter(
      ({ shard, owner, key }) => shard !== request.shard || owner !== request.owner || key !== request.key,
    );
    this.all = request.op === 'note.write' ? [request, ...others] : others;
    return null;
  }
}
