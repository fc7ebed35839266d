/** Finds a message that a backend names, with its corrections, in each archive that has it. Not here: what makes an
 *  entry a correction (originals.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { hasContent } from '../../../machines/stanzas/news.ts';
import { contentOf } from '../../core/messages/meaning.ts';
import { childElements } from '../../core/stanzas/stanza.ts';
import { NS } from '../../core/xml/namespaces.ts';
import { entryAt, isErased, markOf, numberOf, scan } from './archived.ts';
import type { Archives, Conversation, Unchecked } from './archived.ts';
import { isEdit, isVersion, Originals, searchDepth } from './originals.ts';

/** A message in one archive; or another entry, such as a reaction, which has no corrections. */
export interface Copy {
  readonly conversation: Conversation;
  readonly original: Unchecked;
  /** The oldest first. */
  readonly corrections: readonly Unchecked[];
  readonly retraction: Unchecked | undefined;
}

/** The first of the entries within the depth of a search that meets a condition. */
async function firstOf(entries: AsyncIterable<Unchecked>, isWanted: (entry: Unchecked) => boolean) {
  let depth = 0;
  for await (const entry of entries) {
    if (isWanted(entry)) return entry;
    if ((depth += 1) >= searchDepth) break;
  }
  return undefined;
}

/** The latest message of an author with this `id`, or the one with this stanza id; of a correction, its original.
 *  Receipts repeat the ids of messages, so an `id` names another kind of entry only if no message has it. */
export async function originalNamed(archives: Archives, conversation: Conversation, author: BareJid, id: string) {
  const { store } = archives;
  const number = await numberOf(archives, conversation.owner, id);
  const isNamed = (entry: Unchecked): boolean => entry.author === author && entry.names.includes(id);
  let found =
    number === undefined
      ? ((await firstOf(scan(store, conversation), (entry) => isNamed(entry) && isVersion(entry)))
        ?? (await firstOf(scan(store, conversation), isNamed)))
      : await entryAt(store, conversation, number);
  if (found?.author !== author) return undefined;
  if (!isVersion(found)) return found;
  for (const originals = new Originals(archives, conversation.owner); ;) {
    const edited = await originals.of(found);
    const earlier: Unchecked | undefined = edited && (await entryAt(store, conversation, edited.original.id));
    if (earlier === undefined) return found;
    found = earlier;
  }
}

/** The later entries that name a message or one another, whoever has sent them; the oldest first. */
async function claimsOn(archives: Archives, conversation: Conversation, original: Unchecked, originals: Originals) {
  const claims: Unchecked[] = [];
  const [names, numbers] = [new Set(original.names), new Set([original.archived.id])];
  let distance = 0;
  for await (const entry of scan(archives.store, { ...conversation, after: original.archived.id, isLast: false })) {
    if (
      !isEdit(entry)
      || !(names.has(entry.target ?? '') || numbers.has((await originals.numberNamedBy(entry)) ?? 0))
    ) {
      if ((distance += 1) > searchDepth) break;
      continue;
    }
    claims.push(entry);
    numbers.add(entry.archived.id);
    for (const name of entry.names) names.add(name);
    distance = 0;
  }
  return claims;
}

/** Adds to a message what has been made of it. */
export async function copyOf(archives: Archives, conversation: Conversation, original: Unchecked): Promise<Copy> {
  const originals = new Originals(archives, conversation.owner);
  const claims = await claimsOn(archives, conversation, original, originals);
  if (!isVersion(original)) {
    const mark = isErased(original) ? markOf(original) : undefined;
    const retraction = mark && claims.find(({ stanza }) => stanza.attrs.id === mark.attrs.id);
    return { conversation, original, corrections: [], retraction };
  }
  const named = new Map<Unchecked, number | undefined>();
  for (const claim of claims.toReversed()) named.set(claim, (await originals.of(claim))?.named.id);
  const numbers = new Set<number | undefined>([original.archived.id]);
  const edits = claims.filter((claim) => numbers.has(named.get(claim)) && numbers.add(claim.archived.id));
  const retraction = edits.find(({ kind }) => kind === 'retraction');
  return { conversation, original, corrections: edits.filter(isVersion), retraction };
}

/** What a message says, which is equal in all its copies. Each archive may have its own stamps.
 *  @param added the namespaces of further elements that only one copy has */
export function payloadOf(entry: Unchecked, added: readonly string[] = []): string {
  const stamps = [NS.stanzaIds, NS.delay, ...added];
  const { stanza, kind } = entry;
  const elements = hasContent(stanza) || isErased(entry) ? [] : childElements(stanza);
  const payload = elements.filter(({ attrs: { xmlns = '' } }) => !stamps.includes(xmlns));
  return JSON.stringify([kind, contentOf(stanza), payload.join('')]);
}

/** What is equal in the two copies of a chat's message. */
const keyOf = (entry: Unchecked): string =>
  JSON.stringify([entry.stanza.attrs.from, entry.stanza.attrs.id, payloadOf(entry)]);

/** The same message in the archive of the other side. Nothing links the two, and with nodes their times differ. */
async function counterpartOf({ store }: Archives, conversation: Conversation, original: Unchecked) {
  const [key, { at }] = [keyOf(original), original.archived];
  const isSame = (entry: Unchecked): boolean =>
    entry.stanza.attrs.id === original.stanza.attrs.id && keyOf(entry) === key;
  const earlier = await firstOf(scan(store, { ...conversation, end: at }), isSame);
  if (earlier?.archived.at === at) return earlier;
  const later = await firstOf(scan(store, { ...conversation, start: at, isLast: false }), isSame);
  return later && (earlier === undefined || later.archived.at - at < at - earlier.archived.at) ? later : earlier;
}

/** The copies of a message, beginning with that of the first conversation that knows the id; none if none does.
 *  @param conversations a room's, or those of the two sides of a chat */
export async function copiesOf(
  archives: Archives,
  conversations: readonly Conversation[],
  author: BareJid,
  id: string,
): Promise<readonly Copy[]> {
  for (const conversation of conversations) {
    const original = await originalNamed(archives, conversation, author, id);
    if (original === undefined) continue;
    const other = conversations.find(({ owner }) => owner !== conversation.owner);
    const counterpart = other && (await counterpartOf(archives, other, original));
    const others = other && counterpart ? [await copyOf(archives, other, counterpart)] : [];
    return [await copyOf(archives, conversation, original), ...others];
  }
  return [];
}
