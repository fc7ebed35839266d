/** The events of rooms between cores: those that another home sends, and those that a former core has left. Spec:
 *  THEOREMS T15. Not here: their delivery (../rooms/subscriptions). @module */
import type { Kernel } from '../kernel/kernel.ts';
import type { Notes } from '../kernel/notes.ts';
import type { RoomEventsNote, ShardRequest } from '../kernel/shard-request.ts';
import { eventNotesOf } from '../messages/unreceived.ts';
import { roomsOf } from '../modules/rooms/service.ts';
import { publicationOf } from '../modules/rooms/subscriptions/publication.ts';
import type { Note } from '../store/shards.ts';
import type { Jid } from '../stanzas/jid.ts';
import type { Task } from '../store/task.ts';
import { unpack } from '../xml/packed.ts';

/** The room's home removes its note upon the answer, so that waits for the subscriber's own note. */
export function eventCopier(kernel: Kernel, { room, id, author, stanza }: ShardRequest<'event.copy'>) {
  const copy = roomsOf(kernel)?.events.copier(publicationOf(room, id, unpack(stanza)), author);
  return ([to, ...inRoom]: readonly Jid[]): Task | undefined => {
    if (to === undefined) return undefined;
    const isNoted = eventNotesOf(kernel).has(to.bare, room);
    const [task] = copy?.([[to, ...inRoom]]) ?? [];
    return task ?? (isNoted ? undefined : kernel.untilStored());
  };
}

/** Carries out a former core's notes about events, and takes them out of `left`.
 *  @throws StoreFailure */
export function* recoverEvents(kernel: Kernel, notes: Notes, left: Set<Note>, found: readonly Note[]): Task {
  const all = found.map((note) => ({ note, content: JSON.parse(note.text) as RoomEventsNote }));
  function* recover({ note, content }: (typeof all)[number]): Task {
    yield* roomsOf(kernel)?.events.recovery.recover(note.owner, content) ?? [];
    notes.settle(note);
    left.delete(note);
  }
  // What an inbox had is older than what its room was about to hand over.
  yield* kernel.all(all.filter(({ note, content }) => note.owner !== content.room).map(recover));
  yield* kernel.all(all.filter(({ note, content }) => note.owner === content.room).map(recover));
}
