/** Message carbons for a stanza host (XEP-0280), for messages of the type `chat`. @module */
import { Element } from 'ltx';
import type { StanzaFate } from 'waystate/accounts';
import { answer, bare, copyOf } from './stanzas.ts';
import type { Host } from './stanzas.ts';

const CARBONS = 'urn:xmpp:carbons:2';

export class Carbons {
  readonly #host: () => Host;
  /** The sessions that have asked for copies. */
  readonly enabled = new Set<string>();

  constructor(host: () => Host) {
    this.#host = host;
  }

  handle(iq: Element): boolean {
    const { type, from = '', to = from } = iq.attrs;
    if (!iq.is('iq') || type !== 'set' || bare(to) !== bare(from)) return false;
    if (iq.getChild('enable', CARBONS)) this.enabled.add(from);
    else if (iq.getChild('disable', CARBONS)) this.enabled.delete(from);
    else return false;
    return answer(this.#host(), iq);
  }

  sent(message: Element): void {
    this.#copy('sent', message, bare(message.attrs.from), []);
  }

  received({ fate, stanza, user, sessions }: StanzaFate<Element>): void {
    if (fate === 'routed') this.#copy('received', stanza, user, sessions);
  }

  /** @param recipients the sessions that get the message itself */
  #copy(direction: 'sent' | 'received', message: Element, user: string, recipients: readonly string[]): void {
    if (!message.is('message') || message.attrs.type !== 'chat' || message.getChild('private', CARBONS)) return;
    for (const { jid } of this.#host().sessionsOf(user)) {
      if (!this.enabled.has(jid) || recipients.includes(jid) || jid === message.attrs.from) continue;
      const carbon = new Element('message', { from: user, to: jid, type: 'chat' });
      carbon.c(direction, CARBONS).c('forwarded', 'urn:xmpp:forward:0').cnode(copyOf(message));
      this.#host().sendToSession(carbon);
    }
  }
}
