/** The carbons of one user. Spec: XEP-0280 §6 to §8. Not here: which messages have any (machines/stanzas/carbons.ts),
 *  how they are written (featured-account.ts). @module */
import { CARBONS, copyKeyOf, hasCarbons } from '../../../machines/stanzas/carbons.ts';
import type { CarbonKind } from '../../../machines/stanzas/carbons.ts';
import { messageTypeOf } from '../../../machines/stanzas/content.ts';
import { CopiedKeys } from '../../../machines/stanzas/copied-keys.ts';
import type { XmlElement } from '../../../machines/stanzas/element.ts';
import type { StoredStanza } from './api.ts';
import { element, serialize, stanza } from './xml.ts';

/** A carbon in the form in which the account holds a message. */
export interface Carbon {
  readonly message: StoredStanza;
  readonly isCarbon: true;
}

export const isCarbon = (held: unknown): held is Carbon => (held as Partial<Carbon>).isCarbon === true;

export class Carbons {
  readonly #user: string;
  readonly #copied = new CopiedKeys();

  constructor(user: string) {
    this.#user = user;
  }

  /** @param peer the bare JID of the other party
   *  @param at in milliseconds since the epoch
   *  @returns what makes the carbon for a resourcepart; undefined if the message has none */
  of(kind: CarbonKind, message: XmlElement, peer: string, at: number): ((resource: string) => Carbon) | undefined {
    if (!hasCarbons(kind, message, peer, (key) => this.#copied.has(key))) return undefined;
    const [key, type, from] = [copyKeyOf(kind, message, peer), messageTypeOf(message), this.#user];
    if (key !== undefined) this.#copied.add(key);
    const wrapper = element(kind, { xmlns: CARBONS }, element('forwarded', { xmlns: 'urn:xmpp:forward:0' }, message));
    return (resource) => {
      const attrs = { from, to: `${from}/${resource}`, type: type === 'normal' ? undefined : type };
      return { message: { xml: serialize(stanza('message', attrs, wrapper)), acceptedAt: at }, isCarbon: true };
    };
  }
}
