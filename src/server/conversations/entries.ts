/** Reads the archive of one conversation backwards, and says what each entry means to a reader. Spec: XEP-0333 §4,
 *  XEP-0308 §3, XEP-0424 §3, XEP-0359 §2.2. Not here: what follows from the entries (summary.ts). @module */
import { parse, type Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { isText } from '../../core/messages/content.ts';
import { defaultSizes } from '../../core/sizes.ts';
import { parseJid } from '../../core/stanzas/jid.ts';
import { childElements, childIn } from '../../core/stanzas/stanza.ts';
import type { ArchivedMessage, ArchiveQuery, ArchivingStore } from '../../core/store/archive-operations.ts';
import { NS } from '../../core/xml/namespaces.ts';

/** A room's archive, or the part of an account's archive with one peer. */
export type Conversation = Pick<ArchiveQuery, 'owner' | 'with'>;

/** `target` is the id by which an entry names an earlier one. Receipts, reactions, errors and the like are `other`. */
type Meaning =
  | { readonly kind: 'message' | 'other'; readonly target?: undefined }
  | { readonly kind: 'marker' | 'correction' | 'retraction'; readonly target: string };

export type Entry = Meaning & {
  readonly archived: ArchivedMessage;
  readonly stanza: Element;
  /** The bare address of who has sent it. Imported messages of a room may only have that of the room. */
  readonly author: BareJid;
  /** The ids that its sender has given it. */
  readonly names: readonly string[];
};

/** The most entries that one request reads of a conversation. In a large room most entries are markers. */
export const mostScanned = 25_000;

/** Most conversations are read up to their last few messages, so pages begin small. */
const pageLimits = { first: 8, most: 512 };

export function entryOf(archived: ArchivedMessage, owner: BareJid): Entry {
  const stanza = parse(archived.xml);
  const author = archived.sender ?? parseJid(stanza.attrs.from ?? '')?.bare ?? owner;
  const names = [stanza.attrs.id, childIn(stanza, 'origin-id', NS.stanzaIds)?.attrs.id];
  return { archived, stanza, author, names: names.filter((name) => name !== undefined), ...meaningOf(stanza) };
}

/** Retractions and reactions may have a body for older clients. */
function meaningOf(stanza: Element): Meaning {
  if (stanza.attrs.type === 'error' || childIn(stanza, 'reactions', NS.reactions)) return { kind: 'other' };
  const fastening = childIn(stanza, 'apply-to', NS.fastening);
  const formerRetraction = fastening && childIn(fastening, 'retract', NS.retraction0) && fastening;
  const retraction = childIn(stanza, 'retract', NS.retraction) ?? formerRetraction;
  if (retraction !== undefined) return { kind: 'retraction', target: retraction.attrs.id ?? '' };
  if (childElements(stanza).some(isReadable)) {
    const target = childIn(stanza, 'replace', NS.correction)?.attrs.id;
    return target === undefined ? { kind: 'message' } : { kind: 'correction', target };
  }
  const marker = childIn(stanza, 'displayed', NS.markers) ?? childIn(stanza, 'acknowledged', NS.markers);
  return marker === undefined ? { kind: 'other' } : { kind: 'marker', target: marker.attrs.id ?? '' };
}

/** An OMEMO element without a payload only carries keys (XEP-0384). */
function isReadable(child: Element): boolean {
  if (!isText(child)) return false;
  return child.name === 'encrypted' ? child.getChild('payload') !== undefined : child.children.length > 0;
}

/** The entries of a conversation, the newest first. */
export async function* entriesOf(
  store: ArchivingStore,
  range: Conversation & Pick<ArchiveQuery, 'before'>,
): AsyncGenerator<Entry> {
  let query: ArchiveQuery = { ...range, isLast: true, limit: pageLimits.first, maxLength: defaultSizes.pageLength };
  for (;;) {
    const page = await store.perform({ op: 'archive.read', ...query });
    const [oldest] = page?.messages ?? [];
    // Without a page the message `before` has expired, and the older ones with it.
    if (page === null || oldest === undefined) return;
    for (const archived of page.messages.toReversed()) yield entryOf(archived, range.owner);
    if (!page.more) return;
    query = { ...query, before: oldest.id, limit: Math.min(8 * query.limit, pageLimits.most) };
  }
}
