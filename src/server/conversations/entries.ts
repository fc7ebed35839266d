/** The entries of a conversation as applications get them. A correction of no message of its sender is a new message,
 *  as clients show it, and such a retraction is nothing. Spec: XEP-0308 §3, XEP-0424 §5. Not here: the check
 *  (originals.ts), what follows from the entries (summary.ts). @module */
import type { ArchiveIds } from '../../core/archive/ids.ts';
import type { ChatEdit } from '../../core/application/chat-event.ts';
import type { ArchiveQuery } from '../../core/store/archive-operations.ts';
import { isOfRoom, scan, type Archives, type Conversation, type Unchecked } from './archived.ts';
import { isEdit, Originals, type Edited } from './originals.ts';

/** Corrections and retractions have `edited`, and no others. */
export type Entry = Unchecked & { readonly edited?: Edited };

/** The most entries that one request goes through in a conversation. In a large room most entries are markers. */
export const mostScanned = 25_000;

/** The entries of a conversation, the newest first. */
export async function* entriesOf(
  archives: Archives,
  range: Conversation & Pick<ArchiveQuery, 'before'>,
): AsyncGenerator<Entry> {
  let originals: Originals | undefined;
  for await (const entry of scan(archives.store, range)) {
    if (!isEdit(entry) || entry.kind === 'tombstone') {
      yield entry;
      continue;
    }
    const edited = await (originals ??= new Originals(archives, range.owner)).of(entry);
    const kind = entry.kind === 'correction' ? 'message' : entry.kind === 'custom' ? 'custom' : 'other';
    yield edited === undefined ? { ...entry, kind, target: undefined } : { ...entry, edited };
  }
}

/** The members by which an edit names its message. */
export function editOf(edit: Unchecked, { named, original }: Edited, ids: ArchiveIds): ChatEdit {
  const { kind, target = '' } = edit;
  const retracts = isOfRoom(edit) ? ids.idOfMessage(named) : target;
  return { ...(kind === 'retraction' ? { retracts } : { replaces: target }), original: ids.idOfMessage(original) };
}
