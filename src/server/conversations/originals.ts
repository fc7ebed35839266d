/** Finds the message that a correction or a retraction names. This is the one check that only its author changes a
 *  message: an id names the latest earlier message of the same person in the same conversation, and nothing else.
 *  Spec: XEP-0308 §4, XEP-0424 §5, XEP-0425 §5. Not here: what becomes of an edit without one (entries.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { ArchiveIds } from '../../core/archive/ids.ts';
import { claimsModeration } from '../../core/modules/rooms/use-cases/messages.ts';
import type { ArchivedMessage } from '../../core/store/archive-operations.ts';
import type { Store } from '../../core/store/store.ts';
import { conversationOf, entryAt, identityOf, isOfRoom, numberOf, scan, removalsIn } from './archived.ts';
import type { Archives, Conversation, Unchecked } from './archived.ts';
import { isSameAccount, type RemovalTimes } from '../../core/accounts/predecessors.ts';

/** So many entries before an edit are searched. Anybody can name an id that nothing has, so there must be a limit. */
export const searchDepth = 5_000;

/** The place of a message in its archive. */
export type Place = Pick<ArchivedMessage, 'id' | 'formerId'>;

/** The message that an edit names, and the first version of that. */
export interface Edited {
  readonly named: Place;
  readonly original: Place;
}

/** What a search keeps of an entry. */
interface Version extends Place {
  /** How many entries the search had read before it. */
  readonly depth: number;
  readonly isEdit: boolean;
  readonly kind: Unchecked['kind'];
  readonly at: number;
  named?: Version;
}

/** Whether an entry is a message or a later version of one. */
export const isVersion = ({ kind }: Unchecked): boolean =>
  kind === 'message' || kind === 'custom' || kind === 'correction' || kind === 'tombstone';

/** Whether an entry claims to correct or to retract another. */
export const isEdit = ({ kind, target }: Unchecked): boolean => target !== undefined && kind !== 'marker';

type Dated = Pick<Version, 'kind' | 'at'>;

const datedOf = ({ kind, archived: { at } }: Unchecked): Dated => ({ kind, at });

/** Whether an edit counts for a message of the same address. The server itself retracts what a backend has erased,
 *  also after the author's removal. */
const mayChange = (removals: RemovalTimes, edit: Dated, named: Dated): boolean =>
  isSameAccount(removals, edit.at, named.at) || (edit.kind === 'retraction' && named.kind === 'tombstone');

/** Reads one conversation backwards, no further than it is asked to, and once for all edits that it passes. */
class Search {
  readonly #owner: BareJid;
  readonly #ids: ArchiveIds;
  readonly #entries: AsyncGenerator<Unchecked, undefined>;
  readonly #edits = new Map<number, Version>();
  /** The edits whose message has not come yet, by identity and id; a stanza id is kept as its number. */
  readonly #waiting = new Map<string, Version[]>();
  #depth = 0;

  constructor(store: Store, conversation: Conversation, ids: ArchiveIds, first: Unchecked) {
    this.#ids = ids;
    this.#owner = conversation.owner;
    this.#entries = scan(store, { ...conversation, before: first.archived.id });
    this.#take(first);
  }

  hasPassed(edit: Unchecked): boolean {
    return this.#edits.has(edit.archived.id);
  }

  /** Clients name either the original or its previous correction.
   *  @param removals those of the name of the message's author
   *  @param known the correction that the edit names by its stanza id */
  async find({ archived }: Unchecked, removals: RemovalTimes, known?: Place): Promise<Edited | undefined> {
    const edit = this.#edits.get(archived.id) as Version;
    const deepest = edit.depth + searchDepth;
    const readUntil = async (found: () => Version | undefined): Promise<Version | undefined> => {
      while (found() === undefined && this.#depth <= deepest) {
        const { value } = await this.#entries.next();
        if (value === undefined) break;
        this.#take(value);
      }
      return found();
    };
    const named = await readUntil(() => (known ? this.#edits.get(known.id) : edit.named));
    if (named === undefined || named.depth > deepest) return known && { named: known, original: known };
    if (known === undefined && !mayChange(removals, edit, named)) return undefined;
    for (let original = named; ;) {
      const earlier = original.named ?? (original.isEdit ? await readUntil(() => original.named) : undefined);
      if (earlier === undefined || earlier.depth > deepest || !mayChange(removals, original, earlier))
        return { named, original };
      original = earlier;
    }
  }

  #take(entry: Unchecked): void {
    const { id, formerId } = entry.archived;
    const place = { id, ...(formerId !== undefined && { formerId }) };
    const version = { ...place, ...datedOf(entry), depth: this.#depth, isEdit: isEdit(entry) };
    const keyOf = (name: string | number): string => `${identityOf(entry, this.#owner)}\n${typeof name} ${name}`;
    this.#depth += 1;
    for (const key of isVersion(entry) ? [id, ...entry.names].map(keyOf) : []) {
      for (const edit of this.#waiting.get(key) ?? []) edit.named = version;
      this.#waiting.delete(key);
    }
    if (!version.isEdit) return;
    this.#edits.set(id, version);
    const { target = '' } = entry;
    const key = keyOf(this.#ids.numberOf(target) ?? target);
    if (this.#waiting.get(key)?.push(version) === undefined) this.#waiting.set(key, [version]);
  }
}

/** The originals in one archive. Ask for one edit at a time; the newest first takes the fewest reads. */
export class Originals {
  readonly #archives: Archives;
  readonly #owner: BareJid;
  readonly #searches = new Map<string | undefined, Search>();
  readonly #removals = new Map<BareJid, RemovalTimes>();
  readonly #ids: ArchiveIds;

  constructor(archives: Archives, owner: BareJid) {
    this.#archives = archives;
    this.#owner = owner;
    this.#ids = new ArchiveIds(archives.secret, owner);
  }

  /** @returns undefined if the entry is no edit, or names no message that its sender may change */
  async of(edit: Unchecked): Promise<Edited | undefined> {
    if (!isEdit(edit)) return undefined;
    const conversation = conversationOf(edit, this.#owner);
    const number = await this.numberNamedBy(edit);
    const named = number === undefined ? undefined : await this.#changeableAt(number, edit, conversation);
    if (number !== undefined && (named === undefined || !isEdit(named)))
      return named && { named: named.archived, original: named.archived };
    let search = this.#searches.get(conversation.with);
    if (search?.hasPassed(edit) !== true) search = new Search(this.#archives.store, conversation, this.#ids, edit);
    this.#searches.set(conversation.with, search);
    return search.find(edit, await this.#removalsOf(named ?? edit), named?.archived);
  }

  /** A stanza id names only the message that the archive has given it to, so nobody can imitate it with an own id. */
  async numberNamedBy(edit: Unchecked): Promise<number | undefined> {
    const { kind, target = '' } = edit;
    // The retractions of a room are the only edits that clients address by stanza id, and so by a former server's.
    if (kind === 'retraction' && isOfRoom(edit)) return numberOf(this.#archives, this.#owner, target);
    return this.#ids.numberOf(target);
  }

  async #changeableAt(number: number, edit: Unchecked, conversation: Conversation): Promise<Unchecked | undefined> {
    const named = number < edit.archived.id ? await entryAt(this.#archives.store, conversation, number) : undefined;
    if (named === undefined || !isVersion(named)) return undefined;
    const isModeration = isOfRoom(edit) && edit.stanza.attrs.from === this.#owner && claimsModeration(edit.stanza);
    if (isModeration) return named;
    if (identityOf(named, this.#owner) !== identityOf(edit, this.#owner)) return undefined;
    return mayChange(await this.#removalsOf(named), datedOf(edit), datedOf(named)) ? named : undefined;
  }

  async #removalsOf({ author }: Unchecked): Promise<RemovalTimes> {
    const removals = this.#removals.get(author) ?? (await removalsIn(this.#archives, author));
    this.#removals.set(author, removals);
    return removals;
  }
}
