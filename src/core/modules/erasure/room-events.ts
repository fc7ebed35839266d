/** Erases a room's message from the stanzas that carry it: the events for its subscribers, and the copies for its
 *  occupants. Spec: XEP-0424 §4, XEP-0425 §4, DESIGN D25. Not here: where they are (places.ts). @module */
import { parse, type Element } from 'ltx';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import type { RoomErasure } from '../../kernel/shard-request.ts';
import { messagesIn } from '../../messages/content.ts';
import { tombstoneOf } from '../../messages/meaning.ts';
import { childIn } from '../../stanzas/stanza.ts';
import { REDACTED } from '../../watching/sealed.ts';
import { NS } from '../../xml/namespaces.ts';
import type { Erasure } from './places.ts';
import { stampsOf, type Visitor } from './waiting.ts';

/** Finds the stanzas with these versions, and makes them tombstones. Another message may quote a stanza id, so it must
 *  be the message's own. */
export function eraserOf({ room, stanzaIds, marks }: Omit<RoomErasure, 'unread'>): Erasure {
  const names = stanzaIds.map((stanzaId) => ({ by: room, id: parse(stanzaId).attrs.id ?? '' }));
  // A trace has no stanza ids, so its replay follows the store's search.
  const ids = new Set<string | undefined>([REDACTED, ...names.map(({ id }) => id)]);
  const visit: Visitor = (stanza) => {
    const said = saidIn(room, stanza);
    return said !== undefined && ids.has(said.own.attrs.id) ? eraseIn(stanza, said, marks) : undefined;
  };
  return { parts: stanzaIds, visit, names };
}

/** A room's message, and the `<stanza-id/>` that the room has given it. */
export interface Said {
  readonly message: Element;
  readonly own: Element;
}

/** The message that a stanza is, or that it carries as an event. */
export function saidIn(room: BareJid, stanza: Element): Said | undefined {
  const { from = '', type } = stanza.attrs;
  const isPlain = type === 'groupchat' && (from === room || from.startsWith(`${room}/`));
  const [message] = isPlain ? [stanza] : from === room ? messagesIn(stanza) : [];
  const own = message?.getChildren('stanza-id', NS.stanzaIds).find(({ attrs }) => attrs.by === room);
  return message && own && { message, own };
}

/** Makes the message of a stanza a tombstone, as a {@link Visitor} does. The first tombstone stays.
 *  @param marks as XML, what takes the place of the content */
export function eraseIn(stanza: Element, { message, own }: Said, marks: readonly string[]): ReturnType<Visitor> {
  if (childIn(message, 'retracted', NS.retraction)) return undefined;
  const stamps = stampsOf(message, own.attrs.by ?? '');
  message.children = tombstoneOf(message, [own, ...marks.map((mark) => parse(mark)), ...stamps]).children;
  return stanza.children;
}
