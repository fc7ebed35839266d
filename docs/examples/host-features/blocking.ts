/** The blocking command for a stanza host (XEP-0191), for bare JIDs and domains. The lists are in memory, and have no
 *  limit. A message that was stored before a block is still delivered. @module */
import { Element } from 'ltx';
import type { StanzaHostContact, StanzaSource } from 'waystate/accounts';
import { answer, bare, copyOf, errorOf, push } from './stanzas.ts';
import type { Host } from './stanzas.ts';

const BLOCKING = 'urn:xmpp:blocking';

export class Blocking {
  readonly #host: () => Host;
  readonly #rosterOf: (user: string) => readonly StanzaHostContact[];
  readonly #lists = new Map<string, Set<string>>();
  /** The sessions that have asked for their list, and so hear of its changes. */
  readonly interested = new Set<string>();

  constructor(host: () => Host, rosterOf: (user: string) => readonly StanzaHostContact[]) {
    [this.#host, this.#rosterOf] = [host, rosterOf];
  }

  admit(stanza: Element, source: StanzaSource): boolean | Element {
    const [from, to] = [bare(stanza.attrs.from), bare(stanza.attrs.to)];
    if (!this.#blocks(from, to)) return !this.#blocks(to, from);
    // The goodbye that follows a block is the last that he hears of her.
    if (source === 'deliver' && stanza.attrs.type === 'unavailable') return true;
    return source === 'client' && errorOf('cancel', 'not-acceptable').c('blocked', `${BLOCKING}:errors`).root();
  }

  #blocks(user: string, other: string): boolean {
    const list = this.#lists.get(user);
    return list !== undefined && (list.has(other) || list.has(other.replace(/.*@/, '')));
  }

  handle(iq: Element): boolean {
    const [host, { type, from = '', to = from }, [command]] = [this.#host(), iq.attrs, iq.getChildElements()];
    const user = bare(from);
    if (command?.attrs.xmlns !== BLOCKING || bare(to) !== user || (type !== 'get' && type !== 'set')) return false;
    const list = this.#lists.get(user) ?? new Set();
    if (command.name === 'blocklist') {
      this.interested.add(from);
      for (const jid of list) command.c('item', { jid });
      return answer(host, iq, command);
    }
    const jids = command.getChildren('item').map(({ attrs }) => bare(attrs['jid']));
    if (type !== 'set' || jids.includes('') || (command.name !== 'unblock' && (command.name !== 'block' || !jids[0])))
      return answer(host, iq, errorOf('modify', 'bad-request'));
    const hidden = this.#rosterOf(user).filter(({ jid }) => this.#blocks(user, jid));
    const rest = jids.length === 0 ? [] : [...list].filter((jid) => !jids.includes(jid));
    this.#lists.set(user, new Set(command.name === 'block' ? [...list, ...jids] : rest));
    this.#tellOthers(user, hidden);
    for (const { jid } of host.sessionsOf(user)) if (this.interested.has(jid)) push(host, jid, command);
    return answer(host, iq);
  }

  /** Says goodbye to those who are blocked now, and shows her to the contacts who are not any more.
   *  @param hidden the contacts who were blocked before */
  #tellOthers(user: string, hidden: readonly StanzaHostContact[]): void {
    const host = this.#host();
    const unblocked = hidden.filter(({ jid }) => !this.#blocks(user, jid));
    for (const { jid: from, presence, seenBy } of host.sessionsOf(user)) {
      for (const to of seenBy)
        if (bare(to) !== user && this.#blocks(user, bare(to)))
          host.deliver(new Element('presence', { from, to, type: 'unavailable' }));
      for (const { jid: to, subscription } of unblocked)
        if (presence && (subscription === 'from' || subscription === 'both')) host.deliver(copyOf(presence, { to }));
    }
    for (const { jid: to, subscription } of unblocked)
      if (subscription === 'to' || subscription === 'both')
        host.deliver(new Element('presence', { from: user, to, type: 'probe' }));
  }
}
