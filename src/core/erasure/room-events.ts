/** Erases a room's message from the events that wait for its subscribers. Spec: XEP-0424 §4, XEP-0425 §4. Not here: the
 *  room's own history and archive (../rooms/use-cases/erase.ts). @module */
import { parse, type Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Kernel } from '../kernel/kernel.ts';
import type { RoomErasure } from '../kernel/shard-request.ts';
import { messagesIn } from '../messages/content.ts';
import { tombstoneOf } from '../messages/meaning.ts';
import { childIn } from '../stanzas/stanza.ts';
import type { Task } from '../store/task.ts';
import { REDACTED } from '../watching/sealed.ts';
import { NS } from '../xml/namespaces.ts';
import { visitInInbox, visitInStore, type Visitor } from './waiting.ts';

/** Erases from the events that an account has in memory. */
export function eraseInInbox(kernel: Kernel, account: BareJid, erasure: RoomErasure): void {
  for (const stanzaId of erasure.stanzaIds) visitInInbox(kernel, account, stanzaId, eraserOf(erasure, stanzaId));
}

/** Erases from the stored events of all accounts, also of those that have unsubscribed since.
 *  @throws StoreFailure */
export function* eraseInStore(kernel: Kernel, erasure: RoomErasure): Task {
  const { room, stanzaIds } = erasure;
  for (const stanzaId of stanzaIds) yield* visitInStore(kernel, { room }, stanzaId, eraserOf(erasure, stanzaId));
}

/** Another message may quote the stanza id, so it must be the message's own. */
function eraserOf({ room, marks }: RoomErasure, stanzaId: string): Visitor {
  const wanted = parse(stanzaId);
  return (event) => {
    const said = saidIn(room, event);
    if (said === undefined) return undefined;
    const { own } = said;
    // A trace has no stanza ids, so its replay follows the store's search.
    if (own.attrs.id !== wanted.attrs.id && own.attrs.id !== REDACTED) return undefined;
    return eraseIn(event, said, marks);
  };
}

/** The message within an event, and the `<stanza-id/>` that its room has given it. */
export interface Said {
  readonly message: Element;
  readonly own: Element;
}

export function saidIn(room: BareJid, event: Element): Said | undefined {
  const [message] = event.attrs.from === room ? messagesIn(event) : [];
  const own = message?.getChildren('stanza-id', NS.stanzaIds).find(({ attrs }) => attrs.by === room);
  return message && own && { message, own };
}

/** Makes an event a tombstone, as a {@link Visitor} does. The first tombstone stays.
 *  @param marks as XML, what takes the place of the content */
export function eraseIn(event: Element, { message, own }: Said, marks: readonly string[]): ReturnType<Visitor> {
  if (childIn(message, 'retracted', NS.retraction)) return undefined;
  message.children = tombstoneOf(message, [own, ...marks.map((mark) => parse(mark))]).children;
  return event.children;
}
