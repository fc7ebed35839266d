/** Goodbyes at which the embedder's `route` has failed. Each is tried again until newer presence replaces it, and has a
 *  record meanwhile, so that the next process goes on with it. Spec: XEP-0045 §7.14, DESIGN D16. @module */
import type { XmlElement } from '../../../machines/stanzas/element.ts';
import { keyOf, textOf } from '../journal.ts';
import type { Seen } from '../journal.ts';
import { addressOf, bareOf } from './address.ts';
import type { Envelope } from './envelope.ts';
import type { Routing } from './routing.ts';
import { stanza } from './xml.ts';

interface Goodbye {
  readonly user: string;
  readonly presence: XmlElement;
  readonly record: Seen;
  isSaved: boolean;
}

/** The session and the room or contact that presence is between; the nick plays no part. */
const partiesOf = ({ attrs: { from, to = '' } }: XmlElement): string => `${from}\n${bareOf(to)}`;

export class Goodbyes {
  readonly #router: Routing;
  /** Those that `route` has not taken yet, by their parties, and then by `to`. */
  readonly #open = new Map<string, Map<string | undefined, Goodbye>>();

  constructor(router: Routing) {
    this.#router = router;
  }

  /** Notes a stanza that is given to `route` now.
   *  @returns for a goodbye, what to tell how the call has ended */
  noteRouting({ stanza: presence }: Envelope): ((hasFailed: boolean) => void) | undefined {
    if (presence.name !== 'presence') return undefined;
    const { type, from = '' } = presence.attrs;
    if (type === undefined && this.#open.size > 0)
      for (const goodbye of this.#open.get(partiesOf(presence))?.values() ?? []) this.#end(goodbye);
    const session = type === 'unavailable' ? addressOf(from) : undefined;
    if (session?.domain !== this.#router.domain || session.local === undefined || session.resource === undefined)
      return undefined;
    const goodbye = this.#add(session.bare, session.resource, presence);
    return (hasFailed) => (hasFailed ? this.#repeat(goodbye) : this.#end(goodbye));
  }

  /** Takes over a goodbye that the last process has left. */
  restore(user: string, { resource, room: to }: Seen): void {
    const goodbye = this.#add(
      user,
      resource,
      stanza('presence', { from: `${user}/${resource}`, to, type: 'unavailable' }),
    );
    goodbye.isSaved = true;
    this.#repeat(goodbye);
  }

  #add(user: string, resource: string, presence: XmlElement): Goodbye {
    const { to = '' } = presence.attrs;
    const all = this.#open.getOrInsertComputed(partiesOf(presence), () => new Map());
    const record = { session: `gone ${resource}`, resource, room: to, isGone: true } as const;
    const goodbye = { user, presence, record, isSaved: all.get(to)?.isSaved === true };
    all.set(to, goodbye);
    return goodbye;
  }

  #isOpen(goodbye: Goodbye): boolean {
    const { presence } = goodbye;
    return this.#open.get(partiesOf(presence))?.get(presence.attrs['to']) === goodbye;
  }

  #repeat(goodbye: Goodbye): void {
    const [router, { user, presence, record }] = [this.#router, goodbye];
    if (!this.#isOpen(goodbye)) return;
    if (!goodbye.isSaved)
      router.useJournal(user, (journal) => journal.set(keyOf(record), { text: () => textOf(record) }));
    goodbye.isSaved = true;
    const [route, end] = [(): unknown => router.options.route?.(router.elementOf(presence)), () => this.#end(goodbye)];
    router.retries.runLater(
      (retry) => router.queues.call(route, end, retry),
      () => this.#isOpen(goodbye),
      end,
    );
  }

  #end(goodbye: Goodbye): void {
    const { user, presence, record, isSaved } = goodbye;
    if (!this.#isOpen(goodbye)) return;
    const all = this.#open.get(partiesOf(presence));
    all?.delete(presence.attrs['to']);
    if (all?.size === 0) this.#open.delete(partiesOf(presence));
    if (isSaved) this.#router.useJournal(user, (journal) => journal.forget(keyOf(record)));
  }
}
