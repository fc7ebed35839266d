/** The presence that a privileged component has been told, so that it hears each change once, and after a new
 *  connection hears of the contacts that are there. Spec: XEP-0356 §8. @module */
import type { Element } from 'ltx';
import { Recent } from '../../../support/recent.ts';
import type { Jid } from '../../../stanzas/jid.ts';
import { presence } from '../../../stanzas/stanza.ts';
import { detached } from '../../../xml/detached.ts';
import { serialize } from '../../../xml/writer.ts';

const MOST_CONTACTS = 10_000;
const MOST_RESOURCES = 10;
/** Of a longer presence of a contact, only the addresses are kept. In characters. */
const MOST_CHARACTERS = 2_048;

export class KnownPresence {
  /** The available sessions of this server, by full JID. */
  readonly #sessions = new Map<string, string>();
  /** The available resources of contacts elsewhere, by bare JID. A contact that is missing may have been dropped. */
  readonly #contacts = new Recent<Recent<string>>(MOST_CONTACTS);

  /** @returns whether the presence is news. That a session leaves is none if it was never shown. */
  noteSession(from: Jid, stanza: Element): boolean {
    const full = from.full ?? from.bare;
    if (stanza.attrs.type === 'unavailable') return this.#sessions.delete(full);
    const xml = detached(serialize(stanza));
    if (this.#sessions.get(full) === xml) return false;
    this.#sessions.set(detached(full), xml);
    return true;
  }

  forgetSessions(): void {
    this.#sessions.clear();
  }

  /** @returns whether the presence is news: a contact's server sends one copy for each account that is subscribed */
  noteContact({ bare, resource = '' }: Jid, stanza: Element): boolean {
    const known = this.#contacts.get(bare);
    const resources = known ?? new Recent<string>(MOST_RESOURCES);
    this.#contacts.set(bare, resources);
    const { size } = resources;
    if (stanza.attrs.type === 'unavailable') {
      if (resource === '') resources.forget(() => true);
      else resources.take(resource);
      return known === undefined || size === MOST_RESOURCES || resources.size < size;
    }
    const { from = '', to = '' } = stanza.attrs;
    const xml = serialize(stanza);
    if (resources.get(resource) === xml) return false;
    resources.set(resource, detached(xml.length > MOST_CHARACTERS ? serialize(presence({ from, to })) : xml));
    return true;
  }

  /** The available presence of contacts elsewhere, as XML. */
  contacts(): readonly string[] {
    return this.#contacts.entries().flatMap(([, resources]) => resources.entries().map(([, xml]) => xml));
  }
}
