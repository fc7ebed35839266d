/** Clears a text from what a room replays: its archive, its history and its subject. Spec: XEP-0424 §4, XEP-0425 §4.
 *  Not here: the order, and the other places (../../erasure/places.ts). @module */
import { parse, type Element } from 'ltx';
import type { OwnCopies } from '../../erasure/places.ts';
import { tombstoneOf } from '../../../messages/meaning.ts';
import { noteChange } from '../state/lifecycle.ts';
import type { Room } from '../state/room.ts';
import { numberOf } from './archive.ts';
import { childIn } from '../../../stanzas/stanza.ts';
import { ask, type Task } from '../../../store/task.ts';
import { NS } from '../../../xml/namespaces.ts';
import { serialize } from '../../../xml/writer.ts';

/** The versions of a message in their room. */
interface Versions {
  readonly room: Room;
  /** Their stanza ids. That of the message which the request names is the last. */
  readonly ids: readonly string[];
  /** By stanza id, the messages that have been read from the archive already. */
  readonly archived: ReadonlyMap<string, Element>;
  /** What the archive shows instead of the text. */
  readonly marks: readonly Element[];
  /** One of them has set the subject. */
  readonly isSubject: boolean;
}

export const ownCopiesOf = (versions: Versions): OwnCopies => ({
  clearArchive: () => clearArchive(versions),
  clearHistory: () => clearHistory(versions),
  clearSubject: () => clearSubject(versions),
});

/** The first tombstone stays, so that an author can't hide that a moderator has removed the message. */
function* clearArchive({ room, ids, archived, marks }: Versions): Task {
  const owner = room.jid.bare;
  function* read(number: number): Task<Element | undefined> {
    const page = yield* ask({ op: 'archive.read', owner, ids: [number], isLast: false, limit: 1, maxLength: 1 });
    return page?.messages.map(({ xml }) => parse(xml))[0];
  }
  for (const id of ids) {
    const number = yield* numberOf(room, id);
    if (number === undefined) continue;
    const message = archived.get(id) ?? (yield* read(number));
    if (message === undefined || childIn(message, 'retracted', NS.retraction) !== undefined) continue;
    yield* ask({ op: 'archive.replace', owner, id: number, xml: serialize(tombstoneOf(message, marks)) });
  }
}

function clearHistory({ room, ids }: Versions): void {
  for (const id of ids) room.history.forget(id);
}

function clearSubject({ room, isSubject }: Versions): void {
  if (!isSubject) return;
  room.subject = undefined;
  noteChange(room);
}
