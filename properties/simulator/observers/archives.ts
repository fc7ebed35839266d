/** T13: every client has every message. Spec: XEP-0313 §3.5, §6.1, XEP-0280 §6, XEP-0359 §3. Not here: the same over short histories, and with blocks
 *  (archive.property.ts). @module */
import { parse } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { ArchiveOutcome } from '../../../src/core/archive/operations.ts';
import type { StoreReply, StoreRequest } from '../../../src/core/store.ts';
import { messageIn } from '../../world/copies.ts';
import { entriesOf } from '../archived.ts';
import { bareOf } from '../knowledge.ts';
import type { Knowledge, Seen } from '../knowledge.ts';
import type { Observer, Rest, Watch } from '../observer.ts';

export const archives: Observer = {
  name: 'every device has every message',
  statement: 'What a client is told to be in the archive is there, under this identifier, also after a crash. A message that has arrived is in the archive of its recipient, once, and each copy of it says so. In the end a client that wants copies, and has read its archive since, has heard of every message there.',
  exempt: 'a message that the store has failed to archive; what another server, or a client, has sent once more, not knowing whether it had arrived; what a client has sent itself',
  spec: ['XEP-0313 §3.5', 'XEP-0313 §6.1', 'XEP-0280 §6', 'XEP-0359 §3'],
  watch: (knowledge) => new ArchivesWatch(knowledge),
};

/** What is for a person, and stays. */
const isLasting = (type: string | undefined, id: string): boolean => (type === undefined || type === 'chat' || type === 'normal') && /^m\d/.test(id);

class ArchivesWatch implements Watch {
  premises = 0;
  readonly #knowledge: Knowledge;
  /** By account and identifier, the `id` of each message that the archive has. */
  readonly #kept = new Map<string, string>();
  /** The accounts and the `id` of the messages in their archives. */
  readonly #owned = new Set<string>();
  /** By account and identifier, what clients were told. */
  readonly #told = new Map<string, string>();
  /** Messages that could not be archived. */
  readonly #failed = new Set<string>();
  readonly #passing = new Set<string>();

  constructor(knowledge: Knowledge) {
    this.#knowledge = knowledge;
  }

  performed(request: StoreRequest, reply: StoreReply): string | undefined {
    for (const [index, { owner, xml }] of entriesOf(request).entries()) {
      const outcome = (reply as unknown as readonly ArchiveOutcome[])[index];
      if (typeof outcome !== 'object' || outcome.id === 0) continue;
      const { id = '' } = parse(xml).attrs;
      if (this.#owned.has(`${owner} ${id}`) && isLasting(undefined, id) && !this.#knowledge.repeated.has(id)) return `message ${id} is in the archive of ${owner} twice`;
      this.#owned.add(`${owner} ${id}`);
      this.#kept.set(`${owner} ${outcome.id}`, id);
    }
    return undefined;
  }

  step({ input, settled, sent, fates }: Seen): string | undefined {
    if (input.type === 'stream.element' && input.element.name === 'message') {
      const { id = '' } = input.element.attrs;
      if (input.element.getChild('body') === undefined) this.#passing.add(id);
    }
    if (settled !== undefined && settled.reply === undefined) for (const { xml } of entriesOf(settled.request)) this.#failed.add(parse(xml).attrs.id ?? '');
    for (const { to: { jid }, element } of sent.values()) {
      const fault = jid === undefined ? undefined : this.#heard(jid, element);
      if (fault !== undefined) return fault;
    }
    if (!this.#hasArchives) return undefined;
    for (const { id = '', type, to, fate } of fates) {
      const owner = bareOf(to);
      if ((fate !== 'delivered' && fate !== 'stored') || !this.#isKept(type, id) || !this.#knowledge.isHome(to)) continue;
      if (!this.#owned.has(`${owner} ${id}`)) return `message ${id} is ${fate}, and is not in the archive of ${owner}`;
    }
    return undefined;
  }

  rested({ when, clients }: Rest): string | undefined {
    for (const [place, id] of this.#told) {
      const [owner = '', number] = place.split(' ');
      if (!this.#knowledge.contents.archive(owner as BareJid).some((message) => message.id === Number(number))) return `the archive of ${owner} has lost message ${id}`;
    }
    if (when !== 'together') return undefined;
    for (const { jid, isReading, session, view } of clients) {
      if (!isReading || session === undefined) continue;
      const known = new Set([...view.archived].map(numberOf));
      const missed = this.#knowledge.contents.archive(bareOf(jid) as BareJid).find(({ id, xml }) => !known.has(id) && parse(xml).attrs.from !== jid);
      if (missed !== undefined) return `${jid} wants copies, and has read its archive since, and has not heard of ${missed.xml}`;
    }
    return undefined;
  }

  get #hasArchives(): boolean {
    return this.#kept.size > 0;
  }

  #isKept(type: string | undefined, id: string): boolean {
    return isLasting(type, id) && !this.#failed.has(id) && !this.#passing.has(id);
  }

  /** A client hears of a message, in one way or another. */
  #heard(jid: string, element: Parameters<typeof messageIn>[0]): string | undefined {
    const owner = bareOf(jid);
    const heard = messageIn(element, owner);
    if (heard === undefined || heard.message.attrs.type === 'error') return undefined;
    const { id = '', type } = heard.message.attrs;
    if (heard.archiveId === undefined) return this.#hasArchives && this.#owned.has(`${owner} ${id}`) && this.#isKept(type, id) ? `${jid} has message ${id} (${heard.how}) without its identifier` : undefined;
    this.premises += 1;
    const place = `${owner} ${numberOf(heard.archiveId)}`;
    if (this.#kept.get(place) !== id) return `${jid} is told that message ${id} is ${heard.archiveId} in its archive, which has ${this.#kept.get(place) ?? 'nothing'} there`;
    this.#told.set(place, id);
    return undefined;
  }
}

/** The number of the store in an identifier. */
const numberOf = (id: string): number => Number.parseInt(id, 36);
