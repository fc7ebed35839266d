/** Works out which messages of a room are versions of one: its original, and the corrections of that. They may lie in
 *  different places, and at different homes. Spec: XEP-0308 §3, XEP-0421 §4, XEP-0424 §5. Not here: the search of the
 *  room's own archive (../rooms/use-cases/erase.ts). @module */
import type { Element } from 'ltx';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import type { Kernel } from '../../kernel/kernel.ts';
import type { Version, WantedMessage } from '../../kernel/shard-request.ts';
import { meaningOf, namesOf } from '../../messages/meaning.ts';
import { childIn } from '../../stanzas/stanza.ts';
import type { Task } from '../../store/task.ts';
import { REDACTED } from '../../watching/sealed.ts';
import { NS } from '../../xml/namespaces.ts';
import { attributeXml } from '../../xml/writer.ts';
import { saidIn } from './room-events.ts';
import { visitInInboxes, visitInQueues, visitInStore, type Visitor } from './waiting.ts';

/** Some clients correct their last correction, and each link of such a chain takes a search. */
const MOST_SEARCHES = 16;
/** The places date a message a little differently, so a correction may seem to be older than its original. */
const TOLERANCE_MS = 5_000;

/** @param id the room's stanza id
 *  @param sender its real author, which only the archive knows */
export const versionOf = (message: Element, id: string, at: number, sender?: BareJid): Version => ({
  id,
  at,
  sender,
  occupant: childIn(message, 'occupant-id', NS.occupantIds)?.attrs.id,
  from: message.attrs.from,
  name: message.attrs.id,
  names: namesOf(message),
  corrects: childIn(message, 'replace', NS.correction)?.attrs.id,
  mayBeUnread: meaningOf(message).kind === 'message',
});

/** A nick counts only for imported messages that have nothing else. A trace has no occupant ids, so its replay follows
 *  the store's search. */
export function isSameAuthor(one: Partial<Version>, other: Partial<Version>): boolean {
  if (one.sender !== undefined && other.sender !== undefined) return one.sender === other.sender;
  if (one.occupant !== undefined && other.occupant !== undefined)
    return one.occupant === other.occupant || one.occupant === REDACTED || other.occupant === REDACTED;
  return [one, other].every((each) => (each.sender ?? each.occupant) === undefined) && one.from === other.from;
}

/** Times may be equal, or go back, so the archive's order counts where it has both. */
const byAge = (one: Version, other: Version): number =>
  one.number !== undefined && other.number !== undefined ? one.number - other.number : one.at - other.at;

/** The messages that a search has met so far. */
export class VersionSearch {
  readonly wanted: WantedMessage;
  /** By stanza id. */
  readonly #known = new Map<string, Version>();
  readonly #searched = new Set<string>();

  constructor(wanted: WantedMessage, known: readonly Version[]) {
    this.wanted = wanted;
    this.add(known);
  }

  /** What is known of a message stays, unless the new one comes from the archive. */
  add(versions: readonly Version[]): void {
    for (const each of versions)
      if (each.number !== undefined || !this.#known.has(each.id)) this.#known.set(each.id, each);
  }

  /** The message that is named, if the request may erase it. Older clients name it by an id of their own. */
  get target(): Version | undefined {
    const { id, author } = this.wanted;
    if (author === undefined) return this.#known.get(id);
    return this.#inOrder().findLast((each) => isSameAuthor(each, author) && [each.id, ...each.names].includes(id));
  }

  /** That message with its original and all corrections. */
  get versions(): readonly Version[] {
    const { target } = this;
    // Clients may use an id again, so an id stands for the latest message that had it.
    const byName = new Map<string | undefined, Version[]>();
    let found: readonly Version[] = [];
    for (const each of this.#inOrder().filter((other) => target !== undefined && isSameAuthor(other, target))) {
      const earlier = byName.get(each.corrects ?? each.name) ?? [];
      const isLateOriginal = earlier.every(
        ({ corrects, at }) => corrects !== undefined && corrects === each.name && each.at - at < TOLERANCE_MS,
      );
      const versions = each.corrects !== undefined || isLateOriginal ? earlier : [];
      versions.push(each);
      byName.set(each.name, versions).set(each.corrects ?? each.name, versions);
      if (each === target) found = versions;
    }
    return found;
  }

  /** Follows the ids of the versions through the stanzas that wait at this home.
   *  @param withStore through the stored ones too
   *  @throws StoreFailure */
  *searchWaiting(kernel: Kernel, withStore: boolean): Task {
    const { room } = this.wanted;
    for (let searches = 0; searches < MOST_SEARCHES; searches += 1) {
      const parts = this.#parts().filter((part) => !this.#searched.has(part));
      if (parts.length === 0) return;
      for (const part of parts) this.#searched.add(part);
      const search = { parts, visit: this.#visit };
      visitInInboxes(kernel, search);
      visitInQueues(kernel, search);
      if (withStore) yield* visitInStore(kernel, { room }, search);
    }
  }

  readonly #visit: Visitor = (stanza, at) => {
    const { message, own } = saidIn(this.wanted.room, stanza) ?? {};
    if (message === undefined) return undefined;
    const id = own?.attrs.id === REDACTED ? this.#idInReplay(message) : (own?.attrs.id ?? '');
    this.add([versionOf(message, id, at)]);
    return undefined;
  };

  /** What the XML of a further version would contain. */
  #parts(): readonly string[] {
    if (this.target === undefined) return [this.wanted.part];
    const names = new Set(this.versions.flatMap(({ name, corrects }) => [name, corrects]));
    return [...names].flatMap((name) => (name === undefined ? [] : attributeXml('id', name)));
  }

  /** A trace has no stanza ids. */
  #idInReplay({ attrs: { id: name } }: Element): string {
    if (this.target === undefined) return this.wanted.id;
    return this.#inOrder().find((each) => each.name === name)?.id ?? `${REDACTED} ${name}`;
  }

  #inOrder(): readonly Version[] {
    return [...this.#known.values()].sort(byAge);
  }
}
